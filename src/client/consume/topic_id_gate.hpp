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
/// A consumer that fetches a topic learns of its deletion at once. One that is paused, has a backlog or has none of its
/// partitions would not for minutes, so it asks the coordinator for the topic's id. If that is another one, the gate
/// stays closed until the client's metadata has it too.
class topic_id_gate {
 public:
  /// Whether a fetch would have shown that this topic was deleted.
  using watched = std::function<bool(const std::string& topic)>;

  /// Whether offsets of these topics may pass now. If not, take_request() may have a request for the coordinator.
  [[nodiscard]] bool admits(const std::set<std::string>& topics, const watched& is_watched, metadata& cluster,
                            steady_time now);
  [[nodiscard]] std::optional<protocol::metadata_request> take_request() { return std::exchange(request_, {}); }
  /// Null: the request has failed.
  void on_response(const protocol::metadata_response* response, steady_time now);
  /// When admits() must be asked again without any response.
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
