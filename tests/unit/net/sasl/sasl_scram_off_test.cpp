// SPDX-License-Identifier: Apache-2.0
// In the place of sasl_scram_test.cpp where there is no OpenSSL.
#include "support/catch.hpp"
#include "unit/net/sasl_support.hpp"

using namespace kafka;
using namespace kafka::net_test;

TEST_CASE("without OpenSSL, SCRAM is rejected with the name of the build option") {
  const error why = refusal_of(user("SCRAM-SHA-512", "alice", "pencil"));
  CHECK(why == client_errc::unsupported_feature);
  CHECK(why.cause().find("KAFKA_WITH_TLS") != std::string::npos);
}
