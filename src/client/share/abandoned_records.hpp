// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "client/share/share_context.hpp"

namespace kafka::client {

/// The unfinished records that closing releases on a delivery that may be the last, so that the group may skip them.
/// Each either gets a dead letter or is reported as an error. Pure.
///
/// A letter is not followed by a rejection, so a record that has deliveries left still goes to another member.
class abandoned_records {
 public:
  explicit abandoned_records(share_context& context) : context_(context) {}

  /// Adds the records from `first` on, which no handler has. Writes their letters, if the failure policy has a topic.
  void add_waiting(const std::shared_ptr<share_lease>& lease, std::int64_t first);
  /// Reports records that a handler still has. Its share_attempt writes the letter, unless the handler succeeds.
  void add_running(const share_lease& lease, std::int64_t first, std::int64_t last);
  /// Counts or reports the letters that have a result. With `gives_up`, also reports the others. Returns whether none
  /// is left.
  bool collect(bool gives_up);

 private:
  struct awaited_letter {
    std::shared_ptr<const share_lease> lease;
    std::int64_t offset = 0;
    std::shared_ptr<const letter_write> write;
  };

  void report(const share_lease& lease, std::int64_t first, std::int64_t last, std::string_view how,
              const error& cause = {});

  share_context& context_;
  std::vector<awaited_letter> letters_;
};

}  // namespace kafka::client
