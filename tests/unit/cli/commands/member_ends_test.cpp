// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/consume/member_ends.hpp"

#include "support/catch.hpp"

using namespace kafka;
using namespace kafka::cli;

namespace {
const topic_partition orders_0{"orders", 0};
const topic_partition orders_1{"orders", 1};

/// A stable group in which `me` has nothing and `other` has these partitions.
group_description group_with(std::vector<topic_partition> of_other) {
  group_description group{.group_id = "billing", .state = group_state::stable};
  group.members.push_back({.member_id = "me"});
  group.members.push_back({.member_id = "other", .assignment = std::move(of_other)});
  return group;
}
}  // namespace

TEST_CASE("a member reads up to the end that a partition had when it first got it") {
  member_ends ends;
  CHECK(ends.unknown({orders_0, orders_1}) == std::vector{orders_0, orders_1});
  CHECK(ends.note(orders_0, 3, 5));
  CHECK(ends.note(orders_0, 5, 9));
  CHECK(ends.unknown({orders_0, orders_1}) == std::vector{orders_1});
  CHECK_FALSE(ends.passed(orders_0, 4));
  CHECK(ends.passed(orders_0, 5) == 5);
  CHECK(ends.passed(orders_0, 7) == 5);
  CHECK_FALSE(ends.passed(orders_1, 7));
}

TEST_CASE("an end before the position of the member does not count") {
  member_ends ends;
  CHECK_FALSE(ends.note(orders_0, 10, 5));
  CHECK(ends.unknown({orders_0}) == std::vector{orders_0});
  CHECK(ends.note(orders_0, 0, 5));
  CHECK(ends.note(orders_1, {}, 0));
  CHECK(ends.passed(orders_1, 0) == 0);
}

TEST_CASE("a member is left out once others have all partitions in a stable group") {
  const std::vector wanted{orders_0, orders_1};
  CHECK(is_left_out(group_with({orders_0, orders_1}), "me", wanted));
  CHECK_FALSE(is_left_out(group_with({orders_0}), "me", wanted));
  CHECK_FALSE(is_left_out(group_with({orders_0, orders_1}), "a former member", wanted));
  CHECK_FALSE(is_left_out(group_with({orders_0, orders_1}), "other", wanted));
  group_description moving = group_with({orders_0, orders_1});
  moving.members[0].target = std::vector{orders_1};
  CHECK_FALSE(is_left_out(moving, "me", wanted));
  moving = group_with({orders_0, orders_1});
  moving.state = group_state::preparing_rebalance;
  CHECK_FALSE(is_left_out(moving, "me", wanted));
}
