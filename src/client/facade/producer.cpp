// SPDX-License-Identifier: Apache-2.0
// The blocking interface of producer_engine. It only waits.
#include <kafka/producer.hpp>

#include "base/construct.hpp"
#include "base/process.hpp"
#include "client/engine/producer_engine.hpp"
#include "client/engine/sending/letter_writers.hpp"
#include "client/facade/close_failure.hpp"
#include "client/facade/tool_producer.hpp"
#include "client/produce/batch_division.hpp"
#include "client/runtime/inherited.hpp"

namespace kafka {

namespace client {

class producer_facade {
 public:
  explicit producer_facade(producer_config config, const produce_rules& rules = {}) {
    runtime_options options = runtime_options_of(config);
    engine_ = producer_engine::make(std::move(config), make_threaded_runtime(std::move(options)), {rules, {}});
  }
  producer_facade(const producer_facade&) = delete;
  producer_facade& operator=(const producer_facade&) = delete;
  ~producer_facade() {
    // A callback cannot wait for the IO thread, and nothing may call the application's other callbacks later.
    error failure;
    if (!is_closed_ && !engine_->running().inside()) {
      guarded(engine_->config().log, "closing the producer", [&] {
        engine_->begin_destruction();
        failure = abort_and_close(close_guard::producer_timeout);
      });
    }
    shut_down_and_wait(*engine_, {client_errc::closed, "the producer was destroyed"});
    engine_->log_unreported(failure);
  }

  delivery send(const message& record, error& failure) {
    failure = {};
    if (is_inherited(origin_, failure)) return {};
    if (engine_->running().inside()) {
      failure = {client_errc::would_deadlock, "a blocking send was called from inside a callback"};
      return {};
    }
    const auto result = std::make_shared<promised<delivery_result>>();
    delivery_callback done = [result, engine = engine_.get()](const delivery_result& reported) {
      engine->wake_sender(result, reported);
    };
    send_permit permit = engine_->admit();
    if (engine_->config().on_send) {
      hooked_record hooked = engine_->apply_hook(permit, record, &done);
      engine_->follow_hook(permit);
      hooked.send_with(failure, [&] { append_urgent(permit, hooked.record, hooked.done, *result, failure); });
    } else {
      append_urgent(permit, record, done, *result, failure);
    }
    if (failure) return {};
    const delivery_result reported = result->get();
    failure = reported.error();
    return reported.delivery();
  }

  void send(std::span<const message> records, delivery_callback* done) {
    error failure;
    if (!append(records, done, failure)) throw failure;
  }
  void send(const message& record, delivery_callback* done, error& failure) {
    failure = {};
    (void)append({&record, 1}, done, failure);
  }

  void enqueue(const message& record, delivery_callback done) {
    if (origin_.is_inherited()) return done ? done(inherited_client()) : void();
    engine_->enqueue(record, std::move(done), {.bytes = engine_->config().buffer_memory});
  }

  std::size_t try_send(std::span<const message> records, delivery_callback* done) {
    throw_if_inherited(origin_);
    return engine_->try_send(records, done);
  }

  error flush(std::chrono::milliseconds timeout) {
    if (origin_.is_inherited()) return inherited_client();
    if (engine_->running().inside()) return {client_errc::would_deadlock, "flush was called from inside a callback"};
    // Keeps its own time, because a callback of the user may hold up the strand.
    const steady_time until = after(timeout);
    const auto over = std::make_shared<promised<error>>();
    const producer_engine::flusher who = engine_->begin_flush(topic_routes::this_sender());
    const operation_id id = engine_->flush(who, never, [over](error result) { over->set(std::move(result)); });
    if (over->wait_until(until)) return over->get();
    using enum producer_engine::progress;
    if (engine_->progress_now() == reporting) (void)over->wait_until(after(last_callback_time));
    const bool is_idle = engine_->progress_now() == idle;
    if (!engine_->cancel(id)) return over->get();
    return is_idle ? engine_->take_failure(who)
                   : engine_->held_up({client_errc::timed_out, "records are still unacknowledged"});
  }

  error wait_ready(std::vector<std::string> topics, std::chrono::milliseconds timeout) {
    if (origin_.is_inherited()) return inherited_client();
    if (engine_->running().inside())
      return {client_errc::would_deadlock, "wait_ready was called from inside a callback"};
    const auto over = std::make_shared<promised<error>>();
    engine_->await_ready(std::move(topics), after(timeout), [over](error result) { over->set(std::move(result)); });
    return over->get();
  }

  void purge(kafka::purge what) {
    if (!origin_.is_inherited()) engine_->purge(what);
  }

  error close(std::chrono::milliseconds timeout) {
    if (origin_.is_inherited()) return inherited_client();
    const auto over = std::make_shared<promised<error>>();
    const bool may_wait = !engine_->running().inside();
    if (may_wait) is_closed_ = true;
    engine_->close(topic_routes::this_sender(), after(timeout), [over](error result) { over->set(std::move(result)); });
    return may_wait ? over->get() : error();
  }

  /// For the destructor and close_guard. An open transaction would block `read_committed` readers until it times out.
  /// Logs a failure of the abort, and returns the result of close.
  [[nodiscard]] error abort_and_close(std::chrono::milliseconds timeout) {
    if (origin_.is_inherited()) return {};
    const steady_time until = after(timeout);
    log_close_failure(engine_->config().log, "producer", abort_if_open(timeout));
    const auto rest = std::chrono::ceil<std::chrono::milliseconds>(until - after({}));
    return close(std::max(rest, {}));
  }
  void close_for_guard(std::chrono::milliseconds timeout) {
    log_close_failure(engine_->config().log, "producer", abort_and_close(timeout));
  }

  void transact(transaction_call::any call, std::chrono::milliseconds timeout, error& failure) {
    if (is_inherited(origin_, failure)) return;
    if (engine_->running().inside()) {
      failure = {client_errc::would_deadlock, "a transaction call was made from inside a callback"};
      return;
    }
    const auto over = std::make_shared<promised<error>>();
    engine_->transact(std::move(call), after(timeout), [over](error result) { over->set(std::move(result)); });
    failure = over->get();
  }

  [[nodiscard]] producer_metrics metrics() const {
    return unless_inherited(origin_, [&] { return engine_->metrics(); });
  }
  [[nodiscard]] const std::shared_ptr<producer_engine>& engine() const {
    throw_if_inherited(origin_);
    return engine_;
  }
  [[nodiscard]] runtime& running() const noexcept { return engine_->running(); }

 private:
  /// An application may learn of its last outcome from a callback, and flush before that callback has returned.
  static constexpr std::chrono::milliseconds last_callback_time{20};

  error abort_if_open(std::chrono::milliseconds timeout) {
    if (engine_->config().transactional_id.empty()) return {};
    error failure;
    transact(transaction_call::end{false, 0}, timeout, failure);
    if (failure == client_errc::closed) return {};
    if (failure != client_errc::invalid_state) return failure;
    if (!engine_->is_commit_in_doubt()) return {};  // no transaction is open
    return {client_errc::timed_out, "the outcome of the last commit is unknown"};
  }
  bool append(std::span<const message> records, delivery_callback* done, error& failure) {
    if (is_inherited(origin_, failure)) return false;
    if (engine_->config().on_send) return engine_->append_hooked(records, done, failure);
    send_permit permit = engine_->admit();
    return engine_->append(permit, records, done, false, failure);
  }
  /// For a caller that waits for `result`: it may do the IO itself until then.
  void append_urgent(send_permit& permit, const message& record, delivery_callback& done,
                     promised<delivery_result>& result, error& failure) {
    const auto try_append = [&] {
      return engine_->try_append(permit, {&record, 1}, &done, true, failure).status == engine_status::accepted;
    };
    // A partitioner must not run while this thread holds the IO loop: every call that it made would wait for ever.
    const bool calls_partitioner = !record.partition && engine_->config().custom_partitioner;
    if (!calls_partitioner && engine_->running().run_here(try_append, [&] { return result.is_set(); }, never)) return;
    failure = {};
    (void)engine_->append(permit, {&record, 1}, &done, true, failure);
  }

  std::shared_ptr<producer_engine> engine_;
  process_origin origin_;
  std::atomic<bool> is_closed_{false};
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

producer::producer(producer_config config)
    : facade_(bound_to_process(std::make_shared<producer_facade>(std::move(config)))) {}
producer::producer(const client::tool_producer& wanted, producer_config config)
    : facade_(bound_to_process(std::make_shared<producer_facade>(
          std::move(config), client::produce_rules{.stops_partition_at_gap = wanted.stops_partition_at_gap,
                                                   .recreates_topics = wanted.recreates_topics,
                                                   .allows_negative_timestamps = wanted.allows_negative_timestamps,
                                                   .fills_timestamps = wanted.fills_timestamps}))) {}
std::optional<producer> producer::create(producer_config config, error& failure) {
  return construct_or_report<producer>(failure, std::move(config));
}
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
dead_letter_topic dead_letters_to(producer& writer, std::string topic, letter_headers headers) {
  return client::letters_to(writer.facade_->engine(), std::move(topic), headers);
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
bool producer::try_send(const message& record, delivery_callback done) {
  return facade_->try_send({&record, 1}, &done) == 1;
}
std::size_t producer::try_send(std::span<const message> records) {
  return facade_->try_send(records, nullptr);
}
error producer::flush(std::chrono::milliseconds timeout) {
  return facade_->flush(timeout);
}
error producer::wait_ready(std::vector<std::string> topics, std::chrono::milliseconds timeout) {
  return facade_->wait_ready(std::move(topics), timeout);
}
void producer::purge(kafka::purge what) {
  facade_->purge(what);
}
error producer::close(std::chrono::milliseconds timeout) {
  return facade_->close(timeout);
}
void producer::close_for_guard(std::chrono::milliseconds timeout, bool /*is_unwinding*/) {
  if (const auto facade = facade_) facade->close_for_guard(timeout);
}
uuid producer::instance_id(std::chrono::milliseconds timeout) {
  return client::wait_for_instance_id(facade_->running(), timeout, nullptr);
}
uuid producer::instance_id(error& failure, std::chrono::milliseconds timeout) {
  return client::wait_for_instance_id(facade_->running(), timeout, &failure);
}
producer_metrics producer::metrics() const {
  return facade_->metrics();
}

std::shared_ptr<client::producer_engine> client::tool_producer::engine_of(const producer& sender) {
  return sender.facade_->engine();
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

// --- without exceptions

void producer::send_all(std::span<const message> records, error& failure) {
  call_or_report(failure, [&] { facade_->send(records, nullptr); });
}
bool producer::try_send(const message& record, delivery_callback done, error& failure) {
  return call_or_report(failure, [&] { return facade_->try_send({&record, 1}, &done) == 1; });
}
std::size_t producer::try_send(std::span<const message> records, error& failure) {
  return call_or_report(failure, [&] { return try_send(records); });
}

}  // namespace kafka
