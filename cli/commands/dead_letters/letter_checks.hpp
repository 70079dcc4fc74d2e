// SPDX-License-Identifier: Apache-2.0
// What `replay` and `rewind` check of each record before they change anything.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "cli/commands/command.hpp"
#include "cli/commands/dead_letters/letter_reader.hpp"
#include "cli/session/admin_session.hpp"

namespace kafka::cli::letters {

/// The options that both commands have.
struct change_options {
  cluster_options cluster = {};
  std::string topic = {};
  bool skips_unusable = false;
  bool dry_run = false;
  bool yes = false;
  bool json = false;
};

/// Declares them. `unusable_doc` says which records --skip-unusable leaves out.
void declare_change(const command& of, change_options& to, const char* unusable_doc);

/// Refuses the records that a command cannot use, or counts them if it may skip them.
class letter_checks {
 public:
  letter_checks(admin_session& admin, bool skips_unusable) : admin_(admin), skips_unusable_(skips_unusable) {}

  /// Throws kafka::error, unless such records are skipped. `why` continues a sentence that begins with the record.
  void refuse(const record_view& record, std::string_view why);
  /// Whether the record is a letter. Calls refuse() otherwise.
  [[nodiscard]] bool is_letter(const record_view& record, const std::optional<letter>& found);
  /// The topic that the letter came from. Calls refuse() and returns null if that topic or its partition is gone.
  /// Throws if the cluster does not say, because that is no reason to skip a letter.
  [[nodiscard]] const topic_description* origin_of(const record_view& record, const letter& found);
  /// Prints a warning if records were skipped.
  void report(std::string_view command) const;

 private:
  admin_session& admin_;
  bool skips_unusable_;
  /// A topic that is gone has no partitions.
  std::map<std::string, topic_description, std::less<>> origins_;
  std::uint64_t skipped_count_ = 0;
  std::string first_skipped_;
};

}  // namespace kafka::cli::letters
