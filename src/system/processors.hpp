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

/// The lowest CPU quota of the process's control groups, in processors and rounded up. `root`: a directory that stands
/// for the root of the file system.
[[nodiscard]] std::optional<std::size_t> processor_quota(const std::string& root = {});

}  // namespace kafka::system
