// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/consume_options.hpp"

#include <unistd.h>

#include "cli/commands/commands.hpp"
#include "cli/session/share_groups.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/name_filter.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

constexpr const char* consume_examples =
    "Examples:\n"
    "  kafka-cli consume orders                                 all there is, and what comes\n"
    "  kafka-cli consume orders -e --json                       all there is\n"
    "  kafka-cli consume orders --from -10 -e -p 0              the last ten of partition 0\n"
    "  kafka-cli consume orders -g billing -e                   what the group has not read yet\n"
    "  kafka-cli consume jobs --share-group workers -n 1        take one record from a queue\n"
    "  kafka-cli consume orders returns -o @-48h:-24h           of two topics, what came the day before\n"
    "  kafka-cli consume --pattern 'orders-.*' -o :end --grep apples\n"
    "  kafka-cli consume --pattern 'orders-.*' --follow-new     also topics that are created later\n"
    "  kafka-cli consume orders --from @2026-11-24T08:00Z -n 5 -f '%p %o %k: %s\\n'\n"
    "Order holds within a partition. An offset outside the log is an error unless -X auto.offset.reset\n"
    "says otherwise.\n";

/// Options whose text is converted after the command line was parsed.
struct consume_words {
  std::optional<std::string> from = {};
  bool from_beginning = false;
  std::vector<std::string> grep = {};
  std::vector<std::string> grep_key = {};
  std::vector<std::string> grep_header = {};
};

void check_sharing(const consume_options& options, const consume_words& given) {
  if (!options.share_group) {
    if (options.release || options.reject) throw usage_error("--release and --reject need --share-group");
    return;
  }
  if (options.group || options.pattern || !options.partitions.empty())
    throw usage_error("--share-group excludes --group, --pattern and --partition");
  if (given.from || given.from_beginning)
    throw usage_error("a share group begins where its own setting says: " + command_for_oldest(*options.share_group));
  if (options.read_committed) throw usage_error("a share group reads what its own setting share.isolation.level says");
  if (!given.grep.empty() || !given.grep_key.empty() || !given.grep_header.empty())
    throw usage_error("--share-group excludes --grep: records that are not shown would be used up, too");
  if (options.release && options.stop_at_end)
    throw usage_error("--release excludes --end: it would end when all records have used up their attempts");
}

void finish_consume(consume_options& options, const consume_words& given) {
  check_sharing(options, given);
  if (given.from && given.from_beginning) throw usage_error("--from and --from-beginning exclude each other");
  options.range = parse_reading_range(given.from.value_or("oldest"), wall_clock_now());
  (void)name_filter("--pattern", options.pattern);  // throws if it is none
  if (options.topics.empty() == !options.pattern) throw usage_error("consume wants topics or --pattern");
  if (options.follow_new) {
    if (!options.partitions.empty()) throw usage_error("--follow-new and --partition exclude each other");
    if (options.stop_at_end || options.range.until != range_end{})
      throw usage_error("--follow-new reads on, and excludes --end and ranges with an end");
  }
  using part = record_filter::part;
  for (const std::string& each : given.grep) options.filter.add(part::content, each, "--grep");
  for (const std::string& each : given.grep_key) options.filter.add(part::key, each, "--grep-key");
  for (const std::string& each : given.grep_header) options.filter.add(part::header, each, "--grep-header");
}

/// Which records to read and to show.
void declare_choice(const command& consume, consume_options& options, consume_words& given) {
  consume.add("TOPIC,-t,--topic", options.topics, "The topics");
  consume.add("--pattern", options.pattern,
              "The topics whose whole name this regular expression matches, such as 'orders-.*', in place of names;\n"
              "with --follow-new, and of a group, also those that are created later");
  consume.add("--include", options.pattern, "As --pattern").hidden();
  consume.flag("--follow-new", options.follow_new,
               "Also read topics and partitions that are created while this runs, from their first record on; a group\n"
               "always does");
  consume.add(
      "-o,--from,--offset", given.from,
      "Where to begin in each partition, and perhaps to end: oldest (default), newest, N (an offset), -N (the\n"
      "last N), +N (all but the first N), A:B, :end, @2026-11-24T08:15:00Z, @08:15 (today; without a zone: UTC),\n"
      "@seconds (9 or 10 digits) or @milliseconds since 1970, -48h (since two days ago), -48h:-24h, @T1:T2, @T:1h;\n"
      "the end of a range is not read");
  consume.flag("--from-beginning", given.from_beginning, "As --from oldest").hidden();
  consume.repeatable("-p,--partition", options.partitions, "A partition, or a list 0,2 (default: all)")
      .split_at(',')
      .whole_from(0);
  consume.add("-g,--group", options.group,
              "Read as a member of this group, which divides the partitions among its members and remembers what was "
              "printed; --from says where a group begins that has read nothing yet (oldest or newest)");
  consume.add(
      "--share-group", options.share_group,
      "Read as a member of this share group, which gives each record to one member, and accept what was printed;\n"
      "with -e, end when the group has finished all records");
  const option release =
      consume.flag("--release", options.release,
                   "Release what was printed: it comes again until its attempts are used up, then never");
  consume.flag("--reject", options.reject, "Reject what was printed: it never comes again").excludes(release);
  consume.add("-n,--count", options.count, "End after this many records").whole_from(0);
  consume.add("--max-messages", options.count, "As --count").whole_from(0).hidden();
  consume.flag(
      "-e,--end", options.stop_at_end,
      "End where the partitions ended when this began; a member of a group ends with its own partitions, where\n"
      "they ended when it got them, and leaves the rest to the other members");
  consume.flag("--read-committed", options.read_committed,
               "Leave out what transactions have not committed (-X isolation.level=read_committed)");
  consume.repeatable(
      "--grep", given.grep,
      "Only records whose value or key this POSIX extended regular expression is found in; may be repeated,\n"
      "then all have to be; -n counts those that are shown");
  consume.repeatable("--grep-key", given.grep_key, "The same, of the key alone");
  consume.repeatable("--grep-header", given.grep_header, "The same, of any header as name=value");
}

}  // namespace

bool shows_progress(const consume_options& options, bool is_bounded) {
  const bool searches = !options.filter.empty();
  if (::isatty(STDOUT_FILENO) != 0) return searches && (!options.format || options.format->ends_with("\\n"));
  return searches || options.count || is_bounded;
}

void declare_consume(command_set& program) {
  const shared_options<consume_options> options;
  const shared_options<consume_words> given;
  const command consume = program.add(
      "consume", "Print records: the value and a line feed, or in the form of -f, --json or --csv", consume_examples);
  declare_choice(consume, *options, *given);
  consume.add("-f,--format", options->format,
              "%t topic, %p partition, %o offset, %T timestamp, %L local time, %k key, %s value, %K %S their sizes\n"
              "(-1: null), %h headers, %% a percent sign; \\n \\t \\xNN; a terminal shows %L beside %T");
  consume.flag("--json", options->json,
               "A JSON object a line: topic, partition, offset, timestamp, key, value, headers as pairs; null is\n"
               "null, bytes that are not UTF-8 are {\"base64\":\"...\"}");
  consume.flag("--csv", options->csv,
               "A heading and a row for each record, for spreadsheets and produce --csv: topic, partition, offset,\n"
               "timestamp (UTC), key, value, headers as JSON; null is \\N, bytes that are no text are base64:...");
  consume.flag("--csv-mark", options->csv_mark,
               "Begin --csv with a byte-order mark, which Excel needs to show other letters than A to Z");
  consume.add(
      "--decode-with", options->decoder,
      "Show what this program makes of each value that is not null, such as 'python3 decode.py'. It reads a\n"
      "length (4 bytes, big-endian) and the value, and answers with a length and the text; --grep sees the text");
  consume.add("--decode-keys-with", options->key_decoder, "The same for keys");
  consume.flag("--raw", options->raw,
               "Send to a terminal what files and pipes get: control characters of records, which it shows as \\xNN\n"
               "otherwise, and timestamps alone");
  consume.runs(cli::consume, options, client_kind::consumer,
               [given](consume_options& read) { finish_consume(read, *given); });
}

}  // namespace kafka::cli
