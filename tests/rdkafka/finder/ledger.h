// SPDX-License-Identifier: Apache-2.0
// The messages that a program has sent, their delivery reports, and what the log says about these.
#pragma once

#include <stdatomic.h>

#include "clients.h"

/// The id of a message is its sender's number times MESSAGES_EACH, plus its place among that sender's messages.
/// Callbacks count as one more sender.
enum { SENDERS_MAX = 3, MESSAGES_EACH = 400, MESSAGES_MAX = (SENDERS_MAX + 1) * MESSAGES_EACH };

typedef struct {
  _Atomic int64_t sent_ms;  ///< before the call; 0: this id is not used
  atomic_bool is_accepted;
  atomic_int reports;
  atomic_bool has_outcome;  ///< the next members are set
  rd_kafka_resp_err_t code;
  rd_kafka_msg_status_t status;
  int32_t partition;
  int64_t offset;
  int64_t waited_ms;
  int copies;  ///< in the log; set by compare_with_log
} sent_message;

extern sent_message ledger[MESSAGES_MAX];
extern atomic_int messages_accepted, messages_reported;

void enter_call(int32_t id);
/// With what the produce call has returned.
void enter_result(int32_t id, rd_kafka_resp_err_t code);
/// A callback for delivery reports.
void enter_report(rd_kafka_t* producer, const rd_kafka_message_t* message, void* unused);

/// Counts the copies of each message, and checks partitions and offsets of the reports. With `is_idempotent`, each
/// sender's delivered messages must be there once and in order.
void compare_with_log(bool is_idempotent);
