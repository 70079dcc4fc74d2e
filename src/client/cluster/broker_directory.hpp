// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "base/backoff.hpp"
#include "base/time.hpp"
#include "client/cluster/attempt_budget.hpp"
#include "client/cluster/bootstrap_timeout.hpp"
#include "client/cluster/login_gate.hpp"
#include "client/cluster/login_pacer.hpp"
#include "client/cluster/outages/outage_log.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

/// Tracks the brokers and the connections to them, and decides when to connect again. Pure: it opens no connection
/// itself.
///
/// A connection is identified by (node, lane). Bootstrap servers are nodes with negative ids. They are kept after
/// metadata has named the real brokers, as a fallback when every known broker is gone (KIP-899, KIP-1102).
///
/// An address may pass to another broker. Such a connection fails like any other, before it carries a request. The
/// client moves to another cluster only if it has lost its own, and a bootstrap server belongs to the other one.
/// broker_directory_identity.cpp has these rules, and those for brokers whose metadata lags.
///
/// A rejected login or certificate is final only for a client that no broker has ever accepted, because its settings
/// are probably wrong. Later, it cannot be told from a broker that is overloaded or starting, or from a rotation in
/// progress. So it is retried, for at most rejected_login_timeout.
class broker_directory {
 public:
  enum class state : std::uint8_t {
    ready,       ///< Requests may be sent.
    connecting,  ///< The connection is being opened; wait.
    waiting,     ///< The broker failed recently; a new attempt starts when its back-off ends.
    unknown,     ///< No such node.
    refused,     ///< The broker does not accept this client; see why_refused().
  };

  /// How far a connection has come. A handshake is decided when the client is accepted or finally rejected.
  enum class stage : std::uint8_t { connecting, accepted, responding, decided };

  struct link {
    connection_id id = 0;
    bool ready = false;
    protocol::api_versions versions;
    std::size_t in_flight = 0;
    /// The last request on this connection got no response. The failure of a request is reported before the end of its
    /// connection.
    bool let_down = false;
    /// Its last request is a fetch, although it belongs to another lane.
    bool is_lent = false;
    /// Until when the broker reads nothing from this connection, because of a quota.
    steady_time paused_until{};
    /// For a connection from connect_early() that no request has needed: when it is closed. Otherwise `never`.
    steady_time unused_until = never;
    /// When it is closed unless a request comes first; see close_idle_calls().
    steady_time idle_until = never;
    /// The last progress of a message that takes long, and until when it counts as being in transit.
    net::event::progress transfer;
    steady_time transfer_until{};
    /// Nothing has shown yet that the peer belongs to the client's cluster.
    bool is_unverified = false;
    /// It leads to a bootstrap server of any cluster, because the client had lost its own. No broker takes it over
    /// before a Metadata response has named that cluster.
    bool may_be_foreign = false;
    /// When its responses last seemed outdated.
    steady_time lagged_at{};
    /// The latest series of coordinator lookups.
    struct {
      steady_time first{};
      steady_time last{};
      unsigned count = 0;
    } lookups;
    /// Until it is ready: from when on its silence counts.
    steady_time quiet_since{};
    stage reached = stage::connecting;
    /// No request needs this particular broker.
    bool is_for_any = false;
    bool overlaps = false;
  };

  broker_directory(const connection_config& config, std::vector<node> bootstrap, std::uint64_t seed);
  [[nodiscard]] const connection_config& config() const noexcept { return config_; }
  [[nodiscard]] attempt_budget& attempts() noexcept { return attempts_; }
  /// Replaces the bootstrap servers. Those that stay keep their connections.
  void set_bootstrap(std::vector<node> bootstrap, network_actions& out);

  /// Takes the brokers that metadata named. A broker whose address changed gets new connections. A broker that is gone
  /// keeps its connections until they are idle. Metadata that `is_outdated` neither moves nor removes a broker that has
  /// a ready connection.
  void update(const std::vector<node>& brokers, network_actions& out, bool is_outdated = false);

  /// A broker reports that this client's metadata is outdated (KIP-1102). Until metadata names the brokers again,
  /// requests that any broker can answer go to the bootstrap servers, whose host names are resolved again. Does nothing
  /// with metadata_recovery::none.
  void start_anew(network_actions& out);
  /// Metadata requests have failed for a long time: the next one goes to a bootstrap server. Does nothing with
  /// metadata_recovery::none.
  void ask_bootstrap_next();
  /// While no broker works, keeps the back-off of the bootstrap servers short, and ends that of the brokers when a
  /// connection succeeds. librdkafka has this effect, because it forgets all brokers then.
  void rebootstrap_quickly() noexcept { rebootstraps_quickly_ = config_.metadata_recovery != metadata_recovery::none; }

  /// A Metadata response on this connection named its cluster, after `round_trip`. Returns why the response must not be
  /// used. If the client moves to that cluster instead, all other connections are closed.
  [[nodiscard]] error on_cluster_id(connection_id connection, const std::string& cluster_id,
                                    steady_time::duration round_trip, steady_time now, network_actions& out);
  /// Whether an address may have passed to another broker since the last call. That is a reason to request metadata.
  [[nodiscard]] bool take_misrouting() noexcept { return std::exchange(has_misrouting_, false); }
  /// Requests on lane::fetch name topics only by id, so another cluster would reject them.
  void fetches_by_id() noexcept { fetches_by_id_ = true; }

  /// The broker of this connection may have outdated metadata. Connects to another one, which choose() then prefers.
  void look_elsewhere(connection_id connection, steady_time now, network_actions& out);
  /// A FindCoordinator response arrived. If the client keeps asking, the responses may be outdated.
  void on_coordinator_lookup(connection_id connection, steady_time now, network_actions& out);

  /// Adds brokers that a response named together with a new leader (KIP-951). Removes none.
  void learn(const std::vector<node>& brokers, network_actions& out);

  /// Returns the state of the connection to (node, lane). Starts to connect if there is none and its back-off is over.
  /// The connection to a bootstrap server becomes that of the broker at the same address, which saves a login.
  [[nodiscard]] state acquire(std::int32_t node_id, lane on, steady_time now, network_actions& out);
  /// The same for the result of choose(). While that server does not respond, further ones are tried.
  [[nodiscard]] state acquire_for_any(std::int32_t node_id, lane on, steady_time now, network_actions& out);
  /// Both close the overlapping attempts that this one has overtaken, so that only one server gets a login.
  void on_accepted(connection_id connection, net::event::accepted how, steady_time now, network_actions& out);
  void on_handshake_progress(connection_id connection, steady_time now, network_actions& out);
  /// Opens a connection that will probably be needed soon, unless the broker has failed recently. Until acquire() is
  /// called for it, a failure to reach the broker is not logged and causes no back-off.
  void connect_early(std::int32_t node_id, lane on, steady_time now, network_actions& out);
  /// If a bootstrap server has the address of this broker, moves its control connection to the broker's lane `on`.
  void reuse_bootstrap(std::int32_t node_id, lane on, steady_time now);
  /// For a lookup that may use either lane: lane::control if the broker has that connection, and else lane::calls.
  [[nodiscard]] lane control_or_calls(std::int32_t node_id, steady_time now);
  /// Makes close_unused() also close a connection of lane::calls that has been idle for 30 seconds. If a later request
  /// shows that it was still needed, the next one to that broker is kept like any other.
  void close_idle_calls() noexcept { closes_idle_calls_ = true; }
  /// Ten seconds after connect_early(), closes those of its connections that no request has needed. Also closes the
  /// connections to bootstrap servers then, if a broker's control connection can take their requests.
  void close_unused(steady_time now, network_actions& out);
  /// When to call close_unused() next.
  [[nodiscard]] steady_time unused_at() const noexcept { return unused_at_; }
  /// The connection; only after acquire() returned `ready`.
  [[nodiscard]] link& ready_link(std::int32_t node_id, lane on);

  /// The node for a request that any broker can answer: one with a ready connection on this lane, else one that is not
  /// backing off. Known brokers come before bootstrap servers, and the least recently tried comes first. A broker that
  /// pauses because of a quota is chosen only if no other is known. Of the ready connections, those that seemed to lag
  /// come last. Nothing while all back off. With `pending` attempts, it is the next node to connect to.
  [[nodiscard]] std::optional<std::int32_t> choose(lane on, steady_time now,
                                                   std::span<const std::int32_t> pending = {});

  /// Why no request may go to this broker at present, or to any broker (any_node). No error if requests may be sent.
  /// While rejections are retried, the error is retriable, and there is none for any_node.
  [[nodiscard]] const error& why_refused(std::int32_t node_id, steady_time now) const;
  /// The user made a call: brokers that refused this client may be tried once more.
  void user_called(steady_time now);
  /// The next login has another password or other certificates, so it does not wait for the pause after a rejection.
  void credentials_changed();
  /// A broker has accepted another client with the same settings.
  void on_accepted_elsewhere();
  /// The error for requests that waited for a connection which ended with `why`. It is retriable once the client has
  /// been accepted, unless rejections have lasted too long.
  [[nodiscard]] error judge(const error& why, refusal refused, steady_time now) const;

  /// A response arrived.
  void heard(connection_id connection, steady_time now);
  /// A message that takes long has made progress, so its broker does not hang.
  void moved(connection_id connection, const net::event::progress& transfer, steady_time now);
  /// Describes the message that takes long on this connection and is making progress; empty if there is none.
  [[nodiscard]] std::string slow_transfer(std::int32_t node_id, lane on, steady_time now) const;
  /// Names all leaders whose responses are overdue. Requests that any broker can answer avoid them.
  void set_silent(const std::set<std::int32_t>& leaders);
  /// Closes a connection without a back-off for its broker.
  void abandon(connection_id connection, const std::string& why, network_actions& out);
  /// For a connection that the caller opens and manages itself.
  [[nodiscard]] connection_id new_connection_id() noexcept { return next_connection_++; }
  /// Those that may still be used.
  [[nodiscard]] std::vector<std::int32_t> bootstrap_servers() const;

  /// The node and lane of a connection; find() returns nothing for a closed one.
  struct broker_lane {
    std::int32_t node_id = 0;
    client::lane lane{};
    friend auto operator<=>(const broker_lane&, const broker_lane&) = default;
  };
  [[nodiscard]] std::optional<broker_lane> find(connection_id connection) const;
  [[nodiscard]] bool is_lent(broker_lane where) const;
  /// Exchanges a lent connection for that of the broker's fetch lane. False unless that one is ready and idle.
  [[nodiscard]] bool replace_lent(broker_lane where);

  void ready(connection_id connection, protocol::api_versions versions, network_actions& out);
  /// The connection ended; returns its node and lane.
  std::optional<broker_lane> closed(connection_id connection, const error& why, steady_time now, network_actions& out,
                                    refusal refused = refusal::none);
  /// The broker reads nothing more from this connection until then, because the client uses up its quota.
  void throttled(broker_lane where, steady_time now, steady_time until, network_actions& out);
  [[nodiscard]] bool throttles(std::int32_t node_id, steady_time now) const {
    const auto found = brokers_.find(node_id);
    return found != brokers_.end() && now < found->second.throttled_until;
  }
  /// The brokers whose condition changed since the last call; no bootstrap servers.
  [[nodiscard]] std::vector<broker_condition> take_conditions();
  /// `host:port (id N)` of a node, for errors.
  [[nodiscard]] std::string describe(std::int32_t node_id) const;
  /// Connections wait for their login; no error: none does any more. Explains requests that time out meanwhile, unless
  /// a connection has failed. `has_failed`: an attempt to get what the login needs did.
  void login_awaited(const error& why, bool has_failed, steady_time now);
  /// Whether last_failure() is only what connections wait for.
  [[nodiscard]] bool awaits_login() const noexcept { return awaited_login_ && last_failure_ == awaited_login_; }
  /// Why a connection last failed: the cause for errors of requests that time out. None if the last connection
  /// succeeded.
  [[nodiscard]] const error& last_failure() const noexcept { return last_failure_; }
  /// Empty until metadata name it.
  [[nodiscard]] const std::string& cluster_id() const noexcept { return cluster_id_; }
  /// The brokers that metadata name; before there are any, the bootstrap servers.
  [[nodiscard]] std::vector<std::int32_t> known() const;
  /// For one of these.
  [[nodiscard]] const node& address_of(std::int32_t node_id) const { return brokers_.at(node_id).address; }
  /// Null if there is no such node.
  [[nodiscard]] const node* find_address(std::int32_t node_id) const {
    const auto found = brokers_.find(node_id);
    return found == brokers_.end() ? nullptr : &found->second.address;
  }
  /// Why the last connection to this broker failed; no error after a success.
  [[nodiscard]] const error& why_unreachable(std::int32_t node_id) const;
  /// When a new connection to (node, lane) may be tried; `never` while one is open or being opened.
  [[nodiscard]] steady_time retry_at(std::int32_t node_id, lane on) const;
  /// When choose() may find a node for the lane again, or acquire_for_any() may begin a further attempt.
  [[nodiscard]] steady_time next_retry(lane on) const;

  // --- telemetry. A failure or a quota on lane::telemetry does not affect the broker's other connections.

  /// How many connections have become ready so far.
  [[nodiscard]] std::uint64_t connections_created() const noexcept { return connections_created_; }
  /// Whether any broker has listed the telemetry APIs on its latest connection.
  [[nodiscard]] bool offers_telemetry() const noexcept { return offers_telemetry_; }
  /// Whether brokers have rejected this client, and none has accepted it since.
  [[nodiscard]] bool is_login_in_doubt() const noexcept { return gate_.is_in_doubt(); }
  /// Returns `current` as long as it is usable and has not failed. Otherwise returns a random broker of the metadata,
  /// preferably a reachable one that is known to offer telemetry. -1 if there is none.
  [[nodiscard]] std::int32_t choose_for_telemetry(std::int32_t current, bool has_failed, random_source& random) const;
  /// Closes the telemetry connections to all brokers but this one.
  void close_telemetry(std::int32_t except, network_actions& out) { close_lanes(true, except, out); }
  void close_all_but_telemetry(network_actions& out) { close_lanes(false, any_node, out); }

 private:
  struct broker {
    node address;
    std::string name;  // to_string(address); part of every reply
    bool in_metadata = false;
    bool outdated = false;  // named only by metadata that the cluster has declared outdated
    bool silent = false;
    bool is_lost = false;  // it has failed since a response last named it
    error refused_for;
    unsigned failures = 0;
    steady_time retry_at{};
    steady_time last_tried{};
    steady_time keeps_calls_until{};  // a connection of lane::calls that is opened before then is not closed early
    std::map<lane, link> links;
    error last_failure;
    steady_time throttled_until{};
    steady_time reported_throttling = steady_time::min();
    std::optional<bool> offers_telemetry;  // unknown before the first connection
  };

  void add(const node& address, network_actions& out);
  void close_all(broker& entry, const char* why, network_actions& out);
  /// Sets what the handshake of a new connection checks.
  void identify(broker_lane where, link& made, action::open_connection& opening, steady_time now) const;
  /// Whether no broker of the latest metadata works.
  [[nodiscard]] bool has_lost_cluster() const;
  /// The same, and another broker has one of the addresses.
  [[nodiscard]] bool may_be_replaced() const;
  /// Another broker has the address of this one.
  void on_misrouting(const broker& entry, network_actions& out);
  [[nodiscard]] std::vector<std::int32_t> connecting_nodes(lane on) const;
  /// Begins a further attempt if one is due. Returns when to call it again.
  [[nodiscard]] steady_time overlap(lane on, steady_time now, network_actions& out);
  /// Closes the redundant attempts on the lane of a connection that are at an earlier stage.
  void end_overlap(broker_lane ahead, connection_id by, stage reached, network_actions& out);
  /// Closes the silent attempts that overlapped one which has timed out. They began only a moment later, and if they
  /// timed out too, choose() would avoid their servers although a new connection may work.
  void end_later_attempts(lane on, connection_id timed_out, network_actions& out);
  void open_early(std::int32_t node_id, lane on, steady_time now, network_actions& out);
  void close_link(connection_id connection, const char* why, network_actions& out);
  void close_lanes(bool of_telemetry, std::int32_t except, network_actions& out);
  /// Gives a broker the connection of the bootstrap server at its address. False: there is none that can be used.
  bool take_over(broker& entry, lane from, lane to, steady_time now);
  [[nodiscard]] steady_time next_attempt(const broker& entry) const noexcept;
  [[nodiscard]] bool backing_off(const broker& entry, steady_time now) const noexcept;
  void on_refusal(broker& entry, refusal refused, const error& why, steady_time now);
  /// Whether host names have failed to resolve for as long as the user allows (bootstrap_resolve_timeout).
  [[nodiscard]] bool gives_names_up(const error& why, steady_time now);
  /// Lets all calls fail with this error until the next attempt; does nothing without an error.
  void give_up(error why, steady_time now);
  /// Lets the brokers that have rejected the client be tried at once.
  void end_login_pauses() noexcept;
  /// Whether an attempt is in progress after a refusal. Only one is made at a time.
  [[nodiscard]] bool is_trying_again() const noexcept;
  /// Whether the bootstrap servers are no longer used.
  [[nodiscard]] bool bootstrap_is_over() const;

  connection_config config_;
  std::string cluster_id_;  // empty: not known
  /// Until then, the addresses are taken on trust, unless a connection was ever lost.
  steady_time trusted_until_{};
  bool has_lost_connection_ = false;
  bool has_misrouting_ = false;
  bool fetches_by_id_ = false;
  bool closes_idle_calls_ = false;
  bool rebootstraps_quickly_ = false;
  random_source random_;
  std::map<std::int32_t, broker> brokers_;
  std::map<connection_id, broker_lane> lanes_;
  connection_id next_connection_ = 1;
  std::uint64_t connections_created_ = 0;
  bool offers_telemetry_ = false;
  steady_time unused_at_ = never;
  error last_failure_;
  error awaited_login_;
  steady_time login_arrived_at_{};  // a wait for a token is no silence of a broker
  std::map<lane, steady_time> overlap_at_;
  bool was_accepted_ = false;
  attempt_budget attempts_;
  login_gate gate_;
  login_pacer logins_;
  bootstrap_timeout bootstrap_timeout_;
  outage_log outages_;
  std::set<std::int32_t> changed_;
  /// Since when every attempt has failed to resolve a host name; `never` once any attempt got further.
  std::optional<steady_time> unresolved_since_;
};

}  // namespace kafka::client
