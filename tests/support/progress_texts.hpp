// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>

#include "base/syntax/base64.hpp"
#include "client/progress/processed_ranges.hpp"

namespace kafka::test {

/// The text of version 1 for these ranges, as client/progress/README.md describes it. They all lie after the offset.
inline std::string version_1_text(const client::processed_ranges& handled, const client::progress_place& where) {
  std::string content;
  const auto add_varint = [&](std::int64_t number) {
    for (; number >= 128; number /= 128) content += static_cast<char>(number % 128 + 128);
    content += static_cast<char>(number);
  };
  add_varint(where.offset);
  add_varint(handled.leader_epoch + 1);
  for (std::int64_t last = where.offset; const client::offset_range& one : handled.ranges) {
    add_varint(one.begin - last);
    add_varint(one.end - one.begin);
    last = one.end;
  }
  std::string checked = content;
  for (const std::uint8_t byte : where.topic.bytes) checked += static_cast<char>(byte);
  for (int shift = 24; shift >= 0; shift -= 8) checked += static_cast<char>(where.partition >> shift);
  checked += where.group;
  std::uint64_t sum = 0xcbf29ce484222325U;
  for (const char byte : checked) sum = (sum ^ static_cast<unsigned char>(byte)) * 0x100000001b3U;
  for (int shift = 56; shift >= 0; shift -= 8) content += static_cast<char>(sum >> shift);
  std::string out = "asio-kafka:1:";
  append_base64(out, content);
  return out;
}

}  // namespace kafka::test
