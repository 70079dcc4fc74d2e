// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/admin/reassignment_plan.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <stdexcept>
#include <utility>

#include <boost/json.hpp>

#include "cli/commands/admin/replica_balance.hpp"
#include "cli/schemas/json.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

/// Numbers brokers and racks for choose_brokers. A broker without a rack is a rack of its own.
class broker_numbers {
 public:
  explicit broker_numbers(std::vector<node> brokers) {
    // Metadata lists them in any order, and the plan must not depend on that.
    std::ranges::sort(brokers, {}, &node::id);
    std::map<std::string, std::size_t> named;
    for (const node& each : brokers) {
      const std::size_t number = number_of(each.id);
      if (each.rack && !each.rack->empty()) racks_[number] = named.try_emplace(*each.rack, number).first->second;
    }
    usable_ = ids_.size();
  }

  /// An unknown broker gets the next number.
  std::size_t number_of(std::int32_t id) {
    const auto [found, is_new] = numbers_.try_emplace(id, ids_.size());
    if (is_new) {
      ids_.push_back(id);
      racks_.push_back(found->second);
    }
    return found->second;
  }
  [[nodiscard]] bool has(std::int32_t id) const { return numbers_.contains(id); }
  [[nodiscard]] const std::vector<std::size_t>& racks() const { return racks_; }
  /// How many brokers may get new replicas. Throws usage_error if the topic needs more.
  [[nodiscard]] std::size_t usable_for(const std::string& topic, std::size_t needed) const {
    if (needed <= usable_) return usable_;
    throw usage_error("topic " + topic + " needs " + std::to_string(needed) + " brokers, but the plan can use only " +
                      std::to_string(usable_));
  }

  /// Replaces the replicas by the chosen ones. Those that stay come first, in their old order.
  void apply(const std::vector<std::size_t>& chosen, std::vector<std::int32_t>& replicas) const {
    std::erase_if(replicas,
                  [&](std::int32_t id) { return !has(id) || std::ranges::count(chosen, numbers_.at(id)) == 0; });
    for (const std::size_t number : chosen) {
      if (std::ranges::count(replicas, ids_[number]) == 0) replicas.push_back(ids_[number]);
    }
  }
  void put_first(std::size_t number, std::vector<std::int32_t>& replicas) const {
    const auto found = std::ranges::find(replicas, ids_[number]);
    std::rotate(replicas.begin(), found, found + 1);
  }

 private:
  std::map<std::int32_t, std::size_t> numbers_;
  std::vector<std::int32_t> ids_;
  std::vector<std::size_t> racks_;
  std::size_t usable_ = 0;
};

broker_choice choice_of_leader(std::size_t topic, const std::vector<std::size_t>& replicas,
                               const std::vector<std::int32_t>& before, broker_numbers& numbers) {
  broker_choice out{topic, std::min<std::size_t>(1, replicas.size())};
  const bool may_stay = !before.empty() && numbers.has(before.front());
  for (const std::size_t each : replicas)
    (may_stay && each == numbers.number_of(before.front()) ? out.current : out.others).push_back(each);
  return out;
}

/// Says which replicas must stay, and which may, for `choice.count` replicas.
void keep_replicas(const partition_description& partition, broker_numbers& numbers, broker_choice& choice) {
  std::vector<std::size_t> in_sync, behind;
  for (const std::int32_t id : partition.replicas) {
    const bool is_good =
        choice.count >= partition.replicas.size() || std::ranges::count(partition.in_sync_replicas, id) > 0;
    (is_good ? in_sync : behind).push_back(numbers.number_of(id));
  }
  if (in_sync.size() <= choice.count) {
    choice.fixed = std::move(in_sync);
    choice.current = std::move(behind);
  } else {
    choice.fixed.push_back(in_sync.front());
    choice.current.assign(in_sync.begin() + 1, in_sync.end());
  }
}

usage_error no_plan(const std::string& why) {
  return usage_error("the plan is not in the format of kafka-reassign-partitions.sh: " + why);
}

/// Boost.JSON does not say where a text is wrong.
usage_error unreadable_plan(std::string_view text, const boost::system::error_code& failure) {
  if (text.find_first_not_of(" \t\r\n") == std::string_view::npos) return usage_error("the plan is empty");
  try {
    std::string unused;
    append_compact_json(unused, text);
  } catch (const std::runtime_error& wrong) {
    return usage_error(std::string("cannot read the plan: ") + wrong.what());
  }
  return usage_error("cannot read the plan: invalid JSON: " + failure.message());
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
  broker_numbers numbers(brokers);
  std::vector<replica_placement> plan;
  std::vector<broker_choice> choices;
  for (std::size_t topic = 0; topic < topics.size(); ++topic) {
    for (const partition_description& each : topics[topic].partitions) {
      broker_choice choice{topic, replication_factor != 0 ? replication_factor : each.replicas.size()};
      choice.any_below = numbers.usable_for(topics[topic].name, choice.count);
      for (const std::int32_t id : each.replicas) {
        if (numbers.has(id)) choice.current.push_back(numbers.number_of(id));
      }
      choices.push_back(std::move(choice));
      plan.push_back({{topics[topic].name, each.partition}, each.replicas});
    }
  }
  const auto replicas = choose_brokers(choices, numbers.racks());
  for (std::size_t at = 0; at < plan.size(); ++at)
    choices[at] = choice_of_leader(choices[at].topic, replicas[at], *plan[at].replicas, numbers);
  const auto leaders = choose_brokers(choices, numbers.racks());
  for (std::size_t at = 0; at < plan.size(); ++at) {
    numbers.apply(replicas[at], *plan[at].replicas);
    for (const std::size_t leader : leaders[at]) numbers.put_first(leader, *plan[at].replicas);
  }
  return plan;
}

std::vector<replica_placement> plan_replication_factor(const std::vector<topic_description>& topics,
                                                       const std::vector<node>& brokers,
                                                       std::size_t replication_factor) {
  // Fixed replicas leave each broker at another load, and the exact totals of thousands of topics would take minutes.
  constexpr std::size_t topics_at_once = 100;
  broker_numbers numbers(brokers);
  std::vector<replica_placement> plan;
  std::vector<broker_choice> choices;
  std::vector<std::int32_t> loads;
  for (std::size_t topic = 0; topic < topics.size(); ++topic) {
    for (const partition_description& each : topics[topic].partitions) {
      broker_choice choice{topic, replication_factor};
      if (choice.count > each.replicas.size()) choice.any_below = numbers.usable_for(topics[topic].name, choice.count);
      keep_replicas(each, numbers, choice);
      choices.push_back(std::move(choice));
      plan.push_back({{topics[topic].name, each.partition}, each.replicas});
    }
    if ((topic + 1) % topics_at_once != 0 && topic + 1 < topics.size()) continue;
    loads.resize(numbers.racks().size());
    std::size_t at = plan.size() - choices.size();
    for (const std::vector<std::size_t>& chosen : choose_brokers(choices, numbers.racks(), loads)) {
      numbers.apply(chosen, *plan[at++].replicas);
      for (const std::size_t number : chosen) ++loads[number];
    }
    choices.clear();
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
  if (failure) throw unreadable_plan(text, failure);
  const boost::json::object* object = parsed.if_object();
  const boost::json::value* partitions = object != nullptr ? object->if_contains("partitions") : nullptr;
  if (partitions == nullptr || !partitions->is_array()) throw no_plan("the list of partitions is missing");
  std::vector<replica_placement> out;
  out.reserve(partitions->get_array().size());
  for (const boost::json::value& each : partitions->get_array()) out.push_back(placement_of(each));
  if (out.empty()) throw no_plan("the list of partitions is empty");
  return out;
}

}  // namespace kafka::cli
