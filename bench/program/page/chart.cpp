// SPDX-License-Identifier: Apache-2.0
#include "bench/program/page/chart.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <set>

#include "bench/program/page/markup.hpp"
#include "bench/program/units.hpp"

namespace kafka::bench::html {
namespace {

/// Positions are whole numbers from 0 to this, from the left and from the top.
constexpr long extent = 10'000;
constexpr long never_height = 900;

/// Limits the range of an axis, and so the number of its ticks and the length of their labels.
double bounded(double value) {
  return value > 1e-6 ? std::min(value, 1e14) : 1e-6;
}

/// `250`, `1.5k`, `20M`.
std::string short_number(double number) {
  for (const char* suffix : {"", "k", "M", "G"}) {
    if (number < 999.5) return number_text(number) + suffix;
    number /= 1000;
  }
  return number_text(number) + 'T';
}

struct axis {
  double low = 0;
  double high = 1;
  bool logarithmic = false;
  std::vector<std::pair<double, std::string>> ticks = {};

  /// From 0 to `length`, for any value.
  [[nodiscard]] long place(double value, long length = extent) const {
    if (!(value > low)) return 0;
    const double share = logarithmic ? std::log(value / low) / std::log(high / low) : value / high;
    return std::lround(std::min(share, 1.0) * static_cast<double>(length));
  }
};

/// The numbers 1, 2, 5, 10, 20 and so on, for the ranks from 0; 0.5 for -1.
double round_number(int rank) {
  const int digit = (rank % 3 + 3) % 3;
  return std::array{1, 2, 5}[static_cast<std::size_t>(digit)] * std::pow(10.0, (rank - digit) / 3);
}

/// The rank of the lowest round number that is not less than the value.
int rank_from(double value) {
  int rank = -24;
  while (round_number(rank) < value * (1 - 1e-9)) ++rank;
  return rank;
}

axis linear_axis(double top, bool ends_at_tick) {
  axis made{.high = top > 0 ? bounded(top) : 1};
  const double step = round_number(rank_from(made.high / 6));
  if (ends_at_tick) made.high = step * std::ceil(made.high / step);
  for (int index = 0; index * step <= made.high * (1 + 1e-9); ++index)
    made.ticks.emplace_back(index * step, short_number(index * step));
  return made;
}

axis latency_axis(double least, double most) {
  int first = rank_from(bounded(least)) - 1;
  int last = rank_from(bounded(most));
  // A wide range has ticks only at powers of ten.
  const int stride = last - first <= 7 ? 1 : 3 * (1 + (last - first) / 27);
  while (first % stride != 0) --first;
  axis made{.low = round_number(first), .high = round_number(last), .logarithmic = true};
  for (int rank = first; rank <= last; rank += stride) {
    const double seconds = round_number(rank);
    made.ticks.emplace_back(seconds, seconds < 1e5 ? time_text(seconds) : short_number(seconds) + " s");
  }
  return made;
}

/// ` x="12.34%"`.
std::string percent(const char* name, long position) {
  return std::string(" ") + name + "=\"" + std::to_string(position / 100) + '.' +
         std::to_string(100 + position % 100).substr(1) + "%\"";
}

std::string rule(long x1, long y1, long x2, long y2) {
  return "<line" + percent("x1", x1) + percent("y1", y1) + percent("x2", x2) + percent("y2", y2) + "/>";
}

std::string label(long x, long y, const char* attributes, std::string_view text) {
  return "<text" + percent("x", x) + percent("y", y) + ' ' + attributes + '>' + escaped(text) + "</text>";
}

std::string marker(long x, long y, mark shape) {
  return "<svg" + percent("x", x) + percent("y", y) + '>' +
         (shape == mark::cross ? R"(<path class="cross" d="M-5-5 5 5M-5 5 5-5"/>)" : R"(<circle r="3.5"/>)") + "</svg>";
}

struct frame {
  axis x = {};
  axis y = {};
  bool has_never = false;

  [[nodiscard]] long row_of(double value) const {
    if (has_never && value == never) return never_height / 2;
    return extent - y.place(value, has_never ? extent - never_height * 3 / 2 : extent);
  }
};

std::optional<frame> frame_of(const chart& what) {
  bool has_value = false;
  bool has_never = false;
  double right = 0;
  double least = never;
  double most = 0;
  for (const series& line : what.lines) {
    for (const point& each : line.points) {
      right = std::max(right, each.x);
      if (!each.y) continue;
      has_value = true;
      if (what.is_latency && *each.y == never) {
        has_never = true;
      } else if (*each.y > 0) {
        least = std::min(least, *each.y);
        most = std::max(most, *each.y);
      }
    }
  }
  if (!has_value) return std::nullopt;
  for (const band& each : what.bands) right = std::max(right, each.end);
  frame made{.x = linear_axis(right, false), .has_never = has_never};
  if (!what.x_labels.empty()) {
    made.x = {.high = static_cast<double>(what.x_labels.size() - 1)};
    for (const std::string& each : what.x_labels)
      made.x.ticks.emplace_back(static_cast<double>(made.x.ticks.size()), each);
  }
  if (what.is_latency) {
    made.y = most > 0 ? latency_axis(least, most) : latency_axis(1e-3, 1);
  } else {
    made.y = linear_axis(std::max(most * 1.03, what.y_top_min), true);
  }
  return made;
}

std::string background(const chart& what, const frame& in) {
  std::string out;
  long named_from = 0;
  for (std::size_t index = 0; index < what.bands.size(); ++index) {
    const band& each = what.bands[index];
    const long left = in.x.place(each.begin);
    const long right = std::max(left, in.x.place(each.end));
    if (each.shaded) out += "<rect" + percent("x", left) + percent("width", right - left) + " height=\"100%\"/>";
    if (left != 0) out += element("g", rule(left, 0, left, extent), "border");
    // Neighbours with the same name share it. It is left out where it does not fit.
    if (index == 0 || what.bands[index - 1].name != each.name) named_from = left;
    if (index + 1 < what.bands.size() && what.bands[index + 1].name == each.name) continue;
    const long width = right - named_from;
    if (width < extent / 16) continue;
    out += label(named_from + width / 2, 0, width < extent / 5 ? R"(dy="-6" class="roomy")" : R"(dy="-6")", each.name);
  }
  if (in.has_never) {
    out += R"(<rect class="never" width="100%")" + percent("height", never_height) + "/>" +
           label(0, in.row_of(never), R"(dx="-7" dy="4" class="y bad")", "never");
  }
  for (const auto& [value, text] : in.y.ticks) {
    const long y = in.row_of(value);
    out += rule(0, y, extent, y) + label(0, y, R"(dx="-7" dy="4" class="y")", text);
  }
  for (const auto& [value, text] : in.x.ticks) {
    const long x = in.x.place(value);
    out += rule(x, what.bands.empty() ? 0 : extent, x, extent + 200) + label(x, extent, R"(dy="19")", text);
  }
  return out + label(extent / 2, extent, R"(dy="37")", what.x_unit);
}

std::string curve(const series& line, const frame& in) {
  std::string path;
  std::string markers;
  for (std::size_t index = 0; index < line.points.size(); ++index) {
    const point& each = line.points[index];
    if (!each.y) continue;
    const long x = in.x.place(each.x);
    const long y = in.row_of(*each.y);
    const bool begins = index == 0 || !line.points[index - 1].y;
    const bool ends = index + 1 == line.points.size() || !line.points[index + 1].y;
    path += (begins ? 'M' : 'L') + std::to_string(x) + ' ' + std::to_string(y);
    if (each.shape != mark::none || (begins && ends)) markers += marker(x, y, each.shape);
  }
  if (path.empty()) return {};
  const std::string stretched =
      R"(<svg viewBox="0 0 10000 10000" preserveAspectRatio="none"><path d=")" + path + "\"/></svg>";
  return element("g", stretched + markers, line.classes) + '\n';
}

std::string legend(const chart& what) {
  std::string out;
  std::set<std::string_view> listed;
  for (const series& line : what.lines) {
    if (line.name.empty() || !listed.insert(line.name).second) continue;
    const std::string sample =
        line.shape == mark::none ? R"(<path d="M1 6H23"/>)" : marker(extent / 2, extent / 2, line.shape);
    out += element("li", element("svg", sample, line.classes) + text_element("span", line.name));
  }
  return element("ul", out, "legend");
}

}  // namespace

std::string drawn(const chart& what) {
  const std::optional<frame> in = frame_of(what);
  if (!in) return {};
  std::string plot = R"(<svg role="img" aria-label=")" + escaped(what.title) + "\">" + background(what, *in) + '\n';
  for (const series& line : what.lines) plot += curve(line, *in);
  const char* const hint = in->has_never ? " Never: the percentile is among the records that did not arrive." : "";
  return card(what.title, what.note + hint,
              legend(what) + text_element("p", what.y_unit, "unit") + element("div", plot + "</svg>", "plot"));
}

}  // namespace kafka::bench::html
