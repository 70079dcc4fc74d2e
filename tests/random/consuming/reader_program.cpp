// SPDX-License-Identifier: Apache-2.0
// One consumer that assigns its partitions itself, and alternates between poll and the loops.
#include <algorithm>
#include <map>
#include <memory>
#include <mutex>
#include <stop_token>
#include <thread>

#include <kafka/consumer.hpp>

#include "random/consuming/callback_calls.hpp"
#include "random/consuming/expected_positions.hpp"
#include "random/families.hpp"
#include "random/frame/client_watch.hpp"
#include "random/frame/faults.hpp"
#include "random/frame/injection.hpp"

namespace kafka::test {
namespace {

constexpr const char* group = "readers";

class reader_program {
 public:
  void run() {
    for (const topic_partition& one : history_.partitions()) history_.append(one.partition, between(1, 40));
    if (history_.has_transactions()) history_.write_transactions();
    maybe_allow_short_stalls();
    config_.group_id = group;
    config_.auto_commit = chance(40);
    config_.auto_commit_interval = one_of({300ms, 5000ms});
    config_.commit_first_position = false;
    if (grows_) config_.connection.metadata_max_age = 3s;
    apply_defaults(config_);
    if (makes_forbidden_calls_) io_calls_.add_to(config_.connection);
    consumer_.emplace(config_);
    if (makes_forbidden_calls_) io_calls_.set_client(&*consumer_);
    faults trouble(cluster_,
                   {{api_key::fetch, api_key::list_offsets, api_key::offset_commit, api_key::offset_fetch,
                     api_key::offset_for_leader_epoch},
                    history_.partitions(),
                    {group}},
                   25);
    assign();
    for (int steps = between(5, 40); steps > 0; --steps) step();
    trouble.heal();
    read_to_the_end(1min);
    if (grows_) read_added_partitions();
    io_calls_.set_client(nullptr);
    if (chance(50)) timed({"close"}, 5s, [this] { raise(consumer_->close(5s)); });
    timed({"the consumer is destroyed"}, 5s, [this] { consumer_.reset(); });
  }

 private:
  using reading = expected_positions::reading;

  static topic_partition named(std::int32_t partition) { return {history::topic, partition}; }

  void step() {
    if (chance(20)) watch_.judge_metrics(consumer_->metrics());
    const int choice = between(0, 99);
    if (choice < 30) return poll(up_to(1500ms));
    if (choice < 50) return steer();
    if (choice < 63) return history_.change();
    if (choice < 68) return pass(up_to(1s));
    if (choice < 70) return consumer_->keep_alive();
    if (choice < 72) return watch_.ask_for_id(*consumer_);
    if (choice < 79) return commit();
    if (choice < 84) return commit_and_assign();
    if (choice < 95) return run_loop();
    interrupt_poll();
  }

  /// What handlers may do, too.
  void steer() {
    has_steered_ = true;
    const std::int32_t partition = history_.any_partition().partition;
    const auto found = assigned_.find(partition);
    if (found == assigned_.end() || chance(10)) return assign();
    if (chance(50)) {
      const position to = any_position(partition, found->second);
      note({"seek ", partition, " to ", found->second.next});
      return consumer_->seek(named(partition), to);
    }
    found->second.is_paused = !found->second.is_paused;
    note({found->second.is_paused ? "pause " : "resume ", partition});
    found->second.is_paused ? consumer_->pause({named(partition)}) : consumer_->resume({named(partition)});
  }

  position any_position(std::int32_t partition, reading& into) {
    into.processed.clear();
    into.next = chance(20) ? 0 : between(0, static_cast<int>(cluster_.end_offset(history::topic, partition)));
    return into.next == 0 ? position::oldest() : position::at(into.next);
  }

  void assign() {
    assigned_.clear();
    std::vector<assignment> chosen;
    for (const topic_partition& one : history_.partitions()) {
      if (!chosen.empty() && chance(30)) continue;
      chosen.push_back({one.topic, one.partition, any_position(one.partition, assigned_[one.partition])});
      note({"assign ", one.partition, " at ", assigned_[one.partition].next});
    }
    consumer_->assign(chosen);
    consumer_->resume(history_.partitions());
  }

  void poll(millis timeout, millis limit = never) {
    records found;
    error problem;
    timed({"poll for ", timeout}, std::min(timeout, limit), [&] { found = consumer_->poll(timeout, problem); });
    report(problem);
    if (found.size() > config_.poll_records_max) broken("memory", {"a poll returns ", found.size(), " records"});
    bool loses =
        found.size() > 1 && assigned_.size() == 1 && assigned_.begin()->second.processed.empty() && injects(bug::lost);
    for (const record_view& record : found) {
      if (!std::exchange(loses, false)) judge_.receive(record);
      if (injects(bug::repeated)) judge_.receive(record);
    }
    judge_positions();
  }

  void judge_positions() {
    for (const auto& [partition, state] : assigned_) {
      const auto at = consumer_->position_of(named(partition));
      if (at) judge_.judge_position("position_of", partition, *at);
    }
  }

  static void report(const error& problem) {
    if (problem) note({"reported: ", problem});
    if (problem == client_errc::authentication_failed) broken("false-verdict", {problem});
  }

  void interrupt_poll() {
    const millis delay = up_to(1s);
    note({"wakeup after ", delay});
    const std::jthread other([&] {
      pass(delay);
      consumer_->wakeup();
    });
    poll(20s, delay);
  }

  void run_loop() {
    const millis duration = up_to(2s);
    std::stop_source stop;
    const std::jthread other([&] {
      pass(duration);
      stop.request_stop();
    });
    actions_left_ = between(0, 4);
    has_steered_ = false;
    const auto on_error = [this](const error& problem) {
      report(problem);
      act("on_error");
      maybe_throw(30);
    };
    const auto each = [this](const record_view& record) {
      maybe_throw(2);
      judge_.receive(record);
      if (chance(10)) act("the handler");
    };
    const auto all = [this](const records& batch) {
      maybe_throw(10);
      for (const record_view& record : batch) judge_.receive(record);
      if (chance(40)) act("the handler");
    };
    constexpr const char* names[] = {"run_parallel", "run_batches", "catch_up", "run", "run"};
    const int choice = between(0, 4);
    try {
      note({names[choice], " for ", duration});
      if (choice == 0) run_parallel(stop.get_token());
      if (choice == 1) consumer_->run_batches(all, stop.get_token(), on_error);
      if (choice == 2) {
        const std::map<std::int32_t, std::int64_t> ends = committed_ends();
        judge_catch_up(consumer_->catch_up(each, stop.get_token(), on_error), ends, stop.get_token());
      }
      if (choice > 2) consumer_->run(each, stop.get_token(), on_error);
    } catch (const callback_failure&) {
      note({"a callback has thrown"});
    }
    judge_positions();
  }

  /// By partition. Records above the high watermark are not written yet, as far as a consumer can know.
  [[nodiscard]] std::map<std::int32_t, std::int64_t> committed_ends() const {
    std::map<std::int32_t, std::int64_t> out;
    for (const topic_partition& one : history_.partitions()) {
      const std::vector<fake_record> log = cluster_.committed_records(one.topic, one.partition);
      if (!log.empty()) out[one.partition] = log.back().offset + 1;
    }
    return out;
  }

  void judge_catch_up(bool has_arrived, const std::map<std::int32_t, std::int64_t>& ends, const std::stop_token& stop) {
    if (!has_arrived && !stop.stop_requested()) broken("loop-ends", {"catch_up returns false without a stop"});
    // A callback may have sought back in a partition that had been at its end.
    if (!has_arrived || has_steered_) return;
    for (const auto& [partition, state] : assigned_) {
      const auto due = judge_.first_due(partition);
      if (due && ends.contains(partition) && *due < ends.at(partition))
        broken("early-arrival", {"catch_up returns before offset ", *due, " of partition ", partition});
    }
  }

  /// Its callbacks do not steer, because the judge could not tell which records had started before.
  void run_parallel(const std::stop_token& stop) {
    std::mutex mutex;
    const auto each = [&](const record_view& record) {
      if (chance(10)) pass(up_to(300ms));
      if (makes_forbidden_calls_ && chance(5)) make_forbidden_call(*consumer_, "a worker");
      maybe_throw(3);
      const std::lock_guard lock(mutex);
      judge_.receive_in_any_order(record);
    };
    consumer_->run_parallel(3, each, stop, report);
  }

  static void maybe_throw(int percent) {
    if (chance(percent)) throw callback_failure();
  }

  void act(const char* callback) {
    if (actions_left_-- <= 0) return;
    note({callback, " makes calls"});
    make_query(*consumer_, history_.any_partition());
    if (makes_forbidden_calls_) make_forbidden_call(*consumer_, callback);
    if (chance(70)) steer();
    if (chance(30)) pass(up_to(1s));
    if (chance(20)) consumer_->keep_alive();
    if (chance(20)) consumer_->commit_async(io_calls_.commit_callback());
    if (chance(30)) commit();
  }

  void commit() {
    // Only known positions are part of a commit.
    std::vector<std::int32_t> known;
    for (const auto& [partition, state] : assigned_) {
      if (consumer_->position_of(named(partition))) known.push_back(partition);
    }
    const millis timeout = up_to(5s);
    if (timed({"commit in ", timeout}, timeout, [&] { consumer_->commit(timeout); })) return;
    if (chance(30)) {
      note({"keep_alive"});
      consumer_->keep_alive();
      pass(50ms);
    }
    for (const std::int32_t partition : known) {
      auto offset = cluster_.committed_offset(group, history::topic, partition);
      if (const auto unread = judge_.first_due(partition); unread && injects(bug::premature)) offset = *unread + 1;
      judge_.judge_position("the committed offset", partition, offset.value_or(-1));
    }
  }

  /// The look-up of the committed offset must wait for the commit.
  void commit_and_assign() {
    const std::int32_t partition = history_.any_partition().partition;
    const std::int64_t offset = between(0, static_cast<int>(cluster_.end_offset(history::topic, partition)));
    note({"commit_async ", offset, " for ", partition, ", and assign it at the committed offset"});
    const auto outcome = std::make_shared<std::atomic<int>>(0);
    const group_offset wanted[] = {{.partition = named(partition), .offset = offset}};
    consumer_->commit_async(wanted, [outcome](const error& failure) { *outcome = failure ? -1 : 1; });
    consumer_->assign({{history::topic, partition, position::stored()}});
    consumer_->resume(history_.partitions());
    assigned_ = {{partition, {offset}}};
    if (!pass_until([&] { return *outcome != 0; }, 2min)) broken("no-outcome", {"commit_async"});
    if (*outcome != 1) return assign();
    for (const millis end = now() + 1min; !consumer_->position_of(named(partition)) && now() < end;) poll(500ms);
  }

  /// They are read from the beginning, although the others are read from the end.
  void read_added_partitions() {
    note({"assign_topics at the end"});
    consumer_->assign_topics({history::topic}, position::newest());
    for (const topic_partition& one : history_.partitions())
      assigned_[one.partition] = {cluster_.end_offset(one.topic, one.partition)};
    for (const millis end = now() + 1min; !consumer_->position_of(named(0)) && now() < end;) poll(500ms);
    history_.grow();
    for (const topic_partition& one : history_.partitions()) assigned_.try_emplace(one.partition);
    read_to_the_end(config_.connection.metadata_max_age + (cluster_.expects_faults() ? 1min : 3s));
  }

  void read_to_the_end(millis limit) {
    consumer_->resume(history_.partitions());
    for (auto& [partition, state] : assigned_) state.is_paused = false;
    const auto has_more = [this](const auto& one) { return judge_.first_due(one.first).has_value(); };
    for (const millis end = now() + limit; std::ranges::any_of(assigned_, has_more); poll(1s)) {
      if (now() > end) return broken("no-progress", {"records do not come from a healthy cluster"});
    }
  }

  fake_cluster_options options_ = any_cluster();
  program_cluster cluster_{options_};
  history history_{cluster_, options_.nodes, false};
  consumer_config config_ = any_consumer(cluster_, "reader");
  expected_positions judge_{history_};
  std::map<std::int32_t, reading>& assigned_ = judge_.assigned();
  bool grows_ = chance(15);
  bool makes_forbidden_calls_ = chance(25);
  /// How many callbacks of the current loop may still make calls.
  int actions_left_ = 0;
  /// Since the current loop began.
  bool has_steered_ = false;
  io_thread_calls io_calls_;
  client_watch watch_{cluster_, config_.connection};
  std::optional<consumer> consumer_;
};

}  // namespace

void run_reader_program() {
  reader_program().run();
}

}  // namespace kafka::test
