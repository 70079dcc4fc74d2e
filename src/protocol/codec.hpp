// SPDX-License-Identifier: Apache-2.0
// Converts between bytes and messages. The functions are declared here for every message, defined in
// codec_definitions.hpp and instantiated once, in messages/instantiate_*.cpp. So no other file compiles the visitors.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <kafka/error.hpp>

#include "base/shared_bytes.hpp"
#include "protocol/schema.hpp"

namespace kafka::protocol {

/// An encoded message: pieces in the order of the wire. Large byte fields (record batches) are pieces of their own that
/// share the caller's memory.
struct encoded_message {
  std::vector<shared_bytes> pieces;
  std::size_t size = 0;

  /// All pieces copied into one.
  [[nodiscard]] shared_bytes flatten() const;
};

/// What to do with bytes after the last field.
enum class trailing_bytes : std::uint8_t { ignored, refused };

/// Encodes the body of `message` in `version`. Errors: unsupported_version; value_not_encodable, naming the field that
/// the version cannot carry. `out` is then unchanged.
template <class M>
[[nodiscard]] error encode(const M& message, std::int16_t version, encoded_message& out);

/// Decodes a body into `out` (any former content is dropped). Byte fields are slices of `body`. Errors:
/// unsupported_version; malformed_response or limit_exceeded, naming the field; `out` then holds what was read before.
template <class M>
[[nodiscard]] error decode(const shared_bytes& body, std::int16_t version, M& out,
                           trailing_bytes trailing = trailing_bytes::ignored, std::size_t* consumed = nullptr);

/// As decode(), from the front of `body`; `consumed` says how many bytes it took.
template <class M>
[[nodiscard]] error decode_prefix(const shared_bytes& body, std::int16_t version, M& out, std::size_t& consumed) {
  return decode(body, version, out, trailing_bytes::ignored, &consumed);
}

class encoder;
class decoder;

namespace codec_detail {

using message_writer = void (*)(encoder& to, const void* message);
using message_reader = void (*)(decoder& from, void* message);

// What all messages share is compiled once.
[[nodiscard]] error encode(std::string_view name, const api_spec& api, message_writer write, const void* message,
                           std::int16_t version, encoded_message& out);
[[nodiscard]] error decode(std::string_view name, const api_spec& api, message_reader read, const shared_bytes& body,
                           std::int16_t version, void* out, trailing_bytes trailing, std::size_t* consumed);

}  // namespace codec_detail

}  // namespace kafka::protocol
