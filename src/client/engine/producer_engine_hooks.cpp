// SPDX-License-Identifier: Apache-2.0
// The send paths for a producer with a producer_config::on_send hook. They pass one record at a time through the hook,
// and then send it as usual.
#include <utility>

#include "client/engine/producer_engine.hpp"

namespace kafka::client {

namespace {

/// An approximate size, used only to compare records with each other. Never 0.
std::size_t size_of(const message& record) noexcept {
  std::size_t bytes = 1 + record.key.size() + record.value.size();
  for (const bytes_view piece : record.value_pieces) bytes += piece.size();
  for (const header& one : record.headers) bytes += one.key.size() + one.value.size();
  return bytes;
}

}  // namespace

hooked_record producer_engine::apply_hook(send_permit& permit, const message& record, delivery_callback* done) const {
  return {config_.on_send, hook_log_, record, done, permit};
}

void producer_engine::follow_hook(send_permit& permit) const {
  if (admission_.admits(permit)) return;
  const std::lock_guard lock(mutex_);
  if (admission_.was_begun_here()) permit = admit();
}

bool producer_engine::append_hooked(std::span<const message> records, delivery_callback* done, error& failure) {
  send_permit permit = admit();
  // Once the call has blocked, it stays registered as a blocked sender until its last record is appended, so that a
  // transaction commit waits for all of its records.
  blocked_sender sender(permit);
  bool is_blocked = false;
  const auto send = [&](hooked_record& hooked) {
    const std::span<const message> one(&hooked.record, 1);
    if (!is_blocked) follow_hook(permit);
    const std::uint64_t seen = routes_.version();
    const taken first = is_blocked ? append_admitted(permit, one, &hooked.done, false, failure, never)
                                   : try_append(permit, one, &hooked.done, false, failure);
    if (first.status == engine_status::accepted || (first.status == engine_status::failed && !is_blocked)) return;
    is_blocked = is_blocked || add_blocked(sender, failure);
    if (is_blocked) (void)append_blocking(sender, one, &hooked.done, false, first, seen, failure);
  };
  try {
    for (const message& record : records) {
      hooked_record hooked = apply_hook(permit, record, done);
      hooked.send_with(failure, [&] { send(hooked); });
      if (failure) break;
    }
  } catch (...) {
    if (is_blocked) remove_blocked(sender, {client_errc::invalid_argument, "a send ended with an exception"});
    throw;
  }
  if (is_blocked) remove_blocked(sender, failure);
  return !failure;
}

engine_status producer_engine::check_before_hook(const send_permit& permit, const message& record, error& failure) {
  if (!admission_.admits(permit)) {
    failure = admission_.rejection();
    return engine_status::failed;
  }
  const topic_route* const route = routes_.route_to(record.topic);
  if (!route || std::cmp_less_equal(route->queues.size(), record.partition.value_or(0))) {
    return without_route(permit, record, route, steady_time::min(), failure);
  }
  if (has_waiting_ &&
      would_overtake(*route->queues[static_cast<std::size_t>(std::max(record.partition.value_or(0), 0))]))
    return engine_status::needs_room;
  if (const std::size_t refused = refused_size_.load(std::memory_order_relaxed); refused > 0) {
    if (records_.may_have_room() || records_.is_closed()) {
      refused_size_.store(0, std::memory_order_relaxed);
    } else if (size_of(record) >= refused) {
      // wait_for_room() does not block here, because its deadline has passed. It is called to end the linger time of
      // open batches if only sending them can free memory.
      (void)records_.wait_for_room(SIZE_MAX, steady_time{});
      return engine_status::needs_room;
    }
  }
  return engine_status::accepted;
}

void producer_engine::try_append_hooked(std::span<const message> records, delivery_callback* done, error& failure,
                                        taken& out) {
  send_permit permit = admit();
  for (const message& record : records) {
    out.status = check_before_hook(permit, record, failure);
    if (out.status != engine_status::accepted) break;
    hooked_record hooked = apply_hook(permit, record, done);
    follow_hook(permit);
    taken one;
    hooked.send_with(failure, [&] {
      one = try_append(permit, {&hooked.record, 1}, &hooked.done, false, failure, steady_time::min());
    });
    out.status = one.status;
    if (one.status == engine_status::needs_room) {
      refused_size_.store(size_of(record), std::memory_order_relaxed);
      hooked.reject({client_errc::buffer_full, "try_send found buffer.memory exhausted"});
    }
    if (one.status != engine_status::accepted) break;
    ++out.count;
  }
}

void producer_engine::report_to_observers(completed_batch& done) {
  producer_batch& batch = *done.batch;
  record_observation outcome{.partition = batch.partition.partition, .failure = done.failure ? &done.failure : nullptr};
  const broker_directory& brokers = machine_->brokers();
  outcome.broker.cluster_id = brokers.cluster_id();
  if (const node* const last = batch.node_id < 0 ? nullptr : brokers.find_address(batch.node_id)) {
    outcome.broker = {last->id, last->host, last->port, brokers.cluster_id()};
  }
  for (const auto& [index, watch] : batch.watches) {
    outcome.offset = done.failure || done.base_offset < 0 ? -1 : done.base_offset + index;
    watch->report(outcome);
    if (watch->is_detached()) batch.has_detached = true;
  }
}

}  // namespace kafka::client
