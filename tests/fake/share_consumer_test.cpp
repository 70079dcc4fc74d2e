// SPDX-License-Identifier: Apache-2.0
// The public share consumers and admin calls, with threads and sockets.
#include <atomic>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <latch>
#include <thread>

#include <kafka/async.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/kafka.hpp>

#include "fake/job_queue.hpp"
#include "support/catch.hpp"
#include "support/coroutine.hpp"
#include "support/wait_until.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

TEST_CASE("run accepts a record if the handler returns, and releases and reports it if the handler throws") {
  const job_queue jobs(3);
  share_consumer worker = jobs.member();
  std::vector<error> problems;
  int done = 0;
  worker.run(
      [&](const acquired_record& job) {
        if (job.offset() == 1 && job.attempt() == 1) throw std::runtime_error("out of paper");
        if (job.offset() == 2) job.reject();
        if (++done == 3) worker.stop();
      },
      {}, [&](const error& problem) { problems.push_back(problem); });
  REQUIRE(jobs.state().start_offset == 3);
  REQUIRE(problems.size() == 1);
  REQUIRE(problems[0] == client_errc::handler_failed);
  REQUIRE(problems[0].cause() == "attempt 1 at offset 1 of t-0: out of paper");
  const share_metrics counted = worker.metrics();
  REQUIRE(std::tuple(counted.acquired, counted.redelivered, counted.accepted, counted.released, counted.rejected) ==
          std::tuple(4U, 1U, 2U, 1U, 1U));
}

TEST_CASE("run_parallel gives each free thread one record of a batch, and leaves the rest to others") {
  const job_queue jobs(100);
  share_consumer worker = jobs.member();
  std::latch all_busy(4);
  worker.run_parallel(4, [&](const acquired_record&) {
    all_busy.arrive_and_wait();
    worker.stop();
  });
  REQUIRE(jobs.state().start_offset == 4);
  REQUIRE(jobs.state().records.empty());
}

TEST_CASE("the threads of several members process each record once", "[real_time]") {
  job_queue jobs(0);
  for (int batch = 0; batch < 100; ++batch) jobs.cluster.append("t", 0, std::vector<fake_record>(200));
  std::vector<std::atomic<int>> seen(20'000);
  std::atomic<std::size_t> done = 0;
  std::stop_source stop;
  const auto work = [&] {
    jobs.member().run_parallel(
        3,
        [&](const acquired_record& job) {
          ++seen.at(static_cast<std::size_t>(job.offset()));
          if (++done == seen.size()) stop.request_stop();
        },
        stop.get_token());
  };
  std::thread other(work);
  work();
  other.join();
  REQUIRE(std::ranges::all_of(seen, [](const auto& count) { return count == 1; }));
  REQUIRE(jobs.state().start_offset == 20'000);
}

TEST_CASE("if two threads acknowledge the same records, the first acknowledgement wins", "[real_time]") {
  const job_queue jobs(500);
  share_consumer worker = jobs.member();
  const acquired_records found = worker.poll(30s);
  std::uint64_t rejected = 0;
  std::thread other([&] { found.accept_all(); });
  for (const acquired_record& job : found) rejected += job.reject() ? 1U : 0U;
  other.join();
  REQUIRE(worker.flush().empty());
  REQUIRE(worker.metrics().rejected == rejected);
  REQUIRE(worker.metrics().accepted == 500 - rejected);
}

TEST_CASE("run skips records whose lock is lost and reports the failed acknowledgement") {
  job_queue jobs(5);
  share_consumer worker = jobs.member();
  std::vector<int> attempts;
  std::vector<error> problems;
  worker.run(
      [&](const acquired_record& job) {
        attempts.push_back(job.attempt());
        if (attempts.size() == 2) jobs.cluster.drop_connections(1);
        if (attempts.size() == 2) CHECK(test::wait_until([&] { return job.is_lost(); }));
        if (attempts.size() == 3) worker.stop();
      },
      {}, [&](const error& problem) { problems.push_back(problem); });
  REQUIRE(attempts == std::vector{1, 1, 2});
  REQUIRE(problems.at(0) == client_errc::connection_lost);
  REQUIRE(worker.flush().at(0).first_offset == 1);
}

TEST_CASE("failed acknowledgements do not pile up with lost connections while the application does not flush") {
  constexpr std::size_t losses = 30;
  job_queue jobs(1);
  consumer_config config = jobs.config();
  config.connection.retry_backoff = config.connection.retry_backoff_max = 1ms;
  config.connection.reconnect_backoff = config.connection.reconnect_backoff_max = 1ms;
  share_consumer worker(config);
  worker.subscribe({"t"});
  const auto lose_one = [&] {
    jobs.cluster.append("t", 0, {{.value = "v"}});
    const acquired_records found = worker.poll(30s);
    REQUIRE_FALSE(found.empty());
    jobs.cluster.drop_connections(1);
    REQUIRE(test::wait_until([&] { return (*found.begin()).is_lost(); }));
    const std::uint64_t before = worker.metrics().failed_decisions;
    (*found.begin()).accept();
    REQUIRE(test::wait_until([&] { return worker.metrics().failed_decisions != before; }));
  };
  for (std::size_t count = 0; count < losses; ++count) lose_one();
  const std::size_t kept = worker.flush().size();
  CHECK((kept > 1 && kept <= 21));
  for (std::size_t count = 0; count < losses; ++count) lose_one();
  CHECK(worker.flush().size() >= losses);
}

TEST_CASE("close returns an earlier failed acknowledgement unless another call has reported it") {
  const bool flushes = GENERATE(false, true);
  job_queue jobs(1);
  share_consumer worker = jobs.member();
  const acquired_records found = worker.poll(30s);
  jobs.cluster.drop_connections(1);
  REQUIRE(test::wait_until([&] { return (*found.begin()).is_lost(); }));
  (*found.begin()).accept();
  REQUIRE(test::wait_until([&] { return worker.metrics().failed_decisions != 0; }));
  if (flushes) REQUIRE(worker.flush().size() == 1);
  REQUIRE(worker.close().code() == (flushes ? error() : error(client_errc::connection_lost)).code());
}

TEST_CASE("destroying a share consumer sends its acknowledgements and leaves its records readable") {
  const job_queue jobs(2);
  acquired_records found;
  {
    share_consumer worker = jobs.member();
    found = worker.poll(30s);
    (*found.begin()).accept();
  }
  REQUIRE(jobs.state().start_offset == 1);
  REQUIRE((*++found.begin()).value().view() == "v");
  REQUIRE((*++found.begin()).is_lost());
  REQUIRE_FALSE((*++found.begin()).accept());
}

TEST_CASE("the rest of a batch goes to another member if no poll takes it") {
  const job_queue jobs(10);
  share_consumer slow = jobs.member();
  slow.set_poll_records_max(4);
  const acquired_records in_work = slow.poll(30s);
  share_consumer other = jobs.member();
  const acquired_records rest = other.poll(30s);
  REQUIRE(rest.size() == 6);
  in_work.accept_all();
  REQUIRE(slow.flush().empty());
  REQUIRE(jobs.state().start_offset == 4);
}

TEST_CASE("after a poll, release does not wait, and neither a flush nor close waits for the delay of a retry") {
  const job_queue jobs(2);
  consumer_config config = jobs.config();
  config.share_retry_backoff = config.share_retry_backoff_max = 1h;
  share_consumer worker(config);
  worker.subscribe({"t"});
  for (const acquired_record& job : worker.poll(30s)) REQUIRE((job.offset() == 0 ? job.retry() : job.release()));
  REQUIRE(worker.flush().empty());
  REQUIRE(worker.metrics().released == 1);
  REQUIRE(jobs.state().records.at(0).now == fake_share_state::status::acquired);
  REQUIRE_FALSE(worker.close());
  REQUIRE(worker.metrics().released == 2);
}

TEST_CASE("a handler may destroy its share consumer") {
  const job_queue jobs(2);
  auto worker = std::make_unique<share_consumer>(jobs.member());
  worker->run([&](const acquired_record& job) {
    job.accept();
    worker.reset();
  });
  REQUIRE(jobs.state().start_offset == 1);
}

TEST_CASE("misuse of a share consumer is rejected with the reason") {
  const job_queue jobs(1);
  REQUIRE_THROWS_AS(share_consumer({.bootstrap_servers = "127.0.0.1:1"}), error);
  REQUIRE_THROWS_AS(
      share_consumer({.bootstrap_servers = "127.0.0.1:1", .group_id = "g", .offset_reset = offset_reset::earliest}),
      error);
  error failure;
  share_consumer worker(jobs.config(), [&](const decided_range&) { (void)worker.poll(1s, failure); });
  REQUIRE(worker.poll(1h, failure).empty());
  REQUIRE(failure == client_errc::invalid_state);
  REQUIRE_THROWS_AS(worker.subscribe({""}), error);
  REQUIRE_THROWS_AS(worker.run_parallel(0, [](const acquired_record&) {}), error);
  worker.subscribe({"t"});
  worker.wakeup();
  REQUIRE(worker.poll(1h).empty());
  worker.poll(30s).accept_all();
  REQUIRE_FALSE(worker.close());
  REQUIRE(failure == client_errc::would_deadlock);
  REQUIRE(worker.poll(1h, failure).empty());
  REQUIRE(failure == client_errc::closed);
  REQUIRE(worker.flush().empty());
}

TEST_CASE("the offsets of a share group are listed, and changed only while it has no members") {
  job_queue jobs(5);
  share_consumer worker = jobs.member();
  for (const acquired_record& job : worker.poll(30s))
    job.decide(job.offset() == 1 ? decision::release : decision::accept);
  REQUIRE(jobs.manager.alter_share_group_offsets("g", {{{"t", 0}, 0}}).at(0).failure == broker_errc::non_empty_group);
  REQUIRE(jobs.manager.delete_share_group_offsets("g", {"t"}).at(0).failure == broker_errc::non_empty_group);
  REQUIRE_FALSE(worker.close());
  for (const api_key key :
       {api_key::describe_share_group_offsets, api_key::alter_share_group_offsets, api_key::delete_share_group_offsets})
    jobs.cluster.control(key, [](fake_request& request) { return request.fail(broker_errc::not_coordinator); }, 1);
  const share_offset stored = jobs.manager.list_share_group_offsets({"g"}).at(0).offsets.at(0);
  REQUIRE((stored.start_offset == 0 || stored.start_offset == 1));  // by whether one request had all decisions
  REQUIRE(stored.lag == 1);
  const auto changed = jobs.manager.alter_share_group_offsets("g", {{{"t", 0}, 3}, {{"t", 9}, 0}, {{"t", 8}, -1}});
  REQUIRE_FALSE(changed.at(0).failure);
  REQUIRE(changed.at(1).failure == broker_errc::unknown_topic_or_partition);
  REQUIRE(changed.at(2).failure == client_errc::invalid_argument);
  REQUIRE(jobs.state().start_offset == 3);
  REQUIRE_FALSE(jobs.manager.delete_share_group_offsets("g", {"t"}).at(0).failure);
  REQUIRE(jobs.manager.list_share_group_offsets({"g"}).at(0).offsets.empty());
}

TEST_CASE("a coroutine can poll, acknowledge, flush and close a share consumer") {
  const job_queue jobs(3);
  const consumer_config config = jobs.config();
  const std::vector<std::string> topics{"t"};
  const auto work = [&](boost::asio::io_context& context) -> boost::asio::awaitable<void> {
    async::share_consumer worker(context, config);
    worker.subscribe(topics);
    const acquired_records found = co_await worker.async_poll();
    found.accept_all();
    const auto failed = co_await worker.async_flush();
    CHECK(failed.empty());
    CHECK(jobs.state().start_offset == 3);
    const acquired_records none = co_await worker.async_poll(1ms);
    CHECK(none.empty());
    co_await worker.async_close();
  };
  run(work);
}

TEST_CASE("an asynchronous share poll ends on cancellation, wakeup or consumer shutdown") {
  const job_queue jobs(0);
  boost::asio::io_context context;
  std::optional<async::share_consumer> worker(std::in_place, context, jobs.config());
  worker->subscribe({"t"});
  boost::asio::cancellation_signal cancel;
  error first;
  error second;
  int ended = 0;
  const auto count = [&](boost::system::error_code, const acquired_records&) { ++ended; };
  worker->async_poll(first, boost::asio::bind_cancellation_slot(cancel.slot(), count));
  worker->async_poll(second, count);
  while (ended < 1) context.run_one();
  REQUIRE(second == client_errc::invalid_state);
  const client_errc how = GENERATE(client_errc::cancelled, client_errc::ok, client_errc::closed);
  if (how == client_errc::cancelled) cancel.emit(boost::asio::cancellation_type::terminal);
  if (how == client_errc::ok) worker->wakeup();
  if (how == client_errc::closed) worker.reset();
  while (ended < 2) context.run_one();
  REQUIRE(first.code().value() == static_cast<int>(how));
}

}  // namespace
}  // namespace kafka::test
