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

/// Holds a consumer's subscription, and passes it to the group member with the metadata that the member needs. Pure.
///
/// A subscription has topics or a pattern, never both. The coordinator matches a pattern unless it turns out not to
/// support patterns. From then on, the client matches them.
class group_subscription {
 public:
  /// With `lists_topics`, the client looks up the topics of a pattern once even if the coordinator matches it.
  explicit group_subscription(const consumer_rules& rules = {}, bool lists_topics = false)
      : lists_topics_(lists_topics), rules_(rules) {}

  void set_topics(std::set<std::string> topics, metadata& cluster, steady_time now);
  /// If `own` is not null, the client uses it instead of `pattern` whenever the client itself matches topics.
  void set_pattern(std::string pattern, topic_matcher own);
  void on_pattern_unsupported() noexcept { coordinator_can_match_ = coordinator_can_match_ && pattern_.empty(); }
  /// The coordinator does not know a topic id: the topic may have been recreated.
  void on_unknown_topic_id() noexcept { is_metadata_stale_ = true; }

  /// Subscribes the member. Returns an error if the client has to match the pattern and cannot.
  [[nodiscard]] error pass_to(group::membership& member, metadata& cluster, steady_time now);
  /// Call this in each step. Passes the changes of the metadata to the member. Returns an error as pass_to() does.
  [[nodiscard]] error update(group::membership& member, metadata& cluster, steady_time now);

  [[nodiscard]] bool is_empty() const noexcept { return topics_.empty() && pattern_.empty(); }
  /// The subscribed topics. Empty while a pattern selects the topics.
  [[nodiscard]] const std::set<std::string>& topics() const noexcept { return topics_; }
  /// topics(), or the topics that match the pattern if the client does the matching.
  [[nodiscard]] const std::set<std::string>& known_topics(const metadata& cluster) const noexcept {
    return client_matches_ && cluster.matching() ? *cluster.matching() : topics_;
  }
  /// Like known_topics(), but if the coordinator matches the pattern, the topics that the lookup for `lists_topics` has
  /// found. Null while the topics of a pattern are not known.
  [[nodiscard]] const std::set<std::string>* listed_topics(const metadata& cluster) const noexcept;
  /// The latest known id of each topic for which the client keeps requesting metadata.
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
  /// The cluster_view::version, and the topics and ids that the member wanted, when metadata was last passed to it.
  std::uint64_t passed_version_ = 0;
  group::topic_names passed_topics_;
  std::set<uuid> passed_ids_;
  group::topic_ids ids_;
};

}  // namespace kafka::client
