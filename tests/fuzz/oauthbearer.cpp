// SPDX-License-Identifier: Apache-2.0
// Any bytes as a token and its extension, as a broker's refusal, and as a client's message to the embedded cluster.
// What can be sent arrives as it was.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "fake/security/sasl_server.hpp"
#include "net/sasl/sasl.hpp"

namespace {

using namespace kafka;

void require(bool holds) {
  if (!holds) __builtin_trap();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::string_view token = text.substr(0, text.find('\n'));
  const std::string_view rest = text.substr(std::min(token.size() + 1, text.size()));
  const std::string_view name = rest.substr(0, rest.find('\n'));
  const std::string_view value = rest.substr(std::min(name.size() + 1, rest.size()));

  fake::sasl_accounts accounts;
  accounts.judge = [&](std::string_view got, const std::map<std::string, std::string>& extensions) {
    const bool is_same = got == token && extensions.size() == 1 && extensions.begin()->first == name &&
                         extensions.begin()->second == value;
    return is_same ? fake::token_verdict{.user = "bob"} : fake::token_verdict{};
  };
  const net::credentials who{
      .mechanism = "OAUTHBEARER",
      .token = {.value = token, .expires = {}, .extensions = {{std::string(name), std::string(value)}}}};
  std::unique_ptr<net::sasl_login> login;
  if (!net::make_login(who, {}, login)) {
    require(fake::make_sasl_server("OAUTHBEARER", accounts, {})->received(login->start().reveal()).is_done);
  }

  require(!net::make_login({.mechanism = "OAUTHBEARER", .token = {.value = "t"}}, {}, login));
  const auto step = login->answered(text);
  require(!step.failure && step.is_done == text.empty());
  require(login->explain(text).size() < 1'100);

  accounts.judge = {};
  const auto server = fake::make_sasl_server("OAUTHBEARER", accounts, {});
  require(!server->received(text).is_done);
  require(server->received("\x01").code == broker_errc::sasl_authentication_failed);
  return 0;
}
