// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "base/backoff.hpp"
#include "base/time.hpp"
#include "client/cluster/cluster_view.hpp"
#include "client/cluster/leader_disputes.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

/// Keeps the metadata of the topics that the client needs, and decides when to request it again. Pure.
///
/// A lagging broker may report an older leader epoch (KIP-320), or the former id of a recreated topic. That is ignored
/// unless leader_disputes finds that the cluster has really gone back. If a response reports an error for a partition
/// or topic, what was known of it is kept. A response may also lack a topic, so other machines must not drop state such
/// as sequence numbers only because the last response did not name its topic.
class metadata {
 public:
  metadata(const connection_config& config, bool allow_auto_create, std::uint64_t seed)
      : config_(config), allow_auto_create_(allow_auto_create), random_(seed) {}

  /// A caller needs this topic. If it is unknown, it is looked up at once, and again with back-off until `until` while
  /// it does not exist. Known topics are kept fresh from then on. If `until` is not `never`, the caller waits for
  /// something that the view lacks, perhaps only another partition. A topic that is known or was refused is then
  /// requested again, after pauses that grow while the responses do not help.
  void want(std::string_view topic, steady_time until, steady_time now);
  /// Records for this topic wait until `until`. If the topic is missing and may be created, one more request asks the
  /// broker to create it. Unlike want(), this ends with that request, and does not slow down those for other topics.
  /// A further call asks again, at most every retry_backoff_max.
  void want_created(std::string_view topic, steady_time until, steady_time now);
  /// Ends the unlimited waits for missing topics, except those that are needed. A topic that matches the pattern is
  /// still requested, after growing pauses. Call this whenever the view or the needs have changed.
  void release_missing(const std::function<bool(const std::string& topic)>& is_needed, steady_time now);
  /// Forgets topics that nobody has wanted or used for this long. A
  /// producer forgets only this metadata, never the sequence numbers of a partition: the broker would take a record
  /// with a reused number for a duplicate, and the record would be lost.
  void forget_after(std::chrono::milliseconds idle) noexcept { idle_max_ = idle; }
  /// For consumers, which want topics without a limit: forgets those that were not needed during two periodic
  /// refreshes.
  void forget_unless(std::function<bool(const std::string& topic)> is_needed) { is_needed_ = std::move(is_needed); }
  /// Whether the topic is kept fresh.
  [[nodiscard]] bool follows(std::string_view topic) const { return interests_.contains(topic); }
  /// Marks the topic as used, so that it is not forgotten.
  void use(std::string_view topic, steady_time now);
  /// Sets the topic ids whose names are needed; replaces those of the previous call. Their topics are kept fresh once
  /// they are known. Brokers that cannot look up topics by id (before 2.8) never send ids either.
  void want_ids(std::set<uuid> ids, steady_time now);
  /// Requests all topics that match, including future ones. Null ends this.
  void want_matching(std::function<bool(std::string_view topic)> matches, steady_time now, bool with_internal = false);
  /// The names of the matching topics; nothing until the first response.
  [[nodiscard]] const std::optional<std::set<std::string>>& matching() const noexcept { return matching_; }
  /// A broker's response showed that the metadata is wrong: request it again soon.
  void invalidate() noexcept {
    stale_ = is_invalidated_ = true;
    only_new_ = false;
  }
  /// The caller waits until as_of() has reached `wanted`. There is no pause after a successful request for that.
  void refresh_since(steady_time wanted, steady_time now) {
    if (in_flight_ && asked_at_ >= wanted && (asked_ == question::names || asked_ == question::everything)) return;
    invalidate();
    ask_soon(now);
  }
  void refresh_by(steady_time when) noexcept { look_again_at_ = std::min(look_again_at_, when); }
  /// Invalidates, because a request to the leader of this partition failed.
  void on_leader_failed(const topic_partition& where) {
    invalidate();
    disputes_.on_failure(where);
  }
  /// The leader has served a request for this partition.
  void on_leader_served(const topic_partition& where) { disputes_.end(where); }
  /// Without disputes, on_leader_failed() only invalidates, and on_leader_served() does nothing.
  [[nodiscard]] bool has_disputes() const noexcept { return !disputes_.empty(); }
  /// A broker named a newer leader in its response (KIP-951).
  void learn_leader(std::string_view topic, std::int32_t partition, std::int32_t leader, std::int32_t leader_epoch);
  /// The connections belong to this cluster; empty: that is not known. The response that showed it may have gone to
  /// another machine.
  void learn_cluster(const std::string& id);

  /// The request to send now, if one is due and none is in flight.
  [[nodiscard]] std::optional<outgoing> next_request(request_id id, steady_time now);
  /// The request in flight if it names no topic, although a topic is wanted by now; otherwise 0. While it still waits
  /// for its connection, replacing it saves a round trip.
  [[nodiscard]] request_id replaceable_request() const noexcept {
    return in_flight_ && has_new_question_ ? request_without_topics_ : 0;
  }
  /// That request will not be sent, and gets no reply.
  void on_taken_back() noexcept { in_flight_ = false; }
  /// Handles the reply. Returns the brokers that it names, for the directory; none after a failure.
  std::vector<node> on_reply(reply& answer, steady_time now);
  /// Whether that response was older than the view.
  [[nodiscard]] bool was_outdated() const noexcept { return was_outdated_; }
  /// Whether another broker should be asked: that response was outdated, or responses have not helped for a while.
  [[nodiscard]] bool doubts_source() const noexcept { return doubts_source_; }
  [[nodiscard]] steady_time deadline() const;
  /// Whether requests have failed for config.rebootstrap_trigger; true only once per such period.
  [[nodiscard]] bool is_lost(steady_time now) noexcept;

  [[nodiscard]] const cluster_view& view() const noexcept { return view_; }
  /// From now on, take_changes() is called after each change of the view.
  void collect_changes() noexcept { collects_changes_ = true; }
  /// The names of the topics that changed in the view, or left it, since the last call; nothing if all may have
  /// changed.
  [[nodiscard]] std::optional<std::vector<std::string>> take_changes();
  /// For each partition, the racks of its replicas as far as they are known, sorted by name and without duplicates
  /// (KIP-881). An unavailable broker keeps its rack. Empty if nothing is known. Changes only together with the view's
  /// version.
  [[nodiscard]] std::vector<std::vector<std::string>> racks_of(std::string_view topic) const;
  /// Whether the broker has a replica of a partition that this client uses, even if it is down.
  [[nodiscard]] bool has_replica_on(std::int32_t node_id) const;
  /// When the request was sent whose response the view holds; steady_time::min() before the first response.
  [[nodiscard]] steady_time as_of() const noexcept { return as_of_; }
  /// When the last response about this topic came; steady_time{} if none has.
  [[nodiscard]] steady_time refreshed_at(std::string_view topic) const {
    const auto found = interests_.find(topic);
    return found == interests_.end() ? steady_time{} : found->second.answered_at;
  }
  /// How many requests about topics were sent, and the number of the latest one that the view answers. Whatever
  /// happened before request asked() + 1 is in the view once answered() has reached that number.
  [[nodiscard]] std::uint64_t asked() const noexcept { return questions_; }
  [[nodiscard]] std::uint64_t answered() const noexcept { return answered_; }
  /// The last failure of a whole request, as the cause for other errors; none after a success.
  [[nodiscard]] const error& last_failure() const noexcept { return last_failure_; }

 private:
  static constexpr steady_time none = steady_time::min();
  struct interest {
    /// Until when a caller waits for the topic to appear.
    steady_time wanted_until{};
    /// Until when a request may create the topic because of want_created(). `none` after the broker has denied the
    /// creation: want_created() then has no effect until the topic appears.
    steady_time creates_until{};
    steady_time used_at{};
    bool looked_up = false;  // a response has covered it, even if the topic does not exist
    /// By release_missing(), and not wanted without a limit since.
    bool is_released = false;
    /// When a caller last needed more than the last response had; `none` if no caller has since.
    steady_time insisted_at = none;
    steady_time answered_at{};
    unsigned vain_answers = 0;                        // in a row, each requested because the one before did not help
    uuid former_id;                                   // before the topic was last recreated
    std::vector<std::vector<std::int32_t>> replicas;  // of each partition; not in the view, because that is copied
  };

  void add_change(const std::string& topic) {
    if (collects_changes_) changed_.push_back(topic);
  }
  void ask_soon(steady_time now);
  /// A caller needs more than the last response had.
  void insist(interest& asked, steady_time now);
  void on_response(interest& asked, steady_time now);
  [[nodiscard]] steady_time next_attempt(const interest& asked, steady_time from);
  /// Whether a caller waits for a missing topic, or the topic was never requested. Only then may a request create it.
  [[nodiscard]] bool is_awaited(const std::string& name, const interest& asked, steady_time now) const;
  void ask_for_names(protocol::metadata_request& request, steady_time now);
  void learn_racks(const std::vector<protocol::metadata_response::broker>& response);
  void forget_idle(steady_time now);
  void forget_unneeded(steady_time now);
  void drop_from_view(const std::string& topic);
  bool merge(protocol::metadata_response& response, steady_time now);
  bool merge_topic(protocol::metadata_response::topic& topic, steady_time now);
  void merge_partitions(protocol::metadata_response::topic& topic, topic_view& known, interest& asked, steady_time now);
  void begin_merge(const protocol::metadata_response& response, const reply& answer);
  void enter_cluster(const std::string& id, bool has_same_logs);
  /// Whether to keep the known leader of this partition although the response names `reported`, with an older epoch.
  [[nodiscard]] bool keeps_leader(const topic_view& known, std::int32_t partition, std::int32_t reported,
                                  steady_time now);
  /// Whether to keep the known topic although the response has its former id.
  [[nodiscard]] bool keeps_topic(const topic_view& known, steady_time now);
  void judge_source(bool is_complete, steady_time now);
  void schedule_retry(steady_time now);
  /// When to request metadata although nothing is known to be wrong.
  [[nodiscard]] steady_time refresh_at() const noexcept;

  connection_config config_;
  bool allow_auto_create_;
  bool collects_changes_ = false;
  std::vector<std::string> changed_;
  bool all_changed_ = false;
  /// When forget_idle() may find a topic to forget.
  steady_time forget_at_ = never;
  std::optional<std::chrono::milliseconds> idle_max_;
  std::function<bool(const std::string&)> is_needed_;
  random_source random_;
  cluster_view view_;
  std::map<std::string, interest, std::less<>> interests_;
  /// The topics for which is_awaited() may be true, so that a request for a new topic need not look at all others.
  std::set<std::string, std::less<>> open_;
  std::map<std::int32_t, std::string> racks_;  // by node
  std::set<uuid> ids_;
  std::function<bool(std::string_view)> matches_;
  bool matches_internal_ = false;
  std::optional<std::set<std::string>> matching_;
  /// What the request in flight asks for.
  enum class question : std::uint8_t { names, awaited, ids, everything };
  question asked_ = question::names;
  bool in_flight_ = false;
  request_id request_without_topics_ = 0;  // the last request, if it named no topic
  steady_time asked_at_{};
  steady_time as_of_ = steady_time::min();
  std::uint64_t questions_ = 0;
  std::uint64_t answered_ = 0;
  bool stale_ = false;
  bool only_new_ = false;          // stale_ only because of topics that no response has covered
  bool has_new_question_ = false;  // since the last request
  unsigned failures_ = 0;
  unsigned timeouts_ = 0;  // in a row
  steady_time not_before_{};
  /// Whether the response being merged has a partition without a leader, and how many in a row had one.
  bool leaderless_ = false;
  unsigned leaderless_answers_ = 0;
  steady_time look_again_at_ = never;
  steady_time insisted_due_ = never;  // when the next request is due because of insist()
  steady_time refreshed_at_{};
  bool refreshed_once_ = false;
  error last_failure_;
  steady_time failing_since_ = never;
  std::string cluster_id_;
  leader_disputes disputes_;
  /// Whether invalidate() was called since the last request, and before it.
  bool is_invalidated_ = false;
  bool was_invalidated_ = false;
  /// Since when responses were needed, but changed no leader.
  steady_time vain_since_ = never;

  // Of the response that is being merged, or was merged last.
  std::string answered_by_;  // its broker, as text
  std::vector<std::int32_t> listed_brokers_;
  bool has_reliable_epochs_ = true;
  bool has_changed_leader_ = false;
  bool was_outdated_ = false;
  bool doubts_source_ = false;
};

}  // namespace kafka::client
