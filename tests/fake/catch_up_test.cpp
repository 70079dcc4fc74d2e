// SPDX-License-Identifier: Apache-2.0
// consumer::catch_up and async::consumer::async_catch_up.
#include <algorithm>
#include <atomic>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/cancellation_signal.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <functional>
#include <kafka/async.hpp>
#include <kafka/producer.hpp>
#include <mutex>
#include <optional>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "fake/group_cluster.hpp"

namespace kafka {
namespace catch_up_test {
namespace {

namespace asio = boost::asio;
using namespace std::chrono_literals;
using Catch::Matchers::Contains;
using std::chrono::steady_clock;
using values = std::vector<std::string>;

/// Runs a test with the blocking and the asynchronous consumer. The first letter of a value is its key.
struct table_scene : group_cluster {
  table_scene() : group_cluster(2, {.auto_create_topics = false}) {
    config.group_id.clear();
    config.log = [this](log_level level, std::string_view line) {
      const std::lock_guard lock(mutex_);
      if (level == log_level::warning) warnings_.append(line).append("\n");
    };
  }

  /// Calls the function with the consumer, which the first call creates.
  template <class Function>
  void with_reader(const Function& function) {
    if (is_async) return function(asynchronous ? *asynchronous : asynchronous.emplace(context, config));
    function(blocking ? *blocking : blocking.emplace(config));
  }
  void assign(const values& topics = {"t"}, position from = position::oldest()) {
    with_reader([&](auto& reader) { reader.assign_topics(topics, from); });
  }
  void subscribe() {
    with_reader([](auto& reader) { reader.subscribe({"t"}); });
  }
  void stop() {
    with_reader([](auto& reader) { reader.stop(); });
  }

  bool catch_up() {
    const auto handle = [this](const record_view& record) {
      if (handler) handler(record);
      handled.push_back(record.value().str());
    };
    const steady_clock::time_point begun = steady_clock::now();
    std::optional<bool> result;
    if (is_async) {
      const auto awaited = [&](const record_view& record) -> asio::awaitable<void> {
        asio::steady_timer timer(context, handler_time);
        if (handler_time > 0ms) co_await timer.async_wait(asio::use_awaitable);
        handle(record);
      };
      asynchronous->async_catch_up({on_error}, awaited, failure,
                                   [&](boost::system::error_code, bool has_arrived) { result = has_arrived; });
      while (!result) context.run_one();
    } else {
      const auto slow = [&](const record_view& record) {
        pass(handler_time);
        handle(record);
      };
      result = blocking->catch_up(slow, failure, {}, on_error);
    }
    took = steady_clock::now() - begun;
    return *result;
  }

  void append(const values& all, std::int32_t partition = 0, const std::string& topic = "t") {
    for (const std::string& one : all) cluster.append(topic, partition, {{.key = one.substr(0, 1), .value = one}});
  }
  /// Returns a producer whose open transaction has written this value to partition 0.
  [[nodiscard]] producer begin_transaction(const std::string& value) const {
    producer out({.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = value});
    out.init_transactions();
    out.begin();
    out.send({.topic = "t", .value = value, .partition = 0});
    return out;
  }
  static void pass(std::chrono::milliseconds time) {
    until([] { return false; }, time);
  }
  [[nodiscard]] static std::jthread later(std::chrono::milliseconds time, std::function<void()> action) {
    return std::jthread([time, action = std::move(action)] {
      pass(time);
      action();
    });
  }
  /// Lets fetches fail for two seconds, in which the ends are looked up. Then changes the log, and lets them succeed.
  [[nodiscard]] std::jthread before_first_fetch(const std::function<void()>& change) {
    cluster.control(api_key::fetch,
                    [](const fake_request& fetch) { return fetch.fail(broker_errc::not_leader_or_follower); });
    return later(2s, [this, change] {
      change();
      cluster.remove_all_controls();
    });
  }
  [[nodiscard]] values sorted() const {
    values out = handled;
    std::ranges::sort(out);
    return out;
  }
  [[nodiscard]] std::string warnings() {
    const std::lock_guard lock(mutex_);
    return warnings_;
  }

 private:
  std::mutex mutex_;
  std::string warnings_;

 public:
  const bool is_async = GENERATE(false, true);
  consumer_config config = settings();
  std::function<void(const record_view&)> handler;
  std::chrono::milliseconds handler_time{0};
  std::function<void(const error&)> on_error;
  values handled;
  error failure;
  steady_clock::duration took{};
  asio::io_context context;
  std::optional<consumer> blocking;
  std::optional<async::consumer> asynchronous;
};

TEST_CASE_METHOD(table_scene, "catch_up reads all partitions of a topic, also empty ones, and then what is new") {
  append({"a1", "b1"});
  assign();
  CHECK(catch_up());
  CHECK(handled == values{"a1", "b1"});

  // The consumer has seen an end that is outdated now.
  cluster.set_latency(api_key::fetch, 300ms, 300ms);
  append({"c1"}, 1);
  CHECK(catch_up());
  CHECK(handled == values{"a1", "b1", "c1"});
  CHECK(catch_up());
  CHECK(handled.size() == 3);
  CHECK_FALSE(failure);
}

TEST_CASE_METHOD(table_scene, "catch_up ends on a topic that grows faster than its handler reads") {
  config.poll_records_max = 2;
  append({"a", "b", "c", "d", "e", "f"});
  handler_time = 10ms;
  handler = [&](const record_view&) { append({"x", "y"}); };
  assign();
  CHECK(catch_up());
  CHECK(handled == values{"a", "b", "c", "d", "e", "f"});
}

TEST_CASE_METHOD(table_scene, "a loop after catch_up continues with the records that are already fetched") {
  config.poll_records_max = 1;
  append({"a", "b"});
  handler_time = 1s;
  handler = [&](const record_view& record) {
    if (record.offset() == 0) append({"c", "d"});
  };
  assign();
  REQUIRE(catch_up());
  REQUIRE(handled == values{"a", "b"});

  cluster.control(api_key::fetch, [](const fake_request& fetch) { return fetch.swallow(); });
  CHECK(catch_up());
  CHECK(handled == values{"a", "b", "c", "d"});
}

TEST_CASE_METHOD(table_scene,
                 "catch_up misses no key whose record is compacted in favour of one beyond its first end") {
  config.poll_records_max = 1;
  append({"a1", "b1", "c1"});
  const std::jthread cleaner = before_first_fetch([&] {
    append({"d1", "b2", "e1"});
    cluster.compact("t", 0);
  });
  assign();
  CHECK(catch_up());
  CHECK(handled == values{"a1", "c1", "d1", "b2", "e1"});
}

TEST_CASE_METHOD(table_scene, "catch_up ends on a busy compacted topic once its way has no further gap") {
  config.poll_records_max = 1;
  append({"a1", "a2", "b1", "c1"});
  cluster.compact("t", 0);
  handler_time = 10ms;
  handler = [&](const record_view&) { append({"x", "y"}); };
  assign();
  CHECK(catch_up());
  CHECK(handled.size() < 12);
}

TEST_CASE_METHOD(table_scene, "catch_up waits for a transaction that was open at its start, but not for later ones") {
  const bool commits = GENERATE(true, false);
  append({"before"});
  producer first = begin_transaction("open");
  append({"after"});
  std::optional<producer> second;
  const std::jthread ending = later(12s, [&] {
    second = begin_transaction("later");
    commits ? first.commit() : first.abort();
  });
  assign();
  CHECK(catch_up());
  CHECK(handled == (commits ? values{"before", "open", "after"} : values{"before", "after"}));
  CHECK_THAT(warnings(), Contains("t-0 has an open transaction at offset 1"));
}

TEST_CASE_METHOD(table_scene, "catch_up without read_committed does not wait for transactions") {
  config.read_committed = false;
  const producer writer = begin_transaction("open");
  assign();
  CHECK(catch_up());
  CHECK(handled == values{"open"});
}

TEST_CASE_METHOD(table_scene, "catch_up ends at once in a partition that has only aborted records and markers") {
  begin_transaction("aborted").abort();
  cluster.set_latency(api_key::fetch, 100ms, 100ms);
  assign();
  CHECK(catch_up());
  CHECK(handled.empty());
  CHECK(took < 900ms);
}

TEST_CASE_METHOD(table_scene, "catch_up waits for a topic that does not exist yet") {
  append({"a"});
  const std::jthread creation = later(3s, [&] {
    cluster.create_topic("late");
    append({"b"}, 0, "late");
  });
  config.connection.metadata_max_age = 1s;
  assign({"t", "late"});
  CHECK(catch_up());
  CHECK(handled == values{"a", "b"});
}

TEST_CASE_METHOD(table_scene, "catch_up fails if nothing is assigned") {
  with_reader([](auto&) {});
  CHECK_FALSE(catch_up());
  CHECK(failure == client_errc::invalid_state);
}

TEST_CASE_METHOD(table_scene, "catch_up throws the error of a partition unless it has an error handler") {
  append({"a"});
  cluster.control(api_key::fetch,
                  [](const fake_request& fetch) { return fetch.fail(broker_errc::topic_authorization_failed); });
  const bool has_handler = GENERATE(false, true);
  if (has_handler) on_error = [&](const error&) { cluster.remove_all_controls(); };
  assign();
  CHECK(catch_up() == has_handler);
  CHECK((failure == broker_errc::topic_authorization_failed) == !has_handler);
}

TEST_CASE_METHOD(table_scene, "catch_up repeats a lookup of the ends that has failed") {
  append({"a"});
  cluster.control(
      api_key::list_offsets, [](const fake_request& query) { return query.fail(broker_errc::unknown_server_error); },
      1);
  assign({"t"}, position::at(0));
  CHECK(catch_up());
  CHECK(handled == values{"a"});
  CHECK(took < 4s);
}

TEST_CASE_METHOD(table_scene, "catch_up does not take a position beyond the log for its end") {
  append({"a"});
  append({"b"}, 1);
  const std::jthread waiting = before_first_fetch([] {});
  assign({"t"}, position::at(100));
  CHECK(catch_up());
  CHECK(sorted() == values{"a", "b"});
}

TEST_CASE_METHOD(table_scene, "catch_up ends if the log is truncated before its first end") {
  append({"a", "b", "c"});
  const std::jthread election = before_first_fetch([&] { cluster.elect_uncleanly("t", 0, 1, 2); });
  assign();
  CHECK(catch_up());
  CHECK(handled == values{"a", "b"});
}

TEST_CASE_METHOD(table_scene, "catch_up reads to the end of a topic that is recreated meanwhile") {
  config.poll_records_max = 1;
  on_error = [](const error&) {};
  append({"old"});
  assign();
  REQUIRE(catch_up());
  const std::jthread recreation = before_first_fetch([&] {
    cluster.delete_topic("t");
    cluster.create_topic("t", 2);
    append({"a", "b", "c", "d"});
  });
  pass(1s);  // for the fetch that waits at the broker
  context.poll();
  append({"lost"});
  CHECK(catch_up());
  CHECK(handled == values{"old", "a", "b", "c", "d"});
}

TEST_CASE_METHOD(table_scene, "catch_up waits for a paused partition, and says so") {
  append({"a"}, 1);
  assign();
  with_reader([](auto& reader) { reader.pause({{"t", 1}}); });
  const std::jthread stopping = later(12s, [&] { stop(); });
  CHECK_FALSE(catch_up());
  CHECK_FALSE(failure);
  CHECK_THAT(warnings(), Contains("t-1 is paused"));
}

TEST_CASE_METHOD(table_scene, "catch_up reads a partition again that its handler has moved back after its end") {
  config.poll_records_max = 1;
  append({"a"});
  append({"b", "c"}, 1);
  handler_time = 100ms;
  handler = [&](const record_view& record) {
    if (record.value().view() != "c") return;
    with_reader([](auto& reader) { reader.seek({"t", 0}, position::oldest()); });
  };
  assign();
  CHECK(catch_up());
  CHECK(handled == values{"a", "b", "c", "a"});
}

TEST_CASE_METHOD(table_scene, "catch_up waits for the retries and the dead letter of the last record") {
  cluster.create_topic("dead");
  producer writer({.bootstrap_servers = cluster.bootstrap_servers()});
  config.on_failure = {.attempts = 3, .backoff = 1s, .dead_letters = dead_letters_to(writer, "dead")};
  append({"a", "bad"});
  int attempts = 0;
  handler = [&](const record_view& record) {
    if (record.value().view() != "bad") return;
    ++attempts;
    throw std::runtime_error("not this one");
  };
  assign();
  CHECK(catch_up());
  CHECK(attempts == 3);
  CHECK(cluster.records("dead", 0).size() == 1);
}

TEST_CASE_METHOD(table_scene, "catch_up tells that a stop or an exception has come first") {
  append({"a", "b", "c"});
  const bool throws = GENERATE(false, true);
  handler = [&](const record_view& record) {
    if (record.offset() != 1) return;
    if (throws) throw error(client_errc::invalid_argument, "not this one");
    stop();
  };
  assign();
  CHECK_FALSE(catch_up());
  CHECK((failure == client_errc::invalid_argument) == throws);
  CHECK(handled == (throws ? values{"a"} : values{"a", "b"}));
}

TEST_CASE_METHOD(table_scene, "catch_up warns while it falls behind") {
  config.poll_records_max = 1;
  append(values(15, "a"));
  handler_time = 1s;
  const bool is_busy = GENERATE(false, true);
  if (is_busy) handler = [&](const record_view&) { append({"x", "y"}); };
  assign();
  CHECK(catch_up());
  CHECK((warnings().find("falling behind") != std::string::npos) == is_busy);
}

TEST_CASE_METHOD(table_scene, "a member catches up with its assignment, and commits that") {
  with_both_protocols();
  config = settings();
  cluster.set_latency(api_key::offset_fetch, 500ms, 500ms);
  append({"a", "b"});
  append({"c"}, 1);
  subscribe();
  CHECK(catch_up());
  CHECK(sorted() == values{"a", "b", "c"});
  CHECK(took < 10s);
  CHECK(until([&] {
    context.poll();
    return stored(0) == 2 && stored(1) == 1;
  }));
}

TEST_CASE_METHOD(table_scene, "a new member waits for the partitions that another member has yet to release") {
  with_both_protocols();
  config = settings();
  if (protocol == group_protocol::classic) config.assignors = "cooperative-sticky";
  consumer other = member(config);
  REQUIRE(other.catch_up([](const record_view&) {}));
  other.pause(other.assigned());
  append({"a"}, 0);
  append({"a"}, 1);
  const std::jthread polling([&](const std::stop_token& stop) {
    pass(3s);
    other.run([](const record_view&) {}, stop);
  });
  subscribe();
  CHECK(catch_up());
  CHECK(handled == values{"a"});
}

TEST_CASE_METHOD(table_scene, "a member for which no partition is left has caught up after a while") {
  with_both_protocols();
  config = settings();
  if (protocol == group_protocol::classic) config.assignors = "cooperative-sticky";
  std::vector<std::jthread> others;
  std::atomic<int> ready = 0;
  others.reserve(2);
  for (int count = 0; count < 2; ++count) {
    others.emplace_back([&](const std::stop_token& stop) {
      consumer other = member(config);
      other.catch_up([](const record_view&) {}, stop);
      ++ready;
      other.run([](const record_view&) {}, stop);
    });
  }
  REQUIRE(until([&] { return ready == 2; }));
  subscribe();
  CHECK(catch_up());
  with_reader([](auto& reader) { CHECK(reader.assigned().empty()); });
  CHECK(catch_up());
  CHECK(took < 10s);
}

TEST_CASE_METHOD(table_scene, "a member does not take a long rebalance for the end of its partitions") {
  config = settings();
  config.poll_records_max = 1;
  append(values(20, "a"), 0);
  append(values(20, "b"), 1);
  handler_time = 200ms;
  std::atomic<bool> has_begun = false;
  handler = [&](const record_view&) { has_begun = true; };
  // One member starts a rebalance, in which all partitions are revoked. Another delays it by not polling.
  const std::jthread others([&] {
    consumer_config idle = settings();
    idle.auto_commit = false;
    consumer slow = member(idle);
    while (!has_begun) (void)slow.poll(10ms);
    consumer joining = member(idle);
    (void)joining.poll(40s);
  });
  pass(1s);
  subscribe();
  CHECK(catch_up());
  CHECK(took > 40s);
  with_reader([](auto& reader) {
    for (const topic_partition& where : reader.assigned()) CHECK(reader.position_of(where) == 20);
  });
}

TEST_CASE_METHOD(table_scene, "catch_up does not wait for a partition that is revoked meanwhile") {
  with_both_protocols();
  config = settings();
  config.poll_records_max = 1;
  append(values(50, "a"), 0);
  append(values(50, "b"), 1);
  handler_time = 200ms;
  std::jthread joining;
  handler = [&](const record_view&) {
    if (joining.joinable()) return;
    joining = std::jthread([&](const std::stop_token& stop) { member().run([](const record_view&) {}, stop); });
  };
  subscribe();
  CHECK(catch_up());
  CHECK(handled.size() < 100);
  with_reader([](auto& reader) {
    REQUIRE(reader.assigned().size() == 1);
    CHECK(reader.position_of(reader.assigned().front()) == 50);
  });
}

TEST_CASE("a stop token ends catch_up while it waits") {
  const group_cluster scene;
  consumer reader({.bootstrap_servers = scene.cluster.bootstrap_servers(), .log = [](log_level, std::string_view) {}});
  reader.assign_topics({"missing"});
  std::stop_source source;
  const std::jthread stopping = table_scene::later(1s, [&] { source.request_stop(); });
  CHECK_FALSE(reader.catch_up([](const record_view&) {}, source.get_token()));
}

TEST_CASE("async_catch_up gives its result to a coroutine, and can be cancelled") {
  group_cluster scene;
  scene.write(0, 4);
  asio::io_context context;
  async::consumer reader(context, {.bootstrap_servers = scene.cluster.bootstrap_servers()});
  reader.assign_topics({"t"}, position::oldest());
  int count = 0;
  const auto handle = [&](const record_view&) -> asio::awaitable<void> {
    ++count;
    co_return;
  };
  std::optional<bool> result;
  asio::co_spawn(context, reader.async_catch_up(handle),
                 [&](const std::exception_ptr&, bool has_arrived) { result = has_arrived; });
  while (!result) context.run_one();
  CHECK(*result);
  CHECK(count == 4);

  scene.write(4, 8);
  reader.pause({{"t", 0}});
  result.reset();
  boost::system::error_code code;
  const auto on_end = [&](boost::system::error_code why, bool has_arrived) {
    code = why;
    result = has_arrived;
  };
  asio::cancellation_signal signal;
  reader.async_catch_up(handle, asio::bind_cancellation_slot(signal.slot(), on_end));
  while (count < 6) context.run_one();
  signal.emit(GENERATE(asio::cancellation_type::terminal, asio::cancellation_type::total));
  while (!result) context.run_one();
  CHECK_FALSE(*result);
  CHECK(code == asio::error::operation_aborted);
}

TEST_CASE("committed_records has what a read_committed consumer gets") {
  group_cluster scene;
  producer writer({.bootstrap_servers = scene.cluster.bootstrap_servers(), .transactional_id = "writer"});
  writer.init_transactions();
  const auto begin_with = [&](const char* value) {
    writer.begin();
    writer.send({.topic = "t", .value = value, .partition = 0});
  };
  begin_with("committed");
  writer.commit();
  begin_with("aborted");
  writer.abort();
  scene.cluster.append("t", 0, {{.value = "plain"}});
  begin_with("open");
  scene.cluster.append("t", 0, {{.value = "behind"}});

  const std::vector<fake_record> all = scene.cluster.records("t", 0);
  REQUIRE(all.size() == 5);
  CHECK(scene.cluster.committed_records("t", 0) == std::vector{all[0], all[2]});
  writer.commit();
  CHECK(scene.cluster.committed_records("t", 0) == std::vector{all[0], all[2], all[3], all[4]});
  CHECK_THROWS_AS(scene.cluster.committed_records("t", 2), std::invalid_argument);
}

}  // namespace
}  // namespace catch_up_test
}  // namespace kafka
