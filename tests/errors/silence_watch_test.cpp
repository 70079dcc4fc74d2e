// SPDX-License-Identifier: Apache-2.0
// What watches all simulated clients finds one that waits in silence, and nothing else.
#include "support/silence_watch.hpp"

#include "support/catch.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

constexpr steady_time start{1h};

/// A watch of a client that reads t-0, which has a record.
class watched_reader : public cluster_fixture {
 public:
  watched_reader() {
    create_topic("t");
    fake::partition_state& to = partition("t");
    to.log.append(fake::make_batch({{-1, 1000, std::nullopt, "a", {}}}, {}, pool).span(), 0, std::nullopt);
    to.log.set_high_watermark(1);
    watch.heard(client::event::partitions_assigned{{{{"t", 0}, position::at(0), 1}}}, start);
  }
  /// Whether the watch finds a silence by then. It judges once a second.
  bool is_silent(steady_time until) {
    for (; judged_at < until; judged_at += 1s) {
      if (polls) watch.heard(client::event::user_polled{}, judged_at);
      if (!watch.judge(cluster, true, judged_at).empty()) return true;
    }
    return false;
  }
  void fetch(std::int64_t next_offset, steady_time now) {
    client::actions step;
    client::fetched& one = step.fetches.emplace_back();
    one.partition = {"t", 0};
    one.version = 1;
    one.next_offset = next_offset;
    watch.said(step, now);
  }

  silence_watch watch;
  steady_time judged_at = start;
  bool polls = false;
};

TEST_CASE_METHOD(watched_reader,
                 "the silence watch flags a consumer that returns no available record for ten seconds") {
  CHECK_FALSE(is_silent(start + 11s));
  CHECK(is_silent(start + 13s));
}

TEST_CASE_METHOD(watched_reader, "a consumer that has read everything or paused is not reported as silent") {
  SECTION("everything") {
    fetch(1, start + 1s);
  }
  SECTION("paused") {
    watch.heard(client::event::partitions_paused{{{"t", 0}}, true}, start);
  }
  CHECK_FALSE(is_silent(start + 1h));
}

TEST_CASE_METHOD(watched_reader,
                 "a client that logged the cause is not reported as silent until progress stops again") {
  client::actions step;
  step.outages.push_back({client::outage::subject::stalled, error(client_errc::timed_out)});
  watch.said(step, start + 9s);
  CHECK_FALSE(is_silent(start + 1h));
  fetch(-1, start + 1h);
  CHECK(is_silent(start + 1h + 13s));
}

TEST_CASE_METHOD(watched_reader, "the silence watch flags a polling member that has no partitions for ten seconds") {
  fetch(1, start);
  watch.heard(client::event::topics_subscribed{{"t"}, {}}, start);
  CHECK_FALSE(is_silent(start + 1min));
  polls = true;
  CHECK_FALSE(is_silent(start + 1min + 10s));
  CHECK(is_silent(start + 1min + 13s));
}

}  // namespace
}  // namespace kafka::test
