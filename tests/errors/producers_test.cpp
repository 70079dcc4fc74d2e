// SPDX-License-Identifier: Apache-2.0
// Producers without transactions: one record under the fault, one after it.
#include "errors/error_table.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

producer_config producer_settings(bool idempotent) {
  producer_config out;
  out.linger = 0ms;
  out.idempotence = idempotent ? idempotence::on : idempotence::off;
  out.delivery_timeout = 15s;
  return out;
}

std::string produce_under(const fault& what, bool idempotent, expectation expected, rule_set rules = rule_set::native) {
  producer_fixture self(producer_settings(idempotent), 1, "4.3", produce_rules_of(rules));
  std::string storm;
  self.client.on_storm([&](const std::string& text) { storm = text.substr(0, text.find('\n')); });
  self.create_topic("t");
  what.limit_version(self.cluster);
  what.apply_to(self.cluster);
  self.send("t", "a");
  if (!self.run_until_completed(1, 17s)) return "hangs";
  const error first = self.done[0].failure;
  self.cluster.remove_all_controls();
  self.client.run_for(1ms);  // what was refused before a record came does not concern it
  self.send("t", "b");
  if (!self.run_until_completed(2, 17s)) return "hangs when the answers are good again";
  if (!storm.empty()) return storm;
  if (self.done[1].failure) return "goes on failing: " + self.done[1].failure.code().message();
  // The log has "a" already, says the broker.
  const bool is_copy = what.key == api_key::produce && what.code == broker_errc::duplicate_sequence_number;
  if (is_copy) return first ? "ended with " + first.code().message() : std::string();
  const std::vector<std::string> log = self.values("t");
  if (log != (first ? std::vector<std::string>{"b"} : std::vector<std::string>{"a", "b"})) {
    return "the log has " + std::to_string(log.size()) + " records";
  }
  return judge(what, expected, first);
}

/// UNKNOWN_SERVER_ERROR may come after the records were written, so that the same batch is sent again; a sequence that
/// the broker does not know goes on under another epoch.
expectation expectation_for_produce(broker_errc code, bool idempotent, rule_set rules) {
  if (rules == rule_set::librdkafka) {
    // librdkafka does not retry an error without a reason, and looks for another leader if a broker is unavailable.
    if (code == broker_errc::unknown_server_error) return expectation::refused;
    if (code == broker_errc::broker_not_available) return expectation::passes;
  }
  const bool is_about_sequence = code == broker_errc::out_of_order_sequence_number ||
                                 code == broker_errc::unknown_producer_id ||
                                 code == broker_errc::invalid_producer_epoch;
  if (code == broker_errc::unknown_server_error || (idempotent && is_about_sequence)) return expectation::passes;
  return is_retriable(code) ? expectation::passes : expectation::refused;
}

TEST_CASE("producers handle every error code in Produce responses") {
  const rule_set rules = each_rule_set();
  INFO(rules_name(rules));
  for (const bool idempotent : {false, true}) {
    INFO((idempotent ? "idempotent" : "plain"));
    try_every_code(api_key::produce, {3, 13}, [&](const fault& what) {
      return produce_under(what, idempotent, expectation_for_produce(what.code, idempotent, rules), rules);
    });
  }
}

TEST_CASE("producers handle every error code in Metadata responses") {
  const rule_set rules = each_rule_set();
  INFO(rules_name(rules));
  try_every_code(api_key::metadata, {4, 13},
                 [&](const fault& what) { return produce_under(what, true, expectation::either, rules); });
}

TEST_CASE("idempotent producers handle every error code in InitProducerId responses") {
  try_every_code(api_key::init_producer_id, {0, 5}, [&](const fault& what) {
    return produce_under(what, true, is_retriable(what.code) ? expectation::passes : expectation::either);
  });
}

TEST_CASE("idempotent producers handle InitProducerId responses that contain no producer id") {
  try_silence(
      api_key::init_producer_id, 5, [](const fault& what) { return produce_under(what, true, expectation::passes); },
      [](broker_errc) {
        protocol::init_producer_id_response out;
        out.producer_id = -1;
        return fake::verdict::answer(out);
      });
}

TEST_CASE("producers handle every error code in ApiVersions responses") {
  try_every_code(api_key::api_versions, {0, 4},
                 [&](const fault& what) { return produce_under(what, true, expectation::passes); });
}

}  // namespace
}  // namespace kafka::test
