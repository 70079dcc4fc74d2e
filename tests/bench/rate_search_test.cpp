// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/rate_search.hpp"

#include <functional>

#include "simulated_search.hpp"
#include "support/catch.hpp"

namespace kafka::bench {
namespace {

using uniform_source = std::function<double(double least, double most)>;

struct search_census {
  int inconclusive = 0;
  /// The limit is more than a tenth outside the range.
  int wrong = 0;
};

/// Searches 500 clusters of different capacities and with jitter, which `shape` changes further.
search_census search_many(const std::function<void(simulated_cluster&, const uniform_source&)>& shape) {
  search_census census;
  for (std::uint32_t seed = 0; seed < 500; ++seed) {
    std::mt19937 random(seed);
    const uniform_source between = [&](double least, double most) {
      return least + (most - least) * static_cast<double>(random()) / 0x1p32;
    };
    simulated_cluster cluster{.capacity = std::pow(10, between(2.5, 6.5)), .jitter = between(0, 0.2)};
    shape(cluster, between);
    simulated_search search(cluster, ~seed);
    const search_answer found = search.run();
    const double limit = cluster.limit(simulated_search::most_clients);
    INFO("seed " << seed);
    REQUIRE(search.seconds() <= 285);
    if (!found.is_conclusive()) {
      ++census.inconclusive;
    } else if (found.confirmed_rate > limit * 1.1 || found.failed_rate < limit * 0.9) {
      ++census.wrong;
    }
  }
  return census;
}

/// `decide` gets each trial and its number. At most `capacity` gets through.
search_answer search_scripted(const std::function<trial_outcome(const trial&, int)>& decide, double capacity) {
  rate_search search({.most_clients = {16, 12}});
  for (int number = 0; search.next(); ++number) {
    REQUIRE(number < 100);
    search.report({decide(*search.next(), number), std::min(search.next()->rate, capacity)});
  }
  return search.answer();
}

TEST_CASE("a search finds the limit within a tenth and in five minutes, whatever sets it") {
  const std::string kind =
      GENERATE("capacity", "pauses", "pauses of one broker", "connections", "quota", "latency", "all");
  const search_census census = search_many([&](simulated_cluster& cluster, const uniform_source& between) {
    const auto has = [&](const char* part) { return kind == "all" || kind.starts_with(part); };
    if (has("pauses")) cluster.pause_seconds = 1;
    cluster.pauses_show = kind != "pauses of one broker";
    if (has("connections")) cluster.per_producer = cluster.capacity / between(1, 10);
    if (has("connections")) cluster.per_member = cluster.capacity / between(1, 6);
    if (has("quota")) cluster.quota = cluster.capacity * between(0.2, 1);
    if (kind == "latency") cluster.latency_knee = cluster.capacity * between(0.1, 1);
  });
  INFO(kind);
  CHECK(census.wrong == 0);
  CHECK(census.inconclusive <= 10);
}

TEST_CASE("pauses of up to three seconds make a search inconclusive rather than wrong") {
  const search_census census = search_many([](simulated_cluster& cluster, const uniform_source& between) {
    cluster.pause_seconds = between(0.3, 3);
    cluster.pause_period = between(10, 60);
  });
  CHECK(census.wrong <= 10);
  CHECK(census.inconclusive <= 60);
}

TEST_CASE("a stall excuses a failed trial only if it accounts for the queue and the latency") {
  const auto outcome = [](double queued, std::uint64_t longest_seconds) {
    phase tried{.seconds = 5, .rate = 100, .given_up = true, .due = 500, .stall_seconds = 3};
    tried.waiting.back() = queued;
    tried.until_acknowledged.add(longest_seconds * 1'000'000'000, 500);
    return outcome_of({}, tried);
  };
  CHECK(outcome(280, 4) == trial_outcome::paused);
  CHECK(outcome(400, 4) == trial_outcome::overloaded);
  CHECK(outcome(280, 13) == trial_outcome::overloaded);
}

TEST_CASE("a search that is short of disk space completes its range with steps") {
  simulated_search search({.disk_records = 1'100'000}, 1);
  CHECK(search.run().is_conclusive());
  CHECK(search.written() <= 1'100'000);
}

TEST_CASE("no single trial with the wrong outcome moves the range away from the limit") {
  const trial_outcome failure = GENERATE(trial_outcome::overloaded, trial_outcome::rejected);
  for (int odd = 0; odd < 20; ++odd) {
    const search_answer found = search_scripted(
        [&](const trial& tried, int number) {
          return (tried.rate <= 9000) != (number == odd) ? trial_outcome::held : failure;
        },
        9000);
    INFO(odd << ": " << found.confirmed_rate << " to " << found.failed_rate);
    CHECK((found.is_conclusive() && found.confirmed_rate <= 9000 && found.failed_rate > 9000));
  }
}

TEST_CASE("a search has enough clients only if more of them did not raise the rate") {
  CHECK(simulated_search({.per_producer = 3000}, 1).run().enough_producers);
  CHECK(!simulated_search({.per_producer = 300}, 1).run().enough_producers);
  const auto steps_disturbed = [](const trial& tried, int) {
    return tried.rate <= (tried.kind == phase_kind::search ? 3000 : 9000) ? trial_outcome::held
                                                                          : trial_outcome::overloaded;
  };
  CHECK(!search_scripted(steps_disturbed, 3000).enough_producers);
  const search_answer fixed = simulated_search({.per_producer = 3000}, 1).run({1, 12});
  CHECK((!fixed.enough_producers && fixed.clients.producers == 1 && fixed.confirmed_rate <= 3000));
}

TEST_CASE("a search returns to fewer clients if more of them lower the rate") {
  const search_answer found = search_scripted(
      [](const trial& tried, int) {
        return tried.rate * tried.clients.producers <= 9000 ? trial_outcome::held : trial_outcome::rejected;
      },
      1e6);
  CHECK((found.clients == client_counts{1, 1} && found.confirmed_rate > 8000));
}

TEST_CASE("a search ends without an answer if all trials have the same outcome") {
  for (const trial_outcome always :
       {trial_outcome::held, trial_outcome::overloaded, trial_outcome::rejected, trial_outcome::paused})
    CHECK(!search_scripted([always](const trial&, int) { return always; }, 500).is_conclusive());
}

}  // namespace
}  // namespace kafka::bench
