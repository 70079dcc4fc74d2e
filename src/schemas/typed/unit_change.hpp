// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <numeric>

#include "schemas/avro_logical.hpp"
#include "schemas/avro_schema.hpp"

namespace kafka::schemas {

inline constexpr std::int64_t day_nanoseconds = 86'400'000'000'000;

/// The unit of a time in nanoseconds, also of one that only Kafka Connect names. 0 for other types.
[[nodiscard]] inline std::int64_t tick_of(const avro_type& type) noexcept {
  if (!is_time(type)) return type.connect_tick;
  if (type.means == avro_type::logic::date) return day_nanoseconds;
  return type.scale == 3 ? 1'000'000 : type.scale == 6 ? 1000 : 1;
}

/// The logical type whose text shows each value of a time with this unit.
[[nodiscard]] inline avro_type time_type_for(avro_type::logic means, std::int64_t tick) {
  avro_type out{.means = means};
  if (means != avro_type::logic::date) out.scale = tick % 1'000'000 == 0 ? 3 : tick % 1000 == 0 ? 6 : 9;
  return out;
}

/// Converts times from one unit to another.
class unit_change {
 public:
  /// If a unit is 0, times stay as they are.
  explicit unit_change(std::int64_t from_tick = 0, std::int64_t to_tick = 0) noexcept {
    if (from_tick == 0 || to_tick == 0) return;
    factor_ = from_tick / std::gcd(from_tick, to_tick);
    divisor_ = to_tick / std::gcd(from_tick, to_tick);
  }

  [[nodiscard]] bool changes() const noexcept { return factor_ != divisor_; }
  /// False if the result would be rounded or out of range.
  [[nodiscard]] bool apply(std::int64_t& time) const noexcept {
    if (!changes()) return true;
    const std::int64_t whole = time / divisor_;
    if (time % divisor_ != 0 || whole > INT64_MAX / factor_ || whole < INT64_MIN / factor_) return false;
    time = whole * factor_;
    return true;
  }

 private:
  std::int64_t factor_ = 1;
  std::int64_t divisor_ = 1;
};

}  // namespace kafka::schemas
