// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/admin/reassignment_plan.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <set>

#include <boost/json.hpp>

#include "cli/text/json_text.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

/// How many replicas and preferred leaders each broker has in the plan so far.
class replica_loads {
 public:
  replica_loads(const std::vector<node>& brokers, std::size_t replicas) {
    for (const node& each : brokers) loads_[each.id].rack = each.rack.value_or("");
    fair_share_ = (replicas + brokers.size() - 1) / brokers.size();
  }

  [[nodiscard]] bool may_keep(std::int32_t broker) const {
    const auto found = loads_.find(broker);
    return found != loads_.end() && found->second.replicas < fair_share_;
  }
  void add(std::int32_t broker) { ++loads_[broker].replicas; }

  /// The broker with the fewest replicas, of those in racks that the partition does not use yet.
  [[nodiscard]] std::int32_t best_for(const std::vector<std::int32_t>& chosen) const {
    std::set<std::string> racks;
    for (const std::int32_t each : chosen) racks.insert(loads_.at(each).rack);
    std::int32_t best = -1;
    std::pair<bool, std::size_t> best_cost{true, std::numeric_limits<std::size_t>::max()};
    for (const auto& [id, load] : loads_) {
      if (std::find(chosen.begin(), chosen.end(), id) != chosen.end()) continue;
      const std::pair cost{!load.rack.empty() && racks.contains(load.rack), load.replicas};
      if (cost < best_cost) {
        best = id;
        best_cost = cost;
      }
    }
    return best;
  }

  /// Puts the replica in front whose broker leads the fewest partitions. With equal numbers the first one stays.
  void choose_leader(std::vector<std::int32_t>& replicas) {
    const auto leader = std::min_element(replicas.begin(), replicas.end(), [&](std::int32_t left, std::int32_t right) {
      return loads_[left].leaders < loads_[right].leaders;
    });
    ++loads_[*leader].leaders;
    std::rotate(replicas.begin(), leader, leader + 1);
  }

 private:
  struct broker_load {
    std::string rack;
    std::size_t replicas = 0;
    std::size_t leaders = 0;
  };
  std::map<std::int32_t, broker_load> loads_;
  std::size_t fair_share_ = 0;
};

usage_error no_plan(const std::string& why) {
  return usage_error("the plan is not in the format of kafka-reassign-partitions.sh: " + why);
}

std::int32_t whole_number_of(const boost::json::value* value, const char* what) {
  if (value == nullptr || !value->is_int64() || value->get_int64() < 0 ||
      value->get_int64() > std::numeric_limits<std::int32_t>::max()) {
    throw no_plan(std::string(what) + " is missing or is not a number");
  }
  return static_cast<std::int32_t>(value->get_int64());
}

replica_placement placement_of(const boost::json::value& value) {
  const boost::json::object* object = value.if_object();
  const boost::json::value* topic = object != nullptr ? object->if_contains("topic") : nullptr;
  const boost::json::value* replicas = object != nullptr ? object->if_contains("replicas") : nullptr;
  if (topic == nullptr || !topic->is_string()) throw no_plan("a partition entry has no topic");
  if (replicas == nullptr || !replicas->is_array() || replicas->get_array().empty())
    throw no_plan("a partition of " + std::string(topic->get_string()) + " has no replicas");
  replica_placement out;
  out.partition = {std::string(topic->get_string()),
                   whole_number_of(object->if_contains("partition"), "a partition number")};
  out.replicas.emplace();
  for (const boost::json::value& each : replicas->get_array())
    out.replicas->push_back(whole_number_of(&each, "a replica ID"));
  return out;
}

}  // namespace

std::vector<replica_placement> plan_reassignment(const std::vector<topic_description>& topics,
                                                 const std::vector<node>& brokers, std::size_t replication_factor) {
  std::size_t total = 0;
  for (const topic_description& topic : topics) {
    for (const partition_description& each : topic.partitions) {
      const std::size_t wanted = replication_factor != 0 ? replication_factor : each.replicas.size();
      if (wanted > brokers.size()) {
        throw usage_error("topic " + topic.name + " needs " + std::to_string(wanted) +
                          " brokers, but the plan can use only " + std::to_string(brokers.size()));
      }
      total += wanted;
    }
  }
  std::vector<replica_placement> plan;
  if (total == 0) return plan;
  replica_loads loads(brokers, total);
  // What may stay, stays, before anything else takes its place.
  for (const topic_description& topic : topics) {
    for (const partition_description& each : topic.partitions) {
      const std::size_t wanted = replication_factor != 0 ? replication_factor : each.replicas.size();
      std::vector<std::int32_t> kept;
      for (const std::int32_t replica : each.replicas) {
        if (kept.size() == wanted || !loads.may_keep(replica)) continue;
        kept.push_back(replica);
        loads.add(replica);
      }
      plan.push_back({{topic.name, each.partition}, std::move(kept)});
    }
  }
  auto next = plan.begin();
  for (const topic_description& topic : topics) {
    for (const partition_description& each : topic.partitions) {
      const std::size_t wanted = replication_factor != 0 ? replication_factor : each.replicas.size();
      std::vector<std::int32_t>& replicas = *(next++)->replicas;
      while (replicas.size() < wanted) {
        replicas.push_back(loads.best_for(replicas));
        loads.add(replicas.back());
      }
      loads.choose_leader(replicas);
    }
  }
  return plan;
}

std::vector<replica_placement> changes_of(const std::vector<replica_placement>& plan,
                                          const std::vector<topic_description>& topics) {
  std::map<topic_partition, const std::vector<std::int32_t>*> now;
  for (const topic_description& topic : topics) {
    for (const partition_description& each : topic.partitions) now[{topic.name, each.partition}] = &each.replicas;
  }
  std::vector<replica_placement> out;
  for (const replica_placement& each : plan) {
    const auto found = now.find(each.partition);
    if (found == now.end() || *found->second != each.replicas) out.push_back(each);
  }
  return out;
}

std::string plan_text(const std::vector<replica_placement>& plan) {
  std::string out = "{\"version\":1,\"partitions\":[";
  for (const replica_placement& each : plan) {
    out += &each == &plan.front() ? "\n{" : ",\n{";
    append_json_text(out, "topic", each.partition.topic);
    append_json_number(out, "partition", each.partition.partition);
    append_json_name(out, "replicas");
    out += '[' + text_of(*each.replicas) + "]}";
  }
  return out + "\n]}\n";
}

std::vector<replica_placement> parse_plan(std::string_view text) {
  boost::system::error_code failure;
  const boost::json::value parsed = boost::json::parse(text, failure);
  const boost::json::object* object = failure ? nullptr : parsed.if_object();
  const boost::json::value* partitions = object != nullptr ? object->if_contains("partitions") : nullptr;
  if (partitions == nullptr || !partitions->is_array()) throw no_plan("the list of partitions is missing");
  std::vector<replica_placement> out;
  out.reserve(partitions->get_array().size());
  for (const boost::json::value& each : partitions->get_array()) out.push_back(placement_of(each));
  if (out.empty()) throw no_plan("the list of partitions is empty");
  return out;
}

}  // namespace kafka::cli
