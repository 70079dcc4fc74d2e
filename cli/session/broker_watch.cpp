// SPDX-License-Identifier: Apache-2.0
#include "cli/session/broker_watch.hpp"

#include <algorithm>
#include <condition_variable>
#include <cstdio>
#include <utility>

#include "cli/text/notice.hpp"

namespace kafka::cli {
namespace {

using namespace std::chrono_literals;

constexpr std::chrono::milliseconds refusal_patience = 10s;

std::string seconds_text(std::chrono::milliseconds time) {
  char text[32];
  std::snprintf(text, sizeof text, "%.1f s", static_cast<double>(time.count()) / 1000);
  return text;
}

}  // namespace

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

outage::signs signs_of(const consumer_metrics& now, bool awaited) {
  outage::signs out{.awaited = awaited};
  for (const auto& [node, counts] : now.brokers) {
    out.answers += counts.requests - counts.requests_failed;
    out.is_refused = out.is_refused || counts.last_error == client_errc::authentication_failed;
  }
  return out;
}

broker_watch::broker_watch(const cluster_options& options, const warning_log& warnings, subject of)
    : timeout_(options.timeout_given ? std::optional(options.timeout) : std::nullopt),
      warnings_(warnings),
      of_(std::move(of)),
      outage_(of_.patience),
      thread_([this](const std::stop_token& stop) { run(stop); }) {}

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
  const outage::news news = outage_.look(seen, outage::clock::now());
  lasts_ = outage_.lasts();
  const std::string cause = outage_.has_failure() ? warnings_.last() : "no response";
  if (news == outage::news::ended && std::exchange(reported_, false)) {
    notice(std::string("kafka-cli: ") + of_.command + ": brokers are available again after " +
           seconds_text(outage_.length()));
  }
  const auto obstacle = [this] { return of_.obstacle ? of_.obstacle() : error(); };
  // The command's own error usually reports a refused login soon, and an outage if the timeout is short.
  if (news == outage::news::began) {
    reported_from_ = seen.is_refused ? refusal_patience : 0ms;
  }
  const bool is_due = outage_.lasts() && outage_.length() >= reported_from_;
  if (is_due && !reported_ && (!timeout_ || *timeout_ > 2 * of_.patience)) {
    const error why = obstacle();
    // Meanwhile the command may have ended, and said its last words.
    if (stop.stop_requested()) return;
    reported_ = true;
    notice(std::string("kafka-cli: ") + of_.command + ": brokers are unreachable; " + of_.consequence + ": " +
           (why ? why.what() : cause));
  }
  if (!timeout_ || verdict()) return;
  const std::string length = seconds_text(*timeout_);
  const auto out_of_reach = [&length](const std::string& why) {
    return error(client_errc::timed_out, "brokers were unreachable for " + length + ": " + why);
  };
  if (!outage_.lasts()) {
    const stall found = of_.stalled ? of_.stalled() : stall{};
    if (found.lasts < *timeout_) return;
    // A stall may last for the whole time before the outage that causes it does.
    end_with(breaks_connections(found.last_error) ? out_of_reach(found.last_error.message())
                                                  : found.last_error.with_context("no progress for " + length));
    return;
  }
  if (outage_.length() < *timeout_) return;
  const error why = obstacle();
  end_with(why ? why.with_context("no progress for " + length) : out_of_reach(cause));
}

void broker_watch::end_with(error why) {
  {
    const std::lock_guard lock(mutex_);
    verdict_ = std::move(why);
  }
  of_.give_up();
}

}  // namespace kafka::cli
