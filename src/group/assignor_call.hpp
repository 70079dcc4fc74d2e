// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <exception>
#include <string>

#include <kafka/assignor.hpp>
#include <kafka/error.hpp>

namespace kafka::group {

/// Runs `call`, which uses the assignor `of`. The assignor may be the application's and may throw. An exception is
/// returned as an error, because nothing would catch it on the client's strand.
template <class Call>
[[nodiscard]] error call_assignor(const assignor& of, const Call& call) {
  std::string detail;
  try {
    call();
    return {};
  } catch (const std::exception& thrown) {
    detail = std::string(": ") + thrown.what();
  } catch (...) {
    detail = " of an unknown type";
  }
  return {client_errc::handler_failed, "assignor " + std::string(of.name()) + " threw an exception" + detail};
}

}  // namespace kafka::group
