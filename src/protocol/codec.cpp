// SPDX-License-Identifier: Apache-2.0
#include "protocol/codec.hpp"

#include <algorithm>
#include <cstring>

#include "protocol/decoder.hpp"
#include "protocol/encoder.hpp"
#include "protocol/reader.hpp"

namespace kafka::protocol {

error reader::to_error(std::string_view what) const {
  if (!problem_) return {};
  std::string text(what);
  text += ": ";
  if (*field_ != '\0') text.append(field_).append(": ");
  text.append(problem_).append(" at byte ").append(std::to_string(position_));
  return {code_, std::move(text)};
}

void encoder::tag_writer::unknown_below(std::uint64_t limit) {
  for (; next < unknown.size() && unknown[next].tag < limit; ++next) {
    if (next > 0 && unknown[next].tag <= unknown[next - 1].tag) {
      self.fail("unknown tagged fields", "are not sorted by tag");
    }
    if (unknown[next].tag >= INT32_MAX) self.fail("unknown tagged fields", "have a tag that is too large for Kafka");
    self.sink_.unsigned_varint(unknown[next].tag);
    self.sink_.unsigned_varint(static_cast<std::uint32_t>(unknown[next].data.size()));
    self.sink_.bytes(unknown[next].data.span());
  }
}

void encoder::write_unknown_fields(const tagged_fields& unknown) {
  if (!flexible_) return fail("tagged fields", "require a flexible version");
  sink_.unsigned_varint(static_cast<std::uint32_t>(unknown.size()));
  tag_writer{*this, unknown}.unknown_below(UINT64_MAX);
}

bool decoder::admits_array(std::uint64_t count, std::size_t element_size, size_finder smallest, bool flexible) {
  if (!input_.ok()) return false;
  // An element has at least one byte. Its exact minimum is computed only if a wrong count would be costly.
  constexpr std::uint64_t trusted = 16;
  if (count > input_.remaining() || (count > trusted && count * smallest(version_, flexible) > input_.remaining())) {
    input_.fail("array is longer than its message");
    return false;
  }
  if (count > array_elements_max) {
    input_.fail("array is too long", client_errc::limit_exceeded);
    return false;
  }
  return input_.charge(count, element_size);
}

void decoder::read_tagged_fields(void* out, tag_reader offer, tagged_fields* unknown) {
  if (!input_.ok()) return;
  input_.enter("tagged fields");
  const std::uint32_t count = input_.unsigned_varint();
  if (count == 0) return;
  if (count > input_.remaining() / 2) return input_.fail("more tagged fields than bytes");
  if (count > tagged_fields_max) return input_.fail("too many tagged fields", client_errc::limit_exceeded);
  std::vector<std::uint32_t> tags;
  for (std::uint32_t index = 0; index < count && input_.ok(); ++index) {
    input_.enter("tagged fields");
    const std::uint32_t tag = input_.unsigned_varint();
    const std::uint32_t size = input_.unsigned_varint();
    if (!tags.empty() && tag <= tags.back()) deviation("tags are not in order");
    if (count > 1) tags.push_back(tag);
    const std::size_t end = input_.limit_to(size);
    if (!input_.ok()) return;
    if (!offer(*this, out, tag) && unknown && input_.charge(1, sizeof(unknown_tagged_field))) {
      unknown->push_back({tag, input_.take_shared(size)});
    }
    if (input_.remaining() != 0) deviation("tagged field is longer than its content");
    input_.take(input_.remaining());
    input_.restore_end(end);
  }
  std::ranges::sort(tags);
  if (std::ranges::adjacent_find(tags) != tags.end()) input_.fail("a tag is repeated");
  if (unknown) std::ranges::sort(*unknown, {}, &unknown_tagged_field::tag);
}

std::vector<shared_bytes> wire_sink::finish() && {
  const auto written = static_cast<std::size_t>(at_ - buffer_.data());
  const shared_bytes all = std::move(buffer_).freeze(written);
  std::vector<shared_bytes> pieces;
  pieces.reserve(2 * cuts_.size() + 1);
  std::size_t from = 0;
  for (cut& next : cuts_) {
    if (next.position > from) pieces.push_back(all.slice(from, next.position - from));
    from = next.position;
    pieces.push_back(std::move(next.bytes));
  }
  if (written > from) pieces.push_back(all.slice(from));
  return pieces;
}

shared_bytes encoded_message::flatten() const {
  if (pieces.size() == 1) return pieces.front();
  if (size == 0) return {};
  unique_buffer buffer(size);
  std::size_t at = 0;
  for (const shared_bytes& piece : pieces) {
    if (!piece.empty()) std::memcpy(buffer.data() + at, piece.data(), piece.size());
    at += piece.size();
  }
  return std::move(buffer).freeze(at);
}

namespace codec_detail {

namespace {

std::string describe(std::string_view message, std::int16_t version) {
  return std::string(message) + " version " + std::to_string(version);
}

error check_version(std::string_view message, const api_spec& api, std::int16_t version) {
  if (api.versions.contains(version)) return {};
  return {client_errc::unsupported_version, describe(message, version) + " is outside the supported range " +
                                                std::to_string(api.versions.min) + " to " +
                                                std::to_string(api.versions.max)};
}

/// Other servers than Kafka deviate in their responses and response headers, and other clients accept that. Requests
/// are read as a broker would.
deviations policy_for(std::string_view message) noexcept {
  return message.find("Response") != std::string_view::npos ? deviations::tolerated : deviations::refused;
}

}  // namespace

error encode(std::string_view name, const api_spec& api, message_writer write, const void* message,
             std::int16_t version, encoded_message& out) {
  if (error failure = check_version(name, api, version)) return failure;
  wire_sink counted;
  encoder counter(counted, version, api.flexible(version));
  write(counter, message);
  if (counter.bad_field()) {
    return {client_errc::value_not_encodable,
            describe(name, version) + ": " + counter.bad_field() + " " + counter.problem()};
  }
  wire_sink sink(counted, std::in_place);
  encoder writer(sink, version, api.flexible(version));
  write(writer, message);
  out.size = sink.size();
  out.pieces = std::move(sink).finish();
  return {};
}

error decode(std::string_view name, const api_spec& api, message_reader read, const shared_bytes& body,
             std::int16_t version, void* out, trailing_bytes trailing, std::size_t* consumed) {
  if (error failure = check_version(name, api, version)) return failure;
  reader input(body);
  decoder from(input, version, api.flexible(version), policy_for(name));
  read(from, out);
  if (consumed) *consumed = input.position();
  if (!input.ok()) return input.to_error(describe(name, version));
  if (trailing == trailing_bytes::ignored || input.position() == body.size()) return {};
  return {
      client_errc::malformed_response,
      describe(name, version) + ": " + std::to_string(body.size() - input.position()) + " bytes after the last field"};
}

}  // namespace codec_detail

}  // namespace kafka::protocol
