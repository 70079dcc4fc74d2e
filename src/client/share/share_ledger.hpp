// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <vector>

#include "client/share/acquisition.hpp"
#include "client/share/share_context.hpp"

namespace kafka::client {

/// The locks that a member holds at one broker, and the decisions on their way there. Pure except for the leases.
///
/// - Each decision of the user is reported once.
/// - Nothing is sent for a lock that is lost: it would end a later delivery of the record, or the broker would call it
/// a success because another member has accepted the record.
/// - A broker refuses all that a request says of a partition if it refuses one offset. What was refused together is
/// therefore sent again, acquisition by acquisition.
/// - Brokers deliver a released record again at once, so a retry waits here, under its lock.
/// - Records that the user does not get to are released for other members. That uses up an attempt, so it happens only
/// while deliveries are to spare, or when the member stops.
class share_ledger {
 public:
  using ranges = std::map<share_key, std::vector<protocol::acknowledged_range>>;

  explicit share_ledger(share_context& context) : context_(context) {}

  /// The locks began at `since`.
  void add(const acquisition& acquired, steady_time since, std::chrono::milliseconds duration);
  /// Takes the user's decisions, lets locks expire, and queues renewals and the releases that are due. `listens`: the
  /// next decision shall cause a step. Returns whether the user did anything.
  bool collect(bool listens);
  /// Releases what has no decision, and reports the jobs that this may end unseen or without their letter.
  void release_all();
  /// The locks of the partitions for which `why` returns an error are gone.
  void lose(const std::function<error(const share_lease::origin&)>& why);

  [[nodiscard]] bool has_queued() const noexcept { return !queued_.empty(); }
  /// Whether send() will return renewals, and nothing else.
  [[nodiscard]] bool renews_next() const noexcept;
  /// Whether something is sent a second time. No records may be acquired before that has ended.
  [[nodiscard]] bool repeats() const noexcept;
  /// What the next request says. on_answer(), put_back() or fail_sent() follows.
  [[nodiscard]] ranges send();
  /// `duration`: of renewed locks, from `sent_at`. Returns whether to pause before the next request.
  [[nodiscard]] bool on_answer(const std::map<share_key, error>& results, steady_time sent_at,
                               std::chrono::milliseconds duration);
  /// The request was refused as a whole.
  void put_back(const error& why);
  void fail_sent(const error& why);

  [[nodiscard]] bool empty() const noexcept { return leases_.empty() && queued_.empty() && sent_.empty(); }
  [[nodiscard]] bool holds_locks() const noexcept;
  /// The lowest offset of the partition that waits for a decision; INT64_MAX if there is none.
  [[nodiscard]] std::int64_t first_undecided(const share_key& key) const;
  /// Whether something has not ended that was collected before the flush with this number.
  [[nodiscard]] bool delays_flush(std::uint64_t number) const noexcept;

 private:
  struct entry : acknowledged_span {
    std::shared_ptr<share_lease> lease;
    steady_time expires;
    std::uint64_t flushes_before = 0;
    bool goes_alone = false;
    /// Why an earlier attempt failed that may have had an effect.
    std::shared_ptr<const error> doubt = {};
  };

  void queue(const std::shared_ptr<share_lease>& lease, acknowledged_span span);
  void collect_decisions(const std::shared_ptr<share_lease>& lease);
  void adopt_successors(share_lease& lease);
  /// Of the failure with this number, from 1.
  [[nodiscard]] std::chrono::milliseconds retry_delay(int failure) const noexcept;
  /// `all`: also those whose time has not come.
  void release_delayed(const std::shared_ptr<share_lease>& lease, bool all);
  /// Whether records have waited for the user for too long, and can afford another delivery.
  [[nodiscard]] bool is_overdue(const share_lease& lease);
  /// Offers or withdraws records that the user has not got.
  void look_after_unshown(const std::shared_ptr<share_lease>& lease, bool is_stopping);
  void release_open(const std::shared_ptr<share_lease>& lease);
  void report_given_up(const share_lease& lease, std::int64_t first, std::int64_t last, std::string_view why);
  void renew(const std::shared_ptr<share_lease>& lease);
  void start_lock(share_lease& lease, steady_time since, std::chrono::milliseconds duration) const;
  /// These offsets were acquired again, so their earlier locks are gone.
  void supersede(const share_key& key, std::int64_t first, std::int64_t last);
  void finish(const entry& one, const error& why);

  share_context& context_;
  /// Those with open states, lost or not.
  std::vector<std::shared_ptr<share_lease>> leases_;
  std::vector<entry> queued_;
  std::vector<entry> sent_;
};

}  // namespace kafka::client
