// SPDX-License-Identifier: Apache-2.0
// async::consumer::async_run_batches.
#include <algorithm>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <functional>
#include <kafka/async.hpp>
#include <kafka/producer.hpp>
#include <memory>
#include <optional>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "fake/group_cluster.hpp"

namespace kafka {
namespace async_batches_test {
namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using texts = std::vector<std::string>;

/// A member of group g. Each record has one letter, and a batch is noted as a word.
struct batch_scene : group_cluster {
  batch_scene() : group_cluster(1) {
    config.log = [](log_level, std::string_view) {};
  }

  void append(const std::string& letters) {
    std::vector<fake_record> batch;
    for (const char one : letters) batch.push_back({.value = std::string(1, one)});
    cluster.append("t", 0, batch);
  }
  const std::string& note(const records& batch) {
    std::string& word = calls.emplace_back();
    for (const record_view& record : batch) word += record.value().view();
    return word;
  }
  asio::awaitable<void> wait(std::chrono::milliseconds time) {
    asio::steady_timer timer(context, time);
    co_await timer.async_wait(asio::use_awaitable);
  }
  void start(async::consumer::batch_handler handler, async::consumer::run_options options = {}) {
    reader.emplace(context, config).subscribe({"t"});
    const auto on_end = [this](boost::system::error_code) { has_ended = true; };
    reader->async_run_batches(std::move(options), std::move(handler), result,
                              asio::bind_cancellation_slot(signal.slot(), on_end));
  }
  void run_until(const std::function<bool()>& is_done) {
    while (!is_done()) context.run_one();
  }
  /// Waits for the end of the loop, and closes the consumer.
  void finish() {
    run_until([this] { return has_ended; });
    reader->async_close([](boost::system::error_code) {});
    context.run();
  }

  consumer_config config = settings();
  asio::io_context context;
  asio::cancellation_signal signal;
  std::optional<async::consumer> reader;
  texts calls;
  error result;
  bool has_ended = false;
};

TEST_CASE_METHOD(batch_scene, "async_run_batches commits a batch only after its coroutine has ended") {
  config.poll_records_max = 3;
  append("abcde");
  std::vector<std::int64_t> offsets;
  auto captured = std::make_shared<int>();
  const std::weak_ptr<int> watch = captured;
  start([&, captured = std::move(captured)](const records& batch) -> asio::awaitable<void> {
    co_await wait(1s);
    offsets.push_back(std::max<std::int64_t>(stored(), 0));
    if (note(batch) == "de") reader->stop();
  });
  run_until([&] { return has_ended; });
  CHECK(watch.expired());
  finish();
  CHECK_FALSE(result);
  CHECK(calls == texts{"abc", "de"});
  CHECK(offsets == std::vector<std::int64_t>{0, 3});
  CHECK(stored() == 5);
}

TEST_CASE_METHOD(batch_scene, "async_run_batches collects poll_records_min records") {
  config.poll_records_min = 4;
  config.poll_wait_max = 20s;
  append("ab");
  start([&](const records& batch) -> asio::awaitable<void> {
    note(batch);
    reader->stop();
    co_return;
  });
  context.run_for(3s);
  append("cd");
  finish();
  CHECK(calls == texts{"abcd"});
}

TEST_CASE_METHOD(batch_scene, "async_run_batches ends with the exception of a batch, which is not committed") {
  append("abc");
  start([&](const records& batch) -> asio::awaitable<void> {
    note(batch);
    co_await wait(1s);
    throw std::runtime_error("the database is down");
  });
  finish();
  CHECK(result == client_errc::handler_failed);
  CHECK(calls == texts{"abc"});
  CHECK(stored() <= 0);
}

TEST_CASE_METHOD(batch_scene, "async_run_batches halves a failed batch down to the record that becomes a letter") {
  cluster.create_topic("dead");
  producer writer({.bootstrap_servers = cluster.bootstrap_servers()});
  config.on_failure = {.attempts = 2, .dead_letters = dead_letters_to(writer, "dead")};
  append("abcXefgh");
  std::string written;
  start([&](const records& batch) -> asio::awaitable<void> {
    co_await wait(150ms);
    if (note(batch).find('X') != std::string::npos) throw std::runtime_error("a bad row");
    written += calls.back();
    if (written.ends_with('h')) reader->stop();
  });
  finish();
  CHECK_FALSE(result);
  CHECK(calls == texts{"abcXefgh", "abcX", "ab", "cX", "c", "X", "X", "e", "fgh"});
  CHECK(written == "abcefgh");
  CHECK(cluster.records("dead", 0).size() == 1);
  CHECK(stored() == 8);
}

TEST_CASE_METHOD(batch_scene, "async_run_batches repeats a batch whose stop token was triggered") {
  append("abc");
  start([&](const records& batch, const std::stop_token& stop) -> asio::awaitable<void> {
    note(batch);
    while (!stop.stop_requested()) co_await wait(10ms);
  });
  run_until([&] { return !calls.empty(); });
  reader->stop();
  finish();
  CHECK_FALSE(result);
  CHECK(stored() <= 0);
}

TEST_CASE_METHOD(batch_scene, "only a terminal cancellation or stop_timeout interrupts a batch") {
  enum ending : std::uint8_t { total, terminal, timeout };
  const ending by = GENERATE(total, terminal, timeout);
  if (by == timeout) config.stop_timeout = 1s;
  append("abc");
  start([&](const records& batch) -> asio::awaitable<void> {
    note(batch);
    co_await wait(20s);
  });
  run_until([&] { return !calls.empty(); });
  if (by == total) signal.emit(asio::cancellation_type::total);
  if (by == terminal) signal.emit(asio::cancellation_type::terminal);
  if (by == timeout) reader->stop();
  finish();
  CHECK((result == client_errc::cancelled) == (by != timeout));
  CHECK((stored() == 3) == (by == total));
}

TEST_CASE_METHOD(batch_scene, "a batch that is left because of a cancellation is committed only before that record") {
  append("abc");
  start([&](const records& batch) -> asio::awaitable<void> {
    for (const record_view& record : batch) {
      if (record.offset() < 1) continue;
      signal.emit(asio::cancellation_type::total);
      break;
    }
    co_return;
  });
  finish();
  CHECK(stored() == 1);
}

TEST_CASE_METHOD(batch_scene, "async_run_batches refuses a concurrency and an empty handler") {
  if (GENERATE(true, false)) {
    start([](const records&) -> asio::awaitable<void> { co_return; }, {.concurrency = 2});
  } else {
    start({});
  }
  finish();
  CHECK(result == client_errc::invalid_argument);
}

}  // namespace
}  // namespace async_batches_test
}  // namespace kafka
