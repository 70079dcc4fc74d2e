// SPDX-License-Identifier: Apache-2.0
#include "fake/log/records.hpp"

#include <stdexcept>

#include "protocol/records/record_batch_writer.hpp"

namespace kafka::fake {

namespace {

std::optional<std::string> text_of(bytes_view bytes) {
  return bytes.is_null() ? std::nullopt : std::optional(bytes.str());
}

fake_record copy_of(const protocol::record_ref& record) {
  fake_record out{.offset = record.offset,
                  .timestamp = record.timestamp,
                  .key = text_of(record.key),
                  .value = text_of(record.value),
                  .headers = {}};
  for (const auto& header : record.headers) out.headers.emplace_back(header.key, text_of(header.value));
  return out;
}

}  // namespace

shared_bytes make_batch(const std::vector<fake_record>& records, wall_time now, buffer_pool& buffers,
                        compression codec) {
  protocol::record_batch_writer writer(buffers, {.bytes_max = 1U << 30U, .base_timestamp = {}});
  std::vector<protocol::record_header> headers;
  for (const auto& record : records) {
    headers.clear();
    for (const auto& [key, value] : record.headers) headers.push_back({key, value});
    const timestamp_ms timestamp = record.timestamp == -1 ? now.time_since_epoch().count() : record.timestamp;
    if (!writer.append(timestamp, record.key, record.value, headers)) {
      throw std::invalid_argument("fake cluster: these records do not fit into a batch");
    }
  }
  protocol::record_batch_seal seal;
  seal.codec = codec;
  protocol::sealed_batch batch;
  if (const error failure = writer.seal(seal, batch)) throw std::invalid_argument(failure.message());
  return batch.bytes();
}

shared_bytes make_marker(protocol::producer_stamp producer, bool committed, wall_time now, buffer_pool& buffers) {
  producer.transactional = true;
  producer.base_sequence = -1;
  protocol::record_batch_writer writer(buffers, {});
  const auto type = committed ? protocol::control_type::commit : protocol::control_type::abort;
  const bool fits = writer.append_control(now.time_since_epoch().count(), {.type = type, .coordinator_epoch = 0});
  protocol::record_batch_seal seal;
  seal.producer = producer;
  seal.control = true;
  protocol::sealed_batch batch;
  const error failure = writer.seal(seal, batch);
  if (!fits || failure)
    throw std::invalid_argument("fake cluster: cannot create a transaction marker: " + failure.message());
  return batch.bytes();
}

void append_records(const protocol::record_batch& batch, std::int64_t from, buffer_pool& buffers,
                    std::vector<fake_record>& out) {
  protocol::batch_records records;
  if (batch.header().is_control() || batch.open(buffers, records)) return;
  protocol::record_cursor cursor = records.cursor();
  for (protocol::record_ref record; cursor.next(record);) {
    if (record.offset >= from) out.push_back(copy_of(record));
  }
}

std::vector<fake_record> read_records(const partition_log& log, buffer_pool& buffers) {
  std::vector<fake_record> out;
  for_each_batch(log, log.end_offset(), [&](const protocol::record_batch& batch) {
    append_records(batch, log.start_offset(), buffers, out);
    return true;
  });
  return out;
}

}  // namespace kafka::fake
