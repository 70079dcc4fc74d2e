// SPDX-License-Identifier: Apache-2.0
// Loops over the records of a poll that end early, or that outlive the next poll.
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <exception>
#include <functional>
#include <list>
#include <numeric>
#include <random>
#include <ranges>
#include <set>
#include <stdexcept>
#include <vector>

#include "fake/async_scene.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;
using offset_list = std::vector<std::int64_t>;

/// Thirty records in partition 0, which polls return ten at a time.
struct thirty_records : async_scene {
  thirty_records() { cluster.append("t", 0, std::vector(30, fake_record{.value = "v"})); }

  [[nodiscard]] consumer_config tens() const {
    consumer_config out = settings();
    out.poll_records_max = 10;
    out.auto_commit_interval = 100ms;
    return out;
  }
  static records next(consumer& reader) {
    records polled = reader.poll(30s);
    REQUIRE_FALSE(polled.empty());
    return polled;
  }
  /// Leaves the loop in the body of the record at `last`.
  static offset_list read(const records& polled, std::int64_t last = -1) {
    offset_list seen;
    for (const record_view& record : polled) {
      seen.push_back(record.offset());
      if (record.offset() == last) break;
    }
    return seen;
  }
  static offset_list from(std::int64_t first, std::size_t count) {
    offset_list out(count);
    std::iota(out.begin(), out.end(), first);
    return out;
  }
  /// Reads everything that comes until automatic commits have had their time.
  static void read_on(consumer& reader) {
    for (int polls = 0; polls < 10; ++polls) read(reader.poll(100ms));
  }
};

TEST_CASE_METHOD(thirty_records, "close commits only the records that an iteration has passed") {
  with_both_protocols();
  consumer reader = member(tens());
  read(next(reader));
  records kept;
  std::int64_t expected = 14;
  SECTION("after a break") {
    read(next(reader), 14);
  }
  SECTION("after a break, while the records still exist") {
    read(kept = next(reader), 14);
  }
  SECTION("after an exception") {
    const auto fail_at_14 = [&] {
      for (const record_view& record : next(reader)) {
        if (record.offset() == 14) throw std::domain_error("bad record");
      }
    };
    CHECK_THROWS_AS(fail_at_14(), std::domain_error);
  }
  SECTION("without any iteration") {
    (void)next(reader);
    expected = 10;
  }
  SECTION("without any iteration of several polls") {
    kept = next(reader);
    (void)next(reader);
    kept = {};
    expected = 10;
  }
  SECTION("to the end") {
    read(next(reader));
    expected = 20;
  }
  SECTION("or those that commit has vouched for") {
    read(next(reader), 14);
    reader.commit();
    expected = 20;
  }
  CHECK_FALSE(reader.close());
  CHECK(stored() == expected);
}

TEST_CASE_METHOD(thirty_records, "close commits no poll that an exception has destroyed after its iteration") {
  consumer reader = member(tens());
  read(next(reader));
  const auto collect_and_fail = [](records polled, const std::function<void()>& before_failure) {
    CHECK_THROWS_AS(
        [&] {
          const records own = std::move(polled);
          read(own);
          before_failure();
          throw std::domain_error("the insert has failed");
        }(),
        std::domain_error);
  };
  std::int64_t expected = 10;
  SECTION("the last poll") {
    collect_and_fail(next(reader), [] {});
  }
  SECTION("a poll that was kept open") {
    records kept = next(reader);
    read(next(reader));
    collect_and_fail(std::move(kept), [] {});
  }
  SECTION("unless commit has vouched for it") {
    collect_and_fail(next(reader), [&] { reader.commit(); });
    expected = 20;
  }
  SECTION("or the application has polled again") {
    collect_and_fail(next(reader), [] {});
    CHECK(read(next(reader)) == from(20, 10));
    expected = 30;
  }
  CHECK_FALSE(reader.close());
  CHECK(stored() == expected);
}

TEST_CASE_METHOD(thirty_records, "async_close commits no poll that an exception has destroyed after its iteration") {
  async::consumer reader(context, tens());
  reader.subscribe({"t"});
  const auto insert_polls = [&]() -> boost::asio::awaitable<void> {
    for (;;) {
      const records polled = co_await reader.async_poll(boost::asio::use_awaitable);
      if (read(polled) == from(10, 10)) throw std::domain_error("the insert has failed");
    }
  };
  std::exception_ptr thrown;
  boost::asio::co_spawn(context, insert_polls, [&](std::exception_ptr result) { thrown = std::move(result); });
  REQUIRE(run_until([&] { return thrown != nullptr; }));
  call& closing = new_call();
  reader.async_close(30s, closing.handler());
  CHECK_FALSE(await(closing).code);
  CHECK(stored() == 10);
}

TEST_CASE_METHOD(thirty_records, "the next poll returns the records that a loop has not reached") {
  consumer_config config = tens();
  if (GENERATE(false, true)) config.group_id.clear();
  consumer reader(config);
  reader.assign({{"t", 0, position::oldest()}});
  CHECK(read(next(reader), 3) == from(0, 4));
  CHECK(reader.position_of({"t", 0}) == 4);
  CHECK(read(next(reader)) == from(4, 10));
  CHECK(read(next(reader), 23) == from(14, 10));
  CHECK(read(next(reader), 24) == from(24, 1));
  CHECK_FALSE(reader.is_at_end({"t", 0}));
  CHECK(read(next(reader)) == from(25, 5));
}

TEST_CASE_METHOD(thirty_records, "a record that an iterator has moved to, but has not read, is returned again") {
  consumer reader = member(tens());
  {
    const records polled = next(reader);
    for (const record_view& record : polled | std::views::take(3)) CHECK(record.offset() < 3);
  }
  CHECK(read(next(reader)) == from(3, 10));
}

TEST_CASE_METHOD(thirty_records, "records that an exception destroys before their iteration are returned again") {
  consumer reader = member(tens());
  const auto fail_before_loop = [&] {
    const records polled = next(reader);
    throw std::domain_error("the database is down");
  };
  CHECK_THROWS_AS(fail_before_loop(), std::domain_error);
  CHECK(read(next(reader)) == from(0, 10));
}

TEST_CASE("a commit from before a truncation does not cover the records after it") {
  group_cluster scene(1, {.nodes = 2});
  scene.cluster.set_replicas("t", 0, {1, 2});
  scene.cluster.move_leader("t", 0, 1);
  scene.cluster.append("t", 0, std::vector(30, fake_record{.value = "lost"}));
  consumer_config config = scene.settings();
  bool has_moved = false;
  config.on_position_moved = [&](const position_move&) { has_moved = true; };
  consumer reader = group_cluster::member(config);
  while (reader.position_of({"t", 0}) != 30) test::iterate(reader.poll(100ms));
  reader.commit();
  scene.cluster.elect_uncleanly("t", 0, 2, 0);
  REQUIRE(test::wait_until([&] { return reader.poll(100ms).empty() && has_moved; }));
  scene.cluster.append("t", 0, std::vector(5, fake_record{.value = "new"}));
  for (std::int64_t offset = 0; offset < 5; ++offset) CHECK(thirty_records::next(reader).begin()->offset() == offset);
}

TEST_CASE_METHOD(thirty_records, "run_batches commits no record that its handler's iteration has left out") {
  consumer reader = member(tens());
  offset_list firsts;
  reader.run_batches([&](const records& batch) {
    firsts.push_back(read(batch, firsts.empty() ? 3 : 8).front());
    if (firsts.size() == 2) reader.stop();
  });
  CHECK_FALSE(reader.close());
  CHECK(firsts == offset_list{0, 4});
  CHECK(stored() == 8);
}

TEST_CASE_METHOD(thirty_records, "records that were only counted are not returned again") {
  consumer reader = member(tens());
  CHECK(next(reader).size() == 10);
  CHECK(read(next(reader)) == from(10, 10));
}

TEST_CASE_METHOD(thirty_records, "a seek or a commit after a break decides where the next poll continues") {
  consumer reader = member(tens());
  read(next(reader), 3);
  SECTION("seek") {
    reader.seek({"t", 0}, position::at(7));
  }
  SECTION("commit") {
    reader.commit(std::vector<group_offset>{{{"t", 0}, 7}});
  }
  CHECK(read(next(reader)) == from(7, 10));
}

TEST_CASE_METHOD(thirty_records, "automatic commits wait for records that outlive the next poll") {
  with_both_protocols();
  consumer reader = member(tens());
  read(next(reader));
  records kept = next(reader);
  const bool is_begun = GENERATE(false, true);
  if (is_begun) read(kept, 14);
  read_on(reader);
  CHECK(stored() == (is_begun ? 14 : 10));
  SECTION("until they are iterated") {
    read(kept);
  }
  SECTION("or destroyed") {
    kept = {};
    if (is_begun) CHECK(read(next(reader)) == from(15, 10));
  }
  read_on(reader);
  CHECK(stored() == 30);
}

TEST_CASE_METHOD(thirty_records, "a loop that follows a poll gets the records that its iteration has not reached") {
  consumer reader = member(tens());
  const records kept = next(reader);
  read(kept, 3);
  offset_list seen;
  reader.run([&](const record_view& record) {
    seen.push_back(record.offset());
    if (record.offset() == 29) reader.stop();
  });
  CHECK_FALSE(reader.close());
  CHECK(seen == from(4, 26));
  CHECK(stored() == 30);
}

TEST_CASE_METHOD(thirty_records, "an asynchronous consumer neither skips nor commits what a loop has not reached") {
  async::consumer reader(context, tens());
  reader.subscribe({"t"});
  const auto read_to = [&](std::int64_t last) {
    offset_list seen;
    reader.async_poll([&](boost::system::error_code, const records& polled) { seen = read(polled, last); });
    REQUIRE(run_until([&] { return !seen.empty(); }));
    return seen;
  };
  CHECK(read_to(3) == from(0, 4));
  CHECK(read_to(8) == from(4, 5));
  call& closing = new_call();
  reader.async_close(30s, closing.handler());
  CHECK_FALSE(await(closing).code);
  CHECK(stored() == 8);
}

TEST_CASE_METHOD(group_cluster, "no commit passes a record that was not seen, however loops end and records are kept") {
  constexpr std::int64_t each = 150;
  const unsigned seed = GENERATE(range(0U, 40U));
  CAPTURE(seed);
  std::mt19937 random(seed);
  write(0, 2 * each);
  std::set<std::int64_t> unseen[2];
  for (std::int64_t offset = 0; offset < 2 * each; ++offset) unseen[offset % 2].insert(offset / 2);
  const auto iterate = [&](const records& polled) {
    for (const record_view& record : polled) {
      unseen[record.partition()].erase(record.offset());
      if (random() % 8 == 0) break;
    }
  };
  const auto check_commits = [&] {
    for (const std::int32_t partition : {0, 1})
      REQUIRE(stored(partition) <= (unseen[partition].empty() ? each : *unseen[partition].begin()));
  };
  consumer_config config = settings();
  config.poll_records_max = 7;
  config.auto_commit_interval = 1ms;
  config.fetch_wait_max = 10ms;
  const std::size_t kept_max = seed % 4 * 4;
  for (int starts = 0; stored(0) < each || stored(1) < each; ++starts) {
    REQUIRE(starts < 200);
    std::list<records> kept;
    consumer reader = member(config);
    for (auto polls = 5 + random() % 40; polls > 0; --polls) {
      kept.push_back(reader.poll(50ms));
      // Records that are destroyed without any iteration count as processed, so each one gets at least one.
      if (random() % 2 == 0) iterate(kept.back());
      while (kept.size() > random() % (kept_max + 1) + kept_max / 2) {
        const auto one = std::next(kept.begin(), static_cast<std::ptrdiff_t>(random() % kept.size()));
        iterate(*one);
        kept.erase(one);
      }
      check_commits();
    }
    if (random() % 2 == 0) CHECK_FALSE(reader.close());
    check_commits();
  }
}

}  // namespace
}  // namespace kafka
