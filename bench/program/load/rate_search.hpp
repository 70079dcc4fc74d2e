// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

namespace kafka::bench {

/// Chooses the rates to try, in records per second, until the highest acceptable one is known to about 5%.
class rate_search {
 public:
  explicit rate_search(double first) : next_(first) {}

  /// Nothing when the search has ended.
  [[nodiscard]] std::optional<double> next() const noexcept { return next_; }
  /// Takes the outcome of trying next(). `reached` is the rate that got through.
  void report(bool acceptable, double reached);
  /// The highest rate that was acceptable, or 0.
  [[nodiscard]] double best() const noexcept { return accepted_; }

 private:
  [[nodiscard]] std::optional<double> choose();

  std::optional<double> next_;
  int steps_ = 0;
  double accepted_ = 0;
  /// The lowest rate that was not acceptable, or 0.
  double rejected_ = 0;
  int rejections_ = 0;
  /// What got through at the last overload, or 0.
  double capacity_ = 0;
};

/// A short step can live on caches and quota windows. This chooses the rates for whole measurements: first the search's
/// best, and if that fails, lower ones, until the limit is known to about 10%.
class rate_confirmation {
 public:
  /// With 0, there is nothing to try.
  explicit rate_confirmation(double first) : next_(first > 0 ? std::optional(first) : std::nullopt) {}

  /// As in rate_search.
  [[nodiscard]] std::optional<double> next() const noexcept { return next_; }
  void report(bool acceptable, double reached);

 private:
  std::optional<double> next_;
  int steps_ = 0;
  double accepted_ = 0;
  double rejected_ = 0;
};

/// Rounds to three significant digits.
[[nodiscard]] double round_rate(double rate);

}  // namespace kafka::bench
