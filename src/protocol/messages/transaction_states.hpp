// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/messages/parts.hpp"
#include "protocol/schema.hpp"

namespace kafka::protocol {

struct describe_producers_response;

/// Producers that are active on partitions (KIP-664).
struct describe_producers_request {
  static constexpr const char* name = "DescribeProducersRequest";
  static constexpr api_spec api{.key = api_key::describe_producers, .versions = {0, 0}, .flexible_since = 0};
  using response = describe_producers_response;
  using topic = topic_indexes;

  std::vector<topic> topics{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) { visit("Topics", self.topics); }
};

struct describe_producers_response {
  static constexpr const char* name = "DescribeProducersResponse";
  static constexpr api_spec api = describe_producers_request::api;

  struct producer {
    std::int64_t producer_id = 0;
    std::int32_t producer_epoch = 0;
    std::int32_t last_sequence = -1;   // -1: none
    std::int64_t last_timestamp = -1;  // -1: none
    std::int32_t coordinator_epoch = 0;
    std::int64_t current_txn_start_offset = -1;  // -1: no open transaction
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("ProducerId", self.producer_id);
      visit("ProducerEpoch", self.producer_epoch);
      visit("LastSequence", self.last_sequence, default_value(-1));
      visit("LastTimestamp", self.last_timestamp, default_value(-1));
      visit("CoordinatorEpoch", self.coordinator_epoch);
      visit("CurrentTxnStartOffset", self.current_txn_start_offset, default_value(-1));
    }
  };

  struct partition {
    std::int32_t partition_index = 0;
    std::int16_t error_code = 0;
    std::optional<std::string> error_message{};
    std::vector<producer> active_producers{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("PartitionIndex", self.partition_index);
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message);
      visit("ActiveProducers", self.active_producers);
    }
  };

  using topic = named_topic<partition>;

  std::int32_t throttle_time_ms = 0;
  std::vector<topic> topics{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("Topics", self.topics);
  }
};

struct describe_transactions_response;

/// State of transactions (KIP-664).
struct describe_transactions_request {
  static constexpr const char* name = "DescribeTransactionsRequest";
  static constexpr api_spec api{.key = api_key::describe_transactions, .versions = {0, 0}, .flexible_since = 0};
  using response = describe_transactions_response;

  std::vector<std::string> transactional_ids{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) { visit("TransactionalIds", self.transactional_ids); }
};

struct describe_transactions_response {
  static constexpr const char* name = "DescribeTransactionsResponse";
  static constexpr api_spec api = describe_transactions_request::api;

  using topic_data = partitions_of_topic<std::int32_t>;

  struct transaction {
    std::int16_t error_code = 0;
    std::string transactional_id{};
    std::string transaction_state{};
    std::int32_t transaction_timeout_ms = 0;
    std::int64_t transaction_start_time_ms = 0;  // -1: not started
    std::int64_t producer_id = 0;
    std::int16_t producer_epoch = 0;
    std::vector<topic_data> topics{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("ErrorCode", self.error_code);
      visit("TransactionalId", self.transactional_id);
      visit("TransactionState", self.transaction_state);
      visit("TransactionTimeoutMs", self.transaction_timeout_ms);
      visit("TransactionStartTimeMs", self.transaction_start_time_ms);
      visit("ProducerId", self.producer_id);
      visit("ProducerEpoch", self.producer_epoch);
      visit("Topics", self.topics);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<transaction> transaction_states{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("TransactionStates", self.transaction_states);
  }
};

struct list_transactions_response;

/// Transactions a broker coordinates (KIP-664).
struct list_transactions_request {
  static constexpr const char* name = "ListTransactionsRequest";
  static constexpr api_spec api{.key = api_key::list_transactions, .versions = {0, 2}, .flexible_since = 0};
  using response = list_transactions_response;

  std::vector<std::string> state_filters{};               // empty: all
  std::vector<std::int64_t> producer_id_filters{};        // empty: all
  std::int64_t duration_filter = -1;                      // open for longer than this many ms (KIP-994); negative: all
  std::optional<std::string> transactional_id_pattern{};  // a RE2 expression (KIP-1152); null: all
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("StateFilters", self.state_filters);
    visit("ProducerIdFilters", self.producer_id_filters);
    visit("DurationFilter", self.duration_filter, since(1), default_value(-1));
    visit("TransactionalIdPattern", self.transactional_id_pattern, since(2));
  }
};

struct list_transactions_response {
  static constexpr const char* name = "ListTransactionsResponse";
  static constexpr api_spec api = list_transactions_request::api;

  struct transaction {
    std::string transactional_id{};
    std::int64_t producer_id = 0;
    std::string transaction_state{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("TransactionalId", self.transactional_id);
      visit("ProducerId", self.producer_id);
      visit("TransactionState", self.transaction_state);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  std::vector<std::string> unknown_state_filters{};  // of the request
  std::vector<transaction> transaction_states{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("ErrorCode", self.error_code);
    visit("UnknownStateFilters", self.unknown_state_filters);
    visit("TransactionStates", self.transaction_states);
  }
};

}  // namespace kafka::protocol
