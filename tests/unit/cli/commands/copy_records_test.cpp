// SPDX-License-Identifier: Apache-2.0
// What kafka-cli copy concludes from the records of a log.
#include "cli/commands/copy/tail_match.hpp"
#include "support/catch.hpp"

namespace kafka::cli::copying {
namespace {

/// A letter is a record, and a dot an offset without one.
std::vector<record_digest> digests_of(std::string_view log) {
  std::vector<record_digest> digests;
  for (std::size_t offset = 0; offset < log.size(); ++offset) {
    if (log[offset] != '.')
      digests.push_back({static_cast<std::int64_t>(offset), static_cast<std::uint8_t>(log[offset]), 5});
  }
  return digests;
}

tail_match match_of(std::string_view source, std::string_view target) {
  return match_tail({}, digests_of(source), digests_of(target));
}

TEST_CASE("the end of a target is listed as far as it has the source's records in order") {
  const tail_match exact = match_of("ab.aac", "abaa");
  CHECK(exact.page.runs == std::vector<offset_run>{{0, 0, 2}, {3, 2, 2}});
  CHECK((exact.page.next == 5 && exact.repeats == 0 && exact.first_other == -1));

  const tail_match after_hole = match_of("abcd", "acd");
  CHECK((after_hole.page.next == 1 && after_hole.repeats == 2 && after_hole.first_other == -1));

  const tail_match between = match_of("abc", "aXbY");
  CHECK((between.page.next == 2 && between.page.others_from == 1 && between.repeats == 0));

  const tail_match cut_over = match_of("abc", "abX");
  CHECK((cut_over.page.others_from == -1 && cut_over.first_other == 2));
}

TEST_CASE("the records of a run whose originals are gone are listed only in gaps of the source") {
  std::vector<record_digest> target = digests_of("abcd");
  for (record_digest& each : target) each.is_own = true;
  const tail_match cleaned = match_tail({}, digests_of("...c.e"), target, 6);
  CHECK(cleaned.page.runs == std::vector<offset_run>{{0, 0, 2}, {3, 2, 2}});
  CHECK((cleaned.without_original == 3 && cleaned.repeats == 0 && cleaned.first_other == -1));

  const tail_match without_room = match_tail({}, digests_of(".e"), target, 2);
  CHECK((without_room.page.next == 1 && without_room.repeats == 3 && without_room.first_other == -1));
}

TEST_CASE("whichever originals are gone, a moved group repeats nothing and gets all that the source still has") {
  const std::vector<record_digest> originals = digests_of(".ab..c.de");
  std::vector<record_digest> target = digests_of("abcde");
  for (record_digest& each : target) each.is_own = true;
  const std::int64_t end = originals.back().offset + 1;
  for (unsigned kept = 0; kept < 1U << originals.size(); ++kept) {
    std::vector<record_digest> source;
    for (std::size_t index = 0; index < originals.size(); ++index) {
      if ((kept >> index & 1U) != 0) source.push_back(originals[index]);
    }
    const progress_page page = match_tail({}, source, target, end).page;
    REQUIRE(page.target_end() == std::ssize(target));
    for (std::int64_t committed = 0; committed <= end; ++committed) {
      const std::int64_t moved = page.translate(committed).value_or(page.target_end());
      for (std::size_t index = 0; index < originals.size(); ++index) {
        CAPTURE(kept, committed, index);
        const bool was_read = originals[index].offset < committed;
        if (was_read || (kept >> index & 1U) != 0) CHECK((target[index].offset < moved) == was_read);
      }
    }
  }
}

TEST_CASE("a record with another timestamp is not a copy unless one side has lost it") {
  const auto is_listed = [](timestamp_ms source, timestamp_ms target) {
    return match_tail({}, std::array{record_digest{0, 1, source}}, std::array{record_digest{0, 1, target}}).page.next ==
           1;
  };
  CHECK_FALSE(is_listed(5, 6));
  CHECK(is_listed(-1, 6));
  CHECK(is_listed(5, -1));
}

TEST_CASE("many records that differ only in their timestamps are told from others after a missing one") {
  std::vector<record_digest> source;
  source.reserve(500'000);
  for (std::int64_t each = 0; each < 500'000; ++each) source.push_back({each, 1, 1'000'000 - each});
  std::vector<record_digest> target(source.begin() + 1, source.end());
  target.push_back({500'000, 1, 7});
  const tail_match match = match_tail({}, source, target);
  CHECK((match.page.next == 0 && match.repeats == 499'999 && match.first_other == 500'000));
}

TEST_CASE("unlisted records fill pages and keep what a range of time has left out") {
  std::string source;
  for (std::size_t each = 0; each <= progress_page::runs_max; ++each) source += "a.";
  std::vector<record_digest> originals = digests_of(source);
  originals[3].follows_omission = true;
  const tail_match match = match_tail({}, originals, digests_of(std::string(originals.size(), 'a')));
  CHECK(match.full_pages.size() == 1);
  CHECK(match.page.records == std::ssize(originals));
  CHECK(match.page.complete_from == 6);
}

}  // namespace
}  // namespace kafka::cli::copying
