// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

#include "fuzz_input.hpp"
#include "support/typed_records.hpp"

namespace kafka::fuzz {

/// A payload is refused as the record's fault, or gives a value that stays the same when it is written and read again.
template <class Codec>
void check_typed_reader(Codec& format, std::string_view payload, const std::string& schema = {}) {
  std::string written;
  bool is_read = false;
  try {
    const typed::everything value = format.read(payload, schema);
    is_read = true;
    written = format.write(value);
  } catch (const error& failure) {
    // An edited schema may be no schema at all, which is not the record's fault.
    if (!is_read && !schema.empty() && failure == client_errc::unsupported_feature) return;
    // Readers accept more, such as a time beyond the day.
    return require(is_read ? failure == client_errc::invalid_argument
                           : failure == client_errc::malformed_record || failure == client_errc::incompatible_record);
  }
  require(format.write(format.read(written)) == written);
}

/// Without a corpus, a fuzzer would rarely get past the first members. So the input may also be changes to a good text:
/// each has a position, the number of bytes to remove, and those to insert.
inline std::string edited(std::string text, input& changes, std::size_t count) {
  for (; count > 0; --count) {
    const std::size_t at = changes.number(2) % (text.size() + 1);
    const std::size_t removed = changes.number();
    text.replace(at, removed, changes.bytes(changes.number()));
  }
  return text;
}

}  // namespace kafka::fuzz
