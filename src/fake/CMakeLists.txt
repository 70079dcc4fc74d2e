# SPDX-License-Identifier: Apache-2.0
# The embedded cluster. Only tcp_server* use Asio, in the private copy, so they have their own groups.
kafka_sources(asio_kafka_fake_cold GROUP tcp_server tcp_server.cpp tcp_server_link.cpp tcp_server_tls.cpp)
kafka_sources(asio_kafka_fake_cold GROUP cluster
  security/access_rules.cpp
  batch_validation.cpp
  broker_settings.cpp
  broker_versions.cpp
  call.cpp
  security/certificates.cpp
  client_quotas.cpp
  groups/classic_group.cpp
  groups/classic_rebalance.cpp
  cluster.cpp
  cluster_state.cpp
  groups/consumer_group.cpp
  fetch_sessions.cpp
  frame_queue.cpp
  groups/group_coordinator.cpp
  groups/group_offsets.cpp
  handlers.cpp
  mirror.cpp
  handlers/group_descriptions.cpp
  handlers/transactions.cpp
  handlers/client_quotas.cpp
  handlers/partition_reassignments.cpp
  handlers/scram_credentials.cpp
  handlers/api_versions.cpp
  handlers/group_members.cpp
  handlers/share_offsets.cpp
  handlers/share_records.cpp
  handlers/acls.cpp
  handlers/topic_changes.cpp
  handlers/group_lists.cpp
  handlers/delete_records.cpp
  handlers/cluster_states.cpp
  handlers/configs.cpp
  handlers/transaction_states.cpp
  handlers/cluster_changes.cpp
  handlers/fetch.cpp
  handlers/find_coordinator.cpp
  handlers/classic_members.cpp
  handlers/list_offsets.cpp
  handlers/metadata.cpp
  handlers/group_offsets.cpp
  handlers/offset_for_leader_epoch.cpp
  handlers/produce.cpp
  handlers/sasl.cpp
  handlers/telemetry.cpp
  kept_configs.cpp
  log/log_cleaner.cpp
  security/login.cpp
  otlp_reader.cpp
  log/partition_log.cpp
  log/partition_transactions.cpp
  log/producer_state.cpp
  log/records.cpp
  security/sasl_server.cpp
  groups/server_assignor.cpp
  share/share_coordinator.cpp
  share/share_group.cpp
  share/share_partition.cpp
  share/share_settings.cpp
  telemetry_receiver.cpp
  topic_creation.cpp
  topic_settings.cpp
  transaction_coordinator.cpp)

# The public class and its schema registry, which librdkafka's mock cluster does not have.
kafka_sources(asio_kafka_fake_facade_cold GROUP tcp_server_registry registry/tcp_server_registry.cpp)
kafka_sources(asio_kafka_fake_facade_cold GROUP facade
  fake_cluster.cpp
  registry/avro_compatibility.cpp
  registry/registry_api.cpp
  registry/schema_identity.cpp
  registry/schema_store.cpp)

# SCRAM computes with OpenSSL's hashes.
if(KAFKA_HAVE_TLS)
  kafka_sources(asio_kafka_fake_cold GROUP cluster security/scram_server.cpp)
else()
  kafka_sources(asio_kafka_fake_cold GROUP cluster security/scram_server_off.cpp)
endif()
