// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/generator.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <deque>
#include <future>
#include <utility>

#include "bench/program/load/member.hpp"
#include "bench/program/load/sender.hpp"

namespace kafka::bench {
namespace {

/// A worker with its clients.
struct crew {
  explicit crew(const plan& shared) : thread(shared) {}
  crew(const crew&) = delete;
  crew& operator=(const crew&) = delete;
  ~crew() { thread.stop(); }

  /// See sender::report.
  bool report() {
    bool throttled = false;
    for (sender& each : senders) throttled = each.report() || throttled;
    for (auto& [each, book] : members) throttled = each.report() || throttled;
    return throttled;
  }

  worker thread;
  std::deque<sender> senders;
  std::deque<std::pair<member, group_book&>> members;
};

/// Counts operations that end on other threads.
class completions {
 public:
  [[nodiscard]] std::function<void()> add() {
    const auto done = std::make_shared<std::promise<void>>();
    const std::lock_guard lock(mutex_);
    pending_.push_back(done->get_future());
    return [done] { done->set_value(); };
  }
  /// Call it after the last add().
  void wait() const {
    for (const std::future<void>& each : pending_) each.wait();
  }

 private:
  std::mutex mutex_;
  std::vector<std::future<void>> pending_;
};

}  // namespace

struct generator::parts {
  /// Calls `work(crew, index)` on each thread, and waits for all. Rethrows what it throws.
  void on_each(const std::function<void(crew&, std::size_t)>& work) {
    std::vector<std::future<void>> results;
    for (std::size_t index = 0; index < crews.size(); ++index) {
      std::packaged_task<void()> task([this, &work, index] { work(crews[index], index); });
      results.push_back(task.get_future());
      boost::asio::post(crews[index].thread.context(), [task = std::move(task)]() mutable { task(); });
    }
    for (const std::future<void>& each : results) each.wait();
    for (std::future<void>& each : results) each.get();
  }

  /// Whether `holds` is true for all members. Calls it for each of them.
  bool all_members(const std::function<bool(member&, const group_book&)>& holds) {
    std::atomic<bool> all = true;
    on_each([&](crew& own, std::size_t /*index*/) {
      for (auto& [each, book] : own.members) {
        if (!holds(each, book)) all = false;
      }
    });
    return all;
  }

  const plan& shared;
  std::deque<group_book> books = {};
  std::deque<crew> crews = {};
};

generator::generator(const plan& shared) : parts_(new parts{shared}) {
  const workload& load = shared.load;
  std::vector<group_book*> members;
  for (std::uint64_t number = load.index; members.size() < load.own_members(); number += load.processes) {
    const auto topic = static_cast<std::uint32_t>(number / load.members / load.groups);
    const auto group = static_cast<std::uint32_t>(number / load.members % load.groups);
    if (members.empty() || members.back()->topic != topic || members.back()->group != group)
      parts_->books.emplace_back(topic, group, shared.topics[topic].partitions);
    members.push_back(&parts_->books.back());
  }

  // Producers and members get different threads where possible, so that reading does not delay sending.
  const auto senders = static_cast<std::size_t>(load.own_producers());
  const std::size_t wanted =
      load.threads != 0 ? static_cast<std::size_t>(load.threads) : std::max(std::thread::hardware_concurrency(), 1U);
  const std::size_t sending =
      std::min(senders, std::max<std::size_t>(wanted - std::min(members.size(), wanted / 2), 1));
  const std::size_t reading = std::min(members.size(), wanted - sending);
  while (parts_->crews.size() < sending + reading) parts_->crews.emplace_back(shared);

  parts_->on_each([&](crew& own, std::size_t index) {
    for (std::size_t next = index; index < sending && next < senders; next += sending)
      own.senders.emplace_back(shared, own.thread, load.index + next * load.processes);
    if (reading != 0 && index < sending) return;
    for (std::size_t next = reading == 0 ? 0 : index - sending; next < members.size();
         next += std::max<std::size_t>(reading, 1)) {
      own.members.emplace_back(std::piecewise_construct, std::tie(shared, own.thread, *members[next]),
                               std::tie(*members[next]));
    }
  });
}

generator::~generator() = default;

std::size_t generator::threads() const noexcept {
  return parts_->crews.size();
}

totals generator::glance() const {
  totals sum;
  for (const crew& each : parts_->crews) sum += each.thread.published();
  return sum;
}

std::vector<tally> generator::take() {
  std::vector<tally> all(threads());
  parts_->on_each([&all](crew& own, std::size_t index) {
    own.report();
    all[index] = own.thread.take();
  });
  return all;
}

void generator::follow_schedule() {
  parts_->on_each([](crew& own, std::size_t /*index*/) {
    for (sender& each : own.senders) each.send_due();
  });
}

void generator::pause_members(bool paused) {
  parts_->all_members([paused](member& each, const group_book& /*book*/) { return each.pause(paused), true; });
}

bool generator::members_are_ready() {
  return parts_->all_members([](member& each, const group_book& /*book*/) { return each.is_ready(); });
}

bool generator::is_throttled() {
  std::atomic<bool> any = false;
  parts_->on_each([&any](crew& own, std::size_t /*index*/) {
    if (own.report()) any = true;
  });
  return any;
}

bool generator::members_have_reached(const end_offsets& ends, bool mark) {
  const bool reached = parts_->all_members(
      [&](member& each, const group_book& book) { return each.has_reached(ends[book.topic], mark); });
  if (!reached || !mark || parts_->shared.load.processes != 1) return reached;
  return std::ranges::all_of(parts_->books, [](const group_book& book) {
    return std::ranges::all_of(book.partitions, &group_book::partition_book::finished);
  });
}

void generator::close_producers() {
  completions closed;
  parts_->on_each([&closed](crew& own, std::size_t /*index*/) {
    for (sender& each : own.senders) each.close(closed.add());
  });
  closed.wait();
}

void generator::close_members(std::chrono::milliseconds timeout) {
  completions closed;
  parts_->all_members(
      [&](member& each, const group_book& /*book*/) { return each.close(timeout, closed.add()), true; });
  closed.wait();
}

ledger generator::make_ledger() {
  ledger all;
  for (crew& own : parts_->crews) {
    own.thread.stop();
    for (const sender& each : own.senders) each.write_into(all);
  }
  for (const group_book& book : parts_->books) {
    for (std::uint32_t partition = 0; partition < book.partitions.size(); ++partition) {
      const group_book::partition_book& page = book.partitions[partition];
      if (page.finished) all.finished.push_back({book.topic, partition, book.group});
      for (std::uint32_t producer = 0; producer < page.numbers.size(); ++producer) {
        if (page.numbers[producer].end() != 0)
          all.streams[{book.topic, partition, producer}].read[book.group] = page.numbers[producer];
      }
    }
  }
  return all;
}

}  // namespace kafka::bench
