// SPDX-License-Identifier: Apache-2.0
#include <kafka/consumer.hpp>

#include "base/construct.hpp"
#include "base/process.hpp"
#include "client/engine/consumer_arguments.hpp"
#include "client/facade/close_failure.hpp"
#include "client/facade/consumer_facade.hpp"
#include "client/facade/consumer_offset_queries.hpp"
#include "client/facade/tool_consumer.hpp"
#include "client/loops/sequential/consumer_loop.hpp"

namespace kafka {

namespace client {

namespace {

consumer_config group_config(std::string bootstrap_servers, std::string group, offset_reset reset) {
  consumer_config out;
  out.bootstrap_servers = std::move(bootstrap_servers);
  out.group_id = std::move(group);
  out.offset_reset = reset;
  return out;
}

}  // namespace

std::int64_t tool_consumer::last_gap_end(const consumer& reader, const topic_partition& partition) {
  const auto look_up = [&partition](consumer_engine& engine) { return engine.gap_end_of(partition); };
  return reader.facade_->with_own_engine(look_up).value_or(-1);
}

}  // namespace client

consumer::consumer(consumer_config config)
    : facade_(bound_to_process(client::consumer_facade::make(std::move(config)))) {}
std::optional<consumer> consumer::create(consumer_config config, error& failure) {
  return construct_or_report<consumer>(failure, std::move(config));
}
consumer::consumer(consumer&&) noexcept = default;
consumer& consumer::operator=(consumer&&) noexcept = default;
consumer::~consumer() = default;

void consumer::assign(std::vector<assignment> partitions) {
  if (error failure = facade_->own_engine().assign(std::move(partitions))) throw failure;
}
void consumer::assign_topics(std::vector<std::string> topics, position from) {
  if (error failure = facade_->own_engine().assign_topics(std::move(topics), from)) throw failure;
}
void consumer::seek(const topic_partition& partition, position to) {
  if (error failure = client::consumer_workers::seek(facade_->own_engine(), partition, to)) throw failure;
}
std::optional<std::int64_t> consumer::position_of(const topic_partition& partition) const {
  return facade_->with_own_engine([&](client::consumer_engine& engine) { return engine.next_offset_of(partition); });
}
uuid consumer::topic_id_of(const topic_partition& partition) const {
  return facade_->with_own_engine([&](client::consumer_engine& engine) { return engine.tell_topic_of(partition); });
}
void consumer::pause(const std::vector<topic_partition>& partitions) {
  facade_->with_own_engine([&](client::consumer_engine& engine) { engine.set_paused(partitions, true); });
}
void consumer::resume(const std::vector<topic_partition>& partitions) {
  facade_->with_own_engine([&](client::consumer_engine& engine) { engine.set_paused(partitions, false); });
}
records consumer::poll(std::chrono::milliseconds timeout) {
  return poll(timeout, std::stop_token());
}
records consumer::poll(std::chrono::milliseconds timeout, error& failure) {
  return facade_->poll(timeout, {}, failure);
}
// NOLINTBEGIN(performance-unnecessary-value-param): the public signatures take stop tokens by value
records consumer::poll(std::chrono::milliseconds timeout, std::stop_token stop, error& failure) {
  return facade_->poll(timeout, stop, failure);
}
records consumer::poll(std::chrono::milliseconds timeout, std::stop_token stop) {
  error failure;
  records out = facade_->poll(timeout, stop, failure, client::consumer_facade::error_filter::thrown_only);
  if (failure) throw failure;
  return out;
}
native_descriptor consumer::descriptor() {
  return facade_->descriptor();
}
void consumer::keep_alive() {
  facade_->keep_alive();
}
void consumer::wakeup() noexcept {
  facade_->engine().wakeup();
}
void consumer::stop() noexcept {
  facade_->engine().stop_loops();
}
std::optional<std::int64_t> consumer::end_offset_of(const topic_partition& partition) const {
  return facade_->with_own_engine([&](client::consumer_engine& engine) { return engine.end_offset_of(partition); });
}
std::optional<std::int64_t> consumer::lag_of(const topic_partition& partition) const {
  return facade_->with_own_engine([&](client::consumer_engine& engine) { return engine.lag_of(partition); });
}

bool consumer::is_at_end(const topic_partition& partition) const {
  return facade_->with_own_engine([&](client::consumer_engine& engine) { return engine.is_at_end(partition); });
}
std::map<topic_partition, std::int64_t> consumer::beginning_offsets(const std::vector<topic_partition>& partitions,
                                                                    std::chrono::milliseconds timeout,
                                                                    std::stop_token stop) {
  return client::offsets_by_partition(
      facade_->list_offsets(client::queries_for(partitions, position::oldest()), timeout, stop));
}
std::map<topic_partition, std::int64_t> consumer::end_offsets(const std::vector<topic_partition>& partitions,
                                                              std::chrono::milliseconds timeout, std::stop_token stop) {
  return client::offsets_by_partition(
      facade_->list_offsets(client::queries_for(partitions, position::newest()), timeout, stop));
}
std::map<topic_partition, offset_at_time> consumer::offsets_for_times(
    const std::map<topic_partition, timestamp_ms>& times, std::chrono::milliseconds timeout, std::stop_token stop) {
  error failure;
  std::vector<assignment> queries = client::queries_for(times, failure);
  if (failure) throw failure;
  return client::found_of(facade_->list_offsets(std::move(queries), timeout, stop));
}
std::vector<topic_partition> consumer::partitions_of(const std::string& topic, std::chrono::milliseconds timeout,
                                                     std::stop_token stop) {
  return facade_->partitions_of(topic, timeout, stop);
}
consumer_metrics consumer::metrics() const {
  return facade_->with_own_engine([&](client::consumer_engine& engine) { return engine.metrics(); });
}
uuid consumer::instance_id(std::chrono::milliseconds timeout) {
  return client::wait_for_instance_id(facade_->engine().running(), timeout, nullptr);
}
uuid consumer::instance_id(error& failure, std::chrono::milliseconds timeout) {
  return client::wait_for_instance_id(facade_->engine().running(), timeout, &failure);
}
error consumer::close(std::chrono::milliseconds timeout) {
  return facade_->close(timeout);
}
void consumer::close_for_guard(std::chrono::milliseconds timeout, bool is_unwinding) {
  if (!facade_ || facade_->origin.is_inherited()) return;
  const auto facade = facade_->shared_from_this();  // a listener may destroy the consumer
  if (is_unwinding) facade->engine().withdraw_last_poll();
  client::log_close_failure(facade->engine().config().log, "consumer", facade->close(timeout));
}

// --- groups

consumer::consumer(std::string bootstrap_servers, std::string topic, std::string group, offset_reset reset)
    : consumer(client::group_config(std::move(bootstrap_servers), std::move(group), reset)) {
  subscribe({std::move(topic)});
}
void consumer::subscribe(const std::vector<std::string>& topics) {
  if (error failure = facade_->own_engine().subscribe(topics)) throw failure;
}
void consumer::subscribe_matching(const std::string& pattern) {
  if (error failure = facade_->own_engine().subscribe_matching(pattern)) throw failure;
}
std::vector<topic_partition> consumer::assigned() const {
  return facade_->with_own_engine([&](client::consumer_engine& engine) { return engine.assignment_now(); });
}
bool consumer::is_refused() const {
  return facade_->with_own_engine([&](client::consumer_engine& engine) { return engine.is_refused(); });
}
kafka::group_metadata consumer::group_metadata() const {
  return facade_->with_own_engine([&](client::consumer_engine& engine) { return engine.metadata_of_group(); });
}
void consumer::commit(error& failure, std::chrono::milliseconds timeout, std::stop_token stop) {
  facade_->commit_received(timeout, stop, failure);
}
void consumer::commit(std::chrono::milliseconds timeout, std::stop_token stop) {
  error failure;
  facade_->commit_received(timeout, stop, failure);
  if (failure) throw failure;
}
void consumer::commit(const record_view& record, std::chrono::milliseconds timeout, std::stop_token stop) {
  error failure;
  facade_->commit(
      {{{std::string(record.topic()), record.partition()}, {record.offset() + 1, record.leader_epoch(), {}}}}, timeout,
      stop, failure);
  if (failure) throw failure;
}
void consumer::commit(const records& processed, std::chrono::milliseconds timeout, std::stop_token stop) {
  error failure;
  facade_->commit(client::ends_of(processed), timeout, stop, failure);
  if (failure) throw failure;
}
void consumer::commit(std::span<const group_offset> offsets, std::chrono::milliseconds timeout, std::stop_token stop) {
  group::offsets::positions what;
  error failure = client::positions_of(offsets, what);
  if (!failure) facade_->commit(std::move(what), timeout, stop, failure);
  if (failure) throw failure;
}
void consumer::commit_async(std::function<void(const error& failure)> done) {
  facade_->commit_async(std::nullopt, std::move(done));
}
void consumer::commit_async(std::span<const group_offset> offsets, std::function<void(const error& failure)> done) {
  group::offsets::positions what;
  if (error impossible = client::positions_of(offsets, what)) throw impossible;
  facade_->commit_async(std::move(what), std::move(done));
}
std::vector<group_offset> consumer::committed(const std::vector<topic_partition>& partitions,
                                              std::chrono::milliseconds timeout, std::stop_token stop) {
  std::vector<group_offset> out;
  for (auto& [where, stored] : facade_->committed(partitions, timeout, stop)) {
    if (stored.offset >= 0) out.push_back({where, stored.offset, stored.leader_epoch, std::move(stored.metadata)});
  }
  return out;
}
void consumer::run(const loop_handler<void, const record_view&>& handler, std::stop_token stop,
                   const std::function<void(const error& failure)>& on_error) {
  const auto options = client::loop_options::of_call(std::move(stop), on_error);
  facade_->run("run", [&](auto& engine) { client::run_records(engine, handler, options); });
}
void consumer::run_batches(const loop_handler<void, const records&>& handler, std::stop_token stop,
                           const std::function<void(const error& failure)>& on_error) {
  const auto options = client::loop_options::of_call(std::move(stop), on_error);
  facade_->run("run_batches", [&](auto& engine) { client::run_batches(engine, handler, options); });
}
// NOLINTEND(performance-unnecessary-value-param)
bool consumer::catch_up(const loop_handler<void, const record_view&>& handler, std::stop_token stop,
                        const std::function<void(const error& failure)>& on_error) {
  const auto options = client::loop_options::of_call(std::move(stop), on_error);
  bool has_arrived = false;
  facade_->run("catch_up", [&](auto& engine) {
    const auto goal = client::make_catch_up_goal(engine, options);
    client::run_records(engine, handler, options, goal.get());
    has_arrived = goal->is_reached();
  });
  return has_arrived;
}
void consumer::run_parallel(std::size_t threads, const loop_handler<void, const record_view&>& handler,
                            std::stop_token stop, const std::function<void(const error& failure)>& on_error) {
  if (threads == 0) throw error(client_errc::invalid_argument, "run_parallel requires at least one thread");
  facade_->run_parallel(handler, client::loop_options::of_call(std::move(stop), on_error, threads));
}

// --- without exceptions

void consumer::commit(const record_view& record, error& failure, std::chrono::milliseconds timeout,
                      const std::stop_token& stop) {
  call_or_report(failure, [&] { commit(record, timeout, stop); });
}
void consumer::commit(const records& processed, error& failure, std::chrono::milliseconds timeout,
                      const std::stop_token& stop) {
  call_or_report(failure, [&] { commit(processed, timeout, stop); });
}
void consumer::commit(std::span<const group_offset> offsets, error& failure, std::chrono::milliseconds timeout,
                      const std::stop_token& stop) {
  call_or_report(failure, [&] { commit(offsets, timeout, stop); });
}
std::vector<group_offset> consumer::committed(const std::vector<topic_partition>& partitions, error& failure,
                                              std::chrono::milliseconds timeout, const std::stop_token& stop) {
  return call_or_report(failure, [&] { return committed(partitions, timeout, stop); });
}
void consumer::run(const loop_handler<void, const record_view&>& handler, error& failure, const std::stop_token& stop,
                   const std::function<void(const error& failure)>& on_error) {
  call_or_report(failure, [&] { run(handler, stop, on_error); });
}
void consumer::run_batches(const loop_handler<void, const records&>& handler, error& failure,
                           const std::stop_token& stop, const std::function<void(const error& failure)>& on_error) {
  call_or_report(failure, [&] { run_batches(handler, stop, on_error); });
}
void consumer::run_parallel(std::size_t threads, const loop_handler<void, const record_view&>& handler, error& failure,
                            const std::stop_token& stop, const std::function<void(const error& failure)>& on_error) {
  call_or_report(failure, [&] { run_parallel(threads, handler, stop, on_error); });
}
bool consumer::catch_up(const loop_handler<void, const record_view&>& handler, error& failure,
                        const std::stop_token& stop, const std::function<void(const error& failure)>& on_error) {
  return call_or_report(failure, [&] { return catch_up(handler, stop, on_error); });
}
void consumer::seek(const topic_partition& partition, position to, error& failure) {
  call_or_report(failure, [&] { seek(partition, to); });
}
std::vector<topic_partition> consumer::partitions_of(const std::string& topic, error& failure,
                                                     std::chrono::milliseconds timeout, const std::stop_token& stop) {
  return call_or_report(failure, [&] { return partitions_of(topic, timeout, stop); });
}
std::map<topic_partition, offset_at_time> consumer::offsets_for_times(
    const std::map<topic_partition, timestamp_ms>& times, error& failure, std::chrono::milliseconds timeout,
    const std::stop_token& stop) {
  return call_or_report(failure, [&] { return offsets_for_times(times, timeout, stop); });
}
std::map<topic_partition, std::int64_t> consumer::beginning_offsets(const std::vector<topic_partition>& partitions,
                                                                    error& failure, std::chrono::milliseconds timeout,
                                                                    const std::stop_token& stop) {
  return call_or_report(failure, [&] { return beginning_offsets(partitions, timeout, stop); });
}
std::map<topic_partition, std::int64_t> consumer::end_offsets(const std::vector<topic_partition>& partitions,
                                                              error& failure, std::chrono::milliseconds timeout,
                                                              const std::stop_token& stop) {
  return call_or_report(failure, [&] { return end_offsets(partitions, timeout, stop); });
}

}  // namespace kafka
