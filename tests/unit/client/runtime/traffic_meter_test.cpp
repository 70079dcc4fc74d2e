// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/traffic_meter.hpp"

#include <vector>

#include "support/catch.hpp"

namespace kafka::client {
namespace {

TEST_CASE("on_request reports a response as a failure only if it cannot be decoded") {
  const auto [closed_for, expected] =
      GENERATE(table<error, error>({{error(), error()},
                                    {client_errc::connection_lost, error()},
                                    {client_errc::malformed_response, client_errc::malformed_response}}));
  std::vector<error> failures;
  const connection_config config;
  const broker_monitor monitor;
  traffic_meter meter(
      "", [&](const request_observation& one) { failures.push_back(one.failure ? *one.failure : error()); }, nullptr,
      monitor);
  const broker_directory brokers(config, {}, 1);
  network_actions sending;
  sending.send.push_back({.connection = 1, .request = {.id = 7}});
  meter.on_step(sending, brokers);

  meter.on_event(1, net::event::response{7, {}});
  network_actions reaction;
  if (closed_for) reaction.close.push_back({1, closed_for});
  meter.on_step(reaction, brokers);
  REQUIRE(failures.size() == 1);
  CHECK(failures[0].code() == expected.code());
}

}  // namespace
}  // namespace kafka::client
