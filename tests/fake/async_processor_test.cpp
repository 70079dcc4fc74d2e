// SPDX-License-Identifier: Apache-2.0
// kafka::async::transactional_processor: handlers finish in any order, and each input has one output or one letter.
#include <algorithm>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <deque>
#include <kafka/async.hpp>
#include <map>
#include <optional>
#include <stdexcept>
#include <string>
#include <vector>

#include "fake/group_cluster.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

/// Processors on the test's thread. They copy each record of "t" to the same partition of "out". A value is its offset.
struct async_copiers : group_cluster {
  using step = boost::asio::awaitable<void>;
  using numbers = std::vector<std::int64_t>;
  struct copier {
    std::optional<async::transactional_processor> processor;
    boost::asio::cancellation_signal cancel;
    error result;
    bool has_ended = false;
  };

  async_copiers() : group_cluster(2, {.auto_create_topics = false}) {
    cluster.create_topic("out", 2);
    cluster.create_topic("dead");
    config.consumer.log = config.producer.log = [](log_level, std::string_view) {};
  }

  void append(std::int32_t partition, std::int64_t count) {
    std::vector<fake_record> batch;
    for (std::int64_t offset = cluster.end_offset("t", partition); std::ssize(batch) < count; ++offset)
      batch.push_back(
          {.key = std::to_string(partition) + "/" + std::to_string(offset), .value = std::to_string(offset)});
    cluster.append("t", partition, batch);
  }
  static step pass(std::chrono::milliseconds time) {
    boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor, time);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
  step await_release() {
    while (!is_released) co_await pass(10ms);
  }
  step copy(const record_view& record, transactional_output& output) {
    ++calls;
    most_running = std::max(most_running, ++running);
    co_await pass(std::chrono::milliseconds(1 + record.offset() * 7 % 20));
    --running;
    output.send({.topic = "out", .value = record.value(), .partition = record.partition()});
    if (then) co_await then(record, output);
  }

  copier& start(const std::string& id = "first") {
    copier& made = copiers.emplace_back();
    config.producer.transactional_id = id;
    made.processor.emplace(context, config);
    run(made);
    return made;
  }
  void run(copier& one) {
    one.has_ended = false;
    const auto handler = [this](const record_view& record, transactional_output& output) {
      return copy(record, output);
    };
    const auto on_end = [&one](boost::system::error_code) { one.has_ended = true; };
    one.processor->async_run({on_error, concurrency}, handler, one.result,
                             boost::asio::bind_cancellation_slot(one.cancel.slot(), on_end));
  }
  bool run_until(const std::function<bool()>& done, std::chrono::milliseconds patience = 60s) {
    const auto deadline = std::chrono::steady_clock::now() + patience;
    while (!done() && std::chrono::steady_clock::now() < deadline) {
      context.restart();
      context.run_for(5ms);
    }
    return done();
  }
  void await_end(const copier& one) {
    REQUIRE(run_until([&] { return one.has_ended; }));
  }
  void close(copier& one) {
    std::optional<boost::system::error_code> closed;
    one.processor->async_close([&](boost::system::error_code code) { closed = code; });
    REQUIRE(run_until([&] { return closed && one.has_ended; }));
    CHECK_FALSE(*closed);
  }
  void finish(copier& one) {
    one.processor->stop();
    await_end(one);
    CHECK(one.result == error());
    close(one);
  }

  [[nodiscard]] bool is_stored(std::int32_t partition) const {
    return std::max<std::int64_t>(stored(partition), 0) == cluster.end_offset("t", partition);
  }
  void await_all_stored() {
    REQUIRE(run_until([this] { return is_stored(0) && is_stored(1); }));
  }
  [[nodiscard]] numbers committed_in(const std::string& topic, std::int32_t partition = 0) const {
    consumer reader({.bootstrap_servers = cluster.bootstrap_servers()});
    reader.assign({{topic, partition, position::oldest()}});
    numbers out;
    while (!reader.is_at_end({topic, partition})) {
      for (const records some = reader.poll(10ms); const record_view& one : some)
        out.push_back(std::stoll(one.value().str()));
    }
    return out;
  }
  /// The output is that of the records before the committed offsets, except for these of partition 0.
  void check_output(const numbers& letters = {}) const {
    for (const std::int32_t partition : {0, 1}) {
      numbers expected;
      for (std::int64_t offset = 0; offset < stored(partition); ++offset) {
        if (partition != 0 || std::ranges::count(letters, offset) == 0) expected.push_back(offset);
      }
      CHECK(committed_in("out", partition) == expected);
    }
    CHECK(committed_in("dead") == letters);
  }
  static bool is_at(const record_view& record, std::int64_t offset) {
    return record.partition() == 0 && record.offset() == offset;
  }
  void block_at(std::int64_t offset) {
    then = [this, offset](const record_view& record, transactional_output&) -> step {
      if (is_at(record, offset)) co_await await_release();
    };
  }
  void write_letters() {
    config.consumer.on_failure = {.attempts = 2, .backoff = 1ms, .dead_letters = dead_letters_to("dead")};
  }

  transactional_processor_config config{.consumer = settings(),
                                        .producer = {.bootstrap_servers = cluster.bootstrap_servers(), .max_block = 2s},
                                        .topics = {"t"}};
  std::size_t concurrency = 50;
  /// The rest of the handler.
  async::transactional_processor::record_handler then;
  std::vector<error> reports;
  std::function<void(const error&)> on_error = [this](const error& failure) { reports.push_back(failure); };
  bool is_released = false;
  std::size_t calls = 0;
  std::size_t running = 0;
  std::size_t most_running = 0;
  boost::asio::io_context context;
  std::deque<copier> copiers;
};

TEST_CASE_METHOD(async_copiers, "concurrent handlers have their output committed once, in input order") {
  concurrency = GENERATE(1U, 50U);
  config.batch_records_max = 64;
  append(0, 300);
  append(1, 300);
  copier& one = start();
  await_all_stored();
  finish(one);
  check_output();
  CHECK(calls == 600);
  CHECK(most_running == concurrency);
  CHECK(reports.empty());
  const transactional_processor_counts counts = one.processor->counts();
  CHECK(counts.records == 600);
  CHECK(counts.committed >= 600 / 64);
  CHECK(counts.aborted == 0);
}

TEST_CASE_METHOD(async_copiers, "a processor's handlers go on while a transaction commits") {
  append(0, 1000);
  config.batch_records_max = 100;
  cluster.control(api_key::end_txn, [](fake_request& request) { return request.delay(2s); }, 1);
  copier& one = start();
  REQUIRE(run_until([&] { return one.processor->counts().committed > 0; }));
  CHECK(calls > 400);
  await_all_stored();
  finish(one);
  check_output();
}

TEST_CASE_METHOD(async_copiers, "with default settings, transactions keep up with a thousand handlers of 20 ms") {
  for (const api_key key : {api_key::produce, api_key::txn_offset_commit, api_key::end_txn})
    cluster.set_latency(key, 2ms, 2ms);
  for (int batch = 0; batch < 20; ++batch) append(batch % 2, 1000);
  config.producer.transactional_id = "first";
  async::transactional_processor processor(context, config);
  std::optional<std::chrono::steady_clock::time_point> begun;
  const auto handler = [&](const record_view& record, transactional_output& output) -> step {
    if (!begun) begun = std::chrono::steady_clock::now();
    co_await pass(20ms);
    output.send({.topic = "out", .value = record.value(), .partition = record.partition()});
  };
  bool has_ended = false;
  processor.async_run(1000, handler, [&](boost::system::error_code) { has_ended = true; });
  await_all_stored();
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begun.value();
  CHECK(20'000 / took.count() > 35'000);
  processor.stop();
  REQUIRE(run_until([&] { return has_ended; }));
}

TEST_CASE_METHOD(async_copiers, "a slow handler holds back only its partition, and a bounded amount of output") {
  config.producer.buffer_memory = 200'000;
  append(0, 5000);
  append(1, 5000);
  block_at(10);
  copier& one = start();
  REQUIRE(run_until([&] { return is_stored(1); }));
  run_until([] { return false; }, 3s);
  CHECK(stored(0) == 10);
  CHECK(calls < 5000 + 1500);
  const consumer_metrics metrics = one.processor->metrics();
  CHECK(metrics.lag.at({"t", 0}) == 4990);
  CHECK(metrics.slow_handlers.size() == 1);
  is_released = true;
  await_all_stored();
  finish(one);
  check_output();
  CHECK(calls == 10'000);
}

TEST_CASE_METHOD(async_copiers, "records that are already read do not start while large output is held") {
  config.producer.buffer_memory = 200'000;
  concurrency = 10;
  cluster.create_topic("bulk");
  const bool is_broker_slow = GENERATE(true, false);
  const std::string value = "7" + std::string(10'000, ' ');
  then = [&](const record_view& record, transactional_output& output) -> step {
    output.send({.topic = "bulk", .value = value});
    if (!is_broker_slow && record.offset() == 0) co_await await_release();
  };
  if (is_broker_slow) cluster.set_latency(api_key::produce, 10s, 10s);
  // Records with two keys wait in the schedule, so that the loop reads far ahead.
  std::vector<fake_record> batch;
  batch.reserve(500);
  for (int offset = 0; offset < 500; ++offset)
    batch.push_back({.key = offset == 0 ? "slow" : "quick", .value = std::to_string(offset)});
  cluster.append("t", 0, batch);
  copier& one = start();
  REQUIRE(run_until([this] { return calls >= 5; }));
  run_until([] { return false; }, 8s);
  CHECK(calls < 50);

  is_released = true;
  cluster.set_latency(api_key::produce, 0ms, 0ms);
  await_all_stored();
  finish(one);
  CHECK(committed_in("bulk").size() == 500);
}

TEST_CASE_METHOD(async_copiers, "partitions whose keys wait for each other finish, however little may be held") {
  config.producer.buffer_memory = 20'000;
  for (const std::int32_t partition : {0, 1}) {
    for (int offset = 0; offset < 400; ++offset)
      cluster.append("t", partition,
                     {{.key = std::to_string(offset * (partition + 1) % 7), .value = std::to_string(offset)}});
  }
  copier& one = start();
  await_all_stored();
  finish(one);
  check_output();
  CHECK(most_running <= 7);
}

TEST_CASE_METHOD(async_copiers, "a call's output may exceed the producer's buffer, and stays in one transaction") {
  config.producer.buffer_memory = 100'000;
  config.batch_time_max = 1ms;
  cluster.create_topic("bulk");
  cluster.set_latency(api_key::produce, 5ms, 5ms);
  const std::string value = "7" + std::string(1000, ' ');
  then = [&](const record_view&, transactional_output& output) -> step {
    for (int count = 0; count < 1000; ++count) output.send({.topic = "bulk", .value = value});
    co_return;
  };
  append(0, 1);
  copier& one = start();
  await_all_stored();
  finish(one);
  CHECK(committed_in("bulk").size() == 1000);
  CHECK(one.processor->counts().committed == 1);
}

TEST_CASE_METHOD(async_copiers, "a processor's context may be destroyed while output waits for the producer's buffer") {
  config.producer.buffer_memory = 100'000;
  config.producer.max_block = 60s;
  cluster.control(api_key::produce, [](fake_request& request) { return request.delay(60s); });
  const std::string value(1000, 'x');
  then = [&](const record_view&, transactional_output& output) -> step {
    for (int count = 0; count < 1000; ++count) output.send({.topic = "out", .value = value});
    co_return;
  };
  append(0, 1);
  const copier& one = start();
  REQUIRE(run_until([&] { return calls == 1; }));
  // The fixture then destroys the processor and the context, without running that again.
  CHECK_FALSE(run_until([&] { return one.has_ended; }, 1s));
}

TEST_CASE_METHOD(async_copiers, "a failed call of an asynchronous processor becomes a letter without an abort") {
  const std::string cause = GENERATE("exception", "missing", "not a name", "caught");
  CAPTURE(cause);
  write_letters();
  then = [&](const record_view& record, transactional_output& output) -> step {
    if (!is_at(record, 5) && !is_at(record, 70)) co_return;
    if (cause == "exception") throw std::runtime_error("bad");
    error ignored;
    output.send({.topic = cause == "caught" ? std::string_view() : cause}, ignored);
  };
  append(0, 100);
  append(1, 100);
  copier& one = start();
  await_all_stored();
  CHECK(one.processor->metrics().failures.dead_letters == 2);
  finish(one);
  check_output({5, 70});
  CHECK(calls == 202);
  CHECK(one.processor->counts().aborted == 0);
}

TEST_CASE_METHOD(async_copiers, "output that a broker rejects uses up the attempts of its record across aborts") {
  write_letters();
  cluster.create_topic("small", 1, {.configs = {{"max.message.bytes", "700"}}});
  const std::string large(2000, 'x');
  then = [&](const record_view& record, transactional_output& output) -> step {
    if (is_at(record, 5) || is_at(record, 20)) output.send({.topic = "small", .value = large});
    co_return;
  };
  append(0, 40);
  append(1, 40);
  copier& one = start();
  await_all_stored();
  CHECK(one.processor->metrics().failures.retries == 2);
  finish(one);
  check_output({5, 20});
}

TEST_CASE_METHOD(async_copiers, "an asynchronous processor shortens a letter, and ends if it can never be written") {
  const std::string topic = GENERATE("small", "tiny", "nowhere");
  cluster.create_topic("small", 1, {.configs = {{"max.message.bytes", "700"}}});
  cluster.create_topic("tiny", 1, {.configs = {{"max.message.bytes", "100"}}});
  config.consumer.on_failure.dead_letters = dead_letters_to(topic);
  then = [](const record_view&, transactional_output&) -> step {
    throw std::runtime_error(std::string(900, 'r'));
    co_return;
  };
  append(0, 1);
  copier& one = start();
  REQUIRE(run_until([&] { return one.has_ended || stored() == 1; }));
  CHECK(calls == 1);
  if (topic == "small") return finish(one);
  CHECK_THAT(one.result.message(), Catch::Contains("dead letter to " + topic));
  CHECK(stored() <= 0);
}

TEST_CASE_METHOD(async_copiers, "without a policy, an asynchronous processor waits for a missing output topic") {
  then = [](const record_view& record, transactional_output& output) -> step {
    if (is_at(record, 5)) output.send({.topic = "late"});
    co_return;
  };
  append(0, 20);
  append(1, 20);
  copier& one = start();
  REQUIRE(run_until([&] { return !reports.empty(); }));
  CHECK(stored(0) == 5);
  CHECK(is_stored(1));
  if (GENERATE(false, true)) {
    cluster.create_topic("late");
    await_all_stored();
  }
  finish(one);
  check_output();
}

TEST_CASE_METHOD(async_copiers, "an exception ends an asynchronous processor after the records before it") {
  then = [&](const record_view& record, transactional_output&) -> step {
    if (is_at(record, 30) && !is_released) throw std::runtime_error("out of paper");
    co_return;
  };
  append(0, 100);
  copier& one = start();
  await_end(one);
  CHECK(one.result == client_errc::handler_failed);
  CHECK_THAT(one.result.message(), Catch::Contains("offset 30 of t-0"));
  CHECK(stored() == 30);
  is_released = true;
  run(one);
  await_all_stored();
  finish(one);
  check_output();
}

TEST_CASE_METHOD(async_copiers,
                 "each end of an asynchronous processor commits the records that have finished in order") {
  const std::string end = GENERATE("stop", "stop_timeout", "cancellation", "close");
  CAPTURE(end);
  config.batch_time_max = 50s;
  if (end == "stop_timeout") config.consumer.stop_timeout = 500ms;
  append(0, 30);
  block_at(10);
  copier& one = start();
  REQUIRE(run_until([&] { return cluster.end_offset("out", 0) == 10; }));
  if (end.starts_with("stop")) one.processor->stop();
  if (end == "cancellation") one.cancel.emit(boost::asio::cancellation_type::terminal);
  if (end == "close") close(one);
  is_released = end == "stop";
  REQUIRE(run_until([&] { return one.has_ended; }, 2s));
  CHECK((one.result == client_errc::cancelled) == (end == "cancellation"));
  CHECK((one.result == client_errc::closed) == (end == "close"));
  CHECK(!one.result == end.starts_with("stop"));
  CHECK(stored() == (end == "stop" ? 30 : 10));
  check_output();
}

TEST_CASE_METHOD(async_copiers, "a handler's stop token drops its output without an abort") {
  append(0, 2);
  config.producer.transactional_id = "first";
  async::transactional_processor processor(context, config);
  const auto handler = [&](const record_view& record, transactional_output& output,
                           const std::stop_token& stop) -> step {
    output.send({.topic = "out", .value = record.value(), .partition = 0});
    while (record.offset() == 1 && !stop.stop_requested()) co_await pass(10ms);
  };
  bool has_ended = false;
  const auto service = [&]() -> step { co_await processor.async_run(handler); };
  boost::asio::co_spawn(context, service, [&](const std::exception_ptr& thrown) { has_ended = !thrown; });
  REQUIRE(run_until([&] { return stored() == 1; }));
  processor.stop();
  REQUIRE(run_until([&] { return has_ended; }));
  CHECK(stored() == 1);
  CHECK(processor.counts().aborted == 0);
  check_output();
}

TEST_CASE_METHOD(async_copiers, "asynchronous processors hand over partitions after their transactions") {
  const std::string how = GENERATE("range", "cooperative-sticky", "consumer");
  CAPTURE(how);
  if (how == "consumer") {
    config.consumer = settings(group_protocol::consumer);
  } else {
    config.consumer.assignors = how;
  }
  config.batch_records_max = 100'000;
  config.batch_time_max = 50s;  // only the rebalances and the stops commit
  concurrency = 5;
  append(0, 600);
  append(1, 600);
  copier& first = start();
  REQUIRE(run_until([&] { return calls > 100; }));
  copier& second = start("second");
  REQUIRE(run_until([&] { return calls >= 1200; }, 20s));
  finish(first);
  finish(second);
  CHECK(second.processor->counts().records > 0);
  CHECK(first.processor->counts().aborted + second.processor->counts().aborted == 0);
  CHECK(calls == 1200);
  CHECK((is_stored(0) && is_stored(1)));
  check_output();
}

TEST_CASE_METHOD(async_copiers, "an asynchronous processor aborts the transaction of partitions that it has lost") {
  with_both_protocols();
  config.consumer = settings();
  config.batch_time_max = 5s;
  append(0, 50);
  copier& one = start();
  REQUIRE(run_until([&] { return cluster.end_offset("out", 0) == 50; }));
  const api_key key = protocol == group_protocol::classic ? api_key::heartbeat : api_key::consumer_group_heartbeat;
  cluster.control(key, [](fake_request& request) { return request.fail(broker_errc::unknown_member_id); }, 1);
  await_all_stored();
  finish(one);
  CHECK(one.processor->counts().aborted == 1);
  check_output();
}

TEST_CASE_METHOD(async_copiers, "an asynchronous processor writes each output once, whatever becomes of its commits") {
  using kind = fake_verdict::kind;
  const auto fault = GENERATE(fake_verdict{kind::fail, broker_errc::transaction_abortable, {}},
                              fake_verdict{kind::fail, broker_errc::unsupported_for_message_format, {}},
                              fake_verdict{kind::apply_then_fail, broker_errc::unsupported_for_message_format, {}});
  const auto commits = std::make_shared<int>(0);
  cluster.control(api_key::end_txn,
                  [fault, commits](fake_request& request) { return ++*commits % 4 == 2 ? fault : request.pass(); });
  config.batch_records_max = 50;
  append(0, 400);
  append(1, 400);
  copier& one = start();
  await_all_stored();
  cluster.remove_all_controls();
  finish(one);
  CHECK_FALSE(reports.empty());
  check_output();
}

TEST_CASE_METHOD(async_copiers, "an asynchronous processor ends if it is fenced, or at a permanent error") {
  const auto [key, code] =
      GENERATE(std::pair(api_key::end_txn, broker_errc::producer_fenced),
               std::pair(api_key::produce, broker_errc::topic_authorization_failed),
               std::pair(api_key::fetch, broker_errc::topic_authorization_failed),
               std::pair(api_key::init_producer_id, broker_errc::transactional_id_authorization_failed));
  on_error = nullptr;
  cluster.control(key, [rejection = code](fake_request& request) { return request.fail(rejection); });
  append(0, 10);
  copier& one = start();
  await_end(one);
  CHECK(one.result == code);
  CHECK(stored() <= 0);
}

TEST_CASE_METHOD(async_copiers, "an asynchronous processor commits its first positions, also in a recreated topic") {
  config.consumer.offset_reset = offset_reset::latest;
  append(0, 7);
  copier& one = start();
  REQUIRE(run_until([&] { return stored() == 7; }));
  cluster.delete_topic("t");
  cluster.create_topic("t", 2);
  append(0, 20);
  await_all_stored();
  finish(one);
  check_output();
}

TEST_CASE_METHOD(async_copiers, "the callbacks of an asynchronous processor may destroy or close it") {
  const std::string where = GENERATE("assigned", "on_error", "handler", "close in handler");
  CAPTURE(where);
  const auto destroy = [&](const auto&) { copiers.front().processor.reset(); };
  if (where == "assigned") config.consumer.on_rebalance.on_assigned = destroy;
  if (where == "on_error") {
    on_error = destroy;
    cluster.control(api_key::end_txn, [](auto& one) { return one.fail(broker_errc::transaction_abortable); }, 1);
  }
  then = [&](const record_view& record, transactional_output&) -> step {
    if (!is_at(record, 60)) co_return;
    if (where == "handler") destroy(0);
    if (where == "close in handler") co_await copiers.front().processor->async_close();
  };
  config.consumer.session_timeout = 6s;
  append(0, 100);
  copier& one = start();
  await_end(one);
  CHECK(one.result == client_errc::closed);

  then = nullptr;
  on_error = nullptr;
  config.consumer.on_rebalance = {};
  copier& successor = start();
  await_all_stored();
  finish(successor);
  check_output();
}

TEST_CASE_METHOD(async_copiers, "an asynchronous processor rejects invalid settings and calls") {
  error failure;
  CHECK_FALSE(async::transactional_processor::create(context.get_executor(), config, failure));
  CHECK(failure == client_errc::invalid_config);
  copier& one = start();
  const auto result_of_run = [&](int handlers) {
    bool has_ended = false;
    const auto nothing = [](const record_view&, transactional_output&) -> step { co_return; };
    one.processor->async_run(handlers, nothing, failure, [&](boost::system::error_code) { has_ended = true; });
    REQUIRE(run_until([&] { return has_ended; }));
    return failure;
  };
  CHECK(result_of_run(0) == client_errc::invalid_argument);
  CHECK(result_of_run(2) == client_errc::invalid_state);
  close(one);
  CHECK(result_of_run(2) == client_errc::closed);
  context.restart();
  context.run_for(10s);
  CHECK(context.stopped());
}

}  // namespace
}  // namespace kafka
