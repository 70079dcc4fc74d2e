// SPDX-License-Identifier: Apache-2.0
#include "client/share/share_ledger.hpp"

#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

struct held_locks {
  /// Records that the application has received.
  std::shared_ptr<share_lease> acquire(std::int64_t first, std::size_t count = 1, int deliveries = 1,
                                       int partition = 0) {
    const auto from = std::make_shared<share_lease::origin>(
        share_lease::origin{{{}, partition}, std::make_shared<std::string>("t"), context.member_state});
    record_chunk chunk;
    chunk.count = count;
    auto lease = std::make_shared<share_lease>(from, first, chunk, deliveries);
    ledger.add({from, {{lease, chunk}}, {}, {}}, context.now, 30s);
    REQUIRE(lease->hand_out(lease->last_offset()));
    return lease;
  }
  void accept(std::int64_t offset) { acquire(offset)->acknowledge(offset, 1, record_state::accept); }
  /// The offsets in the next request, a digit each.
  std::string send() {
    ledger.collect(false);
    std::string out;
    for (const auto& [key, spans] : queue.take_for_request()) {
      for (const auto& one : spans) {
        for (auto offset = one.first_offset; offset <= one.last_offset; ++offset) out += std::to_string(offset);
      }
    }
    return out;
  }
  /// Returns whether the next request must back off.
  bool respond(const error& result) {
    const auto next = queue.on_response({{share_key(), result}}, context.now, 30s);
    return next == acknowledgement_queue::next_request::after_backoff;
  }

  share_context context{{}, std::make_shared<shared_member_state>([] {}, 0, failure_policy()), random_source(1)};
  acknowledgement_queue queue{context};
  share_ledger ledger{context, queue};
};

TEST_CASE_METHOD(held_locks, "acknowledgements that were rejected together are sent again one acquisition at a time") {
  const broker_errc code = GENERATE(broker_errc::invalid_record_state, broker_errc::invalid_request);
  for (const int offset : {1, 2}) accept(offset);
  REQUIRE(send() == "12");
  CHECK(queue.delays_flush(1));
  CHECK_FALSE(respond(code));
  CHECK(queue.has_retries());
  for (const int offset : {0, 1, 2, 3}) {
    if (offset < 2) accept(3 * offset);  // new ones, before and after those
    REQUIRE(send() == std::to_string(offset));
    respond(offset == 1 ? error(code) : error());
  }
  REQUIRE(context.out.decided.size() == 3);
  CHECK(context.out.decided[1].failure == code);
  CHECK(context.out.decided[1].failure.outcome() != write_outcome::unknown);
}

TEST_CASE_METHOD(held_locks, "a redelivery ends only the locks whose acknowledgements could apply to it") {
  const auto [offset, partition, is_lost] = GENERATE(table<int, int, bool>(
      {{0, 0, false}, {1, 0, false}, {2, 0, true}, {3, 0, true}, {4, 0, false}, {2, 1, false}, {3, 1, false}}));
  const auto lease = acquire(1, 3);
  lease->acknowledge(1, 1, record_state::release);
  REQUIRE(send() == "1");
  respond({});
  lease->acknowledge(2, 1, record_state::accept);
  ledger.collect(false);
  acquire(offset, 1, 2, partition);
  CHECK(send() == (is_lost ? "" : "2"));
}

TEST_CASE_METHOD(held_locks, "a former leader's response to an acknowledgement or a renewal ends the locks") {
  const broker_errc code = GENERATE(broker_errc::not_leader_or_follower, broker_errc::fenced_leader_epoch,
                                    broker_errc::unknown_topic_or_partition, broker_errc::unknown_topic_id);
  const auto lease = acquire(0, 2);
  SECTION("acknowledgement") {
    lease->acknowledge(0, 1, record_state::accept);
  }
  SECTION("renewal") {
    context.now += 10s;
  }
  REQUIRE_FALSE(send().empty());
  CHECK_FALSE(respond(code));
  CHECK(lease->is_lost);
  CHECK(ledger.first_unacknowledged({}) == INT64_MAX);
  CHECK(context.out.problems.empty());
}

TEST_CASE_METHOD(held_locks, "an acknowledgement is retried until its lock expires, and then its outcome is unknown") {
  accept(0);
  for (int attempt = 0; attempt < 2; ++attempt, context.now += 15s) {
    REQUIRE(send() == "0");
    CHECK(respond(broker_errc::request_timed_out));
    CHECK(queue.has_retries());
  }
  CHECK(send().empty());
  CHECK(context.out.decided.at(0).failure.outcome() == write_outcome::unknown);
}

TEST_CASE_METHOD(held_locks, "a retry has no backoff only if the delivery is certainly the last") {
  const auto [deliveries, count, limit, is_last] = GENERATE(table<int, unsigned, int, bool>(
      {{5, 1, 5, true}, {2, 2, 2, true}, {6, 1, 5, false}, {5, 2, 5, false}, {5, 1, 6, false}, {5, 1, 0, false}}));
  context.member_state->limit.confirm(limit);
  acquire(0, count, deliveries)->acknowledge(0, 1, record_state::retry);
  CHECK(send() == (is_last ? "0" : ""));
}

TEST_CASE_METHOD(held_locks, "the backoff of a retry stays at its maximum after many attempts") {
  acquire(0, 1, 100)->acknowledge(0, 1, record_state::retry);
  CHECK(send().empty());
}

TEST_CASE_METHOD(held_locks, "an acknowledgement fails with the first reason for the loss of its lock") {
  accept(0);
  ledger.collect(false);
  ledger.lose_locks([](const auto&) { return error(client_errc::connection_lost); });
  acquire(0, 1, 2);
  CHECK(send().empty());
  CHECK(context.out.decided.at(0).failure == client_errc::connection_lost);
}

TEST_CASE_METHOD(held_locks, "an acknowledgement that succeeds after a timeout has no unknown outcome") {
  accept(0);
  for (const error& result : {error(broker_errc::request_timed_out), error()}) {
    REQUIRE(send() == "0");
    respond(result);
  }
  CHECK_FALSE(context.out.decided.at(0).failure);
  CHECK(context.out.decided.at(0).failure.outcome() == error().outcome());
}

}  // namespace
}  // namespace kafka::client
