// SPDX-License-Identifier: Apache-2.0
// With an auditor, glibc fixes the size of the static thread-local storage before it has seen the program's libraries.
// Those that need more than its small reserve, such as jemalloc and the thread sanitizer, would fail to load.
#pragma once

#include <cstddef>

#include "rdkafka/launcher/elf_file.hpp"

namespace kafka::launcher {

/// The bytes of static thread-local storage to reserve for a library that is loaded at the start.
[[nodiscard]] std::size_t static_tls_of(const elf_file& library);

/// Call it only before any code of the program has run, with what its libraries so far need. If the reserve is too
/// small, this executes the program again with a larger one; before glibc 2.32, which cannot enlarge it, without
/// auditors.
void reserve_static_tls(std::size_t bytes, char** arguments);

}  // namespace kafka::launcher
