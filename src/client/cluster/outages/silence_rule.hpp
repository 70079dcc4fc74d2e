// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "client/cluster/broker_directory.hpp"
#include "client/cluster/outages/watched_link.hpp"

namespace kafka::client {

/// Finds the connections on which waiting is useless although they are open, and closes them. Their requests fail as
/// after any lost connection, so the machines need not know of this. Pure.
///
/// A broker is a *suspect* while one of its responses is overdue, or after its fetches have long been empty. A slow
/// broker looks the same, so a suspicion only causes *probes*: small requests to other brokers. Closing a connection of
/// the machines takes one of two kinds of evidence:
/// - Another broker does not list the suspect, lists it at another address, or names another coordinator. The
///   suspect can then no longer execute a write, but it can still forward a cluster change; see late_effect.
/// - All connections are silent, even the *witness*, a connection whose request needs no time at the broker. Yet a
///   new connection to the witness's broker works. So the network has probably lost the old connections. A broker's
///   blocked network thread looks the same, so the broker may still execute writes and cluster changes.
///
/// If no open connection can take a probe, this class opens one that broker_directory does not know. A failure of that
/// connection thus causes no back-off and no report.
class silence_rule {
 public:
  struct abandoned_lane {
    broker_directory::broker_lane where;
    error why;
  };

  /// `brokers` and `out` must outlive this object.
  silence_rule(broker_directory& brokers, std::uint64_t seed, network_actions& out)
      : brokers_(brokers), random_(seed), out_(out) {}

  [[nodiscard]] broker_directory& brokers() const noexcept { return brokers_; }
  /// All connections except those of telemetry. A connection that the client closes is removed in the same step.
  [[nodiscard]] const std::vector<watched_link>& links() const noexcept { return links_; }

  // --- the traffic of the machines (silence_rule.cpp)

  void on_sent(connection_id connection, broker_directory::broker_lane where, const outgoing& request,
               const net::request& sent, steady_time now);
  /// The request is no longer in flight.
  void forget(connection_id connection, request_id id);
  void on_event(connection_id connection, const net::connection_event& what, steady_time now);
  /// Call this after on_event(), for a response that was decoded and comes from the client's cluster.
  void on_response(connection_id connection, request_id id, const any_response& response, steady_time now);
  void on_pause(connection_id connection, steady_time until);
  /// Returns an error, once, if `request` is a group or transaction request for a coordinator whose connections this
  /// class has closed. The caller fails the request with it, so that the sender looks the coordinator up again.
  [[nodiscard]] error take_refusal(const outgoing& request);
  /// Returns the brokers and lanes that this class has given up on since the last call. The caller must fail the
  /// requests that are still queued for them.
  [[nodiscard]] std::vector<abandoned_lane> take_abandoned() noexcept { return std::exchange(abandoned_, {}); }

  /// Call this before the requests of a step are sent. Returns whether leaders may have changed, so that metadata must
  /// be requested.
  [[nodiscard]] bool check(steady_time now) {
    if (now >= check_at_) review(now);
    return std::exchange(wants_metadata_, false);
  }
  /// Call this after the requests of a step are sent, because they may make a probe unnecessary.
  void flush(steady_time now);
  [[nodiscard]] steady_time deadline() const noexcept { return check_at_; }

  // --- probes and evidence (silence_rule_probes.cpp)

  /// Call this after on_event(), for a response that no machine waits for, such as that to a probe. Returns the
  /// broker's throttle time.
  [[nodiscard]] std::chrono::milliseconds on_answer(connection_id connection, request_id id, const shared_bytes& body,
                                                    steady_time now);
  void close_own_connections(connection_id except = 0);

 private:
  using duration = steady_time::duration;
  using link = watched_link;

  /// A response is overdue this long after it was due. Except on ready produce and fetch connections, `setup_` is
  /// added.
  static constexpr std::chrono::seconds patience{2};
  /// A nearby broker that works responds to a probe within this time.
  static constexpr std::chrono::milliseconds answer_time{1000};
  /// About the size of the headers of a request and its response.
  static constexpr std::int64_t header_bytes = 24;
  /// Limits the probes that only empty fetches have caused: each needs this many ordinary requests before it, and this
  /// many times its own bytes of ordinary traffic.
  static constexpr std::int64_t traffic_per_probe = 12;
  static constexpr const char* unneeded = "the connection is not needed";

  struct history {
    steady_time asked_at{};
    bool is_unlisted = false;
    /// How often connections were recently closed as useless. Each time doubles the wait before the next closing, so
    /// that misleading evidence cannot keep a slow broker from ever responding.
    unsigned verdicts = 0;
    steady_time judged_at{};
  };
  /// The latest group or transaction coordinator that a machine has looked up.
  struct role {
    std::string key;
    request_id lookup = 0;
    request_id probe = 0;
    std::int32_t node_id = -1;
    error refusal;
  };
  struct witness {
    connection_id connection = 0;
    std::int32_t node_id = -1;
    /// The witness is a connection to a bootstrap server whose broker is unknown: a load balancer may have passed it to
    /// any broker, which may merely be pausing. `node_id` is then a suspect, and only connections with
    /// late_effect::none are closed.
    bool is_anonymous = false;
    /// If the network turns out to have lost the witness connection, the connections that were open at this time count
    /// as lost too.
    steady_time silent_since{};
    steady_time asked_at{};
    /// The new connection that has reached the witness's broker, and the time of its response.
    connection_id proof = 0;
    steady_time proven_at = never;
  };

  [[nodiscard]] link* find(connection_id connection) noexcept;
  [[nodiscard]] late_effect effect_of(const outgoing& request, const net::request& sent) const;
  void await(link& on, link::awaited request);
  void on_heard(link& from, steady_time now);
  /// Drops the entries of `links_` that broker_directory has closed, and updates the node ids and lanes of the others.
  void identify();
  [[nodiscard]] steady_time heard_at(std::int32_t node_id) const;
  /// Like link::due(), but no earlier than the last data on the connection. A handshake, JoinGroup and SyncGroup get
  /// more time, and data on the broker's other connections usually postpones them too. `never` if silence on this
  /// connection is no reason for suspicion.
  [[nodiscard]] steady_time due(const link& one) const;
  [[nodiscard]] steady_time overdue_at(const link& one) const;
  void review(steady_time now);
  void review_empty_fetches(steady_time now);
  [[nodiscard]] duration spread(duration most);

  void begin_round(steady_time now);
  void follow_up(steady_time now);
  [[nodiscard]] bool can_ask(const link& one, steady_time now) const;
  [[nodiscard]] bool can_be_probed(std::int32_t node_id);
  [[nodiscard]] bool ask_elsewhere(bool trusts_bootstrap, steady_time now);
  /// Calls connect() for the node that was probed least recently. Returns false if no node can be probed.
  bool connect_to_one(const std::vector<std::int32_t>& nodes, steady_time now);
  void connect(std::int32_t node_id, steady_time now, bool must_be_new = false);
  request_id ask(link& on, const any_request& probe, steady_time now);
  void choose_witness(steady_time now);
  /// Returns whether the response caused connections to a suspect to be closed.
  bool judge(connection_id source, const protocol::metadata_response& response, steady_time now);
  void judge(const role& held, const protocol::find_coordinator_response& response, steady_time now);
  void ask_for_coordinators(link& on, steady_time now);
  void judge_path(steady_time now);
  /// Closes those of a suspect's connections that the Metadata response `listing` shows to be useless. If `listing` is
  /// null, only connections of lane::control and lane::group are considered. Returns false, and closes nothing, if none
  /// of the connections has waited in vain for long enough.
  bool abandon(std::int32_t node_id, const protocol::metadata_response* listing, const std::string& evidence,
               steady_time now);
  std::size_t close_if(const std::string& why, const std::function<bool(const link&)>& applies);

  broker_directory& brokers_;
  random_source random_;
  network_actions& out_;
  std::vector<link> links_;
  connection_id newest_ = 0;
  request_id next_probe_ = request_id{1} << 61U;
  std::map<std::int32_t, history> histories_;  // the entry for any_node is about the network as a whole
  std::array<role, 2> roles_;                  // by FindCoordinator's key type: group, transaction
  std::vector<abandoned_lane> abandoned_;
  /// The shortest time that a connection took to become ready. This class's timeouts grow with it, for the sake of
  /// distant clusters.
  std::optional<duration> setup_;
  bool has_producer_id_ = false;
  bool was_last_login_rejected_ = false;
  bool wants_metadata_ = false;
  steady_time check_at_ = never;

  std::set<std::int32_t> suspects_;
  bool has_silent_leaders_ = false;
  steady_time overdue_since_ = never;
  /// While responses are overdue: since when all connections that were already open have been silent, or `never`.
  steady_time silent_since_ = never;
  std::optional<witness> witness_;
  bool begins_round_ = false;
  bool is_answered_ = true;
  steady_time round_at_{};
  steady_time follow_up_at_ = never;
  unsigned follow_ups_ = 0;  // since overdue_since_
  steady_time close_own_at_ = never;
  /// After a rejected login, or an overdue response that arrived after all, no connection for probes is opened before
  /// this time.
  steady_time connect_at_{};
  /// The ordinary requests and bytes that have not yet paid for a probe (see `traffic_per_probe`), and the size of a
  /// probe with its response.
  std::int64_t spare_requests_ = 0;
  std::int64_t spare_bytes_ = 0;
  std::int64_t probe_bytes_ = 0;
};

}  // namespace kafka::client
