// SPDX-License-Identifier: Apache-2.0
#include "client/loops/kept_batch.hpp"

#include <optional>
#include <utility>

#include "protocol/records/record_copy.hpp"

namespace kafka::client {

std::shared_ptr<const kept_memory::lease> kept_memory::keep(const shared_bytes& bytes) {
  if (leases_.size() >= sweep_at_) {
    std::erase_if(leases_, [](const auto& one) { return one.second.expired(); });
    sweep_at_ = 2 * leases_.size() + 64;
  }
  std::weak_ptr<const lease>& known = leases_[bytes.block_id()];
  if (auto existing = known.lock()) return existing;
  auto made = std::make_shared<const lease>(bytes_, bytes.pinned_bytes());
  known = made;
  return made;
}

kept_batch::kept_batch(record_chunk chunk, kept_memory& memory, std::stop_token token)
    : content(std::move(chunk)),
      buffer(memory.keep(content.data.bytes())),
      unfinished(content.count),
      stop(std::move(token)) {}

std::unique_ptr<kept_batch> copy_of(const kept_batch& from, const std::vector<record_view>& which, buffer_pool& pool,
                                    kept_memory& memory) {
  std::optional<record_chunk> chunk = copy_records(from.content, which, pool);
  if (!chunk) return nullptr;
  auto copy = std::make_unique<kept_batch>(std::move(*chunk), memory, from.stop);
  copy->is_copy = true;
  return copy;
}

}  // namespace kafka::client
