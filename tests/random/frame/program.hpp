// SPDX-License-Identifier: Apache-2.0
// What every random program uses: its choices, its time, the record of its calls, and the verdict. A process runs one
// seed, and any thread may call these functions.
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <string>
#include <string_view>

#include <kafka/config.hpp>
#include <kafka/error.hpp>

namespace kafka::test {

using namespace std::chrono_literals;
using millis = std::chrono::milliseconds;

// --- choices

void seed_choices(std::uint64_t seed);
/// Both ends are included.
[[nodiscard]] int between(int least, int most);
[[nodiscard]] inline bool chance(int percent) {
  return between(0, 99) < percent;
}
template <class Value>
[[nodiscard]] Value one_of(std::initializer_list<Value> values) {
  return values.begin()[between(0, static_cast<int>(values.size()) - 1)];
}
template <class Range>
[[nodiscard]] auto& any_in(Range& values) {
  return values[static_cast<std::size_t>(between(0, static_cast<int>(values.size()) - 1))];
}
/// Up to `most`, and more often short than long.
[[nodiscard]] millis up_to(millis most);

// --- time

constexpr millis never = std::chrono::hours(1000);
/// How much later than promised something may happen. The scheduler delays threads by a few milliseconds at a time.
constexpr millis slack = 400ms;

/// Since the program began.
[[nodiscard]] millis now();
void pass(millis duration);
/// False if `limit` passes first.
bool pass_until(const std::function<bool()>& condition, millis limit, millis step = 100ms);

// --- calls and verdicts

/// A part of a line.
struct piece {
  piece(const char* words) : text(words) {}
  piece(std::string_view words) : text(words) {}
  piece(const std::string& words) : text(words) {}
  piece(std::integral auto number) : text(std::to_string(number)) {}
  piece(millis time) : text(std::to_string(time.count()) + " ms") {}
  piece(const error& failure) : text(failure ? failure.message() : "ok") {}
  std::string text;
};
using line = std::initializer_list<piece>;

[[nodiscard]] std::string joined(line parts);
/// Adds a line to the calls that a failure prints.
void note(line parts);
/// Reports a broken promise; the program continues. `kind` is one word, by which failures are counted.
void broken(std::string_view kind, line parts);
/// Notes a call that blocks, and checks that it returns within `limit`.
error timed(line call, millis limit, const std::function<void()>& body);
/// For calls that return their error.
inline void raise(const error& failure) {
  if (failure) throw failure;
}

/// Notes the client's warnings and errors.
[[nodiscard]] log_handler log_as(std::string name);

}  // namespace kafka::test
