// SPDX-License-Identifier: Apache-2.0
// A member of a share group ends no job unseen or without its dead letter, and says so if it has to.
#include "protocol/messages/configs.hpp"
#include "sim/share_world.hpp"

namespace kafka::test {
namespace {

std::vector<fake_share_state::record> locked_at(int delivery, std::size_t count = 1) {
  return {count, {fake_share_state::status::acquired, delivery}};
}

TEST_CASE("a waiting record on its last delivery goes to the next poll after a lost lock or a new subscription") {
  share_world world;
  world.fill(1);
  use_up_deliveries(world, 4);
  share_user user(world);
  user.put_back(user.poll());
  const bool loses_lock = GENERATE(true, false);
  loses_lock ? world.cluster.drop_connections(1) : user.subscribe({});
  user.wait(5s);
  const acquired_records found = user.poll();
  REQUIRE(first_of(found).attempt() == 5);
  REQUIRE(first_of(found).is_lost() == loses_lock);
  found.accept_all();
  REQUIRE(user.flush().size() == (loses_lock ? 1 : 0));
}

TEST_CASE("closing reports a record at its last delivery that no poll has returned") {
  share_world world;
  world.fill(1);
  const int before = GENERATE(3, 4);
  use_up_deliveries(world, before);
  share_user user(world);
  user.put_back(user.poll());
  REQUIRE_FALSE(user.close());
  REQUIRE((user.given_up.message().find("offset 0 of t") != std::string::npos) == (before == 4));
}

TEST_CASE("closing during a handler on the last delivery is reported, and a rejected record is still dead-lettered") {
  share_world world;
  world.fill(1);
  const int before = GENERATE(0, 4);
  use_up_deliveries(world, before);
  share_user user(world);
  const acquired_records found = user.poll();
  user.machine.set_guarding_loop(true);
  const client::share_rules rules = letter_rules(5);
  const acquired_record job = first_of(found);
  client::share_attempt attempt(rules, job);
  const bool rejects_first = GENERATE(true, false);
  if (rejects_first) REQUIRE(first_of(found).reject());
  REQUIRE_FALSE(user.close());
  if (!rejects_first) REQUIRE_FALSE(first_of(found).reject());
  REQUIRE(static_cast<bool>(user.given_up) == (before == 4));
  REQUIRE(ends_with_letter(attempt, nullptr) == (before == 4));
}

TEST_CASE("records that wait for a poll go to other members as long as two deliveries remain") {
  const auto [limit, setting, withdrawals] = GENERATE(
      table<int, int, int>({{5, 0, 3}, {3, 3, 1}, {2, 2, 0}, {2, 0, 0}, {3, 0, 1}, {4, 4, 2}, {2, 5, 0}, {4, 0, 2}}));
  share_world world;
  world.set("share.delivery.count.limit", std::to_string(limit));
  world.fill(16);
  share_user user(world, {.share_delivery_count_limit = setting});
  for (int delivery = 1; delivery <= withdrawals + 1; ++delivery) {
    acquired_records found = user.poll();
    REQUIRE(first_of(found).attempt() == delivery);
    user.put_back(std::move(found));
    user.wait(3s);
  }
  user.wait(1min);
  REQUIRE(world.state().records.at(0) == locked_at(withdrawals + 1)[0]);
  REQUIRE(user.drain().size() == 16);
}

TEST_CASE("a member that stops keeps a redelivered batch, and closing reports it, only if that may be at the limit") {
  // `limit` is the group's, or 0 if the member may not read it.
  const auto [limit, setting, used, keeps] = GENERATE(table<int, int, int, bool>({{5, 0, 1, false},
                                                                                  {2, 0, 1, true},
                                                                                  {2, 5, 1, true},
                                                                                  {5, 2, 1, true},
                                                                                  {0, 0, 0, false},
                                                                                  {0, 0, 1, true},
                                                                                  {0, 0, 2, true},
                                                                                  {0, 5, 1, false},
                                                                                  {0, 2, 1, true}}));
  share_world world;
  limit != 0 ? world.set("share.delivery.count.limit", std::to_string(limit))
             : world.fail(api_key::describe_configs, broker_errc::group_authorization_failed);
  world.fill(3);
  use_up_deliveries(world, used);
  share_user user(world, {.share_delivery_count_limit = setting});
  user.put_back(user.poll());
  user.machine.stop();
  REQUIRE(user.flush().empty());
  REQUIRE((world.state().records == locked_at(used + 1, 3)) == keeps);
  REQUIRE((user.log.find("grant DescribeConfigs") != std::string::npos) == (limit == 0 && setting == 0));
  REQUIRE_FALSE(user.close());
  REQUIRE((user.given_up.message().find("offsets 0 to 2 of t") != std::string::npos) == keeps);
}

TEST_CASE("a member follows the group's limit within a minute, keeps it in an outage, and rarely repeats a denial") {
  share_world world;
  share_user user(world);
  const auto limit_after = [&](std::chrono::seconds time) {
    REQUIRE(user.poll(time).empty());
    return user.machine.member_state().limit.known();
  };
  REQUIRE(limit_after(20s) == 5);
  world.set("share.delivery.count.limit", "3");
  REQUIRE(limit_after(61s) == 3);
  world.answer(api_key::describe_configs, fake_verdict{fake_verdict::kind::drop_connection}, 12);
  REQUIRE(limit_after(120s) == 3);
  REQUIRE(limit_after(120s) == 3);
  world.fail(api_key::describe_configs, broker_errc::group_authorization_failed, 1);
  REQUIRE(limit_after(600s) == 0);
  REQUIRE(limit_after(600s) == 3);
}

TEST_CASE("the first fetch waits for a lookup of the limit that has failed once, but not if the limit is configured") {
  share_world world;
  world.fill(1);
  const int setting = GENERATE(0, 4);
  setting == 0 ? world.fail(api_key::describe_configs, broker_errc::unknown_server_error, 1)
               : world.answer(api_key::describe_configs, fake_verdict{fake_verdict::kind::delay, {}, 1500ms});
  share_user user(world, {.share_delivery_count_limit = setting});
  REQUIRE(user.poll().size() == 1);
  REQUIRE(user.machine.member_state().limit.known() == (setting == 0 ? 5 : 4));
}

TEST_CASE("the error of a close that skips several ranges of records says how many the log has") {
  share_world world(1, 2);
  world.set("share.delivery.count.limit", "2");
  for (const int index : {0, 1}) world.fill(3, index);
  use_up_deliveries(world, 1);
  share_user user(world);
  user.put_back(user.poll());
  REQUIRE_FALSE(user.close());
  REQUIRE(user.given_up.message().find("the log names 3 more") != std::string::npos);
}

TEST_CASE("an interrupted record gets its letter and is rejected only if its delivery is known to be the last") {
  const bool is_hidden = GENERATE(true, false);
  share_world world;
  is_hidden ? world.fail(api_key::describe_configs, broker_errc::group_authorization_failed)
            : world.set("share.delivery.count.limit", "2");
  world.fill(1);
  use_up_deliveries(world, 1);
  share_user user(world);
  const acquired_records found = user.poll();
  const acquired_record job = first_of(found);
  const client::share_rules rules = letter_rules(2);
  client::share_attempt attempt(rules, job);
  REQUIRE(ends_with_letter(attempt, nullptr, true) == !is_hidden);
  if (is_hidden) {
    user.wait(1min);
    REQUIRE(world.state().records == locked_at(2));
    return;
  }
  REQUIRE(start_letter(attempt, world.now(), {}));
  attempt.on_letter_ended({}, world.now());
  REQUIRE(user.until([&] { return !user.decided.empty(); }));
  REQUIRE(user.decided[0].decision == decision::reject);
}

TEST_CASE("closing saves or reports a waiting record once after the member has noticed a lowered limit") {
  share_world world;
  world.set("share.delivery.count.limit", "3");
  world.fill(3);
  use_up_deliveries(world, 1);
  const bool has_letters = GENERATE(true, false);
  consumer_config config;
  if (has_letters) config.on_failure = letter_rules(0).policy;
  share_user user(world, config);
  user.put_back(user.poll());
  world.set("share.delivery.count.limit", "2");
  user.wait(5s);
  REQUIRE_FALSE(user.close());
  REQUIRE(user.machine.member_state().letters_written == (has_letters ? 3 : 0));
  REQUIRE(static_cast<bool>(user.given_up) == !has_letters);
  REQUIRE(user.given_up.message().find("the log names") == std::string::npos);
}

TEST_CASE("a member uses the broker's limit if the group has none of its own, as before Kafka 4.3") {
  using protocol::describe_configs_response;
  share_world world;
  const auto hide_group_limit = [](describe_configs_response& response) {
    for (auto& result : response.results)
      std::erase_if(result.configs, [](const auto& one) { return one.name == "share.delivery.count.limit"; });
  };
  world.set("share.delivery.count.limit", "3");
  world.answer(api_key::describe_configs, fake::verdict::edited<describe_configs_response>(hide_group_limit));
  share_user user(world);
  REQUIRE(user.poll().empty());
  REQUIRE(user.machine.member_state().limit.known() == 5);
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
    const client::share_rules rules{config.on_failure, "g", [] { return steady_time(); }};
    client::share_attempt attempt(rules, job);
    REQUIRE_FALSE(ends_with_letter(attempt, std::make_exception_ptr(std::runtime_error("poison"))));
    user.wait(15s);
    const acquired_records again = user.poll();
    REQUIRE(first_of(again).attempt() == 3);
    REQUIRE(first_of(again).value().view() == "0");
    REQUIRE(first_of(again).timestamp() == job.timestamp());
    REQUIRE(pinned(first_of(again)) < fetched / 10);
  } else {
    job.retry();
    user.wait(50ms);
    REQUIRE(pinned(job) == 0);
  }
}

TEST_CASE("a record that fails at its last delivery is released without a delay") {
  share_world world;
  world.fill(1);
  use_up_deliveries(world, 4);
  share_user user(world);
  first_of(user.poll()).retry();
  REQUIRE(user.until([&] { return world.state().start_offset == 1; }, 500ms));
}

TEST_CASE("the renewals of a batch and of a record that is kept from it do not overlap") {
  share_world world;
  world.fill(10);
  share_user user(world);
  const acquired_records found = user.poll();
  // The renewal of the batch waits for the response to this decision.
  world.answer(api_key::share_acknowledge, fake_verdict{fake_verdict::kind::delay, {}, 2s}, 1);
  first_of(found).accept();
  user.wait(500ms);
  first_of(found).renew();
  user.wait(500ms);
  const client::share_rules rules = letter_rules(2);
  auto third = found.begin();
  while ((*third).offset() < 2) ++third;
  client::share_attempt attempt(rules, *third);
  REQUIRE_FALSE(ends_with_letter(attempt, std::make_exception_ptr(error(client_errc::connection_lost))));
  user.wait(2min);
  REQUIRE(user.problems.empty());
  REQUIRE(world.state().records == locked_at(1, 9));
}

TEST_CASE("after a dead-letter write has blocked, writes pause for the same time, and then another record goes first") {
  share_world world;
  world.set("share.delivery.count.limit", "2");  // so that the waiting record is not released as surplus
  world.fill(2);
  share_user user(world, {.poll_records_max = 1});
  const client::share_rules rules = letter_rules(2);
  std::vector<std::int64_t> tried;
  const steady_time begin = world.now();
  while (tried.size() < 4) {
    const acquired_records found = user.poll(1min);
    const acquired_record job = first_of(found);
    client::share_attempt attempt(rules, job);
    job.reject();
    REQUIRE(ends_with_letter(attempt, nullptr));
    if (start_letter(attempt, world.now(), client_errc::timed_out)) {
      tried.push_back(job.offset());
      user.wait(20s);
      attempt.on_letter_ended(client_errc::timed_out, world.now());
    }
    REQUIRE(attempt.problem());
  }
  REQUIRE(world.now() - begin >= 7 * 20s);
  REQUIRE(std::ranges::count(tried, 1) > 0);
  REQUIRE(world.state().records == locked_at(1, 2));
}

}  // namespace
}  // namespace kafka::test
