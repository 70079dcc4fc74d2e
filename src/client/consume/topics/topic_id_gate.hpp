// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "client/cluster/metadata.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// Makes sure that the client and a coordinator that stores offsets by name mean the same topics. Otherwise an old
/// offset would be committed to a recreated topic, or an offset of the new topic be taken for an old one. Pure.
///
/// A consumer that fetches a topic learns of its deletion at once. A consumer that is paused, has a backlog or owns
/// none of the topic's partitions would not notice for minutes, so it requests the topic's id from the coordinator. If
/// that id differs from the client's, admits() returns false until the client's metadata has that id too, or until a
/// short timeout.
class topic_id_gate {
 public:
  /// Whether a fetch would have shown that this topic was deleted.
  using watched = std::function<bool(const std::string& topic)>;

  /// Whether offsets of these topics may be committed or looked up now. If not, take_request() may have a request for
  /// the coordinator.
  [[nodiscard]] bool admits(const std::set<std::string>& topics, const watched& is_watched, metadata& cluster,
                            steady_time now);
  [[nodiscard]] std::optional<protocol::metadata_request> take_request() { return std::exchange(request_, {}); }
  /// `response` is null if the request has failed.
  void on_response(const protocol::metadata_response* response, steady_time now);
  /// When to call admits() again even if no response arrives.
  [[nodiscard]] steady_time opens_at() const noexcept;

 private:
  struct report {
    uuid id;  // zero: the coordinator has no such topic
    steady_time at = steady_time::min();
  };

  std::optional<protocol::metadata_request> request_;
  std::vector<std::string> asked_;  // the topics of the request in flight
  std::map<std::string, report> reported_;
  /// Since when the coordinator and the metadata disagree.
  steady_time disputed_at_ = never;
};

}  // namespace kafka::client
