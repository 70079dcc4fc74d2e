// SPDX-License-Identifier: Apache-2.0
// Admin calls for ACLs and SCRAM credentials.
#include "administering.hpp"

namespace kafka::rdkafka_tests {
namespace {

rd_kafka_AclBinding_t* rule_for(const char* principal, rd_kafka_AclOperation_t operation) {
  return rd_kafka_AclBinding_new(RD_KAFKA_RESOURCE_TOPIC, "t", RD_KAFKA_RESOURCE_PATTERN_PREFIXED, principal, "*",
                                 operation, RD_KAFKA_ACL_PERMISSION_TYPE_ALLOW, nullptr, 0);
}

std::string words_of(const rd_kafka_AclBinding_t* rule) {
  std::string out;
  for (const char* const word :
       {rd_kafka_AclPermissionType_name(rd_kafka_AclBinding_permission_type(rule)), rd_kafka_AclBinding_principal(rule),
        rd_kafka_AclBinding_host(rule), rd_kafka_AclOperation_name(rd_kafka_AclBinding_operation(rule)),
        rd_kafka_ResourceType_name(rd_kafka_AclBinding_restype(rule)),
        rd_kafka_ResourcePatternType_name(rd_kafka_AclBinding_resource_pattern_type(rule)),
        rd_kafka_AclBinding_name(rule)})
    out += text_or_null(word) + " ";
  return out;
}

TEST_CASE("ACLs can be created, described by a filter, and deleted") {
  const administered in({.broker_configs = {{"authorizer.class.name", "any"}, {"super.users", "User:ANONYMOUS"}}});
  CHECK(rule_for("User:ann", RD_KAFKA_ACL_OPERATION_ANY) == nullptr);
  CHECK(rule_for(nullptr, RD_KAFKA_ACL_OPERATION_READ) == nullptr);
  rd_kafka_AclBinding_t* rules[] = {rule_for("User:ann", RD_KAFKA_ACL_OPERATION_READ),
                                    rule_for("User:bob", RD_KAFKA_ACL_OPERATION_WRITE)};
  auto event = in.result(no_error, rd_kafka_CreateAcls, rules, 2U, nullptr);
  rd_kafka_AclBinding_destroy_array(rules, 2);
  const auto created = items_of(rd_kafka_CreateAcls_result_acls, rd_kafka_event_CreateAcls_result(event.get()));
  REQUIRE(created.size() == 2);
  CHECK(rd_kafka_acl_result_error(created[1]) == nullptr);

  rd_kafka_AclBindingFilter_t* filter =
      rd_kafka_AclBindingFilter_new(RD_KAFKA_RESOURCE_ANY, nullptr, RD_KAFKA_RESOURCE_PATTERN_ANY, "User:bob", nullptr,
                                    RD_KAFKA_ACL_OPERATION_ANY, RD_KAFKA_ACL_PERMISSION_TYPE_ANY, nullptr, 0);
  const std::string expected = "ALLOW User:bob * WRITE TOPIC PREFIXED t ";
  event = in.result(no_error, rd_kafka_DescribeAcls, filter, nullptr);
  CHECK(words_of(only_item(rd_kafka_DescribeAcls_result_acls, rd_kafka_event_DescribeAcls_result(event.get()))) ==
        expected);

  event = in.result(no_error, rd_kafka_DeleteAcls, &filter, 1U, nullptr);
  const auto* const deletion =
      only_item(rd_kafka_DeleteAcls_result_responses, rd_kafka_event_DeleteAcls_result(event.get()));
  CHECK(rd_kafka_DeleteAcls_result_response_error(deletion) == nullptr);
  const auto* const deleted = only_item(rd_kafka_DeleteAcls_result_response_matching_acls, deletion);
  CHECK(words_of(deleted) == expected);
  CHECK(rd_kafka_AclBinding_error(deleted) == nullptr);

  event = in.result(no_error, rd_kafka_DescribeAcls, filter, nullptr);
  CHECK(items_of(rd_kafka_DescribeAcls_result_acls, event.get()).empty());
  rd_kafka_AclBinding_destroy(filter);
}

TEST_CASE("without an authorizer, CreateAcls reports an error for each rule") {
  const administered in;
  rd_kafka_AclBinding_t* rule = rule_for("User:ann", RD_KAFKA_ACL_OPERATION_READ);
  const auto event = in.result(no_error, rd_kafka_CreateAcls, &rule, 1U, nullptr);
  rd_kafka_AclBinding_destroy(rule);
  CHECK(rd_kafka_error_code(rd_kafka_acl_result_error(only_item(rd_kafka_CreateAcls_result_acls, event.get()))) ==
        RD_KAFKA_RESP_ERR_SECURITY_DISABLED);
}

#if KAFKA_WITH_TLS
TEST_CASE("SCRAM credentials can be set, described and deleted") {
  const administered in;
  const auto alter = [&](rd_kafka_UserScramCredentialAlteration_t* change) {
    const auto event = in.result(no_error, rd_kafka_AlterUserScramCredentials, &change, 1U, nullptr);
    rd_kafka_UserScramCredentialAlteration_destroy_array(&change, 1);
    const auto* const response = only_item(rd_kafka_AlterUserScramCredentials_result_responses,
                                           rd_kafka_event_AlterUserScramCredentials_result(event.get()));
    CHECK(text_or_null(rd_kafka_AlterUserScramCredentials_result_response_user(response)) == "ann");
    return rd_kafka_error_code(rd_kafka_AlterUserScramCredentials_result_response_error(response));
  };
  const unsigned char password[] = {'p', 'w'};
  CHECK(alter(rd_kafka_UserScramCredentialUpsertion_new("ann", RD_KAFKA_SCRAM_MECHANISM_SHA_512, 4100, password,
                                                        sizeof password, nullptr, 0)) == no_error);
  const char* users[] = {"ann", "bob"};
  const auto event = in.result(no_error, rd_kafka_DescribeUserScramCredentials, users, 2U, nullptr);
  const auto all = items_of(rd_kafka_DescribeUserScramCredentials_result_descriptions,
                            rd_kafka_event_DescribeUserScramCredentials_result(event.get()));
  REQUIRE(all.size() == 2);
  CHECK(text_or_null(rd_kafka_UserScramCredentialsDescription_user(all[0])) == "ann");
  REQUIRE(rd_kafka_UserScramCredentialsDescription_scramcredentialinfo_count(all[0]) == 1);
  const auto* const credential = rd_kafka_UserScramCredentialsDescription_scramcredentialinfo(all[0], 0);
  CHECK(rd_kafka_ScramCredentialInfo_mechanism(credential) == RD_KAFKA_SCRAM_MECHANISM_SHA_512);
  CHECK(rd_kafka_ScramCredentialInfo_iterations(credential) == 4100);
  CHECK(rd_kafka_error_code(rd_kafka_UserScramCredentialsDescription_error(all[1])) ==
        RD_KAFKA_RESP_ERR_RESOURCE_NOT_FOUND);

  CHECK(alter(rd_kafka_UserScramCredentialDeletion_new("ann", RD_KAFKA_SCRAM_MECHANISM_SHA_512)) == no_error);
  CHECK(alter(rd_kafka_UserScramCredentialDeletion_new("ann", RD_KAFKA_SCRAM_MECHANISM_SHA_512)) ==
        RD_KAFKA_RESP_ERR_RESOURCE_NOT_FOUND);
}
#endif

TEST_CASE("AlterUserScramCredentials fails as a whole for an unknown mechanism") {
  const administered in;
  auto* change = rd_kafka_UserScramCredentialDeletion_new("ann", RD_KAFKA_SCRAM_MECHANISM_UNKNOWN);
  in.result(invalid_arg, rd_kafka_AlterUserScramCredentials, &change, 1U, nullptr);
  rd_kafka_UserScramCredentialAlteration_destroy(change);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
