// SPDX-License-Identifier: Apache-2.0
// AlterUserScramCredentials, 0 (KIP-554). Changes apply to logins that begin afterwards.
//
// DescribeUserScramCredentials, 0 (KIP-554).
#include "fake/handlers.hpp"

#include <map>
#include <set>

#include "fake/cluster_state.hpp"
#include "fake/handlers/access.hpp"
#include "protocol/messages/scram_credentials.hpp"

namespace kafka::fake {

namespace {

constexpr std::int32_t scram_iterations_max = 16'384;

std::string scram_name_of(std::int8_t mechanism) {
  return mechanism == 1 ? "SCRAM-SHA-256" : mechanism == 2 ? "SCRAM-SHA-512" : "";
}

refusal check_user(const std::string& name, std::int8_t mechanism) {
  if (name.empty()) return {broker_errc::unacceptable_credential, "Username must not be empty"};
  if (scram_name_of(mechanism).empty()) return {broker_errc::unsupported_sasl_mechanism, "Unknown SCRAM mechanism"};
  return {};
}

using described_user = protocol::describe_user_scram_credentials_response::result;

void describe_user(const sasl_accounts& accounts, const std::string& name, described_user& out) {
  std::int8_t number = 0;
  for (const char* mechanism : {"SCRAM-SHA-256", "SCRAM-SHA-512"}) {
    ++number;
    if (const auto known = accounts.scram_of(name, mechanism))
      out.credential_infos.push_back({number, known->iterations, {}});
  }
}

}  // namespace

void handle_alter_user_scram_credentials(call& one) {
  const auto& request = *one.as<protocol::alter_user_scram_credentials_request>();
  sasl_accounts& accounts = one.state().accounts();
  refusal general{one.forced_error(), {}};
  if (!general && !may(one, acl_operation::alter, resource_type::cluster, whole_cluster))
    general = {broker_errc::cluster_authorization_failed, "Cluster authorization failed."};
  // A user gets one result. The first refusal counts, and then nothing of the user changes.
  std::map<std::string, refusal> users;
  std::map<std::string, int> counts;
  for (const auto& each : request.deletions) ++counts[each.name];
  for (const auto& each : request.upsertions) ++counts[each.name];
  const auto judge = [&](const std::string& name, std::int8_t mechanism, refusal own) {
    refusal& refused = users[name];
    if (!refused) refused = general;
    if (!refused) refused = check_user(name, mechanism);
    if (!refused && counts[name] > 1) {
      refused = {broker_errc::duplicate_resource, "A user credential cannot be altered twice in the same request"};
    }
    if (!refused) refused = std::move(own);
  };
  for (const auto& each : request.deletions) {
    const bool is_known = accounts.scram_of(each.name, scram_name_of(each.mechanism)).has_value();
    judge(each.name, each.mechanism,
          is_known
              ? refusal()
              : refusal{broker_errc::resource_not_found, "Attempt to delete a user credential that does not exist"});
  }
  for (const auto& each : request.upsertions) {
    refusal own;
    if (each.iterations < 4096) own = {broker_errc::unacceptable_credential, "Too few iterations"};
    if (each.iterations > scram_iterations_max) own = {broker_errc::unacceptable_credential, "Too many iterations"};
    judge(each.name, each.mechanism, std::move(own));
  }
  for (const auto& each : request.deletions) {
    if (!users[each.name]) accounts.altered[{each.name, scram_name_of(each.mechanism)}] = std::nullopt;
  }
  for (const auto& each : request.upsertions) {
    if (users[each.name]) continue;
    accounts.altered[{each.name, scram_name_of(each.mechanism)}] =
        scram_credential{each.iterations, std::string(each.salt.text()), secret(each.salted_password.text())};
  }
  protocol::alter_user_scram_credentials_response response;
  for (auto& [name, refused] : users) {
    auto& out = response.results.emplace_back();
    out.user = name;
    out.error_message.reset();
    refused.write_to(out);
  }
  one.answer(std::move(response));
}

void handle_describe_user_scram_credentials(call& one) {
  const auto& request = *one.as<protocol::describe_user_scram_credentials_request>();
  protocol::describe_user_scram_credentials_response response;
  const broker_errc refused = refusal_of_cluster(one, acl_operation::describe);
  response.error_code = static_cast<std::int16_t>(refused);
  if (refused != broker_errc::none) return one.answer(std::move(response));
  const sasl_accounts& accounts = one.state().accounts();
  std::map<std::string, int> names;
  if (request.users) {
    for (const auto& user : *request.users) ++names[user.name];
  }
  const bool all = names.empty();
  if (all) {
    for (const std::string& name : accounts.names()) names[name] = 1;
  }
  for (const auto& [name, count] : names) {
    described_user out;
    out.user = name;
    const auto refuse = [&](broker_errc code, const char* why) {
      out.error_code = static_cast<std::int16_t>(code);
      out.error_message = why + name;
    };
    if (count > 1) {
      refuse(broker_errc::duplicate_resource,
             "Cannot describe SCRAM credentials for the same user twice in a single request: ");
    } else {
      describe_user(accounts, name, out);
      if (out.credential_infos.empty() && all) continue;
      if (out.credential_infos.empty())
        refuse(broker_errc::resource_not_found, "Attempt to describe a user credential that does not exist: ");
    }
    response.results.push_back(std::move(out));
  }
  one.answer(std::move(response));
}

}  // namespace kafka::fake
