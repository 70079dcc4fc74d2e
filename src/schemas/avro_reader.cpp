// SPDX-License-Identifier: Apache-2.0
#include "schemas/avro_reader.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "schemas/avro_binary.hpp"
#include "schemas/avro_logical.hpp"
#include "schemas/avro_unions.hpp"
#include "schemas/json_scalars.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::schemas {
namespace {

class avro_reader {
 public:
  avro_reader(std::string_view payload, bool keeps_branches)
      : in_(payload),
        keeps_branches_(keeps_branches),
        // Nulls and empty records take no bytes, so the payload alone does not limit the output.
        out_max_((std::size_t{1} << 20U) + 1000 * std::min<std::size_t>(payload.size(), 255U << 10U)) {}

  /// The text lives as long as this object.
  std::string_view read_all(const avro_type& type) {
    read(type, 0);
    in_.expect_end();
    return out_.view();
  }

 private:
  void read(const avro_type& type, std::size_t depth) {
    using enum avro_type::kind;
    switch (type.is) {
      case null:
        return out_.append("null");
      case boolean:
        return in_.take_boolean() ? out_.append("true") : out_.append("false");
      case int32:
      case int64:
        return read_integer(type);
      case float32:
        return append_real(in_.take_real<float>());
      case float64:
        return append_double(in_.take_real<double>());
      case string:
        return read_string();
      case bytes:
        return append_bytes(type, in_.take_bytes());
      case fixed:
        return append_bytes(type, in_.take_fixed(type.size));
      case enumeration:
        append_json_string(out_, type.symbols[in_.take_symbol(type.symbols.size())]);
        return;
      case record:
        return read_record(type, depth + 1);
      case array:
      case map:
        return read_blocks(type, depth + 1);
      case choice:
        return read_union(type, depth);
    }
  }

  void read_integer(const avro_type& type) {
    const std::int64_t value = type.is == avro_type::kind::int32 ? in_.take_int() : in_.take_long();
    append_up_to<avro_time_length_max>(out_, [&](char* at) {
      char* const end = is_time(type) ? write_avro_time(at, type, value) : nullptr;
      return end ? end : std::to_chars(at, at + avro_time_length_max, value).ptr;
    });
  }

  template <class Real>
  void append_real(Real value) {
    if (!std::isfinite(value))
      return out_.append(std::isnan(value) ? R"("NaN")" : value > 0 ? R"("Infinity")" : R"("-Infinity")");
    char digits[32];
    const std::string_view text(digits, std::to_chars(digits, digits + sizeof digits, value).ptr);
    out_.append(text);
    // In a union, it would otherwise be read as an integer.
    if (std::ranges::none_of(text, [](char one) { return one == '.' || one == 'e'; })) out_.append(".0");
  }

  void append_double(double value) {
    // The shortest text of a round number has an exponent.
    const bool may_be_round = std::abs(value) >= 1e5 && std::trunc(value) == value;
    if (may_be_round || !append_short_double(out_, value)) append_real(value);
  }

  void append_bytes(const avro_type& type, std::string_view bytes) {
    scratch_.clear();
    append_avro_bytes(scratch_, type, bytes);
    out_.append(scratch_);
  }

  void read_string() {
    if (!append_json_string(out_, in_.take_bytes())) throw schema_error("a string is not UTF-8");
  }

  void check_limits(std::size_t depth) const {
    check_avro_depth(depth);
    if (out_.size() > out_max_) throw schema_error("the value's JSON is too large for the size of its payload");
  }

  /// Ends an array or object, each of whose items was followed by a comma.
  void close(char bracket) {
    if (out_.view().back() == ',') out_.advance_to(out_.room(0) - 1);
    out_.push_back(bracket);
  }

  void read_record(const avro_type& type, std::size_t depth) {
    out_.push_back('{');
    for (const avro_type::field& each : type.fields) {
      check_limits(depth);
      out_.append(each.json_name);
      read(*each.type, depth);
      out_.push_back(',');
    }
    close('}');
  }

  void read_blocks(const avro_type& type, std::size_t depth) {
    const bool is_map = type.is == avro_type::kind::map;
    out_.push_back(is_map ? '{' : '[');
    while (const std::uint64_t count = in_.take_block()) {
      for (std::uint64_t left = count; left > 0; --left) {
        check_limits(depth);
        if (is_map) {
          read_string();
          out_.push_back(':');
        }
        read(*type.items, depth);
        out_.push_back(',');
      }
    }
    close(is_map ? '}' : ']');
  }

  void read_union(const avro_type& type, std::size_t depth) {
    const std::size_t index = in_.take_branch(type.branches.size());
    const avro_type::branch& branch = type.branches[index];
    const std::size_t begin = out_.size();
    if (branch.shown == avro_type::display::wrapped) append_wrapper(*branch.type);
    read(*branch.type, depth);
    if (branch.shown == avro_type::display::plain) return;
    if (branch.shown == avro_type::display::checked) {
      if (!needs_wrapping(type, index, out_.view().substr(begin), keeps_branches_)) return;
      scratch_ = out_.view().substr(begin);
      out_.advance_to(out_.room(0) - scratch_.size());
      append_wrapper(*branch.type);
      out_.append(scratch_);
    }
    out_.push_back('}');
  }

  void append_wrapper(const avro_type& type) {
    out_.push_back('{');
    append_json_string(out_, type.name);
    out_.push_back(':');
  }

  output_buffer out_;
  std::string scratch_;
  avro_input in_;
  bool keeps_branches_;
  std::size_t out_max_;
};

}  // namespace

void append_avro_as_json(std::string& out, const avro_type& type, std::string_view payload, bool keeps_branches) {
  out += avro_reader(payload, keeps_branches).read_all(type);
}

void append_avro_payload_as_json(std::string& out, const avro_type& type, std::string_view payload, bool is_key) {
  if (type.is == avro_type::kind::bytes) return append_avro_bytes(out, type, payload);
  append_avro_as_json(out, type, payload, is_key);
}

}  // namespace kafka::schemas
