// SPDX-License-Identifier: Apache-2.0
// How the loops of a group write their dead letters: at once, in any size, and through an outage of the brokers.
#include <algorithm>
#include <string>

#include "fake/failing_loop.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

/// Its producer gives up a record after three seconds, and its handler has one attempt.
struct impatient_letters : failing_loop {
  impatient_letters() {
    producer_config impatient = producing();
    impatient.max_block = impatient.delivery_timeout = 3s;
    write_with(impatient);
    write_letters(1);
  }
  [[nodiscard]] fake_cluster::control_id lack_replicas() {
    return cluster.control(api_key::produce,
                           [](fake_request& request) { return request.fail(broker_errc::not_enough_replicas); });
  }
  [[nodiscard]] std::ptrdiff_t writes() const {
    return std::ranges::count(cluster.requests(), api_key::produce, &recorded_request::key);
  }
};

TEST_CASE_METHOD(impatient_letters, "a letter that meets an outage is written again, and its handler is not called") {
  with_each_consumer_loop();
  CAPTURE(+how);
  append({"a1!", "a2"});
  const auto outage = lack_replicas();
  start();
  pass(20s);
  REQUIRE_FALSE(has_ended);
  CHECK(stored() <= 0);
  CHECK(counts().waiting == 1);
  CHECK(writes() < 50);
  append({"b1"}, 1);
  await_stored(1, 1);

  cluster.remove_control(outage);
  await_stored(2);
  CHECK(counts().dead_letters == 1);
  finish();
  CHECK(result == error());
  CHECK(calls("a1!") == 1 + batch_calls());
  CHECK(values_in("dead") == values{"a1!"});
  CHECK_THAT(reports.back().message(), Catch::Matchers::Contains("a dead letter for dead is written again"));
}

TEST_CASE_METHOD(impatient_letters, "no loop ends if all brokers are away for long when a letter is due") {
  with_each_loop();
  CAPTURE(+how);
  append({"a1!"});
  config.on_failure.classify = [&](const handler_failure& failure) {
    if (!is_released.exchange(true)) cluster.stop_node(1);
    return failure.usual;
  };
  start();
  pass(15s);
  REQUIRE_FALSE(has_ended);
  cluster.start_node(1);
  await_stored(1);
  finish();
  CHECK(result == error());
  CHECK_FALSE(values_in("dead").empty());
}

TEST_CASE_METHOD(impatient_letters, "a letter in an outage holds up no rebalance, and is left to the next owner") {
  with_each_consumer_loop();
  CAPTURE(+how);
  append({"a1!"});
  append({"b1!"}, 1);
  const auto outage = lack_replicas();
  start();
  pass(10s);
  consumer other = member();
  records taken;
  REQUIRE(until([&] { return !(taken = other.poll(10ms)).empty(); }, 5s));
  const std::int32_t moved = taken.begin()->partition();

  pass(5s);  // the producer gives up what it has
  cluster.remove_control(outage);
  await_stored(1, 1 - moved);
  pass(12s);
  CHECK(values_in("dead") == values{moved == 0 ? "b1!" : "a1!"});
  CHECK(stored(moved) <= 0);
  CHECK_FALSE(has_ended);
}

TEST_CASE_METHOD(impatient_letters, "a letter in an outage holds up no stop, and its record is not committed") {
  with_each_consumer_loop();
  const auto time = GENERATE(2s, 10s);
  CAPTURE(+how, time.count());
  append({"a1!"});
  (void)lack_replicas();
  start();
  pass(time);
  const auto stopped = std::chrono::steady_clock::now();
  finish();
  CHECK(std::chrono::steady_clock::now() - stopped < 3s);
  CHECK(result == error());
  CHECK(stored() <= 0);
}

TEST_CASE_METHOD(impatient_letters, "a dead-letter topic that is forbidden or deleted ends each loop") {
  with_each_consumer_loop();
  const bool is_deleted = GENERATE(false, true);
  CAPTURE(+how, is_deleted);
  append({"a1!"});
  start();
  await_stored(1);
  if (is_deleted) {
    cluster.delete_topic("dead");
  } else {
    cluster.control(api_key::produce,
                    [](fake_request& request) { return request.fail(broker_errc::topic_authorization_failed); });
  }
  append({"a2!"});
  REQUIRE(until([&] { return has_ended.load(); }));
  CHECK_THAT(result.message(), Catch::Matchers::Contains("dead letter to dead"));
  CHECK(stored() == 1);
}

TEST_CASE_METHOD(failing_loop, "only the broker limits the size of a letter, unless request_bytes_max is set") {
  with_each_loop();
  enum class limit : std::uint8_t { none, broker, application };
  const limit by = GENERATE(limit::none, limit::broker, limit::application);
  CAPTURE(+how, static_cast<int>(by));
  cluster.create_topic("large", 1, {.configs = {{"max.message.bytes", by == limit::broker ? "2000000" : "9000000"}}});
  producer_config limited = producing();
  if (by == limit::application) limited.request_bytes_max = 2'000'000;
  write_with(limited);
  write_letters(1, "large");
  // Only the first letter waits for its topic's metadata.
  const std::string large = std::string(5'000'000, 'a') + "!";
  append({large});
  append({large});
  start();
  REQUIRE(until([&] { return has_ended || stored() == 2; }));
  finish();
  CHECK(cluster.committed_records("large", 0).size() == (by == limit::none ? 2 : 0));
  if (by == limit::none) CHECK(result == error());
  if (by == limit::broker) CHECK(result == broker_errc::message_too_large);
  if (by == limit::application) CHECK(result == client_errc::record_too_large);
  // The producer's other records keep their limit.
  error failure;
  (void)writer.send({.topic = "large", .value = large}, failure);
  CHECK(failure == client_errc::record_too_large);
}

TEST_CASE_METHOD(failing_loop, "a letter does not wait for its producer's linger") {
  with_each_loop();
  CAPTURE(+how);
  producer_config lingering = producing();
  lingering.linger = 20s;
  write_with(lingering);
  write_letters(1);
  append({"a1!", "a2!", "a3!"});
  start();
  CHECK(until([&] { return stored() == 3; }, 5s));
}

}  // namespace
}  // namespace kafka
