// SPDX-License-Identifier: Apache-2.0
// Topics with settings of their own, and records with notes. Through the whole pure client, in virtual time.
#include <tuple>

#include "fake/control.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

struct noted_producer : test::producer_fixture {
  noted_producer() : producer_fixture(plain(), 1, "4.3", {.has_notes = true}) {
    create_topic("t");
    create_topic("u");
    send("t", "first");
    send("u", "first");
    REQUIRE(run_until_completed(2));
  }
  static producer_config plain() {
    producer_config out;
    out.idempotence = idempotence::off;
    return out;
  }
  void drop_leader() {
    cluster.stop_node(1);
    client.nudge();
  }
  produce_status::partition status_of(const std::string& topic) {
    return core.describe_producer().topics.at(topic).partitions.at(0);
  }
};

TEST_CASE_METHOD(noted_producer, "topics share a request only if their acks and their timeouts for acks are the same") {
  const auto [own, timeout, count] =
      GENERATE(table<acks, int, std::size_t>({{acks::all, 700, 1}, {acks::leader, 700, 2}, {acks::all, 900, 2}}));
  records.configure("t", {.linger = 5ms, .delivery_timeout = 60s, .acks_timeout = 700ms});
  records.configure("u", {own, 5ms, 60s, std::chrono::milliseconds(timeout), compression::gzip});
  std::vector<std::pair<int, int>> seen;
  cluster.control(api_key::produce, [&](fake::call& one) {
    const auto& request = *one.as<protocol::produce_request>();
    seen.emplace_back(request.acks, request.timeout_ms);
    return fake_verdict{};
  });
  send("t", "a");
  send("u", "b");
  REQUIRE(run_until_completed(4));
  REQUIRE(seen.size() == count);
  CHECK(std::ranges::count(seen, std::pair(-1, 700)) == 1);
  CHECK(std::ranges::count(seen, std::pair(static_cast<int>(own), timeout)) == 1);
  for (const completed_batch& one : {done[2], done[3]}) {
    CHECK(one.batch->sealed_bytes.header().codec() ==
          (one.batch->partition.topic == "u" ? compression::gzip : compression::none));
  }
}

TEST_CASE_METHOD(noted_producer, "the timeout of a record that had to wait counts from when it was sent") {
  records.configure("t", {.linger = 5ms, .delivery_timeout = 5s});
  drop_leader();
  const steady_time start = client.now().steady;
  for (const auto waited : {4s, 1s})
    REQUIRE(records.append(records.queue_of("t", 0), {.value = "x", .timestamp = 1}, {}, start - waited).count == 1);
  client.post(event::tick{});
  REQUIRE(run_until_completed(4));
  CHECK(done[2].failure == client_errc::timed_out);
  CHECK(done[2].completed_at == start + 1s);
  CHECK(done[3].completed_at == start + 4s);
}

TEST_CASE_METHOD(noted_producer, "an expedited batch does not linger, and the next batch does") {
  send("t", "a");
  records.hurry();
  client.post(event::tick{});
  REQUIRE(completed().size() == 3);
  send("t", "b");
  REQUIRE(completed().size() == 3);
}

TEST_CASE_METHOD(noted_producer, "the status shows a record as queued, in flight, ready again and acknowledged") {
  const auto places = [&] {
    const produce_status::partition now = status_of("t");
    return std::tuple(now.queued.records, now.ready.records, now.in_flight);
  };
  cluster.control(api_key::produce, [](fake::call&) { return fake_verdict{fake_verdict::kind::swallow, {}, {}}; });
  send("t", "abc");
  CHECK(places() == std::tuple(1U, 0U, 0U));
  CHECK(status_of("t").queued.bytes == 3);
  client.run_for(10ms);
  CHECK(places() == std::tuple(0U, 0U, 1U));
  CHECK(core.describe_producer().brokers.at(1).unanswered == 1);
  drop_leader();
  client.run_for(1s);
  CHECK(places() == std::tuple(0U, 1U, 0U));
  cluster.remove_all_controls();
  cluster.start_node(1);
  REQUIRE(run_until_completed(3));
  CHECK(places() == std::tuple(0U, 0U, 0U));
  CHECK(status_of("t").acknowledged == 2);
  CHECK(core.describe_producer().brokers.at(1).retries == 1);
}

}  // namespace
}  // namespace kafka::client
