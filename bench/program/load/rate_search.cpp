// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/rate_search.hpp"

#include <algorithm>
#include <cmath>

namespace kafka::bench {
namespace {

constexpr double growth = 4;
constexpr double precision = 1.05;
constexpr int steps_max = 40;
constexpr int measurements_max = 7;

}  // namespace

double round_rate(double rate) {
  const double unit = std::pow(10, std::floor(std::log10(rate)) - 2);
  return std::round(rate / unit) * unit;
}

void rate_search::report(bool acceptable, double reached) {
  const double tried = *next_;
  if (acceptable) {
    accepted_ = tried;
    if (tried >= rejected_) rejected_ = capacity_ = rejections_ = 0;
  } else {
    rejected_ = tried;
    ++rejections_;
    capacity_ = reached < tried * 0.95 ? reached : 0;
  }
  next_ = ++steps_ < steps_max ? choose() : std::nullopt;
  if (next_) next_ = round_rate(*next_);
}

std::optional<double> rate_search::choose() {
  if (rejected_ == 0) return accepted_ < 1e9 / growth ? std::optional(accepted_ * growth) : std::nullopt;
  if (accepted_ == 0) {
    if (rejected_ < precision) return std::nullopt;
    return std::max(capacity_ > 0 ? capacity_ * 0.9 : rejected_ / growth, 1.0);
  }
  // One rejection alone may have been a pause of a broker. The extra percent allows for rounding.
  if (rejected_ <= accepted_ * (precision + 0.01)) return rejections_ == 1 ? std::optional(rejected_) : std::nullopt;
  if (capacity_ > accepted_) return std::max(capacity_ * 0.97, accepted_ * precision);
  return std::sqrt(accepted_ * rejected_);
}

void rate_confirmation::report(bool acceptable, double reached) {
  const double tried = *next_;
  (acceptable ? accepted_ : rejected_) = tried;
  if (++steps_ == measurements_max || rejected_ <= accepted_ * 1.1) {
    next_.reset();
  } else if (accepted_ != 0) {
    next_ = round_rate(std::sqrt(accepted_ * rejected_));
  } else {
    next_ = round_rate(std::clamp(reached * 0.97, tried / 2, tried * (steps_ == 1 ? 0.95 : 0.8)));
  }
}

}  // namespace kafka::bench
