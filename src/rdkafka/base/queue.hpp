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

#include <librdkafka/rdkafka.h>

#include "base/process.hpp"
#include "base/time.hpp"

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
  /// The bytes of fetched records that it keeps; never changes.
  [[nodiscard]] virtual std::size_t weight() const noexcept { return 0; }
  /// The next message, which the caller owns. Null: there is none any more. Called under the lock of its queue.
  [[nodiscard]] virtual rd_kafka_message_t* next_message() { return nullptr; }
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

/// The time limit of a call. Reads the clock only if the call has to wait.
class patience {
 public:
  explicit patience(int timeout_ms) noexcept : timeout_ms_(timeout_ms) {}
  [[nodiscard]] bool is_none() const noexcept { return timeout_ms_ == 0; }
  [[nodiscard]] steady_time end() noexcept { return end_ == steady_time{} ? end_ = until(timeout_ms_) : end_; }

 private:
  int timeout_ms_;
  steady_time end_{};
};

/// A forwarded queue stands for the one in which its elements end up, in all functions but forward(), signal_with() and
/// close().
class queue {
 public:
  explicit queue(rd_kafka_t* client) noexcept : client_(client) {}

  void push(op_ptr what);
  /// What was taken, but not served to its end, comes first again.
  void put_back(op_ptr what);
  /// Takes up to `max` messages, of which only the first is waited for. Stops at an element that is none: if it is the
  /// first one, `other` gets it. With a `max` of 0, messages stay where they are. Takes nothing if interrupt() ends the
  /// wait.
  /// With `max` 0 and a `to`, an error about no partition is taken, too.
  [[nodiscard]] std::size_t take(rd_kafka_message_t** to, std::size_t max, patience& wait, op_ptr& other);
  /// The oldest element that is no message; null: none came.
  [[nodiscard]] op_ptr pop_event(patience wait);

  /// Whoever waits returns, or else the next call that finds nothing.
  void interrupt();
  /// Elements go to `to` from now on, those that are here, too; null: they stay here. Does nothing if they would go in
  /// a circle.
  void forward(const std::shared_ptr<queue>& to);
  [[nodiscard]] std::size_t size();
  /// When this returns, no thread is taking a message that was outdated before the call.
  void drop_outdated();
  /// Drops what is here, and what comes later.
  void close();
  /// Whether records of at least `weight_max` bytes wait. Then `on_room` is called once, on any thread, when that may
  /// have changed.
  [[nodiscard]] bool is_full(std::size_t weight_max, const std::function<void()>& on_room);
  /// Whether the application has asked for elements since the last call, or waits for some.
  [[nodiscard]] bool was_polled();

  using callback = void (*)(rd_kafka_t*, void*);
  /// What happens when an element comes into the empty queue.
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
  // With the lock.
  void insert(op_ptr what);
  [[nodiscard]] op_ptr remove(const std::deque<op_ptr>::iterator& which);
  [[nodiscard]] std::size_t take_now(rd_kafka_message_t** to, std::size_t max, op_ptr& other);

  rd_kafka_t* const client_;
  /// False if a poll that does not wait needs no lock.
  std::atomic<bool> may_have_some_{false};
  std::atomic<bool> was_polled_{false};
  std::mutex mutex_;
  std::condition_variable filled_;
  std::deque<op_ptr> ops_;
  std::shared_ptr<queue> forward_;
  std::function<void()> signal_;
  std::function<void()> on_room_;
  std::size_t weight_ = 0;
  std::size_t room_below_ = 0;
  int waiting_ = 0;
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
