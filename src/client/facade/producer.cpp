// SPDX-License-Identifier: Apache-2.0
// The blocking interface of producer_engine. It only waits.
#include <kafka/producer.hpp>

#include "client/async/async_send_queue.hpp"
#include "client/engine/producer_engine.hpp"
#include "client/produce/batch_division.hpp"

namespace kafka {

namespace client {

namespace {

/// The callback of an enqueued record. It runs where all callbacks run, never inside enqueue.
class reported_outcome final : public completion<delivery>, public std::enable_shared_from_this<reported_outcome> {
 public:
  reported_outcome(producer_engine& engine, delivery_callback done) : engine_(engine), done_(std::move(done)) {}

  /// Called where callbacks run.
  bool complete(error why, delivery result) override {
    if (over_.exchange(true)) return false;
    call_back(why ? delivery_result(why) : delivery_result(result));
    return true;
  }
  void refuse(error why) override {
    if (over_.exchange(true)) return;
    if (!done_) return engine_.on_refusal(why);
    engine_.running().call(
        [self = shared_from_this(), why = std::move(why)] { self->call_back(delivery_result(why)); });
  }
  [[nodiscard]] bool over() const noexcept override { return over_.load(); }
  [[nodiscard]] bool wants_result() const noexcept override { return done_ != nullptr; }

 private:
  /// May run while the engine is being destroyed: of its members, only the configuration outlives the IO thread.
  void call_back(const delivery_result& result) {
    guarded(engine_.config().log, "a delivery callback", [&] { done_(result); });
  }

  producer_engine& engine_;
  delivery_callback done_;
  std::atomic<bool> over_{false};
};

}  // namespace

class producer_facade {
 public:
  explicit producer_facade(producer_config config) {
    warn_of_changed_settings(config);
    runtime_options options = runtime_options_of(config);
    engine_ = producer_engine::make(std::move(config), make_threaded_runtime(std::move(options)));
    waiting_ = std::make_shared<send_queue>(engine_);
  }
  producer_facade(const producer_facade&) = delete;
  producer_facade& operator=(const producer_facade&) = delete;
  ~producer_facade() {
    engine_->stop_accepting();
    shut_down_and_wait(*engine_, {client_errc::closed, "the producer was destroyed"});
  }

  delivery send(const message& record, error& failure) {
    failure = {};
    if (engine_->running().inside()) {
      failure = {client_errc::would_deadlock, "a blocking send from inside a callback"};
      return {};
    }
    const auto result = std::make_shared<promised<delivery_result>>();
    delivery_callback done = [result, running = &engine_->running()](const delivery_result& reported) {
      running->expect_call();
      result->set(reported);
    };
    const auto try_append = [&] {
      return engine_->try_append({&record, 1}, &done, true, failure).status == engine_status::accepted;
    };
    if (!engine_->running().run_here(try_append, [&] { return result->is_set(); })) {
      failure = {};
      if (!engine_->append({&record, 1}, &done, true, failure)) return {};
    }
    const delivery_result reported = result->get();
    failure = reported.error();
    return reported.delivery();
  }

  void send(std::span<const message> records, delivery_callback* done) {
    error failure;
    if (!engine_->append(records, done, false, failure)) throw failure;
  }
  void send(const message& record, delivery_callback* done, error& failure) {
    failure = {};
    (void)engine_->append({&record, 1}, done, false, failure);
  }

  void enqueue(const message& record, delivery_callback done) {
    error failure;
    if (!waiting_->must_wait(record.topic) &&
        engine_->try_append({&record, 1}, &done, false, failure).status == engine_status::accepted) {
      return;
    }
    waiting_->send(record, std::make_shared<reported_outcome>(*engine_, std::move(done)),
                   engine_->config().buffer_memory);
  }

  std::size_t try_send(std::span<const message> records, delivery_callback* done) {
    return engine_->try_send(records, done);
  }

  error flush(std::chrono::milliseconds timeout) { return flush_until(after(timeout)); }
  error flush_until(steady_time until) {
    if (engine_->running().inside()) return {client_errc::would_deadlock, "flush from inside a callback"};
    const error late(client_errc::timed_out, "records are still unacknowledged");
    if (!wait_for_enqueued(until)) return late;
    // Shared, because the result of a flush that timed out may still come.
    const auto over = std::make_shared<promised<error>>();
    const operation_id id = engine_->flush(never, [over](error result) { over->set(std::move(result)); });
    if (over->wait_until(until)) return over->get();
    engine_->cancel_flush(id);
    return late;
  }

  void purge(kafka::purge what) { purge_with(*waiting_, what); }

  error close(std::chrono::milliseconds timeout) {
    const steady_time until = after(timeout);
    if (!engine_->running().inside()) (void)wait_for_enqueued(until);
    engine_->stop_accepting();
    const error why(client_errc::closed, "the producer was closed");
    const bool first = !closed_.exchange(true);
    if (engine_->running().inside()) {
      if (first)
        engine_->flush(after(timeout), [engine = engine_, why](const error&) { engine->shut_down(why, nullptr); });
      return {};
    }
    // A second thread that closes waits for the first one. Otherwise it would end the engine, and records that the
    // first one still sends would be lost. Not a timed_mutex, because gcc 12's thread sanitizer does not know how that
    // is locked.
    std::unique_lock lock(mutex_);
    if (!turn_.wait_until(lock, after(timeout), [this] { return !closing_; })) {
      return {client_errc::timed_out, "another thread is closing the producer"};
    }
    closing_ = true;
    lock.unlock();
    error result;
    if (first) result = flush_until(until);
    shut_down_and_wait(*engine_, why);
    lock.lock();
    closing_ = false;
    turn_.notify_all();
    return result;
  }

  void transact(transaction_call::any call, std::chrono::milliseconds timeout, error& failure) {
    failure = {};
    if (engine_->running().inside()) {
      failure = {client_errc::would_deadlock, "a transaction call from inside a callback"};
      return;
    }
    const steady_time until = after(timeout);
    if (const auto* end = std::get_if<transaction_call::end>(&call)) {
      // Records that wait for their topic or for room belong to this transaction too.
      if (!end->commit) waiting_->discard(transaction_aborted());
      if (!wait_for_enqueued(until)) {
        failure = {client_errc::timed_out, "enqueued records still wait for their topics or for room"};
        return;
      }
    }
    const auto over = std::make_shared<promised<error>>();
    engine_->transact(std::move(call), until, [over](error result) { over->set(std::move(result)); });
    failure = over->get();
  }

  [[nodiscard]] producer_metrics metrics() const { return metrics_of(*waiting_); }

 private:
  /// Records that wait for their topic or for room were sent before a flush too.
  bool wait_for_enqueued(steady_time until) {
    const auto taken = std::make_shared<promised<bool>>();
    waiting_->when_taken([taken] { taken->set(true); });
    return taken->wait_until(until);
  }

  std::shared_ptr<producer_engine> engine_;
  std::shared_ptr<send_queue> waiting_;
  std::atomic<bool> closed_{false};
  std::mutex mutex_;
  std::condition_variable turn_;
  bool closing_ = false;
};

}  // namespace client

using client::producer_facade;
namespace transaction_call = client::transaction_call;

std::string_view delivery_batch::topic() const noexcept {
  return batch_->batch->partition.topic;
}
std::int32_t delivery_batch::partition() const noexcept {
  return batch_->batch->partition.partition;
}
const error& delivery_batch::error() const noexcept {
  return batch_->failure;
}
std::int64_t delivery_batch::base_offset() const noexcept {
  return batch_->base_offset;
}
timestamp_ms delivery_batch::log_append_time() const noexcept {
  return batch_->log_append_time;
}
std::size_t delivery_batch::count() const noexcept {
  return static_cast<std::size_t>(batch_->batch->record_count());
}
std::span<const std::uint64_t> delivery_batch::opaques() const noexcept {
  return batch_->batch->opaques;
}
records delivery_batch::content() const {
  return client::records_of(*batch_->batch);
}

producer::producer(producer_config config) : facade_(std::make_shared<producer_facade>(std::move(config))) {}
producer::producer(producer&&) noexcept = default;
producer& producer::operator=(producer&&) noexcept = default;
producer::~producer() = default;

delivery producer::send(const message& record) {
  error failure;
  const delivery sent = facade_->send(record, failure);
  if (failure) throw failure;
  return sent;
}

delivery producer::send(const message& record, error& failure) {
  return facade_->send(record, failure);
}
void producer::send(const message& record, delivery_callback done) {
  facade_->send({&record, 1}, &done);
}
void producer::send(const message& record, delivery_callback done, error& failure) {
  facade_->send(record, &done, failure);
}
void producer::enqueue(const message& record, delivery_callback done) {
  facade_->enqueue(record, std::move(done));
}
void producer::enqueue(const message& record, detached_t) {
  facade_->enqueue(record, nullptr);
}
void producer::send(const message& record, detached_t) {
  facade_->send({&record, 1}, nullptr);
}
void producer::send(std::span<const message> records) {
  facade_->send(records, nullptr);
}
bool producer::try_send(const message& record, delivery_callback done) {
  return facade_->try_send({&record, 1}, &done) == 1;
}
bool producer::try_send(const message& record, delivery_callback done, error& failure) try {
  failure = {};
  return facade_->try_send({&record, 1}, &done) == 1;
} catch (const error& refused) {
  failure = refused;
  return false;
}
std::size_t producer::try_send(std::span<const message> records) {
  return facade_->try_send(records, nullptr);
}
error producer::flush(std::chrono::milliseconds timeout) {
  return facade_->flush(timeout);
}
void producer::purge(kafka::purge what) {
  facade_->purge(what);
}
error producer::close(std::chrono::milliseconds timeout) {
  return facade_->close(timeout);
}
producer_metrics producer::metrics() const {
  return facade_->metrics();
}

void producer::init_transactions(error& failure, std::chrono::milliseconds timeout) {
  facade_->transact(transaction_call::init{}, timeout, failure);
}
void producer::begin(error& failure) {
  facade_->transact(transaction_call::begin{}, std::chrono::minutes(1), failure);
}
void producer::send_offsets(std::span<const group_offset> offsets, const group_metadata& group, error& failure,
                            std::chrono::milliseconds timeout) {
  facade_->transact(transaction_call::send_offsets{{offsets.begin(), offsets.end()}, group}, timeout, failure);
}
void producer::commit(error& failure, std::chrono::milliseconds timeout) {
  facade_->transact(transaction_call::end{true, 0}, timeout, failure);
}
void producer::abort(error& failure, std::chrono::milliseconds timeout) {
  facade_->transact(transaction_call::end{false, 0}, timeout, failure);
}

void producer::init_transactions(std::chrono::milliseconds timeout) {
  error failure;
  init_transactions(failure, timeout);
  if (failure) throw failure;
}
void producer::begin() {
  error failure;
  begin(failure);
  if (failure) throw failure;
}
void producer::send_offsets(std::span<const group_offset> offsets, const group_metadata& group,
                            std::chrono::milliseconds timeout) {
  error failure;
  send_offsets(offsets, group, failure, timeout);
  if (failure) throw failure;
}
void producer::commit(std::chrono::milliseconds timeout) {
  error failure;
  commit(failure, timeout);
  if (failure) throw failure;
}
void producer::abort(std::chrono::milliseconds timeout) {
  error failure;
  this->abort(failure, timeout);
  if (failure) throw failure;
}

}  // namespace kafka
