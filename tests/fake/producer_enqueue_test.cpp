// SPDX-License-Identifier: Apache-2.0
// producer::enqueue, which never waits, against the fake cluster.
#include <algorithm>
#include <atomic>
#include <future>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>
#include <string>
#include <thread>
#include <vector>

#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

std::string topic_number(int number) {
  return "t" + std::to_string(number);
}

TEST_CASE("enqueue accepts records for topics without metadata and preserves the order per topic") {
  fake_cluster cluster;
  cluster.stop_node(1);  // until all topics are wanted
  producer sender({.bootstrap_servers = cluster.bootstrap_servers()});
  constexpr int topics = 40;
  constexpr int each = 50;
  std::atomic<int> delivered{0};
  for (int round = 0; round < each; ++round) {
    for (int number = 0; number < topics; ++number) {
      const std::string value = std::to_string(round);
      sender.enqueue({.topic = topic_number(number), .value = value, .partition = 0},
                     [&](const delivery_result& result) { delivered += result ? 1 : 0; });
    }
    if (round == 0) cluster.start_node(1);
  }
  REQUIRE_FALSE(sender.flush(30s));
  REQUIRE(delivered == topics * each);
  for (int number = 0; number < topics; ++number) {
    const auto written = cluster.records(topic_number(number), 0);
    REQUIRE(written.size() == each);
    for (int round = 0; round < each; ++round) {
      if (written[static_cast<std::size_t>(round)].value != std::to_string(round)) FAIL("topic " << number);
    }
  }
  // Topics that are wanted at the same time are looked up together.
  const auto requests = cluster.requests();
  const auto lookups = std::count_if(requests.begin(), requests.end(),
                                     [](const recorded_request& one) { return one.key == api_key::metadata; });
  REQUIRE(lookups < topics / 2);
}

TEST_CASE("a record that cannot be sent fails through its callback, on the IO thread") {
  fake_cluster cluster({.auto_create_topics = false});
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .max_block = 200ms});
  const auto caller = std::this_thread::get_id();
  std::atomic<int> elsewhere{0};
  std::vector<error> failures(3);
  const auto report_to = [&](std::size_t index) {
    return [&, index](const delivery_result& result) {
      failures[index] = result.error();
      elsewhere += std::this_thread::get_id() != caller ? 1 : 0;
    };
  };
  const std::string large(2U << 20U, 'x');
  sender.enqueue({.topic = "t", .value = large}, report_to(0));
  sender.enqueue({.topic = "", .value = "v"}, report_to(1));
  sender.enqueue({.topic = "missing", .value = "v"}, report_to(2));
  REQUIRE_FALSE(sender.close(30s));
  REQUIRE(elsewhere == 3);
  REQUIRE(failures[0] == client_errc::record_too_large);
  REQUIRE(failures[1] == client_errc::invalid_argument);
  REQUIRE(failures[2] == client_errc::timed_out);
}

TEST_CASE("a callback may enqueue again, even after a record timed out while waiting") {
  fake_cluster cluster({.auto_create_topics = false});
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .max_block = 100ms});
  // Connecting may take longer than max_block.
  REQUIRE(test::wait_until([&] { return sender.try_send({.topic = "t", .value = "first"}); }));
  std::promise<error> last;
  bool is_inside = false;
  bool was_inside = false;
  sender.enqueue({.topic = "missing", .value = "v"}, [&](const delivery_result&) {
    sender.enqueue({.topic = "t", .value = "in its place"}, [&](const delivery_result&) {
      is_inside = true;
      sender.enqueue({.topic = "", .value = "v"}, [&](const delivery_result& result) {
        was_inside = is_inside;
        last.set_value(result.error());
      });
      is_inside = false;
    });
  });
  REQUIRE(last.get_future().get() == client_errc::invalid_argument);
  REQUIRE_FALSE(was_inside);
  REQUIRE(cluster.records("t", 0).size() == 2);
}

TEST_CASE("without a callback, the next flush reports that an enqueued record failed") {
  fake_cluster cluster({.auto_create_topics = false});
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .max_block = 100ms});
  sender.enqueue({.topic = "missing", .value = "v"}, nullptr);
  REQUIRE(sender.flush(30s) == client_errc::timed_out);
  REQUIRE_FALSE(sender.flush(30s));
}

TEST_CASE("a transaction contains the records enqueued during it, and the next transaction contains none of them") {
  fake_cluster cluster({.auto_create_topics = false});
  cluster.create_topic("kept");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "t"});
  sender.init_transactions();
  sender.begin();
  sender.enqueue({.topic = "kept", .value = "v", .partition = 0}, nullptr);
  sender.commit();
  sender.begin();
  error failure;
  sender.enqueue({.topic = "dropped", .value = "v", .partition = 0},
                 [&](const delivery_result& result) { failure = result.error(); });
  sender.abort();
  cluster.create_topic("dropped");
  sender.begin();
  sender.send({.topic = "dropped", .value = "good", .partition = 0});
  sender.commit();
  REQUIRE(failure == client_errc::cancelled);
  REQUIRE(cluster.records("kept", 0).size() == 1);
  REQUIRE(cluster.records("dropped", 0).size() == 1);
}

TEST_CASE("a commit fails if a record was rejected and the failure was not reported elsewhere") {
  fake_cluster cluster({.auto_create_topics = false});
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .max_block = 2s, .transactional_id = "t"});
  sender.init_transactions();
  for (const std::string_view topic : {"missing", "t"}) {
    sender.begin();
    const std::string value(topic == "t" ? 2U << 20U : 1U, 'x');
    sender.enqueue({.topic = topic, .value = value}, nullptr);
    error failure;
    sender.commit(failure);
    REQUIRE(failure == (topic == "t" ? client_errc::record_too_large : client_errc::timed_out));
    sender.abort();
  }
  sender.begin();
  sender.send({.topic = "t", .value = "v"});
  sender.commit();
}

TEST_CASE("purge discards records that wait for their topic") {
  fake_cluster cluster;
  cluster.control(api_key::metadata, [](fake_request& request) { return request.swallow(); });
  producer sender({.bootstrap_servers = cluster.bootstrap_servers()});
  std::promise<error> reported;
  sender.enqueue({.topic = "new", .value = "v"}, [&](const delivery_result& one) { reported.set_value(one.error()); });
  REQUIRE(sender.metrics().records_pending == 1);
  sender.purge(purge::queued);
  REQUIRE(reported.get_future().get() == client_errc::cancelled);
  REQUIRE(sender.metrics().records_pending == 0);
}

TEST_CASE("on_delivery is called for records that were enqueued without a callback") {
  fake_cluster cluster;
  std::atomic<std::size_t> delivered{0};
  producer_config config{.bootstrap_servers = cluster.bootstrap_servers()};
  config.on_delivery = [&](const delivery_batch& batch) { delivered += batch.count(); };
  producer sender(config);
  for (int count = 0; count != 3; ++count) sender.enqueue({.topic = "t", .value = "v"});
  REQUIRE_FALSE(sender.flush(30s));
  sender.enqueue({.topic = "t", .value = "v"}, detached);
  REQUIRE_FALSE(sender.flush(30s));
  REQUIRE(delivered == 4);
}

TEST_CASE("a record that waits for its topic keeps the time at which it was enqueued") {
  fake_cluster cluster;
  cluster.control(api_key::metadata, [](fake_request& request) { return request.delay(100ms); });
  producer sender({.bootstrap_servers = cluster.bootstrap_servers()});
  sender.enqueue({.topic = "new", .value = "v", .partition = 0}, nullptr);
  const auto now =
      std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::system_clock::now().time_since_epoch());
  REQUIRE_FALSE(sender.flush(30s));
  REQUIRE(cluster.records("new", 0).at(0).timestamp <= now.count());
}

TEST_CASE("enqueue rejects records immediately while the waiting records exceed buffer.memory") {
  fake_cluster cluster;
  cluster.control(api_key::metadata, [](fake_request& request) { return request.drop_connection(); });
  constexpr int count = 500;
  std::atomic<int> refused{0};
  std::atomic<int> ended{0};
  {
    producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .buffer_memory = 100'000});
    const std::string value(1000, 'x');
    for (int sent = 0; sent < count; ++sent) {
      sender.enqueue({.topic = "t", .value = value}, [&](const delivery_result& result) {
        refused += result.error() == client_errc::buffer_full ? 1 : 0;
        ended += result.error() == client_errc::closed ? 1 : 0;
      });
    }
  }
  REQUIRE(refused > count / 2);
  REQUIRE(ended > 50);
  REQUIRE(refused + ended == count);
}

TEST_CASE("close sends what was enqueued, and later records fail") {
  fake_cluster cluster;
  producer sender({.bootstrap_servers = cluster.bootstrap_servers()});
  sender.enqueue({.topic = "new", .value = "v", .partition = 0}, [](const delivery_result&) {});
  REQUIRE_FALSE(sender.close(30s));
  REQUIRE(cluster.records("new", 0).size() == 1);
  error late;
  sender.enqueue({.topic = "new", .value = "v"}, [&](const delivery_result& result) { late = result.error(); });
  REQUIRE_FALSE(sender.close(30s));
  REQUIRE(late == client_errc::closed);
}

TEST_CASE("a record that cannot be sent is also reported by the non-throwing overloads") {
  fake_cluster cluster;
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers()});
  error failure;
  sender.send({.topic = "t", .value = "v"}, [](const delivery_result&) {}, failure);
  REQUIRE_FALSE(failure);
  sender.send({.topic = "", .value = "v"}, [](const delivery_result&) {}, failure);
  REQUIRE(failure == client_errc::invalid_argument);
  REQUIRE(sender.try_send({.topic = "t", .value = "v"}, {}, failure));
  REQUIRE_FALSE(failure);
  REQUIRE_FALSE(sender.try_send({.topic = "", .value = "v"}, {}, failure));
  REQUIRE(failure == client_errc::invalid_argument);
  REQUIRE_FALSE(sender.flush(30s));
  REQUIRE(cluster.records("t", 0).size() == 2);
}

TEST_CASE("send and try_send after enqueue do not overtake the records that still wait") {
  fake_cluster cluster;
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .max_block = 2s});
  sender.send({.topic = "t", .value = "first"});
  // The missing partition holds up the topic's enqueued records.
  sender.enqueue({.topic = "t", .value = "fails", .partition = 1});
  CHECK(sender.send({.topic = "t", .value = "unrelated"}).offset == 1);
  sender.enqueue({.topic = "t", .value = "enqueued"});
  CHECK_FALSE(sender.try_send({.topic = "t", .value = "tried"}));
  CHECK(sender.flush(500ms) == client_errc::timed_out);
  CHECK(sender.send({.topic = "t", .value = "sent"}).offset == 3);
  CHECK(sender.close() == client_errc::invalid_argument);
}

TEST_CASE("a record that no transaction has admitted is reported by the next flush, also after a commit") {
  fake_cluster cluster;
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "writer"});
  sender.init_transactions();
  sender.enqueue({.topic = "t", .value = "outside"});
  sender.begin();
  sender.enqueue({.topic = "t", .value = "inside"});
  sender.commit();
  CHECK(sender.flush() == client_errc::invalid_state);
  CHECK_FALSE(sender.flush());
}

}  // namespace
}  // namespace kafka
