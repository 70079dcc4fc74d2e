// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include <kafka/fake_cluster.hpp>

#include "base/time.hpp"
#include "fake/refusal.hpp"
#include "fake/share/share_settings.hpp"
#include "protocol/messages/share_records.hpp"

namespace kafka::protocol {
class record_batch;
}

namespace kafka::fake {

struct partition_state;

/// A partition by the id of its topic.
using share_key = std::pair<uuid, std::int32_t>;

/// The states of the records of one partition in one share group. Must not outlive the topic.
class share_partition {
 public:
  /// `start`: -1 until the first fetch applies share.auto.offset.reset.
  share_partition(cluster_state& state, const std::string& group, share_key key, std::int64_t start = -1);

  /// `records`, `bytes`: what is left of the request's limits; they shrink. Returns whether it has passed aborted
  /// records, after which a broker responds at once.
  bool acquire(const protocol::share_fetch_request& request, std::int64_t& records, std::int64_t& bytes, instant now,
               protocol::share_fetch_response::partition& out);
  /// All or nothing. The ranges are well-formed.
  [[nodiscard]] refusal acknowledge(const std::string& member, const std::vector<protocol::acknowledged_range>& ranges,
                                    instant now);
  void release(const std::string& member, instant now);

  /// Whether the present leader has had a fetch for it.
  [[nodiscard]] bool is_loaded() const noexcept;
  [[nodiscard]] fake_share_state snapshot();
  /// As in Kafka, a change of states is stored with the start offset that was before it.
  [[nodiscard]] std::int64_t stored_start() const noexcept { return stored_start_; }
  [[nodiscard]] std::int64_t lag();

  [[nodiscard]] steady_time deadline() const noexcept { return deadline_; }
  void advance(instant now);

 private:
  using status = fake_share_state::status;
  struct record : fake_share_state::record {
    std::shared_ptr<const std::string> owner = {};
    steady_time expires = never;
  };
  struct taking;

  [[nodiscard]] std::int64_t end() const noexcept { return start_ + std::ssize(records_); }
  [[nodiscard]] record& at(std::int64_t offset) { return records_[static_cast<std::size_t>(offset - start_)]; }
  [[nodiscard]] std::int64_t first_available(std::int64_t from);
  [[nodiscard]] std::int64_t initial_offset(instant now) const;
  /// Takes from `pass.next` up to the end of the batch, also offsets before it that compaction has removed. False: no
  /// further batch.
  [[nodiscard]] bool take(const protocol::record_batch& batch, taking& pass);
  /// Follows a new leader, which knows no locks, and moves the start over what is finished or deleted.
  void refresh();
  void give_back(std::int64_t offset, int attempts_max, instant now);
  void archive(std::int64_t offset, const char* why, instant now);

  cluster_state& state_;
  share_settings settings_;
  std::string topic_;
  partition_state& partition_;
  std::int32_t loaded_epoch_ = -1;
  std::int64_t start_;
  std::int64_t stored_start_ = start_;
  std::deque<record> records_;
  steady_time deadline_ = never;
};

}  // namespace kafka::fake
