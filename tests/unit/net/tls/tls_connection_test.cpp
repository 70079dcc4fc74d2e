// SPDX-License-Identifier: Apache-2.0
// The real driver with TLS, on loopback.
#include <memory>
#include <string>

#include "net/connection_pool.hpp"
#include "support/catch.hpp"
#include "support/system.hpp"
#include "unit/net/loopback.hpp"
#include "unit/net/tls_support.hpp"

using namespace kafka;
using namespace kafka::net_test;

namespace {

net::connection_options protected_options() {
  net::connection_options options;
  error failure;
  options.tls = std::make_shared<net::tls_source>(tls_test::trusting(tls_test::authority()), failure);
  REQUIRE_FALSE(failure);
  return options;
}

}  // namespace

TEST_CASE("with TLS, a refused connection is reported as such") {
  loopback with(protected_options());
  const std::int32_t port = with.port();
  with.acceptor.close();
  with.call([&] { with.pool->open(1, "127.0.0.1", port); });
  with.run_until_reported(1);
  CHECK(with.ends[1] == client_errc::connect_failed);
  CHECK(with.ends[1].cause().find(system_text(asio::error::connection_refused)) != std::string::npos);
}

TEST_CASE("with TLS, the handshake starts at the next address when the first refuses the connection") {
  net::connection_options options = protected_options();
  options.resolve = [](const std::string&) { return net::resolution{{test::other_loopback_address, "127.0.0.1"}, {}}; };
  loopback with(options);
  std::string greeting;
  with.on_accept = [&](peer& one) {
    one.on_bytes = [&](peer&, std::span<const std::byte> bytes) { greeting += text_of(bytes); };
    one.read();
  };
  with.open(1, "broker.test");
  with.run_until([&] { return !greeting.empty() || !with.reported.empty(); });
  CHECK(with.reported.empty());
  CHECK(greeting.starts_with("\x16\x03"));  // a TLS handshake
}
