// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "base/time.hpp"

namespace kafka::client {

class broker_directory;
class waiting_records;

/// Decides whether a producer's records wait because of an outage, or only because the application sends faster than
/// the cluster writes. Does no IO and reads no clock.
///
/// Time counts only while check() is called regularly, because an application that keeps the executor busy with a burst
/// of sends gives the brokers no chance to respond.
class outage_watch {
 public:
  static constexpr std::chrono::milliseconds check_interval{200};

  /// Call this after each attempt to append the waiting records, and every check_interval while there are any.
  void check(const waiting_records& waiting, bool lacks_room, const broker_directory& brokers, steady_time now);
  /// A broker has acknowledged a batch.
  void on_delivery() noexcept;
  /// Records whether the oldest waiting record of the topic needs metadata that the client does not have.
  void set_missing(std::string_view topic, bool is_missing);

  /// Describes the outage that blocks the records of this topic. Empty if there is no outage.
  [[nodiscard]] std::string_view outage_of(std::string_view topic) const;

 private:
  steady_time checked_at_ = never;
  /// The time that has passed between calls of check(), where a long interval counts as only two check_interval. The
  /// times in the next three members are values of `elapsed_`.
  steady_time::duration elapsed_{};
  steady_time::duration pruned_at_{};
  steady_time::duration progress_at_{};
  std::map<std::string, steady_time::duration, std::less<>> missing_since_;
  bool is_unreachable_ = false;
};

}  // namespace kafka::client
