// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <set>
#include <string>

#include "client/cluster/outages/outage_reporter.hpp"
#include "client/share/share_member.hpp"
#include "client/share/share_session.hpp"

namespace kafka::client {

/// Reports why a share consumer gets no records, once for each cause while it lasts. Pure.
class share_outages {
 public:
  using turn = attached_machine::turn;

  share_outages(share_context& context, const share_member& member, share_sessions& sessions)
      : context_(context), member_(member), sessions_(sessions) {}

  /// Looks for outages if that is due. `leaderless` are the assigned partitions that have no leader in the metadata.
  /// Only while the application `wants_records` does their absence count as a stall.
  void step(const turn& core, const std::set<std::string>& topics, const outage_reporter::findings& leaderless,
            bool wants_records);

 private:
  void observe_brokers_and_group(const turn& core);
  void observe_topics(const turn& core, const std::set<std::string>& topics);
  void observe_stalls(const turn& core, const std::set<std::string>& topics, outage_reporter::findings stalled);

  share_context& context_;
  const share_member& member_;
  share_sessions& sessions_;
  outage_reporter reporter_;
  steady_time check_at_{};
  std::map<std::string, steady_time> stalled_since_;
};

}  // namespace kafka::client
