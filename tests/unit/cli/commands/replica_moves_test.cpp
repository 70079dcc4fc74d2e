// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/admin/replica_moves.hpp"

#include "support/catch.hpp"

namespace kafka::cli {
namespace {

/// Partition 0 of topic t moves from brokers 1 and 2 to brokers 3 and 1.
struct moving_partition {
  partition_description partition{0, 1, 0, {3, 1, 2}, {1, 2}, {}, {}};
  moves_by_partition moves{{{"t", 0}, {{"t", 0}, {3, 1, 2}, {3}, {2}}}};
};

TEST_CASE_METHOD(moving_partition, "a moving partition is under-replicated only if an old replica is out of sync") {
  CHECK_FALSE(is_under_replicated("t", partition, moves));
  CHECK(is_under_replicated("other", partition, moves));
  partition.in_sync_replicas.pop_back();
  CHECK(is_under_replicated("t", partition, moves));
}

TEST_CASE_METHOD(moving_partition, "the replicas before a plan do not include those that are still being added") {
  const std::vector<replica_placement> plan{{{"t", 0}}, {{"absent", 0}}};
  const std::vector<topic_description> topics{{"t", {}, false, {partition}, {}}};
  CHECK(replicas_before(plan, topics, moves) == replicas_by_partition{{{"t", 0}, {1, 2}}});
}

}  // namespace
}  // namespace kafka::cli
