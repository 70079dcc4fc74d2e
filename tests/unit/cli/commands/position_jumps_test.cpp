// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/position_jumps.hpp"

#include <stdexcept>

#include "support/catch.hpp"

namespace {

struct watched_log {
  const kafka::topic_partition where{"orders", 0};
  std::int64_t oldest = 0;
  int lookups = 0;
  bool fails = false;
  kafka::cli::position_jumps jumps{[this](const kafka::topic_partition&) {
    ++lookups;
    if (fails) throw std::runtime_error("no response");
    return oldest;
  }};

  auto read(std::int64_t offset, std::uint64_t warnings) { return jumps.note(where, offset, offset + 1, warnings); }
};

}  // namespace

TEST_CASE("gaps inside the log are no jumps, and cost one lookup per warning") {
  watched_log log;
  CHECK_FALSE(log.read(3, 0));
  CHECK_FALSE(log.read(9, 0));
  CHECK(log.lookups == 0);
  CHECK_FALSE(log.read(20, 1));
  CHECK_FALSE(log.read(30, 1));
  CHECK(log.lookups == 1);
}

TEST_CASE("records that were fetched before their deletion are read before the jump is reported") {
  watched_log log;
  log.jumps.expect(log.where, 10);
  log.oldest = 100;
  CHECK_FALSE(log.read(12, 1));
  const auto found = log.read(100, 1).value_or(kafka::cli::position_jumps::jump{});
  CHECK(found.from == 13);
  CHECK(found.oldest == 100);
  CHECK_FALSE(log.read(102, 1));
}

TEST_CASE("a jump is still found after its lookup has failed") {
  watched_log log;
  log.jumps.expect(log.where, 10);
  log.oldest = 100;
  log.fails = true;
  CHECK_THROWS(log.read(100, 1));
  CHECK(log.jumps.expected(log.where) == 10);
  log.fails = false;
  CHECK(log.read(100, 1));
}

TEST_CASE("a position that moves back is a jump without deleted records") {
  watched_log log;
  log.jumps.expect(log.where, 50);
  const auto found = log.read(0, 1).value_or(kafka::cli::position_jumps::jump{});
  CHECK(kafka::cli::describe_jump(log.where, found).starts_with("orders-0: the group's offset 50 is not in the log"));
}
