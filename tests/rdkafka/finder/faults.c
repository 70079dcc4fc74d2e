// SPDX-License-Identifier: Apache-2.0
#include "faults.h"

#include "clients.h"

static rd_kafka_resp_err_t passing_error(dice* random, int api) {
  switch (api) {
    case API_PRODUCE:
      return ONE_OF(random, rd_kafka_resp_err_t, ERR(_TRANSPORT), ERR(NOT_LEADER_FOR_PARTITION),
                    ERR(NOT_ENOUGH_REPLICAS), ERR(REQUEST_TIMED_OUT));
    case API_FETCH:
    case API_LIST_OFFSETS:
      return ONE_OF(random, rd_kafka_resp_err_t, ERR(_TRANSPORT), ERR(NOT_LEADER_FOR_PARTITION),
                    ERR(KAFKA_STORAGE_ERROR));
    case API_METADATA:
    case API_GET_TELEMETRY_SUBSCRIPTIONS:
      return ERR(_TRANSPORT);
    case API_PUSH_TELEMETRY:
      return ONE_OF(random, rd_kafka_resp_err_t, ERR(_TRANSPORT), ERR(UNKNOWN_SUBSCRIPTION_ID),
                    ERR(TELEMETRY_TOO_LARGE), ERR(THROTTLING_QUOTA_EXCEEDED));
    case API_FIND_COORDINATOR:
      return ERR(COORDINATOR_NOT_AVAILABLE);
    case API_HEARTBEAT:
      return ONE_OF(random, rd_kafka_resp_err_t, ERR(_TRANSPORT), ERR(NOT_COORDINATOR), ERR(REBALANCE_IN_PROGRESS));
    case API_INIT_PRODUCER_ID:
      return ONE_OF(random, rd_kafka_resp_err_t, ERR(_TRANSPORT), ERR(NOT_COORDINATOR), ERR(UNKNOWN),
                    ERR(COORDINATOR_LOAD_IN_PROGRESS), ERR(CONCURRENT_TRANSACTIONS), ERR(REQUEST_TIMED_OUT));
    case API_ADD_PARTITIONS_TO_TXN:
    case API_ADD_OFFSETS_TO_TXN:
    case API_END_TXN:
      return ONE_OF(random, rd_kafka_resp_err_t, ERR(_TRANSPORT), ERR(NOT_COORDINATOR),
                    ERR(COORDINATOR_LOAD_IN_PROGRESS), ERR(CONCURRENT_TRANSACTIONS));
    default:
      return ONE_OF(random, rd_kafka_resp_err_t, ERR(NOT_COORDINATOR), ERR(COORDINATOR_NOT_AVAILABLE),
                    ERR(COORDINATOR_LOAD_IN_PROGRESS));
  }
}

void push_passing_error(dice* random, int api) {
  push_error(api, passing_error(random, api));
}

void move_a_leader(dice* random) {
  const int partition = below(random, cluster.partitions);
  set_leader(partition, between(random, 1, cluster.brokers));
}

void delay_a_broker(dice* random) {
  const int broker = between(random, 1, cluster.brokers);
  set_latency(broker, ONE_OF(random, int, 0, 10, 40, 100));
}

void hide_topic(dice* random) {
  set_topic_unknown(true);
  idle_ms(between(random, 1, 3) * METADATA_REFRESH_MS);
  set_topic_unknown(false);
}
