// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/commands/copy/run_heartbeat.hpp"

namespace kafka::cli::copying {

/// Ensures that at most one run (one invocation of `kafka-cli copy`) copies a topic at a time, by writing `run_claim`
/// records to the progress topic. Transactional ids cannot ensure that, because each run has its own ids and uses them
/// for all its topics. README.md describes how one run takes over from another.
class topic_claims {
 public:
  using clock = std::chrono::steady_clock;
  /// A copy without transactions cannot be fenced. It may therefore send records only if it has checked for a takeover,
  /// with verify(), within this time.
  static constexpr std::chrono::seconds lease{2};

  /// `job` must outlive this.
  explicit topic_claims(copy_job& job);

  /// Stops copying each topic that another process copies in the opposite direction, if records would travel back and
  /// forth.
  void refuse_loops(const topic_list& topics);
  /// Repeats refuse_loops() if this process's heartbeats have paused for so long that a copy in the opposite direction
  /// may have considered this process dead, and started.
  void recheck_loops();
  /// Advances the topics that are completely copied, and whose last copy process has finished without an error, from
  /// `topic_stage::selected` to `idle`. This process writes nothing to the progress topic for them. Does nothing with
  /// --follow or --cut-over.
  void leave_idle();
  /// Writes a `run_claim` for each topic in `topic_stage::admitted`, and fences or waits for the processes that were
  /// copying those topics. Call it after the producers have started.
  void take_over();
  /// Reads the `run_claim` records, and stops copying the topics that another process has taken over.
  void verify();
  /// If the copy uses no transactions, calls verify() if the last call was more than `age_max` ago.
  void renew(clock::duration age_max = std::chrono::milliseconds(1500));
  /// How long it took to write this process's `run_claim` records: a few round trips. Capped at 30 seconds.
  [[nodiscard]] clock::duration write_time() const noexcept { return write_time_; }

  /// Marks this process's `run_claim` as ended for each topic that it no longer copies. Writes nothing while a
  /// transaction may be open or a Produce request has no response.
  void release_ended() { release(false); }
  /// Like release_ended(), but for all topics of this process, and waits only briefly for the target. Never throws
  /// kafka::error.
  void release_all();

 private:
  using entries = std::map<std::string, std::optional<std::string>>;
  /// Watches the heartbeats of another copy process. Uses only this host's clock, because the clocks of two hosts may
  /// differ.
  struct life_sign {
    /// For how long no new heartbeat of the other process has been seen. `last_heartbeat` is the offset of its latest
    /// heartbeat, and `read_at` is when the last read of the progress topic began.
    [[nodiscard]] clock::duration silence(std::int64_t last_heartbeat, clock::time_point read_at);

    std::optional<std::int64_t> offset;
    clock::time_point seen_at;
    bool has_changed = false;
  };

  /// The `run_claim` records that `progress` has for the copy named `copy`. If they cannot be decoded, stops copying
  /// `topic` and returns an empty list.
  [[nodiscard]] std::vector<run_claim> claims_in(const progress_topic& progress, const std::string& copy,
                                                 topic_copy& topic);
  /// Stops copying the topic if a live process copies it in the opposite direction, so that records would loop. Returns
  /// false if it is too early to tell whether that process is alive.
  [[nodiscard]] bool judge_loop(progress_topic& progress, topic_copy& topic, clock::time_point read_at);
  void claim_new_topics();
  void fence(const std::set<std::string>& ids, bool is_required);
  void await_release();
  void release(bool all);
  void write(const entries& records, std::optional<std::chrono::milliseconds> patience = {});

  copy_job& job_;
  /// The progress topics of the source cluster in which a copy in the opposite direction may have its `run_claim`
  /// records. Does not include `job_.progress`.
  std::list<progress_topic> opposite_;
  std::map<std::string, life_sign> opposite_runs_;
  clock::time_point verified_at_;
  clock::duration write_time_ = {};
  std::unique_ptr<copy_writer> writer_;
  std::optional<run_heartbeat> heartbeat_;
};

}  // namespace kafka::cli::copying
