// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <span>
#include <string_view>

namespace kafka::test {

// Each runs one random program, judges it, and destroys all that it has made.
void run_producer_program();
void run_transaction_program();
void run_reader_program();
void run_group_program();
void run_processor_program();
void run_failing_program();
void run_share_program();
void run_operations_program();

struct family {
  std::string_view name;
  void (*run)();
  /// Whether it uses world/process.hpp. Its threads are then never parallel, and it is not checked for leaks.
  bool has_processes = false;
};

/// Each program that uses main.cpp defines this.
[[nodiscard]] std::span<const family> families();

}  // namespace kafka::test
