// SPDX-License-Identifier: Apache-2.0
// Members of one group that come and go, each with another loop, while the topic changes.
#include <algorithm>
#include <list>
#include <stop_token>
#include <thread>

#include <kafka/consumer.hpp>

#include "random/consuming/handled_records.hpp"
#include "random/families.hpp"
#include "random/frame/client_watch.hpp"
#include "random/frame/faults.hpp"
#include "random/frame/injection.hpp"

namespace kafka::test {
namespace {

enum class loop : std::uint8_t { poll, poll_and_commit, run, run_batches, run_parallel };

struct handler_failure {};

/// What the members of a program have in common.
struct group_plan {
  bool has_new_protocol = chance(50);
  std::string assignors = one_of({"range", "roundrobin", "cooperative-sticky"});
  /// With thousands of records, run_parallel gets further ahead than a commit's metadata can describe.
  bool is_large = chance(2);
  /// How long the handler takes for the busy key, and for the others.
  millis busy_time = is_large ? 0ms : one_of({0ms, 30ms, 90ms, 600ms});
  millis other_time = is_large ? 0ms : one_of({0ms, 0ms, 0ms, 20ms});
  /// How many of the members fail, or end after a few polls.
  int failing_percent = is_large ? 80 : one_of({20, 50, 90});
  /// The number of a record that an injected bug hides from all handlers.
  std::optional<int> lost_record;
};

/// Runs on a thread of its own from its construction on.
class member {
 public:
  /// A reliable member neither fails nor dies.
  member(int number, const program_cluster& cluster, const history& written, handled_records& judge,
         const group_plan& plan, bool is_reliable)
      : number_(number),
        cluster_(cluster),
        history_(written),
        judge_(judge),
        plan_(plan),
        config_(any_consumer(cluster, joined({"member ", number}))),
        calls_until_failure_(is_reliable || !chance(plan.failing_percent) ? -1 : between(0, 20)),
        closes_(is_reliable || chance(80)),
        stalls_(is_reliable ? 0 : one_of({0, 1, 1, 2})) {
    configure();
    if (!is_reliable) config_.max_poll_interval = one_of({8000ms, 60'000ms, 60'000ms});
    thread_ = std::jthread([this](const std::stop_token& stop) { live(stop); });
  }

  void stop() {
    if (thread_.request_stop()) note({"member ", number_, " is stopped"});
  }
  [[nodiscard]] bool has_ended() const { return has_ended_; }
  /// The other loops commit when they have handled the records of a poll, however long that takes.
  [[nodiscard]] bool commits_by_time() const { return loop_ == loop::run_parallel; }
  [[nodiscard]] bool is_ending() const { return has_failed_ || thread_.get_stop_token().stop_requested(); }

 private:
  [[nodiscard]] bool polls() const { return loop_ == loop::poll || loop_ == loop::poll_and_commit; }

  void configure() {
    config_.group_id = handled_records::group;
    if (plan_.has_new_protocol) {
      config_.group_protocol = group_protocol::consumer;
    } else {
      config_.session_timeout = 6s;
      config_.heartbeat_interval = 1s;
      config_.assignors = plan_.assignors;
    }
    if (plan_.is_large) {
      config_.poll_records_max = 500;
      config_.prefetch_bytes_max = 64 << 20;
    }

    config_.auto_commit = loop_ != loop::poll_and_commit;
    config_.auto_commit_interval = one_of({300ms, 2000ms});
    const auto release = [this](const std::vector<topic_partition>& gone) { judge_.released(number_, gone); };
    config_.on_rebalance = {
        .on_assigned = [this](const std::vector<topic_partition>& came) { judge_.assigned(number_, polls(), came); },
        .on_revoked = release,
        .on_lost = release};
  }

  void live(const std::stop_token& stop) {
    constexpr const char* names[] = {"poll", "poll and commit", "run", "run_batches", "run_parallel"};
    note({"member ", number_, " starts with ", names[static_cast<int>(loop_)]});
    {
      client_watch watch(cluster_, config_.connection);
      consumer client(config_);
      client.subscribe({history::topic});
      try {
        polls() ? poll_until(stop, client, watch) : run_until(stop, client);
      } catch (const handler_failure&) {
        note({"the handler of member ", number_, " has thrown"});
      } catch (const error& failure) {
        broken("loop-ends", {"member ", number_, ": ", failure});
      }
      watch.judge_metrics(client.metrics());
      if (closes_) timed({"member ", number_, " closes"}, 10s, [&] { raise(client.close(10s)); });
      watch.judge_metrics(client.metrics());
    }
    note({"member ", number_, " is destroyed"});
    judge_.released(number_, history_.partitions());
    has_ended_ = true;
  }

  void handle(const record_view& record) {
    if (number_in(record.value()) == plan_.lost_record) return;
    judge_.handle(number_, record, [&] {
      const bool fails = (!fails_at_busy_key_ || record.key() == "busy") && calls_until_failure_-- == 0;
      // While one record stalls, the other threads of run_parallel get far ahead.
      const bool stalls = loop_ == loop::run_parallel && (fails || (chance(5) && stalls_-- > 0));
      pass(stalls ? up_to(4s) : record.key() == "busy" ? plan_.busy_time : plan_.other_time);
      if (!fails) return;
      has_failed_ = true;
      throw handler_failure();
    });
    if (!cluster_.expects_faults() && injects(bug::repeated)) judge_.handle(number_, record, [] {});
  }

  void report(const error& problem) const {
    note({"member ", number_, " reports: ", problem});
    if (problem == client_errc::authentication_failed) broken("false-verdict", {problem});
  }

  void run_until(const std::stop_token& stop, consumer& client) {
    const auto on_error = [this](const error& problem) { report(problem); };
    const auto each = [this](const record_view& record) { handle(record); };
    if (loop_ == loop::run) return client.run(each, stop, on_error);
    if (loop_ == loop::run_parallel) return client.run_parallel(one_of<std::size_t>({2, 4}), each, stop, on_error);
    client.run_batches(
        [this](const records& batch) {
          for (const record_view& record : batch) handle(record);
        },
        stop, on_error);
  }

  void poll_until(const std::stop_token& stop, consumer& client, client_watch& watch) {
    // Some members end after a few polls, in the middle of what there is to read.
    for (int left = calls_until_failure_ < 0 ? -1 : between(1, 3); !stop.stop_requested() && left != 0;) {
      error problem;
      const records found = client.poll(1s, stop, problem);
      if (problem) report(problem);
      if (chance(20)) watch.judge_metrics(client.metrics());
      calls_until_failure_ = -1;
      for (const record_view& record : found) handle(record);
      left -= !found.empty();
      if (loop_ != loop::poll_and_commit || (found.empty() && !has_failed_commit_)) continue;
      has_failed_commit_ = static_cast<bool>(timed({"member ", number_, " commits"}, 5s, [&] {
        found.empty() || has_failed_commit_ || chance(50) ? client.commit(5s) : client.commit(found, 5s);
      }));
    }
  }

  int number_;
  const program_cluster& cluster_;
  const history& history_;
  handled_records& judge_;
  const group_plan& plan_;
  consumer_config config_;
  // A handover between different loops is where progress gets lost.
  loop loop_ = chance(number_ % 2 == 1 ? 70 : 10) ? loop::run_parallel : static_cast<loop>(between(0, 4));
  bool fails_at_busy_key_ = plan_.is_large || chance(30);
  std::atomic<int> calls_until_failure_;
  bool closes_;
  std::atomic<int> stalls_;
  bool has_failed_commit_ = false;
  std::atomic<bool> has_failed_ = false;
  std::atomic<bool> has_ended_ = false;
  std::jthread thread_;
};

class group_program {
 public:
  void run() {
    note({plan_.has_new_protocol ? "the consumer protocol" : plan_.assignors, "; the busy key takes ", plan_.busy_time,
          ", others ", plan_.other_time});
    if (plan_.is_large) history_.append(0, 4000);
    const int records_max = limits_metadata() ? 400 : 80;
    for (const topic_partition& one : history_.partitions())
      history_.append(one.partition, between(0, records_max / static_cast<int>(history_.partitions().size())));
    if (history_.has_transactions()) history_.write_transactions();
    inject_at_first_record();
    faults trouble(cluster_, {requests(), history_.partitions(), {handled_records::group}}, 45);
    if (trouble.is_calm() && limits_metadata()) watch_one_member();
    const std::ptrdiff_t members_max = one_of({1, 1, 2, 3});
    for (int steps = between(4, 16); steps > 0; --steps) {
      if (members_.size() < 5 && std::ranges::count(members_, false, &member::has_ended) < members_max)
        add_member(false);
      pass(up_to(2s));
      // A loop that ends or gives up partitions commits when its handlers have returned.
      if (trouble.is_calm() && members_.size() == 1 && members_.front().commits_by_time() &&
          !members_.front().is_ending())
        judge_.judge_commit_lag();
      if (chance(50)) history_.change();
      if (chance(20)) std::next(members_.begin(), between(0, static_cast<int>(members_.size()) - 1))->stop();
    }
    for (member& one : members_) one.stop();
    trouble.heal();
    if (!pass_until([this] { return std::ranges::all_of(members_, &member::has_ended); }, 2min, 300ms))
      broken("no-progress", {"a member does not stop"});
    finish();
    members_.clear();
  }

 private:
  static fake_cluster_options any_limits() {
    fake_cluster_options out = any_cluster();
    if (!chance(15)) return out;
    const std::string& limit = out.broker_configs["offset.metadata.max.bytes"] = one_of({"0", "30", "50"});
    note({"offset.metadata.max.bytes ", limit});
    return out;
  }

  [[nodiscard]] std::vector<api_key> requests() const {
    using enum api_key;
    if (plan_.has_new_protocol)
      return {offset_commit, fetch, offset_fetch, offset_for_leader_epoch, consumer_group_heartbeat};
    return {offset_commit, fetch,      offset_fetch, offset_for_leader_epoch,
            heartbeat,     join_group, sync_group,   leave_group};
  }

  [[nodiscard]] bool limits_metadata() const { return options_.broker_configs.contains("offset.metadata.max.bytes"); }

  void inject_at_first_record() {
    const std::vector<fake_record> log = history_.visible(0);
    if (log.empty()) return;
    if (injects(bug::lost)) plan_.lost_record = number_in(*log.front().value);
    if (!injects(bug::premature)) return;
    // The second commit keeps the record from being lost, too.
    for (const std::int64_t offset : {log.front().offset + 1, log.front().offset})
      commit_for(cluster_, handled_records::group, {history_.partitions().front(), offset});
  }

  /// Commits that fall behind show only while one member works undisturbed for some seconds.
  void watch_one_member() {
    add_member(true);
    for (int left = 10; left > 0; --left) {
      pass(500ms);
      if (members_.back().commits_by_time()) judge_.judge_commit_lag();
    }
  }

  void add_member(bool is_reliable) {
    members_.emplace_back(static_cast<int>(members_.size()) + 1, cluster_, history_, judge_, plan_, is_reliable);
  }

  /// One more member reads what is left.
  void finish() {
    for (const topic_partition& one : history_.partitions()) {
      // The end must be beyond all offsets that were committed before a truncation, to tell when it is reached.
      const auto committed = cluster_.committed_offset(handled_records::group, one.topic, one.partition).value_or(0);
      const std::int64_t missing = std::max<std::int64_t>(0, committed - cluster_.end_offset(one.topic, one.partition));
      history_.append(one.partition, static_cast<int>(missing) + between(1, history_.truncates() ? 40 : 3));
    }
    add_member(true);
    const auto is_committed = [this](const topic_partition& one) {
      return cluster_.committed_offset(handled_records::group, one.topic, one.partition) ==
             cluster_.end_offset(one.topic, one.partition);
    };
    if (!pass_until([&] { return std::ranges::all_of(history_.partitions(), is_committed); }, 5min, 700ms))
      return broken("no-progress", {"the group does not reach the end on a healthy cluster"});
    judge_.judge_end();
  }

  fake_cluster_options options_ = any_limits();
  program_cluster cluster_{options_};
  history history_{cluster_, options_.nodes, true};
  handled_records judge_{cluster_, history_};
  group_plan plan_;
  std::list<member> members_;
};

}  // namespace

void run_group_program() {
  group_program().run();
}

}  // namespace kafka::test
