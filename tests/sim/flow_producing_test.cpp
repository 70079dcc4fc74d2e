// SPDX-License-Identifier: Apache-2.0
// The producer's flow control on random links, against the fixed rules of Java's client and of librdkafka.
#include <charconv>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "client/produce/produce_flow.hpp"
#include "sim/random_link.hpp"
#include "sim/seeds.hpp"
#include "support/rule_sets.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

/// Sends each batch that is due at once, while fewer than so many requests are in flight.
template <std::size_t Requests>
class fixed_flow final : public client::produce_flow {
 public:
  static std::unique_ptr<produce_flow> make() { return std::make_unique<fixed_flow>(); }

  fixed_flow() : produce_flow({.request_timeout = 30s}) {}
  [[nodiscard]] steady_time next_request(const amount& planned, bool, steady_time now) const noexcept override {
    return in_flight().requests + planned.requests < Requests ? now : never;
  }
  [[nodiscard]] bool takes_bytes(std::size_t, std::size_t) const noexcept override { return true; }
};

/// Either a file, whose records are all due at once, or records that come over time, in bursts and with pauses.
struct produce_load {
  struct record {
    fine_time due;
    std::int32_t partition;
  };

  produce_load(dice& draw, random_link& link, int phase_round_trips, bool is_tuned)
      : is_file(draw.one_in(4)), partitions(draw.one_of({1, 3, 12, 50})) {
    config.idempotence = draw.one_in(2) ? idempotence::on : idempotence::off;
    config.linger = draw.one_of({0ms, 5ms, 5ms, 20ms});
    config.batch_bytes_max = draw.one_of({16'384U, 100'000U, 1'000'000U});
    if (draw.one_in(2)) config.request_bytes_max = draw.one_of({200'000, 1 << 20});
    if (draw.one_in(4)) config.buffer_memory = 4U << 20U;
    if (is_tuned) tune(draw);
    config.delivery_timeout = 1h;  // a load may be more than the link carries
    const std::vector<fine_time> times = is_file ? draw_file(draw, link) : draw_stream(draw, link, phase_round_trips);
    // Records without a key stay with a partition until they have filled a batch.
    const std::size_t run = draw.one_in(2) ? 1 : std::max<std::size_t>(1, config.batch_bytes_max / value_bytes);
    std::int32_t partition = 0;
    for (const fine_time due : times) {
      if (records.size() % run == 0)
        partition = static_cast<std::int32_t>(draw.random.below(static_cast<std::uint64_t>(partitions)));
      records.push_back({due, partition});
    }
    round_trip = link.round_trip + fine_time(static_cast<double>(value_bytes) / link.bandwidth);
  }

  /// Records with keys for librdkafka's defaults, one every `interval`.
  produce_load(std::int32_t partition_count, std::size_t count, std::size_t bytes, fine_time interval = {})
      : is_file(interval == fine_time()), partitions(partition_count), value_bytes(bytes) {
    random_source keys(1);
    for (std::size_t index = 0; index < count; ++index)
      records.push_back(
          {interval * index, static_cast<std::int32_t>(keys.below(static_cast<std::uint64_t>(partitions)))});
    config.delivery_timeout = 5min;
    use_librdkafka_defaults();
  }

  void tune(dice& draw) {
    config.linger = whole_ms(fine_time(draw.between(0.001, 0.5)));
    config.batch_bytes_max = static_cast<std::size_t>(draw.between(4e3, 4e6));
    if (draw.one_in(2)) config.request_bytes_max = static_cast<std::int32_t>(draw.between(110e3, 8e6));
    config.buffer_memory = std::max(config.buffer_memory, 4 * config.batch_bytes_max);
  }
  /// What librdkafka.so.1 makes of these sizes, if the other properties have their defaults.
  void use_librdkafka_defaults() {
    rules = produce_rules_of(rule_set::librdkafka);
    rules.small_requests_max = rdkafka::small_requests_default;
    config.idempotence = idempotence::off;
    config.in_flight_max = rdkafka::in_flight_default;
    config.request_bytes_max = config.request_bytes_max.value_or(1'000'000) + 1024;
    config.buffer_memory = 1U << 30U;
    config.connection.request_timeout = 61s;
  }
  std::vector<fine_time> draw_file(dice& draw, random_link& link) {
    const auto batch = static_cast<double>(config.batch_bytes_max);
    const double bytes = std::min({draw.one_in(8) ? 60e6 : draw.between(1e6, 12e6), 20 * link.bandwidth, 300 * batch});
    value_bytes = static_cast<std::size_t>(std::min(bytes / draw.between(100, 600), 100'000.0));
    link.phase_time = std::max(link.round_trip * draw.between(3, 12), fine_time(bytes / link.bandwidth / 4));
    return std::vector<fine_time>(static_cast<std::size_t>(bytes) / value_bytes);
  }
  std::vector<fine_time> draw_stream(dice& draw, random_link& link, int phase_round_trips) {
    const fine_time unit = std::max<fine_time>(link.round_trip, 10ms);
    link.phase_time = phase_round_trips * unit;
    const fine_time interval = unit / draw.between(1, 25);
    const double most = std::min(interval.count() * link.bandwidth * 0.8, 4000.0);
    value_bytes = static_cast<std::size_t>(draw.between(10, std::max(most, 11.0)));
    const auto burst = draw.one_of<std::size_t>({1, 1, 4, 20});
    const bool is_even = draw.one_in(2);
    const bool pauses = draw.one_in(3);
    std::vector<fine_time> out;
    for (fine_time due{}; due < link.phase_time * link.phases.size();) {
      out.insert(out.end(), burst, due);
      due += interval * burst * (is_even ? 1 : -std::log(1 - draw.random.unit()));
      if (pauses && draw.random.unit() < interval * burst / link.phase_time) due += unit * draw.between(1, 10);
    }
    return out;
  }
  /// Whether the first megabyte in flight leaves partitions out. With idempotence, each of these then sends only its
  /// first batch while the others fill five requests, so the start can cost five round trips instead of three.
  [[nodiscard]] bool starts_unevenly() const {
    const std::size_t first_batches =
        static_cast<std::size_t>(partitions) * std::max(config.batch_bytes_max, value_bytes);
    return is_file && config.idempotence == idempotence::on && first_batches > 1U << 20U;
  }
  /// Whether the buffer fills before the batches do. The first megabyte then splits it into pieces, which circulate in
  /// requests of their own until eight responses have shown a slow broker's service time.
  [[nodiscard]] bool splits_buffer() const {
    const std::size_t batches = static_cast<std::size_t>(partitions) * config.batch_bytes_max;
    return is_file && config.buffer_memory < std::min(batches, records.size() * value_bytes);
  }
  /// Whether a batch of each of a broker's partitions leaves room in a request. Only five such requests precede the
  /// first response, and their number may then need two more round trips to grow.
  [[nodiscard]] bool has_small_requests(std::int32_t nodes) const {
    const auto batches = static_cast<std::size_t>(partitions / nodes + 1);
    return is_file && std::cmp_less_equal(batches * config.batch_bytes_max, config.request_bytes_max.value_or(0));
  }
  /// By how much the p90 wait may exceed the referee's in addition, if adapting may take the time `lost`. The last
  /// batches of a file are not full, so they linger. Chance decides whether they hold a tenth of its records.
  [[nodiscard]] fine_time wait_allowance(fine_time lost) const {
    return is_file ? lost + fine_time(config.linger) : fine_time(2ms);
  }
  [[nodiscard]] std::string describe() const {
    return std::to_string(records.size()) + (is_file ? " records at once, " : " records over time, ") +
           std::to_string(value_bytes) + " bytes, " + std::to_string(partitions) + " partitions, batches of " +
           std::to_string(config.batch_bytes_max) + ", requests of " +
           std::to_string(config.request_bytes_max.value_or(0)) + ", buffer " + std::to_string(config.buffer_memory) +
           ", linger " + std::to_string(config.linger.count()) +
           (config.idempotence == idempotence::on ? ", idempotent" : "");
  }

  bool is_file;
  std::int32_t partitions;
  producer_config config;
  client::produce_rules rules;
  /// The broker needs its time for each batch, as if each had a request of its own.
  bool works_per_batch = false;
  std::size_t value_bytes = 0;
  std::vector<record> records;
  /// The longest time for one record that finds no queue.
  fine_time round_trip{};
};

class loaded_producer : public producer_fixture {
 public:
  loaded_producer(const produce_load& load, random_link link)
      : producer_fixture(load.config, link.nodes, "4.4", load.rules),
        load_(load),
        link_(std::move(link)),
        value_(load.value_bytes, 'v'),
        pending_(static_cast<std::size_t>(load.partitions)) {
    create_topic("t", load.partitions);
    // On a thin link, the oldest batch may wait for its turn while others are acknowledged, which is no stall.
    client.silence().watch_records([this] { return done_ < appended_ ? done_ + 1 : 0; });
    cluster.control(api_key::produce, [this](fake::call& call) {
      fake::verdict work = link_.work();
      if (load_.works_per_batch)
        work.duration *= std::ssize(call.as<protocol::produce_request>()->topic_data.front().partition_data);
      return work;
    });
    (void)link_.follow({}, cluster, client, api_key::produce);
    client.post(client::event::topic_wanted{"t"});
    client.run_for(whole_ms(5 * link_.round_trip));
    start_ = client.now().steady;
  }

  /// The records of the first `adapting` of each phase have no waits in the result.
  load_result run(fine_time adapting) {
    adapting_ = adapting;
    while (done_ < load_.records.size()) {
      fine_time next = std::min(link_.follow(elapsed(), cluster, client, api_key::produce), elapsed() + 1h);
      if (append_due() && appended_ < load_.records.size()) next = std::min(next, load_.records[appended_].due);
      client.post(client::event::tick{});
      client.run_until([&] { return !client.results().batches.empty(); },
                       std::max(1ms, std::chrono::ceil<std::chrono::milliseconds>(next - elapsed())));
      take_results();
    }
    return std::move(result_);
  }

 private:
  [[nodiscard]] fine_time elapsed() const { return client.now().steady - start_; }
  /// False if the buffer is full.
  bool append_due() {
    for (; appended_ < load_.records.size() && load_.records[appended_].due <= elapsed(); ++appended_) {
      const auto [due, partition] = load_.records[appended_];
      // Batches with equal bytes would look like one request that is sent again and again.
      (void)std::to_chars(value_.data(), value_.data() + value_.size(), appended_);
      const message record{.topic = "t", .value = value_, .timestamp = client.now().wall.time_since_epoch().count()};
      client::accumulator::queue& to = records.queue_of("t", partition);
      const auto result = load_.rules.has_notes ? records.append(to, record, client::record_note())
                                                : records.append(to, {&record, 1}, record.timestamp, nullptr, false);
      if (result.count == 0) return false;
      pending_[static_cast<std::size_t>(partition)].push_back(due);
    }
    return true;
  }
  void take_results() {
    for (const client::completed_batch& one : client.take(&client::actions::batches)) {
      if (one.failure) FAIL(one.failure.message());
      std::deque<fine_time>& pending = pending_[static_cast<std::size_t>(one.batch->partition.partition)];
      for (std::int32_t left = one.batch->record_count(); left > 0; --left, ++done_, pending.pop_front()) {
        const fine_time into_phase(std::fmod(pending.front().count(), link_.phase_time.count()));
        if (into_phase >= adapting_) result_.waits.push_back(elapsed() - pending.front());
      }
      result_.time = elapsed();
    }
  }

  const produce_load& load_;
  random_link link_;
  std::string value_;
  std::vector<std::deque<fine_time>> pending_;
  steady_time start_;
  fine_time adapting_{};
  std::size_t appended_ = 0;
  std::size_t done_ = 0;
  load_result result_;
};

load_result run_like_java(produce_load load, const random_link& link, fine_time adapting) {
  load.rules.make_flow = fixed_flow<5>::make;
  return loaded_producer(load, link).run(adapting);
}

/// librdkafka sends a batch as soon as it is full or has lingered, in a request of its own, however many are in flight.
/// It waits only for a full socket, which is not modelled. Here, the queue that this builds never makes a request fail.
load_result run_like_librdkafka(produce_load load, const random_link& link, fine_time adapting) {
  load.rules.make_flow = fixed_flow<SIZE_MAX>::make;
  load.works_per_batch = true;
  load.config.connection.request_timeout = load.config.delivery_timeout = 100h;
  loaded_producer referee(load, link);
  referee.client.on_storm([](const std::string&) {});
  return referee.run(adapting);
}

TEST_CASE("a producer on a random link is at most 20 percent worse than with five requests in flight", "[seeded]") {
  referee_record record;
  const seeds tried(100, /*once_failed=*/{1231603057, 1231700839, 1231807993, 1231905936, 1799100677551, 339160571});
  for (const auto& [seed, is_tuned] : with_tuning(tried)) {
    // The p90 of a few dozen bursts depends on luck. If it looks bad, a run that is ten times as long decides.
    for (const int phase_round_trips : {30, 300}) {
      dice draw{random_source(seed)};
      random_link link(draw);
      const produce_load load(draw, link, phase_round_trips, is_tuned);
      INFO(again(seed) << '\n' << link.describe() << '\n' << load.describe());
      const fine_time adapting = load.is_file ? fine_time() : 8 * load.round_trip;
      const fine_time lost = load.round_trip * (3 * link.phases.size() + (load.starts_unevenly() ? 2 : 0) +
                                                (is_tuned && load.splits_buffer() ? 4 : 0));
      load_result own = loaded_producer(load, link).run(adapting);
      load_result referee = run_like_java(load, link, adapting);
      if (phase_round_trips == 30 && !load.is_file && own.p90() - 2ms > 1.2 * referee.p90()) continue;
      record.compare(std::move(own), std::move(referee), lost, load.wait_allowance(lost));
      break;
    }
  }
  record.print();
}

TEST_CASE("a producer with librdkafka's defaults is at most 20 percent worse than without any limit", "[seeded]") {
  referee_record record;
  for (const auto& [seed, is_tuned] : with_tuning(seeds(100, {50315, 70329, 80583, 339160839, 1799499782819}))) {
    for (const int phase_round_trips : {30, 300}) {
      dice draw{random_source(seed)};
      random_link link(draw);
      produce_load load(draw, link, phase_round_trips, is_tuned);
      load.use_librdkafka_defaults();
      // Unlike Kafka, the embedded cluster reads any number of requests ahead. The referee could move a whole file into
      // that queue before the link changes, so a file gets only one phase.
      if (load.is_file) link.phases.resize(1);
      INFO(again(seed) << '\n' << link.describe() << '\n' << load.describe());
      const fine_time adapting = load.is_file ? fine_time() : 4 * load.round_trip;
      const fine_time lost = load.round_trip * (link.phases.size() + (load.has_small_requests(link.nodes) ? 2 : 0));
      load_result own = loaded_producer(load, link).run(adapting);
      load_result referee = run_like_librdkafka(load, link, adapting);
      if (phase_round_trips == 30 && !load.is_file && own.p90() - 2ms > 1.2 * referee.p90()) continue;
      record.compare(std::move(own), std::move(referee), lost, load.wait_allowance(lost));
      break;
    }
  }
  record.print();
}

TEST_CASE("a backlog of small full batches keeps five requests in flight when the broker has moved further away") {
  const link_phase nearby{.distance = 5ms, .bandwidth = 1e9, .work = 2ms, .work_most = 6ms};
  const link_phase distant{.distance = 23ms, .jitter = 5ms, .bandwidth = 1e9, .work = 2ms, .work_most = 6ms};
  const random_link link({nearby, distant}, 2s);
  produce_load load(1, 3000, 4000, 5ms);
  load.rules = {};
  load.config = {.batch_bytes_max = 5000};
  CHECK(loaded_producer(load, link).run({}).time / run_like_java(load, link, {}).time <= 1.02);
}

TEST_CASE("with librdkafka's defaults, jitter does not count as a queue at the broker") {
  const random_link link({{.distance = 150ms, .jitter = 300ms, .bandwidth = 500e3}}, 1h);
  const produce_load load(12, 3000, 3700, 30ms);
  CHECK(loaded_producer(load, link).run({}).p90() / run_like_librdkafka(load, link, {}).p90() <= 1.15);
}

TEST_CASE("with librdkafka's defaults, a first load loses no round trip to a distant broker or to object storage") {
  const link_phase distant{.distance = 300ms, .bandwidth = 200e6};
  const link_phase storage{.distance = 1ms, .bandwidth = 200e6, .work = 100ms, .work_most = 500ms, .overlaps = true};
  const random_link link({GENERATE(true, false) ? distant : storage}, 1h);
  const produce_load load(GENERATE(1, 24), GENERATE(200U, 2000U), 10'000);
  INFO(link.describe() << '\n' << load.describe());
  CHECK(loaded_producer(load, link).run({}).time / run_like_librdkafka(load, link, {}).time <= 1.2);
}

TEST_CASE("with librdkafka's defaults, a first load uses 90 percent of a thin link, and nothing is sent twice") {
  const double bandwidth = GENERATE(12'500, 125'000);
  random_link link({{.distance = 30ms, .bandwidth = bandwidth}}, 1h);
  link.nodes = GENERATE(1, 3);
  const double bytes = 240 * bandwidth;  // four request timeouts
  const produce_load load(6, static_cast<std::size_t>(bytes / 10'000), 10'000);
  INFO(link.describe());
  loaded_producer tested(load, link);
  tested.client.set_send_buffer(GENERATE(std::size_t{64} << 10U, std::size_t{4} << 20U));
  CHECK(tested.run({}).time.count() <= bytes / bandwidth / 0.9);
  CHECK(static_cast<double>(tested.client.bytes_sent()) <= 1.01 * bytes);
}

TEST_CASE("with librdkafka's defaults, a first load is sent once through a proxy that buffers it before a thin link") {
  // The client sees a fast link, and a response whenever the thin one has carried another request of a megabyte.
  const fine_time per_request = GENERATE(8s, 40s);
  const random_link link({{.distance = 30ms, .bandwidth = 200e6, .work = per_request, .work_most = per_request}}, 1h);
  produce_load load(GENERATE(1, 6), 1200, 10'000);
  load.config.delivery_timeout = 1h;
  INFO(link.describe() << '\n' << load.describe());
  loaded_producer tested(load, link);
  (void)tested.run({});
  CHECK(tested.client.bytes_sent() <= 12'120'000);
}

TEST_CASE("with librdkafka's defaults, steady records wait at most 20 percent longer than with the better fixed rule") {
  using phases = std::vector<link_phase>;
  const phases moves_away{{.distance = 20ms, .bandwidth = 25e6}, {.distance = 400ms, .bandwidth = 25e6}};
  const phases slow_follower{{.distance = 2ms, .bandwidth = 25e6, .work = 1ms, .work_most = 80ms}};
  const random_link link(GENERATE(true, false) ? moves_away : slow_follower, 5s);
  const produce_load load(24, 1000, 1000, 10ms);
  INFO(link.describe());
  const fine_time best = std::min(run_like_java(load, link, {}).p90(), run_like_librdkafka(load, link, {}).p90());
  CHECK(loaded_producer(load, link).run({}).p90() / best <= 1.2);
}

}  // namespace
}  // namespace kafka::test
