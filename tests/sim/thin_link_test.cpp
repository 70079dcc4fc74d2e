// SPDX-License-Identifier: Apache-2.0
// Clients with default settings behind a link of little bandwidth, in virtual time.
#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "fake/control.hpp"
#include "sim/share_world.hpp"
#include "support/client_fixtures.hpp"
#include "support/simulated_member.hpp"

namespace kafka::test {
namespace {

using Catch::Matchers::Contains;

/// 1 Mbit/s.
constexpr std::size_t thin = 125'000;
constexpr std::size_t value_bytes = 1000;

struct backlog {
  std::int32_t brokers = 1;
  std::int32_t partitions = 1;
  /// Per partition.
  std::size_t batches = 1;
  std::size_t records_per_batch = 1;

  [[nodiscard]] std::size_t records() const {
    return static_cast<std::size_t>(partitions) * batches * records_per_batch;
  }
  /// Writes it to the topic `t`, and returns its size.
  std::size_t write(cluster_fixture& to, instant now) const {
    to.create_topic("t", partitions);
    const std::vector<fake_record> made(records_per_batch, {-1, 1000, std::nullopt, std::string(value_bytes, 'v'), {}});
    const shared_bytes batch = fake::make_batch(made, now.wall, to.pool);
    for (std::int32_t index = 0; index < partitions; ++index) {
      fake::partition_state& one = to.partition("t", index);
      for (std::size_t count = 0; count < batches; ++count)
        one.log.append(batch.span(), one.leader_epoch, std::nullopt);
      one.log.set_high_watermark(one.log.end_offset());
    }
    return static_cast<std::size_t>(partitions) * batches * batch.size();
  }
};

std::chrono::milliseconds time_for(std::size_t bytes, std::size_t bytes_per_second, double used_part) {
  const double seconds = static_cast<double>(bytes) / static_cast<double>(bytes_per_second) / used_part;
  return std::chrono::ceil<std::chrono::milliseconds>(std::chrono::duration<double>(seconds));
}

void assign_from_start(consumer_fixture& self, std::int32_t partitions) {
  client::event::partitions_assigned all;
  for (std::int32_t index = 0; index < partitions; ++index)
    all.partitions.push_back({{"t", index}, position::at(0), 0});
  self.client.post(std::move(all));
}

std::vector<error> outages_of(simulated_client& client) {
  std::vector<error> out;
  for (const client::outage& one : client.take(&client::actions::outages)) {
    if (one.why) out.push_back(one.why);
  }
  return out;
}

TEST_CASE("a consumer uses 90 percent of a thin link, downloads nothing twice and reports no stall") {
  const backlog load = GENERATE(backlog{1, 24, 32, 16}, backlog{3, 12, 64, 16}, backlog{1, 3, 40, 100});
  const auto round_trip = GENERATE(0ms, 50ms, 400ms);
  CAPTURE(load.brokers, load.records_per_batch, round_trip.count());
  consumer_fixture self({}, load.brokers);
  const std::size_t bytes = load.write(self, self.client.now());
  self.client.set_bandwidth(thin);
  self.client.set_round_trip(round_trip);
  assign_from_start(self, load.partitions);
  const steady_time end = self.client.now().steady + time_for(bytes, thin, 0.9);
  CHECK(self.run_until_received(1, 9s));
  REQUIRE(self.run_until_received(load.records(), 1h));
  CHECK(self.client.now().steady <= end);
  CHECK(self.client.bytes_received() < bytes + bytes / 100);
  CHECK(outages_of(self.client).empty());
  CHECK(self.requests(api_key::metadata) <= 2);
}

TEST_CASE("a batch that takes longer than the request timeout arrives once, and its broker is reported as slow") {
  const backlog load{GENERATE(1, 3), 3, 1, 5000};
  consumer_fixture self({}, load.brokers);
  const std::size_t bytes = load.write(self, self.client.now());
  self.client.set_bandwidth(thin);
  assign_from_start(self, load.partitions);
  REQUIRE(self.run_until_received(load.records(), time_for(bytes, thin, 0.95)));
  CHECK(self.client.bytes_received() < bytes + bytes / 100);
  const std::vector<error> reported = outages_of(self.client);
  REQUIRE_FALSE(reported.empty());
  for (const error& why : reported) CHECK_THAT(why.message(), Contains("is slow: ") && Contains("have arrived"));
}

TEST_CASE("a consumer reads a distant broker at full speed after two small fetches") {
  const backlog load{1, 12, 4, 1000};
  consumer_fixture self;
  load.write(self, self.client.now());
  self.client.set_round_trip(100ms);
  assign_from_start(self, load.partitions);
  REQUIRE(self.run_until_received(load.records()));
  CHECK(self.requests(api_key::fetch) <= load.batches + 3);  // the last one waits for more
}

TEST_CASE("a member behind a thin link stays in its group and reads each record once") {
  const backlog load = GENERATE(backlog{3, 6, 100, 16}, backlog{3, 3, 1, 3000});
  consumer_config config{.group_id = "g", .offset_reset = offset_reset::earliest};
  config.group_protocol = GENERATE(group_protocol::classic, group_protocol::consumer);
  cluster_fixture world(load.brokers);
  simulated_network network(world.cluster);
  const std::size_t bytes = load.write(world, network.now());
  simulated_member member(network, config, 1, "m");
  member.process().set_bandwidth(thin);
  member.process().set_round_trip(30ms);
  member.subscribe({"t"});
  std::size_t processed = 0;
  const steady_time end = network.now().steady + time_for(bytes, thin, 0.9);
  while (processed < load.records() && network.now().steady < end) {
    member.poll();
    network.run_until([&] { return member.service(), false; }, 100ms);
    processed += member.take_processed().size();
  }
  CHECK(processed == load.records());
  CHECK(member.losses().empty());
  CHECK(member.process().bytes_received() < bytes + bytes / 100);
}

TEST_CASE("a share consumer uses 90 percent of a thin link and keeps its locks") {
  const backlog load = GENERATE(backlog{1, 12, 64, 16}, backlog{3, 6, 128, 16}, backlog{3, 3, 5, 900});
  CAPTURE(load.brokers, load.records_per_batch);
  share_world world(load.brokers, 0);
  const std::size_t bytes = load.write(world, world.network.now());
  share_user user(world, {.poll_records_max = 10'000});
  user.client.set_bandwidth(thin);
  user.client.set_round_trip(30ms);
  const steady_time end = world.now() + time_for(bytes, thin, 0.9);
  std::size_t accepted = 0;
  while (accepted < load.records() && world.now() < end) {
    acquired_records found = user.poll();
    accepted += found.size();
    found.accept_all();
  }
  CHECK(accepted == load.records());
  CHECK(user.flush().empty());
  CHECK(user.client.bytes_received() < bytes + bytes / 100);
  for (const error& why : user.problems) CHECK_THAT(why.message(), Contains("is slow: "));
}

TEST_CASE("a share consumer leaves room for several batches in each partition, and limits the records instead") {
  const backlog load{1, 24, 8, 16};
  share_world world(load.brokers, 0);
  const std::size_t batch_bytes = load.write(world, world.network.now()) / 24 / 8;
  share_user user(world);
  user.client.set_bandwidth(thin);
  user.client.set_round_trip(30ms);
  user.poll().accept_all();
  protocol::share_fetch_request last;
  world.cluster.control(api_key::share_fetch, [&](fake::call& one) {
    last = *one.as<protocol::share_fetch_request>();
    return fake_verdict{};
  });
  user.poll().accept_all();
  CHECK(static_cast<std::size_t>(last.max_bytes) / 24 >= 2 * batch_bytes);
  CHECK(last.max_records == Approx(2 * thin / value_bytes).epsilon(0.1));
}

TEST_CASE("a share consumer fetches from one broker at a time if their batches together outlast the locks") {
  const backlog load{6, 6, 3, 900};
  share_world world(load.brokers, 0);
  const std::size_t bytes = load.write(world, world.network.now());
  share_user user(world);
  user.client.set_bandwidth(thin);
  // Only the first round can be lost, because nothing is known about the link before it.
  const steady_time end = world.now() + time_for(bytes + bytes / load.batches, thin, 0.9);
  std::set<std::pair<std::int32_t, std::int64_t>> seen;
  while (seen.size() < load.records() && world.now() < end) {
    acquired_records found = user.poll();
    for (const acquired_record& one : found) seen.emplace(one.partition(), one.offset());
    found.accept_all();
  }
  CHECK(seen.size() == load.records());
}

TEST_CASE("a Produce request that takes longer than the request timeout is sent once, and reported as slow") {
  producer_fixture self;
  self.create_topic("t");
  self.client.set_bandwidth(10'000);
  self.client.set_send_buffer(GENERATE(std::size_t{64} << 10U, std::size_t{4} << 20U));
  self.send("t", std::string(900'000, 'v'));
  REQUIRE(self.run_until_completed(1, 95s));
  CHECK_FALSE(self.done[0].failure);
  CHECK(self.client.bytes_sent() < 910'000);
  const std::vector<error> reported = outages_of(self.client);
  REQUIRE(reported.size() == 1);
  CHECK_THAT(reported[0].message(), Contains("is slow: the request is still being sent"));
}

TEST_CASE("a record keeps its delivery timeout while its request is still being sent") {
  producer_fixture self;
  self.create_topic("t");
  self.client.set_bandwidth(5000);
  self.send("t", std::string(900'000, 'v'));
  REQUIRE(self.run_until_completed(1, self.config.delivery_timeout + 1s));
  CHECK(self.done[0].failure == client_errc::timed_out);
  CHECK(self.done[0].failure.outcome() == write_outcome::unknown);
}

}  // namespace
}  // namespace kafka::test
