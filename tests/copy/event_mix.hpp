// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include "random/frame/program.hpp"

namespace kafka::test {

/// The events of one seed. It has only some kinds, so that one kind does not hide or excuse the effects of another.
template <class Program>
class event_mix {
 public:
  using event = void (Program::*)();

  explicit event_mix(Program& program) : program_(program) {}

  /// `percent` of the seeds have this kind.
  void allow(event what, int percent, std::size_t weight) {
    if (chance(percent)) events_.insert(events_.end(), weight, what);
  }
  void run_any() { (program_.*any_in(events_))(); }

 private:
  Program& program_;
  std::vector<event> events_;
};

}  // namespace kafka::test
