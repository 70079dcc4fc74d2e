// SPDX-License-Identifier: Apache-2.0
// What metrics and telemetry show while a loop's handler hangs, and afterwards.
#include <condition_variable>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <mutex>
#include <thread>

#include "support/catch.hpp"
#include "support/hold_point.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

constexpr std::int64_t backlog = 1500;
const topic_partition jobs{"jobs", 0};

/// Whether the condition comes true within 30 seconds.
bool comes_true(const std::function<bool()>& condition) {
  std::mutex mutex;
  std::condition_variable pause;
  std::unique_lock lock(mutex);
  const auto end = std::chrono::steady_clock::now() + 30s;
  while (!condition()) {
    if (std::chrono::steady_clock::now() >= end) return false;
    pause.wait_for(lock, 10ms);
  }
  return true;
}

/// Records without keys, so that one hung handler holds up all of them, however many threads there are.
struct overloaded {
  overloaded() {
    cluster.subscribe_to_telemetry({.interval = 200ms});
    cluster.create_topic(jobs.topic);
    cluster.append(jobs.topic, 0, std::vector(backlog, fake_record{.value = "job"}));
    hang.arm();
  }
  [[nodiscard]] consumer_config config(std::string group) const {
    return {.bootstrap_servers = cluster.bootstrap_servers(),
            .group_id = std::move(group),
            .offset_reset = offset_reset::earliest};
  }
  /// The ratio of a push whose whole interval lies after this call.
  [[nodiscard]] double next_idle_ratio() const {
    const auto ratios = [this] {
      std::vector<double> out;
      for (const fake_telemetry_push& push : cluster.telemetry_pushes()) {
        for (const fake_metric& one : push.metrics) {
          if (one.name.ends_with("poll.idle.ratio.avg")) out.push_back(one.value);
        }
      }
      return out;
    };
    const std::size_t before = ratios().size();
    return comes_true([&] { return ratios().size() >= before + 3; }) ? ratios().back() : -1;
  }
  void check(const std::function<consumer_metrics()>& metrics) {
    CHECK(hang.wait_until_held());
    CHECK(comes_true([&] { return !metrics().slow_handlers.empty(); }));
    consumer_metrics hung = metrics();
    CHECK(hung.lag[jobs] == backlog);
    CHECK(hung.slow_handlers.size() == 1);
    CHECK(hung.stalls.empty());
    for (const stall& one : hung.slow_handlers) {
      CHECK(one.partition == jobs);
      CHECK(one.lasts >= 1s);
      CHECK(one.last_error == client_errc::timed_out);
    }
    const double busy = next_idle_ratio();
    CHECK((busy >= 0 && busy < 0.5));

    hang.release();
    CHECK(comes_true([&] { return metrics().lag[jobs] == 0 && metrics().slow_handlers.empty(); }));
    CHECK(next_idle_ratio() > 0.5);
  }

  fake_cluster cluster{{.broker_configs = {{"group.initial.rebalance.delay.ms", "10"}}}};
  test::hold_point hang;
};

TEST_CASE_METHOD(overloaded,
                 "a loop whose handler hangs shows lag, a slow handler and no idle time until it has caught up") {
  const std::string loop = GENERATE("run", "run without a group", "run_batches", "run_parallel");
  CAPTURE(loop);
  const bool has_group = loop != "run without a group";
  consumer reader(config(has_group ? "g" : ""));
  if (has_group) {
    reader.subscribe({jobs.topic});
  } else {
    reader.assign({{jobs.topic, 0, position::oldest()}});
  }
  const std::jthread running([&](const std::stop_token& stop) {
    const auto handler = [this](const auto&) { hang.pass(); };
    if (loop == "run_parallel") return reader.run_parallel(8, handler, stop);
    loop == "run_batches" ? reader.run_batches(handler, stop) : reader.run(handler, stop);
  });
  check([&] { return reader.metrics(); });
}

TEST_CASE_METHOD(overloaded, "a handler of run is no longer slow when it returns, also after quick records") {
  const bool has_group = GENERATE(false, true);
  consumer reader(config(has_group ? "g" : ""));
  if (has_group) {
    reader.subscribe({jobs.topic});
  } else {
    reader.assign({{jobs.topic, 0, position::oldest()}});
  }
  constexpr std::int64_t slow_offset = 8;
  std::chrono::steady_clock::time_point returned_at;
  reader.run([&](const record_view& record) {
    if (record.offset() < slow_offset) return;
    if (record.offset() == slow_offset) {
      CHECK(comes_true([&] { return !reader.metrics().slow_handlers.empty(); }));
      returned_at = std::chrono::steady_clock::now();
      return;
    }
    consumer_metrics next = reader.metrics();
    CHECK(next.lag[jobs] == backlog - record.offset());
    // On a busy machine, this call of the handler may be slow too.
    for (const stall& one : reader.metrics().slow_handlers)
      CHECK(one.lasts <= std::chrono::steady_clock::now() - returned_at);
    reader.stop();
  });
}

TEST_CASE_METHOD(overloaded, "a handler that exceeds max_poll_interval is a stall") {
  consumer_config settings = config("");
  settings.max_poll_interval = 1500ms;
  consumer reader(settings);
  reader.assign({{jobs.topic, 0, position::oldest()}});
  const bool is_parallel = GENERATE(false, true);
  const std::jthread running([&](const std::stop_token& stop) {
    const auto handler = [this](const auto&) { hang.pass(); };
    is_parallel ? reader.run_parallel(2, handler, stop) : reader.run(handler, stop);
  });
  CHECK(hang.wait_until_held());
  CHECK(comes_true([&] { return !reader.metrics().stalls.empty(); }));
  for (const stall& one : reader.metrics().stalls) CHECK(one.lasts >= settings.max_poll_interval);
  hang.release();
}

TEST_CASE_METHOD(overloaded, "run_parallel counts its free threads as idle while no record waits") {
  consumer reader(config(""));
  reader.assign({{jobs.topic, 0, position::at(backlog - 1)}});
  const std::jthread running(
      [&](const std::stop_token& stop) { reader.run_parallel(4, [this](const auto&) { hang.pass(); }, stop); });
  CHECK(hang.wait_until_held());
  const double ratio = next_idle_ratio();
  CHECK((ratio > 0.5 && ratio < 0.95));
  CHECK(reader.metrics().lag[jobs] == 1);
  hang.release();
}

}  // namespace
}  // namespace kafka
