// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/consume/consume_options.hpp"

#include <algorithm>
#include <cmath>

#include "cli/commands/commands.hpp"
#include "cli/session/share_groups.hpp"
#include "cli/system/console.hpp"
#include "cli/system/descriptors.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/name_filter.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"
#include "system/number.hpp"

namespace kafka::cli {
namespace {

constexpr const char* consume_examples =
    "Examples:\n"
    "  kafka-cli consume orders  print all records and wait for more\n"
    "  kafka-cli consume orders -e --json  print all records and exit\n"
    "  kafka-cli consume orders --from -10 -e -p 0  the last 10 records of partition 0\n"
    "  kafka-cli consume orders --last 10  the last 10 records of the whole topic\n"
    "  kafka-cli consume orders -o -1h -e --sort-by-time  the last hour, in time order\n"
    "  kafka-cli consume orders --idle-timeout 5s  exit after 5 seconds without a record\n"
    "  kafka-cli consume orders -g billing -e  records the group has not read yet\n"
    "  kafka-cli consume jobs --share-group workers -n 1  take one record from a queue\n"
    "  kafka-cli consume orders returns -o @-48h:-24h  records from 48 to 24 hours ago\n"
    "  kafka-cli consume --pattern 'orders-.*' -o :end --grep apples\n"
    "  kafka-cli consume orders -e --key customer-7  all records with this key\n"
    "  kafka-cli consume orders -e --where /customer/id=42 --where '/total>9.99'\n"
    "  kafka-cli consume --pattern 'orders-.*' --follow-new  include topics created later\n"
    "  kafka-cli consume orders --from @2026-11-24T08:00Z -n 5 -f '%p %o %k: %s\\n'\n"
    "  kafka-cli consume orders --registry http://localhost:8081  decode Avro, Protobuf and JSON Schema\n"
    "Records are printed in order within each partition. Starting at an offset that is out of range is an "
    "error, unless you set a reset policy with -X auto.offset.reset.\n"
    "If the properties have schema.registry.url, records with a schema ID are decoded, and the command fails if the "
    "registry does. To get their bytes, as for a copy, use --no-registry.\n";

/// Options whose text is converted after the command line was parsed.
struct consume_words {
  std::optional<std::string> from = {};
  bool from_beginning = false;
  std::optional<std::string> duration = {};
  std::optional<std::string> idle_timeout = {};
  std::vector<std::string> grep = {};
  std::vector<std::string> grep_key = {};
  std::vector<std::string> grep_header = {};
  std::vector<std::string> where = {};
};

void check_sharing(const consume_options& options, const consume_words& given) {
  if (!options.share_group) {
    if (options.release || options.reject) throw usage_error("--release and --reject require --share-group");
    return;
  }
  if (options.group || options.pattern || !options.partitions.empty())
    throw usage_error("--share-group cannot be used with --group, --pattern or --partition");
  if (given.from || given.from_beginning)
    throw usage_error("the start position of a share group is a group setting; to start at the earliest offset, run: " +
                      command_for_oldest(*options.share_group));
  if (options.read_committed)
    throw usage_error(
        "--read-committed does not apply to a share group; set share.isolation.level on the group instead");
  if (!given.grep.empty() || !given.grep_key.empty() || !given.grep_header.empty())
    throw usage_error(
        "--share-group cannot be used with --grep, because records that do not match would be consumed too");
  if (options.key || !given.where.empty())
    throw usage_error(
        "--share-group cannot be used with --key or --where, because records that do not match would be consumed too");
  if (options.release && options.stop_at_end)
    throw usage_error(
        "--release cannot be used with --end, because the command would run until all records reach their delivery "
        "limit");
}

/// Accepts what --timeout does.
std::optional<std::chrono::milliseconds> time_limit_of(const char* option, const std::optional<std::string>& text) {
  if (!text) return std::nullopt;
  using std::chrono::milliseconds;
  constexpr std::chrono::seconds longest{1'000'000'000};
  const std::optional<double> seconds = system::parse_double(*text);
  const milliseconds time = seconds ? milliseconds(std::llround(std::clamp(*seconds, 0.0, 1e10) * 1000))
                                    : parse_duration(*text).value_or(milliseconds(0));
  if (time > milliseconds(0) && time <= longest) return time;
  throw usage_error(std::string(option) + ": \"" + *text +
                    "\" is not a positive number of seconds, such as 0.5, or a duration, such as 500ms or 2m");
}

/// Checks --sort-by-time, and turns --last into a sorted read up to the end.
void finish_order(consume_options& options, const consume_words& given) {
  if (!options.last && !options.sort_by_time) return;
  if (options.group || options.share_group)
    throw usage_error(std::string(options.last ? "--last" : "--sort-by-time") +
                      " cannot be used with --group or --share-group, because records that are not printed would be "
                      "consumed too");
  const bool is_timed = options.duration || options.idle_timeout;
  if (!options.last) {
    if (options.stop_at_end || options.range.until != range_end{} || is_timed) return;
    throw usage_error("--sort-by-time requires an end: --end, a range, --duration or --idle-timeout");
  }
  if (options.follow_new || is_timed)
    throw usage_error("--last cannot be used with --follow-new, --duration or --idle-timeout");
  options.sort_by_time = options.stop_at_end = true;
  // Matches may be anywhere in a partition.
  if (given.from || given.from_beginning || options.searches()) return;
  options.range.from = {starting_point::kind::last,
                        static_cast<std::int64_t>(std::min<std::uint64_t>(*options.last, INT64_MAX))};
}

void finish_consume(consume_options& options, const consume_words& given) {
  check_sharing(options, given);
  if (given.from && given.from_beginning) throw usage_error("--from and --from-beginning cannot be used together");
  options.range = parse_reading_range(given.from.value_or("oldest"), wall_clock_now());
  if (const auto& [from, until] = options.range; until.what == range_end::kind::timestamp && until.value < from.value)
    print_warning("consume", "the range " + *given.from + " is empty, because at this time it ends before it begins");
  if (options.assumes_order && options.range.until.what != range_end::kind::timestamp)
    throw usage_error("--assume-ordered requires a range that ends at a time, such as -o -2h:-1h");
  (void)name_filter("--pattern", options.pattern);  // throws if it is none
  if (options.topics.empty() == !options.pattern) throw usage_error("consume requires either topics or --pattern");
  if (options.follow_new) {
    if (!options.partitions.empty()) throw usage_error("--follow-new and --partition cannot be used together");
    if (options.stop_at_end || options.range.until != range_end{})
      throw usage_error("--follow-new cannot be used with --end or with a range that has an end");
  }
  if ((options.decoder && !options.schemas.value.files.empty()) ||
      (options.key_decoder && !options.schemas.key.files.empty()))
    throw usage_error("a decoding program and a schema file cannot be used together");
  using part = record_filter::part;
  for (const std::string& each : given.grep) options.filter.add(part::content, each, "--grep");
  for (const std::string& each : given.grep_key) options.filter.add(part::key, each, "--grep-key");
  for (const std::string& each : given.grep_header) options.filter.add(part::header, each, "--grep-header");
  for (const std::string& each : given.where)
    check_escapes(options.fields.emplace_back(each).expression(), "~ in --where");
  options.duration = time_limit_of("--duration", given.duration);
  options.idle_timeout = time_limit_of("--idle-timeout", given.idle_timeout);
  finish_order(options, given);
}

/// Which records to read and to show.
void declare_choice(const command& consume, consume_options& options, consume_words& given) {
  consume.add("TOPIC,-t,--topic", options.topics, "Topic names");
  consume.add("--pattern", options.pattern,
              "Read all topics whose full name matches this regular expression, such as 'orders-.*'. With "
              "--follow-new or --group, this includes topics created later.");
  consume.add("--include", options.pattern, "Same as --pattern").hidden();
  consume.flag("--follow-new", options.follow_new,
               "Also read topics and partitions that are created while the command runs, starting at their first "
               "record. --group always includes new topics and partitions.");
  consume.add("-o,--from,--offset", given.from,
              "Where to start in each partition (default: oldest).\n"
              "Positions: oldest, newest, N (offset N), -N (the last N records), +N (skip the first N records).\n"
              "Times: @2026-11-24T08:15:00Z, @08:15 (today), -48h (48 hours ago), or @ followed by a Unix timestamp "
              "in seconds or milliseconds. The default time zone is UTC.\n"
              "Ranges: 5:9 (offsets 5 to 8), :end (up to the current end), -48h:-24h, @TIME:TIME, @TIME:1h. The end "
              "of a range is exclusive. A range of two times prints only records with timestamps in it, and reads to "
              "the current end to find them. With a group, it stops before the first later record.");
  consume.flag("--assume-ordered", options.assumes_order,
               "End a range of two times at the first later record of each partition, instead of scanning the "
               "rest. This misses records of the range that were written after a later one.");
  consume.flag("--from-beginning", given.from_beginning, "Same as --from oldest").hidden();
  consume.repeatable("-p,--partition", options.partitions, "Read only these partitions, such as 0,2 (default: all)")
      .split_at(',')
      .whole_from(0);
  consume.add("-g,--group", options.group,
              "Join this consumer group and commit the offsets of the printed records, and of those that a filter "
              "rejects. If the group has no committed offset, start at --from (oldest or newest). If unread records "
              "were deleted, continue with the oldest record, and exit with code 1 at the end. With --partition, "
              "commit offsets without joining the group.");
  consume.add("--share-group", options.share_group,
              "Join this share group and accept each record after printing it. With -e, exit when the group has no "
              "records left to process.");
  const option release = consume.flag(
      "--release", options.release,
      "With --share-group, release each record instead of accepting it. The record is redelivered until it "
      "reaches the delivery limit.");
  consume
      .flag("--reject", options.reject,
            "With --share-group, reject each record instead of accepting it. The record is not redelivered.")
      .excludes(release);
  consume.add("-n,--count", options.count, "Exit after printing this many records").whole_from(0);
  consume.add("--max-messages", options.count, "Same as --count").whole_from(0).hidden();
  consume.flag("-e,--end", options.stop_at_end,
               "Exit after reading the records that existed when the command started. Fail if an open transaction "
               "hides some for longer than --timeout; with --from -N, stop before it with a warning. A compacted topic "
               "may be read further, so that no key is missing. With --group, read only the "
               "partitions assigned to this member, up to their end at the time of assignment.");
  consume.add("--duration", given.duration, "Exit after reading for this long, such as 30s or 5m");
  consume.add("--idle-timeout", given.idle_timeout,
              "Exit when everything is read and no record has arrived for this long, such as 5s. Records that a filter "
              "rejects count as arrived. Joining a group and outages do not count as idle time.");
  consume
      .add("--last", options.last,
           "Print the N latest records of all partitions together, in time order, and exit. Reads the last N records "
           "of each partition. With --from or a filter, reads the whole range and prints the N latest matches. Stops "
           "before an open transaction, with a warning.")
      .whole_from(0);
  consume.flag("--sort-by-time", options.sort_by_time,
               "Print the records of all partitions in the order of their timestamps, after reading has ended. "
               "Requires --end, a range, --duration or --idle-timeout. -n selects the earliest records. Fails if the "
               "output needs more than 256 MiB of memory.");
  consume.flag("--read-committed", options.read_committed,
               "Do not print records of open or aborted transactions, whatever the properties say. This is the "
               "default; -X isolation.level=read_uncommitted prints them.");
  consume.repeatable(
      "--grep", given.grep,
      "Print only records whose key or value contains a match for this POSIX extended regular expression. If "
      "the option is repeated, all expressions must match. -n counts only matching records.");
  consume.repeatable("--grep-key", given.grep_key, "Like --grep, but search only the key");
  consume.repeatable("--grep-header", given.grep_header,
                     "Like --grep, but search the headers, each formatted as name=value");
  consume.add("--key", options.key, "Print only records with exactly this key, after decoding");
  consume.repeatable("--where", given.where,
                     "Print only records whose JSON or decoded value has a matching field, such as /customer/id=42 or "
                     "'/items/0/price>9.99'. If the option is repeated, all conditions must hold.\n"
                     "The field is a JSON Pointer. Operators: =, !=, <, > and ~ (contains a match, like --grep).\n"
                     "Numbers are compared exactly. Text in double quotes is compared only with strings. A record "
                     "without the field never matches. Protobuf's default values count as values.");
}

}  // namespace

bool shows_progress(const consume_options& options, bool is_bounded) {
  if (options.sort_by_time || !options.prints_records) return true;
  const bool searches = options.searches();
  if (is_terminal(output_descriptor)) return searches && (!options.format || options.format->ends_with("\\n"));
  return searches || options.count || is_bounded;
}

void declare_consume(command_set& program) {
  const shared_options<consume_options> options;
  const shared_options<consume_words> given;
  const command consume = program.add("consume", "Read records from topics and print them", consume_examples);
  declare_choice(consume, *options, *given);
  consume.add("-f,--format", options->format,
              "Output format (default: '%s\\n').\n"
              "Placeholders: %t topic, %p partition, %o offset, %T timestamp, %L local time, %k key, %s value, %K key "
              "size, %S value size, %R value size as 4 big-endian bytes, %h headers, %% percent sign. A null key or "
              "value has size -1.\n"
              "Escapes: \\n, \\t, \\xNN.");
  consume.flag("--json", options->json,
               "Print one JSON object per record, with topic, partition, offset, timestamp, key, value and headers. "
               "Data that is not valid UTF-8 is printed as {\"base64\":\"...\"}.");
  consume.flag("--csv", options->csv,
               "Print CSV with a header row. Columns: topic, partition, offset, timestamp (UTC), key, value, headers "
               "(as JSON). Null is printed as \\N. Binary data, and text that a spreadsheet would run as a formula, is "
               "base64-encoded with the prefix \"base64:\".");
  consume.flag("--csv-mark", options->csv_mark, "Start CSV with a byte-order mark, which Excel needs to read UTF-8");
  consume.add("--decode-with", options->decoder,
              "Decode non-null values with this program, such as 'python3 decode.py'. The program reads each value "
              "from standard input and writes the decoded text to standard output, both prefixed with a 4-byte "
              "big-endian length. --grep searches the decoded text.");
  consume.add("--decode-keys-with", options->key_decoder, "Like --decode-with, but for keys");
  consume.flag("--raw", options->raw,
               "Print data unchanged, even to a terminal. By default, terminal output shows control characters as "
               "\\xNN and adds the local time after %T.");
  declare_decoding(consume, options->schemas);
  consume.runs(cli::consume, options, client_kind::consumer,
               [given](consume_options& read) { finish_consume(read, *given); });
}

}  // namespace kafka::cli
