// SPDX-License-Identifier: Apache-2.0
// consumer_config::on_failure in each loop of a group.
#include <atomic>
#include <boost/asio/multiple_exceptions.hpp>
#include <exception>
#include <kafka/admin.hpp>
#include <stdexcept>
#include <string>
#include <system_error>

#include "client/progress/letter.hpp"
#include "fake/failing_loop.hpp"
#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;

TEST_CASE_METHOD(failing_loop, "each loop retries a failed record, writes its letter, and keeps the order of its key") {
  with_each_loop();
  CAPTURE(+how);
  append({"a1", "a2!", "a3", "b1"});
  write_letters(3);
  start();
  await_stored(4);
  CHECK(until([&] { return counts().dead_letters == 1; }));
  CHECK(counts().retries == 2);
  CHECK(counts().waiting == 0);
  finish();
  CHECK(result == error());
  CHECK(calls("a2!") == 3 + batch_calls(2));
  values expected(static_cast<std::size_t>(1 + batch_calls(2)), "a1");
  expected.emplace_back("a3");
  CHECK(handled("a") == expected);
  CHECK(values_in("dead") == values{"a2!"});
  if (is_processor()) CHECK(values_in("copy") == values{"a1", "a3", "b1"});
  REQUIRE(std::ssize(reports) == 3 + batch_calls());
  CHECK_THAT(reports.back().message(), Contains("offset 1 of t-0 goes to dead") && Contains("out of paper"));
  CHECK(reports.back().partition() == topic_partition{"t", 0});
}

TEST_CASE_METHOD(failing_loop, "without dead letters, the last attempt ends each loop before its record") {
  with_each_loop();
  CAPTURE(+how);
  append({"a1", "a2!", "a3"});
  config.on_failure.attempts = 2;
  start();
  REQUIRE(until([&] { return has_ended.load(); }));
  CHECK_THAT(result.message(), Contains("out of paper"));
  CHECK(calls("a2!") == 2 + batch_calls(2));
  CHECK(calls("a3") == 0);
  CHECK(stored() == 1);
}

TEST_CASE_METHOD(failing_loop, "an outage uses up no attempts in any loop") {
  with_each_loop();
  CAPTURE(+how);
  append({"a1", "b1", "a2"});
  append({"c1"}, 1);
  handler = [&](const record_view&, const std::stop_token&) {
    if (!is_mended) throw error(client_errc::timed_out, "the registry is away");
  };
  write_letters(1);
  start();
  pass(20s);
  CHECK(calls("a1") > 4);
  CHECK(calls("a1") < 15);
  is_mended = true;
  await_stored(3);
  await_stored(1, 1);
  CHECK(handled("a") == values{"a1", "a2"});
  CHECK(values_in("dead").empty());
}

TEST_CASE_METHOD(failing_loop, "a waiting record holds up neither other partitions nor a stop, and is not committed") {
  with_each_loop();
  CAPTURE(+how);
  append({"a1", "a2!", "a3", "b1"});
  wait_long();
  handler = [&, failing = handler](const record_view& record, const std::stop_token& token) {
    failing(record, token);
    if (record.partition() == 1 && blocking) blocking->commit();
  };
  start();
  await_waiting();
  append({"c1", "c2"}, 1);
  await_stored(2, 1);
  await_stored(1);
  CHECK(calls("a3") == 0);
  CHECK(calls("b1") == (is_parallel() ? 1 : 0));
  const auto stopped = std::chrono::steady_clock::now();
  finish();
  CHECK(std::chrono::steady_clock::now() - stopped < 2s);
  CHECK(result == error());
  CHECK(stored() == 1);
  CHECK(counts().waiting == 0);
  is_mended = true;
  start();
  await_stored(4);
  // A processor drops the output that it holds behind the waiting record.
  CHECK(calls("b1") == (how == concurrent_processor ? 2 : 1));
}

TEST_CASE_METHOD(failing_loop, "a waiting record holds up no rebalance, and its next owner begins anew") {
  with_each_loop();
  with_both_protocols();
  CAPTURE(+how);
  config = settings();
  append({"a1!"});
  append({"b1!"}, 1);
  wait_long();
  start();
  await_waiting(2);
  consumer other = member();
  std::size_t count = 0;
  CHECK(until([&] { return (count += other.poll(10ms).size()) == 1; }, 5s));
  await_waiting(1);
  CHECK(stored(0) <= 0);
  CHECK(stored(1) <= 0);
}

TEST_CASE_METHOD(failing_loop, "retries fetch nothing again, unless the waiting records take too much memory") {
  with_each_sequential_consumer_loop();
  const bool is_scarce = GENERATE(false, true);
  CAPTURE(+how, is_scarce);
  if (is_scarce) config.prefetch_bytes_max = 1024;
  for (const std::int32_t partition : {0, 1}) append({"a1", std::string(2000, 'a') + "!", "a3"}, partition);
  write_letters(5);
  start();
  await_stored(3);
  await_stored(3, 1);
  CHECK(counts().retries == 8);
  CHECK(counts().dead_letters == 2);
  CHECK((metrics().total.records > 6) == is_scarce);
}

TEST_CASE_METHOD(failing_loop, "a letter that cannot be written ends each loop, and its record is not committed") {
  with_each_loop();
  const bool is_closed = GENERATE(false, true);
  if (is_closed && is_processor()) return;
  CAPTURE(+how, is_closed);
  append({"a1", "a2!", "a3"});
  write_letters(1, "nowhere");
  if (is_closed) (void)writer.close();
  start();
  REQUIRE(until([&] { return has_ended.load(); }));
  CHECK_THAT(result.message(), Contains("dead letter to nowhere"));
  CHECK(calls("a3") == 0);
  CHECK(stored() <= 1);
}

TEST_CASE_METHOD(failing_loop, "a stop waits briefly for a letter in flight, and commits its record only then") {
  with_each_consumer_loop();
  const auto [delay, offset] = GENERATE(table<std::chrono::milliseconds, std::int64_t>({{1000ms, 2}, {20'000ms, 1}}));
  CAPTURE(+how, offset);
  append({"a1", "a2!", "a3"});
  delay_letters(delay);
  start();
  await_waiting();
  const auto stopped = std::chrono::steady_clock::now();
  finish();
  CHECK(std::chrono::steady_clock::now() - stopped < 4s);
  CHECK(result == error());
  CHECK(stored() == offset);
}

TEST_CASE_METHOD(failing_loop, "a stop commits the record of a letter that there was no memory to keep") {
  with_each_sequential_consumer_loop();
  CAPTURE(+how);
  config.prefetch_bytes_max = 1024;
  for (const std::int32_t partition : {0, 1}) append({std::string(2000, 'a') + "!", "a2"}, partition);
  delay_letters(1s);
  start();
  await_waiting(2);
  finish();
  CHECK(stored(0) == 1);
  CHECK(stored(1) == 1);
}

TEST_CASE_METHOD(failing_loop, "a revocation waits for a letter in flight, so that it is written once") {
  with_each_consumer_loop();
  CAPTURE(+how);
  append({"a1!", "a2"});
  delay_letters(1s);
  start();
  await_waiting();
  consumer other = member();
  REQUIRE(until([&] { return (void)other.poll(10ms), !other.assigned().empty(); }));
  CHECK(stored() >= 1);
  CHECK(calls("a1!") == 1 + batch_calls());
}

TEST_CASE_METHOD(failing_loop, "a member stays in its group while a letter is slow") {
  with_each_consumer_loop();
  CAPTURE(+how);
  config.max_poll_interval = 3s;
  std::atomic<int> lost = 0;
  config.on_rebalance.on_lost = [&](const auto&) { ++lost; };
  append({"a1!", "a2"});
  delay_letters(10s);
  start();
  await_stored(2);
  finish();
  CHECK(lost == 0);
  CHECK(values_in("dead") == values{"a1!"});
}

TEST_CASE_METHOD(failing_loop, "a handler that fails after a stop gets no letter, and does not fail its loop") {
  with_each_loop();
  CAPTURE(+how);
  append({"a1"});
  handler = [&](const record_view&, const std::stop_token&) {
    stop();
    throw std::runtime_error("the database is shut down");
  };
  write_letters(1);
  start();
  REQUIRE(until([&] { return has_ended.load(); }));
  CHECK(result == error());
  CHECK(values_in("dead").empty());
  CHECK(values_in("copy").empty());
  CHECK(stored() <= 0);
}

TEST_CASE_METHOD(failing_loop, "classify overrides the usual action in each loop, and may call its consumer") {
  with_each_loop();
  CAPTURE(+how);
  append({"a1!", "a2!"});
  write_letters(9);
  config.on_failure.classify = [&](const handler_failure& failure) {
    (void)counts();
    if (failure.record.offset() == 1) throw std::logic_error("unclassified");
    return failure_action::dead_letter;
  };
  start();
  REQUIRE(until([&] { return has_ended.load(); }));
  CHECK_THAT(result.message(), Contains("unclassified"));
  CHECK(values_in("dead") == values{"a1!"});
  CHECK(stored() == 1);
}

TEST_CASE_METHOD(failing_loop, "a seek ends the wait of a record, and a pause keeps its attempts") {
  how = GENERATE(run, run_batches, run_parallel);
  const bool seeks = GENERATE(true, false);
  CAPTURE(+how, seeks);
  append({"a1!", "a2"});
  write_letters(2);
  config.on_failure.backoff = seeks ? 120s : 3s;
  handler = [&, failing = handler](const record_view& record, const std::stop_token& token) {
    failing(record, token);
    if (record.value() == "seek") blocking->seek({"t", 0}, position::at(1));
    if (record.value() == "pause") blocking->pause({{"t", 0}});
    if (record.value() == "resume") blocking->resume({{"t", 0}});
  };
  start();
  await_waiting();
  append({seeks ? "seek" : "pause"}, 1);
  if (!seeks) {
    pass(10s);
    CHECK(calls("a1!") == 1 + batch_calls());
    append({"resume"}, 1);
  }
  await_stored(2);
  CHECK(calls("a1!") == (seeks ? 1 : 2) + batch_calls());
  CHECK(counts().dead_letters == (seeks ? 0 : 1));
  CHECK(counts().waiting == 0);
}

TEST_CASE_METHOD(failing_loop, "a record that its handler has committed before failing is taken back while it waits") {
  append({"a1", "a2!"});
  wait_long();
  handler = [&, failing = handler](const record_view& record, const std::stop_token& token) {
    blocking->commit();
    failing(record, token);
  };
  start();
  await_waiting();
  await_stored(1);
  finish();
  CHECK(stored() == 1);
}

TEST_CASE_METHOD(failing_loop, "the end of a partition is not reported while its last record waits") {
  with_each_consumer_loop();
  CAPTURE(+how);
  append({"a1!"});
  write_letters(2);
  config.on_failure.backoff = 5s;
  std::atomic<int> ends = 0;
  config.on_partition_end = [&](const topic_partition& where, std::int64_t) { ends += where.partition == 0; };
  start();
  await_waiting();
  pass(2s);
  CHECK(ends == 0);
  CHECK(until([&] { return ends == 1; }));
  finish();
}

TEST_CASE_METHOD(failing_loop, "the letter of a record does not stand for one that has replaced it in a new topic") {
  with_each_consumer_loop();
  CAPTURE(+how);
  config.connection.metadata_max_age = 1s;
  append({"a1!", "a2"});
  delay_letters(10s);
  start();
  await_waiting();
  (void)admin({.bootstrap_servers = config.bootstrap_servers}).delete_topics({"t"});
  cluster.create_topic("t", 2);
  append({"n1", "n2"});
  CHECK(until([&] { return handled("n") == values{"n1", "n2"}; }));
  await_waiting(0);
}

TEST_CASE_METHOD(failing_loop, "a loop without a group retries and writes letters") {
  config.group_id.clear();
  append({"a1!", "a2"});
  write_letters(2);
  consumer reader(config);
  reader.assign({{"t", 0}});
  const auto each = [&](const record_view& record) { record.offset() == 0 ? handler(record, {}) : reader.stop(); };
  GENERATE(true, false) ? reader.run(each) : reader.run_parallel(2, each);
  CHECK(values_in("dead") == values{"a1!"});
}

TEST_CASE_METHOD(failing_loop, "a processor gets past many poison records, and shows the output of the others once") {
  with_each_processor();
  CAPTURE(+how);
  values all;
  values good;
  for (int index = 0; index < 300; ++index) {
    all.push_back(std::to_string(index) + (index % 10 < 2 ? "!" : ""));
    if (index % 10 >= 2) good.push_back(all.back());
  }
  append(all);
  append({"x!", "y!"}, 1);
  config.on_failure = {.attempts = 2, .backoff = 1ms, .dead_letters = dead_letters_to("dead")};
  start();
  await_stored(300);
  await_stored(2, 1);
  finish();
  CHECK(values_in("copy") == good);
  CHECK(values_in("dead").size() == 62);
  CHECK(handled().size() <= 4 * good.size());
}

TEST_CASE_METHOD(failing_loop, "an outage uses up no attempts if its error is wrapped") {
  how = GENERATE(async_run, async_run_batches, concurrent_async_run, concurrent_processor);
  const int wrapper = GENERATE(0, 1, 2);
  CAPTURE(+how, wrapper);
  append({"a1"});
  handler = [&](const record_view&, const std::stop_token&) {
    try {
      if (calls("a1") < 3) throw error(client_errc::timed_out, "the brokers are away");
    } catch (const error& outage) {
      if (wrapper == 0) throw boost::asio::multiple_exceptions(std::current_exception());
      if (wrapper == 1) throw std::system_error(outage.code());
      std::throw_with_nested(std::runtime_error("billing"));
    }
  };
  write_letters(1);
  start();
  await_stored(1);
  finish();
  CHECK(handled() == values{"a1"});
  CHECK(values_in("dead").empty());
}

TEST_CASE_METHOD(failing_loop, "the waiting records of a paused partition hold up no equal keys of others") {
  how = run_parallel;
  append({"a1!", "a2"});
  wait_long();
  start();
  await_waiting();
  blocking->pause({{"t", 0}});
  append({"a3"}, 1);
  await_stored(1, 1);
  CHECK(handled() == values{"a3"});
  CHECK(stored() <= 0);
  is_mended = true;
  blocking->resume({{"t", 0}});
  await_stored(2);
  CHECK(handled() == values{"a3", "a1!", "a2"});
}

TEST_CASE_METHOD(failing_loop, "output that a broker rejects fails its own record in a processor") {
  with_each_processor();
  CAPTURE(+how);
  cluster.delete_topic("copy");
  cluster.create_topic("copy", 1, {.configs = {{"max.message.bytes", "1000"}}});
  const std::string large(2000, 'x');
  append({"a1", large, "a3", "a4"});
  config.on_failure = {.attempts = 2, .dead_letters = dead_letters_to("dead")};
  start();
  await_stored(4);
  CHECK(counts().retries == 1);
  finish();
  CHECK(result == error());
  CHECK(values_in("copy") == values{"a1", "a3", "a4"});
  CHECK(values_in("dead") == values{large});
}

TEST_CASE_METHOD(failing_loop, "a processor leaves out the reason of a letter that a broker finds too large") {
  with_each_processor();
  CAPTURE(+how);
  const bool fits = GENERATE(true, false);
  CAPTURE(fits);
  cluster.create_topic("small", 1, {.configs = {{"max.message.bytes", "700"}}});
  const std::string value(fits ? 10 : 800, 'x');
  append({value});
  handler = [](const record_view&, const std::stop_token&) { throw std::runtime_error(std::string(900, 'r')); };
  config.on_failure.dead_letters = dead_letters_to("small");
  start();
  REQUIRE(until([&] { return has_ended || stored() == 1; }));
  finish();
  CHECK((fits ? !result : result == broker_errc::message_too_large));
  CHECK(values_in("small") == (fits ? values{value} : values{}));
  CHECK((stored() == 1) == fits);
}

TEST_CASE_METHOD(failing_loop, "partitions are not read while their revocation waits for a letter") {
  with_each_sequential_consumer_loop();
  CAPTURE(+how);
  // This assignor revokes all partitions.
  config.assignors = "range";
  config.on_failure.classify = [](const handler_failure& failure) {
    return failure.record.partition() == 0 ? failure_action::dead_letter : failure_action::wait;
  };
  config.on_failure.backoff_max = config.on_failure.backoff;
  append({"a1!"});
  append({"b1!"}, 1);
  delay_letters(60s);
  std::atomic<int> revoked = 0;
  config.on_rebalance.on_revoked = [&](const auto&) { ++revoked; };
  handler = [&, failing = handler](const record_view& record, const std::stop_token& token) {
    if (calls("b1!") > 200) is_mended = true;  // ends a busy loop, in which no time would pass
    failing(record, token);
  };
  start();
  await_waiting(2);
  consumer_config joining = config;
  joining.on_rebalance = {};
  consumer other(joining);
  other.subscribe({"t"});
  CHECK(until([&] { return (void)other.poll(10ms), revoked > 0; }));
  finish();
  CHECK(calls("b1!") < 100);
}

TEST_CASE_METHOD(failing_loop, "polls without a timeout get records after a loop has left a partition held back") {
  append({"a1"});
  config.on_failure = {.attempts = 2, .backoff = 2s};
  config.group_id.clear();
  consumer reader(config);
  reader.assign({{"t", 0}});
  bool has_failed = false;
  reader.run([&](const record_view&) {
    if (std::exchange(has_failed, true)) return reader.stop();
    for (const char* value : {"a2", "a3"}) append({value}), pass(500ms);  // two fetch results
    throw std::runtime_error("not yet");
  });
  reader.seek({"t", 0}, position::at(0));
  CHECK(until([&] { return !reader.poll(0ms).empty(); }, 5s));
}

TEST_CASE_METHOD(failing_loop, "thousands of records wait at a time, and each failure is reported") {
  with_both_parallel_loops();
  CAPTURE(+how);
  config.processing_order = processing_order::none;
  config.on_failure = {.attempts = 2, .backoff = 10s};
  append(values(3000, "a!"));
  start();
  await_waiting(3000);
  is_mended = true;
  await_stored(3000);
  finish();
  CHECK(reports.size() == 3000);
  CHECK(handled().size() == 3000);
}

TEST_CASE_METHOD(failing_loop, "a letter gets its outcome even if its producer is destroyed without running again") {
  const bool is_late = GENERATE(false, true);
  std::vector<error> outcomes;
  const auto send = [&](const dead_letter_topic& to) {
    client::write_letter(to, {.topic = "dead"}, [&](const error& failure) { outcomes.push_back(failure); });
  };
  dead_letter_topic to;
  {
    boost::asio::io_context own;
    async::producer gone(own, producing());
    to = dead_letters_to(gone, "dead");
    if (!is_late) send(to);
  }
  if (is_late) send(to);
  REQUIRE(outcomes.size() == 1);
  CHECK(outcomes[0] == client_errc::closed);
}

TEST_CASE_METHOD(failing_loop, "dead letters without a producer, and negative numbers, are invalid settings") {
  const int wrong = GENERATE(0, 1, 2, 3, 4, 5);
  if (wrong == 0) config.on_failure.dead_letters = dead_letters_to("dead");
  if (wrong == 1) config.on_failure.attempts = -1;
  if (wrong == 2) config.on_failure.backoff = -1ms;
  if (wrong == 3) config.on_failure.backoff_max = -1ms;
  if (wrong == 4) config.stop_timeout = -1ms;
  if (wrong == 5) config.on_failure.letter_allowance = -2;
  error failure;
  CHECK_FALSE(consumer::create(config, failure));
  CHECK(failure == client_errc::invalid_config);
}

}  // namespace
}  // namespace kafka
