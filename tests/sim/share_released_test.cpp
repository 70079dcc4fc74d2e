// SPDX-License-Identifier: Apache-2.0
// A member of a share group reads the delivery limit again after it has released a redelivered record.
#include "protocol/messages/configs.hpp"
#include "sim/share_world.hpp"

namespace kafka::test {
namespace {

using protocol::describe_configs_response;

/// Lets the brokers that `applies` selects report another limit for the group, or none.
void edit_limit(share_world& world, const std::function<bool(std::int32_t node)>& applies,
                const std::optional<std::string>& value) {
  const auto edit = [value](describe_configs_response& response) {
    for (auto& result : response.results) {
      for (auto& one : result.configs) {
        if (one.name == "share.delivery.count.limit") one.value = value;
      }
    }
  };
  world.cluster.control(
      api_key::describe_configs,
      [=](fake::call& request) {
        return applies(request.node()) ? fake::verdict::edited<describe_configs_response>(edit) : fake::verdict();
      },
      SIZE_MAX);
}

/// A member whose dead letters go to `offsets`, and that has acquired three records on their second delivery.
struct member_with_letters {
  member_with_letters(share_world& world, bool has_letters) : user(prepared(world), config(has_letters)) {
    user.put_back(user.poll());
  }
  static share_world& prepared(share_world& world) {
    world.fill(3);
    use_up_deliveries(world, 1);
    return world;
  }
  consumer_config config(bool has_letters) {
    const auto write = [this](const message& letter, const client::letter_callback& done) {
      if (failures > 0) return --failures, done(broker_errc::invalid_record);
      offsets.emplace_back(letter.value.view());
      done({});
    };
    consumer_config out;
    if (has_letters)
      out.on_failure.dead_letters = {"dlq", {}, std::make_shared<client::letter_writer>(client::letter_writer{write})};
    return out;
  }

  int failures = 0;
  std::vector<std::string> offsets;
  share_user user;
};

TEST_CASE("records that a member releases just after the limit was lowered get their letters, or are reported") {
  enum class release : std::uint8_t { surplus, stop, lost_lock, close };
  const release how = GENERATE(release::surplus, release::stop, release::lost_lock, release::close);
  const bool has_letters = GENERATE(true, false);
  const bool is_lowered = GENERATE(true, false);
  share_world world(3);
  member_with_letters member(world, has_letters);
  share_user& user = member.user;
  if (how == release::surplus) {
    world.answer(api_key::describe_configs, fake_verdict{fake_verdict::kind::delay, {}, 3s}, 1);
  }
  if (is_lowered) world.set("share.delivery.count.limit", "2");
  if (how == release::stop) user.machine.stop(), user.tick();
  if (how == release::lost_lock) {
    for (const std::int32_t node : {1, 2, 3}) world.cluster.drop_connections(node);
  }
  if (how != release::close) user.wait(10s);
  REQUIRE_FALSE(user.close());
  REQUIRE(world.state().start_offset == (is_lowered ? 3 : 0));
  REQUIRE(member.offsets ==
          (is_lowered && has_letters ? std::vector<std::string>{"0", "1", "2"} : std::vector<std::string>()));
  REQUIRE((user.given_up.message().find("offsets 0 to 2 of t") != std::string::npos) == (is_lowered && !has_letters));
}

TEST_CASE("the letter of a released record is repeated until it is written, and closing reports one that is not") {
  share_world world;
  member_with_letters member(world, true);
  const bool recovers = GENERATE(true, false);
  member.failures = recovers ? 7 : 1000;
  world.set("share.delivery.count.limit", "2");
  member.user.machine.stop();
  member.user.tick();
  member.user.wait(1min);
  REQUIRE(member.offsets.size() == (recovers ? 3 : 0));
  REQUIRE(member.user.problems.at(0) == broker_errc::invalid_record);
  REQUIRE(member.user.problems.size() < 15);
  REQUIRE_FALSE(member.user.close());
  REQUIRE((member.user.given_up == broker_errc::invalid_record) == !recovers);
}

TEST_CASE("closing repeats a failed lookup of the limit after a release, and names the records if none succeeds") {
  share_world world;
  member_with_letters member(world, true);
  const bool recovers = GENERATE(true, false);
  world.fail(api_key::describe_configs, broker_errc::unknown_server_error, recovers ? 12 : SIZE_MAX);
  world.set("share.delivery.count.limit", "2");
  member.user.machine.close(world.now() + 20s);
  const error closed = member.user.close();
  REQUIRE(member.offsets.size() == (recovers ? 3 : 0));
  REQUIRE((recovers ? !closed : closed.message().find("offsets 0 to 2 of t") != std::string::npos));
}

TEST_CASE("without dead letters, closing soon fails and names the released records if it cannot read the limit") {
  share_world world;
  member_with_letters member(world, false);
  const bool is_denied = GENERATE(false, true);
  world.fail(api_key::describe_configs,
             is_denied ? broker_errc::group_authorization_failed : broker_errc::unknown_server_error);
  const steady_time begin = world.now();
  const error closed = member.user.close();
  REQUIRE(world.now() - begin <= 3s);
  REQUIRE((is_denied ? member.user.given_up : closed).message().find("offsets 0 to 2 of t") != std::string::npos);
  REQUIRE(member.user.log.find("offsets 0 to 2 of t") != std::string::npos);
}

TEST_CASE("only a member with dead letters pauses, and says so, while many released records wait for the limit") {
  const bool has_letters = GENERATE(true, false);
  const bool has_many = GENERATE(true, false);
  share_world world;
  world.fill(has_many ? 40'200 : 2000);
  member_with_letters member(world, has_letters);
  share_user& user = member.user;
  world.fail(api_key::describe_configs, broker_errc::unknown_server_error, 10);
  for (acquired_records found; !(found = user.poll(3s)).empty();) {
    for (const acquired_record& one : found)
      one.attempt() == 1 || (one.attempt() == 2 && one.offset() % 2 == 0) ? one.release() : one.accept();
  }
  REQUIRE(user.problems.size() == (has_letters && has_many ? 1 : 0));
  REQUIRE(user.poll(2min).empty() == !(has_letters && has_many));
  REQUIRE(member.offsets.empty());
}

TEST_CASE("the check of a released record does not keep its batch in memory") {
  share_world world;
  world.fill(5000);
  consumer_config config{.poll_records_max = 1, .exact_records = true};
  config.on_failure.dead_letters = letter_rules(5).policy.dead_letters;
  share_user user(world, config);
  first_of(user.poll()).release();
  const acquired_records found = user.poll();
  client::share_lease& lease = client::acquired_queue::lease_of(first_of(found));
  const auto copy = lease.extract(0, 0)->records_from(0, 1);
  REQUIRE(copy.data.bytes().pinned_bytes() < lease.records_from(0, 1).data.bytes().pinned_bytes() / 10);
  REQUIRE((*records(std::vector{copy}).begin()).value().view() == "0");
}

TEST_CASE("a release that a slow broker confirms late during closing is still checked") {
  share_world world;
  member_with_letters member(world, false);
  world.answer(api_key::share_acknowledge, fake_verdict{fake_verdict::kind::delay, {}, 5s}, 1);
  world.set("share.delivery.count.limit", "2");
  REQUIRE_FALSE(member.user.close());
  REQUIRE(member.user.given_up.message().find("offsets 0 to 2") != std::string::npos);
}

TEST_CASE("closing saves or reports a waiting record once after the member has noticed a lowered limit") {
  share_world world;
  world.set("share.delivery.count.limit", "3");
  const bool has_letters = GENERATE(true, false);
  member_with_letters member(world, has_letters);
  world.set("share.delivery.count.limit", "2");
  member.user.wait(5s);
  REQUIRE_FALSE(member.user.close());
  REQUIRE(member.offsets.size() == (has_letters ? 3 : 0));
  REQUIRE(static_cast<bool>(member.user.given_up) == !has_letters);
  REQUIRE(member.user.given_up.message().find("the log names") == std::string::npos);
}

TEST_CASE("a redelivered record that waits for its retry does not keep its batch in memory") {
  const bool is_kept = GENERATE(true, false);
  share_world world;
  world.fill(20'000);
  consumer_config config{.poll_records_max = 1, .exact_records = true};
  config.on_failure.dead_letters = letter_rules(5).policy.dead_letters;
  share_user user(world, config);
  first_of(user.poll()).release();
  const acquired_records found = user.poll();
  const acquired_record job = first_of(found);
  REQUIRE(job.attempt() == 2);
  const auto pinned = [](const acquired_record& one) {
    return client::acquired_queue::lease_of(one).records_from(0, 1).data.bytes().pinned_bytes();
  };
  const std::size_t fetched = pinned(job);
  if (is_kept) {
    const client::share_rules rules{config.on_failure, "g"};
    REQUIRE_FALSE(
        client::share_attempt(rules, job).needs_letter(std::make_exception_ptr(std::runtime_error("poison"))));
    user.wait(15s);
    const acquired_records again = user.poll();
    REQUIRE(first_of(again).attempt() == 3);
    REQUIRE(first_of(again).value().view() == "0");
    REQUIRE(first_of(again).timestamp() == job.timestamp());
    REQUIRE(pinned(first_of(again)) < fetched / 10);
  } else {
    job.retry();
    user.wait(50ms);
    REQUIRE(pinned(job) > 0);
    REQUIRE(pinned(job) < fetched / 10);
  }
}

TEST_CASE("closing right after a redelivered record has failed writes its letter if the limit has just been lowered") {
  share_world world;
  member_with_letters member(world, true);
  const acquired_records found = member.user.poll();
  world.set("share.delivery.count.limit", "2");
  const client::share_rules rules{member.config(true).on_failure, "g"};
  for (const acquired_record& job : found)
    REQUIRE_FALSE(
        client::share_attempt(rules, job).needs_letter(std::make_exception_ptr(std::runtime_error("poison"))));
  REQUIRE_FALSE(member.user.close());
  REQUIRE(member.offsets == std::vector<std::string>{"0", "1", "2"});
}

TEST_CASE("the check of a release asks the leader, because other brokers may not know the lowered limit yet") {
  share_world world(3);
  const std::int32_t leader = GENERATE(1, 2, 3);
  world.cluster.state().set_leader(world.partition("t", 0), leader);
  member_with_letters member(world, true);
  world.set("share.delivery.count.limit", "2");
  edit_limit(world, [leader](std::int32_t node) { return node != leader; }, "5");
  REQUIRE_FALSE(member.user.close());
  REQUIRE(member.offsets.size() == 3);
}

TEST_CASE("closing does not wait for a limit that only the restart of a broker can change, as before Kafka 4.3") {
  share_world world;
  std::size_t lookups = 0;
  edit_limit(world, [&](std::int32_t) { return ++lookups > 0; }, std::nullopt);
  member_with_letters member(world, true);
  REQUIRE(member.user.machine.link().known_limit() == 5);
  const std::size_t before = lookups;
  REQUIRE_FALSE(member.user.close());
  REQUIRE(lookups == before);
  REQUIRE(member.offsets.empty());
}

TEST_CASE("without dead letters, a member keeps at most 20,000 released ranges for a limit that it cannot read") {
  share_world world;
  for (int batch = 0; batch < 82; ++batch) world.fill(500);
  share_user user(world);
  REQUIRE(user.until([&] { return user.machine.link().known_limit() == 5; }));
  world.fail(api_key::describe_configs, broker_errc::unknown_server_error);
  for (acquired_records found; !(found = user.poll(1s)).empty();) {
    for (const acquired_record& one : found) one.attempt() < 2 + one.offset() % 2 ? one.release() : one.accept();
  }
  REQUIRE(world.state().start_offset == 41'000);
  REQUIRE(user.log.find("after releasing redelivered records at offsets 1 to ") != std::string::npos);
  REQUIRE(user.close().message().find("offsets 1 to ") != std::string::npos);
}

}  // namespace
}  // namespace kafka::test
