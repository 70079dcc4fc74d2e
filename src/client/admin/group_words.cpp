// SPDX-License-Identifier: Apache-2.0
// Kafka's names for the types and states of groups.
#include <utility>

#include <kafka/group_admin.hpp>

#include "base/syntax/words.hpp"

namespace kafka {

namespace {

constexpr std::pair<group_type, std::string_view> group_types[] = {
    {group_type::unknown, "unknown"}, {group_type::classic, "classic"}, {group_type::consumer, "consumer"},
    {group_type::share, "share"},     {group_type::streams, "streams"},
};

constexpr std::pair<group_state, std::string_view> group_states[] = {
    {group_state::unknown, "Unknown"},
    {group_state::empty, "Empty"},
    {group_state::preparing_rebalance, "PreparingRebalance"},
    {group_state::completing_rebalance, "CompletingRebalance"},
    {group_state::assigning, "Assigning"},
    {group_state::reconciling, "Reconciling"},
    {group_state::stable, "Stable"},
    {group_state::dead, "Dead"},
    {group_state::not_ready, "NotReady"},
};

}  // namespace

std::string_view to_string(group_type type) noexcept {
  return word_of(group_types, type);
}
std::optional<group_type> parse_group_type(std::string_view text) noexcept {
  return value_of(group_types, text);
}
std::string_view to_string(group_state state) noexcept {
  return word_of(group_states, state);
}
std::optional<group_state> parse_group_state(std::string_view text) noexcept {
  return value_of(group_states, text);
}

}  // namespace kafka
