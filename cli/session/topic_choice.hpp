// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cli/session/admin_session.hpp"
#include "cli/text/name_filter.hpp"

namespace kafka::cli {

/// A topic, or some of its partitions.
struct topic_choice {
  std::string topic;
  /// Empty: all.
  std::vector<std::int32_t> partitions;

  friend bool operator==(const topic_choice&, const topic_choice&) = default;
};

/// Reads `orders` and `orders:0,2`. Throws usage_error.
[[nodiscard]] topic_choice parse_topic_choice(std::string_view text);
[[nodiscard]] std::vector<topic_choice> parse_topic_choices(const std::vector<std::string>& texts);

/// Throws usage_error unless the command line has either names of topics or --pattern.
void check_names_or_pattern(const std::vector<std::string>& names, const std::optional<std::string>& pattern);
/// For commands that change topics: the names, or those of the topics that the pattern matches as a whole. A pattern
/// never matches internal topics. Throws kafka::error if there are none.
[[nodiscard]] std::vector<std::string> named_or_matching(admin_session& admin, const std::vector<std::string>& names,
                                                         const std::optional<std::string>& pattern);

/// For questions and reports: `topic orders`, `topics orders, returns`.
[[nodiscard]] std::string text_of_topics(const std::vector<std::string>& names);

/// For commands that only look: the topics whose whole name passes, sorted. Internal topics are among them if the
/// pattern asks for their underscores, as `__.*` does and `.*` does not.
[[nodiscard]] std::vector<std::string> matching_topics(admin& client, const name_filter& filter, error& failure);
[[nodiscard]] std::vector<std::string> matching_topics(admin& client, const name_filter& filter);

/// The chosen ones of `all` partitions of a topic. Throws kafka::error if one does not exist.
[[nodiscard]] std::set<topic_partition> chosen_from(std::set<topic_partition> all, const topic_choice& chosen);
/// The chosen partitions, sorted and without duplicates. Throws kafka::error if a topic or partition does not exist.
/// `unled`, unless it is null, gets the result of without_leader for them, which saves a request.
[[nodiscard]] std::vector<topic_partition> partitions_of(admin_session& admin, const std::vector<topic_choice>& chosen,
                                                         std::map<topic_partition, error>* unled = nullptr);

}  // namespace kafka::cli
