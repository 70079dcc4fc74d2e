// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "base/time.hpp"
#include "client/cluster/metadata.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// Keeps an offset out of a recreated topic where the coordinator takes commits by name. Pure.
///
/// A consumer that fetches learns of a deletion at once, and its commits pass. One that is paused or has a backlog
/// would not for minutes, so it first asks the coordinator for the topic's id. If that is another one, the commit waits
/// for the client's metadata, with which group::offsets drops it.
class commit_gate {
 public:
  /// Whether a fetch would have shown that this topic was deleted.
  using watched = std::function<bool(const std::string& topic)>;

  void set_commits_by_id(bool by_id) noexcept { commits_by_id_ = by_id; }
  /// Whether the commit that is due may be sent now. If not, take_request() may have a request for the coordinator.
  [[nodiscard]] bool admits(const group::offsets& offsets, const watched& is_watched, metadata& cluster,
                            steady_time now);
  [[nodiscard]] std::optional<protocol::metadata_request> take_request() { return std::exchange(request_, {}); }
  /// Null: the request has failed.
  void on_response(const protocol::metadata_response* response, steady_time now);
  /// When admits() must be asked again without any response.
  [[nodiscard]] steady_time opens_at() const noexcept;

 private:
  bool commits_by_id_ = false;
  std::optional<protocol::metadata_request> request_;
  /// Of the request in flight.
  steady_time asked_at_ = never;
  /// What the coordinator was last asked for, and has reported. Zero: it has no such topic, and rejects the commit.
  group::topic_ids reported_;
  steady_time valid_until_ = steady_time::min();
  /// Since when the coordinator and the metadata disagree.
  steady_time disputed_at_ = never;
};

}  // namespace kafka::client
