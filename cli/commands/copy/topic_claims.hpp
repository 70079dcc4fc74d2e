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

/// Ensures that at most one run copies a topic at a time. Transactional ids cannot ensure that, because each run has
/// its own ids and uses them for all its topics. README.md describes a takeover.
class topic_claims {
 public:
  using clock = std::chrono::steady_clock;
  /// A run without transactions may write records only if it has read the claims within this time.
  static constexpr std::chrono::seconds lease{2};

  /// `job` must outlive this.
  explicit topic_claims(copy_job& job);

  /// Ends each topic that another run copies in the opposite direction, if records would travel back and forth.
  void refuse_loops(const topic_list& topics);
  /// Repeats refuse_loops() if this run's heartbeats have paused for so long that a run in the opposite direction may
  /// have considered it dead and started.
  void recheck_loops();
  /// Moves the selected topics that are completely copied, and that no other run claims, to the stage `idle`. The run
  /// writes no claim for them.
  void leave_idle();
  /// Claims the admitted topics, and stops the runs that were copying them. Call it after the producers have started.
  void take_over();
  /// Reads the claims, and ends the topics that another run has taken over.
  void verify();
  /// In a run without transactions, calls verify() if the last call was more than `age_max` ago.
  void renew(clock::duration age_max = std::chrono::milliseconds(1500));
  /// How long it took to store the claims: a few round trips.
  [[nodiscard]] clock::duration write_time() const noexcept { return write_time_; }

  /// Ends the claims of the topics that have ended.
  void release_ended() { release(false); }
  /// Ends all claims of this run, but waits only briefly for the target. Never throws kafka::error.
  void release_all();

 private:
  using entries = std::map<std::string, std::optional<std::string>>;
  /// Watches the heartbeats of another run. Uses only this host's clock, because the clocks of two hosts may differ.
  struct life_sign {
    /// How long the other run has written no heartbeat. `last_heartbeat` is the offset of its latest one, and `read_at`
    /// is when the last read of the claims began.
    [[nodiscard]] clock::duration silence(std::int64_t last_heartbeat, clock::time_point read_at);

    std::optional<std::int64_t> offset;
    clock::time_point seen_at;
    bool has_changed = false;
  };

  /// The claims for `copy` in `progress`. If they cannot be decoded, ends `topic` and returns none.
  [[nodiscard]] std::vector<run_claim> claims_in(const progress_topic& progress, const std::string& copy,
                                                 topic_copy& topic);
  /// Ends the topic if a live run copies it in the opposite direction. Returns false if it is too early to tell whether
  /// that run is alive.
  [[nodiscard]] bool judge_loop(progress_topic& progress, topic_copy& topic, clock::time_point read_at);
  void claim_new_topics();
  [[nodiscard]] std::set<std::string> ids_of_older_release();
  void fence(const std::set<std::string>& ids, bool is_required);
  void await_release();
  void release(bool all);
  void write(const entries& records, std::optional<std::chrono::milliseconds> patience = {});

  copy_job& job_;
  /// The progress topics of the source cluster in which a copy in the opposite direction may have its claims. Does not
  /// include `job_.progress`.
  std::list<progress_topic> opposite_;
  std::map<std::string, life_sign> opposite_runs_;
  clock::time_point verified_at_;
  clock::duration write_time_ = {};
  std::unique_ptr<copy_writer> writer_;
  std::optional<run_heartbeat> heartbeat_;
};

}  // namespace kafka::cli::copying
