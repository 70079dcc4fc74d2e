// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "bench/program/system/resources.hpp"
#include "system/processors.hpp"

namespace kafka::bench {

std::uint32_t usable_cores() {
  const std::size_t allowed = system::processor_set().size();
  return static_cast<std::uint32_t>(std::min(allowed, system::processor_quota().value_or(allowed)));
}

}  // namespace kafka::bench
