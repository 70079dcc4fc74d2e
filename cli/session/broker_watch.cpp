// SPDX-License-Identifier: Apache-2.0
#include "cli/session/broker_watch.hpp"

#include <algorithm>
#include <condition_variable>
#include <utility>

#include "base/syntax/phrases.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::milliseconds refusal_patience = 10s;

/// Whether a stall is one that slow brokers would cause.
bool only_waits(const stall& one) {
  return one.last_error == client_errc::timed_out || one.last_error == client_errc::request_timed_out ||
         one.last_error == broker_errc::throttling_quota_exceeded;
}

bool lacks_topic(const stall& one) {
  return one.last_error == broker_errc::unknown_topic_or_partition || one.last_error == broker_errc::unknown_topic_id;
}

/// Whether a broker has sent this error, or has shown that it is too old.
bool follows_response(const error& why) {
  if (why == client_errc::unsupported_version || why == client_errc::value_not_encodable) return true;
  // The client has REBOOTSTRAP_REQUIRED for an address that leads to another broker.
  return why && why.code().category() == broker_category() && why != broker_errc::rebootstrap_required;
}

template <class Metrics>
std::size_t count_in(broker_state state, const Metrics& now) {
  const auto is_in = [state](const auto& each) { return each.second.state == state; };
  return static_cast<std::size_t>(std::ranges::count_if(now.brokers, is_in));
}

template <class Metrics>
std::optional<broker_state> overall_state(const Metrics& now) {
  // For a command, brokers that reject its requests are out of reach, too.
  if (!std::ranges::all_of(now.stalls, only_waits)) return broker_state::unreachable;
  // The pause of a quota is no silence, even if another broker is down.
  for (const broker_state state : {broker_state::throttled, broker_state::unreachable, broker_state::slow}) {
    if (count_in(state, now) > 0) return state;
  }
  if (!now.brokers.empty()) return broker_state::fine;
  return now.connections.failed > 0 ? std::optional(broker_state::unreachable) : std::nullopt;
}

template <class Metrics>
error rejection_in(const Metrics& now) {
  // The last error of a stall may be older than the loss of the brokers.
  if (!now.brokers.empty() && count_in(broker_state::unreachable, now) == now.brokers.size()) return {};
  error found;
  for (const stall& one : now.stalls) {
    if (breaks_connections(one.last_error)) return {};
    if (found || only_waits(one) || !follows_response(one.last_error)) continue;
    found = one.partition.topic.empty() ? one.last_error : one.last_error.with_context(to_string(one.partition));
  }
  return found;
}

/// The signs that producers and consumers have in common.
template <class Metrics>
outage::signs common_signs(const Metrics& now, bool awaited) {
  outage::signs out{.awaited = awaited, .state = overall_state(now), .logins_failed = now.connections.logins_failed};
  for (const auto& [node, broker] : now.brokers) {
    out.is_refused = out.is_refused || broker.last_error == client_errc::authentication_failed;
    out.requests_failed += broker.requests_failed;
  }
  out.rejection = rejection_in(now);
  return out;
}

}  // namespace

std::string seconds_text(std::chrono::milliseconds time) {
  return with_decimals(static_cast<double>(time.count()) / 1000, 1) + " s";
}

bool breaks_connections(const error& why) noexcept {
  return why == client_errc::connection_lost || why == client_errc::connect_failed ||
         why == client_errc::resolve_failed || why == client_errc::no_brokers;
}

log_handler warning_log::before(log_handler next) {
  return [this, next = std::move(next)](log_level level, std::string_view line) {
    if (level >= log_level::warning) {
      const std::lock_guard lock(mutex_);
      last_ = line;
      count_.fetch_add(1, std::memory_order_relaxed);
    }
    if (next) next(level, line);
  };
}

std::string warning_log::last() const {
  const std::lock_guard lock(mutex_);
  return last_;
}

stall longest_stall(std::vector<stall> stalls, std::chrono::steady_clock::time_point last, const std::string& group) {
  const auto longest = std::max_element(stalls.begin(), stalls.end(),
                                        [](const stall& left, const stall& right) { return left.lasts < right.lasts; });
  if (longest == stalls.end()) return {};
  stall out = std::move(*longest);
  const auto since = std::chrono::steady_clock::now() - last;
  out.lasts = std::min(out.lasts, std::chrono::duration_cast<std::chrono::milliseconds>(since));
  const bool of_group = out.partition.topic.empty();
  out.last_error = out.last_error.with_context(of_group ? "group " + group : to_string(out.partition));
  return out;
}

outage::signs signs_of(const consumer_metrics& now, bool awaited, bool only_heartbeats) {
  outage::signs out = common_signs(now, awaited);
  for (const auto& [node, counts] : now.brokers) out.answers += counts.requests - counts.requests_failed;
  const std::size_t lost = count_in(broker_state::unreachable, now);
  if (only_heartbeats) {
    // A broker that is down may be one that this member does not need.
    const auto lacks_broker = [](const stall& one) { return breaks_connections(one.last_error); };
    out.rests = (lost == 0 || lost < now.brokers.size()) && std::ranges::none_of(now.stalls, lacks_broker);
  } else {
    out.rests = lost == 0 && !now.stalls.empty() && std::ranges::all_of(now.stalls, lacks_topic);
  }
  return out;
}

outage::signs signs_of(const producer_metrics& now, std::uint64_t delivered, bool awaited) {
  outage::signs out = common_signs(now, awaited);
  out.answers = delivered;
  return out;
}

broker_watch::broker_watch(const cluster_options& options, const warning_log& warnings, subject of)
    : timeout_(options.timeout_given ? std::optional(options.timeout) : std::nullopt),
      warnings_(warnings),
      of_(std::move(of)),
      outage_(of_.patience),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

bool broker_watch::explains(const error& why) const {
  const bool is_of_pace = why == client_errc::timed_out || why == broker_errc::throttling_quota_exceeded;
  return is_of_pace && outage::clock::now() < held_up_at() + answer_patience;
}

error broker_watch::verdict() const {
  const std::lock_guard lock(mutex_);
  return verdict_;
}

void broker_watch::run(const std::stop_token& stop) {
  std::mutex mutex;
  std::condition_variable_any stopped;
  std::unique_lock lock(mutex);
  while (!stopped.wait_for(lock, stop, 100ms, [&stop] { return stop.stop_requested(); })) look(stop);
}

void broker_watch::look(const std::stop_token& stop) {
  outage::signs seen = of_.look();
  seen.failures = warnings_.count();
  const auto now = outage::clock::now();
  const outage::news news = outage_.look(seen, now);
  if (seen.state == broker_state::throttled) held_up_at_ = throttled_at_ = now;
  if (outage_.is_only_late()) held_up_at_ = now;
  lasts_ = outage_.lasts() && outage_.why() != broker_state::slow;
  if (outage_.lasts() && outage_.why() == broker_state::unreachable) unreachable_at_ = now;
  report_pace(seen, news);
  report_outage(seen, news, stop);
  if (timeout_ && !verdict() && !stop.stop_requested()) enforce(seen, *timeout_);
}

void broker_watch::report_pace(const outage::signs& seen, outage::news news) {
  if (seen.state == broker_state::throttled && !std::exchange(reported_throttled_, true))
    say("throttled by brokers because a quota is exceeded; continuing at the rate that they allow");
  // A response may arrive before the client has found out why it is late.
  const bool is_late = outage_.lasts() ? outage_.why() == broker_state::slow
                                       : news == outage::news::ended && outage_.why() != broker_state::unreachable;
  if (!(is_late || seen.is_slow) || reported_ || reported_throttled_ || reported_slow_) return;
  // A member without partitions awaits no fetch, and neither does a reader of a deleted topic.
  if (seen.rests || (of_.stalled && lacks_topic(of_.stalled()))) return;
  reported_slow_ = true;
  say(slow_notice);
}

void broker_watch::report_outage(const outage::signs& seen, outage::news news, const std::stop_token& stop) {
  if (news == outage::news::ended && std::exchange(reported_, false))
    say((reported_rejection_ ? "resumed after " : "brokers are available again after ") +
        seconds_text(outage_.length()));
  // The command's own error usually reports a refused login soon, and an outage if the timeout is short.
  if (news == outage::news::began)
    reported_from_ = seen.is_refused || outage_.has_failed_login() ? refusal_patience : 0ms;
  const bool is_due =
      outage_.lasts() && outage_.why() == broker_state::unreachable && outage_.length() >= reported_from_;
  if (!is_due || reported_ || (timeout_ && *timeout_ <= 2 * of_.patience)) return;
  // Brokers respond, and the command reports this error itself.
  if (of_.stalled && lacks_topic(of_.stalled())) return;
  const std::string cause = last_cause();
  const error why = find_obstacle(seen);
  // Meanwhile the command may have ended, and said its last words.
  if (stop.stop_requested()) return;
  reported_ = true;
  reported_rejection_ = follows_response(why);
  const std::string state =
      reported_rejection_ ? "brokers respond, but there is no progress; " : "brokers are unreachable; ";
  say(state + of_.consequence + ": " + (why ? why.what() : cause));
}

error broker_watch::find_obstacle(const outage::signs& seen) const {
  const error why = of_.obstacle ? of_.obstacle() : error();
  return why ? why : seen.rejection;
}

void broker_watch::enforce(const outage::signs& seen, std::chrono::milliseconds timeout) {
  const std::string length = seconds_text(timeout);
  const auto out_of_reach = [&length](const std::string& why) {
    return error(client_errc::timed_out, "brokers were unreachable for " + length + ": " + why);
  };
  const stall found = of_.stalled ? of_.stalled() : stall{};
  if (!outage_.lasts()) {
    if (found.lasts < timeout || outage::clock::now() < throttled_at_ + timeout) return;
    // A stall may last for the whole time before the outage that causes it does.
    end_with(breaks_connections(found.last_error) ? out_of_reach(found.last_error.message())
                                                  : found.last_error.with_context("no progress for " + length));
    return;
  }
  if (outage_.length() < timeout) return;
  if (lacks_topic(found)) return end_with(found.last_error.with_context("no progress for " + length));
  if (outage_.why() == broker_state::slow) {
    // A consumer knows better: a response that is arriving is no stall at first.
    if (of_.stalled && found.lasts < timeout && outage_.is_only_late()) return;
    end_with({client_errc::timed_out,
              "no progress for " + length + ": brokers are slow, or the link to them is; raise or omit --timeout"});
    return;
  }
  const std::string cause = last_cause();
  const error why = find_obstacle(seen);
  end_with(why ? why.with_context("no progress for " + length) : out_of_reach(cause));
}

std::string broker_watch::last_cause() const {
  return outage_.has_failure() ? warnings_.last() : "no response";
}

void broker_watch::say(const std::string& text) const {
  notice(std::string("kafka-cli: ") + of_.command + ": " + text);
}

void broker_watch::end_with(error why) {
  {
    const std::lock_guard lock(mutex_);
    verdict_ = std::move(why);
  }
  of_.give_up();
}

}  // namespace kafka::cli
