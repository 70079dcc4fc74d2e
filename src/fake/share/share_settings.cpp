// SPDX-License-Identifier: Apache-2.0
#include "fake/share/share_settings.hpp"

#include "base/iso_duration.hpp"
#include "fake/cluster_state.hpp"
#include "fake/kept_configs.hpp"

namespace kafka::fake {

std::string share_settings::text(const std::string& key) const {
  const config_map& own = state_.kept_configs(static_cast<std::int8_t>(kept_resource::group), group_);
  if (const auto found = own.find(key); found != own.end()) return found->second;
  if (state_.shares().defaults().contains(key)) return state_.shares().defaults().at(key);
  if (auto common = broker_value(state_.options(), "group." + key)) return *std::move(common);
  return std::string(std::ranges::find(kept_config_keys(kept_resource::group), key, &config_key::name)->standard);
}

std::optional<std::chrono::milliseconds> reset_duration(std::string_view text) {
  constexpr std::string_view prefix = "by_duration:";
  return text.starts_with(prefix) ? parse_iso_duration(text.substr(prefix.size())) : std::nullopt;
}

}  // namespace kafka::fake
