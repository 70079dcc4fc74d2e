// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/sender.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <utility>

#include <kafka/partitioner.hpp>

#include "base/text.hpp"

namespace kafka::bench {
namespace {

// message::opaque has the phase in its high bits, and the low bits of the due time, which repeat after 52 days.
constexpr unsigned time_bits = 52;
constexpr std::uint64_t time_mask = (std::uint64_t{1} << time_bits) - 1;

/// After this much, the other clients of the thread get their turn.
constexpr std::size_t bytes_per_turn = 256U << 10U;
/// What a batch and each record in it need besides the values, at most.
constexpr std::size_t batch_overhead = 61;
constexpr std::size_t record_overhead = 14;
constexpr std::int64_t retry_time = 100'000'000;

}  // namespace

sender::sender(const plan& shared, worker& owner, std::uint32_t topic, std::uint32_t index)
    : shared_(shared),
      owner_(owner),
      topic_index_(topic),
      index_(index),
      topic_(shared.topics[topic]),
      values_(shared.values, static_cast<std::size_t>(place_among(shared.most_clients.producers)) * 997),
      sample_(shared.load.sample.get()),
      key_(shared.load.keys / (shared.topics.size() * shared.most_clients.producers) *
           place_among(shared.most_clients.producers)),
      random_(place_among(shared.most_clients.producers)),
      sticky_partition_(
          static_cast<std::uint32_t>(std::uint64_t{index} * topic_.partitions / shared.most_clients.producers)),
      numbers_(topic_.partitions),
      timer_(owner.context()),
      producer_(owner.context(), make_config()) {
  if (sample_) {
    next_entry_ = static_cast<std::size_t>(random_() % sample_->entries().size());
    headers_.resize(span_max);
    messages_.fill({.topic = topic_.name});
    return;
  }
  for (std::size_t slot = 0; slot < span_max; ++slot) {
    record_parts& parts = parts_[slot];
    parts.pieces[0] = parts.head;
    messages_[slot] = {.topic = topic_.name, .value_pieces = parts.pieces};
    if (shared.load.keys != 0) messages_[slot].key = parts.key;
  }
}

producer_config sender::make_config() {
  producer_config config = shared_.clients.producer;
  owner_.observe(config.connection);
  config.on_delivery = [this](const delivery_batch& batch) { on_delivery(batch); };
  config.observer = [this](const produce_observation& batch) {
    if (batch.attempts != 0) owner_.figures().totals.batch_bytes += batch.bytes;
    owner_.publish();
    if (batch.failure) return;
    broker_figures& broker = owner_.current_phase().brokers[batch.node_id];
    broker.records += batch.records;
    broker.batch_bytes += batch.bytes;
  };
  return config;
}

void sender::send_due() {
  if (closed_) return;
  withdraw_stale();
  for (std::size_t bytes = 0; bytes < bytes_per_turn; bytes += prepared_ * shared_.values.size()) {
    if (accepted_ == prepared_ && !prepare_due()) return;
    if (!offer()) return;
  }
  if (std::exchange(posted_, true)) return;
  boost::asio::post(owner_.context(), [this] {
    posted_ = false;
    send_due();
  });
}

bool sender::prepare_due() {
  accepted_ = prepared_ = 0;
  const std::size_t most = std::clamp<std::size_t>(bytes_per_turn / shared_.values.size(), 1, span_max);
  for (;; ++phase_, turns_ = 0) {
    const auto [now, index, phase] = shared_.schedule.read(phase_);
    if (!phase) return false;
    if (index_ >= phase->producers) continue;
    const std::uint64_t stride = std::uint64_t{phase->producers} * shared_.topics.size();
    std::uint64_t next = place_among(phase->producers) + turns_ * stride;
    is_flat_out_ = phase->rate == 0;
    const std::uint64_t all = phase->end == pacing::open ? UINT64_MAX : phase->due_by(phase->end);
    if (phase->abandoned) {
      if (next < all) owner_.figures().totals.unsent += (all - next + stride - 1) / stride;
      owner_.publish();
      continue;
    }
    if (now < phase->start) return send_at(phase->start), false;
    if (is_flat_out_) {
      while (now < phase->end && prepared_ < most) prepare(now);
    } else {
      for (const std::uint64_t due = phase->due_by(now); next < due && prepared_ < most; next += stride, ++turns_)
        prepare(std::min(phase->due_time(next), now));
    }
    if (prepared_ != 0) return true;
    if (now >= phase->end || (!is_flat_out_ && next >= all)) continue;
    return send_at(std::max(phase->due_time(next), phase->tick_after(now))), false;
  }
}

inline std::uint32_t sender::fill_generated(std::int64_t due) {
  record_parts& parts = parts_[prepared_];
  parts.pieces[1] = values_.next().substr(stamp::bytes);
  const std::uint64_t keys = shared_.load.keys;
  if (keys == 0) return partition_without_key(due, shared_.values.size());
  std::uint64_t key = (shared_.load.random_keys ? random_() : key_++) % keys;
  for (char& digit : parts.key) digit = hex_digit(static_cast<unsigned>(std::exchange(key, key >> 4U)));
  return static_cast<std::uint32_t>(murmur2_partition(parts.key, static_cast<std::int32_t>(topic_.partitions)));
}

std::uint32_t sender::fill_from_sample(std::int64_t due) {
  const sample::entry& entry = sample_->entries()[next_entry_];
  if (++next_entry_ == sample_->entries().size()) next_entry_ = 0;
  std::vector<header>& headers = headers_[prepared_];  // keeps its capacity
  headers.assign(entry.headers.begin(), entry.headers.end());
  headers.push_back({stamp::header_name, parts_[prepared_].head});
  message& next = messages_[prepared_];
  next.key = entry.key;
  next.value = entry.value;
  next.headers = headers;
  if (entry.key.is_null())
    return partition_without_key(due, entry.bytes + 3 * entry.headers.size() + stamp::header_bytes);
  return static_cast<std::uint32_t>(murmur2_partition(entry.key, static_cast<std::int32_t>(topic_.partitions)));
}

void sender::prepare(std::int64_t due) {
  const std::uint32_t partition = sample_ ? fill_from_sample(due) : fill_generated(due);
  message& next = messages_[prepared_];
  record_parts& parts = parts_[prepared_++];
  stamp{.run = shared_.tag,
        .producer = static_cast<std::uint16_t>(index_),
        .phase = static_cast<std::uint16_t>(phase_),
        .number = numbers_[partition]++,
        .due = due}
      .write(parts.head.data());
  next.partition = static_cast<std::int32_t>(partition);
  next.opaque = std::uint64_t{phase_} << time_bits | (static_cast<std::uint64_t>(due) & time_mask);
}

/// Fills one batch, and then goes on to the next partition.
inline std::uint32_t sender::partition_without_key(std::int64_t due, std::size_t record_bytes) {
  const std::size_t bytes = record_bytes + record_overhead;
  if (sticky_room_ < bytes + batch_overhead || due >= sticky_until_) {
    const producer_config& config = shared_.clients.producer;
    if (++sticky_partition_ == topic_.partitions) sticky_partition_ = 0;
    sticky_room_ = std::max(config.batch_bytes_max, bytes);
    sticky_until_ = due + std::max<std::int64_t>(std::chrono::nanoseconds(config.linger).count(), pacing::tick);
  }
  sticky_room_ -= bytes;
  return sticky_partition_;
}

void sender::withdraw_stale() {
  if (accepted_ == prepared_) return;
  const auto [now, index, phase] = shared_.schedule.read(phase_);
  if (!phase->abandoned && !(is_flat_out_ && now >= phase->end)) return;
  for (; prepared_ != accepted_; --prepared_) {
    --numbers_[static_cast<std::size_t>(*messages_[prepared_ - 1].partition)];
    if (!is_flat_out_) --turns_;
  }
}

bool sender::offer() {
  const std::uint64_t allowed = shared_.records_allowed;
  const std::uint64_t room = allowed - std::min<std::uint64_t>(allowed, shared_.records_accepted);
  if (room == 0) return send_at(load_time() + 10 * pacing::tick), false;
  auto count = static_cast<std::size_t>(std::min<std::uint64_t>(prepared_ - accepted_, room));
  try {
    count = producer_.try_send(std::span(messages_).subspan(accepted_, count));
  } catch (const error& failure) {
    owner_.note("producer", failure);
    send_at(load_time() + retry_time);
    return false;
  }
  accepted_ += count;
  shared_.records_accepted.fetch_add(count, std::memory_order_relaxed);
  if (const auto [now, current, phase] = shared_.schedule.current(); phase && now < phase->end)
    owner_.figures().phases[current].accepted += count;
  if (count != 0 && is_flat_out_) {
    owner_.figures().phases[phase_].due += count;
    owner_.figures().totals.due_flat_out += count;
    owner_.publish();
  }
  if (count != 0 || blocked_since_) return count != 0;
  blocked_since_ = load_time();
  producer_.async_room(room_failure_, [this](boost::system::error_code failed) {
    owner_.figures().blocked_seconds += seconds_between(*std::exchange(blocked_since_, {}), load_time());
    if (closed_) return;
    if (!failed) return send_due();
    owner_.note("producer", room_failure_);
    send_at(load_time() + retry_time);
  });
  return false;
}

void sender::send_at(std::int64_t time) {
  timer_.expires_at(steady_time_of(time));
  timer_.async_wait([this, time](boost::system::error_code replaced) {
    if (replaced) return;
    double& late = owner_.figures().phases[phase_].late_seconds;
    late = std::max(late, seconds_between(time, load_time()));
    send_due();
  });
}

void sender::on_delivery(const delivery_batch& batch) {
  tally& figures = owner_.figures();
  if (batch) {
    const auto [now, current, phase] = shared_.schedule.current();
    std::uint64_t counted_phase = UINT64_MAX;
    histogram* latencies = nullptr;
    for (const std::uint64_t opaque : batch.opaques()) {
      if (opaque >> time_bits != counted_phase) {
        counted_phase = opaque >> time_bits;
        latencies = &owner_.latencies_of(static_cast<std::size_t>(counted_phase)).until_acknowledged;
      }
      latencies->add(static_cast<std::int64_t>((static_cast<std::uint64_t>(now) - opaque) & time_mask));
    }
    if (phase && now < phase->end) figures.phases[current].acknowledged += batch.count();
    figures.totals.acknowledged += batch.count();
  } else {
    number_set& failed = failed_[static_cast<std::uint32_t>(batch.partition())];
    for (const record_view& record : batch.content()) failed.add(stamp::read(shared_.stamp_of(record)).number);
    for (const std::uint64_t opaque : batch.opaques())
      ++figures.phases[static_cast<std::size_t>(opaque >> time_bits)].failed;
    figures.totals.failed += batch.count();
    owner_.note(
        "producer",
        closed_ ? error(client_errc::timed_out, "no acknowledgement had arrived when the run ended") : batch.error(),
        batch.count());
  }
  owner_.publish();
}

void sender::close(std::function<void()> done) {
  send_due();
  closed_ = true;
  timer_.cancel();
  producer_.async_close(std::chrono::milliseconds(0), [done = std::move(done)](boost::system::error_code) { done(); });
}

bool sender::report() {
  if (blocked_since_) {
    const std::int64_t now = load_time();
    owner_.figures().blocked_seconds += seconds_between(*std::exchange(blocked_since_, now), now);
  }
  return owner_.note_throttling(producer_.metrics().brokers, throttled_);
}

void sender::write_into(ledger& book) const {
  stream_id id{.topic = topic_index_, .producer = index_};
  for (; id.partition < topic_.partitions; ++id.partition) {
    if (numbers_[id.partition] == 0) continue;
    stream_entry& stream = book.streams[id];
    stream.sent = numbers_[id.partition];
    if (const auto failed = failed_.find(id.partition); failed != failed_.end()) stream.failed = failed->second;
  }
}

}  // namespace kafka::bench
