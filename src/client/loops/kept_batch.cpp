// SPDX-License-Identifier: Apache-2.0
#include "client/loops/kept_batch.hpp"

#include <cstdlib>
#include <limits>
#include <utility>

#include "client/engine/unpacking.hpp"
#include "protocol/records/record_batch_writer.hpp"

namespace kafka::client {

std::shared_ptr<const kept_memory::lease> kept_memory::keep(const shared_bytes& bytes) {
  const std::size_t size = bytes.pinned_bytes();
  // Assume that `bytes` is in the same buffer as in the last call if the buffer sizes are equal, and the addresses are
  // less than that size apart.
  const bool is_near =
      last_at_ && size == last_size_ && static_cast<std::size_t>(std::abs(bytes.data() - last_at_)) < size;
  auto out = is_near ? last_.lock() : nullptr;
  if (out) return out;
  out = std::make_shared<const lease>(bytes_, size);
  last_ = out;
  last_at_ = bytes.data();
  last_size_ = size;
  return out;
}

kept_batch::kept_batch(record_chunk chunk, kept_memory& memory)
    : content(std::move(chunk)), counted(memory.keep(content.data.bytes())), left(content.count) {}

std::unique_ptr<kept_batch> copy_of(const kept_batch& from, const std::vector<record_view>& which, buffer_pool& pool,
                                    kept_memory& memory) {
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
  if (settings.bytes_max > static_cast<std::size_t>(std::numeric_limits<std::int32_t>::max())) return nullptr;
  protocol::record_batch_writer writer(pool, settings);
  const record_view& first = which.front();
  for (const record_view& one : which) {
    read_headers(one);
    if (!writer.append_at(one.offset() - first.offset(), one.timestamp(), one.key(), one.value(), headers)) {
      return nullptr;
    }
  }
  protocol::record_batch_seal seal;
  seal.base_offset = first.offset();
  seal.partition_leader_epoch = first.leader_epoch();
  protocol::sealed_batch sealed;
  if (writer.seal(seal, sealed)) return nullptr;
  protocol::record_batch_reader reader(sealed.bytes(), {.decompressed_bytes_max = SIZE_MAX >> 1U});
  if (reader.next() != protocol::batch_step::batch) return nullptr;
  record_chunk chunk;
  const set_origin origin{{*from.content.topic, first.partition()}, from.content.topic, first.offset()};
  if (open_batch(reader.batch(), origin, pool, chunk)) return nullptr;
  chunk.timestamp_type = from.content.timestamp_type;
  chunk.data.describe_as(from.content.data.description());
  return std::make_unique<kept_batch>(std::move(chunk), memory);
}

}  // namespace kafka::client
