// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/groups/record_times.hpp"

#include <kafka/consumer.hpp>

#include "cli/session/range_scan.hpp"

namespace kafka::cli {
namespace {

/// The wanted offsets of a partition that are not resolved yet, in ascending order.
class wanted_offsets {
 public:
  explicit wanted_offsets(next_records::mapped_type& all) : next_(all.begin()), last_(all.end()) {}

  /// Where the record of the next offset is.
  [[nodiscard]] std::optional<offset_span> span() const {
    if (next_ == last_) return std::nullopt;
    return offset_span{next_->first, next_->second.end};
  }

  /// `record` is the first one in span(), and may also be the first after further offsets.
  void resolve_with(const record_view& record) {
    for (; next_ != last_ && next_->first <= record.offset(); ++next_) {
      next_->second.is_known = true;
      if (record.offset() < next_->second.end) next_->second.timestamp = record.timestamp();
    }
    has_found_ = true;
  }

  void end_span() {
    if (std::exchange(has_found_, false)) return;
    next_->second.is_known = true;
    ++next_;
  }

 private:
  next_records::mapped_type::iterator next_;
  next_records::mapped_type::iterator last_;
  /// Whether the span that is being read has a record.
  bool has_found_ = false;
};

}  // namespace

void read_record_times(admin_session& admin, const cluster_options& options, next_records& wanted,
                       interrupts& interrupted, failures& wrong) {
  if (wanted.empty()) return;
  std::map<topic_partition, wanted_offsets> open;
  partition_spans spans;
  for (auto& [where, offsets] : wanted) {
    const wanted_offsets& added = open.try_emplace(where, offsets).first->second;
    if (const std::optional<offset_span> first = added.span()) spans[where] = *first;
  }
  const auto on_record = [&open](const topic_partition& where, const record_view& record) {
    open.at(where).resolve_with(record);
    return false;
  };
  const auto on_span_end = [&open](const topic_partition& where) {
    wanted_offsets& rest = open.at(where);
    rest.end_span();
    return rest.span();
  };
  const auto on_failure = [&wrong](const error& failure) { wrong.add(failure); };

  consumer_config config = scan_config(make_consumer_config(options));
  // The end offsets include open transactions.
  config.read_committed = false;
  // A broker returns the first batch even if it is larger.
  config.partition_fetch_bytes_max = 16 << 10;
  consumer reader(std::move(config));
  scan_spans(reader, admin, spans, {on_record, on_span_end, on_failure}, options.timeout, interrupted);
}

}  // namespace kafka::cli
