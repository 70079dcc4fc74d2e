// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/groups/record_times.hpp"

#include <chrono>
#include <vector>

#include <kafka/consumer.hpp>

namespace kafka::cli {
namespace {

/// Reads each partition at its wanted offsets, in ascending order.
class record_time_search {
 public:
  record_time_search(consumer& reader, next_records& wanted) : reader_(reader) {
    std::vector<assignment> starts;
    for (auto& [where, offsets] : wanted) {
      open_.emplace(where, std::pair(offsets.begin(), offsets.end()));
      starts.push_back({where.topic, where.partition, position::at(offsets.begin()->first)});
    }
    reader.assign(std::move(starts));
  }

  /// Null if all are done.
  [[nodiscard]] const topic_partition* first_open() const { return open_.empty() ? nullptr : &open_.begin()->first; }
  [[nodiscard]] std::size_t found() const noexcept { return found_; }

  void take(const record_view& record) {
    const auto open = open_.find({std::string(record.topic()), record.partition()});
    if (open == open_.end()) return;
    for (auto& [next, last] = open->second; next != last && next->first <= record.offset(); ++next, ++found_) {
      next->second.is_known = true;
      if (record.offset() < next->second.end) next->second.timestamp = record.timestamp();
    }
  }

  /// After a poll.
  void move_on() {
    for (auto each = open_.begin(); each != open_.end();) {
      auto& [next, last] = each->second;
      const topic_partition where = each++->first;
      const std::int64_t reached = reader_.position_of(where).value_or(-1);
      for (; next != last && reached >= next->second.end; ++next, ++found_) next->second.is_known = true;
      if (next == last) {
        give_up(where);
      } else if (reached >= 0 && reached < next->first) {
        reader_.seek(where, position::at(next->first));
      }
    }
  }

  void give_up(const topic_partition& where) {
    if (open_.erase(where) > 0) reader_.pause({where});
  }

 private:
  using offset_iterator = next_records::mapped_type::iterator;

  consumer& reader_;
  std::map<topic_partition, std::pair<offset_iterator, offset_iterator>> open_;
  std::size_t found_ = 0;
};

}  // namespace

void read_record_times(const cluster_options& options, next_records& wanted, interrupts& interrupted, failures& wrong) {
  if (wanted.empty()) return;
  consumer_config config = make_consumer_config(options);
  config.group_id.clear();
  config.group_instance_id.clear();
  // The committed offset may have expired. The end offsets include open transactions.
  config.offset_reset = offset_reset::earliest;
  config.read_committed = false;
  // A broker returns the first batch even if it is larger. A seek must not wait long for an earlier fetch.
  config.partition_fetch_bytes_max = 16 << 10;
  config.fetch_wait_max = std::chrono::milliseconds(20);
  consumer reader(std::move(config));
  const interrupts::guard waking(interrupted, [&reader] { reader.wakeup(); });
  record_time_search search(reader, wanted);
  for (auto until = std::chrono::steady_clock::now() + options.timeout; search.first_open() && !interrupted;) {
    const std::size_t before = search.found();
    error failure;
    for (const record_view& record : reader.poll(std::chrono::milliseconds(20), failure)) search.take(record);
    if (failure && !failure.retriable()) {
      wrong.add(failure);
      if (const auto& where = failure.partition())
        search.give_up(*where);
      else
        return;
    }
    search.move_on();
    const auto now = std::chrono::steady_clock::now();
    if (search.found() > before) until = now + options.timeout;
    if (const topic_partition* const open = search.first_open(); open && now >= until)
      return wrong.add({client_errc::timed_out, "reading the next record of " + to_string(*open)});
  }
}

}  // namespace kafka::cli
