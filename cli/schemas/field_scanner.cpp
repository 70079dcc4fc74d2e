// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/field_scanner.hpp"

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include <boost/json/basic_parser_impl.hpp>

namespace kafka::cli {

/// The handler for boost::json::basic_parser.
class field_events {
 public:
  using code = boost::system::error_code;
  using piece = boost::json::string_view;
  using kind = json_value::kind;
  static constexpr std::size_t max_object_size = SIZE_MAX;
  static constexpr std::size_t max_array_size = SIZE_MAX;
  static constexpr std::size_t max_key_size = SIZE_MAX;
  static constexpr std::size_t max_string_size = SIZE_MAX;

  explicit field_events(std::span<const field_condition> conditions) {
    fields_.reserve(conditions.size());
    for (const field_condition& each : conditions) fields_.push_back({&each, each.path()});
  }

  [[nodiscard]] field_result result(std::size_t condition) const noexcept { return fields_[condition].result; }

  bool on_document_begin(code&) {
    depth_ = 0;
    pieces_.clear();
    for (field& each : fields_) each = {each.condition, each.path};
    return true;
  }
  bool on_object_begin(code&) { return open(kind::object); }
  bool on_array_begin(code&) { return open(kind::array); }
  bool on_object_end(std::size_t, code&) { return close(); }
  bool on_array_end(std::size_t, code&) { return close(); }
  bool on_key_part(piece text, std::size_t, code&) { return keep(text); }
  bool on_string_part(piece text, std::size_t, code&) { return keep(text); }
  bool on_number_part(piece text, code&) { return keep(text); }
  bool on_key(piece text, std::size_t, code&);
  bool on_string(piece text, std::size_t, code&) { return value(kind::string, text); }
  bool on_int64(std::int64_t, piece text, code&) { return value(kind::number, text); }
  bool on_uint64(std::uint64_t, piece text, code&) { return value(kind::number, text); }
  bool on_double(double, piece text, code&) { return value(kind::number, text); }
  bool on_bool(bool is_true, code&) { return value(kind::boolean, is_true ? "true" : "false"); }
  bool on_null(code&) { return value(kind::null, "null"); }
  static bool on_comment_part(piece, code&) { return true; }
  static bool on_comment(piece, code&) { return true; }
  static bool on_document_end(code&) { return true; }

 private:
  struct field {
    const field_condition* condition;
    std::span<const field_condition::step> path;
    /// How many steps the path has in common with that of the current value.
    std::size_t common = 0;
    field_result result = field_result::missing;
  };

  /// Moves to the next member or element of the innermost container.
  template <class IsStep>
  void enter(const IsStep& is_step) {
    for (field& each : fields_) {
      if (each.common + 1 < depth_ || each.path.size() < depth_) continue;
      each.common = is_step(each.path[depth_ - 1]) ? depth_ : depth_ - 1;
      if (each.common == depth_) each.result = field_result::missing;
    }
  }
  std::string_view whole(piece last) {
    if (pieces_.empty()) return {last.data(), last.size()};
    keep(last);
    return pieces_;
  }
  bool keep(piece text);
  bool value(kind is, piece text);
  bool open(kind is) {
    value(is, {});
    next_index_[++depth_] = is == kind::array ? 0 : -1;
    return true;
  }
  bool close() {
    --depth_;
    return true;
  }

  std::vector<field> fields_;
  std::size_t depth_ = 0;
  /// For each depth; -1 outside arrays.
  std::array<std::int64_t, schemas::json_depth_max + 2> next_index_{-1};
  /// Text with escapes arrives in several pieces.
  std::string pieces_;
};

bool field_events::keep(piece text) {
  pieces_.append(text.data(), text.size());
  return true;
}

bool field_events::on_key(piece text, std::size_t, code&) {
  enter([name = whole(text)](const field_condition::step& step) { return step.name == name; });
  pieces_.clear();
  return true;
}

bool field_events::value(kind is, piece text) {
  if (next_index_[depth_] >= 0)
    enter([index = next_index_[depth_]++](const field_condition::step& step) { return step.index == index; });
  const std::string_view content = whole(text);
  for (field& each : fields_) {
    if (each.common == depth_ && each.path.size() == depth_) each.result = each.condition->check(is, content);
  }
  pieces_.clear();
  return true;
}

struct field_scanner::state {
  state(const boost::json::parse_options& options, std::span<const field_condition> conditions)
      : parser(options, conditions) {}

  boost::json::basic_parser<field_events> parser;
};

field_scanner::field_scanner(std::span<const field_condition> conditions) {
  boost::json::parse_options options;
  options.max_depth = schemas::json_depth_max;
  // A name in Latin-1 must not hide the record from a search for its id.
  options.allow_invalid_utf8 = true;
  state_ = std::make_unique<state>(options, conditions);
}

field_scanner::~field_scanner() = default;

bool field_scanner::scan(std::string_view text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  if (text.empty()) return false;
  state_->parser.reset();
  field_events::code failure;
  return state_->parser.write_some(false, text.data(), text.size(), failure) == text.size() && !failure;
}

field_result field_scanner::result(std::size_t condition) const noexcept {
  return state_->parser.handler().result(condition);
}

}  // namespace kafka::cli
