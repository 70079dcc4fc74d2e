// SPDX-License-Identifier: Apache-2.0
// The handle of a client: what all its parts share. They stand on it, and it knows none of them.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <librdkafka/rdkafka.h>

#include <kafka/log.hpp>
#include <kafka/types.hpp>

#include "base/process.hpp"
#include "rdkafka/base/queue.hpp"
#include "rdkafka/config/conf.hpp"
#include "rdkafka/handle/role.hpp"
#include "rdkafka/handle/topics.hpp"

/// Each is a kafka::rdkafka::client_instance, which makes its parts and threads.
struct rd_kafka_s {
  rd_kafka_s(const rd_kafka_s&) = delete;
  rd_kafka_s& operator=(const rd_kafka_s&) = delete;

  /// Something is due earlier than the last tick of a part said.
  void tick_soon();
  /// Returns at that time, or after tick_soon().
  void wait_for_tick(kafka::steady_time until);

  [[nodiscard]] bool wants(rd_kafka_event_type_t event) const noexcept { return (conf->events & event) != 0; }

  /// The handler for the configuration of the clients below.
  [[nodiscard]] kafka::log_handler log_handler();
  void log(int level, const char* facility, const std::string& line);
  /// Whether the application has an error callback, or has asked for errors as events.
  [[nodiscard]] bool wants_errors() const noexcept { return conf->on_error || wants(RD_KAFKA_EVENT_ERROR); }
  /// Puts an error into the main queue.
  void report_error(rd_kafka_resp_err_t code, const std::string& text);
  /// The client can do nothing any more. False: that was so before.
  bool fail(rd_kafka_resp_err_t code, const std::string& text);
  [[nodiscard]] rd_kafka_resp_err_t fatal_error(std::string* text = nullptr) const;

  const rd_kafka_type_t type;
  const std::unique_ptr<rd_kafka_conf_t> conf;
  const std::string name;
  const kafka::process_origin origin;
  const kafka::steady_time made_at = std::chrono::steady_clock::now();
  std::atomic<int> log_level;
  std::atomic<decltype(rd_kafka_conf_t::on_log)> logger;
  std::atomic<bool> has_failed{false};  // for good: see fatal_error()
  const std::shared_ptr<kafka::rdkafka::topic_table> topics;
  const kafka::rdkafka::queue_ptr main;
  const kafka::rdkafka::queue_ptr background;
  /// Keeps the log, with log.queue, until the application says where to forward it.
  const kafka::rdkafka::queue_ptr logs;
  kafka::rdkafka::client_interceptors interceptors;
  /// Never null; it is set before any thread of the client starts.
  std::unique_ptr<kafka::rdkafka::client_role> role = std::make_unique<kafka::rdkafka::client_role>();

 protected:
  rd_kafka_s(rd_kafka_type_t what, const rd_kafka_conf_t& settings);
  ~rd_kafka_s() = default;

 private:
  mutable std::mutex mutex_;  // nothing else is locked under it
  rd_kafka_resp_err_t fatal_ = RD_KAFKA_RESP_ERR_NO_ERROR;
  std::string fatal_text_;
  std::condition_variable due_;
  bool is_due_ = false;
};

namespace kafka::rdkafka {

/// Counts a thread of a client, and tells the interceptors of it. Made and destroyed on that thread.
class announced_thread {
 public:
  announced_thread(rd_kafka_t& client, rd_kafka_thread_type_t type, const char* name) : type_(type), name_(name) {
    ++per_process<counter>().threads;
    owner = &client;
    owner->interceptors.on_thread_start.call(owner, type_, name_);
  }
  announced_thread(const announced_thread&) = delete;
  announced_thread& operator=(const announced_thread&) = delete;
  ~announced_thread() {
    owner->interceptors.on_thread_exit.call(owner, type_, name_);
    --per_process<counter>().threads;
  }

  [[nodiscard]] static int count() { return per_process<counter>().threads; }
  /// Null on the application's threads.
  static inline thread_local rd_kafka_t* owner = nullptr;

 private:
  struct counter {
    std::atomic<int> threads{0};
  };

  const rd_kafka_thread_type_t type_;
  const char* const name_;
};

/// Marks the time in which a thread calls the callbacks of a client, which must outlive that.
class calling_back {
 public:
  explicit calling_back(const rd_kafka_t& client) noexcept : outer_(std::exchange(of, &client)) {}
  calling_back(const calling_back&) = delete;
  calling_back& operator=(const calling_back&) = delete;
  ~calling_back() { of = outer_; }

  static inline thread_local const rd_kafka_t* of = nullptr;

 private:
  const rd_kafka_t* const outer_;
};

/// Something that the application hears of through a callback or an event.
class notice_op : public rd_kafka_op_s {
 public:
  using callback = std::function<void(notice_op&)>;
  notice_op(rd_kafka_event_type_t type, rd_kafka_resp_err_t code, std::string text, callback call)
      : type_(type), code_(code), text_(std::move(text)), call_(std::move(call)) {}

  [[nodiscard]] rd_kafka_event_type_t type() const noexcept override { return type_; }
  void serve() override {
    if (call_) call_(*this);
  }
  [[nodiscard]] rd_kafka_resp_err_t error_code() const noexcept override { return code_; }
  [[nodiscard]] const char* text() const noexcept override { return text_.c_str(); }

 private:
  rd_kafka_event_type_t type_;
  rd_kafka_resp_err_t code_;
  std::string text_;
  callback call_;
};

/// Waits for something to serve, and calls the callbacks of all that is there then. Returns how many elements that
/// were.
int serve(rd_kafka_t& client, queue& from, int timeout_ms);

}  // namespace kafka::rdkafka
