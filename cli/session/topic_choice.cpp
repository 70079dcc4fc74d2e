// SPDX-License-Identifier: Apache-2.0
#include "cli/session/topic_choice.hpp"

#include <algorithm>
#include <set>

#include "base/syntax/words.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {

topic_choice parse_topic_choice(std::string_view text) {
  topic_choice chosen;
  const std::size_t colon = std::min(text.find(':'), text.size());
  chosen.topic = text.substr(0, colon);
  const auto complain = [&] { return usage_error("\"" + std::string(text) + "\" is not TOPIC or TOPIC:0,2"); };
  if (chosen.topic.empty() || colon + 1 == text.size()) throw complain();
  if (colon == text.size()) return chosen;
  for (const std::string_view item : split_at(text.substr(colon + 1), ',')) {
    const auto partition = parse_count<std::int32_t>(item);
    if (!partition) throw complain();
    chosen.partitions.push_back(*partition);
  }
  return chosen;
}

std::set<topic_partition> chosen_from(std::set<topic_partition> all, const topic_choice& chosen) {
  if (chosen.partitions.empty()) return all;
  std::set<topic_partition> out;
  for (const std::int32_t wanted : chosen.partitions) {
    if (!all.contains({chosen.topic, wanted})) {
      throw error(client_errc::invalid_argument,
                  "topic " + chosen.topic + " has no partition " + std::to_string(wanted));
    }
    out.insert({chosen.topic, wanted});
  }
  return out;
}

std::vector<topic_partition> partitions_of(admin_session& admin, const std::vector<topic_choice>& chosen,
                                           std::map<topic_partition, error>* unled) {
  std::vector<std::string> names;
  names.reserve(chosen.size());
  for (const topic_choice& each : chosen) names.push_back(each.topic);
  const std::vector<topic_description> topics = admin->describe_topics(names);
  std::set<topic_partition> out;
  for (std::size_t index = 0; index < chosen.size(); ++index) {
    const topic_description& topic = topics.at(index);
    if (topic.failure) throw topic.failure;
    std::set<topic_partition> all;
    for (const partition_description& each : topic.partitions) all.insert({topic.name, each.partition});
    out.merge(chosen_from(std::move(all), chosen[index]));
    for (const partition_description& each : topic.partitions) {
      if (unled && each.leader < 0 && out.contains({topic.name, each.partition}))
        unled->emplace(topic_partition{topic.name, each.partition}, each.failure);
    }
  }
  return {out.begin(), out.end()};
}

void check_names_or_pattern(const std::vector<std::string>& names, const std::optional<std::string>& pattern) {
  if (names.empty() == !pattern.has_value()) throw usage_error("specify either topic names or --pattern");
  (void)name_filter("--pattern", pattern);
}

std::vector<std::string> named_or_matching(admin_session& admin, const std::vector<std::string>& names,
                                           const std::optional<std::string>& pattern) {
  if (!pattern) return names;
  const name_filter filter("--pattern", pattern);
  std::vector<std::string> out = admin->list_topics();
  std::erase_if(out, [&](const std::string& name) { return !filter.passes(name); });
  if (!out.empty()) return out;
  const bool are_internal = !matching_topics(*admin, filter).empty();
  throw error(
      client_errc::invalid_argument,
      "no topic matches " + *pattern + (are_internal ? " except internal topics, which must be named explicitly" : ""));
}

std::string text_of_topics(const std::vector<std::string>& names) {
  std::string text = names.size() == 1 ? "topic " : "topics ";
  for (const std::string& name : names) text.append(&name == &names.front() ? "" : ", ").append(name);
  return text;
}

std::vector<std::string> matching_topics(admin& client, const name_filter& filter, error& failure) {
  std::vector<std::string> names = client.list_topics(true, failure);
  std::erase_if(names, [&](const std::string& name) { return !filter.passes(name); });
  // The names of all internal topics begin like this, and those of some others.
  const auto is_chance = [&](const std::string& name) {
    return name.starts_with("__") && filter.passes("xx" + name.substr(2));
  };
  if (failure || std::none_of(names.begin(), names.end(), is_chance)) return names;
  const std::vector<std::string> ordinary = client.list_topics(false, failure);
  std::erase_if(names, [&](const std::string& name) {
    return is_chance(name) && !std::binary_search(ordinary.begin(), ordinary.end(), name);
  });
  return names;
}

std::vector<std::string> matching_topics(admin& client, const name_filter& filter) {
  error failure;
  std::vector<std::string> names = matching_topics(client, filter, failure);
  if (failure) throw error(failure);
  return names;
}

std::vector<topic_choice> parse_topic_choices(const std::vector<std::string>& texts) {
  std::vector<topic_choice> out;
  out.reserve(texts.size());
  for (const std::string& text : texts) out.push_back(parse_topic_choice(text));
  return out;
}

}  // namespace kafka::cli
