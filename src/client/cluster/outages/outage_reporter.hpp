// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <kafka/error.hpp>

#include "base/time.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

/// Whether the cluster accepts this client only after somebody grants a permission or changes a setting. Other errors
/// may pass by themselves.
[[nodiscard]] bool needs_help(const error& why) noexcept;

/// Whether the error means that no usable response came, because the connection failed.
[[nodiscard]] bool breaks_connection(const error& why) noexcept;

/// A problem that keeps a consumer from its records while the client keeps trying. It is reported to the user once,
/// however long it lasts. Exceptions are a new cause that the user must act on, and outage_reporter::ask_again().
struct outage {
  enum class subject : std::uint8_t {
    brokers,  ///< No broker responds, or no broker knows the leaders of the partitions.
    group,    ///< The coordinator does not admit the member, or does not return its offsets.
    topics,   ///< A topic does not exist, or lacks a partition.
    stalled,  ///< A partition makes no progress, for any other reason.
  };
  subject about{};
  /// The cause. An empty error means that a reported problem of this subject is over.
  error why;
};

/// The log line for the beginning or the end of an outage.
[[nodiscard]] action::write_log line_of(const outage& reported);

/// Decides when to report a problem. A problem that may be transient is reported only after it has lasted a while.
/// Pure.
class outage_reporter {
 public:
  /// The current problems. The key is the name of the topic or stalled partition, or empty if a problem concerns
  /// neither.
  using findings = std::map<std::string, error>;

  void observe(outage::subject about, findings present, steady_time now);
  /// Records the current problem, or its absence, for a subject that can have only one at a time. With `has_lasted`, a
  /// new problem is reported without a delay.
  void observe(outage::subject about, const error& present, steady_time now, bool has_lasted = false);
  /// Reports the current problems once more, because the application has subscribed or assigned partitions again.
  void ask_again(steady_time now);
  /// Whether a problem of this subject was reported and has not ended.
  [[nodiscard]] bool has_reported(outage::subject about) const;
  /// Returns the reports that are due. Partitions that are stalled for the same reason are reported together.
  [[nodiscard]] std::vector<outage> take(steady_time now);
  /// When take() has something to report.
  [[nodiscard]] steady_time deadline() const noexcept { return report_at_; }

 private:
  struct entry {
    error why;
    steady_time report_at = never;
    bool reported = false;
  };
  using name = std::pair<outage::subject, std::string>;

  std::map<name, entry> lasting_;
  std::vector<outage> over_;
  steady_time report_at_ = never;
};

}  // namespace kafka::client
