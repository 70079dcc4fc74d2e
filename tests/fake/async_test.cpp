// SPDX-License-Identifier: Apache-2.0
// kafka::async over TCP against the fake cluster, with several completion tokens.
#include <algorithm>
#include <atomic>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/strand.hpp>
#include <boost/asio/thread_pool.hpp>
#include <boost/asio/use_future.hpp>
#include <exception>
#include <future>
#include <kafka/async.hpp>
#include <kafka/fake_cluster.hpp>
#include <memory>
#include <optional>
#include <thread>

#include "support/catch.hpp"
#include "support/coroutine.hpp"

namespace kafka {
namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;

TEST_CASE("a coroutine sends and reads on one thread") {
  fake_cluster cluster;
  cluster.create_topic("t");
  std::size_t seen = 0;
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::producer sender(context.get_executor(), {.bootstrap_servers = cluster.bootstrap_servers()});
    const delivery sent = co_await sender.async_send({.topic = "t", .key = "k", .value = "v"});
    async::consumer reader(context.get_executor(), {.bootstrap_servers = cluster.bootstrap_servers()});
    reader.assign({{"t", 0, position::oldest()}});
    const records polled = co_await reader.async_poll();
    for (const record_view& one : polled) {
      if (one.offset() == sent.offset && one.value().view() == "v") ++seen;
    }
  });
  REQUIRE(seen == 1);
}

TEST_CASE("clients take a context in place of its executor, and close without a timeout") {
  fake_cluster cluster;
  asio::thread_pool pool(1);
  async::admin manager(pool, {.bootstrap_servers = cluster.bootstrap_servers()});
  async::producer sender(pool, {.bootstrap_servers = cluster.bootstrap_servers()});
  async::consumer reader(pool, {.bootstrap_servers = cluster.bootstrap_servers()});
  REQUIRE(sender.async_send({.topic = "t", .value = "v"}, asio::use_future).get().offset == 0);
  REQUIRE(reader.async_partitions_of("t", asio::use_future).get().size() == 1);
  REQUIRE(manager.async_list_topics(false, asio::use_future).get() == std::vector<std::string>{"t"});
  sender.async_close(asio::use_future).get();
  reader.async_close(asio::use_future).get();
  manager.async_close(asio::use_future).get();
  pool.join();
}

TEST_CASE("a context has nothing left to run once its clients are closed, though they still exist") {
  fake_cluster cluster;
  cluster.create_topic("t");
  asio::io_context context;
  const std::string brokers = cluster.bootstrap_servers();
  async::producer sender(context.get_executor(), {.bootstrap_servers = brokers, .linger = 1min});
  async::consumer reader(context.get_executor(), {.bootstrap_servers = brokers});
  async::admin admin(context.get_executor(), {.bootstrap_servers = brokers});
  asio::co_spawn(
      context,
      [&]() -> asio::awaitable<void> {
        while (!sender.try_send({.topic = "t", .value = "last"})) co_await sender.async_room();
        const std::vector<std::string> topics = co_await admin.async_list_topics();
        CHECK(topics == std::vector<std::string>{"t"});
        co_await sender.async_close();
        co_await reader.async_close();
        co_await admin.async_close();
      },
      [](std::exception_ptr thrown) { CHECK_FALSE(thrown); });
  context.run();
  REQUIRE(cluster.records("t", 0).size() == 1);
  CHECK_THROWS_AS(sender.try_send({.topic = "t", .value = "later"}), error);
}

TEST_CASE("the asynchronous admin checks topics without creating them and finds the last stable offset") {
  fake_cluster cluster;
  cluster.create_topic("t");
  producer open({.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "open"});
  open.init_transactions();
  open.begin();
  open.send("t", "k", "v");
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::admin admin(context.get_executor(), {.bootstrap_servers = cluster.bootstrap_servers()});
    const std::vector<new_topic> wanted{{.name = "new"}};
    const std::vector<topic_result> checked = co_await admin.async_create_topics(wanted, true);
    CHECK_FALSE(checked.at(0).failure);
    const std::vector<assignment> ends{{"t", 0, position::newest()}};
    CHECK((co_await admin.async_list_offsets(ends, true)).at(0).offset == 0);
    CHECK((co_await admin.async_list_offsets(ends)).at(0).offset == 1);
  });
  CHECK_FALSE(cluster.topic_id("new"));
}

TEST_CASE("an asynchronous consumer reads all topics whose names match") {
  fake_cluster cluster;
  cluster.create_topic("orders-de");
  cluster.create_topic("returns-de");
  producer({.bootstrap_servers = cluster.bootstrap_servers()}).send("orders-de", "k", "v");
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::consumer reader(
        context.get_executor(),
        {.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g", .offset_reset = offset_reset::earliest});
    reader.subscribe_matching("orders-.*");
    const records polled = co_await reader.async_poll();
    CHECK(polled.size() == 1);
    reader.keep_alive();
    CHECK(reader.assigned() == std::vector<topic_partition>{{"orders-de", 0}});
    co_await reader.async_close();
  });
}

TEST_CASE("try_send with async_room sends any number of records through a small buffer") {
  fake_cluster cluster;
  cluster.create_topic("t");
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::producer sender(
        context.get_executor(),
        {.bootstrap_servers = cluster.bootstrap_servers(), .batch_bytes_max = 10'000, .buffer_memory = 40'000});
    for (int index = 0; index < 5000; ++index) {
      const std::string value = std::to_string(index) + std::string(100, 'x');
      while (!sender.try_send({.topic = "t", .value = value})) co_await sender.async_room();
    }
    co_await sender.async_flush();
  });
  const auto written = cluster.records("t", 0);
  REQUIRE(written.size() == 5000);
  for (int index = 0; index < 5000; ++index) {
    REQUIRE(written[static_cast<std::size_t>(index)].value->starts_with(std::to_string(index) + "x"));
  }
}

TEST_CASE("a flush fails when a record before it did") {
  fake_cluster cluster;
  cluster.create_topic("t");
  cluster.control(api_key::produce,
                  [](auto& request) { return request.fail(broker_errc::topic_authorization_failed); });
  error failure;
  boost::system::error_code code;
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::producer sender(context.get_executor(), {.bootstrap_servers = cluster.bootstrap_servers()});
    while (!sender.try_send({.topic = "t", .value = "v"})) co_await sender.async_room();
    try {
      co_await sender.async_flush(failure, asio::use_awaitable);
    } catch (const boost::system::system_error& thrown) {
      code = thrown.code();
    }
    co_await sender.async_flush();  // told once
  });
  REQUIRE(failure == broker_errc::topic_authorization_failed);
  REQUIRE(static_cast<std::error_code>(code) == make_error_code(broker_errc::topic_authorization_failed));
}

TEST_CASE("a span is taken as far as there is room, and the rest after a wait") {
  fake_cluster cluster;
  cluster.create_topic("t");
  std::vector<std::string> values;
  std::vector<message> records;
  for (int index = 0; index < 5000; ++index) values.push_back(std::to_string(index) + std::string(100, 'x'));
  for (const std::string& value : values) records.push_back({.topic = "t", .value = value});
  std::size_t waits = 0;
  std::size_t reported = 0;
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    producer_config config{
        .bootstrap_servers = cluster.bootstrap_servers(), .batch_bytes_max = 10'000, .buffer_memory = 40'000};
    config.on_delivery = [&](const delivery_batch& batch) { reported += batch ? batch.count() : 0; };
    async::producer sender(context.get_executor(), config);
    for (std::span<const message> left = records; !left.empty();) {
      left = left.subspan(sender.try_send(left));
      if (left.empty()) break;
      ++waits;
      co_await sender.async_room();
    }
    co_await sender.async_flush();
    REQUIRE(sender.metrics().total.records_delivered == 5000);
  });
  REQUIRE(reported == 5000);
  REQUIRE(waits > 1);
  const auto written = cluster.records("t", 0);
  REQUIRE(written.size() == values.size());
  for (std::size_t index = 0; index < values.size(); ++index) {
    if (written[index].value != values[index]) FAIL("record " << index << " is another");
  }
}

TEST_CASE("try_send with a callback tells each record once, and purge gives up what waits") {
  fake_cluster cluster;
  cluster.create_topic("t");
  std::vector<error> reported;
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::producer sender(context.get_executor(),
                           {.bootstrap_servers = cluster.bootstrap_servers(), .linger = std::chrono::minutes(1)});
    const auto tell = [&](const delivery_result& result) { reported.push_back(result.error()); };
    while (!sender.try_send({.topic = "t", .value = "v"}, tell)) co_await sender.async_room();
    REQUIRE(reported.empty());
    sender.purge(purge::queued);
    co_await sender.async_flush();
    REQUIRE(sender.try_send({.topic = "t", .value = "w"}, tell));
    co_await sender.async_flush();
  });
  REQUIRE(reported.size() == 2);
  REQUIRE(reported[0] == client_errc::cancelled);
  REQUIRE(reported[0].outcome() == write_outcome::not_written);
  REQUIRE_FALSE(reported[1]);
  REQUIRE(cluster.records("t", 0).size() == 1);
}

TEST_CASE("transactions with coroutines are seen whole or not at all, their offsets with them") {
  for (const char* version : {"3.9", "4.3"}) {
    INFO(version);
    fake_cluster cluster({.broker_version = version});
    cluster.create_topic("in");
    cluster.create_topic("out");
    std::vector<std::string> seen;
    error refused;
    run([&](asio::io_context& context) -> asio::awaitable<void> {
      async::producer sender(context.get_executor(),
                             {.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "mover"});
      REQUIRE_THROWS_AS(co_await sender.async_begin(&refused), boost::system::system_error);
      co_await sender.async_init_transactions(1min);
      co_await sender.async_begin();
      co_await sender.async_send({.topic = "out", .value = "regretted"});
      co_await sender.async_abort(1min);
      co_await sender.async_begin();
      while (!sender.try_send({.topic = "out", .value = "a"})) co_await sender.async_room();
      co_await sender.async_send({.topic = "out", .value = "b"});
      // gcc 12 takes no lists in a co_await.
      const std::vector<group_offset> offsets(1, group_offset{{"in", 0}, 5});
      const group_metadata group{.group_id = "readers"};
      co_await sender.async_send_offsets(offsets, group, 1min);
      co_await sender.async_commit(1min);
      async::consumer reader(context.get_executor(),
                             {.bootstrap_servers = cluster.bootstrap_servers(), .read_committed = true});
      reader.assign({{"out", 0, position::oldest()}});
      while (seen.size() < 2) {
        const records polled = co_await reader.async_poll();
        for (const record_view& one : polled) seen.push_back(one.value().str());
      }
    });
    REQUIRE(refused == client_errc::invalid_state);
    REQUIRE(seen == std::vector<std::string>{"a", "b"});
    REQUIRE(cluster.committed_offset("readers", "in", 0) == 5);
  }
}

TEST_CASE("a transaction call that is cancelled or times out says so, and the same call again ends it") {
  fake_cluster cluster;
  cluster.create_topic("out");
  error first;
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::producer sender(context.get_executor(),
                           {.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "mover"});
    co_await sender.async_init_transactions(1min);
    co_await sender.async_begin();
    co_await sender.async_send({.topic = "out", .value = "v"});
    const auto holding = cluster.control(
        api_key::end_txn, [](auto& request) { return request.fail(broker_errc::coordinator_not_available); });
    REQUIRE_THROWS_AS(co_await sender.async_commit(200ms, &first), boost::system::system_error);
    cluster.remove_control(holding);
    co_await sender.async_commit(1min);
  });
  REQUIRE(first == client_errc::timed_out);
  REQUIRE(cluster.records("out", 0).size() == 1);
}

TEST_CASE("a completion handler runs on its own executor and never inside the call") {
  fake_cluster cluster;
  cluster.create_topic("t");
  asio::io_context clients;
  asio::io_context mine;
  async::producer sender(clients.get_executor(), {.bootstrap_servers = cluster.bootstrap_servers()});
  bool called = false;
  sender.async_send(
      {.topic = "t", .value = "v"},
      asio::bind_executor(mine.get_executor(), [&](boost::system::error_code failure, const delivery& sent) {
        REQUIRE_FALSE(failure);
        REQUIRE(sent.offset == 0);
        called = true;
      }));
  REQUIRE_FALSE(called);
  std::thread runner([&] { clients.run(); });
  mine.run();  // returns when the handler has run: the operation keeps it going
  REQUIRE(called);
  clients.stop();
  runner.join();
}

TEST_CASE("a cancelled record was certainly not written if it still waited for its topic") {
  fake_cluster cluster({.auto_create_topics = false});
  cluster.create_topic("t");
  asio::io_context context;
  async::producer sender(context.get_executor(), {.bootstrap_servers = cluster.bootstrap_servers()});
  const auto cancelled = [&](std::string_view topic) {
    error why;
    asio::cancellation_signal stop;
    sender.async_send(
        {.topic = topic, .value = "v"}, why,
        asio::bind_cancellation_slot(stop.slot(), [&](boost::system::error_code, const delivery&) { context.stop(); }));
    asio::post(context, [&] { stop.emit(asio::cancellation_type::terminal); });
    context.restart();
    context.run();
    return why;
  };
  REQUIRE(cancelled("missing") == client_errc::cancelled);
  REQUIRE(cancelled("missing").outcome() == write_outcome::not_written);
  sender.async_send({.topic = "t", .value = "v"}, [&](boost::system::error_code, const delivery&) { context.stop(); });
  context.restart();
  context.run();
  cluster.hold_replication("t", 0);
  REQUIRE(cancelled("t") == client_errc::cancelled);
  REQUIRE(cancelled("t").outcome() == write_outcome::unknown);
}

TEST_CASE("a poll that is cancelled loses no record") {
  fake_cluster cluster;
  cluster.create_topic("t");
  asio::io_context context;
  async::consumer reader(context.get_executor(), {.bootstrap_servers = cluster.bootstrap_servers()});
  reader.assign({{"t", 0, position::oldest()}});
  asio::cancellation_signal stop;
  boost::system::error_code first;
  std::size_t second = 0;
  reader.async_poll(asio::bind_cancellation_slot(stop.slot(), [&](boost::system::error_code code, const records& none) {
    first = code;
    REQUIRE(none.empty());
    cluster.append("t", 0, {{-1, 1, std::nullopt, "v", {}}});
    reader.async_poll([&](boost::system::error_code, const records& some) {
      second = some.size();
      context.stop();
    });
  }));
  asio::post(context, [&] { stop.emit(asio::cancellation_type::terminal); });
  context.run();
  REQUIRE(first == asio::error::operation_aborted);
  REQUIRE(second == 1);
}

TEST_CASE("a poll that is cancelled when it has its records already leaves them to the next one") {
  fake_cluster cluster;
  cluster.create_topic("t");
  for (int index = 0; index < 100; ++index) cluster.append("t", 0, {{-1, 1, std::nullopt, "v", {}}});
  asio::io_context context;
  async::consumer reader(context.get_executor(),
                         {.bootstrap_servers = cluster.bootstrap_servers(), .poll_records_max = 1});
  reader.assign({{"t", 0, position::oldest()}});
  std::int64_t read = 0;
  // Returns whether the poll was over after so many steps of the context. If not, it is cancelled then.
  const auto poll = [&](int steps) {
    asio::cancellation_signal stop;
    std::optional<boost::system::error_code> reported;
    reader.async_poll(
        asio::bind_cancellation_slot(stop.slot(), [&](boost::system::error_code code, const records& polled) {
          reported = code;
          for (const record_view& one : polled) REQUIRE(one.offset() == read++);
        }));
    for (int step = 0; step < steps && !reported; ++step) context.run_one();
    if (reported) return true;
    stop.emit(asio::cancellation_type::terminal);
    while (!reported) context.run_one();
    REQUIRE(*reported == asio::error::operation_aborted);
    return false;
  };
  for (int steps = 0; steps < 10; ++steps) {
    REQUIRE(poll(1'000'000));  // from now on, the next records are there already
    (void)context.poll();
    (void)poll(steps);
  }
  REQUIRE(read >= 10);
}

TEST_CASE("a coroutine is told where partitions begin, end and have records of a time, and how far it is behind") {
  fake_cluster cluster;
  cluster.create_topic("t", 2);
  for (const timestamp_ms time : {1000, 2000, 3000}) cluster.append("t", 0, {{-1, time, std::nullopt, "v", {}}});
  cluster.delete_records_before("t", 0, 1);
  const topic_partition first{"t", 0};
  const topic_partition second{"t", 1};
  // gcc 12 takes no lists in a co_await.
  const std::vector<topic_partition> both{first, second};
  const std::map<topic_partition, timestamp_ms> times{{first, 2500}, {second, 0}};
  using places = std::map<topic_partition, std::int64_t>;
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::consumer reader(context.get_executor(), {.bootstrap_servers = cluster.bootstrap_servers()});
    const places begins = co_await reader.async_beginning_offsets(both);
    REQUIRE(begins == places{{first, 1}, {second, 0}});
    const places ends = co_await reader.async_end_offsets(both);
    REQUIRE(ends == places{{first, 3}, {second, 0}});
    const auto found = co_await reader.async_offsets_for_times(times);
    REQUIRE(found == std::map<topic_partition, offset_at_time>{{first, {2, 3000}}});
    const places none = co_await reader.async_end_offsets(std::vector<topic_partition>());
    REQUIRE(none.empty());
    REQUIRE_FALSE(reader.lag_of(first));
    reader.assign({{"t", 0, position::oldest()}});
    REQUIRE_FALSE(reader.is_at_end(first));
    for (std::size_t seen = 0; seen < 2;) {
      const records polled = co_await reader.async_poll();
      seen += polled.size();
    }
    REQUIRE(reader.is_at_end(first));
  });
}

TEST_CASE("an offset that cannot be told is an error of the operation, and it can be cancelled") {
  fake_cluster cluster;
  cluster.create_topic("t");
  asio::io_context context;
  async::consumer reader(context.get_executor(), {.bootstrap_servers = cluster.bootstrap_servers()});
  std::size_t others = 0;
  const auto failure_of = [&](auto&& begin) {
    error why;
    bool called = false;
    begin(why, [&](boost::system::error_code code, const auto& reported) {
      REQUIRE(code);
      others = reported.size();
      called = true;
      context.stop();
    });
    REQUIRE_FALSE(called);
    context.restart();
    context.run();
    REQUIRE(called);
    return why;
  };
  const error missing = failure_of(
      [&](error& why, auto done) { reader.async_end_offsets({{"t", 0}, {"t", 7}}, 30s, &why, std::move(done)); });
  REQUIRE(missing == broker_errc::unknown_topic_or_partition);
  REQUIRE(missing.message().find("t-7") != std::string::npos);
  REQUIRE(others == 1);  // what is known of t-0 is told all the same
  REQUIRE(failure_of([&](error& why, auto done) {
            reader.async_offsets_for_times({{{"t", 0}, -1}}, 30s, &why, std::move(done));
          }) == client_errc::invalid_argument);
  cluster.stop_node(1);
  REQUIRE(failure_of([&](error& why, auto done) {
            reader.async_beginning_offsets({{"t", 0}}, 200ms, &why, std::move(done));
          }) == client_errc::timed_out);
  asio::cancellation_signal stop;
  REQUIRE(failure_of([&](error& why, auto done) {
            reader.async_end_offsets({{"t", 0}}, 1min, &why,
                                     asio::bind_cancellation_slot(stop.slot(), std::move(done)));
            asio::post(context, [&] { stop.emit(asio::cancellation_type::terminal); });
          }) == client_errc::cancelled);
}

TEST_CASE("an operation of a client that is destroyed ends with closed") {
  fake_cluster cluster;
  cluster.create_topic("t");
  asio::io_context context;
  boost::system::error_code reported;
  {
    async::consumer reader(context.get_executor(), {.bootstrap_servers = cluster.bootstrap_servers()});
    reader.assign({{"t", 0, position::newest()}});
    reader.async_poll([&](boost::system::error_code code, const records&) { reported = code; });
  }
  context.run();
  REQUIRE(static_cast<std::error_code>(reported) == make_error_code(client_errc::closed));
}

TEST_CASE("a send that waits for its topic ends with closed when its client is destroyed") {
  fake_cluster cluster({.auto_create_topics = false});
  asio::io_context context;
  boost::system::error_code reported;
  auto sender = std::make_unique<async::producer>(context.get_executor(),
                                                  producer_config{.bootstrap_servers = cluster.bootstrap_servers()});
  sender->async_send({.topic = "missing", .value = "v"},
                     [&](boost::system::error_code code, const delivery&) { reported = code; });
  asio::post(context, [&] { sender.reset(); });
  context.run();
  REQUIRE(static_cast<std::error_code>(reported) == make_error_code(client_errc::closed));
}

/// The values of a partition as numbers.
std::vector<int> numbers_in(const fake_cluster& cluster, const std::string& topic) {
  std::vector<int> out;
  for (const fake_record& one : cluster.records(topic, 0)) out.push_back(std::stoi(*one.value));
  return out;
}

TEST_CASE("records of async_send are written in the order of the calls, however many threads run the context",
          "[real_time]") {
  fake_cluster cluster;
  asio::io_context context;
  auto work = asio::make_work_guard(context);
  std::vector<std::thread> runners;
  for (int count = 0; count < 3; ++count) runners.emplace_back([&] { context.run(); });
  constexpr int each = 3000;
  for (int round = 0; round < 6; ++round) {
    const std::string topic = "t" + std::to_string(round);
    cluster.create_topic(topic);
    // Every second time what waits is room, not the topic.
    producer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .batch_bytes_max = 2000};
    if (round % 2 == 1) config.buffer_memory = 16'384;
    async::producer sender(context.get_executor(), config);
    std::atomic<int> reported{0};
    std::atomic<int> failed{0};
    std::promise<void> all_reported;
    for (int index = 0; index < each; ++index) {
      const std::string value = std::to_string(index);
      sender.async_send({.topic = topic, .value = value, .partition = 0},
                        [&](boost::system::error_code code, const delivery&) {
                          failed += code ? 1 : 0;
                          if (++reported == each) all_reported.set_value();
                        });
      if (index % 50 == 0) std::this_thread::yield();
    }
    all_reported.get_future().wait();
    REQUIRE(failed == 0);
    const std::vector<int> written = numbers_in(cluster, topic);
    REQUIRE(written.size() == each);
    REQUIRE(std::is_sorted(written.begin(), written.end()));
  }
  work.reset();
  for (std::thread& one : runners) one.join();
}

TEST_CASE("a topic that is missing holds up no other, and a flush waits for what waits") {
  fake_cluster cluster({.auto_create_topics = false});
  cluster.create_topic("t");
  asio::io_context context;
  async::producer sender(context.get_executor(),
                         {.bootstrap_servers = cluster.bootstrap_servers(), .max_block = 1500ms});
  std::vector<std::string> reported;
  error missing;
  sender.async_send({.topic = "missing", .value = "v"}, missing,
                    [&](boost::system::error_code, const delivery&) { reported.emplace_back("missing"); });
  const std::string first = "in two ";
  const bytes_view pieces[] = {first, "pieces"};
  sender.async_send({.topic = "t", .value_pieces = pieces}, [&](boost::system::error_code code, const delivery&) {
    REQUIRE_FALSE(code);
    reported.emplace_back("t");
  });
  sender.async_flush([&](boost::system::error_code code) {
    REQUIRE_FALSE(code);
    reported.emplace_back("flush");
  });
  while (reported.size() < 3) context.run_one();
  REQUIRE(reported == std::vector<std::string>{"t", "missing", "flush"});
  REQUIRE(missing == client_errc::timed_out);
  REQUIRE(missing.message().find("UNKNOWN_TOPIC_OR_PARTITION") != std::string::npos);
  REQUIRE(cluster.records("t", 0).at(0).value == "in two pieces");
}

TEST_CASE("room is not announced again and again to who waits for a topic") {
  fake_cluster cluster({.auto_create_topics = false});
  std::size_t waits = 0;
  error reported;
  run([&](asio::io_context& context) -> asio::awaitable<void> {
    async::producer sender(context.get_executor(), {.bootstrap_servers = cluster.bootstrap_servers()});
    while (!reported) {
      try {
        if (sender.try_send({.topic = "missing", .value = "v"})) break;
      } catch (const error& thrown) {
        reported = thrown;
      }
      if (!reported) co_await sender.async_room();
      ++waits;
    }
  });
  REQUIRE(reported == broker_errc::unknown_topic_or_partition);
  REQUIRE(waits < 50);
}

TEST_CASE("topics are managed with futures") {
  fake_cluster cluster;
  asio::io_context context;
  auto work = asio::make_work_guard(context);
  std::thread runner([&] { context.run(); });
  {
    async::admin client(context.get_executor(), {.bootstrap_servers = cluster.bootstrap_servers()});
    REQUIRE_FALSE(client.async_create_topics({{.name = "t", .partitions = 2}}, asio::use_future).get().at(0).failure);
    REQUIRE(client.async_list_topics(false, asio::use_future).get() == std::vector<std::string>{"t"});
    REQUIRE(client.async_describe_topics({"t"}, asio::use_future).get().at(0).partitions.size() == 2);
    REQUIRE(client.async_list_offsets({{"t", 1, position::newest()}}, asio::use_future).get().at(0).offset == 0);
    REQUIRE(client.async_describe_cluster(asio::use_future).get().brokers.size() == 1);
    REQUIRE_FALSE(client.async_delete_topics({"t"}, asio::use_future).get().at(0).failure);
  }
  work.reset();
  runner.join();
}

TEST_CASE("a client outlives nothing of a context that is destroyed without running") {
  fake_cluster cluster;
  auto context = std::make_unique<asio::io_context>();
  bool called = false;
  {
    async::producer sender(context->get_executor(), {.bootstrap_servers = cluster.bootstrap_servers()});
    sender.async_send({.topic = "t", .value = "v"}, [&](boost::system::error_code, const delivery&) { called = true; });
  }
  context.reset();
  REQUIRE_FALSE(called);
}

}  // namespace
}  // namespace kafka
