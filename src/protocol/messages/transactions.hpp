// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/messages/parts.hpp"
#include "protocol/schema.hpp"

namespace kafka::protocol {

/// A topic by its name, and since version 6 by its id.
template <class Part>
struct txn_offsets_topic {
  std::string name{};
  std::vector<Part> partitions{};
  uuid topic_id{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("Name", self.name, until(5), ignorable);
    visit("TopicId", self.topic_id, since(6), ignorable);
    visit("Partitions", self.partitions);
  }
};

struct init_producer_id_response;

/// Gives a producer its id and epoch (KIP-98). Version 6 (two-phase commit, KIP-939) is unstable and never negotiated.
struct init_producer_id_request {
  static constexpr const char* name = "InitProducerIdRequest";
  static constexpr api_spec api{
      .key = api_key::init_producer_id, .versions = {0, 6}, .flexible_since = 2, .stable_max = 5};
  using response = init_producer_id_response;

  std::optional<std::string> transactional_id = std::string{};  // null: an idempotent producer only
  // after which the coordinator aborts; unused without a transactional id
  std::int32_t transaction_timeout_ms = 0;
  std::int64_t producer_id = -1;     // of the epoch to bump (KIP-360); -1: none yet
  std::int16_t producer_epoch = -1;  // -1: none yet
  bool enable_2pc = false;           // never abort by time (KIP-939)
  bool keep_prepared_txn = false;    // take over a prepared transaction (KIP-939)
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("TransactionalId", self.transactional_id, empty_by_default);
    visit("TransactionTimeoutMs", self.transaction_timeout_ms);
    visit("ProducerId", self.producer_id, since(3), default_value(-1));
    visit("ProducerEpoch", self.producer_epoch, since(3), default_value(-1));
    visit("Enable2Pc", self.enable_2pc, since(6));
    visit("KeepPreparedTxn", self.keep_prepared_txn, since(6));
  }
};

struct init_producer_id_response {
  static constexpr const char* name = "InitProducerIdResponse";
  static constexpr api_spec api = init_producer_id_request::api;

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  std::int64_t producer_id = -1;
  std::int16_t producer_epoch = 0;
  std::int64_t ongoing_txn_producer_id = -1;  // -1: no prepared transaction
  std::int16_t ongoing_txn_producer_epoch = -1;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms, ignorable);
    visit("ErrorCode", self.error_code);
    visit("ProducerId", self.producer_id, default_value(-1));
    visit("ProducerEpoch", self.producer_epoch);
    visit("OngoingTxnProducerId", self.ongoing_txn_producer_id, since(6), default_value(-1));
    visit("OngoingTxnProducerEpoch", self.ongoing_txn_producer_epoch, since(6), default_value(-1));
  }
};

struct add_partitions_to_txn_response;

/// Adds partitions to a transaction. Versions 4 and 5 take many transactions at once and are sent by brokers only.
struct add_partitions_to_txn_request {
  static constexpr const char* name = "AddPartitionsToTxnRequest";
  static constexpr api_spec api{.key = api_key::add_partitions_to_txn, .versions = {0, 5}, .flexible_since = 3};
  using response = add_partitions_to_txn_response;
  using topic = named_topic<std::int32_t>;

  struct transaction {
    std::string transactional_id{};
    std::int64_t producer_id = 0;
    std::int16_t producer_epoch = 0;
    bool verify_only = false;  // ask whether they were added
    std::vector<topic> topics{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("TransactionalId", self.transactional_id);
      visit("ProducerId", self.producer_id);
      visit("ProducerEpoch", self.producer_epoch);
      visit("VerifyOnly", self.verify_only);
      visit("Topics", self.topics);
    }
  };

  std::vector<transaction> transactions{};
  std::string v3_and_below_transactional_id{};
  std::int64_t v3_and_below_producer_id = 0;
  std::int16_t v3_and_below_producer_epoch = 0;
  std::vector<topic> v3_and_below_topics{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("Transactions", self.transactions, since(4));
    visit("V3AndBelowTransactionalId", self.v3_and_below_transactional_id, until(3));
    visit("V3AndBelowProducerId", self.v3_and_below_producer_id, until(3));
    visit("V3AndBelowProducerEpoch", self.v3_and_below_producer_epoch, until(3));
    visit("V3AndBelowTopics", self.v3_and_below_topics, until(3));
  }
};

struct add_partitions_to_txn_response {
  static constexpr const char* name = "AddPartitionsToTxnResponse";
  static constexpr api_spec api = add_partitions_to_txn_request::api;

  struct partition {
    std::int32_t partition_index = 0;
    std::int16_t partition_error_code = 0;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("PartitionIndex", self.partition_index);
      visit("PartitionErrorCode", self.partition_error_code);
    }
  };

  struct topic {
    std::string name{};
    std::vector<partition> results_by_partition{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("ResultsByPartition", self.results_by_partition);
    }
  };

  struct transaction {
    std::string transactional_id{};
    std::vector<topic> topic_results{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("TransactionalId", self.transactional_id);
      visit("TopicResults", self.topic_results);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  std::vector<transaction> results_by_transaction{};
  std::vector<topic> results_by_topic_v3_and_below{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("ErrorCode", self.error_code, since(4), ignorable);
    visit("ResultsByTransaction", self.results_by_transaction, since(4));
    visit("ResultsByTopicV3AndBelow", self.results_by_topic_v3_and_below, until(3));
  }
};

struct add_offsets_to_txn_response;

/// Adds a group's offsets to a transaction.
struct add_offsets_to_txn_request {
  static constexpr const char* name = "AddOffsetsToTxnRequest";
  static constexpr api_spec api{.key = api_key::add_offsets_to_txn, .versions = {0, 4}, .flexible_since = 3};
  using response = add_offsets_to_txn_response;

  std::string transactional_id{};
  std::int64_t producer_id = 0;
  std::int16_t producer_epoch = 0;
  std::string group_id{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("TransactionalId", self.transactional_id);
    visit("ProducerId", self.producer_id);
    visit("ProducerEpoch", self.producer_epoch);
    visit("GroupId", self.group_id);
  }
};

struct add_offsets_to_txn_response {
  static constexpr const char* name = "AddOffsetsToTxnResponse";
  static constexpr api_spec api = add_offsets_to_txn_request::api;

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("ErrorCode", self.error_code);
  }
};

struct txn_offset_commit_response;

/// Stores a group's offsets inside a transaction.
struct txn_offset_commit_request {
  static constexpr const char* name = "TxnOffsetCommitRequest";
  static constexpr api_spec api{.key = api_key::txn_offset_commit, .versions = {0, 6}, .flexible_since = 3};
  using response = txn_offset_commit_response;

  struct partition {
    std::int32_t partition_index = 0;
    std::int64_t committed_offset = 0;         // of the next record to read
    std::int32_t committed_leader_epoch = -1;  // -1: not known
    std::optional<std::string> committed_metadata = std::string{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("PartitionIndex", self.partition_index);
      visit("CommittedOffset", self.committed_offset);
      visit("CommittedLeaderEpoch", self.committed_leader_epoch, since(2), default_value(-1), ignorable);
      visit("CommittedMetadata", self.committed_metadata, empty_by_default);
    }
  };

  using topic = txn_offsets_topic<partition>;

  std::string transactional_id{};
  std::string group_id{};
  std::int64_t producer_id = 0;
  std::int16_t producer_epoch = 0;
  std::int32_t generation_id = -1;  // -1: not a member
  std::string member_id{};
  std::optional<std::string> group_instance_id{};
  std::vector<topic> topics{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("TransactionalId", self.transactional_id);
    visit("GroupId", self.group_id);
    visit("ProducerId", self.producer_id);
    visit("ProducerEpoch", self.producer_epoch);
    visit("GenerationIdOrMemberEpoch", self.generation_id, since(3), default_value(-1));
    visit("MemberId", self.member_id, since(3));
    visit("GroupInstanceId", self.group_instance_id, since(3));
    visit("Topics", self.topics);
  }
};

struct txn_offset_commit_response {
  static constexpr const char* name = "TxnOffsetCommitResponse";
  static constexpr api_spec api = txn_offset_commit_request::api;

  using partition = partition_result;
  using topic = txn_offsets_topic<partition>;

  std::int32_t throttle_time_ms = 0;
  std::vector<topic> topics{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("Topics", self.topics);
  }
};

struct end_txn_response;

/// Commits or aborts a transaction; version 5 returns the next producer id and epoch (KIP-890).
struct end_txn_request {
  static constexpr const char* name = "EndTxnRequest";
  static constexpr api_spec api{.key = api_key::end_txn, .versions = {0, 5}, .flexible_since = 3};
  using response = end_txn_response;

  std::string transactional_id{};
  std::int64_t producer_id = 0;
  std::int16_t producer_epoch = 0;
  bool committed = false;  // false: abort
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("TransactionalId", self.transactional_id);
    visit("ProducerId", self.producer_id);
    visit("ProducerEpoch", self.producer_epoch);
    visit("Committed", self.committed);
  }
};

struct end_txn_response {
  static constexpr const char* name = "EndTxnResponse";
  static constexpr api_spec api = end_txn_request::api;

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  std::int64_t producer_id = -1;  // to use in the next transaction (KIP-890); -1: as before
  std::int16_t producer_epoch = -1;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("ErrorCode", self.error_code);
    visit("ProducerId", self.producer_id, since(5), default_value(-1), ignorable);
    visit("ProducerEpoch", self.producer_epoch, since(5), default_value(-1), ignorable);
  }
};

struct write_txn_markers_response;

/// Ends transactions on single partitions. Coordinators send it, and administrators for transactions that none of them
/// knows (KIP-664).
struct write_txn_markers_request {
  static constexpr const char* name = "WriteTxnMarkersRequest";
  static constexpr api_spec api{.key = api_key::write_txn_markers, .versions = {1, 2}, .flexible_since = 1};
  using response = write_txn_markers_response;
  using topic = topic_indexes;

  struct marker {
    std::int64_t producer_id = 0;
    std::int16_t producer_epoch = 0;
    bool transaction_result = false;  // true: commit
    std::vector<topic> topics{};
    std::int32_t coordinator_epoch = 0;
    std::int8_t transaction_version = 0;  // 2: the epoch grew with the end of the transaction (KIP-1228)
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("ProducerId", self.producer_id);
      visit("ProducerEpoch", self.producer_epoch);
      visit("TransactionResult", self.transaction_result);
      visit("Topics", self.topics);
      visit("CoordinatorEpoch", self.coordinator_epoch);
      visit("TransactionVersion", self.transaction_version, since(2), ignorable);
    }
  };

  std::vector<marker> markers{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) { visit("Markers", self.markers); }
};

struct write_txn_markers_response {
  static constexpr const char* name = "WriteTxnMarkersResponse";
  static constexpr api_spec api = write_txn_markers_request::api;

  using partition = partition_result;
  using topic = named_topic<partition>;

  struct marker {
    std::int64_t producer_id = 0;
    std::vector<topic> topics{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("ProducerId", self.producer_id);
      visit("Topics", self.topics);
    }
  };

  std::vector<marker> markers{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) { visit("Markers", self.markers); }
};

}  // namespace kafka::protocol
