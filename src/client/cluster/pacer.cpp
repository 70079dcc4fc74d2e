// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/pacer.hpp"

#include <algorithm>
#include <functional>
#include <string_view>
#include <type_traits>
#include <utility>

#include "base/fnv1a.hpp"

namespace kafka::client {

namespace {

using std::chrono::milliseconds;

/// Pauses begin after this many responses without a result. The first failure may be over already, so one retry is
/// free.
constexpr unsigned free_answers = 2;
/// If the sender of a request has itself paused for at least the pacer's backoff divided by `own_pause_part`, the pacer
/// adds no delay. For this comparison the backoff starts at no more than `own_pause_base`, because senders begin with
/// short pauses for transient failures.
constexpr int own_pause_part = 4;
constexpr milliseconds own_pause_base{100};
/// If an empty Fetch response took at least this long, the broker has waited for records, so the next fetch needs no
/// pause. Some brokers wait for less than max_wait_ms.
constexpr milliseconds long_poll_min{50};
/// If a request was not repeated for this long, its earlier failures are forgotten.
constexpr std::chrono::minutes memory{5};

constexpr auto is_fine = [](const auto& one) { return one.error_code == 0; };

/// Whether any entry of the list fulfils `wanted`.
template <class List, class Wanted>
bool any(const List& list, const Wanted& wanted) {
  return std::any_of(list.begin(), list.end(), wanted);
}

/// Whether any partition of these topics fulfils `wanted`.
template <class Topics, class Wanted>
bool any_partition(const Topics& topics, const Wanted& wanted) {
  return any(topics, [&](const auto& topic) { return any(topic.partitions, wanted); });
}

/// Whether a response has anything that the client can use. The dangerous case is a response with neither an error nor
/// a result, because the same request would follow at once.
template <class Response>
bool brings_something(const Response& response) {
  if constexpr (requires { response.error_code; }) {
    return response.error_code == 0;
  } else {
    return true;
  }
}

bool brings_something(const protocol::metadata_response& response) {
  return response.error_code == 0 && !response.brokers.empty() &&
         (response.topics.empty() || any(response.topics, is_fine));
}

bool brings_something(const protocol::list_offsets_response& response) {
  return any_partition(response.topics, [](const auto& one) { return one.error_code == 0 && one.offset >= 0; });
}

bool brings_something(const protocol::offset_for_leader_epoch_response& response) {
  return any_partition(response.topics, [](const auto& one) { return one.error_code == 0 && one.end_offset >= 0; });
}

bool brings_something(const protocol::find_coordinator_response& response) {
  const auto is_known = [](const auto& one) { return one.error_code == 0 && one.node_id >= 0 && !one.host.empty(); };
  return is_known(response) || any(response.coordinators, is_known);
}

bool brings_something(const protocol::init_producer_id_response& response) {
  return response.error_code == 0 && response.producer_id >= 0;
}

bool brings_something(const protocol::add_partitions_to_txn_response& response) {
  return any(response.results_by_topic_v3_and_below, [](const auto& topic) {
    return any(topic.results_by_partition, [](const auto& one) { return one.partition_error_code == 0; });
  });
}

bool brings_something(const protocol::txn_offset_commit_response& response) {
  return any_partition(response.topics, is_fine);
}

bool brings_something(const protocol::offset_commit_response& response) {
  return any_partition(response.topics, is_fine);
}

bool brings_something(const protocol::offset_fetch_response& response) {
  return any_partition(response.topics, is_fine) ||
         any(response.groups, [](const auto& group) { return any_partition(group.topics, is_fine); });
}

bool brings_something(const protocol::describe_groups_response& response) {
  return any(response.groups, is_fine);
}

bool brings_something(const protocol::consumer_group_heartbeat_response& response) {
  return response.error_code == 0 && response.heartbeat_interval_ms > 0;
}

bool is_paced(owner from) {
  return from != owner::admin && from != owner::attached && from != owner::telemetry;
}

bool is_paced(const outgoing& request) {
  if (!is_paced(request.from)) return false;
  return visit(
      [](const auto& typed) {
        using type = std::remove_cvref_t<decltype(typed)>;
        if constexpr (std::is_same_v<type, protocol::produce_request> ||
                      std::is_same_v<type, protocol::leave_group_request>) {
          return false;
        } else if constexpr (std::is_same_v<type, protocol::consumer_group_heartbeat_request>) {
          return typed.member_epoch >= 0;  // a negative epoch: the member leaves
        } else if constexpr (std::is_same_v<type, protocol::fetch_request>) {
          return !typed.topics.empty() || typed.session_epoch >= 0;  // otherwise the request only ends a session
        } else {
          return true;
        }
      },
      request.request);
}

constexpr void mix(std::uint64_t& hash, std::uint64_t value) noexcept {
  hash = fnv1a_step(hash, value);
  hash ^= hash >> 32U;
}

void mix(std::uint64_t& hash, std::string_view text) noexcept {
  mix(hash, std::hash<std::string_view>{}(text));
}

/// If the sender has paused for at least the returned time before this attempt, the pacer adds no delay.
milliseconds least_pause(const backoff& pause, unsigned attempt) noexcept {
  milliseconds out = std::min(pause.initial, own_pause_base);
  while (attempt-- > 0 && out < pause.max) out *= 2;
  return std::min(out, pause.max) / own_pause_part;
}

}  // namespace

pacer::question pacer::question_of(const outgoing& request) {
  question out;
  out.from = request.from;
  out.type = request.request.index();
  if (request.from == owner::fetcher) out.node = request.node;
  if (const auto* find = get_if<protocol::find_coordinator_request>(&request.request)) {
    mix(out.about, find->key);
    mix(out.about, static_cast<std::uint64_t>(find->key_type));
  } else if (const auto* metadata = get_if<protocol::metadata_request>(&request.request)) {
    if (metadata->topics) {
      for (const auto& topic : *metadata->topics) mix(out.about, topic.name ? *topic.name : topic.topic_id.str());
    }
  }
  return out;
}

void pacer::look_at(const protocol::fetch_request& request, const question& asked) {
  std::uint64_t offsets = 0;
  for (const auto& topic : request.topics) {
    mix(offsets, topic.topic);
    for (const auto& one : topic.partitions) {
      mix(offsets, static_cast<std::uint64_t>(one.partition));
      mix(offsets, static_cast<std::uint64_t>(one.fetch_offset));
    }
  }
  reading& known = readings_[asked.node];
  // Whether the request has other offsets or partitions than the last one. In a fetch session, a request names only the
  // partitions that changed.
  const bool moved = request.topics.empty() ? !request.forgotten_topics_data.empty() : offsets != known.offsets;
  if (std::exchange(known.got_records, false)) moved ? advanced(asked) : stalled(asked);
  if (!request.topics.empty()) known.offsets = offsets;
  known.wait_ms = request.max_wait_ms;
  known.min_bytes = request.min_bytes;
}

void pacer::look_at(const protocol::fetch_response& response, const question& asked, steady_time::duration took) {
  bool has_errors = response.error_code != 0;
  bool leads_on = false;
  reading& known = readings_[asked.node];
  for (const auto& topic : response.responses) {
    for (const auto& one : topic.partitions) {
      if (one.error_code != 0) {
        has_errors = true;
      } else if (one.records && !one.records->empty()) {
        known.got_records = true;  // if the records were new, the next request will have a higher offset
        return;
      } else if (one.preferred_read_replica >= 0 || one.diverging_epoch.epoch >= 0) {
        leads_on = true;
      }
    }
  }
  const bool waited = known.min_bytes <= 0 || took >= std::min(milliseconds(known.wait_ms) / 2, long_poll_min);
  leads_on || (waited && !has_errors) ? advanced(asked) : stalled(asked);
}

bool pacer::admits(const outgoing& request) {
  if (!is_paced(request)) return true;
  const question asked = question_of(request);
  if (const auto* fetch = get_if<protocol::fetch_request>(&request.request)) look_at(*fetch, asked);
  return !any(stalls_, [&](const stall& one) { return one.asked == asked && one.answers >= free_answers; });
}

void pacer::forget_old(steady_time now) {
  std::erase_if(stalls_, [&](const stall& one) { return one.last != never && now - one.last > memory; });
}

steady_time pacer::due(const question& asked, steady_time now) {
  forget_old(now);
  const auto found = std::find_if(stalls_.begin(), stalls_.end(), [&](const stall& one) { return one.asked == asked; });
  if (found == stalls_.end()) return now;
  const unsigned attempt = found->answers - std::min(found->answers, free_answers);
  const steady_time last = std::min(found->last, now);
  if (now - last >= least_pause(pause_, attempt)) return now;
  return last + pause_.wait(attempt, random_);
}

void pacer::stalled(const question& asked) {
  if (!is_paced(asked.from)) return;  // admin calls may ask any number of different questions
  auto found = std::find_if(stalls_.begin(), stalls_.end(), [&](const stall& one) { return one.asked == asked; });
  if (found == stalls_.end()) found = stalls_.insert(stalls_.end(), {asked, 0, never});
  ++found->answers;
  found->last = never;
  has_news_ = true;
}

void pacer::advanced(const question& asked) {
  if (!stalls_.empty()) std::erase_if(stalls_, [&](const stall& one) { return one.asked == asked; });
}

void pacer::answered(const question& asked, const any_response& response, steady_time::duration took) {
  if (const auto* fetch = get_if<protocol::fetch_response>(&response)) return look_at(*fetch, asked, took);
  const bool good = visit([](const auto& typed) { return brings_something(typed); }, response);
  good ? advanced(asked) : stalled(asked);
}

void pacer::failed(const question& asked, const error& why) {
  // A request that could not be encoded causes no backoff, because the next attempt will have another form, which an
  // older broker supports.
  if (why != client_errc::value_not_encodable) stalled(asked);
}

void pacer::set_time(steady_time now) {
  if (!std::exchange(has_news_, false)) return;
  forget_old(now);
  for (stall& one : stalls_) {
    if (one.last == never) one.last = now;
  }
}

}  // namespace kafka::client
