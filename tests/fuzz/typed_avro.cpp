// SPDX-License-Identifier: Apache-2.0
// avro_serde's reader with any payload, and with a writer's schema that differs from its own in any way.
#include <cstddef>
#include <cstdint>
#include <string>

#include "typed_reader.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace kafka;
  static typed::avro<typed::everything> format;
  static const std::string good = format.write(typed::sample());
  fuzz::input in(data, size);
  const std::size_t mode = in.number();
  const std::string schema = mode % 4 == 0 ? fuzz::edited(format.own_schema(), in, 1 + mode / 128) : std::string();
  const std::size_t changes = mode / 4 % 8;
  fuzz::check_typed_reader(format, changes == 7 ? std::string(in.rest()) : fuzz::edited(good, in, changes), schema);
  return 0;
}
