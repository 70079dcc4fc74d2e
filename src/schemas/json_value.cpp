// SPDX-License-Identifier: Apache-2.0
#include "schemas/json_value.hpp"

#include <algorithm>
#include <charconv>
#include <numeric>

#include "base/syntax/utf8.hpp"
#include "schemas/json_input.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::schemas {
namespace {

/// With a null `out`, its functions only check the text.
class json_parser : public json_input {
 public:
  explicit json_parser(json_input from, std::span<const std::string_view> raw_members = {})
      : json_input(from), raw_members_(raw_members) {}

  void document(json_value* out) {
    value(out, 0);
    expect_end();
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
      content ? read_string(content->text) : void(take_string(nullptr));
    } else if (peek() == '[' || peek() == '{') {
      is = peek() == '[' ? array : object;
      items(content, depth + 1);
    } else if (take("true") || take("false")) {
      is = boolean;
    } else if (!take("null")) {
      is = number;
      take_number();
    }
    if (!out) return;
    out->is = is;
    out->raw = text_.substr(begin, at_ - begin);
  }

 private:
  void items(json_value* out, std::size_t depth) {
    check_json_depth(depth);
    const bool is_object = peek() == '{';
    for (bool has_more = open(is_object); has_more; has_more = next(is_object)) {
      json_value* const item = out ? &out->items.emplace_back() : nullptr;
      if (is_object) {
        const std::string_view name = take_name(item ? &item->name : nullptr);
        if (item) item->name = name;
      }
      value(item, depth);
    }
    if (out && is_object) index_names(*out);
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

  std::span<const std::string_view> raw_members_;
  std::size_t values_ = 0;
  std::vector<std::uint32_t> order_;
};

}  // namespace

void json_input::fail(std::string_view problem) const {
  const std::string why(problem);
  if (text_.find('\n') == std::string_view::npos)
    throw schema_error("invalid JSON", why + " at byte " + std::to_string(at_ + 1));
  const std::string_view before = text_.substr(0, at_);
  const std::size_t line_begin = before.rfind('\n') + 1;
  throw schema_error("invalid JSON", why + " at line " + std::to_string(std::ranges::count(before, '\n') + 1) +
                                         ", column " + std::to_string(at_ - line_begin + 1));
}

void json_input::skip_value(std::size_t depth) {
  json_parser checking(*this);
  checking.value(nullptr, depth);
  at_ = checking.at_;
}

std::string_view json_input::take_any_string(std::string* unescaped) {
  const std::size_t begin = ++at_;
  for (std::size_t plain = begin;;) {
    at_ += plain_json_length(rest());
    const auto byte = static_cast<unsigned char>(peek());
    if (byte == '"' && plain == begin) return text_.substr(begin, at_++ - begin);
    if (byte == '"' || byte == '\\') {
      if (unescaped && plain == begin) unescaped->clear();
      if (unescaped) unescaped->append(text_, plain, at_ - plain);
      ++at_;
      if (byte == '"') return unescaped ? *unescaped : std::string_view();
      escape(unescaped);
      plain = at_;
    } else if (byte < ' ') {
      fail(at_ == text_.size() ? "a string does not end" : "a string has a control character");
    } else {
      const std::size_t length = character_length(rest());
      if (length == 0) fail("the text is not UTF-8");
      at_ += length;
    }
  }
}

void json_input::escape(std::string* out) {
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

std::uint32_t json_input::code_unit() {
  const std::string_view digits = text_.substr(at_, 4);
  std::uint32_t out = 0;
  if (std::from_chars(digits.data(), digits.data() + digits.size(), out, 16).ptr - digits.data() != 4)
    fail("expected four hexadecimal digits");
  at_ += 4;
  return out;
}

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
  json_parser(json_input(text), raw_members).document(&out);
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
  json_parser(json_input(text)).document(nullptr);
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
