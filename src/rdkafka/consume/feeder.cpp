// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/consume/feeder.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "rdkafka/base/errors.hpp"
#include "rdkafka/cluster/settings.hpp"

namespace kafka::rdkafka {

namespace {

constexpr std::chrono::seconds feeder_period{1};
/// Larger responses are fed after the next fetch has been sent, so that the broker works meanwhile.
constexpr std::size_t small_response_bytes = 16U << 10U;

/// The bytes of keys and values.
std::uint64_t payload_bytes_of(const client::record_chunk& batch) noexcept {
  std::uint64_t out = 0;
  protocol::record_cursor cursor = batch.cursor;
  protocol::record_ref record;
  for (std::size_t left = batch.count; left > 0 && (cursor.next_checked(record) || cursor.next(record)); --left)
    out += record.key.size() + record.value.size();
  return out;
}

}  // namespace

feeder::feeder(consumer_context& context, assignment& partitions)
    : context_(context),
      partitions_(partitions),
      reports_ends_(context.client.conf->texts.flag("enable.partition.eof")),
      counts_bytes_(context.client.conf->texts.number("statistics.interval.ms") > 0) {}

void feeder::feed() {
  constexpr int polls_max = 16;  // then connections and other calls get their turn
  for (int polls = 0; partitions_.update_flows(); ++polls) {
    if (polls == polls_max) return context_.wake();
    if (!feed_once()) return;
  }
}

consumer_context::poll_outlook feeder::refill(queue& polled) {
  if (is_engine_outdated_ || !partitions_.has_backlog_for(polled) || !partitions_.update_flows()) return {};
  if (feed_once()) return {.may_succeed = true};
  return context_.engine().next_poll();
}

bool feeder::feed_once() {
  error failure;
  std::vector<client::record_chunk> batches = context_.engine().poll_batches(failure);
  if (failure == client_errc::closed) return false;
  if (!failure && batches.empty()) {
    context_.engine().on_ready([wake = context_.waker()] { (*wake)(); });
    return false;
  }
  add(batches);
  if (consumed_partition* const of = failure.partition() ? partitions_.find_read(*failure.partition()) : nullptr)
    on_failure(*of, failure);
  return true;
}

void feeder::add(std::vector<client::record_chunk>& batches) {
  queue::deferred_wakeup after_all;
  for (auto batch = batches.begin(); batch != batches.end();) {
    consumed_partition& of = partitions_.named({*batch->topic, batch->partition});
    const std::string* const topic = batch->topic.get();
    of.fed.has_records = true;
    of.fed.end = -1;
    for (; batch != batches.end() && batch->topic.get() == topic && batch->partition == of.where.partition; ++batch) {
      of.fetched.messages += batch->count;
      if (counts_bytes_) of.fetched.bytes += payload_bytes_of(*batch);
      of.buffer->add(std::move(*batch), *of.topic, of.fetched.broker);
    }
    partitions_.offer_messages(of, &after_all);
  }
}

void feeder::on_failure(consumed_partition& of, const error& why) {
  const bool may_reset = reset_of(of.topic->conf) != offset_reset::none;
  if (why == client_errc::topic_recreated) {
    partitions_.restart(of);
    if (!may_reset) partitions_.report(of, RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET, why.message());
    return;
  }
  const bool lacks_position = !may_reset && !context_.engine().position_of(of.where);
  const rd_kafka_resp_err_t code = lacks_position ? RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET : code_of(why);
  // Programs tell by this text why there is no position.
  std::string text = why.message();
  if (why == client_errc::no_such_offset && !lacks_position) {
    text.append(": ").append(rd_kafka_err2str(RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE));
  } else if (lacks_position && of.sought < 0 && !of.fed.has_records) {
    text.append(": ").append(rd_kafka_err2str(RD_KAFKA_RESP_ERR__NO_OFFSET));
  }
  partitions_.report(of, code, text);
}

// --- responses

void feeder::on_step(const client::actions& step, const client::cluster_view& view) {
  for (const auto& [about, why] : step.outages) {
    const bool is_of_reading = about == client::outage::subject::group || about == client::outage::subject::stalled;
    if (is_of_reading && why && !why.retriable() && why.code().category() == broker_category())
      context_.report(code_of(why), why.message());
  }
  if (!step.new_cluster.empty()) {
    is_engine_outdated_ = true;
    context_.post([this] { is_engine_outdated_ = false; });
  }
  if (partitions_.flows_follow_fetches()) context_.wake();
  if (step.fetches.empty() && step.requests.empty()) return;
  const steady_time now = std::chrono::steady_clock::now();
  for (const client::fetched& result : step.fetches) {
    // After a query, records may arrive before the topic is in the view. A step has at most one response.
    const client::partition_view* const known = view.find(result.partition.topic, result.partition.partition);
    on_result(result, known ? known->leader : step.requests.empty() ? -1 : step.requests.front().node_id, now);
  }
  std::size_t bytes = 0;
  for (const client::observed_request& fetch : step.requests) {
    if (fetch.failed) continue;
    bytes += fetch.bytes;
    broker_fetches& from = brokers_[fetch.node_id];
    from.answered_at = now;
    if (fetch.bytes > 0) from.had_records_at = now;
  }
  if (!step.fetches.empty() && bytes > 0 && bytes <= small_response_bytes) context_.wake_in_step();
  if (!step.requests.empty()) report_ends();
}

void feeder::on_result(const client::fetched& result, std::int32_t leader, steady_time now) {
  consumed_partition* const of = partitions_.find_read(result.partition);
  if (!of || result.failure) return;
  auto& known = of->fetched;
  known.broker = result.follower >= 0 ? result.follower : leader;
  known.next = result.next_offset;
  known.heard_at = now;
  if (result.log_start_offset >= 0) known.low = result.log_start_offset;
  if (result.last_stable_offset >= 0) known.stable = result.last_stable_offset;
  // A look-up of the end names only one of the two.
  known.high = result.high_watermark >= 0 ? result.high_watermark : std::max(known.high, known.stable);
  if (!result.batches.empty() && of->fed.topic_id.is_zero()) of->fed.topic_id = of->commits.topic_id = result.topic_id;
  if (result.is_stored) of->commits.last = {result.from_offset, result.next_epoch};
  if (result.next_offset <= result.from_offset) return;
  of->fed.moved_at = now;
  of->fed.end = -1;
}

// --- ends

void feeder::on_end(const topic_partition& where, std::int64_t end) {
  consumed_partition& of = partitions_.named(where);
  const auto [epoch, has_passed_offsets] = context_.engine().way_of(where);
  of.buffer->skip_to({end, epoch}, !has_passed_offsets);
  of.fetched.last_end = end;
  if (!reports_ends_) return;
  of.fed.end = end;
  at_end_.insert(&of);
  report_ends();
}

/// As in librdkafka, the end counts only when a later fetch has brought nothing for the partition: after its wait, or
/// beside records of others. So a steady stream has no end. The engine's fetches after a seek wait less than
/// configured.
void feeder::report_ends() {
  const auto least_wait = context_.engine().config().fetch_wait_max / 2;
  for (auto next = at_end_.begin(); next != at_end_.end();) {
    consumed_partition& of = **next;
    const broker_fetches& from = brokers_[of.fetched.broker];
    const bool is_confirmed = from.answered_at > of.fed.moved_at + least_wait || from.had_records_at > of.fed.moved_at;
    if (of.fed.end >= 0 && !of.is_paused && !is_confirmed) {
      ++next;
      continue;
    }
    next = at_end_.erase(next);
    if (of.fed.end < 0 || of.is_paused) continue;
    of.buffer->add(make_notice(RD_KAFKA_RESP_ERR__PARTITION_EOF,
                               "reached the end of the partition at offset " + std::to_string(of.fed.end), of.topic,
                               of.where.partition, of.fed.end));
    partitions_.offer_messages(of);
  }
}

void feeder::on_resumed(const assignment::partitions& which) {
  for (consumed_partition* const one : which) {
    if (one->fed.end < 0 || one->buffer->waiting().has_end) continue;
    one->fed.moved_at = std::chrono::steady_clock::now();
    at_end_.insert(one);
  }
}

// --- periodic work

steady_time feeder::tick(steady_time now) {
  if (now < tick_at_) return tick_at_;
  const assignment::partitions all = partitions_.read();
  partitions_.drop_paused(now);
  refresh_watermarks(all, now);
  if (all.empty()) return never;
  return tick_at_ = now + feeder_period;
}

/// While the application is too slow, nothing is fetched. Its lag must grow all the same.
void feeder::refresh_watermarks(const assignment::partitions& all, steady_time now) {
  if (open_queries_ > 0) return;
  client::offering_engine& engine = context_.engine();
  assignment::partitions stale;
  std::vector<kafka::assignment> queries;
  for (consumed_partition* const one : all) {
    const bool is_fetched = one->flow == client::offering_engine::flow::open;
    if (one->is_paused || one->fetched.broker < 0 || (is_fetched && !engine.is_full())) continue;
    if (now < (is_fetched ? brokers_[one->fetched.broker].answered_at : one->fetched.heard_at) + feeder_period)
      continue;
    stale.push_back(one);
    queries.push_back({one->where.topic, one->where.partition, position::newest()});
  }
  if (stale.empty()) return;
  for (const bool is_stable_end : {false, true}) {
    ++open_queries_;
    const auto done = [this, stale, is_stable_end, now](const error& /*first*/,
                                                        const std::vector<offset_result>& ends) {
      const consumer_context::turn mine(context_);
      --open_queries_;
      for (std::size_t index = 0; index < ends.size(); ++index) {
        auto& known = stale[index]->fetched;
        if (ends[index].failure || ends[index].offset < 0 || known.heard_at > now) continue;
        (is_stable_end ? known.stable : known.high) = ends[index].offset;
        if (is_stable_end) known.high = std::max(known.high, known.stable);
      }
    };
    engine.list_offsets(queries, is_stable_end, now + engine.config().connection.request_timeout, done);
  }
}

}  // namespace kafka::rdkafka
