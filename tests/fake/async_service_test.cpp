// SPDX-License-Identifier: Apache-2.0
// What a service on one io_context needs of kafka::async: polls that end in order, waits with a cause, and an end
// without losses.
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_future.hpp>
#include <kafka/async.hpp>
#include <kafka/fake_cluster.hpp>
#include <string>

#include "support/catch.hpp"
#include "support/coroutine.hpp"

namespace kafka {
namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;
constexpr auto as_result = asio::as_tuple(asio::use_awaitable);

TEST_CASE("an asynchronous poll returns records that arrive before its timeout, and none once it expires") {
  fake_cluster cluster;
  cluster.create_topic("t");
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::consumer reader(context, {.bootstrap_servers = cluster.bootstrap_servers()});
    reader.assign({{"t", 0, position::oldest()}});
    const auto begin = std::chrono::steady_clock::now();
    const records none = co_await reader.async_poll(50ms);
    CHECK(none.empty());
    CHECK(std::chrono::steady_clock::now() - begin >= 50ms);
    cluster.append("t", 0, {{-1, 1, std::nullopt, "v", {}}});
    const records some = co_await reader.async_poll(1min);
    CHECK(some.size() == 1);
    co_await reader.async_close();
  });
}

TEST_CASE("wakeup ends the asynchronous poll that waits, or the next one, and a loop of polls can close the consumer") {
  fake_cluster cluster;
  cluster.create_topic("t");
  bool stopping = false;
  std::size_t polls = 0;
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::consumer reader(
        context,
        {.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g", .offset_reset = offset_reset::earliest});
    reader.subscribe({"t"});
    reader.wakeup();
    const records early = co_await reader.async_poll();
    CHECK(early.empty());
    asio::steady_timer signal(context, 50ms);
    signal.async_wait([&](boost::system::error_code) {
      stopping = true;
      reader.wakeup();
    });
    while (!stopping) {
      const records none = co_await reader.async_poll();
      CHECK(none.empty());
      ++polls;
    }
    co_await reader.async_close();
  });
  CHECK(polls == 1);
}

TEST_CASE("asynchronous polls of a fenced member fail, each after a delay") {
  fake_cluster cluster;
  cluster.create_topic("t");
  cluster.control(api_key::join_group, [](auto& request) { return request.fail(broker_errc::fenced_instance_id); });
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::consumer reader(
        context, {.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g", .group_instance_id = "i"});
    reader.subscribe({"t"});
    const auto begin = std::chrono::steady_clock::now();
    for (int poll = 0; poll < 2; ++poll) {
      error failure;
      co_await reader.async_poll(failure, as_result);
      CHECK(failure == broker_errc::fenced_instance_id);
    }
    CHECK(std::chrono::steady_clock::now() - begin >= 1s);
  });
}

TEST_CASE("async_room reports what it was waiting for when it times out") {
  fake_cluster cluster;
  cluster.control(api_key::metadata, [](auto& request) { return request.swallow(); });
  error failure;
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::producer sender(context, {.bootstrap_servers = cluster.bootstrap_servers(), .max_block = 100ms});
    CHECK_FALSE(sender.try_send({.topic = "orders", .value = "v"}));
    co_await sender.async_room(failure, as_result);
  });
  CHECK(failure == client_errc::timed_out);
  CHECK_THAT(failure.message(), Catch::Matchers::Contains("topic orders was not found in the metadata"));
}

TEST_CASE("producer operations that start after close fail with closed") {
  fake_cluster cluster;
  cluster.create_topic("t");
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::producer sender(context, {.bootstrap_servers = cluster.bootstrap_servers()});
    CHECK_FALSE(sender.try_send({.topic = "t", .value = "v"}));
    co_await sender.async_close();
    error room;
    co_await sender.async_room(room, as_result);
    CHECK(room == client_errc::closed);
    error sent;
    co_await sender.async_send({.topic = "t", .value = "v"}, sent, as_result);
    CHECK(sent == client_errc::closed);
    error flushed;
    co_await sender.async_flush(flushed, as_result);
    CHECK(flushed == client_errc::closed);
  });
}

TEST_CASE("consumer and admin operations that start after close fail with closed") {
  fake_cluster cluster;
  cluster.create_topic("t");
  const std::vector<std::string> topics{"t"};
  const std::vector<topic_partition> partitions{{"t", 0}};
  const std::vector<group_offset> offsets{{.partition = {"t", 0}, .offset = 0}};
  const auto is_closed = [](const auto& result) { return std::get<0>(result) == make_error_code(client_errc::closed); };
  std::vector<bool> closed;
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::consumer reader(context, {.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g"});
    reader.subscribe(topics);
    co_await reader.async_close();
    closed.push_back(is_closed(co_await reader.async_poll(as_result)));
    closed.push_back(is_closed(co_await reader.async_commit(offsets, as_result)));
    closed.push_back(is_closed(co_await reader.async_committed(partitions, as_result)));
    closed.push_back(is_closed(co_await reader.async_end_offsets(partitions, as_result)));
    closed.push_back(is_closed(co_await reader.async_partitions_of(topics.front(), as_result)));

    async::share_consumer worker(context, {.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "s"});
    worker.subscribe(topics);
    co_await worker.async_close();
    closed.push_back(is_closed(co_await worker.async_poll(as_result)));

    async::admin manager(context, {.bootstrap_servers = cluster.bootstrap_servers()});
    co_await manager.async_close();
    closed.push_back(is_closed(co_await manager.async_describe_cluster(as_result)));
  });
  CHECK(closed == std::vector<bool>(7, true));
}

TEST_CASE("async_close delivers records that still wait for their topic") {
  fake_cluster cluster;
  cluster.create_topic("t");
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::producer sender(context, {.bootstrap_servers = cluster.bootstrap_servers()});
    auto sent = sender.async_send({.topic = "t", .value = "v"}, asio::use_future);  // the first look-up has just begun
    co_await sender.async_close();
    CHECK(sent.get().offset == 0);
  });
  CHECK(cluster.records("t", 0).size() == 1);
}

TEST_CASE(
    "async_close honours its timeout while records wait for metadata, and a shorter close does not end a longer one") {
  fake_cluster cluster;
  cluster.create_topic("t");
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    {
      async::producer sender(context, {.bootstrap_servers = cluster.bootstrap_servers()});
      cluster.hold_replication("t", 0);
      auto sent = sender.async_send({.topic = "t", .value = "v"}, asio::use_future);
      auto closed = sender.async_close(1min, asio::use_future);
      error failure;
      co_await sender.async_close(100ms, failure, as_result);
      CHECK(failure == client_errc::timed_out);
      cluster.hold_replication("t", 0, false);
      co_await sender.async_close();
      CHECK_NOTHROW(closed.get());
      CHECK(sent.get().offset == 0);
    }
    cluster.control(api_key::metadata, [](auto& request) { return request.swallow(); });
    async::producer sender(context, {.bootstrap_servers = cluster.bootstrap_servers()});
    error lost;
    sender.async_send({.topic = "t", .value = "v"}, lost, [](boost::system::error_code, const delivery&) {});
    co_await sender.async_close(100ms, as_result);
    CHECK(lost == client_errc::closed);
    CHECK(lost.outcome() == write_outcome::not_written);
  });
}

}  // namespace
}  // namespace kafka
