// SPDX-License-Identifier: Apache-2.0
// OffsetCommit, OffsetFetch, OffsetDelete.
#include "contract/requests.hpp"
#include "contract/scripts.hpp"
#include "protocol/messages/classic_members.hpp"
#include "protocol/messages/group_members.hpp"
#include "protocol/messages/group_offsets.hpp"

namespace kafka::contract {

namespace {

using std::string;

constexpr std::int16_t commits_ids_since = 10;

/// Who commits or asks for offsets.
struct committer {
  both<string> member{};
  std::int32_t epoch = -1;
  std::optional<string> instance{};
};

/// Stores and asks for offsets of one topic.
struct offsets_of {
  offsets_of(stage& stage, const string& name) : on(stage), topic(stage.name(name)), ids(make_topic(by, topic, 2)) {}

  template <class Edit>
  void commit(const string& what, std::int16_t version, const string& group, const committer& who, const Edit& edit) {
    on.step(what);
    by.ask(version, [&](side at) {
      protocol::offset_commit_request out;
      out.group_id = group;
      out.generation_id_or_member_epoch = who.epoch;
      out.member_id = who.member[at];
      out.group_instance_id = who.instance;
      auto& into = out.topics.emplace_back();
      if (version >= commits_ids_since) {
        into.topic_id = ids[at];
      } else {
        into.name = topic;
      }
      into.partitions.emplace_back().committed_offset = 5;
      edit(out);
      return out;
    });
  }
  void commit(const string& what, std::int16_t version, const string& group, const committer& who = {}) {
    commit(what, version, group, who, [](auto&) {});
  }

  void fetch(const string& what, std::int16_t version, const string& group, const std::vector<std::int32_t>& partitions,
             const committer& who = {}) {
    on.step(what);
    by.ask(version, [&](side at) {
      protocol::offset_fetch_request out;
      if (version < 8) {
        out.group_id = group;
        out.topics->push_back({topic, partitions, {}});
        if (partitions.empty()) out.topics.reset();
        return out;
      }
      auto& wanted = out.groups.emplace_back();
      wanted.group_id = group;
      if (version >= 9 && !who.member[at].empty()) wanted.member_id = who.member[at];
      if (version >= 9) wanted.member_epoch = who.epoch;
      if (partitions.empty()) {
        wanted.topics.reset();
      } else if (version >= 10) {
        wanted.topics->push_back({{}, ids[at], partitions, {}});
      } else {
        wanted.topics->push_back({topic, {}, partitions, {}});
      }
      return out;
    });
  }

  /// Waits until the group has no offset any more on either cluster.
  void await_nothing(const string& group) {
    protocol::offset_fetch_request ask;
    ask.groups.emplace_back().group_id = group;
    ask.groups.back().topics.reset();
    by.prepare(ask, [](const auto& response) { return response.groups.at(0).topics.empty(); });
  }

  stage& on;
  client by{on};
  string topic;
  both<uuid> ids;
};

/// The only member of a classic group, which has its assignment yet to come.
committer join_classic(stage& on, client& by, const string& group) {
  protocol::join_group_request join;
  join.group_id = group;
  join.session_timeout_ms = 30'000;
  join.rebalance_timeout_ms = 30'000;
  join.protocol_type = "consumer";
  join.protocols.push_back({"range", {}, {}});
  on.step("a member joins");
  constexpr std::int16_t joins_at_once = 3;
  const auto joined = by.ask(joins_at_once, join);
  return {.member = {joined.broker.member_id, joined.embedded.member_id}, .epoch = joined.broker.generation_id};
}

committer join_consumer(stage& on, client& by, const string& group, const string& topic) {
  protocol::consumer_group_heartbeat_request join;
  join.group_id = group;
  join.member_id = "m1";
  join.rebalance_timeout_ms = 30'000;
  join.subscribed_topic_names = std::vector<string>{topic};
  join.topic_partitions.emplace();
  on.step("a member of the new protocol joins");
  const auto joined = by.ask(on.newest(api_key::consumer_group_heartbeat), join);
  return {.member = {"m1", "m1"}, .epoch = joined.broker.member_epoch};
}

void ask_commit(stage& on, std::int16_t version) {
  offsets_of of(on, "topic");
  const string group = on.name("group");
  await_groups(of.by, group);
  const committer nobody{.member = {"somebody", "somebody"}, .epoch = 3};
  of.commit("by nobody's member", version, group);
  of.commit("a group without a name", version, "");
  forbid(of.by, resource::group, on.name("forbidden"));
  of.commit("a group that the client may not use", version, on.name("forbidden"));
  offsets_of hidden(on, "hidden");
  forbid(of.by, resource::topic, hidden.topic);
  hidden.commit("a topic that the client may not read", version, group);
  of.commit("a member of a group that is not there", version, on.name("nowhere"), nobody);
  of.commit("a member that nobody knows", version, group, nobody);
  of.commit("too much metadata", version, group, {},
            [](auto& request) { request.topics[0].partitions[0].committed_metadata = string(5000, 'x'); });
  of.commit("no metadata", version, group, {},
            [](auto& request) { request.topics[0].partitions[0].committed_metadata.reset(); });
  of.commit("an offset below none", version, group, {},
            [](auto& request) { request.topics[0].partitions[0].committed_offset = -1; });
  of.commit("a partition that is not there", version, group, {},
            [](auto& request) { request.topics[0].partitions[0].partition_index = 9; });
  of.commit("a topic that is not there", version, group, {}, [&](auto& request) {
    request.topics[0].name = version >= commits_ids_since ? "" : on.name("nowhere");
    request.topics[0].topic_id = version >= commits_ids_since ? *uuid::parse("MTIzNDU2Nzg5MDEyMzQ1Ng") : uuid();
  });
  const std::int16_t newest = on.newest(api_key::offset_fetch);
  of.fetch("what is stored", newest, group, {0, 1});

  const string classic = on.name("classic");
  committer member = join_classic(on, of.by, classic);
  of.commit("a member without an assignment", version, classic, member);
  of.commit("nobody's member while there is one", version, classic);
  ++member.epoch;
  of.commit("a wrong generation", version, classic, member);
  if (version >= 7) {
    member.instance = "one";
    of.commit("an instance that nobody knows", version, classic, member);
  }
  const string consumers = on.name("consumers");
  committer modern = join_consumer(on, of.by, consumers, of.topic);
  of.commit("a member of the new protocol", version, consumers, modern);
  of.commit("nobody's member in a group of the new protocol", version, consumers);
  ++modern.epoch;
  of.commit("a member epoch that is too high", version, consumers, modern);
}

void ask_offset_expiry(stage& on, std::int16_t version) {
  if (version > 4) return;
  offsets_of of(on, "topic");
  await_groups(of.by, on.name("short"));
  of.commit("an offset that is kept for a moment", version, on.name("short"), {},
            [](auto& request) { request.retention_time_ms = 1; });
  of.await_nothing(on.name("short"));
  of.fetch("an offset whose time is over", on.newest(api_key::offset_fetch), on.name("short"), {0});
}

void ask_offset_fetch(stage& on, std::int16_t version) {
  offsets_of of(on, "topic");
  const string group = on.name("group");
  await_groups(of.by, group);
  of.commit("an offset to be asked for", on.newest(api_key::offset_commit), group, {}, [](auto& request) {
    request.topics[0].partitions[0].committed_leader_epoch = 0;
    request.topics[0].partitions[0].committed_metadata = "words";
  });
  of.fetch("one that is stored, one that is not", version, group, {0, 1});
  of.fetch("a partition that is not there", version, group, {9});
  of.fetch("a group that is not there", version, on.name("nowhere"), {0});
  of.fetch("a group without a name", version, "", {0});
  forbid(of.by, resource::group, on.name("forbidden"));
  of.fetch("a group that the client may not see", version, on.name("forbidden"), {0});
  offsets_of hidden(on, "hidden");
  forbid(of.by, resource::topic, hidden.topic);
  hidden.fetch("a topic that the client may not see", version, group, {0});
  if (version >= 2) of.fetch("everything", version, group, {});
  if (version >= 2) of.fetch("everything of a group that is not there", version, on.name("nowhere"), {});
  if (version < 9) return;
  const string consumers = on.name("consumers");
  committer modern = join_consumer(on, of.by, consumers, of.topic);
  of.fetch("a member of the new protocol", version, consumers, {0}, modern);
  ++modern.epoch;
  of.fetch("a member epoch that is too high", version, consumers, {0}, modern);
  modern.member = {"m9", "m9"};
  of.fetch("a member that nobody knows", version, consumers, {0}, modern);
}

void ask_offset_delete(stage& on, std::int16_t version) {
  offsets_of of(on, "topic");
  const string group = on.name("group");
  await_groups(of.by, group);
  const auto remove = [&](const char* what, const string& from, std::int32_t partition) {
    on.step(what);
    protocol::offset_delete_request request;
    request.group_id = from;
    request.topics.push_back({of.topic, {{partition}}});
    of.by.ask(version, request);
  };
  remove("a group that is not there", on.name("nowhere"), 0);
  remove("a group without a name", "", 0);
  forbid(of.by, resource::group, on.name("forbidden"));
  remove("a group that the client may not change", on.name("forbidden"), 0);
  of.commit("an offset to be deleted", on.newest(api_key::offset_commit), group);
  remove("an offset", group, 0);
  remove("an offset that is not stored", group, 1);
  remove("a partition that is not there", group, 9);
  of.fetch("what is left", on.newest(api_key::offset_fetch), group, {0, 1});
  const string consumers = on.name("consumers");
  join_consumer(on, of.by, consumers, of.topic);
  remove("a topic that members read", consumers, 0);
}

constexpr script offset_table[] = {
    {api_key::offset_commit, ask_commit},
    {api_key::offset_fetch, ask_offset_fetch},
    {api_key::offset_delete, ask_offset_delete},
};

}  // namespace

std::span<const script> offset_scripts() noexcept {
  return offset_table;
}

script offset_expiry_script() noexcept {
  return {api_key::offset_commit, ask_offset_expiry};
}

}  // namespace kafka::contract
