// SPDX-License-Identifier: Apache-2.0
// Any bytes as a value, and as a schema id header. What is read survives being written and read again.
#include <cstddef>
#include <cstdint>

#include <kafka/schema_frame.hpp>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace registry = kafka::registry;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  (void)registry::schema_id::parse(bytes);
  for (auto read : {registry::read_frame(bytes), registry::read_frame("payload", bytes)}) {
    std::vector<std::int32_t> indexes;
    if (!read || !registry::take_message_indexes(*read, indexes)) continue;
    std::string written;
    registry::append_frame(written, read->id, indexes);
    written += read->payload;
    auto again = registry::read_frame(written);
    std::vector<std::int32_t> indexes_again;
    if (!again || !registry::take_message_indexes(*again, indexes_again)) __builtin_trap();
    if (again->id != read->id || indexes_again != indexes || again->payload != read->payload) __builtin_trap();
  }
  return 0;
}
