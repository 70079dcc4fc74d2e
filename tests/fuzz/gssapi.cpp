// SPDX-License-Identifier: Apache-2.0
// Any bytes as a broker's two messages of GSSAPI. The first byte says how many belong to the first message. Only a
// valid reply and a valid offer complete the login, and no object of the library is left behind.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "net/sasl/sasl_gssapi.hpp"
#include "support/fake_gss.hpp"

namespace {

using namespace kafka;

void require(bool holds) {
  if (!holds) __builtin_trap();
}

void log_in(const test::fake_gss& gss, std::string_view reply, std::string_view offer) {
  net::gssapi_start start{std::make_unique<net::gss_context>(gss.library)};
  require(!start.context->acquire({}, {}, {}) && !start.context->initiate("kafka", "host", start.token));
  const auto login = net::make_gssapi_login(std::move(start));
  require(!login->start().empty());
  const bool is_established = !login->answered(reply).failure;
  require(is_established == (reply == "reply"));
  if (!is_established) return;
  const bool is_valid = offer.size() == 12 && offer.starts_with("wrapped ") && (offer[8] & 1) != 0;
  const auto step = login->answered(offer);
  require(!step.is_done && !step.failure == is_valid);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  const std::string_view first = text.substr(0, data[0]);
  test::fake_gss gss;
  log_in(gss, first, text.substr(first.size()));
  log_in(gss, "reply", "wrapped " + std::string(text));
  require(gss.objects == 0);
  return 0;
}
