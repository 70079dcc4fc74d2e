// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/base/queue.hpp"

#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

#include "base/deadline.hpp"

namespace kafka::rdkafka {

steady_time until(int timeout_ms) noexcept {
  if (timeout_ms < 0) return never;
  if (timeout_ms == 0) return {};
  return deadline_after(std::chrono::steady_clock::now(), std::chrono::milliseconds(timeout_ms));
}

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

void queue::insert(op_ptr what) {
  const auto keeps_place = [](const op_ptr& one) { return one->keeps_its_place(); };
  const bool overtakes = !keeps_place(what) && !ops_.empty() && keeps_place(ops_.back());
  const auto place = overtakes ? std::ranges::find_if(ops_, keeps_place) : ops_.end();
  weight_ += what->weight();
  ops_.insert(place, std::move(what));
  may_have_some_.store(true, std::memory_order_release);
  // Under the lock, so that nothing is signalled once the application has switched that off and closed its descriptor.
  if (ops_.size() == 1 && signal_) signal_();
}

op_ptr queue::remove(const std::deque<op_ptr>::iterator& which) {
  op_ptr out = std::move(*which);
  ops_.erase(which);
  weight_ -= out->weight();
  if (ops_.empty()) may_have_some_.store(false, std::memory_order_release);
  if (on_room_ && weight_ <= room_below_) std::exchange(on_room_, nullptr)();
  return out;
}

void queue::push(op_ptr what) {
  target at(*this);
  if (at->is_closed_) return;
  at->insert(std::move(what));
  const bool has_waiter = at->waiting_ > 0;
  at.lock.unlock();
  if (has_waiter) at->filled_.notify_all();
}

void queue::put_back(op_ptr what) {
  const target at(*this);
  if (at->is_closed_) return;
  at->ops_.push_front(std::move(what));
  at->may_have_some_.store(true, std::memory_order_release);
}

std::size_t queue::take_now(rd_kafka_message_t** to, std::size_t max, op_ptr& other) {
  std::size_t count = 0;
  while (!ops_.empty() && !other) {
    rd_kafka_op_s& first = *ops_.front();
    if (first.is_outdated()) {
      (void)remove(ops_.begin());
    } else if (!first.has_messages()) {
      if (count > 0) break;
      other = remove(ops_.begin());
    } else if (max == 0 && to && first.error_code() != RD_KAFKA_RESP_ERR_NO_ERROR) {
      *to = remove(ops_.begin())->next_message();
      return 1;
    } else if (max == 0) {
      const auto behind = std::ranges::find_if(ops_, [](const op_ptr& one) { return !one->has_messages(); });
      if (behind == ops_.end()) break;
      other = remove(behind);
    } else {
      while (count < max && (to[count] = first.next_message())) ++count;
      if (first.message_count() == 0) (void)remove(ops_.begin());
      if (count == max) break;
    }
  }
  return count;
}

std::size_t queue::take(rd_kafka_message_t** to, std::size_t max, patience& wait, op_ptr& other) {
  was_polled_.store(true, std::memory_order_relaxed);
  if (wait.is_none() && !may_have_some_.load(std::memory_order_acquire)) return 0;
  target at(*this);
  for (bool is_late = wait.is_none();; at.follow()) {
    at->was_polled_.store(true, std::memory_order_relaxed);
    const std::size_t count = at->take_now(to, max, other);
    if (count > 0 || other || std::exchange(at->interrupted_, false) || is_late || at->is_closed_) return count;
    ++at->waiting_;
    if (wait.end() == never) {
      at->filled_.wait(at.lock);
    } else {
      is_late = at->filled_.wait_until(at.lock, wait.end()) == std::cv_status::timeout;
    }
    --at->waiting_;
  }
}

op_ptr queue::pop_event(patience wait) {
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
  struct links : std::mutex {};  // of all queues: only its owner changes one, or holds two locks
  const std::lock_guard alone(per_process<links>());
  for (const queue* each = to.get(); each; each = each->forward_.get()) {
    if (each == this) return;
  }
  if (const target before(*this); before->on_room_) std::exchange(before->on_room_, nullptr)();
  const std::lock_guard lock(mutex_);
  forward_ = to;
  while (to && !ops_.empty()) to->push(remove(ops_.begin()));
  may_have_some_.store(to || !ops_.empty(), std::memory_order_release);
  filled_.notify_all();  // whoever waits here waits there from now on
}

std::size_t queue::size() {
  const target at(*this);
  std::size_t out = 0;
  for (const op_ptr& one : at->ops_) out += one->has_messages() ? one->message_count() : 1;
  return out;
}

void queue::drop_outdated() {
  const target at(*this);
  for (std::size_t index = at->ops_.size(); index-- > 0;) {
    if (at->ops_[index]->is_outdated()) (void)at->remove(at->ops_.begin() + static_cast<std::ptrdiff_t>(index));
  }
}

void queue::close() {
  forward(nullptr);
  std::deque<op_ptr> dropped;
  const std::lock_guard lock(mutex_);
  dropped.swap(ops_);
  is_closed_ = true;
  filled_.notify_all();
}

bool queue::is_full(std::size_t weight_max, const std::function<void()>& on_room) {
  const target at(*this);
  if (at->weight_ < weight_max && !at->is_closed_) return false;
  at->on_room_ = on_room;
  at->room_below_ = weight_max / 2;
  return true;
}

bool queue::was_polled() {
  const target at(*this);
  return at->was_polled_.exchange(false, std::memory_order_relaxed) || at->waiting_ > 0;
}

void queue::signal_with(int descriptor, std::string payload) {
  const std::lock_guard lock(mutex_);
  signal_ = nullptr;
  if (descriptor < 0) return;
  // A full pipe has enough in it to wake its reader.
  signal_ = [descriptor, payload = std::move(payload)] {
    [[maybe_unused]] const auto written = write(descriptor, payload.data(), payload.size());
  };
}

void queue::signal_with(callback call, void* opaque) {
  const std::lock_guard lock(mutex_);
  signal_ = nullptr;
  if (call) signal_ = [call, opaque, client = client_] { call(client, opaque); };
}

}  // namespace kafka::rdkafka
