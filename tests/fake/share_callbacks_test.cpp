// SPDX-License-Identifier: Apache-2.0
// Calls on share consumers from their callbacks, and while the result of a poll waits for its handler.
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/io_context.hpp>
#include <future>

#include <kafka/async.hpp>

#include "fake/job_queue.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

error thrown_by_call(const std::function<void()>& call) {
  try {
    call();
  } catch (const error& thrown) {
    return thrown;
  }
  return {};
}

/// Uses up the first delivery of all jobs, and returns settings for which the second is the last.
consumer_config with_one_delivery_left(const job_queue& jobs) {
  REQUIRE_FALSE(jobs.member().poll(60s).empty());
  consumer_config out = jobs.config();
  out.share_delivery_count_limit = 2;
  return out;
}

/// A poll has taken two of four jobs on their last delivery, but the context of its handler has not run since.
struct undelivered_poll {
  struct outcome {
    error failure;
    std::optional<acquired_records> found;
  };

  undelivered_poll() {
    worker.subscribe({"t"});
    worker.set_poll_records_max(2);
    poll(first, cancel.slot());
    while (worker.metrics().acquired == 0) io.run_one();
    io.poll();
  }
  void poll(outcome& into, boost::asio::cancellation_slot slot = {}) {
    const auto receive = [&into](boost::system::error_code, acquired_records found) { into.found = std::move(found); };
    worker.async_poll(60s, into.failure,
                      boost::asio::bind_cancellation_slot(slot, boost::asio::bind_executor(handlers, receive)));
    io.poll();
  }
  error close() {
    error failure;
    worker.async_close(60s, failure, [](boost::system::error_code) {});
    io.run();
    return failure;
  }

  job_queue jobs{4};
  boost::asio::cancellation_signal cancel;
  boost::asio::io_context handlers;
  boost::asio::io_context io;
  async::share_consumer worker{io, with_one_delivery_left(jobs)};
  outcome first;
  outcome second;
};

TEST_CASE("closing a share consumer reports the last deliveries of a cancelled poll") {
  undelivered_poll service;
  service.cancel.emit(boost::asio::cancellation_type::terminal);
  const error closed = service.close();
  service.handlers.run();
  REQUIRE(service.first.failure == client_errc::cancelled);
  REQUIRE(closed.message().find("releases offsets 0 to 3") != std::string::npos);
  REQUIRE(service.worker.metrics().accepted == 0);
}

TEST_CASE("a share poll that is cancelled after the close delivers the records that close did not report") {
  undelivered_poll service;
  const error closed = service.close();
  service.cancel.emit(boost::asio::cancellation_type::terminal);
  service.handlers.run();
  REQUIRE(closed.message().find("releases offsets 2 to 3") != std::string::npos);
  REQUIRE(service.first.found->size() == 2);
  REQUIRE((*service.first.found->begin()).is_lost());
}

TEST_CASE("a share poll that directly follows a cancelled one gets its records") {
  undelivered_poll service;
  service.cancel.emit(boost::asio::cancellation_type::terminal);
  service.poll(service.second);
  service.handlers.run();
  REQUIRE(service.first.failure == client_errc::cancelled);
  REQUIRE(service.second.found->size() == 2);
  REQUIRE((*service.second.found->begin()).offset() == 0);
}

TEST_CASE("a second share poll fails until the handler of the first has its records") {
  undelivered_poll service;
  service.poll(service.second);
  service.handlers.run();
  REQUIRE(service.second.failure == client_errc::invalid_state);
  REQUIRE(service.first.found->size() == 2);
}

TEST_CASE("destroying a share consumer ends async_instance_id without waiting for the brokers") {
  job_queue jobs(1);
  const auto swallow = [](fake_request& request) { return request.swallow(); };
  jobs.cluster.subscribe_to_telemetry({});
  jobs.cluster.control(api_key::get_telemetry_subscriptions, swallow);
  jobs.cluster.control(api_key::share_acknowledge, swallow);
  boost::asio::io_context context;
  std::optional<async::share_consumer> worker(std::in_place, context, jobs.config());
  worker->subscribe({"t"});
  error failure;
  worker->async_instance_id(60s, failure, [](boost::system::error_code, const uuid&) {});
  worker->async_poll([&](boost::system::error_code, const acquired_records&) { worker.reset(); });
  while (worker) context.run_one();
  context.poll();
  REQUIRE(failure == client_errc::closed);
}

TEST_CASE("async_run accepts a job if the consumer closes directly after its handler has returned") {
  const job_queue jobs(1);
  boost::asio::io_context context;
  async::share_consumer worker(context, jobs.config());
  worker.subscribe({"t"});
  const auto ignore = [](boost::system::error_code) {};
  const auto handler = [&](const acquired_record&) -> boost::asio::awaitable<void> {
    worker.async_close(60s, ignore);
    co_return;
  };
  worker.async_run(1, handler, ignore);
  context.run();
  REQUIRE(jobs.state().start_offset == 1);
}

TEST_CASE("poll and run in a handler of a share consumer's run_parallel fail, and the loop continues") {
  job_queue jobs(1);
  share_consumer worker = jobs.member();
  error polled;
  error ran;
  std::stop_source stopped;
  stopped.request_stop();
  worker.run_parallel(2, [&](const acquired_record& job) {
    if (job.offset() == 1) return worker.stop();
    (void)worker.poll(0s, polled);
    ran = thrown_by_call([&] { worker.run([](const acquired_record&) {}, stopped.get_token()); });
    jobs.cluster.append("t", 0, {{.value = "v"}});
    if (!polled || !ran) worker.stop();
  });
  REQUIRE(polled == client_errc::invalid_state);
  REQUIRE(ran == client_errc::invalid_state);
  REQUIRE(jobs.state().start_offset == 2);
  REQUIRE(worker.poll(0s).empty());
}

TEST_CASE("a poll in the handler of a share consumer's run makes the loop skip no last delivery") {
  const job_queue jobs(40);
  share_consumer worker(with_one_delivery_left(jobs));
  worker.subscribe({"t"});
  worker.set_poll_records_max(4);
  worker.poll(60s).accept_all();
  int calls = 0;
  worker.run([&](const acquired_record&) {
    if (++calls != 2) return;
    worker.poll(0s).accept_all();
    worker.stop();
  });
  REQUIRE(worker.metrics().accepted == 40);
}

TEST_CASE("a share consumer's metrics show the limit of its last fetch") {
  const job_queue jobs(1);
  consumer_config config = jobs.config();
  config.fetch_bytes_max = 100'000;
  share_consumer worker(config);
  worker.subscribe({"t"});
  REQUIRE_FALSE(worker.poll(60s).empty());
  CHECK(worker.metrics().fetch_bytes_limits.at(1) == 100'000);
}

TEST_CASE("run_parallel in on_decided fails with would_deadlock, and the running loop continues") {
  job_queue jobs(1);
  error ran;
  std::optional<share_consumer> worker;
  worker = jobs.member([&](const decided_range& result) {
    if (result.first_offset == 1) return worker->stop();
    ran = thrown_by_call([&] { worker->run_parallel(2, [](const acquired_record&) {}); });
    jobs.cluster.append("t", 0, {{.value = "v"}});
    throw std::runtime_error("this is only logged");
  });
  worker->run([](const acquired_record&) {});
  REQUIRE(ran == client_errc::would_deadlock);
  REQUIRE(worker->metrics().accepted == 2);
}

TEST_CASE("close returns the failed acknowledgements that a throwing on_error has left unreported") {
  job_queue jobs(3);
  share_consumer worker = jobs.member();
  worker.set_poll_records_max(2);
  const acquired_records held = worker.poll(60s);
  jobs.cluster.control(api_key::share_acknowledge, [](fake_request& request) { return request.drop_connection(); }, 1);
  const auto handler = [&](const acquired_record& job) {
    held.accept_all();
    job.reject();
    worker.stop();
  };
  REQUIRE(thrown_by_call([&] { worker.run(handler, {}, [](const error& problem) { throw problem; }); }) ==
          client_errc::connection_lost);
  REQUIRE(worker.close(60s) == client_errc::connection_lost);
}

TEST_CASE("acknowledgements that keep failing are reported by the loop and by close") {
  job_queue jobs(1);
  const broker_errc code = GENERATE(broker_errc::request_timed_out, broker_errc::topic_authorization_failed);
  jobs.cluster.control(api_key::share_acknowledge, [code](fake_request& request) { return request.fail(code); });
  consumer_config config = jobs.config();
  config.connection.request_timeout = 1s;
  share_consumer worker(config);
  worker.subscribe({"t"});
  if (GENERATE(false, true)) {
    int reports = 0;
    worker.run([&](const acquired_record&) { worker.stop(); }, {}, [&](const error&) { ++reports; });
    REQUIRE(reports > 0);
    worker.close(0s);
  } else {
    worker.poll(60s).accept_all();
    REQUIRE(worker.close(1s));
    REQUIRE(worker.metrics().failed_decisions == 1);
  }
}

TEST_CASE("a share poll ends with closed if a callback destroys the consumer meanwhile") {
  const job_queue jobs(0);
  std::optional<share_consumer> worker;
  std::promise<void> destroyed;
  consumer_config config = jobs.config();
  config.connection.on_request = [&](const request_observation& request) {
    if (request.api != api_key::share_fetch) return;
    worker.reset();
    std::promise(std::move(destroyed)).set_value();
  };
  std::future<void> awaited = destroyed.get_future();
  worker.emplace(config).subscribe({"t"});
  const error failure = thrown_by_call([&] { (void)worker->poll(60s); });
  awaited.get();
  REQUIRE(failure == client_errc::closed);
}

}  // namespace
}  // namespace kafka::test
