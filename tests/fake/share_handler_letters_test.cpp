// SPDX-License-Identifier: Apache-2.0
// The letters that with_dead_letters writes for records that are not in its handler.
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/post.hpp>

#include "fake/share_policy_loop.hpp"

namespace kafka::test {
namespace {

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
