// SPDX-License-Identifier: Apache-2.0
// consumer_config::on_failure, stop tokens and stop_timeout in the loops of share consumers.
#include <algorithm>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/this_coro.hpp>
#include <tuple>

#include "fake/share_policy_loop.hpp"

namespace kafka::test {
namespace {

TEST_CASE("a share loop writes the dead letter after the policy's attempts, whatever the group's limit is") {
  const auto [limit, attempts, calls] = GENERATE(std::tuple(5, 0, 5), std::tuple(3, 0, 3), std::tuple(8, 0, 8),
                                                 std::tuple(5, 1, 1), std::tuple(5, 2, 2), std::tuple(2, 7, 7));
  policy_loop jobs(limit);
  jobs.policy.attempts = attempts;
  jobs.write_letters();
  REQUIRE_FALSE(jobs.run(poison));
  REQUIRE(std::ssize(jobs.attempts) == calls);
  REQUIRE(jobs.attempts.back() == calls);
  REQUIRE(std::ssize(jobs.problems) == calls);
  REQUIRE(jobs.letters().size() == 1);
  REQUIRE(header_of(jobs.letters()[0], "__dlq.errors.group") == "g");
  REQUIRE(header_of(jobs.letters()[0], "__dlq.errors.delivery.count") == std::to_string(calls));
  REQUIRE(jobs.state().start_offset == 1);
  const failure_counts counts = jobs.counts();
  REQUIRE(std::tuple(counts.retries, counts.waiting, counts.dead_letters) ==
          std::tuple(static_cast<std::uint64_t>(calls - 1), 0U, 1U));
}

TEST_CASE("an outage uses up neither attempts nor deliveries of a share group, and the policy's backoff grows") {
  policy_loop jobs;
  jobs.policy.backoff = 1s;
  jobs.policy.backoff_max = 20s;
  jobs.write_letters();
  std::vector<job_state> last_seen;
  REQUIRE_FALSE(jobs.run([&](const acquired_record&) {
    last_seen = jobs.state().records;
    if (jobs.attempts.size() < 10) throw error(client_errc::connection_lost, "the registry is away");
  }));
  REQUIRE(jobs.attempts == std::vector(10, 1));
  REQUIRE(last_seen == std::vector{job_state{job_status::acquired, 1}});
  REQUIRE(jobs.times[1] - jobs.times[0] >= 800ms);
  REQUIRE(jobs.times[9] - jobs.times[8] >= 16s);
  REQUIRE(jobs.times[9] - jobs.times[8] < 25s);
  REQUIRE(jobs.letters().empty());
  REQUIRE(jobs.counts().retries == 9);
}

TEST_CASE("a share loop gives up a malformed or rejected record at once, and keeps it until its letter is written") {
  policy_loop jobs;
  jobs.write_letters(letter_headers::connect);
  jobs.cluster.control(
      api_key::produce, [](fake_request& request) { return request.fail(broker_errc::invalid_record); }, 7);
  const bool rejects = GENERATE(false, true);
  REQUIRE_FALSE(jobs.run([&](const acquired_record& job) {
    if (!rejects) throw error(client_errc::malformed_record, std::string(2'000'000, 'x'));
    job.reject();
  }));
  REQUIRE(jobs.attempts == std::vector{1});
  REQUIRE(std::ranges::count_if(jobs.problems, [](const error& one) { return one == broker_errc::invalid_record; }) ==
          7);
  REQUIRE(jobs.letters().size() == 1);
  REQUIRE(header_of(jobs.letters()[0], "__connect.errors.exception.message").size() == (rejects ? 31 : 1000));
}

TEST_CASE("without dead letters, the last attempt ends a share loop and leaves the record to the group") {
  policy_loop jobs;
  const int attempts = GENERATE(2, 7);
  jobs.policy.attempts = attempts;
  const error failure = jobs.run([](const acquired_record&) { throw error(client_errc::handler_failed, "poison"); });
  REQUIRE(failure.message().find("poison") != std::string::npos);
  REQUIRE(std::ssize(jobs.attempts) == attempts);
  REQUIRE_FALSE(jobs.close());
  REQUIRE(jobs.state().records == std::vector{job_state{job_status::available, 2}});
}

TEST_CASE("without dead letters, a share handler's rejection takes effect under a policy") {
  policy_loop jobs;
  jobs.policy.attempts = 3;
  REQUIRE_FALSE(jobs.run([](const acquired_record& job) { job.attempt() == 1 ? job.release() : job.reject(); }));
  REQUIRE(jobs.attempts == std::vector{1, 2});
  REQUIRE(jobs.state().start_offset == 1);
}

TEST_CASE("a share loop that ends saves a last delivery in a letter, or keeps it and reports it at the close") {
  enum class ending : std::uint8_t { verdict, token, outage };
  const ending how = GENERATE(ending::verdict, ending::token, ending::outage);
  const bool is_last = GENERATE(false, true);
  const bool has_letters = GENERATE(false, true);
  policy_loop jobs(5, is_last ? 4 : 0);
  if (how != ending::token) jobs.policy.attempts = 9;
  if (how == ending::token && is_last) jobs.stop_timeout = 2s;
  if (has_letters) jobs.write_letters();
  const error failure = jobs.run(
      [&](const acquired_record&) {
        if (how == ending::verdict) throw error(client_errc::authentication_failed);
        jobs.stop();
        if (how == ending::outage) throw error(client_errc::connection_lost);
      },
      how == ending::token);
  REQUIRE((how == ending::verdict ? failure == client_errc::authentication_failed : !failure));
  const bool is_letter_late = jobs.stop_timeout && has_letters;
  if (jobs.stop_timeout) REQUIRE(steady_clock::now() - jobs.times[0] >= 2s);
  if (how != ending::outage) REQUIRE((jobs.attempts.size() == 1 && (is_letter_late || jobs.problems.empty())));
  if (!is_last) REQUIRE(jobs.state().records == std::vector{job_state{job_status::available, 1}});
  const bool is_held = is_last && !has_letters;
  if (is_held) REQUIRE(jobs.state().records == std::vector{job_state{job_status::acquired, 5}});
  REQUIRE((jobs.close().message().find("offset 0 of t") != std::string::npos) == is_held);
  REQUIRE(jobs.letters().size() == (is_last && has_letters ? 1 : 0));
}

TEST_CASE("a plain stop does not trigger the token of a last delivery, whether its handler runs or starts later") {
  policy_loop jobs(5, 4);
  const bool starts_later = GENERATE(false, true);
  jobs.write_letters();
  jobs.policy.backoff = jobs.policy.backoff_max = 10s;
  jobs.work = 1s;
  jobs.stop_at_problem = true;
  REQUIRE_FALSE(jobs.run(
      [&](const acquired_record&) {
        if (starts_later && jobs.attempts.size() == 1) throw error(client_errc::connection_lost);
        jobs.stop();
      },
      true));
  REQUIRE(jobs.attempts.size() == (starts_later ? 2 : 1));
  REQUIRE(jobs.state().start_offset == 1);
  REQUIRE_FALSE(jobs.close());
  // The only letter is the precaution for the first call's failure.
  REQUIRE(jobs.letters().size() == (starts_later ? 1 : 0));
}

TEST_CASE("closing triggers the token of a last delivery, also after a stop") {
  job_queue jobs(1);
  share_consumer worker = jobs.member();
  for (int used = 0; used < 4; ++used) REQUIRE(worker.poll(30s).size() == 1);
  std::stop_source stop;
  std::vector<bool> triggered;
  worker.run(
      [&](const acquired_record&, const std::stop_token& token) {
        stop.request_stop();
        triggered.push_back(token.stop_requested());
        (void)worker.close();
        triggered.push_back(token.stop_requested());
      },
      stop.get_token());
  REQUIRE(triggered == std::vector{false, true});
}

TEST_CASE("stop_timeout is one deadline for a handler, its letter and the flushes, and closing waits for the letter") {
  policy_loop jobs(5, 4);
  jobs.write_letters();
  jobs.stop_timeout = 2s;
  const bool recovers = GENERATE(false, true);
  const auto handle = [&](const acquired_record&) {
    jobs.break_requests(api_key::produce, recovers ? 6s : 3600s);
    jobs.break_requests(api_key::share_acknowledge, 6s);
    jobs.stop();
  };
  REQUIRE_FALSE(jobs.run(handle, true));
  REQUIRE(steady_clock::now() - jobs.times[0] >= 2s);
  REQUIRE(steady_clock::now() - jobs.times[0] < 2500ms);
  const error closed = jobs.close();
  REQUIRE((recovers ? !closed : closed.message().find("offset 0 of t") != std::string::npos));
  REQUIRE(jobs.letters().size() == (recovers ? 1 : 0));
  REQUIRE(jobs.counts().dead_letters == jobs.letters().size());
  jobs.writer.purge(purge::all);
}

TEST_CASE("stop_timeout ends a share loop's flush, and closing delivers the acknowledgement") {
  policy_loop jobs;
  jobs.stop_timeout = 2s;
  REQUIRE_FALSE(jobs.run([&](const acquired_record&) {
    jobs.break_requests(api_key::share_acknowledge, 6s);
    jobs.stop();
  }));
  REQUIRE(steady_clock::now() - jobs.times[0] < 2500ms);
  REQUIRE(jobs.state().start_offset == 0);
  REQUIRE_FALSE(jobs.close());
  REQUIRE(jobs.state().start_offset == 1);
}

TEST_CASE("restarts of a share loop after fatal errors or in an outage do not reach the last delivery") {
  policy_loop jobs;
  jobs.write_letters();
  const auto cause = GENERATE(client_errc::authentication_failed, client_errc::connection_lost);
  share_consumer worker([&] {
    consumer_config settings = jobs.config();
    settings.on_failure = jobs.policy;
    return settings;
  }());
  worker.subscribe({"t"});
  for (int restart = 0; restart < 8; ++restart) {
    std::stop_source stop;
    error failure;
    worker.run([&](const acquired_record&) { throw error(cause); }, failure, stop.get_token(),
               [&](const error&) { stop.request_stop(); });
    REQUIRE(jobs.letters().empty());
  }
  REQUIRE(jobs.state().records == std::vector{job_state{job_status::acquired, 4}});
  REQUIRE_FALSE(worker.close());
  REQUIRE(jobs.state().records == std::vector{job_state{job_status::available, 4}});
}

TEST_CASE("the next share loop gets a last delivery that the policy has kept") {
  policy_loop jobs(5, 4);
  jobs.policy.classify = [](const handler_failure& failure) {
    return failure.attempt == 5 ? failure_action::stop : failure_action::wait;
  };
  REQUIRE(jobs.run([](const acquired_record&) { throw error(client_errc::timed_out); }) == client_errc::timed_out);
  REQUIRE(jobs.counts().waiting == 1);
  REQUIRE_FALSE(jobs.run([](const acquired_record&) {}));
  REQUIRE(jobs.state().start_offset == 1);
  REQUIRE_FALSE(jobs.close());
}

TEST_CASE("a share handler that accepts its record has finished it, although its token is triggered") {
  policy_loop jobs;
  REQUIRE_FALSE(jobs.run([](const acquired_record& job) { job.accept(); }, true));
  REQUIRE(jobs.state().start_offset == 1);
}

TEST_CASE("stop_timeout ends a share loop's wait for a dead letter, and the record is delivered again") {
  policy_loop jobs;
  jobs.policy.attempts = 1;
  jobs.write_letters();
  jobs.stop_timeout = 2s;
  jobs.cluster.control(api_key::produce,
                       [](fake_request& request) { return request.fail(broker_errc::not_enough_replicas); });
  REQUIRE_FALSE(jobs.run([&](const acquired_record& job) {
    jobs.stop();
    poison(job);
  }));
  REQUIRE(steady_clock::now() - jobs.times[0] >= 2s);
  REQUIRE(steady_clock::now() - jobs.times[0] < 10s);
  REQUIRE(jobs.problems.at(0) == client_errc::timed_out);
  REQUIRE_FALSE(jobs.close());
  REQUIRE(jobs.state().records == std::vector{job_state{job_status::available, 1}});
  jobs.writer.purge(purge::all);
}

TEST_CASE("stop_timeout cancels the coroutines of a share loop, whatever earlier ones have set, and flushes the rest") {
  job_queue jobs(3);
  boost::asio::io_context context;
  consumer_config config = jobs.config();
  config.stop_timeout = 3s;
  async::share_consumer worker(context, config);
  worker.subscribe({"t"});
  steady_clock::time_point stopped_at;
  const auto handle = [&](const acquired_record& job) -> awaitable<void> {
    if (job.offset() == 0) {
      co_await boost::asio::this_coro::reset_cancellation_state(boost::asio::disable_cancellation());
      co_return;
    }
    if (job.offset() == 2) {
      stopped_at = steady_clock::now();
      worker.stop();
    }
    boost::asio::steady_timer timer(context, job.offset() == 1 ? 2s : 3600s);
    boost::system::error_code ignored;
    co_await timer.async_wait(boost::asio::redirect_error(boost::asio::use_awaitable, ignored));
  };
  std::optional<boost::system::error_code> ended;
  worker.async_run(2, handle, [&](boost::system::error_code code) { ended = code; });
  while (!ended) context.run_one();
  REQUIRE_FALSE(*ended);
  REQUIRE(steady_clock::now() - stopped_at >= 3s);
  REQUIRE(steady_clock::now() - stopped_at < 4s);
  ended.reset();
  worker.async_close([&](boost::system::error_code code) { ended = code; });
  while (!ended) context.run_one();
  REQUIRE_FALSE(*ended);
  REQUIRE(jobs.state().start_offset == 2);
  REQUIRE(jobs.state().records == std::vector{job_state{job_status::available, 1}});
}

TEST_CASE("a share consumer rejects a dead-letter topic without a producer") {
  consumer_config config{.bootstrap_servers = fake_cluster().bootstrap_servers(), .group_id = "g"};
  config.on_failure.dead_letters = dead_letters_to("failed");
  error failure;
  REQUIRE_FALSE(share_consumer::create(config, failure));
  REQUIRE(failure == client_errc::invalid_config);
}

}  // namespace
}  // namespace kafka::test
