// SPDX-License-Identifier: Apache-2.0
#include "protocol/version_limits.hpp"

#include <algorithm>
#include <string>

#include "base/error_parts.hpp"
#include "base/syntax/words.hpp"
#include "base/text.hpp"
#include "protocol/api.hpp"

namespace kafka::protocol {

namespace {

constexpr std::string_view entry_padding = " \t\r\n";

/// The lowest version that a client can work with, which the codec's range alone does not show.
std::int16_t lowest_usable(const api_spec& api) noexcept {
  if (api.key == api_key::metadata) return 4;        // earlier versions always create missing topics
  if (api.key == api_key::sasl_handshake) return 1;  // after version 0, SASL messages have no header
  return api.versions.min;
}

}  // namespace

error version_limits::add(std::string_view text) {
  for (const std::string_view entry : list_items(text, entry_padding)) {
    if (const error why = add_entry(entry)) return error_parts::about("api.max.versions", why);
  }
  return {};
}

error version_limits::add_entry(std::string_view entry) {
  const auto invalid = [entry](const std::string& why) {
    return error(client_errc::invalid_config, '"' + std::string(entry) + "\" " + why);
  };
  const std::size_t sign = std::min(entry.find('='), entry.size());
  const std::string_view name = trimmed(entry.substr(0, sign), entry_padding);
  const std::string_view digits = trimmed(entry.substr(std::min(sign + 1, entry.size())), entry_padding);
  const auto version = parse_integer<std::int16_t>(digits);
  if (!version) return invalid("is not of the form API=VERSION, such as Fetch=12");

  const auto apis = all_apis();
  const auto api =
      std::ranges::find_if(apis, [name](const api_spec& one) { return equal_ignoring_case(to_string(one.key), name); });
  if (api == apis.end())
    return invalid("names no API of this client; use the names of Kafka's protocol guide, such as ListOffsets");
  if (*version < lowest_usable(*api)) {
    return invalid("is too low: this client needs version " + std::to_string(lowest_usable(*api)) + " or later");
  }
  if (std::ranges::any_of(limits_, [&](const auto& limit) { return limit.first == api->key; }))
    return invalid("is the second limit for " + std::string(to_string(api->key)));
  limits_.emplace_back(api->key, *version);
  return {};
}

std::int16_t version_limits::capped(api_key key, std::int16_t version) const noexcept {
  for (const auto& [api, limit] : limits_) {
    if (api == key) return std::min(version, limit);
  }
  return version;
}

}  // namespace kafka::protocol
