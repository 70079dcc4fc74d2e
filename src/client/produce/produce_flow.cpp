// SPDX-License-Identifier: Apache-2.0
#include "client/produce/produce_flow.hpp"

#include <algorithm>
#include <utility>

#include "base/assertion.hpp"

namespace kafka::client {

namespace {

/// One request that the broker handles, and the next, so that it never waits for the client.
constexpr std::size_t flow_requests_min = 2;
/// The limit at first, and while a response is overdue.
constexpr std::size_t flow_requests_cautious = 5;
/// A queue this short hides the pauses of threads on both sides.
constexpr auto harmless_queue = std::chrono::milliseconds(20);
/// Stands for usual_time() until the first response, which also waits for the connection.
constexpr auto first_response_time = std::chrono::seconds(1);
/// After late responses for this long, the broker may have moved, or the fastest response may have queued as well.
constexpr auto fastest_lifetime = std::chrono::seconds(30);
/// A longer wait for a response counts as the service time at once. Until a second one confirmed it, batches would be
/// closed faster than the broker takes them.
constexpr auto long_gap = std::chrono::seconds(2);

constexpr std::size_t flow_bytes_min = 256U << 10U;
constexpr std::size_t flow_bytes_first = 1U << 20U;
constexpr std::size_t flow_bytes_max = 24U << 20U;
/// If fewer bytes take long, the link is not the reason.
constexpr std::size_t large_flight = 64U << 10U;

double seconds_of(steady_time::duration time) noexcept {
  return std::chrono::duration<double>(std::max(time, steady_time::duration(std::chrono::microseconds(1)))).count();
}

}  // namespace

produce_flow::produce_flow(std::chrono::milliseconds request_timeout)
    : horizon_(std::clamp<std::chrono::milliseconds>(request_timeout / 3, std::chrono::seconds(1),
                                                     std::chrono::seconds(10))),
      requests_max_(flow_requests_cautious),
      bytes_max_(flow_bytes_first) {}

produce_flow::duration produce_flow::usual_time() const noexcept {
  if (!fastest_) return first_response_time;
  const duration distance = *fastest_ - std::min(service_, *fastest_);
  return *fastest_ + distance / 2 + harmless_queue;
}

bool produce_flow::takes_requests(std::size_t count, steady_time now) const noexcept {
  const bool is_overdue = !flights_.empty() && now - flights_.front().sent_at > usual_time();
  const std::size_t limit = is_overdue ? std::min(requests_max_, flow_requests_cautious) : requests_max_;
  return requests_ + count <= (measures_again_ ? 1 : limit);
}

produce_flow::duration produce_flow::transfer_time(std::size_t bytes, bool repeats, steady_time now) const noexcept {
  if (repeats && bytes_ + bytes >= large_flight && timed_out_after_ > duration()) return 2 * timed_out_after_;
  if (now >= slow_until_) return {};
  constexpr double seconds_max = 3600;
  const double seconds = std::min(2 * static_cast<double>(bytes_ + bytes) / slow_rate_, seconds_max);
  return std::chrono::duration_cast<duration>(std::chrono::duration<double>(seconds));
}

produce_flow::duration produce_flow::slowness(steady_time now) const noexcept {
  if (flights_.empty()) return service_;
  return std::max(service_, now - std::max(flights_.front().sent_at, responded_at_) - usual_time());
}

void produce_flow::on_sent(std::uint64_t request, std::size_t bytes, bool expects_response, steady_time now) {
  bytes_ += bytes;
  flights_.push_back({request, bytes, now, expects_response ? ++requests_ : 0, bytes_});
}

void produce_flow::on_ended(std::uint64_t request, ending how, steady_time now) {
  const auto found = std::ranges::find(flights_, request, &flight::request);
  KAFKA_ASSERT(found != flights_.end(), "a request ends once");
  const flight done = *found;
  flights_.erase(found);
  bytes_ -= done.bytes;
  if (done.all_requests > 0) --requests_;
  if (how != ending::other) fit_bytes(done, how, now);
  if (how == ending::completed && done.all_requests > 0) fit_requests(done, now);
}

void produce_flow::fit_requests(const flight& done, steady_time now) {
  const duration took = now - done.sent_at;
  if (done.all_requests == 1 && std::exchange(measures_again_, false)) fastest_.reset();
  fastest_ = std::min(fastest_.value_or(took), took);
  // At the rate of these responses, so many requests are in flight if each takes the usual time.
  const double fitting = static_cast<double>(done.all_requests) * seconds_of(usual_time()) / seconds_of(took);
  const auto wanted = static_cast<std::size_t>(std::min(fitting + 1, 2 * static_cast<double>(done.all_requests)));
  // The broker has needed no more than the gap, and all of it if the request was waiting. One short pause proves
  // nothing.
  const duration gap = now - std::max(done.sent_at, std::exchange(responded_at_, now));
  const duration gap_before = std::exchange(last_gap_, gap);
  if (took > usual_time()) {
    requests_max_ = std::max(flow_requests_min, std::min(requests_max_, wanted));
    service_ = gap > long_gap ? gap : std::min(gap, gap_before);
    late_since_ = std::min(late_since_, now);
    measures_again_ = now - late_since_ >= fastest_lifetime;
  } else {
    requests_max_ = std::max(requests_max_, wanted);
    service_ = std::min(service_, gap);
    late_since_ = never;
    measures_again_ = false;
  }
}

void produce_flow::fit_bytes(const flight& done, ending how, steady_time now) {
  if (done.all_bytes < large_flight) return;
  const duration took = now - done.sent_at;
  const double rate = static_cast<double>(done.all_bytes) / seconds_of(took);
  const auto fitting =
      static_cast<std::size_t>(std::clamp(rate * seconds_of(horizon_), double{flow_bytes_min}, double{flow_bytes_max}));
  const bool is_slow = took > horizon_;
  const bool is_completed = how == ending::completed;
  if (is_slow) bytes_max_ = std::min(bytes_max_, fitting);
  if (!is_slow && is_completed) bytes_max_ = std::max(bytes_max_, fitting);
  slow_rate_ = rate;
  slow_until_ = is_slow && is_completed ? now + took : steady_time();
  timed_out_after_ = is_completed ? duration() : took;
}

}  // namespace kafka::client
