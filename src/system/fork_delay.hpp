// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace kafka::system {

/// While one exists, a fork() of another thread waits, so that the child does not inherit the locks that the owner
/// takes meanwhile. For short steps that do not wait for other threads. A thread must not have two.
class fork_delay {
 public:
  /// Waits for a fork that has begun.
  fork_delay() noexcept;
  fork_delay(const fork_delay&) = delete;
  fork_delay& operator=(const fork_delay&) = delete;
  ~fork_delay();
};

}  // namespace kafka::system
