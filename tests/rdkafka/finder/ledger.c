// SPDX-License-Identifier: Apache-2.0
#include "ledger.h"

#include "cluster_orders.h"

sent_message ledger[MESSAGES_MAX];
atomic_int messages_accepted, messages_reported;

void enter_call(int32_t id) {
  ledger[id].sent_ms = now_ms();
}

void enter_result(int32_t id, rd_kafka_resp_err_t code) {
  sent_message* const sent = &ledger[id];
  if (!code) {
    sent->is_accepted = true;
    ++messages_accepted;
    return;
  }
  note("message %d is rejected: %s", id, rd_kafka_err2name(code));
  REQUIRE(sent->reports == 0, "a rejected message has no report", "message %d", id);
  sent->code = code;
  sent->status = RD_KAFKA_MSG_STATUS_NOT_PERSISTED;
  sent->has_outcome = true;
}

void enter_report(rd_kafka_t* producer, const rd_kafka_message_t* message, void* unused) {
  (void)producer, (void)unused;
  const intptr_t id = (intptr_t)message->_private;
  REQUIRE(id >= 0 && id < MESSAGES_MAX && ledger[id].sent_ms && id_of(message) == id,
          "a report has the opaque and the payload of its message", "opaque %ld, payload %d", (long)id, id_of(message));
  sent_message* const sent = &ledger[id];
  REQUIRE(++sent->reports == 1 && !sent->has_outcome, "a message has one report", "message %ld has more", (long)id);
  sent->code = message->err;
  sent->status = rd_kafka_message_status(message);
  sent->partition = message->partition;
  sent->offset = message->offset;
  sent->waited_ms = now_ms() - sent->sent_ms;
  if (message->err) {
    note("message %ld of partition %d fails after %ld ms: %s, status %d", (long)id, message->partition,
         (long)sent->waited_ms, rd_kafka_err2name(message->err), sent->status);
  }
  sent->has_outcome = true;
  ++messages_reported;
}

static void compare_partition(int partition, bool is_idempotent) {
  static logged log[LOGGED_MAX];
  const int count = read_log(partition, log, LOGGED_MAX);
  int32_t last_of_sender[SENDERS_MAX + 1] = {0};
  bool is_at_its_offset[MESSAGES_MAX] = {false};
  for (int at = 0; at < count; ++at) {
    const int32_t id = log[at].id;
    REQUIRE(id >= 0 && id < MESSAGES_MAX && ledger[id].is_accepted, "the log has only accepted messages", "%d", id);
    sent_message* const sent = &ledger[id];
    ++sent->copies;
    if (sent->code) continue;
    REQUIRE(sent->partition == partition, "a report is true", "message %d is in partition %d, not %d", id, partition,
            sent->partition);
    is_at_its_offset[id] |= sent->offset == log[at].offset;
    if (!is_idempotent) continue;
    int32_t* const last = &last_of_sender[id / MESSAGES_EACH];
    REQUIRE(sent->copies == 1, "an idempotent producer writes a message once", "message %d is there twice", id);
    REQUIRE(id >= *last, "an idempotent producer keeps the order", "message %d follows %d in partition %d", id, *last,
            partition);
    *last = id;
  }
  for (int id = 0; id < MESSAGES_MAX; ++id) {
    const sent_message* const sent = &ledger[id];
    if (sent->copies == 0 || sent->code || sent->partition != partition || sent->offset < 0) continue;
    REQUIRE(is_at_its_offset[id], "a report is true", "message %d is not at offset %ld", id, (long)sent->offset);
  }
}

void compare_with_log(bool is_idempotent) {
  for (int id = 0; id < MESSAGES_MAX; ++id)
    REQUIRE(!ledger[id].is_accepted || ledger[id].has_outcome, "a message has one report", "message %d has none", id);
  expect("the log can be read");
  EACH_PARTITION(partition, all_partitions()) compare_partition(partition, is_idempotent);
}
