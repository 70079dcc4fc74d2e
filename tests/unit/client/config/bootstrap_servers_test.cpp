// SPDX-License-Identifier: Apache-2.0
#include "client/config/bootstrap_servers.hpp"

#include "support/catch.hpp"

using namespace kafka;
using namespace kafka::client;

TEST_CASE("bootstrap servers are host and port, comma separated, with brackets around IPv6 addresses") {
  std::vector<node> out;
  REQUIRE_FALSE(parse_bootstrap_servers("one:9092, https://10.0.0.1:1/ ,\tSASL_SSL://[::1]:65535\r\n,", out));
  REQUIRE(out == std::vector<node>{{-1, "one", 9092, {}}, {-2, "10.0.0.1", 1, {}}, {-3, "::1", 65535, {}}});
}

TEST_CASE("a user name in a bootstrap server is rejected and not echoed") {
  std::vector<node> out;
  for (const char* bad :
       {"kafka://alice:hunter2@host:1", "alice:hunter2@host:1", "b:1, kafka://alice:hun,ter2@host:1"}) {
    const error failure = parse_bootstrap_servers(bad, out);
    REQUIRE(failure == client_errc::invalid_config);
    CHECK(failure.cause().find("sasl.username") != std::string::npos);
    CHECK(failure.cause().find("hun") == std::string::npos);
  }
}

TEST_CASE("an invalid bootstrap server is rejected with an error that names the property") {
  std::vector<node> out;
  for (const char* bad : {"", " , ", "host", "host:", ":9092", "host:0", "host:65536", "host:9x", "::1:9092"}) {
    const error failure = parse_bootstrap_servers(bad, out);
    INFO(bad << " gives " << failure.message());
    REQUIRE(failure == client_errc::invalid_config);
    REQUIRE(failure.message().find("bootstrap.servers") != std::string::npos);
  }
}
