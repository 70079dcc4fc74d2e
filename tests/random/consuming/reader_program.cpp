// SPDX-License-Identifier: Apache-2.0
// One consumer that assigns its partitions itself. The judge knows which record must come next in each.
#include <algorithm>
#include <map>
#include <memory>
#include <stop_token>
#include <thread>

#include <kafka/consumer.hpp>

#include "random/consuming/history.hpp"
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
    config_.group_id = group;
    config_.auto_commit = false;
    config_.commit_first_position = false;
    consumer_.emplace(config_);
    faults trouble(cluster_,
                   {{api_key::fetch, api_key::list_offsets, api_key::offset_commit, api_key::offset_fetch,
                     api_key::offset_for_leader_epoch},
                    history_.partitions(),
                    {group}},
                   25);
    assign();
    for (int steps = between(5, 40); steps > 0; --steps) step();
    trouble.heal();
    read_to_the_end();
    if (chance(50)) timed({"close"}, 5s, [this] { raise(consumer_->close(5s)); });
    timed({"the consumer is destroyed"}, 0ms, [this] { consumer_.reset(); });
  }

 private:
  struct reading {
    /// No record before this offset may come, and none from here on may be left out.
    std::int64_t next = 0;
    bool is_paused = false;
  };

  static topic_partition named(std::int32_t partition) { return {history::topic, partition}; }

  /// The first record from `offset` on that the partition still has.
  std::optional<std::int64_t> first_from(std::int32_t partition, std::int64_t offset) const {
    for (const fake_record& one : history_.visible(partition)) {
      if (one.offset >= offset) return one.offset;
    }
    return std::nullopt;
  }

  void step() {
    if (chance(20)) watch_.judge_metrics(consumer_->metrics());
    const int choice = between(0, 99);
    if (choice < 30) return poll(up_to(1500ms));
    if (choice < 55) return steer();
    if (choice < 68) return history_.change();
    if (choice < 73) return pass(up_to(1s));
    if (choice < 75) return watch_.ask_for_id(*consumer_);
    if (choice < 82) return commit();
    if (choice < 87) return commit_and_assign();
    if (choice < 94) return run_loop();
    interrupt_poll();
  }

  /// What handlers may do, too.
  void steer() {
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

  void receive(const record_view& record) {
    const auto found = assigned_.find(record.partition());
    const std::string name = joined({"offset ", record.offset(), " of partition ", record.partition()});
    if (found == assigned_.end() || found->second.is_paused) return broken("unwanted-record", {name});
    const std::int64_t next = std::exchange(found->second.next, record.offset() + 1);
    if (history_.is_aborted(number_in(record.value()))) broken("aborted-visible", {name});
    if (record.offset() < next) broken("repeated-record", {name, " comes at position ", next});
    if (record.offset() > next && first_from(record.partition(), next).value_or(record.offset()) < record.offset())
      broken("skipped-record", {name, " comes at position ", next});
  }

  /// A position may be after markers and removed records, but not after a record that has not come.
  void judge_position(const char* what, std::int32_t partition, std::int64_t offset, std::int64_t next) const {
    if (offset < next || (offset > next && first_from(partition, next).value_or(offset) < offset))
      broken("wrong-position", {what, " of partition ", partition, " is ", offset, ", not ", next});
  }

  void poll(millis timeout, millis limit = never) {
    records found;
    error problem;
    timed({"poll for ", timeout}, std::min(timeout, limit), [&] { found = consumer_->poll(timeout, problem); });
    report(problem);
    if (found.size() > config_.poll_records_max) broken("memory", {"a poll returns ", found.size(), " records"});
    bool loses = found.size() > 1 && assigned_.size() == 1 && injects(bug::lost);
    for (const record_view& record : found) {
      if (!std::exchange(loses, false)) receive(record);
      if (injects(bug::repeated)) receive(record);
    }
    for (const auto& [partition, state] : assigned_) {
      if (const auto at = consumer_->position_of(named(partition)))
        judge_position("position_of", partition, *at, state.next);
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
    int steerings = between(0, 3);
    const auto handle = [&](const record_view& record) {
      receive(record);
      if (chance(10) && steerings-- > 0) steer();
    };
    timed({"run for ", duration}, never, [&] { consumer_->run(handle, stop.get_token(), report); });
  }

  /// The partitions whose positions are known, and so part of a commit.
  std::map<std::int32_t, std::int64_t> positions() const {
    std::map<std::int32_t, std::int64_t> out;
    for (const auto& [partition, state] : assigned_) {
      if (consumer_->position_of(named(partition))) out[partition] = state.next;
    }
    return out;
  }

  void commit() {
    const millis timeout = up_to(5s);
    const auto expected = positions();
    if (timed({"commit in ", timeout}, timeout, [&] { consumer_->commit(timeout); })) return;
    for (const auto& [partition, next] : expected) {
      auto offset = cluster_.committed_offset(group, history::topic, partition);
      if (const auto unread = first_from(partition, next); unread && injects(bug::premature)) offset = *unread + 1;
      judge_position("the committed offset", partition, offset.value_or(-1), next);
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

  void read_to_the_end() {
    consumer_->resume(history_.partitions());
    for (auto& [partition, state] : assigned_) state.is_paused = false;
    const auto has_more = [this](const auto& one) { return first_from(one.first, one.second.next).has_value(); };
    for (const millis end = now() + 1min; std::ranges::any_of(assigned_, has_more); poll(1s)) {
      if (now() > end) return broken("no-progress", {"records do not come from a healthy cluster"});
    }
  }

  fake_cluster_options options_ = any_cluster();
  program_cluster cluster_{options_};
  history history_{cluster_, options_.nodes, false};
  consumer_config config_ = any_consumer(cluster_, "reader");
  std::map<std::int32_t, reading> assigned_;
  client_watch watch_{cluster_, config_.connection};
  std::optional<consumer> consumer_;
};

}  // namespace

void run_reader_program() {
  reader_program().run();
}

}  // namespace kafka::test
