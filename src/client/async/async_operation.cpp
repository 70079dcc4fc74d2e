// SPDX-License-Identifier: Apache-2.0
#include "client/async/async_operation.hpp"

#include <boost/asio/multiple_exceptions.hpp>
#include <boost/system/system_error.hpp>
#include <exception>
#include <system_error>

#include "client/progress/failure_rules.hpp"

namespace kafka::client {

namespace {

/// Completion tokens throw only the code of a kafka::error. `a && b` and `a || b` wrap an exception if both fail.
std::exception_ptr unwrap_asio(const std::exception_ptr& thrown) {
  try {
    std::rethrow_exception(thrown);
  } catch (const boost::system::system_error& coded) {
    const std::error_code code = coded.code();
    return is_ours(code) ? std::make_exception_ptr(error(code)) : nullptr;
  } catch (const boost::asio::multiple_exceptions& multiple) {
    return multiple.first_exception();
  } catch (...) {
    return nullptr;
  }
}

[[maybe_unused]] const exception_unwrapper installed_unwrapper = asio_unwrapper = unwrap_asio;

}  // namespace

}  // namespace kafka::client
