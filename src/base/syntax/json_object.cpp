// SPDX-License-Identifier: Apache-2.0
#include "base/syntax/json_object.hpp"

#include <cstddef>
#include <optional>

#include "base/secret_text.hpp"
#include "base/syntax/characters.hpp"
#include "base/syntax/utf8.hpp"
#include "base/text.hpp"

namespace kafka {

namespace {

constexpr unsigned depth_max = 32;

/// Parses a text from left to right. Each function consumes what it is named after, or returns false.
class json_reader {
 public:
  explicit json_reader(std::string_view text, std::vector<json_field>* fields = nullptr) noexcept
      : rest_(text), fields_(fields) {}

  bool object_document(std::span<json_member> wanted) {
    spaces();
    return take('{') && members(wanted, 1) && at_end();
  }

  bool array_document(std::vector<std::string_view>& out) {
    spaces();
    return take('[') && elements(&out, 1) && at_end();
  }

  bool value_document(json_member& out) { return value(out, 0) && at_end(); }

 private:
  bool at_end() noexcept {
    spaces();
    return rest_.empty();
  }
  bool take(char one) noexcept { return take_off(rest_, {&one, 1}); }
  bool take(std::string_view word) noexcept { return take_off(rest_, word); }
  void spaces() noexcept { rest_ = trimmed_front(rest_, " \t\r\n"); }

  /// Parses the rest of an object after its opening brace.
  bool members(std::span<json_member> wanted, unsigned depth) {
    spaces();
    if (take('}')) return true;
    do {
      secret_text name;
      spaces();
      if (!string(name)) return false;
      spaces();
      json_member found;
      if (!take(':')) return false;
      spaces();
      const std::string_view from = rest_;
      if (!value(found, depth)) return false;
      if (fields_ && depth == 1)
        fields_->push_back({std::string(name.view()), std::string(from.substr(0, from.size() - rest_.size()))});
      for (json_member& one : wanted) {
        if (one.name != name.view()) continue;
        one.is = found.is;
        one.text = found.text;
      }
      spaces();
    } while (take(','));
    return take('}');
  }

  /// Parses the rest of an array after its opening bracket. `out` receives the elements, unless it is null.
  bool elements(std::vector<std::string_view>* out, unsigned depth) {
    spaces();
    if (take(']')) return true;
    do {
      json_member ignored;
      spaces();
      const std::string_view from = rest_;
      if (!value(ignored, depth)) return false;
      if (out) out->push_back(from.substr(0, from.size() - rest_.size()));
      spaces();
    } while (take(','));
    return take(']');
  }

  bool value(json_member& out, unsigned depth) {
    spaces();
    if (rest_.starts_with('"')) {
      secret_text text;
      if (!string(text)) return false;
      out.is = json_member::kind::string;
      out.text = text;
      return true;
    }
    out.is = json_member::kind::other;
    if (take('{')) return depth < depth_max && members({}, depth + 1);
    if (take('[')) return depth < depth_max && elements(nullptr, depth + 1);
    if (take("true") || take("false") || take("null")) return true;
    out.is = json_member::kind::number;
    return number(out.text);
  }

  bool digits() noexcept {
    const std::size_t before = rest_.size();
    while (!rest_.empty() && is_digit(rest_.front())) rest_.remove_prefix(1);
    return rest_.size() != before;
  }

  bool number(secret& out) {
    const std::string_view from = rest_;
    (void)take('-');
    if (!take('0') && !digits()) return false;
    if (take('.') && !digits()) return false;
    if (take('e') || take('E')) {
      if (!take('+')) (void)take('-');
      if (!digits()) return false;
    }
    out = from.substr(0, from.size() - rest_.size());
    return true;
  }

  std::optional<std::uint32_t> four_digits() noexcept {
    if (rest_.size() < 4) return std::nullopt;
    std::uint32_t out = 0;
    for (const char one : rest_.substr(0, 4)) {
      const auto digit = hex_value(one);
      if (!digit) return std::nullopt;
      out = out << 4U | *digit;
    }
    rest_.remove_prefix(4);
    return out;
  }

  /// Parses the digits after `\u`, and a second `\uXXXX` if the two form a surrogate pair.
  bool code_point(secret_text& out) {
    const auto first = four_digits();
    if (!first) return false;
    const auto second = is_surrogate(*first) && take("\\u") ? four_digits() : std::nullopt;
    const auto point = decode_utf16(*first, second.value_or(0));
    if (point) append_utf8(out, *point);
    return point.has_value();
  }

  bool string(secret_text& out) {
    if (!take('"')) return false;
    while (!rest_.empty()) {
      const char one = rest_.front();
      rest_.remove_prefix(1);
      if (one == '"') return true;
      if (static_cast<unsigned char>(one) < 0x20) return false;
      if (one != '\\') {
        out.push_back(one);
        continue;
      }
      if (take('u')) {
        if (!code_point(out)) return false;
        continue;
      }
      constexpr std::string_view escapes = "\"\\/bfnrt";
      constexpr std::string_view meanings = "\"\\/\b\f\n\r\t";
      const std::size_t which = rest_.empty() ? std::string_view::npos : escapes.find(rest_.front());
      if (which == std::string_view::npos) return false;
      out.push_back(meanings[which]);
      rest_.remove_prefix(1);
    }
    return false;
  }

  std::string_view rest_;
  std::vector<json_field>* fields_;  // receives the members of the outermost object, unless it is null
};

}  // namespace

bool read_json_object(std::string_view text, std::span<json_member> wanted) {
  return json_reader(text).object_document(wanted);
}

bool split_json_object(std::string_view text, std::vector<json_field>& out) {
  return json_reader(text, &out).object_document({});
}

bool split_json_array(std::string_view text, std::vector<std::string_view>& out) {
  return json_reader(text).array_document(out);
}

json_member read_json_value(std::string_view text) {
  json_member out;
  if (!json_reader(text).value_document(out)) return {};
  return out;
}

}  // namespace kafka
