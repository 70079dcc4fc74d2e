// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/login_pacer.hpp"

#include <algorithm>
#include <map>

#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

struct paced_logins {
  void reject(std::int32_t node_id) {
    now = std::max(now, pacer.turn_of(node_id));
    pacer.begin(node_id, now);
    pacer.rejected(node_id, now, random);
  }

  login_pacer pacer;
  random_source random{1};
  steady_time now{1h};
};

TEST_CASE_METHOD(paced_logins, "a broker that keeps rejecting logins does not hold back the others") {
  for (int count = 0; count < 100; ++count) reject(1);
  CHECK(pacer.turn_of(1) >= now + 8s);
  CHECK(pacer.turn_of(1) <= now + 12s);
  CHECK(pacer.turn_of(2) <= now);
  reject(2);
  CHECK(pacer.turn_of(2) < now + 400ms);
}

TEST_CASE_METHOD(paced_logins, "twenty rejecting brokers take turns, with one login in about ten seconds") {
  std::map<std::int32_t, int> attempts;
  const auto reject_next = [&] {
    std::int32_t first = 0;
    for (std::int32_t id = 1; id < 20; ++id) first = pacer.turn_of(id) < pacer.turn_of(first) ? id : first;
    reject(first);
    ++attempts[first];
  };
  for (int count = 0; count < 200; ++count) reject_next();
  const steady_time since = now;
  for (int count = 0; count < 200; ++count) reject_next();
  CHECK(now - since > 200 * 9s);
  for (std::int32_t id = 0; id < 20; ++id) CHECK(attempts[id] == 20);
}

TEST_CASE_METHOD(paced_logins, "a broker that accepts logins again gives each of the others one attempt at once") {
  for (int count = 0; count < 20; ++count) reject(1 + count % 2);
  pacer.accepted(3);
  REQUIRE(pacer.turn_of(2) > now);
  pacer.accepted(1);
  REQUIRE(pacer.turn_of(2) <= now);
  reject(2);
  CHECK(pacer.turn_of(2) >= now + 8s);
}

struct limited_logins : paced_logins {
  limited_logins() { pacer = login_pacer(40s); }
  const steady_time begin = now;
};

TEST_CASE_METHOD(limited_logins, "only one broker is tried at the limit, and its rejection is final") {
  std::int32_t next = 1;
  for (; !pacer.is_final(std::max(now, pacer.turn_of(next))); next = next % 3 + 1) reject(next);
  REQUIRE(pacer.turn_of(next) == begin + 40s);
  pacer.begin(next, begin + 40s);
  CHECK(pacer.turn_of(next % 3 + 1) > begin + 40s);
  pacer.give_up();
  CHECK(pacer.is_final(begin + 1h));
  pacer.accepted(2);
  CHECK_FALSE(pacer.is_final(begin + 1h));
}

TEST_CASE_METHOD(limited_logins,
                 "an earlier rejection does not count towards the limit after a login or a long pause") {
  reject(1);
  CHECK(pacer.is_final(begin + 50s));
  CHECK_FALSE(pacer.is_final(begin + 1h));
  pacer.accepted(2);
  CHECK_FALSE(pacer.is_final(begin + 50s));
}

}  // namespace
}  // namespace kafka::client
