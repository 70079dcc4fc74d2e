// SPDX-License-Identifier: Apache-2.0
#include "fake/otlp_reader.hpp"

#include <bit>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "protocol/otlp.hpp"

namespace kafka::fake {

namespace {

namespace otlp = protocol::otlp;

/// Each function reads one type of message. After an error, all messages appear to be empty.
class otlp_reader {
 public:
  std::optional<std::vector<fake_metric>> read(std::string_view payload) {
    for (const std::string_view one : all_of(payload, otlp::data_resource_metrics)) read_resource_metrics(one);
    if (has_failed_) return std::nullopt;
    return std::move(out_);
  }

 private:
  struct wire_field {
    std::uint64_t number = 0;
    std::uint64_t value = 0;
    std::string_view bytes;
  };

  std::string_view take(std::string_view& from, std::uint64_t size) {
    has_failed_ = has_failed_ || size > from.size();
    const std::string_view out = from.substr(0, has_failed_ ? 0 : static_cast<std::size_t>(size));
    from.remove_prefix(out.size());
    return out;
  }
  std::uint64_t take_varint(std::string_view& from) {
    std::uint64_t out = 0;
    for (unsigned shift = 0; shift < 64 && !from.empty(); shift += 7) {
      const auto byte = static_cast<unsigned char>(from.front());
      from.remove_prefix(1);
      out |= std::uint64_t{byte & 0x7FU} << shift;
      if (byte < 0x80) return out;
    }
    has_failed_ = true;
    return 0;
  }
  std::uint64_t take_fixed(std::string_view& from, std::size_t size) {
    const std::string_view bytes = take(from, size);
    std::uint64_t out = 0;
    for (std::size_t index = bytes.size(); index-- > 0;) out = (out << 8U) | static_cast<unsigned char>(bytes[index]);
    return out;
  }
  /// False at the end of the message.
  bool next(std::string_view& from, wire_field& out) {
    if (from.empty() || has_failed_) return false;
    const std::uint64_t tag = take_varint(from);
    out = {tag >> 3U, 0, {}};
    switch (static_cast<otlp::wire_type>(tag & 7U)) {
      case otlp::wire_type::varint:
        out.value = take_varint(from);
        break;
      case otlp::wire_type::fixed64:
        out.value = take_fixed(from, 8);
        break;
      case otlp::wire_type::bytes:
        out.bytes = take(from, take_varint(from));
        break;
      case otlp::wire_type::fixed32:
        out.value = take_fixed(from, 4);
        break;
      default:
        has_failed_ = true;
    }
    return !has_failed_;
  }
  std::vector<std::string_view> all_of(std::string_view message, otlp::field number) {
    std::vector<std::string_view> out;
    for (wire_field one; next(message, one);) {
      if (one.number == number) out.push_back(one.bytes);
    }
    return out;
  }
  std::optional<wire_field> last_of(std::string_view message, otlp::field number) {
    std::optional<wire_field> out;
    for (wire_field one; next(message, one);) {
      if (one.number == number) out = one;
    }
    return out;
  }
  wire_field get(std::string_view message, otlp::field number) {
    return last_of(message, number).value_or(wire_field());
  }

  void read_labels(std::string_view message, otlp::field number, fake_metric& to) {
    for (const std::string_view pair : all_of(message, number)) {
      const std::string_view value = get(pair, otlp::attribute_value).bytes;
      const auto integer = last_of(value, otlp::value_int);
      to.labels[std::string(get(pair, otlp::attribute_key).bytes)] =
          integer ? std::to_string(static_cast<std::int64_t>(integer->value))
                  : std::string(get(value, otlp::value_string).bytes);
    }
  }
  void read_resource_metrics(std::string_view message) {
    fake_metric common;
    read_labels(get(message, otlp::resource_metrics_resource).bytes, otlp::resource_attributes, common);
    for (const std::string_view scope : all_of(message, otlp::resource_metrics_scope_metrics)) {
      for (const std::string_view metric : all_of(scope, otlp::scope_metrics_metrics)) read_metric(metric, common);
    }
  }
  void read_metric(std::string_view message, fake_metric& common) {
    common.name = get(message, otlp::metric_name).bytes;
    const auto sum = last_of(message, otlp::metric_sum);
    const std::string_view series = sum ? sum->bytes : get(message, otlp::metric_gauge).bytes;
    const bool is_delta = get(series, otlp::sum_temporality).value == static_cast<unsigned>(otlp::kind::delta_sum);
    using enum fake_metric::type;
    common.kind = !sum ? gauge : is_delta ? delta_sum : cumulative_sum;
    for (const std::string_view point : all_of(series, otlp::series_points)) read_point(point, common);
  }
  void read_point(std::string_view message, const fake_metric& common) {
    if (has_failed_) return;
    fake_metric& out = out_.emplace_back(common);
    const auto integer = last_of(message, otlp::point_int);
    out.value = integer ? static_cast<double>(static_cast<std::int64_t>(integer->value))
                        : std::bit_cast<double>(get(message, otlp::point_double).value);
    out.time = static_cast<timestamp_ms>(get(message, otlp::point_time).value / 1'000'000U);
    out.start_time = static_cast<timestamp_ms>(get(message, otlp::point_start_time).value / 1'000'000U);
    read_labels(message, otlp::point_attributes, out);
    bytes_ += sizeof out + out.name.size();
    for (const auto& label : out.labels) bytes_ += sizeof label + label.first.size() + label.second.size();
    has_failed_ = has_failed_ || bytes_ > (std::size_t{16} << 20U);
  }

  std::vector<fake_metric> out_;
  std::size_t bytes_ = 0;
  bool has_failed_ = false;
};

}  // namespace

std::optional<std::vector<fake_metric>> read_otlp(std::string_view payload) {
  return otlp_reader().read(payload);
}

}  // namespace kafka::fake
