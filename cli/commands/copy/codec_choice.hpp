// SPDX-License-Identifier: Apache-2.0
// Gives each target the codec of its source.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

/// Finds the codec in which most of a topic's data is compressed. Uncompressed batches do not count, because producers
/// leave small ones as they are. So a topic is looked at until it has a codec, and again if it doubts it.
class codec_tally {
 public:
  void add(const copy_job& job, topic_copy& topic, const record_view& record);
  /// Calls `commit` before it changes the codec of a topic that has open records.
  void apply(const std::function<void()>& commit = {});

 private:
  std::map<topic_copy*, std::map<compression, std::uint64_t>> bytes_;
};

/// Does so for the records of a poll, before they are copied.
void choose_codecs(copy_job& job, const records& polled, const std::function<void()>& commit);

/// Notices that a target takes more space than its source, as when the source's producers have changed their codec.
class size_comparison {
 public:
  /// Makes such topics doubt their codec, and warns if that has not helped. Both counts begin with this object.
  void compare(copy_job& job, const consumer_metrics& read, const std::map<std::string, std::uint64_t>& written);

 private:
  /// By source topic, the excess in bytes at which it is next looked at.
  std::map<std::string, std::uint64_t> limits_;
};

}  // namespace kafka::cli::copying
