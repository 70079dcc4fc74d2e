// SPDX-License-Identifier: Apache-2.0
#include "random/producing/callback_acts.hpp"

#include "random/world/world.hpp"

namespace kafka::test {

void judge_forbidden_call(const error& result) {
  if (result != client_errc::would_deadlock && result != client_errc::closed)
    broken("forbidden-call", {"a blocking call in a callback ends with: ", result});
}

callback_acts::callback_acts(millis longest, std::function<void(producer_callback)> call_producer)
    : longest_(longest), call_producer_(std::move(call_producer)) {
  if (chance(35)) return;
  for (percentages& habit : habits_) habit = {one_of({0, 0, 5, 40}), one_of({0, 0, 15}), one_of({0, 0, 0, 20})};
}

void callback_acts::act(producer_callback inside) {
  constexpr const char* names[] = {"a delivery callback", "on_delivery",     "the batch observer",
                                   "on_request",          "on_send",         "a record observer",
                                   "the partitioner",     "the log handler", "a completion handler"};
  const char* const name = names[static_cast<std::size_t>(inside)];
  const percentages& habit = habits_[static_cast<std::size_t>(inside)];
  if (chance(habit.stalls) && stalls_left_-- > 0) {
    const millis duration = 1ms + up_to(longest_);
    note({name, " takes ", duration});
    world::stall_ns(std::chrono::nanoseconds(duration).count());
  }
  if (chance(habit.calls) && calls_left_-- > 0) {
    ++callers_;
    if (may_call_) {
      note({name, " makes a call"});
      call_producer_(inside);
    }
    --callers_;
  }
  if (chance(habit.throws) && throws_left_-- > 0) {
    note({name, " throws"});
    throw callback_exception();
  }
}

void callback_acts::end_calls() {
  may_call_ = false;
  if (!pass_until([this] { return callers_ == 0; }, 2min, 20ms))
    broken("hang", {"a call in a callback does not return"});
}

}  // namespace kafka::test
