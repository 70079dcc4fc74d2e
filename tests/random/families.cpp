// SPDX-License-Identifier: Apache-2.0
#include "random/families.hpp"

namespace kafka::test {

std::span<const family> families() {
  static constexpr family all[] = {
      {"producer", run_producer_program},     {"transaction", run_transaction_program}, {"reader", run_reader_program},
      {"group", run_group_program},           {"processor", run_processor_program},     {"share", run_share_program},
      {"operations", run_operations_program}, {"failing", run_failing_program},
  };
  return all;
}

}  // namespace kafka::test
