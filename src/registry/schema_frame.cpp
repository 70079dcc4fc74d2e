// SPDX-License-Identifier: Apache-2.0
#include <kafka/schema_frame.hpp>

#include <utility>

#include <kafka/serde_core.hpp>

#include "base/syntax/uuid_text.hpp"
#include "base/text.hpp"

namespace kafka::registry {

namespace {

constexpr char number_form = 0;
constexpr char guid_form = 1;

bool take_id(std::string_view& from, schema_id& id) noexcept {
  if (from.size() > sizeof id.number && from[0] == number_form) {
    std::uint32_t number = 0;
    for (const char byte : from.substr(1, sizeof number)) number = number << 8U | static_cast<unsigned char>(byte);
    id.number = static_cast<std::int32_t>(number);
    from.remove_prefix(1 + sizeof number);
  } else if (from.size() > id.guid.bytes.size() && from[0] == guid_form) {
    for (std::size_t at = 0; at < id.guid.bytes.size(); ++at)
      id.guid.bytes[at] = static_cast<std::uint8_t>(from[1 + at]);
    from.remove_prefix(1 + id.guid.bytes.size());
  }
  return id.number >= 0 || !id.guid.is_zero();
}

/// A zigzag varint that is not negative.
bool take_index(std::string_view& from, std::int32_t& out) noexcept {
  std::uint64_t zigzag = 0;
  for (unsigned shift = 0; shift < 35 && !from.empty(); shift += 7) {
    const auto byte = static_cast<unsigned char>(from[0]);
    from.remove_prefix(1);
    zigzag |= std::uint64_t{byte & 0x7FU} << shift;
    if (byte >= 0x80) continue;
    out = static_cast<std::int32_t>(zigzag >> 1U);
    return zigzag % 2 == 0 && zigzag <= UINT32_MAX;
  }
  return false;
}

void append_index(std::string& out, std::size_t index) {
  std::uint64_t zigzag = std::uint64_t{index} << 1U;
  for (; zigzag >= 0x80; zigzag >>= 7U) out += static_cast<char>(zigzag | 0x80U);
  out += static_cast<char>(zigzag);
}

}  // namespace

std::string schema_id::str() const {
  if (guid.is_zero()) return std::to_string(number);
  std::string out;
  append_uuid_text(out, guid.bytes);
  return out;
}

std::optional<schema_id> schema_id::parse(std::string_view text) noexcept {
  schema_id out;
  if (const auto bytes = parse_uuid_text(text)) {
    out.guid.bytes = *bytes;
  } else if (text.size() != uuid_text_length) {
    out.number = parse_integer<std::int32_t>(text).value_or(-1);
  }
  if (out.number < 0 && out.guid.is_zero()) return std::nullopt;
  return out;
}

std::optional<frame> read_frame(bytes_view data, std::optional<bytes_view> header) noexcept {
  // Filled in place, because copying a frame that has just been written takes longer than decoding a small record.
  std::optional<frame> out(std::in_place);
  out->payload = data.view();
  if (header && !header->is_null()) out->header_rest = header->view();
  if (data.is_null() || !take_id(out->header_rest ? *out->header_rest : out->payload, out->id)) out.reset();
  return out;
}

bool take_message_indexes(frame& from, std::vector<std::int32_t>& indexes) {
  std::array<std::int32_t, message_indexes_max> room;
  const std::span<const std::int32_t> taken = kafka::client::take_message_indexes(from, room);
  indexes.assign(taken.begin(), taken.end());
  return !taken.empty();
}

void append_frame(std::string& out, const schema_id& id, std::span<const std::int32_t> message_indexes) {
  if (id.guid.is_zero()) {
    out += number_form;
    for (const unsigned shift : {24U, 16U, 8U, 0U})
      out += static_cast<char>(static_cast<std::uint32_t>(id.number) >> shift);
  } else {
    out += guid_form;
    for (const std::uint8_t byte : id.guid.bytes) out += static_cast<char>(byte);
  }
  if (message_indexes.empty()) return;
  if (message_indexes.size() == 1 && message_indexes[0] == 0) return append_index(out, 0);
  append_index(out, message_indexes.size());
  for (const std::int32_t index : message_indexes) append_index(out, static_cast<std::uint32_t>(index));
}

}  // namespace kafka::registry

std::span<const std::int32_t> kafka::client::take_message_indexes(
    registry::frame& from, std::array<std::int32_t, registry::message_indexes_max>& room) noexcept {
  std::string_view& rest = from.header_rest ? *from.header_rest : from.payload;
  std::int32_t count = 0;
  const bool is_omitted = from.header_rest && rest.empty();
  if (!is_omitted && (!registry::take_index(rest, count) || count > std::ssize(room))) return {};
  // A count of 0 stands for the first message.
  room[0] = 0;
  for (std::size_t at = 0; at < static_cast<std::size_t>(count); ++at) {
    if (!registry::take_index(rest, room[at])) return {};
  }
  return {room.data(), count == 0 ? 1 : static_cast<std::size_t>(count)};
}
