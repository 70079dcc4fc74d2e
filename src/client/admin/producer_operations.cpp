// SPDX-License-Identifier: Apache-2.0
// describe_producers and abort_transactions. Both go to partition leaders, which keep the state of the producers.
#include <algorithm>

#include "client/admin/leader_operation.hpp"
#include "protocol/messages/transaction_states.hpp"
#include "protocol/messages/transactions.hpp"

namespace kafka::client {

namespace {

class producers_description : public leader_operation {
 public:
  explicit producers_description(const std::vector<topic_partition>& partitions) : leader_operation(partitions) {
    for (const topic_partition& one : partitions) reported_.push_back({one, {}, {}});
  }

  std::vector<partition_producers> result(const error& unfinished) {
    for (std::size_t item = 0; item < reported_.size(); ++item) reported_[item].failure = outcome(item, unfinished);
    return std::move(reported_);
  }

 private:
  any_request ask_leader(const std::vector<named_partition>& led) override {
    protocol::describe_producers_request request;
    for (const auto& [where, epoch, named] : led) {
      last_topic(request.topics, where.topic).partition_indexes.push_back(where.partition);
    }
    return remote(std::move(request));
  }

  void take(reply& answer) override {
    const auto* response = response_to<protocol::describe_producers_request>(answer.response);
    if (!response) return;
    for (const auto& topic : response->topics) {
      for (const auto& one : topic.partitions) {
        const items done = conclude({topic.name, one.partition_index}, one.error_code, one.error_message,
                                    "DescribeProducers to " + answer.broker);
        for (const std::size_t item : done) {
          for (const auto& each : one.active_producers) {
            reported_[item].producers.push_back({each.producer_id, each.producer_epoch, each.last_sequence,
                                                 each.last_timestamp, each.coordinator_epoch,
                                                 each.current_txn_start_offset});
          }
        }
      }
    }
  }

  std::vector<partition_producers> reported_;
};

class transactions_abortion : public leader_operation {
 public:
  explicit transactions_abortion(const std::vector<hanging_transaction>& transactions)
      : leader_operation(partitions_in(transactions)), transactions_(transactions) {
    for (std::size_t item = 0; item < transactions_.size(); ++item) {
      const hanging_transaction& one = transactions_[item];
      const bool is_named_before = std::any_of(transactions_.begin(), transactions_.begin() + static_cast<long>(item),
                                               [&](auto& other) { return other.partition == one.partition; });
      if (one.producer_id < 0 || one.epoch < 0 || one.epoch > INT16_MAX) {
        complete(item, {client_errc::invalid_argument,
                        to_string(one.partition) + ": the producer id or epoch is missing or out of range"});
      } else if (is_named_before) {
        complete(item, {client_errc::invalid_argument, to_string(one.partition) + " is specified twice"});
      }
    }
  }

  std::vector<partition_result> result(const error& unfinished) {
    return results<partition_result>(transactions_, unfinished, &hanging_transaction::partition);
  }

 private:
  any_request ask_leader(const std::vector<named_partition>& led) override {
    protocol::write_txn_markers_request request;
    for (const auto& [where, epoch, named] : led) {
      const hanging_transaction& one = transactions_[named.front()];
      auto& marker = request.markers.emplace_back();
      marker.producer_id = one.producer_id;
      marker.producer_epoch = static_cast<std::int16_t>(one.epoch);
      // The coordinator epoch is -1 if no coordinator has written a marker for this producer to the partition yet, as
      // during the producer's first transaction. Send epoch 0 in that case.
      marker.coordinator_epoch = std::max(0, one.coordinator_epoch);
      marker.topics.push_back({where.topic, {where.partition}, {}});
    }
    return remote(std::move(request));
  }

  void take(reply& answer) override {
    const auto* response = response_to<protocol::write_txn_markers_request>(answer.response);
    if (!response) return;
    for (const auto& marker : response->markers) {
      for (const auto& topic : marker.topics) {
        for (const auto& one : topic.partitions)
          conclude({topic.name, one.partition_index}, one.error_code, std::nullopt,
                   "WriteTxnMarkers to " + answer.broker);
      }
    }
  }

  std::vector<hanging_transaction> transactions_;
};

}  // namespace

admin_call<std::vector<partition_producers>> admin_calls::describe_producers(
    const std::vector<topic_partition>& partitions) {
  return prepare<producers_description>(partitions);
}
admin_call<std::vector<partition_result>> admin_calls::abort_transactions(
    const std::vector<hanging_transaction>& transactions) {
  return prepare<transactions_abortion>(transactions);
}

}  // namespace kafka::client

std::vector<kafka::partition_producers> kafka::admin::describe_producers(
    const std::vector<topic_partition>& partitions) {
  return run(client::admin_calls::describe_producers(partitions));
}
std::vector<kafka::partition_producers> kafka::admin::describe_producers(const std::vector<topic_partition>& partitions,
                                                                         error& failure) {
  return run(client::admin_calls::describe_producers(partitions), &failure);
}
std::vector<kafka::partition_result> kafka::admin::abort_transactions(
    const std::vector<hanging_transaction>& transactions) {
  return run(client::admin_calls::abort_transactions(transactions));
}
std::vector<kafka::partition_result> kafka::admin::abort_transactions(
    const std::vector<hanging_transaction>& transactions, error& failure) {
  return run(client::admin_calls::abort_transactions(transactions), &failure);
}
