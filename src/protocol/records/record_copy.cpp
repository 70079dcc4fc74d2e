// SPDX-License-Identifier: Apache-2.0
#include "protocol/records/record_copy.hpp"

#include <limits>
#include <vector>

#include "protocol/records/record_batch_writer.hpp"

namespace kafka::client {

std::optional<record_chunk> copy_records(const record_chunk& from, std::span<const record_view> which,
                                         buffer_pool& pool) {
  protocol::record_batch_settings settings;
  settings.capacity = protocol::batch_overhead;
  std::vector<header> headers;
  const auto read_headers = [&](const record_view& one) {
    headers.clear();
    for (const header& each : one.headers()) headers.push_back(each);
  };
  for (const record_view& one : which) {
    read_headers(one);
    settings.capacity += protocol::record_batch_writer::record_bytes_max(one.key(), one.value().size(), headers);
  }
  settings.bytes_max = settings.capacity;
  if (settings.bytes_max > static_cast<std::size_t>(std::numeric_limits<std::int32_t>::max())) return std::nullopt;
  protocol::record_batch_writer writer(pool, settings);
  const record_view& first = which.front();
  for (const record_view& one : which) {
    read_headers(one);
    if (!writer.append_at(one.offset() - first.offset(), one.timestamp(), one.key(), one.value(), headers)) {
      return std::nullopt;
    }
  }
  protocol::record_batch_seal seal;
  seal.base_offset = first.offset();
  seal.partition_leader_epoch = first.leader_epoch();
  protocol::sealed_batch sealed;
  if (writer.seal(seal, sealed)) return std::nullopt;
  protocol::record_batch_reader reader(sealed.bytes(), {.decompressed_bytes_max = SIZE_MAX >> 1U});
  if (reader.next() != protocol::batch_step::batch) return std::nullopt;
  record_chunk out = from;
  if (reader.batch().open(pool, out.data) || out.data.check()) return std::nullopt;
  out.data.describe_as(from.data.description());
  out.cursor = out.data.cursor();
  out.count = which.size();
  return out;
}

record_chunk unpinned(record_chunk chunk) {
  const auto all = records(std::vector{chunk});
  if (all.empty()) return chunk;
  const std::span<const record_view> views(&*all.begin(), all.size());
  std::size_t bytes = 0;
  for (const record_view& one : views) bytes += one.key().size() + one.value().size();
  if (bytes >= chunk.data.bytes().pinned_bytes() / 4) return chunk;
  buffer_pool unpooled(0);
  return copy_records(chunk, views, unpooled).value_or(std::move(chunk));
}

}  // namespace kafka::client
