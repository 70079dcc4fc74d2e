// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <mutex>
#include <vector>

#include <kafka/async.hpp>

#include "bench/program/load/worker.hpp"

namespace kafka::bench {

/// What the members of one group in this process have read.
struct group_book {
  struct partition_book {
    /// Only contended while a partition moves between members.
    std::mutex mutex;
    std::int64_t next_offset = 0;
    /// By producer; empty until the first record.
    std::vector<number_set> numbers;
    bool finished = false;
  };

  group_book(std::uint32_t topic_index, std::uint32_t group_index, std::uint32_t partition_count)
      : topic(topic_index), group(group_index), partitions(partition_count) {}

  std::uint32_t topic;
  std::uint32_t group;
  std::vector<partition_book> partitions;
};

/// One member of a group, which accounts for each record that it reads. Only the worker's thread may use it.
class member {
 public:
  member(const plan& shared, worker& owner, group_book& book);

  /// Whether it is in the group, and knows where to read each of its partitions.
  [[nodiscard]] bool is_ready() const;
  [[nodiscard]] bool is_closed() const noexcept { return closed_; }
  void pause(bool paused);
  /// Whether it has read its partitions up to these offsets, which are by partition. With `mark`, the book gets those
  /// that it has.
  bool has_reached(const std::vector<std::int64_t>& ends, bool mark);
  /// Leaves the group.
  void close(std::chrono::milliseconds timeout, std::function<void()> done);
  /// Brings the worker's figures up to date. Returns whether a broker throttles the client now.
  bool report();

 private:
  [[nodiscard]] consumer_config make_config();
  void poll();
  void account_for(const records& read);
  void commit();

  const plan& shared_;
  worker& owner_;
  group_book& book_;
  bool joined_ = false;
  bool paused_ = false;
  bool closed_ = false;
  bool committing_ = false;
  bool commit_wanted_ = false;
  error poll_failure_;
  error commit_failure_;
  std::map<std::int32_t, std::uint64_t> throttled_;
  boost::asio::steady_timer timer_;
  async::consumer consumer_;
};

}  // namespace kafka::bench
