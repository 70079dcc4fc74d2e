// SPDX-License-Identifier: Apache-2.0
#include "client/engine/member_fence.hpp"

#include <algorithm>
#include <mutex>
#include <set>

#include "base/process.hpp"

namespace kafka::client {

namespace {

/// The consumers that have ever lost partitions.
struct fence_list {
  std::mutex mutex;
  std::set<const member_fence*> all;
};

}  // namespace

member_fence::~member_fence() {
  if (!is_listed_) return;
  auto& list = per_process<fence_list>();
  const std::lock_guard lock(list.mutex);
  list.all.erase(this);
}

void member_fence::on_loss(const std::string& member_id) {
  auto& list = per_process<fence_list>();
  const std::lock_guard lock(list.mutex);
  list.all.insert(this);
  is_listed_ = true;
  member_id_ = member_id;
  ++unreported_losses_;
  valid_from_ = INT32_MAX;
}

void member_fence::on_generation(std::int32_t generation) {
  if (!is_listed_ || generation < 0) return;
  const std::lock_guard lock(per_process<fence_list>().mutex);
  valid_from_ = std::min(valid_from_, generation);
}

void member_fence::on_loss_reported() {
  const std::lock_guard lock(per_process<fence_list>().mutex);
  --unreported_losses_;
}

bool member_fence::rejects(const group_metadata& member) {
  if (member.member_id.empty()) return false;
  auto& list = per_process<fence_list>();
  const std::lock_guard lock(list.mutex);
  // A member may get the same epoch again, so that alone does not show an unreported loss.
  return std::ranges::any_of(list.all, [&](const member_fence* one) {
    return one->member_id_ == member.member_id &&
           (one->unreported_losses_ > 0 || member.generation_id < one->valid_from_);
  });
}

}  // namespace kafka::client
