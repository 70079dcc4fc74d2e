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
#include "client/cluster/watched_link.hpp"

namespace kafka::client {

/// Finds the connections on which waiting is useless although they are open, and closes them. Their requests fail as
/// after any lost connection, so the machines need not know of this. Pure.
///
/// A broker is a *suspect* while one of its responses is overdue, or after its fetches have long been empty. A slow
/// broker looks the same, so that only causes *probes*: small requests to other brokers. Closing takes evidence:
/// - Another broker does not list the suspect, lists it at another address, or names another coordinator. That rules
///   out a late write, but no late cluster change; see late_effect.
/// - All connections are silent, even the *witness*, whose request takes no time, but a new connection to the witness's
///   broker works. So the path has probably lost the old ones. A blocked network thread of a broker looks the same, so
///   that rules out neither.
///
/// If no open connection can take a probe, the rule opens one that the directory does not know. Its failure thus
/// causes no back-off and no report.
class silence_rule {
 public:
  struct abandoned_lane {
    broker_directory::broker_lane where;
    error why;
  };

  /// Both references must outlive this.
  silence_rule(broker_directory& brokers, std::uint64_t seed, network_actions& out)
      : brokers_(brokers), random_(seed), out_(out) {}

  [[nodiscard]] broker_directory& brokers() const noexcept { return brokers_; }
  /// All connections except those of telemetry. One that the client closes leaves in the same step.
  [[nodiscard]] const std::vector<watched_link>& links() const noexcept { return links_; }

  // --- the traffic of the machines (silence_rule.cpp)

  void on_sent(connection_id connection, broker_directory::broker_lane where, const outgoing& request,
               const net::request& sent, steady_time now);
  /// The request is no longer in flight.
  void forget(connection_id connection, request_id id);
  void on_event(connection_id connection, const net::connection_event& what, steady_time now);
  /// Follows on_event() for a response that may be used.
  void on_response(connection_id connection, request_id id, const any_response& response, steady_time now);
  void on_pause(connection_id connection, steady_time until);
  /// Fails the next request for a coordinator that was abandoned, so that its machine looks the coordinator up again.
  [[nodiscard]] error take_refusal(const outgoing& request);
  /// The requests that wait for these connections must fail too.
  [[nodiscard]] std::vector<abandoned_lane> take_abandoned() noexcept { return std::exchange(abandoned_, {}); }

  /// Precedes the requests of a step. Returns whether leaders may have changed, so that metadata must be requested.
  [[nodiscard]] bool check(steady_time now) {
    if (now >= check_at_) review(now);
    return std::exchange(wants_metadata_, false);
  }
  /// Follows the requests of a step, because they may make a probe unnecessary.
  void flush(steady_time now);
  [[nodiscard]] steady_time deadline() const noexcept { return check_at_; }

  // --- probes and evidence (silence_rule_probes.cpp)

  /// Follows on_event() for a response that no machine waits for. Returns the pause that the broker requests.
  [[nodiscard]] std::chrono::milliseconds on_answer(connection_id connection, request_id id, const shared_bytes& body,
                                                    steady_time now);
  void close_own_connections(connection_id except = 0);

 private:
  using duration = steady_time::duration;
  using link = watched_link;

  /// A response is overdue this long after it was due.
  static constexpr std::chrono::seconds patience{2};
  /// A probe to a nearby broker that works has its response by then.
  static constexpr std::chrono::milliseconds answer_time{1000};
  /// About the size of the headers of a request and its response.
  static constexpr std::int64_t header_bytes = 24;
  /// Probes about empty fetches are at most this part of the requests and of the bytes.
  static constexpr std::int64_t traffic_per_probe = 12;
  static constexpr const char* unneeded = "the connection is not needed";

  struct history {
    steady_time asked_at{};
    bool is_unlisted = false;
    /// Each doubles the wait for the next, so that misleading evidence cannot keep a slow broker from responding.
    unsigned verdicts = 0;
    steady_time judged_at{};
  };
  /// The latest coordinator that a machine has looked up.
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
    /// A load balancer may have passed it to any broker, which may merely pause. A suspect stands in for that broker,
    /// and only requests without a late effect are given up.
    bool is_anonymous = false;
    /// It speaks for the connections that were open at this time.
    steady_time silent_since{};
    steady_time asked_at{};
    /// The new connection that has reached its broker, and when.
    connection_id proof = 0;
    steady_time proven_at = never;
  };

  [[nodiscard]] link* find(connection_id connection) noexcept;
  [[nodiscard]] late_effect effect_of(const outgoing& request, const net::request& sent) const;
  void await(link& on, link::awaited request);
  void on_heard(link& from, steady_time now);
  /// Updates the links from the directory.
  void identify();
  [[nodiscard]] steady_time heard_at(std::int32_t node_id) const;
  /// Like link::due(), but counts from the last sign of life.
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
  /// To the best of these nodes. False if none can be probed.
  bool connect_to_one(const std::vector<std::int32_t>& nodes, steady_time now);
  void connect(std::int32_t node_id, steady_time now, bool must_be_new = false);
  request_id ask(link& on, const any_request& probe, steady_time now);
  void choose_witness(steady_time now);
  /// Returns whether the response was evidence.
  bool judge(connection_id source, const protocol::metadata_response& response, steady_time now);
  void judge(const role& held, const protocol::find_coordinator_response& response, steady_time now);
  void ask_for_coordinators(link& on, steady_time now);
  void judge_path(steady_time now);
  /// Closes those of a suspect's connections that `listing` shows to be useless; without it, those that a coordinator
  /// serves. False if it is no suspect, or must get more time.
  bool abandon(std::int32_t node_id, const protocol::metadata_response* listing, const std::string& evidence,
               steady_time now);
  std::size_t close_if(const std::string& why, const std::function<bool(const link&)>& applies);

  broker_directory& brokers_;
  random_source random_;
  network_actions& out_;
  std::vector<link> links_;
  connection_id newest_ = 0;
  request_id next_probe_ = request_id{1} << 61U;
  std::map<std::int32_t, history> histories_;  // any_node: of the path
  std::array<role, 2> roles_;                  // by key type
  std::vector<abandoned_lane> abandoned_;
  /// The shortest time that a connection took to become ready. Waits grow with it, for the sake of distant clusters.
  std::optional<duration> setup_;
  bool has_producer_id_ = false;
  bool was_last_login_rejected_ = false;
  bool wants_metadata_ = false;
  steady_time check_at_ = never;

  std::set<std::int32_t> suspects_;
  bool has_silent_leaders_ = false;
  steady_time overdue_since_ = never;
  /// Since when no connection has received anything, if responses are overdue.
  steady_time silent_since_ = never;
  std::optional<witness> witness_;
  bool begins_round_ = false;
  bool is_answered_ = true;
  steady_time round_at_{};
  steady_time follow_up_at_ = never;
  unsigned follow_ups_ = 0;  // since overdue_since_
  steady_time close_own_at_ = never;
  /// After a rejected login or a false alarm, the rule opens no connection before this time.
  steady_time connect_at_{};
  /// The traffic that no probe has been charged to, and the size of a probe with its response.
  std::int64_t spare_requests_ = 0;
  std::int64_t spare_bytes_ = 0;
  std::int64_t probe_bytes_ = 0;
};

}  // namespace kafka::client
