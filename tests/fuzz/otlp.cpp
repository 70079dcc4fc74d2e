// SPDX-License-Identifier: Apache-2.0
// Any bytes as the payload of PushTelemetry. The names and values that are read survive being written and read again.
#include "protocol/otlp.hpp"

#include <bit>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "fake/otlp_reader.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto metrics = kafka::fake::read_otlp({reinterpret_cast<const char*>(data), size});
  if (!metrics) return 0;
  kafka::protocol::otlp::writer out(SIZE_MAX);
  for (const kafka::fake_metric& one : *metrics) out.add({.name = one.name, .value = one.value});
  const auto again = kafka::fake::read_otlp(out.finish());
  if (!again || again->size() != metrics->size()) __builtin_trap();
  for (std::size_t index = 0; index < again->size(); ++index) {
    const kafka::fake_metric& before = (*metrics)[index];
    const kafka::fake_metric& after = (*again)[index];
    if (before.name != after.name) __builtin_trap();
    if (std::bit_cast<std::uint64_t>(before.value) != std::bit_cast<std::uint64_t>(after.value)) __builtin_trap();
  }
  return 0;
}
