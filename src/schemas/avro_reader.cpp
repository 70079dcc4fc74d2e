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
  avro_reader(std::string& out, std::string_view payload, bool keeps_branches)
      : out_(out),
        in_(payload),
        keeps_branches_(keeps_branches),
        // Nulls and empty records take no bytes, so the payload alone does not limit the output.
        out_max_(out.size() + (std::size_t{1} << 20U) + 1000 * std::min<std::size_t>(payload.size(), 255U << 10U)) {}

  void read_all(const avro_type& type) {
    read(type, 0);
    in_.expect_end();
  }

 private:
  void read(const avro_type& type, std::size_t depth) {
    using enum avro_type::kind;
    switch (type.is) {
      case null:
        out_ += "null";
        return;
      case boolean:
        out_ += in_.take_boolean() ? "true" : "false";
        return;
      case int32:
      case int64:
        return read_integer(type);
      case float32:
        return append_real(in_.take_real<float>());
      case float64:
        return append_real(in_.take_real<double>());
      case string:
        return read_string();
      case bytes:
        return append_avro_bytes(out_, type, in_.take_bytes());
      case fixed:
        return append_avro_bytes(out_, type, in_.take_fixed(type.size));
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
    is_time(type) ? append_avro_time(out_, type, value) : append_json_integer(out_, value);
  }

  template <class Real>
  void append_real(Real value) {
    if (!std::isfinite(value)) {
      out_ += std::isnan(value) ? R"("NaN")" : value > 0 ? R"("Infinity")" : R"("-Infinity")";
      return;
    }
    char digits[32];
    const std::string_view text(digits, std::to_chars(digits, digits + sizeof digits, value).ptr);
    out_ += text;
    // In a union, it would otherwise be read as an integer.
    if (std::ranges::none_of(text, [](char one) { return one == '.' || one == 'e'; })) out_ += ".0";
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
    if (out_.back() == ',') out_.pop_back();
    out_ += bracket;
  }

  void read_record(const avro_type& type, std::size_t depth) {
    out_ += '{';
    for (const avro_type::field& each : type.fields) {
      check_limits(depth);
      out_ += each.json_name;
      read(*each.type, depth);
      out_ += ',';
    }
    close('}');
  }

  void read_blocks(const avro_type& type, std::size_t depth) {
    const bool is_map = type.is == avro_type::kind::map;
    out_ += is_map ? '{' : '[';
    while (const std::uint64_t count = in_.take_block()) {
      for (std::uint64_t left = count; left > 0; --left) {
        check_limits(depth);
        if (is_map) {
          read_string();
          out_ += ':';
        }
        read(*type.items, depth);
        out_ += ',';
      }
    }
    close(is_map ? '}' : ']');
  }

  void read_union(const avro_type& type, std::size_t depth) {
    const std::size_t index = in_.take_branch(type.branches.size());
    const avro_type::branch& branch = type.branches[index];
    const std::size_t begin = out_.size();
    if (branch.shown == avro_type::display::wrapped) append_wrapper(out_, *branch.type);
    read(*branch.type, depth);
    if (branch.shown == avro_type::display::plain) return;
    if (branch.shown == avro_type::display::checked) {
      if (!needs_wrapping(type, index, std::string_view(out_).substr(begin), keeps_branches_)) return;
      std::string wrapper;
      append_wrapper(wrapper, *branch.type);
      out_.insert(begin, wrapper);
    }
    out_ += '}';
  }

  static void append_wrapper(std::string& out, const avro_type& type) {
    out += '{';
    append_json_string(out, type.name);
    out += ':';
  }

  std::string& out_;
  avro_input in_;
  bool keeps_branches_;
  std::size_t out_max_;
};

}  // namespace

void append_avro_as_json(std::string& out, const avro_type& type, std::string_view payload, bool keeps_branches) {
  avro_reader(out, payload, keeps_branches).read_all(type);
}

void append_avro_payload_as_json(std::string& out, const avro_type& type, std::string_view payload, bool is_key) {
  if (type.is == avro_type::kind::bytes) return append_avro_bytes(out, type, payload);
  append_avro_as_json(out, type, payload, is_key);
}

}  // namespace kafka::schemas
