// SPDX-License-Identifier: Apache-2.0
#include "client/admin/readiness.hpp"

#include <algorithm>
#include <set>
#include <utility>

#include "base/error_parts.hpp"
#include "client/admin/operation.hpp"
#include "client/cluster/cluster_view.hpp"

namespace kafka::client {

namespace {

/// Waits until all partitions of some topics have leaders that this client can reach. It first looks up the leaders
/// (item 0 of the admin_operation). It then sends a request to each leader (one further item each), because a bootstrap
/// server may advertise addresses that this client cannot reach. If a leader does not respond, the leaders are looked
/// up again.
class readiness_check : public admin_operation {
 public:
  explicit readiness_check(std::vector<std::string> topics) : admin_operation(1), topics_(std::move(topics)) {
    // Use other connections than the producer's own requests do. A request that times out closes its connection, and
    // that must not affect the Metadata requests for which the producer's records wait.
    use_lane(lane::calls);
    for (const std::string& name : topics_) {
      if (error bad = check_name("topic", name)) complete(0, std::move(bad));
    }
  }

  [[nodiscard]] error result(const error& unfinished) const {
    error out;
    for (std::size_t item = 0; item < size(); ++item) {
      if (!out || out == client_errc::timed_out) {
        if (error own = outcome(item, unfinished)) out = std::move(own);
      }
    }
    if (out != client_errc::timed_out || !problem_) return out;
    // Report the problem from the last Metadata response, even if a later request timed out without any response.
    return error_parts::caused_by(
        problem_, {client_errc::timed_out, problem_.message() + (has_asked_again_ ? "; then " + out.cause() : "")});
  }

 private:
  struct target {
    std::int32_t node = any_node;
    bool is_current = false;
  };

  std::optional<std::int32_t> node_of(std::size_t item) const override {
    return targets_[item].is_current ? std::optional(targets_[item].node) : std::nullopt;
  }
  void forget_node(std::size_t item) override { targets_[item].is_current = false; }
  question look_up(const items& /*wanted*/) override {
    has_asked_again_ = true;
    return {metadata_of(topics_)};
  }
  question ask(const items& /*asked*/) override { return {metadata_of({})}; }
  void on_answer(reply& /*answer*/, const items& asked) override {
    for (const std::size_t item : asked) complete(item);
  }

  void on_found(reply& answer, const items& wanted) override {
    const auto* response = get_if<protocol::metadata_response>(&answer.response);
    if (!response) return;
    std::set<std::int32_t> leaders;
    problem_ = find_leaders(*response, answer.broker, leaders);
    has_asked_again_ = false;
    if (is_refusal(problem_)) {
      for (std::size_t item = 0; item < size(); ++item) complete(item, problem_);
      return;
    }
    for (const std::size_t item : wanted) {
      targets_[item].is_current = !problem_ && leaders.contains(targets_[item].node);
      if (problem_) {
        retry(item, problem_);
      } else if (targets_[item].is_current) {
        go_on(item);
      } else {
        targets_[item].node = any_node;  // so that the broker is checked anew if it becomes a leader again
        complete(item);
      }
    }
    if (problem_) return;
    for (const std::int32_t leader : leaders) {
      if (std::ranges::find(targets_, leader, &target::node) != targets_.end()) continue;
      targets_.push_back({leader, true});
      add_item();
    }
  }

  /// Adds the partition leaders to `leaders`. Returns an error unless every partition of every topic has a leader. An
  /// unauthorized or invalid topic takes precedence over errors that may be temporary.
  error find_leaders(const protocol::metadata_response& response, const std::string& broker,
                     std::set<std::int32_t>& leaders) const {
    const std::string request = "Metadata to " + broker;
    // A broker that has just started knows neither brokers nor topics.
    if (response.brokers.empty()) return {broker_errc::broker_not_available, request + " lists no brokers"};
    const std::map<std::string, topic_description> found = topics_in(response, broker);
    error out;
    for (const std::string& name : topics_) {
      const auto topic = found.find(name);
      if (topic == found.end()) return {client_errc::malformed_response, request + " has no result for topic " + name};
      if (is_refusal(topic->second.failure)) return topic->second.failure;
      if (!out) out = topic->second.failure;
      for (const partition_description& one : topic->second.partitions) {
        if (one.leader >= 0) {
          leaders.insert(one.leader);
        } else if (!out) {
          out = {broker_errc::leader_not_available,
                 request + " for " + to_string(topic_partition{name, one.partition})};
        }
      }
    }
    return out;
  }

  std::vector<std::string> topics_;
  std::vector<target> targets_{target()};  // the broker that each item of the call checks
  /// The error that find_leaders() found in the last Metadata response, if any.
  error problem_;
  bool has_asked_again_ = false;
};

}  // namespace

admin_call<error> check_readiness(std::vector<std::string> topics) {
  return prepare<readiness_check>(std::move(topics));
}

}  // namespace kafka::client
