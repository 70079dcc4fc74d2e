// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

#include "client/cluster/broker_directory.hpp"
#include "client/cluster/pacer.hpp"
#include "client/cluster/request_queue.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

class silence_rule;
class telemetry_meter;

/// Sends typed requests to brokers and returns typed responses. Waits for a connection, chooses the version, encodes
/// the request, remembers its owner and decodes the response. Pure. Every submitted request gets exactly one reply, at
/// the latest at its deadline. Requests that repeat a question without result are held back for a growing pause; see
/// pacer.
class router {
 public:
  struct addressed_reply {
    owner to{};
    client::reply reply;
  };
  using replies = std::vector<addressed_reply>;

  /// Adds what it wants of the driver to `out`, which must outlive this.
  router(const connection_config& config, std::vector<node> bootstrap, std::uint64_t seed, network_actions& out);
  ~router();

  /// Sends a request if its connection is ready and nothing holds it back. Otherwise it waits for a flush().
  void submit(outgoing&& request, steady_time now);
  /// Takes a request back that certainly has not left this client; there is no reply to it then. Otherwise returns
  /// false.
  [[nodiscard]] bool take_back(request_id id);
  void take_back_with(take_back_function take_back) { take_back_ = std::move(take_back); }
  /// Whether a connection has taken the request, and it has no reply yet.
  [[nodiscard]] bool is_sent(request_id id) const { return sent_.contains(id); }

  /// From now on, requests lose the fields that librdkafka leaves out for older brokers; see omit_as_librdkafka.
  void omit_unsupported_fields() noexcept { omits_fields_ = true; }
  /// Reports each response to the meter from now on.
  void measure_with(telemetry_meter& meter) noexcept { meter_ = &meter; }
  /// For the end of a client: forgets all requests but those of telemetry, and closes their connections.
  void keep_only_telemetry();

  /// Handles what a connection reports.
  void take(connection_id connection, net::connection_event& what, steady_time now);

  /// Sends the requests that can be sent, and fails those whose deadline has passed.
  void flush(steady_time now);
  [[nodiscard]] steady_time deadline() const;

  /// Moves the replies to an empty list, whose memory is used for later ones.
  void take_replies(replies& empty) noexcept { empty.swap(replies_); }
  [[nodiscard]] bool has_replies() const noexcept { return !replies_.empty(); }

  [[nodiscard]] silence_rule& silence() const noexcept { return *silence_; }
  [[nodiscard]] broker_directory& directory() noexcept { return directory_; }
  [[nodiscard]] const broker_directory& directory() const noexcept { return directory_; }

 private:
  struct sent_request {
    owner from{};
    connection_id connection = 0;
    broker_directory::broker_lane where;
    std::int16_t version = 0;
    const request_codec* codec = nullptr;
    api_key key{};
    pacer::question asked;
    steady_time at{};
    /// Set for a remote_request only.
    std::shared_ptr<remote_call> call;
  };
  using queue = request_queue;
  struct delayed_request {
    outgoing request;
    steady_time due = never;  // never: not decided yet
  };

  void handle(connection_id connection, net::event::accepted& how, steady_time now) {
    directory_.on_accepted(connection, how, now, out_);
  }
  void handle(connection_id connection, net::event::ready& ready, steady_time now);
  void handle(connection_id connection, net::event::response& response, steady_time now);
  void handle(connection_id connection, net::event::progress& progress, steady_time now) {
    directory_.moved(connection, progress, now);
    directory_.on_handshake_progress(connection, now, out_);
  }
  void handle(connection_id connection, net::event::written_out& written, steady_time now);
  void handle(connection_id connection, net::event::request_failed& failed, steady_time now);
  void handle(connection_id, net::event::login_wanted&, steady_time) {}  // whoever drives the session logs in
  void handle(connection_id connection, net::event::closed& closed, steady_time now);
  /// Tells the directory what a response shows about its broker. Returns why the response must not be used.
  [[nodiscard]] error judge_source(const sent_request& sent, const any_response& response, steady_time now);
  void enqueue(outgoing&& request, steady_time now);
  [[nodiscard]] bool can_send_at_once(const outgoing& request, steady_time now);
  /// Whether requests must wait because a fetch has borrowed their connection. A fetch may be slow or cause a quota's
  /// pause, so they do not follow it, but take the first of the two connections that is free.
  [[nodiscard]] bool awaits_lent(broker_directory::broker_lane where);
  void release_delayed(steady_time now);
  void send_waiting(std::int32_t node_id, lane on, queue& waiting, steady_time now);
  void send_to_any(steady_time now);
  void send_one(outgoing&& request, std::int32_t node_id, lane on, steady_time now);
  /// `broker`: for the context of the error; empty if `why` needs none.
  void fail(outgoing&& request, const std::string& broker, error why, write_outcome outcome);
  void fail_all(queue& waiting, const std::string& broker, const error& why);
  void fail_late(queue& waiting, std::int32_t node_id, steady_time now);
  /// The broker of this connection reads nothing from it for this time.
  void pause(connection_id connection, broker_directory::broker_lane where, std::chrono::milliseconds time,
             steady_time now);
  /// If requests must wait at `where` because of a quota: moves their deadlines by that time, and returns true.
  [[nodiscard]] bool is_paused(broker_directory::broker_lane where, queue& waiting, steady_time now) const;
  void finish(request_id id, reply&& done);
  /// The request is no longer in flight. Returns its connection, or null if that has ended.
  broker_directory::link* forget(std::unordered_map<request_id, sent_request>::iterator sent);

  broker_directory directory_;
  std::unique_ptr<silence_rule> silence_;
  pacer pacer_;
  std::vector<delayed_request> delayed_;
  std::map<broker_directory::broker_lane, queue> waiting_;  // node any_node: requests that any broker may answer
  // Connections on which the broker asked for a pause (KIP-219), and when it ends. Other connections continue: a client
  // that reads faster than its quota allows must not lose its heartbeats, and with them its membership.
  std::map<broker_directory::broker_lane, steady_time> muted_until_;
  std::unordered_map<request_id, sent_request> sent_;
  request_id last_refresh_ = 0;  // of owner::metadata, which has one request at a time
  take_back_function take_back_;
  telemetry_meter* meter_ = nullptr;
  bool omits_fields_ = false;
  bool has_reported_omission_ = false;
  bool has_reported_unstable_offsets_ = false;
  network_actions& out_;
  replies replies_;
};

/// The API of a request.
[[nodiscard]] api_key key_of(const any_request& request);

}  // namespace kafka::client
