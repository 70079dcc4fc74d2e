// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <variant>
#include <vector>

#include <kafka/fake_cluster.hpp>

#include "base/shared_bytes.hpp"
#include "base/time.hpp"
#include "fake/call.hpp"
#include "fake/cluster_state.hpp"
#include "fake/control.hpp"

namespace kafka::fake {

/// Action: send these bytes to the client of a connection, in order and unchanged.
struct send {
  connection_id connection = 0;
  std::vector<shared_bytes> pieces;

  friend bool operator==(const send&, const send&) = default;
};

/// Action: close the connection after everything that was sent before. The id is no longer valid, and the driver does
/// not call disconnect() for it.
struct close {
  connection_id connection = 0;

  friend bool operator==(const close&, const close&) = default;
};

using action = std::variant<send, close>;

/// A Kafka cluster without sockets, threads or clocks. Bytes from clients go in, and bytes for clients come out as
/// actions. The time is an argument and may be virtual. As in a broker, each connection handles one request at a time,
/// in order: a long poll delays all requests behind it.
///
/// Its driver
/// - calls connect() for a new connection, accept() with what it received, disconnect() when the client is gone;
/// - after each call, also of state() and of the other members, performs take_actions();
/// - calls advance() at deadline() or later.
///
/// Not thread-safe. Never throws because of client input: a client that violates the protocol is disconnected.
class cluster {
 public:
  explicit cluster(const fake_cluster_options& options = {});
  cluster(const cluster&) = delete;
  cluster& operator=(const cluster&) = delete;
  ~cluster();

  // --- connections

  /// A new connection to `node`; nothing if that node does not run (or does not exist).
  [[nodiscard]] std::optional<connection_id> connect(std::int32_t node, instant now);
  /// The principal from the client's certificate, such as "User:CN=client". A login replaces it.
  void identify(connection_id connection, std::string principal);
  /// Takes bytes from the client, split at any point. Ignored for a closed connection.
  void accept(connection_id connection, std::span<const std::byte> bytes, instant now);
  /// The client has disconnected. Its requests may still be applied: a broker notices a lost connection only when it
  /// sends responses, and the first one seems to arrive.
  void disconnect(connection_id connection);
  /// While a connection is not writable, because its client does not read, none of its further requests is handled. New
  /// connections are writable.
  void set_writable(connection_id connection, bool writable, instant now);
  /// False while too much unhandled input waits on the connection. The driver should then stop reading.
  [[nodiscard]] bool wants_input(connection_id connection) const;

  // --- time

  /// Does what is due: delayed requests, expired long polls, and requests that wait for a change of state().
  void advance(instant now);
  /// When to call advance() next; in the past if there is something to do now, `never` if nothing is pending.
  [[nodiscard]] steady_time deadline() const;
  /// Returns and clears the actions for the driver, in order.
  [[nodiscard]] std::vector<action> take_actions();

  // --- tests and facade

  /// Topics, logs, nodes, features. Waiting requests notice changes at the next advance().
  [[nodiscard]] cluster_state& state() noexcept { return state_; }
  [[nodiscard]] const cluster_state& state() const noexcept { return state_; }

  /// See fake_cluster::control. The function runs inside accept() or advance(). It may call all members of this class
  /// except accept(), advance(), disconnect() and connect().
  control_id control(api_key key, control_function function, std::size_t times = SIZE_MAX);
  void remove_control(control_id id);
  void remove_all_controls();

  [[nodiscard]] const std::deque<recorded_request>& requests() const noexcept { return recorded_; }
  void clear_requests() noexcept { recorded_.clear(); }

  void stop_node(std::int32_t node);
  void start_node(std::int32_t node);
  void drop_connections(std::int32_t node);
  /// See fake_cluster::set_service_time.
  void set_service_time(api_key key, std::chrono::milliseconds time, std::int32_t node = 0);
  /// See fake_cluster::set_latency. Without a key: all responses.
  void set_latency(std::optional<api_key> key, time_range times, std::int32_t node = 0);
  /// Each of two existing nodes gets the address of the other, and loses its connections. If one of them is stopped,
  /// the other one takes its address over. Over TCP, call tcp_server::swap_addresses() instead.
  void swap_addresses(std::int32_t first, std::int32_t second);
  /// Without connections whose clients have disconnected.
  [[nodiscard]] std::size_t connection_count() const noexcept;
  /// Whether nobody waits for the responses of this connection any more.
  [[nodiscard]] bool is_abandoned(connection_id connection) const noexcept;

 private:
  struct connection;

  void pump(connection& one, instant now);
  /// Takes the next frame if there is one and starts its request; false if there was none.
  bool start_next(connection& one, instant now);
  /// The same for a SASL token that came without a request header.
  void start_token(connection& one, const shared_bytes& token, instant now);
  void start(connection& one, std::unique_ptr<call> started, instant now);
  /// What follows the service time.
  void decide(connection& one, instant now);
  void obey(connection& one, const verdict& order, instant now);
  void run_handler(connection& one, instant now);
  void finish(connection& one, instant now);
  void send_answer(connection& one, instant now);
  [[nodiscard]] std::chrono::milliseconds draw_latency(std::int32_t node, api_key key);
  /// Gives an action to the driver at `due`, but not before the connection's earlier ones.
  void emit(connection& one, action what, steady_time due = steady_time::min());
  void drop(connection& one);
  void hang(connection& one);
  void wake_waiting(instant now);
  void set_timer(connection& one, steady_time at);
  void bury();
  [[nodiscard]] verdict ask_controls(call& asked);
  void record(const recorded_request& request);

  fake_cluster_options options_;
  cluster_state state_;
  std::map<connection_id, std::unique_ptr<connection>> connections_;
  connection_id next_connection_ = 1;
  /// One entry for each connection that waits for a time.
  std::set<std::pair<steady_time, connection_id>> timers_;
  /// The connections whose call waits for an event.
  std::set<connection_id> waiting_;
  std::vector<connection_id> dropped_;
  std::vector<action> actions_;
  /// The actions that a latency holds back, and the time up to which they were released.
  std::multimap<steady_time, action> travelling_;
  steady_time arrived_until_ = steady_time::min();
  std::vector<std::shared_ptr<control_entry>> controls_;
  control_id next_control_ = 1;
  std::deque<recorded_request> recorded_;
};

}  // namespace kafka::fake
