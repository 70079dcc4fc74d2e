// SPDX-License-Identifier: Apache-2.0
// How often the loops commit, and what makes them commit earlier.
#include <algorithm>
#include <atomic>
#include <optional>
#include <vector>

#include <kafka/producer.hpp>

#include "fake/group_cluster.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct pacing_fixture : group_cluster {
  enum class loop : std::uint8_t { run, batches, parallel };

  pacing_fixture() : group_cluster(1), how(GENERATE(loop::run, loop::batches, loop::parallel)) {
    config.auto_commit_interval = 1h;
    config.commit_first_position = false;
  }

  /// Starts the loop, and waits until it has committed a first record.
  void start() {
    reader.emplace(member(config));
    thread = std::jthread([this](const std::stop_token& stop) {
      const auto handle = [this](const record_view& record) {
        if (record.value().view() == "act") action();
        ++handled;
      };
      const auto handle_all = [&](const records& batch) {
        for (const record_view& record : batch) handle(record);
      };
      if (how == loop::run) reader->run(handle, stop);
      if (how == loop::batches) reader->run_batches(handle_all, stop);
      if (how == loop::parallel) reader->run_parallel(2, handle, stop);
    });
    process();
    REQUIRE(until([&] { return stored() == 1; }));
  }
  void process(const char* value = "plain") {
    const int before = handled;
    cluster.append("t", 0, {{.value = value}});
    REQUIRE(until([&] { return handled > before; }));
  }
  /// Processes a second record, whose commit is held back for an hour.
  void hold_commit() {
    config.loop_commit_interval = 1h;
    start();
    process();
    REQUIRE_FALSE(until([&] { return stored() != 1; }, 1s));
  }
  [[nodiscard]] std::ptrdiff_t commits() const {
    return std::ranges::count(cluster.requests(), api_key::offset_commit, &recorded_request::key);
  }

  const loop how;
  const topic_partition where{"t", 0};
  consumer_config config = settings();
  std::function<void()> action;
  std::atomic<int> handled = 0;
  std::optional<consumer> reader;
  std::jthread thread;
};

TEST_CASE_METHOD(pacing_fixture, "a busy loop commits once in each loop_commit_interval, and with 0 after each poll") {
  const std::chrono::milliseconds interval = GENERATE(0ms, 100ms, 1000ms);
  CAPTURE(static_cast<int>(how), interval.count());
  config.loop_commit_interval = interval;
  start();
  const std::ptrdiff_t before = commits();
  const auto begun = std::chrono::steady_clock::now();
  while (std::chrono::steady_clock::now() < begun + 5s) {
    process();
    (void)until([] { return false; }, 10ms);
  }
  const auto took = std::chrono::steady_clock::now() - begun;
  const std::ptrdiff_t made = commits() - before;
  if (interval == 0ms && how != loop::parallel) {
    CHECK(made >= handled - 2);
  } else {
    const std::ptrdiff_t intervals = took / std::max(interval, 100ms);
    CHECK(made <= intervals + 1);
    CHECK(made >= intervals * 3 / 4);
  }
  CHECK(until([&] { return stored() == handled; }, interval + 300ms));
}

TEST_CASE_METHOD(pacing_fixture, "a loop commits at once if its last commit is older than loop_commit_interval") {
  config.loop_commit_interval = 10s;
  start();
  (void)until([] { return false; }, 11s);
  process();
  CHECK(until([&] { return stored() == 2; }, 1s));
}

TEST_CASE_METHOD(pacing_fixture, "a commit that is held back is made in time while the handler is stuck") {
  config.loop_commit_interval = 3s;
  std::atomic<bool> was_committed = false;
  action = [&] { was_committed = until([&] { return stored() == 2; }, 3500ms); };
  start();
  process();
  process("act");
  CHECK(was_committed);
}

TEST_CASE_METHOD(pacing_fixture, "an idle loop commits no more often than a long loop_commit_interval allows") {
  config.auto_commit_interval = 100ms;
  config.loop_commit_interval = 20s;
  start();
  const std::ptrdiff_t before = commits();
  CHECK_FALSE(until([&] { return commits() > before; }, 15s));
  CHECK(until([&] { return commits() > before; }, 10s));
}

TEST_CASE_METHOD(pacing_fixture, "a commit that is held back is made when the loop ends") {
  config.auto_commit = false;
  hold_commit();
  thread = {};
  CHECK(until([&] { return stored() == 2; }));
}

TEST_CASE_METHOD(pacing_fixture, "a commit that is held back is made before a revocation") {
  with_both_protocols();
  config = settings();
  config.auto_commit_interval = 1h;
  std::atomic<bool> was_committed = false;
  config.on_rebalance.on_revoked = [&](const auto&) { was_committed = until([&] { return stored() >= 2; }); };
  action = [&] { reader->subscribe({"other"}); };
  cluster.create_topic("other");
  hold_commit();
  process("act");
  CHECK(until([&] { return was_committed.load(); }));
  thread = {};
}

TEST_CASE_METHOD(pacing_fixture, "a handler's lookup of the committed offset includes the commit that is held back") {
  std::atomic<std::int64_t> found = -1;
  action = [&] { found = reader->committed({where}).at(0).offset; };
  hold_commit();
  process("act");
  CHECK(found == 2);
}

TEST_CASE_METHOD(pacing_fixture, "a commit that is held back is made before the explicit commit of a handler") {
  std::atomic<std::int64_t> found = -1;
  action = [&] {
    reader->commit(std::vector<group_offset>{{where, 0}});
    found = stored();
  };
  hold_commit();
  const std::ptrdiff_t before = commits();
  process("act");
  CHECK(found == 0);
  CHECK(commits() >= before + 2);
}

TEST_CASE_METHOD(pacing_fixture, "a commit that is held back is made before a handler's commit without offsets") {
  std::atomic<std::ptrdiff_t> made = -1;
  action = [&] {
    const std::ptrdiff_t before = commits();
    reader->commit();
    made = commits() - before;
  };
  hold_commit();
  process("act");
  CHECK(made == 2);
}

TEST_CASE_METHOD(pacing_fixture, "a loop holds back no commit that could overwrite the offsets of a transaction") {
  config.loop_commit_interval = 3s;
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "id"});
  sender.init_transactions();
  std::atomic<int> overwritten = 0;
  action = [&] {
    const std::vector<group_offset> next{{where, handled + 1}};
    sender.begin();
    sender.send_offsets(next, reader->group_metadata());
    sender.commit();
    overwritten += until([&] { return stored() != next[0].offset; }, 4s) ? 1 : 0;
  };
  start();
  for (int round = 0; round < 3; ++round) {
    process();
    (void)until([] { return false; }, 500ms);
    process("act");
  }
  CHECK(overwritten == 0);
}

TEST_CASE_METHOD(pacing_fixture, "a commit that is held back is made when a handler gets the group's metadata") {
  std::atomic<bool> was_committed = false;
  action = [&] {
    (void)reader->group_metadata();
    was_committed = until([&] { return stored() == 2; }, 50ms);
  };
  hold_commit();
  process("act");
  CHECK(was_committed);
}

TEST_CASE_METHOD(pacing_fixture, "a loop still holds back commits if transactions commit offsets for another group") {
  hold_commit();
  producer sender({.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "id"});
  sender.init_transactions();
  sender.begin();
  sender.send_offsets(std::vector<group_offset>{{where, 1}}, {.group_id = "other"});
  sender.commit();
  CHECK_FALSE(until([&] { return stored() != 1; }, 1s));
}

TEST_CASE_METHOD(pacing_fixture, "a seek to the committed offset repeats no record whose commit was held back") {
  std::atomic<bool> has_sought = false;
  action = [&] {
    if (!has_sought.exchange(true)) reader->seek(where, position::stored());
  };
  hold_commit();
  process("act");
  REQUIRE(until([&] { return handled >= 4; }));
  CHECK_FALSE(until([&] { return handled > 4; }, 1s));
}

}  // namespace
}  // namespace kafka
