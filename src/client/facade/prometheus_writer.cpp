// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <charconv>
#include <iterator>

#include <kafka/metric_list.hpp>

#include "base/syntax/characters.hpp"
#include "protocol/printer.hpp"

namespace kafka {

namespace {

/// Whether Prometheus allows this label name. It reserves names that begin with two underscores, `quantile` for
/// summaries and `le` for histogram buckets.
bool is_label_name(std::string_view name) {
  return !name.empty() && !is_digit(name.front()) && is_all_alphanumeric(name, "_") && !name.starts_with("__") &&
         name != "quantile" && name != "le";
}

/// Throws if a label name is invalid, repeated, or one that the library uses. The library's names are rejected even for
/// a metric without that label, so that the error does not depend on whether the client has used a topic yet.
void check_labels(const label_list& sorted) {
  std::string_view previous;
  for (const auto& [name, value] : sorted) {
    if (!is_label_name(name)) throw error(client_errc::invalid_argument, "'" + name + "' is not a valid label name");
    if (name == previous || name == "client_id" || name == "topic" || name == "partition" || name == "node_id") {
      throw error(client_errc::invalid_argument, "the label name '" + name + "' is already in use");
    }
    previous = name;
  }
}

/// Appends a label to `out`, unless its value is empty: Prometheus treats such a label as absent.
void append_label(std::string& out, std::string_view name, std::string_view value) {
  if (value.empty()) return;
  out.append(out.empty() ? "{" : ",").append(name).append("=\"");
  for (const char one : protocol::replace_malformed_utf8(value)) {
    if (one == '\\' || one == '"' || one == '\n') out += '\\';
    out += one == '\n' ? 'n' : one;
  }
  out += '"';
}

void append_sample(std::string& out, const std::string& name, const std::string& labels, double value) {
  char digits[400];  // enough for any double without an exponent
  const char* const end = std::to_chars(digits, std::end(digits), value, std::chars_format::fixed).ptr;
  out.append(name).append(labels).append(" ").append(digits, static_cast<std::size_t>(end - digits)).append("\n");
}

}  // namespace

std::string& prometheus_writer::begin_series(const std::string& name, std::string_view help, metric_kind kind,
                                             const std::string& labels) {
  family& found = families_[name];
  if (!found.label_sets.insert(labels).second) {
    throw error(client_errc::invalid_argument,
                name + labels + " was added twice: give each client its own client_id or labels");
  }
  if (found.lines.empty()) {
    const char* const type = kind == metric_kind::counter ? "counter"
                             : kind == metric_kind::gauge ? "gauge"
                                                          : "summary";
    found.lines.append("# HELP ").append(name).append(" ").append(help).append("\n");
    found.lines.append("# TYPE ").append(name).append(" ").append(type).append("\n");
  }
  return found.lines;
}

void prometheus_writer::add_metric(const metric& one, const label_list& labels) {
  label_list sorted = labels;  // so that the same labels in another order give the same text
  std::sort(sorted.begin(), sorted.end());
  check_labels(sorted);
  std::string label_text;
  for (const auto& [name, value] : one.labels) append_label(label_text, name, value);
  for (const auto& [name, value] : sorted) append_label(label_text, name, value);
  if (!label_text.empty()) label_text += '}';

  const std::string name(one.name);
  std::string& lines = begin_series(name, one.help, one.kind, label_text);
  if (one.kind != metric_kind::summary) return append_sample(lines, name, label_text, one.value);
  append_sample(lines, name + "_sum", label_text, one.value);
  append_sample(lines, name + "_count", label_text, static_cast<double>(one.count));
  const std::string largest = name + "_max";
  const std::string help = "The largest value of " + name + " so far.";
  append_sample(begin_series(largest, help, metric_kind::gauge, label_text), largest, label_text, one.max);
}

std::string prometheus_writer::text() const {
  std::string out;
  for (const auto& [name, one] : families_) out += one.lines;
  return out;
}

}  // namespace kafka
