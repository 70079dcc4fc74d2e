// SPDX-License-Identifier: Apache-2.0
#include "client/consume/topic_history.hpp"

#include "support/catch.hpp"

namespace kafka::client {
namespace {

/// The topic t has four partitions.
struct history_of_member {
  history_of_member() { topic = {"t", uuid{{1}}, std::vector<partition_view>(4), {}}; }

  void observe(const std::set<std::string>& topics) {
    ++view.version;
    history.observe(topics, view);
  }
  /// The coordinator responds that these partitions have offsets.
  void report_committed(const std::vector<std::int32_t>& partitions) {
    history.update(offsets, true);
    REQUIRE(offsets.next_fetch({"g"}, {}, {}));
    protocol::offset_fetch_response response;
    response.topics.emplace_back().name = "t";
    for (const std::int32_t index : partitions) response.topics[0].partitions.emplace_back().partition_index = index;
    offsets.on_fetch(&response, {}, "broker", {});
    history.update(offsets, true);
  }
  assignment_change assign(std::int64_t committed = -1) {
    assignment_change out;
    out.stored[second].offset = committed;
    history.on_assigned("t", view, offsets);
    history.classify(out, view);
    return out;
  }

  cluster_view view;
  topic_view& topic = view.topics["t"];
  const topic_partition second{"t", 1};
  group::offsets offsets{{}, {}, 1};
  topic_history history;
};

TEST_CASE_METHOD(history_of_member,
                 "a gap in the offsets is an added partition if the topic is newer than the member") {
  const bool is_newer = GENERATE(false, true);
  observe(is_newer ? std::set<std::string>() : std::set<std::string>{"t"});
  report_committed({});
  history.on_assigned("t", view, offsets);
  if (!is_newer) history.refresh();
  report_committed({0, 2});
  CHECK(history.cause_of({"t", 0}) == (is_newer ? start_cause::presumed_old : start_cause::no_offset));
  CHECK(assign().causes.at(second) == (is_newer ? start_cause::added : start_cause::no_offset));
}

TEST_CASE_METHOD(history_of_member, "commits after a group's start do not make its other partitions added ones") {
  observe({"t"});
  CHECK(assign().appeared.empty());
  report_committed({0});
  history.on_status(topic_history::membership::now);
  CHECK(history.cause_of(second) == start_cause::no_offset);
}

TEST_CASE_METHOD(history_of_member, "a recreated topic starts at offset 0 unless the group has committed in it") {
  observe({"t"});
  const bool was_read = GENERATE(false, true);
  if (was_read) assign(5);
  topic.id = uuid{{2}};
  const assignment_change change = assign();
  CHECK(change.causes.at(second) == (was_read ? start_cause::reassigned : start_cause::added));
  CHECK(change.appeared.at(second) == group::stored_offset{.offset = 0, .topic = topic.id});
  CHECK(assign(5).appeared.empty());
  topic.is_of_former_cluster = true;
  CHECK(assign(5).stored.at(second).topic.is_zero());
}

TEST_CASE_METHOD(history_of_member, "a topic whose id or metadata is missing for a while does not count as recreated") {
  topic.id = GENERATE(uuid(), uuid{{1}});
  observe({"t"});
  for (const uuid& id : {GENERATE(false, true) ? topic.id : uuid{{1}}, uuid{{1}}, uuid()}) {
    topic.id = id;
    CHECK(assign().causes.at(second) == start_cause::no_offset);
  }
  view.topics.clear();
  history = {};
  for (int count = 0; count < 2; ++count) CHECK(assign().causes.at(second) == start_cause::no_offset);
}

TEST_CASE_METHOD(history_of_member, "a member requests the group's assignments if the offsets omit a partition") {
  const std::vector<std::int32_t> committed =
      GENERATE(values<std::vector<std::int32_t>>({{0}, {0, 1}, {0, 2}, {0, 1, 2, 3}}));
  const bool has_metadata = GENERATE(false, true);
  if (has_metadata) observe({"t"});
  report_committed(committed);
  CHECK(history.awaits_status() == (committed.size() < 4 || !has_metadata));
  CHECK(history.waits_for_rebalance({}) == (has_metadata && committed.back() < 2));
}

TEST_CASE_METHOD(history_of_member, "a topic counts as newer than the member although another has no metadata") {
  observe({});
  observe({"unknown"});
  report_committed({});
  history.on_assigned("t", view, offsets);
  report_committed({0, 2});
  CHECK(assign().causes.at(second) == start_cause::added);
}

}  // namespace
}  // namespace kafka::client
