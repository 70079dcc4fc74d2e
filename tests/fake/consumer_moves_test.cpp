// SPDX-License-Identifier: Apache-2.0
// Positions that the consumer moves by itself, and positions across a new manual assignment.
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <vector>

#include "support/catch.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct hundred_records {
  hundred_records() {
    cluster.create_topic("t", 2, {.replication_factor = 2});
    add_records(100);
  }
  void add_records(int count) {
    for (int index = 0; index < count; ++index) cluster.append("t", 0, {{.value = "v"}});
  }
  [[nodiscard]] consumer_config config() {
    return {.bootstrap_servers = cluster.bootstrap_servers(),
            .connection = {.metadata_max_age = 200ms},
            .group_id = "g",
            .auto_commit_interval = 1h,
            .poll_records_max = 10,
            .offset_reset = offset_reset::earliest,
            .on_position_moved = [this](const position_move& made) { moves.push_back(made); }};
  }
  /// The offset of the first record of the next poll that has any.
  static std::int64_t next_offset(consumer& reader) {
    records polled;
    error ignored;
    for (const auto end = std::chrono::steady_clock::now() + 30s; polled.empty();) {
      REQUIRE(std::chrono::steady_clock::now() < end);
      polled = reader.poll(1s, ignored);
    }
    return polled.begin()->offset();
  }
  void check_move(const consumer& reader, std::int64_t from, std::int64_t to, const error& cause) const {
    REQUIRE(moves.size() == 1);
    CHECK(moves[0].partition == first);
    CHECK(moves[0].from == from);
    CHECK(moves[0].to == to);
    CHECK(moves[0].cause.code() == cause.code());
    CHECK(reader.metrics().positions_moved == 1);
  }

  fake_cluster cluster{{.nodes = 2, .auto_create_topics = false}};
  const topic_partition first{"t", 0};
  std::vector<position_move> moves;
};

TEST_CASE_METHOD(hundred_records,
                 "a position before the start of the log is reported as moved before the next record") {
  cluster.delete_records_before("t", 0, 50);
  consumer reader(config());
  reader.assign({{"t", 0, position::at(10)}});
  CHECK(next_offset(reader) == 50);
  check_move(reader, 10, 50, broker_errc::offset_out_of_range);
}

TEST_CASE_METHOD(hundred_records, "a truncated log is reported as a moved position") {
  consumer reader(config());
  reader.assign({{"t", 0, position::at(95)}});
  while (reader.position_of(first) != 100) (void)next_offset(reader);
  cluster.elect_uncleanly("t", 0, 1, 80);
  add_records(1);
  CHECK(next_offset(reader) == 80);
  check_move(reader, 100, 80, client_errc::log_truncated);
}

TEST_CASE_METHOD(hundred_records, "a recreated topic is reported as a moved position") {
  consumer reader(config());
  reader.assign({{"t", 0, position::at(95)}});
  while (reader.position_of(first) != 100) (void)next_offset(reader);
  cluster.delete_topic("t");
  cluster.create_topic("t");
  add_records(1);
  CHECK(next_offset(reader) == 0);
  check_move(reader, 100, 0, client_errc::topic_recreated);
}

TEST_CASE_METHOD(hundred_records, "a first position and a seek are not reported as moved") {
  consumer reader(config());
  reader.assign({{"t", 0}});
  CHECK(next_offset(reader) == 0);
  reader.seek(first, position::at(70));
  CHECK(next_offset(reader) == 70);
  CHECK(moves.empty());
  CHECK(reader.metrics().positions_moved == 0);
}

TEST_CASE_METHOD(hundred_records, "assign with auto_commit commits the processed records, and not the last poll") {
  consumer reader(config());
  reader.assign({{"t", 0}});
  (void)next_offset(reader);
  const std::int64_t unprocessed = next_offset(reader);
  std::int64_t next = unprocessed;
  SECTION("a partition that stays beside a new one continues where it is") {
    next = reader.position_of(first).value_or(-1);
    if (GENERATE(true, false)) {
      reader.assign({{"t", 0}, {"t", 1}});
    } else {
      reader.assign_topics({"t", "other"});
    }
  }
  SECTION("the same list goes back to the last poll") {
    reader.assign({{"t", 0}});
  }
  SECTION("so does a partition that returns") {
    if (GENERATE(true, false)) {
      reader.assign({{"t", 1}});
    } else {
      reader.unsubscribe();
    }
    reader.assign({{"t", 0}});
  }
  CHECK(reader.committed({first}).at(0).offset == unprocessed);
  CHECK(next_offset(reader) == next);
}

TEST_CASE_METHOD(hundred_records, "the same partitions go back to the last poll also if one of them has a position") {
  consumer reader(config());
  reader.assign({{"t", 0}, {"t", 1}});
  CHECK(next_offset(reader) == 0);
  reader.assign({{"t", 0}, {"t", 1, position::at(0)}});
  CHECK(next_offset(reader) == 0);
}

TEST_CASE_METHOD(hundred_records, "a partition that stays keeps a position from which nothing was read yet") {
  consumer reader(config());
  reader.assign({{"t", 0, position::at(60)}});
  reader.assign({{"t", 0}, {"t", 1}});
  CHECK(reader.committed({first}).empty());
  CHECK(next_offset(reader) == 60);
}

TEST_CASE_METHOD(hundred_records, "the record of a handler that unassigns its partition and then waits is committed") {
  consumer reader(config());
  reader.assign({{"t", 0}});
  reader.run([&](const record_view& record) {
    if (record.offset() < 3) return;
    reader.assign({{"t", 1}});
    // Long enough for the loop to report its progress before it looks at the assignment.
    reader.pause({{"t", 1}});
    (void)reader.poll(150ms);
    reader.stop();
  });
  CHECK(reader.committed({first}).at(0).offset == 4);
}

TEST_CASE_METHOD(hundred_records, "assign continues at an offset that the application has just committed") {
  consumer_config settings = config();
  settings.auto_commit = GENERATE(true, false);
  consumer reader(settings);
  reader.assign({{"t", 0, position::at(50)}});
  (void)next_offset(reader);
  reader.commit(std::vector<group_offset>{{first, 5}});
  if (!settings.auto_commit) (void)next_offset(reader);
  reader.assign({{"t", 0}, {"t", 1}});
  CHECK(next_offset(reader) == 5);
}

}  // namespace
}  // namespace kafka
