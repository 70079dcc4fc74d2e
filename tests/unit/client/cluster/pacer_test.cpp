// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/pacer.hpp"

#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using std::chrono::milliseconds;

/// A machine that asks one question, and its answers.
class asking {
 public:
  explicit asking(owner from = owner::group) {
    request.from = from;
    request.node = 1;
  }
  /// When the request may go that is asked for now.
  steady_time ask(any_request what) {
    request.request = std::move(what);
    const bool free = pace.admits(request);
    pace.set_time(now);
    return free ? now : pace.due(pacer::question_of(request), now);
  }
  void answer(const any_response& what, milliseconds took = 0ms) {
    now += took;
    pace.answered(pacer::question_of(request), what, took);
    pace.set_time(now);
  }
  /// Asks without a pause of its own, and gives how long each request had to wait.
  std::vector<milliseconds> pauses(const auto& what, const any_response& response, int count) {
    std::vector<milliseconds> out;
    for (int attempt = 0; attempt < count; ++attempt) {
      const steady_time due = ask(what);
      out.push_back(std::chrono::duration_cast<milliseconds>(due - now));
      now = due;
      answer(response);
    }
    return out;
  }

  pacer pace{connection_config{}, 7};
  outgoing request;
  steady_time now{1h};
};

protocol::heartbeat_response refused(broker_errc code) {
  protocol::heartbeat_response out;
  out.error_code = static_cast<std::int16_t>(code);
  return out;
}

protocol::fetch_request fetch_at(std::int64_t offset) {
  protocol::fetch_request out;
  out.max_wait_ms = 500;
  out.min_bytes = 1;
  out.topics.emplace_back().partitions.emplace_back().fetch_offset = offset;
  return out;
}

protocol::fetch_response fetch_answer(const std::string& records, broker_errc code = broker_errc::none) {
  protocol::fetch_response out;
  auto& partition = out.responses.emplace_back().partitions.emplace_back();
  partition.error_code = static_cast<std::int16_t>(code);
  partition.records = shared_bytes::copy_of(records);
  return out;
}

void check_growing(const std::vector<milliseconds>& pauses) {
  REQUIRE(pauses.size() == 8);
  CHECK(pauses[0] == 0ms);
  CHECK(pauses[1] == 0ms);
  milliseconds nominal = 100ms;
  for (std::size_t index = 2; index < pauses.size(); ++index) {
    INFO(index);
    CHECK(pauses[index] >= nominal * 8 / 10);
    CHECK(pauses[index] <= nominal * 12 / 10);
    nominal = std::min<milliseconds>(nominal * 2, 1000ms);
  }
}

TEST_CASE("after two unproductive responses, each further request waits longer, whatever the error") {
  for (const auto code : {broker_errc::unknown_member_id, broker_errc::not_coordinator, broker_errc{999}}) {
    check_growing(asking().pauses(protocol::heartbeat_request{}, refused(code), 8));
  }
}

TEST_CASE("an empty response without an error counts as unproductive") {
  protocol::list_offsets_response no_offset;
  no_offset.topics.emplace_back().partitions.emplace_back().offset = -1;
  check_growing(asking(owner::fetcher).pauses(protocol::list_offsets_request{}, no_offset, 8));
  protocol::init_producer_id_response no_id;
  no_id.producer_id = -1;
  check_growing(asking(owner::producer).pauses(protocol::init_producer_id_request{}, no_id, 8));
  check_growing(asking().pauses(protocol::find_coordinator_request{}, protocol::find_coordinator_response{}, 8));
  check_growing(asking().pauses(protocol::offset_commit_request{}, protocol::offset_commit_response{}, 8));
  check_growing(asking().pauses(protocol::offset_fetch_request{}, protocol::offset_fetch_response{}, 8));
  check_growing(
      asking().pauses(protocol::consumer_group_heartbeat_request{}, protocol::consumer_group_heartbeat_response{}, 8));
}

TEST_CASE("requests that differ only in generation or member id count as the same request") {
  asking self;
  protocol::join_group_request join;
  for (int attempt = 0; attempt < 3; ++attempt) {
    join.member_id = std::to_string(attempt);
    const steady_time due = self.ask(join);
    CHECK((due > self.now) == (attempt == 2));
    protocol::join_group_response response;
    response.error_code = static_cast<std::int16_t>(broker_errc::member_id_required);
    self.answer(response);
  }
}

TEST_CASE("a new topic is looked up immediately, regardless of earlier lookups of other topics") {
  asking self(owner::metadata);
  protocol::metadata_request request;
  protocol::metadata_response response;
  response.brokers.emplace_back();
  response.topics.emplace_back().error_code = static_cast<std::int16_t>(broker_errc::unknown_topic_or_partition);
  for (const char* name : {"a", "b", "c"}) {
    request.topics.emplace().emplace_back().name = name;
    check_growing(self.pauses(request, response, 8));
  }
}

TEST_CASE("one successful response resets the backoff") {
  asking self;
  (void)self.pauses(protocol::heartbeat_request{}, refused(broker_errc::unknown_server_error), 6);
  (void)self.ask(protocol::heartbeat_request{});
  self.answer(protocol::heartbeat_response{});
  check_growing(self.pauses(protocol::heartbeat_request{}, refused(broker_errc::unknown_server_error), 8));
}

TEST_CASE("old requests do not count towards the backoff") {
  asking self;
  (void)self.pauses(protocol::heartbeat_request{}, refused(broker_errc::unknown_server_error), 6);
  self.now += 10min;
  check_growing(self.pauses(protocol::heartbeat_request{}, refused(broker_errc::unknown_server_error), 8));
}

TEST_CASE("a caller that already backs off between attempts gets no extra delay") {
  asking self;
  for (milliseconds own = 16ms; own < 2s; own = std::min<milliseconds>(own * 2, 2s)) {
    REQUIRE(self.ask(protocol::end_txn_request{}) == self.now);
    protocol::end_txn_response response;
    response.error_code = static_cast<std::int16_t>(broker_errc::concurrent_transactions);
    self.answer(response);
    self.now += own;
  }
}

TEST_CASE("successful requests may be repeated at any rate") {
  asking self;
  protocol::offset_commit_response response;
  response.topics.emplace_back().partitions.emplace_back();
  CHECK(self.pauses(protocol::offset_commit_request{}, response, 100) == std::vector<milliseconds>(100, 0ms));
}

TEST_CASE("leave requests, produce requests and admin calls are never delayed") {
  const auto none = std::vector<milliseconds>(10, 0ms);
  protocol::leave_group_response refused_leave;
  refused_leave.error_code = 25;
  CHECK(asking().pauses(protocol::leave_group_request{}, refused_leave, 10) == none);
  protocol::consumer_group_heartbeat_request leave;
  leave.member_epoch = -1;
  CHECK(asking().pauses(leave, protocol::consumer_group_heartbeat_response{}, 10) == none);
  CHECK(asking(owner::producer).pauses(protocol::produce_request{}, protocol::produce_response{}, 10) == none);
  CHECK(asking(owner::admin).pauses(protocol::heartbeat_request{}, refused(broker_errc{-1}), 10) == none);
}

TEST_CASE("long polls at the end of a log follow each other at once, however short they are") {
  for (const int wait : {1, 20, 500}) {
    asking self(owner::fetcher);
    protocol::fetch_request request = fetch_at(5);
    request.max_wait_ms = wait;
    for (int attempt = 0; attempt < 50; ++attempt) {
      REQUIRE(self.ask(request) == self.now);
      self.answer(fetch_answer(""), milliseconds(wait));
      request.topics.clear();  // as in a session
      request.session_epoch = attempt + 1;
    }
  }
}

TEST_CASE("a fetch that advances is never delayed, but one whose records make no progress is") {
  asking moving(owner::fetcher);
  for (int offset = 0; offset < 50; ++offset) {
    REQUIRE(moving.ask(fetch_at(offset)) == moving.now);
    moving.answer(fetch_answer("records"));
  }
  asking standing(owner::fetcher);
  check_growing(standing.pauses(fetch_at(5), fetch_answer("records"), 8));
}

TEST_CASE("fetches that advance to the same offset in one topic after the other are never delayed") {
  asking moving(owner::fetcher);
  for (int topic = 0; topic < 50; ++topic) {
    protocol::fetch_request request = fetch_at(1);
    request.topics[0].topic = std::to_string(topic);
    REQUIRE(moving.ask(request) == moving.now);
    moving.answer(fetch_answer("records"));
  }
}

TEST_CASE("fetches back off if they immediately return errors or no records") {
  check_growing(asking(owner::fetcher).pauses(fetch_at(5), fetch_answer("", broker_errc::offset_out_of_range), 8));
  check_growing(asking(owner::fetcher).pauses(fetch_at(5), fetch_answer(""), 8));
  check_growing(asking(owner::fetcher).pauses(fetch_at(5), protocol::fetch_response{}, 8));
}

TEST_CASE("requests without a response count towards the backoff, but version downgrades do not") {
  asking self;
  for (const auto& [code, waits] :
       {std::pair{client_errc::value_not_encodable, false}, std::pair{client_errc::connection_lost, true}}) {
    for (int attempt = 0; attempt < 2; ++attempt) {
      CHECK(self.ask(protocol::offset_fetch_request{}) == self.now);
      self.pace.failed(pacer::question_of(self.request), error(code));
    }
    CHECK((self.ask(protocol::offset_fetch_request{}) > self.now) == waits);
  }
}

}  // namespace
}  // namespace kafka::client
