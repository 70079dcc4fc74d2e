// SPDX-License-Identifier: Apache-2.0
// Share groups: members, sessions, the states of records, and start offsets.
#include "protocol/messages/configs.hpp"
#include "protocol/messages/group_descriptions.hpp"
#include "protocol/messages/group_lists.hpp"
#include "protocol/messages/group_members.hpp"
#include "protocol/messages/share_offsets.hpp"
#include "protocol/messages/share_records.hpp"
#include "requests.hpp"
#include "scripts.hpp"

namespace kafka::contract {
namespace {

using acknowledgements = std::vector<protocol::acknowledged_range>;

/// A share group that begins at the first of two batches of three records.
struct sharing {
  explicit sharing(stage& where) : sharing(where, "", {}) {
    for (int batch = 0; batch < 2; ++batch) append(by, on, topic, ids, batch_of({{}, {}, {}}));
  }
  /// The same on an empty topic with these settings.
  sharing(stage& where, const std::string& name, const settings& configs)
      : on(where),
        by(where),
        group(on.name(name + "group")),
        topic(on.name(name + "topic")),
        ids(make_topic(by, topic, 1, configs)) {
    await_groups(by, group);
    by.prepare(start_at(0), [](const auto& done) {
      return !done.responses.empty() && done.responses[0].partitions.at(0).error_code == 0;
    });
  }

  [[nodiscard]] protocol::alter_share_group_offsets_request start_at(std::int64_t offset,
                                                                     std::int32_t partition = 0) const {
    return {group, {{topic, {{partition, offset}}}}};
  }
  auto beat(const char* what, std::int32_t epoch, const char* member = "a") {
    on.step(what);
    protocol::share_group_heartbeat_request request{group, member, epoch};
    if (epoch == 0) request.subscribed_topic_names = {topic};
    return by.ask(1, request);
  }
  /// `records`: negative for exactly so many.
  void fetch(const char* what, std::int16_t version, const char* member, std::int32_t epoch, std::int32_t records,
             const acknowledgements& ranges = {}) {
    on.step(what);
    by.ask(version, [&](side at) {
      return protocol::share_fetch_request{.group_id = group,
                                           .member_id = member,
                                           .share_session_epoch = epoch,
                                           .max_wait_ms = records == 0 ? 0 : 20'000,
                                           .min_bytes = 1,
                                           .max_records = std::abs(records),
                                           .batch_size = std::abs(records),
                                           .share_acquire_mode = records < 0,
                                           .topics = {{ids[at], {{0, ranges}}}}};
    });
  }
  void acknowledge(const char* what, std::int16_t version, const char* member, std::int32_t epoch,
                   const acknowledgements& ranges, bool renews = false) {
    on.step(what);
    by.ask(version, [&](side at) {
      return protocol::share_acknowledge_request{group, member, epoch, renews, {{ids[at], {{0, ranges}}}}};
    });
  }
  void offsets(const char* what, std::int16_t version = 1) {
    on.step(what);
    by.ask(version, protocol::describe_share_group_offsets_request{{{group, std::nullopt}}});
  }

  stage& on;
  client by;
  const std::string group;
  const std::string topic;
  const both<uuid> ids;
};

void ask_share_heartbeat(stage& on, std::int16_t version) {
  sharing with(on);
  with.beat("a member that never joined", 5);
  const std::int32_t epoch = with.beat("joining", 0).broker.member_epoch;
  with.beat("staying", epoch);
  with.beat("an epoch from the future", epoch + 5);
  on.step("its description");
  with.by.ask(1, protocol::share_group_describe_request{{with.group}});
  with.beat("a second member shares the partition", 0, "b");
  with.beat("leaving", -1);
  on.step("joining without topics");
  with.by.ask(version, protocol::share_group_heartbeat_request{with.group, "c", 0});
  on.step("a group that is not there");
  with.by.ask(version, protocol::share_group_heartbeat_request{on.name("nowhere"), "c", 3});
}

/// Offsets 1 to 6 and 8 to 10 are compacted away with their batches.
void share_fetch_compacted(stage& on, std::int16_t version) {
  sharing with(on, "compacted-",
               {{"cleanup.policy", "compact"}, {"segment.ms", "1000"}, {"min.cleanable.dirty.ratio", "0.01"}});
  const std::int64_t before = start_time() - 3'600'000;
  const text_record goes{"same", "1", before};
  const std::vector<std::vector<text_record>> batches{{{"a", "1", before}}, {goes, goes, goes}, {goes, goes, goes},
                                                      {{"b", "1", before}}, {goes, goes, goes}, {goes},
                                                      {{"z", "1"}}};  // so much later that a segment begins with it
  on.step("to be compacted");
  for (const auto& one : batches) append(with.by, on, with.topic, with.ids, batch_of(one));
  on.embedded().compact(with.topic, 0);
  with.by.prepare(
      [&](side at) {
        protocol::fetch_request request;
        request.topics.emplace_back().topic_id = with.ids[at];
        request.topics[0].partitions.emplace_back().fetch_offset = 1;
        request.topics[0].partitions[0].partition_max_bytes = 1 << 20;
        return request;
      },
      [](const protocol::fetch_response& response) {
        const auto& records = response.responses.at(0).partitions.at(0).records;
        return records && describe_batches(*records).starts_with("[offset 7 ");
      });
  with.fetch("offsets of a hole after the last batch", version, "a", 0, 3);
  with.fetch("a read that begins in a hole, and ends in the next", version, "a", 1, version >= 2 ? -2 : 2,
             {{0, 0, {1}}, {1, 2, {0}}});
  with.fetch("the rest of a compacted log", version, "a", 2, 10, {{7, 7, {1}}, {8, 8, {0}}});
}

/// Offsets 0 to 2 are aborted, 4 is committed, and 3 and 5 are markers.
void share_fetch_aborted(stage& on, std::int16_t version) {
  sharing with(on, "aborted-", {});
  constexpr std::int8_t group_resource = 32;
  on.step("a group that reads committed records");
  with.by.ask(1, protocol::incremental_alter_configs_request{
                     {{group_resource, with.group, {{"share.isolation.level", 0, "read_committed"}}}}});
  const std::string id = on.name("id");
  for (const bool commits : {false, true}) {
    const auto producer = make_producer(with.by, id);
    on.step("a transaction");
    const std::int16_t newest = on.newest(api_key::produce);
    with.by.ask(newest, [&](side at) {
      auto request = produce_of(newest, with.topic, with.ids[at],
                                batch_of(std::vector<text_record>(commits ? 1 : 3), producer[at]));
      request.transactional_id = id;
      return request;
    });
    with.by.ask(on.newest(api_key::end_txn), [&](side at) {
      return protocol::end_txn_request{id, producer[at].producer_id, producer[at].producer_epoch, commits};
    });
  }
  make_producer(with.by, id);  // succeeds when the markers are written
  std::int32_t epoch = 0;
  with.fetch("a session", version, "a", epoch++, 0);
  if (version >= 2) with.fetch("one aborted record, and no wait", version, "a", epoch++, -1);
  with.fetch("the aborted batch, and no wait", version, "a", epoch++, 1);
  with.fetch("the marker of the aborted transaction", version, "a", epoch++, 1);
  with.fetch("the committed record and its marker", version, "a", epoch, 10, {{3, 3, {0}}});
}

void ask_share_fetch(stage& on, std::int16_t version) {
  share_fetch_compacted(on, version);
  share_fetch_aborted(on, version);
  sharing with(on);
  with.fetch("no session", version, "a", 1, 1);
  with.fetch("decisions while opening", version, "a", 0, 1, {{0, 0, {1}}});
  with.fetch("a whole batch", version, "a", 0, 1);
  with.fetch("a wrong epoch", version, "a", 7, 1);
  with.fetch("decisions, and the next batch", version, "a", 1, 1, {{0, 2, {1}}});
  with.fetch("a new session without records", version, "a", 0, 0);
  with.fetch("decisions about records of the former session", version, "a", 1, 0, {{3, 5, {2}}});
  with.fetch("released records", version, "b", 0, version >= 2 ? -1 : 1);
}

void ask_share_acknowledge(stage& on, std::int16_t version) {
  sharing with(on);
  with.acknowledge("opening", version, "a", 0, {{0, 0, {1}}});
  with.acknowledge("no session", version, "a", 1, {{0, 0, {1}}});
  with.fetch("one member's batch", version, "a", 0, 1);
  with.fetch("another one's", version, "b", 0, 1);
  with.acknowledge("own records and those of another", version, "a", 1, {{0, 5, {1}}});
  with.acknowledge("too few types", version, "a", 2, {{0, 2, {1, 1}}});
  with.acknowledge("descending ranges", version, "a", 3, {{2, 2, {1}}, {0, 0, {1}}});
  with.acknowledge("a renewal that is not announced", version, "a", 4, {{0, 2, {4}}});
  with.acknowledge("a renewal", version, "a", 5, {{0, 2, {4}}}, version >= 2);
  with.acknowledge("a type for each", version, "a", 6, {{0, 2, {1, 2, 3}}});
  with.acknowledge("before the start offset", version, "a", 7, {{0, 0, {1}}});
  with.acknowledge("a record that was released", version, "a", 8, {{1, 1, {1}}});
  with.acknowledge("offsets that nobody got", version, "b", 1, {{3, 9, {1}}});
  with.acknowledge("the end of a session", version, "b", -1, {{3, 5, {1}}});
  with.fetch("what is left", version, "a", 9, 10);
}

void ask_share_offsets(stage& on, std::int16_t version) {
  sharing with(on);
  with.offsets("nothing is finished", version);
  with.fetch("all records", 1, "a", 0, 10);
  with.acknowledge("some of them", 1, "a", 1, {{0, 1, {1}}, {4, 4, {3}}});
  with.offsets("some are finished", version);
  with.acknowledge("one more", 1, "a", 2, {{5, 5, {1}}});
  with.offsets("the start offset follows", version);
  on.step("a group that is not there");
  with.by.ask(version, protocol::describe_share_group_offsets_request{{{on.name("nowhere"), std::nullopt}}});
}

void ask_alter_share_offsets(stage& on, std::int16_t version) {
  sharing with(on);
  on.step("another offset");
  with.by.ask(version, with.start_at(4));
  with.offsets("afterwards");
  on.step("a partition that is not there");
  with.by.ask(version, with.start_at(0, 7));
  with.beat("a member", 0);
  with.by.ask(version, with.start_at(0));
}

void ask_delete_share_offsets(stage& on, std::int16_t version) {
  sharing with(on);
  const protocol::delete_share_group_offsets_request request{with.group, {{with.topic}, {on.name("nowhere")}}};
  const protocol::delete_groups_request deletion{{with.group}};
  with.beat("with a member", 0);
  with.by.ask(version, request);
  with.by.ask(2, deletion);
  with.beat("without", -1);
  with.by.ask(version, request);
  with.offsets("afterwards");
  with.by.ask(2, deletion);
  on.step("a group that is gone");
  with.by.ask(version, request);
}

constexpr script share_table[] = {
    {api_key::share_group_heartbeat, ask_share_heartbeat},
    {api_key::share_fetch, ask_share_fetch},
    {api_key::share_acknowledge, ask_share_acknowledge},
    {api_key::describe_share_group_offsets, ask_share_offsets},
    {api_key::alter_share_group_offsets, ask_alter_share_offsets},
    {api_key::delete_share_group_offsets, ask_delete_share_offsets},
};

}  // namespace

std::span<const script> share_scripts() noexcept {
  return share_table;
}

}  // namespace kafka::contract
