// SPDX-License-Identifier: Apache-2.0
// async::producer::async_send for several records. The code in this file allocates memory per operation, not per
// record.
#include <algorithm>
#include <atomic>
#include <kafka/async.hpp>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "client/async/async_operation.hpp"
#include "client/engine/producer_engine.hpp"

namespace kafka::async {

namespace {

/// Copies of records, including the topic names, keys, values and headers that they refer to.
class owned_messages {
 public:
  explicit owned_messages(std::span<const message> from) : records_(from.begin(), from.end()) {
    std::size_t bytes = 0;
    std::size_t headers = 0;
    for (const message& one : from) {
      bytes += one.topic.size() + one.key.size() + one.value.size();
      for (const bytes_view piece : one.value_pieces) bytes += piece.size();
      for (const header& each : one.headers) bytes += each.key.size() + each.value.size();
      headers += one.headers.size();
    }
    // Reserve all space first, because a reallocation would invalidate the views that own() creates.
    bytes_.reserve(bytes);
    headers_.reserve(headers);
    for (message& one : records_) own(one);
  }
  owned_messages(const owned_messages&) = delete;
  owned_messages& operator=(const owned_messages&) = delete;

  [[nodiscard]] std::span<const message> all() const noexcept { return records_; }

 private:
  void own(message& record) {
    record.topic = keep(record.topic);
    record.key = keep(record.key);
    if (record.value_pieces.empty()) {
      record.value = keep(record.value);
    } else {
      const std::size_t begin = bytes_.size();
      for (const bytes_view piece : std::exchange(record.value_pieces, {})) keep(piece);
      record.value = std::string_view(bytes_).substr(begin);
    }
    for (const header& one : record.headers) headers_.push_back({keep(one.key), keep(one.value)});
    record.headers = std::span<const header>(headers_).last(record.headers.size());
  }
  bytes_view keep(bytes_view bytes) {
    if (bytes.is_null()) return {};
    bytes_ += bytes.view();
    return std::string_view(bytes_).substr(bytes_.size() - bytes.size());
  }

  std::vector<message> records_;
  std::vector<header> headers_;
  std::string bytes_;
};

using send_all_operation = client::async_operation<std::vector<delivery_result>>;

/// Collects the delivery results of one operation's records. The delivery callbacks hold only a raw pointer to the
/// collector, so that they fit into a std::function without an allocation. The execution context therefore owns the
/// collector until the last callback, which may come after a cancellation.
class outcome_collector final : public client::open_operation {
 public:
  outcome_collector(std::shared_ptr<send_all_operation> operation, std::size_t count)
      : operation_(std::move(operation)), results_(count, delivery()), entries_(count), unreported_(count) {}

  static void start(const std::shared_ptr<client::producer_engine>& engine,
                    const std::shared_ptr<send_all_operation>& operation, std::span<const message> records) {
    const auto self = std::make_shared<outcome_collector>(operation, records.size());
    const auto queue = client::completion_queue_of(*engine);
    client::completion_queue::open(queue, self, queue->executor());
    if (operation->may_be_cancelled()) {
      self->remember_topics(records);
      operation->on_cancel([weak = std::weak_ptr(engine), collector = std::weak_ptr(self)] {
        const auto alive = weak.lock();
        const auto waiting = collector.lock();
        if (alive && waiting) waiting->cancel(*alive);
      });
    }
    const client::waiting_limit limit = client::limit_of_operations(engine->config());
    client::send_permit permit = engine->admit();
    for (std::size_t index = 0; index < records.size(); ++index) {
      const auto done = [to = self.get(), index](const delivery_result& result) { to->report(index, result); };
      self->entries_[index].turn.store(engine->enqueue(permit, records[index], done, limit), std::memory_order_relaxed);
    }
  }

 private:
  struct entry {
    /// The number that producer_engine::enqueue() returned. It identifies a record that waits for a batch to
    /// producer_engine::withdraw(), and is 0 if the record did not have to wait.
    std::atomic<std::uint64_t> turn{0};
    /// Set after the record's entry in `results_` has been written. That entry does not change afterwards.
    std::atomic<bool> is_reported{false};
    const std::string* topic = nullptr;
  };

  void remember_topics(std::span<const message> records) {
    for (std::size_t index = 0; index < records.size(); ++index) {
      const auto known = topics_.find(records[index].topic);
      entries_[index].topic = &*(known != topics_.end() ? known : topics_.emplace(records[index].topic).first);
    }
  }

  /// The delivery callback of record `index`. Runs on the client's strand.
  void report(std::size_t index, const delivery_result& result) {
    results_[index] = result;
    entries_[index].is_reported.store(true, std::memory_order_release);
    if (--unreported_ > 0) return;
    const auto self = claim();
    if (!is_decided_.exchange(true)) complete(std::move(results_));
  }

  void cancel(client::producer_engine& engine) {
    if (is_decided_.exchange(true)) return;
    std::vector<delivery_result> known(entries_.size(), delivery());
    std::size_t withdrawn = 0;
    const std::string* topic = nullptr;
    error in_batch;  // the error for records of `topic` that are already in a batch
    // Withdraw the last record first, so that no record is written after an earlier record of its topic was withdrawn.
    for (std::size_t index = entries_.size(); index-- > 0;) {
      const entry& one = entries_[index];
      if (one.is_reported.load(std::memory_order_acquire)) {
        known[index] = results_[index];
      } else if (error why = engine.withdraw(one.turn.load(std::memory_order_relaxed))) {
        if (why.outcome() == write_outcome::not_written) ++withdrawn;
        known[index] = std::move(why);
      } else {
        if (std::exchange(topic, one.topic) != one.topic) in_batch = engine.cancelled_in_batch(*topic);
        known[index] = in_batch;
      }
    }
    complete(std::move(known));
    if (withdrawn > 0 && (unreported_ -= withdrawn) == 0) (void)claim();
  }

  void complete(std::vector<delivery_result> results) {
    error first;
    bool may_be_written = false;
    for (const delivery_result& one : results) {
      if (!first) first = one.error();
      may_be_written = may_be_written || one || one.error().outcome() != write_outcome::not_written;
    }
    if (first && may_be_written) first = first.with_outcome(write_outcome::unknown);
    operation_->complete(std::move(first), std::move(results));
  }

  /// Nothing to do: the handler belongs to `operation_`, which the execution context also owns.
  void deliver() override {}
  void drop_handler() override {}

  const std::shared_ptr<send_all_operation> operation_;
  std::vector<delivery_result> results_;
  std::vector<entry> entries_;
  /// The topic names that `entry::topic` points to. Filled only if the operation can be cancelled.
  std::set<std::string, std::less<>> topics_;
  /// The number of delivery callbacks that are still expected.
  std::atomic<std::size_t> unreported_;
  /// Set by the last delivery callback or by a cancellation, whichever is first. Only that one completes the operation.
  std::atomic<bool> is_decided_{false};
};

}  // namespace

records_argument::records_argument(const records_argument& other) : owned_(other.owned_), records_(other.records_) {
  if (owned_) return;
  const auto copy = std::make_shared<const owned_messages>(records_);
  owned_ = copy;
  records_ = copy->all();
}

void producer::start_send_all(const engine_ptr& engine, result_handler<std::vector<delivery_result>> handler,
                              const records_argument& records, error* failure) {
  const auto operation = send_all_operation::open(*engine, std::move(handler), failure);
  operation->allow_shared_task();
  if (records.get().empty()) return void(operation->complete({}, {}));
  outcome_collector::start(engine, operation, records.get());
}

}  // namespace kafka::async
