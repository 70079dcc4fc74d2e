// SPDX-License-Identifier: Apache-2.0
// The state of a client, for people who debug a program.
#include <cstdio>
#include <string>

#include "rdkafka/base/partitions.hpp"
#include "rdkafka/cluster/cluster_client.hpp"

using namespace kafka::rdkafka;

void rd_kafka_dump(FILE* to, rd_kafka_t* client) {
  std::string out = "rd_kafka_t " + client->name + "\n";
  out += " queued messages and events: " + std::to_string(rd_kafka_outq_len(client)) + "\n";
  if (std::string why; client->fatal_error(&why) != RD_KAFKA_RESP_ERR_NO_ERROR) out += " fatal error: " + why + "\n";
  out += " brokers:\n";
  for (const broker_state& one : brokers_of(*client).all(false)) {
    out += "  " + one.name() + " is " + one.state + ", " + std::to_string(one.sent) + " requests sent, " +
           std::to_string(one.in_flight) + " in flight\n";
  }
  out += " cgrp:\n";
  if (rd_kafka_topic_partition_list_t* assigned = nullptr;
      rd_kafka_assignment(client, &assigned) == RD_KAFKA_RESP_ERR_NO_ERROR) {
    const list_ptr owned(assigned);
    out += "  " + client->conf->texts.get("group.id") + "\n";
    for (const rd_kafka_topic_partition_t& one : entries_of(assigned))
      out += "  " + std::string(one.topic) + " [" + std::to_string(one.partition) + "] is assigned\n";
  }
  out += " topics:\n";
  for (const rd_kafka_topic_t* const one : client->topics->all()) out += "  " + one->name + "\n";
  (void)std::fputs(out.c_str(), to);
}
