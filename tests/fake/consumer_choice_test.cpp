// SPDX-License-Identifier: Apache-2.0
// Who chooses what a consumer reads, the user or its group: one at a time; over TCP against the fake cluster.
#include <atomic>
#include <boost/asio/io_context.hpp>
#include <kafka/async.hpp>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <set>
#include <thread>

#include "fake/group_cluster.hpp"
#include "support/catch.hpp"
#include "support/wait_until.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using lines = std::multiset<std::string>;

struct choice_fixture : group_cluster {
  consumer_config settings() {
    consumer_config out = group_cluster::settings();
    out.on_rebalance.on_assigned = [this](const auto& which) { heard.push_back("+" + std::to_string(which.size())); };
    out.on_rebalance.on_revoked = [this](const auto& which) { heard.push_back("-" + std::to_string(which.size())); };
    return out;
  }

  /// One record in each partition, with its number and the partition's.
  void write(int number) {
    for (std::int32_t partition = 0; partition < 2; ++partition) {
      const std::string value = std::to_string(partition) + '/' + std::to_string(number);
      cluster.append("t", partition, {{-1, 1000, std::nullopt, value, {}}});
    }
  }
  static lines read(consumer& from, std::size_t count) {
    lines out;
    const auto end = std::chrono::steady_clock::now() + 30s;
    while (out.size() < count && std::chrono::steady_clock::now() < end) {
      for (const record_view& record : from.poll(20ms)) out.insert(record.value().str());
    }
    return out;
  }
  static bool until(consumer& polled, const std::function<bool()>& done) {
    const auto end = std::chrono::steady_clock::now() + 30s;
    while (!done() && std::chrono::steady_clock::now() < end) (void)polled.poll(10ms);
    return done();
  }

  std::vector<std::string> heard;
};

/// What a call that must fail says.
template <class Call>
error refusal_of(Call&& call) {
  try {
    call();
  } catch (const error& refused) {
    return refused;
  }
  return {};
}

/// The same for the blocking and the asynchronous consumer.
template <class Consumer>
void require_one_choice(Consumer& reader) {
  const std::vector<assignment> by_hand{{"t", 1, position::at(0)}};
  reader.subscribe({"t"});
  error refused = refusal_of([&] { reader.assign(by_hand); });
  REQUIRE(refused == client_errc::invalid_state);
  REQUIRE(refused.cause().find("unsubscribe()") != std::string::npos);
  REQUIRE(reader.assigned().empty());

  for (const bool by_no_partitions : {false, true}) {
    by_no_partitions ? reader.assign({}) : reader.unsubscribe();
    reader.assign(by_hand);
    refused = refusal_of([&] { reader.subscribe({"t"}); });
    REQUIRE(refused == client_errc::invalid_state);
    REQUIRE(refused.cause().find("unsubscribe()") != std::string::npos);
    REQUIRE(reader.assigned() == std::vector<topic_partition>{{"t", 1}});
    by_no_partitions ? reader.assign({}) : reader.unsubscribe();
    REQUIRE(reader.assigned().empty());
    reader.subscribe({"t"});
  }
}

TEST_CASE_METHOD(choice_fixture,
                 "partitions are assigned by hand or by the group: the other is refused until one ends") {
  consumer reader(settings());
  require_one_choice(reader);
  reader.unsubscribe();
  reader.assign({{"t", 0, position::at(0)}});
  REQUIRE(refusal_of([&] { reader.subscribe_matching("t"); }) == client_errc::invalid_state);

  boost::asio::io_context context;
  async::consumer other(context.get_executor(), settings());
  require_one_choice(other);
}

TEST_CASE_METHOD(choice_fixture, "a consumer without a group may be told to read nothing, too") {
  consumer_config config = settings();
  config.group_id.clear();
  consumer reader(config);
  reader.unsubscribe();
  reader.assign({{"t", 0, position::at(0)}});
  reader.unsubscribe();
  REQUIRE(reader.assigned().empty());
  REQUIRE(refusal_of([&] { reader.subscribe({"t"}); }) == client_errc::invalid_state);
}

TEST_CASE_METHOD(choice_fixture, "nothing can be chosen after close, but unsubscribing is no error") {
  consumer reader(settings());
  reader.assign({{"t", 0, position::oldest()}});
  REQUIRE_FALSE(reader.close());
  CHECK(refusal_of([&] { reader.assign({{"t", 0}}); }) == client_errc::closed);
  CHECK(refusal_of([&] { reader.assign_topics({"t"}); }) == client_errc::closed);
  CHECK(refusal_of([&] { reader.subscribe({"t"}); }) == client_errc::closed);
  CHECK(refusal_of([&] { reader.subscribe_matching("t"); }) == client_errc::closed);
  CHECK(refusal_of([&] { reader.seek({"t", 0}, position::at(0)); }) == client_errc::closed);
  CHECK_FALSE(refusal_of([&] { reader.unsubscribe(); }));
}

TEST_CASE_METHOD(choice_fixture, "a member that unsubscribes and then assigns partitions commits what it had read") {
  with_both_protocols();
  write(0);
  consumer reader(settings());
  reader.subscribe({"t"});
  REQUIRE(read(reader, 2) == lines{"0/0", "1/0"});
  heard.clear();
  reader.unsubscribe();
  reader.assign({{"t", 0, position::oldest()}});
  REQUIRE(read(reader, 1) == lines{"0/0"});
  REQUIRE(until(reader, [&] { return stored(0) == 1 && stored(1) == 1 && heard.size() == 1; }));
  REQUIRE(heard == std::vector<std::string>{"-2"});

  consumer_config quiet = settings();
  quiet.on_rebalance = {};
  consumer next(quiet);
  next.subscribe({"t"});
  REQUIRE(until(next, [&] {
    (void)reader.poll(0ms);
    return next.assigned().size() == 2;
  }));
  write(1);
  REQUIRE(read(next, 2) == lines{"0/1", "1/1"});
  REQUIRE(read(reader, 1) == lines{"0/1"});
  REQUIRE(reader.assigned() == std::vector<topic_partition>{{"t", 0}});
  REQUIRE(heard.size() == 1);
}

TEST_CASE_METHOD(choice_fixture,
                 "an assignment that the group makes too late touches nothing that was assigned by hand") {
  with_both_protocols();
  write(0);
  std::atomic<bool> given = false;
  consumer_config config = settings();
  config.log = [&](log_level, std::string_view line) {
    if (line.find(": assigned ") != std::string_view::npos) given = true;
  };
  const auto holding = cluster.control(api_key::find_coordinator,
                                       [](auto& one) { return one.fail(broker_errc::coordinator_not_available); });
  consumer reader(config);
  reader.subscribe({"t"});
  (void)reader.poll(0ms);
  cluster.remove_control(holding);
  REQUIRE(test::wait_until([&] { return given.load(); }));  // and no poll has heard of it
  reader.unsubscribe();
  reader.assign({{"t", 0, position::at(0)}});
  REQUIRE(read(reader, 1) == lines{"0/0"});
  write(1);
  REQUIRE(read(reader, 1) == lines{"0/1"});
  REQUIRE(reader.assigned() == std::vector<topic_partition>{{"t", 0}});
  REQUIRE(heard.empty());
}

TEST_CASE_METHOD(choice_fixture, "a group's refusal does not keep its member from reading by hand") {
  write(0);
  consumer reader(settings());
  const auto refusing =
      cluster.control(api_key::join_group, [](auto& one) { return one.fail(broker_errc::group_authorization_failed); });
  reader.subscribe({"t"});
  error failure;
  const auto end = std::chrono::steady_clock::now() + 30s;
  while (!failure && std::chrono::steady_clock::now() < end) (void)reader.poll(20ms, failure);
  REQUIRE(failure == broker_errc::group_authorization_failed);
  REQUIRE(reader.is_refused());
  cluster.remove_control(refusing);
  reader.unsubscribe();
  reader.assign({{"t", 1, position::at(0)}});
  REQUIRE_FALSE(reader.is_refused());
  REQUIRE(read(reader, 1) == lines{"1/0"});
}

TEST_CASE_METHOD(choice_fixture, "the id of a topic is known from the assignment on, and a seek does not change that") {
  with_both_protocols();
  write(0);
  consumer* self = nullptr;
  std::vector<uuid> known;
  consumer_config config = settings();
  config.on_rebalance.on_assigned = [&](const auto& which) {
    for (const topic_partition& where : which) known.push_back(self->topic_id_of(where));
    self->seek({"t", 0}, position::at(0));
    known.push_back(self->topic_id_of({"t", 0}));
  };
  consumer reader(config);
  self = &reader;
  reader.subscribe({"t"});
  REQUIRE(read(reader, 2) == lines{"0/0", "1/0"});
  CHECK(known == std::vector<uuid>(3, cluster.topic_id("t").value()));

  reader.seek({"t", 1}, position::oldest());
  CHECK(reader.topic_id_of({"t", 1}) == cluster.topic_id("t"));
}

}  // namespace
}  // namespace kafka
