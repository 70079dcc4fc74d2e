// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <boost/asio/multiple_exceptions.hpp>
#include <exception>

namespace kafka::async {

/// The client::exception_unwrapper of the asynchronous loops. Asio's `a && b` and `a || b` throw this wrapper if both
/// operations fail.
[[nodiscard]] inline std::exception_ptr first_of_multiple(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const boost::asio::multiple_exceptions& multiple) {
    return multiple.first_exception();
  } catch (...) {
    return nullptr;
  }
}

}  // namespace kafka::async
