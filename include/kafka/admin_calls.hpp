// SPDX-License-Identifier: Apache-2.0
// The shared implementation of kafka::admin and kafka::async::admin. Only these two classes use it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <kafka/access_admin.hpp>
#include <kafka/cluster_admin.hpp>
#include <kafka/config_admin.hpp>
#include <kafka/consumer.hpp>
#include <kafka/group_admin.hpp>
#include <kafka/language.hpp>
#include <kafka/quota_admin.hpp>
#include <kafka/transaction_admin.hpp>
#include <kafka/types.hpp>

namespace kafka::client {
class admin_operation;
}

KAFKA_BEGIN_EXPORTS
namespace kafka {

struct cluster_description;
struct deleted_records;
struct new_partitions;
struct new_topic;
struct offset_result;
struct records_before;
struct topic_description;
struct topic_result;

namespace client {

/// An admin operation that has been created but not started. `Result` is the type of its result.
template <class Result>
struct admin_call {
  std::shared_ptr<admin_operation> operation;

  /// Moves the call's result out of the type-erased pointer in which the library returns it. If `result` is null, the
  /// call never ran, and the result is empty.
  [[nodiscard]] static Result take(const std::shared_ptr<void>& result) {
    return result ? std::move(*static_cast<Result*>(result.get())) : Result{};
  }
};

/// Factories that create the operations behind kafka::admin's functions, without starting them. They are defined in
/// src/client/admin.
struct admin_calls {
  static admin_call<std::vector<std::string>> list_topics(bool internal);
  static admin_call<std::vector<topic_description>> describe_topics(std::vector<std::string> names);
  static admin_call<cluster_description> describe_cluster();
  static admin_call<std::vector<topic_result>> create_topics(std::vector<new_topic> topics, bool validate_only);
  static admin_call<std::vector<topic_result>> delete_topics(std::vector<std::string> names);
  static admin_call<std::vector<topic_result>> create_partitions(std::vector<new_partitions> topics,
                                                                 bool validate_only);
  static admin_call<std::vector<deleted_records>> delete_records(const std::vector<records_before>& partitions);
  static admin_call<std::vector<config_description>> describe_configs(std::vector<config_resource> resources);
  static admin_call<std::vector<config_result>> alter_configs(std::vector<config_alteration> alterations,
                                                              bool validate_only);
  static admin_call<std::vector<offset_result>> list_offsets(std::vector<assignment> queries, bool read_committed);
  static admin_call<group_list> list_groups(group_filter filter);
  static admin_call<std::vector<group_description>> describe_groups(std::vector<std::string> groups);
  static admin_call<std::vector<group_result>> delete_groups(std::vector<std::string> groups);
  static admin_call<std::vector<group_offsets>> list_group_offsets(std::vector<group_query> queries,
                                                                   bool require_stable);
  static admin_call<std::vector<group_offset_result>> alter_group_offsets(const std::string& group,
                                                                          std::vector<group_offset> offsets);
  static admin_call<std::vector<partition_result>> delete_group_offsets(const std::string& group,
                                                                        std::vector<topic_partition> partitions);
  static admin_call<std::vector<share_group_offsets>> list_share_group_offsets(std::vector<std::string> groups);
  static admin_call<std::vector<partition_result>> alter_share_group_offsets(std::string group,
                                                                             std::vector<group_offset> offsets);
  static admin_call<std::vector<topic_result>> delete_share_group_offsets(std::string group,
                                                                          std::vector<std::string> topics);
  static admin_call<std::vector<member_result>> remove_group_members(const std::string& group,
                                                                     std::vector<std::string> instance_ids);
  static admin_call<std::vector<acl_binding>> describe_acls(acl_filter filter);
  static admin_call<std::vector<acl_result>> create_acls(std::vector<acl_binding> rules);
  static admin_call<std::vector<acl_deletion>> delete_acls(std::vector<acl_filter> filters);
  static admin_call<std::vector<quota_description>> describe_quotas(quota_filter filter);
  static admin_call<std::vector<quota_result>> alter_quotas(std::vector<quota_alteration> alterations,
                                                            bool validate_only);
  static admin_call<std::vector<scram_user>> describe_scram_users(std::vector<std::string> names);
  static admin_call<std::vector<user_result>> alter_scram_users(const std::vector<scram_change>& changes);
  static admin_call<std::vector<log_directory>> describe_log_dirs(const std::vector<std::int32_t>& brokers);
  static admin_call<cluster_features> describe_features();
  static admin_call<std::vector<feature_result>> update_features(std::vector<feature_update> updates,
                                                                 bool validate_only);
  static admin_call<metadata_quorum> describe_quorum();
  static admin_call<std::vector<node>> list_fenced_brokers();
  static admin_call<std::vector<partition_result>> elect_leaders(election kind,
                                                                 std::vector<topic_partition> partitions);
  static admin_call<std::vector<partition_result>> alter_reassignments(std::vector<replica_placement> placements);
  static admin_call<std::vector<reassignment>> list_reassignments(std::vector<topic_partition> partitions);
  static admin_call<std::vector<partition_producers>> describe_producers(
      const std::vector<topic_partition>& partitions);
  static admin_call<transaction_list> list_transactions(transaction_filter filter);
  static admin_call<std::vector<transaction_description>> describe_transactions(
      const std::vector<std::string>& transactional_ids);
  static admin_call<std::vector<partition_result>> abort_transactions(
      const std::vector<hanging_transaction>& transactions);
  static admin_call<std::vector<fenced_producer>> fence_producers(const std::vector<std::string>& transactional_ids);
  static admin_call<std::vector<std::byte>> request(raw_request what);
};

}  // namespace client
}  // namespace kafka
KAFKA_END_EXPORTS
