// SPDX-License-Identifier: Apache-2.0
// Scripts for the transaction machine. Each event is followed by everything that it must cause:
//   >Request  is sent at once, and ~>Request after a back-off.
//   =result   completes a call. `*` is the last injected error. `fatal` and `open` describe the producer afterwards.
// OK, `lost` or the name of an error ends the last request. A script with a|b runs once for each alternative.
#include "client/produce/transaction.hpp"

#include <algorithm>
#include <sstream>
#include <stdexcept>

#include "support/catch.hpp"
#include "unit/start_time.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

class scripted_transaction {
 public:
  explicit scripted_transaction(bool is_librdkafka)
      : machine_({.transactional_id = "tx", .transaction_timeout = 60s}, 1, {.librdkafka_retries = is_librdkafka}) {
    machine_.use(identity_);
    machine_.take_back_with([this](request_id) { return std::exchange(is_unsent_, false); });
  }

  /// Returns the script with the actual requests and results.
  std::string play(const std::string& script) {
    std::string out;
    std::istringstream words(script);
    for (std::string word; words >> word;) {
      if (word.find_first_of("=>") != std::string::npos) continue;
      out += ' ' + word;
      if (const auto event = events_.find(word); event != events_.end()) {
        event->second();
      } else if (word.starts_with("batch:")) {
        machine_.on_batch_failed(inject(word.substr(6)));
      } else if (const error why = inject(word); why.code().category() == broker_category()) {
        respond(static_cast<std::int16_t>(why.code().value()));
      } else {
        deliver({}, why);
      }
      out += step(" >");
      if (machine_.deadline() > now_ + 2s) continue;
      now_ = machine_.deadline();
      out += step(" ~>");
    }
    return out.substr(1);
  }

 private:
  error inject(const std::string& name) {
    for (int code = -1; code < 200; ++code) {
      if (broker_error_name(static_cast<broker_errc>(code)) == name) return injected_ = static_cast<broker_errc>(code);
    }
    for (int code = 1; code <= static_cast<int>(client_errc::out_of_memory); ++code) {
      if (const error one(static_cast<client_errc>(code)); one.name() == name) return injected_ = one;
    }
    throw std::invalid_argument(name);
  }
  template <class Request>
  const Request* sent() const {
    return get_if<Request>(&last_.request);
  }
  std::string request_name() const {
    if (const auto* find = sent<protocol::find_coordinator_request>()) return find->key == "tx" ? "Find" : "FindGroup";
    if (const auto* init = sent<protocol::init_producer_id_request>()) return init->producer_id < 0 ? "Init" : "Renew";
    if (const auto* end = sent<protocol::end_txn_request>()) return end->committed ? "Commit" : "Abort";
    if (sent<protocol::add_partitions_to_txn_request>()) return "AddPartitions";
    return sent<protocol::add_offsets_to_txn_request>() ? "AddGroup" : "Offsets";
  }
  std::string step(const char* arrow) {
    std::vector<outgoing> requests;
    machine_.step(progress_, next_id_, now_, requests);
    std::string out = std::exchange(is_admitted_, false) ? " =admitted" : "";
    for (const auto& [operation, why, leaves_open] : machine_.take_completed()) {
      out += " =";
      out += !why ? "ok" : why.code() == injected_.code() ? "*" : why.name();
      if (why.severity() == error_class::abortable) out += ",abortable";
      if (machine_.fatal()) out += ",fatal";
      if (why.outcome() == write_outcome::unknown) out += ",unknown";
      if (why && leaves_open) out += ",open";
    }
    for (outgoing& one : requests) {
      last_ = std::move(one);
      out.append(arrow).append(request_name());
    }
    return out;
  }
  void deliver(any_response response, const error& why = {}) {
    reply whole{.id = last_.id,
                .broker = "b",
                .version = std::min(version_, last_.version_max),
                .response = std::move(response),
                .second_transactions = is_v2_,
                .failure = why,
                .outcome = why.outcome()};
    (void)machine_.on_reply(whole, now_);
  }
  /// `id` is that of the coordinator or the producer.
  void respond(std::int16_t code, std::int32_t id = 1) {
    const auto with_code = [&](auto response) {
      response.error_code = code;
      if constexpr (requires { response.node_id; }) response.node_id = id;
      if constexpr (requires { response.producer_id; }) response.producer_id = id;
      deliver(std::move(response));
    };
    if (sent<protocol::find_coordinator_request>()) return with_code(protocol::find_coordinator_response());
    if (sent<protocol::init_producer_id_request>()) return with_code(protocol::init_producer_id_response());
    if (sent<protocol::add_offsets_to_txn_request>()) return with_code(protocol::add_offsets_to_txn_response());
    if (sent<protocol::end_txn_request>()) return with_code(protocol::end_txn_response());
    if (sent<protocol::txn_offset_commit_request>()) {
      protocol::txn_offset_commit_response response;
      if (id >= 0) response.topics.emplace_back().partitions.emplace_back().error_code = code;
      return deliver(std::move(response));
    }
    protocol::add_partitions_to_txn_response response;
    auto& topic = response.results_by_topic_v3_and_below.emplace_back();
    topic.name = "out";
    if (id >= 0) topic.results_by_partition.emplace_back().partition_error_code = code;
    deliver(std::move(response));
  }
  std::function<void()> calls(const transaction_call::any& what) {
    return [this, what] { machine_.start(++operation_, what, now_ + 20s, now_); };
  }
  std::function<void()> sends(const group_offset& one, const group_metadata& member = {"g"}) {
    return calls(
        transaction_call::send_offsets{{one}, member, [](const group_metadata& of) { return of.member_id == "lost"; }});
  }

  producer_identity identity_{{}, false, 1};
  transaction machine_;
  transaction::progress progress_{.oldest_batch = 1, .idle = true};
  steady_time now_ = test::start;
  request_id next_id_ = 1;
  operation_id operation_ = 0;
  outgoing last_;
  error injected_;
  std::int16_t version_ = 5;
  bool is_v2_ = false, is_unsent_ = false, is_admitted_ = false;
  const std::map<std::string, std::function<void()>> events_{
      // The rules, and states to start from.
      {"native", [] {}},
      {"librdkafka", [] {}},
      {"v1", [this] { is_v2_ = false; }},
      {"v2", [this] { is_v2_ = true; }},
      {"old_broker", [this] { version_ = 1; }},
      {"open", [this] { play("init OK OK begin"); }},
      {"written", [this] { play(is_v2_ ? "open record" : "open record OK"), machine_.on_batch_written(); }},
      {"adding_partition", [this] { play("open record"); }},
      {"adding_group", [this] { play("open offsets"); }},
      {"finding_group", [this] { play(is_v2_ ? "open offsets" : "open offsets OK"); }},
      {"sending_offsets", [this] { play("finding_group OK"); }},
      {"committing", [this] { play("written commit"); }},
      {"aborting", [this] { play("written abort"); }},
      {"renewing_committed", [this] { play("committing lost OK OK"); }},
      {"renewing_aborted", [this] { play("aborting lost OK OK"); }},
      // Calls.
      {"init", calls(transaction_call::init{})},
      {"begin", calls(transaction_call::begin{})},
      {"commit", calls(transaction_call::end{true, 1})},
      {"abort", calls(transaction_call::end{false, 1})},
      {"offsets", sends({{"in", 0}, 5})},
      {"other_offset", sends({{"in", 0}, 6})},
      {"other_partition", sends({{"in", 1}, 5})},
      {"other_metadata", sends({{"in", 0}, 5, -1, "m"})},
      {"other_group", sends({{"in", 0}, 5}, {"h"})},
      {"member", sends({{"in", 0}, 5}, {"g", 1, "m"})},
      {"lost_member", sends({{"in", 0}, 5}, {"g", 1, "lost"})},
      {"no_group", sends({{"in", 0}, 5}, {})},
      {"no_topic", sends({{"", 0}, 5})},
      {"no_offsets", calls(transaction_call::send_offsets{{}, {"g"}})},
      {"cancel", [this] { machine_.cancel(operation_); }},
      {"cancel_other", [this] { machine_.cancel(operation_ + 1); }},
      {"close", [this] { machine_.fail_all(client_errc::closed); }},
      // Records, the network and time.
      {"record", [this] { is_admitted_ = machine_.admits({"out", 0}); }},
      {"queued", [this] { progress_.oldest_batch = 0; }},
      {"in_flight", [this] { progress_.idle = false; }},
      {"drained", [this] { progress_ = {.oldest_batch = 1, .idle = true}; }},
      {"no_metadata", [this] { progress_.lacks_metadata = &injected_; }},
      {"sequence_lost", [this] { machine_.on_numbers_lost(); }},
      {"OK", [this] { respond(0); }},
      {"stale", [this] { --last_.id, respond(0), ++last_.id; }},
      {"empty", [this] { respond(0, -1); }},
      {"lost", [this] { deliver({}, error(client_errc::connection_lost).with_outcome(write_outcome::unknown)); }},
      {"oversized", [this] { deliver({}, error(client_errc::limit_exceeded).with_outcome(write_outcome::unknown)); }},
      {"unsent", [this] { is_unsent_ = true; }},
      {"move",
       [this] {
         identity_.abandon(), inject("INVALID_PRODUCER_ID_MAPPING"), machine_.on_new_cluster(!progress_.idle);
       }},
      {"wait", [this] { now_ += 20s; }},
      {"overdue", [this] { now_ += 60s; }}};
};

void check_script(const std::string& script) {
  const std::size_t bar = script.find('|');
  if (bar == std::string::npos) {
    CHECK(scripted_transaction(script.starts_with("librdkafka")).play(script) == script);
    return;
  }
  const std::size_t from = script.rfind(' ', bar) + 1;
  check_script(std::string(script).erase(bar, script.find(' ', bar) - bar));
  check_script(std::string(script).erase(from, bar + 1 - from));
}

const std::string fenced_codes = "PRODUCER_FENCED|INVALID_PRODUCER_EPOCH";
const std::string denied_codes = "CLUSTER_AUTHORIZATION_FAILED|TRANSACTIONAL_ID_AUTHORIZATION_FAILED";
const std::string batch_denied_codes = "batch:CLUSTER_AUTHORIZATION_FAILED|batch:TRANSACTIONAL_ID_AUTHORIZATION_FAILED";
const std::string not_committed_codes =
    "INVALID_PRODUCER_ID_MAPPING|UNKNOWN_PRODUCER_ID|TRANSACTION_ABORTABLE|INVALID_REQUEST";

TEST_CASE("a transaction call that is invalid or overlaps another one is rejected and changes nothing") {
  check_script("open no_group|no_topic =invalid_argument,open no_offsets =ok commit =ok offsets =invalid_state");
  check_script("committing commit|abort|begin =invalid_state OK =ok");
  check_script("aborting|renewing_aborted wait =timed_out commit =invalid_state abort OK =ok");
  check_script("aborting|renewing_aborted wait =timed_out OK commit =invalid_state abort =ok abort =invalid_state");
  check_script("sending_offsets wait =timed_out,unknown,open commit =invalid_state,open OK commit >Commit");
}

TEST_CASE("init_transactions retries or fails according to the error and the interface") {
  check_script("init >Find empty ~>Find OK >Init empty ~>Init wait =timed_out init OK =ok");
  check_script("no_metadata init >Find OK drained >Init NOT_COORDINATOR|COORDINATOR_NOT_AVAILABLE ~>Find");
  check_script("init >Find OK >Init UNKNOWN_SERVER_ERROR =*,fatal begin|commit =*,fatal init >Init OK =ok");
  check_script("init >Find OK >Init CONCURRENT_TRANSACTIONS ~>Init wait =timed_out");
  check_script(
      "librdkafka init >Find INVALID_REQUEST ~>Find wait =timed_out init OK >Init INVALID_REQUEST ~>Init wait =*");
  check_script("librdkafka init >Find OK >Init " + fenced_codes + "|" + denied_codes +
               "|INVALID_TRANSACTION_TIMEOUT =*,fatal");
  check_script("librdkafka renewing_aborted INVALID_REQUEST ~>Renew wait =timed_out");
}

TEST_CASE("a transaction admits records only while it can still commit them") {
  check_script("v1|v2 open commit|abort =ok record begin =ok commit =ok");
  check_script("v1|v2 committing|aborting record OK =ok record");
  check_script("v1|v2 written queued|in_flight commit record =admitted drained >Commit");
  check_script("v1|v2 written queued|in_flight abort record drained >Abort");
  check_script("v2 open move >Find record OK >Init OK record =admitted");
  check_script("adding_partition empty|CONCURRENT_TRANSACTIONS ~>AddPartitions record OK record =admitted");
  check_script("adding_partition OPERATION_NOT_ATTEMPTED >AddPartitions INVALID_REQUEST record commit =*,abortable");
}

TEST_CASE("a failed batch aborts its transaction or ends the producer according to its error") {
  check_script("native|librdkafka written batch:PRODUCER_FENCED|batch:unsupported_version abort|init =*,fatal");
  check_script("written " + batch_denied_codes + " abort =*,fatal");
  check_script("librdkafka written " + batch_denied_codes + " record offsets =*,abortable abort >Abort OK =ok");
  check_script("written batch:INVALID_RECORD batch:timed_out commit =INVALID_RECORD,abortable");
  check_script("written batch:INVALID_RECORD batch:PRODUCER_FENCED abort =*,fatal");
  check_script("written batch:INVALID_PRODUCER_EPOCH|sequence_lost abort >Abort OK >Renew OK =ok");
  check_script("written in_flight commit sequence_lost =OUT_OF_ORDER_SEQUENCE_NUMBER,abortable");
  check_script("aborting batch:PRODUCER_FENCED OK =ok");
}

TEST_CASE("send_offsets succeeds only with a response to its own offsets") {
  check_script("sending_offsets wait =timed_out,unknown,open offsets OK =ok commit >Commit OK =ok");
  check_script("sending_offsets wait =timed_out,unknown,open other_partition|other_metadata >Offsets OK =ok");
  check_script("sending_offsets|adding_group|finding_group cancel =cancelled,open other_group >AddGroup OK >FindGroup");
  check_script("sending_offsets wait =timed_out,unknown,open other_offset =request_timed_out,abortable");
  check_script(
      "sending_offsets wait =timed_out,unknown,open unsent other_offset >Offsets OK =ok commit >Commit OK =ok");
  check_script("adding_group lost ~>Find wait =timed_out,unknown,open other_offset OK >AddGroup");
  check_script("finding_group wait =timed_out,unknown,open other_offset OK >Offsets");
  check_script("sending_offsets empty|COORDINATOR_LOAD_IN_PROGRESS ~>Offsets NOT_COORDINATOR|lost ~>FindGroup");
  check_script(
      "v2 finding_group NOT_COORDINATOR|lost ~>FindGroup OK >Offsets OK =ok lost_member >Offsets OK "
      "=ILLEGAL_GENERATION,abortable");
}

TEST_CASE("a rejected request of a transaction is abortable unless no later transaction could succeed") {
  check_script("native|librdkafka adding_group|finding_group|sending_offsets UNKNOWN_SERVER_ERROR =*,abortable");
  check_script("v1|v2 sending_offsets " + fenced_codes + "|" + denied_codes +
               "|INVALID_TXN_STATE|UNSUPPORTED_VERSION|UNSUPPORTED_FOR_MESSAGE_FORMAT =*,fatal");
  check_script("committing " + fenced_codes +
               "|INVALID_TXN_STATE|UNSUPPORTED_VERSION|TRANSACTIONAL_ID_AUTHORIZATION_FAILED =*,fatal");
  check_script("committing " + not_committed_codes + " =*,abortable abort >Abort OK =ok");
  check_script("written overdue commit >Commit " + fenced_codes + " =*,abortable abort >Abort OK >Renew");
  check_script("v1|v2 written overdue commit >Commit INVALID_TXN_STATE =*,fatal");
  check_script("librdkafka v2 committing INVALID_TXN_STATE =*,fatal");
  check_script("v2 committing PRODUCER_FENCED =*,fatal");
  check_script("v2 committing INVALID_TXN_STATE ~>Commit wait =timed_out,unknown commit INVALID_TXN_STATE =*,fatal");
  check_script("v2 committing OK =ok begin =ok offsets >FindGroup OK >Offsets INVALID_TXN_STATE =*,fatal");
  check_script("committing|sending_offsets unsupported_version|value_not_encodable =*,fatal");
}

TEST_CASE("a commit has an unknown outcome only if the coordinator may have applied it") {
  check_script("committing POLICY_VIOLATION =*,fatal,unknown");
  check_script("committing UNKNOWN_SERVER_ERROR|CONCURRENT_TRANSACTIONS ~>Commit INVALID_REQUEST =*,fatal,unknown");
  check_script("committing move =*,fatal,unknown");
  check_script("committing lost|oversized ~>Find INVALID_REQUEST|unsupported_version =*,fatal,unknown");
  check_script("committing connect_failed ~>Find POLICY_VIOLATION =*,abortable");
  check_script("committing authentication_failed =*,unknown ~>Find commit OK >Commit OK =ok");
  check_script("aborting lost ~>Find INVALID_REQUEST|unsupported_version =*,fatal");
  check_script("adding_partition commit NOT_COORDINATOR|lost ~>Find INVALID_REQUEST =*,abortable");
  check_script("committing close =closed,fatal,unknown");
  check_script("committing unsent close =closed,fatal");
  check_script("aborting|sending_offsets close =closed,fatal");
  check_script("renewing_committed|renewing_aborted close|PRODUCER_FENCED|INVALID_REQUEST =ok,fatal");
  check_script("librdkafka committing POLICY_VIOLATION =*,abortable abort >Abort move =*,fatal,unknown");
  check_script("librdkafka committing POLICY_VIOLATION =*,abortable move abort =*,fatal,unknown");
  check_script("librdkafka committing POLICY_VIOLATION =*,abortable abort >Abort INVALID_REQUEST >Renew move >Find");
  check_script("librdkafka committing INVALID_REQUEST =*,abortable move >Find abort OK >Init OK =ok");
}

TEST_CASE("a rejected abort succeeds only if the transaction cannot be committed any more") {
  check_script("native|librdkafka aborting " + not_committed_codes + " >Renew OK =ok");
  check_script("native|librdkafka v1|v2 aborting INVALID_TXN_STATE|" + fenced_codes + "|" + denied_codes + " =*,fatal");
  check_script("aborting POLICY_VIOLATION >Renew");
  check_script(
      "librdkafka aborting POLICY_VIOLATION ~>Abort overdue =timed_out abort POLICY_VIOLATION =*,fatal,unknown");
  check_script("written overdue abort >Abort PRODUCER_FENCED =*,fatal");
  check_script("adding_partition INVALID_REQUEST abort >Abort INVALID_TXN_STATE =ok");
  check_script("adding_partition INVALID_REQUEST abort >Abort PRODUCER_FENCED =*,fatal");
  check_script("sending_offsets OK =ok abort >Abort INVALID_TXN_STATE =*,fatal");
  check_script("adding_partition abort PRODUCER_FENCED >Abort");
  check_script("adding_group|finding_group|sending_offsets cancel =cancelled,open abort PRODUCER_FENCED >Abort");
  check_script("adding_group batch:INVALID_RECORD =*,abortable PRODUCER_FENCED abort >Abort");
}

TEST_CASE("a request that may arrive late makes the next transaction use another epoch") {
  check_script("adding_partition abort lost ~>Find OK >Abort OK >Renew");
  check_script("adding_group cancel =cancelled,open abort lost ~>Find OK >Abort OK >Renew");
  check_script("sending_offsets cancel =cancelled,open abort lost ~>Abort OK >Renew");
  check_script("finding_group cancel =cancelled,open abort lost ~>Abort OK =ok");
  check_script("librdkafka committing lost ~>Find OK >Commit OK >Renew");
  check_script("librdkafka old_broker committing lost ~>Find OK >Commit OK =ok");
  check_script("old_broker committing lost ~>Find OK >Commit OK >Renew value_not_encodable =ok,fatal begin =*,fatal");
  check_script(
      "librdkafka old_broker written sequence_lost abort >Abort OK >Renew value_not_encodable =ok,fatal begin "
      "=unsupported_version,fatal");
  check_script("librdkafka old_broker sending_offsets value_not_encodable =*,fatal");
  check_script("librdkafka renewing_aborted value_not_encodable =ok,fatal begin =*,fatal");
  check_script("committing v2 OK >Renew OK =ok");
  check_script("v2 committing lost ~>Find OK >Commit OK|empty =ok begin =ok record =admitted");
}

TEST_CASE("a cancelled transaction call continues only if its request may have been sent") {
  check_script("init >Find cancel =cancelled OK init >Find OK >Init unsent cancel =cancelled init >Init");
  check_script("init >Find cancel =cancelled INVALID_REQUEST begin =invalid_state");
  check_script("init >Find OK >Init cancel =cancelled OK init =ok");
  check_script("init >Find unsent cancel =cancelled init >Find stale OK >Init");
  check_script("adding_partition unsent commit cancel =cancelled,open OK record =admitted");
  check_script("committing unsent cancel =cancelled,open record =admitted abort >Abort");
  check_script("committing lost ~>Find cancel =cancelled,unknown OK >Commit");
  check_script("committing|renewing_committed cancel =cancelled,unknown OK cancel_other =cancelled,unknown commit =ok");
  check_script("committing|renewing_committed cancel_other =cancelled,unknown OK =ok cancel_other =cancelled");
  check_script("aborting|renewing_aborted cancel_other =cancelled cancel =cancelled OK abort =ok");
  check_script("sending_offsets unsent cancel =cancelled,open commit =invalid_state,open offsets >Offsets");
}

TEST_CASE("a transaction continues in another cluster only if the old one can have none of it") {
  check_script("adding_partition move >Find OK >Init OK >AddPartitions OK member >AddGroup");
  check_script("v2 open record =admitted in_flight move >Find commit =*,abortable");
  check_script("sending_offsets move =*,abortable >Find");
  check_script("committing unsent move =*,abortable >Find");
  check_script("aborting|renewing_committed move >Find OK >Init OK =ok");
  check_script("open move >Find OK >Init INVALID_REQUEST commit =*,fatal");
}

TEST_CASE("an abort that needs a new epoch but no EndTxn requests the epoch at once") {
  check_script("written in_flight move >Find OK >Init OK abort sequence_lost drained >Renew OK =ok");
}

}  // namespace
}  // namespace kafka::client
