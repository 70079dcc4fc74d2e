// SPDX-License-Identifier: Apache-2.0
// Client telemetry (KIP-714) in virtual time.
#include <set>

#include "client/cluster/telemetry_meter.hpp"
#include "client/produce/accumulator.hpp"
#include "fake/otlp_reader.hpp"
#include "protocol/compression/compression.hpp"
#include "protocol/messages/telemetry.hpp"
#include "sim/seeds.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;
using verdict_kind = fake_verdict::kind;

constexpr const char* records_sent = "org.apache.kafka.producer.record.send.total";
constexpr auto start_delay = 100ms;
constexpr api_key get_subscriptions = api_key::get_telemetry_subscriptions;

/// A producer that has delivered one record to the topic `t`.
class pushing_producer : public cluster_fixture {
 public:
  explicit pushing_producer(const std::optional<fake_telemetry_subscription>& subscription, std::int32_t count = 1,
                            bool push_metrics = true, std::uint64_t seed = 11)
      : cluster_fixture(count), core(settings(push_metrics, seed)) {
    if (subscription) subscribe(*subscription);
    create_topic("t", 1, static_cast<std::int16_t>(std::min(count, 3)));
    core.add_producer(config, records, pool);
    deliver(1);
  }

  void subscribe(const fake_telemetry_subscription& wanted) { cluster.state().telemetry().subscribe(wanted); }
  void deliver(std::size_t count) {
    message record{.topic = "t", .value = "v"};
    record.timestamp = client.now().wall.time_since_epoch().count();
    for (std::size_t left = count; left > 0; --left)
      (void)records.append(records.queue_of("t", 0), {&record, 1}, record.timestamp, nullptr, false);
    client.post(client::event::tick{});
    sent += count;
    REQUIRE(client.run_until([&] {
      for (const client::completed_batch& done : client.take(&client::actions::batches)) {
        REQUIRE_FALSE(done.failure);
        delivered_ += static_cast<std::size_t>(done.batch->record_count());
      }
      return delivered_ == sent;
    }));
  }
  void answer_once(api_key key, fake_verdict verdict) {
    cluster.control(key, [verdict](fake::call&) { return verdict; }, 1);
  }
  const std::deque<fake_telemetry_push>& pushes() { return cluster.state().telemetry().pushes(); }
  const fake_telemetry_push& next_push() {
    const std::size_t before = pushes().size();
    REQUIRE(client.run_until([&] { return pushes().size() > before; }, 20min));
    return pushes().back();
  }
  /// Returns how long the terminating push has taken.
  steady_time::duration close() {
    const steady_time begin = client.now().steady;
    client.post(client::event::closed{client_errc::closed});
    client.post(client::event::last_push_wanted{begin + 1s});
    REQUIRE(client.run_until([&] { return !core.is_pushing_last(); }));
    return client.now().steady - begin;
  }
  std::vector<double> values_of(std::string_view name) {
    std::vector<double> out;
    for (const fake_telemetry_push& push : pushes()) {
      for (const fake_metric& metric : push.metrics) {
        if (metric.name == name) out.push_back(metric.value);
      }
    }
    return out;
  }
  std::size_t records_reported() {
    std::size_t sum = 0;
    for (const double delta : values_of(records_sent)) sum += static_cast<std::size_t>(delta);
    return sum;
  }
  std::size_t rejections(broker_errc code) {
    return static_cast<std::size_t>(std::ranges::count(pushes(), code, &fake_telemetry_push::rejected));
  }

  producer_config config;
  client::accumulator records{config, pool, {[] {}, [this] { return client.now().steady; }}};
  client::core core;
  simulated_client client{cluster, core};
  std::size_t sent = 0;

 private:
  static client::core_config settings(bool push_metrics, std::uint64_t seed) {
    client::core_config out = core_settings();
    out.connection.push_metrics = push_metrics;
    out.seed = seed;
    return out;
  }

  std::size_t delivered_ = 0;
};

fake_telemetry_subscription every(std::chrono::milliseconds interval, std::vector<std::string> metrics = {"*"}) {
  return {.metrics = std::move(metrics), .interval = interval};
}

TEST_CASE("telemetry causes no request, connection or wake-up if it is off or the brokers do not list it") {
  pushing_producer unlisted(std::nullopt);
  pushing_producer off(every(1s), 1, false);
  for (pushing_producer* one : {&unlisted, &off}) {
    one->client.run_for(30min);
    CHECK(one->close() == 0s);
    CHECK(one->requests(get_subscriptions) + one->requests(api_key::push_telemetry) == 0);
  }
  CHECK(unlisted.client.opened() == off.client.opened());
  CHECK(unlisted.client.ticks() == off.client.ticks());
}

TEST_CASE("a client opens its telemetry connection only after the first 100 ms") {
  pushing_producer producer(every(10s));
  pushing_producer off(every(10s), 1, false);
  producer.client.run_for(50ms);
  CHECK(producer.client.opened() == off.client.opened());
  producer.client.run_for(50ms);
  CHECK(producer.requests(get_subscriptions) == 1);
}

TEST_CASE("a subscription without metrics is requested once per interval, and nothing is pushed") {
  pushing_producer producer(every(10s, {}));
  producer.client.run_for(95s);
  CHECK(producer.requests(get_subscriptions) == 10);
  CHECK(producer.close() == 0s);
  CHECK(producer.pushes().empty());
}

TEST_CASE("sums are pushed as deltas or cumulatively, as the subscription requests") {
  const bool delta = GENERATE(true, false);
  pushing_producer producer(fake_telemetry_subscription{{records_sent}, 10s, delta});
  const fake_metric::type kind = producer.next_push().metrics.at(0).kind;
  CHECK(kind == (delta ? fake_metric::type::delta_sum : fake_metric::type::cumulative_sum));
  producer.deliver(5);
  producer.next_push();
  producer.next_push();
  producer.deliver(2);
  producer.close();
  CHECK(producer.values_of(records_sent) ==
        (delta ? std::vector<double>{1, 5, 0, 2} : std::vector<double>{1, 6, 6, 8}));
  CHECK(producer.pushes()[2].arrived - producer.pushes()[1].arrived == 10s);
  CHECK(std::ranges::count(producer.pushes(), true, &fake_telemetry_push::terminating) == 1);
  CHECK(producer.pushes().back().terminating);
}

TEST_CASE("averages and maxima cover the time since the last push") {
  pushing_producer producer(every(10s));
  producer.next_push();
  for (const auto delay : {300ms, 100ms}) {
    producer.answer_once(api_key::produce, {verdict_kind::delay, {}, delay});
    producer.deliver(1);
  }
  producer.next_push();
  producer.next_push();  // without a request
  producer.deliver(1);
  producer.next_push();
  CHECK(producer.values_of("org.apache.kafka.producer.request.latency.max") == std::vector<double>{0, 300, 0});
  CHECK(producer.values_of("org.apache.kafka.producer.request.latency.avg") == std::vector<double>{0, 200, 0});
  CHECK(producer.values_of("org.apache.kafka.producer.record.queue.time.max").back() == 5);
  CHECK(producer.values_of("org.apache.kafka.producer.record.send.rate").at(1) == Approx(0.2));
}

TEST_CASE("a subscription selects metrics by prefix") {
  const auto names_for = [](std::vector<std::string> prefixes) {
    pushing_producer producer(every(1s, std::move(prefixes)));
    const fake_telemetry_push& push = producer.next_push();
    CHECK(push.rejected == broker_errc::none);
    CHECK(push.payload.empty() == push.metrics.empty());
    std::set<std::string> out;
    for (const fake_metric& one : push.metrics) CHECK(out.insert(one.name).second);
    return out;
  };
  CHECK(names_for({"*"}).size() == 18);
  CHECK(names_for({""}) == names_for({"*"}));
  CHECK(names_for({"org.apache.kafka.producer.record.send", records_sent, "other"}) ==
        std::set<std::string>{records_sent, "org.apache.kafka.producer.record.send.rate"});
  CHECK(names_for({"record.send", "org.apache.kafka.*"}).empty());
}

TEST_CASE("a changed subscription costs one rejected push, no throttling and no delta") {
  pushing_producer producer(every(10s), 1, true, static_cast<std::uint64_t>(GENERATE(range(1, 10))));
  producer.next_push();
  producer.deliver(3);
  producer.subscribe(every(20s, {records_sent}));
  producer.client.run_for(2min);
  CHECK(producer.rejections(broker_errc::unknown_subscription_id) == 1);
  CHECK(producer.rejections(broker_errc::none) == producer.pushes().size() - 1);
  CHECK(producer.requests(get_subscriptions) == 2);
  CHECK(producer.pushes().back().metrics.size() == 1);
  CHECK(producer.records_reported() == 4);
}

TEST_CASE("a throttled client waits for one interval and requests its subscription again") {
  pushing_producer producer(every(10s));
  producer.answer_once(api_key::push_telemetry, {verdict_kind::fail, broker_errc::throttling_quota_exceeded});
  producer.next_push();
  producer.client.run_for(9999ms);
  CHECK(producer.requests(get_subscriptions) == 1);
  producer.client.run_for(1ms);
  CHECK(producer.requests(get_subscriptions) == 2);
  CHECK(producer.next_push().rejected == broker_errc::none);
  CHECK(producer.records_reported() == 1);
}

TEST_CASE("the terminating push ends at its deadline if the broker does not respond") {
  pushing_producer producer(every(10s));
  producer.client.run_for(start_delay);
  producer.answer_once(api_key::push_telemetry, {verdict_kind::swallow});
  CHECK(producer.close() == 1s);
  CHECK(producer.requests(api_key::push_telemetry) == 1);
  CHECK(producer.client.open() == 0);
}

TEST_CASE("when its broker stops, a client pushes to another one with the same id and subscription") {
  pushing_producer producer(every(10s), 3, true, static_cast<std::uint64_t>(GENERATE(range(1, 10))));
  const fake_telemetry_push first = producer.next_push();
  CHECK(producer.next_push().node == first.node);
  producer.cluster.stop_node(first.node);
  producer.deliver(2);
  const fake_telemetry_push moved = producer.next_push();
  CHECK(moved.node != first.node);
  CHECK(moved.instance_id == first.instance_id);
  CHECK(moved.arrived - first.arrived < 21s);
  producer.cluster.start_node(first.node);
  CHECK(producer.next_push().node == moved.node);
  CHECK(producer.requests(get_subscriptions) == 1);
  CHECK(producer.records_reported() == 3);
}

TEST_CASE("a client finds the only broker that offers telemetry") {
  pushing_producer producer(std::nullopt, 3, true, static_cast<std::uint64_t>(GENERATE(range(1, 10))));
  producer.subscribe(every(10s));
  for (const std::int32_t node : {2, 3}) producer.cluster.state().find_node(node)->version_caps[get_subscriptions] = -1;
  producer.cluster.drop_connections(1);
  producer.deliver(1);
  CHECK(producer.next_push().node == 1);
}

TEST_CASE("a fatal rejection of a push ends telemetry, but not producing") {
  const broker_errc code =
      GENERATE(broker_errc::invalid_record, broker_errc::invalid_request, broker_errc::unsupported_version);
  pushing_producer producer(every(1s));
  producer.answer_once(api_key::push_telemetry, {verdict_kind::fail, code});
  producer.client.run_for(20min);
  producer.deliver(3);
  CHECK(producer.close() == 0s);
  CHECK(producer.requests(get_subscriptions) == 1);
  CHECK(producer.requests(api_key::push_telemetry) == 1);
  CHECK(std::ranges::count_if(producer.client.log(), [](const std::string& line) {
          return line.starts_with("no longer pushing client metrics");
        }) == 1);
}

TEST_CASE("a slow, throttled or broken telemetry connection delays no record and is not reported") {
  pushing_producer producer(every(1s));
  producer.cluster.state().throttle(get_subscriptions, 5s);
  producer.cluster.state().throttle(api_key::push_telemetry, 5s);
  const verdict_kind fault = GENERATE(verdict_kind::delay, verdict_kind::swallow, verdict_kind::drop_connection);
  producer.cluster.control(api_key::push_telemetry, [fault](fake::call&) { return fake_verdict{fault, {}, 20s}; });
  for (int round = 0; round < 200; ++round) {
    const steady_time begin = producer.client.now().steady;
    producer.deliver(1);
    REQUIRE(producer.client.now().steady - begin == producer.config.linger);
    REQUIRE_FALSE(producer.core.last_failure());
    producer.client.run_for(500ms);
  }
  CHECK(producer.requests(api_key::push_telemetry) > 2);
  for (const std::string& line : producer.client.log()) CHECK(line.starts_with("telemetry: "));
}

TEST_CASE("telemetry does not repeat a rejected login until another connection succeeds") {
  pushing_producer producer(every(1s));
  producer.next_push();
  producer.cluster.drop_connections(1);
  producer.client.nudge();
  producer.client.refuse(1, client_errc::authentication_failed);
  const std::size_t opened = producer.client.opened();
  producer.client.run_for(2min);
  CHECK(producer.client.opened() == opened + 1);
  producer.deliver(1);
  CHECK(producer.next_push().rejected == broker_errc::none);
}

TEST_CASE("asking for the instance id opens no connection if the brokers do not list telemetry") {
  pushing_producer producer(std::nullopt, 3);
  const std::size_t opened = producer.client.opened();
  producer.client.post(client::event::instance_id_wanted{1, never});
  producer.client.run_for(1min);
  CHECK(producer.client.results().instance_ids.at(0).failure == client_errc::unsupported_version);
  CHECK(producer.client.opened() == opened);
}

TEST_CASE("a push interval of zero or less means five minutes") {
  pushing_producer producer(every(GENERATE(0ms, -1ms, std::chrono::milliseconds(INT32_MIN))));
  const steady_time begin = producer.client.now().steady;
  const steady_time first = producer.next_push().arrived;
  CHECK(first - begin > 239s);
  CHECK(producer.next_push().arrived - first == 5min);
}

TEST_CASE("the metrics of 1000 brokers are cut to the size limit, also before compression") {
  const std::int32_t limit = GENERATE(1 << 20, 10'000, 10);
  client::telemetry_meter meter({}, 0);
  for (std::int32_t node = 0; node < 1000; ++node) meter.on_response(node, api_key::produce, 1ms, 0);
  const std::vector<std::string> all{"*"};
  const std::string payload = meter.collect({.is = client::telemetry_source::role::producer, .rack = "r1"},
                                            {.prefixes = all, .bytes_max = static_cast<std::size_t>(limit), .now = {}});
  CHECK(payload.size() <= static_cast<std::size_t>(limit));
  const std::vector<fake_metric> metrics = fake::read_otlp(payload).value();
  const auto per_node = std::ranges::count_if(metrics, [](const auto& one) { return one.labels.contains("node_id"); });
  CHECK(std::ssize(metrics) - per_node == (limit == 10 ? 0 : 12));
  CHECK((per_node == 2000) == (limit == 1 << 20));

  pushing_producer producer(fake_telemetry_subscription{.interval = 1s, .bytes_max = limit / 20 + 1});
  CHECK(producer.next_push().rejected == broker_errc::none);
}

TEST_CASE("after a push that is too large, the next ones are at most half as large") {
  pushing_producer producer(every(1s));
  producer.next_push();
  const std::size_t whole = producer.next_push().payload.size();
  producer.answer_once(api_key::push_telemetry, {verdict_kind::fail, broker_errc::telemetry_too_large});
  producer.next_push();
  const fake_telemetry_push& smaller = producer.next_push();
  CHECK_FALSE(smaller.metrics.empty());
  CHECK(smaller.payload.size() <= whole / 2);
}

TEST_CASE("a push uses the first codec of the broker that the client has") {
  const compression codec =
      GENERATE(compression::none, compression::gzip, compression::snappy, compression::lz4, compression::zstd);
  pushing_producer producer(every(1s, {}));
  producer.subscribe(every(1s));
  using response = protocol::get_telemetry_subscriptions_response;
  producer.cluster.control(get_subscriptions, [codec](fake::call&) {
    return fake::verdict::edited<response>(
        [codec](response& offer) { offer.accepted_compression_types = {9, -1, static_cast<std::int8_t>(codec)}; });
  });
  CHECK(producer.next_push().codec == (protocol::compression_supported(codec) ? codec : compression::none));
  CHECK(producer.records_reported() == 1);
}

TEST_CASE("a push is not compressed if the client has none of the codecs of the broker") {
  const auto codecs = GENERATE(std::vector<std::int8_t>{}, std::vector<std::int8_t>{9, -1});
  pushing_producer producer(every(1s, {}));
  producer.subscribe(every(1s));
  using response = protocol::get_telemetry_subscriptions_response;
  producer.cluster.control(get_subscriptions, [&codecs](fake::call&) {
    return fake::verdict::edited<response>([&codecs](response& offer) { offer.accepted_compression_types = codecs; });
  });
  CHECK(producer.next_push().codec == compression::none);
  CHECK(producer.records_reported() == 1);
}

TEST_CASE("a rejected codec is not used again") {
  pushing_producer producer(every(1s));
  producer.cluster.control(api_key::push_telemetry, [](fake::call& call) {
    if (call.as<protocol::push_telemetry_request>()->compression_type == 0) return fake_verdict{};
    return fake_verdict{verdict_kind::fail, broker_errc::unsupported_compression_type};
  });
  std::set<compression> tried;
  while (producer.next_push().rejected != broker_errc::none)
    REQUIRE(tried.insert(producer.pushes().back().codec).second);
  CHECK(producer.records_reported() == 1);
}

TEST_CASE("clients that start together spread their pushes over time and over the brokers") {
  std::map<steady_time::duration::rep, int> per_second;
  std::map<std::int32_t, int> per_node;
  for (std::uint64_t seed = 0; seed < 1000; ++seed) {
    pushing_producer producer(every(100s, {"none"}), 3, true, seed * 100);
    const steady_time begin = producer.client.now().steady - producer.config.linger + start_delay;
    const fake_telemetry_push& push = producer.next_push();
    ++per_second[(push.arrived - begin) / 1s];
    ++per_node[push.node];
  }
  CHECK(per_second.begin()->first == 80);
  CHECK(per_second.rbegin()->first == 119);
  for (const auto& [second, clients] : per_second) CHECK(clients < 50);
  for (const std::int32_t node : {1, 2, 3}) CHECK(per_node[node] > 250);
}

/// Returns whether the fault may hide from the client what became of a push.
bool disturb(pushing_producer& producer, random_source& random, bool loses_responses) {
  const auto node = static_cast<std::int32_t>(1 + random.below(3));
  const api_key key = random.below(3) == 0 ? get_subscriptions : api_key::push_telemetry;
  constexpr broker_errc codes[] = {broker_errc::throttling_quota_exceeded, broker_errc::unknown_subscription_id,
                                   broker_errc::unsupported_compression_type, broker_errc::unknown_server_error};
  constexpr verdict_kind losses[] = {verdict_kind::swallow, verdict_kind::drop_connection,
                                     verdict_kind::apply_then_drop, verdict_kind::apply_then_swallow};
  switch (random.below(loses_responses ? 5 : 4)) {
    case 0:
      producer.cluster.stop_node(node);
      producer.client.run_for(std::chrono::milliseconds(random.below(20'000)));
      producer.cluster.start_node(node);
      return false;
    case 1:
      producer.cluster.drop_connections(node);
      return false;
    case 2:
      producer.subscribe(every(std::chrono::milliseconds(500 + random.below(5000))));
      return false;
    case 3:
      producer.answer_once(key, {verdict_kind::fail, codes[random.below(4)]});
      return false;
    default:
      producer.answer_once(key, {losses[random.below(4)]});
      return true;
  }
}

TEST_CASE("under random faults no delta is pushed twice, none is lost without a lost response, and pushes resume",
          "[seeded]") {
  const seeds all(50);
  for (const std::uint64_t seed : all) {
    INFO(again(seed));
    random_source random(seed);
    pushing_producer producer(every(2s), 3, true, seed);
    const uuid id = producer.next_push().instance_id;
    bool may_have_lost = false;
    for (int round = 0; round < 20; ++round) {
      may_have_lost = disturb(producer, random, seed % 2 == 0) || may_have_lost;
      producer.client.nudge();
      producer.deliver(1 + random.size_below(5));
      producer.client.run_for(std::chrono::milliseconds(random.below(6000)));
    }
    producer.cluster.remove_all_controls();
    producer.client.run_for(1min);
    REQUIRE(producer.next_push().rejected == broker_errc::none);
    producer.deliver(1);
    REQUIRE(producer.close() == 0s);
    REQUIRE(producer.pushes().back().terminating);
    REQUIRE(producer.records_reported() <= producer.sent);
    if (!may_have_lost) REQUIRE(producer.records_reported() == producer.sent);
    for (const fake_telemetry_push& push : producer.pushes()) REQUIRE(push.instance_id == id);
  }
}

}  // namespace
}  // namespace kafka::test
