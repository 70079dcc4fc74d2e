// SPDX-License-Identifier: Apache-2.0
#include "client/loops/failed_record.hpp"

#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

TEST_CASE("a failed record waits for its backoff, and counts as waiting once") {
  const steady_time due = steady_time() + 1h;
  failed_record::gauge waiting{0};
  {
    failed_record first = failed_record::for_retry({1, 1}, due, {}, waiting);
    failed_record moved = std::move(first);
    const failed_record other = failed_record::for_retry({1, 1}, due, {}, waiting);
    CHECK(waiting == 2);
    CHECK(moved.next_step(due - 1ms) == failed_record::step::wait);
    CHECK(moved.next_step(due) == failed_record::step::call_handler);
    moved.end_wait();
    CHECK(waiting == 1);
  }
  CHECK(waiting == 0);
}

TEST_CASE("a record with a dead letter is processed only after the letter is written") {
  const steady_time now = steady_time() + 1h;
  failed_record::gauge waiting{0};
  const auto letter = std::make_shared<pending_letter>();
  CHECK(failed_record::for_unsent_letter({}, letter, waiting).next_step(now) == failed_record::step::send_letter);

  failed_record sent = failed_record::for_sent_letter({}, letter, waiting);
  CHECK_FALSE(sent.has_acknowledged_letter());
  CHECK(sent.next_step(now + 24h) == failed_record::step::wait);
  letter->is_acknowledged = true;
  REQUIRE(sent.has_acknowledged_letter());
  sent.on_letter_written();
  CHECK(sent.next_step(now) == failed_record::step::mark_processed);
}

}  // namespace
}  // namespace kafka::client
