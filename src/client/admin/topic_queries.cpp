// SPDX-License-Identifier: Apache-2.0
// list_topics, describe_topics and describe_cluster: all of them send Metadata requests.
#include <algorithm>
#include <map>

#include "client/admin/item_operation.hpp"

namespace kafka::client {

protocol::metadata_request metadata_of(std::vector<std::string> topics) {
  std::sort(topics.begin(), topics.end());
  topics.erase(std::unique(topics.begin(), topics.end()), topics.end());
  protocol::metadata_request request;
  request.allow_auto_topic_creation = false;
  for (const std::string& name : topics) request.topics->emplace_back().name = name;
  return request;
}

namespace {

topic_description describe(const protocol::metadata_response::topic& topic, const std::string& broker) {
  topic_description out;
  out.name = topic.name.value_or("");
  out.id = topic.topic_id;
  out.internal = topic.is_internal;
  const std::string question = "Metadata to " + broker + " for topic " + out.name;
  if (topic.error_code != 0) out.failure = {static_cast<broker_errc>(topic.error_code), question};
  for (const auto& partition : topic.partitions) {
    partition_description& made = out.partitions.emplace_back();
    made.partition = partition.partition_index;
    made.leader = partition.leader_id;
    made.leader_epoch = partition.leader_epoch;
    made.replicas = partition.replica_nodes;
    made.in_sync_replicas = partition.isr_nodes;
    made.offline_replicas = partition.offline_replicas;
    if (partition.error_code != 0) {
      made.failure = {static_cast<broker_errc>(partition.error_code),
                      question + ", partition " + std::to_string(partition.partition_index)};
    }
  }
  std::sort(out.partitions.begin(), out.partitions.end(),
            [](const auto& left, const auto& right) { return left.partition < right.partition; });
  return out;
}

}  // namespace

std::map<std::string, topic_description> topics_in(const protocol::metadata_response& response,
                                                   const std::string& broker) {
  std::map<std::string, topic_description> out;
  for (const auto& one : response.topics) {
    if (one.name) out.insert_or_assign(*one.name, describe(one, broker));
  }
  return out;
}

namespace {

class topics_listing : public item_operation {
 public:
  explicit topics_listing(bool internal) : item_operation(target::any_broker, 1), internal_(internal) {}

  std::vector<std::string> result(const error&) { return std::move(names_); }
  bool has_items() const override { return false; }

 private:
  question ask(const items&) override {
    protocol::metadata_request all = metadata_of({});
    all.topics.reset();
    return {std::move(all)};
  }

  void on_answer(reply& answer, const items&) override {
    auto* response = get_if<protocol::metadata_response>(&answer.response);
    if (!response) return;
    for (auto& topic : response->topics) {
      if (topic.name && (internal_ || !topic.is_internal)) names_.push_back(std::move(*topic.name));
    }
    std::sort(names_.begin(), names_.end());
    complete(0);
  }

  bool internal_;
  std::vector<std::string> names_;
};

class topics_description : public item_operation {
 public:
  explicit topics_description(std::vector<std::string> names)
      : item_operation(target::any_broker, names.size()), names_(std::move(names)), reported_(names_.size()) {
    for (std::size_t item = 0; item < names_.size(); ++item) {
      if (error bad = check_name("topic", names_[item])) complete(item, std::move(bad));
    }
  }

  std::vector<topic_description> result(const error& unfinished) {
    for (std::size_t item = 0; item < names_.size(); ++item) {
      topic_description& one = reported_[item];
      one.name = std::move(names_[item]);
      if (!one.failure) one.failure = outcome(item, unfinished);
    }
    return std::move(reported_);
  }

 private:
  question ask(const items& asked) override {
    std::vector<std::string> topics;
    for (const std::size_t item : asked) topics.push_back(names_[item]);
    return {metadata_of(std::move(topics))};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = get_if<protocol::metadata_response>(&answer.response);
    if (!response) return;
    const std::map<std::string, topic_description> topics = topics_in(*response, answer.broker);
    for (const std::size_t item : asked) {
      const auto found = topics.find(names_[item]);
      if (found == topics.end()) continue;
      reported_[item] = found->second;
      // A topic that was just created has no leaders for a moment. That a topic does not exist is a valid result.
      if (reported_[item].failure == broker_errc::leader_not_available) {
        retry(item, reported_[item].failure);
      } else {
        complete(item);
      }
    }
  }

  std::string name_of(std::size_t item) const override { return "topic " + names_[item]; }

  std::vector<std::string> names_;
  std::vector<topic_description> reported_;
};

class cluster_query : public item_operation {
 public:
  cluster_query() : item_operation(target::any_broker, 1) {}

  cluster_description result(const error&) { return std::move(reported_); }
  bool has_items() const override { return false; }

 private:
  question ask(const items&) override { return {metadata_of({})}; }

  void on_answer(reply& answer, const items&) override {
    auto* response = get_if<protocol::metadata_response>(&answer.response);
    if (!response) return;
    reported_.cluster_id = response->cluster_id.value_or("");
    reported_.controller = response->controller_id;
    for (auto& broker : response->brokers) {
      reported_.brokers.push_back({broker.node_id, std::move(broker.host), broker.port, std::move(broker.rack)});
    }
    std::sort(reported_.brokers.begin(), reported_.brokers.end(),
              [](const node& left, const node& right) { return left.id < right.id; });
    complete(0);
  }

  cluster_description reported_;
};

}  // namespace

admin_call<std::vector<std::string>> admin_calls::list_topics(bool internal) {
  return prepare<topics_listing>(internal);
}
admin_call<std::vector<topic_description>> admin_calls::describe_topics(std::vector<std::string> names) {
  return prepare<topics_description>(std::move(names));
}
admin_call<cluster_description> admin_calls::describe_cluster() {
  return prepare<cluster_query>();
}

}  // namespace kafka::client
