// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "base/buffer_pool.hpp"
#include "client/config/work_outlet.hpp"
#include "client/consume/fetch_budget.hpp"
#include "protocol/records/record_batch_reader.hpp"
#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// What the batches of a fetched set have in common.
struct set_origin {
  topic_partition partition;
  std::shared_ptr<const std::string> topic;
  /// Records below this offset are not wanted.
  std::int64_t from_offset = 0;
};

/// Decompresses a batch and validates each of its records once.
[[nodiscard]] error open_batch(const protocol::record_batch& batch, const set_origin& from, buffer_pool& pool,
                               record_chunk& out);
/// The error that the user gets if that failed.
[[nodiscard]] error cannot_open(const protocol::record_batch& batch, const topic_partition& where, const error& why);

class unpacker;

/// Some consecutive batches of a set, opened by the first thread that claims them: a worker, or
/// the polling thread. The consumer owns it, but a task that has not started does not: batches that are no longer
/// wanted are never opened. So a seek or a close need not wait for such tasks, and a blocking poll that needs the
/// batches opens them itself. An asynchronous poll does not: the executor is there to keep this work off its strand.
class unpacking {
 public:
  enum class state : std::uint8_t { waiting, running, done };

  /// `first`: the index in its set of the first of `batches`. `is_next`: the next poll will begin with that one, so it
  /// is opened regardless of how many opened bytes wait.
  unpacking(std::shared_ptr<unpacker> owner, set_origin from, std::size_t first,
            std::vector<protocol::record_batch> batches, bool is_next);
  unpacking(const unpacking&) = delete;
  unpacking& operator=(const unpacking&) = delete;
  ~unpacking();

  [[nodiscard]] std::size_t first() const noexcept { return first_; }
  /// One more than the index of the last batch.
  [[nodiscard]] std::size_t end() const noexcept { return first_ + batches_.size(); }
  [[nodiscard]] state now() const noexcept { return state_.load(std::memory_order_acquire); }
  /// The size of the opened batches that wait; 0 until all are done.
  [[nodiscard]] std::size_t held_bytes() const noexcept { return now() == state::done ? charged_ : 0; }
  /// True for one caller, which must then call run().
  [[nodiscard]] bool claim() noexcept;
  /// Opens the batches for as long as there is room.
  void run() noexcept;
  /// Runs the task unless a worker has claimed it, and otherwise returns when that worker's run() ends. The task is not
  /// done yet if the worker was only about to call run().
  void run_or_join() noexcept;
  /// Call it after run(): moves out a batch by its index in the set. Allowed once per batch, up to the first that
  /// failed. A batch that found no room or no memory is opened now. After std::bad_alloc, it may be taken again.
  [[nodiscard]] error take(std::size_t index, record_chunk& out);

 private:
  struct opened {
    record_chunk chunk;
    error failure;
    std::size_t bytes = 0;
  };

  void open_all(buffer_pool& pool) noexcept;

  const std::shared_ptr<unpacker> owner_;
  const set_origin from_;
  const std::size_t first_;
  const std::vector<protocol::record_batch> batches_;
  const bool is_next_;
  std::vector<opened> opened_;
  /// The expected size of the opened batches, until they are opened, and the size of those that are opened and wait.
  std::size_t expected_ = 0;
  std::size_t charged_ = 0;
  std::atomic<state> state_{state::waiting};
  std::mutex running_;
};

/// Opens batches ahead of the polls, on the consumer's workers. Counts the opened bytes that
/// wait, against the budget and in a window of their own, since fetched data may grow a hundredfold. How much a batch
/// grows is known only once it is opened. So tasks are started by the growth of earlier batches, and each batch is
/// opened only if there is still room then. Thread-safe. Tasks own it, so it outlives the consumer while one runs.
class unpacker : public std::enable_shared_from_this<unpacker> {
 public:
  /// `prefetch_bytes`: the limit of the budget.
  unpacker(work_outlet workers, std::shared_ptr<fetch_budget> budget, std::size_t prefetch_bytes);

  /// `reported` is called on the worker's thread after batches were opened. Set it before the first post().
  void on_opened(std::function<void()> reported) { reported_ = std::move(reported); }

  [[nodiscard]] const work_outlet& workers() const noexcept { return workers_; }
  /// Whether to start opening this many more fetched bytes.
  [[nodiscard]] bool has_room(std::size_t bytes) const noexcept;
  /// So many of the opened bytes belong to partitions that polls skip now. The others get that much more room.
  void set_parked(std::size_t bytes) noexcept;
  /// Passes it to the executor. Do not call this under a lock: the executor may run the task at once.
  void post(const std::shared_ptr<unpacking>& work);

  [[nodiscard]] buffer_pool& pool() noexcept { return pool_; }

 private:
  friend class unpacking;

  void run(const std::weak_ptr<unpacking>& work);
  /// A batch of `fetched` bytes was opened and has `bytes` now.
  void charge(std::size_t fetched, std::size_t bytes) noexcept;
  void release(std::size_t bytes);

  const work_outlet workers_;
  const std::shared_ptr<fetch_budget> budget_;
  const std::size_t window_max_;
  /// While this many opened bytes wait, no other batch is opened ahead.
  std::atomic<std::size_t> window_{0};
  buffer_pool pool_;
  std::atomic<std::size_t> opened_{0};
  std::atomic<std::size_t> expected_{0};
  /// By which factor batches grew lately. The initial value is typical of text with lz4 or zstd.
  std::atomic<std::size_t> unfolding_{4};
  std::function<void()> reported_;
};

}  // namespace kafka::client
