// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace kafka::test {

/// While it exists, some allocations of at least 32 KiB fail, on all threads and also in the codecs. Only with glibc.
class failing_malloc {
 public:
  /// After `passing` such allocations, the next `failing` ones fail.
  explicit failing_malloc(int passing, int failing = 1) noexcept;
  failing_malloc(const failing_malloc&) = delete;
  failing_malloc& operator=(const failing_malloc&) = delete;
  ~failing_malloc();

  /// Whether the latest object has failed an allocation.
  [[nodiscard]] static bool has_failed() noexcept;
  /// Threads that allocate anything while this is on are exempt for the rest of their lives.
  static void exempt_active_threads(bool is_on) noexcept;
};

}  // namespace kafka::test
