// SPDX-License-Identifier: Apache-2.0
// Members of a share group come, die and stand still while leaders move, locks expire and connections break.
#include <list>
#include <map>
#include <stdexcept>

#include "sim/seeds.hpp"
#include "sim/share_world.hpp"

namespace kafka::test {
namespace {

enum class share_bug : std::uint8_t { none, lost, repeated, premature };

/// Judges by what users were given and told, and by the cluster's states.
class share_run : share_world {
 public:
  explicit share_run(std::uint64_t seed) : share_world(3, partitions), random_(seed) {
    next_seed = seed << 8U;
    set("share.record.lock.duration.ms", below(2) == 0 ? "1000" : "5000");
    set("share.partition.max.record.locks", "100");
    set("share.session.timeout.ms", "8000");
    set("share.renew.acknowledge.enable", below(8) == 0 ? "false" : "true");
    set("share.delivery.count.limit", "30000");  // so that only a decision ends a record
  }

  void run() {
    for (int round = 0; round < 150; ++round) {
      if (workers_.size() < 4 && (workers_.empty() || below(15) == 0)) join();
      if (below(4) == 0) fill(1 + below(12), below(partitions));
      if (below(6) == 0) disturb();
      pass(std::chrono::milliseconds(1 + below(below(4) == 0 ? 700 : 40)));
    }
    finish();
  }

  /// Works through a few records without faults, but with a bug that affects the first one.
  void run_with(share_bug bug) {
    fill(1);
    if (bug == share_bug::lost) {
      share_user stranger(*this);
      REQUIRE(stranger.drain().size() == 1);
      REQUIRE_FALSE(stranger.close());
    } else if (bug == share_bug::premature) {
      join();
      workers_.back().held.emplace_back(workers_.back().poll()).accept_all();
    } else if (bug == share_bug::repeated) {
      finish();
      cluster.state().shares().find("g")->set_start({topic().id, 0}, 0);
    }
    fill(3);
    finish();
  }

 private:
  void finish() {
    is_calm_ = true;
    cluster.remove_all_controls();
    for (const int id : {1, 2, 3}) cluster.start_node(id);
    if (std::ranges::all_of(workers_, &worker::is_closing)) join();
    for (int round = 0; round < 600 && !is_finished(); ++round) pass(200ms);
    REQUIRE(is_finished());
    // Nothing is lost: somebody has decided the end of each record.
    for (int index = 0; index < partitions; ++index) {
      for (std::int64_t offset = 0; offset < state(index).start_offset; ++offset)
        demand(records_[{index, offset}].endings > 0, "finished without a decision", {index, offset});
    }
  }

  static constexpr int partitions = 3;
  static constexpr std::chrono::milliseconds retry_delay{200};
  using place = std::pair<std::int32_t, std::int64_t>;
  struct history {
    /// Decisions to accept or reject that were not reported as certainly void.
    int endings = 0;
    bool is_confirmed = false;
    wall_time written;
    std::int32_t leader_epoch = 0;
    bool has_letter = false;
  };
  struct worker : share_user {
    using share_user::share_user;
    std::list<acquired_records> held;
    /// Decisions without a report.
    std::multiset<std::pair<place, decision>> owed;
    /// Of the retries among them: before which time nothing but a lost lock may release the record.
    std::multimap<place, steady_time> not_before;
    steady_time wakes_at{};
    bool is_closing = false;
    /// It has stopped once, which ends all delays.
    bool has_stopped = false;
    steady_time resumes_at{};
  };

  int below(int bound) { return static_cast<int>(random_.below(static_cast<std::uint64_t>(bound))); }
  static void demand(bool holds, const char* otherwise, place at) {
    if (holds) return;
    throw std::logic_error("offset " + std::to_string(at.second) + " of partition " + std::to_string(at.first) + ": " +
                           otherwise);
  }
  void join() {
    workers_.emplace_back(static_cast<share_world&>(*this),
                          consumer_config{.connection = {.request_timeout = 3s},
                                          .max_poll_interval = below(3) == 0 ? 2s : 60s,
                                          .poll_records_max = 1 + random_.size_below(20),
                                          .exact_records = below(2) == 0,
                                          .share_retry_backoff = retry_delay,
                                          .share_retry_backoff_max = retry_delay,
                                          .share_delivery_count_limit = 30'000});
  }

  void disturb() {
    using kind = fake_verdict::kind;
    constexpr api_key keys[] = {api_key::share_fetch, api_key::share_acknowledge, api_key::share_group_heartbeat,
                                api_key::metadata};
    constexpr kind kinds[] = {kind::delay,           kind::drop_connection,    kind::swallow,
                              kind::apply_then_drop, kind::apply_then_swallow, kind::apply_then_delay,
                              kind::drop_then_apply};
    constexpr broker_errc codes[] = {broker_errc::share_session_not_found, broker_errc::invalid_share_session_epoch,
                                     broker_errc::coordinator_not_available, broker_errc::not_leader_or_follower,
                                     broker_errc::unknown_server_error};
    const auto victim = std::next(workers_.begin(), below(static_cast<int>(workers_.size())));
    const std::chrono::milliseconds time(below(4000));
    const int node = 1 + below(3);
    const api_key key = keys[below(4)];
    switch (below(11)) {
      case 10:
        victim->has_stopped = true;
        victim->resumes_at = now() + time;
        victim->machine.stop();
        break;
      case 0:
        workers_.erase(victim);
        break;
      case 1:
        victim->wakes_at = now() + time;
        break;
      case 2:
        victim->is_closing = true;
        break;
      case 3:
        cluster.drop_connections(node);
        break;
      case 4:
        cluster.stop_node(node);
        break;
      case 5:
        cluster.start_node(node);
        cluster.state().move_leader(partition("t", below(partitions)), node, time, network.now());
        break;
      case 6:
        cluster.start_node(node);
        cluster.state().set_coordinator("g", node);
        break;
      case 7:
        fail(key, codes[below(5)], 2);
        break;
      default:
        cluster.control(
            key,
            [this, time, how = kinds[below(7)]](fake::call&) -> fake::verdict {
              if (how == kind::delay || how == kind::drop_then_apply)
                held_up_until_ = std::max(held_up_until_, network.now().wall + time);
              return fake_verdict{how, {}, time};
            },
            1);
    }
  }

  void pass(std::chrono::milliseconds time) {
    for (worker& one : workers_) {
      one.client.set_stopped(now() < one.wakes_at);
      if (now() >= one.wakes_at) work(one);
    }
    std::erase_if(workers_, [](const worker& one) { return one.end.has_value(); });
    network.run_for(time);
  }

  void work(worker& one) {
    if (one.is_closing) one.machine.close(now() + 2s);
    if (one.is_closing || std::exchange(one.wakes_at, {}) != steady_time()) one.tick();
    if (one.held.size() < 3 && !one.is_closing && now() >= one.resumes_at) {
      acquired_records found = one.poll_now(now() + std::chrono::milliseconds(100 + below(2000)));
      if (below(10) == 0) {
        one.put_back(std::move(found));
      } else {
        for (const acquired_record& record : one.held.emplace_back(std::move(found))) check_delivery(record);
      }
    }
    std::erase_if(one.held, [&](const acquired_records& found) {
      if (!is_calm_ && below(4) != 0) return found.empty();
      for (const acquired_record& record : found) {
        if (is_calm_ || below(2) == 0) decide(one, record);
      }
      return is_calm_ || below(3) == 0;
    });
    one.take();
    if (one.end) one.client.post(client::event::closed{client_errc::closed});
    one.take();
    for (const decided_range& result : std::exchange(one.decided, {})) {
      for (std::int64_t offset = result.first_offset; offset <= result.last_offset; ++offset)
        check_report(one, result, {result.partition.partition, offset});
    }
    if (one.end) REQUIRE(one.owed.empty());
    for (const acquired_records& found : one.held) {
      for (const acquired_record& record : found)
        demand(record.is_lost() || !one.is_closing, "is not lost after closing", {record.partition(), record.offset()});
    }
    if (one.refusal) FAIL(one.refusal.what());
  }

  void check_delivery(const acquired_record& record) {
    const place at{record.partition(), record.offset()};
    demand(record.value().view() == std::to_string(at.second), "has another value", at);
    records_[at].written = wall_time(std::chrono::milliseconds(record.timestamp()));
    records_[at].leader_epoch = record.leader_epoch();
  }

  void decide(worker& one, const acquired_record& record) {
    const place at{record.partition(), record.offset()};
    const auto what = static_cast<decision>(is_calm_ ? 1 : std::max(1, below(4)));
    if (what == decision::reject) return reject_with_letter(one, record);
    const bool retries = what == decision::release && below(2) == 0;
    if (!(retries ? record.retry() : record.decide(what))) return;
    if (what == decision::release) one.not_before.emplace(at, retries && is_fresh(at) ? now() + retry_delay : now());
    one.owed.emplace(at, what);
    if (what != decision::release) ++records_[at].endings;
  }

  /// A retry is cut short after three quarters of its lock, which lasts a second at least. The client counts from when
  /// it sent the fetch. That is at most one fetch wait before the record was written, unless a request was held up.
  bool is_fresh(place at) {
    const wall_time sent = records_[at].written - 170ms;
    return sent > held_up_until_ && network.now().wall + retry_delay < sent + 750ms;
  }

  /// Every other write fails.
  void reject_with_letter(worker& one, const acquired_record& record) {
    const place at{record.partition(), record.offset()};
    const client::share_rules rules = letter_rules(30'000);
    one.machine.set_guarding_loop(true);
    client::share_attempt attempt(rules, record);
    if (attempt.needs_handler()) record.reject();
    if (!ends_with_letter(attempt, nullptr)) return;
    const error result = below(2) == 0 ? error(client_errc::timed_out) : error();
    if (!start_letter(attempt, now(), result)) return;
    if (result) {
      attempt.on_letter_ended(result, now());
      REQUIRE(attempt.problem());
      return;
    }
    records_[at].has_letter = true;
    attempt.on_letter_ended({}, now());
    if (one.is_closing) return;  // closing has released the record before
    one.owed.emplace(at, decision::reject);
    ++records_[at].endings;
  }

  void check_report(worker& one, const decided_range& result, place at) {
    demand(!one.owed.extract({at, result.decision}).empty(), "is reported, but was not decided so", at);
    if (result.decision == decision::release) {
      const auto [first, end] = one.not_before.equal_range(at);
      const auto earliest = std::min_element(first, end);
      demand(earliest->second <= now() || result.failure || one.is_closing || one.has_stopped,
             "is released before its delay has passed", at);
      // A report does not say which of several releases it is about, and one that fails has not waited.
      one.not_before.erase(result.failure ? std::max_element(first, end) : earliest);
      return;
    }
    history& known = records_[at];
    demand(result.decision != decision::reject || known.has_letter, "is rejected without a dead letter", at);
    if (result.failure) {
      if (result.failure.outcome() == write_outcome::not_written) --known.endings;
      return;
    }
    const fake_share_state there = state(at.first);
    demand(at.second < there.start_offset ||
               there.records.at(static_cast<std::size_t>(at.second - there.start_offset)).now >
                   fake_share_state::status::acquired,
           "is confirmed, but can come again", at);
    // Brokers also confirm a decision that reaches them after its lock has ended, if the record is finished by then. A
    // member cannot know that if requests were held up, or the leader has changed.
    if (known.written > held_up_until_ && known.leader_epoch == partition("t", at.first).leader_epoch)
      demand(!std::exchange(known.is_confirmed, true), "is confirmed twice", at);
  }

  bool is_finished() {
    for (int index = 0; index < partitions; ++index) {
      if (state(index).start_offset != partition("t", index).log.end_offset()) return false;
    }
    return std::ranges::all_of(workers_, [](const worker& one) { return one.owed.empty(); });
  }

  random_source random_;
  std::list<worker> workers_;
  std::map<place, history> records_;
  wall_time held_up_until_{};
  bool is_calm_ = false;
};

TEST_CASE("each record of a share group is finished once by an acknowledgement, and each result is reported correctly",
          "[seeded]") {
  const seeds tried(300);
  for (const std::uint64_t seed : tried) {
    INFO(again(seed));
    share_run(seed).run();
  }
}

TEST_CASE("the checker of the share simulation reports a lost, a repeated and a prematurely accepted record") {
  const std::string first = "offset 0 of partition 0: ";
  CHECK_NOTHROW(share_run(1).run_with(share_bug::none));
  CHECK_THROWS_WITH(share_run(1).run_with(share_bug::lost), first + "finished without a decision");
  CHECK_THROWS_WITH(share_run(1).run_with(share_bug::repeated), first + "is confirmed twice");
  CHECK_THROWS_WITH(share_run(1).run_with(share_bug::premature), first + "is reported, but was not decided so");
}

}  // namespace
}  // namespace kafka::test
