// SPDX-License-Identifier: Apache-2.0
#include "fake/groups/group_offsets.hpp"

#include "support/catch.hpp"

namespace kafka::fake {
namespace {

const group_offsets::partition_key first_key{"t", 0};
const group_offsets::partition_key second_key{"t", 1};

TEST_CASE("a group keeps the last offset of each partition") {
  group_offsets offsets;
  CHECK_FALSE(offsets.has_group("g"));
  CHECK(offsets.find("g", first_key) == nullptr);
  offsets.commit("g", first_key, {5, 2, "note"});
  offsets.commit("g", first_key, {7, 3, {}});
  offsets.commit("g", second_key, {1});
  REQUIRE(offsets.find("g", first_key));
  CHECK(*offsets.find("g", first_key) == committed_offset{7, 3, {}});
  CHECK(offsets.all("g").size() == 2);
  CHECK(offsets.all("other").empty());
  offsets.forget_topic("t");
  CHECK(offsets.all("g").empty());
  CHECK(offsets.has_group("g"));
  offsets.forget_group("g");
  CHECK_FALSE(offsets.has_group("g"));
}

TEST_CASE("offsets of a transaction count when it is committed") {
  group_offsets offsets;
  offsets.commit("g", first_key, {1});
  REQUIRE(offsets.stage("g", 9, 0, first_key, {5}) == broker_errc::none);
  REQUIRE(offsets.stage("g", 9, 0, second_key, {6}) == broker_errc::none);
  CHECK(offsets.is_pending("g", first_key));
  CHECK_FALSE(offsets.is_pending("g", {"u", 0}));
  CHECK(offsets.find("g", first_key)->offset == 1);
  offsets.end("g", 8, 0, true);
  CHECK(offsets.is_pending("g", first_key));
  offsets.end("g", 9, 0, true);
  CHECK_FALSE(offsets.is_pending("g", first_key));
  CHECK(offsets.find("g", first_key)->offset == 5);
  CHECK(offsets.find("g", second_key)->offset == 6);
  REQUIRE(offsets.stage("g", 9, 0, first_key, {50}) == broker_errc::none);
  offsets.end("g", 9, 0, false);
  CHECK(offsets.find("g", first_key)->offset == 5);
  CHECK_FALSE(offsets.is_pending("g", first_key));
}

TEST_CASE("a plain commit that came later is not undone by a transaction") {
  group_offsets offsets;
  REQUIRE(offsets.stage("g", 9, 0, first_key, {5}) == broker_errc::none);
  offsets.commit("g", first_key, {70});
  offsets.end("g", 9, 0, true);
  CHECK(offsets.find("g", first_key)->offset == 70);
}

TEST_CASE("a producer that was fenced cannot stage any more") {
  group_offsets offsets;
  REQUIRE(offsets.stage("g", 9, 3, first_key, {5}) == broker_errc::none);
  CHECK(offsets.stage("g", 9, 2, first_key, {6}) == broker_errc::invalid_producer_epoch);
  offsets.end("g", 9, 4, false);
  CHECK(offsets.stage("g", 9, 3, first_key, {6}) == broker_errc::invalid_producer_epoch);
  CHECK(offsets.stage("g", 9, 4, first_key, {6}) == broker_errc::none);
}

TEST_CASE("an offset can be forgotten, with what a transaction staged") {
  group_offsets offsets;
  offsets.commit("g", first_key, {1});
  offsets.commit("g", second_key, {2});
  REQUIRE(offsets.stage("g", 9, 0, first_key, {5}) == broker_errc::none);
  offsets.forget("g", first_key);
  offsets.forget("other", first_key);
  CHECK(offsets.find("g", first_key) == nullptr);
  CHECK_FALSE(offsets.is_pending("g", first_key));
  CHECK(offsets.find("g", second_key)->offset == 2);
  CHECK(offsets.group_names() == std::vector<std::string>{"g"});
}

}  // namespace
}  // namespace kafka::fake
