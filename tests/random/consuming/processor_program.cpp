// SPDX-License-Identifier: Apache-2.0
// Transactional processors that copy a topic, fail, and are restarted. Each record must be copied once, in order.
#include <algorithm>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <stop_token>
#include <thread>

#include <kafka/async_transactional_processor.hpp>
#include <kafka/transactional_processor.hpp>

#include "random/consuming/callback_calls.hpp"
#include "random/consuming/history.hpp"
#include "random/families.hpp"
#include "random/frame/faults.hpp"
#include "random/frame/injection.hpp"
#include "random/frame/io_threads.hpp"
#include "support/cut_off.hpp"

namespace kafka::test {
namespace {

constexpr const char* group = "copiers";

/// One processor and its callbacks, of which one runs at a time.
class copier {
 public:
  virtual ~copier() = default;

  /// Returns the error that ended the processor.
  error live(const std::stop_token& stop) {
    error failure;
    while (!stop.stop_requested() && !failure) {
      turn_ = {};
      const std::stop_callback forward(stop, [this] { turn_.request_stop(); });
      failure = run(turn_.get_token());
    }
    delays_ = 0;
    if (!may_fail_ || chance(70)) timed({name_, " closes"}, 5s, [this] { raise(close()); });
    return failure;
  }

 protected:
  copier(std::string name, bool may_fail) : name_(std::move(name)), may_fail_(may_fail) {}

  /// One call of the loop. A callback's exception is no error.
  [[nodiscard]] virtual error run(const std::stop_token& stop) = 0;
  [[nodiscard]] virtual error close() = 0;
  /// The calls of the processor that a callback makes.
  virtual void make_calls(const std::string& caller) = 0;

  transactional_processor_config with_listener(transactional_processor_config config) {
    config.consumer.on_rebalance = {.on_assigned = [this](const auto&) { act("on_assigned"); },
                                    .on_revoked = [this](const auto&) { act("on_revoked"); },
                                    .on_lost = [this](const auto&) { act("on_lost"); }};
    return config;
  }

  static void copy(const record_view& record, transactional_output& output) {
    output.send({.topic = "copies", .value = record.value(), .partition = record.partition()});
  }

  void report(const error& problem) {
    note({name_, " reports: ", problem});
    act("on_error");
  }

  void act(const std::string& callback) {
    if (!may_fail_) return;
    const std::string caller = joined({callback, " of ", name_});
    if (chance(20) && delays_-- > 0) pass(up_to(10s));
    if (chance(5) && turn_.request_stop()) note({caller, " requests a stop"});
    make_calls(caller);
    if (!chance(60) || throws_left_.try_emplace(callback, between(0, 3)).first->second-- <= 0) return;
    note({caller, " throws"});
    throw callback_failure();
  }

  const std::string name_;
  const bool may_fail_;
  const millis handler_time_ = one_of({0ms, 0ms, 40ms});

 private:
  int delays_ = one_of({0, 0, 2});
  /// By callback.
  std::map<std::string, int> throws_left_;
  /// Ends the current call of run.
  std::stop_source turn_;
};

class blocking_copier final : public copier {
 public:
  blocking_copier(const transactional_processor_config& config, bool may_fail)
      : copier(config.producer.transactional_id, may_fail), processor_(with_listener(config)) {}

 private:
  error run(const std::stop_token& stop) override {
    const auto handle = [this](const record_view& record, transactional_output& output) {
      copy(record, output);
      pass(handler_time_);
      if (chance(8)) act("the handler");
    };
    const auto on_error = [this](const error& problem) { report(problem); };
    try {
      return timed({name_, " runs"}, never, [&] { processor_.run(handle, stop, on_error); });
    } catch (const callback_failure&) {
      return {};
    }
  }
  error close() override { return processor_.close(5s); }

  void make_calls(const std::string& caller) override {
    (void)processor_.counts();
    if (makes_forbidden_calls_ && chance(30)) {
      std::stop_source stop;
      stop.request_stop();
      expect_rejection({caller, " calls run"}, [&] { processor_.run([](const auto&, auto&) {}, stop.get_token()); });
    }
    if (closes_in_callback_ && chance(20)) timed({caller, " closes"}, never, [this] { raise(close()); });
  }

  const bool makes_forbidden_calls_ = chance(15);
  const bool closes_in_callback_ = chance(10);
  transactional_processor processor_;
};

/// Its handlers finish in any order, and it stops a loop by cancelling it.
class async_copier final : public copier {
 public:
  async_copier(const transactional_processor_config& config, bool may_fail)
      : copier(config.producer.transactional_id, may_fail), processor_(threads_.context(), with_listener(config)) {}

 private:
  error run(const std::stop_token& stop) override {
    namespace asio = boost::asio;
    note({name_, " runs asynchronously with a concurrency of ", concurrency_});
    const async::consumer::run_options options{[this](const error& problem) { report(problem); }, concurrency_};
    const auto each = [this](const record_view& record, transactional_output& output) {
      return handle(record, output);
    };
    // A cancellation that comes after the end must not meet the next loop.
    const auto signal = std::make_shared<asio::cancellation_signal>();
    const auto cancel = [this, signal] {
      const auto type = one_of({asio::cancellation_type::terminal, asio::cancellation_type::partial});
      asio::post(strand_, [signal, type] { signal->emit(type); });
    };
    std::optional<std::stop_callback<decltype(cancel)>> on_stop;
    error failure = io_threads::await([&](error& result, const auto& done) {
      asio::post(strand_, [&, done] {
        auto token = asio::bind_cancellation_slot(signal->slot(), asio::bind_executor(strand_, done));
        processor_.async_run(options, each, result, std::move(token));
      });
      on_stop.emplace(stop, cancel);
    });
    note({"the loop of ", name_, " ends: ", failure});
    if (failure == client_errc::cancelled && stop.stop_requested()) return {};
    if (failure == client_errc::handler_failed && may_fail_) return {};
    return failure;
  }
  error close() override {
    return io_threads::await(
        [this](error& result, auto done) { processor_.async_close(5000ms, result, std::move(done)); });
  }

  void make_calls(const std::string&) override {
    (void)processor_.counts();
    (void)processor_.metrics();
  }

  boost::asio::awaitable<void> handle(const record_view& record, transactional_output& output) {
    const bool sends_first = chance(50);
    if (sends_first) copy(record, output);
    // While one record stalls, the other handlers get far ahead.
    const bool stalls = may_fail_ && chance(5) && stalls_-- > 0;
    boost::asio::steady_timer timer(threads_.context(), up_to(stalls ? 4s : 2 * handler_time_));
    co_await timer.async_wait(boost::asio::use_awaitable);
    if (!sends_first) copy(record, output);
    if (chance(8)) act("the handler");
  }

  const std::size_t concurrency_ = one_of<std::size_t>({1, 3, 100});
  int stalls_ = 2;
  io_threads threads_;
  boost::asio::any_io_executor strand_ = boost::asio::make_strand(threads_.context());
  async::transactional_processor processor_;
};

std::unique_ptr<copier> any_copier(const transactional_processor_config& config, bool may_fail) {
  if (chance(50)) return std::make_unique<async_copier>(config, may_fail);
  return std::make_unique<blocking_copier>(config, may_fail);
}

class processor_program {
 public:
  void run() {
    for (const topic_partition& one : history_.partitions()) history_.append(one.partition, between(0, 25));
    if (history_.has_transactions()) history_.write_transactions();
    maybe_allow_short_stalls();
    if (resets_to_latest_) {
      for (const topic_partition& one : history_.partitions()) commit_for(cluster_, group, {one, 0});
    }
    if (const std::vector<fake_record> log = history_.visible(0); !log.empty() && injects(bug::premature))
      commit_for(cluster_, group, {history_.partitions().front(), log.front().offset + 1});
    const api_key heartbeat = has_new_protocol_ ? api_key::consumer_group_heartbeat : api_key::heartbeat;
    faults trouble(cluster_,
                   {.requests = {api_key::produce, api_key::end_txn, api_key::txn_offset_commit,
                                 api_key::init_producer_id, api_key::fetch, api_key::offset_fetch, heartbeat},
                    .partitions = copies_,
                    .coordinated = {group, "copier 0", "copier 1"},
                    .outages = {api_key::txn_offset_commit, api_key::end_txn},
                    .expels_with = heartbeat},
                   25);
    std::jthread slots[2];
    for (int steps = between(3, 10); steps > 0; --steps) {
      const int slot = one_of({0, 0, 1});
      if (!slots[slot].joinable() || chance(25)) restart(slots[slot], slot, true);
      pass(up_to(2s));
      judge_commits();
      if (chance(50)) history_.append(history_.any_partition().partition, between(1, 10));
      if (grows_ && chance(20)) history_.grow();
    }
    trouble.heal();
    for (const topic_partition& one : history_.partitions()) history_.append(one.partition, 1);
    for (int slot = 0; slot < 2; ++slot) {
      if (slots[slot].joinable()) restart(slots[slot], slot, false);
    }
    if (!pass_until([this] { return history_.is_committed_by(group); }, has_default_settings ? 9min : 3min, 700ms))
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
      config.consumer.session_timeout = group_session_timeout;
      config.consumer.heartbeat_interval = 1s;
    }
    if (has_static_members_) config.consumer.group_instance_id = joined({"slot-", slot});
    if (grows_) config.consumer.connection.metadata_max_age = 3s;
    if (resets_to_latest_) config.consumer.offset_reset = offset_reset::latest;
    if (may_fail) config.consumer.max_poll_interval = one_of({8000ms, 60'000ms});
    config.consumer.processing_order =
        one_of({processing_order::key, processing_order::partition, processing_order::none});
    config.producer = {.bootstrap_servers = cluster_.bootstrap_servers(), .client_id = name};
    config.producer.connection = config.consumer.connection;
    config.producer.transactional_id = name;
    config.producer.buffer_memory = one_of<std::size_t>({4096, 32 << 20});
    config.producer.max_block = one_of({300ms, 5000ms});
    config.producer.delivery_timeout = one_of({2000ms, 20'000ms});
    config.producer.transaction_timeout = one_of({5000ms, 20'000ms});
    config.producer.log = log_as(name);
    config.batch_records_max = one_of<std::size_t>({5, 1000});
    config.batch_time_max = one_of({100ms, 100ms, 3000ms});
    apply_defaults(config.consumer);
    apply_defaults(config.producer);
    if (has_default_settings) config = {config.consumer, config.producer, config.topics};
    thread = std::jthread([this, config, may_fail, name](const std::stop_token& stop) {
      const auto live = [&] {
        std::unique_ptr<copier> one = any_copier(config, may_fail);
        error failure = one->live(stop);
        // One that has not closed crashes. Its successor has the same name.
        const auto controls = cut_off(cluster_, name);
        one.reset();
        for (const auto control : controls) cluster_.remove_control(control);
        return failure;
      };
      error failure = live();
      while (is_instance_conflict(cluster_, failure)) {
        pass(2s);
        failure = live();
      }
      if (failure && !may_fail) broken("loop-ends", {name, " on a healthy cluster: ", failure});
    });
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
  bool grows_ = chance(20);
  bool resets_to_latest_ = grows_ && chance(60) && !has_default_settings;
  bool has_static_members_ = chance(20);
  std::vector<topic_partition> copies_ = create_partitions(
      cluster_, "copies", grows_ ? history::partitions_max : static_cast<int>(history_.partitions().size()));
  bool has_new_protocol_ = chance(50) && !has_default_settings;
};

}  // namespace

void run_processor_program() {
  processor_program().run();
}

}  // namespace kafka::test
