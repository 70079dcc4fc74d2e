// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <vector>

#include "client/share/acknowledgement.hpp"
#include "client/share/share_context.hpp"
#include "protocol/messages/share_records.hpp"

namespace kafka::client {

/// The acknowledgements and renewals that one broker has not confirmed yet. Pure.
///
/// - The result of each of the application's acknowledgements is reported once.
/// - No acknowledgement is sent for a lost lock. It could complete a later delivery of the record, or succeed only
///   because another member has accepted the record.
/// - If a broker rejects one offset, it rejects all acknowledgements for that partition in the request. They are then
///   resent separately, in one request for each fetch that had acquired them, so that one lost lock does not fail the
///   others.
class acknowledgement_queue {
 public:
  using request_ranges = std::map<share_key, std::vector<protocol::acknowledged_range>>;
  enum class next_request : std::uint8_t { at_once, after_backoff };

  explicit acknowledgement_queue(share_context& context) : context_(context) {}

  void add(const std::shared_ptr<share_lease>& lease, offset_span offsets, acknowledgement type);
  /// Fails the queued acknowledgements whose locks are lost or have expired.
  void fail_expired();
  /// Marks the locks behind queued acknowledgements of these offsets as lost, because they were acquired again.
  void lose_overlapping(const share_key& key, offset_span offsets);
  /// Visits the lease of each queued or sent acknowledgement.
  void for_each_lease(const std::function<void(share_lease&)>& visit) const;

  /// Takes the acknowledgements for the next request. Call one of the next three with its result.
  [[nodiscard]] request_ranges take_for_request();
  /// Applies the result of each partition. Renewed locks last from `sent_at` for `lock_duration`.
  [[nodiscard]] next_request on_response(const std::map<share_key, error>& results, steady_time sent_at,
                                         std::chrono::milliseconds lock_duration);
  /// Queues the acknowledgements again after the broker has rejected the whole request.
  void requeue_sent(const error& why);
  void fail_sent(const error& why);

  [[nodiscard]] bool empty() const noexcept { return queued_.empty() && sent_.empty(); }
  [[nodiscard]] bool has_queued() const noexcept { return !queued_.empty(); }
  /// If so, take_for_request() returns renewals and nothing else.
  [[nodiscard]] bool has_renewals() const noexcept;
  /// Whether acknowledgements are queued to be sent again. No records may be acquired meanwhile, or they could apply to
  /// a new delivery.
  [[nodiscard]] bool has_retries() const noexcept;
  /// Whether an acknowledgement that was added before flush `number` has no result yet.
  [[nodiscard]] bool delays_flush(std::uint64_t number) const noexcept;

 private:
  struct entry {
    std::shared_ptr<share_lease> lease;
    offset_span offsets;
    acknowledgement type{};
    steady_time expires;
    std::uint64_t flushes_before = 0;
    /// It shares no request with the acknowledgements of another fetch in its partition.
    bool is_isolated = false;
    /// The error of an earlier attempt, if the broker may have applied that attempt.
    std::shared_ptr<const error> earlier_failure = {};

    [[nodiscard]] const share_key& key() const noexcept { return lease->from->key; }
    [[nodiscard]] bool is_renewal() const noexcept { return type == acknowledgement::renew; }
  };

  [[nodiscard]] static bool may_share_request(const entry& one, const entry& other) noexcept;
  /// The partitions whose sent acknowledgements belong to more than one fetch.
  [[nodiscard]] std::set<share_key> partitions_of_several_fetches() const;
  /// Applies a response that is final for this entry.
  void on_result(const entry& one, const error& why, steady_time sent_at, std::chrono::milliseconds lock_duration);
  void finish(const entry& one, const error& why);
  void note_renewal_result(const entry& one, const error& why);
  void report_to_application(const entry& one, const error& why);

  share_context& context_;
  std::vector<entry> queued_;
  std::vector<entry> sent_;
};

}  // namespace kafka::client
