// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <kafka/producer.hpp>

#include "cli/text/records/shown_record.hpp"

namespace kafka::cli {

/// The records of the demo, and the check that they came back: each one once, with its key and value, at the partition
/// and offset that the broker reported, in the partition that its key's hash demands, and in order within each
/// partition.
class demo_records {
 public:
  demo_records(std::size_t count, std::int32_t partitions);

  [[nodiscard]] static std::string key_of(std::size_t number);
  [[nodiscard]] static std::string value_of(std::size_t number);

  /// Stores what the producer reported for record `number`. Calls for different numbers may run in parallel.
  void set_delivery(std::size_t number, const delivery& sent) { sent_[number] = sent; }
  /// Checks a consumed record.
  void check(const shown_record& record);

  [[nodiscard]] std::uint64_t seen() const noexcept { return seen_; }
  /// The first problem, as a sentence; empty if there is none. check_complete() adds missing records, once all are
  /// consumed.
  [[nodiscard]] const std::string& problem() const noexcept { return problem_; }
  void check_complete();

 private:
  [[nodiscard]] std::string problem_of(std::size_t number, const shown_record& record) const;

  std::int32_t partitions_;
  std::vector<delivery> sent_;
  std::vector<bool> came_back_;
  /// The number of the last record in each partition. The next one must be higher.
  std::vector<std::int64_t> last_number_;
  std::uint64_t seen_ = 0;
  std::string problem_;
};

}  // namespace kafka::cli
