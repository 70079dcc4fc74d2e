// SPDX-License-Identifier: Apache-2.0
// Gives each target the codec of its source.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

/// Sets the codec of the topics that do not know theirs, from the next batches of their sources. Leaves a topic as it
/// is if it has none, or if they cannot be fetched. No topic may have open records. Only for those that are `needed`
/// does it ask more than once.
void look_up_codecs(copy_job& job, const topic_list& topics, const std::set<topic_copy*>& needed);

/// Notices that a target takes more space than its source, as when the source's producers have changed their codec.
class size_comparison {
 public:
  /// Makes such topics forget their codec, and warns if that has not helped. Both counts begin with this object.
  void compare(copy_job& job, const consumer_metrics& read, const std::map<std::string, std::uint64_t>& written);

 private:
  /// By source topic, the excess in bytes at which it is next looked at.
  std::map<std::string, std::uint64_t> limits_;
};

}  // namespace kafka::cli::copying
