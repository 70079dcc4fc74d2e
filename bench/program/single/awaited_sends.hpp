// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <stop_token>

#include "bench/program/single/producer_options.hpp"
#include "bench/program/single/report.hpp"

namespace kafka::bench {

struct awaiting_options {
  std::size_t coroutines = 0;
  bool has_keys = false;
  /// All coroutines run on one strand and can be cancelled, as the handlers of async_run do.
  bool on_strand = false;
};

/// Sends with the asynchronous producer on the calling thread. Each coroutine awaits the result of a record before it
/// sends the next. The report has no latencies.
[[nodiscard]] report produce_in_coroutines(const producer_options& options, const awaiting_options& how,
                                           const std::stop_token& stop);

}  // namespace kafka::bench
