// SPDX-License-Identifier: Apache-2.0
// Any bytes as the template of an assertion: an error, or two JSON objects that have the client's own algorithm and
// expiry, once each.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/secret_text.hpp"
#include "base/syntax/base64.hpp"
#include "base/syntax/json_object.hpp"
#include "net/sasl/jwt_assertion.hpp"

namespace {

using namespace kafka;

void require(bool holds) {
  if (!holds) __builtin_trap();
}

void require_member(std::string part, std::string_view name, std::string_view value) {
  std::ranges::replace(part, '-', '+');
  std::ranges::replace(part, '_', '/');
  part.append((4 - part.size() % 4) % 4, '=');
  std::vector<json_field> members;
  require(split_json_object(decode_base64(part).value_or(""), members));
  require(std::ranges::count(members, name, &json_field::name) == 1);
  require(std::ranges::find(members, name, &json_field::name)->value == value);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using std::chrono::seconds;
  secret_text content;
  if (net::append_assertion_content(content, {.lifetime = seconds(7)}, {reinterpret_cast<const char*>(data), size},
                                    std::chrono::sys_seconds(seconds(1000)), {})) {
    return 0;
  }
  const std::string text(content.view());
  const std::size_t dot = text.find('.');
  require_member(text.substr(0, dot), "alg", "\"RS256\"");
  require_member(text.substr(dot + 1), "exp", "1007");
  return 0;
}
