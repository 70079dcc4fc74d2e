// SPDX-License-Identifier: Apache-2.0
// A cluster that responds unlike Apache Kafka, in ways that other servers and proxies are known for.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "fake/cluster.hpp"
#include "fake/tcp_server.hpp"
#include "protocol/messages/api_versions.hpp"
#include "protocol/messages/classic_members.hpp"
#include "protocol/messages/fetch.hpp"
#include "protocol/messages/group_offsets.hpp"
#include "protocol/messages/list_offsets.hpp"
#include "protocol/messages/metadata.hpp"
#include "protocol/messages/produce.hpp"
#include "support/catch.hpp"

namespace kafka::test {

/// Two nodes, each of which leads one partition of the topic t.
class deviating_server {
 public:
  /// Runs the rest of the test once for each deviation.
  deviating_server() {
    server_.run([](fake::cluster& cluster, instant) {
      fake::topic_plan plan;
      plan.name = "t";
      plan.partitions = 2;
      plan.replication_factor = 1;
      (void)cluster.state().create_topic(plan, false);
    });
    std::vector<std::string> names;
    for (const auto& one : deviations()) names.push_back(one.first);
    name = GENERATE_COPY(from_range(names));
  }

  /// Starts the deviation. Those that affect only the next few responses start again with each call.
  void deviate() {
    server_.run([this](fake::cluster& cluster, instant) {
      for (const auto id : controls_) cluster.remove_control(id);
      controls_.clear();
      for (const edit& one : deviations().at(name)) controls_.push_back(one(cluster));
    });
  }
  [[nodiscard]] std::string address() const { return "127.0.0.1:" + std::to_string(server_.port(1)); }

  std::string name;

 private:
  using edit = std::function<fake::control_id(fake::cluster&)>;
  using versions = protocol::api_versions_response;
  using metadata = protocol::metadata_response;
  using fetched = protocol::fetch_response;

  template <class Response>
  static edit each(const std::function<void(Response&)>& change, std::size_t times = SIZE_MAX) {
    return [change, times](fake::cluster& cluster) {
      return cluster.control(Response::api.key, [change](auto&) { return fake::verdict::edited(change); }, times);
    };
  }
  static edit each_leader_epoch(std::int32_t epoch) {
    return each<metadata>([epoch](metadata& all) {
      for (auto& topic : all.topics) {
        for (auto& partition : topic.partitions) partition.leader_epoch = epoch;
      }
    });
  }
  static edit highest_version(api_key key, std::int16_t version) {
    return each<versions>([key, version](versions& all) {
      for (auto& api : all.api_keys) {
        if (api.api_key == static_cast<std::int16_t>(key)) api.max_version = version;
      }
    });
  }

  static const std::map<std::string, std::vector<edit>>& deviations() {
    static const std::map<std::string, std::vector<edit>> all{
        {"Metadata has no topic ids, but newer requests need them", {highest_version(api_key::metadata, 9)}},
        {"topic ids are zero", {each<metadata>([](metadata& response) {
           for (auto& topic : response.topics) topic.topic_id = {};
         })}},
        {"leader epochs are -1", {each_leader_epoch(-1)}},
        {"leader epochs cannot be checked", {highest_version(api_key::offset_for_leader_epoch, 1)}},
        {"an unknown API is listed",
         {each<versions>([](versions& response) { response.api_keys.push_back({INT16_MAX, 0, INT16_MAX, {}}); })}},
        {"a leader is missing from the brokers",
         {each<metadata>([](metadata& response) { response.brokers.resize(1); }, 4)}},
        {"a topic has no partitions at first",
         {each<metadata>(
             [](metadata& response) {
               for (auto& topic : response.topics) topic.partitions.clear();
             },
             4)}},
        {"Produce returns no offsets", {each<protocol::produce_response>([](auto& response) {
           for (auto& topic : response.responses) {
             for (auto& partition : topic.partition_responses) partition.base_offset = -1;
           }
         })}},
        {"Fetch repeats its partitions", {each<fetched>([](fetched& response) {
           const auto topics = response.responses;
           response.responses.insert(response.responses.end(), topics.begin(), topics.end());
         })}},
        {"Fetch opens no session", {each<fetched>([](fetched& response) { response.session_id = 0; })}},
        {"Fetch recommends an unknown replica",
         {each<fetched>(
             [](fetched& response) {
               for (auto& topic : response.responses) {
                 for (auto& partition : topic.partitions) {
                   partition.preferred_read_replica = 77;
                   partition.records.reset();
                 }
               }
             },
             2)}},
        {"OffsetFetch omits the partitions at first",
         {each<protocol::offset_fetch_response>(
             [](auto& response) {
               for (auto& group : response.groups) group.topics.clear();
             },
             4)}},
        {"OffsetFetch has another negative number for no offset",
         {each<protocol::offset_fetch_response>([](auto& response) {
           for (auto& group : response.groups) {
             for (auto& topic : group.topics) {
               for (auto& one : topic.partitions) one.committed_offset -= one.committed_offset < 0 ? 4 : 0;
             }
           }
         })}},
        {"JoinGroup repeats its members", {each<protocol::join_group_response>([](auto& response) {
           const auto members = response.members;
           response.members.insert(response.members.end(), members.begin(), members.end());
         })}},
    };
    return all;
  }

  static fake_cluster_options two_nodes() {
    fake_cluster_options out;
    out.nodes = 2;
    return out;
  }

  fake::tcp_server server_{two_nodes()};
  std::vector<fake::control_id> controls_;
};

}  // namespace kafka::test
