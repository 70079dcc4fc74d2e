// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/generator.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <deque>
#include <future>
#include <map>
#include <utility>

#include "bench/program/load/member.hpp"
#include "bench/program/load/sender.hpp"

namespace kafka::bench {
namespace {

struct group_seat {
  group_book* book;
  /// Among the members of the group.
  std::uint32_t index;
};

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
    for (auto& [each, seat] : members) throttled = each.report() || throttled;
    return throttled;
  }

  worker thread;
  std::deque<sender> senders;
  std::deque<std::pair<member, group_seat>> members;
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

  /// Whether `holds` is true for all members that have not left. Calls it for each of them.
  bool all_members(const std::function<bool(member&, const group_book&)>& holds) {
    std::atomic<bool> all = true;
    on_each([&](crew& own, std::size_t /*index*/) {
      for (auto& [each, seat] : own.members) {
        if (!each.is_closed() && !holds(each, *seat.book)) all = false;
      }
    });
    return all;
  }

  void add_producers(std::uint32_t wanted);
  void add_members(std::uint32_t wanted);
  void remove_members(std::uint32_t wanted);

  const plan& shared;
  /// By the number of the group, counted topic by topic.
  std::map<std::uint64_t, group_book> books = {};
  std::deque<crew> crews = {};
  /// The crews from `sending` on have no producers, and those before `first_reading` no members.
  std::size_t sending = 0;
  std::size_t first_reading = 0;
  client_counts started = {};
};

void generator::parts::add_producers(std::uint32_t wanted) {
  const workload& load = shared.load;
  const std::uint32_t first = std::exchange(started.producers, wanted);
  const std::uint64_t added = wanted - first;
  on_each([&](crew& own, std::size_t index) {
    std::uint64_t turn = load.own_share(load.topic_count() * first);
    for (std::uint64_t number = load.index; number < load.topic_count() * added; number += load.processes) {
      if (turn++ % sending != index) continue;
      own.senders.emplace_back(shared, own.thread, static_cast<std::uint32_t>(number / added),
                               static_cast<std::uint32_t>(first + number % added));
    }
  });
}

void generator::parts::add_members(std::uint32_t wanted) {
  const workload& load = shared.load;
  const std::uint32_t first = std::exchange(started.members, wanted);
  const std::uint64_t added = wanted - first;
  const std::uint64_t groups = load.topic_count() * load.groups;
  std::vector<group_seat> seats;
  for (std::uint64_t number = load.index; number < groups * added; number += load.processes) {
    const auto topic = static_cast<std::uint32_t>(number / added / load.groups);
    const auto group = static_cast<std::uint32_t>(number / added % load.groups);
    group_book& book = books.try_emplace(number / added, topic, group, shared.topics[topic].partitions).first->second;
    seats.push_back({&book, static_cast<std::uint32_t>(first + number % added)});
  }
  on_each([&](crew& own, std::size_t index) {
    std::uint64_t turn = load.own_share(groups * first);
    for (const group_seat& seat : seats) {
      if (first_reading + turn++ % (crews.size() - first_reading) != index) continue;
      own.members.emplace_back(std::piecewise_construct, std::tie(shared, own.thread, *seat.book), std::tie(seat));
    }
  });
}

void generator::parts::remove_members(std::uint32_t wanted) {
  started.members = wanted;
  on_each([wanted](crew& own, std::size_t /*index*/) {
    for (auto& [each, seat] : own.members) {
      if (seat.index >= wanted) each.close(std::chrono::seconds(10), [] {});
    }
  });
}

generator::generator(const plan& shared) : parts_(new parts{shared}) {
  const workload& load = shared.load;
  // Producers and members get different threads where possible, so that reading does not delay sending.
  const auto senders = static_cast<std::size_t>(load.own_share(load.topic_count() * shared.most_clients.producers));
  const auto members =
      static_cast<std::size_t>(load.own_share(load.topic_count() * load.groups * shared.most_clients.members));
  // A given rate measures latency, so a CPU quota must not make the members wait on the producers' thread.
  const std::size_t usual = load.pace == pace::fixed ? std::max(std::thread::hardware_concurrency(), 1U) : load.cores;
  const std::size_t wanted = load.threads != 0 ? static_cast<std::size_t>(load.threads) : usual;
  parts_->sending = std::min(senders, std::max<std::size_t>(wanted - std::min(members, wanted / 2), 1));
  const std::size_t reading = std::min(members, wanted - parts_->sending);
  // Compressing costs several times as much as reading, so the members would leave their half of the cores idle.
  if (load.pace == pace::search && load.threads == 0 && shared.clients.producer.compression != compression::none)
    parts_->sending = std::min(senders, wanted);
  parts_->first_reading = reading == 0 ? 0 : parts_->sending;
  while (parts_->crews.size() < parts_->sending + reading) parts_->crews.emplace_back(shared);
  set_clients(load.clients());
}

void generator::set_clients(client_counts wanted) {
  if (wanted.producers > parts_->started.producers) parts_->add_producers(wanted.producers);
  if (wanted.members > parts_->started.members) parts_->add_members(wanted.members);
  if (wanted.members < parts_->started.members) parts_->remove_members(wanted.members);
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
  return std::ranges::all_of(parts_->books, [](const auto& each) {
    return std::ranges::all_of(each.second.partitions, &group_book::partition_book::finished);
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
  for (const auto& [number, book] : parts_->books) {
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
