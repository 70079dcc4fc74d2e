// SPDX-License-Identifier: Apache-2.0
// The handle of a client.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include <librdkafka/rdkafka.h>

#include <kafka/log.hpp>
#include <kafka/types.hpp>

#include "rdkafka/config/conf.hpp"
#include "rdkafka/queue.hpp"
#include "rdkafka/topics.hpp"

namespace kafka::client {
class admin_engine;
}

namespace kafka::rdkafka {
class broker_table;
class logins;
class producing;
class reading;
}  // namespace kafka::rdkafka
struct rd_kafka_mock_cluster_s;

struct rd_kafka_s {
  rd_kafka_s(rd_kafka_type_t what, const rd_kafka_conf_t& settings);
  rd_kafka_s(const rd_kafka_s&) = delete;
  rd_kafka_s& operator=(const rd_kafka_s&) = delete;
  ~rd_kafka_s();

  /// Makes the parts and their threads. Throws if the configuration does not work.
  /// `shares`: the client of an rd_kafka_share_t, with neither `producer` nor `consumer`.
  void start(const kafka::rdkafka::conf_interceptors& from, bool shares = false);
  void start_background();
  /// Something is due earlier than the last tick of a part said.
  void tick_soon();

  [[nodiscard]] bool wants(rd_kafka_event_type_t event) const noexcept { return (conf->events & event) != 0; }
  /// Made when first needed. Throws kafka::error if the system refuses a thread or a file.
  [[nodiscard]] kafka::client::admin_engine& administration();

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
  /// The brokers of a client with test.mock.num.brokers.
  std::unique_ptr<rd_kafka_mock_cluster_s> mock;
  const std::unique_ptr<kafka::rdkafka::broker_table> brokers;
  const std::unique_ptr<kafka::rdkafka::logins> login;
  std::unique_ptr<kafka::rdkafka::producing> producer;  // null for consumers
  std::unique_ptr<kafka::rdkafka::reading> consumer;    // null for producers
  /// Shared by the calls that may still wait when the client is destroyed. Its end waits until they have returned.
  std::shared_mutex waiting_calls;

 private:
  void serve_background();
  void emit_statistics();
  void keep_time();

  std::mutex making_;  // guards administration_
  std::shared_ptr<kafka::client::admin_engine> administration_;
  mutable std::mutex mutex_;  // nothing else is locked under it
  rd_kafka_resp_err_t fatal_ = RD_KAFKA_RESP_ERR_NO_ERROR;
  std::string fatal_text_;
  std::condition_variable due_;
  bool is_due_ = false;
  std::atomic<bool> is_over_{false};
  std::thread background_thread_;
  std::thread timer_;
};

namespace kafka::rdkafka {

/// Counts a thread of a client, and tells the interceptors of it. Made and destroyed on that thread.
class announced_thread {
 public:
  announced_thread(rd_kafka_t& client, rd_kafka_thread_type_t type, const char* name) : type_(type), name_(name) {
    ++count;
    owner = &client;
    owner->interceptors.on_thread_start.call(owner, type_, name_);
  }
  announced_thread(const announced_thread&) = delete;
  announced_thread& operator=(const announced_thread&) = delete;
  ~announced_thread() {
    owner->interceptors.on_thread_exit.call(owner, type_, name_);
    --count;
  }

  static inline std::atomic<int> count{0};
  /// Null on the application's threads.
  static inline thread_local rd_kafka_t* owner = nullptr;

 private:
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
