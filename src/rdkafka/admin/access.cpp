// SPDX-License-Identifier: Apache-2.0
// Access rules, and the passwords of users.
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/admin.hpp>

#include "rdkafka/admin/administration.hpp"

/// A rule, or what selects rules. Absent texts: any.
struct rd_kafka_AclBinding_s {
  rd_kafka_ResourceType_t type = RD_KAFKA_RESOURCE_UNKNOWN;
  std::optional<std::string> name;
  rd_kafka_ResourcePatternType_t pattern = RD_KAFKA_RESOURCE_PATTERN_UNKNOWN;
  std::optional<std::string> principal;
  std::optional<std::string> host;
  rd_kafka_AclOperation_t operation = RD_KAFKA_ACL_OPERATION_UNKNOWN;
  rd_kafka_AclPermissionType_t permission = RD_KAFKA_ACL_PERMISSION_TYPE_UNKNOWN;
  kafka::rdkafka::kept_error why;
};
struct rd_kafka_acl_result_s {
  kafka::rdkafka::kept_error why;
};
struct rd_kafka_DeleteAcls_result_response_s {
  kafka::rdkafka::kept_error why;
  std::vector<rd_kafka_AclBinding_t> rules;
  std::vector<const rd_kafka_AclBinding_t*> pointers;
};
struct rd_kafka_ScramCredentialInfo_s : kafka::scram_user::credential {};
struct rd_kafka_UserScramCredentialsDescription_s {
  std::string user;
  std::vector<rd_kafka_ScramCredentialInfo_t> credentials;
  kafka::rdkafka::kept_error why;
};
struct rd_kafka_UserScramCredentialAlteration_s : kafka::scram_change {};
struct rd_kafka_AlterUserScramCredentials_result_response_s {
  std::string user;
  kafka::rdkafka::kept_error why;
};

using namespace kafka::rdkafka;
using kafka::client::admin_calls;

namespace {

// The numbers of all enumerations here are Kafka's, in both interfaces.

kafka::acl_binding rule_of(const rd_kafka_AclBinding_t& from) {
  return {static_cast<kafka::acl_resource>(from.type),
          from.name.value_or(""),
          static_cast<kafka::acl_pattern>(from.pattern),
          from.principal.value_or(""),
          from.host.value_or(""),
          static_cast<kafka::acl_operation>(from.operation),
          static_cast<kafka::acl_permission>(from.permission)};
}

kafka::acl_filter filter_of(const rd_kafka_AclBinding_t& from) {
  return {static_cast<kafka::acl_resource>(from.type),
          from.name,
          static_cast<kafka::acl_pattern>(from.pattern),
          from.principal,
          from.host,
          static_cast<kafka::acl_operation>(from.operation),
          static_cast<kafka::acl_permission>(from.permission)};
}

/// Brokers know more kinds than programs do, such as delegation tokens. These are unknown, which is 0.
template <class Kind, class Kafkas>
Kind known_kind(Kafkas value, Kind count) {
  return static_cast<Kind>(static_cast<int>(value) < static_cast<int>(count) ? static_cast<int>(value) : 0);
}

rd_kafka_AclBinding_t binding_of(const kafka::acl_binding& from, const kafka::error& why) {
  return {known_kind(from.type, RD_KAFKA_RESOURCE__CNT),
          from.name,
          static_cast<rd_kafka_ResourcePatternType_t>(from.pattern),
          from.principal,
          from.host,
          known_kind(from.operation, RD_KAFKA_ACL_OPERATION__CNT),
          static_cast<rd_kafka_AclPermissionType_t>(from.permission),
          why};
}

std::optional<std::string> text_of(const char* text) {
  return text ? std::optional<std::string>(text) : std::nullopt;
}

const char* text_of(const std::optional<std::string>& text) {
  return text ? text->c_str() : nullptr;
}

/// `is_filter`: "any" is allowed, and so are absent texts.
rd_kafka_AclBinding_t* make_binding(rd_kafka_AclBinding_t from, bool is_filter, char* text, size_t text_size) {
  const int lowest = is_filter ? 1 : 2;  // 0: unknown, 1: any
  const char* const wrong =
      !is_filter && !from.name                                    ? "Invalid resource name"
      : !is_filter && !from.principal                             ? "Invalid principal"
      : !is_filter && !from.host                                  ? "Invalid host"
      : from.type < lowest || from.type >= RD_KAFKA_RESOURCE__CNT ? "Invalid resource type"
      : from.pattern < lowest || from.pattern >= RD_KAFKA_RESOURCE_PATTERN_TYPE__CNT ||
              (!is_filter && from.pattern == RD_KAFKA_RESOURCE_PATTERN_MATCH)
          ? "Invalid resource pattern type"
      : from.operation < lowest || from.operation >= RD_KAFKA_ACL_OPERATION__CNT         ? "Invalid operation"
      : from.permission < lowest || from.permission >= RD_KAFKA_ACL_PERMISSION_TYPE__CNT ? "Invalid permission type"
                                                                                         : nullptr;
  if (!wrong) return new rd_kafka_AclBinding_t(std::move(from));
  write_text(wrong, text, text_size);
  return nullptr;
}

constexpr const char* operation_names[] = {"UNKNOWN",
                                           "ANY",
                                           "ALL",
                                           "READ",
                                           "WRITE",
                                           "CREATE",
                                           "DELETE",
                                           "ALTER",
                                           "DESCRIBE",
                                           "CLUSTER_ACTION",
                                           "DESCRIBE_CONFIGS",
                                           "ALTER_CONFIGS",
                                           "IDEMPOTENT_WRITE"};
constexpr const char* permission_names[] = {"UNKNOWN", "ANY", "DENY", "ALLOW"};

}  // namespace

const char* rd_kafka_AclOperation_name(rd_kafka_AclOperation_t operation) {
  return operation >= 0 && operation < RD_KAFKA_ACL_OPERATION__CNT ? operation_names[operation] : "UNSUPPORTED";
}
const char* rd_kafka_AclPermissionType_name(rd_kafka_AclPermissionType_t type) {
  return type >= 0 && type < RD_KAFKA_ACL_PERMISSION_TYPE__CNT ? permission_names[type] : "UNSUPPORTED";
}

// --- rules

rd_kafka_AclBinding_t* rd_kafka_AclBinding_new(rd_kafka_ResourceType_t type, const char* name,
                                               rd_kafka_ResourcePatternType_t pattern, const char* principal,
                                               const char* host, rd_kafka_AclOperation_t operation,
                                               rd_kafka_AclPermissionType_t permission, char* text, size_t text_size) {
  return make_binding({type, text_of(name), pattern, text_of(principal), text_of(host), operation, permission, {}},
                      false, text, text_size);
}
rd_kafka_AclBindingFilter_t* rd_kafka_AclBindingFilter_new(rd_kafka_ResourceType_t type, const char* name,
                                                           rd_kafka_ResourcePatternType_t pattern,
                                                           const char* principal, const char* host,
                                                           rd_kafka_AclOperation_t operation,
                                                           rd_kafka_AclPermissionType_t permission, char* text,
                                                           size_t text_size) {
  return make_binding({type, text_of(name), pattern, text_of(principal), text_of(host), operation, permission, {}},
                      true, text, text_size);
}
rd_kafka_ResourceType_t rd_kafka_AclBinding_restype(const rd_kafka_AclBinding_t* rule) {
  return rule->type;
}
const char* rd_kafka_AclBinding_name(const rd_kafka_AclBinding_t* rule) {
  return text_of(rule->name);
}
const char* rd_kafka_AclBinding_principal(const rd_kafka_AclBinding_t* rule) {
  return text_of(rule->principal);
}
const char* rd_kafka_AclBinding_host(const rd_kafka_AclBinding_t* rule) {
  return text_of(rule->host);
}
rd_kafka_AclOperation_t rd_kafka_AclBinding_operation(const rd_kafka_AclBinding_t* rule) {
  return rule->operation;
}
rd_kafka_AclPermissionType_t rd_kafka_AclBinding_permission_type(const rd_kafka_AclBinding_t* rule) {
  return rule->permission;
}
rd_kafka_ResourcePatternType_t rd_kafka_AclBinding_resource_pattern_type(const rd_kafka_AclBinding_t* rule) {
  return rule->pattern;
}
const rd_kafka_error_t* rd_kafka_AclBinding_error(const rd_kafka_AclBinding_t* rule) {
  return rule->why.get();
}
void rd_kafka_AclBinding_destroy(rd_kafka_AclBinding_t* rule) {
  delete rule;
}
void rd_kafka_AclBinding_destroy_array(rd_kafka_AclBinding_t** rules, size_t count) {
  delete_all(rules, count);
}

void rd_kafka_CreateAcls(rd_kafka_t* client, rd_kafka_AclBinding_t** rules, size_t count,
                         const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_CREATEACLS_RESULT, options, queue);
  if (count == 0) return order.refuse("at least one ACL binding is required");
  auto wanted = copy_all<kafka::acl_binding>(rules, count, rule_of);
  order.start(admin_calls::create_acls(std::move(wanted)), [](const std::vector<kafka::acl_result>& from) {
    std::vector<rd_kafka_acl_result_t> out;
    out.reserve(from.size());
    for (const kafka::acl_result& one : from) out.push_back({one.failure});
    return out;
  });
}
const rd_kafka_acl_result_t** rd_kafka_CreateAcls_result_acls(const rd_kafka_CreateAcls_result_t* result,
                                                              size_t* count) {
  return result_op::items_of<rd_kafka_acl_result_t>(result, count);
}
const rd_kafka_error_t* rd_kafka_acl_result_error(const rd_kafka_acl_result_t* result) {
  return result->why.get();
}

void rd_kafka_DescribeAcls(rd_kafka_t* client, rd_kafka_AclBindingFilter_t* filter,
                           const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_DESCRIBEACLS_RESULT, options, queue);
  order.start(admin_calls::describe_acls(filter_of(*filter)), [](const std::vector<kafka::acl_binding>& from) {
    std::vector<rd_kafka_AclBinding_t> out;
    out.reserve(from.size());
    for (const kafka::acl_binding& one : from) out.push_back(binding_of(one, {}));
    return out;
  });
}
const rd_kafka_AclBinding_t** rd_kafka_DescribeAcls_result_acls(const rd_kafka_DescribeAcls_result_t* result,
                                                                size_t* count) {
  return result_op::items_of<rd_kafka_AclBinding_t>(result, count);
}

void rd_kafka_DeleteAcls(rd_kafka_t* client, rd_kafka_AclBindingFilter_t** filters, size_t count,
                         const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_DELETEACLS_RESULT, options, queue);
  if (count == 0) return order.refuse("at least one ACL filter is required");
  auto wanted = copy_all<kafka::acl_filter>(filters, count, filter_of);
  order.start(admin_calls::delete_acls(std::move(wanted)), [](const std::vector<kafka::acl_deletion>& from) {
    std::vector<rd_kafka_DeleteAcls_result_response_t> out;
    out.reserve(from.size());
    for (const kafka::acl_deletion& one : from) {
      auto& made = out.emplace_back();
      made.why = one.failure;
      made.rules.reserve(one.rules.size());
      for (const kafka::acl_result& rule : one.rules) made.rules.push_back(binding_of(rule.rule, rule.failure));
      for (const rd_kafka_AclBinding_t& rule : made.rules) made.pointers.push_back(&rule);
    }
    return out;
  });
}
const rd_kafka_DeleteAcls_result_response_t** rd_kafka_DeleteAcls_result_responses(
    const rd_kafka_DeleteAcls_result_t* result, size_t* count) {
  return result_op::items_of<rd_kafka_DeleteAcls_result_response_t>(result, count);
}
const rd_kafka_error_t* rd_kafka_DeleteAcls_result_response_error(const rd_kafka_DeleteAcls_result_response_t* one) {
  return one->why.get();
}
const rd_kafka_AclBinding_t** rd_kafka_DeleteAcls_result_response_matching_acls(
    const rd_kafka_DeleteAcls_result_response_t* one, size_t* count) {
  *count = one->pointers.size();
  return const_cast<const rd_kafka_AclBinding_t**>(one->pointers.data());
}

// --- passwords

rd_kafka_ScramMechanism_t rd_kafka_ScramCredentialInfo_mechanism(const rd_kafka_ScramCredentialInfo_t* credential) {
  return static_cast<rd_kafka_ScramMechanism_t>(credential->mechanism);
}
int32_t rd_kafka_ScramCredentialInfo_iterations(const rd_kafka_ScramCredentialInfo_t* credential) {
  return credential->iterations;
}
const char* rd_kafka_UserScramCredentialsDescription_user(const rd_kafka_UserScramCredentialsDescription_t* user) {
  return user->user.c_str();
}
const rd_kafka_error_t* rd_kafka_UserScramCredentialsDescription_error(
    const rd_kafka_UserScramCredentialsDescription_t* user) {
  return user->why.get();
}
size_t rd_kafka_UserScramCredentialsDescription_scramcredentialinfo_count(
    const rd_kafka_UserScramCredentialsDescription_t* user) {
  return user->credentials.size();
}
const rd_kafka_ScramCredentialInfo_t* rd_kafka_UserScramCredentialsDescription_scramcredentialinfo(
    const rd_kafka_UserScramCredentialsDescription_t* user, size_t index) {
  return index < user->credentials.size() ? &user->credentials[index] : nullptr;
}
void rd_kafka_DescribeUserScramCredentials(rd_kafka_t* client, const char** users, size_t count,
                                           const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_DESCRIBEUSERSCRAMCREDENTIALS_RESULT, options, queue);
  const std::vector<std::string> names(users, users + count);
  if (has_duplicates(names) || std::ranges::count(names, std::string()) > 0)
    return order.refuse("user names must be unique and not empty");
  order.start(admin_calls::describe_scram_users(names), [](const std::vector<kafka::scram_user>& from) {
    std::vector<rd_kafka_UserScramCredentialsDescription_t> out;
    out.reserve(from.size());
    for (const kafka::scram_user& one : from) {
      auto& made = out.emplace_back(rd_kafka_UserScramCredentialsDescription_t{one.name, {}, one.failure});
      for (const auto& credential : one.credentials) made.credentials.push_back({credential});
    }
    return out;
  });
}
const rd_kafka_UserScramCredentialsDescription_t** rd_kafka_DescribeUserScramCredentials_result_descriptions(
    const rd_kafka_DescribeUserScramCredentials_result_t* result, size_t* count) {
  return result_op::items_of<rd_kafka_UserScramCredentialsDescription_t>(result, count);
}

rd_kafka_UserScramCredentialAlteration_t* rd_kafka_UserScramCredentialUpsertion_new(
    const char* username, rd_kafka_ScramMechanism_t mechanism, int32_t iterations, const unsigned char* password,
    size_t password_size, const unsigned char*, size_t) {
  // The salt is always made here: a chosen one has no use.
  auto* const out = new rd_kafka_UserScramCredentialAlteration_t;
  out->user = username;
  out->mechanism = static_cast<kafka::scram_mechanism>(mechanism);
  out->password = std::string_view(reinterpret_cast<const char*>(password), password_size);
  out->iterations = iterations;
  return out;
}
rd_kafka_UserScramCredentialAlteration_t* rd_kafka_UserScramCredentialDeletion_new(
    const char* username, rd_kafka_ScramMechanism_t mechanism) {
  auto* const out = new rd_kafka_UserScramCredentialAlteration_t;
  out->user = username;
  out->mechanism = static_cast<kafka::scram_mechanism>(mechanism);
  return out;
}
void rd_kafka_UserScramCredentialAlteration_destroy(rd_kafka_UserScramCredentialAlteration_t* what) {
  delete what;
}
void rd_kafka_UserScramCredentialAlteration_destroy_array(rd_kafka_UserScramCredentialAlteration_t** what,
                                                          size_t count) {
  delete_all(what, count);
}
void rd_kafka_AlterUserScramCredentials(rd_kafka_t* client, rd_kafka_UserScramCredentialAlteration_t** what,
                                        size_t count, const rd_kafka_AdminOptions_t* options, rd_kafka_queue_t* queue) {
  const admin_order order(client, RD_KAFKA_EVENT_ALTERUSERSCRAMCREDENTIALS_RESULT, options, queue);
  auto changes = copy_all<kafka::scram_change>(what, count);
  if (changes.empty()) return order.refuse("At least one alteration is required");
  for (const kafka::scram_change& one : changes) {
    if (static_cast<int>(one.mechanism) == RD_KAFKA_SCRAM_MECHANISM_UNKNOWN)
      return order.refuse("the SCRAM mechanism must be specified");
    if (one.user.empty() || (one.password && (one.password->empty() || one.iterations <= 0)))
      return order.refuse("user and password must not be empty, and iterations must be positive");
  }
  order.start(admin_calls::alter_scram_users(changes), [](const std::vector<kafka::user_result>& from) {
    std::vector<rd_kafka_AlterUserScramCredentials_result_response_t> out;
    out.reserve(from.size());
    for (const kafka::user_result& one : from) out.push_back({one.user, one.failure});
    return out;
  });
}
const rd_kafka_AlterUserScramCredentials_result_response_t** rd_kafka_AlterUserScramCredentials_result_responses(
    const rd_kafka_AlterUserScramCredentials_result_t* result, size_t* count) {
  return result_op::items_of<rd_kafka_AlterUserScramCredentials_result_response_t>(result, count);
}
const char* rd_kafka_AlterUserScramCredentials_result_response_user(
    const rd_kafka_AlterUserScramCredentials_result_response_t* one) {
  return one->user.c_str();
}
const rd_kafka_error_t* rd_kafka_AlterUserScramCredentials_result_response_error(
    const rd_kafka_AlterUserScramCredentials_result_response_t* one) {
  return one->why.get();
}
