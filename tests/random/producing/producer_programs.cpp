// SPDX-License-Identifier: Apache-2.0
// Programs that send in every way, with and without transactions.
#include <algorithm>
#include <thread>

#include "random/families.hpp"
#include "random/frame/client_watch.hpp"
#include "random/frame/faults.hpp"
#include "random/frame/injection.hpp"
#include "random/producing/sender.hpp"

namespace kafka::test {
namespace {

producer_config any_producer(const program_cluster& cluster, bool is_transactional) {
  producer_config out{.bootstrap_servers = cluster.bootstrap_servers(), .connection = cluster.any_connection()};
  out.linger = one_of({0ms, 5ms, 5ms, 200ms, 900ms});
  out.batch_bytes_max = one_of<std::size_t>({200, 2000, 1'000'000});
  out.buffer_memory = one_of<std::size_t>({4096, 16'384, 65'536, 32 << 20});
  out.max_block = one_of({0ms, 200ms, 1500ms, 5000ms});
  out.delivery_timeout = one_of({1000ms, 3000ms, 12'000ms});
  out.in_flight_max = one_of({1, 2, 5, 5});
  out.retries = one_of({1, 3, out.retries, out.retries});
  out.compression = one_of({compression::none, compression::none, compression::none, compression::snappy});
  out.request_bytes_max = 8000;
  out.log = log_as("producer");
  if (is_transactional) {
    out.transactional_id = "writer";
    out.transaction_timeout = one_of({4000ms, 60'000ms, 60'000ms});
  } else if (chance(25)) {
    out.idempotence = idempotence::off;
    out.acks = one_of({acks::all, acks::leader});
    if (chance(30)) out.retries = 0;
  }
  note({"linger ", out.linger, ", batch_bytes_max ", out.batch_bytes_max, ", buffer_memory ", out.buffer_memory,
        ", max_block ", out.max_block, ", delivery_timeout ", out.delivery_timeout, ", in_flight_max ",
        out.in_flight_max, ", retries ", out.retries, ", ", to_string(out.compression), ", request_timeout ",
        out.connection.request_timeout, out.idempotence == idempotence::off ? ", not idempotent" : ""});
  return out;
}

class producer_program {
 public:
  explicit producer_program(bool is_transactional)
      : config_(any_producer(cluster_, is_transactional)), judge_(config_, chance(40)) {
    note({is_async_ ? "an asynchronous" : "a blocking", " producer", config_.on_delivery ? " with on_delivery" : ""});
    open();
    const std::vector<way> all = sender_->ways();
    for (int count = between(1, 4); count > 0; --count) ways_.push_back(any_in(all));
  }

  void run_plain() {
    if (!is_async_ && config_.max_block > slack && injects(bug::premature)) flush_without_waiting();
    const auto on_rejection = [this] { judge_.note_rejection(); };
    faults trouble(cluster_, {{api_key::produce, api_key::init_producer_id}, partitions_, {}, true, true, on_rejection},
                   15);
    {
      const std::vector<std::jthread> others = start_other_threads(-1);
      for (int steps = between(3, 25); steps > 0; --steps) step(-1);
    }
    // Nobody would run the context of an asynchronous producer meanwhile.
    if (!is_async_ && chance(40)) trouble.heal();
    end_producer();
    trouble.heal();
    judge_.judge_outcomes();
    judge_.judge_log(cluster_, partitions_);
  }

  void run_transactions() {
    if (chance(30)) cluster_.set_marker_delay(up_to(500ms));
    faults trouble(cluster_,
                   {{api_key::produce, api_key::end_txn, api_key::end_txn, api_key::init_producer_id,
                     api_key::add_partitions_to_txn, api_key::add_offsets_to_txn, api_key::txn_offset_commit},
                    partitions_,
                    {config_.transactional_id, offsets_group},
                    options_.broker_version == "4.4",
                    true},
                   30);
    bool is_usable = false;
    for (int left = between(1, 5); left > 0; --left) {
      if (!is_usable) is_usable = !call(transaction_call::init);
      if (is_usable) is_usable = run_transaction();
      if (is_usable) continue;
      end_producer();
      open();
    }
    end_producer();
    trouble.heal();
    judge_.judge_outcomes();
    // A successor ends the transaction that may be open.
    producer({.bootstrap_servers = config_.bootstrap_servers,
              .connection = cluster_.connection(),
              .transactional_id = config_.transactional_id})
        .init_transactions();
    pass(1s);
    judge_.judge_log(cluster_, partitions_);
    const std::vector<record> visible = committed_records(cluster_, partitions_);
    // As if the producer had committed before the program decided to abort.
    if (!visible.empty() && injects(bug::premature)) std::ranges::fill(ends_, transaction_end::aborted);
    judge_.judge_transactions(ends_, visible);
    judge_offsets();
  }

 private:
  void open() {
    watch_.emplace(cluster_, config_.connection);
    sender_ = (is_async_ ? make_async_sender : make_blocking_sender)(config_, judge_);
  }

  /// A flush that succeeds while a record still waits for its topic.
  void flush_without_waiting() {
    sender_->send({&judge_.add({.how = way::enqueue, .topic = "late"})});
    judge_.judge_flush([] { return error(); });
  }

  void end_producer() {
    judge_.allow(client_errc::closed);
    if (chance(70)) {
      const millis timeout = up_to(20s);
      judge_.judge_flush([&] { return timed({"close in ", timeout}, timeout, [&] { sender_->close(timeout); }); });
      if (!is_async_) judge_.judge_outcomes();
    }
    watch_->judge_metrics(sender_->metrics());
    timed({"the producer is destroyed"}, is_async_ ? slack : 0ms, [this] { sender_.reset(); });
    watch_.reset();
  }

  std::vector<std::jthread> start_other_threads(int transaction) {
    std::vector<std::jthread> out;
    for (int thread = is_async_ ? 0 : one_of({0, 0, 1, 2}); thread > 0; --thread) {
      out.emplace_back([this, thread, transaction] {
        for (int bursts = between(1, 4); bursts > 0; --bursts) {
          pass(up_to(1s));
          send_burst(thread, transaction);
        }
      });
    }
    return out;
  }

  void send_burst(int thread, int transaction) {
    sent_record model{.how = any_in(ways_), .thread = thread, .transaction = transaction};
    model.topic = chance(missing_percent_) ? "late" : one_of({"a", "a", "b"});
    const bool may_block = !model.is_queued() && model.how != way::try_send && model.how != way::try_send_detached;
    const int size_max = one_of({20, 300, 2000});
    std::vector<sent_record*> burst;
    for (int left = between(1, may_block ? 4 : one_of({1, 4, 25})); left > 0; --left) {
      sent_record made = model;
      made.value.assign(static_cast<std::size_t>(chance(oversize_percent_) ? 9000 : between(1, size_max)), 'v');
      if (chance(50)) made.key = std::to_string(between(0, 5));
      if (chance(30)) made.partition = 0;
      burst.push_back(&judge_.add(std::move(made)));
      if (model.how != way::send_span) sender_->send(std::exchange(burst, {}));
    }
    if (!burst.empty()) sender_->send(burst);
  }

  void step(int transaction) {
    const int choice = between(0, 99);
    if (choice < 55) return send_burst(0, transaction);
    if (choice < 57) return watch_->ask_for_id(*sender_);
    if (choice < 85) {
      sender_->idle(up_to(2s));
      watch_->judge_metrics(sender_->metrics());
      return judge_.judge_memory([this] { return sender_->metrics(); });
    }
    if (choice < 94) {
      const millis timeout = up_to(15s);
      return judge_.judge_flush(
          [&] { return timed({"flush in ", timeout}, timeout, [&] { sender_->flush(timeout); }); });
    }
    if (choice < 97) {
      const purge what = one_of({purge::queued, purge::in_flight, purge::all});
      judge_.allow(client_errc::cancelled);
      timed({"purge ", static_cast<int>(what)}, 0ms, [&] { sender_->purge(what); });
    } else if (!cluster_.topic_id("late")) {
      add_topic("late");
    }
  }

  void add_topic(const std::string& name) {
    for (topic_partition& one : create_partitions(cluster_, name, between(1, 2))) partitions_.push_back(std::move(one));
  }

  /// Repeats the call while its outcome is open, as docs/transactions.md demands.
  error call(transaction_call what, const std::vector<group_offset>& offsets = {}) {
    constexpr const char* names[] = {"init_transactions", "begin", "send_offsets", "commit", "abort"};
    for (const millis end = now() + 3min;;) {
      const millis timeout = one_of({300ms, 2000ms, 20'000ms});
      const millis began = now();
      error failure = timed({names[static_cast<int>(what)], " in ", timeout}, timeout,
                            [&] { sender_->transact(what, timeout, offsets); });
      if (failure == client_errc::authentication_failed) broken("false-verdict", {failure});
      if (!failure.retriable()) return failure;
      if (now() + 2ms < began + timeout) {
        broken("false-retriable", {names[static_cast<int>(what)], " has not timed out: ", failure});
      } else if (now() > end) {
        broken("no-progress", {names[static_cast<int>(what)], " never ends: ", failure});
      } else {
        continue;
      }
      return failure;
    }
  }

  /// Whether the producer can go on.
  bool run_transaction() {
    if (call(transaction_call::begin)) return false;
    const int number = static_cast<int>(ends_.size());
    ends_.push_back(transaction_end::aborted);
    note({"this is transaction ", number});
    {
      const std::vector<std::jthread> others = start_other_threads(number);
      for (int steps = between(0, 6); steps > 0; --steps) step(number);
    }
    error failure;
    if (chance(30)) {
      with_offsets_.push_back(number);
      failure = call(transaction_call::send_offsets, {{.partition = partitions_.front(), .offset = number}});
    }
    if (chance(5)) return false;  // the program dies
    if (!failure && chance(80)) {
      failure = call(transaction_call::commit);
      if (!failure) {
        ends_.back() = transaction_end::committed;
        return true;
      }
      if (failure.severity() != error_class::abortable && failure.outcome() == write_outcome::unknown)
        ends_.back() = transaction_end::unknown;
    }
    return (!failure || failure.severity() == error_class::abortable) && !call(transaction_call::abort);
  }

  /// A transaction commits its own number as the offset.
  void judge_offsets() const {
    const std::int64_t found = cluster_.committed_offset(offsets_group, "a", 0).value_or(-1);
    for (const int number : with_offsets_) {
      const transaction_end end = ends_[static_cast<std::size_t>(number)];
      if (end == transaction_end::committed && found < number)
        broken("torn-transaction", {"transaction ", number, " is committed without its offset"});
      if (end == transaction_end::aborted && found == number)
        broken("aborted-visible", {"the offset of transaction ", number});
    }
  }

  static fake_cluster_options any_version() {
    fake_cluster_options out = any_cluster();
    out.broker_version = one_of({"4.4", "4.4", "4.4", "3.9"});
    note({"of version ", out.broker_version});
    return out;
  }

  std::vector<topic_partition> first_topics() {
    std::vector<topic_partition> out = create_partitions(cluster_, "a", between(1, 3));
    out.push_back(create_partitions(cluster_, "b", 1).front());
    return out;
  }

  fake_cluster_options options_ = any_version();
  program_cluster cluster_{options_};
  std::vector<topic_partition> partitions_ = first_topics();
  producer_config config_;
  sent_records judge_;
  bool is_async_ = chance(40);
  int missing_percent_ = one_of({0, 0, 15});
  int oversize_percent_ = one_of({0, 0, 3});
  std::vector<way> ways_;
  std::vector<transaction_end> ends_;
  std::vector<int> with_offsets_;
  std::optional<client_watch> watch_;
  std::unique_ptr<sender> sender_;
};

}  // namespace

void run_producer_program() {
  producer_program(false).run_plain();
}

void run_transaction_program() {
  producer_program(true).run_transactions();
}

}  // namespace kafka::test
