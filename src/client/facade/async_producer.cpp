// SPDX-License-Identifier: Apache-2.0
// The asynchronous interface of producer_engine. It only turns callbacks into completions.
#include <boost/asio/steady_timer.hpp>
#include <kafka/async.hpp>
#include <utility>

#include "client/async/async_completion.hpp"
#include "client/async/async_send_queue.hpp"
#include "client/engine/producer_engine.hpp"
#include "client/runtime/runtime_on_executor.hpp"

namespace kafka::async {

namespace {

namespace asio = boost::asio;
using client::async_completion;

template <class Engine, class Config>
std::shared_ptr<Engine> make_engine(const asio::any_io_executor& executor, Config config) {
  client::warn_of_changed_settings(config);
  client::runtime_options options = client::runtime_options_of(config);
  return Engine::make(std::move(config), client::make_runtime_on(executor, std::move(options)));
}

}  // namespace

// --- producer

record_argument::record_argument(const record_argument& other) : owned_(other.owned_) {
  if (!owned_) {
    const auto copy = std::make_shared<const client::owned_message>(*other.record_);
    owned_ = {copy, &copy->record};
  }
  record_ = owned_.get();
}

producer::producer(const asio::any_io_executor& executor, producer_config config)
    : engine_(make_engine<client::producer_engine>(executor, std::move(config))),
      waiting_(std::make_shared<client::send_queue>(engine_)) {}
producer::producer(producer&&) noexcept = default;
producer& producer::operator=(producer&&) noexcept = default;
producer::~producer() {
  if (!engine_) return;
  engine_->stop_accepting();
  engine_->shut_down({client_errc::closed, "the producer was destroyed"}, nullptr);
}

asio::any_io_executor executor_of(const client::send_queue& of) noexcept {
  return client::executor_of(of.engine()->running());
}
producer::executor_type producer::get_executor() const noexcept {
  return executor_of(*waiting_);
}

bool producer::try_send(const message& record) {
  return try_send(std::span(&record, 1)) == 1;
}

std::size_t producer::try_send(std::span<const message> records) {
  return try_append(records, nullptr);
}

bool producer::try_send(const message& record, delivery_callback done) {
  return try_append({&record, 1}, &done) == 1;
}

std::size_t producer::try_append(std::span<const message> records, delivery_callback* done) {
  return engine_->try_send(records, done);
}

void producer::start_room(const queue_ptr& waiting, plain_handler handler, error* failure) {
  const std::shared_ptr<client::producer_engine>& engine = waiting->engine();
  const auto executor = client::executor_of(engine->running());
  const auto done = std::make_shared<async_completion<>>(std::move(handler), failure, executor);
  const auto timer = std::make_shared<asio::steady_timer>(executor, engine->config().max_block);
  done->cancellable([done = std::weak_ptr(done)] {
    if (const auto alive = done.lock()) alive->complete(client::cancelled_by_user());
  });
  timer->async_wait([done, timer, engine = std::weak_ptr(engine),
                     lacking = engine->lacking()](const boost::system::error_code& stopped) {
    const auto alive = engine.lock();
    if (!stopped && alive) done->complete(alive->wait_timed_out(lacking));
  });
  const auto end_wait = [done, timer, origin = engine.get()] {
    done->complete(origin->records().is_closed() ? error(client_errc::closed, "the producer was closed") : error());
    timer->cancel();
  };
  // Registers first and looks then, so that no change in between is missed.
  if (!engine->records().is_closed()) engine->on_change(end_wait);
  if (engine->records().is_closed() || engine->may_send()) end_wait();
}

void producer::start_send(const queue_ptr& waiting, result_handler<delivery> handler, const record_argument& record,
                          error* failure) {
  const auto executor = client::executor_of(waiting->engine()->running());
  const auto done = std::make_shared<async_completion<delivery>>(std::move(handler), failure, executor);
  done->cancellable([done = std::weak_ptr(done)] {
    if (const auto alive = done.lock()) alive->cancel_send();
  });
  waiting->send(record.get(), done);
}

void producer::start_flush(const queue_ptr& waiting, plain_handler handler, error* failure) {
  const std::shared_ptr<client::producer_engine>& engine = waiting->engine();
  const auto done =
      std::make_shared<async_completion<>>(std::move(handler), failure, client::executor_of(engine->running()));
  const auto id = std::make_shared<std::atomic<client::operation_id>>(0);
  done->cancellable([done = std::weak_ptr(done), engine, id] {
    if (const auto alive = done.lock(); alive && alive->complete(client::cancelled_by_user()))
      engine->cancel_flush(*id);
  });
  // Records that wait for their topic or for room were sent before the flush too.
  waiting->when_taken([engine = std::weak_ptr(engine), done, id] {
    const auto alive = engine.lock();
    if (!alive) return void(done->complete({client_errc::closed, "the producer was destroyed"}));
    if (!done->over()) *id = alive->flush(never, [done](error result) { done->complete(std::move(result)); });
  });
}

void producer::start_close(const queue_ptr& waiting, plain_handler handler, std::chrono::milliseconds timeout,
                           error* failure) {
  const auto executor = client::executor_of(waiting->engine()->running());
  const auto done = std::make_shared<async_completion<>>(std::move(handler), failure, executor);
  const error why(client_errc::closed, "the producer was closed");
  const steady_time until = client::after(timeout);
  const auto timer = std::make_shared<asio::steady_timer>(executor, until);
  timer->async_wait([waiting, why](const boost::system::error_code& stopped) {
    if (!stopped) waiting->discard(why);
  });
  // Records that wait for their topic or for room were sent before the close too.
  waiting->when_taken([engine = waiting->engine(), done, timer, until, why] {
    timer->cancel();
    const bool is_first = !engine->records().is_closed();
    engine->stop_accepting();
    engine->flush(until, [engine, done, until, why, is_first](const error& result) {
      // The first close may have more time than this one, and still sends records.
      if (!is_first && std::chrono::steady_clock::now() >= until) return void(done->complete(result));
      engine->shut_down(why, [done, result] { done->complete(result); });
    });
  });
}

void producer::purge(kafka::purge what) {
  purge_with(*waiting_, what);
}

producer_metrics producer::metrics() const {
  return metrics_of(*waiting_);
}

namespace {

void start_transaction_call(const client::send_queue& waiting, client::transaction_call::any call,
                            std::chrono::milliseconds timeout, error* failure, plain_handler handler) {
  client::producer_engine& engine = *waiting.engine();
  const auto done =
      std::make_shared<async_completion<>>(std::move(handler), failure, client::executor_of(engine.running()));
  engine.transact(std::move(call), client::after(timeout), [done](error result) { done->complete(std::move(result)); });
}

}  // namespace

void producer::start_init(const queue_ptr& waiting, plain_handler handler, std::chrono::milliseconds timeout,
                          error* failure) {
  start_transaction_call(*waiting, client::transaction_call::init{}, timeout, failure, std::move(handler));
}
void producer::start_begin(const queue_ptr& waiting, plain_handler handler, error* failure) {
  start_transaction_call(*waiting, client::transaction_call::begin{}, std::chrono::minutes(1), failure,
                         std::move(handler));
}
void producer::start_send_offsets(const queue_ptr& waiting, plain_handler handler, std::vector<group_offset> offsets,
                                  group_metadata group, std::chrono::milliseconds timeout, error* failure) {
  start_transaction_call(*waiting, client::transaction_call::send_offsets{std::move(offsets), std::move(group)},
                         timeout, failure, std::move(handler));
}
void producer::start_end(const queue_ptr& waiting, plain_handler handler, bool commit,
                         std::chrono::milliseconds timeout, error* failure) {
  const std::shared_ptr<client::producer_engine>& engine = waiting->engine();
  const auto done =
      std::make_shared<async_completion<>>(std::move(handler), failure, client::executor_of(engine->running()));
  // Records that wait for their topic or for room belong to this transaction too.
  if (!commit) waiting->discard(client::transaction_aborted());
  waiting->when_taken([engine = std::weak_ptr(engine), done, commit, until = client::after(timeout)] {
    const auto alive = engine.lock();
    if (!alive) return void(done->complete({client_errc::closed, "the producer was destroyed"}));
    alive->transact(client::transaction_call::end{commit, 0}, until,
                    [done](error result) { done->complete(std::move(result)); });
  });
}

}  // namespace kafka::async
