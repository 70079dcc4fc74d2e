// SPDX-License-Identifier: Apache-2.0
// Whatever brokers answer: each accepted record has exactly one outcome, in time, and work goes on when the answers are
// good again. Through the whole pure client in virtual time.
#include <functional>
#include <set>

#include "fake/control.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using kind = fake_verdict::kind;

constexpr std::int16_t first_error = -1;
constexpr std::int16_t last_error = 133;
constexpr auto delivery_timeout = 8s;

/// Counts what the callback of each record is told.
class counted_producer : public test::producer_fixture {
 public:
  explicit counted_producer(producer_config settings = quick()) : producer_fixture(std::move(settings)) {}

  static producer_config quick() {
    producer_config out;
    out.linger = 0ms;
    out.delivery_timeout = delivery_timeout;
    return out;
  }
  void send_all(const std::vector<message>& run, const std::string& topic = "t") {
    for (const message& record : run) {
      const std::size_t index = reported.size();
      reported.emplace_back();
      delivery_callback callback = [this, index](const delivery_result& result) {
        reported[index].push_back(result.error());
      };
      const auto taken = records.append(records.queue_of(topic, 0), {&record, 1}, 1000, &callback, false);
      REQUIRE(taken.count == 1);
    }
    client.post(event::tick{});
  }
  void send_all(std::size_t count) {
    std::vector<message> run(count);
    for (message& one : run) one.value = "v";
    send_all(run);
  }
  /// Calls the callbacks of what is done with, as producer_engine does.
  void tell() {
    for (auto& one : client.take(&actions::batches)) {
      one.batch->waiters.for_each([&](const delivery_callback& done, auto...) {
        done(one.failure ? delivery_result(one.failure) : delivery_result(delivery{}));
      });
      one.batch->waiters.clear();
    }
  }
  bool run_until_reported(std::chrono::milliseconds limit = delivery_timeout + 100ms) {
    return client.run_until(
        [&] {
          tell();
          return std::none_of(reported.begin(), reported.end(), [](const auto& one) { return one.empty(); });
        },
        limit);
  }
  /// Each record was told once, and nothing is held for any of them.
  void verify() {
    client.run_for(1s);
    tell();
    for (const auto& one : reported) REQUIRE(one.size() == 1);
    REQUIRE(records.oldest_batch_id() == records.next_batch_id());
  }
  std::size_t failed() const {
    std::size_t out = 0;
    for (const auto& one : reported) out += one.at(0) ? 1U : 0U;
    return out;
  }

  std::vector<std::vector<error>> reported;
};

void check_every_error(api_key key, std::size_t times) {
  for (std::int16_t number = first_error; number <= last_error + 1; ++number) {
    const auto code = number > last_error ? broker_errc{999} : static_cast<broker_errc>(number);
    if (code == broker_errc::none) continue;
    INFO(broker_error_name(code) << " " << number << ", " << times << " times");
    counted_producer self;
    self.create_topic("t");
    self.cluster.control(key, [code](auto&) { return fake_verdict{kind::fail, code, {}}; }, times);
    self.send_all(3);
    REQUIRE(self.run_until_reported());
    self.client.run_for(delivery_timeout);
    REQUIRE(self.requests(key) < 40);
    self.cluster.remove_all_controls();
    self.client.run_for(2s);
    self.send_all(2);
    REQUIRE(self.run_until_reported());
    self.verify();
    for (std::size_t index = 3; index < 5; ++index) REQUIRE(self.reported[index][0].message() == error().message());
    if (times == fake_cluster::always) continue;
    // A single odd answer costs no record, but where it says that this client, or the record, is refused.
    const std::set<broker_errc> about_us{broker_errc::cluster_authorization_failed,
                                         broker_errc::transactional_id_authorization_failed,
                                         broker_errc::unsupported_version, broker_errc::topic_authorization_failed,
                                         broker_errc::invalid_topic_exception};
    if (key != api_key::produce && !about_us.contains(code)) REQUIRE(self.failed() == 0);
  }
}

TEST_CASE("each record has one outcome for any Produce error, returned once, three times or permanently") {
  for (const std::size_t times : {std::size_t{1}, std::size_t{3}, fake_cluster::always}) {
    check_every_error(api_key::produce, times);
  }
}

TEST_CASE("each record has one outcome for any InitProducerId error, returned once, three times or permanently") {
  for (const std::size_t times : {std::size_t{1}, std::size_t{3}, fake_cluster::always}) {
    check_every_error(api_key::init_producer_id, times);
  }
}

TEST_CASE("each record has one outcome for any Metadata error, returned once, three times or permanently") {
  for (const std::size_t times : {std::size_t{1}, std::size_t{3}, fake_cluster::always}) {
    check_every_error(api_key::metadata, times);
  }
}

TEST_CASE("a rejected InitProducerId fails the waiting records, and the next record gets a producer id") {
  counted_producer self;
  self.create_topic("t");
  self.cluster.control(
      api_key::init_producer_id,
      [](auto&) { return fake_verdict{kind::fail, broker_errc::cluster_authorization_failed, {}}; }, 1);
  self.send_all(3);
  REQUIRE(self.run_until_reported(1s));
  for (const auto& one : self.reported) {
    REQUIRE(one.at(0) == broker_errc::cluster_authorization_failed);
    REQUIRE(one.at(0).outcome() == write_outcome::not_written);
  }
  REQUIRE(self.requests(api_key::init_producer_id) == 1);
  self.send_all(1);
  REQUIRE(self.run_until_reported(1s));
  REQUIRE_FALSE(self.reported.back().at(0));
  self.verify();
}

/// Refuses the request's batch because of some of its records.
fake::verdict naming(fake::call& call, const std::vector<std::int32_t>& records, broker_errc code) {
  protocol::produce_response response;
  auto& topic = response.responses.emplace_back();
  topic.topic_id = call.as<protocol::produce_request>()->topic_data.at(0).topic_id;
  topic.name = call.as<protocol::produce_request>()->topic_data.at(0).name;
  auto& partition = topic.partition_responses.emplace_back();
  partition.error_code = static_cast<std::int16_t>(code);
  partition.base_offset = -1;
  for (const std::int32_t index : records) {
    partition.record_errors.emplace_back().batch_index = index;
    partition.record_errors.back().batch_index_error_message = "no good";
  }
  return fake::verdict::answer(std::move(response));
}

TEST_CASE("each record has one outcome whichever records of its batch the broker rejects") {
  const std::vector<std::vector<std::int32_t>> choices{{},     {0},       {3},          {1, 2},         {0, 1, 2, 3},
                                                       {4, 9}, {-1, 500}, {0, 0, 0, 0}, {3, 2, 1, 0, 7}};
  for (const auto codec : {compression::none, compression::gzip}) {
    for (const bool sequenced : {true, false}) {
      for (const broker_errc code : {broker_errc::invalid_record, broker_errc::invalid_timestamp}) {
        for (const auto& named : choices) {
          INFO(named.size() << " named, codec " << to_string(codec) << (sequenced ? ", with numbers" : ""));
          producer_config config = counted_producer::quick();
          config.compression = codec;
          if (!sequenced) config.idempotence = idempotence::off;
          counted_producer self(config);
          self.create_topic("t");
          self.cluster.control(api_key::produce, [&](fake::call& call) { return naming(call, named, code); }, 1);
          std::vector<message> run(4);
          for (message& one : run) one.value = "v";
          self.send_all(run);
          REQUIRE(self.run_until_reported(2s));
          self.verify();
          const std::set<std::int32_t> distinct(named.begin(), named.end());
          const bool names_some =
              distinct.size() < 4 &&
              std::any_of(named.begin(), named.end(), [](std::int32_t at) { return at >= 0 && at < 4; });
          for (std::int32_t index = 0; index < 4; ++index) {
            const error& outcome = self.reported[static_cast<std::size_t>(index)][0];
            if (names_some && !distinct.contains(index)) {
              REQUIRE_FALSE(outcome);
            } else {
              REQUIRE(outcome == code);
              if (!named.empty()) REQUIRE(outcome.message().find("no good") != std::string::npos);
            }
          }
          self.send_all(1);
          REQUIRE(self.run_until_reported(2s));
          REQUIRE_FALSE(self.reported.back().at(0));
        }
      }
    }
  }
}

TEST_CASE("the error for a large rejected batch lists a few records and counts the rest") {
  counted_producer self;
  fake::topic_plan plan;
  plan.name = "t";
  plan.partitions = 1;
  plan.replication_factor = 1;
  plan.configs = {{"cleanup.policy", "compact"}};
  REQUIRE_FALSE(self.cluster.state().create_topic(plan, false));
  self.send_all(1000);
  REQUIRE(self.run_until_reported(1s));
  self.verify();
  REQUIRE(self.failed() == 1000);
  for (const auto& one : self.reported) {
    REQUIRE(one[0] == broker_errc::invalid_record);
    REQUIRE(one[0].message().find("Compacted topic cannot accept") != std::string::npos);
    REQUIRE(one[0].message().size() < 2000);
  }
}

TEST_CASE("each record has one outcome when the topic is deleted, the records are purged or the client is closed") {
  const std::vector<std::function<void(counted_producer&)>> ends{
      [](auto& self) { self.cluster.state().delete_topic("t"); },
      [](auto& self) { self.discard(purge::all); },
      [](auto& self) { self.discard(purge::queued); },
      [](auto& self) { self.discard(purge::in_flight); },
      [](auto& self) { self.client.post(event::closed{{client_errc::closed}}); },
      [](auto& self) { self.cluster.stop_node(1); }};
  for (const auto& end : ends) {
    for (const kind fate :
         {kind::swallow, kind::delay, kind::apply_then_delay, kind::apply_then_drop, kind::drop_then_apply}) {
      producer_config config = counted_producer::quick();
      config.batch_bytes_max = 100;
      counted_producer self(config);
      self.create_topic("t");
      self.cluster.control(api_key::produce, [fate](auto&) { return fake_verdict{fate, {}, 100ms}; }, 3);
      self.send_all(30);
      self.client.run_for(10ms);
      end(self);
      REQUIRE(self.run_until_reported());
      self.client.run_for(40s);
      self.verify();
    }
  }
}

}  // namespace
}  // namespace kafka::client
