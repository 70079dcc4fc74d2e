// SPDX-License-Identifier: Apache-2.0
// What must hold for groups whatever goes wrong (reliability scenarios 16, 17, 19, 20, 21 and 28): in no generation a
// partition has two owners; offsets are stored by owners only, never ahead of what was processed, never backwards;
// everything is read; and the group comes to rest.
#include "sim/group_world.hpp"
#include "sim/seeded_rules.hpp"

namespace kafka::test {
namespace {

TEST_CASE("members come, go, stand still and die, and every record is processed under one owner at a time",
          "[seeded]") {
  const group_kind kind = GENERATE(group_kind::eager, group_kind::cooperative, group_kind::consumer);
  const seeds tried(100,
                    /*once_failed=*/{89, 173, 251, 822, 1498, 90002355, 95004094, 771006870, 881404696, 881405279,
                                     912281962, 1231706789});
  for (const auto& [seed, rules] : with_rules(tried)) {
    INFO("kind " << static_cast<int>(kind) << ", " << rules_name(rules) << ", " << again(seed));
    group_plan plan(seed);
    if (!tried.once_failed(seed)) {
      plan.draw_topic_changes();
      plan.events.draw(plan.random);
    }
    INFO(plan.events.text());
    group_world world(std::move(plan), kind, consumer_rules_of(rules, seed));
    if (!tried.once_failed(seed)) world.silent.draw(seed);
    world.run(60);
    REQUIRE(world.judge.verdict() == "");
    const bool stable = world.heal();
    REQUIRE(world.judge.verdict() == "");
    REQUIRE(world.why_unstable() == "");
    REQUIRE(stable);
  }
}

TEST_CASE("a member that a new group admits after eight seconds of coordinator errors reports no stall") {
  group_world world(881404696, group_kind::cooperative);
  world.run(60);
  REQUIRE(world.judge.verdict().empty());
}

TEST_CASE("a group's first member reads a topic that has grown since its only partition's offset was copied") {
  group_plan plan(GENERATE(1231500097U, 1231603029U));
  plan.draw_topic_changes();
  plan.events.draw(plan.random);
  group_world world(std::move(plan), group_kind::consumer, {});
  world.run(60);
  REQUIRE(world.heal());
  REQUIRE_THAT(world.judge.verdict(), Catch::Matchers::Equals(""));
}

TEST_CASE("a commit that a member's own JoinGroup overtakes does not move the group back") {
  group_plan plan(86008890);
  plan.draw_topic_changes();
  group_world world(std::move(plan), group_kind::cooperative, consumer_rules_of(rule_set::librdkafka, 86008890));
  world.run(60);
  REQUIRE(world.judge.verdict().empty());
}

TEST_CASE("a commit may be applied late if the request before it has timed out") {
  constexpr std::uint64_t seed = 1230909562;
  group_plan plan(seed);
  plan.draw_topic_changes();
  group_world world(std::move(plan), group_kind::cooperative, consumer_rules_of(rule_set::librdkafka, seed));
  world.run(60);
  REQUIRE(world.heal());
  REQUIRE_THAT(world.judge.verdict(), Catch::Matchers::Equals(""));
}

TEST_CASE("each partition has one owner if a new coordinator reuses the number of an incomplete generation") {
  group_world world(881405279, group_kind::cooperative);
  world.run(60);
  REQUIRE(world.judge.verdict().empty());
}

TEST_CASE("a late commit keeps the session of a closed static member alive, and the group comes to rest after it") {
  group_world world(90002355, group_kind::eager);
  world.run(60);
  REQUIRE(world.heal());
  REQUIRE_THAT(world.judge.verdict(), Catch::Matchers::Equals(""));
}

TEST_CASE("a commit may arrive after its member has joined anew, and stores nothing then") {
  group_world world(95004094, group_kind::consumer);
  world.run(60);
  REQUIRE_THAT(world.judge.verdict(), Catch::Matchers::Equals(""));
}

TEST_CASE("a member takes no partition while its report that it lacks the partition has no response") {
  constexpr std::uint64_t seed = 83005000;
  group_plan plan(seed);
  plan.draw_topic_changes();
  group_world world(std::move(plan), group_kind::consumer, consumer_rules_of(rule_set::librdkafka, seed));
  world.run(60);
  REQUIRE(world.heal());
  REQUIRE_THAT(world.judge.verdict(), Catch::Matchers::Equals(""));
}

TEST_CASE("the last commit of a member that stood still moves no offset of another member") {
  const std::uint64_t seed = GENERATE(5757138U, 7200396U, 83006366U);
  group_plan plan(seed);
  plan.draw_topic_changes();
  group_world world(std::move(plan), group_kind::eager, consumer_rules_of(rule_set::librdkafka, seed));
  world.run(60);
  REQUIRE(world.heal());
  REQUIRE_THAT(world.judge.verdict(), Catch::Matchers::Equals(""));
}

TEST_CASE("a commit that was sent before its member lost the partition may arrive afterwards") {
  constexpr std::uint64_t seed = 1799100676046;
  group_plan plan(seed);
  plan.draw_topic_changes();
  plan.events.draw(plan.random);
  group_world world(std::move(plan), group_kind::eager, consumer_rules_of(rule_set::librdkafka, seed));
  world.silent.draw(seed);
  world.run(60);
  REQUIRE(world.heal());
  REQUIRE_THAT(world.judge.verdict(), Catch::Matchers::Equals(""));
}

TEST_CASE("a commit that waits for a connection is withdrawn when the member's session expires") {
  constexpr std::uint64_t seed = 1799403963068;
  group_plan plan(seed);
  plan.draw_topic_changes();
  plan.events.draw(plan.random);
  group_world world(std::move(plan), group_kind::eager, consumer_rules_of(rule_set::librdkafka, seed));
  world.silent.draw(seed);
  world.run(60);
  REQUIRE(world.heal());
  REQUIRE_THAT(world.judge.verdict(), Catch::Matchers::Equals(""));
}

TEST_CASE("the judge counts what a member has processed since its last poll") {
  group_world world(771006870, group_kind::consumer);
  world.run(60);
  REQUIRE_THAT(world.judge.verdict(), Catch::Matchers::Equals(""));
}

TEST_CASE("a seed decides everything that happens to a group") {
  for (const group_kind kind : {group_kind::cooperative, group_kind::consumer}) {
    std::vector<std::string> traces[2];
    for (auto& trace : traces) {
      group_world world(7, kind);
      world.run(25);
      for (const recorded_request& one : world.cluster.requests()) {
        trace.push_back(std::string(to_string(one.key)) + " " + std::to_string(one.node) + " " +
                        std::to_string(one.arrived.time_since_epoch().count()));
      }
    }
    REQUIRE(traces[0].size() > 30);
    REQUIRE(traces[0] == traces[1]);
  }
}

TEST_CASE("the judge of groups finds what is planted") {
  const topic_partition where{"t", 0};
  group_judge two_owners("g");
  two_owners.owns("a", 3, where);
  two_owners.owns("a", 3, where);
  two_owners.owns("b", 4, where);
  REQUIRE(two_owners.verdict() == "");
  two_owners.owns("b", 3, where);
  REQUIRE(two_owners.verdict().find("owned by a and b") != std::string::npos);

  group_judge stranger("g");
  stranger.commits("a", where, 1, true, {{where, 1}});
  REQUIRE(stranger.verdict() == "");
  stranger.commits("a", where, 1, false, {{where, 1}});
  REQUIRE(stranger.verdict().find("not its own") != std::string::npos);

  group_judge nobody("g");
  nobody.commits_as_nobody();
  REQUIRE(nobody.verdict().find("without a generation") != std::string::npos);

  group_judge ahead("g");
  ahead.commits("a", where, 2, true, {{where, 1}});
  REQUIRE(ahead.verdict().find("ahead") != std::string::npos);

  group_judge backwards("g");
  for (std::int64_t offset = 0; offset < 5; ++offset) backwards.processed(where, offset);
  backwards.stored(where, 3);
  backwards.stored(where, 5);
  REQUIRE(backwards.verdict() == "");
  REQUIRE(backwards.all_seen(where, 5));
  REQUIRE_FALSE(backwards.all_seen(where, 6));
  backwards.stored(where, 4);
  REQUIRE(backwards.verdict().find("goes back from 5 to 4") != std::string::npos);

  group_judge late("g");
  for (std::int64_t offset = 0; offset < 5; ++offset) late.processed(where, offset);
  late.may_come_late(where, 3);
  for (const std::int64_t offset : {3, 5, 3, 5}) late.stored(where, offset);
  REQUIRE(late.verdict() == "");
  late.stored(where, 2);
  REQUIRE(late.verdict().find("goes back from 5 to 2") != std::string::npos);

  group_judge skipped("g");
  skipped.processed(where, 0);
  skipped.processed(where, 2);
  skipped.stored(where, 3);
  REQUIRE(skipped.verdict().find("nobody processed 1") != std::string::npos);
}

TEST_CASE("the world of groups is broken by a cluster that loses what was stored") {
  group_world world(3, group_kind::consumer);
  world.run(20);
  REQUIRE(world.judge.verdict() == "");
  for (int step = 0; step < 100 && !world.cluster.state().offsets().find("g", {"t", 0}); ++step) world.run(1);
  REQUIRE(world.cluster.state().offsets().find("g", {"t", 0}));
  world.cluster.state().offsets().commit("g", {"t", 0}, {1'000'000, -1, {}});
  world.pass(std::chrono::milliseconds(500));
  REQUIRE(world.judge.verdict() != "");
}

}  // namespace
}  // namespace kafka::test
