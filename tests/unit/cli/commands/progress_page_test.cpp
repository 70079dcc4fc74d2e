// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/progress_page.hpp"

#include <map>
#include <random>

#include "support/catch.hpp"

namespace kafka::cli::copying {
namespace {

// Users have stored this. It must never change.
constexpr std::string_view page_of_version_1 =
    R"({"version":1,"partition":3,"page":0,"started":1767225600000,"source_id":"AQIDBAUGBwgJCgsMDQ4PEA",)"
    R"("target_id":"AAAAAAAAAAAAAAAAAAAAAA","partitions":6,"range":"oldest","time_from":-1,"time_to":-1,"begin":100,)"
    R"("complete_from":100,"from":100,"next":120,"target_from":0,"leader_epoch":2,"records":15,"appended":false,)"
    R"("may_repeat":true,"runs":"0 0 10 4 1 5"})";
constexpr std::string_view page_of_version_2 =
    R"({"version":2,"partition":3,"page":0,"started":1767225600000,"source_id":"AQIDBAUGBwgJCgsMDQ4PEA",)"
    R"("target_id":"AAAAAAAAAAAAAAAAAAAAAA","partitions":6,"range":"oldest","time_from":-1,"time_to":-1,"begin":100,)"
    R"("complete_from":100,"from":100,"next":120,"target_from":0,"leader_epoch":2,"records":15,"appended":false,)"
    R"("may_repeat":true,"others_from":10,"runs":"0 0 10 4 1 5"})";
constexpr std::string_view claim_of_version_2 =
    R"({"version":2,"run":"0123456789abcdef","turn":42,"follows":true,"transactions":false,"ended":true,"error":"why"})";

TEST_CASE("the progress of a copy in version 2 keeps its keys and its meaning") {
  progress_page page = decode_page(page_of_version_1);
  page.others_from = 10;
  page.version = 2;
  CHECK(decode_page(page_of_version_2) == page);
  CHECK(encode_page(page) == page_of_version_2);
  const run_claim claim{.run = "0123456789abcdef", .turn = 42, .follows = true, .has_ended = true, .failure = "why"};
  CHECK(decode_claim(claim_of_version_2) == claim);
  CHECK(encode_claim(claim) ==
        std::string(claim_of_version_2).insert(claim_of_version_2.size() - 1, R"(,"heartbeat":true)"));
  const std::string key = claim_key("east/1:orders:new", claim.run);
  CHECK(key == "east/1:orders:new/run:0123456789abcdef");
  CHECK(std::string(copy_name_in(key)) == "east/1:orders:new");
  CHECK((run_in(key) == claim.run));
  CHECK_FALSE(run_in("east/run:orders:new/3:0").has_value());
}

TEST_CASE("the optional members of a claim and a heartbeat keep their meaning") {
  constexpr std::string_view text =
      R"({"version":2,"run":"a","turn":0,"follows":false,"transactions":false,"ended":false,"error":"",)"
      R"("heartbeat":true,"copy_id":true})";
  CHECK(decode_claim(text) == run_claim{.run = "a", .uses_copy_id = true});
  CHECK(claim_key(heartbeats, "a") == "heartbeat/run:a");
  CHECK(decode_heartbeat(R"({"version":2,"stalled":true})"));
  for (const bool is_stalled : {false, true}) CHECK(decode_heartbeat(encode_heartbeat(is_stalled)) == is_stalled);
}

TEST_CASE("a page has the member for repeats only if there are some") {
  std::string text = encode_page({});
  CHECK(decode_page(text).repeats_end == 0);
  text.insert(text.size() - 1, R"(,"repeats":7)");
  CHECK(decode_page(text).repeats_end == 7);
  CHECK(encode_page({.repeats_end = 7}) == text);
}

TEST_CASE("a page has the member for skipped copies only if its run skips some") {
  std::string text = encode_page({});
  CHECK_FALSE(decode_page(text).skips_from);
  text.insert(text.size() - 1, R"(,"skips_from":0)");
  CHECK(decode_page(text).skips_from == 0);
  CHECK(encode_page({.skips_from = 0}) == text);
  CHECK_FALSE(decode_page(text).current_at);
  text.insert(text.size() - 1, R"(,"current_at":5)");
  CHECK(decode_page(text).current_at == 5);
  CHECK(encode_page({.skips_from = 0, .current_at = 5}) == text);
}

TEST_CASE("an empty sequence at the end of a stored page is ignored") {
  const progress_page page{.next = 9, .records = 2, .is_appended = true, .runs = {{0, 0, 2}}};
  std::string text = encode_page(page);
  CHECK(decode_page(text) == page);
  CHECK(decode_page(text.replace(text.find(R"("0 0 2")"), 7, R"("0 0 2 7 0 0")")) == page);
}

TEST_CASE("of two claims for a copy the later one or else exactly one has the higher rank") {
  const run_claim first{.run = "b", .turn = 1}, later{.run = "a", .turn = 2}, rival{.run = "c", .turn = 1};
  CHECK((later.outranks(first) && !first.outranks(later)));
  CHECK(first.outranks(rival) != rival.outranks(first));
  CHECK_FALSE(first.outranks(first));
}

TEST_CASE("the progress of a copy in version 1 keeps its key and its meaning") {
  const progress_page page{.partition = 3,
                           .started = 1767225600000,
                           .source_id = *uuid::parse("AQIDBAUGBwgJCgsMDQ4PEA"),
                           .partitions = 6,
                           .range = "oldest",
                           .begin = 100,
                           .complete_from = 100,
                           .from = 100,
                           .next = 120,
                           .leader_epoch = 2,
                           .records = 15,
                           .may_repeat = true,
                           .runs = {{100, 0, 10}, {114, 11, 5}},
                           .version = 1};
  CHECK(decode_page(page_of_version_1) == page);
  CHECK(page_key(copy_name("east/1", "orders", "new"), page) == "east/1:orders:new/3:0");
  CHECK(std::string(copy_name_in("east/1:orders:new/3:0")) == "east/1:orders:new");
}

TEST_CASE("the progress of a copy is rejected if it is damaged or newer") {
  const auto with = [](std::string_view old, const char* changed) {
    return decode_page(std::string(page_of_version_1).replace(page_of_version_1.find(old), old.size(), changed));
  };
  CHECK_THROWS_WITH(with(":1,", ":3,"), "version 3 requires a newer kafka-cli");
  for (const char* runs : {"", "0 0", "0 0 21", "-1 0 1", "0 9223372036854775807 1", "x"})
    CHECK_THROWS_AS(with("0 0 10 4 1 5", runs), std::runtime_error);
  CHECK_THROWS_AS(with("120", "99"), std::runtime_error);
  CHECK_THROWS_AS(with("next", "other"), std::runtime_error);
  CHECK_THROWS_AS(with("}", ""), std::runtime_error);
}

TEST_CASE("exactly one page translates each offset to the copy of the next record") {
  std::mt19937 random(1);
  const auto step = [&random] { return static_cast<std::int64_t>(random() % 3 == 0 ? 1 + random() % 4 : 1); };
  std::map<std::int64_t, std::int64_t> copies;
  std::vector<progress_page> pages;
  progress_page last;
  for (std::int64_t source = 2, target = 0; source < 3000; source += step(), target += step()) {
    copies[source] = target;
    if (const auto full = last.add({source, target, 1})) pages.push_back(decode_page(encode_page(*full)));
  }
  last.next += 3;
  pages.push_back(last);
  REQUIRE(last.number > 3);
  CHECK(last.records == std::ssize(copies));
  for (std::int64_t offset = 0; offset < last.next; ++offset) {
    std::vector<std::int64_t> results;
    for (const progress_page& page : pages) {
      if (const auto result = page.translate(offset)) results.push_back(*result);
    }
    const auto next = copies.lower_bound(offset);
    REQUIRE(results == std::vector{next == copies.end() ? copies.rbegin()->second + 1 : next->second});
  }
}

}  // namespace
}  // namespace kafka::cli::copying
