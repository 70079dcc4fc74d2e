// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/metadata.hpp"

#include "support/catch.hpp"
#include "unit/start_time.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

using test::start;
const uuid first_id{{1}};
const uuid second_id{{2}};

struct reported_partition {
  std::int32_t leader;
  std::int32_t epoch;
};

protocol::metadata_response::topic topic(const std::string& name, uuid id, std::vector<reported_partition> partitions,
                                         broker_errc code = broker_errc::none) {
  protocol::metadata_response::topic out;
  out.name = name;
  out.topic_id = id;
  out.error_code = static_cast<std::int16_t>(code);
  for (const reported_partition& one : partitions) {
    auto& made = out.partitions.emplace_back();
    made.partition_index = static_cast<std::int32_t>(out.partitions.size()) - 1;
    made.leader_id = one.leader;
    made.leader_epoch = one.epoch;
  }
  return out;
}

reply answer(std::vector<protocol::metadata_response::topic> topics) {
  protocol::metadata_response response;
  response.controller_id = 3;
  auto& broker = response.brokers.emplace_back();
  broker.node_id = 3;
  broker.host = "h";
  broker.port = 9;
  response.topics = std::move(topics);
  reply out;
  out.broker = "h:9 (id 3)";
  out.version = 12;
  out.response = std::move(response);
  return out;
}

struct fixture {
  metadata known{{}, false, 1};
  steady_time now = start;

  /// Asks and takes the answer, when it is due.
  std::vector<node> round(reply reported) {
    now = std::max(now, known.deadline());
    REQUIRE(known.next_request(1, now));
    return known.on_reply(reported, now);
  }
};

TEST_CASE_METHOD(fixture, "no metadata is requested while no topic is wanted") {
  REQUIRE_FALSE(known.next_request(1, now));
  REQUIRE(known.deadline() == never);
}

TEST_CASE_METHOD(fixture, "a pattern matches an internal topic only on request") {
  const bool with_internal = GENERATE(false, true);
  known.want_matching([](std::string_view) { return true; }, now, with_internal);
  auto internal = topic("__consumer_offsets", first_id, {{3, 0}});
  internal.is_internal = true;
  round(answer({internal}));
  REQUIRE(known.matching());
  REQUIRE(known.matching()->contains("__consumer_offsets") == with_internal);
}

TEST_CASE_METHOD(fixture, "the pauses between requests for a deleted matching topic grow up to the refresh interval") {
  known.want_matching([](std::string_view) { return true; }, now);
  round(answer({topic("t", first_id, {{3, 0}})}));
  known.want("t", never, now);
  known.invalidate();
  const steady_time deleted_at = now;
  const auto pause_after = [&](std::chrono::minutes absence) {
    while (now < deleted_at + absence) {
      round(answer({}));
      known.release_missing([](const std::string&) { return false; }, now);
    }
    return std::chrono::round<std::chrono::seconds>(known.deadline() - now).count();
  };
  CHECK(pause_after(2min) == 2);
  CHECK(pause_after(10min) == 10);
  CHECK(pause_after(6h) == 300);
}

TEST_CASE_METHOD(fixture, "a wanted topic is asked for at once and only once") {
  known.want("t", now + 1min, now);
  const auto request = known.next_request(1, now);
  REQUIRE(request);
  REQUIRE(get<protocol::metadata_request>(request->request).topics->at(0).name == "t");
  REQUIRE_FALSE(get<protocol::metadata_request>(request->request).allow_auto_topic_creation);
  REQUIRE_FALSE(known.next_request(2, now + 1h));
}

TEST_CASE_METHOD(fixture, "a new topic is requested alone, unless somebody needs more of a known one") {
  const auto names = [&] {
    const auto request = known.next_request(1, now);
    REQUIRE(request);
    std::vector<std::string> out;
    for (const auto& one : *get<protocol::metadata_request>(request->request).topics) out.push_back(*one.name);
    return out;
  };
  const auto take = [&](const std::string& name) {
    reply reported = answer({topic(name, uuid{{static_cast<std::uint8_t>(name.size())}}, {{1, 5}})});
    (void)known.on_reply(reported, now);
  };
  known.want("t", now + 1min, now);
  REQUIRE(names() == std::vector<std::string>{"t"});
  take("t");
  known.want("new", now + 1min, now);
  REQUIRE(names() == std::vector<std::string>{"new"});
  take("new");
  known.want("t", now + 1min, now);  // for a partition that it does not have yet
  known.want("newer", now + 1min, now);
  REQUIRE(names() == std::vector<std::string>{"new", "newer", "t"});
}

TEST_CASE_METHOD(fixture, "a topic that is first wanted while a request is in flight is requested right after it") {
  known.invalidate();
  REQUIRE(known.next_request(1, now));
  known.want("t", never, now);
  known.invalidate();
  reply reported = answer({});
  (void)known.on_reply(reported, now);
  REQUIRE(known.next_request(2, now));
}

TEST_CASE_METHOD(fixture, "an answer gives leaders, controller and brokers") {
  known.want("t", now + 1min, now);
  const auto brokers = round(answer({topic("t", first_id, {{1, 5}, {2, 6}})}));
  REQUIRE(brokers == std::vector<node>{{3, "h", 9, {}}});
  REQUIRE(known.view().controller == 3);
  REQUIRE(*known.view().find("t", 1) == partition_view{2, 6});
  REQUIRE(known.view().find("t", 2) == nullptr);
  REQUIRE(known.deadline() == now + 5min);
}

TEST_CASE_METHOD(fixture, "a topic that does not exist is asked for again only as long as somebody waits for it") {
  known.want("t", now + 2s, now);
  int rounds = 0;
  while (known.deadline() < start + 10s) {
    round(answer({topic("t", {}, {}, broker_errc::unknown_topic_or_partition)}));
    ++rounds;
  }
  REQUIRE(rounds >= 4);
  REQUIRE(rounds <= 12);
  REQUIRE(now <= start + 4s);
  REQUIRE(known.view().find("t")->failure == broker_errc::unknown_topic_or_partition);
  REQUIRE(known.view().find("t")->failure.message().find("Metadata to h:9 (id 3) for topic t") != std::string::npos);
}

TEST_CASE_METHOD(fixture, "a topic that was waited for in vain is asked for again when somebody wants it later") {
  known.want("t", now + 1s, now);
  while (known.deadline() < start + 10s) {
    round(answer({topic("t", {}, {}, broker_errc::unknown_topic_or_partition)}));
  }
  now = start + 30s;
  known.want("t", now + 1min, now);
  REQUIRE(known.next_request(1, now));
}

/// The pauses between answers, in milliseconds, as long as somebody says that the last one does not help.
std::vector<std::int64_t> pauses(fixture& self, const protocol::metadata_response::topic& topic) {
  std::vector<std::int64_t> out;
  for (int count = 0; count < 6; ++count) {
    self.known.want("t", self.now + 1min, self.now);
    self.known.want("t", self.now + 1min, self.now);
    const steady_time before = self.now;
    self.round(answer({topic}));
    out.push_back((self.now - before) / 1ms);
  }
  return out;
}

TEST_CASE_METHOD(fixture, "a refused topic is left alone until somebody wants it again, and asked about after pauses") {
  for (const auto code : {broker_errc::topic_authorization_failed, broker_errc::invalid_topic_exception}) {
    known = metadata({}, false, 1);
    known.want("t", now + 1min, now);
    round(answer({topic("t", {}, {}, code)}));
    REQUIRE(known.view().find("t")->failure == code);
    REQUIRE(known.view().find("t")->failure_as_of == now);
    REQUIRE(known.deadline() == now + 5min);
    const auto waited = pauses(*this, topic("t", {}, {}, code));
    REQUIRE(waited.front() >= 80);
    REQUIRE(waited.front() <= 120);
    REQUIRE(waited.back() >= 800);
    REQUIRE(waited.back() <= 1200);
    known.want("t", now + 1min, now);
    round(answer({topic("t", first_id, {{1, 5}})}));
    REQUIRE_FALSE(known.view().find("t")->failure);
    REQUIRE(known.deadline() == now + 5min);
  }
}

TEST_CASE_METHOD(fixture, "a refused topic that is wanted while a request is in flight is asked for again") {
  known.want("t", now + 1min, now);
  REQUIRE(known.next_request(1, now));
  now += 10ms;
  known.want("t", now + 1min, now);
  reply refused = answer({topic("t", {}, {}, broker_errc::topic_authorization_failed)});
  known.on_reply(refused, now);
  known.want("t", now + 1min, now);
  REQUIRE(known.deadline() <= now + 120ms);
  REQUIRE(known.next_request(2, known.deadline()));
}

TEST_CASE_METHOD(fixture,
                 "a known topic is asked about again for who needs another partition of it, ever more rarely") {
  known.want("t", now + 1min, now);
  round(answer({topic("t", first_id, {{1, 5}})}));
  const auto waited = pauses(*this, topic("t", first_id, {{1, 5}}));
  REQUIRE(waited.front() <= 120);
  REQUIRE(waited.back() >= 800);
  REQUIRE(known.deadline() == now + 5min);
}

TEST_CASE_METHOD(fixture, "any error but a refusal is waited out by who wants the topic") {
  for (const auto code : {broker_errc::unknown_server_error, broker_errc::cluster_authorization_failed,
                          broker_errc::invalid_request, static_cast<broker_errc>(999)}) {
    known = metadata({}, false, 1);
    known.want("t", now + 3s, now);
    const steady_time begun = now;
    int rounds = 0;
    for (; known.deadline() < begun + 10s; ++rounds) round(answer({topic("t", {}, {}, code)}));
    REQUIRE(rounds >= 4);
    REQUIRE(rounds <= 12);
  }
}

TEST_CASE_METHOD(fixture,
                 "a partition without a leader is asked about ever more rarely, unless somebody waits for it") {
  known.want("t", never, now);
  const auto leaderless = [] { return answer({topic("t", first_id, {{1, 5}, {-1, 6}})}); };
  round(leaderless());
  REQUIRE(known.deadline() <= now + 200ms);  // mostly it has another in a moment
  int rounds = 0;
  for (; known.deadline() < start + 10min; ++rounds) round(leaderless());
  REQUIRE(rounds >= 40);
  REQUIRE(rounds <= 60);
  REQUIRE(known.deadline() > now + 10s);
  now += 2s;
  known.invalidate();  // as fetching and producing do after each answer
  REQUIRE(known.deadline() <= now);
  for (int again = 0; again < 5; ++again) {
    round(leaderless());
    known.invalidate();
    REQUIRE(known.deadline() <= now + 1200ms);
  }
  round(answer({topic("t", first_id, {{1, 5}, {2, 7}})}));
  REQUIRE(known.deadline() == now + 5min);
}

TEST_CASE_METHOD(fixture, "a topic that nobody used for long enough is forgotten, and looked up again when wanted") {
  known.forget_after(5min);
  known.want("used", now + 1s, now);
  known.want("idle", now + 1s, now);
  known.want("awaited", now + 1h, now);
  const auto all = [] {
    return answer(
        {topic("used", first_id, {{1, 5}}), topic("idle", second_id, {{1, 5}}), topic("awaited", uuid{{3}}, {{1, 5}})});
  };
  round(all());
  now += 4min;
  known.use("used", now);
  known.use("never wanted", now);
  round(all());
  REQUIRE(now == start + 5min);
  REQUIRE(known.view().find("used"));
  REQUIRE(known.view().find("awaited"));
  REQUIRE_FALSE(known.view().find("idle"));
  REQUIRE_FALSE(known.view().find("never wanted"));

  now += 4min;
  known.use("used", now);
  now = known.deadline();
  const auto asked = known.next_request(1, now);
  REQUIRE(asked);
  REQUIRE(get<protocol::metadata_request>(asked->request).topics->size() == 2);
  auto reported = answer({topic("used", first_id, {{1, 5}}), topic("awaited", uuid{{3}}, {{1, 5}})});
  known.on_reply(reported, now);
  known.want("idle", now + 1s, now);
  REQUIRE(known.deadline() <= now);
  round(all());
  REQUIRE(known.view().find("idle"));
}

TEST_CASE_METHOD(fixture, "without being told to, metadata forgets no topic") {
  known.want("t", now + 1s, now);
  for (int count = 0; count < 10; ++count) round(answer({topic("t", first_id, {{1, 5}})}));
  REQUIRE(now > start + 40min);
  REQUIRE(known.view().find("t"));
}

/// Knows leader 1 at epoch 5.
struct disputed : fixture {
  const topic_partition where{"t", 0};

  explicit disputed(uuid id = first_id) {
    known.want("t", now + 1min, now);
    round(answer({topic("t", id, {{1, 5}})}));
  }
  /// Gives this response every 500 ms, each time after `before`. Returns how long the view stays, up to ten minutes.
  steady_time::duration resists(const std::function<reply()>& reported, const std::function<void()>& before) {
    const steady_time from = now;
    const topic_view old = *known.view().find("t");
    while (*known.view().find("t") == old && now < from + 10min) {
      now += 500ms;
      before();
      known.invalidate();
      round(reported());
    }
    return now - from;
  }
  static reply older() { return answer({topic("t", first_id, {{3, 4}})}); }
};

TEST_CASE_METHOD(disputed, "an older leader epoch is ignored while the known leader serves") {
  CHECK(resists(older, [&] {
          known.on_leader_failed(where);
          known.on_leader_served(where);
        }) == 10min);
  CHECK(known.was_outdated());
  CHECK(known.doubts_source());
}

TEST_CASE_METHOD(disputed, "an older leader epoch is accepted after the known leader has failed for three seconds") {
  CHECK(resists(older, [&] { known.on_leader_failed(where); }) == 4s);
  CHECK(*known.view().find("t", 0) == partition_view{3, 4});
}

TEST_CASE_METHOD(disputed, "an older leader epoch is ignored while some responses have the known one") {
  int count = 0;
  const auto mixed = [&] { return ++count % 3 == 0 ? answer({topic("t", first_id, {{1, 5}})}) : older(); };
  CHECK(resists(mixed, [&] { known.on_leader_failed(where); }) == 10min);
}

TEST_CASE_METHOD(disputed, "an older leader epoch is ignored if the response does not list its leader") {
  CHECK(resists([] { return answer({topic("t", first_id, {{2, 4}})}); }, [&] { known.on_leader_failed(where); }) ==
        10min);
}

TEST_CASE_METHOD(disputed, "an older leader epoch is accepted after a minute without word from the known leader") {
  known.invalidate();
  const steady_time from = now;
  while (known.view().find("t", 0)->leader == 1) round(older());
  CHECK((now - from >= 1min && now - from < 2min));
}

TEST_CASE_METHOD(disputed, "an older leader epoch is accepted at once from a broker before 2.4 or another cluster") {
  const bool is_old = GENERATE(false, true);
  const auto reported = [&] {
    reply out = older();
    if (is_old) out.version = 8;
    if (!is_old) get<protocol::metadata_response>(out.response).cluster_id = "another";
    return out;
  };
  CHECK(resists(reported, [] {}) == 500ms);
  CHECK(*known.view().find("t", 0) == partition_view{3, is_old ? -1 : 4});
}

TEST_CASE("an older leader epoch of a topic without an id is accepted after three failures") {
  disputed self(uuid{});
  CHECK(self.resists([] { return answer({topic("t", {}, {{3, 0}})}); },
                     [&] { self.known.on_leader_failed(self.where); }) == 2s);
}

TEST_CASE_METHOD(disputed, "the former id of a recreated topic counts as outdated like an older epoch") {
  known.invalidate();
  round(answer({topic("t", second_id, {{1, 0}})}));
  if (GENERATE(false, true)) {
    CHECK(resists(older, [&] { known.on_leader_failed(where); }) == 4s);
  } else {
    CHECK(resists(older, [&] { known.on_leader_served(where); }) == 60'500ms);
  }
  CHECK(known.view().find("t")->id == first_id);
}

TEST_CASE_METHOD(fixture, "a topic that was deleted and made again begins with new epochs") {
  known.want("t", now + 1min, now);
  round(answer({topic("t", first_id, {{1, 5}, {1, 5}})}));
  known.invalidate();
  round(answer({topic("t", second_id, {{2, 0}})}));
  REQUIRE(known.view().find("t")->id == second_id);
  REQUIRE(known.view().find("t")->partitions == std::vector<partition_view>{{2, 0}});
}

TEST_CASE_METHOD(fixture, "a topic that an answer reports with an error keeps its partitions") {
  known.want("t", now + 1min, now);
  round(answer({topic("t", first_id, {{1, 5}})}));
  known.invalidate();
  round(answer({topic("t", {}, {}, broker_errc::unknown_topic_or_partition)}));
  REQUIRE(*known.view().find("t", 0) == partition_view{1, 5});
}

TEST_CASE_METHOD(fixture, "a failed request is repeated after a back-off and keeps its reason") {
  known.want("t", now + 1min, now);
  REQUIRE(known.next_request(1, now));
  reply failed;
  failed.failure = {client_errc::connection_lost, "b1"};
  REQUIRE(known.on_reply(failed, now).empty());
  REQUIRE(known.last_failure() == client_errc::connection_lost);
  REQUIRE_FALSE(known.next_request(2, now));
  REQUIRE(known.deadline() >= now + 80ms);
  REQUIRE(known.deadline() <= now + 120ms);
}

TEST_CASE_METHOD(fixture, "a request may take longer only after others have timed out, whatever else had failed") {
  known.want("t", now + 1min, now);
  const auto failure = [](client_errc code) {
    reply out;
    out.failure = {code, "b1"};
    return out;
  };
  const auto time_allowed_after = [&](client_errc code) {
    round(failure(code));
    now = std::max(now, known.deadline());
    const std::optional<outgoing> next = known.next_request(2, now);
    REQUIRE(next);
    reply same = failure(code);
    (void)known.on_reply(same, now);
    return next->deadline - now;
  };
  REQUIRE(time_allowed_after(client_errc::connection_lost) == 5s);
  REQUIRE(time_allowed_after(client_errc::connection_lost) == 5s);
  REQUIRE(time_allowed_after(client_errc::request_timed_out) == 10s);
  REQUIRE(time_allowed_after(client_errc::request_timed_out) == 30s);
  REQUIRE(time_allowed_after(client_errc::connection_lost) == 5s);
}

TEST_CASE_METHOD(fixture, "a broker's word about a newer leader is taken at once, an older one is not") {
  known.want("t", now + 1min, now);
  round(answer({topic("t", first_id, {{1, 5}})}));
  const std::uint64_t before = known.view().version;
  known.learn_leader("t", 0, 2, 5);
  known.learn_leader("t", 0, -1, 9);
  known.learn_leader("t", 7, 2, 9);
  known.learn_leader("other", 0, 2, 9);
  REQUIRE(known.view().version == before);
  known.learn_leader("t", 0, 2, 6);
  REQUIRE(*known.view().find("t", 0) == partition_view{2, 6});
  REQUIRE(known.view().version == before + 1);
}

/// A cluster of three, of which some brokers are there, and a topic whose partitions have these replicas.
reply racks_answer(const std::map<std::int32_t, std::optional<std::string>>& brokers,
                   const std::vector<std::vector<std::int32_t>>& replicas, std::int32_t epoch = 5) {
  auto reported = topic("t", first_id, std::vector<reported_partition>(replicas.size(), {1, epoch}));
  for (std::size_t index = 0; index < replicas.size(); ++index)
    reported.partitions[index].replica_nodes = replicas[index];
  reply out = answer({reported});
  auto& response = get<protocol::metadata_response>(out.response);
  response.brokers.clear();
  for (const auto& [id, rack] : brokers) {
    auto& broker = response.brokers.emplace_back();
    broker.node_id = id;
    broker.rack = rack;
  }
  return out;
}

using topic_racks = std::vector<std::vector<std::string>>;

TEST_CASE("metadata count as lost when requests have failed for so long as is configured, and after as long again") {
  metadata known({.rebootstrap_trigger = 10s}, false, 1);
  reply failed;
  failed.failure = error(client_errc::request_timed_out);
  steady_time now = start;
  known.want("t", never, now);
  const auto fail = [&](steady_time at) {
    now = std::max(at, known.deadline());
    REQUIRE(known.next_request(1, now));
    (void)known.on_reply(failed, now);
    return known.is_lost(now);
  };
  REQUIRE_FALSE(fail(start));
  REQUIRE_FALSE(fail(start + 9s));
  REQUIRE(fail(start + 10s));
  REQUIRE_FALSE(fail(start + 15s));
  REQUIRE(fail(start + 21s));
  now = std::max(now, known.deadline());
  REQUIRE(known.next_request(1, now));
  reply reported = answer({topic("t", first_id, {{1, 5}})});
  (void)known.on_reply(reported, now);
  REQUIRE_FALSE(known.is_lost(now + 1h));
}

TEST_CASE_METHOD(fixture, "racks of a partition are those of its replicas, each once, where brokers name them") {
  known.want("t", now + 1min, now);
  round(racks_answer({{1, "west"}, {2, "north"}, {3, "north"}, {4, std::nullopt}, {5, ""}},
                     {{1, 2, 3}, {3, 4}, {4, 5, 6}, {}}));
  REQUIRE(known.racks_of("t") == topic_racks{{"north", "west"}, {"north"}, {}, {}});
  REQUIRE(known.racks_of("other").empty());
  REQUIRE(known.view().racks);
  REQUIRE(*known.view().racks == std::map<std::int32_t, std::string>{{1, "west"}, {2, "north"}, {3, "north"}});
}

TEST_CASE_METHOD(fixture, "where no broker names a rack there are none") {
  known.want("t", now + 1min, now);
  round(racks_answer({{1, std::nullopt}}, {{1}}));
  REQUIRE(known.racks_of("t").empty());
}

TEST_CASE_METHOD(fixture, "a broker that is away has not moved, one that comes back elsewhere or nowhere has") {
  known.want("t", now + 1min, now);
  round(racks_answer({{1, "west"}, {2, "north"}}, {{1, 2}}));
  known.invalidate();
  round(racks_answer({{1, "west"}}, {{1, 2}}));
  REQUIRE(known.racks_of("t") == topic_racks{{"north", "west"}});
  known.invalidate();
  round(racks_answer({{1, "west"}, {2, "south"}}, {{1, 2}}));
  REQUIRE(known.racks_of("t") == topic_racks{{"south", "west"}});
  known.invalidate();
  round(racks_answer({{1, "west"}, {2, std::nullopt}}, {{1, 2}}));
  REQUIRE(known.racks_of("t") == topic_racks{{"west"}});
}

TEST_CASE_METHOD(fixture, "racks follow replicas, but not those of an older epoch, and a leader's move changes none") {
  known.want("t", now + 1min, now);
  const std::map<std::int32_t, std::optional<std::string>> brokers{{1, "west"}, {2, "north"}};
  round(racks_answer(brokers, {{1}, {1}}));
  known.invalidate();
  round(racks_answer(brokers, {{2}, {1, 2}}, 4));
  REQUIRE(known.racks_of("t") == topic_racks{{"west"}, {"west"}});
  known.learn_leader("t", 0, 2, 9);
  REQUIRE(known.racks_of("t") == topic_racks{{"west"}, {"west"}});
  known.invalidate();
  round(racks_answer(brokers, {{2}, {1, 2}}, 9));
  REQUIRE(known.racks_of("t") == topic_racks{{"north"}, {"north", "west"}});
}

TEST_CASE_METHOD(fixture, "a topic that was made again with fewer partitions has the racks of these") {
  known.want("t", now + 1min, now);
  round(racks_answer({{1, "west"}, {2, "north"}}, {{1}, {1}, {1}}));
  known.invalidate();
  reply again = racks_answer({{1, "west"}, {2, "north"}}, {{2}}, 0);
  get<protocol::metadata_response>(again.response).topics[0].topic_id = second_id;
  round(std::move(again));
  REQUIRE(known.racks_of("t") == topic_racks{{"north"}});
}

TEST_CASE_METHOD(fixture, "partition numbers beyond the count of partitions are ignored") {
  known.want("t", now + 1min, now);
  auto reported = topic("t", first_id, {{1, 5}, {1, 5}});
  reported.partitions[1].partition_index = INT32_MAX;
  round(answer({reported}));
  REQUIRE(known.view().find("t")->partitions.size() == 1);
}

TEST_CASE("only topics that somebody waits for may be created by being asked for, never one that was used once") {
  metadata known({}, true, 1);
  steady_time now = start;
  const auto ask = [&] {
    now = std::max(now, known.deadline());
    const auto request = known.next_request(1, now);
    REQUIRE(request);
    const auto& asked = get<protocol::metadata_request>(request->request);
    std::vector<std::string> names;
    for (const auto& one : *asked.topics) names.push_back(*one.name);
    return std::pair(asked.allow_auto_topic_creation, names);
  };
  using asked = std::pair<bool, std::vector<std::string>>;
  const auto tell = [&](std::vector<protocol::metadata_response::topic> topics) {
    reply reported = answer(std::move(topics));
    (void)known.on_reply(reported, now);
  };
  const auto gone = [](const std::string& name) {
    return topic(name, {}, {}, broker_errc::unknown_topic_or_partition);
  };

  known.want("t", now + 60s, now);
  REQUIRE(ask() == asked{true, {"t"}});
  tell({gone("t")});  // it is being made
  REQUIRE(ask() == asked{true, {"t"}});
  tell({topic("t", first_id, {{3, 0}})});
  REQUIRE(ask() == asked{false, {"t"}});  // much later, because of its age
  tell({gone("t")});
  REQUIRE(known.view().find("t")->failure);
  REQUIRE(ask() == asked{false, {"t"}});

  tell({gone("t")});
  known.want("u", now + 20min, now);
  REQUIRE(ask() == asked{true, {"u"}});
  tell({gone("u")});
  // As long as it is waited for in vain, the others have their turns.
  for (int round = 0; round < 3; ++round) {
    REQUIRE(ask() == asked{false, {"t", "u"}});
    tell({gone("t"), gone("u")});
    REQUIRE(ask() == asked{true, {"u"}});
    tell({gone("u")});
  }
  known.want("t", now + 60s, now);  // somebody sends to it again
  REQUIRE(ask() == asked{false, {"t", "u"}});
  tell({gone("t"), gone("u")});
  REQUIRE(ask() == asked{true, {"t", "u"}});
}

TEST_CASE_METHOD(fixture, "stale answers count only when they come in a row") {
  known.want("t", now + 1min, now);
  for (int turn = 0; turn < 5; ++turn) {
    known.invalidate();
    round(answer({topic("t", first_id, {{1, 5}})}));
    known.invalidate();
    round(answer({topic("t", first_id, {{2, 4}})}));
    REQUIRE(*known.view().find("t", 0) == partition_view{1, 5});
  }
}

}  // namespace
}  // namespace kafka::client
