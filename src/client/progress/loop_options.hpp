// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <functional>
#include <stop_token>
#include <utility>

#include <kafka/error.hpp>

namespace kafka::client {

/// What the application passes to a loop besides its handler. Each facade converts its public arguments to this.
struct loop_options {
  using error_handler = std::function<void(const error& failure)>;

  /// For a blocking call, whose `on_error` outlives the loop. A copy would have state of its own, so this refers to it.
  [[nodiscard]] static loop_options of_call(std::stop_token stop, const error_handler& on_error,
                                            std::size_t threads = 1) {
    loop_options out{.concurrency = threads, .stop = std::move(stop)};
    if (on_error) out.on_error = std::cref(on_error);
    return out;
  }

  /// May be empty.
  error_handler on_error = {};
  /// How many handlers may run at a time.
  std::size_t concurrency = 1;
  /// Asynchronous loops have none: they are cancelled through their completion token.
  std::stop_token stop = {};
};

}  // namespace kafka::client
