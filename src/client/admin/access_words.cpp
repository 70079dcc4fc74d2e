// SPDX-License-Identifier: Apache-2.0
// Converts ACLs, SCRAM mechanisms, quota entities and transaction states to text, and parses some of them from text.
#include <utility>

#include <kafka/access_admin.hpp>
#include <kafka/quota_admin.hpp>
#include <kafka/transaction_admin.hpp>

#include "base/syntax/words.hpp"

namespace kafka {

namespace {

constexpr std::pair<acl_resource, std::string_view> acl_resources[] = {
    {acl_resource::unknown, "unknown"},
    {acl_resource::any, "any"},
    {acl_resource::topic, "topic"},
    {acl_resource::group, "group"},
    {acl_resource::cluster, "cluster"},
    {acl_resource::transactional_id, "transactional-id"},
    {acl_resource::delegation_token, "delegation-token"},
    {acl_resource::user, "user"},
};

constexpr std::pair<acl_pattern, std::string_view> acl_patterns[] = {
    {acl_pattern::unknown, "unknown"}, {acl_pattern::any, "any"},           {acl_pattern::match, "match"},
    {acl_pattern::literal, "literal"}, {acl_pattern::prefixed, "prefixed"},
};

constexpr std::pair<acl_operation, std::string_view> acl_operations[] = {
    {acl_operation::unknown, "unknown"},
    {acl_operation::any, "any"},
    {acl_operation::all, "all"},
    {acl_operation::read, "read"},
    {acl_operation::write, "write"},
    {acl_operation::create, "create"},
    {acl_operation::remove, "delete"},
    {acl_operation::alter, "alter"},
    {acl_operation::describe, "describe"},
    {acl_operation::cluster_action, "cluster-action"},
    {acl_operation::describe_configs, "describe-configs"},
    {acl_operation::alter_configs, "alter-configs"},
    {acl_operation::idempotent_write, "idempotent-write"},
    {acl_operation::create_tokens, "create-tokens"},
    {acl_operation::describe_tokens, "describe-tokens"},
    {acl_operation::two_phase_commit, "two-phase-commit"},
};

constexpr std::pair<acl_permission, std::string_view> acl_permissions[] = {
    {acl_permission::unknown, "unknown"},
    {acl_permission::any, "any"},
    {acl_permission::deny, "deny"},
    {acl_permission::allow, "allow"},
};

constexpr std::pair<scram_mechanism, std::string_view> scram_mechanisms[] = {
    {scram_mechanism::unknown, "unknown"},
    {scram_mechanism::sha_256, "SCRAM-SHA-256"},
    {scram_mechanism::sha_512, "SCRAM-SHA-512"},
};

constexpr std::pair<transaction_state, std::string_view> transaction_states[] = {
    {transaction_state::unknown, "Unknown"},
    {transaction_state::empty, "Empty"},
    {transaction_state::ongoing, "Ongoing"},
    {transaction_state::prepare_commit, "PrepareCommit"},
    {transaction_state::prepare_abort, "PrepareAbort"},
    {transaction_state::complete_commit, "CompleteCommit"},
    {transaction_state::complete_abort, "CompleteAbort"},
    {transaction_state::prepare_epoch_fence, "PrepareEpochFence"},
    {transaction_state::dead, "Dead"},
};

}  // namespace

std::string_view to_string(acl_resource value) noexcept {
  return word_of(acl_resources, value);
}
std::string_view to_string(acl_pattern value) noexcept {
  return word_of(acl_patterns, value);
}
std::string_view to_string(acl_operation value) noexcept {
  return word_of(acl_operations, value);
}
std::string_view to_string(acl_permission value) noexcept {
  return word_of(acl_permissions, value);
}
std::string_view to_string(scram_mechanism value) noexcept {
  return word_of(scram_mechanisms, value);
}
std::string_view to_string(transaction_state state) noexcept {
  return word_of(transaction_states, state);
}

std::optional<acl_resource> parse_acl_resource(std::string_view text) noexcept {
  return value_of(acl_resources, text);
}
std::optional<acl_pattern> parse_acl_pattern(std::string_view text) noexcept {
  return value_of(acl_patterns, text);
}
std::optional<acl_operation> parse_acl_operation(std::string_view text) noexcept {
  return value_of(acl_operations, text);
}
std::optional<acl_permission> parse_acl_permission(std::string_view text) noexcept {
  return value_of(acl_permissions, text);
}
std::optional<transaction_state> parse_transaction_state(std::string_view text) noexcept {
  return value_of(transaction_states, text);
}

std::string to_string(const acl_binding& value) {
  std::string out(to_string(value.permission));
  out += ' ' + value.principal + " from " + value.host + " to ";
  out += to_string(value.operation);
  out += ' ';
  out += to_string(value.type);
  out += ' ' + value.name;
  return value.pattern == acl_pattern::prefixed ? out + "*" : out;
}

std::string to_string(const quota_entity& value) {
  std::string out;
  for (const auto& [type, name] : value) out += (out.empty() ? "" : ", ") + type + ' ' + name.value_or("default");
  return out;
}

}  // namespace kafka
