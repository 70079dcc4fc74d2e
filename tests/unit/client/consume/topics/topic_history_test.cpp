// SPDX-License-Identifier: Apache-2.0
#include "client/consume/topics/topic_history.hpp"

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
    history.ask(offsets);
    REQUIRE(offsets.next_fetch({"g"}, {}, {}));
    protocol::offset_fetch_response response;
    response.topics.emplace_back().name = "t";
    for (const std::int32_t index : partitions) response.topics[0].partitions.emplace_back().partition_index = index;
    offsets.on_fetch(&response, {}, "broker", {});
    history.update(offsets);
  }
  assignment_change assign(std::int64_t committed = -1) {
    assignment_change out;
    out.stored[second].offset = committed;
    history.on_assigned("t", view);
    history.classify(out, view);
    return out;
  }

  cluster_view view;
  topic_view& topic = view.topics["t"];
  const topic_partition second{"t", 1};
  group::offsets offsets{{}, {}, 1};
  topic_history history;
};

TEST_CASE_METHOD(history_of_member, "an offset in any partition of a topic ends the group's first start in it") {
  const std::vector<std::int32_t> committed = GENERATE(values<std::vector<std::int32_t>>({{}, {0}, {3}, {0, 2}}));
  view.topics["other"] = topic;
  observe({"other", "t"});
  CHECK_FALSE(history.is_known());
  report_committed(committed);
  CHECK(history.is_known());
  CHECK(assign().causes.at(second) == (committed.empty() ? start_cause::first_start : start_cause::added));
  CHECK(history.cause_of({"other", 0}, view) == start_cause::first_start);
}

TEST_CASE_METHOD(history_of_member, "the group's offsets are requested once for each subscription") {
  report_committed({});
  history.ask(offsets);
  CHECK_FALSE(offsets.awaits_committed_topics());
  history.refresh();
  report_committed({0});
  CHECK(history.cause_of(second, view) == start_cause::added);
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
    CHECK(assign().causes.at(second) == start_cause::first_start);
  }
  view.topics.clear();
  history = {};
  for (int count = 0; count < 2; ++count) CHECK(assign().causes.at(second) == start_cause::first_start);
}

TEST_CASE_METHOD(history_of_member, "a topic that a pattern finds later is new, unless the subscription has changed") {
  observe({});
  const bool has_changed = GENERATE(false, true);
  if (has_changed) history.refresh();
  if (GENERATE(false, true)) observe({"t", "without metadata"});
  const assignment_change change = assign();
  CHECK(change.causes.at(second) == (has_changed ? start_cause::first_start : start_cause::added));
  CHECK(change.appeared.contains(second) == !has_changed);
}

TEST_CASE_METHOD(history_of_member, "a topic is not new because its metadata comes after that of another") {
  const topic_view later = view.topics.extract("t").mapped();
  view.topics["other"] = later;
  observe({"other", "t"});
  view.topics["t"] = later;
  observe({"other", "t"});
  CHECK(assign().causes.at(second) == start_cause::first_start);
}

}  // namespace
}  // namespace kafka::client
