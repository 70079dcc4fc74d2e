// SPDX-License-Identifier: Apache-2.0
// The judge of failure_policy::letter_allowance.
#pragma once

#include <cstddef>
#include <map>
#include <mutex>
#include <optional>
#include <span>
#include <stdexcept>
#include <string_view>
#include <vector>

#include <kafka/failure_policy.hpp>
#include <kafka/types.hpp>

#include "random/frame/program.hpp"

namespace kafka::test {

/// Checks that in no period a consumer writes more letters on a guess than its allowance, the records that it has
/// processed, and one for each backoff_max. A handler's exception has a serial in its text, by which the judge
/// recognizes its letter. Thread-safe. Consumers have numbers.
class letter_bound {
 public:
  /// `concurrency`: how many of its handlers may run at a time.
  void add_consumer(int consumer, const failure_policy& policy, std::size_t concurrency);
  /// A handler is about to return with these records finished.
  void on_processed(int consumer, std::size_t count);
  /// A handler is about to fail for the record with this number. From then on, the record may take its letter.
  void on_failing(int consumer, int record);
  /// The same, with an exception for the handler to throw now. It does not say whether the record is at fault.
  [[nodiscard]] std::runtime_error failure_of(int consumer, int record);
  /// The consumer's loop is about to end. A share loop then saves last deliveries in letters, whatever its allowance.
  void on_loop_ending(int consumer);

  /// Takes the reason and the timestamp of each letter in the topic.
  void on_letter(std::string_view reason, timestamp_ms written_at);
  void judge() const;

 private:
  /// The moment at which a record has first failed in a consumer.
  struct first_failure {
    std::size_t serial = 0;
    timestamp_ms at = 0;
    /// How many records the consumer had processed by then.
    std::size_t processed_before = 0;
  };
  struct failure {
    int consumer = 0;
    first_failure since;
    std::optional<timestamp_ms> loop_ended_at = {};
    /// The time of its first letter. The allowance was asked between `since` and this.
    std::optional<timestamp_ms> written_at = {};
  };
  struct history {
    int allowance = 0;
    millis refill_interval{};
    std::size_t concurrency = 1;
    /// When each record was processed.
    std::vector<timestamp_ms> processed = {};
    /// By the record's number.
    std::map<int, first_failure> failing = {};
  };

  /// Checks the periods that begin when the record of `first` begins to fail, and end with the letter of a record that
  /// has begun later. `letters` are the failures that have one, in the order of writing.
  [[nodiscard]] bool holds_from(const failure& first, std::span<const failure> letters) const;

  mutable std::mutex mutex_;
  std::map<int, history> consumers_;
  /// By serial.
  std::vector<failure> failures_;
};

}  // namespace kafka::test
