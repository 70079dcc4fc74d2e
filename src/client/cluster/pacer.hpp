// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <vector>

#include <kafka/config.hpp>

#include "base/backoff.hpp"
#include "base/time.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

/// Slows down requests that keep bringing no result. After two such responses in a row, each repetition waits, from
/// retry.backoff.ms growing to retry.backoff.max.ms (KIP-580). Pure.
///
/// The pause counts from the last response, so a machine that waits between its attempts by itself is not delayed
/// further. These requests are not paced:
/// - Produce requests, because their order must be kept, and produce_machine has its own backoff for each partition.
/// - Admin calls, because each is a different request, and admin_requests waits between attempts.
/// - Requests that leave a group or end a session, and those of telemetry and of an attached_machine.
class pacer {
 public:
  /// Identifies the repetitions of a request. It omits the parts that change from attempt to attempt: generations,
  /// member ids and epochs. A client has at most one group and one transactional id, so the API alone is nearly always
  /// enough.
  struct question {
    owner from{};
    /// The request's type, as its index in any_request.
    std::size_t type = 0;
    /// For owner::fetcher, the broker that gets the request; any_node for all other owners.
    std::int32_t node = any_node;
    /// For Metadata and FindCoordinator: a hash of the names in the request.
    std::uint64_t about = 0;

    friend bool operator==(const question&, const question&) = default;
  };
  [[nodiscard]] static question question_of(const outgoing& request);

  pacer(const connection_config& config, std::uint64_t seed)
      : pause_{config.retry_backoff, config.retry_backoff_max}, random_(seed) {}

  /// Whether the request may be sent at once; otherwise due() says when. Call it once per request, in the order of
  /// sending.
  [[nodiscard]] bool admits(const outgoing& request);
  /// When a request for which admits() returned false may be sent.
  [[nodiscard]] steady_time due(const question& asked, steady_time now);

  /// A response arrived; `took` is the time since its request was sent.
  void answered(const question& asked, const any_response& response, steady_time::duration took);
  /// The request failed without a response.
  void failed(const question& asked, const error& why);
  /// Records `now` as the time of the responses and failures since the last call. Their pauses count from that time.
  void set_time(steady_time now);

 private:
  struct stall {
    question asked;
    /// Responses in a row that brought no result.
    unsigned answers = 0;
    steady_time last = never;  // the time of the last such response; `never` until set_time() sets it
  };
  /// The fetches from one broker.
  struct reading {
    std::uint64_t offsets = 0;  // a hash of the offsets in the last request that named partitions
    std::int32_t wait_ms = 0;
    std::int32_t min_bytes = 0;
    bool got_records = false;
  };

  void look_at(const protocol::fetch_request& request, const question& asked);
  void look_at(const protocol::fetch_response& response, const question& asked, steady_time::duration took);
  void forget_old(steady_time now);
  void stalled(const question& asked);
  void advanced(const question& asked);

  backoff pause_;
  random_source random_;
  std::vector<stall> stalls_;  // the requests whose last attempt brought no result
  bool has_news_ = false;
  std::map<std::int32_t, reading> readings_;
};

}  // namespace kafka::client
