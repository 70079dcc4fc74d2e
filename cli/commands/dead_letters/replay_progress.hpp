// SPDX-License-Identifier: Apache-2.0
// The progress of `replay`. It is a stored format: the offsets of a group in the dead-letter topic.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "cli/commands/dead_letters/letter_topic.hpp"

namespace kafka::cli::letters {

/// The progress in the letters of one group. `topic` must outlive this.
class replay_progress {
 public:
  replay_progress(const letter_topic& topic, std::string_view letters_group);

  /// `kafka-cli-replay:TOPIC:GROUP`, where GROUP is empty for letters that name none. It is the id of the group that
  /// has the offsets, and also the transactional id, so that a run fences any earlier one.
  [[nodiscard]] const std::string& name() const noexcept { return name_; }

  /// What is left of the topic's spans. A span begins after its end if a run that began later has got further.
  /// `require_stable` waits for an open transaction, which a killed run leaves until it is fenced.
  [[nodiscard]] partition_spans unsent(admin_session& admin, bool require_stable) const;
  /// What to commit when the records before `next` are done. The metadata is `topic-id=ID`, or empty before Kafka 2.8.
  [[nodiscard]] group_offset offset_at(const topic_partition& where, std::int64_t next) const;

  /// Adds the permissions that replay needs to an error that they cause.
  [[nodiscard]] error explained(const error& failure) const;

 private:
  /// Throws if the offset is beyond the end of its partition.
  void check_within_log(admin_session& admin, const group_offset& stored) const;

  const letter_topic& topic_;
  std::string name_;
  std::string metadata_;
};

}  // namespace kafka::cli::letters
