// SPDX-License-Identifier: Apache-2.0
// JSON objects, as token endpoints send them. Boost.JSON must agree on what is an object and on its members, and any
// string that is escaped correctly is read back.
#include <array>
#include <boost/json/src.hpp>
#include <string>

#include "base/syntax/json_object.hpp"
#include "fuzz/fuzz_input.hpp"

namespace {

using namespace kafka;
using fuzz::require;
namespace json = boost::json;

/// Boost.JSON refuses numbers with very large exponents, which the grammar allows.
bool is_beyond_boost(const json::error_code& why) {
  return why == json::error::exponent_overflow;
}

void compare_with_boost(std::string_view text) {
  std::array<json_member, 3> ours{{{"a"}, {"access_token"}, {""}}};
  const bool is_object = read_json_object(text, ours);
  json::parse_options options;
  options.max_depth = 32;
  options.allow_invalid_utf8 = true;
  json::error_code why;
  const json::value theirs = json::parse({text.data(), text.size()}, why, {}, options);
  if (is_beyond_boost(why)) return;
  require(is_object == (!why && theirs.is_object()));
  if (!is_object) return;
  for (const json_member& one : ours) {
    using kind = json_member::kind;
    const json::value* const found = theirs.get_object().if_contains({one.name.data(), one.name.size()});
    require(one.is == (!found               ? kind::missing
                       : found->is_string() ? kind::string
                       : found->is_number() ? kind::number
                                            : kind::other));
    const std::string_view value = one.text.reveal();
    if (one.is == kind::string)
      require(value == std::string_view(found->get_string().data(), found->get_string().size()));
    if (one.is == kind::number && found->is_int64()) require(std::stoll(std::string(value)) == found->get_int64());
  }
}

void check_round_trip(std::string_view value) {
  const std::string text = json::serialize(json::object{{"a", json::string_view(value.data(), value.size())}});
  std::array<json_member, 1> read{{{"a"}}};
  require(read_json_object(text, read) && read[0].is == json_member::kind::string && read[0].text.reveal() == value);
  require(!read_json_object(std::string_view(text).substr(0, text.size() - 1), read));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(fuzz::input(data, size).rest());
  compare_with_boost(text);
  compare_with_boost("{\"a\":" + text + "}");
  check_round_trip(text);
  return 0;
}
