// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/bootstrap_timeout.hpp"

#include <algorithm>
#include <string_view>

#include "base/error_parts.hpp"

namespace kafka::client {

namespace {

/// Failures to connect are not reported by take_news() during this time, because a broker that is started together with
/// its client usually responds within it.
constexpr std::chrono::seconds news_after{1};

std::string_view advice_for(const std::error_code& code) {
  if (code.category() != client_category()) return {};
  switch (static_cast<client_errc>(code.value())) {
    case client_errc::resolve_failed:
      return "check the host name in bootstrap.servers";
    case client_errc::connect_failed:
      return "check that the broker is running and that the address in bootstrap.servers is correct";
    case client_errc::request_timed_out:
      return "check the port in bootstrap.servers, and whether that port requires TLS (security.protocol)";
    case client_errc::connection_lost:
      return "check bootstrap.servers and security.protocol";
    case client_errc::not_kafka:
      return "check the port in bootstrap.servers";
    default:
      return {};
  }
}

/// Whether `why` already names a more specific remedy than advice_for(code) would.
bool is_explained_by(const error& why, const std::error_code& code) {
  return error_parts::lacks_token(why) || error_parts::remedy_of(why) == remedy::proxy ||
         (code == make_error_code(client_errc::not_kafka) && error_parts::remedy_of(why) != remedy::none);
}

}  // namespace

error for_good(const error& why) {
  return {why.code(), why.cause(), error_class::fatal};
}

error with_advice(const error& why) {
  const std::string_view advice = is_explained_by(why, why.code()) ? "" : advice_for(why.code());
  return advice.empty() ? why : error_parts::mended_by(error_parts::remedy_of(why), why, "; " + std::string(advice));
}

error bootstrap_timeout::failed(std::int32_t server, const std::string& name, const error& why, refusal refused,
                                steady_time now) {
  if (is_made_) return {};
  failures_[server] = {name + ": " + why.cause(), why, refused == refusal::passing};
  const auto passes = [](const auto& one) { return one.second.passes; };
  if (!is_over(now) || failures_.size() < servers_ || std::any_of(failures_.begin(), failures_.end(), passes))
    return {};
  return for_good(all_failures());
}

error bootstrap_timeout::take_news(steady_time now) {
  if (is_reported_ || is_made_ || failures_.size() < servers_ || now - began_ < news_after) return {};
  is_reported_ = true;
  return all_failures();
}

error bootstrap_timeout::all_failures() const {
  const std::error_code first = failures_.begin()->second.why.code();
  const bool is_common =
      std::all_of(failures_.begin(), failures_.end(), [&](const auto& one) { return one.second.why.code() == first; });
  const std::error_code code = is_common ? first : make_error_code(client_errc::connect_failed);
  const bool is_explained = std::any_of(failures_.begin(), failures_.end(),
                                        [&](const auto& one) { return is_explained_by(one.second.why, code); });
  std::string causes;
  for (const auto& [id, one] : failures_) causes += (causes.empty() ? "" : "; ") + one.cause;
  const error all(code, std::move(causes));
  return is_explained ? all : with_advice(all);
}

error bootstrap_timeout::login_failed(const error& why, steady_time now) const {
  return is_over(now) ? for_good(why) : error();
}

}  // namespace kafka::client
