// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/syntax/base64.hpp"
#include "base/syntax/uuid_text.hpp"
#include "schemas/json_input.hpp"
#include "schemas/json_scalars.hpp"
#include "schemas/typed/decimal_text.hpp"
#include "schemas/typed/json_plan.hpp"
#include "schemas/typed/unit_change.hpp"

namespace kafka::schemas {
namespace {

class json_encoder {
 public:
  explicit json_encoder(output_buffer& out) : out_(out) {}

  void write(const json_step& how, const void* from) {
    const type_shape& shape = *how.shape;
    switch (how.is) {
      case shape_kind::null:
        return out_.append("null");
      case shape_kind::boolean:
        return load<bool>(from) ? out_.append("true") : out_.append("false");
      case shape_kind::integer:
        return append_up_to<20>(out_, [&, value = load_integer(shape, from)](char* at) {
          return shape.is_signed ? std::to_chars(at, at + 20, value).ptr
                                 : std::to_chars(at, at + 20, static_cast<std::uint64_t>(value)).ptr;
        });
      case shape_kind::float32:
        return write_real(load<float>(from));
      case shape_kind::float64:
        return write_double(load<double>(from));
      case shape_kind::decimal:
        return append_up_to<decimal_length_max>(
            out_, [&](char* at) { return write_decimal(at, *static_cast<const decimal*>(from)); });
      case shape_kind::enumeration:
        return write_enum(how, load_integer(shape, from));
      case shape_kind::string:
        return write_string(*static_cast<const std::string*>(from));
      case shape_kind::uuid:
        out_.push_back('"');
        append_up_to<uuid_text_length>(out_, [&](char* at) { return write_uuid_text(at, load<uuid_bytes>(from)); });
        return out_.push_back('"');
      case shape_kind::fixed:
      case shape_kind::bytes:
        out_.push_back('"');
        append_base64(out_, load_bytes(shape, from));
        return out_.push_back('"');
      case shape_kind::array:
      case shape_kind::map:
      case shape_kind::record:
        return write_items(how, from);
      case shape_kind::choice:
        return write_leaf(how, from);
      default:
        return write_time(how, load_integer(shape, from));
    }
  }

 private:
  void write_string(std::string_view text) {
    if (!append_json_string(out_, text)) reject_value("a string is not UTF-8");
  }

  template <class Real>
  void write_real(Real value) {
    if (!std::isfinite(value)) reject_value("JSON has neither NaN nor infinity");
    char* const begin = out_.room(32);
    char* const end = std::to_chars(begin, begin + 32, value).ptr;
    out_.advance_to(end);
    // In a variant, it would otherwise be read as an integer.
    if (std::none_of(begin, end, [](char one) { return one == '.' || one == 'e'; })) out_.append(".0");
  }

  void write_double(double value) {
    if (!append_short_double(out_, value)) write_real(value);
  }

  void write_time(const json_step& how, std::int64_t value) {
    char* const begin = out_.room(avro_time_length_max);
    const bool fits = unit_change(how.shape->tick, tick_of(how.time)).apply(value);
    char* const end = fits ? write_avro_time(begin, how.time, value) : nullptr;
    if (!end)
      reject_value(how.is == shape_kind::time ? "JSON holds only a time of day" : "the year is not from 0 to 9999");
    out_.advance_to(end);
  }

  void write_enum(const json_step& how, std::int64_t value) {
    const type_shape& shape = *how.shape;
    for (std::size_t at = 0; at < shape.parts.size(); ++at) {
      if (shape.parts[at].value == value) return write_string(how.symbols[at]);
    }
    reject_value(shape.name + " has no enumerator for the value");
  }

  void write_leaf(const json_step& how, const void* from) {
    const json_step& leaf = *how.parts[find_leaf(how.shape, from)].step;
    if (leaf.is_excluded)
      reject_value("the schema allows no " +
                   (leaf.is == shape_kind::record ? leaf.shape->name : std::string(json_type_of(*leaf.shape))));
    write(leaf, from);
  }

  void write_members(const json_step& how, const void* from) {
    using if_empty = json_step::if_empty;
    for (const json_step::part& each : how.parts) {
      const void* const member = static_cast<const char*>(from) + each.offset;
      try {
        if (const void* leaf = member; each.when_empty != if_empty::null && find_leaf(each.step->shape, leaf) == 0) {
          if (each.when_empty == if_empty::omit) continue;
          reject_value("the schema requires it, and allows no null");
        }
        out_.append(each.label);
        write(*each.step, member);
        out_.push_back(',');
      } catch (...) {
        rethrow_inside(each.name);
      }
    }
  }

  KAFKA_NEVER_INLINE void write_items(const json_step& how, const void* from) {
    check_json_depth(++depth_);
    out_.push_back(how.is == shape_kind::array ? '[' : '{');
    if (how.is == shape_kind::record) {
      write_members(how, from);
    } else if (how.is == shape_kind::array) {
      for_each_item(*how.shape, from, [&](const void* item) {
        write(*how.parts[0].step, item);
        out_.push_back(',');
      });
    } else {
      for_each_entry(*how.shape, from, [&](std::string_view key, const void* item) {
        write_string(key);
        out_.push_back(':');
        write(*how.parts[0].step, item);
        out_.push_back(',');
      });
    }
    if (out_.view().back() == ',') out_.advance_to(out_.room(0) - 1);
    out_.push_back(how.is == shape_kind::array ? ']' : '}');
    --depth_;
  }

  output_buffer& out_;
  std::size_t depth_ = 0;
};

}  // namespace

void json_plan::encode(const void* from, output_buffer& out) const {
  json_encoder(out).write(*root_, from);
}

}  // namespace kafka::schemas
