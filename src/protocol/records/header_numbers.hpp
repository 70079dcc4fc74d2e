// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <boost/endian/conversion.hpp>
#include <concepts>
#include <string>

namespace kafka::protocol {

/// The value of a header that holds a number, as Java's serializers write it: big-endian, in the size of its type.
template <std::integral Number>
[[nodiscard]] std::string header_number(Number value) {
  value = boost::endian::native_to_big(value);
  return {reinterpret_cast<const char*>(&value), sizeof value};
}

}  // namespace kafka::protocol
