// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "cli/commands/command.hpp"
#include "cli/commands/dead_letters/letter_reader.hpp"
#include "cli/session/range_scan.hpp"

namespace kafka::cli::letters {

/// Gets a record of a dead-letter topic, and what it says if it is a letter.
using letter_visitor = std::function<void(const record_view& record, const std::optional<letter>& found)>;

/// A dead-letter topic, with the committed records that it has when this is constructed.
class letter_topic {
 public:
  /// Warns if an open transaction hides records. Throws kafka::error. The arguments must outlive this.
  letter_topic(const std::string& name, const cluster_options& cluster, admin_session& admin, const context& work);

  [[nodiscard]] const std::string& name() const noexcept { return name_; }
  /// Zero before Kafka 2.8.
  [[nodiscard]] const uuid& id() const noexcept { return id_; }
  /// Has each partition, even an empty one.
  [[nodiscard]] const partition_spans& spans() const noexcept { return spans_; }

  /// Throws if another topic has the name by now.
  void check_not_recreated() const;
  /// Visits the records in order within each partition, and keeps none.
  void read(const partition_spans& spans, const letter_visitor& visit) const;

 private:
  [[nodiscard]] topic_description describe() const;

  const std::string& name_;
  const cluster_options& cluster_;
  admin_session& admin_;
  const interrupts& interrupted_;
  uuid id_;
  partition_spans spans_;
};

}  // namespace kafka::cli::letters
