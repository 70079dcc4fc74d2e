// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "base/backoff.hpp"
#include "base/time.hpp"
#include "group/log_id.hpp"
#include "group/open_calls.hpp"
#include "protocol/api.hpp"
#include "protocol/messages/group_offsets.hpp"

namespace kafka::group {

/// A position of a group in one partition: the offset of the next record to read.
struct stored_offset {
  std::int64_t offset = -1;
  std::int32_t leader_epoch = -1;
  std::string metadata = {};
  /// The id of its topic, if known. The topic may have been recreated since.
  uuid topic = {};
  /// The client's number for the cluster in which it has a meaning; see cluster_view::cluster_number.
  std::uint64_t cluster = 0;

  [[nodiscard]] log_id log() const noexcept { return {cluster, topic}; }
  friend bool operator==(const stored_offset&, const stored_offset&) = default;
};

/// The member in whose name offsets are committed.
struct committer {
  std::string group_id;
  std::string member_id = {};
  std::optional<std::string> instance_id = {};
  std::int32_t generation = -1;
  /// Whether offsets are also fetched in this name (KIP-848), so that a member with an old epoch does not get outdated
  /// offsets.
  bool names_itself_to_fetch = false;
};

/// The known ids of topics, by name.
using topic_ids = std::map<std::string, uuid>;

/// A request, and the newest version that can carry it.
template <class Request>
struct versioned {
  Request request;
  std::int16_t version_max = protocol::no_version;
};

/// Which rejected commits are sent again.
struct commit_retries {
  /// A coordinator may learn of a new topic late. After this many responses without the topic it counts as deleted, so
  /// that a group that revokes its partitions is not kept waiting. Eight take five seconds.
  unsigned unknown_topic_attempts = 8;
  /// Whether a commit that a rebalance has overtaken is sent again in the next generation.
  bool across_rebalances = true;
};

/// The offsets of one group: those to store, and those that are stored. Pure.
///
/// Only one commit is in flight at a time. The next one contains everything that was requested meanwhile, with the
/// latest offset of each partition. So offsets are always stored in the order in which they were requested.
///
/// Any number of calls may be open. Only a response, or the loss of partitions, looks at all of them.
class offsets {
 public:
  using positions = std::map<topic_partition, stored_offset>;

  offsets(std::chrono::milliseconds retry_backoff, std::chrono::milliseconds retry_backoff_max, std::uint64_t seed,
          commit_retries retries = {})
      : pause_{retry_backoff, retry_backoff_max}, random_(seed), retries_(retries) {}

  /// Stores these offsets. `ids` has the topic ids for offsets without one. An offset is never stored for another topic
  /// of the same name, with one exception: brokers before 4.1 store offsets by topic name, so a commit that is in
  /// flight while the topic is recreated may apply to the new topic. take_committed() reports `done`; 0 means that
  /// nobody waits. `refused`: why other offsets of the same call will not be stored.
  void commit(std::uint64_t done, positions what, steady_time deadline, const topic_ids& ids = {}, error refused = {});
  /// The same for offsets that a lookup has just returned, so that they do not expire. They are sent at most once,
  /// because another client may commit before a retry. await() does not wait for a request that has no other offsets.
  void renew(std::uint64_t done, positions what, const topic_ids& ids = {});
  /// Whether the commit in flight contains the offsets of this caller.
  [[nodiscard]] bool is_sent(std::uint64_t done) const;
  /// Whether a commit is in flight, and forget() has named all its partitions since.
  [[nodiscard]] bool has_forgotten_all_sent() const;
  /// The commit in flight never left the client: its offsets are pending again.
  void take_back_commit();
  /// Drops a commit that is not in flight, without a result. Earlier ones of its partitions are still sent. A renewal
  /// is dropped even in flight.
  void cancel_commit(std::uint64_t done);
  /// take_committed() reports `done` when all earlier offsets are stored or have failed, at the latest at `deadline`.
  void await(std::uint64_t done, steady_time deadline);
  /// Requests the stored offsets of these partitions. take_found() returns them.
  void fetch(const std::set<topic_partition>& partitions);
  /// Nobody needs this offset any more.
  void cancel_fetch(const topic_partition& partition);
  /// Calls of commit() or await(), and requests for offsets, are numbered from 1. These are the last numbers.
  [[nodiscard]] std::uint64_t commits_requested() const noexcept { return commits_requested_; }
  [[nodiscard]] std::uint64_t fetches_sent() const noexcept { return fetches_sent_; }
  /// For each partition with commits whose result is not reported yet, the number of the oldest one. Renewals do not
  /// count.
  [[nodiscard]] std::map<topic_partition, std::uint64_t> oldest_open_commits() const;
  /// Rises whenever a commit may have ended. Until then, oldest_open_commits() can only gain partitions.
  [[nodiscard]] std::uint64_t commit_ends() const noexcept { return commit_ends_; }
  /// Requests the topics for which the group has an offset in any partition. take_committed_topics() returns them.
  void ask_committed_topics() {
    topics_wanted_ = true;
    topics_were_last_ = false;
  }
  [[nodiscard]] bool awaits_committed_topics() const noexcept { return topics_wanted_ || topics_asked_; }
  /// No value until they are known. None if the broker does not support the request.
  [[nodiscard]] std::optional<std::set<std::string>> take_committed_topics() {
    return std::exchange(committed_topics_, std::nullopt);
  }
  /// Drops pending commits of these partitions, which the member no longer owns. A commit in flight is not
  /// retried for them.
  void forget(const std::set<topic_partition>& partitions, const error& why);

  /// The topics of the commit that next_commit() would return, as far as its callers have named their ids.
  [[nodiscard]] std::set<std::string> topics_due(steady_time now) const;
  /// `ids`: the currently known topic ids.
  [[nodiscard]] std::optional<versioned<protocol::offset_commit_request>> next_commit(const committer& who,
                                                                                      const topic_ids& ids,
                                                                                      steady_time now);
  [[nodiscard]] std::optional<versioned<protocol::offset_fetch_request>> next_fetch(const committer& who,
                                                                                    const topic_ids& ids,
                                                                                    steady_time now);

  struct answered {
    /// The coordinator must be looked up again.
    bool coordinator_moved = false;
    /// An error that concerns the membership; otherwise `none`.
    broker_errc refused = broker_errc::none;
    /// The broker does not know a topic id: the topic may have been recreated.
    bool topics_changed = false;
  };
  /// `still_member`: the group has not rebalanced since the request was sent. Otherwise a refusal only means that the
  /// request had an older generation, and offsets of partitions that are still owned are sent again with the new one.
  answered on_commit(const protocol::offset_commit_response* answer, const error& failure, const std::string& broker,
                     bool still_member, steady_time now);
  answered on_fetch(const protocol::offset_fetch_response* answer, const error& failure, const std::string& broker,
                    steady_time now);

  struct committed {
    std::uint64_t done = 0;
    positions what;
    error failure;
  };
  [[nodiscard]] std::vector<committed> take_committed() { return std::exchange(committed_, {}); }
  /// Stored offsets that were requested. An offset of -1 means that nothing is stored.
  struct found {
    positions what;
    /// Partitions whose offsets cannot be fetched, with the reasons. The next fetch has to wait for a while.
    std::map<topic_partition, error> failed;
    /// The number of the request.
    std::uint64_t fetch = 0;
  };
  [[nodiscard]] std::vector<found> take_found() { return std::exchange(found_, {}); }
  /// The error of requests for stored offsets, until one succeeds.
  [[nodiscard]] const error& last_failure() const noexcept { return last_failure_; }
  /// Why offsets are being sent again; no error if none are.
  [[nodiscard]] const error& last_commit_error() const noexcept { return last_error_; }
  /// How many calls are kept in memory. Successive commits that have timed out count as one.
  [[nodiscard]] std::size_t calls_kept() const noexcept { return callers_.size(); }
  /// Fails everything whose deadline has passed.
  void expire(steady_time now);
  void fail_all(const error& why);
  /// Fails all commits. Requests for stored offsets continue.
  void fail_commits(const error& why);
  [[nodiscard]] bool is_idle() const noexcept { return pending_.empty() && (!is_committing() || only_renews_); }
  /// `commit_from`: the caller holds back commits until then.
  [[nodiscard]] steady_time deadline(steady_time commit_from = {}) const;
  /// When expire() has something to do.
  [[nodiscard]] steady_time expiry() const noexcept { return callers_.deadline(); }

 private:
  struct position : stored_offset {
    /// How often the coordinator did not know the topic or did not respond for the partition.
    unsigned unknown = 0;
    /// The offset is not sent again, because the member no longer owns the partition, or because it is a renewal.
    bool given_up = false;
    /// A caller has named the id of the topic.
    bool is_named = false;
    /// The numbers of the calls that wait for this offset, or for an older one that it has replaced.
    std::set<std::uint64_t> callers = {};

    void replace(const stored_offset& by, bool is_renewal) {
      static_cast<stored_offset&>(*this) = by;
      unknown = 0;
      given_up = is_renewal;
    }
  };
  struct waiting {
    std::uint64_t done = 0;
    positions what;
    steady_time deadline = never;
    error refused;
    bool is_renewal = false;
  };
  using caller = open_calls<waiting>::iterator;

  void add_commit(waiting call, const topic_ids& ids);
  /// Makes an offset of the request in flight pending again, unless a newer one is.
  position& send_again(const topic_partition& where, position& sent);
  /// Replaces a call that has timed out, and the call before it, by one, if that has timed out too.
  void merge_with_previous(caller later);
  [[nodiscard]] bool is_committing() const noexcept { return sent_through_ != 0; }
  /// Drops pending offsets of topics that were deleted since.
  void drop_replaced(const topic_ids& ids);
  /// The part of a response about one partition, whatever the response's version.
  struct reported {
    topic_partition where;
    stored_offset stored;
    broker_errc code{};
  };
  [[nodiscard]] versioned<protocol::offset_fetch_request> request_for_topics(const committer& who);
  answered on_topics(const protocol::offset_fetch_response* answer, const error& failure, const std::string& broker,
                     steady_time now);
  [[nodiscard]] std::vector<reported> read(const protocol::offset_fetch_response& answer) const;
  void put_back(const std::set<topic_partition>& again) { wanted_.insert(again.begin(), again.end()); }
  /// Sends no fetch for a while. The pause grows with each failure.
  void pause_fetching(error why, steady_time now);
  void fetched_well();
  /// The results of a commit, by partition.
  struct verdicts {
    std::map<topic_partition, error> failures;
    std::set<topic_partition> again;
    /// Refused, but the member had already given up the partition. Only reported to callers whose partitions are all in
    /// here.
    std::map<topic_partition, error> gone;
  };
  [[nodiscard]] verdicts judge(const protocol::offset_commit_response& answer, const std::string& broker,
                               bool still_member, answered& out);
  /// `passes`: the error is temporary, and the offset may be stored later.
  void refuse(verdicts& said, const topic_partition& where, error why, bool passes);
  /// Completes the callers whose offsets are all stored or failed. The others keep waiting.
  void complete_callers(const verdicts& said, const error& whole);
  /// Fails the callers whose offsets were all dropped.
  void fail_forgotten(const error& why);
  /// Completes the await() calls when no commits are left.
  void release_idle();
  /// Reports the result of a call, and removes it. Returns the next one.
  caller finish(caller which, const std::map<topic_partition, error>& failures, const error& whole);

  backoff pause_;
  random_source random_;
  commit_retries retries_;
  std::map<topic_partition, position> pending_;
  std::map<topic_partition, position> sent_;
  /// The topics of the last request, for a response that has only their ids.
  std::map<uuid, std::string> sent_names_;
  /// The calls up to this number wait for sent_, and the later ones for pending_. 0 if no commit is in flight.
  std::uint64_t sent_through_ = 0;
  open_calls<waiting> callers_;
  std::uint64_t commit_ends_ = 0;
  std::uint64_t commits_requested_ = 0;
  bool only_renews_ = false;  // the commit in flight
  unsigned commit_failures_ = 0;
  steady_time commit_at_{};
  /// The client's own metadata is left out if it is longer. Falls to half of what a broker has rejected, so that few
  /// commits are rejected however the size changes.
  std::size_t own_metadata_bytes_max_ = SIZE_MAX;

  std::set<topic_partition> wanted_;
  std::set<topic_partition> asked_;
  std::map<uuid, std::string> asked_names_;
  std::uint64_t fetches_sent_ = 0;
  bool fetch_in_flight_ = false;
  bool topics_wanted_ = false;
  bool topics_were_last_ = false;
  bool topics_asked_ = false;  // by the request in flight
  std::optional<std::set<std::string>> committed_topics_;
  error last_failure_;
  bool by_group_ = true;        // use the format of version 8, until a broker does not support it (before 3.0)
  bool require_stable_ = true;  // likewise (before 2.5)
  unsigned fetch_failures_ = 0;
  steady_time fetch_at_{};
  error last_error_;

  std::vector<committed> committed_;
  std::vector<found> found_;
};

}  // namespace kafka::group
