// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/outages/outage_reporter.hpp"

#include <algorithm>

#include "base/error_parts.hpp"

namespace kafka::client {

namespace {

/// The usual delay before a problem is reported. When a broker restarts, other brokers normally take over within this
/// time.
constexpr std::chrono::milliseconds passing{1500};
/// The delay before an error that indicates a change of leader or coordinator is reported. A new leader, or a new
/// coordinator that loads its state, may need this long.
constexpr std::chrono::milliseconds changing_hands{5000};

/// Whether the problem lasts until the user acts.
bool is_up_to_user(const error& why) noexcept {
  return needs_help(why) || why == client_errc::authentication_failed;
}

/// Whether `why` is a different problem from `before`. A rejected login counts as different once it is no longer
/// retried.
bool is_another_problem(const error& before, const error& why) noexcept {
  const bool has_become_final = why == client_errc::authentication_failed && before.retriable() && !why.retriable();
  return has_become_final || why.code() != before.code();
}

std::chrono::milliseconds report_delay_for(outage::subject about, const error& why) noexcept {
  if (about == outage::subject::stalled) return {};
  // One broker has no Kerberos principal. The report waits, because the next bootstrap server may work.
  if (error_parts::lacks_token(why) && error_parts::remedy_of(why) == remedy::host_name) return passing;
  if (is_up_to_user(why)) return {};
  const bool changes_hands = why == broker_errc::leader_not_available || why == broker_errc::not_coordinator ||
                             why == broker_errc::coordinator_not_available ||
                             why == broker_errc::coordinator_load_in_progress;
  return changes_hands ? changing_hands : passing;
}

/// Appends `name` to a list of partitions that are stalled for one reason. `count` is their number, including this one.
/// The list names only the first few.
void add_name(std::string& names, std::size_t count, const std::string& name) {
  constexpr std::size_t named_max = 5;
  if (count <= named_max) names += (count > 1 ? ", " : "") + name;
  if (count == named_max + 1) names += " and more";
}

}  // namespace

bool needs_help(const error& why) noexcept {
  if (why.code().category() != make_error_code(broker_errc::none).category()) {
    return why == client_errc::unsupported_version || why == client_errc::value_not_encodable;
  }
  switch (static_cast<broker_errc>(why.code().value())) {
    case broker_errc::topic_authorization_failed:
    case broker_errc::group_authorization_failed:
    case broker_errc::cluster_authorization_failed:
    case broker_errc::invalid_group_id:
    case broker_errc::invalid_session_timeout:
    case broker_errc::inconsistent_group_protocol:
    case broker_errc::group_max_size_reached:
    case broker_errc::invalid_topic_exception:
    case broker_errc::unsupported_version:
      return true;
    default:
      return false;
  }
}

bool breaks_connection(const error& why) noexcept {
  if (why == broker_errc::rebootstrap_required) return true;
  if (why.code().category() != client_category()) return false;
  switch (static_cast<client_errc>(why.code().value())) {
    case client_errc::request_timed_out:
    case client_errc::resolve_failed:
    case client_errc::connect_failed:
    case client_errc::connection_lost:
    case client_errc::not_kafka:
    case client_errc::no_brokers:
    case client_errc::authentication_failed:
      return true;
    default:
      return false;
  }
}

action::write_log line_of(const outage& reported) {
  struct words {
    const char* begins;
    const char* ends;
  };
  constexpr words of[] = {
      {"cannot get metadata from any broker: ", "brokers are responding again"},
      {"cannot join the group or fetch its committed offsets: ", "the consumer is active in its group again"},
      {"cannot read a topic: ", "a topic that could not be read is now available or no longer needed"},
      {"stalled: ", "the stalled partitions are making progress again or are no longer needed"},
  };
  const words& about = of[static_cast<std::size_t>(reported.about)];
  if (!reported.why) return {log_level::info, about.ends};
  return {log_level::warning, about.begins + reported.why.message()};
}

void outage_reporter::observe(outage::subject about, findings present, steady_time now) {
  bool has_ended = false;
  std::erase_if(lasting_, [&](const auto& one) {
    if (one.first.first != about || present.contains(one.first.second)) return false;
    has_ended = has_ended || one.second.reported;
    return true;
  });
  const bool is_said = std::any_of(over_.begin(), over_.end(), [&](const outage& end) { return end.about == about; });
  // Stalled partitions are reported together, so the end of the stall is reported only when the last one has recovered.
  const bool goes_on = about == outage::subject::stalled && has_reported(about);
  if (has_ended && !is_said && !goes_on) over_.push_back({about, {}});
  for (auto& [what, why] : present) {
    const auto [known, is_new] = lasting_.try_emplace({about, what});
    entry& one = known->second;
    // A problem that was reported is skipped here, unless it has a new cause that the user must act on.
    if (!is_new && one.reported && !(is_up_to_user(why) && is_another_problem(one.why, why))) continue;
    const steady_time due = now + report_delay_for(about, why);
    one = {std::move(why), one.reported ? due : std::min(one.report_at, due), false};
    report_at_ = std::min(report_at_, one.report_at);
  }
  if (!over_.empty()) report_at_ = now;
}

void outage_reporter::observe(outage::subject about, const error& present, steady_time now, bool has_lasted) {
  if (!present && lasting_.empty()) return;
  const auto known = lasting_.find({about, {}});
  if (known == lasting_.end() ? !present : !is_another_problem(known->second.why, present)) return;
  findings all;
  if (present) all.emplace(std::string(), present);
  observe(about, std::move(all), now);
  if (present && has_lasted) report_at_ = lasting_.at({about, {}}).report_at = now;
}

void outage_reporter::ask_again(steady_time now) {
  for (auto& [what, one] : lasting_) {
    if (std::exchange(one.reported, false)) one.report_at = now + report_delay_for(what.first, one.why);
    report_at_ = std::min(report_at_, one.report_at);
  }
}

bool outage_reporter::has_reported(outage::subject about) const {
  return std::any_of(lasting_.begin(), lasting_.end(),
                     [about](const auto& one) { return one.first.first == about && one.second.reported; });
}

std::vector<outage> outage_reporter::take(steady_time now) {
  if (now < report_at_) return {};
  std::vector<outage> out = std::exchange(over_, {});
  report_at_ = never;
  struct shared_cause {
    const error* why;
    std::string names;
    std::size_t count = 0;
  };
  std::vector<shared_cause> stalled;
  for (auto& [what, one] : lasting_) {
    if (one.reported) continue;
    if (now < one.report_at) {
      report_at_ = std::min(report_at_, one.report_at);
      continue;
    }
    one.reported = true;
    if (what.first != outage::subject::stalled) {
      out.push_back({what.first, one.why});
      continue;
    }
    auto same = std::find_if(stalled.begin(), stalled.end(), [&](const auto& known) { return *known.why == one.why; });
    if (same == stalled.end()) same = stalled.insert(stalled.end(), {&one.why, {}});
    add_name(same->names, ++same->count, what.second);
  }
  for (const shared_cause& one : stalled) {
    const error why = one.count == 1 ? *one.why : error_parts::without_partition(*one.why);
    out.push_back({outage::subject::stalled, why.with_context("no progress in " + one.names)});
  }
  return out;
}

}  // namespace kafka::client
