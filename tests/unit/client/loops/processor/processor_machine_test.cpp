// SPDX-License-Identifier: Apache-2.0
#include "client/loops/processor/processor_machine.hpp"

#include <optional>
#include <utility>
#include <vector>

#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

/// A machine whose producer is initialized, for partitions of the topic "in".
struct processor_script {
  using phase = processor_machine::phase;
  using offset_list = std::vector<std::pair<std::int32_t, std::int64_t>>;

  processor_script() {
    config.batch_records_max = 3;
    restart(/*has_error_handler=*/true);
  }
  void restart(bool has_error_handler) {
    machine.emplace(config, 1h, now, 1).begin_run(has_error_handler);
    answer(phase::initializing);
  }

  [[nodiscard]] static topic_partition in(std::int32_t partition) { return {"in", partition}; }
  [[nodiscard]] static error timeout() {
    return error(client_errc::timed_out, "the call").with_severity(error_class::retriable);
  }
  [[nodiscard]] static processed_record record_at(std::int32_t partition, std::int64_t offset) {
    return {"in", partition, offset, -1, processed_record::result::output};
  }
  [[nodiscard]] static offset_list plain(const std::vector<group_offset>& offsets) {
    offset_list out;
    for (const group_offset& one : offsets) out.emplace_back(one.partition.partition, one.offset);
    return out;
  }

  /// The machine must make this call next.
  processor_actions answer(phase call, processor_machine::call_result result = {}) {
    REQUIRE(machine->start_call(now));
    REQUIRE(machine->current() == call);
    machine->on_result(std::move(result), now);
    return machine->take_actions();
  }
  void begin_record(std::int32_t partition, std::int64_t offset) {
    if (!machine->request_transaction()) answer(phase::beginning);
    REQUIRE(machine->request_transaction_for(record_at(partition, offset)));
    machine->begin_record(record_at(partition, offset), {});
  }
  void add(std::int32_t partition, std::int64_t offset) {
    begin_record(partition, offset);
    REQUIRE_FALSE(machine->start_check());
    machine->end_record();
  }
  /// Up to the commit itself, with this position in partition 0.
  void send_offsets(std::int64_t position) {
    machine->commit();
    answer(phase::reading_positions, {.offsets = {{in(0), position}}});
    answer(phase::sending_offsets);
  }
  processor_actions resume() {
    REQUIRE(machine->is_paused());
    REQUIRE_FALSE(machine->start_call(now));
    now = std::max(now, machine->deadline());
    machine->resume(now);
    return machine->take_actions();
  }

  transactional_processor_config config;
  steady_time now = steady_time() + 1h;
  std::optional<processor_machine> machine;
};

TEST_CASE_METHOD(processor_script, "a processor's transaction ends by its records or its time, but not in a record") {
  add(0, 10);
  CHECK(machine->deadline() == now + config.batch_time_max);
  machine->commit_if_due(now + config.batch_time_max - 1ms);
  CHECK(machine->current() == phase::open);
  begin_record(0, 11);
  machine->commit_if_due(now + 1min);
  machine->commit();
  CHECK(machine->current() == phase::adding);
  machine->end_record();
  SECTION("time") {
    machine->commit_if_due(now + config.batch_time_max);
  }
  SECTION("records") {
    add(0, 12);
    CHECK_FALSE(machine->request_transaction());
  }
  CHECK(machine->current() == phase::reading_positions);
}

TEST_CASE_METHOD(processor_script, "an aborted transaction is read again from its first record in each partition") {
  add(0, 10);
  add(1, 5);
  add(0, 11);
  send_offsets(12);
  CHECK(answer(phase::committing, {broker_errc::transaction_abortable}).seeks.empty());
  const processor_actions aborted = answer(phase::aborting);
  CHECK(plain(aborted.seeks) == offset_list{{0, 10}, {1, 5}});
  CHECK(aborted.setbacks.size() == 1);
  CHECK(machine->deadline() > now);
  CHECK_FALSE(machine->request_transaction());
  resume();
  add(0, 10);
}

TEST_CASE_METHOD(processor_script, "after an unknown outcome, the group's offsets decide where a processor continues") {
  add(0, 10);
  add(1, 5);
  send_offsets(11);
  now += 1h;
  answer(phase::committing, {timeout()});
  machine->stop(never);
  answer(phase::committing, {timeout()});
  now += 30s;
  answer(phase::committing, {timeout()});
  CHECK(machine->final_error() == client_errc::timed_out);

  machine->begin_run(true);
  resume();
  answer(phase::replacing_producer);
  answer(phase::initializing);
  CHECK_FALSE(machine->request_transaction());
  const processor_actions found = answer(phase::looking_up, {.offsets = {{in(0), 11}, {in(1), -1}}});
  CHECK(plain(found.seeks) == offset_list{{0, 11}, {1, 5}});
  CHECK_FALSE(machine->final_error());
}

TEST_CASE_METHOD(processor_script, "a processor never replaces a fenced producer, and another only once in a row") {
  const bool is_fenced = GENERATE(false, true);
  const error fatal = is_fenced ? broker_errc::producer_fenced : broker_errc::unsupported_for_message_format;
  const auto fail = [&] {
    add(0, 10);
    machine->abort_transaction(fatal, now);
    answer(phase::aborting, {fatal});
    return resume().fatal;
  };
  if (!is_fenced) {
    CHECK_FALSE(fail());
    for (const phase call : {phase::replacing_producer, phase::initializing, phase::looking_up}) answer(call);
  }
  CHECK(fail().code() == fatal.code());
  CHECK_FALSE(machine->start_call(now));
}

TEST_CASE_METHOD(processor_script, "a loss aborts a transaction whose offsets are on their way, but not its commit") {
  add(0, 10);
  add(1, 5);
  machine->commit();
  answer(phase::reading_positions, {.offsets = {{in(0), 11}, {in(1), 6}}});
  const bool is_committing = GENERATE(false, true);
  if (is_committing) answer(phase::sending_offsets);
  REQUIRE(machine->start_call(now));
  GENERATE(false, true) ? machine->on_lost({in(0)}, now) : machine->on_revoked({in(0)}, now);
  machine->on_result({}, now);
  CHECK(machine->take_actions().committed.has_value() == is_committing);
  if (!is_committing) CHECK(plain(answer(phase::aborting).seeks) == offset_list{{1, 5}});
}

TEST_CASE_METHOD(processor_script, "a revocation concerns only the transactions that have its partitions") {
  add(0, 10);
  CHECK(machine->is_committing_any({in(0), in(1)}));
  CHECK_FALSE(machine->is_committing_any({in(1)}));
  machine->on_revoked({in(1)}, now);
  CHECK(machine->accepts_record());
}

TEST_CASE_METHOD(processor_script, "first positions are committed alone, and before any record") {
  machine->add_first_position({in(0), 7});
  CHECK_FALSE(machine->request_transaction());
  answer(phase::beginning);
  CHECK(plain(machine->offsets()) == offset_list{{0, 7}});
  answer(phase::sending_offsets, {broker_errc::illegal_generation});
  answer(phase::aborting);
  resume();
  answer(phase::beginning);
  CHECK_FALSE(machine->accepts_record());
  answer(phase::sending_offsets);
  answer(phase::committing);
  CHECK_FALSE(machine->start_call(now));
  add(0, 7);
}

TEST_CASE_METHOD(processor_script, "an idle processor renews its offsets, and leaves out deleted partitions") {
  machine->resume(now + 59min);
  CHECK_FALSE(machine->start_call(now));
  now += 1h;
  machine->resume(now);
  answer(phase::beginning);
  machine->commit();
  answer(phase::reading_positions, {.offsets = {{in(0), 3}, {in(1), 4}}});
  CHECK(machine->is_renewing());
  answer(phase::sending_offsets, {timeout()});
  answer(phase::finding_deleted, {.deleted = {in(1)}});
  CHECK(plain(machine->offsets()) == offset_list{{0, 3}});
  answer(phase::sending_offsets);
  answer(phase::committing);
  machine->resume(now + 59min);
  CHECK_FALSE(machine->start_call(now));
}

TEST_CASE_METHOD(processor_script, "no output is committed without the offset of its deleted partition") {
  add(0, 10);
  add(1, 5);
  machine->commit();
  answer(phase::reading_positions, {.offsets = {{in(0), 11}, {in(1), 6}}});
  answer(phase::sending_offsets, {timeout()});
  answer(phase::finding_deleted, {.deleted = {in(1)}});
  CHECK(answer(phase::aborting).has_aborted);
}

TEST_CASE_METHOD(processor_script, "a permanent error ends a processor's run only without an error handler") {
  const bool has_error_handler = GENERATE(false, true);
  restart(has_error_handler);
  add(0, 10);
  machine->abort_transaction(broker_errc::message_too_large, now);
  const processor_actions aborted = answer(phase::aborting);
  CHECK(static_cast<bool>(aborted.fatal) != has_error_handler);
  CHECK(aborted.setbacks.empty() != has_error_handler);
}

TEST_CASE_METHOD(processor_script, "with a policy, the output of each record of a rejected transaction is awaited") {
  config.consumer.on_failure.attempts = 2;
  add(0, 10);
  add(0, 11);
  machine->abort_transaction(broker_errc::message_too_large, now);
  answer(phase::aborting);
  resume();
  CHECK_FALSE(machine->is_suspect(record_at(0, 12)));

  // The unconfirmed output of another partition is committed first.
  add(1, 5);
  CHECK_FALSE(machine->request_transaction_for(record_at(0, 10)));
  answer(phase::reading_positions);
  answer(phase::committing);
  const auto add_accepted = [&] {
    begin_record(0, 10);
    REQUIRE(machine->start_check());
    answer(phase::flushing);
    answer(phase::checking);
    machine->end_record();
  };
  add_accepted();
  begin_record(0, 11);
  REQUIRE(machine->start_check());
  CHECK(answer(phase::flushing, {broker_errc::message_too_large}).rejection == broker_errc::message_too_large);
  CHECK(plain(answer(phase::aborting).seeks) == offset_list{{0, 10}});
  resume();

  // The next attempt does not abort the record before it again.
  add_accepted();
  CHECK_FALSE(machine->request_transaction_for(record_at(0, 11)));
  CHECK(machine->current() == phase::reading_positions);
}

}  // namespace
}  // namespace kafka::client
