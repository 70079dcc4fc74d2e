// SPDX-License-Identifier: Apache-2.0
#include "schemas/json_value.hpp"

#include <algorithm>
#include <charconv>
#include <numeric>

#include "base/syntax/utf8.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::schemas {
namespace {

bool is_json_space(char one) noexcept {
  return one == ' ' || one == '\n' || one == '\t' || one == '\r';
}

/// With a null `out`, its functions only check the text.
class json_parser {
 public:
  explicit json_parser(std::string_view text, std::span<const std::string_view> raw_members = {})
      : text_(text), raw_members_(raw_members) {}

  void document(json_value* out) {
    value(out, 0);
    skip_spaces();
    if (at_ != text_.size()) fail("there is more text after the value");
  }

 private:
  [[noreturn]] void fail(const std::string& why) const {
    if (text_.find('\n') == std::string_view::npos)
      throw schema_error("invalid JSON", why + " at byte " + std::to_string(at_ + 1));
    const std::string_view before = text_.substr(0, at_);
    const std::size_t line_begin = before.rfind('\n') + 1;
    throw schema_error("invalid JSON", why + " at line " + std::to_string(std::ranges::count(before, '\n') + 1) +
                                           ", column " + std::to_string(at_ - line_begin + 1));
  }
  [[nodiscard]] char peek() const noexcept { return at_ < text_.size() ? text_[at_] : '\0'; }
  bool take(char one) noexcept { return peek() == one && ++at_ > 0; }
  bool take(std::string_view word) noexcept { return text_.substr(at_).starts_with(word) && (at_ += word.size()) > 0; }
  void skip_spaces() noexcept {
    while (is_json_space(peek())) ++at_;
  }

  void value(json_value* out, std::size_t depth) {
    using enum json_value::kind;
    if (out && ++values_ > json_values_max)
      throw schema_error("the JSON has more than " + std::to_string(json_values_max) + " values");
    skip_spaces();
    const std::size_t begin = at_;
    json_value* const content = out && depth == 1 && std::ranges::count(raw_members_, out->name) > 0 ? nullptr : out;
    json_value::kind is = null;
    if (peek() == '"') {
      is = string;
      characters(content ? &content->text : nullptr);
    } else if (peek() == '[' || peek() == '{') {
      is = peek() == '[' ? array : object;
      items(content, depth + 1);
    } else if (take("true") || take("false")) {
      is = boolean;
    } else if (!take("null")) {
      is = number;
      digits_of_number();
    }
    if (!out) return;
    out->is = is;
    out->raw = text_.substr(begin, at_ - begin);
  }

  void items(json_value* out, std::size_t depth) {
    if (depth > json_depth_max)
      throw schema_error("the JSON is nested more than " + std::to_string(json_depth_max) + " levels deep");
    const bool is_object = text_[at_++] == '{';
    skip_spaces();
    if (take(is_object ? '}' : ']')) return;
    do {
      json_value* const item = out ? &out->items.emplace_back() : nullptr;
      if (is_object) member_name(item);
      value(item, depth);
      skip_spaces();
    } while (take(','));
    if (!take(is_object ? '}' : ']')) fail(is_object ? "expected , or }" : "expected , or ]");
    if (out && is_object) index_names(*out);
  }

  void member_name(json_value* out) {
    skip_spaces();
    if (peek() != '"') fail("expected a name in double quotes");
    characters(out ? &out->name : nullptr);
    skip_spaces();
    if (!take(':')) fail("expected :");
  }

  void index_names(json_value& object) {
    constexpr std::size_t searched_max = 16;
    const auto name_at = [&object](std::uint32_t index) -> std::string_view { return object.items[index].name; };
    order_.resize(object.items.size());
    std::iota(order_.begin(), order_.end(), 0U);
    std::ranges::sort(order_, {}, name_at);
    if (const auto twice = std::ranges::adjacent_find(order_, {}, name_at); twice != order_.end()) {
      const json_value& first = object.items[std::min(twice[0], twice[1])];
      at_ = static_cast<std::size_t>(first.raw.data() - text_.data());
      fail("an object has two members named \"" + first.name + '"');
    }
    if (order_.size() > searched_max) object.by_name = order_;
  }

  bool take_digits() noexcept {
    const std::size_t begin = at_;
    while (peek() >= '0' && peek() <= '9') ++at_;
    return at_ > begin;
  }

  void digits_of_number() {
    take('-');
    if (!take('0') && !take_digits()) fail("expected a value");
    if (take('.') && !take_digits()) fail("expected a digit");
    if (!take('e') && !take('E')) return;
    if (!take('+')) take('-');
    if (!take_digits()) fail("expected a digit");
  }

  void characters(std::string* out) {
    for (std::size_t plain = ++at_;;) {
      const auto byte = static_cast<unsigned char>(peek());
      if (byte == '"' || byte == '\\') {
        if (out) out->append(text_, plain, at_ - plain);
        ++at_;
        if (byte == '"') return;
        escape(out);
        plain = at_;
      } else if (byte < ' ') {
        fail(at_ == text_.size() ? "a string does not end" : "a string has a control character");
      } else {
        const std::size_t length = byte < 0x80 ? 1 : character_length(text_.substr(at_));
        if (length == 0) fail("the text is not UTF-8");
        at_ += length;
      }
    }
  }

  void escape(std::string* out) {
    constexpr std::string_view names = "\"\\/bfnrt";
    constexpr std::string_view meanings = "\"\\/\b\f\n\r\t";
    if (const std::size_t known = names.find(peek()); known != std::string_view::npos) {
      if (out) *out += meanings[known];
      ++at_;
      return;
    }
    if (!take('u')) fail("a string has an unknown escape");
    const std::uint32_t first = code_unit();
    if (!out) return;
    const bool is_high = is_surrogate(first) && first < 0xDC00;
    const std::optional<char32_t> point = decode_utf16(first, is_high && take("\\u") ? code_unit() : 0);
    if (!point) fail("a string has half of a surrogate pair");
    append_utf8(*out, *point);
  }

  std::uint32_t code_unit() {
    const std::string_view digits = text_.substr(at_, 4);
    std::uint32_t out = 0;
    if (std::from_chars(digits.data(), digits.data() + digits.size(), out, 16).ptr - digits.data() != 4)
      fail("expected four hexadecimal digits");
    at_ += 4;
    return out;
  }

  std::string_view text_;
  std::span<const std::string_view> raw_members_;
  std::size_t at_ = 0;
  std::size_t values_ = 0;
  std::vector<std::uint32_t> order_;
};

}  // namespace

const json_value* json_value::find(std::string_view member) const noexcept {
  if (is != kind::object) return nullptr;
  if (!by_name.empty()) {
    const auto next = std::ranges::partition_point(by_name, [&](std::uint32_t at) { return items[at].name < member; });
    return next != by_name.end() && items[*next].name == member ? &items[*next] : nullptr;
  }
  const auto found = std::ranges::find(items, member, &json_value::name);
  return found == items.end() ? nullptr : &*found;
}

std::string_view json_value::text_of(std::string_view member) const noexcept {
  const json_value* const found = find(member);
  return found ? found->text : std::string_view();
}

json_value parse_json(std::string_view text, std::span<const std::string_view> raw_members) {
  json_value out;
  json_parser(text, raw_members).document(&out);
  return out;
}

void blank_json_comments(std::string& text) {
  for (std::size_t at = 0; at + 1 < text.size(); ++at) {
    if (text[at] == '"') {
      for (++at; at < text.size() && text[at] != '"'; ++at) at += text[at] == '\\' ? 1U : 0U;
    } else if (text[at] == '/' && (text[at + 1] == '/' || text[at + 1] == '*')) {
      const bool is_block = text[at + 1] == '*';
      const std::size_t found = is_block ? text.find("*/", at + 2) : text.find_first_of("\r\n", at);
      if (is_block && found == std::string::npos) return;  // the parser reports its place
      const std::size_t end = is_block ? found + 2 : std::min(found, text.size());
      for (; at < end; ++at) text[at] = text[at] == '\n' ? '\n' : ' ';
      --at;
    }
  }
}

void append_compact_json(std::string& out, std::string_view text) {
  json_parser(text).document(nullptr);
  std::size_t kept = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '"') {
      for (++at; text[at] != '"'; ++at) at += text[at] == '\\' ? 1U : 0U;
    } else if (is_json_space(text[at])) {
      out.append(text, kept, at - kept);
      kept = at + 1;
    }
  }
  out.append(text, kept);
}

}  // namespace kafka::schemas
