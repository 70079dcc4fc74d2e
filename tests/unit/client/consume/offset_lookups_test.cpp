// SPDX-License-Identifier: Apache-2.0
// Look-ups of offsets, and how they and the release of partitions wait for commits.
#include "client/consume/offset_lookups.hpp"

#include "client/consume/group_assignment.hpp"
#include "group/member.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

/// The test is the coordinator.
struct lookup_fixture {
  void commit(std::int64_t offset) { offsets.commit(static_cast<std::uint64_t>(offset), {{zero, {offset}}}, never); }
  void send_commit() { REQUIRE(offsets.next_commit(who, {}, now)); }
  void answer_commit(broker_errc code = broker_errc::none) {
    protocol::offset_commit_response response;
    response.topics.emplace_back().name = zero.topic;
    response.topics.back().partitions.push_back({0, static_cast<std::int16_t>(code), {}});
    (void)offsets.on_commit(&response, {}, "b:1", true, now);
  }
  bool sends_fetch() {
    lookups.request();
    return offsets.next_fetch(who, {}, now).has_value();
  }
  /// Returns the offsets of assigned partitions.
  offset_lookups::positions answer_fetch(std::int64_t offset, broker_errc code = broker_errc::none) {
    protocol::offset_fetch_response response;
    response.topics.emplace_back().name = zero.topic;
    auto& partition = response.topics.back().partitions.emplace_back();
    partition.committed_offset = offset;
    partition.error_code = static_cast<std::int16_t>(code);
    (void)offsets.on_fetch(&response, {}, "b:1", now);
    return lookups.receive();
  }

  const topic_partition zero{"t", 0};
  const group::committer who{"g"};
  steady_time now = steady_time(1h);
  group::offsets offsets{100ms, 1000ms, 1};
  offset_lookups lookups{offsets};
};

TEST_CASE_METHOD(lookup_fixture, "a lookup waits for earlier commits, including retried ones, but not for later ones") {
  const int kind = GENERATE(0, 1, 2);
  commit(10);
  send_commit();
  commit(50);
  if (kind == 0) lookups.add_call(1, {zero}, never);
  if (kind == 1) lookups.add_assigned(zero);
  if (kind == 2) lookups.add_manual(zero);
  CHECK_FALSE(sends_fetch());
  answer_commit();
  CHECK_FALSE(sends_fetch());
  send_commit();
  answer_commit(broker_errc::coordinator_load_in_progress);
  now += 1s;
  CHECK_FALSE(sends_fetch());
  send_commit();
  commit(60);
  answer_commit();
  CHECK(sends_fetch());
}

TEST_CASE_METHOD(lookup_fixture, "a lookup does not wait for commits of other partitions") {
  commit(10);
  lookups.add_manual({"t", 1});
  CHECK(sends_fetch());
}

TEST_CASE_METHOD(lookup_fixture, "a lookup ignores the response to a request that was sent before it") {
  lookups.add_call(1, {zero}, never);
  lookups.add_manual(zero);
  REQUIRE(sends_fetch());
  lookups.add_call(2, {zero}, never);
  lookups.add_manual(zero);
  REQUIRE_FALSE(sends_fetch());
  answer_fetch(11);
  CHECK(lookups.take_results().size() == 1);
  CHECK(lookups.take_manual().empty());
  REQUIRE(sends_fetch());
  answer_fetch(55);
  CHECK(lookups.take_results().at(0).what.at(zero).offset == 55);
  CHECK(lookups.take_manual().at(zero).offset == 55);
}

TEST_CASE_METHOD(lookup_fixture,
                 "an error fails a call, and the offset is requested again while a partition needs it") {
  lookups.add_call(1, {zero}, never);
  lookups.add_assigned(zero);
  REQUIRE(sends_fetch());
  CHECK(answer_fetch(-1, broker_errc::topic_authorization_failed).empty());
  CHECK(lookups.take_results().at(0).failure == broker_errc::topic_authorization_failed);
  now += 1s;
  REQUIRE(sends_fetch());
  answer_fetch(-1, broker_errc::topic_authorization_failed);
  CHECK(lookups.cancel_assigned(zero));
  now += 2s;
  CHECK_FALSE(sends_fetch());
}

TEST_CASE_METHOD(lookup_fixture, "a lookup that times out waiting for a commit reports that cause") {
  commit(10);
  lookups.add_call(1, {zero}, now + 1s);
  CHECK_FALSE(sends_fetch());
  lookups.expire(lookups.deadline(), {});
  const error failure = lookups.take_results().at(0).failure;
  CHECK(failure == client_errc::timed_out);
  CHECK_THAT(failure.message(), Catch::Matchers::Contains("an earlier commit"));
}

TEST_CASE_METHOD(lookup_fixture,
                 "releasing a partition keeps its look-ups, and commits that were requested meanwhile") {
  topic_history history;
  group_assignment assignment(offsets, lookups, history);
  group::member member({.group_id = "g"}, 1);
  commit(10);
  assignment.release({zero}, now + 10s);
  send_commit();
  commit(20);
  lookups.add_manual(zero);
  answer_commit();
  assignment.complete_releases(member, now);
  CHECK(assignment.is_releasing());
  send_commit();
  answer_commit();
  lookups.request();
  assignment.complete_releases(member, now);
  CHECK_FALSE(assignment.is_releasing());
  const auto committed = assignment.take_committed();
  REQUIRE(committed.size() == 2);
  CHECK_FALSE(committed[1].failure);
  REQUIRE(sends_fetch());
  answer_fetch(20);
  CHECK(lookups.take_manual().at(zero).offset == 20);
}

}  // namespace
}  // namespace kafka::client
