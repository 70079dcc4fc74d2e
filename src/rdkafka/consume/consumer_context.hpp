// SPDX-License-Identifier: Apache-2.0
// What the parts of a consumer share.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <shared_mutex>
#include <string>

#include "client/engine/offering_engine.hpp"
#include "rdkafka/base/deferred_calls.hpp"
#include "rdkafka/handle/handle.hpp"

namespace kafka::rdkafka {

/// The parts of a consumer run only during a `turn`, and never wait in it. Polls need one only to refill their queue.
class consumer_context {
 public:
  using poll_outlook = kafka::client::offering_engine::poll_outlook;

  explicit consumer_context(rd_kafka_t& of)
      : client(of), has_group(of.conf->texts.is_set("group.id")), messages(std::make_shared<queue>(&of)) {}

  /// Holds the consumer's lock. What is passed to outside_locks() meanwhile runs afterwards, on the engine's thread:
  /// the thread that has called the library may hold locks that the callbacks need.
  class turn {
   public:
    explicit turn(consumer_context& of) : of_(of), lock_(of.mutex_) {}
    turn(const turn&) = delete;
    turn& operator=(const turn&) = delete;
    ~turn();

   private:
    consumer_context& of_;
    deferred_calls later_;
    std::lock_guard<std::mutex> lock_;
  };

  /// `feed` is what wake() has called, and `refill` what refiller() calls; both in a turn. Throws kafka::error
  /// (invalid_config).
  void start(consumer_config config, const kafka::client::consumer_rules& rules,
             const std::shared_ptr<kafka::client::runtime>& running, std::function<void()> on_offer,
             std::function<void()> feed, std::function<poll_outlook(queue&)> refill);
  /// Stops the engine, and waits for that. Nothing is called afterwards.
  void end();
  [[nodiscard]] bool has_started() const noexcept { return engine_ != nullptr; }
  /// Becomes true at the end, and outlives the consumer.
  [[nodiscard]] std::shared_ptr<const std::atomic<bool>> end_flag() const { return {link_, &link_->is_over}; }

  [[nodiscard]] kafka::client::offering_engine& engine() const noexcept { return *engine_; }
  /// Calls it in a turn on the engine's thread, when the engine has handled all earlier calls.
  void post(std::function<void()> what);
  /// Has messages moved into the queues soon. Any thread, also after the end.
  void wake() const { (*wake_)(); }
  /// Has them moved at the end of the current step, which must have fetch results. That saves a round of the IO loop,
  /// but delays the step's requests.
  void wake_in_step() const { link_->is_due_in_step = !link_->is_woken.exchange(true); }
  [[nodiscard]] const queue::room_callback& waker() const noexcept { return wake_; }
  /// Any thread, also after the end.
  [[nodiscard]] const queue::refill_callback& refiller() const noexcept { return refill_; }

  /// Puts an error that is about no partition among the messages. Needs no turn.
  void report(rd_kafka_resp_err_t code, const std::string& text, rd_kafka_topic_t* topic = nullptr) const;
  /// These call the client's functions outside of the turn.
  void log(int level, const char* facility, const std::string& line) const;
  void fail(rd_kafka_resp_err_t code, const std::string& text) const;

  rd_kafka_t& client;
  const bool has_group;
  const queue_ptr messages;

 private:
  /// Queues of other clients may keep the waker and the refiller.
  struct link {
    std::weak_ptr<kafka::client::runtime> running;
    std::atomic<bool> is_over{false};  // set on the engine's thread
    std::atomic<bool> is_woken{false};
    bool is_due_in_step = false;  // only for the engine's thread
    std::shared_mutex refilling;  // keeps end() from returning during a refill
  };

  const std::shared_ptr<link> link_ = std::make_shared<link>();
  queue::room_callback wake_;
  queue::refill_callback refill_;
  std::mutex mutex_;
  std::shared_ptr<kafka::client::offering_engine> engine_;  // last: its thread ends first
};

}  // namespace kafka::rdkafka
