// SPDX-License-Identifier: Apache-2.0
// async_send with several records.
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/deferred.hpp>
#include <optional>

#include "fake/async_scene.hpp"
#include "support/heap_watch.hpp"

namespace kafka {
namespace {

struct sends_of_several : async_scene {
  call& send(const std::vector<message>& all) {
    if (!writer) writer.emplace(context, config);
    call& out = new_call();
    writer->async_send(all, out.failure, out.handler());
    return out;
  }
  static message to(std::int32_t partition, bytes_view value = "v") {
    return {.topic = "t", .value = value, .partition = partition};
  }

  producer_config config = producing();
  std::optional<async::producer> writer;
};

TEST_CASE_METHOD(sends_of_several, "async_send returns the deliveries of several records in their order") {
  const call& sent = await(send({to(1, "a"), to(0, "b"), to(1, "c")}));
  CHECK_FALSE(sent.code);
  std::vector<std::pair<std::int32_t, std::int64_t>> places;
  places.reserve(sent.results.size());
  for (const delivery_result& one : sent.results) places.emplace_back(one.delivery().partition, one.delivery().offset);
  CHECK(places == decltype(places){{1, 0}, {0, 0}, {1, 1}});
  CHECK(cluster.records("t", 1).at(1).value == "c");
}

TEST_CASE_METHOD(sends_of_several, "async_send without records completes, but not inside the call") {
  call& sending = send({});
  CHECK_FALSE(sending.is_over);
  CHECK_FALSE(await(sending).code);
  CHECK(sending.results.empty());
}

TEST_CASE_METHOD(sends_of_several, "async_send with several records does not wait for those of other operations") {
  const call& other = send({{.topic = "missing"}});
  CHECK_FALSE(await(send({to(0), to(1)})).code);
  CHECK_FALSE(other.is_over);
}

TEST_CASE_METHOD(sends_of_several, "a record that fails does not stop the others of its async_send") {
  const std::string huge(2 << 20, 'v');
  const call& mixed = await(send({to(0), to(0, huge), {.topic = ""}, to(0)}));
  CHECK(mixed.failure == client_errc::record_too_large);
  CHECK(mixed.failure.outcome() == write_outcome::unknown);
  REQUIRE(mixed.results.size() == 4);
  CHECK(mixed.results[1].error().outcome() == write_outcome::not_written);
  CHECK(mixed.results[2].error() == client_errc::invalid_argument);
  CHECK(mixed.results[3].delivery().offset == 1);
  CHECK(await(send({to(0, huge), {.topic = ""}})).failure.outcome() == write_outcome::not_written);
}

TEST_CASE_METHOD(sends_of_several, "a record for a partition that does not exist does not fail those behind it") {
  config.max_block = std::chrono::milliseconds(20);
  config.log = [](log_level, std::string_view) {};
  writer.emplace(context, config);
  REQUIRE(run_until([&] { return writer->try_send(to(1)); }));  // the topic is known from here on
  const call& mixed = await(send({to(99), to(0), to(98), to(0)}));
  REQUIRE(mixed.results.size() == 4);
  CHECK(mixed.results[0].error() == client_errc::invalid_argument);
  CHECK(mixed.results[1].delivery().offset == 0);
  CHECK(mixed.results[2].error() == client_errc::invalid_argument);
  CHECK(mixed.results[3].delivery().offset == 1);
}

TEST_CASE_METHOD(sends_of_several, "a cancelled async_send has a result for each record, and drops those that wait") {
  REQUIRE_FALSE(await(send({to(0)})).code);
  call& sending = send({to(0), {.topic = "late"}, to(0)});
  REQUIRE(run_until([&] { return writer->metrics().total.records_delivered == 3; }));
  sending.cancel();
  call& batched = send({to(1), to(1)});
  batched.cancel();
  CHECK(await(sending).code == boost::asio::error::operation_aborted);
  CHECK(mentions(sending.failure, "the metadata of topic late"));
  REQUIRE(sending.results.size() == 3);
  CHECK(sending.results[1].error().outcome() == write_outcome::not_written);
  CHECK(sending.results[2].delivery().offset == 2);
  CHECK(await(batched).results.at(1).error().outcome() == write_outcome::unknown);

  cluster.create_topic("late");
  call& closing = new_call();
  writer->async_close(closing.handler());
  CHECK_FALSE(await(closing).code);
  CHECK(cluster.end_offset("late", 0) == 0);
  CHECK(cluster.end_offset("t", 1) == 2);
}

TEST_CASE_METHOD(sends_of_several, "an async_send with several records ends with its producer, before async_close") {
  call& sending = send({{.topic = "missing"}, {.topic = "missing"}});
  if (GENERATE(true, false)) {
    call& closing = new_call();
    writer->async_close(std::chrono::milliseconds(0), closing.handler());
    await(closing);
  } else {
    writer.reset();
    await(sending);
  }
  CHECK(sending.failure == client_errc::closed);
  CHECK(sending.results.at(1).error() == client_errc::closed);
}

TEST_CASE_METHOD(sends_of_several, "destroying the context destroys the handler of an async_send of several records") {
  std::weak_ptr<async::producer> watched;
  {
    boost::asio::io_context own;
    const auto owned = std::make_shared<async::producer>(own, config);
    watched = owned;
    const message all[] = {{.topic = "missing"}, to(0)};
    owned->async_send(all, [owned](boost::system::error_code, const std::vector<delivery_result>&) {});
    own.poll();
  }
  CHECK(watched.expired());
}

TEST_CASE_METHOD(sends_of_several, "an async_send that starts later has its own copy of several records") {
  writer.emplace(context, config);
  std::string text = "key-value";
  const header headers[] = {{text, text}, {"null", nullptr}};
  const bytes_view pieces[] = {text, "!"};
  std::vector<message> all{{.topic = "t", .key = text, .headers = headers, .partition = 0},
                           {.topic = "t", .key = "", .timestamp = 5, .partition = 0, .value_pieces = pieces}};
  auto later = writer->async_send(all, boost::asio::deferred);
  text.assign(text.size(), 'x');
  all.clear();
  call& sending = new_call();
  std::move(later)(sending.handler());
  REQUIRE_FALSE(await(sending).code);
  const std::vector<fake_record> log = cluster.records("t", 0);
  REQUIRE(log.size() == 2);
  CHECK(log[0] == fake_record{0, log[0].timestamp, "key-value", {}, {{"key-value", "key-value"}, {"null", {}}}});
  CHECK(log[1] == fake_record{1, 5, "", "key-value!"});
}

TEST_CASE_METHOD(sends_of_several, "async_send in a coroutine does not allocate for each of several records") {
  const std::vector<message> all(10'000, to(0));
  REQUIRE_FALSE(await(send(all)).code);
  call& sending = new_call();
  const support::heap_watch heap;
  boost::asio::co_spawn(
      context, writer->async_send(all),
      boost::asio::bind_cancellation_slot(sending.signal.slot(),
                                          [&](const std::exception_ptr&, std::vector<delivery_result> results) {
                                            sending.results = std::move(results);
                                          }));
  context.restart();
  while (sending.results.empty()) context.run_one();
  CHECK(heap.allocations() < all.size() / 10);
  CHECK(sending.results.back().delivery().offset == 19'999);
}

TEST_CASE_METHOD(async_scene, "a pending async_send of one small record takes less than 350 bytes") {
  constexpr std::size_t count = 20'000;
  async::producer writer(context, producing());
  call& ready = new_call();
  writer.async_wait_ready({"t"}, ready.handler());
  REQUIRE_FALSE(await(ready).code);
  const support::heap_watch heap;
  for (std::size_t index = 0; index < count; ++index)
    writer.async_send({.topic = "t", .value = "12345678"}, [](boost::system::error_code, delivery) {});
  CHECK(heap.peak() / count < 350);
}

TEST_CASE_METHOD(async_scene, "an async_send of one record allocates fewer than five times") {
  constexpr std::size_t count = 5000;
  async::producer writer(context, producing());
  call& ready = new_call();
  writer.async_wait_ready({"t"}, ready.handler());
  REQUIRE_FALSE(await(ready).code);
  std::size_t acknowledged = 0;
  const support::heap_watch heap;
  for (std::size_t index = 0; index < count; ++index) {
    writer.async_send({.topic = "t", .value = "12345678"}, [&](boost::system::error_code code, delivery) {
      if (code) FAIL(code.message());
      ++acknowledged;
    });
  }
  context.restart();
  while (acknowledged < count) context.run_one();
  CHECK(heap.allocations() < 5 * count);
}

}  // namespace
}  // namespace kafka
