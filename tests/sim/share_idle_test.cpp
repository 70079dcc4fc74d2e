// SPDX-License-Identifier: Apache-2.0
// How an idle loop of a share group finds jobs at several brokers.
#include "protocol/messages/share_records.hpp"
#include "sim/share_world.hpp"

namespace kafka::test {
namespace {

constexpr std::chrono::milliseconds idle_round_trip = 2ms;

/// A loop with free handlers that has waited for a while. Each broker leads one partition. Without `watches`, it has
/// the demand of an exact poll, for which the brokers take turns.
struct idle_loop {
  idle_loop(std::int32_t brokers, std::int32_t handlers, bool watches = true) : world(brokers, brokers) {
    for (int index = 0; index < brokers; ++index)
      world.cluster.state().set_leader(world.partition("t", index), index + 1);
    user.client.set_round_trip(idle_round_trip);
    user.demand = {.records = handlers, .is_exact = true, .records_later = watches ? handlers : 0};
    wait(5s);
  }

  void wait(std::chrono::milliseconds time) {
    REQUIRE(user.poll_now().empty());
    user.wait(time);
  }
  /// Sends and handles one job. Returns how long it has waited.
  steady_time::duration handle_job(std::int32_t partition) {
    const steady_time sent_at = world.now();
    world.fill(1, partition);
    const acquired_records found = user.poll();
    REQUIRE(first_of(found).attempt() == 1);
    found.accept_all();
    return world.now() - sent_at;
  }
  /// Sends jobs of 200 ms to one partition, and handles as many at once as the demand allows. Returns the total time.
  steady_time::duration handle_burst(std::size_t jobs) {
    const steady_time sent_at = world.now();
    world.fill(static_cast<int>(jobs));
    while (jobs > 0) {
      const acquired_records found = user.poll();
      REQUIRE(std::ssize(found) == user.demand.records);
      REQUIRE(first_of(found).attempt() == 1);
      user.wait(200ms);
      found.accept_all();
      jobs -= found.size();
    }
    return world.now() - sent_at;
  }
  /// How many unfinished records have been acquired, counting each delivery.
  int deliveries() {
    int out = 0;
    for (int index = 0; index < std::ssize(world.topic().partitions); ++index) {
      for (const fake_share_state::record& one : world.state(index).records) out += one.attempts;
    }
    return out;
  }
  std::size_t fetches_in(std::chrono::milliseconds time) {
    world.cluster.clear_requests();
    wait(time);
    return world.requests(api_key::share_fetch);
  }

  share_world world;
  share_user user{world};
};

TEST_CASE("an idle loop gets a job within three round trips, whichever broker has it") {
  const std::int32_t brokers = GENERATE(3, 8);
  idle_loop loop(brokers, GENERATE(1, 16));
  int late = 0;
  for (int job = 0; job < 40; ++job) {
    loop.wait(37ms * (job + 1));
    const steady_time::duration waited = loop.handle_job(job * 5 % brokers);
    // A job may arrive while the brokers get the fetches that follow their expired watches.
    if (waited > 3 * idle_round_trip) ++late;
    REQUIRE(waited <= brokers * 10ms);
  }
  REQUIRE(late <= 2);
  REQUIRE(loop.user.problems.empty());
}

TEST_CASE("a loop whose only handler is busy acquires no job, although it has watched all brokers") {
  idle_loop loop(6, 1);
  const std::chrono::milliseconds gap = GENERATE(0ms, 1ms, 50ms);
  loop.world.fill(1, 2);
  REQUIRE(loop.user.poll_now().empty());
  loop.user.wait(gap);
  for (const int partition : {0, 1, 3, 4, 5}) loop.world.fill(1, partition);
  const acquired_records slow = loop.user.poll();
  loop.user.wait(10s);
  REQUIRE(slow.size() == 1);
  REQUIRE(loop.deliveries() == 1);
}

TEST_CASE("an idle loop stops and closes at once, and acquires no job afterwards") {
  idle_loop loop(3, 4);
  (void)loop.handle_job(0);
  loop.wait(100ms);
  const steady_time stopped_at = loop.world.now();
  loop.user.machine.stop();
  REQUIRE(loop.user.flush().empty());
  REQUIRE(loop.world.now() == stopped_at);
  loop.world.fill(1, 1);
  REQUIRE_FALSE(loop.user.close(5 * idle_round_trip));
  loop.world.fill(1, 2);
  loop.user.wait(1s);
  REQUIRE(loop.deliveries() == 0);
}

TEST_CASE("a burst at one broker keeps all handlers of an idle loop busy, and ends earlier than with turns") {
  const std::int32_t brokers = GENERATE(3, 8);
  const std::int32_t handlers = GENERATE(1, 16);
  steady_time::duration saved{};
  for (std::chrono::milliseconds phase = 0ms; phase < 1600ms; phase += 70ms) {
    const auto time_of_burst = [&](bool watches) {
      idle_loop loop(brokers, handlers, watches);
      loop.wait(phase);
      return loop.handle_burst(4 * static_cast<std::size_t>(handlers));
    };
    const steady_time::duration gain = time_of_burst(false) - time_of_burst(true);
    // It may happen to be that broker's turn. That saves the watch's round trip, and the wait for a fetch that follows
    // another broker's expired watches.
    REQUIRE(gain > -10ms);
    saved += gain;
  }
  REQUIRE(saved > 1s);
}

TEST_CASE("an idle loop sends fewer than three requests per second to each broker") {
  const std::int32_t brokers = GENERATE(3, 8);
  REQUIRE(std::cmp_less(idle_loop(brokers, 1).fetches_in(10s), 30 * brokers));
}

TEST_CASE("an idle loop gets jobs from brokers whose round trip exceeds the wait of a watch") {
  idle_loop loop(3, 1);
  loop.user.client.set_round_trip(520ms);
  for (int job = 0; job < 9; ++job) {
    loop.wait(3s);
    REQUIRE(loop.handle_job(job % 3) < 4s);
  }
}

TEST_CASE("an idle loop gets jobs without a storm of requests from brokers that treat watches differently") {
  enum class treatment : std::uint8_t { refuses, acquires, responds_at_once, never_responds_early };
  const treatment how =
      GENERATE(treatment::refuses, treatment::acquires, treatment::responds_at_once, treatment::never_responds_early);
  idle_loop loop(3, 1);
  int watches = 0;
  loop.world.cluster.control(api_key::share_fetch, [&](fake::call& call) -> fake::verdict {
    // NOLINTNEXTLINE(cppcoreguidelines-pro-type-const-cast)
    auto& request = *const_cast<protocol::share_fetch_request*>(call.as<protocol::share_fetch_request>());
    if (request.max_records >= 0) return {};
    ++watches;
    if (how == treatment::refuses) return fake_verdict{fake_verdict::kind::fail, broker_errc::invalid_request};
    if (how == treatment::responds_at_once) request.max_wait_ms = 0;
    request.max_records = how == treatment::acquires ? 500 : 0;
    return {};
  });
  for (int job = 0; job < 12; ++job) {
    loop.wait(2130ms);
    REQUIRE(loop.handle_job(job % 3) < (job < 3 ? 1600ms : 550ms));
  }
  watches = 0;
  REQUIRE(loop.fetches_in(10s) < 220);
  REQUIRE((watches == 0) == (how == treatment::refuses || how == treatment::acquires));
  REQUIRE(loop.user.problems.empty());
}

}  // namespace
}  // namespace kafka::test
