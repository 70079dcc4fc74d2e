// SPDX-License-Identifier: Apache-2.0
#include "protocol/otlp.hpp"

#include <array>
#include <bit>

#include "protocol/varint.hpp"

namespace kafka::protocol::otlp {

namespace {

/// The tags and lengths of the three messages that finish() adds.
constexpr std::size_t envelope_max = 18;

void put_number(std::string& out, std::uint64_t value) {
  std::array<std::byte, 10> bytes{};
  const std::byte* const end = write_varint(bytes.data(), value);
  out.append(reinterpret_cast<const char*>(bytes.data()), static_cast<std::size_t>(end - bytes.data()));
}

void put_tag(std::string& out, field number, wire_type type) {
  put_number(out, (std::uint64_t{number} << 3U) | static_cast<std::uint64_t>(type));
}

void put_bytes(std::string& out, field number, std::string_view bytes) {
  put_tag(out, number, wire_type::bytes);
  put_number(out, bytes.size());
  out += bytes;
}

void put_fixed64(std::string& out, field number, std::uint64_t value) {
  put_tag(out, number, wire_type::fixed64);
  for (unsigned shift = 0; shift < 64; shift += 8) out += static_cast<char>(value >> shift);
}

void put_time(std::string& out, field number, std::int64_t milliseconds) {
  put_fixed64(out, number, static_cast<std::uint64_t>(milliseconds) * 1'000'000U);
}

void put_attribute(std::string& out, field number, std::string_view key, std::string_view text,
                   std::int64_t integer = 0) {
  std::string value;
  if (text.empty()) {
    put_tag(value, value_int, wire_type::varint);
    put_number(value, static_cast<std::uint64_t>(integer));
  } else {
    put_bytes(value, value_string, text);
  }
  std::string pair;
  put_bytes(pair, attribute_key, key);
  put_bytes(pair, attribute_value, value);
  put_bytes(out, number, pair);
}

}  // namespace

void writer::add_resource_attribute(std::string_view key, std::string_view text) {
  if (!text.empty()) put_attribute(resource_, resource_attributes, key, text);
}

void writer::add(const point& metric) {
  const bool is_sum = metric.kind != kind::gauge;
  std::string data;
  if (is_sum) put_time(data, point_start_time, metric.start_ms);
  put_time(data, point_time, metric.time_ms);
  put_fixed64(data, point_double, std::bit_cast<std::uint64_t>(metric.value));
  if (!metric.key.empty()) put_attribute(data, point_attributes, metric.key, metric.text, metric.number);
  std::string series;
  put_bytes(series, series_points, data);
  if (is_sum) {
    put_tag(series, sum_temporality, wire_type::varint);
    put_number(series, static_cast<std::uint64_t>(metric.kind));
    put_tag(series, sum_is_monotonic, wire_type::varint);
    put_number(series, 1);
  }
  std::string whole;
  put_bytes(whole, metric_name, metric.name);
  put_bytes(whole, is_sum ? metric_sum : metric_gauge, series);
  const std::size_t before = metrics_.size();
  put_bytes(metrics_, scope_metrics_metrics, whole);
  if (envelope_max + resource_.size() + metrics_.size() > bytes_max_) metrics_.resize(before);
}

std::string writer::finish() const {
  std::string out;
  if (metrics_.empty()) return out;
  std::string both;
  put_bytes(both, resource_metrics_resource, resource_);
  put_bytes(both, resource_metrics_scope_metrics, metrics_);
  put_bytes(out, data_resource_metrics, both);
  return out;
}

}  // namespace kafka::protocol::otlp
