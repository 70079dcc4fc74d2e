// SPDX-License-Identifier: Apache-2.0
#include "fake/share/share_partition.hpp"

#include <algorithm>

#include "fake/cluster_state.hpp"
#include "fake/log/records.hpp"

namespace kafka::fake {

namespace {

enum class acknowledge_type : std::int8_t { gap, accept, release, reject, renew };

acknowledge_type type_at(const protocol::acknowledged_range& range, std::int64_t offset) {
  const auto& types = range.acknowledge_types;
  return static_cast<acknowledge_type>(
      types[types.size() == 1 ? 0 : static_cast<std::size_t>(offset - range.first_offset)]);
}

bool is_aborted(const partition_state& partition, const protocol::record_batch& batch) {
  if (!batch.header().is_transactional() || batch.header().is_control()) return false;
  return std::ranges::any_of(partition.transactions.aborted(batch.base_offset(), batch.next_offset()),
                             [&](const aborted_range& one) { return one.producer_id == batch.header().producer_id; });
}

/// The batches that have one of these offsets.
shared_bytes batches_between(const shared_bytes& read, std::int64_t first, std::int64_t last) {
  std::size_t begin = 0;
  std::size_t end = 0;
  protocol::record_batch_reader batches(read);
  while (batches.next() == protocol::batch_step::batch && batches.batch().base_offset() <= last) {
    end = batches.valid_bytes();
    if (batches.batch().last_offset() < first) begin = end;
  }
  return read.slice(begin, end - begin);
}

void copy_content(const partition_log& log, std::int64_t offset, buffer_pool& buffers, fake_record& to) {
  protocol::record_batch_reader reader(log.read(offset, log.end_offset(), 0, true));
  protocol::batch_records opened;
  if (reader.next() != protocol::batch_step::batch || reader.batch().open(buffers, opened)) return;
  protocol::record_ref one;
  for (auto cursor = opened.cursor(); cursor.next(one);) {
    if (one.offset != offset) continue;
    if (!one.key.is_null()) to.key = one.key.str();
    if (!one.value.is_null()) to.value = one.value.str();
  }
}

}  // namespace

/// One fetch of this partition.
struct share_partition::taking {
  std::shared_ptr<const std::string> owner;
  steady_time expires;
  std::int64_t wanted;
  std::int64_t range_size;
  bool is_exact;
  bool reads_committed;
  int attempts_max;
  std::int64_t locks_max;
  std::vector<protocol::share_fetch_response::acquired_range>& ranges;
  std::int64_t next = 0;
  /// Aborted records count, too.
  std::int64_t count = 0;
  std::int64_t aborted = 0;
};

share_partition::share_partition(cluster_state& state, const std::string& group, share_key key, std::int64_t start)
    : state_(state),
      settings_(state, group),
      topic_(state.find_topic(key.first)->name),
      partition_(*state.find_partition(topic_, key.second)),
      start_(start) {}

bool share_partition::is_loaded() const noexcept {
  return loaded_epoch_ == partition_.leader_epoch;
}

void share_partition::refresh() {
  if (start_ < 0) return;
  if (!is_loaded()) {
    // Acquiring stores nothing.
    for (record& one : records_) {
      if (one.now == status::acquired) one = {{status::available, one.attempts - 1}};
    }
  }
  const std::int64_t oldest = partition_.log.start_offset();
  for (; !records_.empty() && (start_ < oldest || records_.front().now > status::acquired); ++start_)
    records_.pop_front();
  start_ = std::max(start_, oldest);
}

std::int64_t share_partition::initial_offset(instant now) const {
  const partition_log& log = partition_.log;
  const std::string reset = settings_.text("share.auto.offset.reset");
  if (reset == "earliest") return log.start_offset();
  const auto ago = reset_duration(reset);
  const auto found =
      ago ? log.find_timestamp((now.wall - *ago).time_since_epoch().count(), log.high_watermark(), state_.buffers())
          : std::nullopt;
  return found ? found->offset : log.high_watermark();
}

std::int64_t share_partition::first_available(std::int64_t from) {
  while (from < end() && at(from).now != status::available) ++from;
  return from;
}

bool share_partition::take(const protocol::record_batch& batch, taking& pass) {
  const bool is_hidden = pass.reads_committed && is_aborted(partition_, batch);
  const int suspicious_from = std::max(2, (pass.attempts_max + 1) / 2);
  for (bool begins = true; pass.next <= batch.last_offset();
       pass.next = first_available(pass.next + 1), begins = false) {
    const bool is_new = pass.next == end();
    // Only a batch is completed, not the hole before it.
    const bool is_border = begins || pass.next <= batch.base_offset();
    if ((is_border || pass.is_exact) &&
        (pass.count >= pass.wanted || (is_new && std::ssize(records_) >= pass.locks_max)))
      return false;
    record& one = is_new ? records_.emplace_back() : at(pass.next);
    if (is_hidden && pass.next >= batch.base_offset()) {
      one.now = status::archived;
      ++pass.count;
      ++pass.aborted;
      continue;
    }
    // Records that come back again and again go out in smaller portions, and at last alone, so that one does not take
    // the others with it.
    if (one.attempts >= suspicious_from) {
      const bool is_last = one.attempts + 1 >= pass.attempts_max;
      if (pass.count > 0 && (begins || is_last)) return false;
      const std::int64_t portion =
          is_last ? 1 : (batch.next_offset() - batch.base_offset()) >> std::min(one.attempts - suspicious_from + 1, 31);
      pass.wanted = std::min(pass.wanted, portion);
      pass.is_exact = true;
    }
    one = {{status::acquired, one.attempts + 1}, pass.owner, pass.expires};
    ++pass.count;
    auto* const last = pass.ranges.empty() ? nullptr : &pass.ranges.back();
    if (last && last->last_offset + 1 == pass.next && last->delivery_count == one.attempts &&
        !(pass.next == batch.base_offset() && pass.next - last->first_offset >= pass.range_size)) {
      ++last->last_offset;
    } else {
      pass.ranges.push_back({pass.next, pass.next, static_cast<std::int16_t>(one.attempts)});
    }
  }
  return pass.count < pass.wanted;
}

bool share_partition::acquire(const protocol::share_fetch_request& request, std::int64_t& records, std::int64_t& bytes,
                              instant now, protocol::share_fetch_response::partition& out) {
  if (start_ < 0) start_ = initial_offset(now);
  refresh();
  loaded_epoch_ = partition_.leader_epoch;
  if (records <= 0 || bytes <= 0 || first_available(start_) >= partition_.log.high_watermark()) return false;
  taking pass{.owner = std::make_shared<std::string>(request.member_id.value_or("")),
              .expires = now.steady + settings_.time("share.record.lock.duration.ms"),
              .wanted = records,
              .range_size = request.batch_size,
              .is_exact = request.share_acquire_mode == 1,
              .reads_committed = settings_.text("share.isolation.level") == "read_committed",
              .attempts_max = settings_.number("share.delivery.count.limit"),
              .locks_max = settings_.number("share.partition.max.record.locks"),
              .ranges = out.acquired_records};
  const std::int64_t limit = pass.reads_committed ? partition_.last_stable_offset() : partition_.log.high_watermark();
  pass.next = first_available(start_);
  const shared_bytes read = partition_.log.read(pass.next, limit, static_cast<std::size_t>(bytes), true);
  protocol::record_batch_reader batches(read);
  for (bool is_first = true; batches.next() == protocol::batch_step::batch; is_first = false) {
    // A hole before the first batch of a read is passed. Those between batches are acquired like records.
    for (; is_first && pass.next < batches.batch().base_offset(); pass.next = first_available(pass.next + 1))
      (pass.next == end() ? records_.emplace_back() : at(pass.next)).now = status::archived;
    if (!take(batches.batch(), pass)) break;
  }
  refresh();
  if (!pass.ranges.empty()) {
    out.records = batches_between(read, pass.ranges.front().first_offset, pass.ranges.back().last_offset);
    deadline_ = std::min(deadline_, pass.expires);
  }
  records -= pass.count - pass.aborted;
  bytes -= static_cast<std::int64_t>(out.records.size());
  return pass.aborted > 0;
}

refusal share_partition::acknowledge(const std::string& member, const std::vector<protocol::acknowledged_range>& ranges,
                                     instant now) {
  refresh();
  const bool renews = settings_.text("share.renew.acknowledge.enable") == "true";
  for (const auto& range : ranges) {
    if (range.last_offset < start_) continue;
    if (records_.empty()) return {broker_errc::invalid_record_state, "No record is in flight."};
    if (range.last_offset >= end()) return {broker_errc::invalid_request, "The offset was never acquired."};
    for (std::int64_t offset = std::max(start_, range.first_offset); offset <= range.last_offset; ++offset) {
      if (at(offset).now != status::acquired) return {broker_errc::invalid_record_state, "The offset is not acquired."};
      if (*at(offset).owner != member) return {broker_errc::invalid_record_state, "Another member has the offset."};
      if (!renews && type_at(range, offset) == acknowledge_type::renew)
        return {broker_errc::invalid_record_state, "The group does not allow renewals."};
    }
  }
  const int attempts_max = settings_.number("share.delivery.count.limit");
  const steady_time expires = now.steady + settings_.time("share.record.lock.duration.ms");
  for (const auto& range : ranges) {
    for (std::int64_t offset = std::max(start_, range.first_offset); offset <= range.last_offset; ++offset) {
      switch (type_at(range, offset)) {
        case acknowledge_type::gap:
          at(offset).now = status::archived;
          break;
        case acknowledge_type::accept:
          at(offset).now = status::acknowledged;
          break;
        case acknowledge_type::release:
          give_back(offset, attempts_max, now);
          break;
        case acknowledge_type::reject:
          archive(offset, "Offset rejected by client.", now);
          break;
        case acknowledge_type::renew:
          deadline_ = std::min(deadline_, at(offset).expires = expires);
          break;
      }
    }
  }
  stored_start_ = start_;
  state_.signal(partition_.changed);
  return {};
}

void share_partition::give_back(std::int64_t offset, int attempts_max, instant now) {
  stored_start_ = start_;
  at(offset).now = status::available;
  if (at(offset).attempts >= attempts_max) archive(offset, "Offset delivery count exceeded the threshold.", now);
}

void share_partition::archive(std::int64_t offset, const char* why, instant now) {
  at(offset).now = status::archived;
  // As in Kafka, nobody hears that the topic cannot be used.
  topic_state* const letters = state_.find_topic(std::string_view(settings_.text("errors.deadletterqueue.topic.name")));
  if (!letters || state_.shares().version() < 2 || !letters->name.starts_with("dlq.")) return;
  const auto enabled = letters->configs.find("errors.deadletterqueue.group.enable");
  if (enabled == letters->configs.end() || enabled->second != "true") return;
  fake_record letter{.headers = {{"__dlq.errors.topic", topic_},
                                 {"__dlq.errors.partition", std::to_string(partition_.index)},
                                 {"__dlq.errors.offset", std::to_string(offset)},
                                 {"__dlq.errors.group", settings_.group()},
                                 {"__dlq.errors.delivery.count", std::to_string(at(offset).attempts)},
                                 {"__dlq.errors.message", why}}};
  if (settings_.text("errors.deadletterqueue.copy.record.enable") == "true")
    copy_content(partition_.log, offset, state_.buffers(), letter);
  partition_state& into = letters->partitions[static_cast<std::size_t>(partition_.index) % letters->partitions.size()];
  state_.append(*letters, into, make_batch({letter}, now.wall, state_.buffers()), now);
}

void share_partition::release(const std::string& member, instant now) {
  for (record& one : records_) {
    if (one.now == status::acquired && *one.owner == member) deadline_ = one.expires = now.steady;
  }
  advance(now);
}

void share_partition::advance(instant now) {
  if (now.steady < deadline_) return;
  refresh();
  deadline_ = never;
  const int attempts_max = settings_.number("share.delivery.count.limit");
  for (std::int64_t offset = start_; offset < end(); ++offset) {
    if (at(offset).now != status::acquired) continue;
    if (at(offset).expires <= now.steady) {
      give_back(offset, attempts_max, now);
    } else {
      deadline_ = std::min(deadline_, at(offset).expires);
    }
  }
  state_.signal(partition_.changed);
}

fake_share_state share_partition::snapshot() {
  refresh();
  return {start_, {records_.begin(), records_.end()}};
}

std::int64_t share_partition::lag() {
  refresh();
  if (stored_start_ < 0) return -1;
  return partition_.log.high_watermark() - start_ -
         std::ranges::count_if(records_, [](const record& one) { return one.now > status::acquired; });
}

}  // namespace kafka::fake
