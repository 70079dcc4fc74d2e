// SPDX-License-Identifier: Apache-2.0
// What the next owner of a partition skips, and what it must not skip: docs/parallel-processing.md#stored-progress.
#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <stdexcept>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/io_context.hpp>
#include <kafka/async_consumer.hpp>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>

#include "fake/group_cluster.hpp"
#include "support/catch.hpp"
#include "support/progress_texts.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

/// One partition, and handlers that write the value of each record into a table with one row per key.
class progress_fixture : public group_cluster {
 public:
  explicit progress_fixture(fake_cluster_options options = {}) : group_cluster(1, std::move(options)) {}

  /// Each record in a batch of its own. `key_of` gets the offset, which is also the end of the value.
  template <class KeyOf>
  void append(std::int64_t count, const KeyOf& key_of, const std::string& prefix = "old ") {
    for (std::int64_t offset = cluster.end_offset("t", 0); count-- > 0; ++offset) {
      cluster.append("t", 0, {{.key = key_of(offset), .value = prefix + std::to_string(offset)}});
    }
  }
  static std::string own_key(std::int64_t offset) { return std::to_string(offset); }
  /// The first record has a key of its own, and the others share five.
  static std::string few_keys(std::int64_t offset) { return offset == 0 ? "first" : std::to_string(offset % 5); }
  void truncate(std::int64_t end) { cluster.elect_uncleanly("t", 0, cluster.leader("t", 0), end); }

  void apply(const record_view& record) {
    const std::lock_guard lock(mutex_);
    table_[record.key().str()] = record.value().str();
    ++calls;
  }
  /// The keys whose row is not their last value in the log.
  [[nodiscard]] std::size_t wrong_rows() {
    std::map<std::string, std::string> last;
    for (const fake_record& one : cluster.records("t", 0)) last[*one.key] = *one.value;
    const std::lock_guard lock(mutex_);
    return std::erase_if(last, [&](const auto& one) { return table_[one.first] != one.second; });
  }
  /// Runs run_parallel until `others` records are handled, while the one at `blocked` waits. Then that one fails.
  void fail_at(consumer& reader, std::int64_t blocked, int others, const std::function<void()>& before_failing = {}) {
    const int wanted = calls + others;
    const auto handle = [&](const record_view& record) {
      if (record.offset() != blocked) return apply(record);
      (void)until([&] { return calls >= wanted; });
      if (before_failing) before_failing();
      throw std::runtime_error("blocked");
    };
    REQUIRE_THROWS_AS(reader.run_parallel(4, handle), std::runtime_error);
  }
  void leave_ranges(std::int64_t blocked, int others, const std::function<void()>& before_failing = {}) {
    consumer first = member();
    fail_at(first, blocked, others, before_failing);
    REQUIRE_FALSE(first.close());
  }
  /// Handles everything up to a new last record.
  void finish(consumer& reader, bool is_parallel = true) {
    append(1, [](std::int64_t) { return "last"; });
    std::jthread watch([&] {
      (void)until([&] { return stored() == cluster.end_offset("t", 0); });
      reader.stop();
    });
    const auto handle = [this](const record_view& record) { apply(record); };
    is_parallel ? reader.run_parallel(4, handle) : reader.run(handle);
  }
  void finish(bool is_parallel = true) {
    consumer last = assigned();
    finish(last, is_parallel);
  }
  /// Needs no rebalance after a member that crashed.
  [[nodiscard]] consumer assigned(const std::optional<consumer_config>& config = {}) const {
    consumer out(config.value_or(settings()));
    out.assign({{"t", 0}});
    return out;
  }
  [[nodiscard]] group_offset committed() const { return consumer(settings()).committed(std::vector{only}).at(0); }
  void commit_version_1(const client::processed_ranges& handled) {
    const std::string text = test::version_1_text(handled, {"g", *cluster.topic_id("t"), 0, 0});
    consumer(settings()).commit(std::vector<group_offset>{{only, 0, -1, text}});
  }

  const topic_partition only{"t", 0};
  std::atomic<int> calls = 0;

 private:
  std::mutex mutex_;
  std::map<std::string, std::string> table_;
};

TEST_CASE_METHOD(progress_fixture,
                 "each key ends with its last value if more ranges are processed than the commit metadata can hold") {
  // Short ranges first, and a long one at the end. The blocked key comes last, too, so that its gaps cannot be closed.
  append(2000, [](std::int64_t offset) {
    return offset < 1800 && offset % 2 == 0 ? "blocked" : std::to_string(offset % 100);
  });
  append(600, [](std::int64_t offset) { return offset % 2 == 0 ? "blocked" : "late " + std::to_string(offset); });
  leave_ranges(0, 1400);
  REQUIRE(committed().metadata.size() > 1000);
  finish(GENERATE(true, false));
  CHECK(wrong_rows() == 0);
}

TEST_CASE_METHOD(progress_fixture, "each key ends with its last value if a member has polled some records in between") {
  const std::string ending = GENERATE("close", "commit", "crash");
  const bool subscribes = ending != "crash" && GENERATE(false, true);
  CAPTURE(ending, subscribes);
  append(50, few_keys);
  leave_ranges(0, 49);
  consumer_config config = settings();
  config.poll_records_max = 10;
  config.auto_commit = ending == "close";
  {
    consumer polling = subscribes ? member(config) : assigned(config);
    const records polled = polling.poll(30s);
    REQUIRE(polled.size() == 10);
    CHECK(committed().metadata.empty());
    for (const record_view& record : polled) apply(record);
    if (ending == "commit") polling.commit();
    if (ending != "crash") REQUIRE_FALSE(polling.close());
  }
  finish();
  CHECK(wrong_rows() == 0);
}

TEST_CASE_METHOD(progress_fixture, "a consumer that polls after its own run_parallel removes the ranges first") {
  append(50, few_keys);
  consumer reader = member();
  fail_at(reader, 0, 49);
  REQUIRE_FALSE(reader.committed(std::vector{only}).at(0).metadata.empty());
  REQUIRE_FALSE(reader.poll(30s).empty());
  CHECK(committed().metadata.empty());
}

TEST_CASE_METHOD(progress_fixture, "a loop removes the ranges before it repeats records after a seek") {
  append(50, few_keys);
  leave_ranges(0, 49);
  consumer reader = member();
  REQUIRE(until([&] { return reader.keep_alive(), !reader.assigned().empty(); }));
  reader.seek(only, position::at(1));
  std::string metadata = "unknown";
  reader.run([&](const record_view&) {
    metadata = committed().metadata;
    reader.stop();
  });
  CHECK(metadata.empty());
}

TEST_CASE_METHOD(progress_fixture, "a loop that seeks back after it has skipped ranges processes their records") {
  append(400, own_key);
  client::processed_ranges odd{{}, 0};
  for (std::int64_t offset = 1; offset < 400; offset += 2) odd.ranges.push_back({offset, offset + 1});
  commit_version_1(odd);
  consumer reader = assigned();
  std::vector<std::int64_t> seen;
  reader.run([&](const record_view& record) {
    seen.push_back(record.offset());
    if (seen.size() == 2) reader.seek(only, position::at(0));
    if (record.offset() == 398) reader.stop();
  });
  std::vector<std::int64_t> expected{0, 2};
  for (std::int64_t offset = 0; offset <= 398; ++offset) expected.push_back(offset);
  CHECK(seen == expected);
}

TEST_CASE_METHOD(progress_fixture, "poll returns records even if it may not remove the ranges") {
  append(50, few_keys);
  leave_ranges(0, 49);
  cluster.control(api_key::offset_commit, [](auto& request) { return request.fail(broker_errc::unknown_member_id); });
  consumer_config config = settings();
  config.auto_commit = false;
  CHECK_FALSE(assigned(config).poll(30s).empty());
}

TEST_CASE_METHOD(progress_fixture, "poll returns no records while the removal of the ranges is retried") {
  append(50, few_keys);
  leave_ranges(0, 49);
  cluster.control(
      api_key::offset_commit, [](auto& request) { return request.fail(broker_errc::coordinator_load_in_progress); }, 4);
  consumer_config config = settings();
  config.auto_commit = false;
  config.max_poll_interval = 200ms;  // less than the retries take
  consumer reader = assigned(config);
  REQUIRE_FALSE(reader.poll(30s).empty());
  CHECK(committed().metadata.empty());
}

TEST_CASE_METHOD(progress_fixture, "a loop that is interrupted between processed ranges preserves them") {
  const std::string loop = GENERATE("run", "run_batches", "run_parallel");
  const std::string interruption = GENERATE("stop", "throw", "pause");
  const std::string ending = GENERATE("crash", "close", "commit", "again");
  const std::size_t poll_records_max = GENERATE(1U, 500U);
  CAPTURE(loop, interruption, ending, poll_records_max);
  const auto is_open = [](std::int64_t offset) { return offset % 10 == 0; };
  append(40, [&](std::int64_t offset) { return is_open(offset) ? "blocked" : own_key(offset); });
  consumer_config config = settings();
  config.poll_records_max = poll_records_max;
  config.fetch_wait_max = 10ms;
  {
    consumer first = assigned(config);
    fail_at(first, 0, 36);
    REQUIRE_FALSE(first.close());
  }
  std::atomic<int> repeated = 0;
  const auto process = [&](const record_view& record) {
    if (!is_open(record.offset())) ++repeated;
    apply(record);
  };
  {
    consumer reader = assigned(config);
    const auto run_once = [&] {
      std::stop_source stop;
      const auto handle = [&](const record_view& record) {
        if (interruption == "throw" && record.offset() > 0) throw std::domain_error("not now");
        process(record);
        if (interruption == "pause") reader.pause({only});
        if (interruption != "throw") stop.request_stop();
      };
      const auto handle_all = [&](const records& batch) {
        for (const record_view& record : batch) handle(record);
      };
      try {
        if (loop == "run") reader.run(handle, stop.get_token());
        if (loop == "run_batches") reader.run_batches(handle_all, stop.get_token());
        if (loop == "run_parallel") reader.run_parallel(2, handle, stop.get_token());
      } catch (const std::domain_error&) {
        CHECK(interruption == "throw");
      }
    };
    run_once();
    if (ending == "again" && calls < 40) {
      reader.resume({only});
      run_once();
    }
    if (ending == "commit") reader.commit();
    (void)reader.committed(std::vector{only});  // waits for the loop's commits
    if (ending == "close") REQUIRE_FALSE(reader.close());
  }
  append(1, own_key);
  consumer last = assigned(config);
  last.run([&](const record_view& record) {
    process(record);
    if (record.offset() == 40) last.stop();
  });
  CHECK(repeated == 0);
  CHECK(wrong_rows() == 0);
}

TEST_CASE_METHOD(progress_fixture, "run carries over the processed ranges that it has not reached") {
  append(50, [](std::int64_t offset) { return offset % 10 == 0 ? "blocked" : own_key(offset); });
  leave_ranges(0, 45);
  consumer_config config = settings();
  config.poll_records_max = 1;
  consumer second = member(config);
  second.run([&](const record_view& record) {
    apply(record);
    second.stop();
  });
  REQUIRE_FALSE(second.close());
  finish();
  CHECK(calls == 51);
  CHECK(wrong_rows() == 0);
}

TEST_CASE_METHOD(
    progress_fixture,
    "version 1 progress metadata skips its records unless an earlier record with the same key is delivered") {
  append(20, [](std::int64_t offset) { return offset % 10 == 0 ? "repeated" : own_key(offset); });
  commit_version_1({{{1, 20}}, 0});
  if (GENERATE(false, true)) {
    consumer_config config = settings();
    config.poll_records_max = 1;
    consumer second = assigned(config);
    second.run([&](const record_view& record) {
      apply(record);
      second.stop();
    });
    REQUIRE_FALSE(second.close());
    finish();
    CHECK(calls == 21);  // what was not checked is not passed on
  } else {
    finish(GENERATE(true, false));
    CHECK(calls == 3);
    CHECK(wrong_rows() == 18);
  }
}

TEST_CASE_METHOD(progress_fixture, "records with a lower leader epoch than the progress metadata are processed") {
  append(20, own_key);
  commit_version_1({{{1, 20}}, 1});
  finish(GENERATE(true, false));
  CHECK(wrong_rows() == 0);
}

TEST_CASE_METHOD(progress_fixture, "ranges are skipped across a change of leader") {
  append(20, own_key);
  truncate(20);
  append(20, own_key);
  leave_ranges(0, 39);
  finish();
  CHECK(calls == 41);
}

TEST_CASE_METHOD(progress_fixture, "ranges are skipped if their leader epoch begins several fetches after the offset") {
  const std::string next = GENERATE("the same consumer", "a member", "manual assignment");
  const bool is_parallel = GENERATE(true, false);
  CAPTURE(next, is_parallel);
  append(20, own_key);
  cluster.move_leader("t", 0, cluster.leader("t", 0));
  append(20, own_key);
  consumer_config config = settings();
  config.partition_fetch_bytes_max = 200;
  consumer reader = member(config);
  fail_at(reader, 0, 39);
  if (next != "the same consumer") {
    REQUIRE_FALSE(reader.close());
    reader = next == "a member" ? member(config) : assigned(config);
  }
  finish(reader, is_parallel);
  CHECK(calls == 41);
  CHECK(wrong_rows() == 0);
}

TEST_CASE_METHOD(progress_fixture, "records that replace processed ones while run_parallel is running are processed") {
  with_both_protocols();
  const std::int64_t blocked = GENERATE(10, 70);
  CAPTURE(blocked);
  append(100, [&](std::int64_t offset) { return offset == blocked || offset == 90 ? "blocked" : own_key(offset); });
  consumer first = member();
  fail_at(first, blocked, 98, [&] {
    truncate(50);
    append(1, [](std::int64_t) { return "blocked"; }, "new ");
    (void)until([&] { return first.position_of(only) == 51; });
  });
  REQUIRE_FALSE(first.close());
  append(59, own_key, "new ");
  finish();
  CHECK(wrong_rows() == 0);
}

TEST_CASE_METHOD(progress_fixture, "a loop that fails commits a leader epoch, so that a later truncation is noticed") {
  const std::string loop = GENERATE("run", "run_batches", "run_parallel");
  CAPTURE(loop);
  truncate(0);
  append(30, own_key);
  consumer_config config = settings();
  config.poll_records_max = 20;
  consumer first = member(config);
  const auto handle = [&](const record_view& record) {
    if (record.offset() == 25) throw std::runtime_error("failed");
    apply(record);
  };
  const auto handle_all = [&](const records& batch) {
    for (const record_view& record : batch) handle(record);
  };
  if (loop == "run") REQUIRE_THROWS(first.run(handle));
  if (loop == "run_batches") REQUIRE_THROWS(first.run_batches(handle_all));
  if (loop == "run_parallel") REQUIRE_THROWS(first.run_parallel(2, handle));
  REQUIRE_FALSE(first.close());
  CHECK(committed().leader_epoch == 1);
  truncate(10);
  append(30, own_key, "new ");
  finish();
  CHECK(wrong_rows() == 0);
}

TEST_CASE_METHOD(progress_fixture,
                 "an automatic commit has the leader epoch of its own offset, not that of later records") {
  consumer_config config = settings();
  config.auto_commit_interval = 1ms;
  append(10, own_key);
  consumer reader = member(config);
  for (std::size_t count = 0; count < 10;) count += reader.poll(30s).size();
  truncate(5);
  append(1, own_key, "new ");
  REQUIRE(reader.poll(30s).size() == 1);
  const std::uint64_t commits = reader.metrics().commits;
  REQUIRE(until([&] { return reader.keep_alive(), reader.metrics().commits > commits + 3; }));
  const group_offset last = committed();
  CHECK(last.offset <= 10);
  CHECK(last.leader_epoch == 0);
}

TEST_CASE_METHOD(progress_fixture, "committed returns the offsets of an earlier commit_async") {
  consumer reader = assigned();
  cluster.control(
      api_key::offset_commit, [](auto& request) { return request.fail(broker_errc::coordinator_load_in_progress); }, 2);
  for (const std::int64_t offset : {10, 50}) reader.commit_async(std::vector<group_offset>{{only, offset}});
  const std::vector<group_offset> found = reader.committed(std::vector{only});
  REQUIRE(found.size() == 1);
  CHECK(found[0].offset == 50);
}

TEST_CASE_METHOD(progress_fixture, "the removal of the ranges does not store the offset of a cancelled commit") {
  append(50, few_keys);
  leave_ranges(0, 49);
  consumer_config config = settings();
  config.auto_commit = false;
  boost::asio::io_context context;
  const auto run_until = [&](const auto& done) {
    return until([&] { return context.restart(), context.poll(), done(); });
  };
  async::consumer reader(context, config);
  reader.subscribe({"t"});
  REQUIRE(run_until([&] { return reader.keep_alive(), !reader.assigned().empty(); }));
  boost::asio::cancellation_signal signal;
  error failure;
  reader.async_commit(std::vector<group_offset>{{only, 30, -1, {}}}, failure,
                      boost::asio::bind_cancellation_slot(signal.slot(), [](auto&&...) {}));
  signal.emit(boost::asio::cancellation_type::terminal);
  REQUIRE(run_until([&] { return failure == client_errc::cancelled; }));
  REQUIRE_FALSE(committed().metadata.empty());
  bool has_records = false;
  reader.async_poll([&](const auto&, const records& polled) { has_records = !polled.empty(); });
  REQUIRE(run_until([&] { return has_records; }));
  CHECK(committed().metadata.empty());
  CHECK(stored() == 0);
}

}  // namespace
}  // namespace kafka
