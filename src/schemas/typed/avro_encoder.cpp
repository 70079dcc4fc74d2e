// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <kafka/decimal.hpp>

#include "base/syntax/uuid_text.hpp"
#include "schemas/avro_binary.hpp"
#include "schemas/avro_logical.hpp"
#include "schemas/avro_writer.hpp"
#include "schemas/typed/avro_plans.hpp"

namespace kafka::schemas {

struct avro_writing {
  output_buffer& buffer;
  /// Confluent's serializers write a whole value of type bytes without its length.
  bool lacks_length;
  std::size_t depth = 0;

  [[nodiscard]] avro_output<output_buffer> out() const noexcept { return avro_output(buffer); }
};

struct avro_write_step {
  /// The most frequent steps need no call.
  enum class shortcut : std::uint8_t { none, int32, int64, float64, string };
  struct part {
    /// Null for a leaf that the schema cannot hold.
    const avro_write_step* step;
    /// The offset of a member, or the branch of a leaf; -1 without a union.
    std::int64_t number = 0;
    std::string_view name = {};
  };

  shortcut quick = shortcut::none;
  void (*write)(const avro_write_step& step, avro_writing& to, const void* from) = nullptr;
  avro_match match = {};
  std::vector<part> parts = {};
  /// The value of each enumerator that the schema has, and its symbol.
  std::vector<std::pair<std::int64_t, std::size_t>> symbols = {};
  /// A default in Avro's encoding.
  std::string text = {};
  unit_change units{};
  /// The nearest decimals that exceed the precision, unless they exceed 128 bits.
  std::optional<decimal> too_low = {};
  std::optional<decimal> too_high = {};
};

namespace {
namespace encoding {

using step = avro_write_step;

KAFKA_ALWAYS_INLINE inline void put_string(avro_writing& to, std::string_view text) {
  if (!is_avro_string(text)) reject_value("a string is not UTF-8");
  to.out().put_bytes(text);
}

KAFKA_ALWAYS_INLINE inline void write(const step& how, avro_writing& to, const void* from) {
  using enum step::shortcut;
  if (how.quick == none) return how.write(how, to, from);
  if (how.quick == string) return put_string(to, *static_cast<const std::string*>(from));
  if (how.quick == float64) return to.out().put_real(load<double>(from));
  to.out().put_long(how.quick == int64 ? load<std::int64_t>(from) : load<std::int32_t>(from));
}

void put_blob(const avro_type& wire, avro_writing& to, std::string_view bytes) {
  wire.is == avro_kind::fixed || to.lacks_length ? to.out().put_fixed(bytes) : to.out().put_bytes(bytes);
}

std::int64_t load_number(const step& how, const void* from) {
  std::int64_t value = load_integer(*how.match.shape, from);
  if (!how.units.apply(value)) reject_value("the schema's unit cannot hold the time exactly; round it first");
  return value;
}

void write_time_text(const step& how, avro_writing& to, const void* from) {
  const avro_type as = time_text_type_for(*how.match.shape);
  char quoted[avro_time_length_max];
  char* const end = write_avro_time(quoted, as, load_number(how, from));
  if (!end) reject_value("the time is outside the years 0 to 9999, or the day");
  std::string_view text(quoted + 1, end - 1);
  if (as.means != avro_logic::timestamp) {
    end[-1] = 'Z';  // in place of the closing quotation mark
    text = std::string_view(quoted + 1, end);
  }
  put_blob(*how.match.wire, to, text);
}

void write_integer(const step& how, avro_writing& to, const void* from) {
  const avro_type& wire = *how.match.wire;
  const std::int64_t value = load_number(how, from);
  if ((!how.match.shape->is_signed && value < 0) ||
      (wire.is == avro_kind::int32 && !std::in_range<std::int32_t>(value)))
    reject_value("the number is out of the range of the schema's " + wire.name);
  if (wire.means == avro_logic::time && (value < 0 || value >= day_nanoseconds / tick_of(wire)))
    reject_value("the schema holds only a time of day");
  to.out().put_long(value);
}

void write_bytes(const step& how, avro_writing& to, const void* from) {
  const avro_type& wire = *how.match.wire;
  const std::string_view bytes = load_bytes(*how.match.shape, from);
  if (wire.is != avro_kind::string) return put_blob(wire, to, bytes);
  if (wire.means == avro_logic::uuid && !parse_uuid_text(bytes)) reject_value("the string is not a UUID");
  put_string(to, bytes);
}

void write_uuid(const step& /*how*/, avro_writing& to, const void* from) {
  if (!to.lacks_length) to.out().put_count(uuid_text_length);
  append_up_to<uuid_text_length>(to.buffer, [&](char* at) { return write_uuid_text(at, load<uuid_bytes>(from)); });
}

/// For a decimal that has more than 128 bits with the schema's scale, or does not fit at all.
void write_wide_decimal(const avro_type& wire, const avro_type& rules, avro_writing& to, const decimal& value) {
  const std::optional<std::string> bytes = parse_avro_decimal(rules, value.str());
  if (!bytes) {
    reject_value("the decimal does not fit the precision " + std::to_string(rules.precision) + " and the scale " +
                 std::to_string(rules.scale));
  }
  put_blob(wire, to, *bytes);
}

void write_decimal(const step& how, avro_writing& to, const void* from) {
  const avro_type& wire = *how.match.wire;
  const avro_type& rules = is_decimal(wire) ? wire : *how.match.own;
  std::optional<decimal> value = *static_cast<const decimal*>(from);
  if (!wire.is_big_decimal) value = value->with_scale(static_cast<std::int32_t>(rules.scale));
  if (!value || (how.too_high && (value->high < 0 ? *value <= *how.too_low : *value >= *how.too_high)))
    return write_wide_decimal(wire, rules, to, *static_cast<const decimal*>(from));
  // Two's complement, with the highest byte first, and without bytes that only repeat the sign.
  char bytes[16];
  char* first = std::end(bytes);
  const std::int64_t sign = value->high >> 63;
  do {
    *--first = static_cast<char>(value->low);
    value->low = value->low >> 8U | static_cast<std::uint64_t>(value->high) << 56U;
    value->high >>= 8;
  } while (value->high != sign || static_cast<std::int64_t>(value->low) != sign ||
           static_cast<signed char>(*first) >> 7 != sign);
  const std::string_view digits(first, std::end(bytes));
  for (std::size_t size = digits.size(); size < wire.size; ++size) to.buffer.push_back(static_cast<char>(sign));
  if (!wire.is_big_decimal) return put_blob(wire, to, digits);
  output_buffer both;
  avro_output(both).put_bytes(digits);
  avro_output(both).put_long(value->scale);
  put_blob(wire, to, both.view());
}

void write_enum(const step& how, avro_writing& to, const void* from) {
  const std::int64_t value = load_integer(*how.match.shape, from);
  for (const auto& [enumerator, symbol] : how.symbols) {
    if (enumerator == value) return to.out().put_count(symbol);
  }
  reject_value(how.match.wire->name + " has no symbol for the value");
}

void write_symbol(const step& how, avro_writing& to, const void* from) {
  const avro_type& wire = *how.match.wire;
  const auto found = wire.indexes.find(*static_cast<const std::string*>(from));
  if (found == wire.indexes.end()) reject_value(wire.name + " has no symbol for the value");
  to.out().put_count(found->second);
}

KAFKA_FLATTEN void write_record(const step& how, avro_writing& to, const void* from) {
  check_avro_depth(++to.depth);
  for (const step::part& each : how.parts) {
    try {
      write(*each.step, to, static_cast<const char*>(from) + each.number);
    } catch (...) {
      rethrow_inside(each.name);
    }
  }
  --to.depth;
}

KAFKA_FLATTEN void write_items(const step& how, avro_writing& to, const void* from) {
  check_avro_depth(++to.depth);
  const type_shape& shape = *how.match.shape;
  const step& items = *how.parts[0].step;
  if (const std::size_t size = size_of(shape, from); size > 0) to.out().put_count(size);
  if (shape.is == shape_kind::array) {
    for_each_item(shape, from, [&](const void* item) { write(items, to, item); });
  } else {
    for_each_entry(shape, from, [&](std::string_view key, const void* item) {
      put_string(to, key);
      write(items, to, item);
    });
  }
  to.out().put_count(0);
  --to.depth;
}

KAFKA_FLATTEN void write_leaf(const step& how, avro_writing& to, const void* from) {
  const std::size_t leaf = find_leaf(how.match.shape, from);
  const step::part& chosen = how.parts[leaf];
  if (!chosen.step)
    reject_value("expected " + name_of(*how.match.wire) + ", but found " + name_of(*how.match.shape->leaves[leaf]));
  if (chosen.number >= 0) to.out().put_long(chosen.number);
  write(*chosen.step, to, from);
}

void compile_record(avro_steps<step>& steps, step& out, const avro_match& match) {
  const avro_type& wire = *match.wire;
  const avro_type& own = *match.own;
  const std::vector<const avro_type::field*> sources = source_fields(own, wire, match.names);
  const std::vector<const type_shape::part*> members = parts_for(*match.shape, own);
  const std::set<const avro_type::field*> written(sources.begin(), sources.end());
  for (const type_shape::part& each : match.shape->parts) {
    const std::optional<std::size_t> at = index_for(each, own);
    if (!at || !written.contains(&own.fields[*at]))
      reject(client_errc::invalid_config, wire.name + " has no field " + each.name + ", whose value would be lost");
  }
  out.write = write_record;
  for (std::size_t at = 0; at < sources.size(); ++at) {
    const avro_type::field& field = wire.fields[at];
    const std::string name = wire.name + '.' + field.name;
    if (const type_shape::part* const member = sources[at] ? members[own.indexes.at(sources[at]->name)] : nullptr) {
      const avro_match inner = match.inner(field.type, sources[at]->type, member->shape);
      out.parts.push_back({steps.step_for(inner, name), member->value, member->name});
      continue;
    }
    if (!field.default_value) reject(client_errc::invalid_config, name + " has neither a member nor a default");
    step& missing = steps.add();
    missing.write = [](const step& how, avro_writing& to, const void*) { to.out().put_fixed(how.text); };
    append_avro_default(missing.text, field);
    out.parts.push_back({&missing});
  }
}

void compile_enum(step& out, const avro_match& match) {
  out.write = write_enum;
  for (const type_shape::part& each : match.shape->parts) {
    const std::optional<std::size_t> own = index_for(each, *match.own);
    const std::optional<std::size_t> symbol =
        own ? index_like(match.own->symbols[*own], *match.own, *match.wire, match.names) : index_for(each, *match.wire);
    if (symbol) out.symbols.emplace_back(each.value, *symbol);
  }
}

/// For types without unions, which fit each other.
void compile_leaf(avro_steps<step>& steps, step& out, const avro_match& match) {
  using enum step::shortcut;
  const avro_type& wire = *match.wire;
  const type_shape& shape = *match.shape;
  switch (shape.is) {
    case shape_kind::null:
      out.write = [](const step&, avro_writing&, const void*) {};
      return;
    case shape_kind::boolean:
      out.write = [](const step&, avro_writing& to, const void* from) { to.out().put_boolean(load<bool>(from)); };
      return;
    case shape_kind::float32:
      out.write = [](const step& how, avro_writing& to, const void* from) {
        const auto value = load<float>(from);
        how.match.wire->is == avro_kind::float32 ? to.out().put_real(value) : to.out().put_real(double{value});
      };
      return;
    case shape_kind::float64:
      out.quick = float64;
      return;
    case shape_kind::decimal:
      out.write = write_decimal;
      if (const avro_type& rules = is_decimal(wire) ? wire : *match.own; !wire.is_big_decimal) {
        const auto scale = static_cast<std::int32_t>(rules.scale);
        out.too_low = decimal(-1, scale - static_cast<std::int32_t>(rules.precision)).with_scale(scale);
        out.too_high = decimal(1, scale - static_cast<std::int32_t>(rules.precision)).with_scale(scale);
      }
      return;
    case shape_kind::uuid:
      out.write = wire.is == avro_kind::fixed ? write_bytes : write_uuid;
      return;
    case shape_kind::string:
    case shape_kind::bytes:
    case shape_kind::fixed:
      out.write = wire.is == avro_kind::enumeration ? write_symbol : write_bytes;
      if (shape.is == shape_kind::string && wire.is == avro_kind::string && wire.means == avro_logic::none)
        out.quick = string;
      return;
    case shape_kind::enumeration:
      return compile_enum(out, match);
    case shape_kind::record:
      return compile_record(steps, out, match);
    case shape_kind::array:
    case shape_kind::map:
      out.write = write_items;
      out.parts = {{steps.step_for(match.inner(wire.items, match.own->items, shape.parts[0].shape))}};
      return;
    default:
      if (wire.is == avro_kind::string || wire.is == avro_kind::bytes) {
        out.write = write_time_text;
        out.units = unit_change(shape.tick, tick_of(time_text_type_for(shape)));
        return;
      }
      out.write = write_integer;
      out.units = unit_change(match.member_tick(), match.wire_tick());
      if (!shape.is_signed || out.units.changes() || wire.means == avro_logic::time) return;
      out.quick = shape.size == 4 ? int32 : shape.size == 8 && wire.is == avro_kind::int64 ? int64 : none;
  }
}

void compile(avro_steps<step>& steps, step& out, const avro_match& match) {
  out.match = match;
  out.write = write_leaf;
  const name_check names = match.names_in_branches();
  const bool has_union = match.wire->is == avro_kind::choice;
  const std::vector<const avro_type*>& of_leaves = steps.pairs_for(match).branches;
  bool holds_any = false;
  for (std::size_t at = 0; at < of_leaves.size(); ++at) {
    step::part& part = out.parts.emplace_back(step::part{nullptr});
    const auto branch =
        of_leaves[at] ? branch_for(*of_leaves[at], *match.wire, names, avro_direction::writing) : std::nullopt;
    if (!branch || is_outranked(*of_leaves[at], *match.own, *match.wire, names)) continue;
    const avro_match chosen{branch_at(*match.wire, *branch), of_leaves[at], match.shape->leaves[at], names};
    if (changes_meaning(chosen)) continue;
    if (!has_union && match.shape->is != shape_kind::choice) {
      out.parts.clear();
      return compile_leaf(steps, out, out.match = chosen);
    }
    part = {steps.step_for(chosen), has_union ? static_cast<std::int64_t>(*branch) : -1};
    holds_any = holds_any || chosen.wire->is != avro_kind::null || of_leaves.size() == 1;
  }
  if (!holds_any)
    reject(client_errc::invalid_config, name_of(*match.own) + " cannot be written as " + name_of(*match.wire));
}

}  // namespace encoding
}  // namespace

avro_encoder::avro_encoder(const avro_match& root)
    : steps_(std::make_unique<avro_steps<avro_write_step>>()),
      root_(&steps_->compile(
          root, [&](avro_write_step& out, const avro_match& match) { encoding::compile(*steps_, out, match); })) {}

avro_encoder::~avro_encoder() = default;

void avro_encoder::encode(const void* from, output_buffer& out) const {
  avro_writing to{out, root_->match.wire->is == avro_kind::bytes};
  encoding::write(*root_, to, from);
}

}  // namespace kafka::schemas
