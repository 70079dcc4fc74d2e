// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/statistics.hpp"

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdint>
#include <map>
#include <string_view>
#include <type_traits>

#include <kafka/metrics.hpp>

#include "protocol/printer.hpp"
#include "rdkafka/cluster/cluster_client.hpp"

namespace kafka::rdkafka {

namespace {

/// Writes the members of a JSON object. What this library does not measure is 0, as the documentation says.
class object {
 public:
  explicit object(std::string& out) : out_(out) { out_ += '{'; }
  object(const object&) = delete;
  object& operator=(const object&) = delete;
  ~object() { out_ += '}'; }

  object& text(std::string_view name, std::string_view value) {
    begin(name);
    protocol::append_json_string(out_, value);
    return *this;
  }
  template <class Number>
  object& number(std::string_view name, Number value) {
    begin(name);
    if constexpr (std::is_same_v<Number, bool>) {
      out_ += value ? "true" : "false";
    } else {
      out_ += std::to_string(value);
    }
    return *this;
  }
  object& zeros(std::initializer_list<std::string_view> names) {
    for (const std::string_view name : names) number(name, 0);
    return *this;
  }
  [[nodiscard]] object nested(std::string_view name) {
    begin(name);
    return object(out_);
  }

 private:
  void begin(std::string_view name) {
    if (!is_first_) out_ += ", ";
    is_first_ = false;
    protocol::append_json_string(out_, name);
    out_ += ':';
  }

  std::string& out_;
  bool is_first_ = true;
};

void write_window(object&& out, window from) {
  std::ranges::sort(from.samples);
  const auto size = static_cast<double>(from.samples.size());
  double variance = 0;
  for (const std::int64_t one : from.samples)
    variance += std::pow(static_cast<double>(one) - from.all.mean(), 2) / size;
  out.number("min", from.all.min)
      .number("max", from.all.max)
      .number("avg", std::llround(from.all.mean()))
      .number("sum", from.all.sum)
      .number("stddev", std::llround(std::sqrt(variance)));
  for (const auto& [name, share] :
       {std::pair("p50", 0.5), {"p75", 0.75}, {"p90", 0.9}, {"p95", 0.95}, {"p99", 0.99}, {"p99_99", 0.9999}}) {
    out.number(name, from.samples.empty() ? 0 : from.samples[static_cast<std::size_t>(share * size)]);
  }
  out.zeros({"outofrange", "hdrsize"}).number("cnt", from.all.count);
}

using described_topics = std::map<std::string, topic_statistics>;

/// The entry of the group's coordinator has this name, and no id.
constexpr const char* coordinator_name = "GroupCoordinator";

void write_broker(object&& out, const broker_state& from, const role_statistics& role, bool is_coordinator = false) {
  const auto found = role.brokers.find(from.address.id);
  const broker_sending_statistics sending = found == role.brokers.end() ? broker_sending_statistics() : found->second;
  const auto idle = [](steady_time since) { return since == steady_time{} ? -1 : microseconds_since(since); };
  out.text("name", is_coordinator ? coordinator_name : from.name())
      .number("nodeid", from.address.id)
      .text("nodename", from.address.host.empty() ? "" : from.endpoint())
      .text("source", is_coordinator    ? "logical"
                      : from.is_learned ? "learned"
                                        : "configured")
      .text("state", from.state)
      .number("stateage", microseconds_since(from.changed_at))
      .number("outbuf_cnt", from.unwritten)
      .number("waitresp_cnt", from.in_flight - from.unwritten)
      .number("tx", from.sent)
      .number("txbytes", from.sent_bytes)
      .number("txerrs", from.failed)
      .number("txidle", idle(from.sent_at))
      .number("req_timeouts", from.timeouts)
      .number("rx", from.received)
      .number("rxbytes", from.received_bytes)
      .number("rxerrs", from.receive_errors)
      .number("rxidle", idle(from.received_at))
      .number("connects", from.connects)
      .number("disconnects", from.disconnects)
      .number("outbuf_msg_cnt", sending.unsent)
      .number("waitresp_msg_cnt", sending.unanswered)
      .number("txretries", sending.retries)
      .zeros({"rxcorriderrs", "rxpartial", "zbuf_grow", "buf_grow", "wakeups"});
  write_window(out.nested("int_latency"), from.queued_us);
  write_window(out.nested("outbuf_latency"), from.unwritten_us);
  write_window(out.nested("rtt"), from.round_trip_us);
  write_window(out.nested("throttle"), from.throttle_ms);
  {
    object requests = out.nested("req");
    for (const auto& [key, count] : from.requests) requests.number(to_string(key), count);
  }
  object led = out.nested("toppars");
  for (const auto& [name, topic] : role.topics) {
    for (const partition_statistics& one : topic.partitions) {
      if (one.broker < 0 || one.broker != from.address.id) continue;
      led.nested(name + "-" + std::to_string(one.partition)).text("topic", name).number("partition", one.partition);
    }
  }
}

void write_partition(object&& out, const partition_statistics& from, bool is_sent, bool reads_committed) {
  const std::int64_t end = reads_committed ? from.stable_offset : from.high_offset;
  const auto lag = [end](std::int64_t offset) { return offset >= 0 && offset <= end ? end - offset : -1; };
  out.number("partition", from.partition)
      .number("broker", from.broker)
      .number("leader", from.leader)
      .number("desired", from.is_assigned)
      .number("unknown", from.is_assigned && from.leader < 0)
      .number("fetchq_cnt", from.queued_messages)
      .number("fetchq_size", from.queued_bytes)
      .text("fetch_state", from.fetch_state)
      .number("query_offset", from.query_offset)
      .number("next_offset", from.next_offset)
      .number("app_offset", from.app_offset)
      .number("stored_offset", from.stored_offset)
      .number("stored_leader_epoch", from.stored_epoch)
      .number("commited_offset", from.committed_offset)
      .number("committed_offset", from.committed_offset)
      .number("committed_leader_epoch", from.committed_epoch)
      .number("eof_offset", from.eof_offset)
      .number("lo_offset", from.low_offset)
      .number("hi_offset", from.high_offset)
      .number("ls_offset", from.stable_offset)
      .number("consumer_lag", from.is_assigned ? lag(from.committed_offset) : -1)
      .number("consumer_lag_stored", lag(from.stored_offset))
      .number("leader_epoch", from.leader_epoch)
      .number("txmsgs", is_sent ? from.messages : 0)
      .number("txbytes", is_sent ? from.bytes : 0)
      .number("rxmsgs", is_sent ? 0 : from.messages)
      .number("rxbytes", is_sent ? 0 : from.bytes)
      .number("msgs", is_sent ? from.sending.produced : from.messages)
      .number("msgq_cnt", from.sending.queued)
      .number("msgq_bytes", from.sending.queued_bytes)
      .number("xmit_msgq_cnt", from.sending.ready)
      .number("xmit_msgq_bytes", from.sending.ready_bytes)
      .number("msgs_inflight", from.sending.in_flight)
      .number("next_ack_seq", from.sending.next_sequence)
      .number("next_err_seq", from.sending.next_sequence)
      .number("acked_msgid", from.sending.acknowledged)
      .zeros({"rx_ver_drops"});
}

void write_brokers(object& out, rd_kafka_t& client, const role_statistics& role) {
  broker_state sum;
  broker_state coordinator;  // without counters: its requests count for its broker
  coordinator.address.id = -1;
  {
    object all = out.nested("brokers");
    for (const broker_state& one : brokers_of(client).all(true)) {
      write_broker(all.nested(one.name()), one, role);
      sum.sent += one.sent;
      sum.sent_bytes += one.sent_bytes;
      sum.received += one.received;
      sum.received_bytes += one.received_bytes;
      if (!role.group || !one.is_learned || one.address.id != role.group->coordinator) continue;
      coordinator.address = {.id = -1, .host = one.address.host, .port = one.address.port};
      coordinator.state = one.state;
      coordinator.changed_at = one.changed_at;
      coordinator.round_trip_us = one.round_trip_us;
    }
    if (role.group) write_broker(all.nested(coordinator_name), coordinator, role, true);
  }
  out.number("tx", sum.sent)
      .number("tx_bytes", sum.sent_bytes)
      .number("rx", sum.received)
      .number("rx_bytes", sum.received_bytes);
}

/// Without statistics.unassigned.include, a consumer shows only its assigned partitions, and a producer no topic.
void hide_unassigned(rd_kafka_type_t type, described_topics& all) {
  if (type == RD_KAFKA_PRODUCER) all.clear();
  for (auto& [name, topic] : all) std::erase_if(topic.partitions, [](const auto& one) { return !one.is_assigned; });
}

void write_topics(object& out, rd_kafka_t& client, const described_topics& topics) {
  const bool is_sent = client.type == RD_KAFKA_PRODUCER;
  const bool reads_committed = client.conf->texts.get("isolation.level") == "read_committed";
  object all = out.nested("topics");
  for (const auto& [name, from] : topics) {
    object topic = all.nested(name);
    topic.text("topic", name)
        .number("age", microseconds_since(client.topics->named(name).made_at) / 1000)
        .number("metadata_age", microseconds_since(from.refreshed_at) / 1000);
    write_window(topic.nested("batchsize"), from.batch_bytes);
    write_window(topic.nested("batchcnt"), from.batch_messages);
    object partitions = topic.nested("partitions");
    for (const partition_statistics& one : from.partitions) {
      write_partition(partitions.nested(std::to_string(one.partition)), one, is_sent, reads_committed);
    }
    write_partition(partitions.nested("-1"), from.unassigned, is_sent, false);  // readers expect it
  }
}

void write_totals(object& out, bool is_sent, const described_topics& topics) {
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;
  for (const auto& [name, topic] : topics) {
    for (const partition_statistics& one : topic.partitions) {
      messages += one.messages;
      bytes += one.bytes;
    }
  }
  out.number("txmsgs", is_sent ? messages : 0)
      .number("txmsg_bytes", is_sent ? bytes : 0)
      .number("rxmsgs", is_sent ? 0 : messages)
      .number("rxmsg_bytes", is_sent ? 0 : bytes);
}

void write_idempotence(object&& out, const idempotence_statistics& from) {
  out.text("idemp_state", from.state)
      .text("txn_state", from.transaction_state)
      .number("txn_may_enq", from.may_send)
      .number("producer_id", from.producer_id)
      .number("producer_epoch", from.producer_epoch)
      .number("idemp_stateage", microseconds_since(from.changed_at) / 1000)
      .number("txn_stateage", microseconds_since(from.transaction_changed_at) / 1000)
      .number("epoch_cnt", from.epochs);
}

void write_group(object&& out, const group_statistics& from) {
  out.text("state", from.state)
      .number("stateage", microseconds_since(from.state_since) / 1000)
      .text("join_state", from.join_state)
      .number("rebalance_age", from.rebalances == 0 ? 0 : microseconds_since(from.rebalanced_at) / 1000)
      .number("rebalance_cnt", from.rebalances)
      .text("rebalance_reason", from.rebalance_reason)
      .number("assignment_size", from.assignment_size);
}

}  // namespace

std::string statistics_of(rd_kafka_t& client) {
  using namespace std::chrono;
  const property_texts& texts = client.conf->texts;
  std::string json;
  {
    object out(json);
    out.text("name", client.name)
        .text("client_id", texts.get("client.id"))
        .text("type", client.type == RD_KAFKA_PRODUCER ? "producer" : "consumer")
        .number("ts", duration_cast<microseconds>(steady_clock::now().time_since_epoch()).count())
        .number("time", duration_cast<seconds>(system_clock::now().time_since_epoch()).count())
        .number("age", duration_cast<microseconds>(steady_clock::now() - client.made_at).count())
        .number("replyq", client.main->size())
        .number("msg_max", texts.number("queue.buffering.max.messages"))
        .number("msg_size_max", texts.number("queue.buffering.max.kbytes") * 1024);
    role_statistics role = client.role->describe();
    out.number("msg_cnt", role.messages).number("msg_size", role.bytes).number("simple_cnt", role.simple_partitions);
    if (role.idempotence) write_idempotence(out.nested("eos"), *role.idempotence);
    if (role.group) write_group(out.nested("cgrp"), *role.group);
    out.number("metadata_cache_cnt", role.topics.size());
    write_totals(out, client.type == RD_KAFKA_PRODUCER, role.topics);
    if (!texts.flag("statistics.unassigned.include")) hide_unassigned(client.type, role.topics);
    write_brokers(out, client, role);
    write_topics(out, client, role.topics);
  }
  return json;
}

}  // namespace kafka::rdkafka
