// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include <kafka/error.hpp>

#include "base/time.hpp"
#include "client/cluster/metadata.hpp"
#include "client/consume/consumer_rules.hpp"
#include "client/consume/topic_pattern.hpp"
#include "group/membership.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// What a consumer subscribes to. Passes that to its member, and with it the metadata that the member needs. Pure.
///
/// A subscription has topics or a pattern, never both. The coordinator matches a pattern until it turns out not to
/// support that; from then on the client does.
class group_subscription {
 public:
  /// With `lists_topics`, the client looks up the topics of a pattern once even if the coordinator matches it.
  explicit group_subscription(const consumer_rules& rules = {}, bool lists_topics = false)
      : lists_topics_(lists_topics), rules_(rules) {}

  void set_topics(std::set<std::string> topics, metadata& cluster, steady_time now);
  /// `own` may be null. Otherwise it replaces the pattern where the client matches.
  void set_pattern(std::string pattern, topic_matcher own);
  void on_pattern_unsupported() noexcept { coordinator_can_match_ = coordinator_can_match_ && pattern_.empty(); }
  /// The coordinator does not know a topic id: the topic may have been recreated.
  void on_unknown_topic_id() noexcept { is_metadata_stale_ = true; }

  /// Subscribes the member. Returns an error if the client has to match the pattern and cannot.
  [[nodiscard]] error pass_to(group::membership& member, metadata& cluster, steady_time now);
  /// Call this in each step: passes on what has changed in the cluster. Returns the same error.
  [[nodiscard]] error update(group::membership& member, metadata& cluster, steady_time now);

  [[nodiscard]] bool is_empty() const noexcept { return topics_.empty() && pattern_.empty(); }
  /// Empty while a pattern selects the topics.
  [[nodiscard]] const std::set<std::string>& topics() const noexcept { return topics_; }
  /// The same, or the topics that the client has found to match.
  [[nodiscard]] const std::set<std::string>& known_topics(const metadata& cluster) const noexcept {
    return client_matches_ && cluster.matching() ? *cluster.matching() : topics_;
  }
  /// The same, or the topics of that one lookup. Null while the topics of a pattern are not known.
  [[nodiscard]] const std::set<std::string>* listed_topics(const metadata& cluster) const noexcept;
  /// The latest id of each topic that the metadata follows.
  [[nodiscard]] const group::topic_ids& ids() const noexcept { return ids_; }

 private:
  [[nodiscard]] error match_in_client(metadata& cluster, steady_time now);
  void pass_metadata(group::membership& member, metadata& cluster, steady_time now);

  std::set<std::string> topics_;
  std::string pattern_;
  topic_matcher own_matcher_;
  bool client_matches_ = false;
  bool coordinator_can_match_ = true;
  bool lists_topics_;
  bool is_listing_ = false;
  std::optional<std::set<std::string>> listed_;

  consumer_rules rules_;
  bool is_metadata_stale_ = false;
  /// The version of the view, and what the member wanted of it, when metadata was last passed.
  std::uint64_t passed_version_ = 0;
  group::topic_names passed_topics_;
  std::set<uuid> passed_ids_;
  group::topic_ids ids_;
};

}  // namespace kafka::client
