// SPDX-License-Identifier: Apache-2.0
// What the operations of kafka::async take: the data they are given, and the arguments that may be left out.
#include <algorithm>
#include <boost/asio/as_tuple.hpp>
#include <boost/asio/deferred.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/experimental/awaitable_operators.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_future.hpp>
#include <kafka/async.hpp>
#include <kafka/fake_cluster.hpp>
#include <set>
#include <string>

#include "support/catch.hpp"
#include "support/coroutine.hpp"

namespace kafka {
namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using asio::experimental::awaitable_operators::operator&&;

/// Writes each record over the data of the one before.
class reused_record {
 public:
  const message& with(const std::string& text) {
    topic_ = text == "overwritten" ? "wrong" : "t";
    key_ = text + " key";
    value_ = text + " value";
    header_ = text + " header";
    headers_[0] = {header_, value_};
    headers_[1] = {header_, bytes_view()};
    pieces_[0] = value_;
    pieces_[1] = header_;
    record_ = {.topic = topic_, .key = key_, .value = value_, .headers = headers_, .timestamp = 7, .partition = 0};
    if (text == "pieces") record_.value_pieces = pieces_;
    return record_;
  }

 private:
  std::string topic_, key_, value_, header_;
  header headers_[2];
  bytes_view pieces_[2];
  message record_;
};

TEST_CASE("async_send sends the original record even if the caller's data changes before it starts") {
  fake_cluster cluster;
  cluster.create_topic("t");
  reused_record record;
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::producer sender(context, {.bootstrap_servers = cluster.bootstrap_servers()});
    error failure;
    auto awaitable = sender.async_send(record.with("awaitable"));
    auto with_error = sender.async_send(record.with("with error"), failure);
    auto pieces = sender.async_send(record.with("pieces"), asio::as_tuple(asio::use_awaitable));
    auto both = sender.async_send(record.with("left")) && sender.async_send(record.with("right"));
    const auto deferred = sender.async_send(record.with("deferred"), asio::deferred);
    auto future = sender.async_send(record.with("future"), asio::use_future);
    bool called = false;
    sender.async_send(record.with("callback"), [&](boost::system::error_code, const delivery&) { called = true; });
    sender.async_send(record.with("detached"), asio::detached);
    (void)record.with("overwritten");
    co_await std::move(awaitable);
    co_await std::move(with_error);
    co_await std::move(pieces);
    co_await std::move(both);
    co_await deferred(asio::use_awaitable);
    co_await deferred(asio::use_awaitable);  // a copy that is started twice sends twice
    co_await sender.async_flush();
    REQUIRE(future.get().partition == 0);
    REQUIRE(called);
  });
  std::multiset<std::string> seen;
  for (const fake_record& one : cluster.records("t", 0)) {
    const std::string key = one.key.value();
    const std::string text = key.substr(0, key.size() - 4);
    seen.insert(text);
    CHECK(one.value == text + " value" + (text == "pieces" ? text + " header" : ""));
    REQUIRE(one.headers.size() == 2);
    CHECK(one.headers[0].first == text + " header");
    CHECK(one.headers[0].second == text + " value");
    CHECK_FALSE(one.headers[1].second);
  }
  REQUIRE(seen == std::multiset<std::string>{"awaitable", "callback", "deferred", "deferred", "detached", "future",
                                             "left", "pieces", "right", "with error"});
}

TEST_CASE("a null key and a null value stay null in a record that is sent later") {
  fake_cluster cluster;
  cluster.create_topic("t");
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::producer sender(context, {.bootstrap_servers = cluster.bootstrap_servers()});
    auto later = sender.async_send({.topic = "t"});
    auto empty = sender.async_send({.topic = "t", .key = "", .value = ""});
    co_await std::move(later);
    co_await std::move(empty);
  });
  const auto written = cluster.records("t", 0);
  REQUIRE(written.size() == 2);
  CHECK_FALSE(written[0].key);
  CHECK_FALSE(written[0].value);
  CHECK(written[1].key == std::string());
  CHECK(written[1].value == std::string());
}

TEST_CASE("the timeout, error and token arguments are optional in every asynchronous call") {
  fake_cluster cluster;
  cluster.create_topic("t");
  const std::string brokers = cluster.bootstrap_servers();
  constexpr auto as_result = asio::as_tuple(asio::use_awaitable);
  const std::vector<group_offset> offsets(1, group_offset{{"t", 0}, 5});
  const group_metadata group{.group_id = "g"};
  const std::vector<topic_partition> partitions{{"t", 0}};
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::producer sender(context, {.bootstrap_servers = brokers, .transactional_id = "id"});
    error failure;
    co_await sender.async_init_transactions();
    co_await sender.async_begin(as_result);
    co_await sender.async_send_offsets(offsets, group);
    co_await sender.async_commit(failure);
    const auto [refused] = co_await sender.async_commit(failure, as_result);  // nothing was begun
    CHECK(refused);
    CHECK(failure == client_errc::invalid_state);
    co_await sender.async_begin(failure);
    CHECK_FALSE(failure);
    co_await sender.async_abort(1min, as_result);
    co_await sender.async_close(failure);

    async::consumer reader(context, {.bootstrap_servers = brokers, .group_id = "g"});
    const auto committed = co_await reader.async_committed(partitions, failure);
    CHECK(committed.at(0).offset == 5);
    const auto ends = co_await reader.async_end_offsets(partitions, failure);
    CHECK(ends.at(partitions[0]) == 0);
    const auto [none, begins] = co_await reader.async_beginning_offsets(partitions, 1min, as_result);
    CHECK(begins.size() == 1);
    CHECK_FALSE(none);
    co_await reader.async_close(1min, failure);

    async::admin manager(context, {.bootstrap_servers = brokers});
    const auto [fine, topics] = co_await manager.async_list_topics(as_result);
    CHECK(topics == std::vector<std::string>{"t"});
    CHECK_FALSE(fine);
    co_await manager.async_close();
  });
}

TEST_CASE("asynchronous clients return the executor they were constructed with") {
  asio::thread_pool pool(1);
  {
    const async::producer sender(pool, {.bootstrap_servers = "127.0.0.1:1"});
    const async::consumer reader(pool, {.bootstrap_servers = "127.0.0.1:1"});
    const async::admin manager(pool, {.bootstrap_servers = "127.0.0.1:1"});
    CHECK(sender.get_executor() == pool.get_executor());
    CHECK(reader.get_executor() == pool.get_executor());
    CHECK(manager.get_executor() == pool.get_executor());
  }
  pool.join();
}

}  // namespace
}  // namespace kafka
