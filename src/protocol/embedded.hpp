// SPDX-License-Identifier: Apache-2.0
// Messages inside the byte fields of others: an int16 version, then the body.
#pragma once

#include <algorithm>
#include <boost/endian/conversion.hpp>
#include <cstdint>
#include <string>
#include <utility>

#include <kafka/error.hpp>

#include "base/shared_bytes.hpp"
#include "protocol/codec.hpp"

namespace kafka::protocol {

/// Encodes in the newest version. Empty if the message cannot be encoded.
template <class M>
[[nodiscard]] shared_bytes encode_embedded(const M& message) {
  const std::int16_t version = M::api.versions.max;
  encoded_message body;
  if (encode(message, version, body)) return {};
  const shared_bytes flat = body.flatten();
  std::string out(2, '\0');
  boost::endian::store_big_s16(reinterpret_cast<unsigned char*>(out.data()), version);
  return shared_bytes::copy_of(out.append(flat.text()));
}

/// Reads the known part of a newer version: new versions only add fields at the end.
template <class M>
[[nodiscard]] error decode_embedded(const shared_bytes& bytes, M& out) {
  if (bytes.size() < 2) return {client_errc::malformed_response, "the version prefix is missing"};
  const std::int16_t version = boost::endian::load_big_s16(reinterpret_cast<const unsigned char*>(bytes.data()));
  if (version < 0) return {client_errc::malformed_response, "the version is negative"};
  return decode(bytes.slice(2), std::min(version, M::api.versions.max), out);
}

}  // namespace kafka::protocol
