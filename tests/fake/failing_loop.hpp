// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>

#include "fake/any_loop.hpp"
#include "support/catch.hpp"

namespace kafka {

/// Its handler fails for values that end with "!".
struct failing_loop : any_loop {
  failing_loop() {
    handler = [this](const record_view& record, const std::stop_token&) {
      if (record.value().view().ends_with('!') && !is_mended) throw std::runtime_error("out of paper");
    };
  }
  /// The numbers from 0 on, each followed by `suffix`.
  static values numbered(int count, const std::string& suffix = {}) {
    values out(static_cast<std::size_t>(count));
    std::ranges::generate(out, [&, next = 0]() mutable { return std::to_string(next++) + suffix; });
    return out;
  }
  void wait_long() {
    config.on_failure.attempts = 3;
    config.on_failure.backoff = std::chrono::seconds(120);
  }
  void await_waiting(std::uint64_t count = 1) {
    REQUIRE(until([&] { return counts().waiting == count; }));
  }
  void await_stored(std::int64_t offset, std::int32_t partition = 0) {
    REQUIRE(until([&] { return stored(partition) == offset; }));
  }
  /// Writes letters after one attempt. The broker takes none until this long after the first has arrived.
  void delay_letters(std::chrono::milliseconds time) {
    using clock = std::chrono::steady_clock;
    cluster.control(api_key::produce, [time, end = std::optional<clock::time_point>()](fake_request& request) mutable {
      if (!end) end = clock::now() + time;
      const auto left = std::chrono::ceil<std::chrono::milliseconds>(*end - clock::now());
      return left.count() > 0 ? request.delay(left) : request.pass();
    });
    write_letters(1);
  }
  /// A loop of batches also calls the handler in each batch that fails before the record is alone.
  [[nodiscard]] int batch_calls(int failed_batches = 1) const { return takes_batches() ? failed_batches : 0; }

  std::atomic<bool> is_mended = false;
};

}  // namespace kafka
