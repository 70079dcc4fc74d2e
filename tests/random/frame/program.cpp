// SPDX-License-Identifier: Apache-2.0
#include "random/frame/program.hpp"

#include <unistd.h>

#include <atomic>

#include "random/world/world.hpp"

namespace kafka::test {
namespace {

// Relaxed, so that drawing orders nothing for the thread sanitizer.
std::atomic<std::uint64_t> choices = 0;

std::uint64_t scrambled(std::uint64_t bits) {
  for (int round = 0; round < 3; ++round) bits = (bits ^ (bits >> 31U)) * 0x9E3779B97F4A7C15U;
  return bits;
}

/// Unbuffered, so that the lines survive a crash.
void write_line(std::string text) {
  text += '\n';
  if (::write(STDOUT_FILENO, text.data(), text.size()) < 0) ::_exit(2);
}

}  // namespace

void seed_choices(std::uint64_t seed) {
  choices = scrambled(seed);
}

int between(int least, int most) {
  const std::uint64_t bits = scrambled(choices.fetch_add(1, std::memory_order_relaxed)) >> 32U;
  return least + static_cast<int>(bits % static_cast<std::uint64_t>(most - least + 1));
}

millis up_to(millis most) {
  const int limit = static_cast<int>(most.count()) / one_of({1, 1, 4, 30});
  return millis(between(0, limit));
}

millis now() {
  return std::chrono::floor<millis>(std::chrono::nanoseconds(world::elapsed_ns()));
}

void pass(millis duration) {
  if (duration > 0ms) world::pass_ns(std::chrono::nanoseconds(duration).count());
}

bool pass_until(const std::function<bool()>& condition, millis limit, millis step) {
  for (const millis end = now() + limit; !condition(); pass(step)) {
    if (now() >= end) return false;
  }
  return true;
}

std::string joined(line parts) {
  std::string out;
  for (const piece& part : parts) out += part.text;
  return out;
}

void note(line parts) {
  write_line(joined({"  ", now(), ": ", joined(parts)}));
}

void broken(std::string_view kind, line parts) {
  write_line(joined({"BROKEN ", kind, " at ", now(), ": ", joined(parts)}));
}

error timed(line call, millis limit, const std::function<void()>& body) {
  const std::string name = joined(call);
  note({name});
  const millis began = now();
  error failure;
  try {
    body();
  } catch (const error& thrown) {
    failure = thrown;
    note({name, " -> ", failure});
  }
  const std::chrono::nanoseconds stalled(world::stalled_ns_since(std::chrono::nanoseconds(began).count()));
  if (now() - began > limit + slack + stalled) broken("late-return", {name, " took ", now() - began, ", not ", limit});
  return failure;
}

log_handler log_as(std::string name) {
  return [name = std::move(name)](log_level level, std::string_view text) {
    if (level >= log_level::warning) note({name, " logs: ", text});
  };
}

}  // namespace kafka::test
