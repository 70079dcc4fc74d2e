// SPDX-License-Identifier: Apache-2.0
#include "client/progress/key_schedule.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "base/backoff.hpp"
#include "sim/seeds.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

constexpr auto none = key_schedule::none;

TEST_CASE("a record waits only for earlier ones with its key, and the earliest is taken first") {
  key_schedule schedule;
  const auto one = schedule.open(0, -1);
  const auto a0 = schedule.add(one, 0, 1, 'a', 10);
  const auto a1 = schedule.add(one, 1, 1, 'a', 10);
  const auto b2 = schedule.add(one, 2, 1, 'b', 10);
  const auto a3 = schedule.add(one, 3, 1, 'a', 10);
  const auto c4 = schedule.add(one, 4, 1, 'c', 10);
  REQUIRE(schedule.take() == a0);
  REQUIRE(schedule.take() == b2);
  schedule.finish(a0);
  REQUIRE(schedule.take() == a1);  // before c4, which came later
  REQUIRE(schedule.take() == c4);
  REQUIRE(schedule.take() == none);
  schedule.finish(a1);
  REQUIRE(schedule.take() == a3);
  REQUIRE(schedule.all().records == 3);
  REQUIRE(schedule.all().bytes == 30);
}

TEST_CASE("the position stays at the first unprocessed record, and later processed ranges are tracked") {
  key_schedule schedule;
  const auto one = schedule.open(100, 4);
  std::map<std::int64_t, key_schedule::ticket> records;
  // Offset 103 was compacted away.
  for (const std::int64_t offset : {100, 101, 102, 104, 105, 106}) {
    records[offset] = schedule.add(one, offset, 5, static_cast<std::uint64_t>(offset), 1);
  }
  while (schedule.take() != none) continue;
  for (const std::int64_t offset : {101, 102, 105}) schedule.finish(records[offset]);
  REQUIRE(schedule.position_of(one).offset == 100);
  REQUIRE(schedule.position_of(one).leader_epoch == 4);
  REQUIRE(schedule.beyond(one).ranges == std::vector<offset_range>{{101, 104}, {105, 106}});
  REQUIRE(schedule.beyond(one).leader_epoch == 5);
  schedule.finish(records[100]);
  REQUIRE(schedule.position_of(one).offset == 104);
  REQUIRE(schedule.position_of(one).leader_epoch == 5);
  schedule.finish(records[106]);
  schedule.finish(records[104]);
  REQUIRE(schedule.position_of(one).offset == 107);
  REQUIRE(schedule.beyond(one).ranges.empty());
}

TEST_CASE("the partitions take turns, however many records one of them has") {
  key_schedule schedule;
  const auto backlog = schedule.open(0, -1);
  const auto quiet = schedule.open(0, -1);
  for (std::int64_t offset = 0; offset < 100; ++offset)
    (void)schedule.add(backlog, offset, 0, static_cast<std::uint64_t>(offset), 1);
  const auto late = schedule.add(quiet, 0, 0, 100, 1);
  CHECK(schedule.queue_of(schedule.take()) == backlog);
  CHECK(schedule.take() == late);
  CHECK(schedule.ready() == 99);
}

TEST_CASE("whatever keys are stuck, all handled records fit into the stored progress, and none is left behind") {
  for (const std::uint64_t seed : test::seeds(40)) {
    INFO("again: KAFKA_SIM_FIRST=" << seed << " KAFKA_SIM_SEEDS=1");
    random_source random(seed);
    const std::uint64_t stuck_percent = 1 + random.below(90);
    const std::uint64_t gap_max = std::uint64_t{1} << random.below(12);
    key_schedule schedule;
    const auto one = schedule.open(0, 0);
    const auto stuck = schedule.add(one, 0, 0, 0, 1);
    REQUIRE(schedule.take() == stuck);
    for (std::uint64_t index = 1; index < 4000; ++index) {
      const std::int64_t offset =
          schedule.end(one) + static_cast<std::int64_t>(random.below(2) * random.below(gap_max));
      (void)schedule.add(one, offset, 0, random.below(100) < stuck_percent ? 0 : 1 + random.below(50), 1);
    }
    while (schedule.ready() > 0) schedule.finish(schedule.take());
    progress_place place{"g", {}, 0, 0};
    place.topic.bytes[0] = 1;
    CHECK(schedule.finished(one) > 10);
    CHECK(read_handled(text_of(schedule.beyond(one), place), place) == schedule.beyond(one));
    schedule.finish(stuck);
    while (schedule.ready() > 0) schedule.finish(schedule.take());
    CHECK(schedule.finished(one) == 4000);
  }
}

TEST_CASE("records run ahead of a stuck key without a limit if no progress is stored") {
  key_schedule schedule;
  const auto one = schedule.open(0, 0, false);
  for (std::int64_t offset = 0; offset < 4000; ++offset)
    (void)schedule.add(one, offset, 0, static_cast<std::uint64_t>(offset % 2), 1);
  (void)schedule.take();
  while (schedule.ready() > 0) schedule.finish(schedule.take());
  CHECK(schedule.finished(one) == 2000);
}

TEST_CASE("in-progress records of a closed line still block other records with the same keys") {
  key_schedule schedule;
  const auto gone = schedule.open(0, -1);
  const auto running = schedule.add(gone, 0, 0, 'k', 1);
  (void)schedule.add(gone, 1, 0, 'k', 1);
  REQUIRE(schedule.take() == running);
  std::vector<key_schedule::ticket> dropped;
  schedule.close(gone, dropped);
  REQUIRE(dropped.size() == 1);
  REQUIRE(schedule.all().records == 0);
  const auto again = schedule.open(0, -1);
  const auto next = schedule.add(again, 0, 0, 'k', 1);
  REQUIRE(schedule.take() == none);
  schedule.finish(running);
  REQUIRE(schedule.position_of(again).offset == 0);
  REQUIRE(schedule.take() == next);
}

TEST_CASE("nothing follows a record that failed until its line is closed") {
  key_schedule schedule;
  const auto one = schedule.open(0, -1);
  const auto other = schedule.open(0, -1);
  (void)schedule.add(one, 0, 0, 'k', 1);
  const auto later = schedule.add(other, 7, 0, 'k', 1);
  REQUIRE(schedule.fail(schedule.take()));
  REQUIRE(schedule.take() == none);
  REQUIRE(schedule.position_of(one).offset == 0);
  std::vector<key_schedule::ticket> dropped;
  schedule.close(one, dropped);
  REQUIRE(schedule.take() == later);
}

TEST_CASE("a failed record blocks its key and the position until it is retried or given up") {
  key_schedule schedule;
  const auto one = schedule.open(0, -1);
  const auto failed = schedule.add(one, 0, 0, 'k', 1);
  const auto later = schedule.add(one, 1, 0, 'k', 1);
  REQUIRE(schedule.fail(schedule.take()));
  schedule.retry(failed);
  REQUIRE(schedule.take() == failed);
  REQUIRE(schedule.fail(failed));
  CHECK(schedule.ready() == 0);
  CHECK(schedule.position_of(one).offset == 0);
  schedule.finish_failed(failed);
  CHECK(schedule.position_of(one).offset == 1);
  REQUIRE(schedule.take() == later);
  std::vector<key_schedule::ticket> dropped;
  schedule.close(one, dropped);
  CHECK_FALSE(schedule.fail(later));
  CHECK(schedule.taken() == 0);
}

TEST_CASE("a thread may take several records with one key, and those it does not start keep their place") {
  key_schedule schedule;
  const auto one = schedule.open(0, -1);
  const auto first = schedule.add(one, 0, 0, 'k', 1);
  const auto second = schedule.add(one, 1, 0, 'k', 1);
  const auto third = schedule.add(one, 2, 0, 'k', 1);
  REQUIRE(schedule.take() == first);
  REQUIRE(schedule.take_next(first) == second);
  REQUIRE(schedule.take_next(second) == third);
  REQUIRE(schedule.take_next(third) == none);
  REQUIRE(schedule.put_back(second));
  REQUIRE(schedule.put_back(third));
  REQUIRE(schedule.take() == none);
  schedule.finish(first);
  REQUIRE(schedule.take() == second);
  schedule.freeze(one);
  REQUIRE(schedule.take_next(second) == none);
}

TEST_CASE("records of frozen and closed lines are not ready, even if their tickets are reused") {
  key_schedule schedule;
  const auto frozen = schedule.open(0, 0);
  const auto closed = schedule.open(0, 0);
  const auto going_on = schedule.open(0, 0);
  (void)schedule.add(frozen, 0, 0, 1, 1);
  (void)schedule.add(closed, 0, 0, 2, 1);
  schedule.freeze(frozen);
  schedule.freeze(frozen);
  CHECK(schedule.ready() == 1);
  std::vector<key_schedule::ticket> dropped;
  schedule.close(closed, dropped);
  schedule.close(frozen, dropped);
  CHECK(schedule.ready() == 0);
  const auto reused = schedule.add(going_on, 0, 0, 3, 1);
  CHECK(schedule.ready() == 1);
  CHECK(schedule.take() == reused);
  CHECK(schedule.take() == none);
}

TEST_CASE("a rewound line forgets the lost records, and in-progress records still block their keys") {
  key_schedule schedule;
  const auto one = schedule.open(0, 0);
  for (const std::uint64_t key : {1U, 2U, 3U, 4U, 1U}) (void)schedule.add(one, schedule.end(one), 0, key, 1);
  const auto first = schedule.take();
  schedule.finish(schedule.take());
  schedule.finish(schedule.take());
  const auto lost = schedule.take();
  std::vector<key_schedule::ticket> dropped;
  schedule.rewind(one, 2, 1, dropped);
  CHECK(dropped.size() == 1);
  const auto replacement = schedule.add(one, 2, 1, 4, 1);
  CHECK(schedule.beyond(one) == processed_ranges{{{1, 2}}, 1});
  CHECK(schedule.take() == none);
  schedule.finish(lost);
  schedule.finish(first);
  CHECK(schedule.position_of(one).offset == 2);
  CHECK(schedule.position_of(one).leader_epoch == 1);
  CHECK(schedule.take() == replacement);
}

TEST_CASE("processed ranges do not take the leader epoch of records that were only read ahead") {
  key_schedule schedule;
  const auto one = schedule.open(0, 1);
  for (const std::int32_t epoch : {1, 1, 2})
    (void)schedule.add(one, schedule.end(one), epoch, static_cast<std::uint64_t>(schedule.end(one)), 1);
  (void)schedule.add(one, 5, 3, 5, 1);
  (void)schedule.take();
  schedule.finish(schedule.take());
  CHECK(schedule.beyond(one) == processed_ranges{{{1, 2}}, 1});
  CHECK(schedule.beyond(one, 5) == processed_ranges{{{1, 2}, {3, 5}}, 3});
  schedule.finish(schedule.take());
  CHECK(schedule.beyond(one) == processed_ranges{{{1, 5}}, 3});
}

TEST_CASE("a line whose leader epochs fall names no handled ranges across that point") {
  key_schedule schedule;
  const auto one = schedule.open(0, 2);
  for (const std::int32_t epoch : {2, 2, 1, 1}) {
    (void)schedule.add(one, schedule.end(one), epoch, static_cast<std::uint64_t>(schedule.end(one)), 1);
  }
  const auto first = schedule.take();
  schedule.finish(schedule.take());
  (void)schedule.take();
  schedule.finish(schedule.take());
  CHECK(schedule.beyond(one).ranges.empty());
  schedule.finish(first);
  CHECK(schedule.beyond(one) == processed_ranges{{{3, 4}}, 1});
}

/// The same rules, written down in the slowest way.
class plain_model {
 public:
  struct record {
    key_schedule::queue_id of = 0;
    std::int64_t offset = 0;
    std::uint64_t key = 0;
    bool in_hand = false;
    bool handled = false;
  };

  /// Of any line if `of` is `none`.
  [[nodiscard]] std::optional<std::size_t> next(key_schedule::queue_id of) const {
    std::set<std::uint64_t> busy;
    for (std::size_t index = 0; index < records.size(); ++index) {
      const record& one = records[index];
      if (one.handled) continue;
      if (!one.in_hand && !busy.contains(one.key) && (of == none || one.of == of)) return index;
      busy.insert(one.key);
    }
    return std::nullopt;
  }
  [[nodiscard]] std::optional<std::size_t> next_of(std::size_t earlier) const {
    for (std::size_t index = earlier + 1; index < records.size(); ++index) {
      if (!records[index].handled && records[index].key == records[earlier].key) return index;
    }
    return std::nullopt;
  }
  [[nodiscard]] std::int64_t position(key_schedule::queue_id of, std::int64_t end) const {
    for (const record& one : records) {
      if (one.of == of && !one.handled) return one.offset;
    }
    return end;
  }

  std::vector<record> records;
};

TEST_CASE("keys keep their order and only processed records count as processed, in any interleaving of threads") {
  const test::seeds tried(300);
  for (const std::uint64_t seed : tried) {
    INFO("again: KAFKA_SIM_FIRST=" << seed << " KAFKA_SIM_SEEDS=1");
    random_source random(seed);
    const std::uint64_t keys = 1 + random.below(random.below(2) == 0 ? 4 : 200);
    key_schedule schedule;
    plain_model model;
    std::map<key_schedule::ticket, std::size_t> tickets;
    std::vector<std::vector<key_schedule::ticket>> hands;  // each of one thread, which handles one after the other
    std::map<key_schedule::queue_id, std::int64_t> ends;
    for (int count = 0; count < 3; ++count) ends[schedule.open(0, -1)] = 0;
    for (int step = 0; step < 400; ++step) {
      const std::uint64_t what = random.below(100);
      if (what < 45) {
        auto to = std::next(ends.begin(), static_cast<std::ptrdiff_t>(random.below(ends.size())));
        const std::int64_t offset = to->second + static_cast<std::int64_t>(random.below(10) == 0 ? 3 : 0);
        const std::uint64_t key = random.below(keys);
        tickets[schedule.add(to->first, offset, 0, key, 1)] = model.records.size();
        model.records.push_back({to->first, offset, key});
        to->second = offset + 1;
      } else if (what < 70) {
        const key_schedule::ticket got = schedule.take();
        const auto expected = model.next(got == none ? none : schedule.queue_of(got));
        REQUIRE((got != none) == expected.has_value());
        if (got == none) continue;
        REQUIRE(tickets.at(got) == *expected);
        model.records[*expected].in_hand = true;
        hands.push_back({got});
        while (random.below(2) == 0) {
          const key_schedule::ticket more = schedule.take_next(hands.back().back());
          const auto behind = model.next_of(tickets.at(hands.back().back()));
          REQUIRE((more != none) == behind.has_value());
          if (more == none) break;
          REQUIRE(tickets.at(more) == *behind);
          model.records[*behind].in_hand = true;
          hands.back().push_back(more);
        }
      } else if (what < 95 && !hands.empty()) {
        const std::size_t index = random.size_below(hands.size());
        std::vector<key_schedule::ticket>& hand = hands[index];
        if (random.below(5) == 0) {
          const auto begun = static_cast<std::ptrdiff_t>(random.below(hand.size()));
          for (auto one = hand.begin() + begun; one != hand.end(); ++one) {
            plain_model::record& record = model.records[tickets.at(*one)];
            const bool is_wanted = record.of != none;
            REQUIRE(schedule.put_back(*one) == is_wanted);
            record.in_hand = false;
            record.handled = !is_wanted;
          }
          hand.erase(hand.begin() + begun, hand.end());
        } else {
          plain_model::record& record = model.records[tickets.at(hand.front())];
          record.in_hand = false;
          record.handled = true;
          schedule.finish(hand.front());
          hand.erase(hand.begin());
        }
        if (hand.empty()) hands.erase(hands.begin() + static_cast<std::ptrdiff_t>(index));
      } else if (what == 99) {
        // The partition goes, and comes again later.
        const key_schedule::queue_id going = ends.begin()->first;
        std::vector<key_schedule::ticket> dropped;
        schedule.close(going, dropped);
        for (const key_schedule::ticket one : dropped) model.records[tickets.at(one)].handled = true;
        for (plain_model::record& one : model.records) {
          if (one.of == going) one.of = none;
        }
        ends.erase(going);
        ends[schedule.open(0, -1)] = 0;
      }
      std::size_t unfinished = 0;
      for (const auto& [line, end] : ends) {
        REQUIRE(schedule.position_of(line).offset == model.position(line, end));
        unfinished += schedule.of(line).records;
        const processed_ranges beyond = schedule.beyond(line);
        for (const plain_model::record& one : model.records) {
          if (one.of != line || one.offset < schedule.position_of(line).offset) continue;
          REQUIRE(beyond.covers(one.offset, 0) == one.handled);
        }
      }
      REQUIRE(schedule.all().records == unfinished);
    }
  }
}

}  // namespace
}  // namespace kafka::client
