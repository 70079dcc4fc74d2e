// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/consume/subscription.hpp"

#include <algorithm>
#include <chrono>
#include <string_view>
#include <utility>

#include "base/syntax/words.hpp"
#include "rdkafka/base/errors.hpp"

namespace kafka::rdkafka {

namespace {

bool is_pattern(const std::string& name) {
  return name.starts_with('^');
}

/// As a pattern that has to match a whole name, which is how a coordinator matches.
std::string pattern_of(const std::string& name) {
  if (is_pattern(name)) return "(" + name + ")";
  std::string out;
  for (const char letter : name) {
    if (std::string_view("\\.^$|()[]{}*+?").find(letter) != std::string_view::npos) out += '\\';
    out += letter;
  }
  return out;
}

/// ECMAScript has look-aheads and back references; a coordinator's RE2 does not, and would reject the member.
bool is_beyond_coordinator(std::string_view pattern) {
  for (; pattern.size() > 1; pattern.remove_prefix(pattern.front() == '\\' ? 2 : 1)) {
    if (pattern.starts_with("(?=") || pattern.starts_with("(?!")) return true;
    if (pattern.front() == '\\' && pattern[1] >= '1' && pattern[1] <= '9') return true;
  }
  return false;
}

/// Where the client matches, a part of the name is enough.
client::topic_matcher searcher_of(const std::string& pattern, std::string& problem) {
  return client::matcher_of(".*(" + pattern + ").*", problem);
}

}  // namespace

error subscription::set(std::set<std::string> names) {
  const bool has_patterns = std::ranges::any_of(names, is_pattern);
  if (error why = has_patterns ? set_patterns(names) : context_.engine().subscribe({names.begin(), names.end()}))
    return why;
  if (!has_patterns) matchers_.clear();
  if (names != names_) set_at_ = std::chrono::steady_clock::now();
  names_ = std::move(names);
  return {};
}

error subscription::set_patterns(const std::set<std::string>& names) {
  std::string problem;
  std::string for_coordinator;
  std::map<std::string, client::topic_matcher> wanted;
  std::vector<client::topic_matcher> unwanted;
  for (const std::string& one : names) {
    wanted[one] = is_pattern(one) ? searcher_of(one, problem) : [one](std::string_view topic) { return topic == one; };
    for_coordinator.append(for_coordinator.empty() ? "" : "|").append(pattern_of(one));
  }
  for (const std::string& one : words_of(context_.client.conf->texts.get("topic.blacklist"), ","))
    unwanted.push_back(searcher_of(one, problem));
  if (context_.engine().config().group_protocol == group_protocol::consumer && is_beyond_coordinator(for_coordinator))
    problem = "with group.protocol=consumer, a pattern cannot contain lookaheads or backreferences";
  if (!problem.empty()) return {client_errc::invalid_argument, problem};
  matchers_ = wanted;
  return context_.engine().subscribe_matching(for_coordinator, [wanted, unwanted](std::string_view topic) {
    return std::ranges::any_of(wanted, [&](const auto& one) { return one.second(topic); }) &&
           std::ranges::none_of(unwanted, [&](const auto& one) { return one(topic); });
  });
}

bool subscription::is_all_missing() const {
  return std::ranges::all_of(names_, [this](const std::string& name) {
    const auto found = availability_.find(name);
    return found != availability_.end() && found->second.missing_since != never;
  });
}

std::optional<rd_kafka_resp_err_t> subscription::problem_of(const std::string& name,
                                                            const client::metadata& cluster) const {
  if (!matchers_.empty()) {
    if (!cluster.matching()) return std::nullopt;
    return std::ranges::any_of(*cluster.matching(), std::cref(matchers_.at(name)))
               ? RD_KAFKA_RESP_ERR_NO_ERROR
               : RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
  }
  const client::topic_view* const known = cluster.view().find(name);
  if (!known) return std::nullopt;
  if (client::is_refusal(known->failure)) return code_of(known->failure);
  const bool is_classic = context_.engine().config().group_protocol == group_protocol::classic;
  if (!is_classic || known->failure != broker_errc::unknown_topic_or_partition) return RD_KAFKA_RESP_ERR_NO_ERROR;
  // It may have been created just before the application subscribed.
  if (known->failure_as_of < set_at_) return std::nullopt;
  return RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
}

void subscription::on_metadata(const client::metadata& cluster) {
  // librdkafka returns this error from a poll only after its next periodic refresh or join. Programs such as kcat exit
  // at it, but survive a topic that is recreated at once, or that a lagging broker does not know.
  const std::chrono::milliseconds propagation(context_.client.conf->texts.number("topic.metadata.propagation.max.ms"));
  const auto grace = std::min(propagation, context_.engine().config().connection.metadata_max_age);
  const steady_time now = std::chrono::steady_clock::now();
  std::erase_if(availability_, [this](const auto& one) { return !names_.contains(one.first); });
  partition_counts_.clear();
  for (const std::string& name : names_) {
    if (const client::topic_view* const known = cluster.view().find(name))
      partition_counts_[name] = known->failure ? 0 : known->partitions.size();
    const std::optional<rd_kafka_resp_err_t> code = problem_of(name, cluster);
    if (!code) continue;
    availability& state = availability_[name];
    if (*code == RD_KAFKA_RESP_ERR_NO_ERROR) {
      state = {.was_available = true};
      continue;
    }
    state.missing_since = std::min(state.missing_since, now);
    const bool may_return = state.was_available && *code == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
    if ((may_return && now - state.missing_since < grace) || std::exchange(state.reported, *code) == *code) continue;
    context_.report(*code, "Subscribed topic not available: " + name + ": " + rd_kafka_err2str(*code),
                    &context_.client.topics->named(name));
  }
}

void subscription::refresh_changed(const std::vector<topic_description>& topics) const {
  if (!matchers_.empty()) return;
  for (const topic_description& topic : topics) {
    const auto known = partition_counts_.find(topic.name);
    if (known == partition_counts_.end() || known->second == topic.partitions.size() || !names_.contains(topic.name))
      continue;
    context_.engine().running().post(client::event::topic_wanted{topic.name, std::chrono::steady_clock::now()});
  }
}

bool subscription::matches_new(const std::vector<topic_description>& topics, const assignment& known) const {
  return std::ranges::any_of(topics, [&](const topic_description& topic) {
    return !topic.partitions.empty() &&
           !known.is_known({topic.name, static_cast<std::int32_t>(topic.partitions.size() - 1)}) &&
           std::ranges::any_of(matchers_, [&](const auto& one) { return one.second(topic.name); });
  });
}

}  // namespace kafka::rdkafka
