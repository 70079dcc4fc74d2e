// SPDX-License-Identifier: Apache-2.0
// failure_policy::letter_allowance in each loop of a group.
#include <atomic>
#include <string_view>
#include <thread>

#include "fake/failing_loop.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

/// A backlog of records that all fail until the loop is mended, with two attempts for each.
struct loop_in_outage : failing_loop {
  loop_in_outage() {
    with_each_loop();
    append(numbered(40, "!"));
    write_letters(2);
    config.on_failure.backoff = 10ms;
    config.log = [this](log_level level, std::string_view text) {
      if (level == log_level::error && text.find("letter_allowance") != std::string_view::npos) ++log_lines;
    };
  }
  ~loop_in_outage() { finish(); }
  void await_stalls(std::size_t count) {
    REQUIRE(until([&] { return metrics().stalls.size() == count; }));
  }
  [[nodiscard]] std::size_t letter_count() const { return values_in("dead").size(); }

  std::atomic<int> log_lines = 0;
};

TEST_CASE_METHOD(loop_in_outage, "an outage costs each loop ten letters and one more in each backoff_max") {
  CAPTURE(+how);
  config.on_failure.backoff_max = 4s;
  // A processor would hold the letters of other keys behind the first waiting record, where they cannot be counted.
  if (how == concurrent_processor) config.processing_order = processing_order::partition;
  start();
  pass(3s);
  CHECK(letter_count() == 10);
  pass(12s);
  // A record notices a new letter only at its next retry.
  const std::size_t letters = letter_count();
  CHECK(letters >= 12);
  CHECK(letters <= 13);
  is_mended = true;
  await_stored(40);
  CHECK(letter_count() == letters);
  CHECK(handled().size() == 40 - letters);
}

TEST_CASE_METHOD(loop_in_outage, "each loop logs that it holds back, and reports a stall until it goes on") {
  CAPTURE(+how);
  start();
  await_stalls(1);
  pass(5s);
  const auto [partition, duration, last_error] = metrics().stalls.at(0);
  CHECK(partition == topic_partition{"t", 0});
  CHECK(duration >= 4s);
  CHECK_THAT(last_error.message(), Catch::Matchers::Contains("out of paper"));
  CHECK(log_lines == 1);
  is_mended = true;
  await_stored(40);
  CHECK(metrics().stalls.empty());
}

TEST_CASE_METHOD(loop_in_outage, "records that are known to be bad, or a lifted limit, hold back no loop") {
  enum class remedy : std::uint8_t { malformed, classify, no_limit };
  const remedy chosen = GENERATE(remedy::malformed, remedy::classify, remedy::no_limit);
  CAPTURE(+how, static_cast<int>(chosen));
  if (chosen == remedy::malformed)
    handler = [](const record_view&, const std::stop_token&) { throw error(client_errc::malformed_record); };
  if (chosen == remedy::classify)
    config.on_failure.classify = [](const handler_failure&) { return failure_action::dead_letter; };
  if (chosen == remedy::no_limit) config.on_failure.letter_allowance = -1;
  start();
  await_stored(40);
  CHECK(letter_count() == 40);
  CHECK(log_lines == 0);
}

TEST_CASE_METHOD(loop_in_outage, "each record that a loop processes allows one more letter") {
  CAPTURE(+how);
  // Otherwise any record may get a letter, which is then held behind the first one that waits.
  if (how == concurrent_processor) config.processing_order = processing_order::partition;
  config.on_failure.backoff_max = 1h;
  start();
  await_stalls(1);
  append({"x1", "x2", "x3"}, 1);
  await_stored(3, 1);
  pass(10s);
  CHECK(letter_count() == 13);
}

TEST_CASE_METHOD(failing_loop, "bad records that are scattered over a backlog hold back no loop") {
  with_each_loop();
  CAPTURE(+how);
  values backlog = numbered(300);
  for (std::size_t index = 5; index < backlog.size(); index += 10) backlog[index] += '!';
  append(backlog);
  write_letters(3);
  config.on_failure.backoff_max = 1h;
  config.processing_order = processing_order::none;
  start();
  await_stored(300);
  CHECK(values_in("dead").size() == 30);
}

TEST_CASE_METHOD(failing_loop, "the records that have failed just before an outage wait like the others") {
  how = concurrent_async_run;
  values backlog = numbered(400, "!");
  for (std::size_t index = 0; index < 300; index += 2) backlog[index].pop_back();
  append(backlog);
  write_letters(3);
  config.on_failure.backoff_max = 1h;
  config.processing_order = processing_order::none;
  start();
  pass(5s);
  CHECK(values_in("dead").size() <= 10);
  is_mended = true;
  await_stored(400);
}

TEST_CASE_METHOD(loop_in_outage, "a loop that holds back commits, rebalances and stops on time") {
  CAPTURE(+how);
  config.processing_order = processing_order::partition;
  config.on_failure.backoff_max = 1h;
  append(numbered(40, "!"), 1);
  start();
  await_stalls(2);
  CHECK(until([&] { return stored(0) + stored(1) == 10; }, 2s));

  consumer other = member();
  CHECK(until([&] { return !other.poll(10ms).empty(); }, 5s));
  await_stalls(1);

  const auto stopped = std::chrono::steady_clock::now();
  finish();
  CHECK(std::chrono::steady_clock::now() - stopped < 2s);
  CHECK(result == error());
  CHECK(letter_count() == 10);
  CHECK(metrics().stalls.empty());
}

TEST_CASE_METHOD(failing_loop, "without on_error, an outage logs each letter, but only one retry a second") {
  append(numbered(500, "!"));
  write_letters(2);
  config.processing_order = processing_order::none;
  std::atomic<int> retry_lines = 0;
  std::atomic<int> counting_lines = 0;
  std::atomic<std::size_t> letter_lines = 0;
  config.log = [&](log_level, std::string_view text) {
    if (text.find("is retried in") != std::string_view::npos) ++retry_lines;
    if (text.find("other retries were not logged") != std::string_view::npos) ++counting_lines;
    if (text.find("goes to dead") != std::string_view::npos) ++letter_lines;
  };
  consumer reader = member(config);
  const std::jthread loop([&](const std::stop_token& stop) {
    reader.run_parallel(4, [&](const record_view& record) { handler(record, {}); }, stop);
  });
  pass(8s);
  CHECK(reader.metrics().failures.retries > 1000);
  CHECK(retry_lines >= 12);
  CHECK(retry_lines <= 18);
  CHECK(counting_lines > 1);
  CHECK(letter_lines == 10);
}

TEST_CASE_METHOD(failing_loop, "a loop that is started again gets no new allowance") {
  append(numbered(40, "!"));
  write_letters(1);
  consumer reader = member(config);
  for (int starts = 0; starts < 3; ++starts) {
    std::stop_source stop;
    const auto stop_if_held = [&](const error&) {
      if (!reader.metrics().stalls.empty()) stop.request_stop();
    };
    reader.run([&](const record_view& record) { handler(record, {}); }, stop.get_token(), stop_if_held);
    CHECK(values_in("dead").size() == 10);
  }
}

}  // namespace
}  // namespace kafka
