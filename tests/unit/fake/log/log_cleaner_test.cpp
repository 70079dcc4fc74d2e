// SPDX-License-Identifier: Apache-2.0
#include "fake/log/log_cleaner.hpp"

#include "fake/log/records.hpp"
#include "protocol/records/record_batch_reader.hpp"
#include "support/skip.hpp"
#include "unit/fake/script.hpp"

namespace kafka::fake {
namespace {

/// "k=v" is a record; "k" alone is a tombstone.
using texts = std::vector<std::string>;

/// A log with what belongs to it, written as a broker would.
struct cleaned_log {
  static constexpr std::int64_t retention = 1000;

  std::int64_t write(const texts& written, const protocol::producer_stamp& producer = {},
                     compression codec = compression::none) {
    protocol::record_batch_writer writer(buffers, {});
    for (const std::string& text : written) {
      const std::size_t equals = text.find('=');
      const std::string key = text.substr(0, equals);
      const std::string value = equals == std::string::npos ? "" : text.substr(equals + 1);
      const std::vector<protocol::record_header> headers{{"of", key}, {"null", nullptr}};
      REQUIRE(writer.append(now, key, equals == std::string::npos ? bytes_view() : bytes_view(value), headers));
    }
    protocol::record_batch_seal seal;
    seal.codec = codec;
    seal.producer = producer;
    protocol::sealed_batch batch;
    REQUIRE_FALSE(writer.seal(seal, batch));
    const std::int64_t offset = log.append(batch.bytes(), 0, std::nullopt);
    producers.appended(batch.header(), offset);
    if (producer.transactional) transactions.appended(producer.producer_id, offset);
    log.set_high_watermark(log.end_offset());
    return offset;
  }
  void end_transaction(std::int64_t producer_id, bool committed) {
    const std::int64_t offset = log.append(
        make_marker({producer_id, 0, -1, true}, committed, wall_time(std::chrono::milliseconds(now)), buffers), 0,
        std::nullopt);
    log.set_high_watermark(log.end_offset());
    transactions.ended(producer_id, offset, committed);
  }
  /// All but the newest batch.
  std::int64_t clean(std::int64_t min_lag_ms = 0) {
    return clean_log(log, transactions, producers, log.last_batch_offset(),
                     {.now = now, .delete_retention_ms = retention, .min_lag_ms = min_lag_ms}, buffers);
  }

  /// "offset:key=value" of every record.
  [[nodiscard]] texts left() {
    texts out;
    for (const fake_record& one : read_records(log, buffers)) {
      REQUIRE(one.headers.size() == 2);
      CHECK(one.headers[0].second == one.key);
      CHECK(one.headers[1].second == std::nullopt);
      out.push_back(std::to_string(one.offset) + ":" + *one.key + (one.value ? "=" + *one.value : ""));
    }
    return out;
  }
  /// Base and last offset of every batch, up to the first that cannot be read.
  [[nodiscard]] std::vector<std::pair<std::int64_t, std::int64_t>> batches() {
    std::vector<std::pair<std::int64_t, std::int64_t>> out;
    for_each_batch(log, log.end_offset(), [&](const protocol::record_batch& batch) {
      out.emplace_back(batch.base_offset(), batch.last_offset());
      return true;
    });
    return out;
  }

  buffer_pool buffers;
  partition_log log;
  partition_transactions transactions;
  producer_states producers;
  timestamp_ms now = 1'700'000'000'000;
};

using extents = std::vector<std::pair<std::int64_t, std::int64_t>>;

TEST_CASE_METHOD(cleaned_log, "of each key the last record stays, with its offset, and batches keep their ends") {
  write({"a=1", "b=1", "c=1"});
  write({"b=2", "a=2"});
  write({"a=3"});
  CHECK(clean() == 5);
  // "c" lies at the end of its batch, "b=2" at the beginning: both are followed by a gap.
  CHECK(left() == texts{"2:c=1", "3:b=2", "4:a=2", "5:a=3"});
  CHECK(batches() == extents{{0, 2}, {3, 4}, {5, 5}});
  write({"z=1"});
  CHECK(clean() == 6);
  CHECK(left() == texts{"2:c=1", "3:b=2", "5:a=3", "6:z=1"});
  CHECK(batches() == extents{{0, 2}, {3, 4}, {5, 5}, {6, 6}});
  CHECK(log.end_offset() == 7);
  CHECK(log.start_offset() == 0);
}

TEST_CASE_METHOD(cleaned_log, "batches of which nothing is left go, but for the last of a producer") {
  write({"a=1"}, {7, 0, 0, false});
  write({"a=2"}, {7, 0, 1, false});
  write({"a=3"});
  write({"a=4"});
  write({"a=5"});
  clean();
  CHECK(batches() == extents{{1, 1}, {3, 3}, {4, 4}});
  CHECK(left() == texts{"3:a=4", "4:a=5"});
  protocol::record_batch_reader reader(log.read(0, 2, SIZE_MAX, true));
  REQUIRE(reader.next() == protocol::batch_step::batch);
  const auto header = reader.batch().header();
  CHECK(header.record_count == 0);
  CHECK(header.producer_id == 7);
  CHECK(header.base_sequence == 1);
  CHECK(header.max_timestamp == now);
}

TEST_CASE_METHOD(cleaned_log, "a tombstone goes when its retention has passed since it was first met") {
  write({"a=1", "b=1"});
  write({"a"});
  write({"z=1"});
  clean();
  CHECK(left() == texts{"1:b=1", "2:a", "3:z=1"});
  now += retention - 1;
  clean();
  CHECK(left() == texts{"1:b=1", "2:a", "3:z=1"});
  now += 1;
  clean();
  CHECK(left() == texts{"1:b=1", "3:z=1"});
  for (const fake_record& one : read_records(log, buffers)) CHECK(one.timestamp == 1'700'000'000'000);
}

TEST_CASE_METHOD(cleaned_log, "records of aborted transactions go, and hide none of other producers") {
  write({"a=1"}, {1, 0, 0, true});
  write({"a=2"}, {2, 0, 0, true});
  write({"a=3", "b=3"}, {2, 0, 1, true});
  end_transaction(1, true);
  end_transaction(2, false);
  write({"z=1"});
  clean();
  CHECK(left() == texts{"0:a=1", "6:z=1"});
  // The aborted producer's last batch is there, emptied, and so are both markers.
  CHECK(batches() == extents{{0, 0}, {2, 3}, {4, 4}, {5, 5}, {6, 6}});
  CHECK(transactions.aborted(0, 7) == std::vector<aborted_range>{{2, 1, 5}});
}

TEST_CASE_METHOD(cleaned_log, "the marker of a transaction goes some time after the last of its batches") {
  write({"a=1"}, {2, 0, 0, true});
  end_transaction(2, false);
  write({"a=2"}, {2, 1, 0, true});
  end_transaction(2, true);
  write({"z=1"});
  clean();
  CHECK(batches() == extents{{1, 1}, {2, 2}, {3, 3}, {4, 4}});
  CHECK(transactions.any_aborted(0));
  clean();
  CHECK_FALSE(transactions.any_aborted(0));
  now += retention;
  CHECK(batches() == extents{{1, 1}, {2, 2}, {3, 3}, {4, 4}});
  clean();
  CHECK(batches() == extents{{2, 2}, {3, 3}, {4, 4}});
}

TEST_CASE_METHOD(cleaned_log, "what is too young, and all behind it, is left alone") {
  write({"a=1"});
  write({"a=2"});
  now += 500;
  write({"a=3"});
  write({"a=4"});
  CHECK(clean(500) == 2);
  CHECK(left() == texts{"1:a=2", "2:a=3", "3:a=4"});
}

TEST_CASE_METHOD(cleaned_log, "compressed batches stay compressed") {
  if (!protocol::compression_supported(compression::gzip)) return kafka::test::skip("this build has no gzip");
  write({"a=1", "b=1"}, {}, compression::gzip);
  write({"a=2"});
  write({"z=1"});
  clean();
  CHECK(left() == texts{"1:b=1", "2:a=2", "3:z=1"});
  protocol::record_batch_reader reader(log.read(0, 2, SIZE_MAX, true));
  REQUIRE(reader.next() == protocol::batch_step::batch);
  CHECK(reader.batch().header().codec() == compression::gzip);
}

TEST_CASE_METHOD(cleaned_log, "what was read before stays as it was, and reads begin behind a gap") {
  for (int round = 0; round < 200; ++round) write({"a=" + std::string(1000, 'x'), "b=" + std::to_string(round)});
  const shared_bytes before = log.read(0, 2, SIZE_MAX, true);
  const std::vector<std::byte> copy(before.span().begin(), before.span().end());
  const std::size_t bytes = log.size_bytes();
  clean();
  CHECK(std::equal(copy.begin(), copy.end(), before.span().begin(), before.span().end()));
  CHECK(log.size_bytes() < bytes / 50);
  CHECK(batches() == extents{{396, 397}, {398, 399}});
  const shared_bytes after = log.read(5, 400, SIZE_MAX, true);
  CHECK(protocol::read_batch_header(after).base_offset == 396);
  CHECK(log.available(0, 400, SIZE_MAX) == log.size_bytes());
}

TEST_CASE("a compacted topic stays small though the same keys are written again and again") {
  script cluster;
  cluster.create_topic("t", 1, {{"cleanup.policy", "compact"}});
  cluster.create_topic("all", 1);
  buffer_pool buffers;
  for (const char* topic : {"t", "all"}) {
    topic_state* found = cluster.core.state().find_topic(topic);
    for (int round = 0; round < 2000; ++round) {
      const std::vector<fake_record> records{{.key = std::to_string(round % 10), .value = std::string(500, 'x')}};
      cluster.core.state().append(*found, cluster.partition(topic), make_batch(records, cluster.now.wall, buffers),
                                  cluster.now);
    }
  }
  CHECK(cluster.partition("t").log.size_bytes() < cluster.partition("all").log.size_bytes() / 2);
  CHECK(cluster.partition("t").log.end_offset() == 2000);
  std::set<std::string> keys;
  for (const fake_record& one : read_records(cluster.partition("t").log, buffers)) keys.insert(*one.key);
  CHECK(keys.size() == 10);
}

}  // namespace
}  // namespace kafka::fake
