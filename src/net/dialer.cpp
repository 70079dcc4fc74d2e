// SPDX-License-Identifier: Apache-2.0
#include "net/dialer.hpp"

#include <algorithm>

#include "base/error_parts.hpp"

namespace kafka::net {

void dialer::start(steady_time now) {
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
  addresses_ = found.addresses;
  const auto last = std::find(addresses_.begin(), addresses_.end(), memory_.address);
  if (last != addresses_.end()) std::rotate(addresses_.begin(), memory_.worked ? last : last + 1, addresses_.end());
  return next_address(now);
}

dialer::step dialer::next_address(steady_time now) {
  deadline_ = never;
  if (at_ == addresses_.size()) {
    ++memory_.failures;
    return error_parts::about(options_.peer, {client_errc::connect_failed, problems_});
  }
  memory_.address = addresses_[at_];
  memory_.worked = false;
  deadline_ = now + connect_timeout();
  return memory_.address;
}

std::chrono::milliseconds dialer::connect_timeout() const noexcept {
  std::chrono::milliseconds timeout = options_.connect_timeout;
  for (unsigned failure = 0; failure < memory_.failures && timeout < options_.connect_timeout_max; ++failure) {
    timeout *= 2;
  }
  return std::min(timeout, std::max(options_.connect_timeout, options_.connect_timeout_max));
}

dialer::step dialer::connect_failed(std::string_view why, steady_time now) {
  if (!problems_.empty()) problems_ += "; ";
  // The name of a broker may be its address.
  const std::string& address = addresses_[at_];
  const bool is_named = options_.peer.starts_with(address + ':') || options_.peer.starts_with('[' + address + "]:");
  if (!is_named) problems_.append(address).append(": ");
  problems_.append(why);
  ++at_;
  return next_address(now);
}

void dialer::connected() {
  memory_.worked = true;
  memory_.failures = 0;
  deadline_ = never;
}

std::optional<dialer::step> dialer::tick(steady_time now) {
  if (now < deadline_) return std::nullopt;
  if (!resolving_) return connect_failed("the connection attempt timed out", now);
  return resolved({{}, "the DNS lookup timed out", true}, now);
}

}  // namespace kafka::net
