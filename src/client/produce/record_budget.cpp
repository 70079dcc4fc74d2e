// SPDX-License-Identifier: Apache-2.0
#include "client/produce/record_budget.hpp"

#include <memory>

namespace kafka::client {

bool record_budget::await(std::size_t bytes) {
  if (bytes > bytes_max_) return false;
  std::unique_lock lock(mutex_);
  const std::uint64_t place = claims_.claim(room_claims::last, bytes);
  const auto leave = [place](record_budget* self) {
    self->claims_.drop(place);
    self->changed_.notify_all();  // other waiters may have counted these bytes in both `claims_` and `used_`
  };
  const std::unique_ptr<record_budget, decltype(leave)> claimed(this, leave);  // also if the thread is cancelled
  changed_.wait(lock, [&] {
    wants_room_ = true;
    return try_take(bytes, claims_.before(place));
  });
  return true;
}

void record_budget::notify() noexcept {
  const std::lock_guard lock(mutex_);
  wants_room_ = false;
  changed_.notify_all();
}

bool record_budget::wait_until_empty(steady_time end) {
  std::unique_lock lock(mutex_);
  return changed_.wait_until(lock, end, [this] { return used_ == 0; });
}

}  // namespace kafka::client
