// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <kafka/decimal.hpp>
#include <kafka/types.hpp>

#include "base/syntax/uuid_text.hpp"
#include "base/text.hpp"
#include "schemas/avro_binary.hpp"
#include "schemas/avro_logical.hpp"
#include "schemas/avro_writer.hpp"
#include "schemas/typed/avro_plans.hpp"

namespace kafka::schemas {

struct avro_reading {
  avro_input in;
  reading_budget budget;
  /// Confluent's serializers write a whole value of type bytes without its length.
  bool lacks_length;
  std::size_t depth = 0;
};

struct avro_read_step {
  /// The most frequent steps need no call.
  enum class shortcut : std::uint8_t { none, int32, int64, float64, boolean, string };
  struct part {
    const avro_read_step* step;
    std::int64_t offset = 0;
    std::string_view name = {};
  };

  shortcut quick = shortcut::none;
  void (*read)(const avro_read_step& step, avro_reading& from, void* to) = nullptr;
  avro_match match = {};
  std::vector<part> parts = {};
  /// For each symbol of the payload's enum.
  std::vector<const type_shape::part*> enumerators = {};
  /// The same if a string holds the enum.
  std::vector<const std::string*> symbols = {};
  /// A default in Avro's encoding, or why the step fails.
  std::string text = {};
  std::size_t leaf = 0;
  unit_change units{};
};

namespace {
namespace decoding {

using step = avro_read_step;

std::string_view take_string(avro_input& in) {
  const std::string_view out = in.take_bytes();
  if (!is_avro_string(out)) reject(client_errc::malformed_record, "a string is not UTF-8");
  return out;
}

KAFKA_ALWAYS_INLINE inline void read(const step& how, avro_reading& from, void* to) {
  using enum step::shortcut;
  if (how.quick == none) return how.read(how, from, to);
  if (how.quick == string) return assign_text(*static_cast<std::string*>(to), take_string(from.in));
  if (how.quick == int64) return store(to, from.in.take_long());
  if (how.quick == int32) return store(to, from.in.take_int());
  if (how.quick == float64) return store(to, from.in.take_real<double>());
  store(to, from.in.take_boolean());
}

std::int64_t take_integer(const avro_type& wire, avro_input& in) {
  return wire.is == avro_kind::int32 ? in.take_int() : in.take_long();
}

std::string_view take_blob(const avro_type& wire, avro_reading& from) {
  if (wire.is == avro_kind::string) return take_string(from.in);
  if (wire.is == avro_kind::fixed) return from.in.take_fixed(wire.size);
  return from.lacks_length ? from.in.take_fixed(from.in.size()) : from.in.take_bytes();
}

void skip(const avro_type& wire, avro_reading& from) {
  using enum avro_type::kind;
  from.budget.charge(1);
  if (wire.is == boolean) from.in.take_boolean();
  if (wire.is == int32 || wire.is == int64) take_integer(wire, from.in);
  if (wire.is == float32 || wire.is == float64) from.in.take_fixed(wire.is == float32 ? 4 : 8);
  if (wire.is == bytes || wire.is == string) from.in.take_bytes();
  if (wire.is == fixed) from.in.take_fixed(wire.size);
  if (wire.is == enumeration) from.in.take_symbol(wire.symbols.size());
  if (wire.is == choice) skip(*wire.branches[from.in.take_branch(wire.branches.size())].type, from);
  if (wire.is != record && !wire.items) return;
  check_avro_depth(++from.depth);
  for (const avro_type::field& each : wire.fields) skip(*each.type, from);
  while (const std::uint64_t count = wire.items ? from.in.take_block() : 0) {
    for (std::uint64_t at = 0; at < count; ++at) {
      if (wire.is == map) from.in.take_bytes();
      skip(*wire.items, from);
    }
  }
  --from.depth;
}

void store_number(const step& how, std::int64_t value, void* to) {
  if (!how.units.apply(value)) reject_record("the member's unit cannot hold the time exactly");
  if (!store_integer(*how.match.shape, to, value)) reject_record("the number is out of the member's range");
}

void read_integer(const step& how, avro_reading& from, void* to) {
  store_number(how, take_integer(*how.match.wire, from.in), to);
}

void read_time_text(const step& how, avro_reading& from, void* to) {
  const avro_type as = time_text_type_for(*how.match.shape);
  std::string_view text = take_blob(*how.match.wire, from);
  if (as.means != avro_logic::timestamp && text.ends_with('Z')) text.remove_suffix(1);
  const std::optional<std::int64_t> value = parse_avro_time(as, text);
  if (!value) reject_record("the string is not a time that the member can hold exactly");
  store_number(how, *value, to);
}

template <class Real>
void read_real(const step& how, avro_reading& from, void* to) {
  if (how.match.wire->is == avro_kind::float32) return store(to, static_cast<Real>(from.in.take_real<float>()));
  const std::int64_t value = take_integer(*how.match.wire, from.in);
  const auto real = static_cast<Real>(value);
  if (real >= static_cast<Real>(0x1p63) || static_cast<std::int64_t>(real) != value)
    reject_record("the member cannot hold the number exactly");
  store(to, real);
}

void read_bytes(const step& how, avro_reading& from, void* to) {
  const std::string_view bytes = take_blob(*how.match.wire, from);
  if (how.match.own->is == avro_kind::string && !is_avro_string(bytes)) reject_record("the bytes are not UTF-8");
  store_bytes(*how.match.shape, to, bytes);
}

KAFKA_FLATTEN void read_uuid(const step& how, avro_reading& from, void* to) {
  if (!parse_uuid_text(take_blob(*how.match.wire, from), static_cast<uuid*>(to)->bytes))
    reject_record("the string is not a UUID");
}

/// For digits beyond 128 bits, which may still fit without the zeros at the end of their fraction.
KAFKA_NEVER_INLINE decimal wide_decimal(const avro_type& type, std::string_view bytes) {
  std::string text;
  append_avro_bytes(text, type, bytes);
  std::string_view shorter = text;
  if (shorter.find('.') != std::string_view::npos) shorter = trimmed_back(trimmed_back(shorter, "0"), ".");
  const std::optional<decimal> out = decimal::parse(shorter);
  if (!out) reject_record("the decimal has more than 128 bits");
  return *out;
}

KAFKA_FLATTEN void read_decimal(const step& how, avro_reading& from, void* to) {
  const avro_type& wire = *how.match.wire;
  const avro_type& own = *how.match.own;
  const avro_type& rules = is_decimal(wire) ? wire : own;
  const std::string_view bytes = take_blob(wire, from);
  std::string_view digits = bytes;
  auto scale = static_cast<std::int32_t>(rules.scale);
  if (wire.is_big_decimal) {
    avro_input both(digits);
    digits = both.take_bytes();
    scale = both.take_int();
    both.expect_end();
  }
  if (digits.empty()) reject(client_errc::malformed_record, "a decimal has no digits");
  decimal value(static_cast<signed char>(digits[0]), scale);
  for (const char byte : digits.substr(1)) {
    if (value.high >> 55 != value.high >> 63) {
      value = wide_decimal(rules, bytes);
      break;
    }
    value.high = value.high << 8 | static_cast<std::int64_t>(value.low >> 56U);
    value.low = value.low << 8U | static_cast<unsigned char>(byte);
  }
  if (const auto wanted = static_cast<std::int32_t>(own.scale); !own.is_big_decimal && value.scale != wanted) {
    const std::optional<decimal> scaled = value.with_scale(wanted);
    if (!scaled && value.scale > wanted) reject_record("the reader's scale cannot hold the decimal exactly");
    value = scaled.value_or(value);
  }
  *static_cast<decimal*>(to) = value;
}

[[noreturn]] void reject_symbol(const step& how, std::size_t at) {
  reject_record(how.match.own->name + " has no symbol " + how.match.wire->symbols[at]);
}

void read_enum(const step& how, avro_reading& from, void* to) {
  const std::size_t at = from.in.take_symbol(how.enumerators.size());
  if (!how.enumerators[at]) reject_symbol(how, at);
  store_integer(*how.match.shape, to, how.enumerators[at]->value);
}

void read_symbol(const step& how, avro_reading& from, void* to) {
  const std::size_t at = from.in.take_symbol(how.symbols.size());
  if (!how.symbols[at]) reject_symbol(how, at);
  from.budget.charge(1, how.symbols[at]->size());
  assign_text(*static_cast<std::string*>(to), *how.symbols[at]);
}

KAFKA_FLATTEN void read_record(const step& how, avro_reading& from, void* to) {
  check_avro_depth(++from.depth);
  for (const step::part& each : how.parts) {
    try {
      read(*each.step, from, static_cast<char*>(to) + each.offset);
    } catch (...) {
      rethrow_inside(each.name);
    }
  }
  --from.depth;
}

KAFKA_FLATTEN void read_array(const step& how, avro_reading& from, void* to) {
  check_avro_depth(++from.depth);
  const step& items = *how.parts[0].step;
  std::size_t size = 0;
  while (const std::uint64_t count = from.in.take_block()) {
    from.budget.charge(count, items.match.shape->size);
    fill_items(*how.match.shape, to, size, size + static_cast<std::size_t>(count),
               [&](void* item) { return read(items, from, item), true; });
  }
  if (size == 0) truncate(*how.match.shape, to, 0);
  --from.depth;
}

KAFKA_FLATTEN void read_map(const step& how, avro_reading& from, void* to) {
  check_avro_depth(++from.depth);
  const step& items = *how.parts[0].step;
  truncate(*how.match.shape, to, 0);
  std::size_t at = 0;
  while (const std::uint64_t count = from.in.take_block()) {
    from.budget.charge(count, items.match.shape->size + map_entry_bytes);
    try {
      for (std::uint64_t left = count; left > 0; --left, ++at)
        read(items, from, how.match.shape->insert(to, take_string(from.in)));
    } catch (...) {
      rethrow_inside(at);
    }
  }
  --from.depth;
}

KAFKA_FLATTEN void read_leaf(const step& how, avro_reading& from, void* to) {
  if (how.match.wire->is == avro_kind::null) return void(choose_leaf(how.match.shape, to, how.leaf));
  from.budget.charge(1, how.match.shape->leaf_bytes);
  read(*how.parts[0].step, from, choose_leaf(how.match.shape, to, how.leaf));
}

KAFKA_FLATTEN void read_branch(const step& how, avro_reading& from, void* to) {
  const step& chosen = *how.parts[from.in.take_branch(how.parts.size())].step;
  chosen.read == read_leaf ? read_leaf(chosen, from, to) : read(chosen, from, to);
}

void read_default(const step& how, avro_reading& from, void* to) {
  from.budget.charge(1, how.text.size());
  const avro_input payload = std::exchange(from.in, avro_input(how.text));
  try {
    read(*how.parts[0].step, from, to);
  } catch (...) {
    rethrow_for_default();
  }
  from.in = payload;
}

void fail(step& out, std::string why) {
  out.text = std::move(why);
  out.read = [](const step& how, avro_reading&, void*) { reject_record(how.text); };
}

/// The text is made only for a record that fails, because it names each branch of a union.
void reject_other_type(const step& how, avro_reading& /*from*/, void* /*to*/) {
  reject_record("expected " + name_of(*how.match.own) + ", but found " + name_of(*how.match.wire));
}

void compile_record(avro_steps<step>& steps, step& out, const avro_match& match) {
  const avro_type& wire = *match.wire;
  const avro_type& own = *match.own;
  for (const type_shape::part& each : match.shape->parts) {
    if (!index_for(each, own)) reject(client_errc::invalid_config, own.name + " has no field " + each.name);
  }
  out.read = read_record;
  for (const avro_type::field& each : wire.fields) out.parts.push_back({nullptr, 0, each.name});
  const std::vector<const avro_type::field*> sources = source_fields(wire, own, match.names);
  const std::vector<const type_shape::part*> members = parts_for(*match.shape, own);
  for (std::size_t at = 0; at < sources.size(); ++at) {
    const avro_type::field& field = own.fields[at];
    const type_shape::part* const member = members[at];
    if (!member) continue;
    const auto step_from = [&](const avro_type* type) {
      return steps.step_for(match.inner(type, field.type, member->shape), own.name + '.' + field.name);
    };
    if (sources[at]) {
      out.parts[wire.indexes.at(sources[at]->name)] = {step_from(sources[at]->type), member->value, field.name};
      continue;
    }
    step& missing = steps.add();
    out.parts.push_back({&missing, member->value, field.name});
    if (field.default_value) {
      missing = {.read = read_default, .parts = {{step_from(field.type)}}};
      append_avro_default(missing.text, field);
    } else {
      fail(missing, "it is missing, and has no default");
    }
  }
  for (std::size_t at = 0; at < wire.fields.size(); ++at) {
    if (out.parts[at].step) continue;
    out.parts[at].step =
        &(steps.add() = {.read = [](const step& how, avro_reading& from, void*) { skip(*how.match.wire, from); },
                         .match = {wire.fields[at].type, nullptr, nullptr, match.names}});
  }
}

/// The index in the application's own enum as which a symbol of the payload is read.
std::optional<std::size_t> own_symbol_for(const std::string& symbol, const avro_match& match) {
  const avro_type& own = *match.own;
  const std::optional<std::size_t> same = index_like(symbol, *match.wire, own, match.names);
  return same ? same : index_like(own.default_symbol, own, own, name_check::exact);
}

void compile_enum(step& out, const avro_match& match) {
  const std::vector<const type_shape::part*> enumerators = parts_for(*match.shape, *match.own);
  for (std::size_t at = 0; at < enumerators.size(); ++at) {
    if (!enumerators[at])
      reject(client_errc::invalid_config, match.shape->name + " has no enumerator " + match.own->symbols[at]);
  }
  out.read = read_enum;
  for (const std::string& each : match.wire->symbols) {
    const std::optional<std::size_t> at = own_symbol_for(each, match);
    out.enumerators.push_back(at ? enumerators[*at] : nullptr);
  }
}

void compile_enum_in_string(step& out, const avro_match& match) {
  out.read = read_symbol;
  for (const std::string& each : match.wire->symbols) {
    if (match.own->is == avro_kind::string) {
      out.symbols.push_back(&each);
      continue;
    }
    const std::optional<std::size_t> at = own_symbol_for(each, match);
    out.symbols.push_back(at ? &match.own->symbols[*at] : nullptr);
  }
}

/// For types without unions, which fit each other.
void compile_leaf(avro_steps<step>& steps, step& out, const avro_match& match) {
  using enum step::shortcut;
  const avro_kind wire = match.wire->is;
  const type_shape& shape = *match.shape;
  switch (shape.is) {
    case shape_kind::null:
      out.read = [](const step&, avro_reading&, void*) {};
      return;
    case shape_kind::boolean:
      out.quick = boolean;
      return;
    case shape_kind::float32:
      out.read = read_real<float>;
      return;
    case shape_kind::float64:
      out.read = read_real<double>;
      out.quick = wire == avro_kind::float64 ? float64 : none;
      return;
    case shape_kind::decimal:
      out.read = read_decimal;
      return;
    case shape_kind::uuid:
      out.read = wire != avro_kind::fixed ? read_uuid : +[](const step&, avro_reading& from, void* to) {
        store(to, load<uuid_bytes>(from.in.take_fixed(sizeof(uuid_bytes)).data()));
      };
      return;
    case shape_kind::string:
    case shape_kind::bytes:
    case shape_kind::fixed:
      if (wire == avro_kind::enumeration) return compile_enum_in_string(out, match);
      out.read = read_bytes;
      out.quick = wire == avro_kind::string && shape.is == shape_kind::string ? string : none;
      return;
    case shape_kind::enumeration:
      return compile_enum(out, match);
    case shape_kind::record:
      return compile_record(steps, out, match);
    case shape_kind::array:
    case shape_kind::map:
      out.read = shape.is == shape_kind::map ? read_map : read_array;
      out.parts = {{steps.step_for(match.inner(match.wire->items, match.own->items, shape.parts[0].shape))}};
      return;
    default:
      if (wire == avro_kind::string || wire == avro_kind::bytes) {
        out.read = read_time_text;
        out.units = unit_change(tick_of(time_text_type_for(shape)), shape.tick);
        return;
      }
      out.read = read_integer;
      out.units = unit_change(match.wire_tick(), match.member_tick());
      if (shape.is_signed && !out.units.changes() && shape.size == (wire == avro_kind::int32 ? 4 : 8))
        out.quick = shape.size == 4 ? int32 : int64;
  }
}

void compile(avro_steps<step>& steps, step& out, const avro_match& match) {
  out.match = match;
  const name_check names = match.names_in_branches();
  const leaf_pairs& pairs = steps.pairs_for(match);
  if (match.wire->is == avro_kind::choice) {
    out.read = read_branch;
    for (const avro_type::branch& each : match.wire->branches) {
      const avro_match inner{each.type, match.own, match.shape, names};
      if (is_outranked(*each.type, *match.wire, *match.own, names)) {
        out.parts.push_back({&(steps.add() = {.read = reject_other_type, .match = inner})});
      } else {
        out.parts.push_back({steps.step_for(inner)});
      }
    }
    return;
  }
  const std::optional<std::size_t> branch = branch_for(*match.wire, *match.own, names, avro_direction::reading);
  if (!branch) {
    out.read = reject_other_type;
    return;
  }
  const avro_type* const own = branch_at(*match.own, *branch);
  out.leaf = pairs.leaves.at(own);
  const avro_match chosen{match.wire, own, match.shape->leaves[out.leaf], names};
  if (match.shape->is == shape_kind::choice) {
    out.read = read_leaf;
    out.parts = {{steps.step_for(chosen)}};
  } else if (changes_meaning(chosen)) {
    fail(out, "the " + name_of(*match.shape) + " cannot hold this " + name_of(*match.wire));
  } else {
    compile_leaf(steps, out, out.match = chosen);
  }
}

}  // namespace decoding
}  // namespace

avro_decoder::avro_decoder(const avro_match& root)
    : steps_(std::make_unique<avro_steps<avro_read_step>>()),
      root_(&steps_->compile(
          root, [&](avro_read_step& out, const avro_match& match) { decoding::compile(*steps_, out, match); })) {}

avro_decoder::~avro_decoder() = default;

KAFKA_FLATTEN void avro_decoder::decode(std::string_view payload, void* to) const {
  avro_reading from{avro_input(payload), reading_budget(payload.size()), root_->match.wire->is == avro_kind::bytes};
  decoding::read(*root_, from, to);
  from.in.expect_end();
}

}  // namespace kafka::schemas
