// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/base/queue.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <thread>
#include <utility>

#include "base/deadline.hpp"
#include "rdkafka/base/deferred_calls.hpp"
#include "rdkafka/system/cancellation.hpp"
#include "rdkafka/system/descriptors.hpp"
#include "rdkafka/system/scheduling.hpp"

namespace kafka::rdkafka {

namespace {

/// A pause of the application that ends a drain. It outlasts a thread's preemption. Once a call has been refused a
/// refill, the short pause only has to tell the next tick of a timer from the next call of a loop.
constexpr std::chrono::milliseconds drain_pause{100};
constexpr std::chrono::milliseconds refused_drain_pause{10};
/// The same if the thread has slept, as it does between the ticks of a fast timer. It outlasts a wait for a lock.
constexpr std::chrono::microseconds sleeping_drain_pause{500};

}  // namespace

steady_time until(int timeout_ms) noexcept {
  if (timeout_ms < 0) return never;
  if (timeout_ms == 0) return {};
  return deadline_after(std::chrono::steady_clock::now(), std::chrono::milliseconds(timeout_ms));
}

/// The callback of rd_kafka_queue_cb_event_enable().
class queue::listener {
 public:
  listener(callback call, rd_kafka_t* client, void* opaque) noexcept : call_(call), client_(client), opaque_(opaque) {}

  /// If another thread is in the callback, that one calls it again.
  void notify() {
    std::unique_lock lock(mutex_);
    is_due_ = true;
    if (caller_ != std::thread::id()) return;
    caller_ = std::this_thread::get_id();
    while (std::exchange(is_due_, false) && !is_off_) {
      lock.unlock();
      call_(client_, opaque_);
      lock.lock();
    }
    caller_ = {};
    returned_.notify_all();
  }
  /// Waits for a call on another thread: the application may free `opaque` next.
  void switch_off() {
    std::unique_lock lock(mutex_);
    is_off_ = true;
    returned_.wait(lock, [this] { return caller_ == std::thread::id() || caller_ == std::this_thread::get_id(); });
  }

 private:
  const callback call_;
  rd_kafka_t* const client_;
  void* const opaque_;
  std::mutex mutex_;
  std::condition_variable returned_;
  std::thread::id caller_;
  bool is_due_ = false;
  bool is_off_ = false;
};

queue::target::target(queue& first) : at(&first), lock(first.mutex_) {
  follow();
}

void queue::target::follow() {
  while (at->forward_) {
    queue_ptr next = at->forward_;
    lock.unlock();
    kept = std::move(next);
    at = kept.get();
    lock = std::unique_lock(at->mutex_);
  }
}

void queue::insert(const iterator& place, op_ptr what) {
  weight_ += what->weight();
  what->has_messages() ? messages_ += what->message_count() : ++others_;
  overtaking_ = std::min(overtaking_, static_cast<std::size_t>(place - ops_.begin()));
  ops_.insert(place, std::move(what));
  may_have_some_.store(true, std::memory_order_release);
}

queue::iterator queue::first_keeping_place() {
  while (overtaking_ < ops_.size() && !ops_[overtaking_]->keeps_its_place()) ++overtaking_;
  return ops_.begin() + static_cast<std::ptrdiff_t>(overtaking_);
}

op_ptr queue::remove(const iterator& which) {
  op_ptr out = std::move(*which);
  if (std::cmp_less(which - ops_.begin(), overtaking_)) --overtaking_;
  ops_.erase(which);
  weight_ -= out->weight();
  if (refill_) drain_.add(out->weight());
  out->has_messages() ? messages_ -= out->message_count() : --others_;
  if (ops_.empty() && !interrupted_ && !refill_) may_have_some_.store(false, std::memory_order_release);
  check_room();
  return out;
}

void queue::report_room() {
  room_.weight = room_.messages = 0;
  for (const room_callback& call : room_.callbacks) (*call)();
  room_.callbacks.clear();
}

void queue::drain::add(std::size_t taken) {
  const steady_time now = std::chrono::steady_clock::now();
  if (const auto pause = now - active_at; pause >= sleeping_drain_pause) {
    const std::int64_t sleeps_now = sleeps_of_thread();
    if (sleeps_now != sleeps || pause >= (was_refused ? refused_drain_pause : drain_pause)) *this = {};
    sleeps = sleeps_now;
  }
  active_at = now;
  weight += taken;
}

bool queue::refill(std::size_t max, std::unique_lock<std::mutex>& lock) {
  drain_.add(0);
  if (!may_refill()) {
    drain_.was_refused = true;
    return false;
  }
  // Take it out first, because fill_level() may announce a new backlog while the lock is released.
  refill_callback call = std::exchange(refill_, nullptr);
  wanted_by_refills_ += max;
  lock.unlock();
  const bool may_have_more = (*call)(*this);
  lock.lock();
  wanted_by_refills_ -= max;
  // Decompressing is no pause, and neither is waiting for the threads that do it.
  drain_.active_at = std::chrono::steady_clock::now();
  drain_.sleeps = sleeps_of_thread();
  if (may_have_more) refill_ = std::move(call);
  may_have_some_.store(refill_ || forward_ || interrupted_ || !ops_.empty(), std::memory_order_release);
  return true;
}

void queue::deferred_wakeup::add(queue& filled) {
  if (pending_.get() == &filled) return;
  wake();
  pending_ = filled.shared_from_this();
}

void queue::deferred_wakeup::wake() noexcept {
  if (pending_) pending_->filled_.notify_all();
}

void queue::push(op_ptr what, deferred_wakeup* later) {
  target at(*this);
  if (at->is_closed_) return;
  std::deque<op_ptr>& all = at->ops_;
  const bool was_empty = all.empty();
  auto place = all.end();
  if (!what->keeps_its_place() && !was_empty && all.back()->keeps_its_place()) place = at->first_keeping_place();
  at->insert(place, std::move(what));
  // Under the lock, so that nothing is written once the application has switched that off and closed its descriptor.
  if (was_empty && at->write_signal_) at->write_signal_();
  const std::shared_ptr<listener> call = was_empty ? at->listener_ : nullptr;
  const bool wakes = at->waiting_ > 1 || (at->waiting_ == 1 && (at->messages_ >= at->wanted_ || at->others_ > 0));
  at.lock.unlock();
  if (wakes && later) later->add(*at.at);
  if (wakes && !later) at->filled_.notify_all();
  if (call) outside_locks([call] { call->notify(); });
}

void queue::put_back(op_ptr what) {
  const target at(*this);
  if (!at->is_closed_) at->insert(at->ops_.begin(), std::move(what));
}

op_ptr queue::take_other() {
  while (others_ > 0) {
    op_ptr out = remove(std::ranges::find_if(ops_, [](const op_ptr& one) { return !one->has_messages(); }));
    if (!out->is_outdated() && out->claim()) return out;
  }
  return nullptr;
}

std::size_t queue::take_messages(rd_kafka_message_t** to, std::size_t max) {
  const poll_history::delivery now = history_->on_delivery();
  std::size_t count = 0;
  do {
    rd_kafka_op_s& first = *ops_.front();
    const std::size_t taken = first.take_messages(to + count, max - count, now);
    count += taken;
    messages_ -= taken;
    if (count < max || first.message_count() == 0) (void)remove(ops_.begin());
  } while (count < max && !ops_.empty() && ops_.front()->has_messages());
  check_room();
  return count;
}

std::size_t queue::take_now(rd_kafka_message_t** to, std::size_t max, bool takes_fewer, op_ptr& other) {
  while (!ops_.empty()) {
    const bool begins_with_messages = others_ == 0 || ops_.front()->has_messages();
    if (begins_with_messages && max > 0 && (messages_ >= max || takes_fewer)) {
      if (const std::size_t count = take_messages(to, max); count > 0) return count;
    } else if (ops_.front()->is_outdated()) {
      (void)remove(ops_.begin());
    } else if (begins_with_messages && max == 0 && to && ops_.front()->error_code() != RD_KAFKA_RESP_ERR_NO_ERROR) {
      return take_messages(to, 1);
    } else if ((other = take_other()) || begins_with_messages) {
      break;
    }
  }
  return 0;
}

std::size_t queue::take(rd_kafka_message_t** to, std::size_t max, call_timeout& wait, op_ptr& other) {
  was_polled_.store(true, std::memory_order_relaxed);
  if (wait.is_none() && !may_have_some_.load(std::memory_order_acquire) && !history_->awaits_poll()) return 0;
  target at(*this);
  if (max > 0) at->history_->on_poll(at->wanted_ + at->wanted_by_refills_ > 0);
  for (bool is_late = false;; at.follow()) {
    if (wait.is_none() && (max == 0 || !at->refill_)) is_late = true;
    at->was_polled_.store(true, std::memory_order_relaxed);
    const bool ends_early = at->interrupted_ && at->messages_ < max;
    const std::size_t count = at->take_now(to, max, is_late || ends_early, other);
    if (other || (count > 0 && !ends_early)) return count;
    if (max > 0 && count == 0 && is_late && at->drain_.was_refused) at->drain_ = {};  // the application sees its end
    if (std::exchange(at->interrupted_, false) || is_late || at->is_closed_) return count;
    if (wait.is_none()) {
      is_late = !at->refill(max, at.lock);
      continue;
    }
    if (++at->waiting_ == 1) at->waiting_since_ = std::chrono::steady_clock::now();
    at->wanted_ += max;
    if (max > 0) at->report_room();
    if (wait.end() == never) {
      at->filled_.wait(at.lock);
    } else {
      is_late = at->filled_.wait_until(at.lock, wait.end()) == std::cv_status::timeout;
    }
    at->wanted_ -= max;
    if (--at->waiting_ == 0) at->waited_ += std::chrono::steady_clock::now() - at->waiting_since_;
  }
}

op_ptr queue::pop_event(call_timeout wait) {
  op_ptr out;
  (void)take(nullptr, 0, wait, out);
  return out;
}

void queue::interrupt() {
  const target at(*this);
  at->interrupted_ = true;
  at->may_have_some_.store(true, std::memory_order_release);  // so that the next poll sees it
  at->filled_.notify_all();
}

void queue::forward(const std::shared_ptr<queue>& to) {
  const deferred_cancellation whole;  // a destructor calls the application
  deferred_calls signals;

  struct links : std::mutex {};  // of all queues: only its owner changes one, or holds two locks
  const std::lock_guard alone(per_process<links>());
  for (const queue* each = to.get(); each; each = each->forward_.get()) {
    if (each == this) return;
  }
  target(*this)->report_room();
  const std::lock_guard lock(mutex_);
  forward_ = to;
  while (to && !ops_.empty()) to->push(remove(ops_.begin()));
  may_have_some_.store(to || !ops_.empty(), std::memory_order_release);
  filled_.notify_all();  // whoever waits here waits there from now on
}

std::size_t queue::size() {
  const target at(*this);
  return at->messages_ + at->others_;
}

void queue::drop_outdated() {
  const target at(*this);
  for (std::size_t index = at->ops_.size(); index-- > 0;) {
    if (at->ops_[index]->is_outdated()) (void)at->remove(at->ops_.begin() + static_cast<std::ptrdiff_t>(index));
  }
}

void queue::close() {
  forward(nullptr);
  set_signal(nullptr, nullptr);
  std::deque<op_ptr> dropped;
  const std::lock_guard lock(mutex_);
  dropped.swap(ops_);
  weight_ = messages_ = others_ = overtaking_ = 0;
  is_closed_ = true;
  filled_.notify_all();
}

queue::fill queue::fill_level(std::size_t weight_max, std::size_t messages_max, const room_callback& on_room,
                              const refill_callback& refills, std::size_t drain_max) {
  const target at(*this);
  at->drain_max_ = drain_max;
  if (at->messages_ < at->wanted_ + (at->may_refill() ? at->wanted_by_refills_ : 0)) return {};
  const bool is_full = at->weight_ >= weight_max || at->is_closed_;
  const bool has_enough = at->messages_ >= messages_max;
  // With a signal, an event loop drains the queue and is called again for the rest. Refills would hold up that loop.
  if (is_full && !at->listener_ && !at->write_signal_) at->refill_ = refills;
  auto& room = at->room_;
  if (is_full) room.weight = std::max(room.weight, weight_max / 2 + 1);
  if (has_enough) room.messages = std::max(room.messages, messages_max);
  if ((is_full || has_enough) && std::ranges::find(room.callbacks, on_room) == room.callbacks.end())
    room.callbacks.push_back(on_room);
  return {is_full, at->messages_};
}

steady_time queue::last_polled(steady_time now) {
  const target at(*this);
  const bool is_polled = at->waiting_ > 0 || at->polls_in_callbacks_ > 0;
  if (at->was_polled_.exchange(false) || is_polled) at->polled_at_ = std::max(at->polled_at_, now);
  return at->polled_at_;
}

steady_time::duration queue::take_waiting_time(steady_time now) {
  const target at(*this);
  if (at->waiting_ > 0 && now > at->waiting_since_) at->waited_ += now - std::exchange(at->waiting_since_, now);
  return std::exchange(at->waited_, {});
}

queue::in_poll::in_poll(queue& of, int timeout_ms) {
  if (timeout_ms == 0) return;
  at_ = target(of)->shared_from_this();
  ++at_->polls_in_callbacks_;
}

queue::in_poll::~in_poll() {
  if (!at_) return;
  at_->was_polled_ = true;
  --at_->polls_in_callbacks_;
}

void queue::set_signal(std::function<void()> write, std::shared_ptr<listener> call) {
  {
    const std::lock_guard lock(mutex_);
    write_signal_ = std::move(write);
    listener_.swap(call);
  }
  if (call) call->switch_off();
}

void queue::signal_with(int descriptor, std::string payload) {
  if (descriptor < 0) return set_signal(nullptr, nullptr);
  // A full pipe has enough in it to wake its reader.
  const auto write_payload = [descriptor, payload = std::move(payload)] { try_write(descriptor, payload); };
  set_signal(write_payload, nullptr);
}

void queue::signal_with(callback call, void* opaque) {
  set_signal(nullptr, call ? std::make_shared<listener>(call, client_, opaque) : nullptr);
}

}  // namespace kafka::rdkafka
