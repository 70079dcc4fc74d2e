/* SPDX-License-Identifier: Apache-2.0
 * The interface of librdkafka 2.17, served by asio-kafka. Names, values and layouts are those that programs were
 * compiled with. docs/librdkafka.md says what differs. */
#ifndef ASIO_KAFKA_LIBRDKAFKA_RDKAFKA_H
#define ASIO_KAFKA_LIBRDKAFKA_RDKAFKA_H

#include <inttypes.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sys/types.h>

#ifdef __GNUC__
#define RD_EXPORT __attribute__((visibility("default")))
#define RD_DEPRECATED __attribute__((deprecated))
#define RD_FORMAT(...) __attribute__((format(__VA_ARGS__)))
#define RD_UNUSED __attribute__((unused))
#else
#define RD_EXPORT
#define RD_DEPRECATED
#define RD_FORMAT(...)
#define RD_UNUSED
#endif
#define RD_INLINE inline

#ifdef __cplusplus
extern "C" {
#endif

#define RD_KAFKA_VERSION 0x021100ff

#define RD_KAFKA_DEBUG_CONTEXTS                                                                                   \
  "all,generic,broker,topic,metadata,feature,queue,msg,protocol,cgrp,security,fetch,interceptor,plugin,consumer," \
  "admin,eos,mock,assignor,conf"

/* --- types */

typedef struct rd_kafka_s rd_kafka_t;
typedef struct rd_kafka_topic_s rd_kafka_topic_t;
typedef struct rd_kafka_conf_s rd_kafka_conf_t;
typedef struct rd_kafka_topic_conf_s rd_kafka_topic_conf_t;
typedef struct rd_kafka_queue_s rd_kafka_queue_t;
typedef struct rd_kafka_op_s rd_kafka_event_t;
typedef struct rd_kafka_topic_result_s rd_kafka_topic_result_t;
typedef struct rd_kafka_consumer_group_metadata_s rd_kafka_consumer_group_metadata_t;
typedef struct rd_kafka_error_s rd_kafka_error_t;
typedef struct rd_kafka_headers_s rd_kafka_headers_t;
typedef struct rd_kafka_group_result_s rd_kafka_group_result_t;
typedef struct rd_kafka_acl_result_s rd_kafka_acl_result_t;
typedef struct rd_kafka_Uuid_s rd_kafka_Uuid_t;
typedef struct rd_kafka_topic_partition_result_s rd_kafka_topic_partition_result_t;
typedef struct rd_kafka_share_s rd_kafka_share_t;
typedef struct rd_kafka_messages_s rd_kafka_messages_t;
typedef struct rd_kafka_share_partition_offsets_s rd_kafka_share_partition_offsets_t;
typedef struct rd_kafka_share_partition_offsets_list_s rd_kafka_share_partition_offsets_list_t;
typedef struct rd_kafka_Node_s rd_kafka_Node_t;
typedef int rd_kafka_event_type_t;
typedef rd_kafka_event_t rd_kafka_CreateTopics_result_t;
typedef rd_kafka_event_t rd_kafka_DeleteTopics_result_t;
typedef rd_kafka_event_t rd_kafka_CreateAcls_result_t;
typedef rd_kafka_event_t rd_kafka_DescribeAcls_result_t;
typedef rd_kafka_event_t rd_kafka_DeleteAcls_result_t;
typedef rd_kafka_event_t rd_kafka_CreatePartitions_result_t;
typedef rd_kafka_event_t rd_kafka_AlterConfigs_result_t;
typedef rd_kafka_event_t rd_kafka_IncrementalAlterConfigs_result_t;
typedef rd_kafka_event_t rd_kafka_DescribeConfigs_result_t;
typedef rd_kafka_event_t rd_kafka_DeleteRecords_result_t;
typedef rd_kafka_event_t rd_kafka_ListConsumerGroups_result_t;
typedef rd_kafka_event_t rd_kafka_DescribeConsumerGroups_result_t;
typedef rd_kafka_event_t rd_kafka_DeleteGroups_result_t;
typedef rd_kafka_event_t rd_kafka_DeleteConsumerGroupOffsets_result_t;
typedef rd_kafka_event_t rd_kafka_AlterConsumerGroupOffsets_result_t;
typedef rd_kafka_event_t rd_kafka_ListConsumerGroupOffsets_result_t;
typedef rd_kafka_event_t rd_kafka_DescribeTopics_result_t;
typedef rd_kafka_event_t rd_kafka_DescribeCluster_result_t;
typedef rd_kafka_event_t rd_kafka_DescribeUserScramCredentials_result_t;
typedef rd_kafka_event_t rd_kafka_AlterUserScramCredentials_result_t;
typedef rd_kafka_event_t rd_kafka_ListOffsets_result_t;
typedef rd_kafka_event_t rd_kafka_ElectLeaders_result_t;
typedef struct rd_kafka_AdminOptions_s rd_kafka_AdminOptions_t;
typedef struct rd_kafka_NewTopic_s rd_kafka_NewTopic_t;
typedef struct rd_kafka_DeleteTopic_s rd_kafka_DeleteTopic_t;
typedef struct rd_kafka_NewPartitions_s rd_kafka_NewPartitions_t;
typedef struct rd_kafka_ConfigEntry_s rd_kafka_ConfigEntry_t;
typedef struct rd_kafka_ConfigResource_s rd_kafka_ConfigResource_t;
typedef struct rd_kafka_DeleteRecords_s rd_kafka_DeleteRecords_t;
typedef struct rd_kafka_TopicCollection_s rd_kafka_TopicCollection_t;
typedef struct rd_kafka_TopicPartitionInfo_s rd_kafka_TopicPartitionInfo_t;
typedef struct rd_kafka_TopicDescription_s rd_kafka_TopicDescription_t;
typedef struct rd_kafka_ConsumerGroupListing_s rd_kafka_ConsumerGroupListing_t;
typedef struct rd_kafka_ListConsumerGroupsResult_s rd_kafka_ListConsumerGroupsResult_t;
typedef struct rd_kafka_ConsumerGroupDescription_s rd_kafka_ConsumerGroupDescription_t;
typedef struct rd_kafka_MemberDescription_s rd_kafka_MemberDescription_t;
typedef struct rd_kafka_MemberAssignment_s rd_kafka_MemberAssignment_t;
typedef struct rd_kafka_DeleteGroup_s rd_kafka_DeleteGroup_t;
typedef struct rd_kafka_ListConsumerGroupOffsets_s rd_kafka_ListConsumerGroupOffsets_t;
typedef struct rd_kafka_AlterConsumerGroupOffsets_s rd_kafka_AlterConsumerGroupOffsets_t;
typedef struct rd_kafka_DeleteConsumerGroupOffsets_s rd_kafka_DeleteConsumerGroupOffsets_t;
typedef struct rd_kafka_ListOffsetsResultInfo_s rd_kafka_ListOffsetsResultInfo_t;
typedef struct rd_kafka_ScramCredentialInfo_s rd_kafka_ScramCredentialInfo_t;
typedef struct rd_kafka_UserScramCredentialsDescription_s rd_kafka_UserScramCredentialsDescription_t;
typedef struct rd_kafka_UserScramCredentialAlteration_s rd_kafka_UserScramCredentialAlteration_t;
typedef struct rd_kafka_AlterUserScramCredentials_result_response_s
    rd_kafka_AlterUserScramCredentials_result_response_t;
typedef struct rd_kafka_AclBinding_s rd_kafka_AclBinding_t;
typedef rd_kafka_AclBinding_t rd_kafka_AclBindingFilter_t;
typedef struct rd_kafka_DeleteAcls_result_response_s rd_kafka_DeleteAcls_result_response_t;
typedef struct rd_kafka_ElectLeaders_s rd_kafka_ElectLeaders_t;

typedef enum rd_kafka_type_t {
  RD_KAFKA_PRODUCER,
  RD_KAFKA_CONSUMER,
} rd_kafka_type_t;

typedef enum rd_kafka_timestamp_type_t {
  RD_KAFKA_TIMESTAMP_NOT_AVAILABLE,
  RD_KAFKA_TIMESTAMP_CREATE_TIME,
  RD_KAFKA_TIMESTAMP_LOG_APPEND_TIME,
} rd_kafka_timestamp_type_t;

typedef enum {
  RD_KAFKA_RESP_ERR__BEGIN = -200,
  RD_KAFKA_RESP_ERR__BAD_MSG = -199,
  RD_KAFKA_RESP_ERR__BAD_COMPRESSION = -198,
  RD_KAFKA_RESP_ERR__DESTROY = -197,
  RD_KAFKA_RESP_ERR__FAIL = -196,
  RD_KAFKA_RESP_ERR__TRANSPORT = -195,
  RD_KAFKA_RESP_ERR__CRIT_SYS_RESOURCE = -194,
  RD_KAFKA_RESP_ERR__RESOLVE = -193,
  RD_KAFKA_RESP_ERR__MSG_TIMED_OUT = -192,
  RD_KAFKA_RESP_ERR__PARTITION_EOF = -191,
  RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION = -190,
  RD_KAFKA_RESP_ERR__FS = -189,
  RD_KAFKA_RESP_ERR__UNKNOWN_TOPIC = -188,
  RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN = -187,
  RD_KAFKA_RESP_ERR__INVALID_ARG = -186,
  RD_KAFKA_RESP_ERR__TIMED_OUT = -185,
  RD_KAFKA_RESP_ERR__QUEUE_FULL = -184,
  RD_KAFKA_RESP_ERR__ISR_INSUFF = -183,
  RD_KAFKA_RESP_ERR__NODE_UPDATE = -182,
  RD_KAFKA_RESP_ERR__SSL = -181,
  RD_KAFKA_RESP_ERR__WAIT_COORD = -180,
  RD_KAFKA_RESP_ERR__UNKNOWN_GROUP = -179,
  RD_KAFKA_RESP_ERR__IN_PROGRESS = -178,
  RD_KAFKA_RESP_ERR__PREV_IN_PROGRESS = -177,
  RD_KAFKA_RESP_ERR__EXISTING_SUBSCRIPTION = -176,
  RD_KAFKA_RESP_ERR__ASSIGN_PARTITIONS = -175,
  RD_KAFKA_RESP_ERR__REVOKE_PARTITIONS = -174,
  RD_KAFKA_RESP_ERR__CONFLICT = -173,
  RD_KAFKA_RESP_ERR__STATE = -172,
  RD_KAFKA_RESP_ERR__UNKNOWN_PROTOCOL = -171,
  RD_KAFKA_RESP_ERR__NOT_IMPLEMENTED = -170,
  RD_KAFKA_RESP_ERR__AUTHENTICATION = -169,
  RD_KAFKA_RESP_ERR__NO_OFFSET = -168,
  RD_KAFKA_RESP_ERR__OUTDATED = -167,
  RD_KAFKA_RESP_ERR__TIMED_OUT_QUEUE = -166,
  RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE = -165,
  RD_KAFKA_RESP_ERR__WAIT_CACHE = -164,
  RD_KAFKA_RESP_ERR__INTR = -163,
  RD_KAFKA_RESP_ERR__KEY_SERIALIZATION = -162,
  RD_KAFKA_RESP_ERR__VALUE_SERIALIZATION = -161,
  RD_KAFKA_RESP_ERR__KEY_DESERIALIZATION = -160,
  RD_KAFKA_RESP_ERR__VALUE_DESERIALIZATION = -159,
  RD_KAFKA_RESP_ERR__PARTIAL = -158,
  RD_KAFKA_RESP_ERR__READ_ONLY = -157,
  RD_KAFKA_RESP_ERR__NOENT = -156,
  RD_KAFKA_RESP_ERR__UNDERFLOW = -155,
  RD_KAFKA_RESP_ERR__INVALID_TYPE = -154,
  RD_KAFKA_RESP_ERR__RETRY = -153,
  RD_KAFKA_RESP_ERR__PURGE_QUEUE = -152,
  RD_KAFKA_RESP_ERR__PURGE_INFLIGHT = -151,
  RD_KAFKA_RESP_ERR__FATAL = -150,
  RD_KAFKA_RESP_ERR__INCONSISTENT = -149,
  RD_KAFKA_RESP_ERR__GAPLESS_GUARANTEE = -148,
  RD_KAFKA_RESP_ERR__MAX_POLL_EXCEEDED = -147,
  RD_KAFKA_RESP_ERR__UNKNOWN_BROKER = -146,
  RD_KAFKA_RESP_ERR__NOT_CONFIGURED = -145,
  RD_KAFKA_RESP_ERR__FENCED = -144,
  RD_KAFKA_RESP_ERR__APPLICATION = -143,
  RD_KAFKA_RESP_ERR__ASSIGNMENT_LOST = -142,
  RD_KAFKA_RESP_ERR__NOOP = -141,
  RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET = -140,
  RD_KAFKA_RESP_ERR__LOG_TRUNCATION = -139,
  RD_KAFKA_RESP_ERR__INVALID_DIFFERENT_RECORD = -138,
  RD_KAFKA_RESP_ERR__DESTROY_BROKER = -137,
  RD_KAFKA_RESP_ERR__END = -100,
  RD_KAFKA_RESP_ERR_UNKNOWN = -1,
  RD_KAFKA_RESP_ERR_NO_ERROR = 0,
  RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE = 1,
  RD_KAFKA_RESP_ERR_INVALID_MSG = 2,
  RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART = 3,
  RD_KAFKA_RESP_ERR_INVALID_MSG_SIZE = 4,
  RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE = 5,
  RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION = 6,
  RD_KAFKA_RESP_ERR_REQUEST_TIMED_OUT = 7,
  RD_KAFKA_RESP_ERR_BROKER_NOT_AVAILABLE = 8,
  RD_KAFKA_RESP_ERR_REPLICA_NOT_AVAILABLE = 9,
  RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE = 10,
  RD_KAFKA_RESP_ERR_STALE_CTRL_EPOCH = 11,
  RD_KAFKA_RESP_ERR_OFFSET_METADATA_TOO_LARGE = 12,
  RD_KAFKA_RESP_ERR_NETWORK_EXCEPTION = 13,
  RD_KAFKA_RESP_ERR_COORDINATOR_LOAD_IN_PROGRESS = 14,
  RD_KAFKA_RESP_ERR_COORDINATOR_NOT_AVAILABLE = 15,
  RD_KAFKA_RESP_ERR_NOT_COORDINATOR = 16,
  RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION = 17,
  RD_KAFKA_RESP_ERR_RECORD_LIST_TOO_LARGE = 18,
  RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS = 19,
  RD_KAFKA_RESP_ERR_NOT_ENOUGH_REPLICAS_AFTER_APPEND = 20,
  RD_KAFKA_RESP_ERR_INVALID_REQUIRED_ACKS = 21,
  RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION = 22,
  RD_KAFKA_RESP_ERR_INCONSISTENT_GROUP_PROTOCOL = 23,
  RD_KAFKA_RESP_ERR_INVALID_GROUP_ID = 24,
  RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID = 25,
  RD_KAFKA_RESP_ERR_INVALID_SESSION_TIMEOUT = 26,
  RD_KAFKA_RESP_ERR_REBALANCE_IN_PROGRESS = 27,
  RD_KAFKA_RESP_ERR_INVALID_COMMIT_OFFSET_SIZE = 28,
  RD_KAFKA_RESP_ERR_TOPIC_AUTHORIZATION_FAILED = 29,
  RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED = 30,
  RD_KAFKA_RESP_ERR_CLUSTER_AUTHORIZATION_FAILED = 31,
  RD_KAFKA_RESP_ERR_INVALID_TIMESTAMP = 32,
  RD_KAFKA_RESP_ERR_UNSUPPORTED_SASL_MECHANISM = 33,
  RD_KAFKA_RESP_ERR_ILLEGAL_SASL_STATE = 34,
  RD_KAFKA_RESP_ERR_UNSUPPORTED_VERSION = 35,
  RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS = 36,
  RD_KAFKA_RESP_ERR_INVALID_PARTITIONS = 37,
  RD_KAFKA_RESP_ERR_INVALID_REPLICATION_FACTOR = 38,
  RD_KAFKA_RESP_ERR_INVALID_REPLICA_ASSIGNMENT = 39,
  RD_KAFKA_RESP_ERR_INVALID_CONFIG = 40,
  RD_KAFKA_RESP_ERR_NOT_CONTROLLER = 41,
  RD_KAFKA_RESP_ERR_INVALID_REQUEST = 42,
  RD_KAFKA_RESP_ERR_UNSUPPORTED_FOR_MESSAGE_FORMAT = 43,
  RD_KAFKA_RESP_ERR_POLICY_VIOLATION = 44,
  RD_KAFKA_RESP_ERR_OUT_OF_ORDER_SEQUENCE_NUMBER = 45,
  RD_KAFKA_RESP_ERR_DUPLICATE_SEQUENCE_NUMBER = 46,
  RD_KAFKA_RESP_ERR_INVALID_PRODUCER_EPOCH = 47,
  RD_KAFKA_RESP_ERR_INVALID_TXN_STATE = 48,
  RD_KAFKA_RESP_ERR_INVALID_PRODUCER_ID_MAPPING = 49,
  RD_KAFKA_RESP_ERR_INVALID_TRANSACTION_TIMEOUT = 50,
  RD_KAFKA_RESP_ERR_CONCURRENT_TRANSACTIONS = 51,
  RD_KAFKA_RESP_ERR_TRANSACTION_COORDINATOR_FENCED = 52,
  RD_KAFKA_RESP_ERR_TRANSACTIONAL_ID_AUTHORIZATION_FAILED = 53,
  RD_KAFKA_RESP_ERR_SECURITY_DISABLED = 54,
  RD_KAFKA_RESP_ERR_OPERATION_NOT_ATTEMPTED = 55,
  RD_KAFKA_RESP_ERR_KAFKA_STORAGE_ERROR = 56,
  RD_KAFKA_RESP_ERR_LOG_DIR_NOT_FOUND = 57,
  RD_KAFKA_RESP_ERR_SASL_AUTHENTICATION_FAILED = 58,
  RD_KAFKA_RESP_ERR_UNKNOWN_PRODUCER_ID = 59,
  RD_KAFKA_RESP_ERR_REASSIGNMENT_IN_PROGRESS = 60,
  RD_KAFKA_RESP_ERR_DELEGATION_TOKEN_AUTH_DISABLED = 61,
  RD_KAFKA_RESP_ERR_DELEGATION_TOKEN_NOT_FOUND = 62,
  RD_KAFKA_RESP_ERR_DELEGATION_TOKEN_OWNER_MISMATCH = 63,
  RD_KAFKA_RESP_ERR_DELEGATION_TOKEN_REQUEST_NOT_ALLOWED = 64,
  RD_KAFKA_RESP_ERR_DELEGATION_TOKEN_AUTHORIZATION_FAILED = 65,
  RD_KAFKA_RESP_ERR_DELEGATION_TOKEN_EXPIRED = 66,
  RD_KAFKA_RESP_ERR_INVALID_PRINCIPAL_TYPE = 67,
  RD_KAFKA_RESP_ERR_NON_EMPTY_GROUP = 68,
  RD_KAFKA_RESP_ERR_GROUP_ID_NOT_FOUND = 69,
  RD_KAFKA_RESP_ERR_FETCH_SESSION_ID_NOT_FOUND = 70,
  RD_KAFKA_RESP_ERR_INVALID_FETCH_SESSION_EPOCH = 71,
  RD_KAFKA_RESP_ERR_LISTENER_NOT_FOUND = 72,
  RD_KAFKA_RESP_ERR_TOPIC_DELETION_DISABLED = 73,
  RD_KAFKA_RESP_ERR_FENCED_LEADER_EPOCH = 74,
  RD_KAFKA_RESP_ERR_UNKNOWN_LEADER_EPOCH = 75,
  RD_KAFKA_RESP_ERR_UNSUPPORTED_COMPRESSION_TYPE = 76,
  RD_KAFKA_RESP_ERR_STALE_BROKER_EPOCH = 77,
  RD_KAFKA_RESP_ERR_OFFSET_NOT_AVAILABLE = 78,
  RD_KAFKA_RESP_ERR_MEMBER_ID_REQUIRED = 79,
  RD_KAFKA_RESP_ERR_PREFERRED_LEADER_NOT_AVAILABLE = 80,
  RD_KAFKA_RESP_ERR_GROUP_MAX_SIZE_REACHED = 81,
  RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID = 82,
  RD_KAFKA_RESP_ERR_ELIGIBLE_LEADERS_NOT_AVAILABLE = 83,
  RD_KAFKA_RESP_ERR_ELECTION_NOT_NEEDED = 84,
  RD_KAFKA_RESP_ERR_NO_REASSIGNMENT_IN_PROGRESS = 85,
  RD_KAFKA_RESP_ERR_GROUP_SUBSCRIBED_TO_TOPIC = 86,
  RD_KAFKA_RESP_ERR_INVALID_RECORD = 87,
  RD_KAFKA_RESP_ERR_UNSTABLE_OFFSET_COMMIT = 88,
  RD_KAFKA_RESP_ERR_THROTTLING_QUOTA_EXCEEDED = 89,
  RD_KAFKA_RESP_ERR_PRODUCER_FENCED = 90,
  RD_KAFKA_RESP_ERR_RESOURCE_NOT_FOUND = 91,
  RD_KAFKA_RESP_ERR_DUPLICATE_RESOURCE = 92,
  RD_KAFKA_RESP_ERR_UNACCEPTABLE_CREDENTIAL = 93,
  RD_KAFKA_RESP_ERR_INCONSISTENT_VOTER_SET = 94,
  RD_KAFKA_RESP_ERR_INVALID_UPDATE_VERSION = 95,
  RD_KAFKA_RESP_ERR_FEATURE_UPDATE_FAILED = 96,
  RD_KAFKA_RESP_ERR_PRINCIPAL_DESERIALIZATION_FAILURE = 97,
  RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_ID = 100,
  RD_KAFKA_RESP_ERR_INCONSISTENT_TOPIC_ID = 103,
  RD_KAFKA_RESP_ERR_FENCED_MEMBER_EPOCH = 110,
  RD_KAFKA_RESP_ERR_UNRELEASED_INSTANCE_ID = 111,
  RD_KAFKA_RESP_ERR_UNSUPPORTED_ASSIGNOR = 112,
  RD_KAFKA_RESP_ERR_STALE_MEMBER_EPOCH = 113,
  RD_KAFKA_RESP_ERR_MISMATCHED_ENDPOINT_TYPE = 114,
  RD_KAFKA_RESP_ERR_UNSUPPORTED_ENDPOINT_TYPE = 115,
  RD_KAFKA_RESP_ERR_UNKNOWN_CONTROLLER_ID = 116,
  RD_KAFKA_RESP_ERR_UNKNOWN_SUBSCRIPTION_ID = 117,
  RD_KAFKA_RESP_ERR_TELEMETRY_TOO_LARGE = 118,
  RD_KAFKA_RESP_ERR_INVALID_REGISTRATION = 119,
  RD_KAFKA_RESP_ERR_TRANSACTION_ABORTABLE = 120,
  RD_KAFKA_RESP_ERR_INVALID_RECORD_STATE = 121,
  RD_KAFKA_RESP_ERR_SHARE_SESSION_NOT_FOUND = 122,
  RD_KAFKA_RESP_ERR_INVALID_SHARE_SESSION_EPOCH = 123,
  RD_KAFKA_RESP_ERR_FENCED_STATE_EPOCH = 124,
  RD_KAFKA_RESP_ERR_INVALID_VOTER_KEY = 125,
  RD_KAFKA_RESP_ERR_DUPLICATE_VOTER = 126,
  RD_KAFKA_RESP_ERR_VOTER_NOT_FOUND = 127,
  RD_KAFKA_RESP_ERR_INVALID_REGULAR_EXPRESSION = 128,
  RD_KAFKA_RESP_ERR_REBOOTSTRAP_REQUIRED = 129,
  RD_KAFKA_RESP_ERR_STREAMS_INVALID_TOPOLOGY = 130,
  RD_KAFKA_RESP_ERR_STREAMS_INVALID_TOPOLOGY_EPOCH = 131,
  RD_KAFKA_RESP_ERR_STREAMS_TOPOLOGY_FENCED = 132,
  RD_KAFKA_RESP_ERR_SHARE_SESSION_LIMIT_REACHED = 133,
  RD_KAFKA_RESP_ERR_END_ALL,
} rd_kafka_resp_err_t;

typedef enum rd_kafka_vtype_t {
  RD_KAFKA_VTYPE_END,
  RD_KAFKA_VTYPE_TOPIC,
  RD_KAFKA_VTYPE_RKT,
  RD_KAFKA_VTYPE_PARTITION,
  RD_KAFKA_VTYPE_VALUE,
  RD_KAFKA_VTYPE_KEY,
  RD_KAFKA_VTYPE_OPAQUE,
  RD_KAFKA_VTYPE_MSGFLAGS,
  RD_KAFKA_VTYPE_TIMESTAMP,
  RD_KAFKA_VTYPE_HEADER,
  RD_KAFKA_VTYPE_HEADERS,
} rd_kafka_vtype_t;

typedef enum {
  RD_KAFKA_MSG_STATUS_NOT_PERSISTED = 0,
  RD_KAFKA_MSG_STATUS_POSSIBLY_PERSISTED = 1,
  RD_KAFKA_MSG_STATUS_PERSISTED = 2,
} rd_kafka_msg_status_t;

typedef enum {
  RD_KAFKA_CONF_UNKNOWN = -2,
  RD_KAFKA_CONF_INVALID = -1,
  RD_KAFKA_CONF_OK = 0,
} rd_kafka_conf_res_t;

typedef enum rd_kafka_cert_type_t {
  RD_KAFKA_CERT_PUBLIC_KEY,
  RD_KAFKA_CERT_PRIVATE_KEY,
  RD_KAFKA_CERT_CA,
  RD_KAFKA_CERT__CNT,
} rd_kafka_cert_type_t;

typedef enum rd_kafka_cert_enc_t {
  RD_KAFKA_CERT_ENC_PKCS12,
  RD_KAFKA_CERT_ENC_DER,
  RD_KAFKA_CERT_ENC_PEM,
  RD_KAFKA_CERT_ENC__CNT,
} rd_kafka_cert_enc_t;

typedef enum rd_kafka_share_AcknowledgeType_s {
  RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_ACCEPT = 1,
  RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_RELEASE = 2,
  RD_KAFKA_SHARE_ACKNOWLEDGE_TYPE_REJECT = 3,
} rd_kafka_share_AcknowledgeType_t;

typedef enum {
  RD_KAFKA_CONSUMER_GROUP_STATE_UNKNOWN = 0,
  RD_KAFKA_CONSUMER_GROUP_STATE_PREPARING_REBALANCE = 1,
  RD_KAFKA_CONSUMER_GROUP_STATE_COMPLETING_REBALANCE = 2,
  RD_KAFKA_CONSUMER_GROUP_STATE_STABLE = 3,
  RD_KAFKA_CONSUMER_GROUP_STATE_DEAD = 4,
  RD_KAFKA_CONSUMER_GROUP_STATE_EMPTY = 5,
  RD_KAFKA_CONSUMER_GROUP_STATE__CNT,
} rd_kafka_consumer_group_state_t;

typedef enum {
  RD_KAFKA_CONSUMER_GROUP_TYPE_UNKNOWN = 0,
  RD_KAFKA_CONSUMER_GROUP_TYPE_CONSUMER = 1,
  RD_KAFKA_CONSUMER_GROUP_TYPE_CLASSIC = 2,
  RD_KAFKA_CONSUMER_GROUP_TYPE__CNT,
} rd_kafka_consumer_group_type_t;

typedef enum rd_kafka_thread_type_t {
  RD_KAFKA_THREAD_MAIN,
  RD_KAFKA_THREAD_BACKGROUND,
  RD_KAFKA_THREAD_BROKER,
} rd_kafka_thread_type_t;

typedef enum rd_kafka_admin_op_t {
  RD_KAFKA_ADMIN_OP_ANY = 0,
  RD_KAFKA_ADMIN_OP_CREATETOPICS,
  RD_KAFKA_ADMIN_OP_DELETETOPICS,
  RD_KAFKA_ADMIN_OP_CREATEPARTITIONS,
  RD_KAFKA_ADMIN_OP_ALTERCONFIGS,
  RD_KAFKA_ADMIN_OP_DESCRIBECONFIGS,
  RD_KAFKA_ADMIN_OP_DELETERECORDS,
  RD_KAFKA_ADMIN_OP_DELETEGROUPS,
  RD_KAFKA_ADMIN_OP_DELETECONSUMERGROUPOFFSETS,
  RD_KAFKA_ADMIN_OP_CREATEACLS,
  RD_KAFKA_ADMIN_OP_DESCRIBEACLS,
  RD_KAFKA_ADMIN_OP_DELETEACLS,
  RD_KAFKA_ADMIN_OP_LISTCONSUMERGROUPS,
  RD_KAFKA_ADMIN_OP_DESCRIBECONSUMERGROUPS,
  RD_KAFKA_ADMIN_OP_LISTCONSUMERGROUPOFFSETS,
  RD_KAFKA_ADMIN_OP_ALTERCONSUMERGROUPOFFSETS,
  RD_KAFKA_ADMIN_OP_INCREMENTALALTERCONFIGS,
  RD_KAFKA_ADMIN_OP_DESCRIBEUSERSCRAMCREDENTIALS,
  RD_KAFKA_ADMIN_OP_ALTERUSERSCRAMCREDENTIALS,
  RD_KAFKA_ADMIN_OP_DESCRIBETOPICS,
  RD_KAFKA_ADMIN_OP_DESCRIBECLUSTER,
  RD_KAFKA_ADMIN_OP_LISTOFFSETS,
  RD_KAFKA_ADMIN_OP_ELECTLEADERS,
  RD_KAFKA_ADMIN_OP__CNT,
} rd_kafka_admin_op_t;

typedef enum rd_kafka_IsolationLevel_t {
  RD_KAFKA_ISOLATION_LEVEL_READ_UNCOMMITTED = 0,
  RD_KAFKA_ISOLATION_LEVEL_READ_COMMITTED = 1,
} rd_kafka_IsolationLevel_t;

typedef enum rd_kafka_AclOperation_t {
  RD_KAFKA_ACL_OPERATION_UNKNOWN = 0,
  RD_KAFKA_ACL_OPERATION_ANY = 1,
  RD_KAFKA_ACL_OPERATION_ALL = 2,
  RD_KAFKA_ACL_OPERATION_READ = 3,
  RD_KAFKA_ACL_OPERATION_WRITE = 4,
  RD_KAFKA_ACL_OPERATION_CREATE = 5,
  RD_KAFKA_ACL_OPERATION_DELETE = 6,
  RD_KAFKA_ACL_OPERATION_ALTER = 7,
  RD_KAFKA_ACL_OPERATION_DESCRIBE = 8,
  RD_KAFKA_ACL_OPERATION_CLUSTER_ACTION = 9,
  RD_KAFKA_ACL_OPERATION_DESCRIBE_CONFIGS = 10,
  RD_KAFKA_ACL_OPERATION_ALTER_CONFIGS = 11,
  RD_KAFKA_ACL_OPERATION_IDEMPOTENT_WRITE = 12,
  RD_KAFKA_ACL_OPERATION__CNT,
} rd_kafka_AclOperation_t;

typedef enum rd_kafka_ConfigSource_t {
  RD_KAFKA_CONFIG_SOURCE_UNKNOWN_CONFIG = 0,
  RD_KAFKA_CONFIG_SOURCE_DYNAMIC_TOPIC_CONFIG = 1,
  RD_KAFKA_CONFIG_SOURCE_DYNAMIC_BROKER_CONFIG = 2,
  RD_KAFKA_CONFIG_SOURCE_DYNAMIC_DEFAULT_BROKER_CONFIG = 3,
  RD_KAFKA_CONFIG_SOURCE_STATIC_BROKER_CONFIG = 4,
  RD_KAFKA_CONFIG_SOURCE_DEFAULT_CONFIG = 5,
  RD_KAFKA_CONFIG_SOURCE_GROUP_CONFIG = 8,
  RD_KAFKA_CONFIG_SOURCE__CNT,
} rd_kafka_ConfigSource_t;

typedef enum rd_kafka_ResourceType_t {
  RD_KAFKA_RESOURCE_UNKNOWN = 0,
  RD_KAFKA_RESOURCE_ANY = 1,
  RD_KAFKA_RESOURCE_TOPIC = 2,
  RD_KAFKA_RESOURCE_GROUP = 3,
  RD_KAFKA_RESOURCE_BROKER = 4,
  RD_KAFKA_RESOURCE_TRANSACTIONAL_ID = 5,
  RD_KAFKA_RESOURCE__CNT,
} rd_kafka_ResourceType_t;

typedef enum rd_kafka_ResourcePatternType_t {
  RD_KAFKA_RESOURCE_PATTERN_UNKNOWN = 0,
  RD_KAFKA_RESOURCE_PATTERN_ANY = 1,
  RD_KAFKA_RESOURCE_PATTERN_MATCH = 2,
  RD_KAFKA_RESOURCE_PATTERN_LITERAL = 3,
  RD_KAFKA_RESOURCE_PATTERN_PREFIXED = 4,
  RD_KAFKA_RESOURCE_PATTERN_TYPE__CNT,
} rd_kafka_ResourcePatternType_t;

typedef enum rd_kafka_AlterConfigOpType_t {
  RD_KAFKA_ALTER_CONFIG_OP_TYPE_SET = 0,
  RD_KAFKA_ALTER_CONFIG_OP_TYPE_DELETE = 1,
  RD_KAFKA_ALTER_CONFIG_OP_TYPE_APPEND = 2,
  RD_KAFKA_ALTER_CONFIG_OP_TYPE_SUBTRACT = 3,
  RD_KAFKA_ALTER_CONFIG_OP_TYPE__CNT,
} rd_kafka_AlterConfigOpType_t;

typedef enum rd_kafka_OffsetSpec_t {
  RD_KAFKA_OFFSET_SPEC_MAX_TIMESTAMP = -3,
  RD_KAFKA_OFFSET_SPEC_EARLIEST = -2,
  RD_KAFKA_OFFSET_SPEC_LATEST = -1,
} rd_kafka_OffsetSpec_t;

typedef enum rd_kafka_ScramMechanism_t {
  RD_KAFKA_SCRAM_MECHANISM_UNKNOWN = 0,
  RD_KAFKA_SCRAM_MECHANISM_SHA_256 = 1,
  RD_KAFKA_SCRAM_MECHANISM_SHA_512 = 2,
  RD_KAFKA_SCRAM_MECHANISM__CNT,
} rd_kafka_ScramMechanism_t;

typedef enum rd_kafka_AclPermissionType_t {
  RD_KAFKA_ACL_PERMISSION_TYPE_UNKNOWN = 0,
  RD_KAFKA_ACL_PERMISSION_TYPE_ANY = 1,
  RD_KAFKA_ACL_PERMISSION_TYPE_DENY = 2,
  RD_KAFKA_ACL_PERMISSION_TYPE_ALLOW = 3,
  RD_KAFKA_ACL_PERMISSION_TYPE__CNT,
} rd_kafka_AclPermissionType_t;

typedef enum rd_kafka_ElectionType_t {
  RD_KAFKA_ELECTION_TYPE_PREFERRED = 0,
  RD_KAFKA_ELECTION_TYPE_UNCLEAN = 1,
} rd_kafka_ElectionType_t;

/* Other names of errors. */
#define RD_KAFKA_RESP_ERR_NOT_LEADER_OR_FOLLOWER RD_KAFKA_RESP_ERR_NOT_LEADER_FOR_PARTITION
#define RD_KAFKA_RESP_ERR_GROUP_LOAD_IN_PROGRESS RD_KAFKA_RESP_ERR_COORDINATOR_LOAD_IN_PROGRESS
#define RD_KAFKA_RESP_ERR_GROUP_COORDINATOR_NOT_AVAILABLE RD_KAFKA_RESP_ERR_COORDINATOR_NOT_AVAILABLE
#define RD_KAFKA_RESP_ERR_NOT_COORDINATOR_FOR_GROUP RD_KAFKA_RESP_ERR_NOT_COORDINATOR

struct rd_kafka_err_desc {
  rd_kafka_resp_err_t code;
  const char* name;
  const char* desc;
};

typedef struct rd_kafka_topic_partition_s {
  char* topic;
  int32_t partition;
  int64_t offset;
  void* metadata;
  size_t metadata_size;
  void* opaque;
  rd_kafka_resp_err_t err;
  void* _private;
} rd_kafka_topic_partition_t;

typedef struct rd_kafka_topic_partition_list_s {
  int cnt;
  int size;
  rd_kafka_topic_partition_t* elems;
} rd_kafka_topic_partition_list_t;

typedef struct rd_kafka_vu_s {
  rd_kafka_vtype_t vtype;
  union {
    const char* cstr;
    rd_kafka_topic_t* rkt;
    int i;
    int32_t i32;
    int64_t i64;
    struct {
      void* ptr;
      size_t size;
    } mem;
    struct {
      const char* name;
      const void* val;
      ssize_t size;
    } header;
    rd_kafka_headers_t* headers;
    void* ptr;
    char _pad[64];
  } u;
} rd_kafka_vu_t;

typedef struct rd_kafka_message_s {
  rd_kafka_resp_err_t err;
  rd_kafka_topic_t* rkt;
  int32_t partition;
  void* payload;
  size_t len;
  void* key;
  size_t key_len;
  int64_t offset;
  void* _private;
} rd_kafka_message_t;

typedef struct rd_kafka_metadata_broker {
  int32_t id;
  char* host;
  int port;
} rd_kafka_metadata_broker_t;

typedef struct rd_kafka_metadata_partition {
  int32_t id;
  rd_kafka_resp_err_t err;
  int32_t leader;
  int replica_cnt;
  int32_t* replicas;
  int isr_cnt;
  int32_t* isrs;
} rd_kafka_metadata_partition_t;

typedef struct rd_kafka_metadata_topic {
  char* topic;
  int partition_cnt;
  struct rd_kafka_metadata_partition* partitions;
  rd_kafka_resp_err_t err;
} rd_kafka_metadata_topic_t;

typedef struct rd_kafka_metadata {
  int broker_cnt;
  struct rd_kafka_metadata_broker* brokers;
  int topic_cnt;
  struct rd_kafka_metadata_topic* topics;
  int32_t orig_broker_id;
  char* orig_broker_name;
} rd_kafka_metadata_t;

struct rd_kafka_group_member_info {
  char* member_id;
  char* client_id;
  char* client_host;
  void* member_metadata;
  int member_metadata_size;
  void* member_assignment;
  int member_assignment_size;
};

struct rd_kafka_group_info {
  struct rd_kafka_metadata_broker broker;
  char* group;
  rd_kafka_resp_err_t err;
  char* state;
  char* protocol_type;
  char* protocol;
  struct rd_kafka_group_member_info* members;
  int member_cnt;
};

struct rd_kafka_group_list {
  struct rd_kafka_group_info* groups;
  int group_cnt;
};

/* A partition that the partitioner chooses. */
#define RD_KAFKA_PARTITION_UA ((int32_t)-1)

/* Positions; TAIL: so many messages before the end. */
#define RD_KAFKA_OFFSET_BEGINNING (-2)
#define RD_KAFKA_OFFSET_END (-1)
#define RD_KAFKA_OFFSET_STORED (-1000)
#define RD_KAFKA_OFFSET_INVALID (-1001)
#define RD_KAFKA_OFFSET_TAIL_BASE (-2000)
#define RD_KAFKA_OFFSET_TAIL(count) (RD_KAFKA_OFFSET_TAIL_BASE - (count))

/* Flags of rd_kafka_produce(): the library frees the payload, copies it, waits for room; the messages of a batch name
 * their partitions. */
#define RD_KAFKA_MSG_F_FREE 0x1
#define RD_KAFKA_MSG_F_COPY 0x2
#define RD_KAFKA_MSG_F_BLOCK 0x4
#define RD_KAFKA_MSG_F_PARTITION 0x8

/* Flags of rd_kafka_purge() and rd_kafka_destroy_flags(). */
#define RD_KAFKA_PURGE_F_QUEUE 0x1
#define RD_KAFKA_PURGE_F_INFLIGHT 0x2
#define RD_KAFKA_PURGE_F_NON_BLOCKING 0x4
#define RD_KAFKA_DESTROY_F_NO_CONSUMER_CLOSE 0x8

/* Types of events. */
#define RD_KAFKA_EVENT_NONE 0x0
#define RD_KAFKA_EVENT_DR 0x1
#define RD_KAFKA_EVENT_FETCH 0x2
#define RD_KAFKA_EVENT_LOG 0x4
#define RD_KAFKA_EVENT_ERROR 0x8
#define RD_KAFKA_EVENT_REBALANCE 0x10
#define RD_KAFKA_EVENT_OFFSET_COMMIT 0x20
#define RD_KAFKA_EVENT_STATS 0x40
#define RD_KAFKA_EVENT_CREATETOPICS_RESULT 100
#define RD_KAFKA_EVENT_DELETETOPICS_RESULT 101
#define RD_KAFKA_EVENT_CREATEPARTITIONS_RESULT 102
#define RD_KAFKA_EVENT_ALTERCONFIGS_RESULT 103
#define RD_KAFKA_EVENT_DESCRIBECONFIGS_RESULT 104
#define RD_KAFKA_EVENT_DELETERECORDS_RESULT 105
#define RD_KAFKA_EVENT_DELETEGROUPS_RESULT 106
#define RD_KAFKA_EVENT_DELETECONSUMERGROUPOFFSETS_RESULT 107
#define RD_KAFKA_EVENT_OAUTHBEARER_TOKEN_REFRESH 0x100
#define RD_KAFKA_EVENT_BACKGROUND 0x200
#define RD_KAFKA_EVENT_CREATEACLS_RESULT 0x400
#define RD_KAFKA_EVENT_DESCRIBEACLS_RESULT 0x800
#define RD_KAFKA_EVENT_DELETEACLS_RESULT 0x1000
#define RD_KAFKA_EVENT_LISTCONSUMERGROUPS_RESULT 0x2000
#define RD_KAFKA_EVENT_DESCRIBECONSUMERGROUPS_RESULT 0x4000
#define RD_KAFKA_EVENT_LISTCONSUMERGROUPOFFSETS_RESULT 0x8000
#define RD_KAFKA_EVENT_ALTERCONSUMERGROUPOFFSETS_RESULT 0x10000
#define RD_KAFKA_EVENT_INCREMENTALALTERCONFIGS_RESULT 0x20000
#define RD_KAFKA_EVENT_DESCRIBEUSERSCRAMCREDENTIALS_RESULT 0x40000
#define RD_KAFKA_EVENT_ALTERUSERSCRAMCREDENTIALS_RESULT 0x80000
#define RD_KAFKA_EVENT_DESCRIBETOPICS_RESULT 0x100000
#define RD_KAFKA_EVENT_DESCRIBECLUSTER_RESULT 0x200000
#define RD_KAFKA_EVENT_LISTOFFSETS_RESULT 0x400000
#define RD_KAFKA_EVENT_ELECTLEADERS_RESULT 0x800000

/* The fields of a message for rd_kafka_producev(), which RD_KAFKA_V_END ends. */
#define RD_KAFKA_V_END RD_KAFKA_VTYPE_END
#define RD_KAFKA_V_TOPIC(topic) RD_KAFKA_VTYPE_TOPIC, (const char*)(topic)
#define RD_KAFKA_V_RKT(topic) RD_KAFKA_VTYPE_RKT, (rd_kafka_topic_t*)(topic)
#define RD_KAFKA_V_PARTITION(partition) RD_KAFKA_VTYPE_PARTITION, (int32_t)(partition)
#define RD_KAFKA_V_VALUE(value, size) RD_KAFKA_VTYPE_VALUE, (void*)(value), (size_t)(size)
#define RD_KAFKA_V_KEY(key, size) RD_KAFKA_VTYPE_KEY, (void*)(key), (size_t)(size)
#define RD_KAFKA_V_OPAQUE(opaque) RD_KAFKA_VTYPE_OPAQUE, (void*)(opaque)
#define RD_KAFKA_V_MSGFLAGS(flags) RD_KAFKA_VTYPE_MSGFLAGS, (int)(flags)
#define RD_KAFKA_V_TIMESTAMP(ms) RD_KAFKA_VTYPE_TIMESTAMP, (int64_t)(ms)
#define RD_KAFKA_V_HEADER(name, value, size) \
  RD_KAFKA_VTYPE_HEADER, (const char*)(name), (const void*)(value), (ssize_t)(size)
#define RD_KAFKA_V_HEADERS(headers) RD_KAFKA_VTYPE_HEADERS, (rd_kafka_headers_t*)(headers)

/* What plugins and interceptors implement. */
typedef rd_kafka_resp_err_t(rd_kafka_plugin_f_conf_init_t)(rd_kafka_conf_t*, void**, char*, size_t);
typedef rd_kafka_conf_res_t(rd_kafka_interceptor_f_on_conf_set_t)(rd_kafka_conf_t*, const char*, const char*, char*,
                                                                  size_t, void*);
typedef rd_kafka_resp_err_t(rd_kafka_interceptor_f_on_conf_dup_t)(rd_kafka_conf_t*, const rd_kafka_conf_t*, size_t,
                                                                  const char**, void*);
typedef rd_kafka_resp_err_t(rd_kafka_interceptor_f_on_conf_destroy_t)(void*);
typedef rd_kafka_resp_err_t(rd_kafka_interceptor_f_on_new_t)(rd_kafka_t*, const rd_kafka_conf_t*, void*, char*, size_t);
typedef rd_kafka_resp_err_t(rd_kafka_interceptor_f_on_destroy_t)(rd_kafka_t*, void*);
typedef rd_kafka_resp_err_t(rd_kafka_interceptor_f_on_send_t)(rd_kafka_t*, rd_kafka_message_t*, void*);
typedef rd_kafka_resp_err_t(rd_kafka_interceptor_f_on_acknowledgement_t)(rd_kafka_t*, rd_kafka_message_t*, void*);
typedef rd_kafka_resp_err_t(rd_kafka_interceptor_f_on_consume_t)(rd_kafka_t*, rd_kafka_message_t*, void*);
typedef rd_kafka_resp_err_t(rd_kafka_interceptor_f_on_commit_t)(rd_kafka_t*, const rd_kafka_topic_partition_list_t*,
                                                                rd_kafka_resp_err_t, void*);
typedef rd_kafka_resp_err_t(rd_kafka_interceptor_f_on_request_sent_t)(rd_kafka_t*, int, const char*, int32_t, int16_t,
                                                                      int16_t, int32_t, size_t, void*);
typedef rd_kafka_resp_err_t(rd_kafka_interceptor_f_on_response_received_t)(rd_kafka_t*, int, const char*, int32_t,
                                                                           int16_t, int16_t, int32_t, size_t, int64_t,
                                                                           rd_kafka_resp_err_t, void*);
typedef rd_kafka_resp_err_t(rd_kafka_interceptor_f_on_thread_start_t)(rd_kafka_t*, rd_kafka_thread_type_t, const char*,
                                                                      void*);
typedef rd_kafka_resp_err_t(rd_kafka_interceptor_f_on_thread_exit_t)(rd_kafka_t*, rd_kafka_thread_type_t, const char*,
                                                                     void*);
typedef rd_kafka_resp_err_t(rd_kafka_interceptor_f_on_broker_state_change_t)(rd_kafka_t*, int32_t, const char*,
                                                                             const char*, int, const char*, void*);
struct addrinfo;

/* --- version */

/* Not in librdkafka's own header: the Ruby gems add it, and call it when they are loaded. No program needs to. */
RD_EXPORT void rd_kafka_global_init(void);
RD_EXPORT int rd_kafka_version(void);
RD_EXPORT const char* rd_kafka_version_str(void);
RD_EXPORT const char* rd_kafka_get_debug_contexts(void);

/* --- errors */

RD_EXPORT void rd_kafka_get_err_descs(const struct rd_kafka_err_desc**, size_t* count);
RD_EXPORT const char* rd_kafka_err2str(rd_kafka_resp_err_t err);
RD_EXPORT const char* rd_kafka_err2name(rd_kafka_resp_err_t err);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_last_error(void);
RD_EXPORT RD_DEPRECATED rd_kafka_resp_err_t rd_kafka_errno2err(int number);
RD_EXPORT RD_DEPRECATED int rd_kafka_errno(void);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_fatal_error(rd_kafka_t*, char* text, size_t text_size);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_test_fatal_error(rd_kafka_t*, rd_kafka_resp_err_t err, const char* reason);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_error_code(const rd_kafka_error_t*);
RD_EXPORT const char* rd_kafka_error_name(const rd_kafka_error_t*);
RD_EXPORT const char* rd_kafka_error_string(const rd_kafka_error_t*);
RD_EXPORT int rd_kafka_error_is_fatal(const rd_kafka_error_t*);
RD_EXPORT int rd_kafka_error_is_retriable(const rd_kafka_error_t*);
RD_EXPORT int rd_kafka_error_txn_requires_abort(const rd_kafka_error_t*);
RD_EXPORT void rd_kafka_error_destroy(rd_kafka_error_t*);
RD_EXPORT rd_kafka_error_t* rd_kafka_error_new(rd_kafka_resp_err_t code, const char* format, ...)
    RD_FORMAT(printf, 2, 3);

/* --- partitions with an offset, and lists of them */

RD_EXPORT void rd_kafka_topic_partition_destroy(rd_kafka_topic_partition_t*);
RD_EXPORT void rd_kafka_topic_partition_set_leader_epoch(rd_kafka_topic_partition_t*, int32_t leader_epoch);
RD_EXPORT int32_t rd_kafka_topic_partition_get_leader_epoch(const rd_kafka_topic_partition_t*);
RD_EXPORT rd_kafka_topic_partition_list_t* rd_kafka_topic_partition_list_new(int size);
RD_EXPORT void rd_kafka_topic_partition_list_destroy(rd_kafka_topic_partition_list_t*);
RD_EXPORT rd_kafka_topic_partition_t* rd_kafka_topic_partition_list_add(rd_kafka_topic_partition_list_t*,
                                                                        const char* topic, int32_t partition);
RD_EXPORT void rd_kafka_topic_partition_list_add_range(rd_kafka_topic_partition_list_t*, const char* topic,
                                                       int32_t first, int32_t last);
RD_EXPORT int rd_kafka_topic_partition_list_del(rd_kafka_topic_partition_list_t*, const char* topic, int32_t partition);
RD_EXPORT int rd_kafka_topic_partition_list_del_by_idx(rd_kafka_topic_partition_list_t*, int index);
RD_EXPORT rd_kafka_topic_partition_list_t* rd_kafka_topic_partition_list_copy(const rd_kafka_topic_partition_list_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_topic_partition_list_set_offset(rd_kafka_topic_partition_list_t*,
                                                                       const char* topic, int32_t partition,
                                                                       int64_t offset);
RD_EXPORT rd_kafka_topic_partition_t* rd_kafka_topic_partition_list_find(const rd_kafka_topic_partition_list_t*,
                                                                         const char* topic, int32_t partition);
RD_EXPORT void rd_kafka_topic_partition_list_sort(rd_kafka_topic_partition_list_t*,
                                                  int (*)(const void*, const void*, void*), void* cmp_opaque);

/* --- headers of messages */

RD_EXPORT rd_kafka_headers_t* rd_kafka_headers_new(size_t initial_count);
RD_EXPORT void rd_kafka_headers_destroy(rd_kafka_headers_t*);
RD_EXPORT rd_kafka_headers_t* rd_kafka_headers_copy(const rd_kafka_headers_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_header_add(rd_kafka_headers_t*, const char* name, ssize_t name_size,
                                                  const void* value, ssize_t value_size);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_header_remove(rd_kafka_headers_t*, const char* name);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_header_get_last(const rd_kafka_headers_t*, const char* name, const void** value,
                                                       size_t* size);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_header_get(const rd_kafka_headers_t*, size_t index, const char* name,
                                                  const void** value, size_t* size);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_header_get_all(const rd_kafka_headers_t*, size_t index, const char** name,
                                                      const void** value, size_t* size);
RD_EXPORT size_t rd_kafka_header_cnt(const rd_kafka_headers_t*);

/* --- messages */

RD_EXPORT size_t rd_kafka_messages_count(const rd_kafka_messages_t*);
RD_EXPORT rd_kafka_message_t* rd_kafka_messages_get(const rd_kafka_messages_t*, size_t index);
RD_EXPORT void rd_kafka_messages_destroy(rd_kafka_messages_t*);
RD_EXPORT void rd_kafka_message_destroy(rd_kafka_message_t*);
RD_EXPORT const char* rd_kafka_message_errstr(const rd_kafka_message_t*);
RD_EXPORT const char* rd_kafka_message_produce_errstr(const rd_kafka_message_t*);
RD_EXPORT int64_t rd_kafka_message_timestamp(const rd_kafka_message_t*, rd_kafka_timestamp_type_t*);
RD_EXPORT int64_t rd_kafka_message_latency(const rd_kafka_message_t*);
RD_EXPORT int32_t rd_kafka_message_broker_id(const rd_kafka_message_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_message_headers(const rd_kafka_message_t*, rd_kafka_headers_t**);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_message_detach_headers(rd_kafka_message_t*, rd_kafka_headers_t**);
RD_EXPORT void rd_kafka_message_set_headers(rd_kafka_message_t*, rd_kafka_headers_t*);
RD_EXPORT rd_kafka_msg_status_t rd_kafka_message_status(const rd_kafka_message_t*);
RD_EXPORT int32_t rd_kafka_message_leader_epoch(const rd_kafka_message_t*);
RD_EXPORT int16_t rd_kafka_message_delivery_count(const rd_kafka_message_t*);

/* --- ids of topics */

RD_EXPORT const char* rd_kafka_Uuid_base64str(const rd_kafka_Uuid_t*);
RD_EXPORT int64_t rd_kafka_Uuid_least_significant_bits(const rd_kafka_Uuid_t*);
RD_EXPORT int64_t rd_kafka_Uuid_most_significant_bits(const rd_kafka_Uuid_t*);
RD_EXPORT rd_kafka_Uuid_t* rd_kafka_Uuid_new(int64_t most_significant_bits, int64_t least_significant_bits);
RD_EXPORT rd_kafka_Uuid_t* rd_kafka_Uuid_copy(const rd_kafka_Uuid_t*);
RD_EXPORT void rd_kafka_Uuid_destroy(rd_kafka_Uuid_t*);

/* --- configuration
 * rd_kafka_new() takes a configuration over if it succeeds, and rd_kafka_topic_new() in any case. A setting of topics
 * that is set on a client's configuration becomes the default of its topics. */

RD_EXPORT rd_kafka_conf_t* rd_kafka_conf_new(void);
RD_EXPORT void rd_kafka_conf_destroy(rd_kafka_conf_t*);
RD_EXPORT rd_kafka_conf_t* rd_kafka_conf_dup(const rd_kafka_conf_t*);
RD_EXPORT rd_kafka_conf_t* rd_kafka_conf_dup_filter(const rd_kafka_conf_t*, size_t filter_count, const char** filter);
RD_EXPORT const rd_kafka_conf_t* rd_kafka_conf(rd_kafka_t*);
RD_EXPORT rd_kafka_conf_res_t rd_kafka_conf_set(rd_kafka_conf_t*, const char* name, const char* value, char* text,
                                                size_t text_size);
RD_EXPORT void rd_kafka_conf_set_events(rd_kafka_conf_t*, int events);
RD_EXPORT void rd_kafka_conf_set_background_event_cb(rd_kafka_conf_t*, void (*)(rd_kafka_t*, rd_kafka_event_t*, void*));
RD_EXPORT void rd_kafka_conf_set_dr_cb(rd_kafka_conf_t*,
                                       void (*)(rd_kafka_t*, void*, size_t, rd_kafka_resp_err_t, void*, void*));
RD_EXPORT void rd_kafka_conf_set_dr_msg_cb(rd_kafka_conf_t*, void (*)(rd_kafka_t*, const rd_kafka_message_t*, void*));
RD_EXPORT void rd_kafka_conf_set_consume_cb(rd_kafka_conf_t*, void (*)(rd_kafka_message_t*, void*));
RD_EXPORT void rd_kafka_conf_set_rebalance_cb(rd_kafka_conf_t*, void (*)(rd_kafka_t*, rd_kafka_resp_err_t,
                                                                         rd_kafka_topic_partition_list_t*, void*));
RD_EXPORT void rd_kafka_conf_set_offset_commit_cb(rd_kafka_conf_t*, void (*)(rd_kafka_t*, rd_kafka_resp_err_t,
                                                                             rd_kafka_topic_partition_list_t*, void*));
RD_EXPORT void rd_kafka_conf_set_error_cb(rd_kafka_conf_t*, void (*)(rd_kafka_t*, int, const char*, void*));
RD_EXPORT void rd_kafka_conf_set_throttle_cb(rd_kafka_conf_t*, void (*)(rd_kafka_t*, const char*, int32_t, int, void*));
RD_EXPORT void rd_kafka_conf_set_log_cb(rd_kafka_conf_t*, void (*)(const rd_kafka_t*, int, const char*, const char*));
RD_EXPORT void rd_kafka_conf_set_stats_cb(rd_kafka_conf_t*, int (*)(rd_kafka_t*, char*, size_t, void*));
RD_EXPORT void rd_kafka_conf_set_oauthbearer_token_refresh_cb(rd_kafka_conf_t*,
                                                              void (*)(rd_kafka_t*, const char*, void*));
RD_EXPORT void rd_kafka_conf_enable_sasl_queue(rd_kafka_conf_t*, int enable);
RD_EXPORT void rd_kafka_conf_set_socket_cb(rd_kafka_conf_t*, int (*)(int, int, int, void*));
RD_EXPORT void rd_kafka_conf_set_connect_cb(rd_kafka_conf_t*,
                                            int (*)(int, const struct sockaddr*, int, const char*, void*));
RD_EXPORT void rd_kafka_conf_set_closesocket_cb(rd_kafka_conf_t*, int (*)(int, void*));
RD_EXPORT void rd_kafka_conf_set_open_cb(rd_kafka_conf_t*, int (*)(const char*, int, mode_t, void*));
RD_EXPORT void rd_kafka_conf_set_resolve_cb(rd_kafka_conf_t*, int (*)(const char*, const char*, const struct addrinfo*,
                                                                      struct addrinfo**, void*));
RD_EXPORT rd_kafka_conf_res_t rd_kafka_conf_set_ssl_cert_verify_cb(rd_kafka_conf_t*,
                                                                   int (*)(rd_kafka_t*, const char*, int32_t, int*, int,
                                                                           const char*, size_t, char*, size_t, void*));
RD_EXPORT rd_kafka_conf_res_t rd_kafka_conf_set_ssl_cert(rd_kafka_conf_t*, rd_kafka_cert_type_t type,
                                                         rd_kafka_cert_enc_t encoding, const void* buffer, size_t size,
                                                         char* text, size_t text_size);
RD_EXPORT void rd_kafka_conf_set_engine_callback_data(rd_kafka_conf_t*, void* callback_data);
RD_EXPORT void rd_kafka_conf_set_opaque(rd_kafka_conf_t*, void* opaque);
RD_EXPORT void rd_kafka_conf_set_default_topic_conf(rd_kafka_conf_t*, rd_kafka_topic_conf_t*);
RD_EXPORT rd_kafka_topic_conf_t* rd_kafka_conf_get_default_topic_conf(rd_kafka_conf_t*);
RD_EXPORT rd_kafka_conf_res_t rd_kafka_conf_get(const rd_kafka_conf_t*, const char* name, char* to, size_t* to_size);
RD_EXPORT rd_kafka_conf_res_t rd_kafka_topic_conf_get(const rd_kafka_topic_conf_t*, const char* name, char* to,
                                                      size_t* to_size);
RD_EXPORT const char** rd_kafka_conf_dump(rd_kafka_conf_t*, size_t* count);
RD_EXPORT const char** rd_kafka_topic_conf_dump(rd_kafka_topic_conf_t*, size_t* count);
RD_EXPORT void rd_kafka_conf_dump_free(const char** names_and_values, size_t count);
RD_EXPORT void rd_kafka_conf_properties_show(FILE* to);
RD_EXPORT rd_kafka_topic_conf_t* rd_kafka_topic_conf_new(void);
RD_EXPORT rd_kafka_topic_conf_t* rd_kafka_topic_conf_dup(const rd_kafka_topic_conf_t*);
RD_EXPORT rd_kafka_topic_conf_t* rd_kafka_default_topic_conf_dup(rd_kafka_t*);
RD_EXPORT void rd_kafka_topic_conf_destroy(rd_kafka_topic_conf_t*);
RD_EXPORT rd_kafka_conf_res_t rd_kafka_topic_conf_set(rd_kafka_topic_conf_t*, const char* name, const char* value,
                                                      char* text, size_t text_size);
RD_EXPORT void rd_kafka_topic_conf_set_opaque(rd_kafka_topic_conf_t*, void* topic_opaque);
RD_EXPORT void rd_kafka_topic_conf_set_partitioner_cb(rd_kafka_topic_conf_t*,
                                                      int32_t (*)(const rd_kafka_topic_t*, const void*, size_t, int32_t,
                                                                  void*, void*));
RD_EXPORT void rd_kafka_topic_conf_set_msg_order_cmp(rd_kafka_topic_conf_t*,
                                                     int (*)(const rd_kafka_message_t*, const rd_kafka_message_t*));

/* --- partitioners */

RD_EXPORT int rd_kafka_topic_partition_available(const rd_kafka_topic_t*, int32_t partition);
RD_EXPORT int32_t rd_kafka_msg_partitioner_random(const rd_kafka_topic_t*, const void* key, size_t key_size,
                                                  int32_t partition_count, void* topic_opaque, void* message_opaque);
RD_EXPORT int32_t rd_kafka_msg_partitioner_consistent(const rd_kafka_topic_t*, const void* key, size_t key_size,
                                                      int32_t partition_count, void* topic_opaque,
                                                      void* message_opaque);
RD_EXPORT int32_t rd_kafka_msg_partitioner_consistent_random(const rd_kafka_topic_t*, const void* key, size_t key_size,
                                                             int32_t partition_count, void* topic_opaque,
                                                             void* message_opaque);
RD_EXPORT int32_t rd_kafka_msg_partitioner_murmur2(const rd_kafka_topic_t*, const void* key, size_t key_size,
                                                   int32_t partition_count, void* topic_opaque, void* message_opaque);
RD_EXPORT int32_t rd_kafka_msg_partitioner_murmur2_random(const rd_kafka_topic_t*, const void* key, size_t key_size,
                                                          int32_t partition_count, void* topic_opaque,
                                                          void* message_opaque);
RD_EXPORT int32_t rd_kafka_msg_partitioner_fnv1a(const rd_kafka_topic_t*, const void* key, size_t key_size,
                                                 int32_t partition_count, void* topic_opaque, void* message_opaque);
RD_EXPORT int32_t rd_kafka_msg_partitioner_fnv1a_random(const rd_kafka_topic_t*, const void* key, size_t key_size,
                                                        int32_t partition_count, void* topic_opaque,
                                                        void* message_opaque);

/* --- clients and topics
 * Any thread may call any function, but for the use of a client after rd_kafka_destroy(). */

RD_EXPORT void* rd_kafka_opaque(const rd_kafka_t*);
RD_EXPORT rd_kafka_t* rd_kafka_new(rd_kafka_type_t type, rd_kafka_conf_t*, char* text, size_t text_size);
RD_EXPORT void rd_kafka_destroy(rd_kafka_t*);
RD_EXPORT void rd_kafka_destroy_flags(rd_kafka_t*, int flags);
RD_EXPORT const char* rd_kafka_name(const rd_kafka_t*);
RD_EXPORT rd_kafka_type_t rd_kafka_type(const rd_kafka_t*);
RD_EXPORT char* rd_kafka_memberid(const rd_kafka_t*);
RD_EXPORT char* rd_kafka_clusterid(rd_kafka_t*, int timeout_ms);
RD_EXPORT int32_t rd_kafka_controllerid(rd_kafka_t*, int timeout_ms);
RD_EXPORT rd_kafka_topic_t* rd_kafka_topic_new(rd_kafka_t*, const char* topic, rd_kafka_topic_conf_t*);
RD_EXPORT void rd_kafka_topic_destroy(rd_kafka_topic_t*);
RD_EXPORT const char* rd_kafka_topic_name(const rd_kafka_topic_t*);
RD_EXPORT void* rd_kafka_topic_opaque(const rd_kafka_topic_t*);
RD_EXPORT void* rd_kafka_mem_calloc(rd_kafka_t*, size_t count, size_t size);
RD_EXPORT void* rd_kafka_mem_malloc(rd_kafka_t*, size_t size);
RD_EXPORT void rd_kafka_mem_free(rd_kafka_t*, void* memory);
RD_EXPORT int rd_kafka_brokers_add(rd_kafka_t*, const char* addresses);
RD_EXPORT int32_t* rd_kafka_brokers_learned_ids(rd_kafka_t*, size_t* count);
RD_EXPORT int rd_kafka_outq_len(rd_kafka_t*);
RD_EXPORT void rd_kafka_dump(FILE* to, rd_kafka_t*);
RD_EXPORT int rd_kafka_thread_cnt(void);
RD_EXPORT int rd_kafka_wait_destroyed(int timeout_ms);
RD_EXPORT int rd_kafka_unittest(void);

/* --- callbacks and queues
 * Callbacks are called inside these functions, on the thread of the caller. A queue that a function returns must be
 * destroyed. */

RD_EXPORT int rd_kafka_poll(rd_kafka_t*, int timeout_ms);
RD_EXPORT void rd_kafka_yield(rd_kafka_t*);
RD_EXPORT rd_kafka_queue_t* rd_kafka_queue_new(rd_kafka_t*);
RD_EXPORT void rd_kafka_queue_destroy(rd_kafka_queue_t*);
RD_EXPORT rd_kafka_queue_t* rd_kafka_queue_get_main(rd_kafka_t*);
RD_EXPORT rd_kafka_queue_t* rd_kafka_queue_get_sasl(rd_kafka_t*);
RD_EXPORT rd_kafka_queue_t* rd_kafka_queue_get_consumer(rd_kafka_t*);
RD_EXPORT rd_kafka_queue_t* rd_kafka_queue_get_partition(rd_kafka_t*, const char* topic, int32_t partition);
RD_EXPORT rd_kafka_queue_t* rd_kafka_queue_get_background(rd_kafka_t*);
RD_EXPORT void rd_kafka_queue_forward(rd_kafka_queue_t*, rd_kafka_queue_t*);
RD_EXPORT size_t rd_kafka_queue_length(rd_kafka_queue_t*);
RD_EXPORT void rd_kafka_queue_io_event_enable(rd_kafka_queue_t*, int fd, const void* payload, size_t size);
RD_EXPORT void rd_kafka_queue_cb_event_enable(rd_kafka_queue_t*, void (*)(rd_kafka_t*, void*), void* opaque);
RD_EXPORT void rd_kafka_queue_yield(rd_kafka_queue_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_poll_set_consumer(rd_kafka_t*);
RD_EXPORT rd_kafka_event_t* rd_kafka_queue_poll(rd_kafka_queue_t*, int timeout_ms);
RD_EXPORT int rd_kafka_queue_poll_callback(rd_kafka_queue_t*, int timeout_ms);

/* --- logging */

RD_EXPORT rd_kafka_resp_err_t rd_kafka_set_log_queue(rd_kafka_t*, rd_kafka_queue_t*);
RD_EXPORT RD_DEPRECATED void rd_kafka_set_logger(rd_kafka_t*,
                                                 void (*)(const rd_kafka_t*, int, const char*, const char*));
RD_EXPORT void rd_kafka_set_log_level(rd_kafka_t*, int level);
RD_EXPORT void rd_kafka_log_print(const rd_kafka_t*, int level, const char* facility, const char* line);
RD_EXPORT void rd_kafka_log_syslog(const rd_kafka_t*, int level, const char* facility, const char* line);

/* --- logins */

RD_EXPORT rd_kafka_error_t* rd_kafka_sasl_background_callbacks_enable(rd_kafka_t*);
RD_EXPORT rd_kafka_error_t* rd_kafka_sasl_set_credentials(rd_kafka_t*, const char* username, const char* password);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_oauthbearer_set_token(rd_kafka_t*, const char* token, int64_t expires_ms,
                                                             const char* principal, const char** extensions,
                                                             size_t extension_count, char* text, size_t text_size);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_oauthbearer_set_token_failure(rd_kafka_t*, const char* text);

/* --- producing */

RD_EXPORT int rd_kafka_produce(rd_kafka_topic_t*, int32_t partition, int flags, void* payload, size_t size,
                               const void* key, size_t key_size, void* message_opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_producev(rd_kafka_t*, ...);
RD_EXPORT rd_kafka_error_t* rd_kafka_produceva(rd_kafka_t*, const rd_kafka_vu_t*, size_t count);
RD_EXPORT int rd_kafka_produce_batch(rd_kafka_topic_t*, int32_t partition, int flags, rd_kafka_message_t*, int count);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_flush(rd_kafka_t*, int timeout_ms);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_purge(rd_kafka_t*, int flags);

/* --- transactions */

RD_EXPORT rd_kafka_error_t* rd_kafka_init_transactions(rd_kafka_t*, int timeout_ms);
RD_EXPORT rd_kafka_error_t* rd_kafka_begin_transaction(rd_kafka_t*);
RD_EXPORT rd_kafka_error_t* rd_kafka_send_offsets_to_transaction(rd_kafka_t*, const rd_kafka_topic_partition_list_t*,
                                                                 const rd_kafka_consumer_group_metadata_t*,
                                                                 int timeout_ms);
RD_EXPORT rd_kafka_error_t* rd_kafka_commit_transaction(rd_kafka_t*, int timeout_ms);
RD_EXPORT rd_kafka_error_t* rd_kafka_abort_transaction(rd_kafka_t*, int timeout_ms);

/* --- consuming as a member of a group */

RD_EXPORT rd_kafka_resp_err_t rd_kafka_pause_partitions(rd_kafka_t*, rd_kafka_topic_partition_list_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_resume_partitions(rd_kafka_t*, rd_kafka_topic_partition_list_t*);
RD_EXPORT rd_kafka_error_t* rd_kafka_seek_partitions(rd_kafka_t*, rd_kafka_topic_partition_list_t*, int timeout_ms);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_offsets_store(rd_kafka_t*, rd_kafka_topic_partition_list_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_subscribe(rd_kafka_t*, const rd_kafka_topic_partition_list_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_unsubscribe(rd_kafka_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_subscription(rd_kafka_t*, rd_kafka_topic_partition_list_t**);
RD_EXPORT rd_kafka_message_t* rd_kafka_consumer_poll(rd_kafka_t*, int timeout_ms);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_consumer_close(rd_kafka_t*);
RD_EXPORT rd_kafka_error_t* rd_kafka_consumer_close_queue(rd_kafka_t*, rd_kafka_queue_t*);
RD_EXPORT int rd_kafka_consumer_closed(rd_kafka_t*);
RD_EXPORT rd_kafka_error_t* rd_kafka_incremental_assign(rd_kafka_t*, const rd_kafka_topic_partition_list_t*);
RD_EXPORT rd_kafka_error_t* rd_kafka_incremental_unassign(rd_kafka_t*, const rd_kafka_topic_partition_list_t*);
RD_EXPORT const char* rd_kafka_rebalance_protocol(rd_kafka_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_assign(rd_kafka_t*, const rd_kafka_topic_partition_list_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_assignment(rd_kafka_t*, rd_kafka_topic_partition_list_t**);
RD_EXPORT int rd_kafka_assignment_lost(rd_kafka_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_commit(rd_kafka_t*, const rd_kafka_topic_partition_list_t*, int is_async);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_commit_message(rd_kafka_t*, const rd_kafka_message_t*, int is_async);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_commit_queue(
    rd_kafka_t*, const rd_kafka_topic_partition_list_t*, rd_kafka_queue_t*,
    void (*)(rd_kafka_t*, rd_kafka_resp_err_t, rd_kafka_topic_partition_list_t*, void*), void* commit_opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_committed(rd_kafka_t*, rd_kafka_topic_partition_list_t*, int timeout_ms);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_position(rd_kafka_t*, rd_kafka_topic_partition_list_t*);
RD_EXPORT rd_kafka_consumer_group_metadata_t* rd_kafka_consumer_group_metadata(rd_kafka_t*);
RD_EXPORT rd_kafka_consumer_group_metadata_t* rd_kafka_consumer_group_metadata_new(const char* group_id);
RD_EXPORT rd_kafka_consumer_group_metadata_t* rd_kafka_consumer_group_metadata_new_with_genid(
    const char* group_id, int32_t generation_id, const char* member_id, const char* group_instance_id);
RD_EXPORT const char* rd_kafka_consumer_group_metadata_group_id(const rd_kafka_consumer_group_metadata_t*);
RD_EXPORT const char* rd_kafka_consumer_group_metadata_group_instance_id(const rd_kafka_consumer_group_metadata_t*);
RD_EXPORT const char* rd_kafka_consumer_group_metadata_member_id(const rd_kafka_consumer_group_metadata_t*);
RD_EXPORT int32_t rd_kafka_consumer_group_metadata_generation_id(const rd_kafka_consumer_group_metadata_t*);
RD_EXPORT void rd_kafka_consumer_group_metadata_destroy(rd_kafka_consumer_group_metadata_t*);
RD_EXPORT rd_kafka_error_t* rd_kafka_consumer_group_metadata_write(const rd_kafka_consumer_group_metadata_t*,
                                                                   void** buffer, size_t* size);
RD_EXPORT rd_kafka_error_t* rd_kafka_consumer_group_metadata_read(rd_kafka_consumer_group_metadata_t**,
                                                                  const void* buffer, size_t size);
RD_EXPORT const char* rd_kafka_consumer_group_state_name(rd_kafka_consumer_group_state_t state);
RD_EXPORT rd_kafka_consumer_group_state_t rd_kafka_consumer_group_state_code(const char* name);
RD_EXPORT const char* rd_kafka_consumer_group_type_name(rd_kafka_consumer_group_type_t type);
RD_EXPORT rd_kafka_consumer_group_type_t rd_kafka_consumer_group_type_code(const char* name);

/* --- consuming single partitions */

RD_EXPORT int rd_kafka_consume_start(rd_kafka_topic_t*, int32_t partition, int64_t offset);
RD_EXPORT int rd_kafka_consume_start_queue(rd_kafka_topic_t*, int32_t partition, int64_t offset, rd_kafka_queue_t*);
RD_EXPORT int rd_kafka_consume_stop(rd_kafka_topic_t*, int32_t partition);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_seek(rd_kafka_topic_t*, int32_t partition, int64_t offset, int timeout_ms);
RD_EXPORT rd_kafka_message_t* rd_kafka_consume(rd_kafka_topic_t*, int32_t partition, int timeout_ms);
RD_EXPORT ssize_t rd_kafka_consume_batch(rd_kafka_topic_t*, int32_t partition, int timeout_ms, rd_kafka_message_t**,
                                         size_t messages_max);
RD_EXPORT int rd_kafka_consume_callback(rd_kafka_topic_t*, int32_t partition, int timeout_ms,
                                        void (*)(rd_kafka_message_t*, void*), void* commit_opaque);
RD_EXPORT rd_kafka_message_t* rd_kafka_consume_queue(rd_kafka_queue_t*, int timeout_ms);
RD_EXPORT ssize_t rd_kafka_consume_batch_queue(rd_kafka_queue_t*, int timeout_ms, rd_kafka_message_t**,
                                               size_t messages_max);
RD_EXPORT int rd_kafka_consume_callback_queue(rd_kafka_queue_t*, int timeout_ms, void (*)(rd_kafka_message_t*, void*),
                                              void* commit_opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_offset_store(rd_kafka_topic_t*, int32_t partition, int64_t offset);
RD_EXPORT rd_kafka_error_t* rd_kafka_offset_store_message(rd_kafka_message_t*);

/* --- offsets, metadata and groups */

RD_EXPORT rd_kafka_resp_err_t rd_kafka_query_watermark_offsets(rd_kafka_t*, const char* topic, int32_t partition,
                                                               int64_t* low, int64_t* high, int timeout_ms);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_get_watermark_offsets(rd_kafka_t*, const char* topic, int32_t partition,
                                                             int64_t* low, int64_t* high);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_offsets_for_times(rd_kafka_t*, rd_kafka_topic_partition_list_t*, int timeout_ms);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_metadata(rd_kafka_t*, int all, rd_kafka_topic_t*,
                                                const struct rd_kafka_metadata**, int timeout_ms);
RD_EXPORT void rd_kafka_metadata_destroy(const struct rd_kafka_metadata*);
RD_EXPORT int rd_kafka_Node_id(const rd_kafka_Node_t*);
RD_EXPORT const char* rd_kafka_Node_host(const rd_kafka_Node_t*);
RD_EXPORT uint16_t rd_kafka_Node_port(const rd_kafka_Node_t*);
RD_EXPORT const char* rd_kafka_Node_rack(const rd_kafka_Node_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_list_groups(rd_kafka_t*, const char* group, const struct rd_kafka_group_list**,
                                                   int timeout_ms);
RD_EXPORT void rd_kafka_group_list_destroy(const struct rd_kafka_group_list*);

/* --- events */

RD_EXPORT rd_kafka_event_type_t rd_kafka_event_type(const rd_kafka_event_t*);
RD_EXPORT const char* rd_kafka_event_name(const rd_kafka_event_t*);
RD_EXPORT void rd_kafka_event_destroy(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_message_t* rd_kafka_event_message_next(rd_kafka_event_t*);
RD_EXPORT size_t rd_kafka_event_message_array(rd_kafka_event_t*, const rd_kafka_message_t**, size_t size);
RD_EXPORT size_t rd_kafka_event_message_count(rd_kafka_event_t*);
RD_EXPORT const char* rd_kafka_event_config_string(rd_kafka_event_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_event_error(rd_kafka_event_t*);
RD_EXPORT const char* rd_kafka_event_error_string(rd_kafka_event_t*);
RD_EXPORT int rd_kafka_event_error_is_fatal(rd_kafka_event_t*);
RD_EXPORT void* rd_kafka_event_opaque(rd_kafka_event_t*);
RD_EXPORT int rd_kafka_event_log(rd_kafka_event_t*, const char** facility, const char** text, int* level);
RD_EXPORT int rd_kafka_event_debug_contexts(rd_kafka_event_t*, char* to, size_t to_size);
RD_EXPORT const char* rd_kafka_event_stats(rd_kafka_event_t*);
RD_EXPORT rd_kafka_topic_partition_list_t* rd_kafka_event_topic_partition_list(rd_kafka_event_t*);
RD_EXPORT rd_kafka_topic_partition_t* rd_kafka_event_topic_partition(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_CreateTopics_result_t* rd_kafka_event_CreateTopics_result(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_DeleteTopics_result_t* rd_kafka_event_DeleteTopics_result(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_CreatePartitions_result_t* rd_kafka_event_CreatePartitions_result(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_AlterConfigs_result_t* rd_kafka_event_AlterConfigs_result(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_IncrementalAlterConfigs_result_t* rd_kafka_event_IncrementalAlterConfigs_result(
    rd_kafka_event_t*);
RD_EXPORT const rd_kafka_DescribeConfigs_result_t* rd_kafka_event_DescribeConfigs_result(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_DeleteRecords_result_t* rd_kafka_event_DeleteRecords_result(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_ListConsumerGroups_result_t* rd_kafka_event_ListConsumerGroups_result(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_DescribeConsumerGroups_result_t* rd_kafka_event_DescribeConsumerGroups_result(
    rd_kafka_event_t*);
RD_EXPORT const rd_kafka_DescribeTopics_result_t* rd_kafka_event_DescribeTopics_result(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_DescribeCluster_result_t* rd_kafka_event_DescribeCluster_result(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_DeleteGroups_result_t* rd_kafka_event_DeleteGroups_result(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_DeleteConsumerGroupOffsets_result_t* rd_kafka_event_DeleteConsumerGroupOffsets_result(
    rd_kafka_event_t*);
RD_EXPORT const rd_kafka_CreateAcls_result_t* rd_kafka_event_CreateAcls_result(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_DescribeAcls_result_t* rd_kafka_event_DescribeAcls_result(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_DeleteAcls_result_t* rd_kafka_event_DeleteAcls_result(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_ListConsumerGroupOffsets_result_t* rd_kafka_event_ListConsumerGroupOffsets_result(
    rd_kafka_event_t*);
RD_EXPORT const rd_kafka_AlterConsumerGroupOffsets_result_t* rd_kafka_event_AlterConsumerGroupOffsets_result(
    rd_kafka_event_t*);
RD_EXPORT const rd_kafka_ListOffsets_result_t* rd_kafka_event_ListOffsets_result(rd_kafka_event_t*);
RD_EXPORT const rd_kafka_DescribeUserScramCredentials_result_t* rd_kafka_event_DescribeUserScramCredentials_result(
    rd_kafka_event_t*);
RD_EXPORT const rd_kafka_AlterUserScramCredentials_result_t* rd_kafka_event_AlterUserScramCredentials_result(
    rd_kafka_event_t*);
RD_EXPORT const rd_kafka_ElectLeaders_result_t* rd_kafka_event_ElectLeaders_result(rd_kafka_event_t*);

/* --- interceptors */

RD_EXPORT rd_kafka_resp_err_t rd_kafka_conf_interceptor_add_on_conf_set(rd_kafka_conf_t*, const char* name,
                                                                        rd_kafka_interceptor_f_on_conf_set_t*,
                                                                        void* opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_conf_interceptor_add_on_conf_dup(rd_kafka_conf_t*, const char* name,
                                                                        rd_kafka_interceptor_f_on_conf_dup_t*,
                                                                        void* opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_conf_interceptor_add_on_conf_destroy(rd_kafka_conf_t*, const char* name,
                                                                            rd_kafka_interceptor_f_on_conf_destroy_t*,
                                                                            void* opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_conf_interceptor_add_on_new(rd_kafka_conf_t*, const char* name,
                                                                   rd_kafka_interceptor_f_on_new_t*, void* opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_interceptor_add_on_destroy(rd_kafka_t*, const char* name,
                                                                  rd_kafka_interceptor_f_on_destroy_t*, void* opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_interceptor_add_on_send(rd_kafka_t*, const char* name,
                                                               rd_kafka_interceptor_f_on_send_t*, void* opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_interceptor_add_on_acknowledgement(rd_kafka_t*, const char* name,
                                                                          rd_kafka_interceptor_f_on_acknowledgement_t*,
                                                                          void* opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_interceptor_add_on_consume(rd_kafka_t*, const char* name,
                                                                  rd_kafka_interceptor_f_on_consume_t*, void* opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_interceptor_add_on_commit(rd_kafka_t*, const char* name,
                                                                 rd_kafka_interceptor_f_on_commit_t*, void* opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_interceptor_add_on_request_sent(rd_kafka_t*, const char* name,
                                                                       rd_kafka_interceptor_f_on_request_sent_t*,
                                                                       void* opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_interceptor_add_on_response_received(
    rd_kafka_t*, const char* name, rd_kafka_interceptor_f_on_response_received_t*, void* opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_interceptor_add_on_thread_start(rd_kafka_t*, const char* name,
                                                                       rd_kafka_interceptor_f_on_thread_start_t*,
                                                                       void* opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_interceptor_add_on_thread_exit(rd_kafka_t*, const char* name,
                                                                      rd_kafka_interceptor_f_on_thread_exit_t*,
                                                                      void* opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_interceptor_add_on_broker_state_change(
    rd_kafka_t*, const char* name, rd_kafka_interceptor_f_on_broker_state_change_t*, void* opaque);

/* --- results of administration */

RD_EXPORT rd_kafka_resp_err_t rd_kafka_topic_result_error(const rd_kafka_topic_result_t*);
RD_EXPORT const char* rd_kafka_topic_result_error_string(const rd_kafka_topic_result_t*);
RD_EXPORT const char* rd_kafka_topic_result_name(const rd_kafka_topic_result_t*);
RD_EXPORT const rd_kafka_error_t* rd_kafka_group_result_error(const rd_kafka_group_result_t*);
RD_EXPORT const char* rd_kafka_group_result_name(const rd_kafka_group_result_t*);
RD_EXPORT const rd_kafka_topic_partition_list_t* rd_kafka_group_result_partitions(const rd_kafka_group_result_t*);
RD_EXPORT const rd_kafka_topic_partition_t* rd_kafka_topic_partition_result_partition(
    const rd_kafka_topic_partition_result_t*);
RD_EXPORT const rd_kafka_error_t* rd_kafka_topic_partition_result_error(const rd_kafka_topic_partition_result_t*);
RD_EXPORT const rd_kafka_error_t* rd_kafka_acl_result_error(const rd_kafka_acl_result_t*);

/* --- administration
 * Each call ends with an event in the queue that it was given. What an event returns lives as long as the event. */

RD_EXPORT rd_kafka_AdminOptions_t* rd_kafka_AdminOptions_new(rd_kafka_t*, rd_kafka_admin_op_t for_api);
RD_EXPORT void rd_kafka_AdminOptions_destroy(rd_kafka_AdminOptions_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_AdminOptions_set_request_timeout(rd_kafka_AdminOptions_t*, int timeout_ms,
                                                                        char* text, size_t text_size);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_AdminOptions_set_operation_timeout(rd_kafka_AdminOptions_t*, int timeout_ms,
                                                                          char* text, size_t text_size);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_AdminOptions_set_validate_only(rd_kafka_AdminOptions_t*, int yes, char* text,
                                                                      size_t text_size);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_AdminOptions_set_broker(rd_kafka_AdminOptions_t*, int32_t broker_id, char* text,
                                                               size_t text_size);
RD_EXPORT rd_kafka_error_t* rd_kafka_AdminOptions_set_require_stable_offsets(rd_kafka_AdminOptions_t*, int yes);
RD_EXPORT rd_kafka_error_t* rd_kafka_AdminOptions_set_include_authorized_operations(rd_kafka_AdminOptions_t*, int yes);
RD_EXPORT rd_kafka_error_t* rd_kafka_AdminOptions_set_match_consumer_group_states(
    rd_kafka_AdminOptions_t*, const rd_kafka_consumer_group_state_t*, size_t consumer_group_states_count);
RD_EXPORT rd_kafka_error_t* rd_kafka_AdminOptions_set_match_consumer_group_types(rd_kafka_AdminOptions_t*,
                                                                                 const rd_kafka_consumer_group_type_t*,
                                                                                 size_t consumer_group_types_count);
RD_EXPORT rd_kafka_error_t* rd_kafka_AdminOptions_set_isolation_level(rd_kafka_AdminOptions_t*,
                                                                      rd_kafka_IsolationLevel_t value);
RD_EXPORT void rd_kafka_AdminOptions_set_opaque(rd_kafka_AdminOptions_t*, void* opaque);
RD_EXPORT rd_kafka_NewTopic_t* rd_kafka_NewTopic_new(const char* topic, int num_partitions, int replication_factor,
                                                     char* text, size_t text_size);
RD_EXPORT void rd_kafka_NewTopic_destroy(rd_kafka_NewTopic_t*);
RD_EXPORT void rd_kafka_NewTopic_destroy_array(rd_kafka_NewTopic_t**, size_t new_topic_count);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_NewTopic_set_replica_assignment(rd_kafka_NewTopic_t*, int32_t partition,
                                                                       int32_t* broker_ids, size_t broker_id_count,
                                                                       char* text, size_t text_size);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_NewTopic_set_config(rd_kafka_NewTopic_t*, const char* name, const char* value);
RD_EXPORT void rd_kafka_CreateTopics(rd_kafka_t*, rd_kafka_NewTopic_t**, size_t new_topic_count,
                                     const rd_kafka_AdminOptions_t*, rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_topic_result_t** rd_kafka_CreateTopics_result_topics(const rd_kafka_CreateTopics_result_t*,
                                                                              size_t* count);
RD_EXPORT rd_kafka_DeleteTopic_t* rd_kafka_DeleteTopic_new(const char* topic);
RD_EXPORT void rd_kafka_DeleteTopic_destroy(rd_kafka_DeleteTopic_t*);
RD_EXPORT void rd_kafka_DeleteTopic_destroy_array(rd_kafka_DeleteTopic_t**, size_t del_topic_count);
RD_EXPORT void rd_kafka_DeleteTopics(rd_kafka_t*, rd_kafka_DeleteTopic_t**, size_t del_topic_count,
                                     const rd_kafka_AdminOptions_t*, rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_topic_result_t** rd_kafka_DeleteTopics_result_topics(const rd_kafka_DeleteTopics_result_t*,
                                                                              size_t* count);
RD_EXPORT rd_kafka_NewPartitions_t* rd_kafka_NewPartitions_new(const char* topic, size_t count, char* text,
                                                               size_t text_size);
RD_EXPORT void rd_kafka_NewPartitions_destroy(rd_kafka_NewPartitions_t*);
RD_EXPORT void rd_kafka_NewPartitions_destroy_array(rd_kafka_NewPartitions_t**, size_t new_parts_count);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_NewPartitions_set_replica_assignment(rd_kafka_NewPartitions_t*, int32_t index,
                                                                            int32_t* broker_ids, size_t broker_id_count,
                                                                            char* text, size_t text_size);
RD_EXPORT void rd_kafka_CreatePartitions(rd_kafka_t*, rd_kafka_NewPartitions_t**, size_t new_parts_count,
                                         const rd_kafka_AdminOptions_t*, rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_topic_result_t** rd_kafka_CreatePartitions_result_topics(
    const rd_kafka_CreatePartitions_result_t*, size_t* count);
RD_EXPORT const char* rd_kafka_ConfigSource_name(rd_kafka_ConfigSource_t source);
RD_EXPORT const char* rd_kafka_ConfigEntry_name(const rd_kafka_ConfigEntry_t*);
RD_EXPORT const char* rd_kafka_ConfigEntry_value(const rd_kafka_ConfigEntry_t*);
RD_EXPORT rd_kafka_ConfigSource_t rd_kafka_ConfigEntry_source(const rd_kafka_ConfigEntry_t*);
RD_EXPORT int rd_kafka_ConfigEntry_is_read_only(const rd_kafka_ConfigEntry_t*);
RD_EXPORT int rd_kafka_ConfigEntry_is_default(const rd_kafka_ConfigEntry_t*);
RD_EXPORT int rd_kafka_ConfigEntry_is_sensitive(const rd_kafka_ConfigEntry_t*);
RD_EXPORT int rd_kafka_ConfigEntry_is_synonym(const rd_kafka_ConfigEntry_t*);
RD_EXPORT const rd_kafka_ConfigEntry_t** rd_kafka_ConfigEntry_synonyms(const rd_kafka_ConfigEntry_t*, size_t* count);
RD_EXPORT const char* rd_kafka_ResourcePatternType_name(rd_kafka_ResourcePatternType_t resource_pattern_type);
RD_EXPORT const char* rd_kafka_ResourceType_name(rd_kafka_ResourceType_t type);
RD_EXPORT rd_kafka_ConfigResource_t* rd_kafka_ConfigResource_new(rd_kafka_ResourceType_t type, const char* name);
RD_EXPORT void rd_kafka_ConfigResource_destroy(rd_kafka_ConfigResource_t*);
RD_EXPORT void rd_kafka_ConfigResource_destroy_array(rd_kafka_ConfigResource_t**, size_t config_count);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_ConfigResource_set_config(rd_kafka_ConfigResource_t*, const char* name,
                                                                 const char* value);
RD_EXPORT rd_kafka_error_t* rd_kafka_ConfigResource_add_incremental_config(rd_kafka_ConfigResource_t*, const char* name,
                                                                           rd_kafka_AlterConfigOpType_t op_type,
                                                                           const char* value);
RD_EXPORT const rd_kafka_ConfigEntry_t** rd_kafka_ConfigResource_configs(const rd_kafka_ConfigResource_t*,
                                                                         size_t* count);
RD_EXPORT rd_kafka_ResourceType_t rd_kafka_ConfigResource_type(const rd_kafka_ConfigResource_t*);
RD_EXPORT const char* rd_kafka_ConfigResource_name(const rd_kafka_ConfigResource_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_ConfigResource_error(const rd_kafka_ConfigResource_t*);
RD_EXPORT const char* rd_kafka_ConfigResource_error_string(const rd_kafka_ConfigResource_t*);
RD_EXPORT void rd_kafka_AlterConfigs(rd_kafka_t*, rd_kafka_ConfigResource_t**, size_t config_count,
                                     const rd_kafka_AdminOptions_t*, rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_ConfigResource_t** rd_kafka_AlterConfigs_result_resources(
    const rd_kafka_AlterConfigs_result_t*, size_t* count);
RD_EXPORT void rd_kafka_IncrementalAlterConfigs(rd_kafka_t*, rd_kafka_ConfigResource_t**, size_t config_count,
                                                const rd_kafka_AdminOptions_t*, rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_ConfigResource_t** rd_kafka_IncrementalAlterConfigs_result_resources(
    const rd_kafka_IncrementalAlterConfigs_result_t*, size_t* count);
RD_EXPORT void rd_kafka_DescribeConfigs(rd_kafka_t*, rd_kafka_ConfigResource_t**, size_t config_count,
                                        const rd_kafka_AdminOptions_t*, rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_ConfigResource_t** rd_kafka_DescribeConfigs_result_resources(
    const rd_kafka_DescribeConfigs_result_t*, size_t* count);
RD_EXPORT rd_kafka_DeleteRecords_t* rd_kafka_DeleteRecords_new(const rd_kafka_topic_partition_list_t*);
RD_EXPORT void rd_kafka_DeleteRecords_destroy(rd_kafka_DeleteRecords_t*);
RD_EXPORT void rd_kafka_DeleteRecords_destroy_array(rd_kafka_DeleteRecords_t**, size_t del_record_count);
RD_EXPORT void rd_kafka_DeleteRecords(rd_kafka_t*, rd_kafka_DeleteRecords_t**, size_t del_record_count,
                                      const rd_kafka_AdminOptions_t*, rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_topic_partition_list_t* rd_kafka_DeleteRecords_result_offsets(
    const rd_kafka_DeleteRecords_result_t*);
RD_EXPORT rd_kafka_TopicCollection_t* rd_kafka_TopicCollection_of_topic_names(const char** topics, size_t topics_count);
RD_EXPORT void rd_kafka_TopicCollection_destroy(rd_kafka_TopicCollection_t*);
RD_EXPORT void rd_kafka_DescribeTopics(rd_kafka_t*, const rd_kafka_TopicCollection_t*, const rd_kafka_AdminOptions_t*,
                                       rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_TopicDescription_t** rd_kafka_DescribeTopics_result_topics(
    const rd_kafka_DescribeTopics_result_t*, size_t* count);
RD_EXPORT const rd_kafka_TopicPartitionInfo_t** rd_kafka_TopicDescription_partitions(const rd_kafka_TopicDescription_t*,
                                                                                     size_t* count);
RD_EXPORT int rd_kafka_TopicPartitionInfo_partition(const rd_kafka_TopicPartitionInfo_t*);
RD_EXPORT const rd_kafka_Node_t* rd_kafka_TopicPartitionInfo_leader(const rd_kafka_TopicPartitionInfo_t*);
RD_EXPORT const rd_kafka_Node_t** rd_kafka_TopicPartitionInfo_isr(const rd_kafka_TopicPartitionInfo_t*, size_t* count);
RD_EXPORT const rd_kafka_Node_t** rd_kafka_TopicPartitionInfo_replicas(const rd_kafka_TopicPartitionInfo_t*,
                                                                       size_t* count);
RD_EXPORT const rd_kafka_AclOperation_t* rd_kafka_TopicDescription_authorized_operations(
    const rd_kafka_TopicDescription_t*, size_t* count);
RD_EXPORT const char* rd_kafka_TopicDescription_name(const rd_kafka_TopicDescription_t*);
RD_EXPORT const rd_kafka_Uuid_t* rd_kafka_TopicDescription_topic_id(const rd_kafka_TopicDescription_t*);
RD_EXPORT int rd_kafka_TopicDescription_is_internal(const rd_kafka_TopicDescription_t*);
RD_EXPORT const rd_kafka_error_t* rd_kafka_TopicDescription_error(const rd_kafka_TopicDescription_t*);
RD_EXPORT void rd_kafka_DescribeCluster(rd_kafka_t*, const rd_kafka_AdminOptions_t*, rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_Node_t** rd_kafka_DescribeCluster_result_nodes(const rd_kafka_DescribeCluster_result_t*,
                                                                        size_t* count);
RD_EXPORT const rd_kafka_AclOperation_t* rd_kafka_DescribeCluster_result_authorized_operations(
    const rd_kafka_DescribeCluster_result_t*, size_t* count);
RD_EXPORT const rd_kafka_Node_t* rd_kafka_DescribeCluster_result_controller(const rd_kafka_DescribeCluster_result_t*);
RD_EXPORT const char* rd_kafka_DescribeCluster_result_cluster_id(const rd_kafka_DescribeCluster_result_t*);
RD_EXPORT void rd_kafka_ListConsumerGroups(rd_kafka_t*, const rd_kafka_AdminOptions_t*, rd_kafka_queue_t*);
RD_EXPORT const char* rd_kafka_ConsumerGroupListing_group_id(const rd_kafka_ConsumerGroupListing_t*);
RD_EXPORT int rd_kafka_ConsumerGroupListing_is_simple_consumer_group(const rd_kafka_ConsumerGroupListing_t*);
RD_EXPORT rd_kafka_consumer_group_state_t rd_kafka_ConsumerGroupListing_state(const rd_kafka_ConsumerGroupListing_t*);
RD_EXPORT rd_kafka_consumer_group_type_t rd_kafka_ConsumerGroupListing_type(const rd_kafka_ConsumerGroupListing_t*);
RD_EXPORT const rd_kafka_ConsumerGroupListing_t** rd_kafka_ListConsumerGroups_result_valid(
    const rd_kafka_ListConsumerGroups_result_t*, size_t* count);
RD_EXPORT const rd_kafka_error_t** rd_kafka_ListConsumerGroups_result_errors(
    const rd_kafka_ListConsumerGroups_result_t*, size_t* count);
RD_EXPORT void rd_kafka_DescribeConsumerGroups(rd_kafka_t*, const char** groups, size_t groups_count,
                                               const rd_kafka_AdminOptions_t*, rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_ConsumerGroupDescription_t** rd_kafka_DescribeConsumerGroups_result_groups(
    const rd_kafka_DescribeConsumerGroups_result_t*, size_t* count);
RD_EXPORT const char* rd_kafka_ConsumerGroupDescription_group_id(const rd_kafka_ConsumerGroupDescription_t*);
RD_EXPORT const rd_kafka_error_t* rd_kafka_ConsumerGroupDescription_error(const rd_kafka_ConsumerGroupDescription_t*);
RD_EXPORT int rd_kafka_ConsumerGroupDescription_is_simple_consumer_group(const rd_kafka_ConsumerGroupDescription_t*);
RD_EXPORT const char* rd_kafka_ConsumerGroupDescription_partition_assignor(const rd_kafka_ConsumerGroupDescription_t*);
RD_EXPORT const rd_kafka_AclOperation_t* rd_kafka_ConsumerGroupDescription_authorized_operations(
    const rd_kafka_ConsumerGroupDescription_t*, size_t* count);
RD_EXPORT rd_kafka_consumer_group_state_t
rd_kafka_ConsumerGroupDescription_state(const rd_kafka_ConsumerGroupDescription_t*);
RD_EXPORT const rd_kafka_Node_t* rd_kafka_ConsumerGroupDescription_coordinator(
    const rd_kafka_ConsumerGroupDescription_t*);
RD_EXPORT rd_kafka_consumer_group_type_t
rd_kafka_ConsumerGroupDescription_type(const rd_kafka_ConsumerGroupDescription_t*);
RD_EXPORT size_t rd_kafka_ConsumerGroupDescription_member_count(const rd_kafka_ConsumerGroupDescription_t*);
RD_EXPORT const rd_kafka_MemberDescription_t* rd_kafka_ConsumerGroupDescription_member(
    const rd_kafka_ConsumerGroupDescription_t*, size_t index);
RD_EXPORT const char* rd_kafka_MemberDescription_client_id(const rd_kafka_MemberDescription_t*);
RD_EXPORT const char* rd_kafka_MemberDescription_group_instance_id(const rd_kafka_MemberDescription_t*);
RD_EXPORT const char* rd_kafka_MemberDescription_consumer_id(const rd_kafka_MemberDescription_t*);
RD_EXPORT const char* rd_kafka_MemberDescription_host(const rd_kafka_MemberDescription_t*);
RD_EXPORT const rd_kafka_MemberAssignment_t* rd_kafka_MemberDescription_assignment(const rd_kafka_MemberDescription_t*);
RD_EXPORT const rd_kafka_topic_partition_list_t* rd_kafka_MemberAssignment_partitions(
    const rd_kafka_MemberAssignment_t*);
RD_EXPORT const rd_kafka_MemberAssignment_t* rd_kafka_MemberDescription_target_assignment(
    const rd_kafka_MemberDescription_t*);
RD_EXPORT rd_kafka_DeleteGroup_t* rd_kafka_DeleteGroup_new(const char* group);
RD_EXPORT void rd_kafka_DeleteGroup_destroy(rd_kafka_DeleteGroup_t*);
RD_EXPORT void rd_kafka_DeleteGroup_destroy_array(rd_kafka_DeleteGroup_t**, size_t del_group_count);
RD_EXPORT void rd_kafka_DeleteGroups(rd_kafka_t*, rd_kafka_DeleteGroup_t**, size_t del_group_count,
                                     const rd_kafka_AdminOptions_t*, rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_group_result_t** rd_kafka_DeleteGroups_result_groups(const rd_kafka_DeleteGroups_result_t*,
                                                                              size_t* count);
RD_EXPORT rd_kafka_ListConsumerGroupOffsets_t* rd_kafka_ListConsumerGroupOffsets_new(
    const char* group_id, const rd_kafka_topic_partition_list_t*);
RD_EXPORT void rd_kafka_ListConsumerGroupOffsets_destroy(rd_kafka_ListConsumerGroupOffsets_t*);
RD_EXPORT void rd_kafka_ListConsumerGroupOffsets_destroy_array(rd_kafka_ListConsumerGroupOffsets_t**,
                                                               size_t list_grpoffset_count);
RD_EXPORT void rd_kafka_ListConsumerGroupOffsets(rd_kafka_t*, rd_kafka_ListConsumerGroupOffsets_t**,
                                                 size_t list_grpoffsets_count, const rd_kafka_AdminOptions_t*,
                                                 rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_group_result_t** rd_kafka_ListConsumerGroupOffsets_result_groups(
    const rd_kafka_ListConsumerGroupOffsets_result_t*, size_t* count);
RD_EXPORT rd_kafka_AlterConsumerGroupOffsets_t* rd_kafka_AlterConsumerGroupOffsets_new(
    const char* group_id, const rd_kafka_topic_partition_list_t*);
RD_EXPORT void rd_kafka_AlterConsumerGroupOffsets_destroy(rd_kafka_AlterConsumerGroupOffsets_t*);
RD_EXPORT void rd_kafka_AlterConsumerGroupOffsets_destroy_array(rd_kafka_AlterConsumerGroupOffsets_t**,
                                                                size_t alter_grpoffset_count);
RD_EXPORT void rd_kafka_AlterConsumerGroupOffsets(rd_kafka_t*, rd_kafka_AlterConsumerGroupOffsets_t**,
                                                  size_t alter_grpoffsets_count, const rd_kafka_AdminOptions_t*,
                                                  rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_group_result_t** rd_kafka_AlterConsumerGroupOffsets_result_groups(
    const rd_kafka_AlterConsumerGroupOffsets_result_t*, size_t* count);
RD_EXPORT rd_kafka_DeleteConsumerGroupOffsets_t* rd_kafka_DeleteConsumerGroupOffsets_new(
    const char* group, const rd_kafka_topic_partition_list_t*);
RD_EXPORT void rd_kafka_DeleteConsumerGroupOffsets_destroy(rd_kafka_DeleteConsumerGroupOffsets_t*);
RD_EXPORT void rd_kafka_DeleteConsumerGroupOffsets_destroy_array(rd_kafka_DeleteConsumerGroupOffsets_t**,
                                                                 size_t del_grpoffset_count);
RD_EXPORT void rd_kafka_DeleteConsumerGroupOffsets(rd_kafka_t*, rd_kafka_DeleteConsumerGroupOffsets_t**,
                                                   size_t del_grpoffsets_count, const rd_kafka_AdminOptions_t*,
                                                   rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_group_result_t** rd_kafka_DeleteConsumerGroupOffsets_result_groups(
    const rd_kafka_DeleteConsumerGroupOffsets_result_t*, size_t* count);
RD_EXPORT const rd_kafka_topic_partition_t* rd_kafka_ListOffsetsResultInfo_topic_partition(
    const rd_kafka_ListOffsetsResultInfo_t*);
RD_EXPORT int64_t rd_kafka_ListOffsetsResultInfo_timestamp(const rd_kafka_ListOffsetsResultInfo_t*);
RD_EXPORT const rd_kafka_ListOffsetsResultInfo_t** rd_kafka_ListOffsets_result_infos(
    const rd_kafka_ListOffsets_result_t*, size_t* count);
RD_EXPORT void rd_kafka_ListOffsets(rd_kafka_t*, rd_kafka_topic_partition_list_t*, const rd_kafka_AdminOptions_t*,
                                    rd_kafka_queue_t*);
RD_EXPORT rd_kafka_ScramMechanism_t rd_kafka_ScramCredentialInfo_mechanism(const rd_kafka_ScramCredentialInfo_t*);
RD_EXPORT int32_t rd_kafka_ScramCredentialInfo_iterations(const rd_kafka_ScramCredentialInfo_t*);
RD_EXPORT const char* rd_kafka_UserScramCredentialsDescription_user(const rd_kafka_UserScramCredentialsDescription_t*);
RD_EXPORT const rd_kafka_error_t* rd_kafka_UserScramCredentialsDescription_error(
    const rd_kafka_UserScramCredentialsDescription_t*);
RD_EXPORT size_t
rd_kafka_UserScramCredentialsDescription_scramcredentialinfo_count(const rd_kafka_UserScramCredentialsDescription_t*);
RD_EXPORT const rd_kafka_ScramCredentialInfo_t* rd_kafka_UserScramCredentialsDescription_scramcredentialinfo(
    const rd_kafka_UserScramCredentialsDescription_t*, size_t index);
RD_EXPORT const rd_kafka_UserScramCredentialsDescription_t** rd_kafka_DescribeUserScramCredentials_result_descriptions(
    const rd_kafka_DescribeUserScramCredentials_result_t*, size_t* count);
RD_EXPORT void rd_kafka_DescribeUserScramCredentials(rd_kafka_t*, const char** users, size_t user_count,
                                                     const rd_kafka_AdminOptions_t*, rd_kafka_queue_t*);
RD_EXPORT rd_kafka_UserScramCredentialAlteration_t* rd_kafka_UserScramCredentialUpsertion_new(
    const char* username, rd_kafka_ScramMechanism_t mechanism, int32_t iterations, const unsigned char* password,
    size_t password_size, const unsigned char* salt, size_t salt_size);
RD_EXPORT rd_kafka_UserScramCredentialAlteration_t* rd_kafka_UserScramCredentialDeletion_new(
    const char* username, rd_kafka_ScramMechanism_t mechanism);
RD_EXPORT void rd_kafka_UserScramCredentialAlteration_destroy(rd_kafka_UserScramCredentialAlteration_t*);
RD_EXPORT void rd_kafka_UserScramCredentialAlteration_destroy_array(rd_kafka_UserScramCredentialAlteration_t**,
                                                                    size_t alteration_count);
RD_EXPORT const char* rd_kafka_AlterUserScramCredentials_result_response_user(
    const rd_kafka_AlterUserScramCredentials_result_response_t*);
RD_EXPORT const rd_kafka_error_t* rd_kafka_AlterUserScramCredentials_result_response_error(
    const rd_kafka_AlterUserScramCredentials_result_response_t*);
RD_EXPORT const rd_kafka_AlterUserScramCredentials_result_response_t**
rd_kafka_AlterUserScramCredentials_result_responses(const rd_kafka_AlterUserScramCredentials_result_t*, size_t* count);
RD_EXPORT void rd_kafka_AlterUserScramCredentials(rd_kafka_t*, rd_kafka_UserScramCredentialAlteration_t**,
                                                  size_t alteration_count, const rd_kafka_AdminOptions_t*,
                                                  rd_kafka_queue_t*);
RD_EXPORT const char* rd_kafka_AclOperation_name(rd_kafka_AclOperation_t operation);
RD_EXPORT const char* rd_kafka_AclPermissionType_name(rd_kafka_AclPermissionType_t type);
RD_EXPORT rd_kafka_AclBinding_t* rd_kafka_AclBinding_new(rd_kafka_ResourceType_t type, const char* name,
                                                         rd_kafka_ResourcePatternType_t resource_pattern_type,
                                                         const char* principal, const char* host,
                                                         rd_kafka_AclOperation_t operation,
                                                         rd_kafka_AclPermissionType_t permission_type, char* text,
                                                         size_t text_size);
RD_EXPORT rd_kafka_AclBindingFilter_t* rd_kafka_AclBindingFilter_new(
    rd_kafka_ResourceType_t type, const char* name, rd_kafka_ResourcePatternType_t resource_pattern_type,
    const char* principal, const char* host, rd_kafka_AclOperation_t operation,
    rd_kafka_AclPermissionType_t permission_type, char* text, size_t text_size);
RD_EXPORT rd_kafka_ResourceType_t rd_kafka_AclBinding_restype(const rd_kafka_AclBinding_t*);
RD_EXPORT const char* rd_kafka_AclBinding_name(const rd_kafka_AclBinding_t*);
RD_EXPORT const char* rd_kafka_AclBinding_principal(const rd_kafka_AclBinding_t*);
RD_EXPORT const char* rd_kafka_AclBinding_host(const rd_kafka_AclBinding_t*);
RD_EXPORT rd_kafka_AclOperation_t rd_kafka_AclBinding_operation(const rd_kafka_AclBinding_t*);
RD_EXPORT rd_kafka_AclPermissionType_t rd_kafka_AclBinding_permission_type(const rd_kafka_AclBinding_t*);
RD_EXPORT rd_kafka_ResourcePatternType_t rd_kafka_AclBinding_resource_pattern_type(const rd_kafka_AclBinding_t*);
RD_EXPORT const rd_kafka_error_t* rd_kafka_AclBinding_error(const rd_kafka_AclBinding_t*);
RD_EXPORT void rd_kafka_AclBinding_destroy(rd_kafka_AclBinding_t*);
RD_EXPORT void rd_kafka_AclBinding_destroy_array(rd_kafka_AclBinding_t**, size_t acl_bindings_count);
RD_EXPORT const rd_kafka_acl_result_t** rd_kafka_CreateAcls_result_acls(const rd_kafka_CreateAcls_result_t*,
                                                                        size_t* count);
RD_EXPORT void rd_kafka_CreateAcls(rd_kafka_t*, rd_kafka_AclBinding_t**, size_t new_acls_count,
                                   const rd_kafka_AdminOptions_t*, rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_AclBinding_t** rd_kafka_DescribeAcls_result_acls(const rd_kafka_DescribeAcls_result_t*,
                                                                          size_t* count);
RD_EXPORT void rd_kafka_DescribeAcls(rd_kafka_t*, rd_kafka_AclBindingFilter_t*, const rd_kafka_AdminOptions_t*,
                                     rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_DeleteAcls_result_response_t** rd_kafka_DeleteAcls_result_responses(
    const rd_kafka_DeleteAcls_result_t*, size_t* count);
RD_EXPORT const rd_kafka_error_t* rd_kafka_DeleteAcls_result_response_error(
    const rd_kafka_DeleteAcls_result_response_t*);
RD_EXPORT const rd_kafka_AclBinding_t** rd_kafka_DeleteAcls_result_response_matching_acls(
    const rd_kafka_DeleteAcls_result_response_t*, size_t* matching_acls_count);
RD_EXPORT void rd_kafka_DeleteAcls(rd_kafka_t*, rd_kafka_AclBindingFilter_t**, size_t del_acls_count,
                                   const rd_kafka_AdminOptions_t*, rd_kafka_queue_t*);
RD_EXPORT rd_kafka_ElectLeaders_t* rd_kafka_ElectLeaders_new(rd_kafka_ElectionType_t election_type,
                                                             rd_kafka_topic_partition_list_t*);
RD_EXPORT void rd_kafka_ElectLeaders_destroy(rd_kafka_ElectLeaders_t*);
RD_EXPORT void rd_kafka_ElectLeaders(rd_kafka_t*, rd_kafka_ElectLeaders_t*, const rd_kafka_AdminOptions_t*,
                                     rd_kafka_queue_t*);
RD_EXPORT const rd_kafka_topic_partition_result_t** rd_kafka_ElectLeaders_result_partitions(
    const rd_kafka_ElectLeaders_result_t*, size_t* count);

/* --- share groups */

RD_EXPORT rd_kafka_queue_t* rd_kafka_share_queue_get_sasl(rd_kafka_share_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_share_oauthbearer_set_token(rd_kafka_share_t*, const char* token,
                                                                   int64_t expires_ms, const char* principal,
                                                                   const char** extensions, size_t extension_count,
                                                                   char* text, size_t text_size);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_share_oauthbearer_set_token_failure(rd_kafka_share_t*, const char* text);
RD_EXPORT size_t rd_kafka_share_partition_offsets_list_count(const rd_kafka_share_partition_offsets_list_t*);
RD_EXPORT const rd_kafka_share_partition_offsets_t* rd_kafka_share_partition_offsets_list_get(
    const rd_kafka_share_partition_offsets_list_t*, size_t index);
RD_EXPORT void rd_kafka_share_partition_offsets_list_destroy(rd_kafka_share_partition_offsets_list_t*);
RD_EXPORT const rd_kafka_topic_partition_t* rd_kafka_share_partition_offsets_partition(
    const rd_kafka_share_partition_offsets_t*);
RD_EXPORT const int64_t* rd_kafka_share_partition_offsets_offsets(const rd_kafka_share_partition_offsets_t*);
RD_EXPORT size_t rd_kafka_share_partition_offsets_offsets_cnt(const rd_kafka_share_partition_offsets_t*);
RD_EXPORT rd_kafka_share_t* rd_kafka_share_consumer_new(rd_kafka_conf_t*, char* text, size_t text_size);
RD_EXPORT rd_kafka_error_t* rd_kafka_share_set_acknowledgement_commit_cb(
    rd_kafka_share_t*,
    void (*)(rd_kafka_share_t*, rd_kafka_share_partition_offsets_list_t*, rd_kafka_resp_err_t, void*), void* opaque);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_share_subscribe(rd_kafka_share_t*, const rd_kafka_topic_partition_list_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_share_unsubscribe(rd_kafka_share_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_share_subscription(rd_kafka_share_t*, rd_kafka_topic_partition_list_t**);
RD_EXPORT rd_kafka_error_t* rd_kafka_share_poll(rd_kafka_share_t*, int timeout_ms, rd_kafka_messages_t**);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_share_acknowledge(rd_kafka_share_t*, const rd_kafka_message_t*);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_share_acknowledge_type(rd_kafka_share_t*, const rd_kafka_message_t*,
                                                              rd_kafka_share_AcknowledgeType_t type);
RD_EXPORT rd_kafka_resp_err_t rd_kafka_share_acknowledge_offset(rd_kafka_share_t*, const char* topic, int32_t partition,
                                                                int64_t offset, rd_kafka_share_AcknowledgeType_t type);
RD_EXPORT rd_kafka_error_t* rd_kafka_share_commit_async(rd_kafka_share_t*);
RD_EXPORT rd_kafka_error_t* rd_kafka_share_commit_sync(rd_kafka_share_t*, int timeout_ms,
                                                       rd_kafka_topic_partition_list_t**);
RD_EXPORT rd_kafka_error_t* rd_kafka_share_consumer_close(rd_kafka_share_t*);
RD_EXPORT rd_kafka_error_t* rd_kafka_share_consumer_close_queue(rd_kafka_share_t*, rd_kafka_queue_t*);
RD_EXPORT int rd_kafka_share_consumer_closed(rd_kafka_share_t*);
RD_EXPORT rd_kafka_error_t* rd_kafka_share_destroy(rd_kafka_share_t*);
RD_EXPORT rd_kafka_error_t* rd_kafka_share_destroy_flags(rd_kafka_share_t*, int flags);
RD_EXPORT rd_kafka_error_t* rd_kafka_share_set_log_queue(rd_kafka_share_t*, rd_kafka_queue_t*);
RD_EXPORT rd_kafka_error_t* rd_kafka_share_sasl_background_callbacks_enable(rd_kafka_share_t*);
RD_EXPORT rd_kafka_error_t* rd_kafka_share_sasl_set_credentials(rd_kafka_share_t*, const char* username,
                                                                const char* password);

#ifdef __cplusplus
}
#endif

#endif
