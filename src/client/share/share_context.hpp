// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <kafka/config.hpp>

#include "base/backoff.hpp"
#include "client/cluster/wire.hpp"
#include "client/share/share_lease.hpp"

namespace kafka::client {

/// What the machines of a share consumer have for their engine, which takes it after each step, in this order.
struct share_results {
  std::vector<action::write_log> log;
  std::vector<decided_range> decided;
  /// The member goes on. They are in the log, too.
  std::vector<error> problems;
  /// The group does not take this member until it subscribes again.
  error refusal;
  std::vector<leased_chunk> records;
  /// Records were released because the user did not get to them in time.
  bool has_withdrawn = false;
  /// Closing has released a record at its last delivery that the user has not got, or that may need a dead letter.
  error given_up;
  std::vector<std::pair<operation_id, error>> flushes;
  /// How closing has ended.
  std::optional<error> end;
};

/// What member, sessions and ledgers of one share consumer have in common.
struct share_context {
  consumer_config config;
  std::shared_ptr<share_link> link;
  random_source random;
  std::string member_id = {};
  /// Of all topics that were assigned.
  std::map<uuid, std::shared_ptr<const std::string>> names = {};
  share_results out = {};
  steady_time now = {};
  /// When the user last waited for records or decided one.
  steady_time active_at = {};
  /// Each step sets it anew.
  steady_time deadline = never;
  /// How many flushes were asked for.
  std::uint64_t flushes = 0;
  bool has_reported_renewal = false;
  bool renews_locks = true;
  /// Until when share_link::confirmed_limit need not be read again.
  steady_time confirmed_until = {};
  /// A ledger waits for that.
  bool needs_limit = false;
  /// Of the last demand.
  steady_time::duration unshown_timeout = unshown_timeout_min;

  /// Whether this time has come. If not, a step follows then.
  [[nodiscard]] bool has_reached(steady_time when) noexcept {
    if (when > now) deadline = std::min(deadline, when);
    return when <= now;
  }
  /// Counts a failure, and returns when to try again.
  [[nodiscard]] steady_time after_failure(unsigned& failures) noexcept {
    return now + backoff{config.connection.retry_backoff, config.connection.retry_backoff_max}.wait(failures++, random);
  }
  void report(error problem, log_level level = log_level::warning) {
    out.log.push_back({level, problem.message()});
    out.problems.push_back(std::move(problem));
  }
  /// No error for code 0.
  [[nodiscard]] error error_of(std::int16_t code, const std::optional<std::string>& message, api_key request,
                               const reply& answer) const {
    if (code == 0) return {};
    return {static_cast<broker_errc>(code), std::string(to_string(request)) + " to " + answer.broker +
                                                " for share group " + config.group_id +
                                                (message && !message->empty() ? ": " + *message : "")};
  }
};

}  // namespace kafka::client
