// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/groups/offset_reset_plan.hpp"

#include "support/catch.hpp"

using namespace kafka;
using namespace kafka::cli;
using target_kind = reset_target::kind;

namespace {

/// A log of 10 to 20 in which the group stands at 15.
partition_reset planned(reset_target target, std::optional<std::int64_t> before = 15, std::int64_t sought = -1) {
  partition_reset one;
  one.where = {"t", 0};
  one.before = before;
  one.oldest = 10;
  one.newest = 20;
  one.sought = sought;
  plan_reset(target, one);
  return one;
}

}  // namespace

TEST_CASE("a group goes to either end, and to where it is") {
  CHECK(planned({target_kind::earliest, 0}).after == 10);
  CHECK(planned({target_kind::latest, 0}).after == 20);
  CHECK(planned({target_kind::current, 0}).after == 15);
  CHECK(planned({target_kind::current, 0}, std::nullopt).after == 20);
}

TEST_CASE("an offset or a distance that leads out of the log leads to its nearer end, and says so") {
  CHECK(planned({target_kind::offset, 12}).after == 12);
  CHECK_FALSE(planned({target_kind::offset, 20}).clamped);
  CHECK(planned({target_kind::offset, 21}).after == 20);
  CHECK(planned({target_kind::offset, 21}).clamped);
  CHECK(planned({target_kind::offset, 3}).after == 10);
  CHECK(planned({target_kind::shift, 3}).after == 18);
  CHECK(planned({target_kind::shift, -3}).after == 12);
  CHECK(planned({target_kind::shift, -30}).after == 10);
  CHECK(planned({target_kind::shift, -30}).clamped);
  CHECK(planned({target_kind::shift, INT64_MAX}).after == 20);
  CHECK(planned({target_kind::shift, INT64_MIN}).after == 10);
  CHECK(planned({target_kind::current, 0}, 5).after == 10);
  CHECK(planned({target_kind::file, 0}, std::nullopt, 17).after == 17);
  CHECK(planned({target_kind::file, 0}, std::nullopt, 99).after == 20);
}

TEST_CASE("where nothing is stored there is nothing to shift") {
  const partition_reset one = planned({target_kind::shift, 1}, std::nullopt);
  CHECK(one.failure == client_errc::invalid_argument);
  CHECK(one.after == -1);
}

TEST_CASE("a time later than all records is the end") {
  CHECK(planned({target_kind::time, 7}, 15, 13).after == 13);
  CHECK(planned({target_kind::time, 7}, 15, -1).after == 20);
}

TEST_CASE("a partition that could not be looked up is left alone") {
  partition_reset one;
  one.failure = {client_errc::timed_out, "nobody answers"};
  plan_reset({target_kind::latest, 0}, one);
  CHECK(one.after == -1);
}
