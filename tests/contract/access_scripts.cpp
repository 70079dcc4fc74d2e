// SPDX-License-Identifier: Apache-2.0
// Access rules, quotas and SCRAM users.
#include "contract/requests.hpp"
#include "contract/scripts.hpp"
#include "protocol/messages/acls.hpp"
#include "protocol/messages/client_quotas.hpp"
#include "protocol/messages/scram_credentials.hpp"

namespace kafka::contract {

namespace {

using wanted_rule = protocol::create_acls_request::acl;

constexpr std::int8_t topic_resource = 2;
constexpr std::int8_t cluster_resource = 4;
constexpr std::int8_t literal = 3;
constexpr std::int8_t prefixed = 4;
constexpr std::int8_t to_read = 3;
constexpr std::int8_t to_write = 4;
constexpr std::int8_t allow = 3;
constexpr std::int8_t any = 1;

protocol::describe_acls_request rules_of(const std::string& name) {
  protocol::describe_acls_request request;
  request.resource_type_filter = topic_resource;
  request.resource_name_filter = name;
  request.pattern_type_filter = any;
  request.principal_filter.reset();
  request.host_filter.reset();
  request.operation = any;
  request.permission_type = any;
  return request;
}

void make_rules(client& by, const std::string& name) {
  protocol::create_acls_request create;
  create.creations.push_back({topic_resource, name, literal, "User:alice", "*", to_read, allow, {}});
  create.creations.push_back({topic_resource, name, prefixed, "User:bob", "10.0.0.7", to_write, allow, {}});
  by.prepare(create, [](const auto& response) { return response.results.at(0).error_code == 0; });
  by.prepare(rules_of(name), [](const auto& response) { return response.resources.size() == 2; });
}

void ask_create_acls(stage& on, std::int16_t version) {
  client by(on);
  const std::string topic = on.name("topic");
  const auto create = [&](const char* what, const std::vector<wanted_rule>& rules) {
    on.step(what);
    protocol::create_acls_request request;
    request.creations = rules;
    by.ask(version, request);
  };
  create("two rules", {{topic_resource, topic, literal, "User:alice", "*", to_read, allow, {}},
                       {topic_resource, topic, prefixed, "User:bob", "*", to_write, allow, {}}});
  create("the same once more", {{topic_resource, topic, literal, "User:alice", "*", to_read, allow, {}}});
  create("no rule", {});
  create("no name", {{topic_resource, "", literal, "User:alice", "*", to_read, allow, {}}});
  create("a cluster of another name", {{cluster_resource, "mine", literal, "User:alice", "*", to_read, allow, {}}});
}

void ask_describe_acls(stage& on, std::int16_t version) {
  client by(on);
  const std::string topic = on.name("topic");
  make_rules(by, topic);
  const auto describe = [&](const char* what, const auto& edit) {
    on.step(what);
    protocol::describe_acls_request request = rules_of(topic);
    edit(request);
    by.ask(version, request);
  };
  describe("all of a topic", [](auto&) {});
  describe("of one principal", [](auto& request) { request.principal_filter = "User:alice"; });
  describe("of one address", [](auto& request) { request.host_filter = "10.0.0.7"; });
  describe("for one operation", [](auto& request) { request.operation = to_write; });
  describe("literal ones", [](auto& request) { request.pattern_type_filter = literal; });
  describe("those that a longer name matches", [&](auto& request) {
    request.pattern_type_filter = 2;
    request.resource_name_filter = topic + "-longer";
  });
  describe("of a topic without any", [&](auto& request) { request.resource_name_filter = on.name("nowhere"); });
}

void ask_delete_acls(stage& on, std::int16_t version) {
  client by(on);
  const std::string topic = on.name("topic");
  make_rules(by, topic);
  const auto remove = [&](const char* what, const std::optional<std::string>& principal) {
    on.step(what);
    protocol::delete_acls_request request;
    request.filters.push_back({topic_resource, topic, any, principal, std::nullopt, any, any, {}});
    by.ask(version, request);
  };
  remove("nobody's", "User:carol");
  remove("one", "User:alice");
  by.prepare(rules_of(topic), [](const auto& response) { return response.resources.size() == 1; });
  remove("the rest", std::nullopt);
  by.prepare(rules_of(topic), [](const auto& response) { return response.resources.empty(); });
  remove("none is left", std::nullopt);
}

using quota_part = protocol::alter_client_quotas_request::entity_data;
using quota_change = protocol::alter_client_quotas_request::operation;

protocol::describe_client_quotas_request quotas_of(const std::string& user) {
  protocol::describe_client_quotas_request request;
  request.components.push_back({"user", 0, user, {}});
  return request;
}

void ask_alter_client_quotas(stage& on, std::int16_t version) {
  client by(on);
  const std::string user = on.name("user");
  const auto alter = [&](const char* what, const std::vector<quota_part>& entity,
                         const std::vector<quota_change>& changes, bool validate_only = false) {
    on.step(what);
    protocol::alter_client_quotas_request request;
    request.entries.push_back({entity, changes, {}});
    request.validate_only = validate_only;
    by.ask(version, request);
  };
  const std::vector<quota_part> of_user{{"user", user, {}}};
  alter("only checked", of_user, {{"producer_byte_rate", 1000, false, {}}}, true);
  alter("a value", of_user, {{"producer_byte_rate", 1000, false, {}}});
  alter("a value less, one more", of_user,
        {{"producer_byte_rate", 0, true, {}}, {"request_percentage", 12.5, false, {}}});
  alter("a value that is not there goes", of_user, {{"consumer_byte_rate", 0, true, {}}});
  alter("a key that nobody knows", of_user, {{"speed", 1, false, {}}});
  alter("nothing allowed", of_user, {{"producer_byte_rate", 0, false, {}}});
  alter("a part of a byte", of_user, {{"producer_byte_rate", 10.5, false, {}}});
  alter("nobody", {}, {{"producer_byte_rate", 1000, false, {}}});
  alter("an entity that nobody knows", {{"group", "g", {}}}, {{"producer_byte_rate", 1000, false, {}}});
  alter("a name of nothing", {{"user", "", {}}}, {{"producer_byte_rate", 1000, false, {}}});
  alter("a user at an address", {{"user", user, {}}, {"ip", "127.0.0.1", {}}},
        {{"producer_byte_rate", 1000, false, {}}});
  alter("an address has other keys", {{"ip", "127.0.0.1", {}}}, {{"producer_byte_rate", 1000, false, {}}});
  alter("a user of a program", {{"user", user, {}}, {"client-id", on.name("program"), {}}},
        {{"controller_mutation_rate", 5, false, {}}});
}

void ask_describe_client_quotas(stage& on, std::int16_t version) {
  client by(on);
  const std::string user = on.name("user");
  protocol::alter_client_quotas_request alter;
  alter.entries.push_back({{{"user", user, {}}}, {{"producer_byte_rate", 1000, false, {}}}, {}});
  alter.entries.push_back(
      {{{"user", user, {}}, {"client-id", on.name("program"), {}}}, {{"consumer_byte_rate", 2000, false, {}}}, {}});
  by.prepare(alter, [](const auto& response) { return response.entries.at(0).error_code == 0; });
  by.prepare(quotas_of(user), [](const auto& response) { return response.entries && response.entries->size() == 2; });
  const auto describe = [&](const char* what, const auto& edit) {
    on.step(what);
    protocol::describe_client_quotas_request request = quotas_of(user);
    edit(request);
    by.ask(version, request);
  };
  describe("all of a user", [](auto&) {});
  describe("the user's own", [](auto& request) { request.strict = true; });
  describe("with a program", [](auto& request) { request.components.push_back({"client-id", 2, std::nullopt, {}}); });
  describe("with the default of programs",
           [](auto& request) { request.components.push_back({"client-id", 1, std::nullopt, {}}); });
  describe("of nobody", [&](auto& request) { request.components.front().match = on.name("nobody"); });
  describe("an exact match without a name", [](auto& request) { request.components.front().match.reset(); });
  describe("a default with a name", [](auto& request) { request.components.front().match_type = 1; });
  describe("any with a name", [](auto& request) { request.components.front().match_type = 2; });
  describe("a match that nobody knows", [](auto& request) { request.components.front().match_type = 7; });
  describe("a type twice", [](auto& request) { request.components.push_back(request.components.front()); });
  describe("no type", [](auto& request) { request.components.front().entity_type.clear(); });
  describe("a type that nobody knows", [](auto& request) { request.components.front().entity_type = "group"; });
  describe("a user at an address", [](auto& request) { request.components.push_back({"ip", 2, std::nullopt, {}}); });
}

protocol::alter_user_scram_credentials_request::upsertion password_of(const std::string& user,
                                                                      std::int8_t mechanism = 1,
                                                                      std::int32_t iterations = 4096) {
  return {user,
          mechanism,
          iterations,
          shared_bytes::copy_of(std::string_view("some salt")),
          shared_bytes::copy_of(std::string_view("thirty-two bytes of salted words")),
          {}};
}

protocol::describe_user_scram_credentials_request user_of(const std::string& name) {
  protocol::describe_user_scram_credentials_request request;
  request.users->push_back({name, {}});
  return request;
}

void ask_alter_user_scram_credentials(stage& on, std::int16_t version) {
  client by(on);
  const std::string user = on.name("user");
  const auto alter = [&](const char* what, const protocol::alter_user_scram_credentials_request& request) {
    on.step(what);
    by.ask(version, request);
  };
  alter("a user who is not there", {{{user, 1, {}}}, {}, {}});
  alter("a password", {{}, {password_of(user)}, {}});
  alter("too few iterations", {{}, {password_of(user, 1, 4095)}, {}});
  alter("too many iterations", {{}, {password_of(user, 1, 16385)}, {}});
  alter("a mechanism that nobody knows", {{}, {password_of(user, 9)}, {}});
  alter("no name", {{}, {password_of("")}, {}});
  alter("twice", {{}, {password_of(user), password_of(user)}, {}});
  alter("two mechanisms at once", {{}, {password_of(user), password_of(user, 2)}, {}});
  alter("a new password and none", {{{user, 1, {}}}, {password_of(user)}, {}});
  alter("no password any more", {{{user, 1, {}}}, {}, {}});
  alter("none is left", {{{user, 1, {}}}, {}, {}});
}

void ask_describe_user_scram_credentials(stage& on, std::int16_t version) {
  client by(on);
  const std::string user = on.name("user");
  for (const auto& password : {password_of(user), password_of(user, 2, 8192)}) {
    by.prepare(protocol::alter_user_scram_credentials_request{{}, {password}, {}},
               [](const auto& response) { return response.results.at(0).error_code == 0; });
  }
  by.prepare(user_of(user), [](const auto& response) { return response.results.at(0).credential_infos.size() == 2; });
  on.step("a user with two passwords");
  by.ask(version, user_of(user));
  on.step("a user who is not there");
  by.ask(version, user_of(on.name("nobody")));
  on.step("the same twice");
  auto twice = user_of(user);
  twice.users->push_back({user, {}});
  by.ask(version, twice);
}

constexpr script access_table[] = {
    {api_key::create_acls, ask_create_acls},
    {api_key::describe_acls, ask_describe_acls},
    {api_key::delete_acls, ask_delete_acls},
    {api_key::alter_client_quotas, ask_alter_client_quotas},
    {api_key::describe_client_quotas, ask_describe_client_quotas},
    {api_key::alter_user_scram_credentials, ask_alter_user_scram_credentials},
    {api_key::describe_user_scram_credentials, ask_describe_user_scram_credentials},
};

}  // namespace

std::span<const script> access_scripts() noexcept {
  return access_table;
}

}  // namespace kafka::contract
