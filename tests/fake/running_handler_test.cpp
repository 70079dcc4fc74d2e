// SPDX-License-Identifier: Apache-2.0
// Polls and commits while a handler of run or run_batches has not returned.
#include <atomic>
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

}  // namespace
}  // namespace kafka
