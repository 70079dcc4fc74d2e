// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <memory>
#include <utility>

#include "client/runtime/runtime.hpp"
#include "client/runtime/system_resources.hpp"
#include "io/application_strand.hpp"

namespace kafka::client {

/// Throws kafka::error if the system denies the execution context a descriptor.
[[nodiscard]] inline io::executor_ptr make_strand_on(const boost::asio::any_io_executor& executor) {
  return with_system_resources([&] { return io::make_application_strand(executor); });
}

/// A runtime on the user's executor, with a strand of its own.
[[nodiscard]] inline std::shared_ptr<runtime> make_runtime_on(const boost::asio::any_io_executor& executor,
                                                              runtime_options options) {
  return make_runtime(make_strand_on(executor), std::move(options));
}

/// For such a runtime only: the user's executor, and the strand on it.
[[nodiscard]] inline const boost::asio::any_io_executor& executor_of(const runtime& running) noexcept {
  return io::asio_executor(running.strand());
}
[[nodiscard]] inline const boost::asio::any_io_executor& strand_of(const runtime& running) noexcept {
  return io::asio_strand(running.strand());
}

}  // namespace kafka::client
