// SPDX-License-Identifier: Apache-2.0
// Whether the application has polled a queue again since it got messages from it.
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <forward_list>
#include <memory>
#include <thread>

namespace kafka::rdkafka {

/// Numbers the polls for messages of one queue. on_poll() and on_delivery() need that queue's lock.
class poll_history : public std::enable_shared_from_this<poll_history> {
 public:
  /// A thread that has got messages from the queue.
  struct poller {
    explicit poller(std::thread::id id) noexcept : thread(id) {}

    const std::thread::id thread;
    std::atomic<std::uint64_t> last_poll{0};
    /// Its last poll has returned messages.
    bool is_awaited = false;
  };
  /// The moment at which a poll takes messages. Valid as long as its history.
  struct delivery {
    /// Whether any thread has begun a poll since.
    [[nodiscard]] bool is_followed() const noexcept { return in->polls_.load(std::memory_order_relaxed) > poll; }
    /// Whether the thread that got the messages has.
    [[nodiscard]] bool is_followed_by_its_thread() const noexcept {
      return to->last_poll.load(std::memory_order_relaxed) > poll;
    }
    /// Whether two polls have ever overlapped, which one loop cannot cause even if it moves between threads.
    [[nodiscard]] bool has_rivals() const noexcept { return in->has_overlapped_.load(std::memory_order_relaxed); }
    friend bool operator==(const delivery&, const delivery&) = default;

    const poll_history* in = nullptr;
    const poller* to = nullptr;
    std::uint64_t poll = 0;
  };

  /// False if on_poll() would change nothing that matters.
  [[nodiscard]] bool awaits_poll() const noexcept { return awaited_.load(std::memory_order_relaxed) > 0; }

  /// The calling thread begins a poll. `overlaps`: another thread is in one.
  void on_poll(bool overlaps) noexcept {
    if (overlaps) has_overlapped_.store(true, std::memory_order_relaxed);
    const std::uint64_t number = polls_.load(std::memory_order_relaxed) + 1;
    polls_.store(number, std::memory_order_relaxed);
    const auto own = std::ranges::find(pollers_, std::this_thread::get_id(), &poller::thread);
    if (own == pollers_.end()) return;
    own->last_poll.store(number, std::memory_order_relaxed);
    set_awaited(*own, false);
  }
  /// The calling thread takes messages.
  [[nodiscard]] delivery on_delivery() {
    const std::thread::id thread = std::this_thread::get_id();
    const auto found = std::ranges::find(pollers_, thread, &poller::thread);
    poller& own = found != pollers_.end() ? *found : pollers_.emplace_front(thread);
    set_awaited(own, true);
    return {this, &own, polls_.load(std::memory_order_relaxed)};
  }

 private:
  void set_awaited(poller& one, bool is_awaited) noexcept {
    if (one.is_awaited == is_awaited) return;
    one.is_awaited = is_awaited;
    const std::size_t before = awaited_.load(std::memory_order_relaxed);
    awaited_.store(is_awaited ? before + 1 : before - 1, std::memory_order_relaxed);
  }

  std::atomic<std::uint64_t> polls_{0};
  std::atomic<std::size_t> awaited_{0};
  std::atomic<bool> has_overlapped_{false};
  std::forward_list<poller> pollers_;
};

}  // namespace kafka::rdkafka
