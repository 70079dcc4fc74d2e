// SPDX-License-Identifier: Apache-2.0
#include "client/engine/member_fence.hpp"

#include <algorithm>
#include <atomic>
#include <mutex>
#include <set>
#include <string_view>

#include "base/process.hpp"

// A program that links both librdkafka.a and the native static library has two copies of the namespace kafka (see
// private_names.sh). A producer of one copy may commit offsets for a consumer of the other, so each copy adds its
// lookup function to the list `fence_lookups`. The copies share only this list, so its layout must not change. The list
// is not exported, because it must not keep an entry of a shared library that has been unloaded.
namespace rd_ak_common {

struct fence_lookup {
  bool (*rejects)(const char* member_id, std::size_t size, std::int32_t generation);
  const fence_lookup* next;
};
inline constinit std::atomic<const fence_lookup*> fence_lookups{nullptr};

}  // namespace rd_ak_common

namespace kafka::client {

namespace {

using rd_ak_common::fence_lookup;
using rd_ak_common::fence_lookups;

/// The member_fence objects of the existing consumers that have lost partitions at least once.
struct fence_list {
  std::mutex mutex;
  std::set<const member_fence*> all;
};

/// Adds `own` to `fence_lookups` unless it is already there. Call it with the mutex of fence_list held. It searches the
/// list, because an "already added" flag could be wrong in a forked child.
void publish_lookup(fence_lookup& own) {
  for (const fence_lookup* one = fence_lookups; one; one = one->next) {
    if (one == &own) return;
  }
  while (!fence_lookups.compare_exchange_weak(own.next, &own)) {
  }
}

}  // namespace

member_fence::~member_fence() {
  if (!is_listed_) return;
  auto& list = per_process<fence_list>();
  const std::lock_guard lock(list.mutex);
  list.all.erase(this);
}

void member_fence::on_loss(const std::string& member_id) {
  constexpr auto this_copy_rejects = [](const char* id, std::size_t size, std::int32_t generation) {
    auto& listed = per_process<fence_list>();
    const std::lock_guard guard(listed.mutex);
    // A member may get the same epoch again after a loss, so comparing generations is not enough while the application
    // has not been told of the loss.
    return std::ranges::any_of(listed.all, [&](const member_fence* one) {
      return one->member_id_ == std::string_view(id, size) &&
             (one->unreported_losses_ > 0 || generation < one->valid_from_);
    });
  };
  static constinit fence_lookup lookup{this_copy_rejects, nullptr};

  auto& list = per_process<fence_list>();
  const std::lock_guard lock(list.mutex);
  publish_lookup(lookup);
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
  for (const fence_lookup* one = fence_lookups; one; one = one->next) {
    if (one->rejects(member.member_id.data(), member.member_id.size(), member.generation_id)) return true;
  }
  return false;
}

}  // namespace kafka::client
