// SPDX-License-Identifier: Apache-2.0
// Share loops in a group whose delivery limit is unknown, or is lowered while they run.
#include <future>

#include "fake/share_policy_loop.hpp"

namespace kafka::test {
namespace {

TEST_CASE("a share loop that cannot read the group's limit does not let the broker archive a failing record") {
  policy_loop jobs(GENERATE(2, 3));
  jobs.hide_limit();
  jobs.write_letters();
  REQUIRE_FALSE(jobs.run([&](const acquired_record& job) {
    CHECK(jobs.state().records == std::vector{job_state{job_status::acquired, 1}});
    poison(job);
  }));
  REQUIRE(jobs.attempts == std::vector{1, 2, 3, 4, 5});
  REQUIRE(jobs.letters().size() == 1);
}

TEST_CASE("without the group's limit, a stop writes the letter of a redelivered record, and leaves it to the group") {
  const auto [limit, used] = GENERATE(std::pair(2, 1), std::pair(3, 2), std::pair(5, 1));
  policy_loop jobs(limit, used);
  const bool is_denied = GENERATE(true, false);
  if (is_denied) jobs.hide_limit();
  jobs.cluster.control(api_key::describe_configs, [](fake_request& request) { return request.delay(20s); });
  jobs.write_letters();
  jobs.policy.backoff = jobs.policy.backoff_max = 10s;
  jobs.stop_at_problem = true;
  const auto cause = GENERATE(client_errc::handler_failed, client_errc::connection_lost);
  REQUIRE_FALSE(jobs.run([&](const acquired_record&) { throw error(cause); }));
  REQUIRE(jobs.attempts.size() == 1);
  REQUIRE(jobs.state().records == std::vector{job_state{job_status::acquired, used + 1}});
  REQUIRE_FALSE(jobs.writer.close());
  REQUIRE_FALSE(jobs.close());
  REQUIRE(jobs.letters().size() == 1);
  REQUIRE(header_of(jobs.letters()[0], "own") == "header");
  REQUIRE(jobs.counts().dead_letters == 1);
  if (limit == 5) REQUIRE(jobs.state().records == std::vector{job_state{job_status::available, 2}});
}

TEST_CASE("without the group's limit, restarts of a share loop use up no delivery and repeat no letter") {
  policy_loop jobs(2, 1);
  jobs.hide_limit();
  jobs.write_letters();
  for (int restart = 0; restart < 3; ++restart) {
    REQUIRE(jobs.run([](const acquired_record&) { throw error(client_errc::authentication_failed); }) ==
            client_errc::authentication_failed);
  }
  REQUIRE_FALSE(jobs.run([](const acquired_record&) {}));
  REQUIRE_FALSE(jobs.close());
  REQUIRE(jobs.attempts == std::vector{2, 2, 2, 2});
  REQUIRE(jobs.letters().size() == 1);
}

TEST_CASE("without the group's limit, a stop writes no letter for a first delivery, or one below a configured limit") {
  const auto [configured, used] = GENERATE(std::pair(0, 0), std::pair(5, 2));
  policy_loop jobs(5, used);
  jobs.hide_limit();
  jobs.configured_limit = configured;
  jobs.write_letters();
  jobs.stop_at_problem = true;
  REQUIRE_FALSE(jobs.run([](const acquired_record&) { throw error(client_errc::connection_lost); }));
  REQUIRE_FALSE(jobs.close());
  REQUIRE(jobs.letters().empty());
  REQUIRE(jobs.state().records == std::vector{job_state{job_status::available, used + 1}});
}

TEST_CASE("closing a share consumer repeats a letter that the stop could not write, and reports it if that fails") {
  enum class cause : std::uint8_t { rejected_once, rejected, outage };
  const cause why = GENERATE(cause::rejected_once, cause::rejected, cause::outage);
  policy_loop jobs(2, 1);
  jobs.hide_limit();
  jobs.write_letters();
  jobs.stop_at_problem = true;
  jobs.stop_timeout = 3s;
  const auto code = why == cause::outage ? broker_errc::not_enough_replicas : broker_errc::invalid_record;
  jobs.cluster.control(
      api_key::produce, [code](fake_request& request) { return request.fail(code); },
      why == cause::rejected_once ? 1 : 100'000);
  REQUIRE_FALSE(jobs.run([](const acquired_record&) { throw error(client_errc::connection_lost); }));
  REQUIRE(steady_clock::now() - jobs.times[0] < 4s);
  REQUIRE(jobs.letters().empty());
  const error closed = jobs.close();
  REQUIRE(jobs.counts().dead_letters == (why == cause::rejected_once ? 1 : 0));
  if (why == cause::rejected_once) {
    REQUIRE_FALSE(closed);
  } else {
    REQUIRE((why == cause::rejected ? closed == code : closed == client_errc::timed_out));
    REQUIRE(closed.message().find("offset 0 of t") != std::string::npos);
    REQUIRE(closed.message().find("share.delivery.count.limit is unknown") != std::string::npos);
  }
  jobs.writer.purge(purge::all);
}

TEST_CASE("a share loop notices within seconds that a lowered limit makes its waiting record's delivery the last") {
  policy_loop jobs(5, 1);
  jobs.write_letters();
  jobs.policy.backoff = jobs.policy.backoff_max = 4s;
  REQUIRE_FALSE(jobs.run([&](const acquired_record&) {
    if (jobs.attempts.size() == 1) {
      jobs.set_limit(2);
    } else {
      jobs.stop();
    }
    throw error(client_errc::connection_lost);
  }));
  REQUIRE(jobs.letters().size() == 1);
}

TEST_CASE("a share loop with dead letters loses no failing record if the limit is lowered during an attempt") {
  const std::size_t lowered_in = GENERATE(1U, 2U);
  policy_loop jobs;
  jobs.write_letters();
  jobs.policy.attempts = 3;
  REQUIRE_FALSE(jobs.run([&](const acquired_record& job) {
    if (jobs.attempts.size() == lowered_in) jobs.set_limit(2);
    poison(job);
  }));
  REQUIRE(jobs.attempts == std::vector{1, 2, 3});
  REQUIRE(jobs.letters().size() == 1);
}

TEST_CASE("a share loop with dead letters leaves only the first retry to the group") {
  policy_loop jobs;
  jobs.write_letters();
  std::vector<int> deliveries;
  REQUIRE_FALSE(jobs.run([&](const acquired_record& job) {
    deliveries.push_back(jobs.state().records.at(0).attempts);
    poison(job);
  }));
  REQUIRE(deliveries == std::vector{1, 2, 2, 2, 2});
}

TEST_CASE("a share loop writes the letter of a record whose deliveries exceed a limit that was lowered later") {
  policy_loop jobs(5, 3);
  jobs.set_limit(2);
  jobs.write_letters();
  jobs.stop_at_problem = true;
  REQUIRE_FALSE(jobs.run([](const acquired_record&) { throw error(client_errc::connection_lost); }));
  REQUIRE(jobs.letters().size() == 1);
}

TEST_CASE("a share loop that stops right after its start knows that its record was on the last delivery") {
  policy_loop jobs(2, 1);
  jobs.cluster.control(api_key::describe_configs, [](fake_request& request) { return request.delay(500ms); });
  jobs.write_letters();
  jobs.stop_at_problem = true;
  REQUIRE_FALSE(jobs.run(poison));
  REQUIRE(jobs.letters().size() == 1);
}

TEST_CASE("a share loop that ends writes the letter of a released record if the limit has just been lowered") {
  enum class ending : std::uint8_t { outage, failure, fatal, token };
  const ending how = GENERATE(ending::outage, ending::failure, ending::fatal, ending::token);
  const bool is_lowered = GENERATE(true, false);
  policy_loop jobs(5, 1);
  jobs.write_letters();
  (void)jobs.run(
      [&](const acquired_record&) {
        if (is_lowered) jobs.set_limit(2);
        if (how == ending::fatal) throw error(client_errc::authentication_failed);
        jobs.stop();
        if (how != ending::token)
          throw error(how == ending::outage ? client_errc::connection_lost : client_errc::handler_failed);
      },
      how == ending::token);
  REQUIRE(jobs.letters().size() == (is_lowered ? 1 : 0));
  REQUIRE_FALSE(jobs.writer.close());
  REQUIRE_FALSE(jobs.close());
  REQUIRE(jobs.state().start_offset == (is_lowered ? 1 : 0));
  if (is_lowered) REQUIRE(header_of(jobs.letters()[0], "own") == "header");
}

TEST_CASE("without dead letters, closing reports an interrupted record if the limit has just been lowered") {
  policy_loop jobs(5, 1);
  REQUIRE_FALSE(jobs.run(
      [&](const acquired_record&) {
        jobs.set_limit(2);
        jobs.stop();
      },
      true));
  REQUIRE(jobs.close().message().find("offset 0 of t") != std::string::npos);
}

TEST_CASE("without dead letters, a failing record ends its share loop although the limit is lowered meanwhile") {
  policy_loop jobs(5, 1);
  jobs.policy.attempts = 4;
  REQUIRE(jobs.run([&](const acquired_record&) {
    jobs.set_limit(2);
    throw error(client_errc::handler_failed);
  }) == client_errc::handler_failed);
  REQUIRE(jobs.attempts == std::vector{2, 3, 4});
}

TEST_CASE("a close that times out names the redelivered records whose release the broker has not confirmed") {
  job_queue jobs(2);
  REQUIRE(jobs.member().poll(30s).size() == 2);
  share_consumer worker = jobs.member();
  const acquired_records found = worker.poll(30s);
  REQUIRE(found.size() == 2);
  for (const api_key key : {api_key::share_acknowledge, api_key::share_fetch})
    jobs.cluster.control(key, [](fake_request& request) { return request.delay(1h); });
  const error closed = worker.close(50ms);
  REQUIRE(closed == client_errc::timed_out);
  REQUIRE(closed.message().find("offsets 0 to 1 of t") != std::string::npos);
}

TEST_CASE("closing names a skipped record and the unchecked ones in the same error") {
  job_queue jobs(2);
  REQUIRE(jobs.member().poll(30s).size() == 2);
  std::promise<void> logged;
  std::once_flag once;
  consumer_config config = jobs.config();
  config.log = [&](log_level level, std::string_view) {
    if (level == log_level::error) std::call_once(once, [&] { logged.set_value(); });
  };
  share_consumer worker(config);
  worker.subscribe({"t"});
  const acquired_records found = worker.poll(30s);
  REQUIRE(found.size() == 2);
  jobs.set_limit(2);
  for (const acquired_record& job : found) {
    if (job.offset() == 1) {
      REQUIRE(logged.get_future().wait_for(30s) == std::future_status::ready);
      jobs.cluster.control(api_key::describe_configs, [](fake_request& request) { return request.delay(1h); });
    }
    job.release();
    REQUIRE(worker.flush().empty());
  }
  const std::string text = worker.close(200ms).message();
  REQUIRE(text.find("offset 0 of t") != std::string::npos);
  REQUIRE(text.find("offset 1 of t") != std::string::npos);
}

}  // namespace
}  // namespace kafka::test
