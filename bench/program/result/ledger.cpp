// SPDX-License-Identifier: Apache-2.0
#include "bench/program/result/ledger.hpp"

#include <algorithm>
#include <set>

namespace kafka::bench {
namespace {

/// How many numbers of `within` are in neither list.
std::uint64_t in_neither(number_range within, std::vector<number_range> some, const std::vector<number_range>& others) {
  some.insert(some.end(), others.begin(), others.end());
  std::ranges::sort(some, {}, &number_range::begin);
  std::uint64_t missing = 0;
  for (const number_range& each : some) {
    if (each.begin >= within.end) break;
    if (each.begin > within.begin) missing += each.begin - within.begin;
    within.begin = std::max(within.begin, each.end);
  }
  return missing + (within.begin < within.end ? within.end - within.begin : 0);
}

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
  const std::set<finished_partition> at_end(finished.begin(), finished.end());
  const number_set nothing;
  into.lost = into.unread = 0;
  for (const auto& [id, stream] : streams) {
    const std::vector<number_range> failed = stream.failed.ranges();
    for (std::uint32_t group = 0; group < groups; ++group) {
      const auto found = stream.read.find(group);
      const number_set& read = found == stream.read.end() ? nothing : found->second;
      const std::uint64_t passed =
          at_end.contains({id.topic, id.partition, group}) ? stream.sent : std::min(read.end(), stream.sent);
      into.lost += in_neither({0, passed}, read.ranges(), failed) + read.filled;
      into.unread += in_neither({passed, stream.sent}, {}, failed);
      if (read.filled != 0 || stream.failed.filled != 0) into.exact = false;
    }
  }
}

}  // namespace kafka::bench
