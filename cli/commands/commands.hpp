// SPDX-License-Identifier: Apache-2.0
// The commands of kafka-cli. Each function is in the file of its command, and declares its options, help and work.
#pragma once

#include <initializer_list>

#include "cli/commands/command.hpp"

namespace kafka::cli {

void declare_topics_list(command_set& program);
void declare_topics_describe(command_set& program);
void declare_topics_create(command_set& program);
void declare_topics_alter(command_set& program);
void declare_topics_add_partitions(command_set& program);
void declare_topics_delete(command_set& program);
void declare_topics_rate(command_set& program);
void declare_topics_analyze(command_set& program);
void declare_configs(command_set& program);
void declare_records_delete(command_set& program);
void declare_cluster(command_set& program);
void declare_cluster_features(command_set& program);
void declare_reassign(command_set& program);
void declare_acls(command_set& program);
void declare_users(command_set& program);
void declare_quotas(command_set& program);
void declare_export(command_set& program);
void declare_apply(command_set& program);
void declare_backup(command_set& program);
void declare_restore(command_set& program);
void declare_transactions(command_set& program);
void declare_produce(command_set& program);
void declare_consume(command_set& program);
void declare_copy(command_set& program);
void declare_verifiable_producer(command_set& program);
void declare_verifiable_consumer(command_set& program);
void declare_verifiable_share_consumer(command_set& program);
void declare_groups_list(command_set& program);
void declare_groups_lag(command_set& program);
void declare_groups_delete(command_set& program);
void declare_groups_reset(command_set& program);
void declare_offsets(command_set& program);
void declare_letters_list(command_set& program);
void declare_letters_replay(command_set& program);
void declare_letters_rewind(command_set& program);
void declare_schemas(command_set& program);
void declare_profiles(command_set& program);
void declare_doctor(command_set& program);
void declare_fake(command_set& program);
void declare_demo(command_set& program);
void declare_completion(command_set& program);
void declare_config_page(command_set& program);

/// Declares all commands, in the order and under the headings that --help shows.
inline void declare_commands(command_set& program) {
  const auto declare_group = [&program](const char* heading, std::initializer_list<void (*)(command_set&)> members) {
    program.begin_group(heading);
    for (const auto declare : members) declare(program);
  };
  declare_group("Everyday commands", {declare_produce,
                                      declare_consume,
                                      declare_topics_list,
                                      declare_topics_describe,
                                      declare_topics_create,
                                      declare_topics_alter,
                                      declare_topics_add_partitions,
                                      declare_topics_delete,
                                      declare_topics_rate,
                                      declare_topics_analyze,
                                      declare_groups_list,
                                      declare_groups_lag,
                                      declare_groups_delete,
                                      declare_groups_reset,
                                      declare_offsets,
                                      declare_letters_list,
                                      declare_letters_replay,
                                      declare_letters_rewind,
                                      declare_copy,
                                      declare_configs,
                                      declare_schemas,
                                      declare_doctor});
  declare_group(
      "Cluster administration",
      {declare_cluster, declare_cluster_features, declare_reassign, declare_records_delete, declare_transactions,
       declare_acls, declare_users, declare_quotas, declare_export, declare_apply, declare_backup, declare_restore});
  declare_group("Setup and local testing",
                {declare_profiles, declare_completion, declare_fake, declare_demo, declare_config_page});
  declare_group("Tools for Kafka's system tests",
                {declare_verifiable_producer, declare_verifiable_consumer, declare_verifiable_share_consumer});
}

}  // namespace kafka::cli
