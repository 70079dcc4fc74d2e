// SPDX-License-Identifier: Apache-2.0
#include "client/share/share_letter.hpp"

#include <utility>

#include "base/assertion.hpp"
#include "client/progress/failure_rules.hpp"

namespace kafka::client {

std::shared_ptr<const letter_write> start_letter(std::shared_ptr<shared_member_state> member_state,
                                                 const dead_letter_topic& to, const record_view& failed,
                                                 const letter_reason& why, letter_callback done) {
  KAFKA_ASSERT(to.writer != nullptr, "a share consumer rejects a dead-letter topic without a producer");
  const auto write = std::make_shared<letter_write>();
  const auto on_result = [write, member_state = std::move(member_state), done = std::move(done),
                          hold = to.writer->hold()](const error& failure) {
    if (failure) {
      write->failure = failure;
      write->state = letter_state::failed;
    } else {
      ++member_state->letters_written;
      write->state = letter_state::written;
    }
    member_state->wake();
    done(failure);
  };
  try {
    write_letter(to, make_letter(to, failed, why), on_result);
  } catch (...) {
    on_result(cause_of(std::current_exception()));
  }
  return write;
}

}  // namespace kafka::client
