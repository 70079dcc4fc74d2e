// SPDX-License-Identifier: Apache-2.0
// The asynchronous interface of consumer_engine. It only turns callbacks into completions.
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <kafka/async.hpp>
#include <map>
#include <utility>

#include "base/construct.hpp"
#include "client/async/async_operation.hpp"
#include "client/async/runtime_on_executor.hpp"
#include "client/engine/consumer_arguments.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/facade/consumer_offset_queries.hpp"
#include "client/loops/async_run.hpp"

namespace kafka::async {

namespace {

namespace asio = boost::asio;
using client::async_operation;
using client::consumer_engine;
using engine_ptr = std::shared_ptr<client::consumer_engine>;

/// One async_close, on the client's strand: leaves the group within its timeout, and then ends the engine. Its timer
/// keeps it alive.
class close_operation : public std::enable_shared_from_this<close_operation> {
 public:
  close_operation(engine_ptr engine, std::shared_ptr<async_operation<>> done)
      : engine_(std::move(engine)), done_(std::move(done)), timer_(client::strand_of(engine_->running())) {}

  void start(std::chrono::milliseconds timeout) {
    {
      // The close commits the received records, so no handler may begin with more.
      const std::lock_guard lock(engine_->async_poll().mutex);
      engine_->async_poll().is_closing = true;
    }
    const auto loop = engine_->async_poll().running_loop();
    if (!loop) return leave(timeout);
    loop->close([self = shared_from_this(), timeout] { self->leave(timeout); });
  }

 private:
  void leave(std::chrono::milliseconds timeout) {
    engine_->catch_up([self = shared_from_this(), timeout] {
      if (self->engine_->is_closed()) return self->end({});
      const steady_time until = client::after(timeout);
      self->until_ = until;
      self->timer_.expires_at(until);
      self->timer_.async_wait([self](const boost::system::error_code& stopped) {
        if (stopped || self->ended_) return;
        const bool is_member = !self->engine_->config().group_id.empty();
        self->end(self->engine_->close_failure(is_member ? error(client_errc::timed_out, "timed out leaving the group")
                                                         : error()));
      });
      self->engine_->leave(until, [weak = std::weak_ptr(self)] {
        const auto alive = weak.lock();
        if (!alive || alive->ended_) return;
        const bool is_cut_short = alive->engine_->is_closed() && alive->engine_->is_abandoned();
        alive->end(is_cut_short ? error(client_errc::closed, "the consumer shut down before it had left its group")
                                : alive->engine_->close_failure());
      });
    });
  }

  void end(error result) {
    if (std::exchange(ended_, true)) return;
    timer_.cancel();
    engine_->shut_down(
        [self = shared_from_this(), result = std::move(result)]() mutable { self->done_->complete(std::move(result)); },
        until_);
    engine_.reset();
  }

  engine_ptr engine_;
  std::shared_ptr<async_operation<>> done_;
  asio::steady_timer timer_;
  steady_time until_ = client::without_last_push;
  bool ended_ = false;
};

void wake_loop(consumer_engine& engine) {
  if (const auto loop = engine.async_poll().running_loop()) loop->wake();
}

void end_consumer(consumer_engine& engine) {
  engine.abandon();
  wake_loop(engine);
  engine.shut_down(nullptr);
}

consumer_config unpacking_on(consumer_config config, const asio::any_io_executor& where) {
  config.unpack_on = [where](std::function<void()> work) { asio::post(where, std::move(work)); };
  return config;
}

group_offset offset_at(const topic_partition& where, const group::stored_offset& stored) {
  return {where, stored.offset, stored.leader_epoch, stored.metadata, stored.topic};
}

std::vector<group_offset> offsets_of(const group::offsets::positions& positions) {
  std::vector<group_offset> out;
  for (const auto& [where, stored] : positions) out.push_back(offset_at(where, stored));
  return out;
}

/// Asks the leaders; `read` converts their answers into the user's result.
template <class Result>
void start_queries(const engine_ptr& engine, std::vector<assignment> queries, error refused,
                   std::chrono::milliseconds timeout, error* failure, result_handler<Result> handler,
                   Result (*read)(std::vector<offset_result>)) {
  client::start_call<Result>(engine, std::move(handler), failure, &consumer_engine::cancel,
                             [&](const auto& done, const std::stop_token& stop) -> client::operation_id {
                               if (refused) return done(std::move(refused), {}), 0;
                               const auto report = [done, read](error why, std::vector<offset_result> offsets) {
                                 done(std::move(why), read(std::move(offsets)));
                               };
                               return engine->list_offsets(std::move(queries), client::after(timeout), report, stop);
                             });
}

/// For the loops that await one call of their handler at a time.
error check_sequential(const std::string& call, bool has_handler, const consumer::run_options& options) {
  if (!has_handler) return {client_errc::invalid_argument, call + " requires a handler"};
  if (options.concurrency != 1) return {client_errc::invalid_argument, call + " requires a concurrency of 1"};
  return {};
}

}  // namespace

consumer::consumer(const asio::any_io_executor& executor, consumer_config config)
    : engine_(client::make_engine_on<consumer_engine>(executor, std::move(config), false)) {}
consumer::consumer(const asio::any_io_executor& executor, consumer_config config,
                   const asio::any_io_executor& unpack_on)
    : consumer(executor, unpacking_on(std::move(config), unpack_on)) {}
std::optional<consumer> consumer::create(const boost::asio::any_io_executor& executor, consumer_config config,
                                         error& failure) {
  return construct_or_report<consumer>(failure, executor, std::move(config));
}
consumer::consumer(consumer&&) noexcept = default;
consumer& consumer::operator=(consumer&& other) noexcept {
  consumer ending(std::move(other));
  engine_.swap(ending.engine_);
  return *this;
}
consumer::~consumer() {
  if (!engine_) return;
  engine_->running().meter().silence();
  engine_->abandon();
  engine_->stop_workers();
  wake_loop(*engine_);
  if (!engine_->is_leaving()) engine_->shut_down(nullptr);  // otherwise async_close ends it
}

asio::any_io_executor executor_of(const client::consumer_engine& of) noexcept {
  return client::executor_of(of.running());
}
consumer::executor_type consumer::get_executor() const noexcept {
  return executor_of(*engine_);
}

void consumer::assign(std::vector<assignment> partitions) {
  if (error failure = engine_->assign(std::move(partitions))) throw failure;
}
void consumer::assign_topics(std::vector<std::string> topics, position from) {
  if (error failure = engine_->assign_topics(std::move(topics), from)) throw failure;
}
void consumer::subscribe(const std::vector<std::string>& topics) {
  if (error failure = engine_->subscribe(topics)) throw failure;
}
void consumer::subscribe_matching(const std::string& pattern) {
  if (error failure = engine_->subscribe_matching(pattern)) throw failure;
}
void consumer::wakeup() {
  engine_->wakeup_ready();
}
void consumer::stop() {
  engine_->stop_loops();
  wake_loop(*engine_);
}
void consumer::keep_alive() {
  // A loop applies rebalances only on its own strand.
  const auto loop = engine_->async_poll().running_loop();
  if (!loop || loop->is_inside()) engine_->keep_alive();
}
std::vector<topic_partition> consumer::assigned() const {
  return engine_->assignment_now();
}
bool consumer::is_refused() const {
  return engine_->is_refused();
}
kafka::group_metadata consumer::group_metadata() const {
  return engine_->metadata_of_group();
}
void consumer::seek(const topic_partition& partition, position to) {
  const auto loop = engine_->async_poll().running_loop();
  if (error failure = loop ? loop->seek(partition, to) : engine_->seek(partition, to)) throw failure;
}
std::optional<std::int64_t> consumer::position_of(const topic_partition& partition) const {
  return engine_->next_offset_of(partition);
}
uuid consumer::topic_id_of(const topic_partition& partition) const {
  return engine_->tell_topic_of(partition);
}
std::optional<std::int64_t> consumer::end_offset_of(const topic_partition& partition) const {
  return engine_->end_offset_of(partition);
}
std::optional<std::int64_t> consumer::lag_of(const topic_partition& partition) const {
  return engine_->lag_of(partition);
}

bool consumer::is_at_end(const topic_partition& partition) const {
  return engine_->is_at_end(partition);
}
consumer_metrics consumer::metrics() const {
  return engine_->metrics();
}
void consumer::pause(const std::vector<topic_partition>& partitions) {
  engine_->set_paused(partitions, true);
}
void consumer::resume(const std::vector<topic_partition>& partitions) {
  engine_->set_paused(partitions, false);
}

std::vector<group_offset> consumer::positions() const {
  // Offsets that are read outside a loop's strand could be sent after newer ones of the loop.
  const auto loop = engine_->async_poll().running_loop();
  if (loop && !loop->is_inside() && !engine_->is_leaving()) return {};
  return offsets_of(engine_->offsets_to_commit());
}
std::vector<group_offset> consumer::ends_of(const records& processed) {
  return offsets_of(client::ends_of(processed));
}
std::vector<group_offset> consumer::end_of(const record_view& processed) {
  return {
      {{std::string(processed.topic()), processed.partition()}, processed.offset() + 1, processed.leader_epoch(), {}}};
}

void consumer::start_commit(const engine_ptr& engine, plain_handler handler, const std::vector<group_offset>& offsets,
                            bool are_chosen, std::chrono::milliseconds timeout, error* failure) {
  client::start_call<>(engine, std::move(handler), failure, &consumer_engine::cancel,
                       [&](const auto& done, const std::stop_token& stop) -> client::operation_id {
                         group::offsets::positions what;
                         if (error bad = client::positions_of(offsets, what)) return done(std::move(bad)), 0;
                         return engine->commit_offsets(std::move(what), client::after(timeout), done, stop, are_chosen);
                       });
}

void consumer::start_committed(const engine_ptr& engine, result_handler<std::vector<group_offset>> handler,
                               const std::vector<topic_partition>& partitions, std::chrono::milliseconds timeout,
                               error* failure) {
  client::start_call<std::vector<group_offset>>(
      engine, std::move(handler), failure, &consumer_engine::cancel,
      [&](const auto& done, const std::stop_token& stop) -> client::operation_id {
        if (error bad = client::check_partitions(partitions)) return done(std::move(bad), {}), 0;
        const auto report = [done](error why, group::offsets::positions found) {
          std::erase_if(found, [](const auto& one) { return one.second.offset < 0; });
          done(std::move(why), offsets_of(found));
        };
        return engine->look_up({partitions.begin(), partitions.end()}, client::after(timeout), report, stop);
      });
}

void consumer::start_partitions_of(const engine_ptr& engine, result_handler<std::vector<topic_partition>> handler,
                                   const std::string& topic, std::chrono::milliseconds timeout, error* failure) {
  client::start_call<std::vector<topic_partition>>(engine, std::move(handler), failure, &consumer_engine::cancel,
                                                   [&](const auto& done, const std::stop_token& stop) {
                                                     return engine->list_partitions(topic, client::after(timeout), done,
                                                                                    stop);
                                                   });
}

void consumer::start_offsets_for_times(const engine_ptr& engine,
                                       result_handler<std::map<topic_partition, offset_at_time>> handler,
                                       const std::map<topic_partition, timestamp_ms>& times,
                                       std::chrono::milliseconds timeout, error* failure) {
  error refused;
  std::vector<assignment> queries = client::queries_for(times, refused);
  start_queries(engine, std::move(queries), std::move(refused), timeout, failure, std::move(handler), client::found_of);
}

void consumer::start_offsets_at(const engine_ptr& engine,
                                result_handler<std::map<topic_partition, std::int64_t>> handler,
                                const std::vector<topic_partition>& partitions, position which,
                                std::chrono::milliseconds timeout, error* failure) {
  start_queries(engine, client::queries_for(partitions, which), {}, timeout, failure, std::move(handler),
                client::offsets_by_partition);
}

void consumer::start_run(const engine_ptr& engine, plain_handler done, run_options options, any_handler handler,
                         error* failure) {
  const auto operation = async_operation<>::open(*engine, std::move(done), failure);
  if (!handler) return void(operation->fail({client_errc::invalid_argument, "async_run requires a handler"}));
  if (options.concurrency == 0)
    return void(operation->fail({client_errc::invalid_argument, "async_run requires a concurrency of at least 1"}));
  const auto make_run = options.concurrency > 1 ? make_concurrent_run : make_sequential_run;
  const auto loop =
      make_run({engine, operation, {std::move(options.on_error), options.concurrency}, std::move(handler)});
  if (error refusal = loop->start()) operation->fail(std::move(refusal));
}

void consumer::start_run_batches(const engine_ptr& engine, plain_handler done, run_options options,
                                 batch_handler handler, error* failure) {
  const auto operation = async_operation<>::open(*engine, std::move(done), failure);
  error refusal = check_sequential("async_run_batches", static_cast<bool>(handler), options);
  if (!refusal) {
    refusal = make_batch_run(std::move(handler), {engine, operation, {std::move(options.on_error)}, {}})->start();
  }
  if (refusal) operation->fail(std::move(refusal));
}

void consumer::start_catch_up(const engine_ptr& engine, result_handler<bool> done, run_options options,
                              any_handler handler, error* failure) {
  const auto operation = async_operation<bool>::open(*engine, std::move(done), failure);
  error refusal = check_sequential("async_catch_up", static_cast<bool>(handler), options);
  if (!refusal) {
    client::loop_options converted{std::move(options.on_error)};
    const auto goal = client::make_catch_up_goal(*engine, converted);
    const auto complete = [operation, goal](error why) {
      const bool has_arrived = !why && goal->is_reached();
      operation->complete(std::move(why), has_arrived);
    };
    refusal = make_run_until(goal, {engine, {operation, complete}, std::move(converted), std::move(handler)})->start();
  }
  if (refusal) operation->fail(std::move(refusal));
}

void consumer::start_instance_id(const engine_ptr& engine, result_handler<uuid> handler,
                                 std::chrono::milliseconds timeout, error* failure) {
  client::start_instance_id(engine, std::move(handler), timeout, failure);
}

void consumer::start_close(const engine_ptr& engine, plain_handler handler, std::chrono::milliseconds timeout,
                           error* failure) {
  std::make_shared<close_operation>(engine, client::open_close(engine, std::move(handler), failure, end_consumer))
      ->start(timeout);
}

// --- without exceptions

void consumer::seek(const topic_partition& partition, position to, error& failure) {
  call_or_report(failure, [&] { seek(partition, to); });
}

}  // namespace kafka::async
