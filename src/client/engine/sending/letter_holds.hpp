// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <utility>

namespace kafka::client {

/// The claims of share consumers on a producer whose dead letters they may still need; see letter_writer::hold.
/// Thread-safe.
class letter_holds {
 public:
  /// The claim lasts as long as the result, which may outlive this object.
  [[nodiscard]] std::shared_ptr<const void> add() {
    const std::lock_guard lock(mutex_);
    auto all = all_.lock();
    if (!all) all_ = all = std::make_shared<claims>();
    return all;
  }
  [[nodiscard]] bool empty() const {
    const std::lock_guard lock(mutex_);
    return all_.expired();
  }
  /// Calls `then` once no claim is left: inside this call, or on the thread that ends the last claim. Call it at most
  /// once. `then` must not throw.
  void after_all(std::function<void()> then) {
    std::unique_lock lock(mutex_);
    const auto all = all_.lock();
    lock.unlock();
    if (!all) return then();
    all->at_end = std::move(then);
  }

 private:
  struct claims {
    claims() = default;
    claims(const claims&) = delete;
    claims& operator=(const claims&) = delete;
    ~claims() {
      if (at_end) at_end();
    }
    std::function<void()> at_end;
  };

  mutable std::mutex mutex_;
  std::weak_ptr<claims> all_;
};

}  // namespace kafka::client
