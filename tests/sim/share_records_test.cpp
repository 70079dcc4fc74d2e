// SPDX-License-Identifier: Apache-2.0
// What becomes of the records of a share group while the cluster is well.
#include "sim/share_world.hpp"

namespace kafka::test {
namespace {

TEST_CASE("a new share group starts at its configured offset within a second") {
  share_world world;
  world.fill(3);
  world.network.run_for(2h);
  world.fill(2);
  const auto [reset, first] =
      GENERATE(std::pair("earliest", 0), std::pair("by_duration:PT1H", 3), std::pair("latest", 5));
  world.set("share.auto.offset.reset", reset);
  share_user user(world);
  REQUIRE(user.drain(1s) == offsets_from(first, static_cast<std::size_t>(5 - first)));
  world.fill(1);
  REQUIRE(user.drain(1s) == offsets_from(5, 1));
}

TEST_CASE("a share group reads topics and partitions that are created later, even if the metadata lags") {
  share_world world(1, 0);
  share_user user(world);
  REQUIRE(user.poll().empty());
  REQUIRE(user.problems.size() == 1);
  REQUIRE(user.problems[0] == broker_errc::unknown_topic_or_partition);
  world.create_topic("t");
  world.fill(2);
  REQUIRE(user.drain().size() == 2);
  world.answer(
      api_key::metadata,
      fake::verdict::edited<protocol::metadata_response>([](auto& all) { all.topics.at(0).partitions.resize(1); }), 3);
  REQUIRE_FALSE(world.cluster.state().add_partitions("t", 2, {}, false));
  world.fill(3, 1);
  REQUIRE(user.drain(20s).size() == 3);
}

TEST_CASE("accepted and rejected records are never redelivered, and the first acknowledgement wins") {
  share_world world;
  world.fill(3);
  share_user user(world);
  for (const acquired_record& one : user.poll()) {
    REQUIRE(one.attempt() == 1);
    REQUIRE(one.decide(static_cast<decision>(one.offset() + 1)));
    REQUIRE_FALSE(one.accept());
  }
  REQUIRE_FALSE(user.close());
  REQUIRE(user.decided.size() == 3);
  REQUIRE(world.cluster.state().shares().find("g", {world.topic().id, 0})->lag() == 1);
  REQUIRE(world.cluster.state().shares().find("g")->members().empty());
  world.cluster.stop_node(1);
  world.cluster.start_node(1);
  share_user next(world);
  const acquired_records again = next.poll();
  REQUIRE(again.size() == 1);
  REQUIRE(first_of(again).offset() == 1);
  REQUIRE(first_of(again).attempt() == 2);
}

TEST_CASE("dropped records are released immediately, and nothing is acquired ahead of a poll") {
  share_world world;
  world.fill(2);
  share_user user(world);
  acquired_records found = user.poll();
  user.wait(GENERATE(0ms, 3333ms));
  found = {};
  user.wait(20ms);
  const std::vector released(2, fake_share_state::record{fake_share_state::status::available, 1});
  REQUIRE(world.state().records == released);
  user.wait(1min);
  REQUIRE(world.state().records == released);
}

TEST_CASE("locks are renewed for max_poll_interval, and for longer on request") {
  share_world world;
  world.fill(1);
  share_user user(world, {.max_poll_interval = 100s});
  const acquired_records slow = user.poll();
  share_user other(world);
  REQUIRE(other.poll(90s).empty());
  first_of(slow).renew();
  REQUIRE(user.flush().empty());
  REQUIRE(other.poll(100s).empty());
  REQUIRE_FALSE(first_of(slow).is_lost());
  const acquired_records taken = other.poll(40s);
  REQUIRE(first_of(taken).attempt() == 2);
  REQUIRE(first_of(slow).is_lost());
  taken.accept_all();
  REQUIRE(other.flush().empty());
  slow.accept_all();  // the broker would call this a success
  REQUIRE(user.flush().at(0).failure == client_errc::lock_expired);
}

TEST_CASE("renewals keep a connection from becoming idle") {
  share_world world;
  world.fill(1);
  share_user user(world, {.connection = {.connections_max_idle = 3s}});
  const acquired_records slow = user.poll();
  for (int round = 0; round < 10; ++round) {
    world.cluster.clear_requests();
    user.wait(2s);
    REQUIRE(world.requests(api_key::share_acknowledge) > 0);
  }
}

TEST_CASE("rejected renewals are reported once and do not affect acknowledgements") {
  share_world world;
  if (GENERATE(true, false)) {
    world.set("share.renew.acknowledge.enable", "false");
  } else {
    world.cluster.state().find_node(1)->version_caps = {{api_key::share_fetch, 1}, {api_key::share_acknowledge, 1}};
  }
  share_user user(world);
  for (int round = 0; round < 2; ++round) {
    world.fill(2);
    const acquired_records slow = user.poll();
    user.wait(25s);
    slow.accept_all();
    REQUIRE(user.flush().empty());
  }
  REQUIRE(user.problems.size() == 1);
  REQUIRE(world.state().start_offset == 4);
}

TEST_CASE("a lock that expired unnoticed fails only its own acknowledgement") {
  share_world world;
  world.set("share.record.lock.duration.ms", "1000");
  world.answer(api_key::share_fetch, fake::verdict::edited<protocol::share_fetch_response>(
                                         [](auto& all) { all.acquisition_lock_timeout_ms = 30'000; }));
  world.fill(1);
  share_user user(world);
  const acquired_records older = user.poll();
  user.wait(700ms);
  world.fill(1);
  const acquired_records newer = user.poll();
  user.wait(500ms);
  older.accept_all();
  newer.accept_all();
  const auto failed = user.flush();
  REQUIRE(failed.size() == 1);
  REQUIRE(failed[0].last_offset == 0);
  REQUIRE(failed[0].failure == broker_errc::invalid_record_state);
  REQUIRE(user.drain() == offsets_from(0, 1));
}

TEST_CASE("a record that always fails goes to the dead-letter topic, and the others are read once") {
  share_world world;
  REQUIRE_FALSE(world.cluster.state().create_topic(
      {.name = "dlq.t", .configs = {{"errors.deadletterqueue.group.enable", "true"}}}, false));
  world.set("errors.deadletterqueue.topic.name", "dlq.t");
  world.set("errors.deadletterqueue.copy.record.enable", "true");
  for (int batch = 0; batch < 50; ++batch) world.fill(100);
  share_user user(world);
  std::vector<int> seen(5000);
  for (acquired_records found; !(found = user.poll(1s)).empty();) {
    for (const acquired_record& one : found) {
      ++seen.at(static_cast<std::size_t>(one.offset()));
      one.decide(one.offset() == 7 ? decision::release : decision::accept);
    }
  }
  REQUIRE(seen[7] == 5);
  REQUIRE(std::ranges::count(seen, 1) == 4999);
  REQUIRE(world.state().start_offset == 5000);
  REQUIRE(world.values("dlq.t") == std::vector<std::string>{"7"});
}

TEST_CASE("an unacknowledged record stalls its partition, and the stall is logged") {
  share_world world;
  world.fill(1);
  share_user user(world);
  const acquired_records stuck = user.poll();
  for (int batch = 0; batch < 30; ++batch) world.fill(100);
  REQUIRE(user.drain(15s).size() == 2000);
  REQUIRE(user.log.find("offset 0 of t-0 is unacknowledged") != std::string::npos);
  stuck.accept_all();
  REQUIRE(user.drain(200ms).size() == 1000);
}

TEST_CASE("twenty members with exact record limits share one batch") {
  share_world world;
  world.fill(20);
  std::deque<share_user> users;
  std::vector<acquired_records> held(20);
  for (std::size_t number = 0; number < held.size(); ++number) {
    held[number] = users.emplace_back(world, consumer_config{.poll_records_max = 1, .exact_records = true}).poll();
    REQUIRE(first_of(held[number]).value().view() == std::to_string(number));
  }
}

TEST_CASE("an exact record limit applies across all brokers") {
  share_world world(3, 3);
  for (const int index : {0, 1, 2}) world.fill(5, index);
  share_user user(world, {.poll_records_max = 2, .exact_records = true});
  const acquired_records found = user.poll();
  user.wait(1s);
  REQUIRE(world.state(0).records.size() + world.state(1).records.size() + world.state(2).records.size() == 2);
  REQUIRE(user.drain().size() == 13);
}

TEST_CASE("redelivered records of a large batch keep their locks while they wait, if the group's limit is unknown") {
  share_world world;
  world.fail(api_key::describe_configs, broker_errc::group_authorization_failed);
  world.fill(10'000);
  REQUIRE(share_user(world).poll().size() == 500);
  share_user user(world);
  for (int round = 0; round < 20; ++round) {
    const acquired_records found = user.poll();
    REQUIRE(found.size() == 500);
    REQUIRE(first_of(found).offset() == round * 500);
    REQUIRE(first_of(found).attempt() == 2);
    user.wait(40s);
    found.accept_all();
  }
  REQUIRE(user.flush().empty());
}

TEST_CASE("closing sends the acknowledgements and releases the other records, which uses up one attempt") {
  share_world world;
  world.fill(10);
  share_user user(world, {.poll_records_max = 2});
  const acquired_records found = user.poll();
  first_of(found).accept();
  REQUIRE_FALSE(user.close(1s));
  REQUIRE(world.state().records == std::vector(9, fake_share_state::record{fake_share_state::status::available, 1}));
  REQUIRE_FALSE((*++found.begin()).accept());
}

TEST_CASE("an acknowledgement waits for a fetch in flight, which then has a short wait time") {
  share_world world;
  world.fill(1);
  share_user user(world, {.fetch_wait_max = 10s});
  const acquired_records found = user.poll();
  REQUIRE(user.poll_now().empty());
  user.wait(1234ms);
  found.accept_all();
  REQUIRE(user.until([&] { return !user.decided.empty(); }, 200ms));
  REQUIRE_FALSE(user.decided[0].failure);
}

TEST_CASE("acknowledgements for a revoked partition succeed and fetch no more of its records") {
  share_world world(1, 2);
  for (const int index : {0, 1}) world.fill(1, index);
  share_user user(world);
  const acquired_records found = user.poll();
  REQUIRE(found.size() == 2);
  share_user other(world);
  REQUIRE(user.poll(40s).empty());
  found.accept_all();
  REQUIRE(user.flush().empty());
  for (const int index : {0, 1}) world.fill(1, index);
  REQUIRE(user.drain().size() == 1);
  REQUIRE(other.drain().size() == 1);
}

TEST_CASE("a member that does not poll leaves its partitions to others until it polls again") {
  share_world world(1, 2);
  share_user idle(world, {.max_poll_interval = 10s});
  {
    share_user busy(world);
    for (const int index : {0, 1}) world.fill(1, index);
    REQUIRE(busy.drain(20s).size() == 2);
    REQUIRE_FALSE(busy.close());
  }
  world.fill(1);
  REQUIRE(idle.drain().size() == 1);
}

TEST_CASE("transaction markers, aborted records and compaction gaps are also acknowledged") {
  share_world world;
  world.set("share.isolation.level", "read_committed");
  for (const bool commits : {true, false}) {
    const protocol::producer_stamp by{commits ? 1 : 2, 0, 0, true};
    world.fill(2, 0, by);
    world.cluster.state().append_marker(world.topic(), world.partition("t"), by, commits, world.network.now());
  }
  world.fill(3);
  world.fill(2, 0, {3, 0, 0, false}, "7");
  world.fill(3, 0, {}, "7");
  const bool compacts = GENERATE(false, true);
  if (compacts) world.cluster.state().compact(world.topic(), world.partition("t"), 14, world.network.now());
  share_user user(world);
  using offsets = std::vector<std::int64_t>;
  REQUIRE(user.drain() == (compacts ? offsets{0, 1, 6, 8, 13} : offsets{0, 1, 6, 7, 8, 9, 10, 11, 12, 13}));
  REQUIRE(world.state().start_offset == 14);
  REQUIRE(user.problems.empty());
}

}  // namespace
}  // namespace kafka::test
