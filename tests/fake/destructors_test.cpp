// SPDX-License-Identifier: Apache-2.0
// What blocking clients do when they are destroyed without close.
#include <atomic>
#include <optional>
#include <vector>

#include <kafka/kafka.hpp>

#include "fake/group_cluster.hpp"
#include "support/cut_off.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct unclosed_clients : group_cluster {
  unclosed_clients() : group_cluster(1) {}

  [[nodiscard]] log_handler count_errors() {
    return [this](log_level level, std::string_view) { errors += level == log_level::error ? 1 : 0; };
  }
  [[nodiscard]] producer_config sending(std::string transactional_id = {}) {
    return {.bootstrap_servers = cluster.bootstrap_servers(),
            .client_id = "unclosed",
            .transactional_id = std::move(transactional_id),
            .log = count_errors()};
  }
  [[nodiscard]] consumer_config reading() {
    cluster.append("t", 0, std::vector(20, fake_record{.value = "v"}));
    consumer_config out = settings();
    out.client_id = "unclosed";
    out.poll_records_max = 5;
    out.log = count_errors();
    return out;
  }
  static void process_poll(consumer& reader) {
    const records polled = reader.poll(30s);
    REQUIRE(test::iterate(polled) == 5);
  }
  [[nodiscard]] std::size_t members() { return manager.describe_groups({"g"}).at(0).members.size(); }
  [[nodiscard]] bool has_open_transaction() {
    return manager.describe_transactions({"id"}).at(0).state == transaction_state::ongoing;
  }
  template <class Client>
  static std::chrono::nanoseconds time_to_destroy(std::optional<Client>& client) {
    const auto begun = std::chrono::steady_clock::now();
    client.reset();
    return std::chrono::steady_clock::now() - begun;
  }

  admin manager{{.bootstrap_servers = cluster.bootstrap_servers()}};
  std::atomic<int> errors = 0;
};

TEST_CASE_METHOD(unclosed_clients, "a producer sends its records when it is destroyed or replaced") {
  producer_config config = sending();
  config.linger = 1min;
  std::optional<producer> sender(config);
  for (int count = 0; count < 1000; ++count) sender->send({.topic = "t", .value = "v"}, detached);
  GENERATE(false, true) ? sender.reset() : void(*sender = producer(config));
  CHECK(cluster.end_offset("t", 0) == 1000);
  CHECK(errors == 0);
}

TEST_CASE_METHOD(unclosed_clients, "a destroyed producer aborts its open transaction") {
  std::optional<producer> sender(sending("id"));
  sender->init_transactions();
  sender->begin();
  sender->send({.topic = "t", .value = "v"});
  REQUIRE(has_open_transaction());
  sender.reset();
  CHECK_FALSE(has_open_transaction());
  CHECK(errors == 0);
}

TEST_CASE_METHOD(unclosed_clients, "a destroyed consumer leaves its group, and commits all polls but the last") {
  with_both_protocols();
  consumer_config config = reading();
  bool was_called = false;
  // This listener may be what writes the processed records out.
  const bool has_listener = GENERATE(false, true);
  if (has_listener) config.on_rebalance.on_revoked = [&](const auto&) { was_called = true; };
  std::optional<consumer> reader(member(config));
  process_poll(*reader);
  process_poll(*reader);
  reader.reset();
  CHECK(members() == 0);
  CHECK(stored() == (has_listener ? 0 : 5));
  CHECK_FALSE(was_called);
  CHECK(errors == 0);
}

TEST_CASE_METHOD(unclosed_clients,
                 "a destroyed consumer that has only looked at a partition leaves its group's offset") {
  std::optional<consumer> monitor(reading());
  REQUIRE_FALSE(manager.alter_group_offsets("g", {{{"t", 0}, 10}}).at(0).failure);
  SECTION("at its end") {
    monitor->assign({{"t", 0, position::newest()}});
    REQUIRE(until([&] { return monitor->position_of({"t", 0}) == 20; }));
  }
  SECTION("in one poll") {
    monitor->assign({{"t", 0, position::oldest()}});
    process_poll(*monitor);
  }
  monitor.reset();
  CHECK(stored() == 10);
}

TEST_CASE_METHOD(unclosed_clients, "a consumer that its handler destroys leaves, and does not commit that record") {
  with_both_protocols();
  std::optional<consumer> reader(member(reading()));
  reader->run([&](const record_view& record) {
    if (record.offset() == 7) reader.reset();
  });
  CHECK(members() == 0);
  CHECK(stored() == 7);
}

TEST_CASE_METHOD(unclosed_clients, "a destroyed processor aborts its transaction and leaves its group") {
  with_both_protocols();
  cluster.create_topic("out");
  std::optional<transactional_processor> processor(
      transactional_processor_config{.consumer = reading(), .producer = sending("id"), .topics = {"t"}});
  processor->run([&](const record_view& record, transactional_output& output) {
    output.send({.topic = "out", .value = record.value()});
    if (record.offset() == 0) return;
    REQUIRE(until([&] { return cluster.end_offset("out", 0) > 0; }));
    processor.reset();
  });
  CHECK_FALSE(has_open_transaction());
  CHECK(members() == 0);
  CHECK(stored() <= 0);
}

TEST_CASE_METHOD(unclosed_clients, "destructors keep their limits when the brokers are frozen, and log the failure") {
  constexpr auto slack = 2s;
  SECTION("producer") {
    const bool is_transactional = GENERATE(false, true);
    std::optional<producer> sender(sending(is_transactional ? "id" : ""));
    if (is_transactional) sender->init_transactions(), sender->begin();
    sender->send({.topic = "t", .value = "written"});
    test::cut_off(cluster, "unclosed");
    sender->send({.topic = "t", .value = "lost"}, detached);
    CHECK(time_to_destroy(sender) < close_guard::producer_timeout + slack);
  }
  SECTION("consumer") {
    with_both_protocols();
    std::optional<consumer> reader(member(reading()));
    process_poll(*reader);
    process_poll(*reader);
    test::cut_off(cluster, "unclosed");
    CHECK(time_to_destroy(reader) < close_guard::default_timeout + slack);
  }
  SECTION("processor") {
    cluster.create_topic("out");
    std::optional<transactional_processor> processor(
        transactional_processor_config{.consumer = reading(), .producer = sending("id"), .topics = {"t"}});
    std::chrono::steady_clock::time_point destroyed;
    processor->run([&](const record_view& record, transactional_output& output) {
      output.send({.topic = "out", .value = record.value()});
      if (record.offset() == 0) return;
      REQUIRE(until([&] { return cluster.end_offset("out", 0) > 0; }));
      test::cut_off(cluster, "unclosed");
      destroyed = std::chrono::steady_clock::now();
      processor.reset();
    });
    CHECK(std::chrono::steady_clock::now() - destroyed < close_guard::default_timeout + slack);
  }
  CHECK(errors > 0);
}

TEST_CASE_METHOD(unclosed_clients, "clients with nothing to finish are destroyed at once, also without brokers") {
  std::optional<producer> sender(sending(GENERATE("", "id")));
  std::optional<consumer> reader(member(reading()));
  cluster.stop_node(1);
  CHECK(time_to_destroy(sender) < 1s);
  CHECK(time_to_destroy(reader) < 1s);
}

TEST_CASE_METHOD(unclosed_clients, "a client that is destroyed on its IO thread does not wait for that thread") {
  std::atomic<bool> may_destroy = false;
  std::atomic<bool> is_destroyed = false;
  const auto destroy = [&](auto& client) {
    (void)until([&] { return may_destroy.load(); });
    client.reset();
    is_destroyed = true;
  };
  std::optional<producer> sender;
  std::optional<consumer> reader;
  SECTION("producer") {
    sender.emplace(sending());
    sender->send({.topic = "t", .value = "v"}, [&](const delivery_result&) { destroy(sender); });
  }
  SECTION("consumer") {
    reader.emplace(member(reading()));
    process_poll(*reader);
    reader->commit_async([&](const error&) { destroy(reader); });
  }
  may_destroy = true;
  CHECK(until([&] { return is_destroyed.load(); }, 4s));
}

TEST_CASE_METHOD(unclosed_clients, "a consumer that has never reached its group is destroyed at once") {
  consumer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g", .log = count_errors()};
  config.group_protocol = GENERATE(group_protocol::classic, group_protocol::consumer, group_protocol::automatic);
  CAPTURE(config.group_protocol);
  cluster.stop_node(1);
  std::optional<consumer> reader(config);
  reader->subscribe({"t"});
  error failure;
  (void)reader->poll(100ms, failure);
  if (GENERATE(false, true)) reader->unsubscribe();
  const auto began = std::chrono::steady_clock::now();
  reader.reset();
  CHECK(std::chrono::steady_clock::now() - began < 1s);
}

}  // namespace
}  // namespace kafka
