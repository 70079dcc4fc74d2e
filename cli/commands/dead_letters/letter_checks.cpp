// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/dead_letters/letter_checks.hpp"

#include <utility>

#include "base/syntax/phrases.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli::letters {

void declare_change(const command& of, change_options& to, const char* unusable_doc) {
  of.add("TOPIC,-t,--topic", to.topic, "The dead-letter topic").required();
  of.flag("--skip-unusable", to.skips_unusable, unusable_doc);
  of.flag("--yes", to.yes, "Do not ask for confirmation");
  of.flag("--dry-run", to.dry_run, "Check the letters and print the plan, but change nothing");
  of.flag("--json", to.json, "Print the plan as one JSON object per line");
}

void letter_checks::refuse(const record_view& record, std::string_view why) {
  ++skipped_count_;
  if (skipped_count_ > 1) return;
  first_skipped_ = to_string(record.to_topic_partition()) + " offset " + std::to_string(record.offset()) + ' ';
  first_skipped_ += why;
  if (skips_unusable_) return;
  throw error(client_errc::invalid_argument, first_skipped_ + "; --skip-unusable leaves out such records");
}

bool letter_checks::is_letter(const record_view& record, const std::optional<letter>& found) {
  if (!found) refuse(record, "is not a dead letter, because its headers name no topic, partition and offset");
  return found.has_value();
}

const topic_description* letter_checks::origin_of(const record_view& record, const letter& found) {
  auto known = origins_.find(found.topic);
  if (known == origins_.end()) {
    topic_description topic = admin_->describe_topics({std::string(found.topic)}).at(0);
    const bool is_gone = topic.failure == broker_errc::unknown_topic_or_partition ||
                         topic.failure == broker_errc::invalid_topic_exception;
    if (topic.failure && !is_gone) throw topic.failure.with_context("the origin of a letter");
    known = origins_.emplace(found.topic, std::move(topic)).first;
  }
  const auto& [name, origin] = *known;
  if (found.partition < std::ssize(origin.partitions)) return &origin;
  const std::string state =
      origin.partitions.empty() ? "no longer exists" : "now has only " + counted(origin.partitions.size(), "partition");
  refuse(record, "comes from " + to_string(topic_partition{name, found.partition}) + ", but that topic " + state);
  return nullptr;
}

void letter_checks::report(std::string_view command) const {
  if (skipped_count_ == 0) return;
  print_warning(command, "skipping " + counted(skipped_count_, "record") + "; the first: " + first_skipped_);
}

}  // namespace kafka::cli::letters
