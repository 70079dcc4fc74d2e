// SPDX-License-Identifier: Apache-2.0
// Links librdkafka.a and the native archive. librdkafka's producer adds a native member's offsets to a transaction,
// before and after a loss of which the coordinator says nothing.
#include <librdkafka/rdkafka.h>

#include <chrono>
#include <iostream>

#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>

#include "client/engine/member_fence.hpp"

namespace {

constexpr int timeout_ms = 60'000;

rd_kafka_resp_err_t send_offsets(rd_kafka_t* producer, const kafka::group_metadata& member) {
  auto* const group = rd_kafka_consumer_group_metadata_new_with_genid(member.group_id.c_str(), member.generation_id,
                                                                      member.member_id.c_str(), nullptr);
  auto* const offsets = rd_kafka_topic_partition_list_new(1);
  rd_kafka_topic_partition_list_add(offsets, "orders", 0)->offset = 1;
  rd_kafka_error_t* const failure = rd_kafka_send_offsets_to_transaction(producer, offsets, group, timeout_ms);
  const rd_kafka_resp_err_t code = rd_kafka_error_code(failure);
  std::cout << rd_kafka_err2name(code) << '\n';
  rd_kafka_error_destroy(failure);
  rd_kafka_topic_partition_list_destroy(offsets);
  rd_kafka_consumer_group_metadata_destroy(group);
  return code;
}

}  // namespace

int main() try {
  kafka::fake_cluster cluster;
  cluster.create_topic("orders");
  cluster.append("orders", 0, {{.value = "apples"}});
  kafka::consumer consumer(cluster.bootstrap_servers(), "orders", "packers", kafka::offset_reset::earliest);
  while (consumer.poll(std::chrono::seconds(1)).empty()) {
  }
  const kafka::group_metadata member = consumer.group_metadata();

  char problem[512] = "";
  rd_kafka_conf_t* const conf = rd_kafka_conf_new();
  rd_kafka_conf_set(conf, "bootstrap.servers", cluster.bootstrap_servers().c_str(), problem, sizeof problem);
  rd_kafka_conf_set(conf, "transactional.id", "packer", problem, sizeof problem);
  rd_kafka_t* const producer = rd_kafka_new(RD_KAFKA_PRODUCER, conf, problem, sizeof problem);
  if (!producer || rd_kafka_init_transactions(producer, timeout_ms) || rd_kafka_begin_transaction(producer)) return 1;

  const rd_kafka_resp_err_t before = send_offsets(producer, member);
  kafka::client::member_fence fence;
  fence.on_loss(member.member_id);
  const rd_kafka_resp_err_t after = send_offsets(producer, member);
  rd_kafka_destroy(producer);
  return before == RD_KAFKA_RESP_ERR_NO_ERROR && after == RD_KAFKA_RESP_ERR_ILLEGAL_GENERATION ? 0 : 1;
} catch (const kafka::error& why) {
  std::cerr << why.what() << '\n';
  return 1;
}
