// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/transaction_watch.hpp"

#include <mutex>
#include <utility>
#include <vector>

#include "base/process.hpp"

namespace kafka::client {

namespace {

struct watch_list {
  std::mutex mutex;
  std::vector<const transaction_watch*> all;
};

}  // namespace

transaction_watch::transaction_watch(std::string group_id, std::function<void()> on_offsets)
    : group_id_(std::move(group_id)), on_offsets_(std::move(on_offsets)) {
  auto& list = per_process<watch_list>();
  const std::lock_guard lock(list.mutex);
  list.all.push_back(this);
}

transaction_watch::~transaction_watch() {
  auto& list = per_process<watch_list>();
  const std::lock_guard lock(list.mutex);
  std::erase(list.all, this);
}

void transaction_watch::announce_offsets(std::string_view group_id) {
  auto& list = per_process<watch_list>();
  const std::lock_guard lock(list.mutex);
  for (const transaction_watch* one : list.all) {
    if (one->group_id_ == group_id) one->on_offsets_();
  }
}

}  // namespace kafka::client
