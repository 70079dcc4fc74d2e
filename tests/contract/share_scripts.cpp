// SPDX-License-Identifier: Apache-2.0
// Share groups: members, sessions, the states of records, and start offsets.
#include "protocol/messages/group_descriptions.hpp"
#include "protocol/messages/group_lists.hpp"
#include "protocol/messages/group_members.hpp"
#include "protocol/messages/share_offsets.hpp"
#include "protocol/messages/share_records.hpp"
#include "requests.hpp"
#include "scripts.hpp"

namespace kafka::contract {
namespace {

using acknowledgements = compact_vector<protocol::acknowledged_range>;

/// A share group that begins at the first of two batches of three records.
struct sharing {
  explicit sharing(stage& where) : on(where), by(where) {
    await_groups(by, group);
    for (int batch = 0; batch < 2; ++batch) append(by, on, topic, ids, batch_of({{}, {}, {}}));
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
  const std::string group = on.name("group");
  const std::string topic = on.name("topic");
  const both<uuid> ids = make_topic(by, topic);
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

void ask_share_fetch(stage& on, std::int16_t version) {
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
