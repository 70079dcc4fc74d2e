// SPDX-License-Identifier: Apache-2.0
// Polls and commits while a handler of run or run_batches has not returned.
#include <atomic>
#include <optional>
#include <string>
#include <vector>

#include "fake/group_cluster.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct handler_fixture : group_cluster {
  handler_fixture() : group_cluster(1) { cluster.append("t", 0, std::vector<fake_record>(100, {.value = "v"})); }
  void run(const std::string& loop, const std::function<void(std::int64_t offset)>& handler) {
    if (loop == "run") return reader.run([&](const record_view& record) { handler(record.offset()); });
    reader.run_batches([&](const records& batch) {
      for (const record_view& record : batch) handler(record.offset());
    });
  }
  std::int64_t committed() { return reader.committed({only}).at(0).offset; }

  const topic_partition only{"t", 0};
  consumer reader = member();
};

TEST_CASE_METHOD(handler_fixture, "a handler that has paused all partitions may poll, and misses no record") {
  std::int64_t next = 0;
  run(GENERATE("run", "run_batches"), [&](std::int64_t offset) {
    REQUIRE(offset == next++);
    if (offset == 99) reader.stop();
    if (offset != 10) return;
    reader.pause(reader.assigned());
    CHECK(reader.poll(0ms).empty());
    CHECK(reader.poll(5ms).empty());
    reader.wakeup();
    CHECK(reader.poll(1h).empty());
    CHECK(committed() <= 10);
    reader.resume(reader.assigned());
  });
  CHECK(committed() == 100);
}

TEST_CASE_METHOD(handler_fixture, "a commit from a commit callback leaves out the records of a running handler") {
  const std::string loop = GENERATE("run", "run_batches");
  std::atomic<bool> is_committed = false;
  run(loop, [&](std::int64_t offset) {
    if (offset != 10) return;
    REQUIRE(reader.position_of(only) > offset);
    reader.commit_async(std::vector<group_offset>{{only, 0}},
                        [&](const error&) { reader.commit_async([&](const error&) { is_committed = true; }); });
    REQUIRE(until([&] { return is_committed.load(); }));
    CHECK(stored() == (loop == "run" ? 10 : 0));
    reader.stop();
  });
}

TEST_CASE_METHOD(handler_fixture, "a close in a handler keeps the offset that the handler has committed") {
  run(GENERATE("run", "run_batches"), [&](std::int64_t offset) {
    if (offset != 10) return;
    reader.commit(std::vector<group_offset>{{only, 11}});
    reader.stop();
    CHECK_FALSE(reader.close());
  });
  CHECK(stored() == 11);
}

TEST_CASE_METHOD(handler_fixture, "run calls the handler no more after a commit callback has closed the consumer") {
  std::atomic<bool> is_closed = false;
  std::int64_t last = -1;
  const auto handler = [&](std::int64_t offset) {
    if (last = offset; offset != 10) return;
    reader.commit_async([&](const error&) {
      (void)reader.close();
      is_closed = true;
    });
    REQUIRE(until([&] { return is_closed.load(); }));
  };
  CHECK_THROWS_AS(run("run", handler), error);
  CHECK(last == 10);
}

TEST_CASE_METHOD(handler_fixture, "a handler's seek skips no record whose own seek is still being looked up") {
  std::atomic<bool> has_eighth = false, is_sought = false, is_retried = false;
  std::atomic<int> fifths = 0;
  cluster.create_topic("keys");
  for (int key = 0; key < 10; ++key) cluster.append("keys", 0, {{.key = std::to_string(key), .value = "v"}});
  const topic_partition keyed{"keys", 0};
  reader.subscribe({"keys"});
  reader.run_parallel(4, [&](const record_view& record) {
    if (record.offset() == 5 && ++fifths == 1) {
      (void)until([&] { return has_eighth.load(); });
      cluster.control(
          api_key::list_offsets,
          [&](fake_request& request) {
            (void)until([&] { return is_retried.load(); });
            return request.pass();
          },
          1);
      reader.seek(keyed, position::oldest());
      is_sought = true;
    } else if (record.offset() == 8 && !has_eighth.exchange(true)) {
      (void)until([&] { return is_sought.load(); });
      reader.seek(keyed, position::at(8));
      is_retried = true;
    } else if (record.offset() == 8) {
      (void)until([&] { return fifths > 1; });
      reader.stop();
    }
  });
  CHECK(fifths == 2);
}

TEST_CASE("a close in a listener that keep_alive has called commits no record of the last poll") {
  group_cluster group(1);
  group.with_both_protocols();
  group.cluster.append("t", 0, std::vector<fake_record>(100, {.value = "v"}));
  std::optional<consumer> reader;
  bool is_closed = false;
  consumer_config config = group.settings();
  config.poll_records_max = 20;
  config.on_rebalance.on_revoked = [&](const auto&) { is_closed = !reader->close(); };
  reader.emplace(group_cluster::member(config));
  REQUIRE(reader->poll(1min).size() == 20);
  REQUIRE(reader->poll(1min).size() == 20);
  reader->unsubscribe();
  REQUIRE(group_cluster::until([&] {
    if (!is_closed) reader->keep_alive();
    return is_closed;
  }));
  CHECK(group.stored() <= 20);
}

}  // namespace
}  // namespace kafka
