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

/// Lets at most one run copy a topic, although each run shares a few transactional ids of its own among its topics.
/// README.md describes a takeover.
class topic_claims {
 public:
  using clock = std::chrono::steady_clock;
  /// How old its knowledge of the claims may be when a run without transactions writes.
  static constexpr std::chrono::seconds lease{2};

  /// `job` must outlive this.
  explicit topic_claims(copy_job& job);

  /// Ends the topics that a run copies in the other direction, if records would travel back and forth.
  void refuse_loops(const topic_list& topics);
  /// Does so again if such a run may have taken this one for dead.
  void recheck_loops();
  /// Sets aside the selected topics for which a claim would change nothing.
  void leave_idle();
  /// Claims the admitted topics, and stops the runs that had them. Call it after the producers have started.
  void take_over();
  /// Reads the claims, and ends the topics that another run has taken over.
  void verify();
  /// The same for a run without transactions, if it was last done longer ago than this.
  void renew(clock::duration age_max = std::chrono::milliseconds(1500));
  /// How long it took to store the claims: a few round trips.
  [[nodiscard]] clock::duration write_time() const noexcept { return write_time_; }

  /// Ends the claims of the topics that have ended.
  void release_ended() { release(false); }
  /// Ends all claims, as far as the target responds at once. Never throws kafka::error.
  void release_all();

 private:
  using entries = std::map<std::string, std::optional<std::string>>;
  /// Watches the heartbeat of another run. Only this run's clock counts, because those of two hosts may differ.
  struct life_sign {
    /// `read_at`: when the last read of the claims began.
    [[nodiscard]] clock::duration silence(std::int64_t last_heartbeat, clock::time_point read_at);

    std::optional<std::int64_t> offset;
    clock::time_point seen_at;
    bool has_changed = false;
  };

  /// Ends the topic if they cannot be decoded.
  [[nodiscard]] std::vector<run_claim> claims_in(const progress_topic& progress, const std::string& copy,
                                                 topic_copy& topic);
  /// Returns false if it is too early to tell.
  [[nodiscard]] bool judge_loop(progress_topic& progress, topic_copy& topic, clock::time_point read_at);
  void claim_new_topics();
  [[nodiscard]] std::set<std::string> ids_of_older_release();
  void fence(const std::set<std::string>& ids, bool is_required);
  void await_release();
  void release(bool all);
  void write(const entries& records, std::optional<std::chrono::milliseconds> patience = {});

  copy_job& job_;
  /// Where a copy in the other direction has its claims, except for job.progress.
  std::list<progress_topic> opposite_;
  std::map<std::string, life_sign> opposite_runs_;
  clock::time_point verified_at_;
  clock::duration write_time_ = {};
  std::unique_ptr<copy_writer> writer_;
  std::optional<run_heartbeat> heartbeat_;
};

}  // namespace kafka::cli::copying
