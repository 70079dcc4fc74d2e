// SPDX-License-Identifier: Apache-2.0
// Share loops at the group's delivery limit, also if that is unknown or changes.
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/post.hpp>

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

TEST_CASE("a share loop that ends releases a redelivered record without a letter if it has deliveries left") {
  enum class ending : std::uint8_t { outage, failure, fatal, token };
  const ending how = GENERATE(ending::outage, ending::failure, ending::fatal, ending::token);
  policy_loop jobs(5, 1);
  jobs.write_letters();
  (void)jobs.run(
      [&](const acquired_record&) {
        if (how == ending::fatal) throw error(client_errc::authentication_failed);
        jobs.stop();
        if (how != ending::token)
          throw error(how == ending::outage ? client_errc::connection_lost : client_errc::handler_failed);
      },
      how == ending::token);
  REQUIRE_FALSE(jobs.close());
  REQUIRE(jobs.letters().empty());
  REQUIRE(jobs.state().records == std::vector{job_state{job_status::available, 2}});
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

TEST_CASE("closing after the release of a redelivered record neither waits nor fails while the limit cannot be read") {
  job_queue jobs(2);
  REQUIRE(jobs.member().poll(30s).size() == 2);
  share_consumer worker = jobs.member();
  const acquired_records found = worker.poll(30s);
  REQUIRE(found.size() == 2);
  jobs.cluster.control(api_key::describe_configs, [](fake_request& request) { return request.delay(1h); });
  const auto begin = steady_clock::now();
  REQUIRE_FALSE(worker.close());
  REQUIRE(steady_clock::now() - begin < 1s);
}

TEST_CASE("a cancelled share loop writes letters for its waiting records only on their last delivery") {
  const auto [is_last, is_denied] = GENERATE(std::pair(true, true), std::pair(true, false), std::pair(false, true));
  job_queue jobs(3);
  jobs.cluster.create_topic("failed");
  REQUIRE(jobs.member().poll(30s).size() == 3);
  if (is_denied) {
    jobs.cluster.control(api_key::describe_configs,
                         [](fake_request& request) { return request.fail(broker_errc::group_authorization_failed); });
  }
  consumer_config config = jobs.config();
  config.share_delivery_count_limit = is_last ? 2 : 5;
  boost::asio::io_context context;
  boost::asio::cancellation_signal cancel;
  {
    async::producer writer(context, {.bootstrap_servers = jobs.cluster.bootstrap_servers()});
    config.on_failure.dead_letters = dead_letters_to(writer, "failed");
    async::share_consumer worker(context, config);
    worker.subscribe({"t"});
    const auto handle = [&](const acquired_record& job) -> awaitable<void> {
      job.accept();
      if (job.offset() == 0) co_return;  // after one quick job, the loop acquires the other two
      boost::asio::post(context, [&] { cancel.emit(boost::asio::cancellation_type::terminal); });
      boost::asio::steady_timer timer(context, 1h);
      co_await timer.async_wait(boost::asio::use_awaitable);
    };
    bool has_ended = false;
    error failure;
    worker.async_run(1, handle, failure,
                     boost::asio::bind_cancellation_slot(cancel.slot(), [&](auto) { has_ended = true; }));
    while (!has_ended) context.run_one();
    REQUIRE(failure == client_errc::cancelled);
    REQUIRE(jobs.cluster.records("failed", 0).size() == (is_last ? 1 : 0));
  }
  context.restart();
  context.run();
  REQUIRE(jobs.cluster.records("failed", 0).size() == (is_last ? 1 : 0));
}

TEST_CASE("a dead letter that has failed on a record's last delivery is later written once") {
  const bool restarts = GENERATE(false, true);
  job_queue jobs(1);
  jobs.set_limit(2);
  REQUIRE(jobs.member().poll(30s).size() == 1);
  producer writer({.bootstrap_servers = jobs.cluster.bootstrap_servers()});
  jobs.cluster.create_topic("failed");
  std::atomic<bool> is_broken = true;
  jobs.cluster.control(api_key::produce, [&](fake_request& request) {
    return is_broken ? request.fail(broker_errc::invalid_record) : request.pass();
  });
  std::stop_source first;
  std::stop_source second;
  consumer_config config = jobs.config();
  config.on_failure.dead_letters = dead_letters_to(writer, "failed");
  share_consumer worker(config, [&](const decided_range&) { second.request_stop(); });
  worker.subscribe({"t"});
  worker.run(poison, first.get_token(), [&](const error&) {
    // The loop repeats the write once after its stop, and once more when it ends.
    if (!first.request_stop() && restarts) is_broken = false;
  });
  REQUIRE(jobs.cluster.records("failed", 0).size() == (restarts ? 1 : 0));
  is_broken = false;
  if (restarts) worker.run(poison, second.get_token());
  REQUIRE_FALSE(worker.close());
  REQUIRE(jobs.cluster.records("failed", 0).size() == 1);
}

}  // namespace
}  // namespace kafka::test
