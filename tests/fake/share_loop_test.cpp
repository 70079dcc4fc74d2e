// SPDX-License-Identifier: Apache-2.0
// The loops of share consumers, on threads and in coroutines: retries, stopping and dead letters.
#include <algorithm>
#include <atomic>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <latch>
#include <thread>

#include <kafka/async.hpp>

#include "client/engine/share_engine.hpp"
#include "fake/job_queue.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;
using job_state = fake_share_state::record;
using job_status = fake_share_state::status;
using boost::asio::awaitable;

/// Runs a handler in one of the two loops until `stop`. With dead letters in `failed` if `attempts` is not 0.
struct either_loop : job_queue {
  using job_queue::job_queue;

  share_metrics run(const std::function<void(const acquired_record&)>& handler, int attempts = 0) {
    const producer_config writing{.bootstrap_servers = cluster.bootstrap_servers()};
    const auto on_error = [this](const error& problem) { problems.push_back(problem); };
    consumer_config settings = config();
    if (!is_asynchronous) {
      producer writer(writing);
      if (attempts > 0) settings.on_failure = {.attempts = attempts, .dead_letters = dead_letters_to(writer, "failed")};
      share_consumer worker(settings, on_decided);
      worker.subscribe({"t"});
      stop = [&] { worker.stop(); };
      worker.run(handler, {}, on_error);
      return worker.metrics();
    }
    boost::asio::io_context context;
    async::producer writer(context, writing);
    if (attempts > 0) settings.on_failure = {.attempts = attempts, .dead_letters = dead_letters_to(writer, "failed")};
    async::share_consumer worker(context, settings, on_decided);
    worker.subscribe({"t"});
    stop = [&] { worker.stop(); };
    const auto each = [&](const acquired_record& job) -> awaitable<void> {
      handler(job);
      co_return;
    };
    std::optional<boost::system::error_code> ended;
    worker.async_run({.on_error = on_error}, each, [&](boost::system::error_code code) { ended = code; });
    while (!ended) context.run_one();
    REQUIRE_FALSE(*ended);
    return worker.metrics();
  }
  void stop_at_first_rejection() {
    on_decided = [this](const decided_range& result) {
      if (result.decision == decision::reject) stop();
    };
  }
  void fail_writes(std::size_t times) {
    cluster.create_topic("failed");
    cluster.control(
        api_key::produce, [](fake_request& request) { return request.fail(broker_errc::invalid_record); }, times);
  }

  const bool is_asynchronous = GENERATE(false, true);
  decision_handler on_decided;
  std::function<void()> stop;
  std::vector<error> problems;
};

TEST_CASE("a loop retries a failed or released record after the delay and processes others meanwhile") {
  either_loop jobs(3);
  jobs.retry_backoff = 1s;
  const bool throws = GENERATE(true, false);
  std::vector<std::int64_t> offsets;
  std::vector<std::chrono::steady_clock::time_point> times;
  jobs.run([&](const acquired_record& job) {
    offsets.push_back(job.offset());
    times.push_back(std::chrono::steady_clock::now());
    if (offsets.size() == 4) jobs.stop();
    if (offsets.size() > 1) return;
    if (throws) throw std::runtime_error("the database is away");
    job.release();
  });
  REQUIRE(offsets == std::vector<std::int64_t>{0, 1, 2, 0});
  REQUIRE(times[3] - times[0] >= 1s);
  REQUIRE(jobs.problems.size() == (throws ? 1 : 0));
  REQUIRE(jobs.state().start_offset == 3);
}

TEST_CASE("a loop that has stopped holds neither waiting retries nor records that it has not started") {
  either_loop jobs(50);
  jobs.retry_backoff = 10s;
  int calls = 0;
  const share_metrics counted = jobs.run([&](const acquired_record&) {
    if (++calls == 2) throw std::runtime_error("later");
    if (calls == 3) jobs.stop();
  });
  REQUIRE(calls == 3);
  REQUIRE(counted.accepted == 2);
  REQUIRE(counted.released == 1);
}

TEST_CASE("a loop with a quick handler waits at all brokers, and so does the next one from its first job on") {
  fake_cluster cluster({.nodes = 8});
  cluster.create_topic("t", 8);
  admin({.bootstrap_servers = cluster.bootstrap_servers()})
      .alter_configs({{{config_resource::kind::group, "g"}, {{"share.auto.offset.reset", "earliest"}}}});
  share_consumer worker(cluster.bootstrap_servers(), "t", "g");
  std::vector<std::chrono::steady_clock::duration> waits;
  for (int job = 0; job < 8; ++job) {
    std::stop_source stop;
    std::atomic<std::chrono::steady_clock::time_point> sent_at;
    const std::jthread sender([&] {
      (void)client::promised<bool>().wait_until(client::after(job == 0 ? 10s : 1s));
      sent_at = std::chrono::steady_clock::now();
      cluster.append("t", job * 3 % 8, {{.value = "job"}});
    });
    worker.run(
        [&](const acquired_record&) {
          if (job > 0) waits.push_back(std::chrono::steady_clock::now() - sent_at.load());
          stop.request_stop();
        },
        stop.get_token());
  }
  std::ranges::sort(waits);
  REQUIRE(waits.at(5) < 30ms);
}

TEST_CASE("a loop with a slow handler waits at all brokers again once it has a free thread for each") {
  fake_cluster cluster({.nodes = 8});
  cluster.create_topic("t", 8);
  admin({.bootstrap_servers = cluster.bootstrap_servers()})
      .alter_configs({{{config_resource::kind::group, "g"}, {{"share.auto.offset.reset", "earliest"}}}});
  share_consumer worker(cluster.bootstrap_servers(), "t", "g");
  const auto pass = [](std::chrono::milliseconds time) {
    (void)client::promised<bool>().wait_until(client::after(time));
  };
  std::atomic<std::chrono::steady_clock::time_point> sent_at;
  const std::jthread sender([&] {
    for (int job = 0; job < 9; ++job) {
      pass(job == 0 ? 10s : 1s);
      sent_at = std::chrono::steady_clock::now();
      cluster.append("t", job * job % 7, {{.value = "job"}});
    }
    pass(2s);
    worker.stop();
  });
  std::atomic<int> prompt = 0;
  worker.run_parallel(8, [&](const acquired_record&) {
    prompt += std::chrono::steady_clock::now() - sent_at.load() < 30ms;
    pass(150ms);
  });
  REQUIRE(prompt >= 8);
}

TEST_CASE("a member that stopped during a long job acquires no further record") {
  job_queue jobs(1);
  share_consumer ending = jobs.member();
  std::stop_source stop;
  const bool by_token = GENERATE(false, true);
  std::latch has_stopped(1);
  std::latch may_end(1);
  const std::jthread work([&] {
    ending.run_parallel(
        4,
        [&](const acquired_record&) {
          by_token ? (void)stop.request_stop() : ending.stop();
          ending.flush();  // and with it the fetch in flight
          has_stopped.count_down();
          may_end.wait();
        },
        stop.get_token());
  });
  has_stopped.wait();
  jobs.cluster.append("t", 0, {{.value = "urgent"}});
  const acquired_records found = jobs.member().poll(30s);
  may_end.count_down();
  REQUIRE(found.size() == 1);
  REQUIRE((*found.begin()).attempt() == 1);
}

TEST_CASE("a stopping loop still processes a record on its last delivery, because releasing it would skip it") {
  job_queue jobs(1);
  share_consumer worker = jobs.member();
  for (int attempt = 1; attempt < 5; ++attempt) REQUIRE(worker.poll(30s).size() == 1);
  REQUIRE(worker.flush().empty());
  jobs.cluster.control(
      api_key::share_fetch,
      [&](fake_request& request) {
        worker.stop();
        return request.pass();
      },
      1);
  std::vector<int> attempts;
  worker.run([&](const acquired_record& job) { attempts.push_back(job.attempt()); });
  REQUIRE(attempts == std::vector{5});
  REQUIRE(worker.metrics().accepted == 1);
}

TEST_CASE("records that a loop acquired ahead go to another member when a job is slow") {
  const job_queue jobs(100);
  share_consumer worker = jobs.member();
  std::size_t by_other = 0;
  worker.run([&](const acquired_record& job) {
    if (job.offset() < 20) return;
    share_consumer other = jobs.member();
    for (const auto end = std::chrono::steady_clock::now() + 30s;
         by_other < 79 && std::chrono::steady_clock::now() < end;) {
      const acquired_records found = other.poll(1s);
      found.accept_all();
      by_other += found.size();
    }
    worker.stop();
  });
  REQUIRE(by_other == 79);
}

TEST_CASE("a loop writes to the dead-letter topic before it rejects, even if the handler or earlier writes fail") {
  either_loop jobs(1);
  REQUIRE(delivery_count_limit(jobs.manager, "g") == 5);
  jobs.fail_writes(2);
  jobs.stop_at_first_rejection();
  const auto [how, reason, attempts] = GENERATE(std::tuple(decision::renew, "poison", 5),
                                                std::tuple(decision::reject, "the handler rejected the record", 1),
                                                std::tuple(decision::release, "the handler released the record", 5));
  int calls = 0;
  const share_metrics counted = jobs.run(
      [&, what = how](const acquired_record& job) {
        ++calls;
        if (!job.decide(what)) throw std::runtime_error("poison");
      },
      5);
  REQUIRE(calls == attempts);
  REQUIRE(counted.rejected == 1);
  REQUIRE(std::ranges::count_if(jobs.problems, [](const error& one) { return one == broker_errc::invalid_record; }) ==
          2);
  const std::vector<fake_record> letters = jobs.cluster.records("failed", 0);
  REQUIRE(letters.size() == 1);
  REQUIRE(letters[0].value == "v");
  const timestamp_ms written_at = jobs.cluster.records("t", 0).at(0).timestamp;
  REQUIRE(letters[0].headers ==
          decltype(fake_record::headers){{"own", "header"},
                                         {"__dlq.errors.topic", "t"},
                                         {"__dlq.errors.partition", "0"},
                                         {"__dlq.errors.offset", "0"},
                                         {"__dlq.errors.timestamp", std::to_string(written_at)},
                                         {"__dlq.errors.group", "g"},
                                         {"__dlq.errors.delivery.count", std::to_string(attempts)},
                                         {"__dlq.errors.message", reason}});
}

TEST_CASE("a record whose dead-letter write fails on the last attempt is redelivered after the member has closed") {
  either_loop jobs(1);
  jobs.fail_writes(SIZE_MAX);
  jobs.run(
      [&](const acquired_record& job) {
        if (job.attempt() == 5) jobs.stop();
        throw std::runtime_error("poison");
      },
      5);
  REQUIRE(jobs.state().records == std::vector{job_state{job_status::available, 2}});
}

TEST_CASE("close returns the error of a dead-letter write that it has to abandon") {
  job_queue jobs(1);
  jobs.manager.alter_configs({{{config_resource::kind::group, "g"}, {{"share.delivery.count.limit", "2"}}}});
  REQUIRE(jobs.member().poll(30s).size() == 1);
  producer writer({.bootstrap_servers = jobs.cluster.bootstrap_servers()});
  consumer_config config = jobs.config();
  config.on_failure.dead_letters = dead_letters_to(writer, "no topic");
  share_consumer worker(config);
  worker.subscribe({"t"});
  worker.run([&](const acquired_record&) {
    worker.stop();
    throw std::runtime_error("poison");
  });
  REQUIRE(jobs.state().records == std::vector{job_state{job_status::acquired, 2}});
  REQUIRE(worker.close().message().find("without writing to the dead-letter topic") != std::string::npos);
}

/// A group with two deliveries, whose jobs are at the last one.
struct last_deliveries : job_queue {
  last_deliveries() : job_queue(3) {
    manager.alter_configs({{{config_resource::kind::group, "g"}, {{"share.delivery.count.limit", "2"}}}});
    REQUIRE(member().poll(30s).size() == 3);
  }
  /// Accepts the first job, and leaves the others in the queue of the member.
  void acquire(share_consumer& worker) const {
    worker.subscribe({"t"});
    worker.set_poll_records_max(1);
    const acquired_records first = worker.poll(30s);
    REQUIRE(first.size() == 1);
    first.accept_all();
  }
  [[nodiscard]] consumer_config with_limit() const {
    consumer_config out = config();
    out.share_delivery_count_limit = 2;
    return out;
  }
};

TEST_CASE("a stopping loop processes all last deliveries even if on_error throws") {
  const last_deliveries jobs;
  share_consumer worker(jobs.with_limit());
  jobs.acquire(worker);
  worker.stop();
  int calls = 0;
  const auto fail = [&](const acquired_record&) { throw std::runtime_error(std::to_string(++calls)); };
  REQUIRE_THROWS_AS(worker.run(fail, {}, [](const error&) { throw std::logic_error("enough"); }), std::logic_error);
  REQUIRE(calls == 2);
}

TEST_CASE("a stopping loop processes the last deliveries on all its threads") {
  const last_deliveries jobs;
  share_consumer worker(jobs.config());
  jobs.acquire(worker);
  worker.stop();
  std::latch both(2);
  worker.run_parallel(2, [&](const acquired_record&) { both.arrive_and_wait(); });
  REQUIRE(worker.metrics().accepted == 3);
}

TEST_CASE("after unsubscribe, polls return the waiting last deliveries, and close reports the rest") {
  const last_deliveries jobs;
  share_consumer worker(jobs.with_limit());
  jobs.acquire(worker);
  worker.unsubscribe();
  REQUIRE(worker.poll(0s).size() == 1);
  REQUIRE(worker.close().message().find("offset 2 of t") != std::string::npos);
}

TEST_CASE("a waiting poll fetches again if the records that satisfied its demand have left the queue") {
  const job_queue jobs(1);
  consumer_config config = jobs.config();
  client::runtime_options options = client::runtime_options_of(config);
  const auto engine = client::share_engine::make(config, {}, client::make_threaded_runtime(std::move(options)));
  engine->subscribe({"t"});
  REQUIRE(engine->poll_now({engine->usual_demand()}).records.empty());
  REQUIRE(engine->wait(client::after(30s)));
  engine->subscribe({"other"});
  CHECK(engine->wait(steady_time::min()));
  client::shut_down_and_wait(*engine, client_errc::closed);
}

TEST_CASE("terminal cancellation does not dead-letter a record that has a delivery left") {
  job_queue jobs(1);
  jobs.cluster.create_topic("failed");
  boost::asio::io_context context;
  async::producer writer(context, {.bootstrap_servers = jobs.cluster.bootstrap_servers()});
  consumer_config config = jobs.config();
  config.on_failure = {.attempts = 1, .dead_letters = dead_letters_to(writer, "failed")};
  async::share_consumer worker(context, config);
  worker.subscribe({"t"});
  bool has_started = false;
  bool has_ended = false;
  const auto wait = [&](const acquired_record&) -> awaitable<void> {
    has_started = true;
    boost::asio::steady_timer timer(context, 1h);
    co_await timer.async_wait(boost::asio::use_awaitable);
  };
  boost::asio::cancellation_signal cancel;
  worker.async_run({}, wait, boost::asio::bind_cancellation_slot(cancel.slot(), [&](boost::system::error_code) {
                     has_ended = true;
                   }));
  while (!has_started) context.run_one();
  cancel.emit(boost::asio::cancellation_type::terminal);
  while (!has_ended) context.run_one();
  REQUIRE(jobs.cluster.records("failed", 0).empty());
  while (jobs.state().records != std::vector{job_state{job_status::available, 1}}) context.run_one_for(10ms);
}

/// An async_run whose handlers wait until they are let go or cancelled.
struct waiting_handlers : job_queue {
  waiting_handlers() : job_queue(10) {
    worker->subscribe({"t"});
    worker->async_run(
        3, [this](const acquired_record&) { return wait(); }, failure,
        boost::asio::bind_cancellation_slot(cancel.slot(),
                                            [this, held = token](boost::system::error_code code) { ended = code; }));
    while (started < 3) context->run_one();
  }
  awaitable<void> wait() {
    ++started;
    boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
    while (!may_end) {
      timer.expires_after(1ms);
      co_await timer.async_wait(boost::asio::use_awaitable);
    }
  }
  boost::system::error_code run_to_end() {
    while (!ended) context->run_one();
    return *ended;
  }

  int started = 0;
  bool may_end = false;
  error failure;
  std::shared_ptr<int> token = std::make_shared<int>();
  std::optional<boost::system::error_code> ended;
  boost::asio::cancellation_signal cancel;
  std::optional<boost::asio::io_context> context{std::in_place};
  std::optional<async::share_consumer> worker{std::in_place, *context, config()};
};

TEST_CASE("async_run honours its concurrency limit and lets its handlers finish after stop or total cancellation") {
  waiting_handlers loop;
  error second;
  loop.worker->async_poll(second, [](boost::system::error_code, const acquired_records&) {});
  const bool cancels = GENERATE(false, true);
  cancels ? loop.cancel.emit(boost::asio::cancellation_type::total) : loop.worker->stop();
  loop.context->poll();
  loop.may_end = true;
  REQUIRE(loop.run_to_end() == (cancels ? boost::asio::error::operation_aborted : boost::system::error_code()));
  REQUIRE(second == client_errc::invalid_state);
  REQUIRE(loop.started == 3);
  REQUIRE(loop.state().start_offset == 3);
  REQUIRE(loop.state().records.empty());
}

TEST_CASE("terminal cancellation and consumer shutdown cancel the handlers of async_run") {
  waiting_handlers loop;
  const bool cancels = GENERATE(false, true);
  cancels ? loop.cancel.emit(boost::asio::cancellation_type::terminal) : loop.worker.reset();
  REQUIRE(loop.run_to_end());
  REQUIRE(loop.failure == (cancels ? client_errc::cancelled : client_errc::closed));
  const std::vector released(3, job_state{job_status::available, 1});
  while (loop.state().records != released) loop.context->run_one_for(10ms);
  REQUIRE(loop.started == 3);
}

TEST_CASE("nothing of async_run remains after its context is destroyed") {
  waiting_handlers loop;
  loop.worker.reset();
  loop.context.reset();
  REQUIRE(loop.token.use_count() == 1);
}

}  // namespace
}  // namespace kafka::test
