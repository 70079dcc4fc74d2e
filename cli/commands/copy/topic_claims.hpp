// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

/// Lets at most one run copy a topic, although each run shares a few transactional ids of its own among its topics.
///
/// A run writes a claim for each topic, and then reads the claims of others. So of two runs, at least one sees the
/// other. It gives up the topic if the other has the higher rank, and otherwise fences it before it reads the progress.
/// A run reads the claims again whenever it has started a producer, so a fenced run learns which topics it has lost,
/// and continues with the rest.
///
/// A run without transactions cannot be fenced. It writes only while it has recently read the claims, and a run that
/// takes over waits longer than that, unless the claim ends sooner.
class topic_claims {
 public:
  using clock = std::chrono::steady_clock;
  /// How old its knowledge of the claims may be when a run without transactions writes.
  static constexpr std::chrono::seconds lease{2};

  /// `job` must outlive this.
  explicit topic_claims(copy_job& job);

  /// Ends the topics that a run copies in the other direction, if records would travel back and forth.
  void refuse_loops(const topic_list& topics);
  /// Claims the active topics, and stops the runs that had them. Call it after the producers have started.
  void take_over();
  /// Reads the claims, and ends the topics that another run has taken over.
  void verify();
  /// The same for a run without transactions, if it was last done longer ago than this.
  void renew(clock::duration age_max);
  /// Does so while the run waits for the target. Ignores errors.
  void try_renew();

  /// Ends the claims of the topics that have ended.
  void release_ended();
  /// Ends all claims, as far as the target responds at once. Never throws kafka::error.
  void release_all();

 private:
  struct entry {
    std::string key;
    std::optional<std::string> value;
  };

  /// Ends the topic if they cannot be decoded.
  [[nodiscard]] std::vector<run_claim> claims_in(const progress_topic& progress, const std::string& copy,
                                                 topic_copy& topic);
  void claim_new_topics();
  void warn_about_followers(const topic_list& topics);
  [[nodiscard]] std::set<std::string> ids_of_older_release(const topic_list& topics);
  void fence(const std::set<std::string>& ids, bool is_required);
  void await_release();
  void release(bool all);
  void write(const std::vector<entry>& entries, std::optional<std::chrono::milliseconds> patience = {});

  copy_job& job_;
  /// Where a copy in the other direction has its claims, except for job.progress.
  std::vector<progress_topic> opposite_;
  clock::time_point verified_at_;
};

}  // namespace kafka::cli::copying
