// SPDX-License-Identifier: Apache-2.0
// Transactional processors that copy a topic, fail, and are restarted. Each record must be copied once, in order.
#include <algorithm>
#include <map>
#include <set>
#include <stop_token>
#include <thread>

#include <kafka/transactional_processor.hpp>

#include "random/consuming/history.hpp"
#include "random/families.hpp"
#include "random/frame/faults.hpp"
#include "random/frame/injection.hpp"

namespace kafka::test {
namespace {

constexpr const char* group = "copiers";

struct handler_throws {};

class processor_program {
 public:
  void run() {
    for (const topic_partition& one : history_.partitions()) history_.append(one.partition, between(0, 25));
    if (history_.has_transactions()) history_.write_transactions();
    if (const std::vector<fake_record> log = history_.visible(0); !log.empty() && injects(bug::premature))
      commit_for(cluster_, group, {history_.partitions().front(), log.front().offset + 1});
    faults trouble(
        cluster_,
        {{api_key::produce, api_key::end_txn, api_key::txn_offset_commit, api_key::init_producer_id, api_key::fetch,
          api_key::offset_fetch, has_new_protocol_ ? api_key::consumer_group_heartbeat : api_key::heartbeat},
         copies_,
         {group, "copier 0", "copier 1"}},
        25);
    std::jthread slots[2];
    for (int steps = between(3, 10); steps > 0; --steps) {
      const int slot = one_of({0, 0, 1});
      if (!slots[slot].joinable() || chance(25)) restart(slots[slot], slot, true);
      pass(up_to(2s));
      judge_commits();
      if (chance(50)) history_.append(any_in(history_.partitions()).partition, between(1, 10));
    }
    trouble.heal();
    for (const topic_partition& one : history_.partitions()) history_.append(one.partition, 1);
    for (int slot = 0; slot < 2; ++slot) {
      if (slots[slot].joinable()) restart(slots[slot], slot, false);
    }
    const auto is_committed = [this](const topic_partition& one) {
      return cluster_.committed_offset(group, one.topic, one.partition) ==
             cluster_.end_offset(one.topic, one.partition);
    };
    if (!pass_until([&] { return std::ranges::all_of(history_.partitions(), is_committed); }, 3min, 700ms))
      return broken("no-progress", {"the processors do not reach the end on a healthy cluster"});
    for (std::jthread& one : slots) one = {};
    judge();
  }

 private:
  void restart(std::jthread& thread, int slot, bool may_fail) {
    thread = {};
    const std::string name = joined({"copier ", slot});
    transactional_processor_config config{.consumer = any_consumer(cluster_, name), .topics = {history::topic}};
    config.consumer.group_id = group;
    if (has_new_protocol_) {
      config.consumer.group_protocol = group_protocol::consumer;
    } else {
      config.consumer.session_timeout = 6s;
      config.consumer.heartbeat_interval = 1s;
    }
    config.producer = {.bootstrap_servers = cluster_.bootstrap_servers(), .client_id = name};
    config.producer.connection = config.consumer.connection;
    config.producer.transactional_id = name;
    config.producer.buffer_memory = one_of<std::size_t>({4096, 32 << 20});
    config.producer.max_block = one_of({300ms, 5000ms});
    config.producer.delivery_timeout = one_of({2000ms, 20'000ms});
    config.producer.transaction_timeout = one_of({5000ms, 20'000ms});
    config.producer.log = log_as(name);
    config.batch_records_max = one_of<std::size_t>({5, 1000});
    thread = std::jthread([this, config, may_fail](const std::stop_token& stop) { live(config, may_fail, stop); });
  }

  void live(const transactional_processor_config& config, bool may_fail, const std::stop_token& stop) const {
    const std::string& name = config.producer.transactional_id;
    transactional_processor processor(config);
    int throws = may_fail ? between(0, 2) : 0;
    const millis handler_time = one_of({0ms, 0ms, 40ms});
    const auto copy = [&](const record_view& record, transactional_output& output) {
      output.send({.topic = "copies", .value = record.value(), .partition = record.partition()});
      pass(handler_time);
      if (chance(5) && throws-- > 0) throw handler_throws();
    };
    const auto report = [&](const error& problem) { note({name, " reports: ", problem}); };
    while (!stop.stop_requested()) {
      try {
        const error failure = timed({name, " runs"}, never, [&] { processor.run(copy, stop, report); });
        if (failure && !may_fail) broken("loop-ends", {name, " on a healthy cluster: ", failure});
        if (failure) break;
      } catch (const handler_throws&) {
        note({"the handler of ", name, " has thrown"});
      }
    }
    if (!may_fail || chance(70)) timed({name, " closes"}, 5s, [&] { raise(processor.close(5s)); });
  }

  /// The copies are written before the transaction that has their offsets commits.
  void judge_commits() const {
    for (const topic_partition& one : history_.partitions()) {
      const std::int64_t committed = cluster_.committed_offset(group, one.topic, one.partition).value_or(0);
      std::set<int> written;
      for (const fake_record& copy : cluster_.records("copies", one.partition)) written.insert(number_in(*copy.value));
      for (const fake_record& original : history_.visible(one.partition)) {
        if (original.offset < committed && !written.contains(number_in(*original.value)))
          broken("commit-beyond", {"record ", *original.value, " is committed, but has no copy"});
      }
    }
  }

  void judge() const {
    std::map<std::int32_t, std::string> copied;
    for (const record& one : with_injection(committed_records(cluster_, copies_), [](const record&) { return true; }))
      copied[one.partition] += *one.value + ' ';
    for (const topic_partition& one : history_.partitions()) {
      std::string expected;
      for (const fake_record& original : history_.visible(one.partition)) expected += *original.value + ' ';
      const std::string& copy = copied[one.partition];
      if (copy == expected) continue;
      const char* kind = "not-exactly-once";
      if (copy.size() != expected.size()) kind = copy.size() < expected.size() ? "skipped-record" : "repeated-record";
      broken(kind, {"partition ", one.partition, " has ", expected, "and its copy ", copy});
    }
  }

  fake_cluster_options options_ = any_cluster();
  program_cluster cluster_{options_};
  history history_{cluster_, options_.nodes, false};
  std::vector<topic_partition> copies_ =
      create_partitions(cluster_, "copies", static_cast<int>(history_.partitions().size()));
  bool has_new_protocol_ = chance(50);
};

}  // namespace

void run_processor_program() {
  processor_program().run();
}

}  // namespace kafka::test
