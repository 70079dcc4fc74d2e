// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <vector>

#include <kafka/async.hpp>

#include "fake/job_queue.hpp"

namespace kafka::test {

using namespace std::chrono_literals;
using boost::asio::awaitable;
using job_state = fake_share_state::record;
using job_status = fake_share_state::status;
using std::chrono::steady_clock;

/// One job, and a blocking or asynchronous member that is open until close().
struct policy_loop : job_queue {
  explicit policy_loop(int limit = 5, int used_deliveries = 0, int nodes = 1) : job_queue(1, nodes) {
    cluster.create_topic("failed");
    set_limit(limit);
    share_consumer earlier = member();
    for (int used = 0; used < used_deliveries; ++used) REQUIRE(earlier.poll(30s).size() == 1);
    policy.backoff = 10ms;
  }
  ~policy_loop() {
    // Its last acknowledgements call stop(), which needs the member.
    if (blocking) (void)blocking->close();
  }
  void write_letters(letter_headers headers = letter_headers::kafka) {
    policy.dead_letters = dead_letters_to(writer, "failed", headers);
  }
  void hide_limit() {
    cluster.control(api_key::describe_configs,
                    [](fake_request& request) { return request.fail(broker_errc::group_authorization_failed); });
  }

  /// Runs until stop(), or until the job is accepted or rejected. Returns the error that has ended the loop. With
  /// `awaits_token`, the handler then waits for its token, for at most `work`.
  error run(const std::function<void(const acquired_record&)>& handler, bool awaits_token = false) {
    start();
    const auto note = [&](const acquired_record& job) {
      attempts.push_back(job.attempt());
      times.push_back(steady_clock::now());
      handler(job);
    };
    std::function<void(const error&)> on_error;
    if (has_error_handler) {
      on_error = [this](const error& problem) {
        problems.push_back(problem);
        if (stop_at_problem) stop();
      };
    }
    error failure;
    if (blocking) {
      const auto wait = [&](const acquired_record& job, const std::stop_token& token) {
        note(job);
        std::mutex mutex;
        std::unique_lock lock(mutex);
        std::condition_variable_any().wait_for(lock, token, work, [] { return false; });
      };
      const share_consumer::any_handler chosen = awaits_token ? share_consumer::any_handler(wait) : note;
      blocking->run(chosen, failure, {}, on_error);
      return failure;
    }
    const auto plain = [&](const acquired_record& job) -> awaitable<void> { co_return note(job); };
    const auto wait = [&](const acquired_record& job, const std::stop_token& token) -> awaitable<void> {
      note(job);
      for (const auto end = steady_clock::now() + work; !token.stop_requested() && steady_clock::now() < end;) {
        boost::asio::steady_timer timer(context, 10ms);
        co_await timer.async_wait(boost::asio::use_awaitable);
      }
    };
    bool has_ended = false;
    const async::share_consumer::any_handler chosen = awaits_token ? async::share_consumer::any_handler(wait) : plain;
    asynchronous->async_run({.on_error = on_error}, chosen, failure,
                            [&](boost::system::error_code) { has_ended = true; });
    while (!has_ended) context.run_one();
    return failure;
  }
  void break_requests(api_key key, std::chrono::seconds duration) {
    cluster.control(key, [until = steady_clock::now() + duration](fake_request& request) {
      return steady_clock::now() < until ? request.fail(broker_errc::request_timed_out) : request.pass();
    });
  }
  void stop() { blocking ? blocking->stop() : asynchronous->stop(); }
  error close() {
    if (blocking) return blocking->close();
    error failure;
    bool has_ended = false;
    asynchronous->async_close(failure, [&](boost::system::error_code) { has_ended = true; });
    while (!has_ended) context.run_one();
    return failure;
  }
  [[nodiscard]] share_metrics metrics() const { return blocking ? blocking->metrics() : asynchronous->metrics(); }
  [[nodiscard]] failure_counts counts() const { return metrics().failures; }
  [[nodiscard]] std::vector<fake_record> letters() const { return cluster.records("failed", 0); }

  void start() {
    if (blocking || asynchronous) return;
    consumer_config settings = config();
    settings.on_failure = policy;
    if (log) settings.log = log;
    settings.stop_timeout = stop_timeout;
    settings.share_delivery_count_limit = configured_limit;
    const auto on_decided = [this](const decided_range& result) {
      if (stops_at_decision && result.decision != decision::release) stop();
    };
    if (is_asynchronous) {
      asynchronous.emplace(context, settings, on_decided).subscribe({"t"});
    } else {
      blocking.emplace(settings, on_decided).subscribe({"t"});
    }
  }

  const bool is_asynchronous = GENERATE(false, true);
  failure_policy policy;
  std::optional<std::chrono::milliseconds> stop_timeout;
  std::chrono::milliseconds work = 1h;
  int configured_limit = 0;
  bool has_error_handler = true;
  bool stop_at_problem = false;
  bool stops_at_decision = true;
  log_handler log;
  std::vector<int> attempts;
  std::vector<steady_clock::time_point> times;
  std::vector<error> problems;
  boost::asio::io_context context;
  producer writer{{.bootstrap_servers = cluster.bootstrap_servers(), .log = [](log_level, std::string_view) {}}};
  std::optional<share_consumer> blocking;
  std::optional<async::share_consumer> asynchronous;
};

inline void poison(const acquired_record&) {
  throw std::runtime_error("poison");
}

inline std::string header_of(const fake_record& letter, std::string_view name) {
  for (const auto& [key, value] : letter.headers) {
    if (key == name) return value.value_or("");
  }
  return "none";
}

}  // namespace kafka::test
