// SPDX-License-Identifier: Apache-2.0
#include "client/produce/accumulator.hpp"

#include <algorithm>
#include <new>
#include <utility>

#include "client/config/config_table.hpp"
#include "system/compiler.hpp"

namespace kafka::client {

namespace {

/// For a queue that is among the changed ones, although the strand has not been asked to look at them.
constexpr steady_time not_yet_woken = never - steady_time::duration(1);
/// No permit is valid for this transaction.
constexpr std::uint64_t while_paused = UINT64_MAX;
constexpr std::size_t first_capacity = 16U << 10U;
/// How long beyond its linger time a batch that is held up accepts records: this part of the delivery timeout, within
/// these limits.
constexpr int open_fraction = 50;
constexpr std::chrono::milliseconds open_min = std::chrono::milliseconds(40);
constexpr std::chrono::milliseconds open_max = std::chrono::seconds(2);
/// The most that a slow broker extends it to.
constexpr int slow_open_fraction = 10;
/// For a partition whose batches are not known to be larger, once a quarter of the memory is used, `crowded_batches`
/// are open, or its own batches pile up before they are full: the unused ends of many buffers would fill the memory.
constexpr std::size_t crowded_capacity = 512;
constexpr std::size_t crowded_batches = 128;
// When memory is short, a new batch may start this small even if the partition usually fills larger ones.
constexpr std::size_t short_capacity = 64U << 10U;

/// The size of the value; a record with value pieces has no other value.
std::size_t value_bytes(const message& record) noexcept {
  if (record.value_pieces.empty()) return record.value.size();
  std::size_t sum = 0;
  for (const bytes_view piece : record.value_pieces) sum += piece.size();
  return sum;
}

/// The buffer size of a batch that holds only this record.
std::size_t capacity_for(const message& record) noexcept {
  return protocol::batch_overhead +
         protocol::record_batch_writer::record_bytes_max(record.key, value_bytes(record), record.headers);
}

void add_sender(producer_batch& batch, sender_id sender) {
  if (std::ranges::find(batch.senders, sender) == batch.senders.end()) batch.senders.push_back(sender);
  batch.last_sender = sender;
}

/// For an open batch, with the lock of its queue.
void note_records(producer_batch& batch, steady_time now) noexcept {
  const std::int32_t count = batch.writer.record_count();
  if (std::exchange(batch.records_seen, count) != count) batch.filled_at = now;
}

/// The same on the strand. Another thread may have appended a record long after the step read its time.
void note_records(producer_batch& batch, steady_time step_began, const std::function<steady_time()>& clock) {
  if (batch.records_seen != batch.writer.record_count()) note_records(batch, std::max(step_began, clock()));
}

/// Removes the opaque value of a record that was not appended.
KAFKA_NEVER_INLINE accumulator::append_status take_back(producer_batch& batch, accumulator::append_status why) {
  if (std::ssize(batch.opaques) > batch.writer.record_count()) batch.opaques.pop_back();
  return why;
}

}  // namespace

bool accumulator::exceeds_limit(const message& record, const send_permit& permit) const noexcept {
  std::size_t least = protocol::batch_overhead + record.key.size() + value_bytes(record);
  for (const header& one : record.headers) least += one.key.size() + one.value.size();
  return least > record_limit(permit);
}

accumulator::accumulator(const producer_config& config, buffer_pool& pool, hooks with, const produce_rules& rules)
    : config_(config),
      limits_(limits_of(config)),
      rules_(rules),
      buffers_max_(rules.has_notes ? SIZE_MAX : config.buffer_memory),
      defaults_{config.acks,  config.linger,      config.delivery_timeout,
                std::nullopt, config.compression, compression_level_for(config.compression, config)},
      pool_(pool),
      hooks_(std::move(with)) {}

void accumulator::configure(const std::string& topic, const topic_settings& settings) {
  const std::lock_guard lock(mutex_);
  const topic_settings& kept = topics_.try_emplace(topic, settings).first->second;
  for (auto at = queues_.lower_bound({topic, 0}); at != queues_.end() && at->first.topic == topic; ++at)
    at->second->settings_ = &kept;
}

std::chrono::milliseconds accumulator::open_time(const topic_settings& settings,
                                                 steady_time::duration service_time) noexcept {
  return std::max(std::clamp(settings.delivery_timeout / open_fraction, open_min, open_max),
                  std::min(std::chrono::floor<std::chrono::milliseconds>(4 * service_time),
                           settings.delivery_timeout / slow_open_fraction));
}

std::atomic<steady_time::duration>& accumulator::slowness_of(std::int32_t node_id) {
  const std::lock_guard lock(mutex_);
  return slowness_.try_emplace(node_id, steady_time::duration()).first->second;
}

accumulator::queue& accumulator::queue_of(std::string_view topic, std::int32_t partition) {
  topic_partition key{std::string(topic), partition};
  const std::lock_guard lock(mutex_);
  auto& slot = queues_[key];
  if (!slot) {
    const auto own = topics_.find(topic);
    slot = std::make_unique<queue>(std::move(key), own == topics_.end() ? defaults_ : own->second);
  }
  return *slot;
}

batch_ptr accumulator::open_batch(queue& in, const message& first, const send_permit& permit, bool alone,
                                  append_result& result) {
  const std::size_t bytes_max = alone ? record_limit(permit) : limits_.batch;
  if (alone && exceeds_limit(first, permit)) {  // reported before the caller waits for memory
    result.status = append_status::too_large;
    return nullptr;
  }
  const std::size_t needed = buffer_pool::capacity_of(std::min(capacity_for(first), bytes_max));
  if (needed > buffers_max_) {
    result.status = append_status::too_large;
    result.wanted_bytes = needed;
    return nullptr;
  }
  if (in.open_) {
    in.last_size_ = in.open_->writer.size();
    in.last_count_ = in.open_->writer.record_count();
  }
  auto batch = std::make_shared<producer_batch>();
  batch->keeps_uncompressed = rules_.keeps_uncompressed;
  batch->partition = in.partition_;
  batch->opened_at = hooks_.clock();
  protocol::record_batch_settings settings;
  settings.bytes_max = bytes_max;
  settings.may_grow = [](void* context, std::size_t capacity) noexcept {
    auto& growing = *static_cast<producer_batch*>(context);
    return growing.charged_to->reserve(growing, capacity);
  };
  settings.context = batch.get();
  batch->charged_to = this;
  batch->place = &in.place_;
  // A partition that filled its last batch will probably fill the next. Growing to that size again would copy
  // everything twice.
  const std::size_t open = open_batches_.load(std::memory_order_relaxed);
  const bool is_crowded =
      buffered_bytes() > config_.buffer_memory / 4 || open >= crowded_batches || (!in.open_ && !in.closed_.empty());
  // A record_budget counts only the records, so unused room would come on top of the application's limit.
  const bool may_speculate = !rules_.has_notes || buffered_bytes() <= config_.buffer_memory / 2 ||
                             open * in.last_size_ <= config_.buffer_memory / 8;
  // The sizes of small batches vary widely, and growing them is cheap.
  const std::size_t like_last = in.last_size_ < first_capacity ? in.last_size_ / 2 : in.last_size_;
  const std::size_t expected = std::max(is_crowded ? crowded_capacity : first_capacity, may_speculate ? like_last : 0);
  const std::uint64_t when_full = std::uint64_t{needed} * static_cast<std::uint64_t>(rules_.batch_records_max);
  settings.capacity =
      buffer_pool::capacity_of(static_cast<std::size_t>(std::min<std::uint64_t>({expected, limits_.batch, when_full})));
  while (settings.capacity > buffers_max_) settings.capacity /= 2;
  settings.capacity = std::max(settings.capacity, needed);
  const std::size_t least = std::max(needed, std::min(settings.capacity, short_capacity));
  while (!reserve(*batch, settings.capacity)) {
    if (settings.capacity == least) {
      result.status = append_status::no_room;
      result.wanted_bytes = least;
      return nullptr;
    }
    settings.capacity = std::max(least, settings.capacity / 2);
  }
  batch->refused_capacity = 0;
  try {
    if (rules_.has_notes) batch->notes.reserve(static_cast<std::size_t>(alone ? 1 : in.last_count_));
    batch->writer = protocol::record_batch_writer(pool_, settings);
  } catch (const std::bad_alloc&) {
    uncharge(*batch);
    result.status = append_status::no_memory;
    return nullptr;
  }
  open_batches_.fetch_add(1, std::memory_order_relaxed);
  const std::lock_guard lock(mutex_);
  batch->id = next_batch_++;
  live_batches_.insert(batch->id);
  // A flush that covers this id must find the queue, even before this thread has announced it.
  if (in.announced_for_ == never) {
    in.announced_for_ = not_yet_woken;
    changed_.push_back(&in);
  }
  return batch;
}

bool accumulator::reserve(producer_batch& batch, std::size_t held) noexcept {
  if (held <= batch.charged_bytes) return true;  // for a buffer that could not be allocated
  const std::size_t more = held - batch.charged_bytes;
  std::size_t claimed = claims_.total();
  if (claimed > 0 && *batch.place != room_claims::last) {
    const std::lock_guard lock(mutex_);
    claimed = claims_.before(*batch.place);
  }
  std::size_t charged = charged_.load(std::memory_order_relaxed);
  do {
    if (!fits(more, charged, claimed)) {
      batch.refused_capacity = held;
      return false;
    }
  } while (!charged_.compare_exchange_weak(charged, charged + more, std::memory_order_relaxed));
  batch.charged_bytes = held;
  return true;
}

KAFKA_ALWAYS_INLINE inline accumulator::append_status accumulator::append_to_open(producer_batch& batch,
                                                                                  const message& record,
                                                                                  timestamp_ms now,
                                                                                  delivery_callback* done) try {
  const timestamp_ms timestamp = record.timestamp == -1 && rules_.fills_timestamps ? now : record.timestamp;
  // Nothing may fail once the record is in the batch.
  if (done && *done) batch.waiters.reserve(timestamp, batch.writer.record_count());
  if (rules_.has_notes) batch.reserve_note();
  if (config_.on_delivery) batch.opaques.push_back(record.opaque);
  const bool fits = record.value_pieces.empty()
                        ? batch.writer.append(timestamp, record.key, record.value, record.headers)
                        : batch.writer.append_gathered(timestamp, record.key, record.value_pieces, record.headers);
  if (!fits) return take_back(batch, append_status::too_large);
  if (done && *done) {
    batch.waiters.add(std::move(*done), timestamp, batch.writer.record_count() - 1);
  } else {
    batch.has_detached = true;
  }
  return append_status::appended;
} catch (const std::bad_alloc&) {
  return take_back(batch, append_status::no_memory);
}

void accumulator::close_open(queue& in, steady_time now) {
  if (!in.open_) return;
  note_records(*in.open_, now);
  in.backlog_.fetch_add(1, std::memory_order_relaxed);
  in.closed_.push_back(std::exchange(in.open_, nullptr));
  open_batches_.fetch_sub(1, std::memory_order_relaxed);
}

batch_ptr accumulator::close_early(queue& in, steady_time now) {
  batch_ptr out = in.open_;
  in.last_size_ = out->writer.size();
  in.last_count_ = out->writer.record_count();
  close_open(in, now);
  return out;
}

KAFKA_ALWAYS_INLINE inline accumulator::append_status accumulator::append_one(queue& to, const message& record,
                                                                              timestamp_ms now, delivery_callback* done,
                                                                              const send_permit& permit,
                                                                              std::vector<batch_ptr>& full,
                                                                              append_result& result) {
  if (record.timestamp < -1 && !rules_.allows_negative_timestamps) [[unlikely]]
    return append_status::impossible_time;
  if (to.open_ && to.open_->writer.size() < to.bytes_limit_) {
    if (const auto status = append_to_open(*to.open_, record, now, done); status != append_status::too_large)
      return status;
    const std::size_t refused = std::exchange(to.open_->refused_capacity, 0);
    if (refused > 0 && refused <= buffers_max_) {
      result.wanted_bytes = refused - to.open_->charged_bytes;
      return append_status::no_room;
    }
  }
  const bool alone = capacity_for(record) > limits_.batch;
  batch_ptr fresh = open_batch(to, record, permit, alone, result);
  if (!fresh) return result.status;
  const auto append_first = [&]() KAFKA_NEVER_INLINE_LAMBDA { return append_to_open(*fresh, record, now, done); };
  if (const auto status = append_first(); status != append_status::appended) {
    open_batches_.fetch_sub(1, std::memory_order_relaxed);
    forget(*fresh);
    uncharge(*fresh);
    return status;
  }
  if (to.open_) full.push_back(to.open_);
  close_open(to, fresh->opened_at);
  to.open_ = std::move(fresh);
  if (alone) {
    full.push_back(to.open_);
    close_open(to, to.open_->opened_at);
  }
  return append_status::appended;
}

accumulator::append_result accumulator::append(queue& to, std::span<const message> run, timestamp_ms now,
                                               delivery_callback* done, bool urgent, const send_permit& permit,
                                               sender_id sender) {
  std::vector<batch_ptr> full;  // allocates only when a batch is closed
  append_result result;
  steady_time due = never;
  try {
    const std::lock_guard lock(to.mutex_);
    if (!accepts(permit)) return rejected();
    const producer_batch* before = to.open_.get();
    to.place_ = permit.place;
    for (const message& record : run) {
      result.status = append_one(to, record, now, done, permit, full, result);
      if (result.status != append_status::appended) break;
      ++result.count;
      if (sender == no_sender) continue;
      ++to.appended_for_flush_;
      producer_batch& batch = to.open_ ? *to.open_ : to.closed_.back();
      if (batch.last_sender != sender) add_sender(batch, sender);
    }
    to.appended_ += result.count;
    if (permit.watch && result.count > 0) {
      producer_batch& batch = to.open_ ? *to.open_ : to.closed_.back();
      batch.watches.emplace_back(batch.writer.record_count() - 1, permit.watch);
    }
    if (to.open_.get() != before) due = needed_by(to);
    const bool is_hurried = urgent && result.count > 0 && to.open_ && !std::exchange(to.open_->urgent, true);
    if (is_hurried || !full.empty()) due = steady_time::min();
  } catch (const std::bad_alloc&) {
    seal_closed(to, full);  // or close would wait for them for ever
    announce(to);
    throw;
  }
  // Compression and CRC run outside the lock. The batches keep their places meanwhile.
  if (!full.empty()) seal_closed(to, full);
  if (due != never) announce(to, due);
  if (result.status == append_status::no_room) {
    refused_bytes_.store(result.wanted_bytes, std::memory_order_relaxed);
    bool hurry = false;
    {
      const std::lock_guard lock(mutex_);
      hurry = hurry_if_stuck();
    }
    if (hurry) hooks_.wake();
  }
  return result;
}

accumulator::append_result accumulator::append(queue& to, const message& record, const record_note& note,
                                               steady_time since, const send_permit& permit) {
  std::vector<batch_ptr> full;
  append_result result;
  steady_time due = never;
  try {
    const std::lock_guard lock(to.mutex_);
    if (!accepts(permit)) return rejected();
    const bool has_waited = since != never;
    if (has_waited && to.open_ && since >= to.open_->opened_at + to.settings_->linger + open_time(*to.settings_))
      full.push_back(close_early(to, since));
    result.status = append_one(to, record, record.timestamp, nullptr, permit, full, result);
    if (result.status == append_status::appended) {
      producer_batch& batch = to.open_ ? *to.open_ : to.closed_.back();
      batch.add_note(record, note);
      result.count = 1;
      ++to.appended_;
      const bool is_first = batch.writer.record_count() == 1;
      if (has_waited) {
        if (is_first) batch.opened_at = since;
        note_records(batch, since);
      }
      if (is_first) due = needed_by(to);
      if (to.open_ && batch.writer.record_count() >= rules_.batch_records_max)
        full.push_back(close_early(to, hooks_.clock()));
    }
  } catch (const std::bad_alloc&) {
    seal_closed(to, full);  // or close would wait for them for ever
    announce(to);
    throw;
  }
  if (!full.empty()) seal_closed(to, full);
  if (!full.empty()) due = steady_time::min();
  if (due != never) announce(to, due);
  return result;
}

steady_time accumulator::needed_by(const queue& in) const noexcept {
  if (!in.open_ || !hooks_.wake_by || in.settings_->linger.count() == 0) return steady_time::min();
  return in.open_->opened_at + in.settings_->linger;
}

void accumulator::announce(queue& changed, steady_time by) {
  {
    const std::lock_guard lock(mutex_);
    if (changed.announced_for_ <= by) return;
    if (std::exchange(changed.announced_for_, by) == never) changed_.push_back(&changed);
  }
  by == steady_time::min() ? hooks_.wake() : hooks_.wake_by(by);
}

void accumulator::hurry() {
  {
    const std::lock_guard lock(mutex_);
    if (hurried_before_.exchange(next_batch_, std::memory_order_relaxed) == next_batch_) return;
  }
  hooks_.wake();
}

void accumulator::suspend(queue& which, bool is_suspended) {
  which.is_suspended_.store(is_suspended, std::memory_order_relaxed);
  announce(which);
}

void accumulator::describe(queue& of, produce_status::partition& out) {
  const std::lock_guard lock(of.mutex_);
  out.appended = of.appended_;
  if (of.open_) out.queued += of.open_->amount();
  // Not amount(): another thread may be sealing them.
  for (const producer_batch* batch = of.closed_.front().get(); batch; batch = batch->next_closed.get())
    out.queued += {static_cast<std::uint64_t>(batch->records_seen), batch->content_bytes};
}

bool accumulator::hurry_if_stuck() {
  if (live_batches_.size() > open_batches_.load(std::memory_order_relaxed)) return false;  // closed ones free memory
  if (hurried_before_.load(std::memory_order_relaxed) >= next_batch_) return false;
  hurried_before_.store(next_batch_, std::memory_order_relaxed);
  for (const auto& [where, one] : queues_) mark_changed(*one);
  return true;
}

void accumulator::claim_room(std::uint64_t& place, std::size_t bytes) {
  const std::lock_guard lock(mutex_);
  const std::size_t before = claims_.total();
  place = claims_.claim(place, bytes);
  if (claims_.total() < before) room_.notify_all();
}

bool accumulator::drop_claim(std::uint64_t& place) {
  if (place == room_claims::last) return false;
  const std::lock_guard lock(mutex_);
  claims_.drop(std::exchange(place, room_claims::last));
  room_.notify_all();
  return true;
}

bool accumulator::wait_for_room(std::size_t bytes, steady_time until, const std::atomic<bool>* interrupted,
                                std::uint64_t place) {
  std::unique_lock lock(mutex_);
  waiting_for_room_.fetch_add(1, std::memory_order_relaxed);
  const auto is_over = [&] { return is_closed() || (interrupted && *interrupted); };
  const auto is_there = [&] { return is_over() || fits(bytes, buffered_bytes(), claims_.before(place)); };
  bool room = is_there();
  for (bool late = false; !room && !late; room = is_there()) {
    if (hurry_if_stuck()) {
      lock.unlock();
      hooks_.wake();
      lock.lock();
    } else {
      late = room_.wait_until(lock, until) == std::cv_status::timeout;
    }
  }
  waiting_for_room_.fetch_sub(1, std::memory_order_relaxed);
  return room && !is_over();
}

void accumulator::wake_waiters() {
  {
    const std::lock_guard lock(mutex_);
  }  // now no thread is between its check and its wait
  room_.notify_all();
}

void accumulator::pause() {
  accepted_.store(while_paused);
  for (queue* const one : all_queues()) const std::lock_guard lock(one->mutex_);
}

void accumulator::close() {
  {
    const std::lock_guard lock(mutex_);
    closed_.store(true, std::memory_order_release);
  }
  pause();
  room_.notify_all();
}

std::vector<accumulator::queue*> accumulator::take_changes() {
  const std::lock_guard lock(mutex_);
  for (queue* changed : changed_) changed->announced_for_ = never;
  return std::exchange(changed_, {});
}

accumulator::head accumulator::take_head(queue& from, std::uint64_t flush_before, steady_time now, lingering waits,
                                         steady_time::duration service_time) {
  head out;
  {
    const std::lock_guard lock(from.mutex_);
    if (!from.closed_.empty()) {
      if (const steady_time until = await_head(from, *from.closed_.front(), now); until > now) {
        out.sealing_until = until;
        return out;
      }
      out.ready = from.closed_.pop_front();
      out.ready->taken_after_purge = purges_;
      from.backlog_.fetch_sub(1, std::memory_order_relaxed);
      return out;
    }
    if (!from.open_) return out;
    note_records(*from.open_, now, hooks_.clock);
    const steady_time due = from.open_->opened_at + from.settings_->linger;
    flush_before = std::max(flush_before, hurried_before_.load(std::memory_order_relaxed));
    const bool is_awaited = from.open_->id < flush_before || from.open_->urgent;
    steady_time until = is_awaited || waits == lingering::none ? std::min(now, from.open_->opened_at) : due;
    if (waits == lingering::queued || (waits == lingering::blocked && !is_awaited))
      until += open_time(*from.settings_, service_time);
    if (until > now) {
      // At the end of its linger time, a queued batch takes its place among those that wait for the broker.
      const bool is_due = is_awaited || due <= now;
      out.waits_for_broker = waits == lingering::queued && is_due;
      out.linger_until = waits == lingering::queued && !is_due ? due : until;
      return out;
    }
    out.has_lingered = due <= now;
    const steady_time expiry = from.open_->last_record_at() + from.settings_->delivery_timeout;
    if (now < expiry && offer(from, *from.open_, true)) {
      out.offered = close_early(from, now);
      out.sealing_until = expiry;
      return out;
    }
    from.last_size_ = from.open_->writer.size();
    from.last_count_ = from.open_->writer.record_count();
    out.ready = std::exchange(from.open_, nullptr);
    out.ready->taken_after_purge = purges_;
    open_batches_.fetch_sub(1, std::memory_order_relaxed);
  }
  seal(*out.ready, from.settings_->compression, from.settings_->compression_level);
  return out;
}

steady_time accumulator::close_if_old(queue& of, steady_time now, steady_time::duration service_time) {
  batch_ptr old;
  {
    const std::lock_guard lock(of.mutex_);
    if (!of.open_) return never;
    note_records(*of.open_, now, hooks_.clock);
    // A blocking send promises to return after the delivery timeout, however long the linger time is.
    const auto linger = of.open_->urgent ? std::chrono::milliseconds(0) : of.settings_->linger;
    const steady_time due = of.open_->opened_at + linger + open_time(*of.settings_, service_time);
    if (now < due) return due;
    old = close_early(of, now);
  }
  seal_closed(of, {&old, 1});
  return never;
}

void accumulator::purge(kafka::purge what, const error& why) {
  const auto includes = [what](kafka::purge part) {
    return (static_cast<unsigned>(what) & static_cast<unsigned>(part)) != 0;
  };
  const std::lock_guard moving(purge_mutex_);
  std::vector<purged_batch> taken;
  for (queue* const from : includes(purge::queued) ? all_queues() : std::vector<queue*>()) {
    const std::lock_guard lock(from->mutex_);
    while (!from->closed_.empty()) taken.push_back({from, from->closed_.pop_front(), false, why});
    from->backlog_.store(0, std::memory_order_relaxed);
    if (!from->open_) continue;
    taken.push_back({from, std::exchange(from->open_, nullptr), true, why});
    open_batches_.fetch_sub(1, std::memory_order_relaxed);
  }
  for (purged_batch& one : taken) is_at_rest(one);
  // Counted only now, so that it applies to the batches that the strand took meanwhile.
  const std::lock_guard lock(mutex_);
  const std::uint64_t number = ++purges_;
  if (includes(purge::queued)) purged_.queued = number;
  if (includes(purge::in_flight)) purged_.in_flight = number;
  purged_.batches.insert(purged_.batches.end(), taken.begin(), taken.end());
  purged_.why = why;
  has_purge_ = true;
}

accumulator::purge_request accumulator::take_purge() {
  std::unique_lock lock(mutex_);
  std::vector<purged_batch>& all = purged_.batches;
  // The sealing thread wakes the strand when it is done.
  const auto end = std::ranges::find_if_not(all, is_at_rest);
  purge_request out{
      std::exchange(purged_.queued, 0), std::exchange(purged_.in_flight, 0), purged_.why, {all.begin(), end}};
  all.erase(all.begin(), end);
  has_purge_ = !all.empty();
  lock.unlock();
  for (const purged_batch& one : out.batches) {
    if (one.is_unsealed) seal(*one.batch, compression::none, {});
  }
  return out;
}

std::vector<accumulator::queue*> accumulator::all_queues() const {
  std::vector<queue*> out;
  const std::lock_guard lock(mutex_);
  out.reserve(queues_.size());
  for (const auto& [where, one] : queues_) out.push_back(one.get());
  return out;
}

std::uint64_t accumulator::sum_of(std::uint64_t queue::* counter) const {
  std::uint64_t out = 0;
  for (queue* const one : all_queues()) {
    const std::lock_guard lock(one->mutex_);
    out += one->*counter;
  }
  return out;
}

void accumulator::forget(const producer_batch& batch) {
  const std::lock_guard lock(mutex_);
  const auto found = live_batches_.find(batch.id);
  if (found != live_batches_.end()) live_batches_.erase(found);
}

void accumulator::limit(queue& of, std::size_t bytes) {
  const std::lock_guard lock(of.mutex_);
  of.bytes_limit_ = std::min(of.bytes_limit_, std::max(bytes, first_capacity));
}

void accumulator::uncharge(producer_batch& batch) {
  {
    const std::lock_guard lock(mutex_);  // so that no thread is between its check for room and its wait
    charged_.fetch_sub(std::exchange(batch.charged_bytes, 0), std::memory_order_relaxed);
  }
  if (waiting_for_room_.load(std::memory_order_relaxed) > 0) room_.notify_all();
}

void accumulator::release(producer_batch& batch) {
  uncharge(batch);
  if (hooks_.room) hooks_.room();
}

void accumulator::adopt(producer_batch& batch) {
  batch.charged_bytes = batch.sealed_bytes.size();
  charged_.fetch_add(batch.charged_bytes, std::memory_order_relaxed);
  const std::lock_guard lock(mutex_);
  live_batches_.insert(batch.id);
}

std::uint64_t accumulator::next_batch_id() const {
  const std::lock_guard lock(mutex_);
  return next_batch_;
}

std::uint64_t accumulator::oldest_batch_id() const {
  const std::lock_guard lock(mutex_);
  return live_batches_.empty() ? next_batch_ : *live_batches_.begin();
}

}  // namespace kafka::client
