// SPDX-License-Identifier: Apache-2.0
// json_serde's reader with any payload.
#include <cstddef>
#include <cstdint>
#include <string>

#include "typed_reader.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace kafka;
  static typed::json<typed::everything> format;
  static const std::string good = format.write(typed::sample());
  fuzz::input in(data, size);
  const std::size_t changes = in.number() % 8;
  fuzz::check_typed_reader(format, changes == 0 ? std::string(in.rest()) : fuzz::edited(good, in, changes));
  return 0;
}
