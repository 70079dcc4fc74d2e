// SPDX-License-Identifier: Apache-2.0
#include "client/engine/group_inbox.hpp"

#include "support/catch.hpp"

namespace kafka::client {
namespace {

using decided = group::membership_news::kind;

action::change_group change_of(decided what, std::int32_t generation, error why = {}) {
  action::change_group out;
  out.news.what = what;
  out.news.why = std::move(why);
  out.generation = generation;
  return out;
}

action::change_group renaming(std::int32_t generation) {
  action::change_group out = change_of({}, generation);
  out.renamed = true;
  return out;
}

TEST_CASE("a new generation applies immediately only if no assignment change waits for the polling thread") {
  group_inbox inbox;
  CHECK_FALSE(inbox.add(renaming(4)));
  CHECK(inbox.generation() == 4);

  REQUIRE(inbox.add(change_of(decided::lost, 5)));
  CHECK(inbox.add(renaming(6)));
  CHECK(inbox.generation() == 4);
}

TEST_CASE("a new generation also waits for a loss that is taken but not yet applied") {
  group_inbox inbox;
  CHECK_FALSE(inbox.add(renaming(4)));
  REQUIRE(inbox.add(change_of(decided::lost, 5)));
  auto taken = inbox.take_changes();
  const bool is_postponed = GENERATE(true, false);
  if (is_postponed) {
    CHECK(inbox.add(renaming(6)));
    inbox.put_back(taken);
    CHECK(inbox.generation() == 4);
  } else {
    inbox.enter_generation(taken.front());
    CHECK_FALSE(inbox.add(renaming(6)));
    CHECK(inbox.generation() == 6);
  }
}

TEST_CASE("pending revocations get the reason of a later partition loss") {
  group_inbox inbox;
  REQUIRE(inbox.add(change_of(decided::revoking, 1)));
  REQUIRE(inbox.add(change_of(decided::lost, 2, error(client_errc::timed_out))));
  REQUIRE(inbox.add(change_of(decided::revoking, 3)));
  const auto changes = inbox.take_changes();
  REQUIRE(changes.size() == 3);
  CHECK(changes[0].news.why == client_errc::timed_out);
  CHECK_FALSE(changes[2].news.why);
  CHECK(inbox.is_empty());
}

TEST_CASE("a new subscription drops the errors of the last one") {
  using error_filter = group_inbox::error_filter;
  group_inbox inbox;
  inbox.end_membership(error(client_errc::invalid_state));
  inbox.set_refusal({});  // too late
  CHECK(inbox.has_ended());
  inbox.add_error(error(client_errc::timed_out), error_filter::all, false);
  inbox.forget_refusal();
  CHECK_FALSE(inbox.has_ended());
  CHECK_FALSE(inbox.refusal());
  CHECK(inbox.take_error(error_filter::all) == client_errc::timed_out);
}

}  // namespace
}  // namespace kafka::client
