// SPDX-License-Identifier: Apache-2.0
// Snapshots of metrics as lists of named values, and in the text format of Prometheus.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/acquired_records.hpp>
#include <kafka/language.hpp>
#include <kafka/metrics.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

enum class metric_kind : std::uint8_t {
  counter,  ///< Never decreases during the life of a client.
  gauge,    ///< The current value.
  summary,  ///< The count, sum, minimum and maximum of all measurements so far.
};

/// A label of a metric. Does not own its strings.
struct metric_label {
  std::string_view name;
  std::string_view value;
};

/// One value of a snapshot. The name, help and unit are string literals; the labels are valid only during the call of
/// the visitor.
struct metric {
  /// Follows the conventions of Prometheus, such as `kafka_producer_records_delivered_total`.
  std::string_view name = {};
  /// Describes the metric in one sentence.
  std::string_view help = {};
  /// In the notation of OpenTelemetry: `s`, `By`, or what is counted, such as `{record}`. Empty for a flag, which is 0
  /// or 1, and for the state of a broker.
  std::string_view unit = {};
  metric_kind kind = metric_kind::gauge;
  /// `client_id`, followed by `topic`, `partition` or `node_id` where they apply.
  std::span<const metric_label> labels = {};
  /// The value of a counter or gauge. For a summary, the sum of the measurements.
  double value = 0;
  /// The number of measurements, and their minimum and maximum. Only set for a summary.
  std::uint64_t count = 0;
  double min = 0;
  double max = 0;
};

using metric_visitor = std::function<void(const metric& one)>;

/// Calls `visit` for each value of the snapshot. Values with the same name are consecutive. A value that is reported
/// per topic or per broker has no total, so adding up all values of a name counts nothing twice. In topic names, bytes
/// that are not UTF-8 become U+FFFD. If that makes the names of several topics equal, they are reported as one value:
/// the sum of their counters, or the first of their gauges.
KAFKA_SAME_CONTAINERS void for_each_metric(const producer_metrics& snapshot, const metric_visitor& visit);
KAFKA_SAME_CONTAINERS void for_each_metric(const consumer_metrics& snapshot, const metric_visitor& visit);
void for_each_metric(const share_metrics& snapshot, const metric_visitor& visit);
void for_each_metric(const admin_metrics& snapshot, const metric_visitor& visit);

/// Names and values of the application's own labels.
using label_list = std::vector<std::pair<std::string, std::string>>;

/// Collects the metrics of any number of clients for one response to Prometheus. A summary becomes `NAME_sum` and
/// `NAME_count`, and the gauge `NAME_max`.
class prometheus_writer {
 public:
  /// For the Content-Type header of the response.
  static constexpr std::string_view content_type = "text/plain; version=0.0.4; charset=utf-8";

  /// Adds the result of a client's metrics(), with `labels` on every value. Throws kafka::error (invalid_argument) for
  /// a label name that is invalid or already in use, and if another client of the same kind has been added with the
  /// same client id and labels. The writer is then unchanged.
  template <class Snapshot>
  void add(const Snapshot& snapshot, const label_list& labels = {}) {
    for_each_metric(snapshot, [&](const metric& one) { add_metric(one, labels); });
  }

  /// The text exposition format, sorted by name. Label values are escaped, and bytes that are not UTF-8 are replaced.
  [[nodiscard]] std::string text() const;

 private:
  struct family {
    std::string lines;
    std::set<std::string> label_sets;
  };

  KAFKA_SAME_CONTAINERS void add_metric(const metric& one, const label_list& labels);
  /// Returns the text collected so far for the metric `name`, to which the caller appends the values with these labels.
  std::string& begin_series(const std::string& name, std::string_view help, metric_kind kind,
                            const std::string& labels);

  std::map<std::string, family> families_;
};

/// The Prometheus text for the metrics of a single client. Use a prometheus_writer for several clients, because their
/// texts cannot be concatenated.
template <class Snapshot>
[[nodiscard]] std::string prometheus_text(const Snapshot& snapshot, const label_list& labels = {}) {
  prometheus_writer writer;
  writer.add(snapshot, labels);
  return writer.text();
}

}  // namespace kafka
KAFKA_END_EXPORTS
