// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/member.hpp"

#include <algorithm>
#include <utility>

#include "bench/program/load/stamp.hpp"

namespace kafka::bench {
namespace {

/// No run has more. It limits what a damaged value can allocate.
constexpr std::uint16_t phases_max = 128;

/// Enters a record of the run in the book. Returns whether the group reads it for the first time.
bool enter(group_book::partition_book& book, const stamp& head, std::int64_t offset, tally& figures) {
  accounts& counts = figures.records;
  number_set& seen = book.numbers[head.producer];
  const std::uint64_t expected = seen.end();
  const bool is_newest = head.number >= expected;
  if (seen.add(head.number)) {
    ++counts.repeated;
    return false;
  }
  is_newest ? figures.totals.skipped += head.number - expected : --figures.totals.skipped;
  if (offset >= book.next_offset) {
    if (!is_newest) ++counts.out_of_order;
  } else if (is_newest) {
    // Another record was read at this offset before.
    counts.truncated += static_cast<std::uint64_t>(std::exchange(book.next_offset, offset) - offset);
  }
  return true;
}

}  // namespace

member::member(const plan& shared, worker& owner, group_book& book)
    : shared_(shared), owner_(owner), book_(book), timer_(owner.context()), consumer_(owner.context(), make_config()) {
  consumer_.subscribe({shared.topics[book.topic].name});
  poll();
}

consumer_config member::make_config() {
  consumer_config config = shared_.clients.consumer;
  config.group_id = shared_.topics[book_.topic].groups[book_.group];
  owner_.observe(config.connection);
  config.on_rebalance.on_assigned = [this](const std::vector<topic_partition>& partitions) {
    joined_ = true;
    if (paused_) consumer_.pause(partitions);
    const auto [now, current, phase] = shared_.schedule.current();
    if (phase && now < phase->end) ++owner_.figures().phases[current].rebalances;
  };
  return config;
}

void member::poll() {
  consumer_.async_poll(poll_failure_, [this](boost::system::error_code failed, const records& read) {
    account_for(read);
    if (closed_) return;
    if (!failed) {
      poll();
      if (!shared_.clients.consumer.auto_commit) commit();
      return;
    }
    owner_.note("consumer", poll_failure_);
    timer_.expires_after(std::chrono::milliseconds(10));
    timer_.async_wait([this](boost::system::error_code /*cancelled*/) {
      if (!closed_) poll();
    });
  });
}

/// Without automatic commits, the OpenMessaging Benchmark commits after each poll. So does this, one at a time.
void member::commit() {
  commit_wanted_ = std::exchange(committing_, true);
  if (commit_wanted_) return;
  consumer_.async_commit(commit_failure_, [this](boost::system::error_code failed) {
    committing_ = false;
    if (closed_) return;
    if (failed) owner_.note("consumer", commit_failure_);
    if (commit_wanted_) commit();
  });
}

void member::account_for(const records& read) {
  const auto [now, current, phase] = shared_.schedule.current();
  tally& figures = owner_.figures();
  std::uint64_t fresh = 0;
  std::unique_lock<std::mutex> lock;
  group_book::partition_book* book = nullptr;
  histogram* latencies = nullptr;
  std::uint16_t counted_phase = phases_max;
  for (const record_view& record : read) {
    const auto partition = static_cast<std::size_t>(record.partition());
    if (partition >= book_.partitions.size()) {  // it was added during the run
      ++figures.records.foreign;
      continue;
    }
    if (book != &book_.partitions[partition]) {
      book = &book_.partitions[partition];
      lock = {};
      lock = std::unique_lock(book->mutex);
      book->numbers.resize(shared_.most_clients.producers);
    }
    const char* const stamped = shared_.stamp_of(record);
    const stamp head = stamped ? stamp::read(stamped) : stamp{};
    if (!stamped || head.run != shared_.tag || head.producer >= book->numbers.size() || head.phase >= phases_max) {
      if (record.offset() >= book->next_offset) ++figures.records.foreign;
    } else if (enter(*book, head, record.offset(), figures)) {
      if (head.phase != counted_phase) {
        counted_phase = head.phase;
        latencies = &owner_.latencies_of(counted_phase).until_read;
      }
      latencies->add(now - head.due);
      if (now < head.due) ++figures.read_too_early;
      ++fresh;
    }
    book->next_offset = std::max(book->next_offset, record.offset() + 1);
  }
  if (phase && now < phase->end) figures.phases[current].read += fresh;
  figures.totals.read += fresh;
  owner_.publish();
}

bool member::is_ready() const {
  return joined_ && std::ranges::all_of(consumer_.assigned(), [this](const topic_partition& each) {
           return consumer_.position_of(each).has_value();
         });
}

void member::pause(bool paused) {
  paused_ = paused;
  paused ? consumer_.pause(consumer_.assigned()) : consumer_.resume(consumer_.assigned());
}

bool member::has_reached(const std::vector<std::int64_t>& ends, bool mark) {
  bool all = true;
  for (const topic_partition& each : consumer_.assigned()) {
    const auto partition = static_cast<std::size_t>(each.partition);
    if (partition >= ends.size()) continue;
    if (consumer_.position_of(each).value_or(-1) < ends[partition]) {
      all = false;
    } else if (mark) {
      const std::lock_guard lock(book_.partitions[partition].mutex);
      book_.partitions[partition].finished = true;
    }
  }
  return all;
}

void member::close(std::chrono::milliseconds timeout, std::function<void()> done) {
  closed_ = true;
  consumer_.async_close(timeout, [done = std::move(done)](boost::system::error_code) { done(); });
}

bool member::report() {
  return owner_.note_throttling(consumer_.metrics().brokers, throttled_);
}

}  // namespace kafka::bench
