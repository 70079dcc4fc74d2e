// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/commands.hpp"
#include "cli/commands/dead_letters/letter_counts.hpp"
#include "cli/commands/dead_letters/letter_topic.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/shown_time.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli {
namespace letters {
namespace {

struct list_options {
  cluster_options cluster = {};
  std::string topic = {};
  bool json = false;
};

/// In a form that `rewind --since` takes.
std::string utc_text(timestamp_ms time) {
  std::string text;
  append_utc_time(text, time);
  return text;
}

bytes_view null_if_empty(std::string_view text) {
  return text.empty() ? bytes_view() : bytes_view(text);
}

/// A serde's error names its record, which would give each letter a reason of its own.
std::string common_reason(const letter& one) {
  std::string out(one.reason);
  const std::string place = to_string(topic_partition{std::string(one.topic), one.partition}) + " at offset " +
                            std::to_string(one.offset) + ": ";
  if (const std::size_t at = out.find(place); at != std::string::npos) out.erase(at, place.size());
  return out;
}

void list_letters(const list_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  const letter_topic topic(options.topic, options.cluster, admin, work);
  letter_counts counts;
  topic.read(topic.spans(), [&counts](const record_view& record, const std::optional<letter>& found) {
    const letter shown = found.value_or(letter{.reason = "(not a dead letter)"});
    counts.add(shown.topic, shown.group, common_reason(shown), record.timestamp());
  });

  const std::vector<letter_counts::row> rows = counts.rows();
  if (rows.empty()) return notice("topic " + options.topic + " has no letters");
  if (!options.json) append_heading(work.out.text, {"origin", "group", "letters", "first", "last", "reason"});
  for (const letter_counts::row& each : rows) {
    append_line(work.out.text, options.json,
                {{"origin", null_if_empty(each.origin)},
                 {"group", null_if_empty(each.group)},
                 {"letters", each.letters.count},
                 {"first", utc_text(each.letters.first), cell::form::table},
                 {"last", utc_text(each.letters.last), cell::form::table},
                 {"first", known(each.letters.first), cell::form::json},
                 {"last", known(each.letters.last), cell::form::json},
                 {"reason", null_if_empty(each.reason)}});
  }
  work.out.flush();
  if (!counts.has_merged()) return;
  print_warning(work.command, "there are more than " + std::to_string(letter_counts::reasons_max) + " reasons, so " +
                                  std::string(letter_counts::other_reasons) +
                                  " counts the rare ones, and possibly some letters of the listed ones");
}

}  // namespace
}  // namespace letters

void declare_letters_list(command_set& program) {
  program.add_family("dead-letters", "List and replay dead letters, or rewind their group",
                     "Examples:\n"
                     "  kafka-cli dead-letters list orders-dead\n"
                     "  kafka-cli dead-letters replay orders-dead --dry-run  for events\n"
                     "  kafka-cli dead-letters rewind orders-dead --group billing --dry-run  for versions of a state\n"
                     "These commands read the letters of this library, of Kafka's share groups, Kafka Connect and "
                     "Kafka Streams, and those of Spring with kafka_dlt- headers.\n");
  const shared_options<letters::list_options> options;
  const command list = program.add(
      "dead-letters list",
      "Count the letters of a dead-letter topic. Columns: origin, group, letters, first time, last time, reason.",
      "Examples:\n"
      "  kafka-cli dead-letters list orders-dead\n"
      "  kafka-cli dead-letters list orders-dead --json\n"
      "The counts include letters that were replayed. The times are the letters' timestamps, which Kafka Connect and "
      "Kafka Streams take from the failed records.\n");
  list.add("TOPIC,-t,--topic", options->topic, "The dead-letter topic").required();
  list.flag("--json", options->json, "Print one JSON object per line");
  list.runs(letters::list_letters, options, client_kind::consumer);
}

}  // namespace kafka::cli
