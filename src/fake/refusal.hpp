// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include <kafka/broker_errc.hpp>

namespace kafka::fake {

/// An error code with its message for the response.
struct refusal {
  broker_errc code = broker_errc::none;
  std::string message{};

  [[nodiscard]] explicit operator bool() const noexcept { return code != broker_errc::none; }
  template <class Part>
  void write_to(Part& out) const {
    out.error_code = static_cast<std::int16_t>(code);
    if (!message.empty()) out.error_message = message;
  }
};

}  // namespace kafka::fake
