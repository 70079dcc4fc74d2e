// SPDX-License-Identifier: Apache-2.0
// Transactional producers: one transaction after the other, with a record and an offset in each, under the fault and
// after it.
#include "errors/error_table.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;
namespace call = client::transaction_call;

producer_config mover_settings() {
  producer_config out;
  out.linger = 0ms;
  out.transactional_id = "mover";
  out.delivery_timeout = 5s;
  out.connection.request_timeout = 3s;
  return out;
}

/// What an application may have to do about an error.
class mover : public producer_fixture {
 public:
  mover(const std::string& version, rule_set rules)
      : producer_fixture(mover_settings(), 1, version, produce_rules_of(rules)) {
    create_topic("t");
    create_topic("in");
    client.on_storm([this](const std::string& text) { storm_ = text.substr(0, text.find('\n')); });
  }

  std::string run(const fault& what) {
    what.limit_version(cluster);
    what.apply_to(cluster);
    heal_at_ = client.now().steady + 8s;
    lasts_ = what.lasts();
    error refused = insist(call::init{});
    for (int attempt = 0; refused && !hangs_ && attempt < 12; ++attempt) {
      client.run_for(1s);
      refused = insist(call::init{});
    }
    if (refused) return ended(what, refused);
    std::vector<std::string> committed;
    int good = 0;  // transactions without the fault
    for (int round = 0; round < 12 && good < 2; ++round) {
      heal_if_due();
      const std::string text = "r" + std::to_string(round);
      const bool healthy = !lasts_;
      error failure = one_transaction(text);
      if (hangs_) return "hangs";
      if (failure && failure.severity() != error_class::abortable) return ended(what, failure);
      client.run_for(1s);
      if (failure) continue;
      committed.push_back(text);
      if (healthy) ++good;
    }
    if (!storm_.empty()) return storm_;
    if (good < 2) return "does not go on when the answers are good again";
    // The log has the record already, says the broker.
    const bool is_copy = what.key == api_key::produce && what.code == broker_errc::duplicate_sequence_number;
    if (!is_copy && committed_values("t") != committed) return "the log has other transactions than were committed";
    return {};
  }

 private:
  std::string ended(const fault& what, const error& failure) {
    if (hangs_) return "hangs";
    if (!storm_.empty()) return storm_;
    return failure == what.code ? "is the end of the producer" : "ends the producer with " + failure.code().message();
  }
  void heal_if_due() {
    if (!lasts_ || client.now().steady < heal_at_) return;
    cluster.remove_all_controls();
    lasts_ = false;
  }
  /// Asks again as long as that may help.
  error insist(const call::any& what) {
    error failure;
    for (int attempt = 0; attempt < 20; ++attempt) {
      heal_if_due();
      client.post(client::event::transaction_asked{++last_call, what, client.now().steady + 2s});
      std::vector<client::completed_transaction_call> over;
      const bool in_time = client.run_until(
          [&] {
            over = client.take(&client::actions::transaction_calls);
            return !over.empty();
          },
          3s);
      if (!in_time) return hangs_ = true, error(client_errc::timed_out);
      failure = over[0].failure;
      if (!failure || !failure.retriable()) return failure;
    }
    return hangs_ = true, failure;
  }
  error one_transaction(const std::string& text) {
    if (error failure = insist(call::begin{})) return failure;
    send("t", text);
    call::send_offsets offsets;
    offsets.group.group_id = "readers";
    group_offset& one = offsets.offsets.emplace_back();
    one.partition = {"in", 0};
    one.offset = 7;
    one.topic_id = cluster.state().find_topic("in")->id;
    error failure = insist(offsets);
    if (!failure) failure = insist(commit);
    if (failure && failure.severity() == error_class::abortable) {
      if (error worse = insist(abandon)) return worse;
    }
    return failure;
  }

  steady_time heal_at_{};
  bool lasts_ = false;
  bool hangs_ = false;
  std::string storm_;
};

const exception is_its_end{
    "is the end of the producer",
    is({broker_errc::producer_fenced, broker_errc::invalid_producer_epoch, broker_errc::invalid_txn_state,
        broker_errc::unsupported_version, broker_errc::unsupported_for_message_format,
        broker_errc::cluster_authorization_failed, broker_errc::transactional_id_authorization_failed}),
    "no transaction of this producer can do better"};

bool denies_transaction(broker_errc code) {
  return is({broker_errc::invalid_request, broker_errc::invalid_producer_id_mapping, broker_errc::unknown_producer_id,
             broker_errc::transaction_abortable})(code);
}
/// What EndTxn adds to that, as in Java's client.
const exception is_unclear{"is the end of the producer",
                           [](broker_errc code) { return is_final(code) && !denies_transaction(code); },
                           "nobody knows whether the transaction was committed"};
const exception is_fenced{
    "ends the producer with The transaction coordinator has fenced", denies_transaction,
    "the coordinator denies a transaction that it has open, and ends it for the next producer id"};

void try_mover(api_key key, protocol::version_range versions, const std::string& cluster_version,
               const std::vector<exception>& known = {is_its_end}, rule_set rules = rule_set::native) {
  INFO("as with " << cluster_version);
  try_every_code(key, versions, [&](const fault& what) { return mover(cluster_version, rules).run(what); }, known);
}

TEST_CASE("transactional producers handle every error code in FindCoordinator responses") {
  const rule_set rules = each_rule_set();
  INFO(rules_name(rules));
  try_mover(api_key::find_coordinator, {1, 6}, "4.3", {}, rules);
}
TEST_CASE("transactional producers handle every error code in InitProducerId responses") {
  const rule_set rules = each_rule_set();
  INFO(rules_name(rules));
  try_mover(api_key::init_producer_id, {0, 5}, "4.3", {}, rules);
}
TEST_CASE("transactional producers handle every error code in AddPartitionsToTxn responses") {
  try_mover(api_key::add_partitions_to_txn, {0, 3}, "3.9");
}
TEST_CASE("transactional producers handle every error code in AddOffsetsToTxn responses") {
  try_mover(api_key::add_offsets_to_txn, {0, 4}, "3.9");
}
TEST_CASE("transactional producers handle every error code in TxnOffsetCommit responses") {
  try_mover(api_key::txn_offset_commit, {0, 4}, "3.9");
  try_mover(api_key::txn_offset_commit, {5, 5}, "4.3");
  try_mover(api_key::txn_offset_commit, {6, 6}, "4.4");
}
TEST_CASE("transactional producers handle every error code in EndTxn responses") {
  const rule_set rules = each_rule_set();
  INFO(rules_name(rules));
  const exception& is_fatal = rules == rule_set::native ? is_unclear : is_its_end;
  try_mover(api_key::end_txn, {0, 4}, "3.9", {is_fatal, is_fenced}, rules);
  try_mover(api_key::end_txn, {5, 5}, "4.3", {is_fatal, is_fenced}, rules);
}
TEST_CASE("transactional producers handle every error code in Produce responses") {
  const rule_set rules = each_rule_set();
  INFO(rules_name(rules));
  try_mover(api_key::produce, {3, 11}, "3.9", {is_its_end}, rules);
  try_mover(api_key::produce, {12, 13}, "4.3", {is_its_end}, rules);
}

TEST_CASE("with librdkafka's rules, a rejected abort of a committed transaction fails fatally") {
  const char* const version = GENERATE("3.9", "4.3");
  const std::size_t times = GENERATE(std::size_t{1}, SIZE_MAX);
  CAPTURE(version, times);
  constexpr broker_errc code = broker_errc::transaction_coordinator_fenced;
  producer_fixture self(mover_settings(), 1, version, produce_rules_of(rule_set::librdkafka));
  self.create_topic("t");
  REQUIRE_FALSE(self.transact(call::init{}));
  REQUIRE_FALSE(self.transact(call::begin{}));
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  self.cluster.control(
      api_key::end_txn, [](fake::call&) { return fake_verdict{fake_verdict::kind::apply_then_fail, code, {}}; }, 1);
  REQUIRE(self.transact(commit) == code);
  fault{api_key::end_txn, code, times}.apply_to(self.cluster);
  const error failure = self.transact(abandon, 2 * self.config.transaction_timeout);
  REQUIRE(self.committed_values("t") == std::vector<std::string>{"a"});
  REQUIRE(failure);
  CHECK(failure.severity() == error_class::fatal);
}

}  // namespace
}  // namespace kafka::test
