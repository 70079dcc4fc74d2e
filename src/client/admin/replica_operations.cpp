// SPDX-License-Identifier: Apache-2.0
// The admin calls elect_leaders, alter_reassignments and list_reassignments.
#include <algorithm>
#include <map>

#include "client/admin/item_operation.hpp"
#include "protocol/messages/cluster_changes.hpp"
#include "protocol/messages/partition_reassignments.hpp"

namespace kafka::client {

namespace {

/// A call to the controller with a separate result for each partition. A request may list a partition only once, so a
/// duplicate fails with invalid_argument.
class partition_operation : public item_operation {
 public:
  explicit partition_operation(std::vector<topic_partition> partitions)
      : item_operation(target::controller, partitions.size()), partitions_(std::move(partitions)) {
    for (std::size_t index = 0; index < partitions_.size(); ++index) {
      const topic_partition& where = partitions_[index];
      if (error bad = check_topic(where)) {
        complete(index, std::move(bad));
      } else if (!items_.emplace(where, index).second) {
        complete(index, {client_errc::invalid_argument, to_string(where) + " is specified twice"});
      }
    }
  }

  std::vector<partition_result> result(const error& unfinished) {
    return results<partition_result>(partitions_, unfinished);
  }

 protected:
  [[nodiscard]] const topic_partition& partition(std::size_t item) const { return partitions_[item]; }

  void conclude_at(const topic_partition& where, std::int16_t code, const std::optional<std::string>& message,
                   const std::string& request) {
    const auto found = items_.find(where);
    if (found != items_.end()) conclude(found->second, code, message, request + " for " + to_string(where));
  }

 private:
  std::vector<topic_partition> partitions_;
  std::map<topic_partition, std::size_t> items_;
};

class leader_election : public partition_operation {
 public:
  leader_election(election kind, std::vector<topic_partition> partitions)
      : partition_operation(std::move(partitions)), kind_(kind) {}

 private:
  question ask(const items& asked) override {
    protocol::elect_leaders_request request;
    request.election_type = static_cast<std::int8_t>(kind_);
    request.timeout_ms = timeout_ms();
    std::map<std::string, std::vector<std::int32_t>> topics;
    for (const std::size_t index : asked) topics[partition(index).topic].push_back(partition(index).partition);
    for (auto& [topic, indexes] : topics) request.topic_partitions->push_back({topic, std::move(indexes), {}});
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = response_to<protocol::elect_leaders_request>(answer.response);
    const std::string context = "ElectLeaders to " + answer.broker;
    if (!response || refuse_all(asked, response->error_code, std::nullopt, context)) return;
    for (const auto& topic : response->replica_election_results) {
      for (const auto& one : topic.partition_result)
        conclude_at({topic.topic, one.partition_id}, one.error_code, one.error_message, context);
    }
  }

  bool shows_done(std::size_t, broker_errc code) const override { return code == broker_errc::election_not_needed; }
  /// Makes the errors of an election final, so that they are reported and not retried. Only the user can know whether a
  /// later election could succeed.
  bool is_answer(broker_errc code) const override {
    return item_operation::is_answer(code) || code == broker_errc::election_not_needed ||
           code == broker_errc::preferred_leader_not_available || code == broker_errc::eligible_leaders_not_available;
  }

  election kind_;
};

/// elect_leaders without a list of partitions: the controller holds an election for every partition that needs one, and
/// lists those partitions in its response.
class general_election : public item_operation {
 public:
  explicit general_election(election kind) : item_operation(target::controller, 1), kind_(kind) {}

  bool has_items() const override { return false; }
  std::vector<partition_result> result(const error&) { return std::move(results_); }

 private:
  question ask(const items&) override {
    protocol::elect_leaders_request request;
    request.election_type = static_cast<std::int8_t>(kind_);
    request.topic_partitions.reset();
    request.timeout_ms = timeout_ms();
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = response_to<protocol::elect_leaders_request>(answer.response);
    const std::string context = "ElectLeaders to " + answer.broker;
    if (!response || refuse_all(asked, response->error_code, std::nullopt, context)) return;
    for (const auto& topic : response->replica_election_results) {
      for (const auto& one : topic.partition_result) {
        const topic_partition where{topic.topic, one.partition_id};
        results_.push_back({where,
                            {static_cast<broker_errc>(one.error_code),
                             with_message(context + " for " + to_string(where), one.error_message)}});
      }
    }
    complete(0);
  }

  election kind_;
  std::vector<partition_result> results_;
};

class reassignments_alteration : public partition_operation {
 public:
  explicit reassignments_alteration(std::vector<replica_placement> placements)
      : partition_operation(partitions_in(placements)), placements_(std::move(placements)) {}

 private:
  question ask(const items& asked) override {
    protocol::alter_partition_reassignments_request request;
    request.timeout_ms = timeout_ms();
    std::map<std::string, std::size_t> topics;
    for (const std::size_t index : asked) {
      const replica_placement& one = placements_[index];
      const auto [found, is_new] = topics.emplace(one.partition.topic, request.topics.size());
      if (is_new) request.topics.emplace_back().name = one.partition.topic;
      request.topics[found->second].partitions.push_back({one.partition.partition, one.replicas, {}});
    }
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = response_to<protocol::alter_partition_reassignments_request>(answer.response);
    const std::string context = "AlterPartitionReassignments to " + answer.broker;
    if (!response || refuse_all(asked, response->error_code, response->error_message, context)) return;
    for (const auto& topic : response->responses) {
      for (const auto& one : topic.partitions)
        conclude_at({topic.name, one.partition_index}, one.error_code, one.error_message, context);
    }
  }

  bool shows_done(std::size_t item, broker_errc code) const override {
    return code == broker_errc::no_reassignment_in_progress && !placements_[item].replicas;
  }

  std::vector<replica_placement> placements_;
};

class reassignments_listing : public item_operation {
 public:
  explicit reassignments_listing(std::vector<topic_partition> partitions)
      : item_operation(target::controller, 1), partitions_(std::move(partitions)) {}

  bool has_items() const override { return false; }
  std::vector<reassignment> result(const error&) { return std::move(moves_); }

 private:
  question ask(const items&) override {
    protocol::list_partition_reassignments_request request;
    request.timeout_ms = timeout_ms();
    std::map<std::string, std::vector<std::int32_t>> topics;
    for (const topic_partition& one : partitions_) topics[one.topic].push_back(one.partition);
    if (!partitions_.empty()) request.topics.emplace();
    for (auto& [topic, indexes] : topics) request.topics->push_back({topic, std::move(indexes), {}});
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    auto* response = response_to<protocol::list_partition_reassignments_request>(answer.response);
    if (!response || refuse_all(asked, response->error_code, response->error_message,
                                "ListPartitionReassignments to " + answer.broker))
      return;
    for (auto& topic : response->topics) {
      for (auto& one : topic.partitions) {
        moves_.push_back({{topic.name, one.partition_index},
                          std::move(one.replicas),
                          std::move(one.adding_replicas),
                          std::move(one.removing_replicas)});
      }
    }
    std::sort(moves_.begin(), moves_.end(), [](auto& left, auto& right) { return left.partition < right.partition; });
    complete(0);
  }

  std::vector<topic_partition> partitions_;
  std::vector<reassignment> moves_;
};

}  // namespace

admin_call<std::vector<partition_result>> admin_calls::elect_leaders(election kind,
                                                                     std::vector<topic_partition> partitions) {
  if (partitions.empty()) return prepare<general_election>(kind);
  return prepare<leader_election>(kind, std::move(partitions));
}
admin_call<std::vector<partition_result>> admin_calls::alter_reassignments(std::vector<replica_placement> placements) {
  return prepare<reassignments_alteration>(std::move(placements));
}
admin_call<std::vector<reassignment>> admin_calls::list_reassignments(std::vector<topic_partition> partitions) {
  return prepare<reassignments_listing>(std::move(partitions));
}

}  // namespace kafka::client

std::vector<kafka::partition_result> kafka::admin::elect_leaders(election kind,
                                                                 const std::vector<topic_partition>& partitions) {
  return run(client::admin_calls::elect_leaders(kind, partitions));
}
std::vector<kafka::partition_result> kafka::admin::elect_leaders(election kind,
                                                                 const std::vector<topic_partition>& partitions,
                                                                 error& failure) {
  return run(client::admin_calls::elect_leaders(kind, partitions), &failure);
}
std::vector<kafka::partition_result> kafka::admin::alter_reassignments(
    const std::vector<replica_placement>& placements) {
  return run(client::admin_calls::alter_reassignments(placements));
}
std::vector<kafka::partition_result> kafka::admin::alter_reassignments(const std::vector<replica_placement>& placements,
                                                                       error& failure) {
  return run(client::admin_calls::alter_reassignments(placements), &failure);
}
std::vector<kafka::reassignment> kafka::admin::list_reassignments(const std::vector<topic_partition>& partitions) {
  return run(client::admin_calls::list_reassignments(partitions));
}
std::vector<kafka::reassignment> kafka::admin::list_reassignments(const std::vector<topic_partition>& partitions,
                                                                  error& failure) {
  return run(client::admin_calls::list_reassignments(partitions), &failure);
}
