// SPDX-License-Identifier: Apache-2.0
// Any bytes as a broker's two messages of SCRAM, and as a client's to the embedded cluster. The first byte says how
// many belong to the first message. Nobody who does not know the password may get through.
#include <algorithm>
#include <cstddef>
#include <cstdint>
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

void log_in(const net::credentials& who, std::string_view first, std::string_view last) {
  std::unique_ptr<net::sasl_login> login;
  require(!net::make_login(who, "nonce", login));
  (void)login->start();
  const auto step = login->answered(first);
  require(!step.is_done && static_cast<bool>(step.failure) == step.next.empty());
  const auto end = login->answered(last);
  require(!end.is_done && end.failure);
  require(!login->explain(last).empty());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  if (size == 0) return 0;
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  const std::string_view first = text.substr(0, data[0]);
  const std::string_view last = text.substr(first.size());

  // Salted already for the salt "salt", which is what most inputs have that come so far.
  const auto salted = std::make_shared<net::salted_password>(
      net::salted_password{.salt = "salt", .iterations = 4096, .key = std::string(32, 'k')});
  const net::credentials who{.mechanism = "SCRAM-SHA-256", .username = "alice", .password = "pencil", .salted = salted};
  log_in(who, first, last);
  log_in(who, "r=nonce1,s=c2FsdA==,i=4096", text);

  // Salting takes milliseconds: mostly there is nobody to be salted for.
  static const fake::sasl_accounts nobody;
  static const fake::sasl_accounts accounts{.passwords = {{"alice", "pencil"}}};
  const auto server = fake::make_sasl_server("SCRAM-SHA-256", size % 16 == 0 ? accounts : nobody, "nonce");
  const auto answer = server->received(first);
  require(!answer.is_done && (answer.code == broker_errc::none) == answer.text.empty());
  if (answer.code == broker_errc::none) require(!server->received(last).is_done);
  return 0;
}
