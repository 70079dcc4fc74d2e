// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <exception>
#include <string>

#include <kafka/assignor.hpp>
#include <kafka/error.hpp>

namespace kafka::group {

/// Runs a call of this assignor, which may be the application's. Returns its exception as an error, because nobody
/// could catch it on the strand.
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
