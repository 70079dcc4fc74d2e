// SPDX-License-Identifier: Apache-2.0
// Offsets: stored in the consumer, and committed to the group or written to files.
#pragma once

#include <cstdint>
#include <list>

#include "rdkafka/consume/assignment.hpp"

namespace kafka::rdkafka {

/// Where the result of a commit goes. Without `call`, the configured callback gets it, too.
struct commit_reply {
  using function = void (*)(rd_kafka_t*, rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t*, void*);
  queue_ptr to;
  function call = nullptr;
  void* opaque = nullptr;
};

class committer {
 public:
  committer(consumer_context& context, assignment& partitions);

  rd_kafka_resp_err_t store(const group_offset& offset);
  enum class occasion : std::uint8_t {
    call,
    timer,    ///< Leaves out the messages that the application may still be processing.
    release,  ///< Also moves the committed offset back.
  };
  /// What is stored of these. Offsets that are not beyond the last commit are invalid, except for a release.
  [[nodiscard]] static list_ptr stored_offsets(const assignment::partitions& which, occasion why = occasion::call);
  /// With a `refusal`, that is the result.
  void commit(list_ptr offsets, const commit_reply& reply, rd_kafka_resp_err_t refusal = RD_KAFKA_RESP_ERR_NO_ERROR);
  rd_kafka_resp_err_t write_file(consumed_partition& of, occasion why = occasion::call);
  [[nodiscard]] bool has_open_commits() const noexcept { return !open_commits_.empty(); }

  /// Whether release() would commit a message of this partition that the application may still be processing.
  [[nodiscard]] static bool has_unfinished(const consumed_partition& of) noexcept;
  /// Keeps such messages out of the commit of release(). The partition must be halted.
  static void leave_out_unfinished(const consumed_partition& of) noexcept;
  /// Removes these from the assignment. With automatic commits, their next reader starts at what is stored, also after
  /// a seek back.
  void release(const assignment::partitions& which);
  /// Commits what is due; nothing of the assignment while `is_rebalancing`. Returns when to call it again.
  [[nodiscard]] steady_time tick(steady_time now, bool is_rebalancing);
  /// Simple partitions have the intervals of their topics.
  void on_simple_started() noexcept { simple_commit_at_ = {}; }
  /// The application may never again serve the queue with the results of commits.
  void on_closing() noexcept { is_closing_ = true; }

 private:
  struct open_commit {
    list_ptr offsets;
    commit_reply reply;
  };

  void commit_automatically(assignment::partitions which, occasion why);
  /// Call it outside a turn.
  void on_committed(std::list<open_commit>::iterator open, const error& why);
  void note_result(rd_kafka_topic_partition_list_t& offsets, rd_kafka_resp_err_t code);

  consumer_context& context_;
  assignment& partitions_;
  steady_time commit_at_;
  steady_time simple_commit_at_{};
  std::list<open_commit> open_commits_;
  bool is_closing_ = false;
};

}  // namespace kafka::rdkafka
