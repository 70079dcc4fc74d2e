// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/produce_options.hpp"

#include <algorithm>
#include <limits>

#include <kafka/properties.hpp>

#include "cli/commands/commands.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/lower.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

constexpr const char* produce_examples =
    "Examples:\n"
    "  kafka-cli produce orders -k customer-7 -v 'three apples' -H shop=3\n"
    "  kafka-cli produce orders -K '\\t' -z zstd < orders.tsv\n"
    "  kafka-cli produce orders -k customer-7 -v '' -Z          a tombstone\n"
    "  kafka-cli produce orders --rate 500 monday.log.gz tuesday.log.zst\n"
    "  kafka-cli consume orders -e --json | kafka-cli produce copy --json --keep-partition\n"
    "  kafka-cli produce orders --csv orders.csv                           from a spreadsheet\n"
    "  kafka-cli produce orders --transactional-id load-7 orders.txt       all of it or nothing\n"
    "DELIM knows \\t, \\n and \\xNN. A line without it is a value with the key of -k, or none. Ends with\n"
    "exit code 1 if any record was not delivered.\n";

/// Options whose text is converted after the command line was parsed.
struct produce_words {
  std::string key_delimiter = {};
  std::vector<std::string> headers = {};
  std::optional<std::string> codec = {};
  std::optional<std::string> acks = {};
  std::optional<std::string> linger = {};
  std::optional<std::string> batch_bytes = {};
  std::optional<std::string> partitioner = {};
  std::optional<std::string> idempotence = {};
  std::optional<std::string> transactional_id = {};
};

/// The properties that the delivery options stand for.
std::vector<std::string> settings_of(const produce_words& given) {
  std::vector<std::string> settings;
  const auto set = [&](const std::string& option, const std::string& key, const std::optional<std::string>& value) {
    if (!value) return;
    producer_config tried;
    if (const error failure = set_property(tried, key, *value)) throw usage_error(option + ": " + failure.cause());
    settings.push_back(key + "=" + *value);
  };
  set("--acks", "acks", given.acks);
  set("--linger", "linger.ms", given.linger);
  set("--batch-bytes", "batch.size", given.batch_bytes);
  set("--partitioner", "partitioner", given.partitioner);
  if (given.idempotence) {
    if (*given.idempotence != "on" && *given.idempotence != "off")
      throw usage_error("--idempotence: \"" + *given.idempotence + "\" is neither on nor off");
    set("--idempotence", "enable.idempotence", *given.idempotence == "on" ? "true" : "false");
  }
  if (given.transactional_id && given.transactional_id->empty()) throw usage_error("--transactional-id: names nothing");
  set("--transactional-id", "transactional.id", given.transactional_id);
  return settings;
}

void finish_produce(produce_options& options, const produce_words& given) {
  // Before the properties of -X, which override them.
  const std::vector<std::string> settings = settings_of(given);
  options.cluster.properties.insert(options.cluster.properties.begin(), settings.begin(), settings.end());
  options.key_delimiter = unescaped(given.key_delimiter);
  for (const std::string& each : given.headers) {
    // `name: value` is how curl takes it, and other tools of Kafka. The first separator counts.
    const std::size_t end = std::min({each.find('='), each.find(": "), each.size()});
    const std::size_t value = end + (each.substr(end).starts_with(": ") ? 2 : 1);
    options.headers.emplace_back(each.substr(0, end),
                                 end < each.size() ? std::optional(each.substr(value)) : std::nullopt);
  }
  if (!given.codec) return;
  options.compression = parse_compression(lower(*given.codec));
  if (!options.compression) throw usage_error("-z: \"" + *given.codec + "\" is not none, gzip, snappy, lz4 or zstd");
}

/// Declares options of their own for properties that are often needed.
void declare_delivery(const command& produce, produce_words& given) {
  constexpr const char* heading = "Delivery (-X has all other properties, and wins)";
  produce.add("--acks", given.acks, "all, 1 (the leader alone) or 0 (no acknowledgement)").under(heading);
  produce.add("--linger", given.linger, "Milliseconds that a batch waits for more records").under(heading);
  produce.add("--batch-bytes", given.batch_bytes, "Size at which a batch is closed").under(heading);
  produce
      .add("--partitioner", given.partitioner,
           "murmur2_random (default, as Java's), consistent_random, consistent, uniform, round_robin, random or\n"
           "manual")
      .under(heading);
  produce.add("--idempotence", given.idempotence, "on or off: whether a retry may neither write twice nor out of order")
      .under(heading);
  produce
      .add("--transactional-id", given.transactional_id,
           "Send everything in one transaction of this id: committed at the end of the input, aborted on any\n"
           "error and on Ctrl-C")
      .under(heading);
}

}  // namespace

void lift_size_limit(producer_config& config) {
  // Each of Azure's clouds has a domain of its own: servicebus.windows.net, servicebus.usgovcloudapi.net, ...
  if (config.request_bytes_max || lower(config.bootstrap_servers).find(".servicebus.") != std::string::npos) return;
  constexpr std::size_t usual_request = 100'000'000;
  config.request_bytes_max = static_cast<std::int32_t>(
      std::clamp<std::size_t>(config.batch_bytes_max, usual_request, std::numeric_limits<std::int32_t>::max()));
}

void declare_produce(command_set& program) {
  const shared_options<produce_options> options;
  const shared_options<produce_words> given;
  const command produce = program.add(
      "produce", "Send the lines of files or of standard input, a record each, or one record (-v)", produce_examples);
  produce.add("TOPIC,-t,--topic", options->topic, "The topic").required();
  produce.add("FILE", options->files,
              "Files to read one after the other, - for standard input (default); gzip and zstd are unpacked");
  produce.add("-v,--value", options->value, "Send one record with this value, print its partition and offset");
  produce.add("-k,--key", options->key, "The key of every record without one of its own (default: null)");
  produce.add("-K,--key-delimiter", given->key_delimiter, "Split lines into key and value at the first DELIM");
  produce.repeatable("-H,--header", given->headers,
                     "name=value, 'name: value', or name for a null value; may be repeated");
  produce.add("-z,--compression", given->codec, "none, gzip, snappy, lz4 or zstd");
  produce.add("-p,--partition", options->partition, "The partition (default: by the key's hash, as Java's)")
      .whole_from(0);
  produce.flag("-Z,--null", options->empty_is_null, "Send empty keys and values as null (tombstones)");
  produce.flag("--json", options->json,
               "Lines are JSON objects as consume --json writes them: value, and perhaps key, headers, timestamp and\n"
               "partition; null is null, {\"base64\":\"...\"} are bytes; other members are ignored");
  produce.flag(
      "--csv", options->csv,
      "The input is what consume --csv writes, or what a spreadsheet saves: a row that names the columns value\n"
      "and perhaps key, headers, timestamp and partition, and a row for each record; \\N is null");
  produce.flag("--keep-partition", options->keep_partition, "Send to the partition that the JSON or CSV names");
  produce.add(
      "--encode-with", options->encoder,
      "Send what this program makes of each value that is not null. It reads a length (4 bytes, big-endian) and\n"
      "the value, and answers in the same form");
  produce.add("--rate", options->rate, "Send so many records a second, evenly").between(1e-3, 1e9);
  declare_delivery(produce, *given);
  produce.runs(cli::produce, options, client_kind::producer,
               [given](produce_options& read) { finish_produce(read, *given); });
}

}  // namespace kafka::cli
