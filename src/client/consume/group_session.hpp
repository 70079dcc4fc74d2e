// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>

#include "base/time.hpp"
#include "client/cluster/broker_directory.hpp"
#include "client/cluster/metadata.hpp"
#include "client/cluster/stall_clock.hpp"
#include "client/cluster/wire.hpp"
#include "client/consume/group_status.hpp"
#include "client/consume/topic_pattern.hpp"
#include "group/membership.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// For each partition, the number of the assignment that gave it to this member. A partition may be lost and assigned
/// again before a poll reports the loss. Meanwhile, another member may have read it and committed a higher offset.
using tenures = std::map<topic_partition, std::uint64_t>;
/// For a commit that the coordinator alone shall judge, whoever has the partition.
inline constexpr std::uint64_t any_tenure = UINT64_MAX;

/// What the group reports to the consumer, in order.
struct group_news {
  group::membership_news::kind what{};
  /// Revoking and lost: the partitions that go. Assigned: the new partitions, with their stored offsets below.
  std::vector<topic_partition> partitions;
  /// For assigned: the stored offset of each partition; -1: nothing is stored.
  std::map<topic_partition, group::stored_offset> stored;
  /// For assigned: partitions that were created while the group was reading their topic, or after it had.
  std::set<topic_partition> added_later;
  /// The partitions whose topic was recreated since this member first got partitions of it.
  std::set<topic_partition> made_again;
  /// For assigned: the tenures to name in commits of these partitions.
  tenures since;
  /// For lost and failed.
  error why;
};

/// A consumer's group: finds the coordinator, and connects member, offsets and metadata. Pure.
class group_session {
 public:
  group_session(const consumer_config& config, std::vector<std::shared_ptr<assignor>> assignors, std::uint64_t seed);

  void subscribe(std::set<std::string> topics, metadata& cluster, steady_time now);
  /// The coordinator matches `pattern` if it supports that (KIP-848). Otherwise the client does: the pattern is then a
  /// std::regex that must match the whole name of a topic.
  void subscribe_matching(const std::string& pattern, metadata& cluster, steady_time now, topic_matcher own = {});
  void polled(steady_time now);
  /// For a user who applies assignments, and has to hear all that bears on them. They are reported at once and whole,
  /// without their stored offsets. Partitions of deleted topics are revoked, and all are lost when the coordinator has
  /// confirmed nothing for a session timeout.
  void make_offers();
  /// Gives up partitions that were announced as revoking. The group is informed once all pending offsets are stored, at
  /// `until` at the latest. No offset of these partitions is stored after that.
  void give_up(std::vector<topic_partition> partitions, steady_time until) {
    wait_to_part({std::move(partitions), false}, until);
  }
  /// Gives up everything and leaves the group, under the same conditions.
  void leave(steady_time until) { wait_to_part({{}, true}, until); }
  /// Whether the member has left, and every requested commit has succeeded or failed.
  [[nodiscard]] bool is_over() const noexcept { return partings_.empty() && member_->is_gone() && offsets_.is_idle(); }
  /// Stores offsets. Of partitions that the group assigns, it stores only those that this member has held without
  /// interruption since the tenure in `heard`, which the caller knew when it read the records. Others are refused with
  /// illegal_generation. This does not rely on the coordinator, because that of an empty group accepts any offset sent
  /// without a generation.
  void commit(operation_id operation, group::offsets::positions what, const tenures& heard, steady_time deadline);
  /// Requests the stored offsets; take_looked_up() returns them, at `deadline` those that are known.
  void look_up(operation_id operation, std::set<topic_partition> partitions, steady_time deadline);
  /// Requests the stored offsets of partitions that start there, and retries for as long as it takes;
  /// take_stored_positions() returns them.
  void look_up_positions(const std::vector<topic_partition>& partitions);
  /// The partitions that look_up_positions() has requested so far start somewhere else, or are not read at all.
  void forget_positions() noexcept { without_position_.clear(); }

  void step(metadata& cluster, request_id& next_id, steady_time now, std::vector<outgoing>& out);
  std::vector<node> on_reply(reply& answer, steady_time now);
  void fail_all(const error& why);
  [[nodiscard]] steady_time deadline() const;

  [[nodiscard]] std::vector<group_news> take_news() { return std::exchange(news_, {}); }
  [[nodiscard]] std::vector<group::offsets::committed> take_committed();
  struct looked_up {
    operation_id operation = 0;
    group::offsets::positions what;
    error failure;
  };
  [[nodiscard]] std::vector<looked_up> take_looked_up() { return std::exchange(looked_up_, {}); }
  /// An offset of -1: nothing is stored.
  [[nodiscard]] group::offsets::positions take_stored_positions() { return std::exchange(stored_positions_, {}); }
  /// What currently keeps this member out of its group, or from its stored offsets. The client keeps trying.
  [[nodiscard]] const error& last_failure() const noexcept;

  // --- what makes no progress (group_session_stalls.cpp)

  /// Whether somebody waits for this group.
  [[nodiscard]] bool is_wanted() const noexcept;
  /// To be called regularly; `step` is the time since the last check. Appends the group if it makes no progress.
  void check_stall(const metadata& cluster, const broker_directory& brokers, steady_time now,
                   steady_time::duration step, std::vector<found_stall>& out);
  /// Why the group has made no progress for long; no error if it has.
  [[nodiscard]] const error& stalled() const noexcept { return stalled_; }
  /// The error with the name of the group.
  [[nodiscard]] error named(const error& why) const;

  /// The subscribed topics; empty while a pattern selects them.
  [[nodiscard]] const std::set<std::string>& topics() const noexcept { return topics_; }
  [[nodiscard]] const group::membership& membership() const noexcept { return *member_; }

 private:
  enum class asked : std::uint8_t { coordinator, member, commit, fetch, status };
  struct sent_request {
    asked what{};
    api_key key{};
    std::int32_t node = any_node;
    steady_time at{};
  };
  struct pending_lookup {
    operation_id operation = 0;
    std::set<topic_partition> missing;
    group::offsets::positions found;
    steady_time deadline = never;
  };

  /// Partitions to give up, or a departure, that wait until offsets are stored.
  struct parting {
    std::vector<topic_partition> partitions;
    bool leaves = false;
  };

  void wait_to_part(parting what, steady_time until);
  /// Completes the partings that need not wait any more.
  void part(steady_time now);
  void step_member(metadata& cluster, request_id& next_id, steady_time now, std::vector<outgoing>& out);
  void revoked(const std::vector<topic_partition>& partitions, steady_time now);
  void use(group_protocol protocol, steady_time now);
  void resubscribe(metadata& cluster, steady_time now);
  void match_here(metadata& cluster, steady_time now);
  /// Whether to change to the classic protocol, because the broker does not support the newer one, or not for this
  /// group.
  [[nodiscard]] bool turns_classic(const reply& answer) const;
  void pass_topics(metadata& cluster, steady_time now);
  void take_member_news(const metadata& cluster);
  void take_assigned(const std::vector<topic_partition>& partitions, const metadata& cluster);
  void take_found(const metadata& cluster);
  void answer_lookups(const group::offsets::found& found);
  void expire_lookups(steady_time now);
  [[nodiscard]] bool is_subscribed() const noexcept { return !topics_.empty() || !pattern_.empty(); }
  /// Whether the offsets stored before an assignment decide which of its partitions are new.
  [[nodiscard]] bool needs_history() const;
  [[nodiscard]] bool waits_for_history() const;
  /// Why offsets read under this tenure (0: none) must not be stored; no error if they may be.
  [[nodiscard]] error refusal(const topic_partition& where, std::uint64_t heard) const;
  void find_coordinator(request_id& next_id, steady_time now, std::vector<outgoing>& out);
  void ask_coordinator(request_id& next_id, steady_time now, std::vector<outgoing>& out);
  void ask(asked what, any_request request, lane on, std::int16_t version_max, steady_time deadline,
           request_id& next_id, std::vector<outgoing>& out);
  std::vector<node> on_coordinator(const reply& answer, steady_time now);
  bool on_member(reply& answer, steady_time now);
  /// Treats the member's request to the former coordinator as lost: a JoinGroup may wait there for minutes, in vain.
  void leave_former_coordinator(steady_time now);
  /// Treats the member's last request as lost.
  void forget_member_request(error why, steady_time now);
  void retry_coordinator(const error& why, steady_time now);
  /// Whether partitions cannot be read yet, because the stored offsets are not known.
  [[nodiscard]] bool lacks_offsets() const {
    return !awaited_.empty() || !without_position_.empty() || waits_for_history();
  }
  /// A subscribed partition that no other member has; nothing if there is none, or none is known.
  [[nodiscard]] std::optional<topic_partition> free_partition(const metadata& cluster) const;
  /// Whether a coordinator has returned an error that is no part of a usual rebalance, since the member was last
  /// settled.
  [[nodiscard]] bool was_refused() const;
  [[nodiscard]] static bool is_usual(const error& refusal);
  [[nodiscard]] error why_waiting(const broker_directory& brokers, steady_time now) const;
  /// Asks the coordinator what the group waits for, if that may explain why this member waits.
  void request_status(request_id& next_id, steady_time now, std::vector<outgoing>& out);
  void on_status(const reply& answer);
  /// Whether a request is unanswered that the group may hold back while it waits for other members.
  [[nodiscard]] bool is_held() const { return !member_asks_.held_in.empty() && in_flight_.contains(member_asks_.id); }
  /// Fails the calls that wait for the coordinator. Partitions that are to be read keep waiting for their offsets.
  void fail_waiting(const error& why);

  consumer_config config_;
  group::member_settings settings_;
  std::uint64_t seed_;
  std::unique_ptr<group::membership> member_;
  group_protocol protocol_ = group_protocol::classic;
  bool protocol_chosen_ = false;
  bool member_is_new_ = false;  // it does not have the subscription yet
  group::offsets offsets_;
  random_source random_;

  std::set<std::string> topics_;
  std::string pattern_;
  bool matches_here_ = false;
  bool cannot_match_ = false;  // the coordinator turned out not to support it
  bool ever_polled_ = false;
  bool makes_offers_ = false;
  topic_matcher own_matcher_;  // used in the place of the pattern where this client matches; may be null
  steady_time polled_at_{};

  std::int32_t coordinator_ = -1;
  bool finding_ = false;
  /// In a row; includes coordinators that were found but then were not the coordinator.
  unsigned failures_ = 0;
  steady_time find_at_{};
  error last_error_;
  std::int32_t commit_generation_ = -1;
  std::map<request_id, sent_request> in_flight_;
  steady_time stepped_at_{};
  /// The member's last request, which may have been answered since, and the node that it went to.
  struct {
    request_id id = 0;
    std::int32_t node = -1;
    bool waits_for_others = false;
    /// The state in which the group may leave it unanswered for minutes; empty: in none.
    std::string_view held_in;
  } member_asks_;
  std::uint64_t passed_version_ = 0;
  group::topic_names passed_wanted_;
  std::set<uuid> passed_ids_;
  group::topic_ids ids_;
  bool topics_changed_ = false;
  /// Each topic as it was when this member first got partitions of it.
  struct beginning {
    uuid id;
    std::size_t partitions = 0;
  };
  std::map<std::string, beginning> beginnings_;
  /// How many partitions of each topic the group had read before this member joined or changed its subscription. Other
  /// members may start with a topic at the same time; offsets that they store then do not make other partitions new
  /// ones.
  group::offsets::extent read_before_;
  bool history_asked_ = false;
  bool history_known_ = false;
  bool leaving_ = false;
  /// By the number under which `offsets_` reports that the wait is over. These numbers are higher than those of
  /// commits.
  std::map<operation_id, parting> partings_;
  operation_id next_parting_ = operation_id{1} << 63U;
  std::vector<group::offsets::committed> committed_;
  /// Assigned partitions whose stored offsets are not known yet.
  std::set<topic_partition> awaited_;
  /// Manually assigned partitions whose stored offsets are not known yet.
  std::set<topic_partition> without_position_;
  group::offsets::positions stored_positions_;
  /// The tenures of the assigned partitions.
  tenures tenures_;
  std::uint64_t last_tenure_ = 0;
  /// Revocations that were announced and not completed yet, and how many of them were overtaken by a loss.
  std::size_t open_revokes_ = 0;
  std::size_t overtaken_revokes_ = 0;
  std::vector<pending_lookup> lookups_;
  std::vector<looked_up> looked_up_;
  std::vector<group_news> news_;

  /// How long the member has tried to join or to learn its offsets, and how long it has had no partitions.
  stall_clock joining_;
  stall_clock idle_;
  error stalled_;
  /// The last error that a coordinator returned.
  error last_refusal_;
  std::optional<group_status> status_;
  bool status_wanted_ = false;
  steady_time status_due_{};
  std::chrono::milliseconds status_pause_{};
};

}  // namespace kafka::client
