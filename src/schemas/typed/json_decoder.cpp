// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <bit>
#include <bitset>
#include <cfloat>
#include <cmath>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include <kafka/decimal.hpp>

#include "base/syntax/base64.hpp"
#include "base/syntax/uuid_text.hpp"
#include "base/text.hpp"
#include "schemas/avro_scalars.hpp"
#include "schemas/json_input.hpp"
#include "schemas/typed/json_plan.hpp"
#include "schemas/typed/unit_change.hpp"
#include "system/number.hpp"

namespace kafka::schemas {
namespace {

bool store_json_integer(const type_shape& shape, std::string_view text, void* to) {
  if (const auto value = parse_integer(text)) return store_integer(shape, to, *value);
  // Such as 1.0 or 1e3, or beyond INT64_MAX.
  const std::optional<decimal> exact = decimal::parse(text);
  const std::optional<decimal> whole = exact ? exact->with_scale(0) : std::nullopt;
  if (whole && whole->high == 0 && !shape.is_signed && shape.size == 8) return store(to, whole->low), true;
  return whole && whole->unscaled(0) && store_integer(shape, to, *whole->unscaled(0));
}

bool store_json_float(std::string_view text, void* to) {
  std::optional<double> value = system::parse_double(text);
  if (!value) return false;
  // Rounding twice gives another result only if the double is halfway between two floats.
  const bool is_halfway = (std::bit_cast<std::uint64_t>(*value) & 0x1FFF'FFFFU) == 0x1000'0000U;
  if (*value != 0 && (is_halfway || std::abs(*value) < double{FLT_MIN} || std::abs(*value) > double{FLT_MAX})) {
    value = avro_real_of({.is = avro_type::kind::float32}, {.raw = text});
    if (value.value_or(0) == 0) return false;
  }
  store(to, static_cast<float>(*value));
  return true;
}

bool store_json_time(const json_step& how, std::string_view text, void* to) {
  constexpr std::size_t date_size = 10;
  if (how.is == shape_kind::timestamp && text.find_first_of("Zz+-", date_size) == std::string_view::npos) return false;
  std::optional<std::int64_t> value = parse_avro_time(how.time, text);
  return value && unit_change(tick_of(how.time), how.shape->tick).apply(*value) &&
         store_integer(*how.shape, to, *value);
}

/// Jackson writes an Instant as seconds with a fraction. A whole number could have any unit.
bool store_json_epoch(const json_step& how, std::string_view text, void* to) {
  const bool is_seconds = text.find_first_of(".-", 1) != std::string_view::npos;
  if (!is_seconds && !how.has_milliseconds)
    reject_record(R"(a whole number is a sys_time only if a schema gives its unit with "format":"utc-millisec")");
  const std::optional<decimal> number = decimal::parse(text);
  constexpr std::int64_t year_10000 = 253'402'300'800;
  if (!number || (is_seconds && (*number >= decimal(year_10000, 0) || *number <= decimal(-year_10000, 0))))
    return false;
  // Some versions of Jackson write half a second before 1970 as -1.5.
  if (is_seconds && number->high < 0 && !number->unscaled(0))
    reject_record("before 1970, writers disagree on what a fraction of a second means");
  std::optional<std::int64_t> value = number->unscaled(is_seconds ? static_cast<std::int32_t>(how.time.scale) : 0);
  return value && unit_change(is_seconds ? tick_of(how.time) : 1'000'000, how.shape->tick).apply(*value) &&
         store_integer(*how.shape, to, *value);
}

/// Jackson writes a local time as an array of its parts, down to nanoseconds, without the last two if they are 0.
bool read_json_time_parts(const json_step& how, json_input& in, void* to) {
  char text[] = "0000-00-00T00:00:00.000000000";
  constexpr std::size_t ends[] = {4, 7, 10, 13, 16, 19, 29};
  const auto begin_of = [&](std::size_t part) { return part == 0 ? 0 : ends[part - 1] + 1; };
  const std::size_t first = how.is == shape_kind::time ? 3 : 0;
  const std::size_t least = how.is == shape_kind::date ? 3 : 5;
  const std::size_t most = how.is == shape_kind::date ? 3 : 7;
  std::size_t at = first;
  for (bool has_more = in.open(false); has_more; has_more = in.next(false), ++at) {
    in.skip_spaces();
    if (at == most || in.peek() < '0' || in.peek() > '9') return false;
    const std::string_view digits = in.take_number();
    if (digits.size() > ends[at] - begin_of(at) || digits.find_first_of(".eE") != std::string_view::npos) return false;
    std::ranges::copy(digits, text + ends[at] - digits.size());
  }
  return at >= least && store_json_time(how, {text + begin_of(first), text + ends[most - 1]}, to);
}

bool store_json_bytes(const type_shape& shape, std::string_view text, void* to) {
  struct bounded {
    char* at;
    std::size_t size;
    std::size_t count = 0;
    void push_back(char one) {
      if (count++ < size) *at++ = one;
    }
  };
  const std::size_t size = trimmed_back(text, "=").size() * 3 / 4;
  if (shape.is == shape_kind::fixed && size != shape.size) return false;
  bounded out{static_cast<char*>(shape.is == shape_kind::bytes ? shape.prepare(to, size) : to), size};
  // Without padding, most words would be valid base64.
  return text.size() % 4 == 0 && decode_any_base64(text, out) && out.count == size;
}

/// `text` is a number, or the characters of a string. False if the member cannot hold it.
bool store_json_scalar(const json_step& how, std::string_view text, void* to) {
  const auto store_any = [to](const auto& value) { return value && (store(to, *value), true); };
  switch (how.is) {
    case shape_kind::integer:
      return store_json_integer(*how.shape, text, to);
    case shape_kind::float64:
      return store_any(system::parse_double(text));
    case shape_kind::float32:
      return store_json_float(text, to);
    case shape_kind::decimal:
      return store_any(decimal::parse(text));
    case shape_kind::uuid:
      return store_any(parse_uuid_text(text));
    case shape_kind::enumeration: {
      const type_shape::part* const found = part_named(*how.shape, text);
      return found && (store_integer(*how.shape, to, found->value), true);
    }
    case shape_kind::string:
      return store_bytes(*how.shape, to, text), true;
    case shape_kind::fixed:
    case shape_kind::bytes:
      return store_json_bytes(*how.shape, text, to);
    default:
      return store_json_time(how, text, to);
  }
}

class json_decoder {
 public:
  explicit json_decoder(std::string_view payload) : in_(payload), budget_(payload.size()) {}

  void read_all(const json_step& how, void* to) {
    read(how, to);
    in_.expect_end();
  }

 private:
  void read(const json_step& how, void* to) {
    in_.skip_spaces();
    if (how.is == shape_kind::choice) return read_choice(how, to);
    if (!begins(how.is, in_.peek())) return read_numeric_time(how, to);
    if (how.is == shape_kind::string) return in_.read_string(*static_cast<std::string*>(to));
    if (how.is >= shape_kind::array) return read_items(how, to);
    if (read_plain_number(how, to)) return;
    if (how.is > shape_kind::boolean) {
      if (!store_json_scalar(how, take_scalar(), to)) cannot_hold(how);
      return;
    }
    if (how.is == shape_kind::boolean) store(to, in_.peek() == 't');
    if (!in_.take("null") && !in_.take("true") && !in_.take("false")) mismatch(how);
  }

  /// Most numbers have few digits and no exponent. Returns false, and takes nothing, for any other.
  KAFKA_ALWAYS_INLINE bool read_plain_number(const json_step& how, void* to) {
    if (how.is != shape_kind::integer && how.is != shape_kind::float64) return false;
    const std::string_view text = in_.rest();
    const std::size_t first = text.starts_with('-') ? 1 : 0;
    // A double holds any 15 digits and their power of ten exactly, so that one division rounds correctly.
    const std::size_t end = std::min(text.size(), first + 15);
    std::size_t at = first;
    std::int64_t digits = 0;
    double divisor = 1;
    const auto is_digit = [&](std::size_t place) { return text[place] >= '0' && text[place] <= '9'; };
    for (; at < end && is_digit(at); ++at) digits = digits * 10 + (text[at] - '0');
    if (at == first || (text[first] == '0' && at > first + 1)) return false;
    if (how.is == shape_kind::float64 && at + 1 < end && text[at] == '.' && is_digit(at + 1)) {
      for (++at; at < end && is_digit(at); ++at, divisor *= 10) digits = digits * 10 + (text[at] - '0');
    }
    if (at == text.size() || (text[at] != ',' && text[at] != ']' && text[at] != '}')) return false;
    if (how.is == shape_kind::float64) {
      store(to, static_cast<double>(digits) / (first == 1 ? -divisor : divisor));
    } else if (!store_integer(*how.shape, to, first == 1 ? -digits : digits)) {
      return false;
    }
    in_.skip(at);
    return true;
  }

  /// For a value whose JSON type is not that of the step, or of any of its leaves.
  KAFKA_NEVER_INLINE void read_numeric_time(const json_step& how, void* to) {
    const char first = in_.peek();
    if (how.is == shape_kind::choice) {
      const auto fits = [first](const json_step::part& each) { return begins_numeric_time(each.step->is, first); };
      if (std::ranges::count_if(how.parts, fits) != 1) mismatch(how);
      const auto found = std::ranges::find_if(how.parts, fits);
      budget_.charge(1, how.shape->leaf_bytes);
      return read_numeric_time(*found->step,
                               choose_leaf(how.shape, to, static_cast<std::size_t>(found - how.parts.begin())));
    }
    if (!begins_numeric_time(how.is, first)) mismatch(how);
    if (!(first == '[' ? read_json_time_parts(how, in_, to) : store_json_epoch(how, in_.take_number(), to)))
      cannot_hold(how);
  }

  std::string_view take_scalar() { return in_.peek() == '"' ? in_.take_string(&unescaped_) : in_.take_number(); }

  [[noreturn]] void mismatch(const json_step& how) {
    const char first = in_.peek();
    in_.skip_value(depth_);
    const char* const found = first == '"'                   ? "a string"
                              : first == '{'                 ? "an object"
                              : first == '['                 ? "an array"
                              : first == 'n'                 ? "null"
                              : first == 't' || first == 'f' ? "a boolean"
                                                             : "a number";
    reject_record("expected " + name_of(*how.shape) + ", but found " + found);
  }
  [[noreturn]] static void cannot_hold(const json_step& how) {
    reject_record("the " + name_of(*how.shape) + " cannot hold this value exactly");
  }

  struct found_member {
    /// The number of members for one that the record lacks.
    std::size_t at;
    bool is_keyword = false;
  };

  found_member take_member(const json_step& how, std::size_t expected) {
    if (expected < how.parts.size() && in_.take(how.parts[expected].label)) return {expected};
    const std::string_view name = in_.take_name(&unescaped_);
    const auto found = std::ranges::find_if(how.parts, [name](const json_step::part& each) {
      return each.name == name || (!each.keyword.empty() && each.keyword == name);
    });
    return {static_cast<std::size_t>(found - how.parts.begin()), found != how.parts.end() && found->name != name};
  }

  void read_record(const json_step& how, char* to) {
    std::bitset<json_members_max> by_name;
    std::bitset<json_members_max> by_keyword;
    std::size_t count = 0;
    std::size_t at = 0;
    for (bool has_more = in_.open(true); has_more; has_more = in_.next(true), ++at) {
      const found_member found = take_member(how, at);
      at = found.at;
      // If an object has both `class_` and `class`, the exact name counts.
      if (at == how.parts.size() || (found.is_keyword && by_name[at])) {
        in_.skip_value(depth_);
        continue;
      }
      try {
        std::bitset<json_members_max>& seen = found.is_keyword ? by_keyword : by_name;
        if (seen[at]) reject(client_errc::malformed_record, "the object has it twice");
        if (!by_keyword[at]) ++count;
        seen[at] = true;
        read(*how.parts[at].step, to + how.parts[at].offset);
      } catch (...) {
        rethrow_inside(how.parts[at].name);
      }
    }
    for (at = 0; count < how.parts.size() && at < how.parts.size(); ++at) {
      if (!by_name[at] && !by_keyword[at]) read_missing(how.parts[at], to);
    }
  }

  void read_missing(const json_step::part& member, char* to) {
    try {
      if (member.fallback.empty()) reject_record("it is missing, and has no default");
      budget_.charge(1, member.fallback.size());
      const json_input payload = std::exchange(in_, json_input(member.fallback));
      try {
        read(*member.step, to + member.offset);
      } catch (...) {
        rethrow_for_default();
      }
      in_ = payload;
    } catch (...) {
      rethrow_inside(member.name);
    }
  }

  void read_array(const json_step& how, void* to) {
    const json_step& items = *how.parts[0].step;
    std::size_t size = 0;
    for (bool has_more = in_.open(false); has_more;) {
      const std::size_t added = std::max<std::size_t>(size, items.shape->size <= 64 ? 4 : 1);
      budget_.charge(added, items.shape->size);
      has_more = fill_items(*how.shape, to, size, size + added,
                            [&](void* item) { return read(items, item), in_.next(false); });
    }
    truncate(*how.shape, to, size);
  }

  void read_map(const json_step& how, void* to) {
    const json_step& items = *how.parts[0].step;
    truncate(*how.shape, to, 0);
    std::size_t at = 0;
    try {
      for (bool has_more = in_.open(true); has_more; has_more = in_.next(true), ++at) {
        budget_.charge(1, items.shape->size + map_entry_bytes);
        void* const item = how.shape->insert(to, in_.take_name(&unescaped_));
        if (size_of(*how.shape, to) == at) reject(client_errc::malformed_record, "the object has its name twice");
        read(items, item);
      }
    } catch (...) {
      rethrow_inside(at);
    }
  }

  KAFKA_NEVER_INLINE void read_items(const json_step& how, void* to) {
    check_json_depth(++depth_);
    if (how.is == shape_kind::record) read_record(how, static_cast<char*>(to));
    if (how.is == shape_kind::array) read_array(how, to);
    if (how.is == shape_kind::map) read_map(how, to);
    --depth_;
  }

  /// How far the next object is from a record or map, by its names and enums; none if it cannot be one. A member that
  /// would be skipped weighs more than being a map. A missing optional member says nothing, as writers may omit it.
  std::optional<std::size_t> distance_to(const json_step& how) {
    constexpr std::size_t of_map = 1;
    if (how.is == shape_kind::map) return of_map;
    const json_input start = in_;
    std::bitset<json_members_max> seen;
    std::size_t out = 0;
    bool fits = true;
    for (bool has_more = in_.open(true); fits && has_more; has_more = fits && in_.next(true)) {
      const std::size_t at = take_member(how, how.parts.size()).at;
      const json_step* const member = at < how.parts.size() ? how.parts[at].step : nullptr;
      member ? void(seen[at] = true) : void(out += of_map + 1);
      in_.skip_spaces();
      if (member && member->is == shape_kind::enumeration && in_.peek() == '"') {
        fits = part_named(*member->shape, in_.take_string(&unescaped_)) != nullptr;
      } else {
        fits = !member || member->is == shape_kind::choice || begins(member->is, in_.peek()) ||
               begins_numeric_time(member->is, in_.peek());
        in_.skip_value(depth_ + 1);
      }
    }
    budget_.charge(1, start.rest().size() - in_.rest().size());
    in_ = start;
    for (std::size_t at = 0; at < how.parts.size(); ++at) fits = fits && (seen[at] || !how.parts[at].fallback.empty());
    return fits ? std::optional(out) : std::nullopt;
  }

  std::size_t nearest_object(const json_step& how) {
    if (how.titled_leaf) return *how.titled_leaf;
    std::optional<std::size_t> least;
    std::optional<std::size_t> out;
    for (std::size_t at = 0; at < how.parts.size(); ++at) {
      const auto distance = begins(how.parts[at].step->is, '{') ? distance_to(*how.parts[at].step) : std::nullopt;
      if (!distance || (least && distance > least)) continue;
      out = distance == least ? std::nullopt : std::optional(at);
      least = distance;
    }
    if (!out) reject_record(least ? "the object fits several alternatives" : "the object fits no alternative");
    return *out;
  }

  KAFKA_NEVER_INLINE void read_choice(const json_step& how, void* to) {
    const char first = in_.peek();
    const auto fits = [first](const json_step::part& each) { return begins(each.step->is, first); };
    const auto found = std::ranges::find_if(how.parts, fits);
    if (found == how.parts.end()) return read_numeric_time(how, to);
    if (first != 'n') budget_.charge(1, how.shape->leaf_bytes);
    const bool has_several = std::any_of(found + 1, how.parts.end(), fits);
    const shape_kind is = found->step->is;
    if (!has_several || is <= shape_kind::boolean || is >= shape_kind::array) {
      const auto leaf =
          has_several && first == '{' ? nearest_object(how) : static_cast<std::size_t>(found - how.parts.begin());
      return read(*how.parts[leaf].step, choose_leaf(how.shape, to, leaf));
    }
    const std::string_view text = take_scalar();
    for (auto tried = shape_kind::integer; tried <= shape_kind::bytes;
         tried = static_cast<shape_kind>(static_cast<int>(tried) + 1)) {
      // What a double or a string has written must not become an integer or a decimal.
      if (tried == shape_kind::integer && text.find_first_of(".eE") != std::string_view::npos) continue;
      if (tried == shape_kind::decimal && first == '"') continue;
      for (std::size_t leaf = 0; leaf < how.parts.size(); ++leaf) {
        const json_step::part& each = how.parts[leaf];
        if (each.step->is == tried && fits(each) &&
            store_json_scalar(*each.step, text, choose_leaf(how.shape, to, leaf)))
          return;
      }
    }
    cannot_hold(how);
  }

  json_input in_;
  reading_budget budget_;
  std::string unescaped_;
  std::size_t depth_ = 0;
};

}  // namespace

void json_plan::decode(std::string_view payload, void* to) const {
  json_decoder(payload).read_all(*root_, to);
}

}  // namespace kafka::schemas
