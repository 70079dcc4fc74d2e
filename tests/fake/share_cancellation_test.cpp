// SPDX-License-Identifier: Apache-2.0
// The letters of last deliveries when an asynchronous share loop is cancelled, or its clients are destroyed.
#include <boost/asio/bind_cancellation_slot.hpp>
#include <set>

#include "fake/share_policy_loop.hpp"

namespace kafka::test {
namespace {

TEST_CASE("a share loop that is cancelled or closed saves each last delivery that it has not finished, once") {
  const bool is_cancelled = GENERATE(true, false);
  // A malformed record's first letter fails, and waits for its retry.
  const auto cause = GENERATE(client_errc::connection_lost, client_errc::malformed_record);
  job_queue jobs(3);
  jobs.cluster.create_topic("failed");
  jobs.set_limit(2);
  REQUIRE(jobs.member().poll(30s).size() == 3);
  boost::asio::io_context context;
  producer writer({.bootstrap_servers = jobs.cluster.bootstrap_servers()});
  consumer_config config = jobs.config();
  config.on_failure = {.backoff = 10s, .backoff_max = 10s, .dead_letters = dead_letters_to(writer, "failed")};
  async::share_consumer worker(context, config);
  worker.subscribe({"t"});
  const auto handle = [&](const acquired_record&) -> awaitable<void> {
    throw error(cause);
    co_return;
  };
  if (cause == client_errc::malformed_record)
    jobs.cluster.control(
        api_key::produce, [](fake_request& request) { return request.fail(broker_errc::invalid_record); }, 3);
  int problems = 0;
  boost::asio::cancellation_signal signal;
  std::optional<boost::system::error_code> ended;
  const auto on_end = [&](boost::system::error_code code) { ended = code; };
  const auto saved = [&] {
    std::multiset<std::string> out;
    for (const fake_record& letter : jobs.cluster.records("failed", 0))
      out.insert(header_of(letter, "__dlq.errors.offset"));
    return out;
  };
  worker.async_run({.on_error = [&](const error&) { ++problems; }}, handle,
                   boost::asio::bind_cancellation_slot(signal.slot(), on_end));
  while (problems < 3) context.run_one();
  if (is_cancelled) {
    signal.emit(boost::asio::cancellation_type::terminal);
    while (!ended) context.run_one();
    REQUIRE(saved().size() == 3);
  }
  std::optional<boost::system::error_code> closed;
  worker.async_close([&](boost::system::error_code code) { closed = code; });
  while (!closed || !ended) context.run_one();
  REQUIRE_FALSE(*closed);
  REQUIRE(saved() == std::multiset<std::string>{"0", "1", "2"});
}

/// An asynchronous member and the producer of its letters, in a group with a limit of 2.
struct asynchronous_pair : job_queue {
  explicit asynchronous_pair(std::optional<std::chrono::milliseconds> stop_timeout = {}) : job_queue(1) {
    cluster.create_topic("failed");
    set_limit(2);
    REQUIRE(first_delivery.size() == 1);
    consumer_config settings = config();
    settings.on_failure = {.backoff = 10s, .backoff_max = 10s, .dead_letters = dead_letters_to(*writer, "failed")};
    settings.stop_timeout = stop_timeout;
    worker.emplace(context, settings).subscribe({"t"});
    const auto handle = [this](const acquired_record&) -> awaitable<void> {
      ++calls;
      throw error(client_errc::connection_lost);
      co_return;
    };
    worker->async_run(
        {.on_error = [](const error&) {}}, handle,
        boost::asio::bind_cancellation_slot(signal.slot(), [this](boost::system::error_code) { has_ended = true; }));
  }
  [[nodiscard]] producer_config writer_config() {
    producer_config out{.bootstrap_servers = cluster.bootstrap_servers(), .compression = compression::lz4};
    out.compress_on = [this](const std::function<void()>& task) {
      CHECK_FALSE(is_executor_gone);
      task();
    };
    return out;
  }
  void pass_job_on() {
    first_delivery = {};
    REQUIRE(earlier.flush().empty());
  }
  void run_until(const std::function<bool()>& is_done) {
    while (!is_done()) context.run_one();
  }

  bool is_executor_gone = false;
  share_consumer earlier = member();
  acquired_records first_delivery = earlier.poll(30s);
  boost::asio::io_context context;
  std::optional<async::producer> writer{std::in_place, context, writer_config()};
  std::optional<async::share_consumer> worker;
  boost::asio::cancellation_signal signal;
  int calls = 0;
  bool has_ended = false;
};

TEST_CASE("a cancelled share loop writes the letter of a last delivery that its open fetch acquires") {
  asynchronous_pair jobs;
  jobs.context.run_for(10100ms);
  jobs.signal.emit(boost::asio::cancellation_type::terminal);
  jobs.context.run_for(20ms);
  jobs.pass_job_on();
  jobs.run_until([&] { return jobs.has_ended; });
  REQUIRE(jobs.calls == 0);
  REQUIRE(jobs.state().records == std::vector{job_state{job_status::acquired, 2}});
  REQUIRE(jobs.cluster.records("failed", 0).size() == 1);
}

TEST_CASE("an asynchronous producer that is destroyed still writes the letters of a share consumer's last deliveries") {
  const bool stops = GENERATE(true, false);
  const bool is_producer_first = GENERATE(true, false);
  asynchronous_pair jobs(0ms);
  jobs.pass_job_on();
  jobs.run_until([&] { return jobs.calls == 1; });
  jobs.cluster.control(api_key::produce, [](fake_request& request) { return request.delay(1s); });
  if (stops) {
    jobs.worker->stop();
    jobs.run_until([&] { return jobs.has_ended; });
  }
  const auto begin = steady_clock::now();
  if (is_producer_first) jobs.writer.reset();
  jobs.worker.reset();
  jobs.writer.reset();
  jobs.is_executor_gone = true;
  jobs.context.run();
  REQUIRE(steady_clock::now() - begin < 3s);
  REQUIRE(jobs.state().start_offset == 1);
  REQUIRE(jobs.cluster.records("failed", 0).size() == 1);
}

TEST_CASE("a share consumer that stays open keeps its destroyed producer for only five seconds") {
  asynchronous_pair jobs;
  jobs.cluster.control(api_key::produce, [](fake_request& request) { return request.swallow(); });
  error failure;
  jobs.writer->async_send({.topic = "failed"}, failure, [](boost::system::error_code, delivery) {});
  const auto begin = steady_clock::now();
  jobs.writer.reset();
  jobs.run_until([&] { return static_cast<bool>(failure); });
  REQUIRE(failure == client_errc::closed);
  REQUIRE(steady_clock::now() - begin >= 5s);
  REQUIRE(steady_clock::now() - begin < 6s);
}

}  // namespace
}  // namespace kafka::test
