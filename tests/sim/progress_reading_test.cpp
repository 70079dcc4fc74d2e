// SPDX-License-Identifier: Apache-2.0
// Whether consumers keep up with slow links and slow brokers.
#include "sim/progress_world.hpp"
#include "sim/seeds.hpp"

namespace kafka::test {
namespace {

/// Every third seed has the same kind.
reader_kind reader_of(std::uint64_t seed) {
  return static_cast<reader_kind>(seed % 3);
}

TEST_CASE("a reader with a backlog uses nine tenths of a slow link and downloads nothing twice", "[seeded]") {
  for (const std::uint64_t seed : seeds(12, {83000705, 83000810})) {
    random_source random(seed);
    const auto bandwidth = any_of<std::size_t>(random, {12'500, 40'000, 125'000});
    const auto node_count = static_cast<std::int32_t>(1 + random.below(3));
    const std::int32_t partitions = any_of(random, {1, 6, 24});
    const milliseconds round_trip = any_of(random, {0ms, 30ms, 100ms});
    const auto value_bytes = any_of<std::size_t>(random, {1000, 10'000});
    const std::size_t batch_records = std::max<std::size_t>(1, bandwidth / (1 + random.size_below(8)) / value_bytes);
    // A reader that has seen a fast link must notice the change. A share consumer cannot do that in time: the response
    // that shows the change may take longer than the locks of its records last.
    const bool begins_fast = random.below(3) == 0 && reader_of(seed) != reader_kind::share;
    INFO(again(seed) << '\n'
                     << name_of(reader_of(seed)) << ", " << bandwidth << " bytes/s, round trip " << round_trip.count()
                     << " ms, " << node_count << " nodes, " << partitions << " partitions, batches of " << batch_records
                     << " x " << value_bytes << (begins_fast ? ", begins fast" : ""));
    progress_world world(node_count, partitions);
    counting_reader reader(world, reader_of(seed));
    reader.client().set_round_trip(round_trip);
    std::size_t total = 0;
    if (begins_fast) {
      for (std::int32_t index = 0; index < partitions; ++index, total += batch_records)
        world.append(index, batch_records, value_bytes);
      REQUIRE(world.network.run_until([&] { return reader.has_read(total); }));
    }
    reader.client().set_bandwidth(bandwidth);
    // The backlog takes three request timeouts.
    std::size_t bytes = 0;
    for (std::int32_t turn = 0; bytes < 90 * bandwidth; ++turn, total += batch_records)
      bytes += world.append(turn % partitions, batch_records, value_bytes);
    const std::size_t received_before = reader.client().bytes_received();
    const milliseconds needed = transfer_time(bytes, bandwidth);
    const steady_time begin = world.now();
    std::string complaint;
    reader.client().on_storm([&](const std::string& what) { complaint = what; });
    world.network.run_until([&] { return reader.has_read(total); }, 3 * needed);

    CHECK(reader.count == total);
    // Joining the group takes a few round trips, and a heartbeat interval.
    const milliseconds start = begins_fast ? 0ms : 20 * round_trip + 5s;
    CHECK(in_ms(world.now() - begin).count() <= (needed * 10 / 9 + start).count());
    CHECK(reader.client().bytes_received() - received_before <= bytes + bytes / 10);
    INFO(complaint);
    CHECK(complaint.empty());
  }
}

TEST_CASE("a reader gets each record within a few service times and round trips, whatever the partitions", "[seeded]") {
  for (const std::uint64_t seed : seeds(12)) {
    random_source random(seed);
    const auto node_count = static_cast<std::int32_t>(1 + random.below(3));
    const std::int32_t partitions = any_of(random, {1, 6, 100});
    const milliseconds round_trip = any_of(random, {0ms, 30ms, 100ms});
    const milliseconds service_time = any_of(random, {50ms, 200ms, 1000ms});
    INFO(again(seed) << '\n'
                     << name_of(reader_of(seed)) << ", service time " << service_time.count() << " ms, round trip "
                     << round_trip.count() << " ms, " << node_count << " nodes, " << partitions << " partitions");
    progress_world world(node_count, partitions);
    for (const api_key key : {api_key::fetch, api_key::share_fetch, api_key::share_acknowledge, api_key::offset_commit})
      world.cluster.set_service_time(key, service_time);
    counting_reader reader(world, reader_of(seed));
    reader.client().set_round_trip(round_trip);
    std::size_t total = 0;
    for (std::int32_t index = 0; index < partitions; ++index, ++total) world.append(index, 1, 100);
    REQUIRE(world.network.run_until([&] { return reader.has_read(total); }));

    // Ten records are written in the time of a request, so the backlog tells how long they wait.
    const milliseconds interval = (service_time + round_trip) / 10;
    std::size_t backlog_max = 0;
    for (int count = 0; count < 300; ++count) {
      world.append(static_cast<std::int32_t>(random.below(static_cast<std::uint64_t>(partitions))), 1, 100);
      ++total;
      world.network.run_until([&] { return reader.poll(), false; }, interval);
      backlog_max = std::max(backlog_max, total - reader.count);
    }
    CHECK(backlog_max <= 40);
    world.network.run_until([&] { return reader.has_read(total); }, 40 * interval);
    CHECK(reader.count == total);
  }
}

}  // namespace
}  // namespace kafka::test
