// SPDX-License-Identifier: Apache-2.0
// Errors of brokers that pass, and that a client must get over.
#pragma once

#include "dice.h"

enum {
  API_PRODUCE = 0,
  API_FETCH = 1,
  API_LIST_OFFSETS = 2,
  API_METADATA = 3,
  API_OFFSET_COMMIT = 8,
  API_FIND_COORDINATOR = 10,
  API_JOIN_GROUP = 11,
  API_HEARTBEAT = 12,
  API_SYNC_GROUP = 14,
  API_INIT_PRODUCER_ID = 22,
  API_ADD_PARTITIONS_TO_TXN = 24,
  API_ADD_OFFSETS_TO_TXN = 25,
  API_END_TXN = 26,
  API_TXN_OFFSET_COMMIT = 28,
  API_CONSUMER_GROUP_HEARTBEAT = 68,
  API_GET_TELEMETRY_SUBSCRIPTIONS = 71,
  API_PUSH_TELEMETRY = 72,
};

void push_passing_error(dice* random, int api);
void move_a_leader(dice* random);
void delay_a_broker(dice* random);

/// topic.metadata.refresh.interval.ms of clients that are to notice an unknown topic.
enum { METADATA_REFRESH_MS = 200 };
/// Returns when the topic is known again.
void hide_topic(dice* random);
