// SPDX-License-Identifier: Apache-2.0
// What the application hears of a client's brokers: errors, states, counters.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "client/runtime/runtime.hpp"
#include "rdkafka/handle/handle.hpp"
#include "rdkafka/handle/statistics.hpp"

namespace kafka::rdkafka {

/// All connections of a client to one address.
struct broker_state {
  /// The id is -1 until metadata name the address.
  node address;
  bool is_configured = false;
  bool is_learned = false;
  int connecting = 0;
  int ready = 0;
  const char* state = "INIT";
  steady_time changed_at = std::chrono::steady_clock::now();
  std::error_code reported;
  steady_time reported_at{};
  bool is_throttled = false;

  std::uint64_t connects = 0, disconnects = 0, sent = 0, sent_bytes = 0, received = 0, received_bytes = 0, failed = 0,
                timeouts = 0, receive_errors = 0;
  /// Requests that have not ended, and those of them that the socket has not taken in full.
  std::uint64_t in_flight = 0, unwritten = 0;
  steady_time sent_at{}, received_at{};
  std::map<api_key, std::uint64_t> requests;
  window round_trip_us, throttle_ms, queued_us, unwritten_us;

  [[nodiscard]] std::string endpoint() const;
  /// `host:port/id`, or `host:port/bootstrap`.
  [[nodiscard]] std::string name() const;
};

/// Thread-safe. Calls the application only without its lock.
class broker_table {
 public:
  explicit broker_table(rd_kafka_t& client);

  /// Adds bootstrap servers, and returns how many. Logs those that are no addresses.
  int add(std::string_view addresses);
  /// Asks for metadata, which makes a connection if there is none; also to brokers that have rejected a login.
  void reconnect();
  using step_handler = std::function<void(const client::actions& step, const client::core& machine)>;
  /// For a consumer's telemetry: how long the application has not waited for messages so far. Called on the strand.
  using handling_timer = std::function<std::chrono::microseconds()>;
  /// A runtime whose connections count here. With `on_step`, it connects at once.
  [[nodiscard]] std::shared_ptr<client::runtime> make_runtime(client::runtime_options options, step_handler on_step,
                                                              handling_timer handling_time = nullptr);
  /// Nothing calls the application afterwards, once the runtimes have ended.
  void end();

  /// `resets`: the windows begin anew.
  [[nodiscard]] std::vector<broker_state> all(bool resets);
  [[nodiscard]] bool has_connection();
  /// What metadata said last; empty and -1 before.
  struct cluster_facts {
    std::string id;
    std::int32_t controller = -1;
    std::vector<node> brokers = {};
  };
  [[nodiscard]] cluster_facts cluster();
  void learn(const cluster_facts& cluster);

 private:
  class observer;
  /// Calls for the application, which are made when the lock is released.
  using notices = std::vector<std::function<void()>>;

  [[nodiscard]] broker_state& at(const std::string& host, std::int32_t port);
  /// Tells the runtimes that a broker has accepted one of them, because they are one client to the application.
  void share_acceptance();
  void update_state(broker_state& broker, notices& out);
  void on_failure(broker_state& broker, const net::event::closed& end, bool was_idle, notices& out);

  rd_kafka_t& client_;
  const std::shared_ptr<class connector> connector_;
  std::mutex mutex_;
  std::map<std::pair<std::string, std::int32_t>, broker_state> brokers_;  // none is ever removed
  /// The brokers that have failed since the client last heard from any. An earlier failure says nothing about a broker
  /// now, because the client may have had no reason to try it again.
  std::set<const broker_state*> down_;
  std::vector<node> bootstrap_;
  std::vector<std::pair<std::weak_ptr<client::runtime>, bool>> runtimes_;  // and whether it connects at once
  cluster_facts cluster_;
  bool was_accepted_ = false;
  steady_time all_down_again_at_{};
};

}  // namespace kafka::rdkafka
