// SPDX-License-Identifier: Apache-2.0
// The records that a share consumer returns, and the results of acknowledging them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/language.hpp>
#include <kafka/metrics.hpp>
#include <kafka/record.hpp>
#include <kafka/types.hpp>

namespace kafka::client {
struct share_lease;
class acquired_queue;
}  // namespace kafka::client

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// How a record of a share group is acknowledged. The values match Kafka's.
enum class decision : std::uint8_t {
  accept = 1,   ///< The record was processed and is never delivered again.
  release = 2,  ///< The record is delivered again, to any member, unless this was its last attempt.
  reject = 3,   ///< The record cannot be processed and is never delivered again.
  renew = 4,    ///< Only in a decided_range: the result of acquired_record::renew().
};

/// "accept", "release", "reject", "renew".
[[nodiscard]] std::string_view to_string(decision what) noexcept;

/// A record that a broker has locked for this member. Borrows from its acquired_records, which may be moved meanwhile.
/// Cheap to copy. All functions are thread-safe and do not block.
class acquired_record : public record_view {
 public:
  /// The delivery attempt, starting at 1.
  [[nodiscard]] int attempt() const noexcept;
  /// Whether the lock is known to be lost, for example because it expired, the leader changed, the connection closed,
  /// or the consumer was closed. Another member may have the record by now, and acknowledging it will fail.
  [[nodiscard]] bool is_lost() const noexcept;

  /// Acknowledges the record; the acknowledgement is sent soon. Only the first acknowledgement of a record takes
  /// effect. Later calls return false, as do calls with decision::renew and calls after the consumer is closed.
  bool decide(decision what) const noexcept;
  bool accept() const noexcept { return decide(decision::accept); }
  /// In the handler of a loop, such as share_consumer::run, this is the same as retry().
  bool release() const noexcept { return decide(decision::release); }
  /// Releases the record after share_retry_backoff, doubled for each earlier attempt, up to share_retry_backoff_max.
  /// If consumer_config::on_failure is on, its backoff applies instead. Releases it sooner if this was its last
  /// delivery, its lock cannot be renewed, the loop stops or the consumer closes. Later acknowledgements have no
  /// effect. A flush does not wait for the delay.
  bool retry() const noexcept;
  bool reject() const noexcept { return decide(decision::reject); }
  /// Locks are renewed automatically until consumer_config::max_poll_interval has passed. This call renews the lock
  /// immediately and restarts that period, also for the records that were acquired together with this one.
  void renew() const noexcept;

 private:
  friend class client::acquired_queue;
  acquired_record() noexcept = default;

  client::share_lease* lease_ = nullptr;
  bool is_in_loop_ = false;  // not in the lease, whose records may be split between run() and poll()
};

/// The result of one poll; owns the fetched buffers. Destroying it releases every unacknowledged record. It may be
/// moved to another thread, and may outlive later polls and the consumer.
class acquired_records {
  struct part {
    std::shared_ptr<client::share_lease> lease;
    std::int64_t first_offset = 0;
    std::size_t count = 0;
  };

 public:
  class iterator {
   public:
    using value_type = acquired_record;
    using difference_type = std::ptrdiff_t;
    using iterator_concept = std::input_iterator_tag;

    /// The reference is valid as long as the acquired_records are. It is an rvalue reference, so that it binds wherever
    /// a returned value would.
    acquired_record&& operator*() const noexcept { return static_cast<acquired_record&&>(*at_); }
    iterator& operator++() noexcept {
      ++at_;
      return *this;
    }
    void operator++(int) noexcept { ++at_; }
    friend bool operator==(const iterator& at, std::default_sentinel_t) noexcept { return at.at_ == at.end_; }

   private:
    friend class acquired_records;
    iterator(acquired_record* first, std::size_t count) noexcept : at_(first), end_(first + count) {}

    acquired_record* at_;
    acquired_record* end_;
  };

  acquired_records() noexcept = default;
  acquired_records(acquired_records&&) noexcept = default;
  acquired_records& operator=(acquired_records&& other) noexcept;
  ~acquired_records();

  [[nodiscard]] iterator begin() const KAFKA_BORROWED { return {views_.data(), views_.size()}; }
  [[nodiscard]] std::default_sentinel_t end() const noexcept { return {}; }
  [[nodiscard]] std::size_t size() const noexcept { return records_.size(); }
  [[nodiscard]] bool empty() const noexcept { return records_.empty(); }

  /// Accepts the records that are not acknowledged yet.
  void accept_all() const noexcept;

 private:
  friend class client::acquired_queue;

  records records_;
  std::vector<part> parts_;
  mutable std::vector<acquired_record> views_;
};

/// The result of acknowledging a range of consecutive records in the same way.
struct decided_range {
  topic_partition partition = {};
  std::int64_t first_offset = 0;
  /// Inclusive.
  std::int64_t last_offset = 0;
  kafka::decision decision = kafka::decision::accept;
  /// No error: the broker has confirmed the acknowledgement. Otherwise the records count as released, unless the
  /// outcome is `unknown`, in which case the broker may still have applied the acknowledgement. After a failed renewal,
  /// the records may still be locked.
  error failure = {};

  [[nodiscard]] std::uint64_t size() const noexcept {
    return static_cast<std::uint64_t>(last_offset - first_offset) + 1;
  }
};

/// Called once with the result of each acknowledgement, on the client's IO thread or strand. Must not block.
using decision_handler = std::function<void(const decided_range& result)>;

/// Counts of records and connections since a share consumer was created.
struct share_metrics {
  std::uint64_t acquired = 0;
  /// Acquired records that were redeliveries.
  std::uint64_t redelivered = 0;
  /// Acknowledgements that brokers have confirmed.
  std::uint64_t accepted = 0;
  std::uint64_t released = 0;
  std::uint64_t rejected = 0;
  std::uint64_t failed_decisions = 0;

  connection_counts connections = {};
  std::string client_id = {};
  /// Empty until a broker has reported it.
  std::string cluster_id = {};
  /// By node id.
  std::map<std::int32_t, broker_state> broker_states = {};
  /// By node id: the response size that the consumer aimed at in its last completed ShareFetch request, in bytes.
  std::map<std::int32_t, std::uint64_t> fetch_bytes_limits = {};
  /// The CPU time of the client's IO thread in microseconds; 0 for an asynchronous client, which has no such thread.
  std::uint64_t io_thread_cpu_us = 0;
  /// Also counts the retries that a share consumer makes without a policy.
  failure_counts failures = {};
  /// The partitions with records that failure_policy::letter_allowance holds back.
  std::vector<stall> stalls = {};
};

}  // namespace kafka
KAFKA_END_EXPORTS
