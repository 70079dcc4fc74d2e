// SPDX-License-Identifier: Apache-2.0
// Transactions with messages from several threads and with offsets, handled as rdkafka.h says, while brokers fail.
#include <pthread.h>

#include "families.h"
#include "faults.h"
#include "ledger.h"
#include "statistics.h"

static rd_kafka_t* producer;
static statistics newest;
static bool has_faults, compresses;
static int32_t messages_of_sender[SENDERS_MAX];
static bool is_committed[MESSAGES_MAX];
static int64_t offset_committed = RD_KAFKA_OFFSET_INVALID;

static void await_state(const char* state) {
  note("wait for the state %s", state);
  expect("statistics follow the state of the transaction");
  while (!statistics_say(&newest, "eos txn_state", state)) rd_kafka_poll(producer, 20);
}

typedef enum { INIT, SEND_OFFSETS, COMMIT, ABORT } transaction_call;

static rd_kafka_error_t* call_once(transaction_call call, int64_t offset, int timeout_ms) {
  if (call == INIT) return rd_kafka_init_transactions(producer, timeout_ms);
  if (call == COMMIT) return rd_kafka_commit_transaction(producer, timeout_ms);
  if (call == ABORT) return rd_kafka_abort_transaction(producer, timeout_ms);
  partition_list* const offsets = list_of(1, offset);
  rd_kafka_consumer_group_metadata_t* const group = rd_kafka_consumer_group_metadata_new(GROUP);
  rd_kafka_error_t* const error = rd_kafka_send_offsets_to_transaction(producer, offsets, group, timeout_ms);
  rd_kafka_consumer_group_metadata_destroy(group);
  rd_kafka_topic_partition_list_destroy(offsets);
  return error;
}

/// Repeats the call while its error is retriable. Returns false if the transaction must be aborted.
static bool complete(dice* random, transaction_call call, int64_t offset) {
  static const word names[] = {"init_transactions", "send_offsets", "commit_transaction", "abort_transaction"};
  expect(has_faults ? "calls for transactions complete after faults" : "calls for transactions complete");
  const bool is_hasty = chance(random, 30) && call != SEND_OFFSETS;

  for (int timeout_ms = is_hasty ? 5 : has_faults ? 2000 : 60000;; timeout_ms += 20) {
    rd_kafka_error_t* const error = call_once(call, offset, timeout_ms);
    note("%s within %d ms: %s", names[call], timeout_ms, error ? rd_kafka_error_string(error) : "done");
    if (!error) return true;
    const bool is_retriable = rd_kafka_error_is_retriable(error), aborts = rd_kafka_error_txn_requires_abort(error);
    REQUIRE(!rd_kafka_error_is_fatal(error), "faults that pass are not fatal", "%s: %s", names[call],
            rd_kafka_error_name(error));
    REQUIRE(is_retriable || (aborts && has_faults && call != INIT && call != ABORT),
            "an error of a transaction says how to go on", "%s: %s", names[call], rd_kafka_error_name(error));
    rd_kafka_error_destroy(error);
    if (aborts) return false;
  }
}

static void cause_fault(dice* random) {
  const int fault = below(random, 100);
  if (fault < 60) {
    push_passing_error(random, ONE_OF(random, int, API_PRODUCE, API_FIND_COORDINATOR, API_ADD_PARTITIONS_TO_TXN,
                                      API_ADD_OFFSETS_TO_TXN, API_TXN_OFFSET_COMMIT, API_END_TXN));
  } else if (fault < 70) {
    push_error(API_PRODUCE, ERR(TOPIC_AUTHORIZATION_FAILED));
  } else if (fault < 80) {
    move_a_leader(random);
  } else if (fault < 90) {
    delay_a_broker(random);
  } else {
    const int broker = between(random, 1, cluster.brokers);
    set_broker_down(broker);
    idle_ms(below(random, 200));
    set_broker_up(broker);
  }
}

typedef struct {
  pthread_t thread;
  dice random;
  int32_t first_id, end_id;
} sender;

static void* send_messages(void* argument) {
  sender* const self = argument;
  for (int32_t id = self->first_id; id < self->end_id; ++id) {
    enter_call(id);
    enter_result(id,
                 send_numbered(producer, below(&self->random, cluster.partitions), id, compresses ? PAYLOAD_MAX : 20));
    if (chance(&self->random, 15)) rd_kafka_poll(producer, 10);
  }
  return NULL;
}

/// Calls that the state does not allow; the producer must go on after them.
static void call_out_of_turn(dice* random) {
  const transaction_call call = ONE_OF(random, transaction_call, SEND_OFFSETS, COMMIT, ABORT);
  record("call without a transaction", "%d gives %s", call, rd_kafka_err2name(code_of(call_once(call, 1, 60000))));
  record("produce without a transaction", "%s", rd_kafka_err2name(send_numbered(producer, 0, -1, 20)));
}

/// The senders are still at work, and may be compressing a batch.
static void abort_early(dice* random) {
  idle_us(below(random, 15000));
  bool was_accepted[MESSAGES_MAX];
  for (int id = 0; id < MESSAGES_MAX; ++id) was_accepted[id] = ledger[id].is_accepted;
  complete(random, ABORT, 0);
  for (int id = 0; id < MESSAGES_MAX; ++id) {
    REQUIRE(!was_accepted[id] || ledger[id].has_outcome, "the end of a transaction has served its reports",
            "message %d has none", id);
  }
}

static void on_report(rd_kafka_t* client, const rd_kafka_message_t* message, void* unused) {
  dice random = {(uint64_t)id_of(message)};
  if (chance(&random, 3)) idle_ms(below(&random, 40));
  enter_report(client, message, unused);
}

static void run_transaction(dice* random) {
  require_success("begin_transaction", code_of(rd_kafka_begin_transaction(producer)));
  if (chance(random, 20)) await_state("InTransaction");
  if (chance(random, 10)) record("begin twice", "%s", rd_kafka_err2name(code_of(rd_kafka_begin_transaction(producer))));
  expect("calls of a producer return");
  sender senders[SENDERS_MAX];
  const int count = below(random, SENDERS_MAX + 1);
  for (int at = 0; at < count; ++at) {
    senders[at] = (sender){.random = split(random), .first_id = at * MESSAGES_EACH + messages_of_sender[at]};
    senders[at].end_id = at * MESSAGES_EACH + (messages_of_sender[at] += between(random, 1, 25));
    note("send messages %d to %d", senders[at].first_id, senders[at].end_id - 1);
    pthread_create(&senders[at].thread, NULL, send_messages, &senders[at]);
  }
  for (int faults = has_faults ? below(random, 3) : 0; faults > 0; --faults) cause_fault(random);
  dice ending = split(random);  // how often it is rolled depends on timing
  const bool aborts_early = compresses && chance(&ending, 50);
  if (aborts_early && !is_reference) abort_early(&ending);
  for (int at = 0; at < count; ++at) pthread_join(senders[at].thread, NULL);
  if (aborts_early && is_reference) abort_early(&ending);  // only this library promises an abort during sends
  if (aborts_early) return;

  const int64_t offset = chance(&ending, 40) ? between(&ending, 1, 1000) : RD_KAFKA_OFFSET_INVALID;
  const bool commits =
      (offset < 0 || complete(&ending, SEND_OFFSETS, offset)) && chance(&ending, 70) && complete(&ending, COMMIT, 0);
  if (!commits) complete(&ending, ABORT, 0);
  if (commits && offset >= 0) offset_committed = offset;
  if (!has_faults) record("transaction", "%s", commits ? "committed" : "aborted");
  for (int at = 0; at < count; ++at) {
    for (int32_t id = senders[at].first_id; id < senders[at].end_id; ++id) {
      REQUIRE(ledger[id].has_outcome, "the end of a transaction has served its reports", "message %d has none", id);
      is_committed[id] = commits && ledger[id].is_accepted;
    }
  }
}

static void run_instance(dice* random) {
  rd_kafka_conf_t* const conf = quiet_conf();
  set(conf, "transactional.id", TRANSACTIONAL_ID);
  set(conf, "transaction.timeout.ms", "300000");
  set(conf, "linger.ms", "%d", ONE_OF(random, int, 0, 5, 100));
  set(conf, "batch.num.messages", "%d", ONE_OF(random, int, 4, 10000));
  if (compresses) set(conf, "compression.type", "gzip");
  set(conf, "statistics.interval.ms", "100");
  watch_statistics(conf, &newest);
  rd_kafka_conf_set_dr_msg_cb(conf, on_report);
  for (int faults = has_faults ? below(random, 3) : 0; faults > 0; --faults)
    push_passing_error(random, API_INIT_PRODUCER_ID);
  producer = new_client(RD_KAFKA_PRODUCER, conf);
  if (chance(random, 20))
    record("begin before init", "%s", rd_kafka_err2name(code_of(rd_kafka_begin_transaction(producer))));
  complete(random, INIT, 0);
  for (int count = between(random, 1, 5); count > 0; --count) {
    if (chance(random, 15)) await_state("Ready");
    if (chance(random, 15)) call_out_of_turn(random);
    run_transaction(random);
  }
  expect("destroy returns");
  rd_kafka_destroy(producer);
  drop_statistics(&newest);
}

void run_transactions(dice* random) {
  const int brokers = between(random, 1, 3);
  start_cluster(brokers, between(random, 1, 3));
  has_faults = chance(random, 70);
  compresses = chance(&(dice){~random->state}, 40);
  for (int count = between(random, 1, 2); count > 0; --count) run_instance(random);
  heal_cluster();
  compare_with_log(true);
  for (int id = 0; id < MESSAGES_MAX; ++id) {
    REQUIRE(ledger[id].copies == is_committed[id], "a transaction is visible whole or not at all",
            "message %d is %s, and %d times in the log", id, is_committed[id] ? "committed" : "aborted",
            ledger[id].copies);
  }
  const int64_t found = committed_offset(0);
  REQUIRE(found == offset_committed, "offsets are committed with their transaction", "%ld, not %ld", (long)found,
          (long)offset_committed);
}
