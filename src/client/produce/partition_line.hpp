// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "client/produce/accumulator.hpp"

namespace kafka::client {

/// The batches of one partition that are not settled yet, oldest first, and their sequence numbers (KIP-98). Pure.
///
/// Several batches may be in flight; the broker answers them in order. Once one fails, nothing more is sent until all
/// others in flight are answered. Then the line is sent again from its front, with the same bytes and the same numbers.
/// So no batch overtakes another, whatever the kind of failure.
///
/// A batch that may have been written is never split, renumbered or sent under another epoch, because the broker would
/// not recognize it as a duplicate. The only exception is another log: a recreated topic, or one of another cluster.
///
/// Every change of the leader leaves batches with an append_doubt, so these have milder rules. They keep their numbers,
/// also when they are split or an earlier batch fails, until a leader acknowledges them or shows that it lacks them.
///
/// A batch whose result was reported to the user (expired, purged, refused) stays in line as long as its numbers
/// matter:
/// - It was written after all: nothing needs to be done.
/// - It was certainly not written: the next batches take its numbers. That works only if they were certainly not
///   written either. Java and librdkafka begin another epoch instead, unless they are transactional. But each error
///   that counts as certain comes from a check before the append, and another epoch would slow down all partitions.
/// - Its outcome is unknown: the numbers are lost, and so are those of all later batches whose outcome is unknown.
///   Sequences start again under another epoch. Batches of unknown outcome are never sent under it, since they might
///   then be written twice.
class partition_line {
 public:
  explicit partition_line(bool sequenced) : sequenced_(sequenced) {}

  [[nodiscard]] const std::vector<batch_ptr>& batches() const noexcept { return line_; }
  [[nodiscard]] bool empty() const noexcept { return line_.empty(); }
  [[nodiscard]] std::size_t under_way() const noexcept { return under_way_; }
  /// The oldest batch whose result was not reported to the user; null if there is none.
  [[nodiscard]] producer_batch* oldest_unreported() const noexcept;
  /// The oldest batch that is not in flight and whose result was not reported; null if there is none.
  [[nodiscard]] batch_ptr next() const noexcept;
  /// Whether another batch may be sent now. Until the broker acknowledges the first batch of an epoch, only one may be
  /// in flight: a broker that does not know the producer accepts any first number, even that of the second batch.
  [[nodiscard]] bool may_send(std::int32_t in_flight_max) const noexcept;
  /// No batch is in flight, and numbers must be accounted for: renumber() is due.
  [[nodiscard]] bool is_stuck() const noexcept { return renumbering_is_due_ && under_way_ == 0; }

  void push(batch_ptr batch) { line_.push_back(std::move(batch)); }
  /// Sets the producer id and epoch for batches without a number. Ignored while a numbered batch is in line.
  void use(std::int64_t producer_id, std::int16_t epoch) noexcept;
  /// Whether this line's sequence belongs to this producer id and epoch.
  [[nodiscard]] bool uses(std::int64_t producer_id, std::int16_t epoch) const noexcept {
    return sequences_.producer_id == producer_id && sequences_.epoch == epoch;
  }
  /// Whether batches in flight have another producer id than this, so that use() would be ignored.
  [[nodiscard]] bool is_busy_with_other(std::int64_t producer_id) const noexcept {
    return sequenced_ && under_way_ > 0 && sequences_.producer_id != producer_id;
  }
  /// The broker may have forgotten the producer: until it acknowledges another batch, only one may be in flight.
  void begin_anew() noexcept { sequences_.established = false; }
  /// Assigns sequence numbers to the batch, if it has none, and counts it as in flight.
  void send(producer_batch& batch, bool transactional);

  /// The result of sending. The batch must be in flight, and no longer is afterwards.
  void acknowledged(const batch_ptr& batch);
  void not_written(producer_batch& batch);
  void maybe_written(producer_batch& batch);

  /// The result of the batch was reported to the user. Removes it from the line and returns true if its numbers do not
  /// matter.
  bool reported(const batch_ptr& batch);
  /// Replaces a batch that is not in flight with its parts. `same_numbers`: together they hold all its records.
  void replace(const batch_ptr& batch, const std::vector<batch_ptr>& parts, bool same_numbers);
  /// The numbers are lost: the broker expects others.
  void lose_numbers() noexcept { numbers_lost_ = renumbering_is_due_ = true; }
  /// The same, because the oldest batch is out of sequence. The leader would have recognized it as a duplicate, so its
  /// log has neither that batch nor those behind it.
  void out_of_sequence() noexcept;
  /// A request named the topic without its id. So its batches may have been written to a topic that was recreated under
  /// that name before the new id was known. After restart(), the sequence then continues: if it began again, records
  /// for the new topic would get the numbers of those batches, and the broker would take them for duplicates.
  void sent_by_name() noexcept { by_name_ = true; }
  /// The topic was recreated: its log knows no numbers of ours, unless something was sent by name.
  void restart() noexcept { restarting_ = renumbering_is_due_ = true; }
  /// The log may be one that this line has written to before, but its numbers there are not known any more.
  void revisit() noexcept { revisiting_ = renumbering_is_due_ = true; }
  /// The log is in another cluster, where the producer has a new id. That id may equal the old one.
  void change_cluster() noexcept { changes_cluster_ = renumbering_is_due_ = true; }

  struct renumbering {
    /// Removed from the line; their results were reported before.
    std::vector<batch_ptr> released;
    /// Removed from the line, but not reported yet: they may have been written, and will not be sent again.
    std::vector<batch_ptr> lost;
    /// The sequence must continue under another epoch than this.
    bool wants_epoch = false;
    std::int64_t producer_id = -1;
    std::int16_t epoch = -1;
  };
  /// Accounts for the numbers of reported batches. Call it only when is_stuck().
  [[nodiscard]] renumbering renumber();

 private:
  struct sequences {
    std::int64_t producer_id = -1;
    std::int16_t epoch = -1;
    std::int32_t next = 0;
    bool established = false;  // the broker has acknowledged one of them
    /// The last batch that may be in the log and has left the line before an earlier one. A broker recognizes only its
    /// last five batches as duplicates, so those before this one are sent one at a time.
    std::optional<std::int32_t> ahead = {};
  };

  void ended(producer_batch& batch) noexcept;
  void remove(const batch_ptr& batch);
  void note_ahead(const producer_batch& batch) noexcept;
  /// What the reported batches leave behind.
  struct gaps {
    /// One of them has numbers, and may have been written.
    bool is_unknown = false;
    /// The first number that was certainly not written, and the index of the batch behind it.
    std::optional<std::int32_t> hole;
    std::size_t behind_hole = 0;
  };

  gaps release_reported(std::vector<batch_ptr>& released);
  void renumber_from(std::size_t index, std::int32_t sequence);
  /// Ends the sequence. The batches for which `is_lost` holds leave the line, and the others lose their numbers.
  void end_sequence(bool (*is_lost)(const batch_ptr&), std::vector<batch_ptr>& lost);

  bool sequenced_;
  std::vector<batch_ptr> line_;  // short, because batches wait in their queue until they can be sent
  std::size_t under_way_ = 0;
  bool renumbering_is_due_ = false;
  bool numbers_lost_ = false;
  bool log_lacks_batches_ = false;  // see out_of_sequence()
  bool restarting_ = false;
  bool revisiting_ = false;
  bool changes_cluster_ = false;
  bool by_name_ = false;  // since the current numbers began
  /// Batches from this number on need new numbers, because one of them has fewer records than before.
  std::optional<std::int32_t> recut_at_;
  sequences sequences_;
};

/// The sequence number `count` records after `sequence`; they wrap from 2^31 - 1 to 0.
[[nodiscard]] constexpr std::int32_t sequence_after(std::int32_t sequence, std::int32_t count) noexcept {
  return static_cast<std::int32_t>((static_cast<std::uint32_t>(sequence) + static_cast<std::uint32_t>(count)) &
                                   0x7FFFFFFFU);
}

}  // namespace kafka::client
