// SPDX-License-Identifier: Apache-2.0
#include "client/engine/partition_table.hpp"

#include "support/catch.hpp"

namespace kafka::client {
namespace {

/// The table of a member, and two partitions.
struct table_of_member {
  table_of_member() { config.group_id = "g"; }

  static fetched result_of(const topic_partition& where, std::int64_t end) {
    fetched out;
    out.partition = where;
    out.high_watermark = out.last_stable_offset = end;
    return out;
  }

  consumer_config config;
  partition_table table{config};
  const topic_partition first{"t", 0};
  const topic_partition second{"t", 1};
};

TEST_CASE_METHOD(table_of_member, "records that were fetched before a seek are outdated") {
  REQUIRE(table.begin_assignment());
  table.assign(first, position::at(5));
  fetched before;
  before.partition = first;
  before.version = table.find(first)->version;
  REQUIRE(table.current(before) != nullptr);
  REQUIRE(table.seek(first, position::at(3), nullptr) != nullptr);
  CHECK(table.current(before) == nullptr);
  CHECK(table.find(first)->at.offset == 3);
  CHECK(table.change_since_poll(first) == partition_table::partition_change::moved);
}

TEST_CASE_METHOD(table_of_member, "a group takes back only the partitions that it assigned") {
  REQUIRE(table.subscribe({"t"}));
  table.add(first, {7, -1, {}, {}}, 1);
  CHECK_FALSE(table.begin_assignment());
  CHECK_FALSE(table.unsubscribe());
  CHECK(table.part_from_group() == std::vector{first});

  REQUIRE(table.begin_assignment());
  table.assign(second, position::at(0));
  table.mark_lost({first, second});
  CHECK(table.change_since_poll(second) != partition_table::partition_change::lost);
  std::vector going{first, second};
  CHECK(table.take_going(going) == std::vector{first});  // the listener still hears of it
  CHECK(going.empty());
}

TEST_CASE_METHOD(table_of_member, "positions of a poll are processed when the next poll begins") {
  REQUIRE(table.subscribe({"t"}));
  assigned_partition& one = table.add(first, {7, -1, {}, {}}, 1);
  one.log.end_offset = 20;
  table.on_read(one, {7, 0});
  table.move_through(one, result_of(first, 20), {12, 0});
  CHECK(table.offsets_of({first}, progress_stage::received).at(first).offset == 7);
  table.mark_received();
  CHECK(table.offsets_of({first}, progress_stage::received).at(first).offset == 12);
  CHECK(table.processed({first}).at(first).offset == 7);
  table.mark_processed();
  CHECK(table.processed({first}).at(first).offset == 12);
}

TEST_CASE_METHOD(table_of_member, "commits leave out only the partitions that metadata and coordinator both lack") {
  REQUIRE(table.begin_assignment());
  table.assign(first, position::at(5));
  table.assign(second, position::at(5));
  const error unknown = error(broker_errc::unknown_topic_or_partition).with_partition(second);
  const auto committed = [this] { return table.offsets_of(table.all(), progress_stage::received); };
  table.on_commit_failed(unknown);
  table.on_stalls({{second, {}, unknown}});
  CHECK(committed().size() == 2);
  table.on_commit_failed(unknown);
  CHECK(committed().size() == 1);
  CHECK(committed().contains(first));
  table.on_stalls({});
  CHECK(committed().size() == 2);
}

TEST_CASE_METHOD(table_of_member, "the end of a partition is reported once, however it was reached") {
  using ends = std::vector<std::pair<topic_partition, std::int64_t>>;
  config.on_partition_end = [](const topic_partition&, std::int64_t) {};
  REQUIRE(table.subscribe({"t"}));
  assigned_partition& one = table.add(first, {7, -1, {}, {}}, 1);
  REQUIRE_FALSE(table.learn(one, result_of(first, 20)));
  REQUIRE(table.take_new_ends().empty());

  SECTION("by records, when they are processed") {
    table.on_read(one, {7, 0});
    table.move_through(one, result_of(first, 20), {20, 0});
    table.mark_received();
    CHECK(table.take_new_ends().empty());
    table.mark_processed();
    CHECK(table.take_new_ends() == ends{{first, 20}});
  }
  SECTION("by a seek") {
    table.seek(first, position::at(20), nullptr);
    CHECK(table.take_new_ends() == ends{{first, 20}});
  }
  SECTION("by a log that became shorter") {
    REQUIRE_FALSE(table.learn(one, result_of(first, 7)));
    CHECK(table.take_new_ends() == ends{{first, 7}});
  }
  SECTION("but not if the log has grown since") {
    table.seek(first, position::at(20), nullptr);
    REQUIRE_FALSE(table.learn(one, result_of(first, 21)));
  }
  SECTION("but not if the partition was revoked since") {
    table.seek(first, position::at(20), nullptr);
    table.remove({first});
  }
  CHECK(table.take_new_ends().empty());
}

}  // namespace
}  // namespace kafka::client
