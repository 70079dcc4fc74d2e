// SPDX-License-Identifier: Apache-2.0
// Groups whose members handle records on several threads: none is skipped, keys keep their order, and as long as
// members leave in order, no record is handled twice.
#include "sim/parallel_world.hpp"
#include "sim/seeds.hpp"

namespace kafka::test {
namespace {

TEST_CASE("threads handle every record of a group, each key in order, while members come and go", "[seeded]") {
  const group_protocol protocol = GENERATE(group_protocol::classic, group_protocol::consumer);
  using trouble = parallel_world::trouble;
  const trouble level = GENERATE(trouble::none, trouble::crashes, trouble::everything);
  const seeds tried(15);
  std::size_t all = 0;
  std::size_t repeated = 0;
  for (const std::uint64_t seed : tried) {
    INFO("protocol " << static_cast<int>(protocol) << ", trouble " << static_cast<int>(level)
                     << ", again: KAFKA_SIM_FIRST=" << seed << " KAFKA_SIM_SEEDS=1");
    parallel_world world(seed, protocol, level);
    world.run(60);
    const bool finished = world.finish();
    REQUIRE_THAT(world.judge.verdict(), Catch::Matchers::Equals(""));
    REQUIRE(finished);
    if (level == trouble::none) REQUIRE(world.judge.repeated() == 0);
    all += world.judge.all();
    repeated += world.judge.repeated();
  }
  // Killed members leave what they handled in the last tenth of a second, and what was in hand.
  if (level != trouble::everything) REQUIRE(20 * repeated < all);
}

TEST_CASE("the checker of the parallel simulation detects injected bugs") {
  const topic_partition where{"t", 0};
  const uuid topic{{1}};
  const auto judge_of = [&](auto&& plant) {
    parallel_judge judge;
    for (const char* key : {"even", "odd", "even", "odd"}) (void)judge.written(where, key, 0);
    plant(judge);
    return judge.verdict();
  };
  const auto handle = [&](parallel_judge& judge, std::initializer_list<std::int64_t> offsets) {
    for (const std::int64_t offset : offsets) judge.handled(where, offset, static_cast<std::uint64_t>(offset) + 1);
  };
  const auto commit = [&](parallel_judge& judge, std::int64_t offset, std::vector<client::offset_range> ranges) {
    judge.committed(where, offset, offset, client::text_of({std::move(ranges), 0}, {"g", topic, 0, offset}), topic);
  };
  using Catch::Matchers::Contains;
  CHECK(judge_of([&](parallel_judge& judge) {
          handle(judge, {0, 1, 2, 3, 2});
          commit(judge, 4, {});
          CHECK(judge.missing() == 0);
        }).empty());
  CHECK_THAT(judge_of([&](parallel_judge& judge) { handle(judge, {2}); }), Contains("before 0"));
  CHECK_THAT(judge_of([&](parallel_judge& judge) { commit(judge, 1, {}); }), Contains("skipped by the committed"));
  CHECK_THAT(judge_of([&](parallel_judge& judge) { commit(judge, 0, {{1, 2}}); }), Contains("skipped by the text"));
  CHECK_THAT(judge_of([&](parallel_judge& judge) {
               handle(judge, {1, 3});
               commit(judge, 0, {{3, 4}});
             }),
             Contains("but not 1"));
  CHECK_THAT(judge_of([&](parallel_judge& judge) {
               handle(judge, {0, 1, 2, 3, 0});
               CHECK(judge.missing() == 1);
               commit(judge, 4, {});
             }),
             Contains("at 2 leaves an older value"));
  CHECK_THAT(judge_of([&](parallel_judge& judge) {
               judge.truncated(where, 3);
               (void)judge.written(where, "odd", 1);
               handle(judge, {0, 1, 2, 3});
               commit(judge, 4, {});
             }),
             Contains("at 3 is skipped"));
}

}  // namespace
}  // namespace kafka::test
