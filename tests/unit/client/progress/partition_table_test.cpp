// SPDX-License-Identifier: Apache-2.0
#include "client/progress/partition_table.hpp"

#include "support/catch.hpp"

namespace kafka::client {
namespace {

/// The table of a member, and two partitions.
struct table_of_member {
  table_of_member() {
    config.group_id = "g";
    config.on_position_moved = [](const position_move&) {};
  }

  static fetched result_of(const topic_partition& where, std::int64_t end) {
    fetched out;
    out.partition = where;
    out.high_watermark = out.last_stable_offset = end;
    return out;
  }
  /// A poll returns the records [from, to) of the first partition.
  void poll(std::int64_t from, std::int64_t to, std::int32_t epoch = 0) {
    table.on_read(*table.find(first), {from, epoch});
    table.advance_position(*table.find(first), result_of(first, 99), {to, epoch});
    table.mark_received();
  }
  /// The leader responds to a fetch from this offset.
  void fetch(const topic_partition& where, std::int64_t offset) {
    fetched result = result_of(where, 99);
    result.from_offset = result.next_offset = offset;
    REQUIRE_FALSE(table.on_fetched(*table.find(where), result));
  }
  std::int64_t processed() const { return table.processed({first}).at(first).offset; }

  consumer_config config;
  partition_table table{config};
  const topic_partition first{"t", 0};
  const topic_partition second{"t", 1};
};

TEST_CASE_METHOD(table_of_member, "an offset counts as acknowledged only by its latest commit, and only in its log") {
  REQUIRE(table.subscribe({"t"}));
  table.add(first, {7}, 1);
  table.add(second, {8}, 2);
  const steady_time now{};
  partition_table::positions both = table.unacknowledged_offsets(now);
  REQUIRE(both.size() == 2);
  table.on_commit_posted(1, both);
  CHECK(table.unacknowledged_offsets(now) == both);
  table.on_commit_posted(2, {{second, {3}}});
  table.on_committed({{second, {3}}}, 2);
  table.on_committed(both, 1);  // it has waited for a retry of the other partition
  CHECK(table.unacknowledged_offsets(now) == partition_table::positions{{second, {8}}});
  CHECK_FALSE(table.begin()->second.is_dirty);

  SECTION("a loss") {
    table.mark_lost({first});
  }
  SECTION("a failover") {
    table.failover().enter_cluster(1, {});
    for (auto& [where, one] : table) (void)table.restart_after_failover(where, one, true);
  }
  SECTION("another topic id") {
    fetched result = result_of(first, 99);
    result.topic_id.bytes[0] = 1;
    table.on_returned(*table.find(first), result, false);
  }
  CHECK(table.unacknowledged_offsets(now).size() == 2);
}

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
  CHECK(table.detach_from_group() == std::vector{first});

  REQUIRE(table.begin_assignment());
  table.assign(second, position::at(0));
  table.mark_lost({first, second});
  CHECK(table.change_since_poll(second) != partition_table::partition_change::lost);
  std::vector going{first, second};
  CHECK(table.begin_revocation(going) == std::vector{first});  // the listener still hears of it
  CHECK(going.empty());
}

TEST_CASE_METHOD(table_of_member, "positions of a poll are processed when the next poll begins") {
  REQUIRE(table.subscribe({"t"}));
  assigned_partition& one = table.add(first, {7, -1, {}, {}}, 1);
  one.log.end_offset = 20;
  table.on_read(one, {7, 0});
  table.advance_position(one, result_of(first, 20), {12, 0});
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
  table.on_commit_failed(error(broker_errc::offset_metadata_too_large).with_partition(second));
  table.on_commit_failed(error(broker_errc::unknown_topic_or_partition));
  CHECK(committed().size() == 2);
  table.on_commit_failed(unknown);
  table.on_commit_failed(unknown.with_partition({"u", 0}));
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
  REQUIRE_FALSE(table.on_fetched(one, result_of(first, 20)));
  REQUIRE(table.take_new_ends().empty());

  SECTION("by records, when they are processed") {
    table.on_read(one, {7, 0});
    table.advance_position(one, result_of(first, 20), {20, 0});
    table.mark_received();
    CHECK(table.take_new_ends().empty());
    table.mark_processed();
    CHECK(table.take_new_ends() == ends{{first, 20}});
  }
  SECTION("by markers, which wake a poll only at the end") {
    fetched markers = result_of(first, 20);
    for (const std::int64_t next : {19, 20}) {
      markers.next_offset = next;
      CHECK(table.skip_empty_result(one, markers) == (next == 20));
    }
    CHECK_FALSE(table.skip_empty_result(table.add(second, {0}, 2), result_of(second, 5)));
    CHECK(table.has_notices());
    CHECK(table.take_new_ends() == ends{{first, 20}});
  }
  SECTION("by a seek") {
    table.seek(first, position::at(20), nullptr);
    CHECK(table.take_new_ends() == ends{{first, 20}});
  }
  SECTION("by a log that became shorter") {
    REQUIRE_FALSE(table.on_fetched(one, result_of(first, 7)));
    CHECK(table.take_new_ends() == ends{{first, 7}});
  }
  SECTION("but not if the log has grown since") {
    table.seek(first, position::at(20), nullptr);
    REQUIRE_FALSE(table.on_fetched(one, result_of(first, 21)));
  }
  SECTION("but not if the partition was revoked since") {
    table.seek(first, position::at(20), nullptr);
    table.remove({first});
  }
  CHECK(table.take_new_ends().empty());
}

TEST_CASE_METHOD(table_of_member, "calls for a partition that is no longer assigned do nothing") {
  table.add(first, {7, 0, "asio-kafka:x"}, 1);
  const auto before = table.on_commit_requested({{first, {8}}});
  REQUIRE(table.begin_assignment());
  table.assign(first, position::at(1));
  table.seek(first, position::at(3), nullptr);
  REQUIRE(table.unsubscribe());
  table.on_commit_cancelled({{first, {8}}}, before);
  table.withdraw({first});
  table.want_first_position(first);
  table.end_removal(first);
  CHECK(table.take_uncommitted(true).empty());
  CHECK(table.processed({first}).empty());
  CHECK(table.set_suspended({first}, true).empty());
  CHECK_FALSE(table.advance(first, 1, {}));
  CHECK_FALSE(table.rewind(first));
  CHECK_FALSE(table.seek(first, position::at(3), nullptr));
  table.remove({first});
}

TEST_CASE_METHOD(table_of_member, "an added partition of a whole topic starts at its beginning, a time or its commit") {
  config.group_id = GENERATE("g", "");
  const position from = GENERATE(position::newest(), position::since(5), position::stored());
  const bool uses_group = from.is_stored() && !config.group_id.empty();
  const std::uint64_t replaced = table.assign_topics(from);
  const std::uint64_t current = table.assign_topics(from);
  std::vector<topic_partition> paused;
  table.set_paused({first, second}, true);
  table.set_paused({first}, false);
  CHECK(table.add_found({{first}}, replaced, paused).empty());
  const auto starts = table.add_found({{first}, {second, true}}, current, paused);
  CHECK(starts.at(0).from == from);
  CHECK(starts.at(0).otherwise != start_cause::found);
  CHECK(starts.at(1).from == (uses_group || from == position::since(5) ? from : position::oldest()));
  CHECK((starts.at(1).otherwise == start_cause::found) == uses_group);
  CHECK(paused == std::vector{second});
  CHECK(table.set_suspended({first, second}, true) == std::vector{first});
  CHECK(table.set_suspended({first, second}, false) == std::vector{first});
  CHECK(table.set_suspended({first}, false).empty());
}

TEST_CASE_METHOD(table_of_member, "an explicit commit counts as processed only for received records of the same log") {
  table.add(first, {10, 2}, 1);
  fetch(first, 10);
  poll(10, 20, 2);
  const auto after_commit = [&](std::int64_t offset, std::int32_t epoch) {
    table.on_commit_requested({{first, {offset, epoch}}});
    return processed();
  };
  CHECK(after_commit(5, 2) == 10);
  CHECK(after_commit(15, 1) == 15);
  table.advance(first, table.find(first)->seek_version, {.processed = progress_mark{11, 2}});
  CHECK(after_commit(30, 1) == 15);
  CHECK(after_commit(30, GENERATE(-1, 2)) == 20);
  SECTION("a poll after a truncation") {
    poll(8, 25, 3);
  }
  SECTION("a loop's report after a truncation") {
    table.advance(first, table.find(first)->seek_version, {.processed = progress_mark{8, 3}});
  }
  CHECK(processed() == 8);
}

TEST_CASE_METHOD(table_of_member, "a loop's report is ignored after a seek, and when all records are processed") {
  const assigned_partition& one = table.add(first, {}, 1);
  const std::uint64_t before = one.seek_version;
  table.seek(first, position::at(3), nullptr);
  poll(3, 9);
  table.advance(first, before, {});
  CHECK(processed() == 3);
  table.mark_processed();
  table.advance(first, one.seek_version, {.processed = progress_mark{5}});
  CHECK(processed() == 9);
}

TEST_CASE_METHOD(table_of_member, "automatic commits leave out positions that are unconfirmed or still being chosen") {
  table.add(first, {7}, 1);
  table.add(second, {}, 2);
  fetch(second, 4);
  CHECK(table.processed(table.all()).empty());
  table.confirm_positions();
  CHECK(table.processed({first}).empty());
  CHECK(table.processed({second}).size() == 1);
  CHECK(table.processed({second}, true).empty());
  fetch(first, 7);
  CHECK(table.processed({first}, true).size() == 1);
  table.mark_provisional(*table.seek(first, position::at(2), nullptr));
  CHECK(table.take_uncommitted(true).empty());
  table.confirm_positions();
  CHECK(table.take_uncommitted(true).size() == 1);
  table.mark_provisional(*table.seek(first, position::oldest(), nullptr));
  CHECK(table.take_uncommitted().empty());
  fetch(first, 0);
  CHECK(table.take_uncommitted().size() == 1);
}

TEST_CASE_METHOD(table_of_member, "a first position is committed once, unless it is lost or committed in its own log") {
  assigned_partition& one = table.add(first, {}, 1);
  table.want_first_position(first);
  const std::string event = GENERATE("commit", "loss", "move", "recreation", "failover");
  CAPTURE(event);
  if (event == "move") one.begin_move(first, 9, error(client_errc::topic_recreated));
  if (event == "recreation") one.log.recreation = error(client_errc::topic_recreated);
  if (event == "failover") table.failover().keep_former_log(one);
  event == "loss" ? table.mark_lost({first}) : (void)table.on_commit_requested({{first, {9}}});
  fetch(first, 4);
  CHECK(table.take_first_positions(true).empty());
  table.confirm_positions();
  CHECK(table.take_first_positions(true).empty() == (event == "commit" || event == "loss"));
  table.begin_loop();
  CHECK(table.take_first_positions(true).empty());
}

TEST_CASE_METHOD(table_of_member, "a recreation is reported after a seek or a rebalance") {
  table.add(first, {}, 1).begin_move(first, 0, error(client_errc::topic_recreated));
  SECTION("a seek") {
    table.seek(first, position::at(4), nullptr);
    fetch(first, 4);
  }
  SECTION("a rebalance") {
    table.remove({first});
    table.add(first, {4}, 2);
  }
  CHECK(table.take_moves().size() == 1);
}

TEST_CASE_METHOD(table_of_member, "after a failover, seeks to old offsets are ignored until a poll reports the move") {
  table.assign(first, position::at(7));
  table.assign(second, position::newest());
  assigned_partition& one = *table.find(first);
  table.failover().enter_cluster(1, error(client_errc::log_truncated));
  CHECK_FALSE(table.restart_after_failover(second, *table.find(second), false));
  CHECK(table.restart_after_failover(first, one, false).value().from == position::oldest());
  CHECK(table.take_moves().empty());
  CHECK(table.accept_seek(first, one, position::oldest()));
  table.on_looked_up({{first, {1}}});
  CHECK_FALSE(table.accept_seek(first, one, position::at(5)));
  fetch(first, 2);
  CHECK_FALSE(table.accept_seek(first, one, position::at(6)));
  const auto moves = table.take_moves();
  REQUIRE(moves.size() == 1);
  CHECK(std::pair(moves[0].from, moves[0].to) == std::pair<std::int64_t, std::int64_t>(5, 2));
  CHECK(table.accept_seek(first, one, position::at(5)));
}

TEST_CASE_METHOD(table_of_member, "after a failover, a member may seek to an offset that it queried before rejoining") {
  assigned_partition& before = table.add(first, {7}, 1);
  table.failover().enter_cluster(1, error(client_errc::log_truncated));
  CHECK_FALSE(table.restart_after_failover(first, before, true));
  table.remove({first});
  table.on_looked_up({{first, {3}}});
  assigned_partition& one = table.add(first, {.offset = 7, .cluster = 1}, 2);
  CHECK_FALSE(table.has_moves());
  CHECK_FALSE(table.accept_seek(first, one, position::at(5)));
  CHECK(table.has_moves());
  CHECK(table.accept_seek(first, one, position::at(3)));
}

TEST_CASE_METHOD(table_of_member, "records are repeated only after the latest commit has lost its processed ranges") {
  assigned_partition& one = table.add(first, {7, 0, "asio-kafka:x"}, 1);
  const std::string metadata = GENERATE("asio-kafka:y", "user");
  const partition_table::positions earlier{{first, {8}}};
  const auto before = table.on_commit_requested(earlier);
  table.on_commit_requested({{first, {9, 0, metadata}}});
  GENERATE(false, true) ? (void)table.on_committed(earlier) : table.on_commit_cancelled(earlier, before);
  table.seek(first, position::at(0), nullptr);
  table.end_removal(first);  // of an earlier assignment
  partition_table::positions removals;
  REQUIRE_FALSE(table.prepare_read(first, one, true, removals));
  CHECK(removals.at(first) == group::stored_offset{9, 0, metadata == "user" ? "user" : ""});
  table.end_removal(first);
  CHECK(table.prepare_read(first, one, false, removals));
}

TEST_CASE_METHOD(table_of_member, "after a failover, an assignment uses the group's offset only if it did before") {
  const position from = GENERATE(position::stored(), position::at(7), position::at(8), position::since(7));
  table.on_looked_up({{first, {7}}});
  table.assign(first, position::at(1));
  GENERATE(false, true) ? (void)table.assign(first, from) : (void)table.seek(first, from, nullptr);
  table.assign(first, position::at(2));
  const auto start = table.restart_after_failover(first, *table.seek(first, position::at(3), nullptr), false);
  CHECK(start.value().from.is_stored() == (from.is_stored() || from == position::at(7)));
}

TEST_CASE_METHOD(table_of_member, "an assignment commits its first position only if a restart would skip records") {
  config.offset_reset = GENERATE(offset_reset::latest, offset_reset::earliest);
  const position from = GENERATE(position::stored(), position::newest());
  table.assign(first, from);
  fetched result = result_of(first, 9);
  result.is_stored = GENERATE(false, true);
  REQUIRE_FALSE(table.on_fetched(*table.find(first), result));
  table.confirm_positions();
  const bool would_skip = from.is_stored() && !result.is_stored && config.offset_reset == offset_reset::latest;
  CHECK(table.take_first_positions(true).contains(first) == would_skip);
}

TEST_CASE_METHOD(table_of_member,
                 "a result without records wakes a poll for a move, and passed offsets are remembered") {
  assigned_partition& one = table.add(first, {0}, 1);
  fetched empty = result_of(first, 20);
  empty.next_offset = 2;
  CHECK_FALSE(table.skip_empty_result(one, empty));
  empty.from_offset = empty.next_offset = 5;
  empty.moved_by = error(broker_errc::offset_out_of_range);
  CHECK(table.skip_empty_result(one, empty));
  CHECK(one.log.has_passed_offsets);
}

TEST_CASE_METHOD(table_of_member, "an open commit delays a poll only if it has processed ranges") {
  assigned_partition& one = table.add(first, {7, 0, "user"}, 1);
  const std::string metadata = GENERATE("asio-kafka:x", "user");
  table.on_commit_requested({{first, {9, 0, metadata}}});
  partition_table::positions removals;
  CHECK(table.prepare_read(first, one, false, removals) == (metadata == "user"));
}

TEST_CASE_METHOD(table_of_member, "a loop that goes back without processed ranges no longer commits inherited ones") {
  table.add(first, {7, 0, "asio-kafka:x"}, 1);
  const processed_ranges none;
  table.seek(first, position::at(7), &none);
  CHECK(table.offsets_of({first}, progress_stage::processed).at(first).metadata.empty());
}

TEST_CASE_METHOD(table_of_member, "a loop's processed ranges are not committed once all records are processed") {
  assigned_partition& one = table.add(first, {0}, 1);
  one.log.topic_id = uuid{{1}};
  poll(0, 9);
  table.advance(first, one.seek_version, {.processed = progress_mark{2}, .beyond = processed_ranges{{{11, 20}}, 0}});
  const auto metadata = [&] { return table.offsets_of({first}, progress_stage::processed).at(first).metadata; };
  REQUIRE_FALSE(metadata().empty());
  table.mark_processed();
  CHECK(metadata().empty());
}

}  // namespace
}  // namespace kafka::client
