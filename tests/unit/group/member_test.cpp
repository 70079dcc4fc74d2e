// SPDX-License-Identifier: Apache-2.0
#include "group/member.hpp"

#include "group/member_bytes.hpp"
#include "support/catch.hpp"
#include "unit/start_time.hpp"

namespace kafka::group {
namespace {

using namespace std::chrono_literals;
using kind = membership_news::kind;
using protocol::heartbeat_request;
using protocol::join_group_request;
using protocol::leave_group_request;
using protocol::sync_group_request;

using test::start;

member_settings settings_with(const std::string& assignor_name) {
  member_settings out;
  out.group_id = std::string("g");
  out.assignors = {make_assignor(assignor_name)};
  return out;
}

/// A member and the script of what its coordinator says.
class classic_script {
 public:
  explicit classic_script(member_settings settings = settings_with("range")) : self(std::move(settings), 1) {}

  template <class Request>
  Request expect() {
    const auto request = self.next_request(now);
    REQUIRE(request);
    REQUIRE(std::holds_alternative<Request>(*request));
    return std::get<Request>(*request);
  }
  void expect_silence() { REQUIRE_FALSE(self.next_request(now)); }
  bool answer(const member_response& response) { return self.on_reply(response, {}, "b:1 (id 1)", now); }
  bool answer_join(broker_errc code, const std::string& id, const std::string& leader = "other",
                   std::vector<protocol::join_group_response::member> members = {}) {
    protocol::join_group_response out;
    out.error_code = static_cast<std::int16_t>(code);
    out.member_id = id;
    out.leader = leader;
    out.generation_id = code == broker_errc::none ? ++generation : -1;
    out.protocol_name = std::string(self.settings().assignors[0]->name());
    out.members = std::move(members);
    return answer(out);
  }
  bool answer_sync(const std::vector<std::int32_t>& partitions, broker_errc code = broker_errc::none) {
    member_assignment got;
    for (const std::int32_t one : partitions) got.partitions.push_back({"t", one});
    protocol::sync_group_response out;
    out.error_code = static_cast<std::int16_t>(code);
    out.assignment = assignment_bytes(got);
    return answer(out);
  }
  bool answer_heartbeat(broker_errc code) {
    protocol::heartbeat_response out;
    out.error_code = static_cast<std::int16_t>(code);
    return answer(out);
  }
  /// In the group as a follower, with these partitions.
  void join(const std::vector<std::int32_t>& partitions) {
    self.subscribe({"t"}, now);
    self.polled(now);
    expect<join_group_request>();
    answer_join(broker_errc::none, "me");
    expect<sync_group_request>();
    answer_sync(partitions);
    REQUIRE(self.is_stable());
  }
  /// The next piece of news, which must be of this kind: its partitions.
  std::vector<std::int32_t> news(kind what) {
    for (membership_news& one : self.take_news()) waiting.push_back(std::move(one));
    REQUIRE_FALSE(waiting.empty());
    REQUIRE(waiting.front().what == what);
    std::vector<std::int32_t> out;
    for (const topic_partition& one : waiting.front().partitions) out.push_back(one.partition);
    why = waiting.front().why;
    waiting.erase(waiting.begin());
    return out;
  }

  member self;
  steady_time now = start;
  std::int32_t generation = 0;
  std::vector<membership_news> waiting;
  error why;
};

using partitions = std::vector<std::int32_t>;

TEST_CASE("a member joins only when it is subscribed and polled, by the id that the coordinator gave it") {
  classic_script group;
  group.expect_silence();
  group.self.subscribe({"t"}, group.now);
  group.expect_silence();
  group.self.polled(group.now);
  REQUIRE(group.expect<join_group_request>().member_id.empty());
  group.answer_join(broker_errc::member_id_required, "me");
  REQUIRE(group.expect<join_group_request>().member_id == "me");
  group.answer_join(broker_errc::none, "me");
  const auto sync = group.expect<sync_group_request>();
  REQUIRE(sync.generation_id == 1);
  REQUIRE(sync.assignments.empty());
  group.answer_sync({0, 2});
  REQUIRE(group.news(kind::assigned) == partitions{0, 2});
}

TEST_CASE("the leader divides what all members subscribe to, once it knows all their topics") {
  classic_script group;
  group.self.subscribe({"t"}, group.now);
  group.self.polled(group.now);
  group.expect<join_group_request>();
  subscribed_member other;
  other.topics = {"t", "u"};
  std::vector<protocol::join_group_response::member> members(2);
  members[0].member_id = "me";
  members[0].metadata = subscription_bytes({.member_id = "me", .topics = {"t"}});
  members[1].member_id = "you";
  members[1].metadata = subscription_bytes(other);
  group.answer_join(broker_errc::none, "me", "me", members);
  REQUIRE(group.self.needs_topics());
  group.expect_silence();
  REQUIRE(*group.self.wanted_topics() == std::set<std::string>{"t", "u"});
  group.self.set_topics({{"t", {.partitions = 4}}, {"u", {.partitions = 1}}}, true, group.now);
  const auto sync = group.expect<sync_group_request>();
  REQUIRE(sync.assignments.size() == 2);
  std::size_t given = 0;
  for (const auto& one : sync.assignments) {
    member_assignment read;
    REQUIRE_FALSE(read_assignment(one.assignment, read));
    given += read.partitions.size();
  }
  REQUIRE(given == 5);
}

TEST_CASE("a leader calls for another assignment when a topic grows") {
  classic_script group;
  group.self.subscribe({"t"}, group.now);
  group.self.polled(group.now);
  group.expect<join_group_request>();
  std::vector<protocol::join_group_response::member> members(1);
  members[0].member_id = "me";
  members[0].metadata = subscription_bytes({.member_id = "me", .topics = {"t"}});
  group.answer_join(broker_errc::none, "me", "me", members);
  group.self.set_topics({{"t", {.partitions = 1}}}, true, group.now);
  group.expect<sync_group_request>();
  group.answer_sync({0});
  REQUIRE(group.news(kind::assigned) == partitions{0});
  group.self.set_topics({{"t", {.partitions = 1}}}, true, group.now);
  REQUIRE(group.self.is_stable());
  group.self.set_topics({{"t", {.partitions = 2}}}, true, group.now);
  REQUIRE(group.news(kind::revoking) == partitions{0});
}

/// What the assignor of the leader was told last. Gives nothing to anybody.
class watching_assignor final : public assignor {
 public:
  [[nodiscard]] std::string_view name() const noexcept override { return "watching"; }
  [[nodiscard]] group_assignment assign(const std::map<std::string, assignor_topic>& topics,
                                        const std::vector<subscribed_member>& members) override {
    seen_topics = topics;
    seen_members = members;
    group_assignment out;
    for (const auto& one : members) out[one.member_id];
    return out;
  }

  std::map<std::string, assignor_topic> seen_topics;
  std::vector<subscribed_member> seen_members;
};

using reported_topics = std::map<std::string, assignor_topic>;

/// A leader, in a rack or in none, and another member, likewise.
struct racks_script : classic_script {
  explicit racks_script(const std::shared_ptr<watching_assignor>& used, std::optional<std::string> mine,
                        std::optional<std::string> theirs, bool fixed = false)
      : classic_script(settings(used, mine, fixed)) {
    self.subscribe({"t"}, now);
    self.polled(now);
    const auto join = expect<join_group_request>();
    std::vector<protocol::join_group_response::member> members(2);
    members[0].member_id = "me";
    members[0].metadata = join.protocols.at(0).metadata;
    members[1].member_id = "you";
    members[1].metadata = subscription_bytes({.member_id = "you", .rack = std::move(theirs), .topics = {"t", "u"}});
    joined = members;
  }
  static member_settings settings(const std::shared_ptr<watching_assignor>& used, std::optional<std::string> rack,
                                  bool fixed) {
    member_settings out;
    out.group_id = std::string("g");
    out.rack = std::move(rack);
    if (fixed) out.instance_id = "desk-7";
    out.assignors = {used};
    return out;
  }
  /// Until it has its assignment.
  void lead(const reported_topics& topics) {
    answer_join(broker_errc::none, "me", "me", joined);
    REQUIRE(self.needs_topics());
    REQUIRE(self.wants_racks());
    self.set_topics(topics, true, now);
    expect<sync_group_request>();
    answer_sync({});
    REQUIRE(self.is_stable());
  }
  [[nodiscard]] bool rejoins() {
    const auto request = self.next_request(now);
    return request && std::holds_alternative<join_group_request>(*request);
  }

  std::vector<protocol::join_group_response::member> joined;
};

TEST_CASE("the leader's assignor hears in which racks members and replicas are") {
  const auto used = std::make_shared<watching_assignor>();
  racks_script group(used, "west", std::nullopt);
  REQUIRE_FALSE(group.self.wants_racks());
  const reported_topics topics{{"t", {.partitions = 2, .racks = {{"west"}, {"north", "west"}}}},
                               {"u", {.partitions = 1}}};
  group.lead(topics);
  REQUIRE(used->seen_topics == topics);
  REQUIRE(used->seen_members.size() == 2);
  REQUIRE(used->seen_members[0].rack == "west");
  REQUIRE_FALSE(used->seen_members[1].rack);
}

TEST_CASE("a leader calls for another assignment when replicas come to other racks, if racks matter to any member") {
  const auto [mine, theirs, matters] = GENERATE(table<const char*, const char*, bool>(
      {{"west", nullptr, true}, {nullptr, "north", true}, {nullptr, nullptr, false}, {nullptr, "", false}}));
  const auto text = [](const char* from) { return from ? std::optional<std::string>(from) : std::nullopt; };
  const auto used = std::make_shared<watching_assignor>();
  racks_script group(used, text(mine), text(theirs));
  reported_topics topics{{"t", {.partitions = 2, .racks = {{"west"}, {"north"}}}}};
  group.lead(topics);
  group.self.set_topics(topics, true, group.now);
  REQUIRE_FALSE(group.rejoins());
  topics["t"].racks[1] = {"north", "west"};
  group.self.set_topics(topics, false, group.now);  // not all is known: the change may be more than that
  REQUIRE_FALSE(group.rejoins());
  group.self.set_topics(topics, true, group.now);
  REQUIRE(group.rejoins() == matters);
}

TEST_CASE("a change of racks while the assignment is on its way is not forgotten") {
  const auto used = std::make_shared<watching_assignor>();
  racks_script group(used, "west", "north");
  reported_topics topics{{"t", {.partitions = 1, .racks = {{"west"}}}}};
  group.answer_join(broker_errc::none, "me", "me", group.joined);
  group.self.set_topics(topics, true, group.now);
  group.expect<sync_group_request>();
  topics["t"].racks[0] = {"north"};
  group.self.set_topics(topics, true, group.now);
  group.answer_sync({});
  REQUIRE(group.rejoins());
}

TEST_CASE("a static leader that came back watches the topics of all members from what it is told next") {
  const auto used = std::make_shared<watching_assignor>();
  racks_script group(used, "west", "north", true);
  group.self.set_topics({{"t", {.partitions = 1}}}, true, group.now);  // a member that leads nobody hears of no racks
  protocol::join_group_response back;
  back.member_id = back.leader = "me";
  back.generation_id = 3;
  back.protocol_name = "watching";
  back.skip_assignment = true;
  back.members = group.joined;
  group.answer(back);
  group.expect<sync_group_request>();
  group.answer_sync({0});
  REQUIRE(group.news(kind::assigned) == partitions{0});
  REQUIRE(group.self.is_stable());
  REQUIRE(group.self.needs_topics());
  REQUIRE(group.self.wants_racks());
  REQUIRE(*group.self.wanted_topics() == std::set<std::string>{"t", "u"});
  reported_topics topics{{"t", {.partitions = 1, .racks = {{"west"}}}}, {"u", {.partitions = 1, .racks = {{"west"}}}}};
  group.self.set_topics(topics, false, group.now);
  REQUIRE(group.self.needs_topics());
  group.self.set_topics(topics, true, group.now);
  REQUIRE_FALSE(group.self.needs_topics());
  REQUIRE(group.self.is_stable());
  topics["u"].racks[0] = {"north"};
  group.self.set_topics(topics, true, group.now);
  REQUIRE(group.news(kind::revoking) == partitions{0});
  REQUIRE(used->seen_members.empty());
}

/// The leader of a cooperative group whose other member had both partitions, and is to give one up.
struct review_script : classic_script {
  explicit review_script(bool came_back) : classic_script(settings()) {
    self.subscribe({"t"}, now);
    self.polled(now);
    std::vector<protocol::join_group_response::member> members(2);
    members[0].member_id = "me";
    members[0].metadata = expect<join_group_request>().protocols.at(0).metadata;
    members[1].member_id = "you";
    members[1].metadata = subscription_bytes({.member_id = "you", .topics = {"t"}, .owned = {{"t", 0}, {"t", 1}}});
    protocol::join_group_response joined;
    joined.member_id = joined.leader = "me";
    joined.generation_id = 3;
    joined.protocol_name = "cooperative-sticky";
    joined.skip_assignment = came_back;
    joined.members = members;
    answer(joined);
    self.set_topics({{"t", {.partitions = 2}}}, true, now);
    expect<sync_group_request>();
    answer_sync({});
    REQUIRE(self.is_stable());
  }
  static member_settings settings() {
    member_settings out = settings_with("cooperative-sticky");
    out.instance_id = "desk-7";
    return out;
  }
  /// Heartbeats until the group is asked what everybody has; how long that took.
  std::chrono::nanoseconds run_until_asked() {
    const steady_time begin = now;
    while (now < begin + 1h) {
      now = self.deadline();
      const auto request = self.next_request(now);
      REQUIRE(request);
      if (const auto* asked = std::get_if<protocol::describe_groups_request>(&*request)) {
        REQUIRE(asked->groups == std::vector<std::string>{"g"});
        break;
      }
      REQUIRE(std::holds_alternative<heartbeat_request>(*request));
      answer_heartbeat(broker_errc::none);
    }
    return now - begin;
  }
  void tell(const std::vector<std::vector<std::int32_t>>& given, broker_errc code = broker_errc::none) {
    protocol::describe_groups_response out;
    out.groups.emplace_back().error_code = static_cast<std::int16_t>(code);
    for (const auto& one : given) {
      member_assignment what;
      for (const std::int32_t index : one) what.partitions.push_back({"t", index});
      out.groups[0].members.emplace_back().member_assignment = assignment_bytes(what);
    }
    answer(out);
  }
};

TEST_CASE("a leader calls for another assignment when a partition that was to change hands is nobody's in the end") {
  const bool came_back = GENERATE(false, true);
  CAPTURE(came_back);
  review_script group(came_back);
  REQUIRE(group.run_until_asked() == (came_back ? 0ms : group.self.settings().session_timeout));
  group.tell({{}, {0}});
  group.expect<join_group_request>();
}

TEST_CASE("a leader that cannot be told what everybody has asks again") {
  review_script group(true);
  group.run_until_asked();
  group.tell({}, broker_errc::coordinator_load_in_progress);
  REQUIRE(group.run_until_asked() == group.self.settings().heartbeat_interval);
  group.tell({{1}, {}});
  group.expect<join_group_request>();
}

TEST_CASE("a leader whose DescribeGroups requests time out sends heartbeats between them") {
  review_script group(true);
  group.run_until_asked();
  (void)group.self.on_reply({}, client_errc::request_timed_out, "b:1", group.now);
  group.now += 10s;
  group.expect<heartbeat_request>();
  group.answer_heartbeat(broker_errc::none);
  group.expect<protocol::describe_groups_request>();
}

TEST_CASE("a leader that finds everything given, or may not look, leaves the group alone") {
  const auto code = GENERATE(broker_errc::none, broker_errc::group_authorization_failed);
  review_script group(true);
  group.run_until_asked();
  group.tell({{1}, {0}}, code);
  for (int beat = 0; beat < 30; ++beat) {
    group.now = group.self.deadline();
    group.expect<heartbeat_request>();
    group.answer_heartbeat(broker_errc::none);
  }
}

TEST_CASE("early heartbeats double their pause up to the interval, and only after the first assignment") {
  member_settings settings = settings_with("range");
  settings.first_heartbeat = 500ms;
  classic_script group(settings);
  group.join({});
  for (const auto pause : {500ms, 1000ms, 2000ms, 3000ms, 3000ms}) {
    REQUIRE(group.self.deadline() == group.now + pause);
    group.now += pause;
    group.expect<heartbeat_request>();
    group.answer_heartbeat(broker_errc::none);
  }
  group.now += 3s;
  group.expect<heartbeat_request>();
  group.answer_heartbeat(broker_errc::rebalance_in_progress);
  REQUIRE(group.self.current_state() == membership::state::joining);
  group.join({});
  REQUIRE(group.self.deadline() == group.now + 3s);
}

TEST_CASE("a cooperative follower sends early heartbeats after each assignment") {
  member_settings settings = settings_with("cooperative-sticky");
  settings.first_heartbeat = 500ms;
  classic_script group(settings);
  for (int round = 0; round < 6; ++round) {
    group.join({0});
    for (const auto pause : {500ms, 1000ms, 2000ms, 3000ms}) {
      REQUIRE(group.self.deadline() == group.now + pause);
      group.now += pause;
      group.expect<heartbeat_request>();
      group.answer_heartbeat(pause == 3000ms ? broker_errc::rebalance_in_progress : broker_errc::none);
    }
  }
}

TEST_CASE("early heartbeats slow down to the interval in a group that rebalances endlessly") {
  member_settings settings = settings_with("cooperative-sticky");
  settings.first_heartbeat = 250ms;
  classic_script group(settings);
  for (const auto pause : {250ms, 250ms, 250ms, 250ms, 500ms, 1000ms, 2000ms, 3000ms, 3000ms}) {
    group.join({0});
    REQUIRE(group.self.deadline() == group.now + pause);
    group.now += pause;
    group.expect<heartbeat_request>();
    group.answer_heartbeat(broker_errc::rebalance_in_progress);
  }
}

TEST_CASE("heartbeats keep the interval, and tell of a rebalance") {
  classic_script group;
  group.join({0, 1});
  REQUIRE(group.news(kind::assigned) == partitions{0, 1});
  group.expect_silence();
  REQUIRE(group.self.deadline() == start + 3s);
  group.now += 3s;
  REQUIRE(group.expect<heartbeat_request>().member_id == "me");
  group.answer_heartbeat(broker_errc::rebalance_in_progress);
  // Eager: everything is given up before the member joins again.
  REQUIRE(group.news(kind::revoking) == partitions{0, 1});
  group.expect_silence();
  group.now += 3s;
  group.expect<heartbeat_request>();  // the user may take its time: the place is kept
  group.answer_heartbeat(broker_errc::rebalance_in_progress);
  group.self.revoked(group.now);
  REQUIRE(group.expect<join_group_request>().member_id == "me");
}

TEST_CASE("a cooperative member keeps what stays, gives up the rest and joins once more") {
  classic_script group(settings_with("cooperative-sticky"));
  group.join({0, 1, 2});
  REQUIRE(group.news(kind::assigned) == partitions{0, 1, 2});
  group.now += 3s;
  group.expect<heartbeat_request>();
  group.answer_heartbeat(broker_errc::rebalance_in_progress);
  const auto join = group.expect<join_group_request>();  // nothing was revoked
  const subscribed_member said = read_subscription("me", {}, join.protocols[0].metadata);
  REQUIRE(said.owned.size() == 3);
  group.answer_join(broker_errc::none, "me");
  group.expect<sync_group_request>();
  group.answer_sync({0, 1});
  REQUIRE(group.news(kind::assigned).empty());
  REQUIRE(group.news(kind::revoking) == partitions{2});
  group.self.revoked(group.now);
  REQUIRE(group.self.assigned().size() == 2);
  group.expect<join_group_request>();
}

TEST_CASE("a member that the group does not know has lost its partitions, and joins as a new one") {
  const broker_errc code = GENERATE(broker_errc::unknown_member_id, broker_errc::illegal_generation);
  classic_script group;
  group.join({0, 1});
  REQUIRE(group.news(kind::assigned) == partitions{0, 1});
  group.now += 3s;
  group.expect<heartbeat_request>();
  group.answer_heartbeat(code);
  REQUIRE(group.news(kind::lost) == partitions{0, 1});
  REQUIRE(group.why == code);
  REQUIRE(group.expect<join_group_request>().member_id == (code == broker_errc::unknown_member_id ? "" : "me"));
}

TEST_CASE("a member that polls too late leaves, loses all partitions, and joins again with the next poll") {
  classic_script group;
  group.join({0});
  REQUIRE(group.news(kind::assigned) == partitions{0});
  group.now += 5min;
  REQUIRE(group.expect<leave_group_request>().member_id == "me");
  REQUIRE(group.news(kind::lost) == partitions{0});
  REQUIRE(group.why.message().find("max.poll.interval.ms") != std::string::npos);
  group.answer(protocol::leave_group_response{});
  group.expect_silence();
  group.self.polled(group.now);
  REQUIRE(group.expect<join_group_request>().member_id.empty());
}

TEST_CASE("a coordinator that knows no member, whoever asks, is asked with pauses") {
  classic_script group;
  group.self.subscribe({"t"}, group.now);
  group.self.polled(group.now);
  for (int round = 0; round < 6; ++round) {
    group.now = std::max(group.now, group.self.deadline());
    group.expect<join_group_request>();
    group.answer_join(broker_errc::unknown_member_id, "");
  }
  REQUIRE(group.now - start > 1s);
}

TEST_CASE("a member that polls too late loses all partitions even while no coordinator is known") {
  classic_script group;
  group.join({0});
  REQUIRE(group.news(kind::assigned) == partitions{0});
  REQUIRE(group.self.expiry() == start + 5min);
  group.now += 5min;
  group.self.expire(group.now);
  REQUIRE(group.news(kind::lost) == partitions{0});
}

TEST_CASE("a fenced member is told so and does not come back") {
  member_settings settings = settings_with("range");
  settings.instance_id = "desk-7";
  classic_script group(settings);
  group.join({0});
  REQUIRE(group.news(kind::assigned) == partitions{0});
  group.now += 3s;
  group.expect<heartbeat_request>();
  group.answer_heartbeat(broker_errc::fenced_instance_id);
  REQUIRE(group.news(kind::lost) == partitions{0});
  REQUIRE(group.news(kind::failed).empty());
  REQUIRE(group.why == broker_errc::fenced_instance_id);
  group.self.polled(group.now);
  group.expect_silence();
}

TEST_CASE("no answer that the protocol does not foresee ends a member") {
  const broker_errc code = GENERATE(broker_errc::unknown_server_error, broker_errc::group_authorization_failed,
                                    broker_errc::group_max_size_reached, broker_errc::invalid_fetch_size);
  classic_script group;
  group.self.subscribe({"t"}, group.now);
  group.self.polled(group.now);
  group.expect<join_group_request>();
  SECTION("to JoinGroup") {
    group.answer_join(code, "");
  }
  SECTION("to SyncGroup") {
    group.answer_join(broker_errc::none, "me");
    group.expect<sync_group_request>();
    group.answer_sync({}, code);
  }
  REQUIRE(group.self.last_failure() == code);
  group.now = std::max(group.now, group.self.deadline());
  group.expect<join_group_request>();
  group.answer_join(broker_errc::none, "me");
  group.expect<sync_group_request>();
  group.answer_sync({0});
  REQUIRE(group.news(kind::assigned) == partitions{0});
  REQUIRE_FALSE(group.self.last_failure());
}

TEST_CASE("a member keeps its partitions while heartbeats are refused in ways that the protocol does not foresee") {
  classic_script group;
  group.join({0});
  REQUIRE(group.news(kind::assigned) == partitions{0});
  for (int round = 0; round < 3; ++round) {
    group.now = std::max(group.now, group.self.deadline());
    group.expect<heartbeat_request>();
    group.answer_heartbeat(broker_errc::unknown_server_error);
    REQUIRE(group.self.last_failure() == broker_errc::unknown_server_error);
  }
  group.now = group.self.deadline();
  group.expect<heartbeat_request>();
  group.answer_heartbeat(broker_errc::none);
  REQUIRE_FALSE(group.self.last_failure());
  REQUIRE(group.self.take_news().empty());
  REQUIRE(group.self.assigned().size() == 1);
}

TEST_CASE("memberships that come to nothing are begun anew with growing pauses, until a heartbeat is answered well") {
  classic_script group;
  group.join({0});
  for (int round = 0; round < 7; ++round) {
    group.self.on_commit_refused(broker_errc::illegal_generation, group.now);
    group.now = std::max(group.now, group.self.deadline());
    group.expect<join_group_request>();
    group.answer_join(broker_errc::none, "me");
    group.expect<sync_group_request>();
    group.answer_sync({0});
  }
  REQUIRE(group.now - start > 1s);
  group.now += 3s;
  group.expect<heartbeat_request>();
  group.answer_heartbeat(broker_errc::none);
  group.self.on_commit_refused(broker_errc::illegal_generation, group.now);
  group.expect<join_group_request>();
}

TEST_CASE("a coordinator that always wants a member to have an id is asked with pauses") {
  const std::string id = GENERATE("me", "");
  classic_script group;
  group.self.subscribe({"t"}, group.now);
  group.self.polled(group.now);
  for (int round = 0; round < 7; ++round) {
    group.now = std::max(group.now, group.self.deadline());
    group.expect<join_group_request>();
    group.answer_join(broker_errc::member_id_required, id);
  }
  REQUIRE(group.now - start > 1s);
}

TEST_CASE("a leaving member that the group no longer knows does not join again") {
  classic_script group;
  group.join({0});
  group.self.subscribe({}, group.now);
  group.now += 3s;
  group.expect<heartbeat_request>();
  group.answer_heartbeat(broker_errc::unknown_member_id);
  group.now += 10s;
  group.expect_silence();
}

TEST_CASE("leaving tells the coordinator, unless the place is kept for a static member's return") {
  classic_script dynamic;
  dynamic.join({0});
  REQUIRE(dynamic.news(kind::assigned) == partitions{0});
  dynamic.self.leave(dynamic.now);
  dynamic.self.revoked(dynamic.now);
  dynamic.expect<leave_group_request>();
  REQUIRE_FALSE(dynamic.self.is_gone());
  dynamic.answer(protocol::leave_group_response{});
  REQUIRE(dynamic.self.is_gone());

  member_settings settings = settings_with("range");
  settings.instance_id = "desk-7";
  classic_script fixed(settings);
  fixed.join({0});
  fixed.self.leave(fixed.now);
  fixed.self.revoked(fixed.now);
  fixed.expect_silence();
  REQUIRE(fixed.self.is_gone());
}

TEST_CASE("a member that leaves while it gives one partition up keeps none of the others") {
  classic_script group(settings_with("cooperative-sticky"));
  group.join({0, 1});
  group.now += 3s;
  group.expect<heartbeat_request>();
  group.answer_heartbeat(broker_errc::rebalance_in_progress);
  group.expect<join_group_request>();
  group.answer_join(broker_errc::none, "me");
  group.expect<sync_group_request>();
  group.answer_sync({0});
  REQUIRE(group.news(kind::assigned) == partitions{0, 1});
  REQUIRE(group.news(kind::assigned).empty());
  REQUIRE(group.news(kind::revoking) == partitions{1});
  group.self.leave(group.now);
  group.self.revoked(group.now);
  CHECK(group.self.assigned().empty());
  group.expect<leave_group_request>();
}

TEST_CASE("a classic member that subscribes again while it leaves joins without a further poll") {
  const bool is_static = GENERATE(false, true);
  member_settings settings = settings_with("range");
  if (is_static) settings.instance_id = "desk-7";
  classic_script group(settings);
  group.join({0});
  group.self.subscribe({}, group.now);
  group.self.subscribe({"t"}, group.now);
  group.self.revoked(group.now);
  if (!is_static) {
    group.expect<leave_group_request>();
    group.answer(protocol::leave_group_response{});
  }
  group.expect<join_group_request>();
}

TEST_CASE("a member that unsubscribes while joining goes as soon as the group has let it in, and is given nothing") {
  const bool while_syncing = GENERATE(false, true);
  INFO("while syncing: " << while_syncing);
  classic_script group;
  group.self.subscribe({"t"}, group.now);
  group.self.polled(group.now);
  group.expect<join_group_request>();
  if (while_syncing) {
    group.answer_join(broker_errc::none, "me");
    group.expect<sync_group_request>();
  }
  group.self.subscribe({}, group.now);
  group.expect_silence();
  if (while_syncing) {
    group.answer_sync({0});
  } else {
    group.answer_join(broker_errc::none, "me");
  }
  REQUIRE(group.expect<leave_group_request>().member_id == "me");
  group.self.subscribe({"t"}, group.now);
  group.self.subscribe({}, group.now);  // the leaving goes on
  group.answer(protocol::leave_group_response{});
  group.expect_silence();
  REQUIRE(group.self.take_news().empty());
  group.self.subscribe({"t"}, group.now);
  REQUIRE(group.expect<join_group_request>().member_id.empty());
  group.answer_join(broker_errc::none, "me again");
  group.expect<sync_group_request>();
}

TEST_CASE("a coordinator that moved is asked for anew, and the request sent again after a pause") {
  classic_script group;
  group.join({0});
  group.now += 3s;
  group.expect<heartbeat_request>();
  REQUIRE(group.answer_heartbeat(broker_errc::not_coordinator));
  REQUIRE(group.self.assigned().size() == 1);
  group.now += 3s;
  group.expect<heartbeat_request>();
  REQUIRE(group.self.on_reply({}, {client_errc::connection_lost, "gone"}, "b:1", group.now));
  REQUIRE(group.self.assigned().size() == 1);
}

/// Gives everything to everybody.
class greedy_assignor final : public assignor {
 public:
  [[nodiscard]] std::string_view name() const noexcept override { return "greedy"; }
  [[nodiscard]] group_assignment assign(const std::map<std::string, assignor_topic>& topics,
                                        const std::vector<subscribed_member>& members) override {
    group_assignment out;
    for (const auto& one : members) {
      for (const auto& [name, topic] : topics) out[one.member_id].partitions.push_back({name, 0});
    }
    return out;
  }
};

TEST_CASE("an assignor that gives a partition to two members ends the matter before anybody reads it") {
  member_settings settings = settings_with("range");
  settings.assignors = {std::make_shared<greedy_assignor>()};
  classic_script group(settings);
  group.self.subscribe({"t"}, group.now);
  group.self.polled(group.now);
  group.expect<join_group_request>();
  std::vector<protocol::join_group_response::member> members(2);
  members[0].member_id = "me";
  members[1].member_id = "you";
  for (auto& one : members) one.metadata = subscription_bytes({.member_id = one.member_id, .topics = {"t"}});
  group.answer_join(broker_errc::none, "me", "me", members);
  group.self.set_topics({{"t", {.partitions = 1}}}, true, group.now);
  group.expect_silence();
  REQUIRE(group.news(kind::failed).empty());
  REQUIRE(group.why.message().find("assigned to two members") != std::string::npos);
}

TEST_CASE("a rebalance during SyncGroup begins anew") {
  classic_script group;
  group.self.subscribe({"t"}, group.now);
  group.self.polled(group.now);
  group.expect<join_group_request>();
  group.answer_join(broker_errc::none, "me");
  group.expect<sync_group_request>();
  group.answer_sync({}, broker_errc::rebalance_in_progress);
  group.expect<join_group_request>();
}

TEST_CASE("a subscription that lacks the last fields of its version keeps its topics") {
  // Version 1 with the topic t and no user data, but without owned partitions.
  const std::string_view bytes("\0\1\0\0\0\1\0\1t\xff\xff\xff\xff", 13);
  CHECK(read_subscription("you", {}, shared_bytes::copy_of(bytes)).topics == std::vector<std::string>{"t"});
  CHECK(read_subscription("you", {}, shared_bytes::copy_of(bytes.substr(0, 12))).topics.empty());
}

TEST_CASE("subscriptions of other programs that cannot be read count as empty") {
  const subscribed_member read = read_subscription("you", "desk-1", shared_bytes::copy_of("\x7f"));
  REQUIRE(read.member_id == "you");
  REQUIRE(read.instance_id == "desk-1");
  REQUIRE(read.topics.empty());
  member_assignment none;
  REQUIRE(read_assignment(shared_bytes::copy_of(std::string_view("\x00\x01\xff\xff", 4)), none));
}

TEST_CASE("a member that is always assigned another topic joins again only if it is static, and only once") {
  member_settings settings = settings_with(GENERATE("range", "cooperative-sticky"));
  const bool is_static = GENERATE(true, false);
  const bool accepts = GENERATE(true, false);
  if (is_static) settings.instance_id = std::string("one");
  classic_script group(settings);
  group.self.accept_other_topics(accepts);
  group.self.subscribe({"u"}, group.now);
  group.self.polled(group.now);
  const auto rebalance = [&] {
    std::string sent(group.expect<join_group_request>().protocols.at(0).metadata.text());
    group.answer_join(broker_errc::none, "me");
    group.expect<sync_group_request>();
    group.answer_sync({0});
    return sent;
  };
  const std::string first = rebalance();
  if (is_static) {
    CHECK(group.news(kind::assigned).empty());
    CHECK(rebalance() != first);  // or the coordinator would repeat the assignment
  }
  CHECK(group.news(kind::assigned) == (accepts ? partitions{0} : partitions{}));
  CHECK(group.self.is_stable());
  group.expect_silence();
}

/// Returns `result`, whatever the group is.
struct fixed_assignor final : assignor {
  [[nodiscard]] std::string_view name() const noexcept override { return "fixed"; }
  [[nodiscard]] group_assignment assign(const reported_topics&, const std::vector<subscribed_member>&) override {
    return result;
  }
  group_assignment result;
};

TEST_CASE("a leader fails if the assignment has an unknown member or topic, or if it lacks the group's assignor") {
  const auto [id, topic, chosen, expected] = GENERATE(table<std::string, std::string, std::string, error>(
      {{"me", "u", "fixed", client_errc::invalid_argument},
       {"nobody", "t", "fixed", client_errc::invalid_argument},
       {"me", "t", "range", broker_errc::inconsistent_group_protocol}}));
  const auto used = std::make_shared<fixed_assignor>();
  used->result[id].partitions.push_back({topic, 0});
  member_settings settings = settings_with("range");
  settings.assignors = {used};
  classic_script group(settings);
  group.self.subscribe({"t"}, group.now);
  group.self.polled(group.now);
  protocol::join_group_response joined;
  joined.members.emplace_back().metadata = group.expect<join_group_request>().protocols.at(0).metadata;
  joined.member_id = joined.leader = joined.members[0].member_id = "me";
  joined.protocol_name = chosen;
  group.answer(joined);
  group.self.set_topics({{"t", {.partitions = 1}}}, true, group.now);
  group.expect_silence();
  group.news(kind::failed);
  CHECK(group.why.code() == expected.code());
}

TEST_CASE_METHOD(classic_script, "a closing classic member whose last commit is rejected does not join again") {
  join({0});
  self.leave(now);
  now += 3s;
  expect<heartbeat_request>();
  self.on_commit_refused(broker_errc::rebalance_in_progress, now);
  self.on_commit_refused(broker_errc::illegal_generation, now);
  CHECK(self.assigned().empty());
  answer_heartbeat(broker_errc::unknown_member_id);
  expect<leave_group_request>();
  answer(protocol::leave_group_response{});
  self.leave(now);
  self.subscribe({}, now);
  self.revoked(now);
  self.on_commit_refused(broker_errc::illegal_generation, now);
  CHECK(self.is_gone());
  CHECK(self.deadline() == never);
}

TEST_CASE_METHOD(classic_script, "a subscription that changes during a rebalance starts another one") {
  self.subscribe({"t"}, now);
  self.polled(now);
  expect<join_group_request>();
  self.subscribe({"u"}, now);
  answer_join(broker_errc::none, "me");
  expect<sync_group_request>();
  answer_sync({0});
  self.revoked(now);
  CHECK(self.assigned().empty());
  const auto again = expect<join_group_request>();
  CHECK(read_subscription("me", {}, again.protocols.at(0).metadata).topics == std::vector<std::string>{"u"});
}

TEST_CASE("a leader that cannot read the group's assignment neither rebalances nor repeats the request") {
  review_script group(true);
  group.run_until_asked();
  protocol::describe_groups_response unreadable;
  unreadable.groups.emplace_back().members.emplace_back().member_assignment = shared_bytes::copy_of("\x7f");
  SECTION("malformed") {
    group.answer(unreadable);
  }
  SECTION("not authorized") {
    group.tell({}, broker_errc::group_authorization_failed);
  }
  SECTION("unsupported") {
    CHECK_FALSE(group.self.on_reply({}, client_errc::unsupported_version, "b:1", group.now));
  }
  for (int beat = 0; beat < 3; ++beat) {
    group.now = group.self.deadline();
    group.expect<heartbeat_request>();
    group.answer_heartbeat(broker_errc::none);
  }
}

TEST_CASE("a cooperative member revokes the partitions of an unsubscribed topic before it joins again") {
  classic_script group(settings_with("cooperative-sticky"));
  group.join({0});
  group.news(kind::assigned);
  group.self.subscribe({"u"}, group.now);
  CHECK(group.news(kind::revoking) == partitions{0});
}

TEST_CASE("a leader sends heartbeats and assigns nothing until it knows all topics") {
  racks_script group(std::make_shared<watching_assignor>(), {}, {});
  group.answer_join(broker_errc::none, "me", "me", group.joined);
  group.self.set_topics({{"t", {.partitions = 1}}}, false, group.now);
  group.now = group.self.deadline();
  group.expect<heartbeat_request>();
  CHECK(group.self.deadline() == group.self.expiry());
}

}  // namespace
}  // namespace kafka::group
