// SPDX-License-Identifier: Apache-2.0
#include "client/produce/batch_division.hpp"

#include <array>
#include <new>
#include <utility>
#include <vector>

#include "protocol/records/record_batch_reader.hpp"
#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

namespace {

/// No limit for the decompressed size: these records were in memory before.
constexpr protocol::read_limits own_bytes{.decompressed_bytes_max = SIZE_MAX >> 1U};

error open_own(producer_batch& batch, buffer_pool& pool, protocol::record_batch& read, protocol::batch_records& out) {
  protocol::record_batch_reader reader(batch.sealed_bytes.bytes(), own_bytes);
  if (reader.next() != protocol::record_batch_reader::step::batch) {
    return {client_errc::corrupt_batch, "the producer could not decode its own batch to split it"};
  }
  read = reader.batch();
  return read.open(pool, out);
}

batch_ptr part_of(const producer_batch& whole, const producer_config& config, buffer_pool& pool) {
  auto part = std::make_shared<producer_batch>();
  part->id = whole.id;
  part->taken_after_purge = whole.taken_after_purge;
  part->partition = whole.partition;
  part->opened_at = whole.last_record_at();
  part->attempts = whole.attempts;
  part->free_attempts = whole.free_attempts;
  part->keeps_uncompressed = whole.keeps_uncompressed;
  part->last_error = whole.last_error;
  part->first_sent_at = whole.first_sent_at;
  part->node_id = whole.node_id;
  part->senders = whole.senders;
  protocol::record_batch_settings settings;
  // A timestamp delta may need more bytes than before, so the records of a full batch may exceed the usual size.
  settings.bytes_max = 2 * config.batch_bytes_max + protocol::batch_overhead;
  part->writer = protocol::record_batch_writer(pool, settings);
  return part;
}

/// For each record: which part, and the index in it.
using record_places = std::vector<std::pair<std::size_t, std::int32_t>>;

/// Copies the records into two sealed parts, and moves their callbacks. After an error, the batch is unchanged.
error copy_records(producer_batch& batch, const producer_config& config, buffer_pool& pool,
                   const std::function<bool(std::int32_t index)>& belongs_first, std::array<batch_ptr, 2>& parts,
                   record_places& places) try {
  protocol::record_batch read;
  protocol::batch_records content;
  if (error failed = open_own(batch, pool, read, content)) return failed;
  parts = {part_of(batch, config, pool), part_of(batch, config, pool)};
  std::vector<header> headers;
  protocol::record_cursor cursor = content.cursor();
  for (protocol::record_ref record; cursor.next(record);) {
    const std::size_t part = belongs_first(static_cast<std::int32_t>(places.size())) ? 0 : 1;
    headers.clear();
    for (const header& one : record.headers) headers.push_back(one);
    places.emplace_back(part, parts[part]->writer.record_count());
    if (!parts[part]->writer.append(record.timestamp, record.key, record.value, headers)) {
      return {client_errc::limit_exceeded, "a part of a split batch is larger than the original batch"};
    }
    if (places.size() <= batch.opaques.size()) parts[part]->opaques.push_back(batch.opaques[places.size() - 1]);
    if (!batch.notes.empty())
      parts[part]->add_note({.key = record.key, .value = record.value}, batch.notes[places.size() - 1]);
  }
  if (cursor.failed()) return cursor.failure();
  for (const batch_ptr& part : parts) {
    if (part->writer.empty()) continue;
    seal(*part, read.header().codec(), batch.compression_level);
    if (part->seal_failure) return part->seal_failure;
  }
  // No callback moves until all have a place.
  std::array<std::vector<delivery_callback*>, 2> sources;
  batch.waiters.for_each([&](delivery_callback& done, timestamp_ms timestamp, std::int32_t before) {
    const auto [part, index] = places.at(static_cast<std::size_t>(before));
    parts[part]->waiters.add(nullptr, timestamp, index);
    sources[part].push_back(&done);
  });
  for (std::size_t part = 0; part < parts.size(); ++part) {
    auto next = sources[part].begin();
    parts[part]->waiters.for_each(
        [&](delivery_callback& done, timestamp_ms, std::int32_t) { done = std::move(**next++); });
  }
  return {};
} catch (const std::bad_alloc&) {
  return {client_errc::out_of_memory, "splitting a batch"};
}

}  // namespace

error divide(producer_batch& batch, const producer_config& config, buffer_pool& pool,
             const std::function<bool(std::int32_t index)>& belongs_first, divided_batch& out) {
  std::array<batch_ptr, 2> parts;
  record_places places;
  if (error failed = copy_records(batch, config, pool, belongs_first, parts, places)) return failed;
  batch.waiters.clear();
  for (const auto& [before, watch] : std::exchange(batch.watches, {})) {
    const auto [part, index] = places.at(static_cast<std::size_t>(before));
    parts[part]->watches.emplace_back(index, watch);
  }
  for (const batch_ptr& part : parts) {
    part->has_detached = part->waiters.size() < static_cast<std::size_t>(part->record_count());
  }
  if (parts[0]->record_count() > 0) out.first = parts[0];
  if (parts[1]->record_count() > 0) out.second = parts[1];
  return {};
}

records records_of(producer_batch& batch) {
  // The pool's blocks may outlive it.
  buffer_pool pool;
  protocol::record_batch read;
  record_chunk chunk;
  if (!batch.sealed_bytes || open_own(batch, pool, read, chunk.data) || chunk.data.check()) return records{};
  chunk.topic = std::make_shared<const std::string>(batch.partition.topic);
  chunk.partition = batch.partition.partition;
  chunk.cursor = chunk.data.cursor();
  chunk.count = static_cast<std::size_t>(batch.record_count());
  std::vector<record_chunk> chunks;
  chunks.push_back(std::move(chunk));
  return records(std::move(chunks));
}

}  // namespace kafka::client
