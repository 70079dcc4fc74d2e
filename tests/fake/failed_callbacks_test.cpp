// SPDX-License-Identifier: Apache-2.0
// Listeners that throw, and handlers that are cancelled: neither may look like a success.
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <stdexcept>
#include <vector>

#include "fake/async_scene.hpp"
#include "fake/job_queue.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

[[noreturn]] void fail_listener(const std::vector<topic_partition>& /*partitions*/) {
  throw std::domain_error("the database is down");
}

struct failing_listeners : async_scene {
  failing_listeners() {
    for (int key = 0; key < 10; ++key) cluster.append("t", 0, {{.key = std::to_string(key), .value = "v"}});
  }
  [[nodiscard]] consumer_config failing_at_start() const {
    consumer_config out = settings();
    out.on_rebalance.on_assigned = [](const auto& partitions) {
      if (!partitions.empty()) fail_listener(partitions);
    };
    return out;
  }
  static void check_reported(const error& failure) {
    CHECK(failure == client_errc::handler_failed);
    CHECK(mentions(failure, "the database is down"));
  }
};

TEST_CASE_METHOD(failing_listeners, "the exception of on_assigned ends each blocking call before any record") {
  with_both_protocols();
  int handled = 0;
  SECTION("poll") {
    consumer reader = member(failing_at_start());
    CHECK_THROWS_AS(reader.poll(30s), std::domain_error);
  }
  SECTION("poll with an error") {
    consumer reader = member(failing_at_start());
    error failure;
    CHECK(reader.poll(30s, failure).empty());
    check_reported(failure);
  }
  SECTION("the poll after keep_alive") {
    consumer reader = member(failing_at_start());
    REQUIRE(until([&] { return reader.keep_alive(), !reader.assigned().empty(); }));
    CHECK_THROWS_AS(reader.poll(0ms), std::domain_error);
  }
  SECTION("run") {
    CHECK_THROWS_AS(member(failing_at_start()).run([&](const auto&) { ++handled; }, {}, [](const error&) {}),
                    std::domain_error);
  }
  SECTION("run_batches") {
    CHECK_THROWS_AS(member(failing_at_start()).run_batches([&](const auto&) { ++handled; }), std::domain_error);
  }
  SECTION("run_parallel") {
    CHECK_THROWS_AS(member(failing_at_start()).run_parallel(2, [&](const auto&) { ++handled; }), std::domain_error);
  }
  SECTION("the processor") {
    producer_config output = producing();
    output.transactional_id = "id";
    transactional_processor processor({.consumer = failing_at_start(), .producer = output, .topics = {"t"}});
    CHECK_THROWS_AS(processor.run([&](const auto&, auto&) { ++handled; }), std::domain_error);
  }
  CHECK(handled == 0);
}

TEST_CASE_METHOD(failing_listeners, "the exception of on_assigned fails each asynchronous call before any record") {
  with_both_protocols();
  async::consumer reader(context, failing_at_start());
  reader.subscribe({"t"});
  int handled = 0;
  const auto count = [&](const record_view&) -> boost::asio::awaitable<void> {
    ++handled;
    co_return;
  };
  call& reading = new_call();
  if (const std::size_t concurrency = GENERATE(0U, 1U, 4U); concurrency == 0) {
    reader.async_poll(30s, reading.failure, reading.handler());
  } else {
    reader.async_run({.concurrency = concurrency}, count, reading.failure, reading.handler());
  }
  check_reported(await(reading).failure);
  CHECK(handled == 0);
}

TEST_CASE_METHOD(failing_listeners, "a failed on_revoked commits nothing, and the call that ran it reports that") {
  with_both_protocols();
  consumer_config config = settings();
  config.auto_commit_interval = 1h;
  config.on_rebalance.on_revoked = fail_listener;
  consumer reader = member(config);
  const records polled = reader.poll(30s);
  REQUIRE(test::iterate(polled) == 10);
  SECTION("close") {
    check_reported(reader.close());
  }
  SECTION("poll") {
    reader.unsubscribe();
    CHECK_THROWS_AS(reader.poll(30s), std::domain_error);
    CHECK_FALSE(reader.close());
  }
  CHECK(stored() <= 0);
}

TEST_CASE_METHOD(failing_listeners, "the exception of on_position_moved ends the poll before any record") {
  cluster.delete_records_before("t", 0, 5);
  consumer_config config = settings();
  config.on_position_moved = [](const position_move&) { fail_listener({}); };
  consumer reader(config);
  reader.assign({{"t", 0, position::at(1)}});
  CHECK_THROWS_AS(reader.poll(30s), std::domain_error);
}

/// A handler that logs every exception and goes on.
boost::asio::awaitable<void> swallow_cancellation(int& started) {
  ++started;
  boost::asio::steady_timer service(co_await boost::asio::this_coro::executor, 1h);
  try {
    co_await service.async_wait(boost::asio::use_awaitable);
  } catch (const std::exception& cancelled) {
    UNSCOPED_INFO(cancelled.what());
  }
}

TEST_CASE_METHOD(failing_listeners, "a handler that returns after its cancellation has not processed its record") {
  const int concurrency = GENERATE(1, 10);
  async::consumer reader(context, settings());
  reader.subscribe({"t"});
  int started = 0;
  call& running = new_call();
  reader.async_run(
      {.concurrency = static_cast<std::size_t>(concurrency)},
      [&](const record_view&) { return swallow_cancellation(started); }, running.failure, running.handler());
  REQUIRE(run_until([&] { return started == concurrency; }));
  running.cancel();
  CHECK(await(running).failure == client_errc::cancelled);
  call& closing = new_call();
  reader.async_close(30s, closing.handler());
  CHECK_FALSE(await(closing).code);
  CHECK(stored() == 0);
}

TEST_CASE("a share handler that returns after its cancellation has not accepted its record") {
  const test::job_queue jobs(1);
  async_scene::call running;
  boost::asio::io_context context;
  async::share_consumer worker(context, jobs.config());
  worker.subscribe({"t"});
  int started = 0;
  worker.async_run(1, [&](const acquired_record&) { return swallow_cancellation(started); }, running.handler());
  while (started == 0) context.run_one();
  running.cancel();
  while (!running.is_over) context.run_one();
  const std::vector released{fake_share_state::record{fake_share_state::status::available, 1}};
  CHECK(test::wait_until([&] { return context.run_one_for(1ms), jobs.state().records == released; }));
}

TEST_CASE("a share handler that returns on another executor before its cancellation has accepted its record") {
  const test::job_queue jobs(1);
  async_scene::call running;
  boost::asio::io_context context;
  boost::asio::io_context elsewhere;
  async::share_consumer worker(context, jobs.config());
  worker.subscribe({"t"});
  bool has_started = false;
  const auto handle = [&](const acquired_record&) -> boost::asio::awaitable<void> {
    has_started = true;
    co_await boost::asio::post(boost::asio::bind_executor(elsewhere, boost::asio::use_awaitable));
  };
  worker.async_run(1, handle, running.handler());
  while (!has_started) context.run_one();
  context.poll();
  running.cancel();  // takes effect when `context` runs again
  REQUIRE(elsewhere.poll() == 1);
  while (!running.is_over) context.run_one();
  CHECK(test::wait_until([&] { return context.run_one_for(1ms), jobs.state().start_offset == 1; }));
}

}  // namespace
}  // namespace kafka
