// SPDX-License-Identifier: Apache-2.0
// Many pending async_send operations: a healthy cluster gets all their records, and an outage limits their memory.
#include <boost/asio/deferred.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <kafka/async_producer.hpp>
#include <kafka/fake_cluster.hpp>

#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using completion = std::function<void(boost::system::error_code)>;

/// The limit for waiting records is 2 MiB, or about 200 of those that send() sends.
struct backlog {
  backlog() {
    cluster.create_topic("t");
    config.log = [this](log_level, std::string_view line) {
      if (line.starts_with("dropped ")) drop_lines.emplace_back(line);
    };
  }
  async::producer& sender() { return created ? *created : created.emplace(context, config); }
  void send(int count, const std::string& topic = "t") {
    while (count-- > 0) sender().async_send({.topic = topic, .value = value}, boost::asio::detached);
  }
  boost::system::error_code wait(const std::function<void(const completion&)>& start) {
    std::optional<boost::system::error_code> result;
    start([&](boost::system::error_code code) { result = code; });
    while (!result) context.run_one();
    return *result;
  }
  void flush() {
    REQUIRE_FALSE(wait([&](const completion& done) { sender().async_flush(done); }));
  }
  std::uint64_t failed() { return sender().metrics().total.records_failed; }
  /// Exceeds the limit, and keeps sending until the first record is dropped.
  void send_until_dropped(const std::string& topic = "t") {
    send(400, topic);
    while (failed() == 0) {
      context.run_one();
      send(1, topic);
    }
    context.poll();
    REQUIRE(failed() == 1);
    REQUIRE(drop_lines.size() == 1);
  }

  const std::string value = std::string(10'000, 'x');
  fake_cluster cluster{{.auto_create_topics = false}};
  producer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .buffer_memory = 1U << 19U};
  std::vector<std::string> drop_lines;
  error failure;
  boost::asio::io_context context;
  std::optional<async::producer> created;
};

TEST_CASE_METHOD(backlog, "async_flush with empty braces for its token waits for the pending records") {
  send(10);
  CHECK_FALSE(wait([&](const completion& done) { sender().async_flush<boost::asio::deferred_t>({})(done); }));
  CHECK(sender().metrics().total.records_delivered == 10);
}

TEST_CASE_METHOD(backlog, "async_send counts and logs a record that has waited for max_block") {
  config.max_block = 1ms;
  send(1, "missing");
  flush();
  CHECK(failed() == 1);
  CHECK(drop_lines.size() == 1);
}

TEST_CASE_METHOD(backlog, "async_send delivers a burst far beyond buffer_memory to a healthy cluster", "[real_time]") {
  const std::string setting = GENERATE("plain", "small buffer", "slow broker", "transaction", "dead bootstrap server");
  const bool runs_meanwhile = GENERATE(false, true);
  const int topics = GENERATE(1, 20);
  CAPTURE(setting, runs_meanwhile, topics);
  for (int index = 0; index < topics; ++index) cluster.create_topic(std::to_string(index));
  fake_cluster stopped;
  stopped.stop_node(1);
  if (setting == "small buffer") config.buffer_memory = 65'536;
  if (setting == "slow broker")
    cluster.control(api_key::produce, [](auto& request) { return request.delay(20ms); }, 10);
  if (setting == "dead bootstrap server") config.bootstrap_servers.insert(0, stopped.bootstrap_servers() + ",");
  if (setting == "transaction") {
    config.transactional_id = setting;
    REQUIRE_FALSE(wait([&](const completion& done) { sender().async_init_transactions(done); }));
    REQUIRE_FALSE(wait([&](const completion& done) { sender().async_begin(done); }));
  }
  for (int sent = 0; sent < 600; ++sent) {
    send(1, std::to_string(sent % topics));
    if (runs_meanwhile && sent > 300) context.poll_one();
  }
  if (setting == "transaction") REQUIRE_FALSE(wait([&](const completion& done) { sender().async_commit(done); }));
  REQUIRE_FALSE(wait([&](const completion& done) { sender().async_close(done); }));
  CHECK(sender().metrics().total.records_delivered == 600);
  CHECK(cluster.end_offset("0", 0) >= 600 / topics);
  CHECK(drop_lines.empty());
}

TEST_CASE_METHOD(backlog,
                 "async_send drops, counts and logs records beyond the limit only while no broker is reachable") {
  const bool has_metadata = GENERATE(false, true);
  if (has_metadata) {
    send(1);
    flush();
  }
  cluster.stop_node(1);
  send_until_dropped();
  CHECK_THAT(drop_lines[0],
             Catch::StartsWith("dropped 1 record for topic t") && Catch::Contains("no broker is reachable"));
  const std::uint64_t pending = sender().metrics().records_pending;
  send(999);
  sender().async_send({.topic = "t", .value = value}, failure, boost::asio::detached);
  context.poll();
  CHECK(failure == client_errc::buffer_full);
  CHECK(sender().metrics().records_pending == pending);

  cluster.start_node(1);
  flush();
  send(400);
  REQUIRE_FALSE(wait([&](const completion& done) { sender().async_close(done); }));
  CHECK(failed() == 1001);
  CHECK(sender().metrics().total.records_delivered == pending + (has_metadata ? 401 : 400));
  REQUIRE(drop_lines.size() == 2);
  CHECK_THAT(drop_lines[1], Catch::StartsWith("dropped 1000 records"));
}

TEST_CASE_METHOD(backlog, "async_send drops records beyond the limit if a connected broker acknowledges nothing") {
  config.connection.request_timeout = 1min;
  cluster.control(api_key::produce, [](auto& request) { return request.swallow(); });
  send_until_dropped();
  CHECK_THAT(drop_lines[0], Catch::Contains("stopped acknowledging"));
}

TEST_CASE_METHOD(backlog,
                 "async_send drops records beyond the limit for a topic that stays missing, but not for others") {
  send_until_dropped("missing");
  send(400);
  cluster.create_topic("missing");
  flush();
  CHECK(cluster.end_offset("t", 0) == 400);
  CHECK(failed() == 1);
}

}  // namespace
}  // namespace kafka
