// SPDX-License-Identifier: Apache-2.0
#include "guarantees/cell.hpp"

#include <unistd.h>

#include <algorithm>

#include "random/world/world.hpp"

namespace kafka::test {
namespace {

void print(const std::string& line) {
  if (::write(STDOUT_FILENO, line.data(), line.size()) < 0) ::_exit(1);
}

}  // namespace

void note(const std::string& line) {
  print(std::to_string(world::elapsed_ns() / 1'000'000) + " ms: " + line + '\n');
}

void note_error(const error& failure) {
  if (!failure) return;
  note(text("the application gets ", failure));
  if (error_observer) error_observer(failure);
}

log_handler log_of(const std::string& client) {
  return [client](log_level level, std::string_view line) {
    if (level >= log_level::warning) note(text(client, " logs: ", line));
  };
}

void broken(std::string_view guarantee, const std::string& reason) {
  print(text(broken_mark, guarantee, ": ", reason, '\n'));
}

void end_cell() {
  ::_exit(0);
}

void pass(millis time) {
  world::pass_ns(std::chrono::nanoseconds(time).count());
}

bool pass_until(const std::function<bool()>& condition, millis limit) {
  for (millis waited = 0ms; !condition();) {
    if (waited >= limit) return false;
    const millis step = std::max(5ms, waited / 20);
    pass(step);
    waited += step;
  }
  return true;
}

}  // namespace kafka::test
