// SPDX-License-Identifier: Apache-2.0
// A share group as a queue of jobs: retries, records that wait for the user, dead letters, and ranges without jobs.
#include "client/progress/failure_rules.hpp"
#include "client/share/handler_speed.hpp"
#include "client/share/poll_pace.hpp"
#include "sim/share_world.hpp"

namespace kafka::test {
namespace {

using job_state = fake_share_state::record;
using job_status = fake_share_state::status;

/// One call of a handler that throws, under a policy whose write has this result. Returns whether it wrote.
bool fail_job(const acquired_record& job, int attempts, const error& written) {
  const client::share_rules rules = letter_rules(attempts);
  client::share_attempt attempt(rules, job);
  std::exception_ptr thrown;
  if (attempt.needs_handler()) thrown = std::make_exception_ptr(std::runtime_error("poison"));
  if (!ends_with_letter(attempt, thrown)) return false;
  REQUIRE(start_letter(attempt, {}, written));
  attempt.on_letter_ended(written, {});
  if (written) REQUIRE(client::cause_of(attempt.problem()).code() == written.code());
  return true;
}

TEST_CASE("the retry delay doubles with each attempt up to the maximum, while other records are processed") {
  share_world world;
  world.set("share.record.lock.duration.ms", "3000");
  world.set("share.delivery.count.limit", "10");
  world.fill(1);
  share_user user(world, {.share_delivery_count_limit = 10});
  acquired_records failed = user.poll();
  for (const std::chrono::milliseconds delay : {1s, 2s, 4s, 8s, 10s, 10s}) {
    const steady_time failed_at = world.now();
    REQUIRE(first_of(failed).retry());
    REQUIRE_FALSE(first_of(failed).accept());
    failed = {};
    REQUIRE(user.flush().empty());
    world.fill(2);
    REQUIRE(user.drain(500ms).size() == 2);
    failed = user.poll(20s);
    REQUIRE(first_of(failed).offset() == 0);
    REQUIRE(world.now() - failed_at >= delay);
    REQUIRE(world.now() - failed_at < delay + 300ms);
  }
  REQUIRE(user.problems.empty());
}

TEST_CASE("a retry is released early if its lock cannot be renewed, or the member stops or closes") {
  share_world world;
  const int cause = GENERATE(0, 1, 2);
  if (cause == 0) world.set("share.renew.acknowledge.enable", "false");
  world.fill(1);
  share_user user(world, {.share_retry_backoff = 1min, .share_retry_backoff_max = 1min});
  first_of(user.poll()).retry();
  user.wait(1s);
  REQUIRE(world.state().records == std::vector{job_state{job_status::acquired, 1}});
  if (cause == 1) user.machine.stop();
  if (cause == 2) REQUIRE_FALSE(user.close());
  REQUIRE(user.until([&] { return !user.decided.empty(); }, cause == 0 ? 28s : 1500ms));
  REQUIRE(user.decided[0].decision == decision::release);
  REQUIRE_FALSE(user.decided[0].failure);
}

TEST_CASE("a poll that has timed out acquires no later record") {
  const std::int32_t nodes = GENERATE(1, 3);
  share_world world(nodes, nodes);
  share_user user(world, {.fetch_wait_max = 5s, .exact_records = GENERATE(false, true)});
  REQUIRE(user.poll(3333ms).empty());
  user.wait(20ms);
  world.fill(1);
  user.wait(10s);
  REQUIRE(world.state().records.empty());
}

TEST_CASE("a demand that shrinks while no records arrive acquires only the smaller number") {
  share_world world;
  share_user user(world, {.fetch_wait_max = 5s});
  REQUIRE(user.poll().empty());
  user.demand.shrinks_at = world.now() + 500ms;
  user.demand.records_later = 2;
  REQUIRE(user.poll_now().empty());
  user.wait(600ms);
  world.fill(10);
  REQUIRE(user.poll().size() == 2);
}

TEST_CASE("records that no poll takes for two seconds go to other members") {
  share_world world;
  world.fill(10);
  share_user slow(world, {.poll_records_max = 3});
  const acquired_records in_work = slow.poll();
  share_user other(world);
  REQUIRE(other.poll(1900ms).empty());
  REQUIRE(other.drain(1s) == offsets_from(3, 7));
  in_work.accept_all();
  REQUIRE(slow.flush().empty());
  REQUIRE(slow.poll().empty());
  REQUIRE(world.state().start_offset == 10);
}

TEST_CASE("a member that lets locks expire renews none of the records that wait for its polls") {
  share_world world;
  world.set("share.record.lock.duration.ms", "1000");
  world.fill(2);
  REQUIRE(share_user(world).poll().size() == 2);
  share_user stuck(world, {.poll_records_max = 1});
  stuck.machine.let_locks_expire();
  const acquired_records held = stuck.poll();
  REQUIRE(share_user(world).drain(2s).size() == 2);
}

TEST_CASE("demands are exact after surplus records were released, until polls are quick again") {
  client::poll_pace pace;
  steady_time now{1h};
  const auto poll_after = [&](std::chrono::milliseconds pause) {
    const client::share_demand demand = pace.adapt({500}, now += pause);
    pace.end(500, now);
    return demand;
  };
  REQUIRE_FALSE(poll_after(0s).is_exact);
  pace.on_surplus_released();
  REQUIRE(poll_after(3s).is_exact);
  REQUIRE(poll_after(1s).is_exact);
  REQUIRE_FALSE(poll_after(10ms).is_exact);
}

TEST_CASE("a poll that does not wait leaves a short demand, whose records wait for the next such poll") {
  client::poll_pace pace;
  steady_time now{1h};
  REQUIRE(pace.adapt({.records = 1, .until = now}, now).until == now + 100ms);
  REQUIRE(pace.end(0, now) == now + 100ms);
  REQUIRE(pace.adapt({1}, now += 3s).surplus_timeout == 6s);
  pace.end(0, now += 1s);
  REQUIRE(pace.adapt({1}, now += 3s).surplus_timeout == 2s);
}

TEST_CASE("records that are put back come with the next poll, in order and at the same attempt") {
  share_world world;
  world.fill(5);
  share_user user(world, {.poll_records_max = GENERATE(2U, 5U)});
  user.put_back(user.poll());
  user.wait(1s);
  REQUIRE(world.state().records == std::vector(5, job_state{job_status::acquired, 1}));
  REQUIRE(user.drain() == offsets_from(0, 5));
}

TEST_CASE("a stopping member releases the records of a fetch in flight, unless they are on their last delivery") {
  share_world world;
  const int deliveries = GENERATE(0, 1, 4);
  world.fill(1);
  share_user other(world);
  acquired_records held;
  for (int round = 0; round < std::max(1, deliveries); ++round) held = {}, held = other.poll();
  if (deliveries == 0) held.accept_all();
  share_user user(world, {.fetch_wait_max = 5s});
  REQUIRE(user.poll_now().empty());
  user.wait(3s);
  user.machine.stop();
  user.tick();
  if (deliveries == 0) world.fill(1);
  held = {};
  REQUIRE(other.flush().empty());
  REQUIRE(user.flush().empty());
  REQUIRE(world.state().records ==
          std::vector{job_state{deliveries == 4 ? job_status::acquired : job_status::available, deliveries + 1}});
}

TEST_CASE("a backlog at one broker is not slowed by idle brokers, and does not starve them") {
  share_world world(6, 6);
  for (int index = 0; index < 6; ++index) world.cluster.state().set_leader(world.partition("t", index), index + 1);
  world.fill(200);
  share_user user(world, {.poll_records_max = 1, .exact_records = true});
  user.poll().accept_all();
  world.fill(1, 4);
  steady_time::duration waited{};
  int from_other = 0;
  for (int job = 0; job < 50; ++job) {
    user.wait(110ms);
    const steady_time asked_at = world.now();
    const acquired_records found = user.poll();
    waited += world.now() - asked_at;
    if (first_of(found).partition() == 4) ++from_other;
    found.accept_all();
  }
  REQUIRE(from_other == 1);
  REQUIRE(waited < 250ms);
}

/// Six brokers with a partition each, and a member whose demand is that of a loop with one worker.
struct six_brokers : share_world {
  explicit six_brokers(std::size_t brokers_max) : share_world(6, 6) {
    for (int index = 0; index < 6; ++index) cluster.state().set_leader(partition("t", index), index + 1);
    user.emplace(*this, consumer_config{.fetch_wait_max = 5s, .poll_records_max = 1});
    user->demand.is_exact = true;
    user->demand.brokers_max = brokers_max;
    idle(5s);
  }
  void idle(std::chrono::milliseconds time) {
    REQUIRE(user->poll_now().empty());
    user->wait(time);
  }
  [[nodiscard]] std::int64_t count_jobs(job_state wanted) {
    std::int64_t out = 0;
    for (int index = 0; index < 6; ++index) out += std::ranges::count(state(index).records, wanted);
    return out;
  }

  std::optional<share_user> user;
};

TEST_CASE("a member that may wait at all brokers gets a job at once, whichever broker has it") {
  const auto brokers_max = GENERATE(as<std::size_t>(), 5, 6);
  six_brokers world(brokers_max);
  steady_time::duration longest{};
  for (int job = 0; job < 30; ++job) {
    world.idle(317ms);
    world.fill(1, job * job % 6);
    const steady_time sent_at = world.now();
    const acquired_records found = world.user->poll();
    REQUIRE(found.size() == 1);
    found.accept_all();
    longest = std::max(longest, world.now() - sent_at);
  }
  REQUIRE((longest < 10ms) == (brokers_max == 6));
}

TEST_CASE("a slow job costs at most one job of each other broker one delivery, and none if brokers take turns") {
  const bool waits_at_all = GENERATE(false, true);
  six_brokers world(waits_at_all ? SIZE_MAX : 1);
  for (int index = 0; index < 6; ++index) world.fill(10, index);
  const acquired_records slow = world.user->poll();
  world.user->wait(1min);
  REQUIRE(world.count_jobs({job_status::acquired, 1}) == 1);
  REQUIRE(world.count_jobs({job_status::available, 1}) == (waits_at_all ? 5 : 0));
  REQUIRE(world.count_jobs({job_status::available, 2}) == 0);
}

TEST_CASE("a member that waits at all brokers takes backlogs in turns, and stops within half a second") {
  six_brokers world(SIZE_MAX);
  world.user->demand.records = 10;
  for (int index = 0; index < 6; ++index) world.fill(100, index);
  const steady_time begin = world.now();
  for (std::size_t jobs = 0; jobs < 600;) {
    const acquired_records found = world.user->poll();
    REQUIRE_FALSE(found.empty());
    REQUIRE(world.user->flush().empty());
    REQUIRE(world.count_jobs({job_status::acquired, 1}) <= 10 + 5);
    jobs += found.size();
    found.accept_all();
  }
  REQUIRE(world.now() - begin < 2s);
  world.idle(3s);
  const steady_time stopped_at = world.now();
  world.user->machine.stop();
  REQUIRE(world.user->flush().empty());
  REQUIRE(world.now() - stopped_at < 550ms);
}

TEST_CASE("a handler counts as quick after one quick record, but needs twenty after a slow one") {
  client::handler_speed speed;
  speed.learn(1ms, 0);
  REQUIRE(speed.brokers_max(2) == 2);
  speed.learn(100ms, 1);
  REQUIRE(speed.brokers_max(2) == SIZE_MAX);
  speed.learn(101ms, GENERATE(0U, 1U));
  speed.learn(1s, 19);
  REQUIRE(speed.brokers_max(3) == 3);
  speed.learn(1ms, 5);
  REQUIRE(speed.brokers_max(3) == SIZE_MAX);
}

TEST_CASE("a long aborted or compacted range is passed quickly, and few records are acquired beyond the demand") {
  share_world world;
  world.set("share.isolation.level", "read_committed");
  world.fill(1);
  const bool is_aborted = GENERATE(true, false);
  const protocol::producer_stamp by{1, 0, 0, true};
  if (is_aborted) {
    world.fill(1000, 0, by);
    world.cluster.state().append_marker(world.topic(), world.partition("t"), by, false, world.network.now());
  } else {
    world.fill(1000, 0, {}, "1001");
  }
  world.fill(100);
  if (!is_aborted) world.cluster.state().compact(world.topic(), world.partition("t"), 1101, world.network.now());
  share_user user(world, {.poll_records_max = is_aborted ? 1U : 2U, .exact_records = true});
  user.demand.records_max = 500;
  user.poll().accept_all();
  const acquired_records next = user.poll(1s);
  REQUIRE(first_of(next).offset() == (is_aborted ? 1002 : 1001));
  REQUIRE(std::ranges::count(world.state().records, job_status::acquired, &job_state::now) < 40);
  REQUIRE(user.problems.empty());
}

TEST_CASE("a record whose dead-letter write fails stays locked, and is rejected once the write succeeds") {
  share_world world;
  world.fill(1);
  share_user user(world);
  const error down(client_errc::timed_out);
  for (int attempt = 1; attempt <= 5; ++attempt) {
    const acquired_records found = user.poll(20s);
    REQUIRE(first_of(found).attempt() == attempt);
    REQUIRE(fail_job(first_of(found), 5, down) == (attempt == 5));
  }
  for (const steady_time end = world.now() + 20min; world.now() < end;)
    REQUIRE(fail_job(first_of(user.poll(11s)), 5, down));
  REQUIRE(world.state().records == std::vector{job_state{job_status::acquired, 2}});
  REQUIRE(fail_job(first_of(user.poll(11s)), 5, {}));
  REQUIRE(user.flush().empty());
  REQUIRE(world.state().start_offset == 1);
}

TEST_CASE(
    "a pending dead-letter write survives the shutdown of one member, and the next member reports if it gives up") {
  share_world world;
  world.set("share.delivery.count.limit", "2");
  world.fill(1);
  const error down(client_errc::timed_out);
  {
    share_user first(world);
    REQUIRE_FALSE(fail_job(first_of(first.poll()), 2, down));
    REQUIRE(fail_job(first_of(first.poll()), 2, down));
    if (GENERATE(true, false)) REQUIRE_FALSE(first.close());
    REQUIRE_FALSE(first.given_up);
  }
  share_user second(world, {.on_failure = letter_rules(2).policy});
  REQUIRE(fail_job(first_of(second.poll()), 2, down));
  second.machine.stop();
  REQUIRE(second.flush().empty());
  REQUIRE(world.state().records == std::vector{job_state{job_status::acquired, 2}});
  if (GENERATE(true, false)) {
    next_letter_result() = down;
    REQUIRE_FALSE(second.close());
    REQUIRE(second.given_up == client_errc::timed_out);
  } else {
    // The broker skips the record now, so the member's copy is the only one.
    world.cluster.drop_connections(1);
    second.wait(1s);
    REQUIRE(fail_job(first_of(second.poll()), 2, {}));
  }
}

}  // namespace
}  // namespace kafka::test
