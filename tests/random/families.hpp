// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

namespace kafka::test {

// Each runs one random program, judges it, and destroys all that it has made.
void run_producer_program();
void run_transaction_program();
void run_reader_program();
void run_group_program();
void run_processor_program();
void run_share_program();
void run_operations_program();

struct family {
  std::string_view name;
  void (*run)();
};

constexpr family families[] = {
    {"producer", run_producer_program},     {"transaction", run_transaction_program}, {"reader", run_reader_program},
    {"group", run_group_program},           {"processor", run_processor_program},     {"share", run_share_program},
    {"operations", run_operations_program},
};

}  // namespace kafka::test
