// SPDX-License-Identifier: Apache-2.0
#include "bench/program/result/ledger.hpp"

#include <algorithm>
#include <set>

namespace kafka::bench {
namespace {

/// Counts the numbers of a stream that have not failed, without a pass over the failures for each group.
class acknowledged_numbers {
 public:
  explicit acknowledged_numbers(const stream_entry& stream) : sent_(stream.sent), failed_(stream.failed.ranges()) {
    failed_before_.reserve(failed_.size() + 1);
    for (const number_range& each : failed_) failed_before_.push_back(failed_before_.back() + each.end - each.begin);
  }

  [[nodiscard]] std::uint64_t below(std::uint64_t end) const {
    end = std::min(end, sent_);
    const auto next = std::ranges::lower_bound(failed_, end, {}, &number_range::end);
    return (next == failed_.end() ? end : std::min(end, next->begin)) -
           failed_before_[static_cast<std::size_t>(next - failed_.begin())];
  }

 private:
  std::uint64_t sent_;
  std::vector<number_range> failed_;
  std::vector<std::uint64_t> failed_before_{0};
};

}  // namespace

std::uint64_t number_set::add(number_range added) {
  if (added.begin >= added.end) return 0;
  if (last_.begin != last_.end) earlier_.push_back(last_);
  const auto first = std::ranges::lower_bound(earlier_, added.begin, {}, &number_range::end);
  auto after = first;
  number_range joined = added;
  std::uint64_t known = 0;
  for (; after != earlier_.end() && after->begin <= added.end; ++after) {
    known += std::min(after->end, added.end) - std::max(after->begin, added.begin);
    joined = {std::min(joined.begin, after->begin), std::max(joined.end, after->end)};
  }
  earlier_.insert(earlier_.erase(first, after), joined);
  if (earlier_.size() > ranges_max) {
    filled += earlier_[1].begin - earlier_[0].end;
    earlier_[1].begin = earlier_[0].begin;
    earlier_.erase(earlier_.begin());
  }
  last_ = earlier_.back();
  earlier_.pop_back();
  return known;
}

std::vector<number_range> number_set::ranges() const {
  std::vector<number_range> all = earlier_;
  if (last_.begin != last_.end) all.push_back(last_);
  return all;
}

void accounts::add(const accounts& other) {
  for (const auto count :
       {&accounts::due, &accounts::acknowledged, &accounts::failed, &accounts::unsent, &accounts::read,
        &accounts::repeated, &accounts::out_of_order, &accounts::truncated, &accounts::foreign}) {
    this->*count += other.*count;
  }
}

std::uint64_t ledger::merge(const ledger& other) {
  const auto add_all = [](number_set& to, const number_set& from) {
    std::uint64_t known = 0;
    for (const number_range& each : from.ranges()) known += to.add(each);
    to.filled += from.filled;
    return known;
  };
  std::uint64_t twice = 0;
  for (const auto& [id, theirs] : other.streams) {
    stream_entry& ours = streams[id];
    ours.sent += theirs.sent;
    add_all(ours.failed, theirs.failed);
    for (const auto& [group, numbers] : theirs.read) twice += add_all(ours.read[group], numbers);
  }
  finished.insert(finished.end(), other.finished.begin(), other.finished.end());
  return twice;
}

void ledger::settle(std::uint32_t groups, accounts& into) const {
  std::map<std::pair<std::uint32_t, std::uint32_t>, std::set<std::uint32_t>> groups_at_end;
  for (const finished_partition& each : finished) {
    if (each.group < groups) groups_at_end[{each.topic, each.partition}].insert(each.group);
  }
  into.lost = into.unread = 0;
  if (groups == 0) return;
  for (const auto& [id, stream] : streams) {
    const std::set<std::uint32_t>& at_end = groups_at_end[{id.topic, id.partition}];
    const acknowledged_numbers acknowledged(stream);
    const std::uint64_t all = acknowledged.below(stream.sent);
    // Both are sums over the groups.
    std::uint64_t passed = all * at_end.size();
    std::uint64_t got = 0;
    for (const auto& [group, read] : stream.read) {
      if (group >= groups) break;
      if (!at_end.contains(group)) passed += acknowledged.below(read.end());
      for (const number_range& each : read.ranges())
        got += acknowledged.below(each.end) - acknowledged.below(each.begin);
      into.lost += read.filled;
      if (read.filled != 0) into.exact = false;
    }
    into.lost += passed - got;
    into.unread += all * groups - passed;
    if (stream.failed.filled != 0) into.exact = false;
  }
}

}  // namespace kafka::bench
