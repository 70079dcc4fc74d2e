// SPDX-License-Identifier: Apache-2.0
// The asynchronous interface of producer_engine. It only turns callbacks into completions.
#include <boost/asio/steady_timer.hpp>
#include <kafka/async.hpp>
#include <utility>

#include "base/construct.hpp"
#include "client/async/async_operation.hpp"
#include "client/engine/producer_engine.hpp"
#include "client/engine/sending/letter_writers.hpp"

namespace kafka::async {

namespace {

using client::producer_engine;

/// As long as a destroyed share consumer may take to close.
constexpr std::chrono::seconds held_max{5};

std::shared_ptr<producer_engine> make_producer_engine(const boost::asio::any_io_executor& executor,
                                                      producer_config config) {
  return client::make_engine_on<producer_engine>(executor, std::move(config));
}

void end_producer(producer_engine& engine) {
  engine.shut_down(client::producer_closed(), nullptr);
}

/// Shuts a destroyed producer down, once no share consumer may need it for a dead letter. The group skips a record on
/// its last delivery, so that letter could not be written later.
void end_destroyed(const std::shared_ptr<producer_engine>& engine) {
  const auto end = [engine] { engine->shut_down({client_errc::closed, "the producer was destroyed"}, nullptr); };
  if (engine->is_over() || engine->holds().empty()) return end();
  engine->workers().work_in_place();
  // The pending wait owns the engine, so that the execution context destroys it if it never runs again.
  const auto timer = std::make_shared<boost::asio::steady_timer>(client::strand_of(engine->running()), held_max);
  timer->async_wait([timer, end](const boost::system::error_code&) { end(); });
  engine->holds().after_all([weak_engine = std::weak_ptr(engine), weak_timer = std::weak_ptr(timer)] {
    const auto alive = weak_engine.lock();
    if (!alive) return;
    alive->running().call([weak_timer] {
      if (const auto waiting = weak_timer.lock()) waiting->cancel();
    });
  });
}

void start_transaction_call(const std::shared_ptr<producer_engine>& engine, client::transaction_call::any call,
                            std::chrono::milliseconds timeout, error* failure, plain_handler handler) {
  client::start_call<>(engine, std::move(handler), failure, &producer_engine::cancel_transaction_call,
                       [&](const auto& done, const std::stop_token& stop) {
                         return engine->transact(std::move(call), client::after(timeout), done, stop);
                       });
}

}  // namespace

record_argument::record_argument(const record_argument& other) : owned_(other.owned_) {
  if (!owned_) {
    auto copy = std::make_shared<const client::owned_message>(*other.record_);
    const message* const kept = &copy->record;
    owned_ = {std::move(copy), kept};
  }
  record_ = owned_.get();
}

producer::producer(const boost::asio::any_io_executor& executor, producer_config config)
    : engine_(make_producer_engine(executor, std::move(config))) {}
std::optional<producer> producer::create(const boost::asio::any_io_executor& executor, producer_config config,
                                         error& failure) {
  return construct_or_report<producer>(failure, executor, std::move(config));
}
producer::producer(producer&&) noexcept = default;
producer& producer::operator=(producer&& other) noexcept {
  producer ending(std::move(other));
  engine_.swap(ending.engine_);
  return *this;
}
producer::~producer() {
  if (!engine_) return;
  engine_->running().meter().silence();
  end_destroyed(engine_);
  engine_->log_unreported();  // here, because the executor may never run again
}

boost::asio::any_io_executor executor_of(const producer_engine& of) noexcept {
  return client::executor_of(of.running());
}
producer::executor_type producer::get_executor() const noexcept {
  return executor_of(*engine_);
}

bool producer::try_send(const message& record) {
  return engine_->try_send({&record, 1}, nullptr) == 1;
}
std::size_t producer::try_send(std::span<const message> records) {
  return engine_->try_send(records, nullptr);
}
bool producer::try_send(const message& record, delivery_callback done) {
  return engine_->try_send({&record, 1}, &done) == 1;
}
void producer::purge(kafka::purge what) {
  engine_->purge(what);
}
producer_metrics producer::metrics() const {
  return engine_->metrics();
}

void producer::start_send(const engine_ptr& engine, result_handler<delivery> handler, const record_argument& record,
                          error* failure) {
  const auto operation = client::async_operation<delivery>::open(*engine, std::move(handler), failure);
  operation->allow_shared_task();
  const auto enqueue = [&](auto to) {
    return engine->enqueue(
        record.get(),
        [to = std::move(to)](const delivery_result& result) { to->complete(result.error(), result.delivery()); },
        client::limit_of_operations(engine->config()));
  };
  // If only the callback can end the operation, the execution context owns it until then. A raw pointer fits into a
  // std::function without an allocation.
  if (!operation->may_be_cancelled()) return void(enqueue(operation.get()));
  operation->on_cancel(
      [weak = std::weak_ptr(engine), sending = std::weak_ptr(operation), topic = std::string(record.get().topic)] {
        const auto alive = weak.lock();
        const auto waiting = sending.lock();
        if (!alive || !waiting) return;
        const error withdrawn = alive->withdraw(waiting->engine_number);
        waiting->fail(withdrawn ? withdrawn : alive->cancelled_in_batch(topic));
      });
  const std::uint64_t turn = enqueue(operation);
  if (turn != 0) operation->engine_number = turn;
}

void producer::start_room(const engine_ptr& engine, plain_handler handler, error* failure) {
  client::start_call<>(engine, std::move(handler), failure, &producer_engine::cancel,
                       [&](const auto& done, const std::stop_token&) { return engine->await_room(done); });
}

void producer::start_flush(const engine_ptr& engine, plain_handler handler, std::chrono::milliseconds timeout,
                           error* failure) {
  // Coroutines share threads and move between them, so the calling thread does not identify a sender.
  const producer_engine::flusher who = engine->begin_flush(client::no_sender);
  client::start_call<>(
      engine, std::move(handler), failure, &producer_engine::cancel,
      [&](const auto& done, const std::stop_token&) { return engine->flush(who, client::after(timeout), done); });
}

void producer::start_wait_ready(const engine_ptr& engine, plain_handler handler, std::vector<std::string> topics,
                                std::chrono::milliseconds timeout, error* failure) {
  client::start_call<>(engine, std::move(handler), failure, &producer_engine::cancel,
                       [&](const auto& done, const std::stop_token& stop) {
                         return engine->await_ready(std::move(topics), client::after(timeout), done, stop);
                       });
}

void producer::start_instance_id(const engine_ptr& engine, result_handler<uuid> handler,
                                 std::chrono::milliseconds timeout, error* failure) {
  client::start_instance_id(engine, std::move(handler), timeout, failure);
}

void producer::start_close(const engine_ptr& engine, plain_handler handler, std::chrono::milliseconds timeout,
                           error* failure) {
  const auto operation = client::open_close(engine, std::move(handler), failure, end_producer);
  engine->close(client::no_sender, client::after(timeout),
                [operation](error result) { operation->complete(std::move(result)); });
}

void producer::start_init(const engine_ptr& engine, plain_handler handler, std::chrono::milliseconds timeout,
                          error* failure) {
  start_transaction_call(engine, client::transaction_call::init{}, timeout, failure, std::move(handler));
}
void producer::start_begin(const engine_ptr& engine, plain_handler handler, error* failure) {
  start_transaction_call(engine, client::transaction_call::begin{}, std::chrono::minutes(1), failure,
                         std::move(handler));
}
void producer::start_send_offsets(const engine_ptr& engine, plain_handler handler, std::vector<group_offset> offsets,
                                  group_metadata group, std::chrono::milliseconds timeout, error* failure) {
  start_transaction_call(engine, client::transaction_call::send_offsets{std::move(offsets), std::move(group)}, timeout,
                         failure, std::move(handler));
}
void producer::start_end(const engine_ptr& engine, plain_handler handler, bool commit,
                         std::chrono::milliseconds timeout, error* failure) {
  start_transaction_call(engine, client::transaction_call::end{commit, 0}, timeout, failure, std::move(handler));
}

// --- without exceptions

bool producer::try_send(const message& record, error& failure) {
  return call_or_report(failure, [&] { return try_send(record); });
}
std::size_t producer::try_send(std::span<const message> records, error& failure) {
  return call_or_report(failure, [&] { return try_send(records); });
}
bool producer::try_send(const message& record, delivery_callback done, error& failure) {
  return call_or_report(failure, [&] { return try_send(record, std::move(done)); });
}

}  // namespace kafka::async

kafka::dead_letter_topic kafka::dead_letters_to(async::producer& writer, std::string topic, letter_headers headers) {
  return client::letters_to(writer.engine_, std::move(topic), headers);
}
