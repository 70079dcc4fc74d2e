// SPDX-License-Identifier: Apache-2.0
// A cell is a scenario with one way, one mode, one or two events, and its variants. It runs in a process of its own, in
// virtual time.
#pragma once

#include <chrono>
#include <functional>
#include <sstream>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/log.hpp>

#include "guarantees/variants.hpp"

namespace kafka::test {

using namespace std::chrono_literals;
using millis = std::chrono::milliseconds;

/// An event that can follow a cell's first one, and the variants that it allows.
struct sequel {
  std::string_view event;
  unsigned allowed;
};

struct cell {
  std::string_view scenario;
  std::string_view way;
  std::string_view mode;
  std::string_view event;
  /// The variants with which the cell can run.
  unsigned allowed;
  /// Those with which its event meets every way and mode.
  unsigned usual;
  std::function<std::vector<sequel>()> sequels;
  /// Ends the process.
  std::function<void(const cell& self)> run;
  unsigned variants = usual;
  std::string_view second_event = {};
  /// It runs only if its way is named, or if a seed draws it.
  bool is_optional = false;
};

/// Each way, mode and event, with the usual variants.
[[nodiscard]] std::vector<cell> consuming_cells();
[[nodiscard]] std::vector<cell> periodic_cells();
[[nodiscard]] std::vector<cell> sending_cells();

/// Begins a line of a cell's output. The name of a guarantee, a colon and the reason follow.
constexpr std::string_view broken_mark = "BROKEN ";

template <class... Parts>
[[nodiscard]] std::string text(const Parts&... parts) {
  std::ostringstream out;
  (out << ... << parts);
  return out.str();
}

/// Adds a line to the cell's trace.
void note(const std::string& line);
/// Adds an error that the application got, if it is set, to the trace, and passes it to `error_observer`.
void note_error(const error& failure);
inline std::function<void(const error&)> error_observer;
/// Adds a client's warnings and errors to the trace.
[[nodiscard]] log_handler log_of(const std::string& client);
/// Reports that a guarantee of promises.hpp does not hold. The cell continues.
void broken(std::string_view guarantee, const std::string& reason);
/// Ends the process without destroying anything, because a crashed application never ends.
[[noreturn]] void end_cell();

void pass(millis time);
/// Whether `condition` became true within `limit`.
[[nodiscard]] bool pass_until(const std::function<bool()>& condition, millis limit);

}  // namespace kafka::test
