// SPDX-License-Identifier: Apache-2.0
#include "client/progress/skip_filter.hpp"

#include <initializer_list>

#include "client/consume/fetch_machine.hpp"
#include "protocol/records/record_batch_writer.hpp"
#include "support/catch.hpp"
#include "support/progress_texts.hpp"

namespace kafka::client {
namespace {

using skip_verdict = skip_filter::verdict;

fetched probed(fetched set, bool has_epoch) {
  set.has_probed_epoch = has_epoch;
  return set;
}

/// A group has committed the offset 10 of a partition.
struct filtered_partition {
  [[nodiscard]] progress_place at(std::int64_t offset) const { return {"g", topic, 0, offset}; }
  [[nodiscard]] skip_filter filter_of(const processed_ranges& handled) const { return {text_of(handled, at(10)), 10}; }
  /// One record for each epoch.
  fetched set_of(std::int64_t from, std::initializer_list<std::int32_t> epochs) {
    fetched out;
    out.partition = {"t", 0};
    out.topic_id = topic;
    out.from_offset = out.next_offset = from;
    for (const std::int32_t epoch : epochs) {
      protocol::record_batch_settings settings;
      settings.capacity = settings.bytes_max = 200;
      protocol::record_batch_writer writer(pool, settings);
      REQUIRE(writer.append_at(0, 1000, "k", "v", {}));
      protocol::record_batch_seal seal;
      seal.base_offset = out.next_offset++;
      seal.partition_leader_epoch = epoch;
      protocol::sealed_batch sealed;
      REQUIRE_FALSE(writer.seal(seal, sealed));
      protocol::record_batch_reader reader(sealed.bytes(), {});
      REQUIRE(reader.next() == protocol::batch_step::batch);
      out.batches.push_back(reader.batch());
    }
    return out;
  }

  uuid topic{{1}};
  buffer_pool pool;
};

TEST_CASE_METHOD(filtered_partition, "ranges apply across a change of leader if the log has their epoch") {
  skip_filter filter = filter_of({{{11, 20}}, 3});
  REQUIRE(filter.check(set_of(10, {}), "g") == skip_verdict::accepted);
  REQUIRE(filter.check(set_of(10, {2, 2, 3, 4}), "g") == skip_verdict::accepted);
  CHECK_FALSE(filter.try_skip(10, 2, "a"));
  CHECK(filter.try_skip(11, 2, "b"));
  CHECK(filter.try_skip(12, 3, "c"));
  CHECK_FALSE(filter.try_skip(13, 4, "d"));
}

TEST_CASE_METHOD(filtered_partition, "ranges need the leader's confirmation for each set until one has their epoch") {
  const processed_ranges handled{{{11, 20}}, 3};
  skip_filter filter(GENERATE(1, 2) == 1 ? test::version_1_text(handled, at(10)) : text_of(handled, at(10)), 10);
  REQUIRE(filter.check(set_of(10, {2, 2}), "g") == skip_verdict::needs_probe);
  CHECK(filter.probe().epoch() == 3);
  CHECK(filter.probe().reaches(19));
  CHECK_FALSE(filter.probe().reaches(20));
  filter.fetch_again();
  REQUIRE(filter.check(probed(set_of(10, {2, 2}), true), "g") == skip_verdict::accepted);
  SECTION("the next leader lacks it") {
    CHECK(filter.check(probed(set_of(12, {2}), false), "g") == skip_verdict::rejected);
  }
  SECTION("a batch has it") {
    CHECK(filter.check(probed(set_of(12, {2, 3}), false), "g") == skip_verdict::accepted);
  }
}

TEST_CASE_METHOD(filtered_partition, "ranges do not apply to another log") {
  const processed_ranges handled{{{11, 20}}, 3};
  skip_filter filter(GENERATE(1, 2) == 1 ? test::version_1_text(handled, at(10)) : text_of(handled, at(10)), 10);
  SECTION("it lacks their epoch") {
    CHECK(filter.check(probed(set_of(10, {2, 2, 4}), false), "g") == skip_verdict::rejected);
  }
  SECTION("it has only later epochs") {
    CHECK(filter.check(set_of(10, {4}), "g") == skip_verdict::rejected);
  }
  SECTION("it was truncated below the committed offset") {
    CHECK(filter.check(set_of(9, {3, 3}), "g") == skip_verdict::rejected);
  }
  SECTION("its topic was recreated") {
    topic = uuid{{2}};
    CHECK(filter.check(set_of(10, {3, 3}), "g") == skip_verdict::rejected);
  }
  SECTION("it changes while it is read") {
    REQUIRE(filter.check(set_of(10, {3, 3}), "g") == skip_verdict::accepted);
    SECTION("offsets fall") {
      CHECK(filter.check(set_of(11, {}), "g") == skip_verdict::rejected);
    }
    SECTION("epochs fall") {
      CHECK(filter.check(set_of(12, {2}), "g") == skip_verdict::rejected);
    }
    SECTION("before it is fetched again") {
      filter.fetch_again();
      CHECK(filter.check(probed(set_of(10, {2, 2}), false), "g") == skip_verdict::rejected);
    }
  }
}

TEST_CASE_METHOD(filtered_partition, "ranges are passed on with later offsets, and not with earlier ones") {
  skip_filter filter = filter_of({{{11, 20}}, 3});
  CHECK(filter.metadata_for(at(10)) == text_of({{{11, 20}}, 3}, at(10)));
  REQUIRE(filter.check(set_of(10, {3}), "g") == skip_verdict::accepted);
  CHECK(read_handled(filter.metadata_for(at(15)), at(15)) == processed_ranges{{{15, 20}}, 3});
  CHECK(filter.metadata_for(at(9)).empty());
  filter.resume({{{16, 30}}, 3}, 15);
  CHECK(filter.metadata_for(at(10)).empty());
  CHECK(read_handled(filter.metadata_for(at(15)), at(15)) == filter.handled());
}

TEST_CASE_METHOD(filtered_partition, "after going back with unchanged ranges, a truncation still ends the filter") {
  skip_filter filter = filter_of({{{11, 20}, {21, 30}}, 3});
  REQUIRE(filter.check(set_of(10, {3}), "g") == skip_verdict::accepted);
  filter.resume(filter.handled(), 20);
  CHECK(read_handled(filter.metadata_for(at(11)), at(11)) == filter.handled());
  filter.fetch_again();
  CHECK(filter.check(set_of(15, {3}), "g") == skip_verdict::rejected);
}

TEST_CASE_METHOD(
    filtered_partition,
    "with version 1 metadata, a record is skipped and carried over only if no earlier one with its key is delivered") {
  skip_filter filter(test::version_1_text({{{11, 20}}, 3}, at(10)), 10);
  REQUIRE(filter.check(set_of(10, {3}), "g") == skip_verdict::accepted);
  for (int pass = 0; pass < 2; ++pass) {
    CHECK_FALSE(filter.try_skip(10, 3, "a"));
    CHECK(filter.try_skip(11, 3, "b"));
    CHECK(filter.try_skip(13, 3, "b"));
    CHECK_FALSE(filter.try_skip(14, 3, "a"));
    CHECK(filter.try_skip(15, 3, "c"));
    CHECK(read_handled(filter.metadata_for(at(11)), at(11)) == processed_ranges{{{11, 14}, {15, 16}}, 3});
    filter.resume(filter.handled(), 10);
  }
  CHECK(filter.try_skip(16, 3, "c"));
  CHECK_FALSE(filter.try_skip(17, 3, "a"));
}

TEST_CASE_METHOD(filtered_partition, "a failed fetch does not end the filter") {
  fetched failed = set_of(0, {});
  failed.failure = error(broker_errc::topic_authorization_failed);
  CHECK(filter_of({{{11, 20}}, 3}).check(failed, "g") == skip_verdict::accepted);
}

}  // namespace
}  // namespace kafka::client
