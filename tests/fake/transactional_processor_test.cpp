// SPDX-License-Identifier: Apache-2.0
// kafka::transactional_processor over TCP against the fake cluster: what it writes is there once for each record read.
#include <algorithm>
#include <atomic>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/transactional_processor.hpp>
#include <map>
#include <mutex>
#include <stdexcept>
#include <thread>

#include "client/facade/processor_clients.hpp"
#include "client/loops/processor/blocking_processor.hpp"
#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

constexpr std::int32_t partition_count = 3;

struct processing_fixture {
  processing_fixture()
      : cluster(
            {.nodes = 3,
             .broker_configs = {{"group.initial.rebalance.delay.ms", "10"}, {"group.min.session.timeout.ms", "100"}},
             .seed = 7}) {
    cluster.create_topic("in", partition_count);
    cluster.create_topic("out", partition_count);
  }

  transactional_processor_config settings(const std::string& name = "p1") const {
    transactional_processor_config out;
    out.consumer.bootstrap_servers = out.producer.bootstrap_servers = cluster.bootstrap_servers();
    out.consumer.group_id = std::string("g");
    out.consumer.offset_reset = offset_reset::earliest;
    out.consumer.heartbeat_interval = 50ms;
    out.producer.transactional_id = name;
    out.producer.linger = 0ms;
    out.topics = {"in"};
    out.batch_records_max = 20;
    out.batch_time_max = 20ms;
    return out;
  }
  void write(int from, int to) {
    for (int index = from; index < to; ++index) {
      cluster.append("in", index % partition_count, {{-1, 1000, std::nullopt, std::to_string(index), {}}});
    }
    written = to;
  }
  /// What a slow handler does.
  static void take(std::chrono::milliseconds time) {
    test::wait_until([] { return false; }, time);
  }
  /// What becomes of a record: one in the partition of the same number.
  static void copy(const record_view& record, transactional_output& output) {
    output.send({.topic = "out", .value = record.value(), .partition = record.partition()});
  }
  std::vector<std::vector<std::string>> expected() const {
    std::vector<std::vector<std::string>> out(partition_count);
    for (int index = 0; index < written; ++index) {
      out[static_cast<std::size_t>(index % partition_count)].push_back(std::to_string(index));
    }
    return out;
  }
  /// What a reader sees that is shown committed records only, up to the end.
  std::vector<std::vector<std::string>> seen() const {
    consumer reader({.bootstrap_servers = cluster.bootstrap_servers(), .read_committed = true});
    std::vector<assignment> all;
    for (int index = 0; index < partition_count; ++index) all.push_back({"out", index, position::oldest()});
    reader.assign(all);
    std::vector<std::vector<std::string>> out(partition_count);
    const auto at_end = [&] {
      for (const assignment& one : all) {
        const auto where = reader.position_of({one.topic, one.partition});
        if (!where || *where < cluster.end_offset(one.topic, one.partition)) return false;
      }
      return true;
    };
    const auto give_up = std::chrono::steady_clock::now() + 30s;
    while (!at_end() && std::chrono::steady_clock::now() < give_up) {
      for (const record_view& one : reader.poll(20ms)) {
        out[static_cast<std::size_t>(one.partition())].push_back(one.value().str());
      }
    }
    return out;
  }
  std::int64_t stored() const {
    std::int64_t out = 0;
    for (int index = 0; index < partition_count; ++index) {
      out += std::max<std::int64_t>(cluster.committed_offset("g", "in", index).value_or(0), 0);
    }
    return out;
  }
  [[nodiscard]] static bool until(const std::function<bool()>& done) { return test::wait_until(done, 40s); }
  [[nodiscard]] bool all_stored() const {
    return until([this] { return stored() == written; });
  }

  fake_cluster cluster;
  int written = 0;
};

/// Where a handler stalls until it is let go.
struct barrier {
  void wait() {
    reached = true;
    test::wait_until([&] { return opened.load(); }, 5min);
  }
  void open() { opened = true; }

  std::atomic<bool> reached = false;
  std::atomic<bool> opened = false;
};

/// Declared after the processor that stalls there, so that a test that fails ends.
struct open_at_end {
  explicit open_at_end(barrier& what) : what_(what) {}
  open_at_end(const open_at_end&) = delete;
  open_at_end& operator=(const open_at_end&) = delete;
  ~open_at_end() { what_.open(); }

 private:
  barrier& what_;
};

/// A processor that runs on a thread of its own until it is told to stop.
class running {
 public:
  explicit running(transactional_processor_config config,
                   transactional_processor::record_handler handler = processing_fixture::copy)
      : processor_(std::move(config)), thread_([this, handler = std::move(handler)](const std::stop_token& stop) {
          try {
            processor_.run(handler, stop, [this](const error& failure) {
              const std::lock_guard lock(mutex_);
              reported_.push_back(failure);
            });
          } catch (const error& failure) {
            const std::lock_guard lock(mutex_);
            thrown_ = failure;
          }
        }) {}
  running(const running&) = delete;
  running& operator=(const running&) = delete;
  ~running() { stop(); }

  error stop() {
    thread_.request_stop();
    if (thread_.joinable()) thread_.join();
    const std::lock_guard lock(mutex_);
    return thrown_;
  }
  transactional_processor& processor() { return processor_; }
  bool has_thrown() {
    const std::lock_guard lock(mutex_);
    return static_cast<bool>(thrown_);
  }
  std::string complaints() {
    const std::lock_guard lock(mutex_);
    std::string out = thrown_.message();
    for (const error& one : reported_) out += one.message() + '\n';
    return out;
  }
  bool was_reported(broker_errc code) {
    const std::lock_guard lock(mutex_);
    return std::any_of(reported_.begin(), reported_.end(), [&](const error& one) { return one == code; });
  }

 private:
  transactional_processor processor_;
  std::mutex mutex_;
  error thrown_;
  std::vector<error> reported_;
  std::jthread thread_;
};

TEST_CASE_METHOD(processing_fixture, "a handler that throws now and then gets to the end all the same") {
  write(0, 60);
  transactional_processor_config config = settings();
  config.batch_records_max = 1000;
  config.batch_time_max = 30s;  // a transaction would take all records
  transactional_processor copier(config);
  int calls = 0;
  for (int runs = 0; runs < 30 && copier.counts().records < 60; ++runs) {
    std::stop_source stop;
    try {
      copier.run(
          [&](const record_view& record, transactional_output& output) {
            copy(record, output);
            if (++calls % 20 == 0) throw std::runtime_error("now and then");
            if (copier.counts().records + 20 > 60) stop.request_stop();
          },
          stop.get_token());
    } catch (const std::runtime_error&) {
    }
  }
  REQUIRE_FALSE(copier.close());
  REQUIRE(stored() == 60);
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "a transaction's output sends a record that owns its data") {
  write(0, 6);
  running one(settings(), [](const record_view& read, transactional_output& output) {
    record kept = read.retain();
    kept.topic = "out";
    kept.target_partition = read.partition();
    if (read.offset() == 0) return output.send(kept);
    error failure;
    output.send(kept, failure);
    if (failure) throw failure;
  });
  REQUIRE(all_stored());
  CHECK_FALSE(one.stop());
  CHECK(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "each record's result is seen once and in order, its position stored with it") {
  write(0, 300);
  running one(settings());
  REQUIRE(all_stored());
  REQUIRE_FALSE(one.stop());
  REQUIRE(one.processor().counts().records == 300);
  REQUIRE(one.processor().counts().committed >= 300 / 20);
  REQUIRE(one.processor().counts().aborted == 0);
  REQUIRE_FALSE(one.processor().close());
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "nothing is skipped of a topic that was made again during a transaction") {
  std::vector<std::string> values;
  const auto append = [&](int count) {
    for (int index = 0; index < count; ++index) {
      values.push_back(std::to_string(values.size()));
      cluster.append("in", 0, {{-1, 1000, std::nullopt, values.back(), {}}});
    }
  };
  transactional_processor_config config = settings();
  config.batch_time_max = 30s;
  std::atomic<int> handled = 0;
  append(26);  // one transaction of 20, and one that stays open
  running one(config, [&](const record_view& record, transactional_output& output) {
    copy(record, output);
    ++handled;
  });
  REQUIRE(until([&] { return handled == 26; }));
  cluster.delete_topic("in");
  cluster.create_topic("in", partition_count);
  append(34);
  CHECK(until([&] { return stored() == 34; }));
  REQUIRE_FALSE(one.stop());
  CHECK(seen().front() == values);
}

TEST_CASE_METHOD(processing_fixture, "a transaction whose input topic is recreated is aborted without a timeout") {
  write(0, 1);
  transactional_processor_config config = settings();
  config.batch_records_max = 1;  // so that no poll reports the new topic first
  running one(config, [&](const record_view& record, transactional_output& output) {
    copy(record, output);
    if (record.value().view() != "0") return;
    cluster.delete_topic("in");
    cluster.create_topic("in", partition_count);
    cluster.append("in", 0, {{.value = "new"}});
  });
  REQUIRE(all_stored());
  REQUIRE_FALSE(one.stop());
  INFO(one.complaints());
  CHECK(one.complaints().find("in-0 was deleted") != std::string::npos);
  CHECK(seen().front() == std::vector<std::string>{"new"});
}

TEST_CASE_METHOD(processing_fixture, "a transaction ends by its time when there are no more records") {
  write(0, 5);
  transactional_processor_config config = settings();
  config.batch_records_max = 1000;
  running one(config);
  REQUIRE(all_stored());
  write(5, 7);
  REQUIRE(all_stored());
  REQUIRE_FALSE(one.stop());
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture,
                 "positions of partitions without new records are stored anew, or brokers forget them") {
  write(0, 30);
  client::blocking_processor one(settings(), client::processor_clients(), 20ms);
  std::stop_source stop;
  std::jthread runs([&] { one.run(copy, {.stop = stop.get_token()}); });
  REQUIRE(all_stored());
  cluster.clear_requests();
  const auto stores = [this] {
    const auto seen = cluster.requests();
    return std::count_if(seen.begin(), seen.end(),
                         [](const recorded_request& each) { return each.key == api_key::txn_offset_commit; });
  };
  const bool is_stored_again = until([&] { return stores() >= 3; });
  stop.request_stop();
  runs.join();
  REQUIRE(is_stored_again);
  REQUIRE(stored() == written);
}

TEST_CASE_METHOD(processing_fixture, "a processor keeps committing all positions after an input topic is deleted") {
  cluster.create_topic("retired");
  cluster.append("retired", 0, {{.value = "last"}});
  transactional_processor_config config = settings();
  config.topics.emplace_back("retired");
  client::blocking_processor one(config, client::processor_clients(), 20ms);
  const auto handler = [](const record_view& record, transactional_output& output) {
    if (record.topic() == "in") copy(record, output);
  };
  const std::jthread runs([&](const std::stop_token& stop) { one.run(handler, {.stop = stop}); });
  REQUIRE(until([this] { return cluster.committed_offset("g", "retired", 0) == 1; }));
  cluster.delete_topic("retired");
  for (const int end : {10, 20}) {
    write(written, end);
    REQUIRE(all_stored());
  }
  CHECK(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "stop ends a processor after its record, and its metrics show the lag") {
  write(0, 90);
  transactional_processor one(settings());
  one.run([&](const record_view& record, transactional_output& output) {
    copy(record, output);
    one.stop();
    CHECK(one.metrics().lag[{"in", record.partition()}] == 30);
  });
  CHECK(stored() == 1);
  one.run(copy);
  CHECK(one.counts().records == 1);
}

TEST_CASE_METHOD(processing_fixture, "stop from another thread ends a waiting processor, and commits its transaction") {
  write(0, 9);
  transactional_processor_config config = settings();
  config.batch_records_max = 1000;
  config.batch_time_max = 5min;
  config.producer.transaction_timeout = 10min;
  transactional_processor one(config);
  std::atomic<bool> has_returned = false;
  const std::jthread runs([&](const std::stop_token& at_end) {
    one.run(copy, at_end);
    has_returned = true;
  });
  REQUIRE(until(
      [&] { return cluster.end_offset("out", 0) + cluster.end_offset("out", 1) + cluster.end_offset("out", 2) == 9; }));
  REQUIRE(stored() == 0);
  one.stop();
  REQUIRE(until([&] { return has_returned.load(); }));
  CHECK(one.counts().records == 9);
  CHECK(all_stored());
  CHECK(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture,
                 "the metrics of a processor count each transaction as a commit, also a failed one") {
  write(0, 3);
  cluster.control(
      api_key::txn_offset_commit, [](auto& request) { return request.fail(broker_errc::illegal_generation); }, 1);
  transactional_processor_config config = settings();
  config.batch_records_max = 1;
  running one(config);
  REQUIRE(all_stored());
  REQUIRE_FALSE(one.stop());
  const consumer_metrics counted = one.processor().metrics();
  CHECK(counted.commits == 4);
  CHECK(counted.commits_failed == 1);
}

TEST_CASE_METHOD(processing_fixture, "stopping commits what was handled, and another run goes on behind it") {
  write(0, 90);
  transactional_processor one(settings());
  std::vector<std::string> handled;
  for (const std::size_t count : {7U, 90U}) {
    std::stop_source stop;
    one.run(
        [&](const record_view& record, transactional_output& output) {
          copy(record, output);
          handled.push_back(record.value().str());
          if (handled.size() == count) stop.request_stop();
        },
        stop.get_token());
    REQUIRE(handled.size() == count);
    REQUIRE(stored() == static_cast<std::int64_t>(count));
  }
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "records whose handler threw are aborted, reported and handled again") {
  write(0, 60);
  transactional_processor one(settings());
  std::size_t calls = 0;
  const auto fails_once = [&](const record_view& record, transactional_output& output) {
    copy(record, output);
    if (++calls == 30) throw std::runtime_error("broken");
  };
  REQUIRE_THROWS_AS(one.run(fails_once), std::runtime_error);
  REQUIRE(one.counts().aborted == 1);
  std::stop_source stop;
  std::thread stopper([&] {
    (void)all_stored();
    stop.request_stop();
  });
  one.run(fails_once, stop.get_token());
  stopper.join();
  REQUIRE(calls > 60);
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "a transaction of which a record is refused is aborted and made again") {
  write(0, 100);
  std::atomic<int> produced = 0;
  cluster.control(api_key::produce, [&](auto& request) {
    return ++produced % 4 == 2 ? request.fail(broker_errc::topic_authorization_failed) : request.pass();
  });
  running one(settings());
  REQUIRE(all_stored());
  REQUIRE_FALSE(one.stop());
  REQUIRE(one.was_reported(broker_errc::topic_authorization_failed));
  REQUIRE(one.processor().counts().aborted > 0);
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "partitions go from one processor to another behind what was committed") {
  for (const char* assignors : {"range", "cooperative-sticky"}) {
    INFO(assignors);
    const int before = written;
    write(before, before + 300);
    transactional_processor_config config = settings();
    config.consumer.assignors = assignors;
    running first(config);
    REQUIRE(until([&] { return stored() > before; }));
    config.producer.transactional_id = "p2";
    {
      running second(config);
      REQUIRE(until([&] {
        write(written, written + 1);
        return second.processor().counts().records > 20;
      }));
      REQUIRE_FALSE(second.stop());
      REQUIRE_FALSE(second.processor().close());
    }
    REQUIRE(all_stored());
    REQUIRE_FALSE(first.stop());
    REQUIRE_FALSE(first.processor().close());
    REQUIRE(seen() == expected());
  }
}

TEST_CASE_METHOD(processing_fixture, "many slow records in one transaction cost no partition") {
  write(0, 30);
  transactional_processor_config config = settings();
  config.consumer.max_poll_interval = 1400ms;
  config.batch_records_max = 30;
  config.batch_time_max = 30s;
  running one(config, [&](const record_view& record, transactional_output& output) {
    copy(record, output);
    take(150ms);
  });
  REQUIRE(until([&] { return one.processor().counts().committed > 0 || one.processor().counts().aborted > 0; }));
  INFO(one.complaints());
  REQUIRE_FALSE(one.stop());
  REQUIRE(one.processor().counts().aborted == 0);
  REQUIRE(stored() == 30);
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture,
                 "partitions that go between two records go behind the transaction, and the rest of them is not ours") {
  const std::string assignors = GENERATE(std::string("range"), std::string("cooperative-sticky"));
  CAPTURE(assignors);
  write(0, 300);
  std::mutex mutex;
  std::map<std::string, int> handled;        // by value
  std::map<std::int32_t, int> of_partition;  // by the first
  std::map<std::int32_t, std::pair<std::int64_t, int>> when_revoked;
  // The first one has heard that the group rebalances: it is obeyed within 100 ms from then on.
  const auto is_reported = [&] {
    bool joins = false;
    for (const recorded_request& one : cluster.requests()) {
      joins = joins || (one.key == api_key::join_group && one.client_id == "second");
      if (joins && one.key == api_key::heartbeat && one.client_id == "first") return true;
    }
    return false;
  };
  const auto handler = [&](bool is_first) {
    return [&, is_first](const record_view& record, transactional_output& output) {
      copy(record, output);
      std::size_t count = 0;
      {
        const std::lock_guard lock(mutex);
        ++handled[record.value().str()];
        if (is_first) ++of_partition[record.partition()];
        count = handled.size();
      }
      if (is_first && count == 31) (void)until(is_reported);
      take(5ms);
    };
  };
  transactional_processor_config config = settings();
  config.consumer.assignors = assignors;
  config.batch_records_max = 1000;
  config.batch_time_max = 3s;
  config.consumer.client_id = "first";
  transactional_processor_config another = config;
  another.consumer.client_id = "second";
  another.producer.transactional_id = "p2";
  config.consumer.on_rebalance.on_revoked = [&](const std::vector<topic_partition>& which) {
    const std::lock_guard lock(mutex);
    for (const topic_partition& one : which) {
      const std::int64_t stored = cluster.committed_offset("g", "in", one.partition).value_or(0);
      when_revoked.try_emplace(one.partition, stored, of_partition[one.partition]);
    }
  };
  running first(config, handler(true));
  REQUIRE(until([&] {
    const std::lock_guard lock(mutex);
    return handled.size() > 30;
  }));
  running second(another, handler(false));
  REQUIRE(all_stored());
  REQUIRE_FALSE(first.stop());
  REQUIRE_FALSE(second.stop());
  INFO(first.complaints() << second.complaints());
  REQUIRE(first.processor().counts().aborted + second.processor().counts().aborted == 0);
  REQUIRE_FALSE(when_revoked.empty());
  bool in_the_middle = false;
  for (const auto& [partition, stored_and_handled] : when_revoked) {
    REQUIRE(stored_and_handled.first == stored_and_handled.second);
    in_the_middle = in_the_middle || stored_and_handled.first % 100 != 0;
  }
  REQUIRE((in_the_middle || assignors != "range"));  // which takes all away
  REQUIRE(handled.size() == 300);
  for (const auto& [value, times] : handled) REQUIRE(times == 1);
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "what a processor was at when its partitions were lost does not count") {
  write(0, 60);
  barrier at;
  transactional_processor_config config = settings();
  config.consumer.max_poll_interval = 500ms;
  config.consumer.session_timeout = 6s;
  // As soon as the second one has read something, the first goes on with what is the second's by now.
  running first(config, [&](const record_view& record, transactional_output& output) {
    copy(record, output);
    if (record.value().view() == "30") at.wait();
  });
  const open_at_end in_any_case(at);
  REQUIRE(until([&] { return at.reached.load(); }));
  config.producer.transactional_id = "p2";
  running second(config);
  const bool went_on = until([&] { return second.processor().counts().committed > 0; });
  INFO(first.complaints() << second.complaints());
  REQUIRE(went_on);
  at.open();
  REQUIRE(all_stored());
  REQUIRE(until([&] { return first.processor().counts().aborted > 0; }));
  REQUIRE_FALSE(first.stop());
  REQUIRE_FALSE(second.stop());
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture,
                 "a membership that came after the partitions were lost does not speak for their records") {
  write(0, 60);
  barrier at;
  transactional_processor_config config = settings();
  config.consumer.client_id = "first";
  config.consumer.session_timeout = 300ms;
  running first(config, [&](const record_view& record, transactional_output& output) {
    copy(record, output);
    if (record.value().view() == "30") at.wait();
  });
  const open_at_end in_any_case(at);
  REQUIRE(until([&] { return at.reached.load(); }));
  const auto silenced = cluster.control(api_key::heartbeat, [](auto& request) {
    return request.client_id() == "first" ? request.drop_connection() : request.pass();
  });
  config.consumer.client_id = "second";
  config.producer.transactional_id = "p2";
  running second(config);
  REQUIRE(all_stored());
  // Joined again, without having heard of it: the user's thread is in its handler all the time.
  cluster.clear_requests();
  cluster.remove_control(silenced);
  REQUIRE(until([&] {
    bool synced = false;
    for (const recorded_request& one : cluster.requests()) {
      if (one.client_id != "first") continue;
      if (synced && one.key == api_key::heartbeat) return true;
      if (one.key == api_key::sync_group) synced = true;
    }
    return false;
  }));
  at.open();
  REQUIRE(until([&] { return first.processor().counts().aborted > 0; }));
  write(60, 90);
  REQUIRE(all_stored());
  REQUIRE_FALSE(first.stop());
  REQUIRE_FALSE(second.stop());
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "a processor whose transactional id another one uses now says so and ends") {
  write(0, 30);
  barrier at;
  running first(settings(), [&](const record_view& record, transactional_output& output) {
    copy(record, output);
    at.wait();
  });
  const open_at_end in_any_case(at);
  REQUIRE(until([&] { return at.reached.load(); }));
  running second(settings());
  REQUIRE(until([&] { return cluster.requests().size() > 0; }));
  REQUIRE(until([&] {
    const auto all = cluster.requests();
    return std::count_if(all.begin(), all.end(),
                         [](const auto& one) { return one.key == api_key::init_producer_id; }) >= 2;
  }));
  at.open();
  REQUIRE(until([&] { return first.has_thrown(); }));
  const error ended = first.stop();
  REQUIRE((ended == broker_errc::producer_fenced || ended == broker_errc::invalid_producer_epoch));
  (void)first.processor().close();
  REQUIRE(all_stored());
  REQUIRE_FALSE(second.stop());
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "coordinators may move, and connections be lost, in the middle of transactions") {
  write(0, 400);
  std::atomic<int> asked = 0;
  const auto lose = [&](auto& request) {
    switch (++asked % 9) {
      case 3:
        return request.apply_then_drop();
      case 5:
        return request.drop_connection();
      case 7:
        return request.fail(broker_errc::not_coordinator);
      default:
        return request.pass();
    }
  };
  for (const api_key key :
       {api_key::end_txn, api_key::txn_offset_commit, api_key::produce, api_key::init_producer_id}) {
    cluster.control(key, lose);
  }
  transactional_processor_config config = settings();
  for (auto* connection : {&config.consumer.connection, &config.producer.connection}) {
    connection->retry_backoff = 10ms;
    connection->retry_backoff_max = 50ms;
    connection->reconnect_backoff = 10ms;
  }
  running one(config);
  std::int32_t node = 0;
  for (std::int64_t next = 50; next < 400; next += 100) {
    REQUIRE(until([&] { return stored() >= next; }));
    node = node % 3 + 1;
    cluster.set_coordinator("p1", node, 20ms);
    cluster.set_coordinator("g", node, 20ms);
  }
  REQUIRE(all_stored());
  REQUIRE_FALSE(one.stop());
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "a producer at its end is replaced, whatever became of its last transaction") {
  write(0, 100);
  std::atomic<int> ended = 0;
  cluster.control(api_key::end_txn, [&](auto& request) {
    switch (++ended) {
      case 2:
        return request.apply_then_fail(broker_errc::unsupported_for_message_format);  // it was committed
      case 4:
        return request.fail(broker_errc::unsupported_for_message_format);  // it was not
      default:
        return request.pass();
    }
  });
  running one(settings());
  REQUIRE(all_stored());
  REQUIRE_FALSE(one.stop());
  REQUIRE(ended >= 5);
  REQUIRE(seen() == expected());
}

TEST_CASE("a processor copies each record once in the cluster that takes over during a transaction") {
  std::optional<fake_cluster> old(std::in_place);
  const std::uint16_t port = old->port(1);
  const auto fill = [](fake_cluster& cluster) {
    for (const char* topic : {"in", "out"}) cluster.create_topic(topic);
    for (const char* value : {"a", "b", "c"}) cluster.append("in", 0, {{-1, 1000, std::nullopt, value, {}}});
  };
  fill(*old);
  barrier in_transaction;
  running one({.consumer = {.bootstrap_servers = old->bootstrap_servers(),
                            .group_id = "g",
                            .offset_reset = offset_reset::earliest},
               .producer = {.bootstrap_servers = old->bootstrap_servers(), .transactional_id = "p1"},
               .topics = {"in"},
               .batch_records_max = 3,
               .batch_time_max = 50s},
              [&](const record_view& record, transactional_output& output) {
                if (record.offset() == 1) in_transaction.wait();
                processing_fixture::copy(record, output);
              });
  const open_at_end opener(in_transaction);
  REQUIRE(processing_fixture::until([&] { return old->end_offset("out", 0) == 1; }));
  old.reset();
  fake_cluster next({.port = port, .auto_create_topics = false, .seed = 7});
  fill(next);
  in_transaction.open();
  REQUIRE(processing_fixture::until([&] { return next.committed_offset("g", "in", 0) == 3; }));
  REQUIRE_FALSE(one.stop());
  consumer reader({.bootstrap_servers = next.bootstrap_servers(), .read_committed = true});
  reader.assign({{"out", 0, position::oldest()}});
  std::string seen;
  REQUIRE(processing_fixture::until([&] {
    for (const record_view& record : reader.poll(20ms)) seen += record.value().str();
    return reader.is_at_end({"out", 0});
  }));
  REQUIRE(seen == "abc");
}

TEST_CASE_METHOD(processing_fixture,
                 "a processor whose transaction was aborted takes its id back only if no successor appears") {
  const bool has_successor = GENERATE(false, true);
  write(0, 10);
  std::atomic<int> starts = 0;
  int commits = 0;
  cluster.control(api_key::init_producer_id, [&](auto& request) { return ++starts, request.pass(); });
  cluster.control(api_key::end_txn, [&](auto& request) {
    if (starts > 1) return request.pass();
    return request.fail(has_successor && ++commits > 5 ? broker_errc::producer_fenced : broker_errc::invalid_txn_state);
  });
  running one(settings());
  REQUIRE(until([&] { return one.has_thrown() || stored() == written; }));
  CHECK(one.stop().code() == (has_successor ? broker_errc::producer_fenced : std::error_code()));
  CHECK((starts == 1) == has_successor);
}

TEST_CASE_METHOD(processing_fixture, "a fatal error of the producer is thrown") {
  write(0, 10);
  cluster.control(api_key::end_txn,
                  [&](auto& request) { return request.fail(broker_errc::unsupported_for_message_format); });
  running one(settings());
  REQUIRE(until([&] { return one.has_thrown(); }));
  REQUIRE(one.stop() == broker_errc::unsupported_for_message_format);
  REQUIRE(stored() == 0);
}

TEST_CASE_METHOD(processing_fixture,
                 "a record that can never be sent is thrown, and nothing of its transaction stays") {
  write(0, 5);
  transactional_processor_config config = settings();
  config.batch_time_max = 10s;  // one transaction, however slow the machine
  transactional_processor one(config);
  const std::string large(5'000'000, 'x');
  error thrown;
  try {
    one.run([&](const record_view& record, transactional_output& output) {
      copy(record, output);
      if (record.value().view() == "4") output.send({.topic = "out", .value = large});
    });
  } catch (const error& failure) {
    thrown = failure;
  }
  REQUIRE(thrown == client_errc::record_too_large);
  REQUIRE(one.counts().committed == 0);
  REQUIRE(seen() == std::vector<std::vector<std::string>>(partition_count));
}

TEST_CASE_METHOD(processing_fixture,
                 "a group that begins at the end stores that it does, before it has read anything") {
  write(0, 9);
  transactional_processor_config config = settings();
  config.consumer.offset_reset = offset_reset::latest;
  {
    running one(config);
    REQUIRE(all_stored());
    REQUIRE_FALSE(one.stop());
    REQUIRE_FALSE(one.processor().close());
    REQUIRE(one.processor().counts().records == 0);
  }
  write(9, 12);
  running again(config);
  REQUIRE(all_stored());
  REQUIRE_FALSE(again.stop());
  REQUIRE(seen() == std::vector<std::vector<std::string>>{{"9"}, {"10"}, {"11"}});
}

TEST_CASE_METHOD(processing_fixture, "settings without which nothing can be exactly once are refused") {
  const auto refused = [&](const std::function<void(transactional_processor_config&)>& change) {
    transactional_processor_config config = settings();
    change(config);
    try {
      const transactional_processor made(config);
    } catch (const error& failure) {
      return failure == client_errc::invalid_config;
    }
    return false;
  };
  REQUIRE(refused([](auto& config) { config.consumer.group_id.clear(); }));
  REQUIRE(refused([](auto& config) { config.producer.transactional_id.clear(); }));
  REQUIRE(refused([](auto& config) { config.topics.clear(); }));
  REQUIRE(refused([](auto& config) { config.batch_records_max = 0; }));
  REQUIRE(refused([](auto& config) { config.batch_time_max = -1ms; }));
  REQUIRE(refused([](auto& config) { config.batch_time_max = config.producer.transaction_timeout; }));
  REQUIRE(refused([](auto& config) { config.producer.bootstrap_servers = "nowhere"; }));
  REQUIRE_FALSE(refused([](auto&) {}));
  transactional_processor closed(settings());
  REQUIRE_FALSE(closed.close());
  REQUIRE_THROWS_AS(closed.run([](const record_view&, transactional_output&) {}), error);
}

TEST_CASE_METHOD(processing_fixture, "a processor whose InitProducerId is rejected throws, and can be run again") {
  write(0, 10);
  constexpr auto denied = broker_errc::transactional_id_authorization_failed;
  cluster.control(api_key::init_producer_id, [](auto& request) { return request.fail(denied); });
  transactional_processor one(settings());
  std::stop_source stop;
  int handled = 0;
  const auto handler = [&](const record_view& record, transactional_output& output) {
    copy(record, output);
    ++handled;
  };
  error thrown;
  try {
    one.run(handler);
  } catch (const error& failure) {
    thrown = failure;
  }
  REQUIRE(thrown == denied);
  REQUIRE(handled == 0);
  cluster.remove_all_controls();
  const std::jthread watch([&] {
    (void)all_stored();
    stop.request_stop();
  });
  one.run(handler, stop.get_token());
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "a processor whose InitProducerId never completes stops without an error") {
  write(0, 10);
  std::stop_source stop;
  cluster.control(api_key::init_producer_id, [stop](auto& request) mutable {
    stop.request_stop();
    return request.fail(broker_errc::concurrent_transactions);
  });
  transactional_processor one(settings());
  int handled = 0;
  one.run([&](const record_view&, transactional_output&) { ++handled; }, stop.get_token());
  REQUIRE(handled == 0);
  REQUIRE(stored() == 0);
}

TEST_CASE_METHOD(processing_fixture, "a processor whose lookup of the restart offset fails duplicates no record") {
  const auto code = GENERATE(broker_errc::coordinator_load_in_progress, broker_errc::group_authorization_failed);
  CAPTURE(static_cast<int>(code));
  write(0, 50);
  // The transaction is committed, which the processor can learn only from the group's offsets.
  const auto is_hidden = std::make_shared<std::atomic<bool>>();
  const auto hide_outcome = [this, code, is_hidden](auto& request) {
    *is_hidden = true;
    cluster.control(api_key::offset_fetch, [code](auto& lookup) { return lookup.fail(code); });
    return request.apply_then_fail(broker_errc::unsupported_for_message_format);
  };
  cluster.control(api_key::end_txn, hide_outcome, 1);
  transactional_processor one(settings());
  std::stop_source stop;
  const std::jthread watch([&] {
    (void)all_stored();
    stop.request_stop();
  });
  const bool is_final = code == broker_errc::group_authorization_failed;
  error thrown;
  try {
    one.run(copy, stop.get_token(), [&](const error& failure) {
      if (!is_final && failure == client_errc::timed_out && *is_hidden) cluster.remove_all_controls();
    });
  } catch (const error& failure) {
    thrown = failure;
  }
  if (is_final) {
    REQUIRE(thrown == code);
    cluster.remove_all_controls();
    one.run(copy, stop.get_token());
  } else {
    REQUIRE_FALSE(thrown);
  }
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture,
                 "a processor whose send fails aborts and retries, even if the handler catches it") {
  const bool rethrows = GENERATE(false, true);
  write(0, 10);
  transactional_processor_config config = settings();
  config.producer.allow_auto_create_topics = false;
  config.producer.max_block = 200ms;
  std::atomic<bool> has_failed = false;
  running one(config, [&](const record_view& record, transactional_output& output) {
    copy(record, output);
    if (has_failed) return;
    try {
      output.send({.topic = "missing", .value = record.value()});
    } catch (const error&) {
      has_failed = true;
    }
    if (rethrows) copy(record, output);
  });
  REQUIRE(all_stored());
  REQUIRE_FALSE(one.stop());
  REQUIRE(one.processor().counts().aborted >= 1);
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "a processor whose send and abort fail continues only with a new producer") {
  write(0, 9);
  constexpr auto fatal = broker_errc::unsupported_for_message_format;
  cluster.control(api_key::end_txn, [](fake_request& one) { return one.fail(fatal); }, 1);
  transactional_processor_config config = settings();
  config.producer.allow_auto_create_topics = false;
  config.producer.max_block = 50ms;  // ends before the loop's next sign of life, which would also stop it
  config.batch_time_max = 10s;
  config.batch_records_max = 9;
  std::atomic<int> calls = 0;
  running one(config, [&](const record_view& record, transactional_output& output) {
    copy(record, output);
    if (++calls != 2) return;
    // Without written output, the abort would need no request.
    (void)until(
        [&] { return cluster.end_offset("out", 0) + cluster.end_offset("out", 1) + cluster.end_offset("out", 2) > 0; });
    output.send({.topic = "missing"});
  });
  REQUIRE(all_stored());
  CHECK_FALSE(one.was_reported(fatal));  // as it would be by a transaction that the failed producer begins
  CHECK(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "a processor whose commit times out repeats the commit and not the records") {
  write(0, 1);
  const auto is_committing = std::make_shared<std::atomic<bool>>();
  cluster.control(api_key::end_txn, [is_committing](auto& request) {
    *is_committing = true;
    return request.fail(broker_errc::concurrent_transactions);
  });
  transactional_processor one(settings());
  std::stop_source stop;
  int timeouts = 0;
  one.run(copy, stop.get_token(), [&](const error& failure) {
    if (!*is_committing || failure != client_errc::timed_out) return;
    stop.request_stop();  // does not end the wait for the outcome
    if (++timeouts == 2) cluster.remove_all_controls();
  });
  REQUIRE(one.counts().committed == 1);
  REQUIRE(one.counts().aborted == 0);
  REQUIRE(all_stored());
  REQUIRE(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "a processor commits no output of a deleted topic with the offsets of another") {
  write(0, 1);
  cluster.create_topic("retired");
  cluster.append("retired", 0, {{.value = "last"}});
  transactional_processor_config config = settings();
  config.topics.emplace_back("retired");
  config.batch_records_max = 2;
  config.batch_time_max = 3s;
  int calls = 0;
  const running one(config, [&](const record_view& record, transactional_output& output) {
    copy(record, output);
    if (++calls == 2) cluster.delete_topic("retired");
  });
  REQUIRE(all_stored());
  CHECK(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "a processor whose commit fails between two records writes each output once") {
  using kind = fake_verdict::kind;
  const auto fault = GENERATE(fake_verdict{kind::fail, broker_errc::transaction_abortable, {}},
                              fake_verdict{kind::fail, broker_errc::unsupported_for_message_format, {}},
                              fake_verdict{kind::apply_then_fail, broker_errc::unsupported_for_message_format, {}});
  const std::string assignors = GENERATE("range", "cooperative-sticky");
  CAPTURE(fault.code, assignors);
  write(0, 18);
  cluster.control(api_key::end_txn, [fault](auto&) { return fault; }, 1);
  transactional_processor_config config = settings();
  config.consumer.assignors = assignors;
  config.batch_time_max = 2s;
  std::atomic<bool> has_begun = false;
  const running first(config, [&](const record_view& record, transactional_output& output) {
    copy(record, output);
    has_begun = true;
    take(110ms);
  });
  REQUIRE(until([&] { return has_begun.load(); }));
  config.producer.transactional_id = "p2";
  const running second(config);
  REQUIRE(all_stored());
  CHECK(seen() == expected());
}

TEST_CASE_METHOD(processing_fixture, "a processor handles no record until its first positions are committed") {
  cluster.control(api_key::txn_offset_commit,
                  [](auto& request) { return request.fail(broker_errc::illegal_generation); });
  transactional_processor_config config = settings();
  config.consumer.offset_reset = offset_reset::latest;
  running one(config);
  REQUIRE(until([&] { return one.processor().counts().aborted >= 3; }));
  write(0, 9);
  REQUIRE(until([&] { return one.processor().counts().aborted >= 7; }));
  CHECK(cluster.end_offset("out", 0) == 0);
  cluster.remove_all_controls();
  REQUIRE(all_stored());
  CHECK(seen() == expected());
}

TEST_CASE("a processor whose producer fails between two transactions handles each record once") {
  processing_fixture self;
  self.cluster = fake_cluster({.broker_version = "3.9", .default_partitions = partition_count});
  self.cluster.create_topic("in", partition_count);
  self.write(0, 30);
  // After a lost response, the commit succeeds, but the next transaction needs a new epoch.
  const auto lose = [&](fake_request& commit) {
    self.cluster.control(
        api_key::init_producer_id, [](auto& one) { return one.fail(broker_errc::invalid_request); }, 1);
    return commit.apply_then_drop();
  };
  self.cluster.control(api_key::end_txn, lose, 1);
  std::atomic<int> calls = 0;
  const running one(self.settings(), [&](const record_view& record, transactional_output& output) {
    ++calls;
    processing_fixture::copy(record, output);
  });
  REQUIRE(self.all_stored());
  CHECK(calls == 30);
  CHECK(self.seen() == self.expected());
}

}  // namespace
}  // namespace kafka
