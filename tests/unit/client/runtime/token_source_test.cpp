// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/token_source.hpp"

#include <chrono>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "net/sasl/secret_file.hpp"
#include "support/catch.hpp"

using namespace kafka;
using namespace std::chrono_literals;
using client::token_source;

namespace {

const token_request broker{"b1", 9092};

/// A source and its provider, in virtual time.
struct bench {
  explicit bench(const security_config& config = {}) : source(config, random_source(7)) {}

  [[nodiscard]] instant at(std::chrono::milliseconds since) const {
    return {steady_time(1h) + since, wall_time(1'800'000'000s) + since};
  }
  [[nodiscard]] bearer_token token(std::string_view value, std::chrono::milliseconds expires) const {
    return {.value = value, .expires = at(expires).wall};
  }
  /// Ticks at each deadline up to `until`, and collects what happens.
  void run(std::chrono::milliseconds until) {
    for (;;) {
      collect();
      const steady_time next = source.deadline();
      if (next > at(until).steady) break;
      now = std::max(now, std::chrono::ceil<std::chrono::milliseconds>(next - at(0ms).steady));
      source.tick(at(now));
    }
    now = until;
  }
  void collect() {
    for (token_source::event one; source.next(one);) {
      if (const auto* question = std::get_if<token_source::question>(&one)) {
        questions.push_back(now);
        number = question->number;
      } else if (const auto* answer = std::get_if<token_source::answer>(&one)) {
        answers.push_back(std::to_string(answer->who) + ":" +
                          (answer->why ? answer->why.message() : std::string(answer->token.value.reveal())));
      } else {
        failures.push_back(std::get<token_source::failure>(one).why);
      }
    }
  }
  void want(token_source::waiter_id who, std::chrono::system_clock::time_point later_than = {}) {
    source.want(who, broker, at(now), later_than);
    collect();
  }
  void answer(const error& why, const bearer_token& given = {}, std::chrono::milliseconds pause = {}) {
    source.answered(number, why, given, at(now), pause);
    collect();
  }

  token_source source;
  std::chrono::milliseconds now{0};
  std::uint64_t number = 0;
  std::vector<std::chrono::milliseconds> questions;
  std::vector<std::string> answers;
  std::vector<error> failures;
};

using texts = std::vector<std::string>;

}  // namespace

TEST_CASE("all callers wait for one token request, and later ones get the token at once") {
  bench all;
  all.want(1);
  all.want(2);
  all.want(3);
  all.source.forget(2);
  CHECK(all.questions.size() == 1);
  CHECK(all.answers.empty());
  all.answer({}, all.token("t", 1h));
  CHECK(all.answers == texts{"1:t", "3:t"});
  all.want(4);
  CHECK(all.answers.back() == "4:t");
  CHECK(all.questions.size() == 1);
}

TEST_CASE("a token is refreshed at 80 percent of its lifetime even if no connection needs it") {
  bench all;
  all.want(1);
  all.answer({}, all.token("old", 1h));
  all.run(1h);
  REQUIRE(all.questions.size() >= 2);
  CHECK(all.questions[1] >= 48min);
  CHECK(all.questions[1] <= 51min);
}

TEST_CASE("the old token is used until the new one arrives") {
  bench all;
  all.want(1);
  all.answer({}, all.token("old", 1h));
  all.run(52min);
  REQUIRE(all.questions.size() > 1);
  all.want(2);
  all.answer({}, all.token("new", 2h));
  all.want(3);
  CHECK(all.answers == texts{"1:old", "2:old", "3:new"});
}

TEST_CASE("a refresh honours the minimum period and the expiry buffer if the token lives long enough") {
  security_config config;
  config.login_refresh_jitter = 0;
  const auto refreshed = [&config](std::chrono::milliseconds life) {
    bench all(config);
    all.want(1);
    all.answer({}, all.token("t", life));
    all.run(life);
    return all.questions.at(1);
  };
  CHECK(refreshed(1h) == 48min);
  CHECK(refreshed(10min) == 5min);  // five minutes before the end
  CHECK(refreshed(100s) == 80s);    // there is no room for that
  config.login_refresh_min = 55min;
  CHECK(refreshed(1h) == 55min);
}

TEST_CASE("a retriable token failure is retried with backoff while callers wait") {
  bench all;
  all.want(1);
  for (int attempt = 0; attempt != 2; ++attempt) {
    all.answer(client_errc::connect_failed);
    all.run(all.now + 1s);
  }
  CHECK(all.failures.size() == 2);
  CHECK(all.answers.empty());
  REQUIRE(all.questions.size() == 3);
  CHECK(all.questions[1] - all.questions[0] <= 120ms);
  all.answer({}, all.token("t", 1h));
  CHECK(all.answers == texts{"1:t"});
}

TEST_CASE("no token is requested before the retry time that the provider specified") {
  bench all;
  all.want(1);
  all.answer({client_errc::connect_failed, "answers 429"}, {}, 30s);
  all.run(15s);
  all.want(2);
  all.run(29s);
  CHECK(all.questions.size() == 1);
  // Those who wait for longer than their time hear why.
  REQUIRE(all.answers.size() == 1);
  CHECK_THAT(all.answers[0], Catch::Matchers::StartsWith("1:") && Catch::Matchers::Contains("answers 429"));
  all.run(30s);
  CHECK(all.questions.size() == 2);
}

TEST_CASE("waiting callers are notified of the cause when a token is delayed") {
  bench all;
  all.want(1);
  for (int attempt = 0; attempt != 3; ++attempt) {
    all.answer({client_errc::connect_failed, "nobody listens"});
    all.run(all.now + 1s);
  }
  REQUIRE(all.answers.size() == 1);
  CHECK(all.answers[0].find("nobody listens") != std::string::npos);
  all.want(2);
  all.answer({}, all.token("t", 1h));
  CHECK(all.answers.back() == "2:t");
}

TEST_CASE("a permanent token failure is reported to all waiting callers, and later connections do not each retry it") {
  bench all;
  all.want(1);
  all.want(2);
  all.answer({client_errc::authentication_failed, "invalid_client"});
  REQUIRE(all.answers.size() == 2);
  CHECK(all.answers[1].find("invalid_client") != std::string::npos);
  all.want(3);
  CHECK(all.answers.size() == 3);
  CHECK(all.questions.size() == 1);
  all.run(1h);
  CHECK(all.questions.size() == 1);  // nobody wants any
  all.want(4);
  CHECK(all.questions.size() == 2);
}

TEST_CASE("a token request that never completes times out and is retried, and its late result is ignored") {
  bench all;
  all.want(1);
  const auto first = all.number;
  all.run(15s);
  all.want(2);
  all.run(20s);
  REQUIRE(all.answers.size() == 1);
  CHECK(all.answers[0].starts_with("1:timed_out"));
  all.run(21s);
  CHECK(all.questions.size() == 2);
  all.source.answered(first, {}, all.token("late", 1h), all.at(all.now));
  all.collect();
  CHECK(all.answers.size() == 1);
  all.answer({}, all.token("t", 1h));
  all.answer({}, all.token("twice", 2h));
  all.want(3);
  CHECK(all.answers == texts{all.answers[0], "2:t", "3:t"});
}

TEST_CASE("a reauthenticating connection gets a different token from the one that expires with its session") {
  bench all;
  all.want(1);
  const bearer_token old = all.token("old", 1h);
  all.answer({}, old);
  all.want(2, old.expires);
  CHECK(all.answers.size() == 1);
  CHECK(all.questions.size() == 2);
  all.answer({}, all.token("new", 2h));
  CHECK(all.answers == texts{"1:old", "2:new"});
}

TEST_CASE("an expired or empty token is never handed out") {
  bench all;
  all.want(1);
  all.answer({}, all.token("old", -1s));
  CHECK(all.answers.empty());
  REQUIRE(all.failures.size() == 1);
  CHECK(all.failures[0].retriable());
  all.run(1s);
  all.answer({}, all.token("short", 10s));
  CHECK(all.answers == texts{"1:short"});
  all.run(11s);
  all.want(2);
  CHECK(all.answers.size() == 1);
  all.answer({}, all.token("", 1h));
  CHECK(all.answers.back().starts_with("2:invalid_argument"));
}

TEST_CASE("a token without an expiry goes to the waiting callers, and the next caller requests a new one") {
  bench all;
  all.want(1);
  all.want(2);
  all.answer({}, {.value = "t"});
  CHECK(all.answers == texts{"1:t", "2:t"});
  all.want(3);
  CHECK(all.answers.size() == 2);
  CHECK(all.questions.size() == 2);
}

TEST_CASE("a rejected refresh is retried only after a delay, and the old token stays in use") {
  bench all;
  all.want(1);
  all.answer({}, all.token("old", 1h));
  all.run(52min);
  const std::size_t before = all.questions.size();
  all.answer(client_errc::authentication_failed);
  all.run(52min + 50s);
  CHECK(all.questions.size() == before);
  all.run(54min);
  CHECK(all.questions.size() > before);
  all.want(2);
  CHECK(all.answers.back() == "2:old");
}

TEST_CASE("a file that cannot be read is retried only if there has been a token") {
  bench all;
  const bool has_worked = GENERATE(true, false);
  if (has_worked) {
    all.want(1);
    all.answer({}, {.value = "first"});
  }
  all.want(2);
  bearer_token unused;
  all.answer(net::read_token_file("/nowhere/token", {}, unused));
  REQUIRE(all.failures.size() == 1);
  CHECK(all.failures[0].retriable() == has_worked);
  CHECK(all.failures[0].cause().ends_with("/nowhere/token cannot be read"));
}
