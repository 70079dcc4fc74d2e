// SPDX-License-Identifier: Apache-2.0
#include "client/loops/kept_batch.hpp"

#include <limits>
#include <utility>

#include "client/engine/unpacking.hpp"
#include "protocol/records/record_batch_writer.hpp"

namespace kafka::client {

std::shared_ptr<const kept_memory::lease> kept_memory::keep(const shared_bytes& bytes) {
  if (leases_.size() >= sweep_at_) {
    std::erase_if(leases_, [](const auto& one) { return one.second.expired(); });
    sweep_at_ = 2 * leases_.size() + 64;
  }
  std::weak_ptr<const lease>& known = leases_[bytes.block_id()];
  auto out = known.lock();
  if (!out) known = out = std::make_shared<const lease>(bytes_, bytes.pinned_bytes());
  return out;
}

kept_batch::kept_batch(record_chunk chunk, kept_memory& memory, std::stop_token token)
    : content(std::move(chunk)),
      counted(memory.keep(content.data.bytes())),
      left(content.count),
      stop(std::move(token)) {}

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
  return std::make_unique<kept_batch>(std::move(chunk), memory, from.stop);
}

}  // namespace kafka::client
