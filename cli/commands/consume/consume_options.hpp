// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/commands/command.hpp"
#include "cli/commands/schemas/schema_options.hpp"
#include "cli/schemas/field_condition.hpp"
#include "cli/session/cluster_options.hpp"
#include "cli/session/reading_range.hpp"
#include "cli/text/records/record_filter.hpp"

namespace kafka::cli {

class admin_session;
class record_writer;

struct consume_options {
  cluster_options cluster;
  std::vector<std::string> topics;
  /// A regular expression for whole topic names, in place of `topics`.
  std::optional<std::string> pattern;
  /// Of each topic; empty: all.
  std::vector<std::int32_t> partitions;
  /// The group to read for. Without `partitions`, as its member.
  std::optional<std::string> group;
  reading_range range;
  std::optional<std::uint64_t> count;
  bool stop_at_end = false;
  /// End a range of time at the first later record, instead of scanning the rest of the log.
  bool assumes_order = false;
  /// End after reading for so long, or after so long without a record.
  std::optional<std::chrono::milliseconds> duration;
  std::optional<std::chrono::milliseconds> idle_timeout;
  /// Print in the order of the timestamps when reading has ended. `last`: only so many of the latest records.
  bool sort_by_time = false;
  std::optional<std::uint64_t> last;
  /// Read topics and partitions, too, that are created while the command runs.
  bool follow_new = false;
  /// Overrides the isolation.level of the properties.
  bool read_committed = false;
  /// Which records to show, and to count.
  record_filter filter;
  std::optional<std::string> key;
  std::vector<field_condition> fields;
  std::optional<std::string> format;
  bool json = false;
  bool csv = false;
  /// The program that turns values into text; see value_program.
  std::optional<std::string> decoder;
  /// The same for keys.
  std::optional<std::string> key_decoder;
  /// Send control characters to a terminal, too.
  bool raw = false;
  /// Begin CSV with a byte-order mark.
  bool csv_mark = false;
  /// The share group to read for, and what becomes of records that were printed instead of being accepted.
  std::optional<std::string> share_group;
  bool release = false;
  bool reject = false;
  schema_options schemas;
  /// For messages, because other commands read with scan_records.
  const char* command = "consume";
  bool prints_records = true;

  [[nodiscard]] bool searches() const noexcept { return !filter.empty() || key || !fields.empty(); }
  /// Whether the command asks for the latest records. It then takes those that can be read now, and does not wait for
  /// open transactions.
  [[nodiscard]] bool wants_latest() const noexcept { return last || range.from.what == starting_point::kind::last; }
  /// Whether reading ends no later than where the partitions ended at the start. An offset may be beyond that.
  [[nodiscard]] bool has_current_end() const noexcept {
    return stop_at_end || range.until.what == range_end::kind::newest || range.until.what == range_end::kind::timestamp;
  }
};

/// Takes the records that a command reads.
class record_sink {
 public:
  /// Returns false if the record is not wanted, or if stopped() is true.
  virtual bool write(const record_view& record) = 0;
  /// Whether a signal kept the last record from being handled.
  [[nodiscard]] virtual bool stopped() const noexcept { return false; }

 protected:
  ~record_sink() = default;
};

/// Whether a line of progress is drawn. `is_bounded`: reading has an end. Records that go to the same terminal would
/// replace it all the time, so that it is drawn there only during a search, and if each record ends its line.
[[nodiscard]] bool shows_progress(const consume_options& options, bool is_bounded);

/// The work of the command `consume`.
void consume(const consume_options& options, context& work);
/// Reads like `consume --end` into `sink`. Uses no group, whatever the properties say. Unless they or the options say
/// otherwise, it includes the records of open and aborted transactions.
void scan_records(consume_options options, record_sink& sink, context& work);
/// A member of a group waits for topics that do not exist. Throws kafka::error if the command would then never end, and
/// prints a notice if it would end without a message.
void check_topics_of_member(const consume_options& options, admin_session& admin);
/// The part of `consume` for --share-group.
void consume_for_share_group(const consume_options& options, record_writer& writer, context& work);

}  // namespace kafka::cli
