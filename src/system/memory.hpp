// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>

namespace kafka::system {

/// Lets the system reclaim the pages that lie entirely within these bytes. They stay usable, but lose their content.
void release_pages(void* first, std::size_t bytes) noexcept;

}  // namespace kafka::system
