// SPDX-License-Identifier: Apache-2.0
// Rules, quotas, users, brokers, replicas and transactions through the whole pure client, in virtual time.
#include "client/admin/salted_change.hpp"
#include "fake/control.hpp"
#include "protocol/messages/group_lists.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::client {
namespace {

using test::admin_fixture;

void enable_access_rules(admin_fixture& self) {
  self.cluster.state().access() =
      fake::access_rules({{"authorizer.class.name", "any"}, {"allow.everyone.if.no.acl.found", "true"}});
}

void lose_answer(admin_fixture& self, api_key key) {
  self.cluster.control(key, [](auto&) { return fake_verdict{fake_verdict::kind::apply_then_drop, {}, {}}; }, 1);
}

TEST_CASE_METHOD(admin_fixture, "ACLs are created, listed by filter and deleted") {
  enable_access_rules(*this);
  const acl_binding reads{.name = "orders", .principal = "User:alice", .operation = acl_operation::read};
  const acl_binding writes{
      .name = "ord", .pattern = acl_pattern::prefixed, .principal = "User:bob", .operation = acl_operation::write};
  lose_answer(*this, api_key::create_acls);
  for (const acl_result& one : get<std::vector<acl_result>>(admin_calls::create_acls({reads, writes})))
    CHECK_FALSE(one.failure);
  using rules = std::vector<acl_binding>;
  CHECK(get<rules>(admin_calls::describe_acls({})) == rules{writes, reads});
  CHECK(get<rules>(admin_calls::describe_acls({.principal = "User:alice"})) == rules{reads});
  CHECK(get<rules>(admin_calls::describe_acls({.name = "orders", .pattern = acl_pattern::match})).size() == 2);
  const auto gone =
      get<std::vector<acl_deletion>>(admin_calls::delete_acls({{.name = "orders"}, {.principal = "User:carol"}}));
  REQUIRE(gone.size() == 2);
  REQUIRE(gone[0].rules.size() == 1);
  CHECK(gone[0].rules[0].rule == reads);
  CHECK_FALSE(gone[0].rules[0].failure);
  CHECK(gone[1].rules.empty());
  CHECK(get<rules>(admin_calls::describe_acls({})) == rules{writes});
}

TEST_CASE_METHOD(admin_fixture, "a cluster without an authorizer rejects each ACL with the reason") {
  CHECK(call(admin_calls::describe_acls({})).failure == broker_errc::security_disabled);
  const auto refused = get<std::vector<acl_result>>(admin_calls::create_acls({{.name = "t", .principal = "User:a"}}));
  CHECK(refused.at(0).failure == broker_errc::security_disabled);
  CHECK(refused[0].failure.message().find("allow User:a from * to read topic t") != std::string::npos);
}

TEST_CASE_METHOD(admin_fixture, "quotas are set key by key, checked, and found by filter") {
  const quota_entity alice{{"user", "alice"}};
  const quota_entity others{{"user", std::nullopt}};
  const auto alter = [&](const std::vector<quota_alteration>& wanted, bool validate_only = false) {
    return get<std::vector<quota_result>>(admin_calls::alter_quotas(wanted, validate_only));
  };
  CHECK_FALSE(alter({{alice, {{"producer_byte_rate", 1000.0}}}}, true).at(0).failure);
  using quotas = std::vector<quota_description>;
  CHECK(get<quotas>(admin_calls::describe_quotas({})).empty());
  lose_answer(*this, api_key::alter_client_quotas);
  for (const quota_result& one : alter({{alice, {{"producer_byte_rate", 1000.0}, {"request_percentage", 12.5}}},
                                        {others, {{"producer_byte_rate", 5.0}}}}))
    CHECK_FALSE(one.failure);
  CHECK_FALSE(alter({{alice, {{"request_percentage", std::nullopt}}}}).at(0).failure);
  CHECK(get<quotas>(admin_calls::describe_quotas({})) ==
        quotas{{others, {{"producer_byte_rate", 5}}}, {alice, {{"producer_byte_rate", 1000}}}});
  quota_filter filter;
  filter.parts.push_back({"user", quota_filter::match::exact, "alice"});
  CHECK(get<quotas>(admin_calls::describe_quotas(filter)).size() == 1);
  filter.parts.front() = {"user", quota_filter::match::standard, {}};
  CHECK(get<quotas>(admin_calls::describe_quotas(filter)).at(0).entity == others);

  const auto refused = alter({{alice, {{"speed", 1.0}}}, {alice, {{"producer_byte_rate", 1.0}}}, {{}, {}}});
  CHECK(refused.at(0).failure == broker_errc::invalid_request);
  CHECK(refused.at(1).failure == client_errc::invalid_argument);
  CHECK(refused.at(2).failure == broker_errc::invalid_request);
}

TEST_CASE_METHOD(admin_fixture, "SCRAM credentials are set and deleted, even if a response is lost") {
  salted_change made;
  made.change = {"alice", scram_mechanism::sha_256, secret("gone by now"), 4096};
  made.salt = "salt";
  made.salted_password = secret("hash");
  const auto alter = [&](const salted_change& one) {
    return get<std::vector<user_result>>(alter_scram_users({one})).at(0).failure;
  };
  salted_change other = made;
  other.change.mechanism = scram_mechanism::sha_512;
  for (const user_result& one : get<std::vector<user_result>>(alter_scram_users({made, other})))
    CHECK_FALSE(one.failure);
  using users = std::vector<scram_user>;
  const users reported = get<users>(admin_calls::describe_scram_users({"alice", "bob"}));
  REQUIRE(reported.size() == 2);
  CHECK(reported[0].credentials ==
        std::vector<scram_user::credential>{{scram_mechanism::sha_256, 4096}, {scram_mechanism::sha_512, 4096}});
  CHECK(reported[1].failure == broker_errc::resource_not_found);
  salted_change gone;
  gone.change = {"alice", scram_mechanism::sha_256, {}, 4096};
  lose_answer(*this, api_key::alter_user_scram_credentials);
  CHECK_FALSE(alter(gone));
  CHECK(alter(gone) == broker_errc::resource_not_found);
  made.change.iterations = 5;
  CHECK(alter(made) == broker_errc::unacceptable_credential);
  CHECK(get<users>(admin_calls::describe_scram_users({})).at(0).credentials.size() == 1);
}

TEST_CASE("each broker describes its own log directories, and a missing broker yields an error") {
  admin_fixture self(3);
  self.create_topic("t", 6);
  using directories = std::vector<log_directory>;
  const auto all = self.get<directories>(admin_calls::describe_log_dirs({}));
  REQUIRE(all.size() == 3);
  std::size_t replicas = 0;
  for (const log_directory& one : all) replicas += one.replicas.size();
  CHECK(replicas >= 6);
  const auto some = self.get<directories>(admin_calls::describe_log_dirs({2, 7}));
  REQUIRE(some.size() == 2);
  CHECK(some[0].broker == 2);
  CHECK_FALSE(some[0].path.empty());
  CHECK(some[1].failure == client_errc::invalid_argument);
}

TEST_CASE("features and controllers are described") {
  admin_fixture self(3);
  const auto features = self.get<cluster_features>(admin_calls::describe_features());
  const auto found = std::find_if(features.features.begin(), features.features.end(),
                                  [](auto& one) { return one.name == "transaction.version"; });
  REQUIRE(found != features.features.end());
  CHECK(found->level == 2);
  CHECK(found->highest >= 2);
  const auto quorum = self.get<metadata_quorum>(admin_calls::describe_quorum());
  CHECK(quorum.leader == 1);
  CHECK(quorum.voters.size() == 3);
}

TEST_CASE_METHOD(admin_fixture, "feature updates are atomic and succeed even if a response is lost") {
  const auto level = [&](const std::string& name) {
    for (const cluster_feature& one : get<cluster_features>(admin_calls::describe_features()).features) {
      if (one.name == name) return one.level;
    }
    return std::int16_t{-1};
  };
  const auto update = [&](const std::vector<feature_update>& updates, bool validate_only = false) {
    return get<std::vector<feature_result>>(admin_calls::update_features(updates, validate_only));
  };
  const feature_update lower{"transaction.version", 1, feature_change::safe_downgrade};
  const auto refused = update({lower, {"group.version", 99}});
  REQUIRE(refused.size() == 2);
  CHECK(refused[0].failure == broker_errc::invalid_update_version);
  CHECK(refused[1].failure == broker_errc::invalid_update_version);
  CHECK_FALSE(update({lower}, true).at(0).failure);
  CHECK(level("transaction.version") == 2);
  lose_answer(*this, api_key::update_features);
  CHECK_FALSE(update({lower}).at(0).failure);
  CHECK(level("transaction.version") == 1);
  CHECK(update({{"", 1}}).at(0).failure == client_errc::invalid_argument);
}

TEST_CASE("partitions move to other brokers, and their preferred replicas become leaders") {
  admin_fixture self(3);
  self.create_topic("t");
  using results = std::vector<partition_result>;
  const topic_partition where{"t", 0};
  lose_answer(self, api_key::alter_partition_reassignments);
  const auto moved = self.get<results>(admin_calls::alter_reassignments({{where, std::vector<std::int32_t>{3, 2}},
                                                                         {{"nowhere", 0}, std::vector<std::int32_t>{1}},
                                                                         {where, std::nullopt}}));
  REQUIRE(moved.size() == 3);
  CHECK_FALSE(moved[0].failure);
  CHECK(moved[1].failure == broker_errc::unknown_topic_or_partition);
  CHECK(moved[2].failure == client_errc::invalid_argument);
  fake::partition_state& partition = self.partition("t", 0);
  CHECK(partition.replicas == std::vector<std::int32_t>{3, 2});
  CHECK(self.get<std::vector<reassignment>>(admin_calls::list_reassignments({})).empty());
  CHECK(self.get<results>(admin_calls::alter_reassignments({{where, std::nullopt}})).at(0).failure ==
        broker_errc::no_reassignment_in_progress);

  self.cluster.state().set_leader(partition, 2);
  lose_answer(self, api_key::elect_leaders);
  CHECK_FALSE(self.get<results>(admin_calls::elect_leaders(election::preferred, {where})).at(0).failure);
  CHECK(partition.leader == 3);
  CHECK(self.get<results>(admin_calls::elect_leaders(election::preferred, {where})).at(0).failure ==
        broker_errc::election_not_needed);
  self.cluster.state().set_leader(partition, 2);
  const auto all = self.get<results>(admin_calls::elect_leaders(election::preferred, {}));
  REQUIRE(all.size() == 1);
  CHECK(all[0].partition == where);
}

TEST_CASE_METHOD(admin_fixture, "an open transaction is listed, described, and aborted by its id or its partition") {
  create_topic("t");
  fake::cluster_state& state = cluster.state();
  const instant now = client.now();
  const fake::producer_identity who = state.transactions().init_producer("load", std::chrono::minutes(1), {}, now);
  REQUIRE(state.transactions().add("load", who.producer_id, who.epoch, {{{"t", 0}}, {}}, now) == broker_errc::none);

  transaction_filter filter;
  filter.states.push_back(transaction_state::ongoing);
  const auto listed = get<transaction_list>(admin_calls::list_transactions(filter));
  REQUIRE(listed.transactions.size() == 1);
  CHECK(listed.transactions[0].transactional_id == "load");
  const auto described =
      get<std::vector<transaction_description>>(admin_calls::describe_transactions({"load", "none"}));
  REQUIRE(described.size() == 2);
  CHECK(described[0].state == transaction_state::ongoing);
  CHECK(described[0].partitions == std::vector<topic_partition>{{"t", 0}});
  CHECK(described[1].failure == broker_errc::transactional_id_not_found);

  const auto fenced = get<std::vector<fenced_producer>>(admin_calls::fence_producers({"load"}));
  REQUIRE_FALSE(fenced.at(0).failure);
  CHECK(fenced[0].epoch > who.epoch);
  CHECK(get<transaction_list>(admin_calls::list_transactions(filter)).transactions.empty());

  // No coordinator knows this one.
  fake::partition_state& partition = this->partition("t", 0);
  partition.transactions.appended(77, 0);
  partition.producers.fenced(77, 3);
  const auto producers = get<std::vector<partition_producers>>(admin_calls::describe_producers({{"t", 0}, {"t", 5}}));
  REQUIRE(producers.size() == 2);
  CHECK(producers[1].failure == broker_errc::unknown_topic_or_partition);
  const auto open = std::find_if(producers[0].producers.begin(), producers[0].producers.end(),
                                 [](auto& one) { return one.producer_id == 77; });
  REQUIRE(open != producers[0].producers.end());
  CHECK(open->transaction_start == 0);
  using results = std::vector<partition_result>;
  CHECK(get<results>(admin_calls::abort_transactions({{{"t", 0}, 77, 2, 0}})).at(0).failure ==
        broker_errc::invalid_producer_epoch);
  CHECK_FALSE(get<results>(admin_calls::abort_transactions({{{"t", 0}, 77, open->epoch, -1}})).at(0).failure);
  CHECK_FALSE(partition.transactions.is_open(77));
}

TEST_CASE_METHOD(admin_fixture, "a raw request and its response are passed through unchanged") {
  protocol::encoded_message body;
  REQUIRE_FALSE(protocol::encode(protocol::list_groups_request{}, 4, body));
  const shared_bytes bytes = body.flatten();
  raw_request request{api_key::list_groups, 4, {bytes.span().begin(), bytes.span().end()}, 1};
  const auto answer = get<std::vector<std::byte>>(admin_calls::request(request));
  protocol::list_groups_response response;
  CHECK_FALSE(
      protocol::decode(shared_bytes::copy_of(std::span(answer)), 4, response, protocol::trailing_bytes::refused));
  request.version = 99;
  CHECK(call(admin_calls::request(request)).failure == client_errc::unsupported_version);
  request.api = static_cast<api_key>(999);
  CHECK(call(admin_calls::request(request)).failure == client_errc::invalid_argument);
  lose_answer(*this, api_key::list_groups);
  request = {api_key::list_groups, 4, {bytes.span().begin(), bytes.span().end()}, -1};
  CHECK(call(admin_calls::request(request)).failure);
}

}  // namespace
}  // namespace kafka::client
