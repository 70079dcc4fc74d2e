// SPDX-License-Identifier: Apache-2.0
// The progress that run_parallel commits as metadata. Any text is read as well-formed ranges or not at all, and a
// text that was written claims no record that was not processed, and nothing for another place.
#include <algorithm>
#include <limits>
#include <string>

#include "base/syntax/base64.hpp"
#include "client/progress/processed_ranges.hpp"
#include "fuzz/fuzz_input.hpp"
#include "protocol/varint.hpp"

namespace {

using namespace kafka;
using client::offset_range;
using client::processed_ranges;
using client::progress_place;
using client::read_handled;
using fuzz::require;

constexpr uuid topic{{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16}};

/// A text of version 1 with the right checksum, as client/progress/README.md describes it. The fuzzer would find none.
std::string with_checksum(std::string content, const progress_place& where) {
  std::string checked = content + std::string(where.topic.bytes.begin(), where.topic.bytes.end());
  for (unsigned shift = 32; shift != 0;) checked += static_cast<char>(where.partition >> (shift -= 8));
  checked += where.group;
  std::uint64_t sum = 0xcbf29ce484222325U;
  for (const char one : checked) sum = (sum ^ static_cast<unsigned char>(one)) * 0x100000001b3U;
  for (unsigned shift = 64; shift != 0;) content += static_cast<char>(sum >> (shift -= 8));
  std::string text = "asio-kafka:1:";
  append_base64(text, content);
  return text;
}

void check_form(const processed_ranges& read, const progress_place& where) {
  require(!read.ranges.empty() && read.ranges.front().begin >= where.offset && read.leader_epoch >= -1);
  std::int64_t last = -1;
  for (const offset_range& one : read.ranges) {
    require(last < one.begin && one.begin < one.end);
    require(read.covers(one.begin, read.leader_epoch) && read.covers(one.end - 1, read.leader_epoch));
    require(!read.covers(one.end, read.leader_epoch));
    last = one.end;
  }
}

void check_round_trip(const processed_ranges& handled, const progress_place& where) {
  const std::string text = text_of(handled, where);
  require(text.size() <= 1400 && text.empty() == handled.ranges.empty());
  if (text.empty()) return;
  const auto read = read_handled(text, where);
  require(read && read->leader_epoch == handled.leader_epoch);
  check_form(*read, where);
  // A range takes at most 18 bytes, so that this many always fit.
  if (handled.ranges.size() <= 50) require(read->ranges == handled.ranges);
  require(std::includes(handled.ranges.begin(), handled.ranges.end(), read->ranges.begin(), read->ranges.end(),
                        [](const offset_range& left, const offset_range& right) {
                          return std::pair(left.begin, left.end) < std::pair(right.begin, right.end);
                        }));
  require(!read_handled(text, {"other", where.topic, where.partition, where.offset}));
  require(!read_handled(text, {where.group, uuid{{1}}, where.partition, where.offset}));
  require(!read_handled(text, {where.group, where.topic, where.partition + 1, where.offset}));
  require(!read_handled(text, {where.group, where.topic, where.partition, where.offset ^ 1}));
}

void check_text(std::string_view text, const progress_place& where) {
  const auto read = read_handled(text, where);
  if (!read) return;
  check_form(*read, where);
  check_round_trip(*read, where);
}

processed_ranges ranges_from(fuzz::input choices, std::int64_t last) {
  processed_ranges out;
  out.leader_epoch = static_cast<std::int32_t>(choices.number(4) >> 1U) - 1;
  const std::size_t width = choices.number() % 7 + 1;
  while (!choices.rest().empty()) {
    const auto gap = static_cast<std::int64_t>(choices.number(width)) + (out.ranges.empty() ? 0 : 1);
    const auto length = static_cast<std::int64_t>(choices.number(width)) + 1;
    if (gap + length > std::numeric_limits<std::int64_t>::max() - last) break;
    out.ranges.push_back({last + gap, last + gap + length});
    last += gap + length;
  }
  return out;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  fuzz::input choices(data, size);
  const progress_place documented{"orders", topic, 3, 1000};
  require(with_checksum({"\xE8\x07\x01\x01\xF3\x03", 6}, documented) == "asio-kafka:1:6AcBAfMDQM6IBOJZ5GQ=");
  check_text(choices.rest(), documented);

  const std::uint64_t offset = choices.number(choices.number() % 9) >> 1U;
  const progress_place where{"orders", topic, 3, static_cast<std::int64_t>(offset)};
  std::byte start[protocol::varlong_bytes_max];
  const std::byte* const end = protocol::write_varint(start, offset);
  std::string content(reinterpret_cast<const char*>(start), static_cast<std::size_t>(end - start));
  check_text(with_checksum(content.append(choices.rest()), where), where);
  check_round_trip(ranges_from(choices, where.offset), where);
  return 0;
}
