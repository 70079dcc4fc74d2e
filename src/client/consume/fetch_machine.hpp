// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <system_error>
#include <unordered_map>
#include <utility>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/consumer.hpp>
#include <kafka/error.hpp>

#include "base/backoff.hpp"
#include "base/time.hpp"
#include "client/cluster/broker_directory.hpp"
#include "client/cluster/fetch_size.hpp"
#include "client/cluster/metadata.hpp"
#include "client/cluster/outages/outage_reporter.hpp"
#include "client/cluster/outages/stall_clock.hpp"
#include "client/cluster/wire.hpp"
#include "client/consume/consume_messages.hpp"
#include "client/consume/consumer_rules.hpp"
#include "client/consume/fetch_budget.hpp"
#include "client/consume/fetch_session.hpp"
#include "group/offsets.hpp"
#include "protocol/records/record_batch_reader.hpp"

namespace kafka::client {

/// Fetches ahead for the assigned partitions. It resolves positions, groups partitions into requests by the broker to
/// read from, follows leaders, and reads from followers that are nearer (KIP-392). After a leader change it checks that
/// the records read so far are still in the log (KIP-320). It stops while the budget is used up. Pure except for the
/// budget.
class fetch_machine {
 public:
  /// `wall_clock` is called when a position is reset to a time before now. It returns milliseconds since 1970.
  fetch_machine(const consumer_config& config, std::shared_ptr<fetch_budget> budget,
                std::function<timestamp_ms()> wall_clock, std::uint64_t seed, const consumer_rules& rules = {});

  using assigned = fetch_start;
  /// A partition is not read while this names another topic than the one with its name, because the group may give
  /// that one's partition to another member. See membership::assigned_topic.
  void restrict_to(std::function<uuid(const topic_partition&)> assigned_topic) {
    assigned_topic_ = std::move(assigned_topic);
  }
  /// Enables on_query_reply(). Both arguments must outlive this.
  void use_connections(broker_directory& brokers, network_actions& out) noexcept {
    brokers_ = &brokers;
    network_ = &out;
  }
  /// Notes the leaders and the connection of a query, with which a partition can start sooner.
  void on_query_reply(const reply& answer, steady_time now);
  /// Replaces the whole assignment.
  void assign(const std::vector<assigned>& partitions, metadata& cluster, steady_time now);
  /// Adds to the assignment, or removes from it.
  void add(const std::vector<assigned>& partitions, metadata& cluster, steady_time now);
  void remove(const std::vector<topic_partition>& partitions);
  /// These partitions will soon be added, at the group's offsets or where consumer_config::offset_reset says. If that
  /// is the oldest offset, it is requested now.
  void look_ahead(const std::set<topic_partition>& partitions, const metadata& cluster, request_id& next_id,
                  steady_time now, std::vector<outgoing>& out);
  /// Moves one partition; ignored if it is not assigned.
  void seek(const assigned& to);
  /// The partitions that start at the group's stored offset, each returned once; set_positions() takes those offsets.
  [[nodiscard]] std::vector<topic_partition> take_without_position() { return std::exchange(without_position_, {}); }
  /// `cause_of` is asked about those without an offset.
  void set_positions(const group::offsets::positions& stored,
                     const std::function<start_cause(const topic_partition&)>& cause_of);
  /// Stops fetching a partition until it is moved; ignored if its version has changed.
  void stop(const topic_partition& partition, std::uint64_t version);
  /// For this topic, in the place of consumer_config::offset_reset.
  void set_reset(const std::string& topic, offset_reset policy) { own_resets_[topic] = policy; }
  void set_paused(const std::vector<topic_partition>& partitions, bool paused);
  /// Another cluster has replaced the client's. Partitions with an offset stop until they are moved.
  void on_new_cluster(const cluster_view& view);
  /// Nothing more will be read for now: closes the fetch sessions as soon as there are no partitions.
  void let_go() noexcept {
    letting_go_ = true;
    rearranged();
  }
  /// Stops reading for good. Closes the fetch sessions at the brokers, which takes a moment at most; then is_over() is
  /// true.
  void end(steady_time now);
  [[nodiscard]] bool is_over() const noexcept { return ending_ && closing_ == 0; }

  void step(metadata& cluster, request_id& next_id, steady_time now, std::vector<outgoing>& out);
  /// Handles the reply to a request; returns brokers that it named (KIP-951).
  std::vector<node> on_reply(reply& answer, metadata& cluster, steady_time now);

  [[nodiscard]] std::vector<fetched>& results() noexcept { return fetched_; }
  [[nodiscard]] std::vector<observed_request>& observed() noexcept { return observed_; }
  [[nodiscard]] std::vector<action::write_log> take_log() { return std::exchange(log_, {}); }
  [[nodiscard]] steady_time deadline(const metadata& cluster) const;
  /// How often a partition was looked at, to decide what to request for it. This must not follow the number of
  /// partitions while records arrive.
  [[nodiscard]] std::uint64_t looks() const noexcept { return looks_; }
  /// What is missing of the topics that are read, by topic name. Topics that brokers refuse are left out, because their
  /// partitions report the error.
  [[nodiscard]] outage_reporter::findings missing(const cluster_view& view) const;
  /// Whether the topic is being fetched by its id, so that its deletion would be noticed at once.
  [[nodiscard]] bool is_watching(const std::string& topic, steady_time now) const;
  [[nodiscard]] bool is_reading() const noexcept { return !states_.empty(); }
  [[nodiscard]] bool reads(const std::string& topic) const {
    const auto first = states_.lower_bound({topic, INT32_MIN});
    return first != states_.end() && first->first.topic == topic;
  }
  /// Checks all partitions; `step` is the time since the last check. Appends those that make no progress.
  void check_stalls(const metadata& cluster, const broker_directory& brokers, steady_time now,
                    steady_time::duration step, std::vector<found_stall>& out);
  /// Before this time check_stalls() would find nothing. It lies in the future only while no partition has news.
  [[nodiscard]] steady_time may_stall_from() const;

  enum class phase : std::uint8_t {
    placing,     ///< The group looks up the stored offset.
    looking_up,  ///< The position must be resolved to an offset.
    checking,    ///< After a leader change: does the new leader's log hold what was read? (KIP-320)
    probing,     ///< See epoch_probe.
    fetching,
    stopped,  ///< A bad batch is in the way, or there is no position to continue from; only seek or assign helps.
  };
  /// Nothing if the partition is not read.
  [[nodiscard]] std::optional<phase> phase_of(const topic_partition& partition) const {
    const auto found = states_.find(partition);
    return found == states_.end() ? std::nullopt : std::optional(found->second.state.now);
  }
  /// Counts the steps that have looked at all partitions. One follows each change of a phase.
  [[nodiscard]] std::uint64_t plans() const noexcept { return plans_; }

 private:
  [[nodiscard]] offset_reset reset_of(const topic_partition& where) const {
    const auto own = own_resets_.find(where.topic);
    return own == own_resets_.end() ? config_.offset_reset : own->second;
  }

  /// No topic is deleted, recreated and filled within this time; see doubts().
  static constexpr std::chrono::milliseconds name_trust{100};

  struct queried_topic {
    topic_view view;
    steady_time at{};
  };
  /// What all partitions of a response have in common.
  struct answer_origin {
    std::string broker;
    std::shared_ptr<fetch_charge> charge;
  };
  /// A response that waits for newer metadata.
  struct deferred_response {
    protocol::fetch_response::partition_data reported;
    answer_origin from;
    /// The least metadata::as_of() that confirms it.
    steady_time needs_view_of{};
  };
  struct turns_seen {
    std::int32_t source = -1;
    bool at_end = false;
    std::uint64_t count = 0;
  };
  /// Where and how a partition is fetched. Replaced by a seek, and when its topic is recreated.
  struct fetch_state {
    phase now = phase::looking_up;
    position wanted = position::newest();
    /// Why the look-up replaces an offset that was being read; no error if it does not.
    error moved_by;
    /// The end of the partition before the look-up by time began. Records that arrive during the look-up lie behind it.
    std::int64_t end_before = -1;
    std::int64_t offset = -1;
    /// Leader epoch of the batch before `offset` (KIP-320); -1: unknown. It advances with every batch, including
    /// control batches: with a lower epoch, the check after a leader change would find a truncation that never
    /// happened.
    std::int32_t offset_epoch = -1;
    /// The same, if that batch was fetched since the position was set. Requests name only this epoch: a follower may
    /// lack the epoch of a leader that has written nothing.
    std::int32_t fetched_epoch = -1;
    /// The leader epoch for which the position was found valid, and the epoch that the last request named.
    std::int32_t checked_epoch = -1;
    std::int32_t asked_epoch = -1;
    std::optional<epoch_probe> probe;
    /// A replica that is nearer than the leader, while the leader's recommendation is valid; -1: none.
    std::int32_t preferred = -1;
    steady_time preferred_until{};
    steady_time leader_only_until{};
    /// The broker to fetch from, as last decided.
    std::int32_t source = -1;
    /// See fetch_start; until a fetch has succeeded.
    start_cause otherwise = start_cause::out_of_range;
    /// It has no offset in the new cluster, which is reported as soon as the topic exists there.
    bool awaits_restart = false;
    /// The request in flight for this partition; 0: none. The response to any other belongs to a replaced position.
    request_id asked_by = 0;
    unsigned failures = 0;
    /// These count since records, or the end of the partition, were last reported: position resets, responses without
    /// progress, and the last error that the user received.
    unsigned resets = 0;
    unsigned standstills = 0;
    std::error_code reported_failure;
    steady_time retry_at{};
    /// The version of the view that proved wrong. The partition waits for a newer one, not for a time; 0: not waiting.
    std::uint64_t waits_for_metadata_after = 0;
    /// The last version of the metadata that has the topic but not the partition.
    std::uint64_t missing_in = 0;
    /// The number of the last response with records for this partition. Partitions with lower numbers are served first.
    std::uint64_t served = 0;
    /// The size that its next batches may have: that of the largest one in its last response, or a guess.
    std::size_t batch_bytes = 0;
    /// The partition's limit in its last fetch.
    std::size_t asked_bytes = 0;
    /// A response whose records may belong to another topic of the same name.
    std::optional<deferred_response> deferred;
    /// Since when fetches have followed each other without a gap or an error, and when the last one ended.
    steady_time watched_since{};
    steady_time watched_until = steady_time::min();
    /// The end of the partition was reported since the position was set.
    bool reported_end = false;
    /// It counts in source::backlogs.
    bool has_backlog = false;
    /// For check_stalls(): the ends as last reported, for all and for committed records; -1: unknown. How often the
    /// position moved. The last error, until a good response.
    std::int64_t end = -1;
    std::int64_t stable_end = -1;
    std::uint64_t moves = 0;
    error last_error;
    /// What was counted of the source's responses at the last check, and how often others were served meanwhile.
    turns_seen seen_turns;
    std::uint64_t turns_of_others = 0;
    stall_clock stalled;
  };
  /// The topic that a position belongs to, and what the metadata of `version` says of it.
  struct topic_state {
    uuid id = {};
    std::uint64_t version = 0;
    const topic_view* topic = nullptr;
    const partition_view* leader = nullptr;
    /// Owns `topic` and `leader` if they come from a query, because the view lacks the topic.
    std::shared_ptr<const queried_topic> queried = {};
  };
  /// `seen` and `state` are only ever reset as a whole.
  struct read_partition {
    std::uint64_t version = 0;
    bool paused = false;
    /// The highest leader epoch in which this topic has served a fetch of the partition; -1: none has.
    std::int32_t served_epoch = -1;
    topic_state seen;
    fetch_state state;
  };
  /// Whether the partition needs no request to its brokers.
  [[nodiscard]] static bool is_at_rest(const fetch_state& state) noexcept {
    return state.now == phase::placing || state.now == phase::stopped;
  }
  /// Whether the partition's next request is OffsetForLeaderEpoch.
  [[nodiscard]] static bool asks_for_epoch(const fetch_state& state) noexcept {
    return state.now == phase::checking || state.now == phase::probing;
  }
  using state_map = std::map<topic_partition, read_partition>;
  using entry = state_map::value_type;
  enum class purpose : std::uint8_t {
    lookup,
    check,
    fetch,
    farewell,   ///< Only closes a session.
    abandoned,  ///< A fetch whose response no partition needs.
  };
  struct sent_request {
    std::int32_t node_id = 0;
    purpose what{};
    steady_time at{};
    /// What its partitions have in asked_by.
    request_id asker = 0;
  };
  /// A broker to fetch from. Only one fetch at a time, because the broker answers the requests of a lane one by one.
  struct source {
    fetch_session session;
    fetch_size size;
    bool busy = false;
    /// An abandoned fetch blocks the fetch lane.
    bool has_abandoned = false;
    /// The connection of the last ListOffsets response, and until when fetches may use it.
    connection_id spare = 0;
    steady_time spare_until{};
    /// A quota has paused a fetch. The next pause must not block queries.
    bool was_throttled = false;
    /// When a response last took longer than name_trust, and when a quota or a delay last made it overdue by as much.
    steady_time slow_at{};
    steady_time overdue_at{};
    /// The request in flight has partitions whose end was not reported yet.
    bool awaits_ends = false;
    /// For how many partitions the broker had more records after its last response.
    std::size_t backlogs = 0;
    /// The value of receiving_time_ when the request in flight was sent.
    steady_time::duration receiving_time_before{};
    /// When the request in flight was sent, and how many bytes its response may have.
    steady_time asked_at{};
    std::int32_t bytes_max = 0;
    /// How many responses came without an error, and how many of them had no room for all partitions with records.
    std::uint64_t responses = 0;
    std::uint64_t full_responses = 0;
    /// Responses in a row that refused the session.
    unsigned refused_sessions = 0;
    /// The version of its last response; -1: unknown.
    std::int16_t version = -1;
    /// Whether a request can name the epoch of the last record that was read; the broker checks then whether it still
    /// has that record.
    [[nodiscard]] bool knows_last_epochs() const noexcept { return version >= 12; }

    // For renew(): what held when the partitions of the last request were chosen, and what happened since.
    std::uint64_t arrangement = 0;
    /// When the first request with this arrangement was sent.
    steady_time arranged_at{};
    std::uint64_t view = 0;
    bool sent_last_epoch = false;
    /// When another broker may become the right one for a partition.
    steady_time chosen_until{};
    /// A partition could not be requested because of the request in flight.
    bool others_wait = false;
    /// The partitions that the last response named.
    std::vector<entry*> named;
  };
  /// A response that a step has yet to follow up.
  struct answered_fetch {
    std::int32_t node_id = 0;
    request_id asker = 0;
  };
  /// A request of look_ahead() that no partition has used yet.
  struct lookup_ahead {
    request_id id = 0;
    std::vector<topic_partition> partitions;
    /// The version of the metadata that it was based on.
    std::uint64_t view = 0;
    steady_time valid_until{};
    std::optional<reply> answer;
  };
  using by_node = std::map<std::int32_t, std::vector<entry*>>;

  void start(entry& partition, const assigned& from);
  /// Reads what metadata says of the partition, and notices a recreated topic.
  void look(entry& partition, metadata& cluster);
  [[nodiscard]] const partition_view* leader_for(entry& partition, metadata& cluster, steady_time now);
  /// Decides what to request for a partition now, and adds it to one of the three. False: to none.
  bool plan(entry& partition, metadata& cluster, steady_time now, by_node& lookups, by_node& checks, by_node& fetches);
  /// A request without partitions.
  [[nodiscard]] protocol::list_offsets_request blank_lookup() const;
  static void add_to_lookup(protocol::list_offsets_request& request, const topic_partition& where,
                            std::int32_t leader_epoch, std::int64_t timestamp);
  void send_lookup(std::int32_t node_id, const std::vector<entry*>& partitions, request_id id, steady_time now,
                   std::vector<outgoing>& out);
  void send_check(std::int32_t node_id, const std::vector<entry*>& partitions, request_id id, steady_time now,
                  std::vector<outgoing>& out);
  void send_fetch(std::int32_t node_id, std::vector<entry*>& partitions, const metadata& cluster,
                  std::int32_t bytes_max, request_id id, steady_time now, std::vector<outgoing>& out);
  /// A request without partitions.
  [[nodiscard]] protocol::fetch_request blank_fetch(const source& from, std::int32_t bytes_max, steady_time now) const;
  [[nodiscard]] fetch_wish wish_for(entry& partition, const source& from) const;
  /// How many bytes to fetch of a partition whose batches have up to this size.
  [[nodiscard]] std::size_t partition_limit(std::size_t batch_bytes) const noexcept;
  void ask_fetch(std::int32_t node_id, protocol::fetch_request&& request, steady_time now, request_id id,
                 std::vector<outgoing>& out);
  /// Adds the request to `out`. The caller may change the returned request until the next call.
  outgoing& ask(purpose what, std::int32_t node_id, any_request&& request, steady_time now,
                std::chrono::milliseconds timeout, request_id id, std::vector<outgoing>& out);
  /// The lane for a quick request that a fetch will follow.
  [[nodiscard]] lane lane_before_fetch(std::int32_t node_id) const;
  void send_last(std::int32_t node_id, source& from, request_id id, steady_time now, std::vector<outgoing>& out);

  // --- how much is fetched (fetch_machine_flow.cpp)

  /// Lets the budget decide whether to stop fetching.
  void check_budget(steady_time now);
  /// How many bytes a response of this broker may have when this many brokers are read from.
  [[nodiscard]] std::int32_t share_of(const source& from, std::size_t brokers) const;
  /// A broker returns a batch above a partition's limit only for the first partition of a response. The others that
  /// got nothing, although the response had `room` bytes left, raise their limits towards its size.
  void unblock_backlogs(const sent_request& sent, const source& from, std::size_t room);
  void count_backlogs(const sent_request& sent, source& from);
  /// Call it after the partitions of a response with so many `bytes` of records were handled.
  void fit_size(const sent_request& sent, source& from, fetch_size::response seen, std::size_t bytes,
                bool is_throttled);

  // --- what follows a response without a look at every partition (fetch_machine_renewal.cpp)

  /// Sends the next fetch after each response, if it differs from the last one only in partitions that the response
  /// named. False, without any effect, if step() must look at all partitions.
  [[nodiscard]] bool renew(const metadata& cluster, request_id& next_id, steady_time now, std::vector<outgoing>& out);
  [[nodiscard]] bool can_renew(const answered_fetch& last, const metadata& cluster, steady_time now) const;

  // --- look-ups before their partitions are added (fetch_machine_ahead.cpp)

  /// Stores the reply if it belongs to one of lookups_ahead_.
  [[nodiscard]] bool keep_lookup_ahead(reply& answer);
  /// Gives these look-ups to the partitions that need them by now, and drops those that are outdated.
  void use_lookups_ahead(metadata& cluster, steady_time now);

  // --- starting after a query (fetch_machine_queries.cpp)

  /// For a partition whose topic the view lacks: connects to the leader that a query has found, and adopts it if a
  /// fetch can be sent at once.
  void use_queried_leader(entry& partition, metadata& cluster, steady_time now);
  /// Whether the response to such a fetch can be used. If not, the partition waits for the view, without an error.
  [[nodiscard]] bool confirms_queried(entry& partition, std::int16_t error_code, bool by_name);
  /// The lane of source::spare, if that can take a fetch now.
  [[nodiscard]] std::optional<lane> spare_lane(std::int32_t node_id, const metadata& cluster, steady_time now) const;
  /// The spare lane while the fetch lane is connecting or blocked, unless all partitions are at their ends.
  [[nodiscard]] lane lane_of_fetch(std::int32_t node_id, const std::vector<entry*>& partitions, const metadata& cluster,
                                   steady_time now);
  /// Stops waiting for fetches that brokers hold only for removed or moved partitions, where there is a spare lane.
  void abandon_fetches(const metadata& cluster, steady_time now);

  // --- responses (fetch_machine_answers.cpp)

  /// The partition that this request asked about; null if its position was replaced meanwhile.
  [[nodiscard]] entry* asked(request_id id, std::string_view topic, std::int32_t partition);
  /// The topic was recreated under the same name: nothing known of the old one is valid any more.
  ///
  /// Java's client and librdkafka keep the offset then, and skip as many records of the new topic. One response is
  /// enough to decide, because waiting for another could not tell more: a lagging broker that reports an older id than
  /// the first one this client has seen cannot be told from a current one. It makes the client repeat records.
  void recreated(entry& partition, const topic_view& topic);
  [[nodiscard]] std::optional<position> start_for(const entry& partition, start_cause cause) const;
  void observe(const sent_request& sent, const reply& answer, steady_time now);
  void on_failure(request_id id, const error& why, metadata& cluster, steady_time now);
  void on_lookup(const protocol::list_offsets_response& response, const reply& answer, metadata& cluster,
                 steady_time now);
  void on_fetch(const sent_request& sent, protocol::fetch_response& response, reply& answer, metadata& cluster,
                steady_time now);
  /// The broker does not support the check: continues as if nothing were missing.
  void skip_check(request_id id);
  static void skip_check(fetch_state& state);
  void on_check(const protocol::offset_for_leader_epoch_response& response, const reply& answer, metadata& cluster,
                steady_time now);
  /// `epoch` is the last leader epoch that the present log shares with what was read, and `end_offset` is where it ends
  /// there; -1: the position's epoch is higher than any that the leader has. A lower epoch counts as a truncation even
  /// if it was copied from another cluster, because an unclean election looks the same. That repeats records, but skips
  /// none.
  void diverged(entry& partition, std::int32_t epoch, std::int64_t end_offset, steady_time now);
  /// Whether a response must be held, because it names the topic without its id and the topic may have been recreated.
  ///
  /// A fetch by name does not say which topic it read, but a waiting one fails when its topic is deleted. So records
  /// are held only until the client has metadata from after the last gap between fetches, with the topic id that the
  /// position belongs to. Brokers 2.8 to 3.0 know ids but fetch by name. Older brokers have no ids. If a topic is
  /// recreated there between two fetches, with leader epochs that are no lower and as many records, the consumer
  /// continues at the old offset, and no response shows it.
  [[nodiscard]] bool doubts(entry& partition, protocol::fetch_response::partition_data& response,
                            const answer_origin& from, metadata& cluster, steady_time now);
  /// Handles a held response once the metadata has come; false if it must still wait.
  [[nodiscard]] bool resume_deferred(entry& partition, metadata& cluster, steady_time now);
  void on_partition(entry& partition, protocol::fetch_response::partition_data& response, const answer_origin& from,
                    metadata& cluster, steady_time now);
  void on_records(entry& partition, protocol::fetch_response::partition_data& response, const answer_origin& from,
                  steady_time now);
  /// The response had batches, but all of them lie before the position.
  void on_standstill(entry& partition, steady_time now);
  void on_error(entry& partition, const error& why, metadata& cluster, steady_time now);
  void leave_follower(fetch_state& state, steady_time now);
  void out_of_range(entry& partition, const error& why, steady_time now);
  void reset(entry& partition, start_cause cause, const error& otherwise, steady_time now);
  /// Applies start_of(). If that has no position, reports `otherwise` and stops the partition.
  void move_to_start(entry& partition, start_cause cause, const error& otherwise);
  void report(const entry& partition, const error& failure);
  /// What is reported of a partition besides batches.
  [[nodiscard]] fetched news_of(const entry& partition) const;

  // --- what makes no progress (fetch_machine_stalls.cpp)

  /// Counts responses that brought the partition nothing because others had their turn.
  void count_turns(fetch_state& state, bool is_at_end) const;
  /// When the request in flight for the partition should have been answered; never: there is none.
  [[nodiscard]] steady_time answer_due(const fetch_state& state) const;
  [[nodiscard]] error why_stalled(const entry& partition, const metadata& cluster, const broker_directory& brokers,
                                  steady_time now) const;

  consumer_config config_;
  consumer_rules rules_;
  std::shared_ptr<fetch_budget> budget_;
  std::function<timestamp_ms()> wall_clock_;
  std::function<uuid(const topic_partition&)> assigned_topic_;
  broker_directory* brokers_ = nullptr;
  network_actions* network_ = nullptr;
  /// What queries have found of topics. It stays out of the view, whose topics are refreshed.
  std::map<std::string, std::shared_ptr<const queried_topic>> queried_;
  backoff pause_;
  random_source random_;
  state_map states_;
  /// While the fetch_budget is shared: the partitions that were behind their end, or did not know it, at the last
  /// response with a backlog. 0 before that.
  std::size_t behind_ = 0;
  std::unordered_map<request_id, sent_request> in_flight_;
  std::map<std::int32_t, source> sources_;
  /// When a partition that waits for no response needs a step.
  [[nodiscard]] steady_time due_of(const read_partition& partition, const metadata& cluster) const;

  /// With many partitions, looking at each of them is the largest part of a step. So a step does nothing if nothing
  /// happened since the last one: no call that changes a partition, and none of these.
  struct circumstances {
    std::uint64_t view = 0;
    bool is_full = false;
    friend bool operator==(const circumstances&, const circumstances&) = default;
  };
  [[nodiscard]] circumstances now_there(const metadata& cluster) const {
    return {cluster.view().version, budget_->is_full()};
  }
  /// A call changed a partition, or which ones there are.
  void rearranged() noexcept {
    changed_ = true;
    ++arrangement_;
  }
  bool changed_ = true;
  std::uint64_t arrangement_ = 1;
  circumstances planned_for_;
  /// When the next step is needed, as of the last one.
  steady_time due_{};
  /// Fetches that were answered since the last step. Partitions without news still name them in asked_by.
  std::vector<answered_fetch> answered_fetches_;
  std::vector<lookup_ahead> lookups_ahead_;
  std::vector<fetch_wish> changes_;  // only used by renew(); a member so that its memory is reused
  /// The last check_stalls() found no partition waiting, and none has had news since.
  bool is_idle_ = false;
  /// When the budget last stopped fetching, and for how long.
  steady_time stopped_at_{};
  steady_time::duration stopped_for_{};
  /// The fetch_size::idle_time() of the broker that last returned records.
  steady_time::duration idle_time_{};
  /// The sum of the transfer times of all responses.
  steady_time::duration receiving_time_{};
  bool letting_go_ = false;
  bool ending_ = false;
  /// Requests in flight that close sessions.
  std::size_t closing_ = 0;
  /// After end(): when they are not waited for any longer.
  steady_time closed_at_ = never;
  std::uint64_t turn_ = 0;
  std::uint64_t looks_ = 0;
  std::uint64_t plans_ = 0;
  std::vector<topic_partition> without_position_;
  std::vector<fetched> fetched_;
  std::map<std::string, offset_reset> own_resets_;
  /// The topics that were known at a failover, with the partitions that have been fetched since.
  std::map<std::string, std::set<std::int32_t>> moved_topics_;
  std::vector<observed_request> observed_;
  std::vector<action::write_log> log_;
};

}  // namespace kafka::client
