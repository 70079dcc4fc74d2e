/* SPDX-License-Identifier: Apache-2.0
 * A cluster inside the process, for tests: librdkafka's interface to it, served by the embedded cluster of asio-kafka.
 */
#ifndef ASIO_KAFKA_LIBRDKAFKA_RDKAFKA_MOCK_H
#define ASIO_KAFKA_LIBRDKAFKA_RDKAFKA_MOCK_H

#include <librdkafka/rdkafka.h>

#ifdef __cplusplus
extern "C" {
#endif

typedef struct rd_kafka_mock_cluster_s rd_kafka_mock_cluster_t;
typedef struct rd_kafka_mock_request_s rd_kafka_mock_request_t;
typedef struct rd_kafka_mock_cgrp_consumer_target_assignment_s rd_kafka_mock_cgrp_consumer_target_assignment_t;

RD_EXPORT rd_kafka_mock_cluster_t* rd_kafka_mock_cluster_new(rd_kafka_t*, int broker_count);
RD_EXPORT void rd_kafka_mock_cluster_destroy(rd_kafka_mock_cluster_t*);
RD_EXPORT rd_kafka_t* rd_kafka_mock_cluster_handle(const rd_kafka_mock_cluster_t*);
RD_EXPORT rd_kafka_mock_cluster_t* rd_kafka_handle_mock_cluster(const rd_kafka_t*);
RD_EXPORT const char* rd_kafka_mock_cluster_bootstraps(const rd_kafka_mock_cluster_t*);
RD_EXPORT void rd_kafka_mock_clear_request_errors(rd_kafka_mock_cluster_t*, int16_t api_key);
RD_EXPORT void rd_kafka_mock_push_request_errors(rd_kafka_mock_cluster_t*, int16_t api_key, size_t count, ...);
RD_EXPORT void rd_kafka_mock_push_request_errors_array(rd_kafka_mock_cluster_t*, int16_t api_key, size_t count,
                                                       const rd_kafka_resp_err_t*);
RD_EXPORT void rd_kafka_mock_group_initial_rebalance_delay_ms(rd_kafka_mock_cluster_t*, int32_t delay_ms);
RD_EXPORT void rd_kafka_mock_set_controller_id(rd_kafka_mock_cluster_t*, int32_t controller_id);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_broker_push_request_error_rtts(rd_kafka_mock_cluster_t*, int32_t broker_id,
                                                                           int16_t api_key, size_t count, ...);
/* Takes `count` times in milliseconds, as int: one for each of the broker's next requests of this API. The response has the
 * time, and the connection is not read until it has passed. A throttled fetch returns no topics. 0 does not throttle. */
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_broker_push_request_throttle(rd_kafka_mock_cluster_t*, int32_t broker_id,
                                                                         int16_t api_key, size_t count, ...);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_broker_error_stack_cnt(rd_kafka_mock_cluster_t*, int32_t broker_id,
                                                                   int16_t api_key, size_t* count);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_partition_push_request_errors(rd_kafka_mock_cluster_t*, const char* topic,
                                                                          int32_t partition, int16_t api_key,
                                                                          size_t count, ...);
RD_EXPORT void rd_kafka_mock_topic_set_error(rd_kafka_mock_cluster_t*, const char* topic, rd_kafka_resp_err_t err);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_topic_create(rd_kafka_mock_cluster_t*, const char* topic,
                                                         int partition_count, int replication_factor);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_topic_delete(rd_kafka_mock_cluster_t*, const char* topic);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_partition_delete_records(rd_kafka_mock_cluster_t*, const char* topic,
                                                                     int32_t partition, int64_t before_offset);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_partition_set_leader(rd_kafka_mock_cluster_t*, const char* topic,
                                                                 int32_t partition, int32_t broker_id);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_partition_set_follower(rd_kafka_mock_cluster_t*, const char* topic,
                                                                   int32_t partition, int32_t broker_id);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_partition_set_follower_wmarks(rd_kafka_mock_cluster_t*, const char* topic,
                                                                          int32_t partition, int64_t low, int64_t high);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_partition_push_leader_response(rd_kafka_mock_cluster_t*, const char* topic,
                                                                           int partition, int32_t leader_id,
                                                                           int32_t leader_epoch);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_broker_set_down(rd_kafka_mock_cluster_t*, int32_t broker_id);
RD_EXPORT void rd_kafka_mock_broker_set_host_port(rd_kafka_mock_cluster_t*, int32_t broker_id, const char* host,
                                                  int port);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_broker_set_up(rd_kafka_mock_cluster_t*, int32_t broker_id);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_broker_set_rtt(rd_kafka_mock_cluster_t*, int32_t broker_id, int rtt_ms);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_broker_set_rack(rd_kafka_mock_cluster_t*, int32_t broker_id,
                                                            const char* rack);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_broker_decommission(rd_kafka_mock_cluster_t*, int32_t broker_id);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_broker_remove_from_metadata(rd_kafka_mock_cluster_t*, int32_t broker_id);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_broker_add(rd_kafka_mock_cluster_t*, int32_t broker_id);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_coordinator_set(rd_kafka_mock_cluster_t*, const char* key_type,
                                                            const char* key, int32_t broker_id);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_set_apiversion(rd_kafka_mock_cluster_t*, int16_t api_key, int16_t min,
                                                           int16_t max);
RD_EXPORT void rd_kafka_mock_start_request_tracking(rd_kafka_mock_cluster_t*);
RD_EXPORT void rd_kafka_mock_stop_request_tracking(rd_kafka_mock_cluster_t*);
RD_EXPORT void rd_kafka_mock_request_destroy(rd_kafka_mock_request_t*);
RD_EXPORT void rd_kafka_mock_request_destroy_array(rd_kafka_mock_request_t**, size_t mreq_count);
RD_EXPORT int32_t rd_kafka_mock_request_id(rd_kafka_mock_request_t*);
RD_EXPORT int16_t rd_kafka_mock_request_api_key(rd_kafka_mock_request_t*);
RD_EXPORT int64_t rd_kafka_mock_request_timestamp(rd_kafka_mock_request_t*);
RD_EXPORT rd_kafka_mock_request_t** rd_kafka_mock_get_requests(rd_kafka_mock_cluster_t*, size_t* count);
RD_EXPORT void rd_kafka_mock_clear_requests(rd_kafka_mock_cluster_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_telemetry_set_requested_metrics(rd_kafka_mock_cluster_t*, char** metrics,
                                                                            size_t metrics_count);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_telemetry_set_push_interval(rd_kafka_mock_cluster_t*,
                                                                        int64_t push_interval_ms);
RD_EXPORT rd_kafka_mock_cgrp_consumer_target_assignment_t* rd_kafka_mock_cgrp_consumer_target_assignment_new(
    char** member_ids, int member_count, rd_kafka_topic_partition_list_t**);
RD_EXPORT void rd_kafka_mock_cgrp_consumer_target_assignment_destroy(rd_kafka_mock_cgrp_consumer_target_assignment_t*);
RD_EXPORT void rd_kafka_mock_cgrp_consumer_target_assignment(rd_kafka_mock_cluster_t*, const char* group_id,
                                                             rd_kafka_mock_cgrp_consumer_target_assignment_t*);
RD_EXPORT void rd_kafka_mock_set_group_consumer_session_timeout_ms(rd_kafka_mock_cluster_t*,
                                                                   int group_consumer_session_timeout_ms);
RD_EXPORT void rd_kafka_mock_set_group_consumer_heartbeat_interval_ms(rd_kafka_mock_cluster_t*,
                                                                      int group_consumer_heartbeat_interval_ms);
RD_EXPORT void rd_kafka_mock_sharegroup_set_session_timeout(rd_kafka_mock_cluster_t*, int session_timeout_ms);
RD_EXPORT void rd_kafka_mock_sharegroup_set_heartbeat_interval(rd_kafka_mock_cluster_t*, int heartbeat_interval_ms);
RD_EXPORT void rd_kafka_mock_sharegroup_set_max_delivery_attempts(rd_kafka_mock_cluster_t*, int max_attempts);
RD_EXPORT void rd_kafka_mock_sharegroup_set_record_lock_duration(rd_kafka_mock_cluster_t*, int lock_duration_ms);
RD_EXPORT void rd_kafka_mock_sharegroup_set_isolation_level(rd_kafka_mock_cluster_t*, int level);
RD_EXPORT void rd_kafka_mock_sharegroup_set_max_size(rd_kafka_mock_cluster_t*, int max_size);
RD_EXPORT void rd_kafka_mock_sharegroup_set_max_fetch_sessions(rd_kafka_mock_cluster_t*, int max_fetch_sessions);
RD_EXPORT void rd_kafka_mock_sharegroup_set_max_record_locks(rd_kafka_mock_cluster_t*, int max_record_locks);
RD_EXPORT void rd_kafka_mock_sharegroup_set_auto_offset_reset(rd_kafka_mock_cluster_t*, int auto_offset_reset);
RD_EXPORT void rd_kafka_mock_sharegroup_target_assignment(rd_kafka_mock_cluster_t*, const char* group_id,
                                                          const char** member_ids, rd_kafka_topic_partition_list_t**,
                                                          size_t member_count);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_mock_sharegroup_get_member_ids(rd_kafka_mock_cluster_t*, const char* group_id,
                                                                      char*** member_ids_out, size_t* member_cnt_out);

#ifdef __cplusplus
}
#endif

#endif
