// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/field_condition.hpp"

#include <stdexcept>

#include "base/text.hpp"
#include "cli/schemas/json.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

/// ~0 and ~1 are escapes of the pointer, unless there is no other operator, as in /phone~123.
std::size_t find_operator(std::string_view text) {
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::string_view next = text.substr(at, 2);
    if (next == "~0" || next == "~1") continue;
    if (next == "!=" || next == "!~" || next.find_first_of("=<>~") == 0) return at;
  }
  return text.rfind('~');
}

std::vector<field_condition::step> steps_of_pointer(std::string_view pointer) {
  std::vector<field_condition::step> path;
  for (std::size_t at = 0; at < pointer.size(); ++at) {
    if (pointer[at] == '/') {
      path.push_back({{}, -1});
    } else if (pointer[at] == '~') {
      path.back().name += pointer[++at] == '0' ? '~' : '/';
    } else {
      path.back().name += pointer[at];
    }
  }
  for (auto& [name, index] : path) {
    if (const auto number = parse_integer(name); number && std::to_string(*number) == name) index = *number;
  }
  return path;
}

}  // namespace

field_condition::field_condition(std::string_view text) {
  try {
    parse(text);
  } catch (const std::invalid_argument& why) {
    throw usage_error("--where '" + std::string(text) + "': " + why.what());
  }
}

void field_condition::parse(std::string_view text) {
  const std::size_t at = find_operator(text);
  if (at == std::string_view::npos)
    throw std::invalid_argument("expected =, !=, <, > or ~, as in /customer/id=42; in a shell, < and > need quotes");
  if (at > 0 && text[0] != '/') throw std::invalid_argument("the field must be a JSON Pointer, such as /customer/id");
  pointer_ = text.substr(0, at);
  path_ = steps_of_pointer(pointer_);
  operator_ = text[at];
  // Otherwise these would silently compare with a text that begins with their last character.
  for (const char* foreign : {"==", "!==", "<=", ">=", "=>", "<>", "=~", "~=", "!~"}) {
    if (text.substr(at).starts_with(foreign))
      throw std::invalid_argument(std::string(foreign) +
                                  " is not an operator; use =, !=, <, > or ~, or put the text in double quotes");
  }
  text.remove_prefix(at + (operator_ == '!' ? 2 : 1));
  if (pointer_.ends_with(' ') || text.starts_with(' '))
    throw std::invalid_argument("remove the spaces around the operator, or put the text in double quotes");
  parse_operand(text);
}

void field_condition::parse_operand(std::string_view text) {
  is_quoted_ = text.starts_with('"');
  try {
    operand_ = is_quoted_ ? parse_json(text).text : std::string(text);
    if (operator_ == '~') expression_.emplace(operand_);
  } catch (const schema_error& why) {
    throw std::invalid_argument(std::string("text in double quotes must be a JSON string: ") + why.what());
  } catch (const std::invalid_argument& why) {
    throw std::invalid_argument(std::string("not a valid regular expression: ") + why.what());
  }
  std::string digits(text);
  // As text, .5 would be less than "0.1".
  if (const std::size_t at = text.starts_with('-') ? 1 : 0; text.size() > at + 1 && text[at] == '.')
    digits.insert(at, 1, '0');
  number_ = exact_number::parse(digits);
  if (number_) integer_ = number_->to_integer();
}

std::optional<int> field_condition::compare_number(std::string_view text) const {
  if (!number_) return std::nullopt;
  if (integer_) {
    if (const auto value = parse_integer(text)) return *value < *integer_ ? -1 : *value > *integer_ ? 1 : 0;
  }
  const auto value = exact_number::parse(text);
  if (!value) return std::nullopt;
  return value->compare(*number_);
}

field_result field_condition::check(json_value::kind is, std::string_view text) const {
  using kind = json_value::kind;
  const auto result_of = [](bool holds) { return holds ? field_result::matches : field_result::differs; };
  if (is == kind::array || is == kind::object || (is_quoted_ && is != kind::string))
    return operator_ == '!' ? field_result::matches : field_result::incomparable;
  if (expression_) return is == kind::null ? field_result::incomparable : result_of(expression_->finds(text));
  if (operator_ == '=' || operator_ == '!') {
    const bool is_equal = is == kind::number ? compare_number(text) == 0 : text == operand_;
    return result_of(is_equal == (operator_ == '='));
  }
  // A string may be a number too, because Protobuf's JSON has 64-bit integers as strings.
  const std::optional<int> order = is == kind::string && !number_ ? text.compare(operand_) : compare_number(text);
  if (!order) return field_result::incomparable;
  return result_of(operator_ == '<' ? *order < 0 : *order > 0);
}

}  // namespace kafka::cli
