// SPDX-License-Identifier: Apache-2.0
// Share loops in a group whose delivery limit is unknown, or is lowered while they run.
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

TEST_CASE("with_dead_letters writes the letter of a record whose release meets a limit below its attempts") {
  const bool stops = GENERATE(false, true);
  policy_loop jobs(5, 1);
  jobs.wrapping = {"failed", "named", 5};
  jobs.retry_backoff = stops ? 10s : 10ms;
  jobs.stop_at_problem = stops;
  jobs.cluster.control(api_key::produce, [&](fake_request& request) {
    jobs.stop();
    return request.pass();
  });
  REQUIRE_FALSE(jobs.run([&](const acquired_record& job) {
    jobs.set_limit(2);
    poison(job);
  }));
  REQUIRE(jobs.attempts == std::vector{2});
  REQUIRE(jobs.letters().size() == 1);
  REQUIRE(header_of(jobs.letters()[0], "own") == "header");
  REQUIRE(header_of(jobs.letters()[0], "__dlq.errors.group") == "named");
  REQUIRE_FALSE(jobs.writer.close());
  REQUIRE_FALSE(jobs.close());
  REQUIRE(jobs.letters().size() == 1);
}

TEST_CASE("a loop of with_dead_letters that cannot read the limit leaves its check to close") {
  policy_loop jobs(5, 1);
  jobs.wrapping = {"failed", "g", 5};
  jobs.retry_backoff = 10s;
  jobs.stop_at_problem = true;
  std::atomic<bool> is_broken = false;
  jobs.cluster.control(api_key::describe_configs, [&](fake_request& request) {
    return is_broken ? request.fail(broker_errc::request_timed_out) : request.pass();
  });
  REQUIRE_FALSE(jobs.run([&](const acquired_record& job) {
    is_broken = true;
    jobs.set_limit(2);
    poison(job);
  }));
  REQUIRE(steady_clock::now() - jobs.times[0] < 10s);
  is_broken = false;
  const error closed = jobs.close();
  REQUIRE(jobs.letters().size() == (jobs.is_asynchronous ? 0 : 1));
  REQUIRE(static_cast<bool>(closed) == jobs.is_asynchronous);
  if (closed) REQUIRE(closed.message().find("offset 0 of t") != std::string::npos);
}

TEST_CASE("closing with with_dead_letters soon fails, and names the released record, if it cannot read the limit") {
  policy_loop jobs(5, 1);
  jobs.wrapping = {"failed", "g", 5};
  jobs.stop_at_problem = true;
  REQUIRE_FALSE(jobs.run([&](const acquired_record& job) {
    jobs.break_requests(api_key::describe_configs, 1h);
    poison(job);
  }));
  const error closed = jobs.close();
  REQUIRE(steady_clock::now() - jobs.times[0] < 15s);
  REQUIRE(closed == client_errc::timed_out);
  REQUIRE(closed.message().find("offset 0 of t") != std::string::npos);
}

/// Three jobs that are redelivered together.
struct redelivered_jobs : job_queue {
  redelivered_jobs() : job_queue(3) {
    for (const char* topic : {"first", "second"}) cluster.create_topic(topic);
    REQUIRE(member().poll(30s).size() == 3);
  }
  [[nodiscard]] std::vector<std::string> letters(const std::string& topic) const {
    std::vector<std::string> offsets;
    for (const fake_record& one : cluster.records(topic, 0)) offsets.push_back(header_of(one, "__dlq.errors.offset"));
    return offsets;
  }

  producer writer{{.bootstrap_servers = cluster.bootstrap_servers()}};
};

TEST_CASE("after a lowered limit, each record's letter goes to the topic of its own with_dead_letters") {
  redelivered_jobs jobs;
  share_consumer worker = jobs.member();
  const acquired_records found = worker.poll(30s);
  REQUIRE(found.size() == 3);
  jobs.set_limit(2);
  for (const acquired_record& job : found) {
    if (job.offset() < 2)
      REQUIRE_THROWS(with_dead_letters(jobs.writer, {job.offset() == 0 ? "first" : "second", "g", 5}, poison)(job));
    job.release();
  }
  REQUIRE(worker.close().message().find("offset 2 of t") != std::string::npos);
  REQUIRE(jobs.letters("first") == std::vector<std::string>{"0"});
  REQUIRE(jobs.letters("second") == std::vector<std::string>{"1"});
}

TEST_CASE("after a lowered limit, with_dead_letters writes no letter outside its handler if that could be lost") {
  redelivered_jobs jobs;
  producer careless({.bootstrap_servers = jobs.cluster.bootstrap_servers(), .acks = acks::none});
  share_consumer worker = jobs.member();
  const acquired_records found = worker.poll(30s);
  jobs.set_limit(2);
  for (const acquired_record& job : found) {
    REQUIRE_THROWS(with_dead_letters(careless, {"first", "g", 5}, poison)(job));
    job.release();
  }
  REQUIRE(worker.close().message().find("offsets 0 to 2 of t") != std::string::npos);
}

TEST_CASE("with_dead_letters also saves the records that its stop releases unseen right after a lowered limit") {
  redelivered_jobs jobs;
  share_consumer worker = jobs.member();
  const auto handle = [&](const acquired_record& job) {
    if (job.offset() == 0) return;  // after one quick job, the loop acquires the other two
    jobs.set_limit(2);
    worker.stop();
  };
  worker.run(with_dead_letters(jobs.writer, {"first", "g", 5}, handle));
  REQUIRE(jobs.letters("first") == std::vector<std::string>{"2"});
  REQUIRE_FALSE(worker.close());
}

TEST_CASE("a cancelled loop of with_dead_letters writes letters for its waiting records only on their last delivery") {
  const auto [is_last, is_denied] = GENERATE(std::pair(true, true), std::pair(true, false), std::pair(false, true));
  redelivered_jobs jobs;
  if (is_denied) {
    jobs.cluster.control(api_key::describe_configs,
                         [](fake_request& request) { return request.fail(broker_errc::group_authorization_failed); });
  }
  consumer_config config = jobs.config();
  if (is_last) config.share_delivery_count_limit = 2;
  boost::asio::io_context context;
  boost::asio::cancellation_signal cancel;
  {
    async::producer writer(context, {.bootstrap_servers = jobs.cluster.bootstrap_servers()});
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
    worker.async_run(1, async::with_dead_letters(writer, {"first", "g", 2}, handle), failure,
                     boost::asio::bind_cancellation_slot(cancel.slot(), [&](auto) { has_ended = true; }));
    while (!has_ended) context.run_one();
    REQUIRE(failure == client_errc::cancelled);
    REQUIRE(jobs.letters("first").size() == (is_last ? 1 : 0));
  }
  context.restart();
  context.run();
  REQUIRE(jobs.letters("first").size() == (is_last ? 1 : 0));
}

TEST_CASE("after a lowered limit, the failure policy writes the letters for which with_dead_letters has no producer") {
  redelivered_jobs jobs;
  consumer_config config = jobs.config();
  config.on_failure.dead_letters = dead_letters_to(jobs.writer, "first");
  share_consumer worker(config);
  worker.subscribe({"t"});
  const acquired_records found = worker.poll(30s);
  producer brief({.bootstrap_servers = jobs.cluster.bootstrap_servers()});
  for (const acquired_record& job : found) REQUIRE_THROWS(with_dead_letters(brief, {"second", "g", 5}, poison)(job));
  REQUIRE_FALSE(brief.close());
  jobs.set_limit(2);
  for (const acquired_record& job : found) job.release();
  REQUIRE_FALSE(worker.close());
  REQUIRE(jobs.letters("first").size() == 3);
}

TEST_CASE("a letter of with_dead_letters that has failed on a record's last delivery is later written once") {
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
  share_consumer worker = jobs.member([&](const decided_range&) { second.request_stop(); });
  const auto handler = with_dead_letters(writer, {"failed", "g", 2}, poison);
  worker.run(handler, first.get_token(), [&](const error&) {
    // The loop repeats the write once after its stop, and once more when it ends.
    if (!first.request_stop() && restarts) is_broken = false;
  });
  REQUIRE(jobs.cluster.records("failed", 0).size() == (restarts ? 1 : 0));
  is_broken = false;
  if (restarts) worker.run(handler, second.get_token());
  REQUIRE_FALSE(worker.close());
  REQUIRE(jobs.cluster.records("failed", 0).size() == 1);
}

}  // namespace
}  // namespace kafka::test
