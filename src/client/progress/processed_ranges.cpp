// SPDX-License-Identifier: Apache-2.0
#include "client/progress/processed_ranges.hpp"

#include <algorithm>
#include <bit>
#include <cstddef>
#include <limits>

#include "base/fnv1a.hpp"
#include "base/syntax/base64.hpp"
#include "group/own_metadata.hpp"
#include "protocol/varint.hpp"

namespace kafka::client {

namespace {

constexpr std::string_view mark = group::own_metadata_mark;
constexpr std::string_view version_1 = "1:";
constexpr std::string_view version_2 = "2:";
constexpr std::size_t checksum_bytes = 8;
/// The maximum size of the content before base64 encoding, so that the text takes less than 1400 bytes. Brokers reject
/// more than offset.metadata.max.bytes, which is 4096 by default.
constexpr std::size_t content_bytes_max = 1000;
constexpr auto offset_max = static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max());

/// 64-bit FNV-1a.
class checksum {
 public:
  void add(std::string_view bytes) noexcept { sum_ = fnv1a_64(bytes, sum_); }
  void add(std::uint64_t value, std::size_t bytes) noexcept { add(big_endian(value, bytes)); }
  [[nodiscard]] std::string text() const { return big_endian(sum_, checksum_bytes); }

 private:
  static std::string big_endian(std::uint64_t value, std::size_t bytes) {
    std::string out;
    while (bytes-- > 0) out += static_cast<char>(value >> (8 * bytes));
    return out;
  }
  std::uint64_t sum_ = fnv1a_start;
};

std::string checksum_of(std::string_view version, std::string_view content, const progress_place& where) {
  checksum out;
  if (version != version_1) out.add(version);
  out.add(content);
  for (const std::uint8_t byte : where.topic.bytes) out.add(byte, 1);
  out.add(static_cast<std::uint32_t>(where.partition), 4);
  out.add(where.group);
  return out.text();
}

void append(std::string& out, std::uint64_t value) {
  std::byte bytes[protocol::varlong_bytes_max];
  const std::byte* end = protocol::write_varint(bytes, value);
  out.append(reinterpret_cast<const char*>(bytes), static_cast<std::size_t>(end - bytes));
}

/// Reads a sequence of varints. It does not get past one that is malformed or too large for an offset.
class number_reader {
 public:
  explicit number_reader(std::string_view bytes) noexcept
      : at_(reinterpret_cast<const std::byte*>(bytes.data())), end_(at_ + bytes.size()) {}
  [[nodiscard]] bool is_over() const noexcept { return at_ == end_; }
  [[nodiscard]] std::optional<std::uint64_t> next() noexcept {
    std::uint64_t value = 0;
    const std::byte* const after = protocol::read_varlong(at_, end_, value);
    if (!after) return std::nullopt;
    if (value > offset_max) return std::nullopt;
    at_ = after;
    return value;
  }

 private:
  const std::byte* at_;
  const std::byte* end_;
};

/// Reads the range that follows the offset `after`.
std::optional<offset_range> read_range(number_reader& numbers, std::int64_t after) {
  const std::optional<std::uint64_t> gap = numbers.next();
  if (!gap) return std::nullopt;
  const std::optional<std::uint64_t> length = numbers.next();
  if (!length) return std::nullopt;
  if (*length == 0) return std::nullopt;

  const std::uint64_t room = offset_max - static_cast<std::uint64_t>(after);
  if (*gap > room) return std::nullopt;
  if (*length > room - *gap) return std::nullopt;
  const std::int64_t begin = after + static_cast<std::int64_t>(*gap);
  return offset_range{begin, begin + static_cast<std::int64_t>(*length)};
}

/// Parses the content of a text, which must have been written for this committed offset.
std::optional<processed_ranges> read_content(std::string_view content, std::int64_t committed) {
  number_reader numbers(content);
  const std::optional<std::uint64_t> offset = numbers.next();
  if (!offset) return std::nullopt;
  if (static_cast<std::int64_t>(*offset) != committed) return std::nullopt;
  const std::optional<std::uint64_t> epoch_plus_one = numbers.next();
  if (!epoch_plus_one) return std::nullopt;
  if (*epoch_plus_one > std::uint64_t{1} << 31U) return std::nullopt;

  processed_ranges out;
  out.leader_epoch = static_cast<std::int32_t>(static_cast<std::int64_t>(*epoch_plus_one) - 1);
  std::int64_t last = committed;
  do {
    const std::optional<offset_range> range = read_range(numbers, last);
    if (!range) return std::nullopt;
    // Only the first range may begin without a gap.
    if (range->begin == last && !out.ranges.empty()) return std::nullopt;
    out.ranges.push_back(*range);
    last = range->end;
  } while (!numbers.is_over());
  return out;
}

}  // namespace

bool processed_ranges::covers(std::int64_t offset, std::int32_t epoch) const noexcept {
  if (epoch > leader_epoch) return false;
  const auto after = std::upper_bound(ranges.begin(), ranges.end(), offset,
                                      [](std::int64_t wanted, const offset_range& one) { return wanted < one.begin; });
  if (after == ranges.begin()) return false;
  return offset < std::prev(after)->end;
}

void processed_ranges::extend(const processed_ranges& earlier, std::int64_t from) {
  // Leader epochs never decrease along a log. If this object's ranges have a newer epoch than `earlier`, the log after
  // them no longer has the records that `earlier` lists.
  if (leader_epoch > earlier.leader_epoch) return;
  if (earlier.end() <= from) return;
  leader_epoch = earlier.leader_epoch;
  for (const offset_range& one : earlier.ranges) {
    if (one.end <= from) continue;
    const std::int64_t begin = std::max(one.begin, from);
    if (!ranges.empty() && ranges.back().end >= begin) {
      ranges.back().end = one.end;
    } else {
      ranges.push_back({begin, one.end});
    }
  }
}

bool can_store(std::int64_t ranges, std::int64_t offsets) noexcept {
  if (ranges <= ranges_always_stored) return true;
  // A number x takes at most 1 + log2(x) / 7 bytes, so the list is longest if its numbers are equal.
  const auto numbers = static_cast<std::uint64_t>(2 * ranges);
  const auto bits = static_cast<std::uint64_t>(std::bit_width(static_cast<std::uint64_t>(offsets) / numbers));
  return numbers + numbers * bits / 7 + 2 * protocol::varlong_bytes_max <= content_bytes_max;
}

std::string text_of(const processed_ranges& handled, const progress_place& where) {
  if (handled.end() <= where.offset) return {};
  if (where.topic.is_zero()) return {};
  if (where.offset < 0) return {};

  std::string content;
  append(content, static_cast<std::uint64_t>(where.offset));
  append(content, static_cast<std::uint64_t>(std::int64_t{handled.leader_epoch} + 1));
  std::int64_t last = where.offset;
  for (const offset_range& one : handled.ranges) {
    if (one.end <= where.offset) continue;
    const std::size_t size_before = content.size();
    const std::int64_t begin = std::max(one.begin, where.offset);
    append(content, static_cast<std::uint64_t>(begin - last));
    append(content, static_cast<std::uint64_t>(one.end - begin));
    last = one.end;
    if (content.size() > content_bytes_max) {
      content.resize(size_before);
      break;
    }
  }
  content += checksum_of(version_2, content, where);
  std::string out(mark);
  out += version_2;
  append_base64(out, content);
  return out;
}

std::optional<processed_ranges> read_handled(std::string_view metadata, const progress_place& where) {
  if (where.topic.is_zero()) return std::nullopt;
  if (!group::is_own_metadata(metadata)) return std::nullopt;
  metadata.remove_prefix(mark.size());
  const std::string_view version = metadata.substr(0, version_1.size());
  if (version != version_1 && version != version_2) return std::nullopt;
  metadata.remove_prefix(version.size());
  const std::optional<std::string> whole = decode_base64(metadata);
  if (!whole) return std::nullopt;
  if (whole->size() <= checksum_bytes) return std::nullopt;
  const std::string_view content(whole->data(), whole->size() - checksum_bytes);
  if (std::string_view(*whole).substr(content.size()) != checksum_of(version, content, where)) return std::nullopt;

  std::optional<processed_ranges> out = read_content(content, where.offset);
  if (out) out->needs_key_check = version == version_1;
  return out;
}

}  // namespace kafka::client
