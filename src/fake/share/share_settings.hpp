// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace kafka::fake {

class cluster_state;

/// The settings of a share group as they are now: its own, else those of the brokers.
class share_settings {
 public:
  share_settings(cluster_state& state, std::string group) : state_(state), group_(std::move(group)) {}

  [[nodiscard]] const std::string& group() const noexcept { return group_; }
  /// `key`: without the `group.` that brokers have in front.
  [[nodiscard]] std::string text(const std::string& key) const;
  [[nodiscard]] std::int32_t number(const std::string& key) const { return std::stoi(text(key)); }
  [[nodiscard]] std::chrono::milliseconds time(const std::string& key) const {
    return std::chrono::milliseconds(number(key));
  }

 private:
  cluster_state& state_;
  std::string group_;
};

/// The duration of a share.auto.offset.reset such as `by_duration:PT1H`; nothing for other texts.
[[nodiscard]] std::optional<std::chrono::milliseconds> reset_duration(std::string_view text);

}  // namespace kafka::fake
