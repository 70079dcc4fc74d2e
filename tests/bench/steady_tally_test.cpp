// SPDX-License-Identifier: Apache-2.0
#include "bench/program/single/steady_tally.hpp"

#include <memory>
#include <string>

#include "support/catch.hpp"

namespace {

struct tally_fixture {
  explicit tally_fixture(bool follows_producer) : tally(1000, follows_producer, *latencies) {}

  void read(std::int64_t due, std::int64_t now, bool is_measured = false, std::int32_t partition = 0) {
    const std::int64_t stamp = kafka::bench::steady_stamp(due, is_measured);
    std::string value(12, 'v');
    std::memcpy(value.data(), &stamp, sizeof stamp);
    tally.note(partition, offset++, value, now);
  }

  std::unique_ptr<kafka::bench::fine_histogram> latencies = std::make_unique<kafka::bench::fine_histogram>();
  kafka::bench::steady_tally tally;
  std::int64_t offset = 0;
};

}  // namespace

TEST_CASE("a record counts if it was due in the measured time, however late it is read") {
  tally_fixture with(false);
  with.tally.count_between(2000, 3000);
  with.read(1998, 2500);
  with.read(2000, 2500);
  with.read(2998, 9000);
  CHECK_FALSE(with.tally.is_past_end(0));
  with.read(3000, 99'000);
  CHECK(with.tally.counted() == 2);
  CHECK(with.tally.arrived() == 3);
  CHECK(with.latencies->max() == 6002);
  CHECK(with.tally.is_past_end(0));
  CHECK_FALSE(with.tally.is_past_end(1));
}

TEST_CASE("a consumer that follows its producer counts the records that the producer measures") {
  tally_fixture with(true);
  with.tally.count_between(2000, 3000);
  with.read(2500, 2600, false);
  with.read(1500, 1600, true);
  with.read(3500, 3600, true);
  CHECK(with.tally.counted() == 2);
}

TEST_CASE("records of earlier runs and of other programs are skipped") {
  tally_fixture with(GENERATE(false, true));
  with.tally.count_between(0, 3000);
  with.read(400, 2000, true);
  with.tally.note(0, 1, "short", 2000);
  with.tally.note(0, 2, R"({"id":12345})", 2000);
  CHECK(with.tally.skipped() == 3);
  CHECK(with.tally.oldest_skipped() == 1599);
  CHECK(with.tally.arrived() == 0);
  CHECK(with.tally.counted() == 0);
}

TEST_CASE("a record that is read again counts once") {
  tally_fixture with(true);
  with.read(2000, 2100, true);
  with.offset = 0;
  with.read(2000, 9000, true);
  CHECK(with.tally.counted() == 1);
}
