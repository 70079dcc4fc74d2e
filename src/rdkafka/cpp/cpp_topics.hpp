// SPDX-License-Identifier: Apache-2.0
// Topic objects, and the way back to them from a C topic.
#pragma once

#include <map>
#include <mutex>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <vector>

#include "rdkafka/cpp/cpp_conf.hpp"

namespace kafka::rdkafka::cpp {

/// A C topic keeps its first opaque pointer as long as its client lives, while the application's objects for it come
/// and go. So that pointer is this entry, and not one of them.
struct topic_entry {
  /// A partitioner shares it, so that its Topic is not deleted meanwhile.
  mutable std::shared_mutex mutex;
  /// The oldest first.
  std::vector<RdKafka::Topic*> objects;
  topic_callbacks callbacks;
};

/// The entries of one client. Topics, queues and messages share it, because they may outlive the client. Thread-safe.
class topic_directory {
 public:
  /// It lives as long as the directory.
  [[nodiscard]] topic_entry& named(const std::string& name);
  /// Null if the application has no object for this topic.
  [[nodiscard]] RdKafka::Topic* object_for(std::string_view name) const;

 private:
  mutable std::mutex mutex_;
  std::map<std::string, topic_entry, std::less<>> entries_;
};

}  // namespace kafka::rdkafka::cpp
