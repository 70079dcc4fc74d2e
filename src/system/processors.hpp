// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

namespace kafka::system {

/// The processors on which the thread that created this object was allowed to run.
class processor_set {
 public:
  processor_set();

  /// At least 1. Only Linux and Windows report an affinity; elsewhere, all processors count.
  [[nodiscard]] std::size_t size() const noexcept { return size_; }
  /// Makes this the affinity of the calling thread, on systems where it has inherited that of its creator.
  void adopt() const noexcept;

  friend bool operator==(const processor_set&, const processor_set&) = default;

 private:
  std::size_t size_ = 0;
  std::vector<unsigned long> mask_;
};

/// The scheduling priority of the thread that created this object. Only Linux has a nice value for each thread;
/// elsewhere, all are equal.
class thread_priority {
 public:
  thread_priority() noexcept;

  [[nodiscard]] bool is_below(const thread_priority& other) const noexcept {
    return nice_ > other.nice_ || (is_idle_ && !other.is_idle_);
  }
  /// Raises the calling thread to this priority, if the process is allowed to.
  void adopt() const noexcept;

  friend bool operator==(const thread_priority&, const thread_priority&) = default;

 private:
  int nice_ = 0;
  bool is_idle_ = false;
};

/// The lowest CPU quota of the process's control groups, in processors and rounded up. `root`: a directory that stands
/// for the root of the file system.
[[nodiscard]] std::optional<std::size_t> processor_quota(const std::string& root = {});

}  // namespace kafka::system
