// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <span>

#include <kafka/api_key.hpp>

#include "contract/stage.hpp"

namespace kafka::contract {

/// What both clusters are asked about one API, in the given version of it.
struct script {
  api_key api{};
  void (*run)(stage& on, std::int16_t version) = nullptr;
};

[[nodiscard]] std::span<const script> topic_scripts() noexcept;
[[nodiscard]] std::span<const script> admin_scripts() noexcept;
[[nodiscard]] std::span<const script> access_scripts() noexcept;
[[nodiscard]] std::span<const script> broker_scripts() noexcept;
[[nodiscard]] std::span<const script> record_scripts() noexcept;
[[nodiscard]] std::span<const script> group_scripts() noexcept;
[[nodiscard]] std::span<const script> offset_scripts() noexcept;
[[nodiscard]] std::span<const script> share_scripts() noexcept;
[[nodiscard]] std::span<const script> transaction_scripts() noexcept;
/// Needs clusters that look for expired offsets often. That would disturb the other scripts, because it also removes
/// empty groups, even one whose first member is about to join.
[[nodiscard]] script offset_expiry_script() noexcept;

}  // namespace kafka::contract
