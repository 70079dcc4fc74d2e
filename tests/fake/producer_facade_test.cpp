// SPDX-License-Identifier: Apache-2.0
// kafka::producer over TCP against the fake cluster: threads, blocking, callbacks and ends.
#include <algorithm>
#include <atomic>
#include <future>
#include <kafka/fake_cluster.hpp>
#include <kafka/partitioner.hpp>
#include <kafka/producer.hpp>
#include <memory>
#include <optional>
#include <stdexcept>
#include <thread>

#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

/// Nobody listens there: the port was free a moment ago.
std::string nowhere_to_send() {
  fake_cluster gone;
  return gone.bootstrap_servers();
}

/// Sends its text when its thread ends.
struct last_words {
  producer* to = nullptr;
  std::string text;

  ~last_words() {
    if (to) to->send({.topic = "t", .value = text, .partition = 0}, detached);
  }
};

TEST_CASE("objects that are destroyed with their thread may still send", "[real_time]") {
  fake_cluster cluster;
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .compression = compression::lz4});
  for (int round = 0; round != 5; ++round) {
    std::thread([&] {
      thread_local last_words words;  // older than what the library keeps for the thread, so destroyed later
      words.to = &sender;
      words.text = "the rest";
      sender.send({.topic = "t", .value = "first", .partition = 0}, detached);
    }).join();
  }
  REQUIRE_FALSE(sender.flush(30s));
  REQUIRE(cluster.records("t", 0).size() == 10);
}

TEST_CASE("a blocking send returns partition, offset and timestamp") {
  fake_cluster cluster;
  cluster.create_topic("t", 3);
  producer sender({.bootstrap_servers = cluster.bootstrap_servers()});
  const delivery first = sender.send({.topic = "t", .key = "k", .value = "a", .timestamp = 12345});
  REQUIRE(first == delivery{murmur2_partition("k", 3), 0, 12345});
  REQUIRE(sender.send("t", "k", "b").offset == 1);
  const auto written = cluster.records("t", first.partition);
  REQUIRE(written.size() == 2);
  REQUIRE(written[0] == fake_record{0, 12345, "k", "a", {}});
}

TEST_CASE("a log-append time is the broker's and is what a send returns") {
  fake_cluster cluster;
  cluster.create_topic("t", 1, {.configs = {{"message.timestamp.type", "LogAppendTime"}}});
  producer sender({.bootstrap_servers = cluster.bootstrap_servers()});
  const delivery sent = sender.send({.topic = "t", .value = "a", .timestamp = 12345});
  REQUIRE(sent.timestamp > 12345);
  REQUIRE(cluster.records("t", 0).at(0).timestamp == sent.timestamp);
}

TEST_CASE("null and empty keys, values and headers arrive as they were sent") {
  fake_cluster cluster;
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers()});
  const header headers[] = {{"h", "1"}, {"h", nullptr}, {"", ""}};
  sender.send({.topic = "t", .key = nullptr, .value = nullptr, .headers = headers});
  sender.send({.topic = "t", .key = "", .value = ""});
  const auto written = cluster.records("t", 0);
  REQUIRE_FALSE(written[0].key);
  REQUIRE_FALSE(written[0].value);
  REQUIRE(written[0].headers == decltype(written[0].headers){{"h", "1"}, {"h", std::nullopt}, {"", ""}});
  REQUIRE(written[1].key == "");
  REQUIRE(written[1].value == "");
}

TEST_CASE("every callback is called exactly once, by the time flush returns", "[real_time]") {
  fake_cluster cluster;
  cluster.create_topic("t", 4);
  producer sender({.bootstrap_servers = cluster.bootstrap_servers()});
  std::vector<std::atomic<int>> called(20'000);
  std::vector<std::thread> threads;
  for (std::size_t thread = 0; thread < 4; ++thread) {
    threads.emplace_back([&, thread] {
      for (std::size_t index = thread; index < called.size(); index += 4) {
        sender.send({.topic = "t", .key = std::to_string(index), .value = "v"},
                    [&called, index](const delivery_result& result) {
                      if (result) ++called[index];
                    });
      }
    });
  }
  for (std::thread& one : threads) one.join();
  REQUIRE_FALSE(sender.flush(60s));
  std::size_t total = 0;
  for (std::int32_t partition = 0; partition < 4; ++partition) total += cluster.records("t", partition).size();
  REQUIRE(total == called.size());
  REQUIRE(std::all_of(called.begin(), called.end(), [](const auto& count) { return count == 1; }));
}

TEST_CASE("each codec's batches are read by a broker") {
  fake_cluster cluster;
  for (const auto codec :
       {compression::none, compression::gzip, compression::snappy, compression::lz4, compression::zstd}) {
    const std::string topic(to_string(codec));
    cluster.create_topic(topic);
    producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .compression = codec});
    sender.send(topic, nullptr, std::string(10'000, 'x'));
    REQUIRE(cluster.records(topic, 0).at(0).value == std::string(10'000, 'x'));
  }
}

TEST_CASE("a topic that does not exist and may not be created fails after max_block with its name") {
  fake_cluster cluster({.auto_create_topics = false});
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .max_block = 2s});
  error failure;
  sender.send({.topic = "missing", .value = "v"}, failure);
  REQUIRE(failure == client_errc::timed_out);
  REQUIRE(failure.message().find("missing") != std::string::npos);
  REQUIRE(failure.message().find("UNKNOWN_TOPIC_OR_PARTITION") != std::string::npos);
  REQUIRE_THROWS_AS(sender.send("missing", "k", "v"), error);
}

TEST_CASE("a partition that the topic does not have is refused by number") {
  fake_cluster cluster;
  cluster.create_topic("t", 2);
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .max_block = 300ms});
  // Connecting may take longer than max_block.
  REQUIRE(test::wait_until([&] { return sender.try_send({.topic = "t", .value = "first"}); }));
  error failure;
  sender.send({.topic = "t", .value = "v", .partition = 2}, failure);
  REQUIRE(failure == client_errc::invalid_argument);
  REQUIRE(failure.message().find("has 2 partitions, so there is no partition 2") != std::string::npos);
  sender.send({.topic = "t", .value = "v", .partition = -1}, failure);
  REQUIRE(failure == client_errc::invalid_argument);
}

TEST_CASE("a record larger than a batch goes alone, one larger than a request is refused, and smaller ones go on") {
  fake_cluster cluster;
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .batch_bytes_max = 1000});
  REQUIRE(sender.send("t", nullptr, std::string(1'000'000, 'x')).offset == 0);
  error failure;
  for (const char* topic : {"t", "never looked up"}) {
    sender.send({.topic = topic, .value = std::string(1'100'000, 'x')}, failure);
    REQUIRE(failure == client_errc::record_too_large);
    REQUIRE(failure.message().find("max.request.size (1048576)") != std::string::npos);
  }
  REQUIRE(sender.send("t", nullptr, "small").offset == 1);
}

TEST_CASE("a record that all of the memory could not hold is refused at once, and the refusal names the memory") {
  fake_cluster cluster;
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .buffer_memory = 50'000});
  error failure;
  sender.send({.topic = "t", .value = std::string(60'000, 'x')}, failure);
  REQUIRE(failure == client_errc::record_too_large);
  REQUIRE(failure.message().find("buffer.memory") != std::string::npos);
  REQUIRE(sender.send("t", nullptr, "small").offset == 0);
}

TEST_CASE("sending blocks while the buffer is full and fails with buffer_full after max_block") {
  fake_cluster cluster;
  cluster.create_topic("t");
  cluster.control(api_key::produce, [](auto& request) { return request.swallow(); });
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(),
                   .batch_bytes_max = 20'000,
                   .buffer_memory = 100'000,
                   .max_block = 200ms});
  // Connecting may take longer than max_block.
  REQUIRE(test::wait_until([&] { return sender.try_send({.topic = "t", .value = "first"}); }));
  error failure;
  for (int index = 0; index < 1000 && !failure; ++index) {
    try {
      sender.send({.topic = "t", .value = std::string(1000, 'x')}, [](const delivery_result&) {});
    } catch (const error& thrown) {
      failure = thrown;
    }
  }
  REQUIRE(failure == client_errc::buffer_full);
}

TEST_CASE("blocking calls from inside a callback are refused instead of waiting for themselves") {
  fake_cluster cluster;
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers()});
  std::promise<std::vector<error>> reported;
  sender.send({.topic = "t", .value = "v"}, [&](const delivery_result&) {
    std::vector<error> failures(2);
    sender.send({.topic = "t", .value = "w"}, failures[0]);
    failures[1] = sender.flush();
    reported.set_value(std::move(failures));
  });
  for (const error& one : reported.get_future().get()) REQUIRE(one == client_errc::would_deadlock);
  REQUIRE(sender.send("t", nullptr, "x").offset == 1);
}

TEST_CASE(
    "threads that wait for each record and threads that do not share a producer, and callbacks know where they are",
    "[real_time]") {
  fake_cluster cluster;
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .linger = 0ms});
  constexpr int each = 300;
  std::vector<std::atomic<int>> reported(4 * each);
  std::atomic<int> refused{0};
  std::vector<std::thread> threads;
  for (int thread = 0; thread < 2; ++thread) {
    threads.emplace_back([&] {
      for (int count = 0; count < each; ++count) {
        ++reported[static_cast<std::size_t>(sender.send({.topic = "t", .value = "waited for"}).offset)];
      }
    });
    threads.emplace_back([&] {
      for (int count = 0; count < each; ++count) {
        sender.send({.topic = "t", .value = "told of"}, [&](const delivery_result& result) {
          ++reported[static_cast<std::size_t>(result.delivery().offset)];
          if (sender.flush() == client_errc::would_deadlock) ++refused;
        });
        if (count % 8 == 0) std::this_thread::yield();
      }
    });
  }
  for (std::thread& one : threads) one.join();
  REQUIRE_FALSE(sender.flush());
  REQUIRE(std::all_of(reported.begin(), reported.end(), [](const std::atomic<int>& times) { return times == 1; }));
  REQUIRE(refused == 2 * each);
}

TEST_CASE("a producer may be destroyed inside its own callback") {
  fake_cluster cluster;
  cluster.create_topic("t");
  auto sender = std::make_unique<producer>(producer_config{.bootstrap_servers = cluster.bootstrap_servers()});
  std::promise<bool> over;
  sender->send({.topic = "t", .value = "v"}, [&](const delivery_result& result) {
    sender.reset();
    over.set_value(static_cast<bool>(result));
  });
  REQUIRE(over.get_future().get());
}

TEST_CASE("a log handler that throws costs its line, but not the process") {
  fake_cluster cluster;
  std::atomic<int> lines = 0;
  const log_handler log = [&](log_level, std::string_view) {
    ++lines;
    throw std::runtime_error("no log today");
  };
  const std::string brokers = "127.0.0.1:1," + cluster.bootstrap_servers();  // the first one refuses: a warning
  producer sender({.bootstrap_servers = brokers, .log = log});
  for (int index = 0; lines == 0 && index < 100; ++index) {
    producer other({.bootstrap_servers = brokers, .log = log});  // the order of the servers is random
    other.send("t", "k", "v");
  }
  sender.send("t", "k", "v");
  REQUIRE(lines > 0);
}

TEST_CASE("a callback that throws harms nobody") {
  fake_cluster cluster;
  cluster.create_topic("t");
  std::atomic<int> logged{0};
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .log = [&](log_level level, std::string_view) {
                     if (level == log_level::error) ++logged;
                   }});
  sender.send({.topic = "t", .value = "v"}, [](const delivery_result&) { throw std::runtime_error("mine"); });
  REQUIRE_FALSE(sender.flush());
  REQUIRE(logged == 1);
}

TEST_CASE("close delivers what it can and fails the rest as closed, within its deadline") {
  fake_cluster cluster;
  cluster.create_topic("t");
  producer good({.bootstrap_servers = cluster.bootstrap_servers(), .linger = 60s});
  std::atomic<int> delivered{0};
  good.send({.topic = "t", .value = "v"}, [&](const delivery_result& result) { delivered += result ? 1 : 0; });
  REQUIRE_FALSE(good.close());
  REQUIRE(delivered == 1);

  std::promise<void> arrived;
  const auto swallow = [&](fake_request& request) { return arrived.set_value(), request.swallow(); };
  cluster.control(api_key::produce, swallow, 1);
  producer stuck({.bootstrap_servers = cluster.bootstrap_servers(), .connection = {.request_timeout = 1min}});
  std::optional<error> reported;
  stuck.send({.topic = "t", .value = "v"}, [&](const delivery_result& result) { reported = result.error(); });
  REQUIRE(arrived.get_future().wait_for(30s) == std::future_status::ready);
  const auto begin = std::chrono::steady_clock::now();
  REQUIRE(stuck.close(300ms) == client_errc::timed_out);
  REQUIRE(std::chrono::steady_clock::now() - begin < 30s);
  REQUIRE(reported == client_errc::closed);
  REQUIRE(reported->outcome() == write_outcome::unknown);
  error failure;
  stuck.send({.topic = "t", .value = "v"}, failure);
  REQUIRE(failure == client_errc::closed);
}

TEST_CASE("destroying a producer does not wait for brokers that cannot be reached") {
  const std::string brokers = nowhere_to_send();
  const auto begin = std::chrono::steady_clock::now();
  std::thread blocked;
  error failure;
  {
    producer sender({.bootstrap_servers = brokers});
    std::promise<void> started;
    blocked = std::thread([&] {
      started.set_value();
      sender.send({.topic = "t", .value = "v"}, failure);
    });
    started.get_future().wait();
    (void)sender.close(0ms);
    blocked.join();
  }
  REQUIRE(failure == client_errc::closed);
  REQUIRE(std::chrono::steady_clock::now() - begin < 30s);
}

TEST_CASE("a configuration that cannot work is refused by its key") {
  try {
    producer sender({.bootstrap_servers = "localhost"});
    FAIL("it was taken");
  } catch (const error& failure) {
    REQUIRE(failure == client_errc::invalid_config);
    REQUIRE(failure.message().find("bootstrap.servers") != std::string::npos);
  }
}

TEST_CASE("a flush does not tell of the records that an abort gave up") {
  fake_cluster cluster;
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .linger = 1min, .transactional_id = "mover"});
  sender.init_transactions();
  sender.begin();
  sender.send({.topic = "t", .value = "given up"}, detached);
  sender.abort();
  sender.begin();
  sender.send({.topic = "t", .value = "kept"}, detached);
  REQUIRE(sender.flush() == error());
  sender.commit();
  REQUIRE(cluster.records("t", 0).at(0).value == "kept");
}

TEST_CASE("records that close gives up say why they could not be sent") {
  fake_cluster cluster;
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers()});
  sender.send("t", "", "v");
  cluster.stop_node(1);
  std::optional<error> reported;
  sender.send({.topic = "t", .value = "w"}, [&](const delivery_result& result) { reported = result.error(); });
  const auto failed = sender.metrics().connections.failed;
  REQUIRE(test::wait_until([&] { return sender.metrics().connections.failed != failed; }));
  REQUIRE(sender.close(500ms) == client_errc::timed_out);
  REQUIRE(reported == client_errc::closed);
  CHECK_THAT(reported->cause(), Catch::Matchers::Contains(cluster.bootstrap_servers()));
}

TEST_CASE("calls after close fail with closed, and none waits for an end that was long ago") {
  fake_cluster cluster;
  cluster.create_topic("t");
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "tx"});
  sender.init_transactions();
  REQUIRE_FALSE(sender.close());
  const auto begun = std::chrono::steady_clock::now();
  error failure;
  sender.begin(failure);
  REQUIRE(failure == client_errc::closed);
  sender.commit(failure);
  REQUIRE(failure == client_errc::closed);
  REQUIRE(sender.flush() == client_errc::closed);
  REQUIRE(std::chrono::steady_clock::now() - begun < 30s);
}

}  // namespace
}  // namespace kafka
