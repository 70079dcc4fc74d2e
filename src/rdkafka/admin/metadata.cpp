// SPDX-License-Identifier: Apache-2.0
// Brokers, topics, offsets and groups, in the structures that C programs read. Each result is one block of memory.
#include <algorithm>
#include <cstdlib>
#include <cstring>
#include <map>
#include <new>
#include <string>
#include <utility>
#include <vector>

#include <kafka/admin.hpp>

#include "client/admin/item_operation.hpp"
#include "rdkafka/admin/administration.hpp"
#include "rdkafka/base/errors.hpp"
#include "rdkafka/base/partitions.hpp"
#include "rdkafka/cluster/cluster_client.hpp"
#include "rdkafka/consume/consumer_role.hpp"
#include "rdkafka/produce/producer.hpp"
#include "rdkafka/system/cancellation.hpp"

using namespace kafka::rdkafka;
using kafka::client::admin_calls;

namespace {

/// Lays objects and texts out one after the other. Used twice: first without memory, to learn the size.
class layout {
 public:
  explicit layout(std::byte* memory = nullptr) noexcept : memory_(memory) {}

  /// Zeroed memory for `count` objects; null while the size is counted, or without any.
  template <class T>
  T* take(std::size_t count) {
    used_ = (used_ + alignof(T) - 1) / alignof(T) * alignof(T);
    T* const out = memory_ && count > 0 ? reinterpret_cast<T*>(memory_ + used_) : nullptr;
    used_ += count * sizeof(T);
    return out;
  }
  char* text(std::string_view from) {
    char* const out = take<char>(from.size() + 1);
    if (out) std::memcpy(out, from.data(), from.size());
    return out;
  }
  [[nodiscard]] std::size_t used() const noexcept { return used_; }

 private:
  std::byte* memory_;
  std::size_t used_ = 0;
};

/// Calls `fill` twice, and returns the memory that it has laid out.
template <class Fill>
auto lay_out(Fill fill) {
  layout counted;
  (void)fill(counted);
  auto* const memory = static_cast<std::byte*>(std::calloc(1, std::max<std::size_t>(counted.used(), 1)));
  if (!memory) throw std::bad_alloc();
  layout real(memory);
  return fill(real);
}

int32_t* numbers(layout& to, const std::vector<std::int32_t>& from) {
  int32_t* const out = to.take<int32_t>(from.size());
  if (out) std::copy(from.begin(), from.end(), out);
  return out;
}

rd_kafka_resp_err_t code_of_partition(const kafka::partition_description& one) {
  if (one.failure) return code_of(one.failure);
  return one.leader < 0 ? RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE : RD_KAFKA_RESP_ERR_NO_ERROR;
}

/// Stands for an object while the size is counted.
template <class T>
T& at(T* all, std::size_t index) {
  static thread_local T unused;
  return all ? all[index] : (unused = {});
}

const struct rd_kafka_metadata* metadata_of(const kafka::cluster_description& cluster,
                                            const std::vector<kafka::topic_description>& topics) {
  return lay_out([&](layout& to) {
    struct rd_kafka_metadata* const out = to.take<struct rd_kafka_metadata>(1);
    struct rd_kafka_metadata& all = at(out, 0);
    all.broker_cnt = static_cast<int>(cluster.brokers.size());
    all.brokers = to.take<rd_kafka_metadata_broker>(cluster.brokers.size());
    for (std::size_t index = 0; index < cluster.brokers.size(); ++index) {
      const kafka::node& from = cluster.brokers[index];
      at(all.brokers, index) = {from.id, to.text(from.host), from.port};
    }
    all.topic_cnt = static_cast<int>(topics.size());
    rd_kafka_metadata_topic* const described = to.take<rd_kafka_metadata_topic>(topics.size());
    all.topics = described;
    for (std::size_t index = 0; index < topics.size(); ++index) {
      const kafka::topic_description& from = topics[index];
      char* const name = to.text(from.name);
      auto* const partitions = to.take<rd_kafka_metadata_partition>(from.partitions.size());
      for (std::size_t number = 0; number < from.partitions.size(); ++number) {
        const kafka::partition_description& one = from.partitions[number];
        int32_t* const replicas = numbers(to, one.replicas);
        int32_t* const in_sync = numbers(to, one.in_sync_replicas);
        at(partitions, number) = {one.partition, code_of_partition(one),
                                  one.leader,    static_cast<int>(one.replicas.size()),
                                  replicas,      static_cast<int>(one.in_sync_replicas.size()),
                                  in_sync};
      }
      at(described, index) = {name, static_cast<int>(from.partitions.size()), partitions, code_of(from.failure)};
    }
    const kafka::node* const first = cluster.brokers.empty() ? nullptr : &cluster.brokers.front();
    char* const origin = to.text(
        first ? first->host + ":" + std::to_string(first->port) + "/" + std::to_string(first->id) : std::string());
    if (out) {
      out->orig_broker_id = first ? first->id : -1;
      out->orig_broker_name = origin;
    }
    return out;
  });
}

/// By member id.
using raw_members = std::map<std::string, kafka::protocol::describe_groups_response::member>;

rd_kafka_group_list* group_list_of(const std::vector<kafka::group_description>& groups, raw_members& raw) {
  return lay_out([&](layout& to) {
    rd_kafka_group_list* const out = to.take<rd_kafka_group_list>(1);
    auto* const all = to.take<rd_kafka_group_info>(groups.size());
    for (std::size_t index = 0; index < groups.size(); ++index) {
      const kafka::group_description& from = groups[index];
      rd_kafka_group_info group{};
      group.broker = {from.coordinator.id, to.text(from.coordinator.host), from.coordinator.port};
      group.group = to.text(from.group_id);
      group.err = code_of(from.failure);
      group.state = to.text(kafka::to_string(from.state));
      group.protocol_type = to.text(from.protocol_type);
      group.protocol = to.text(from.assignor);
      group.member_cnt = static_cast<int>(from.members.size());
      group.members = to.take<rd_kafka_group_member_info>(from.members.size());
      for (std::size_t number = 0; number < from.members.size(); ++number) {
        const kafka::described_member& one = from.members[number];
        rd_kafka_group_member_info member{};
        member.member_id = to.text(one.member_id);
        member.client_id = to.text(one.client_id);
        member.client_host = to.text(one.host);
        const auto copy = [&to](const kafka::shared_bytes& bytes, void*& place, int& size) {
          size = static_cast<int>(bytes.size());
          if (size > 0) place = to.text({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
        };
        copy(raw[one.member_id].member_metadata, member.member_metadata, member.member_metadata_size);
        copy(raw[one.member_id].member_assignment, member.member_assignment, member.member_assignment_size);
        at(group.members, number) = member;
      }
      at(all, index) = group;
    }
    if (out) *out = {all, static_cast<int>(groups.size())};
    return out;
  });
}

class metadata_question : public kafka::client::item_operation {
 public:
  explicit metadata_question(kafka::protocol::metadata_request request)
      : item_operation(target::any_broker, 1), request_(std::move(request)) {}

  [[nodiscard]] kafka::protocol::metadata_response result(const kafka::error&) { return std::move(response_); }
  [[nodiscard]] bool has_items() const override { return false; }

 private:
  question ask(const items&) override {
    constexpr std::int16_t cluster_operations_until = 10;
    return {request_,
            request_.include_cluster_authorized_operations ? cluster_operations_until : kafka::protocol::no_version};
  }
  void on_answer(kafka::client::reply& answer, const items&) override {
    auto* const response = get_if<kafka::protocol::metadata_response>(&answer.response);
    if (!response) return;
    response_ = std::move(*response);
    // A topic that this request has created is in the next response at the earliest.
    const bool lacks_some = std::ranges::any_of(
        response_.topics, [](const auto& one) { return one.error_code == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART; });
    std::exchange(request_.allow_auto_topic_creation, false) && lacks_some ? go_on(0) : complete(0);
  }

  kafka::protocol::metadata_request request_;
  kafka::protocol::metadata_response response_;
};

rd_kafka_resp_err_t ask_for_metadata(rd_kafka_t& client, kafka::protocol::metadata_request request, int timeout_ms,
                                     kafka::cluster_description& cluster,
                                     std::vector<kafka::topic_description>& topics) {
  kafka::protocol::metadata_response response;
  if (const kafka::error why = ask(client, metadata_call(std::move(request)), timeout_ms, response)) {
    const bool is_local = why == kafka::client_errc::closed || why == kafka::client_errc::invalid_state;
    return is_local || brokers_of(client).has_connection() ? code_of(why) : RD_KAFKA_RESP_ERR__TRANSPORT;
  }
  for (const auto& one : response.brokers) cluster.brokers.push_back({one.node_id, one.host, one.port, one.rack});
  brokers_of(client).learn({response.cluster_id.value_or(""), response.controller_id, cluster.brokers});
  for (auto& [name, topic] : kafka::client::topics_in(response, "the cluster")) topics.push_back(std::move(topic));
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

broker_table::cluster_facts facts_of(rd_kafka_t& client, int timeout_ms) {
  const auto waiting = cluster_client::of(client).keep_alive();
  kafka::cluster_description cluster;
  std::vector<kafka::topic_description> none;
  if (timeout_ms != 0 && brokers_of(client).cluster().id.empty())
    (void)ask_for_metadata(client, kafka::client::metadata_of({}), timeout_ms, cluster, none);
  return brokers_of(client).cluster();
}

}  // namespace

kafka::client::admin_call<kafka::protocol::metadata_response> kafka::rdkafka::metadata_call(
    protocol::metadata_request request) {
  return client::prepare<metadata_question>(std::move(request));
}

rd_kafka_resp_err_t rd_kafka_metadata(rd_kafka_t* client, int all, rd_kafka_topic_t* topic,
                                      const struct rd_kafka_metadata** metadata, int timeout_ms) {
  const kafka::steady_time end = until(timeout_ms);
  std::vector<std::string> names;
  for (const rd_kafka_topic_t* const one : topic ? std::vector{topic} : client->topics->all()) {
    if (topic || !one->name.starts_with('^')) names.push_back(one->name);
  }
  kafka::protocol::metadata_request request = kafka::client::metadata_of(std::move(names));
  if (all != 0) request.topics.reset();
  request.allow_auto_topic_creation =
      topic && (producer_of(*client) ? producer_of(*client)->engine().config().allow_auto_create_topics
                                     : client->conf->texts.flag("allow.auto.create.topics"));
  kafka::cluster_description cluster;
  std::vector<kafka::topic_description> topics;
  if (const rd_kafka_resp_err_t why = ask_for_metadata(*client, std::move(request), timeout_ms, cluster, topics))
    return why;
  // From now on, the producer knows these partitions, too.
  for (rd_kafka_topic_t* const one : client->topics->all()) {
    const auto found = std::ranges::lower_bound(topics, one->name, {}, &kafka::topic_description::name);
    if (one->sender && found != topics.end() && found->name == one->name)
      producer_of(*client)->look_up(*one, found->partitions.size(), std::min(end, until(5000)));
  }
  if (consumer_of(*client)) consumer_of(*client)->on_topics_seen(topics);
  *metadata = metadata_of(cluster, topics);
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}
void rd_kafka_metadata_destroy(const struct rd_kafka_metadata* metadata) {
  std::free(const_cast<struct rd_kafka_metadata*>(metadata));
}

char* rd_kafka_clusterid(rd_kafka_t* client, int timeout_ms) {
  const std::string id = facts_of(*client, timeout_ms).id;
  return id.empty() ? nullptr : copy_text(id);
}
int32_t rd_kafka_controllerid(rd_kafka_t* client, int timeout_ms) {
  return facts_of(*client, timeout_ms).controller;
}
int32_t* rd_kafka_brokers_learned_ids(rd_kafka_t* client, size_t* count) {
  const std::vector<kafka::node> all = brokers_of(*client).cluster().brokers;
  auto* const out = static_cast<int32_t*>(std::calloc(all.size() + 1, sizeof(int32_t)));
  *count = 0;
  for (const kafka::node& one : all) {
    if (out) out[(*count)++] = one.id;
  }
  std::sort(out, out + *count);
  return out;
}

rd_kafka_resp_err_t rd_kafka_get_watermark_offsets(rd_kafka_t* client, const char* topic, int32_t partition,
                                                   int64_t* low, int64_t* high) {
  *low = *high = RD_KAFKA_OFFSET_INVALID;
  if (consumer_of(*client)) std::tie(*low, *high) = consumer_of(*client)->watermarks({topic, partition});
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

rd_kafka_resp_err_t rd_kafka_list_groups(rd_kafka_t* client, const char* group,
                                         const struct rd_kafka_group_list** groups, int timeout_ms) {
  std::vector<std::string> names;
  rd_kafka_resp_err_t out = RD_KAFKA_RESP_ERR_NO_ERROR;
  if (group) {
    names.emplace_back(group);
  } else {
    kafka::group_list listed;
    if (const kafka::error why = ask(*client, admin_calls::list_groups({}), timeout_ms, listed)) return code_of(why);
    for (const kafka::group_listing& one : listed.groups) names.push_back(one.group_id);
    if (!listed.failures.empty()) out = RD_KAFKA_RESP_ERR__PARTIAL;
  }
  std::vector<kafka::group_description> described;
  raw_members raw;
  const deferred_cancellation whole;  // the call refers to `raw`
  auto call = admin_calls::describe_groups(std::move(names));
  call.operation->inspect_with([&raw](kafka::client::reply& answer) {
    const auto* const response = get_if<kafka::protocol::describe_groups_response>(&answer.response);
    if (!response) return;
    for (const auto& one : response->groups) {
      for (const auto& member : one.members) raw[member.member_id] = member;
    }
  });
  if (const kafka::error why = ask(*client, std::move(call), timeout_ms, described)) return code_of(why);
  if (group && described[0].failure == kafka::client_errc::timed_out) return RD_KAFKA_RESP_ERR__TIMED_OUT;
  std::erase_if(described, [](const auto& one) {
    return one.failure == kafka::broker_errc::group_id_not_found || one.state == kafka::group_state::dead;
  });
  *groups = group_list_of(described, raw);
  return out;
}
void rd_kafka_group_list_destroy(const struct rd_kafka_group_list* groups) {
  std::free(const_cast<struct rd_kafka_group_list*>(groups));
}
