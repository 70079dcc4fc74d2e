// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>

#include "base/time.hpp"
#include "client/cluster/broker_directory.hpp"
#include "client/cluster/metadata.hpp"
#include "client/cluster/outages/stall_clock.hpp"
#include "client/cluster/wire.hpp"
#include "client/consume/assignment_change.hpp"
#include "client/consume/consumer_rules.hpp"
#include "client/consume/coordinator_finder.hpp"
#include "client/consume/group_assignment.hpp"
#include "client/consume/group_stalls.hpp"
#include "client/consume/group_subscription.hpp"
#include "client/consume/offset_lookups.hpp"
#include "client/consume/topic_pattern.hpp"
#include "client/consume/topics/topic_history.hpp"
#include "client/consume/topics/topic_id_gate.hpp"
#include "group/membership.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// A consumer's group. Runs the member, sends the requests of its parts to the coordinator, and passes the responses
/// back. Pure.
class group_session {
 public:
  group_session(const consumer_config& config, std::vector<std::shared_ptr<assignor>> assignors, std::uint64_t seed,
                const consumer_rules& rules = {});
  group_session(const group_session&) = delete;
  group_session& operator=(const group_session&) = delete;
  ~group_session() = default;

  void subscribe(std::set<std::string> topics, metadata& cluster, steady_time now);
  /// The coordinator matches `pattern` if it supports that (KIP-848). Otherwise the client does: the pattern is then a
  /// std::regex that must match the whole name of a topic.
  void subscribe_matching(const std::string& pattern, metadata& cluster, steady_time now, topic_matcher own = {});
  void polled(steady_time now);
  /// Gives up partitions that were announced as revoking. The group is informed once all pending offsets are stored, at
  /// `until` at the latest. No offset of these partitions is stored after that.
  void give_up(std::vector<topic_partition> partitions, steady_time until) {
    assignment_.release(std::move(partitions), until);
  }
  /// Gives up everything and leaves the group, under the same conditions.
  void leave(steady_time until) { assignment_.leave(until); }
  /// Whether the member has left, and every requested commit has succeeded or failed.
  [[nodiscard]] bool is_over() const noexcept {
    return !assignment_.is_releasing() && member_->is_gone() && offsets_.is_idle();
  }
  /// Why leave() has dropped offsets; no error if it has not.
  [[nodiscard]] const error& uncommitted() const noexcept { return assignment_.uncommitted(); }
  /// Stores offsets. Of partitions that the group assigns, it stores only those that this member has held without
  /// interruption since the ownership id in `heard`, which the caller knew when it read the records. Others are refused
  /// with illegal_generation. This does not rely on the coordinator, because that of an empty group accepts any offset
  /// sent without a generation. For `is_renewal` see group::offsets::renew.
  void commit(operation_id operation, group::offsets::positions what, const ownership_ids& heard, steady_time deadline,
              bool is_renewal = false);
  /// Requests the stored offsets; take_looked_up() returns them, at `deadline` those that are known. Like all look-ups,
  /// it waits for earlier commits of these partitions.
  void look_up(operation_id operation, const std::set<topic_partition>& partitions, steady_time deadline) {
    lookups_.add_call(operation, partitions, deadline);
  }
  /// Ends a commit or a look-up. `take_back` is asked whether a request has certainly not left this client, and then
  /// prevents that it does.
  void cancel(operation_id operation, const std::function<bool(request_id)>& take_back);
  /// Requests the stored offsets of partitions that start there, and retries for as long as it takes;
  /// take_stored_positions() returns them, and cause_of() is up to date by then.
  void look_up_positions(const std::vector<topic_partition>& partitions);
  /// Why the group has no offset for such a partition.
  [[nodiscard]] start_cause cause_of(const topic_partition& where, const cluster_view& view);
  /// The partitions that look_up_positions() has requested so far start somewhere else, or are not read at all.
  void forget_positions() { lookups_.cancel_manual(); }

  /// `take_back` is as for cancel().
  void step(metadata& cluster, request_id& next_id, steady_time now, std::vector<outgoing>& out,
            const std::function<bool(request_id)>& take_back, const topic_id_gate::watched& is_watched);
  std::vector<node> on_reply(reply& answer, steady_time now);
  /// Another cluster has replaced the client's. The member loses its partitions, so that it reads the group's offsets
  /// there. Commits fail with illegal_generation, unless their offsets are of the new cluster.
  void on_new_cluster(const cluster_view& view, steady_time now, const std::function<bool(request_id)>& take_back);
  void fail_all(const error& why);
  [[nodiscard]] steady_time deadline() const;

  [[nodiscard]] std::vector<assignment_change> take_news() { return assignment_.take_changes(); }
  /// Whether the member is in no rebalance, and take_news() has or had all partitions that it knows of.
  [[nodiscard]] bool is_settled() const {
    if (membership().current_state() != group::membership::state::stable) return false;
    return membership().wanted_ids().empty() && lookups_.partitions_waiting() == 0;
  }
  [[nodiscard]] std::vector<group::offsets::committed> take_committed() { return assignment_.take_committed(); }
  using looked_up = offset_lookups::result;
  [[nodiscard]] std::vector<looked_up> take_looked_up() { return lookups_.take_results(); }
  /// An offset of -1: nothing is stored.
  [[nodiscard]] group::offsets::positions take_stored_positions() { return lookups_.take_manual(); }
  /// What currently keeps this member out of its group, or from its stored offsets. The client keeps trying.
  [[nodiscard]] const error& last_failure() const noexcept;

  // --- what makes no progress

  /// Whether somebody waits for this group.
  [[nodiscard]] bool is_wanted() const noexcept;
  /// Whether check_stall() could find something.
  [[nodiscard]] bool may_stall() const;
  /// To be called regularly; `step` is the time since the last check. Appends the group if it makes no progress.
  void check_stall(const metadata& cluster, const broker_directory& brokers, steady_time now,
                   steady_time::duration step, std::vector<found_stall>& out);
  /// Why the group has made no progress for long; no error if it has.
  [[nodiscard]] const error& stalled() const noexcept { return stalls_.stalled(); }
  [[nodiscard]] bool awaits_others() const noexcept { return stalls_.awaits_others(); }
  /// The error with the name of the group.
  [[nodiscard]] error named(const error& why) const;

  /// The subscribed topics; empty while a pattern selects them.
  [[nodiscard]] const std::set<std::string>& topics() const noexcept { return subscription_.topics(); }
  /// The same, or the topics that the client has found to match.
  [[nodiscard]] const std::set<std::string>& known_topics(const metadata& cluster) const noexcept {
    return subscription_.known_topics(cluster);
  }
  [[nodiscard]] const group::membership& membership() const noexcept { return *member_; }
  [[nodiscard]] const coordinator_finder& coordinator() const noexcept { return coordinator_; }

 private:
  enum class asked : std::uint8_t { coordinator, member, commit, fetch, status, ids_for_commit, ids_for_lookup };
  struct sent_request {
    asked what{};
    api_key key{};
    std::int32_t node = any_node;
    steady_time at{};
  };

  /// Whether the offset belongs to another log than the partition's assignment.
  [[nodiscard]] bool is_foreign(const topic_partition& where, const group::stored_offset& offset) const {
    return group::differ(offset.log(), {cluster_number_, member_->assigned_topic(where)});
  }
  /// Replaces the member by a new one.
  void use(group_protocol protocol, steady_time now);
  void resubscribe(metadata& cluster, steady_time now);
  /// Whether the member must know the topics for which the group has offsets.
  [[nodiscard]] bool needs_history() const;
  [[nodiscard]] bool waits_for_history() const;
  /// Reports the assigned partitions whose offsets have arrived.
  void receive_offsets(metadata& cluster, const topic_id_gate::watched& is_watched, steady_time now);
  /// The topics that must pass lookup_gate_.
  [[nodiscard]] std::set<std::string> topics_looked_up() const;
  /// Whether partitions cannot be read yet, because the committed offsets are not known.
  [[nodiscard]] bool lacks_offsets() const { return lookups_.partitions_waiting() > 0 || waits_for_history(); }
  /// The state in which the group may hold back the member's request in flight for minutes; empty: in none.
  [[nodiscard]] std::string_view awaited_in() const {
    return in_flight_.contains(member_asks_.id) ? member_asks_.awaited_in : std::string_view();
  }
  [[nodiscard]] error why_waiting(const broker_directory& brokers, steady_time now) const;
  /// Fails the calls that wait for the coordinator. Partitions that are to be read keep waiting for their offsets.
  void fail_waiting(const error& why);

  // --- requests

  /// The deadline of a request that a broker responds to at once.
  [[nodiscard]] steady_time short_deadline(steady_time now) const;
  void ask(asked what, any_request request, lane on, std::int16_t version_max, steady_time deadline,
           request_id& next_id, std::vector<outgoing>& out);
  /// False if the commit in flight may have left this client.
  [[nodiscard]] bool take_back_commit(const std::function<bool(request_id)>& take_back);
  void send_membership(request_id& next_id, steady_time now, std::vector<outgoing>& out);
  void send_offsets(metadata& cluster, const topic_id_gate::watched& is_watched, request_id& next_id, steady_time now,
                    std::vector<outgoing>& out);

  // --- responses (group_session_answers.cpp)

  std::vector<node> on_coordinator(const reply& answer, steady_time now);
  /// Whether to change to the classic protocol, because the broker does not support the newer one, or not for this
  /// group.
  [[nodiscard]] bool turns_classic(const reply& answer) const;
  bool on_member(reply& answer, steady_time now);
  /// Treats the member's last request as lost.
  void forget_member_request(const error& why, steady_time now);

  consumer_config config_;
  group::member_settings settings_;
  std::uint64_t seed_;
  std::unique_ptr<group::membership> member_;
  group_protocol protocol_ = group_protocol::classic;
  bool protocol_chosen_ = false;
  bool member_is_new_ = false;  // it does not have the subscription yet
  /// `never` before the first poll.
  steady_time polled_at_ = never;

  coordinator_finder coordinator_;
  group_subscription subscription_;
  group::offsets offsets_;
  offset_lookups lookups_{offsets_};
  topic_history history_;
  group_assignment assignment_;
  /// The gates are needed only if the coordinator does not take topic ids.
  bool commits_by_id_ = false;
  topic_id_gate commit_gate_;
  topic_id_gate lookup_gate_;
  group_stalls stalls_;

  std::uint64_t cluster_number_ = 0;
  std::map<request_id, sent_request> in_flight_;
  steady_time stepped_at_{};
  /// The generation of the last commit that was sent.
  std::int32_t commit_generation_ = -1;
  /// The member's last request, which may have been answered since, and the node that it went to.
  struct {
    request_id id = 0;
    std::int32_t node = -1;
    bool waits_for_others = false;
    std::string_view awaited_in;
  } member_asks_;
};

}  // namespace kafka::client
