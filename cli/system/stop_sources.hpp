// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <stop_token>

namespace kafka::cli {

#if defined(__GNUC__) && !defined(__clang__)
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wmaybe-uninitialized"
#endif

/// For local variables: gcc warns of the constructor of std::stop_source, which passes itself on as a tag.
[[nodiscard]] inline std::stop_source make_stop_source() {
  std::stop_source source;
  return source;
}

#if defined(__GNUC__) && !defined(__clang__)
#pragma GCC diagnostic pop
#endif

}  // namespace kafka::cli
