// SPDX-License-Identifier: Apache-2.0
// The sizes of fetches on random links, against Java's rule of asking for as much as the settings allow.
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "protocol/messages/share_records.hpp"
#include "sim/random_link.hpp"
#include "sim/seeds.hpp"
#include "sim/share_world.hpp"

namespace kafka::test {
namespace {

/// The request of a call, to be changed before the broker handles it.
template <class Request>
Request& to_change(fake::call& call) {
  return *const_cast<Request*>(call.as<Request>());  // NOLINT(cppcoreguidelines-pro-type-const-cast)
}

/// A backlog, which may appear after the consumer has read at the end of the log for a while.
struct read_load {
  read_load(dice& draw, random_link& link, double bytes_max)
      : partitions(draw.one_of({1, 3, 12, 50})),
        recent_records(draw.one_of({0, 5})),
        counted_size(draw.one_in(6) ? draw.one_of({3, 20}) : 1) {
    const double bytes = std::min(
        {draw.one_in(8) ? bytes_max : draw.between(1e6, 16e6), 25 * link.bandwidth, 40e6 * partitions / counted_size});
    value_bytes = static_cast<std::size_t>(std::min(bytes / draw.between(20, 300), 900'000.0));
    records = static_cast<std::size_t>(bytes) / value_bytes;
    const fine_time reading = std::max(fine_time(bytes / link.bandwidth), 4 * link.round_trip);
    link.phase_time = reading * draw.between(0.2, 1);
    // No application is faster than 500 MB/s. For such a one, nearby brokers get small fetches to save memory.
    handling = fine_time(static_cast<double>(value_bytes) / 500e6);
    if (draw.one_in(2)) handling += reading * draw.between(0.2, 2) / records;
    if (draw.one_in(3)) {
      pause_after = records / draw.one_of({3U, 10U});
      pause = reading * draw.between(0.03, 0.5);
    }
    // The simulated network rounds the transfer in each direction up to a whole millisecond.
    round_trip = link.round_trip + 2ms + fine_time(static_cast<double>(value_bytes) / link.bandwidth);
  }
  /// A backlog of so many records of 100 KB in 24 partitions, which appears after recent records.
  explicit read_load(std::size_t count)
      : partitions(24), recent_records(5), counted_size(1), value_bytes(100'000), records(count) {}

  /// Draws the sizes and waits of fetches, and partitions that stay empty.
  void tune(dice draw) {
    const auto size = [&](double least, double most) { return static_cast<std::int32_t>(draw.between(least, most)); };
    if (draw.one_in(2)) config.partition_fetch_bytes_max = size(64e3, 8e6);
    if (draw.one_in(2)) config.fetch_bytes_max = size(config.partition_fetch_bytes_max, 50e6);
    if (!draw.one_in(3)) config.fetch_bytes_min = std::min(size(20e3, 4e6), config.partition_fetch_bytes_max);
    // At the end of the log, a response is late only after this wait. The silence_watch allows for the default.
    config.fetch_wait_max = draw.one_of({10ms, 100ms, 500ms, recent_records == 0 ? 2000ms : 500ms});
    config.poll_records_max = draw.one_of({50U, 500U, 5000U});
    empty_partitions = draw.one_of({0, 0, 11});
  }
  /// Whether the link is faster than the application in one phase, and slower in the next.
  [[nodiscard]] bool is_overtaking(const random_link& link) const {
    const double rate = static_cast<double>(value_bytes) / handling.count();
    const auto falls_below = [rate](const link_phase& before, const link_phase& after) {
      return static_cast<double>(before.bandwidth) > rate && static_cast<double>(after.bandwidth) < rate;
    };
    return std::ranges::adjacent_find(link.phases, falls_below) != link.phases.end();
  }
  /// How long the application needs for its record of this number, counted from 1.
  [[nodiscard]] fine_time time_for(std::size_t number) const {
    return number % pause_after == 0 && number < records ? handling + pause : handling;
  }
  [[nodiscard]] std::string describe() const {
    return std::to_string(records) + " records of " + std::to_string(value_bytes) + " bytes, " +
           std::to_string(partitions) + " partitions, " + std::to_string(recent_records) + " before, sizes count " +
           std::to_string(counted_size) + " times, handling " + std::to_string(handling.count()) + " s, pauses of " +
           std::to_string(pause.count()) + " s after " + std::to_string(pause_after) + "\n" +
           std::to_string(empty_partitions) + " empty partitions, fetches of " +
           std::to_string(config.fetch_bytes_min) + " to " + std::to_string(config.fetch_bytes_max) + " bytes, " +
           std::to_string(config.partition_fetch_bytes_max) + " per partition, waits of " +
           std::to_string(config.fetch_wait_max.count()) + " ms, polls of " + std::to_string(config.poll_records_max);
  }

  std::int32_t partitions;
  /// So many small records arrive one by one before the backlog, and the broker needs no time for them.
  int recent_records;
  /// The broker counts the decompressed size of records against the limits, which is so many times their size.
  int counted_size;
  std::int32_t empty_partitions = 0;
  consumer_config config;
  std::size_t value_bytes = 0;
  std::size_t records = 0;
  fine_time handling{};
  std::size_t pause_after = SIZE_MAX;
  fine_time pause{};
  /// The longest time for one record that finds no queue.
  fine_time round_trip{};
};

/// Writes `count` batches of one record, to each of the first `partitions` in turn.
void write_records(cluster_fixture& to, std::int32_t partitions, std::size_t count, std::size_t value_bytes,
                   instant now) {
  const std::vector<fake_record> record{{-1, 1000, std::nullopt, std::string(value_bytes, 'v'), {}}};
  const shared_bytes batch = fake::make_batch(record, now.wall, to.pool);
  fake::topic_state& topic = *to.cluster.state().find_topic("t");
  for (std::size_t index = 0; index < count; ++index) {
    fake::partition_state& one = *topic.find_partition(static_cast<std::int32_t>(index) % partitions);
    one.log.append(batch.span(), one.leader_epoch, std::nullopt);
    one.log.set_high_watermark(one.log.end_offset());
    to.cluster.state().signal(one.changed);
  }
}

class loaded_consumer : public consumer_fixture {
 public:
  loaded_consumer(const read_load& load, random_link link, bool is_fixed)
      : consumer_fixture(load.config, nodes(link.nodes, "4.4"), {.checks_crcs = false}),
        load_(load),
        link_(std::move(link)) {
    create_topic("t", load.partitions + load.empty_partitions);
    if (is_fixed) prefetch_like_java();
    cluster.control(api_key::fetch, [this, is_fixed](fake::call& call) {
      auto& request = to_change<protocol::fetch_request>(call);
      check_settings(request);
      if (is_fixed) ask_for_most(request);
      request.max_bytes = std::max(1, request.max_bytes / load_.counted_size);
      return has_backlog_ ? link_.work() : fake::verdict();
    });
    for (link_phase& one : link_.phases) one.overlaps = false;  // there is only one fetch at a time
    (void)link_.follow({}, cluster, client, api_key::fetch);
  }

  /// Java's client buffers one response for each partition at most, and has the next ones in flight.
  loaded_consumer& prefetch_like_java() {
    const auto all_partitions =
        static_cast<std::size_t>(load_.partitions) * static_cast<std::size_t>(config.partition_fetch_bytes_max);
    budget->widen_to(2 * all_partitions);
    return *this;
  }
  /// `later`: how much of the link's phases has passed before.
  load_result run(fine_time later = {}) {
    if (load_.recent_records > 0) read_recent();
    has_backlog_ = true;
    write_records(*this, load_.partitions, load_.records, load_.value_bytes, client.now());
    if (load_.recent_records == 0) assign_all();
    const steady_time start = client.now().steady;
    load_result out;
    for (fine_time elapsed{}; out.waits.size() < load_.records; elapsed = client.now().steady - start) {
      fine_time next = std::min(link_.follow(later + elapsed, cluster, client, api_key::fetch) - later, elapsed + 1min);
      for (const client::fetched& one : client.take(&client::actions::fetches)) {
        if (one.failure) FAIL(one.failure.message());
        if (waiting_.empty()) busy_until_ = std::max(busy_until_, elapsed);
        waiting_.insert(waiting_.end(), one.batches.size(), one.charge);
      }
      for (; !waiting_.empty() && busy_until_ <= elapsed; waiting_.pop_front()) {
        busy_until_ += load_.time_for(out.waits.size() + 1);
        out.waits.push_back(out.time = busy_until_);
      }
      if (out.waits.size() == load_.records) break;
      if (busy_until_ > elapsed) next = std::min(next, busy_until_);
      if (busy_until_ <= elapsed) (void)budget->run_out();
      client.post(client::event::tick{});
      client.run_until([&] { return !client.results().fetches.empty(); },
                       std::max(1ms, std::chrono::ceil<std::chrono::milliseconds>(next - elapsed)));
      if (elapsed > 1h) FAIL("the backlog is not read");
    }
    return out;
  }

 private:
  void check_settings(const protocol::fetch_request& request) const {
    bool fits = request.min_bytes == config.fetch_bytes_min && request.max_wait_ms <= config.fetch_wait_max.count() &&
                request.max_bytes >= config.fetch_bytes_min && request.max_bytes <= config.fetch_bytes_max;
    for (const auto& topic : request.topics) {
      for (const auto& one : topic.partitions) {
        fits = fits && one.partition_max_bytes >= config.fetch_bytes_min &&
               one.partition_max_bytes <= config.partition_fetch_bytes_max;
      }
    }
    if (!fits) FAIL("a fetch contradicts the settings");
  }
  void ask_for_most(protocol::fetch_request& request) const {
    const auto room = static_cast<std::int32_t>(budget->room()) / std::min(link_.nodes, load_.partitions);
    request.max_bytes = std::clamp(room, config.partition_fetch_bytes_max, config.fetch_bytes_max);
    for (auto& topic : request.topics) {
      for (auto& one : topic.partitions) one.partition_max_bytes = config.partition_fetch_bytes_max;
    }
  }
  void assign_all() {
    client::event::partitions_assigned all;
    for (std::int32_t index = 0; index < load_.partitions + load_.empty_partitions; ++index)
      all.partitions.push_back({{"t", index}, position::at(0), 0});
    client.post(std::move(all));
  }
  void read_recent() {
    assign_all();
    for (int count = 1; count <= load_.recent_records; ++count) {
      write_records(*this, 1, 1, 100, client.now());
      REQUIRE(run_until_received(static_cast<std::size_t>(count)));
    }
  }

  const read_load& load_;
  random_link link_;
  bool has_backlog_ = false;
  /// One for each record that waits for the application.
  std::deque<std::shared_ptr<client::fetch_charge>> waiting_;
  fine_time busy_until_{};
};

/// `later`: how much of the link's phases has passed before.
load_result read_shared(const read_load& load, random_link link, bool is_fixed, fine_time later = {}) {
  share_world world(link.nodes, 0);
  world.create_topic("t", load.partitions + load.empty_partitions);
  write_records(world, load.partitions, load.records, load.value_bytes, world.network.now());
  const consumer_config& config = load.config;
  share_user user(world, config);
  const steady_time start = world.now();
  const auto follow = [&] {
    (void)link.follow(later + (world.now() - start), world.cluster, user.client, api_key::share_fetch);
  };
  world.cluster.control(api_key::share_fetch, [&](fake::call& call) {
    auto& request = to_change<protocol::share_fetch_request>(call);
    // Kafka divides max_bytes among the partitions, and counts at most that part of each against min_bytes.
    const auto parts = std::ranges::count(world.topic().partitions, call.node(), &fake::partition_state::leader);
    if (request.max_bytes < parts * request.min_bytes || request.max_bytes > config.fetch_bytes_max)
      FAIL("a fetch contradicts the settings");
    if (is_fixed && request.max_bytes > 0 && request.max_records > 0) {
      request.max_bytes = config.fetch_bytes_max;
      request.max_records = static_cast<std::int32_t>(config.poll_records_max);
    }
    return link.work();
  });
  load_result out;
  std::set<std::pair<std::int32_t, std::int64_t>> seen;
  for (follow(); seen.size() < load.records && world.now() < start + 10min; follow()) {
    acquired_records found;
    user.until([&] { return follow(), !(found = user.poll_now()).empty(); }, 10s);
    for (const acquired_record& one : found) {
      if (seen.emplace(one.partition(), one.offset()).second) out.waits.emplace_back(world.now() - start);
    }
    found.accept_all();
  }
  out.time = world.now() - start;
  out.waits.resize(load.records, out.time);
  return out;
}

bool is_late(load_result& own, load_result& referee, fine_time lost) {
  return own.time - lost > 1.2 * referee.time || own.p90() - lost > 1.2 * referee.p90();
}

TEST_CASE("a consumer on a random link is at most 20 percent worse than with the largest fetches", "[seeded]") {
  referee_record record;
  for (const auto& [seed, is_tuned] :
       with_tuning(seeds(100, {1231301268, 1231401639, 1231407184, 1231902047, 1231904053, 1798940876548}))) {
    dice draw{random_source(seed)};
    random_link link(draw);
    read_load load(draw, link, 120e6);
    if (is_tuned) load.tune(draw);
    INFO(again(seed) << '\n' << link.describe() << '\n' << load.describe());
    // The first fetches grow in three steps, and each change of the link may cost one more. The last records of the
    // backlog may be too few for fetch_bytes_min.
    const auto last_wait = load.config.fetch_bytes_min > 1 ? load.config.fetch_wait_max : 0ms;
    const fine_time lost = load.round_trip * (3 + link.phases.size()) + last_wait;
    load_result own = loaded_consumer(load, link, false).run();
    load_result referee = loaded_consumer(load, link, true).run();
    // These round trips may take the load into a slower phase. Then the referee begins as much later.
    if (is_late(own, referee, lost)) referee = loaded_consumer(load, link, true).run(lost);
    // If the link turns slower than the application, whoever has used more memory is ahead. Then both use as much.
    if (is_late(own, referee, lost) && load.is_overtaking(link))
      own = loaded_consumer(load, link, false).prefetch_like_java().run();
    record.compare(std::move(own), std::move(referee), lost, lost);
  }
  record.print();
}

TEST_CASE("a backlog in cold storage takes one fetch more than with the largest fetches") {
  const random_link link({{.distance = 1ms, .bandwidth = 1e9, .work = 800ms, .work_most = 800ms}}, 1h);
  const read_load load(GENERATE(480U, 800U));
  const fine_time more = loaded_consumer(load, link, false).run().time - loaded_consumer(load, link, true).run().time;
  CHECK(more / link.round_trip < 1.1);
}

TEST_CASE_METHOD(consumer_fixture, "a topic whose remote reads time out does not starve the others") {
  const std::int32_t cold_partitions = GENERATE(1, 3, 20);
  create_topic("t", cold_partitions);
  write_records(*this, cold_partitions, 3 * static_cast<std::size_t>(cold_partitions), 100, client.now());
  create_topic("warm", 1);
  const uuid cold = cluster.state().find_topic("t")->id;
  cluster.set_latency(api_key::fetch, {500ms, 500ms});
  cluster.control(api_key::fetch, [&](fake::call& call) {
    // Kafka reserves a partition's whole limit for each remote read, and a session does not repeat an unchanged end.
    const auto& request = *call.as<protocol::fetch_request>();
    const bool has_room = request.max_bytes > cold_partitions * config.partition_fetch_bytes_max;
    const bool is_first = request.session_epoch <= 0;
    return fake::verdict::edited<protocol::fetch_response>([=](protocol::fetch_response& response) {
      if (!is_first) std::erase_if(response.responses, [&](const auto& topic) { return topic.topic_id == cold; });
      for (auto& topic : response.responses) {
        if (topic.topic_id != cold && has_room) continue;
        for (auto& one : topic.partitions) one.records = shared_bytes();
      }
    });
  });
  client::event::partitions_assigned all{{{{"warm", 0}, position::at(0), version}}};
  for (std::int32_t index = 0; index < cold_partitions; ++index)
    all.partitions.push_back({{"t", index}, position::at(0), version});
  client.post(std::move(all));
  client.run_for(2s);
  for (int count = 0; count < 25; ++count) {
    write("warm", {"v"});
    client.run_for(200ms);
  }
  client.run_for(1s);
  CHECK(values_received().size() == 25);
}

TEST_CASE("a share consumer on a random link is at most 20 percent worse than with the largest fetches", "[seeded]") {
  referee_record record;
  for (const auto& [seed, is_tuned] : with_tuning(seeds(50, {1231500064, 1231500400, 1231501521, 1231502129}))) {
    dice draw{random_source(seed)};
    random_link link(draw);
    read_load load(draw, link, 30e6);
    if (is_tuned) load.tune(draw);
    // With more, not even the largest fetch would count enough bytes of one partition.
    load.config.fetch_bytes_min =
        std::min(load.config.fetch_bytes_min, load.config.fetch_bytes_max / (load.partitions + load.empty_partitions));
    INFO(again(seed) << '\n' << link.describe() << '\n' << load.describe());
    const fine_time lost = load.round_trip * (2 + link.phases.size());
    load_result own = read_shared(load, link, false);
    load_result referee = read_shared(load, link, true);
    if (is_late(own, referee, lost)) referee = read_shared(load, link, true, lost);
    record.compare(std::move(own), std::move(referee), lost, lost);
  }
  record.print();
}

}  // namespace
}  // namespace kafka::test
