// SPDX-License-Identifier: Apache-2.0
// Line charts in SVG. Only the lines stretch with the page, so the text has the same size at every width.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <vector>

namespace kafka::bench::html {

/// A latency without an end. It is drawn in a band above the axis.
inline constexpr double never = std::numeric_limits<double>::infinity();

enum class mark : std::uint8_t { none, dot, cross };

struct point {
  double x = 0;
  /// Nothing: a gap in the line.
  std::optional<double> y = {};
  mark shape = mark::none;
};

struct series {
  /// For the legend, which lists each name once. May be empty.
  std::string name = {};
  /// A colour, and possibly `dashed` or `dotted`.
  std::string classes = {};
  std::vector<point> points = {};
  /// What the legend shows instead of a line.
  mark shape = mark::none;
};

/// A labelled part of the x axis.
struct band {
  double begin = 0;
  double end = 0;
  std::string name = {};
  bool shaded = false;
};

/// Both axes fit the data, and cut off absurd values. All texts may be untrusted.
struct chart {
  std::string title = {};
  std::string note = {};
  std::string x_unit = {};
  /// The labels at x = 0, 1, 2 and so on. If there are none, the axis shows round numbers.
  std::vector<std::string> x_labels = {};
  std::string y_unit = {};
  /// The y axis is logarithmic, and its values are seconds. Otherwise it is linear, from 0 to at least `y_top_min`.
  bool is_latency = false;
  double y_top_min = 0;
  std::vector<band> bands = {};
  /// Later ones cover earlier ones.
  std::vector<series> lines = {};
};

/// A card with the chart and its legend. Empty if there is no value to draw.
[[nodiscard]] std::string drawn(const chart& what);

}  // namespace kafka::bench::html
