// SPDX-License-Identifier: Apache-2.0
#include "net/dialer.hpp"

#include <algorithm>
#include <utility>

#include "base/error_parts.hpp"
#include "net/connection_event.hpp"

namespace kafka::net {

namespace {

/// The system repeats a connect at ever longer intervals, and never notices that the name has another address.
constexpr std::chrono::milliseconds redial_interval{5000};

}  // namespace

dialer::dialer(dial_options options, dial_memory& memory)
    : options_(std::move(options)), memory_(memory), list_(std::make_shared<address_list>()) {}

void dialer::start(steady_time now) {
  left_over_ = std::exchange(memory_.left_over, {});
  resolving_ = true;
  deadline_ = now + options_.resolve_timeout;
}

dialer::step dialer::resolved(const resolution& found, steady_time now) {
  resolving_ = false;
  deadline_ = never;
  is_passing_ = found.is_passing;
  if (found.addresses.empty()) {
    return error_parts::about(options_.peer, {client_errc::resolve_failed,
                                              found.problem.empty() ? "the host name has no address" : found.problem});
  }
  // A lookup may list an address twice, as glibc does for a name on two lines of /etc/hosts.
  std::vector<std::string>& addresses = list_->addresses;
  addresses.clear();
  for (const std::string& one : found.addresses) {
    if (std::ranges::find(addresses, one) == addresses.end()) addresses.push_back(one);
  }
  const auto last = std::find(addresses.begin(), addresses.end(), memory_.address);
  if (last != addresses.end()) std::rotate(addresses.begin(), memory_.worked ? last : last + 1, addresses.end());
  return next_address(now);
}

dialer::step dialer::next_address(steady_time now) {
  deadline_ = never;
  at_.reset();
  std::vector<std::string>& problems = list_->problems;
  if (!list_->has_untried()) {
    if (!list_->is_additional && std::ranges::find(problems, "") == problems.end()) ++memory_.failures;
    std::string all;
    for (const std::string& one : problems) all.append(all.empty() || one.empty() ? "" : "; ").append(one);
    return error_parts::about(options_.peer, {client_errc::connect_failed, std::move(all)});
  }
  if (left_over_ && !has_other_address()) return left_over_;
  at_ = problems.size();
  problems.emplace_back();
  // An address that accepts quickly and then fails must not keep displacing one that works.
  const bool is_soon = list_->has_untried() && !memory_.was_misled;
  if (!list_->is_additional && !is_accepted_) list_->overlap_at = now + (is_soon ? overlap_delay : redial_interval);
  return again(now);
}

dialer::step dialer::again(steady_time now) {
  memory_.address = list_->addresses[*at_];
  memory_.worked = false;
  if (has_other_address()) memory_.tried.insert(memory_.address);
  deadline_ = now + connect_timeout();
  return memory_.address;
}

std::optional<dialer> dialer::overlap(steady_time now) {
  if (now < list_->overlap_at) return std::nullopt;
  list_->overlap_at = now + redial_interval;
  if (!list_->has_untried() && deadline_ <= now + overlap_delay) return std::nullopt;
  dialer other(options_, memory_);
  other.overlaps_ = other.list_->is_additional = true;
  if (list_->has_untried()) other.list_ = list_;
  return other;
}

std::chrono::milliseconds dialer::connect_timeout() const noexcept {
  std::chrono::milliseconds timeout = options_.connect_timeout;
  for (unsigned failure = 0; failure < memory_.failures && timeout < options_.connect_timeout_max; ++failure) {
    timeout *= 2;
  }
  return std::min(timeout, std::max(options_.connect_timeout, options_.connect_timeout_max));
}

void dialer::note_problem(std::string_view why) {
  // The name of a broker may be its address.
  const std::string& address = list_->addresses[*at_];
  const bool is_named = options_.peer.starts_with(address + ':') || options_.peer.starts_with('[' + address + "]:");
  list_->problems[*at_].assign(is_named ? "" : address + ": ").append(why);
}

bool dialer::has_other_address() const {
  // The sizes are compared, because a name server may return other addresses of a large pool each time.
  return memory_.tried.size() < list_->addresses.size();
}

void dialer::leave_to_next(const error& why) {
  if (options_.fails_fast) memory_.left_over = why;
}

dialer::step dialer::connect_failed(std::string_view why, steady_time now) {
  note_problem(why);
  return next_address(now);
}

void dialer::connected() {
  accepted();
  memory_.failures = 0;
  deadline_ = never;
}

void dialer::accepted() {
  is_accepted_ = memory_.worked = true;
  memory_.address = list_->addresses[*at_];
  memory_.was_misled = false;
  list_->overlap_at = never;
}

void dialer::disappointed(std::string_view why) {
  memory_.worked = false;
  if (!at_) return;
  note_problem(why);
  if (is_accepted_) memory_.was_misled = overlaps_;
}

std::optional<dialer::step> dialer::tick(steady_time now) {
  if (now < deadline_) return std::nullopt;
  if (!resolving_) return connect_failed("the connection attempt timed out", now);
  return resolved({{}, "the DNS lookup timed out", true}, now);
}

}  // namespace kafka::net
