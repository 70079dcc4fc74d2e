// SPDX-License-Identifier: Apache-2.0
#include "client/engine/client_base.hpp"

#include "support/captured_errors.hpp"

namespace kafka::client {
namespace {

TEST_CASE("without a log handler, only errors go to standard error") {
  const log_handler log = safe_log({});
  const std::string text = test::errors_of([&] {
    log(log_level::warning, "a broker is away");
    log(log_level::error, "all brokers are");
  });
  CHECK_THAT(text, Catch::Matchers::EndsWith("error all brokers are\n"));
  CHECK(text.find("a broker is away") == std::string::npos);
}

}  // namespace
}  // namespace kafka::client
