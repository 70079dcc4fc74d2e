// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/sizing.hpp"

#include <map>
#include <set>

#include "bench/program/result/verdict.hpp"
#include "simulated_search.hpp"
#include "support/catch.hpp"

namespace kafka::bench {
namespace {

client_counts most_clients_of(workload load, std::uint32_t partitions) {
  fit_to_processes(load);
  return most_clients(load, partitions, [](client_counts) { return true; });
}

TEST_CASE("only a run that looks for a limit rounds its default partitions up to a multiple of the brokers") {
  const auto partitions = [](workload load, std::size_t brokers) {
    return fit_to_brokers(load, brokers), load.partitions;
  };
  for (const std::size_t brokers : {1U, 2U, 3U, 4U, 6U, 12U}) CHECK(partitions({}, brokers) == 12);
  CHECK(partitions({}, 9) == 18);
  CHECK(partitions({.pace = pace::flat_out}, 30) == 30);
  CHECK(partitions({.pace = pace::fixed}, 30) == 12);
  CHECK(partitions({.partitions_given = true}, 30) == 12);
  CHECK(partitions({.topics = 100}, 30) == 30);
  CHECK(partitions({.topics = 500}, 100) == 12);
}

TEST_CASE("on three racks, all brokers lead and follow equally, and each partition is in every rack") {
  std::vector<node> brokers(9);
  for (std::int32_t id = 0; node & each : brokers) each.rack = std::to_string((each.id = id++) / 3);
  std::map<std::int32_t, int> led;
  std::map<std::int32_t, int> stored;
  const std::vector<std::int32_t> first{GENERATE(3, 5), GENERATE(6, 7), GENERATE(0, 2)};
  auto placed = place_replicas(brokers, 18, first);
  placed.push_back(first);
  for (const auto& replicas : placed) {
    CHECK(std::set{replicas.at(0) / 3, replicas.at(1) / 3, replicas.at(2) / 3}.size() == 3);
    ++led[replicas[0]];
    for (const std::int32_t each : replicas) ++stored[each];
  }
  for (const node& each : brokers) CHECK((led[each.id] == 2 && stored[each.id] == 6));
  CHECK((controller_places_evenly({{1}, {2}, {3}}) && !controller_places_evenly(brokers)));
}

TEST_CASE("the most clients of a search follow its cores and processes, unless they are given") {
  CHECK(most_clients_of({.cores = 2}, 12) == client_counts{16, 12});
  CHECK(most_clients_of({.cores = 12}, 30) == client_counts{24, 24});
  CHECK(most_clients_of({.cores = 96}, 30) == client_counts{96, 30});
  CHECK(most_clients_of({.processes = 3, .cores = 2}, 30) == client_counts{48, 30});
  CHECK(most_clients_of({.producers = 4, .producers_given = true, .processes = 3, .cores = 2}, 30).producers == 4);
  CHECK(most_clients_of({.topics = 1000, .processes = 3, .cores = 2}, 12) == client_counts{1, 1});
}

TEST_CASE("eight simulated machines find 5 GB per second within 15 percent, and one does not") {
  // Records of 1 kB. A core sends 170 MB/s with zstd and TLS.
  const auto found = [](std::uint32_t machines, std::uint32_t seed) {
    simulated_search search({.capacity = 5e6,
                             .per_producer = 170e3,
                             .per_member = 400e3,
                             .jitter = 0.1,
                             .disk_records = 2e9,
                             .machines = machines,
                             .per_machine = 900e3},
                            seed);
    const search_answer answer = search.run(most_clients_of({.processes = machines, .cores = 8}, 30));
    CHECK((answer.is_conclusive() && search.seconds() <= 285));
    return answer.confirmed_rate;
  };
  for (std::uint32_t seed = 0; seed < 50; ++seed) CHECK(found(8, seed) == Approx(5e6).epsilon(0.15));
  CHECK(found(1, 0) < 1e6);
}

TEST_CASE("the shortened figures of several processes meet a latency limit exactly if the whole ones do") {
  std::mt19937 random(1);
  std::vector<phase> parts(3, {.due = 300});
  phase whole;
  for (phase& each : parts) {
    while (each.until_acknowledged.count < each.due) each.until_acknowledged.add(random() % 100'000'000);
    whole.merge(each, 0.5);
  }
  for (int limit = 80; limit <= 100; ++limit) {
    const run_result run{.limits = {{.share = 0.9, .seconds = limit / 1e3}, {.share = 0.1, .seconds = 0.02}}};
    std::vector<std::string> texts(parts.size());
    std::ranges::transform(parts, texts.begin(), [&](const phase& each) { return trial_text(each, run.limits); });
    CHECK(texts[0].size() < 700);
    CHECK(is_within_limits(run, combine_trials(texts)) == is_within_limits(run, whole));
  }
}

TEST_CASE("a search confirms the rate that its plan names for the disk budget") {
  for (double records = 1e6; records < 1e9; records *= 1.1) {
    INFO(records);
    CHECK(simulated_search({.capacity = searchable_rate(records, 5, 30), .disk_records = records}, 1)
              .run()
              .is_conclusive());
  }
}

TEST_CASE("a search that reaches its disk budget has a close lower bound, and names a budget that completes it") {
  for (double capacity = 150e3; capacity < 400e3; capacity *= 1.05) {
    INFO(capacity);
    simulated_search cut({.capacity = capacity, .disk_records = 10e6}, 1);
    REQUIRE(!cut.run().is_conclusive());
    CHECK(cut.state().best_rate() <= capacity * 1.03);
    CHECK(cut.state().best_rate() >= capacity * 0.8);
    CHECK(simulated_search({.capacity = capacity, .disk_records = cut.state().records_to_continue()}, 1)
              .run()
              .is_conclusive());
  }
}

}  // namespace
}  // namespace kafka::bench
