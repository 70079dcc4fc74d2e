// SPDX-License-Identifier: Apache-2.0
// The judge of failure_policy::letter_allowance.
#pragma once

#include <cstddef>
#include <map>
#include <mutex>
#include <optional>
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
  /// An exception for a handler to throw now. It does not say whether the record is at fault.
  [[nodiscard]] std::runtime_error failure_of(int consumer);
  /// The consumer's loop is about to end. A share loop then saves last deliveries in letters, whatever its allowance.
  void on_loop_ending(int consumer);

  /// Takes the reason and the timestamp of each letter in the topic.
  void on_letter(std::string_view reason, timestamp_ms written_at);
  void judge() const;

 private:
  struct failure {
    int consumer = 0;
    timestamp_ms thrown_at = 0;
    /// How many records the consumer had processed by then.
    std::size_t processed_before = 0;
    std::optional<timestamp_ms> loop_ended_at = {};
    /// The time of its first letter. The allowance was asked between `thrown_at` and this.
    std::optional<timestamp_ms> written_at = {};
  };
  struct history {
    int allowance = 0;
    millis refill_interval{};
    std::size_t concurrency = 1;
    /// When each record was processed.
    std::vector<timestamp_ms> processed = {};
  };

  /// Checks the periods that begin with `first`, and end with the letter of a later failure.
  [[nodiscard]] bool holds_from(std::vector<failure>::const_iterator first) const;

  mutable std::mutex mutex_;
  std::map<int, history> consumers_;
  /// By serial.
  std::vector<failure> failures_;
};

}  // namespace kafka::test
