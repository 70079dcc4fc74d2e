// SPDX-License-Identifier: Apache-2.0
// What a consumer's machines and its engine pass to each other.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <kafka/consumer.hpp>
#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "client/cluster/wire.hpp"
#include "client/consume/epoch_probe.hpp"
#include "client/consume/fetch_budget.hpp"
#include "client/consume/start_rule.hpp"
#include "group/offsets.hpp"
#include "protocol/records/record_batch_reader.hpp"

namespace kafka::client {

/// Where to start fetching a partition. The partition's results carry `version` from now on (fetched::version), so that
/// results for an earlier position can be recognized.
struct fetch_start {
  topic_partition partition;
  position from;
  std::uint64_t version = 0;
  /// The cause to pass to start_of() if `from` yields no usable offset. With `failover`, any position other than an
  /// absolute offset or stored() means that the partition has no offset in the new cluster, and its topic then counts
  /// as recreated.
  start_cause otherwise = start_cause::out_of_range;
  /// The id of the topic that the offset in `from` belongs to; zero for whichever topic has the name. If the name
  /// belongs to another id by now, that is reported as topic_recreated.
  uuid topic_id = {};
  /// There is no position to begin with: nothing is fetched until seek().
  bool is_stopped = false;
  /// If set, the leader is asked whether its log has the probe's epoch. fetched::has_probed_epoch has the result.
  std::optional<epoch_probe> probe = {};
  /// `from` is an offset that the group has committed.
  bool is_committed = false;
};

/// A partition that whole_topics has found in the metadata.
struct found_partition {
  topic_partition partition;
  /// The partition was created after whole_topics::follow(), so all its records are new.
  bool is_new = false;
};

/// What the fetch machine reports about one partition. A result with an older version than the partition has now
/// belongs to a position that seek or assign has replaced; it is dropped.
struct fetched {
  topic_partition partition;
  std::uint64_t version = 0;
  /// The id of the partition's topic; zero if ids are not known.
  uuid topic_id = {};
  /// Data batches in offset order, still compressed. Their CRCs are checked unless consumer_rules::checks_crcs is
  /// false. Control batches are removed, and with read_committed also aborted ones.
  std::vector<protocol::record_batch> batches;
  /// Records below this offset, at the front of the first batch, are not wanted.
  std::int64_t from_offset = 0;
  /// Where the next fetch continues, and the leader epoch of the batch before that (-1: unknown).
  std::int64_t next_offset = 0;
  std::int32_t next_epoch = -1;
  /// -1 if not known yet.
  std::int64_t high_watermark = -1;
  std::int64_t last_stable_offset = -1;
  /// Counts the response with these batches against the fetch_budget; null if there are no batches. Reset the pointer
  /// once none of the batches is waiting for a poll.
  std::shared_ptr<fetch_charge> charge;
  error failure;
  /// If `from_offset` is the group's committed offset: the metadata of that commit, if this library has written it (see
  /// group::is_own_metadata).
  std::string stored_metadata = {};
  /// The earliest offset that the partition has; -1 for results without a fetch.
  std::int64_t log_start_offset = -1;
  /// The replica that was read in the place of the leader; -1: none.
  std::int32_t follower = -1;
  /// Whether `from_offset` is the group's committed offset.
  bool is_stored = false;
  /// Why next_offset does not follow the last result; see position_move::cause. No error for most results.
  error moved_by = {};
  /// Whether the leader has confirmed that the log of these batches has the epoch of fetch_start::probe. Nothing if
  /// there is no probe.
  std::optional<bool> has_probed_epoch = {};
  /// An offset after the last one that the log lacks, as after compaction; -1 if it has all up to `next_offset`.
  std::int64_t gap_end = -1;
};

/// The committed offsets that a call of the application has requested.
struct completed_lookup {
  operation_id operation = 0;
  group::offsets::positions what;
  error failure;
};

}  // namespace kafka::client
