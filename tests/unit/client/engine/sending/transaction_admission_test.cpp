// SPDX-License-Identifier: Apache-2.0
#include "client/engine/sending/transaction_admission.hpp"

#include "producer_parts.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

TEST_CASE_METHOD(producer_parts,
                 "a permit is valid from the result of begin until its own transaction stops appending") {
  transaction_admission admission(records, true);
  admission.on_begin_call();
  CHECK_FALSE(admission.admits(admission.permit()));
  admission.on_begin_result(true);
  const send_permit permit = admission.permit();
  CHECK(admission.admits(permit));
  CHECK_FALSE(admission.awaits(permit));
  admission.on_end_call();
  CHECK_FALSE(admission.admits(permit));
  CHECK(admission.awaits(permit));
  CHECK(appends(permit));
  admission.stop_appends();
  CHECK_FALSE(admission.awaits(permit));
  CHECK_FALSE(appends(permit));

  const bool stays_open = GENERATE(false, true);
  admission.on_end_result(stays_open);
  if (!stays_open) admission.on_begin_result(true);
  CHECK(appends(permit) == stays_open);
  CHECK(appends(admission.permit()));
}

TEST_CASE_METHOD(producer_parts, "a begin that completes after an end or a close was called admits nothing") {
  transaction_admission admission(records, true);
  const bool closes = GENERATE(false, true);
  admission.on_begin_call();
  closes ? void(admission.close()) : admission.on_end_call();
  admission.on_begin_result(true);
  CHECK_FALSE(admission.is_open());
  CHECK(admission.rejection() == (closes ? client_errc::closed : client_errc::invalid_state));
}

TEST_CASE_METHOD(producer_parts, "a failure and a lost record count until the next transaction begins") {
  transaction_admission admission(records, true);
  admission.fail(client_errc::timed_out);
  CHECK(admission.has_failed());
  CHECK(admission.on_lost_record());
  CHECK_FALSE(admission.on_lost_record());
  admission.on_begin_call();
  admission.on_begin_result(true);
  CHECK_FALSE(admission.has_failed());
  CHECK(admission.on_lost_record());
}

TEST_CASE_METHOD(producer_parts,
                 "optional transactions can be chosen only before the first record and void earlier permits") {
  transaction_admission admission(records, false);
  const send_permit permit = admission.permit();
  const bool has_sent = GENERATE(false, true);
  if (has_sent) REQUIRE(appends(permit));
  CHECK(admission.require_transactions() == !has_sent);
  CHECK(appends(permit) == has_sent);
}

TEST_CASE_METHOD(producer_parts, "a close has an unknown outcome only while the result of a commit is outstanding") {
  const auto is_unknown_after = [this](const error& first, bool is_commit,
                                       const error& second = client_errc::invalid_state) {
    transaction_admission admission(records, true);
    (void)admission.with_known_outcome(first, is_commit);
    CHECK(admission.with_known_outcome(second, true).outcome() == write_outcome::not_written);
    return admission.with_known_outcome(client_errc::closed, true).outcome() == write_outcome::unknown;
  };
  const error late(client_errc::timed_out);
  CHECK(is_unknown_after(late, true));
  CHECK(is_unknown_after(error(client_errc::cancelled).with_outcome(write_outcome::unknown), true));
  CHECK_FALSE(is_unknown_after(client_errc::cancelled, true));
  CHECK_FALSE(is_unknown_after(late, false));
  CHECK_FALSE(is_unknown_after(late, true, {}));
  CHECK_FALSE(is_unknown_after(late, true, late.with_severity(error_class::abortable)));
}

}  // namespace
}  // namespace kafka::client
