// SPDX-License-Identifier: Apache-2.0
// An executor on the application's Asio. Only the asynchronous clients link this.
#pragma once

#include <boost/asio/any_io_executor.hpp>

#include "io/executor.hpp"

namespace kafka::io {

/// A new strand on `on`. Throws std::system_error if the system denies the execution context a descriptor.
[[nodiscard]] executor_ptr make_application_strand(const boost::asio::any_io_executor& on);

/// For a result of make_application_strand only: the strand itself, and the executor that it was made on.
[[nodiscard]] const boost::asio::any_io_executor& asio_strand(const executor& strand) noexcept;
[[nodiscard]] const boost::asio::any_io_executor& asio_executor(const executor& strand) noexcept;

}  // namespace kafka::io
