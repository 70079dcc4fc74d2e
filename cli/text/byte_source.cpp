// SPDX-License-Identifier: Apache-2.0
#include "cli/text/byte_source.hpp"

namespace kafka::cli {

std::size_t descriptor_source::read(char* to, std::size_t size) {
  const std::optional<std::size_t> taken = read_some(descriptor_, to, size, stop_, name_);
  if (!taken) stopped_ = true;
  taken_ += taken.value_or(0);
  return taken.value_or(0);
}

}  // namespace kafka::cli
