// SPDX-License-Identifier: Apache-2.0
// Queues of what the application has to hear of. Any thread may use them.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include <librdkafka/rdkafka.h>

#include "base/process.hpp"
#include "base/time.hpp"
#include "rdkafka/base/poll_history.hpp"

/// Something for the application: a callback to call, messages, or an event that it takes. The functions for events
/// each serve some kinds; the others answer that there is nothing.
struct rd_kafka_op_s {
  rd_kafka_op_s() = default;
  rd_kafka_op_s(const rd_kafka_op_s&) = delete;
  rd_kafka_op_s& operator=(const rd_kafka_op_s&) = delete;
  virtual ~rd_kafka_op_s() = default;

  [[nodiscard]] virtual rd_kafka_event_type_t type() const noexcept = 0;
  /// Calls the application's callback.
  virtual void serve() {}
  /// A callback has ended the call before everything was served.
  [[nodiscard]] virtual bool has_rest() const noexcept { return false; }
  /// Whether polls for messages return something of it.
  [[nodiscard]] virtual bool has_messages() const noexcept { return false; }
  /// Whether it waits behind the messages that came before it. Other elements overtake them.
  [[nodiscard]] virtual bool keeps_its_place() const noexcept { return has_messages(); }
  /// Whether the application must not get it any more.
  [[nodiscard]] virtual bool is_outdated() const noexcept { return false; }
  /// Called under the lock of its queue when it is taken. False: it has just become outdated.
  [[nodiscard]] virtual bool claim() noexcept { return true; }
  /// The bytes of fetched records that it keeps; never changes.
  [[nodiscard]] virtual std::size_t weight() const noexcept { return 0; }
  /// The message of an event that consists of one consumed message; otherwise null.
  [[nodiscard]] virtual const rd_kafka_message_t* only_message() const noexcept { return nullptr; }
  /// The next message, which the caller owns. Null: there is none any more.
  [[nodiscard]] virtual rd_kafka_message_t* next_message() { return nullptr; }
  /// Up to `max` messages for a poll, which returns them all. Called under the lock of its queue.
  [[nodiscard]] virtual std::size_t take_messages(rd_kafka_message_t** /*to*/, std::size_t /*max*/,
                                                  const kafka::rdkafka::poll_history::delivery& /*now*/) {
    return 0;
  }
  /// How many messages are left.
  [[nodiscard]] virtual std::size_t message_count() const noexcept { return 0; }

  // What single kinds of events have.
  [[nodiscard]] virtual rd_kafka_resp_err_t error_code() const noexcept { return RD_KAFKA_RESP_ERR_NO_ERROR; }
  [[nodiscard]] virtual bool is_fatal() const noexcept { return false; }
  [[nodiscard]] virtual const char* text() const noexcept { return nullptr; }
  [[nodiscard]] virtual void* opaque() const noexcept { return nullptr; }
  [[nodiscard]] virtual rd_kafka_topic_partition_list_t* partitions() const noexcept { return nullptr; }
};

namespace kafka::rdkafka {

using op_ptr = std::unique_ptr<rd_kafka_op_s>;

/// When `timeout_ms` from now is over; negative: never.
[[nodiscard]] steady_time until(int timeout_ms) noexcept;

/// The timeout of one call. Reads the clock only if the call has to wait.
class call_timeout {
 public:
  explicit call_timeout(int timeout_ms) noexcept : timeout_ms_(timeout_ms) {}
  [[nodiscard]] bool is_none() const noexcept { return timeout_ms_ == 0; }
  [[nodiscard]] steady_time end() noexcept { return end_ == steady_time{} ? end_ = until(timeout_ms_) : end_; }

 private:
  int timeout_ms_;
  steady_time end_{};
};

/// A forwarded queue stands for the one in which its elements end up, in all functions but forward(), signal_with() and
/// close().
class queue : public std::enable_shared_from_this<queue> {
 public:
  explicit queue(rd_kafka_t* client) : client_(client) {}

  /// Merges the wakeups of consecutive pushes to one queue. Otherwise a reader may take the first element and fall
  /// asleep again before the next arrives. Readers are woken by the destructor, or when another queue needs a wakeup.
  class deferred_wakeup {
   public:
    deferred_wakeup() = default;
    deferred_wakeup(const deferred_wakeup&) = delete;
    deferred_wakeup& operator=(const deferred_wakeup&) = delete;
    ~deferred_wakeup() { wake(); }

   private:
    friend class queue;
    void add(queue& filled);
    void wake() noexcept;

    std::shared_ptr<queue> pending_;
  };

  /// With `later`, waking the waiting threads is left to that object. The signals of signal_with() do not wait for it.
  void push(op_ptr what, deferred_wakeup* later = nullptr);
  /// What was taken, but not served to its end, comes first again.
  void put_back(op_ptr what);
  /// Waits until `max` messages are there, and takes them all at once; fewer when the time is over, or after
  /// interrupt(). Returns no message if `other` gets an element that is none.
  /// With a timeout of 0, it first refills a queue that was full; see fill_level().
  /// With `max` 0, messages stay where they are; only an error about no partition is taken, if there is a `to`.
  [[nodiscard]] std::size_t take(rd_kafka_message_t** to, std::size_t max, call_timeout& wait, op_ptr& other);
  /// The oldest element that is no message; null: none came.
  [[nodiscard]] op_ptr pop_event(call_timeout wait);

  /// Whoever waits returns, or else the next call that finds nothing.
  void interrupt();
  /// Elements go to `to` from now on, those that are here, too; null: they stay here. Does nothing if they would go in
  /// a circle.
  void forward(const std::shared_ptr<queue>& to);
  [[nodiscard]] const queue* destination() { return target(*this).at; }
  [[nodiscard]] std::size_t size();
  void drop_outdated();
  /// Drops what is here, and what comes later. Nothing is signalled afterwards.
  void close();

  /// Called on any thread, under the lock of a queue.
  using room_callback = std::shared_ptr<const std::function<void()>>;
  /// Moves some fetched messages into this queue, on the calling thread and without the queue's lock. Returns false if
  /// there are no more. Must not throw.
  using refill_callback = std::shared_ptr<const std::function<bool(queue&)>>;
  struct fill {
    bool is_full = false;
    std::size_t messages = 0;
  };
  /// Whether records of `weight_max` bytes wait, and how many messages. While a call waits for more messages than there
  /// are, the queue counts as empty. If a limit is reached, `on_room` is called once when that may have changed.
  /// A full queue may leave a backlog of fetched messages in the consumer. Calls with a timeout of 0 then use `refills`
  /// when they need more messages, until it returns false, or until the queued bytes and those that were taken since
  /// the application last paused reach `drain_max`.
  [[nodiscard]] fill fill_level(std::size_t weight_max, std::size_t messages_max, const room_callback& on_room,
                                const refill_callback& refills, std::size_t drain_max);

  /// When a poll of the application was last noticed. It is noticed by the first of these calls after it, at `now`.
  [[nodiscard]] steady_time last_polled(steady_time now);
  /// For how long calls have waited here since the previous call of this function.
  [[nodiscard]] steady_time::duration take_waiting_time(steady_time now);
  /// The time that callbacks take inside a poll that may wait counts as polling.
  class in_poll {
   public:
    in_poll(queue& of, int timeout_ms);
    in_poll(const in_poll&) = delete;
    in_poll& operator=(const in_poll&) = delete;
    ~in_poll();

   private:
    std::shared_ptr<queue> at_;
  };

  using callback = void (*)(rd_kafka_t*, void*);
  /// What happens when an element comes into the empty queue. The callback is called without a lock, and by one
  /// thread at a time. When these return, the former one is not running any more.
  void signal_with(int descriptor, std::string payload);
  void signal_with(callback call, void* opaque);

 private:
  /// The queue in which elements end up, locked.
  struct target {
    explicit target(queue& first);
    void follow();
    queue* operator->() const noexcept { return at; }

    std::shared_ptr<queue> kept;
    queue* at;
    std::unique_lock<std::mutex> lock;
  };
  /// What the application has taken from a backlog without a pause. It may keep all of that until a call gets nothing.
  struct drain {
    /// Begins a new drain after a pause.
    void add(std::size_t taken);

    std::size_t weight = 0;
    steady_time active_at{};
    /// sleeps_of_thread() after the last pause or refill.
    std::int64_t sleeps = 0;
    bool was_refused = false;
  };
  class listener;
  using iterator = std::deque<op_ptr>::iterator;

  void set_signal(std::function<void()> write, std::shared_ptr<listener> call);
  // With the lock.
  void insert(const iterator& place, op_ptr what);
  [[nodiscard]] iterator first_keeping_place();
  [[nodiscard]] op_ptr remove(const iterator& which);
  /// The first element that is no message; null: there is none.
  [[nodiscard]] op_ptr take_other();
  [[nodiscard]] std::size_t take_messages(rd_kafka_message_t** to, std::size_t max);
  [[nodiscard]] std::size_t take_now(rd_kafka_message_t** to, std::size_t max, bool takes_fewer, op_ptr& other);
  void check_room() {
    if (weight_ < room_.weight || messages_ < room_.messages) report_room();
  }
  void report_room();
  [[nodiscard]] bool may_refill() const noexcept { return drain_.weight + weight_ < drain_max_; }
  /// For a call that wants `max` messages. Releases the lock meanwhile. False: the drain has reached its limit.
  [[nodiscard]] bool refill(std::size_t max, std::unique_lock<std::mutex>& lock);

  rd_kafka_t* const client_;
  const std::shared_ptr<poll_history> history_ = std::make_shared<poll_history>();
  /// False if a poll that does not wait needs no lock.
  std::atomic<bool> may_have_some_{false};
  std::atomic<bool> was_polled_{false};
  std::atomic<int> polls_in_callbacks_{0};
  std::mutex mutex_;
  std::condition_variable filled_;
  std::deque<op_ptr> ops_;
  /// Sums over ops_.
  std::size_t weight_ = 0, messages_ = 0, others_ = 0;
  /// So many elements at the front are known not to keep their place, and need not be searched again.
  std::size_t overtaking_ = 0;
  std::shared_ptr<queue> forward_;
  std::function<void()> write_signal_;
  std::shared_ptr<listener> listener_;
  /// Who waits for room, and below which sums there is some.
  struct {
    std::vector<room_callback> callbacks;
    std::size_t weight = 0, messages = 0;
  } room_;
  refill_callback refill_;  // set while there may be a backlog
  drain drain_;
  std::size_t drain_max_ = 0, wanted_by_refills_ = 0;
  /// The calls that wait, and how many messages they want together.
  std::size_t waiting_ = 0, wanted_ = 0;
  steady_time polled_at_{};
  /// The time with waiting calls. That after `waiting_since_` is not included yet.
  steady_time::duration waited_{};
  steady_time waiting_since_{};
  bool interrupted_ = false;
  bool is_closed_ = false;
};

using queue_ptr = std::shared_ptr<queue>;

/// Set by a callback that wants the function that called it to return.
inline thread_local bool yields = false;

}  // namespace kafka::rdkafka

/// A reference to a queue, as the application holds it.
struct rd_kafka_queue_s {
  kafka::rdkafka::queue_ptr to;
  rd_kafka_t* client = nullptr;
  /// The application has made the queue, which ends with this reference.
  bool is_owner = false;
  kafka::process_origin origin = {};
};
