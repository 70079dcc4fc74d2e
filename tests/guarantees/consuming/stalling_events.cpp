// SPDX-License-Identifier: Apache-2.0
// The guarantee "stalls are real".
#include <thread>

#include "guarantees/consuming/stage.hpp"
#include "guarantees/promises.hpp"

namespace kafka::test {
namespace {

/// The metrics that a health check gets when a record has taken this long.
consumer_metrics metrics_after(stage& on, millis time) {
  consumer_metrics out;
  on.while_processing([&] {
    pass(time);
    std::thread([&] { out = on.app().client().metrics(); }).join();
  });
  return out;
}

void expect_no_stall(const consumer_metrics& metrics) {
  if (!metrics.stalls.empty())
    broken(guarantee::stalls_are_real, text("all is well, but there is a stall: ", metrics.stalls.front().last_error));
}

void process_slowly(stage& on) {
  const consumer_metrics metrics = metrics_after(on, 4s);
  expect_no_stall(metrics);
  if (on.has(has_handler) && metrics.slow_handlers.empty())
    broken(guarantee::stalls_are_real, "a handler of four seconds is not among slow_handlers");
}

void hang_in_handler(stage& on) {
  on.records.allow_repeats();
  on.outlast([&] {
    if (metrics_after(on, on.times.max_poll_interval + 2s).stalls.empty())
      broken(guarantee::stalls_are_real, "a handler has exceeded max_poll_interval, but there is no stall");
  });
}

void reject_fetches(stage& on) {
  const auto outage = on.cluster().control(
      api_key::fetch, [](fake_request& request) { return request.fail(broker_errc::kafka_storage_error); });
  pass(1s);
  on.records.append_to_all(5);
  if (!pass_until([&] { return !on.app().client().metrics().stalls.empty(); }, 12s))
    broken(guarantee::stalls_are_real, "the brokers reject all fetches, but there is no stall");
  on.cluster().remove_control(outage);
  on.catch_up();
  pass(3s);
  expect_no_stall(on.app().client().metrics());
}

constexpr event stalling_table[] = {
    {"slow_record", process_slowly},
    {"hung_handler", hang_in_handler, has_handler},
    {"rejected_fetches", reject_fetches},
};

}  // namespace

constexpr std::span<const event> stalling_events = stalling_table;

}  // namespace kafka::test
