// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/produce_options.hpp"

#include <algorithm>
#include <limits>

#include <kafka/properties.hpp>

#include "base/text.hpp"
#include "cli/commands/commands.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

constexpr const char* produce_examples =
    "Examples:\n"
    "  kafka-cli produce orders -k customer-7 -v 'three apples' -H shop=3\n"
    "  kafka-cli produce orders -K '\\t' -z zstd < orders.tsv\n"
    "  kafka-cli produce orders -k customer-7 -v '' -Z  send a tombstone\n"
    "  kafka-cli produce orders --rate 500 monday.log.gz tuesday.log.zst\n"
    "  kafka-cli consume orders -e --json --no-registry > all.json && kafka-cli produce copy --json --keep-partition "
    "all.json\n"
    "  kafka-cli produce orders --csv orders.csv  import a spreadsheet\n"
    "  kafka-cli produce orders --transactional-id load-7 orders.txt  send all records or none\n"
    "  kafka-cli produce photos --whole-files a.jpg b.jpg  send each file as one record\n"
    "  kafka-cli produce orders --registry http://localhost:8081 orders.jsonl  encode JSON with a schema\n"
    "The exit code is 1 if any record was not delivered. For pipes in scripts, use set -o pipefail.\n";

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
  if (given.transactional_id && given.transactional_id->empty())
    throw usage_error("--transactional-id: the ID is empty");
  set("--transactional-id", "transactional.id", given.transactional_id);
  return settings;
}

void finish_produce(produce_options& options, const produce_words& given) {
  // Before the properties of -X, which override them.
  const std::vector<std::string> settings = settings_of(given);
  options.cluster.properties.insert(options.cluster.properties.begin(), settings.begin(), settings.end());
  options.key_delimiter = unescaped(given.key_delimiter);
  if (options.delimiter) {
    options.delimiter = unescaped(*options.delimiter);
    if (options.delimiter->empty()) throw usage_error("-D: the delimiter is empty");
  }
  for (const std::string& each : given.headers) {
    // `name: value` is how curl takes it, and other tools of Kafka. The first separator counts.
    const std::size_t end = std::min({each.find('='), each.find(": "), each.size()});
    const std::size_t value = end + (each.substr(end).starts_with(": ") ? 2 : 1);
    options.headers.emplace_back(each.substr(0, end),
                                 end < each.size() ? std::optional(each.substr(value)) : std::nullopt);
  }
  if (!given.codec) return;
  options.compression = parse_compression(to_lower(*given.codec));
  if (!options.compression) throw usage_error("-z: \"" + *given.codec + "\" is not none, gzip, snappy, lz4 or zstd");
}

/// Declares options of their own for properties that are often needed.
void declare_delivery(const command& produce, produce_words& given) {
  constexpr const char* heading = "Delivery options (-X overrides these)";
  produce
      .add("--acks", given.acks,
           "Required acknowledgements: all (all in-sync replicas, the default), 1 (the leader only) or 0 (none)")
      .under(heading);
  produce.add("--linger", given.linger, "How long a batch waits for more records, in milliseconds").under(heading);
  produce.add("--batch-bytes", given.batch_bytes, "Maximum batch size in bytes, before compression").under(heading);
  produce
      .add("--partitioner", given.partitioner,
           "Partitioner: murmur2_random (default, compatible with the Java client), consistent_random, consistent, "
           "uniform, round_robin, random or manual")
      .under(heading);
  produce.add("--idempotence", given.idempotence, "Prevent retries from duplicating or reordering records: on or off")
      .under(heading);
  produce
      .add("--transactional-id", given.transactional_id,
           "Send all records in one transaction with this transactional ID. The transaction is committed at the "
           "end of the input, and aborted on any error or on Ctrl-C.")
      .under(heading);
}

}  // namespace

void lift_size_limit(producer_config& config) {
  // Each of Azure's clouds has a domain of its own: servicebus.windows.net, servicebus.usgovcloudapi.net, ...
  if (config.request_bytes_max || to_lower(config.bootstrap_servers).find(".servicebus.") != std::string::npos) return;
  constexpr std::size_t usual_request = 100'000'000;
  config.request_bytes_max = static_cast<std::int32_t>(
      std::clamp<std::size_t>(config.batch_bytes_max, usual_request, std::numeric_limits<std::int32_t>::max()));
}

void declare_produce(command_set& program) {
  const shared_options<produce_options> options;
  const shared_options<produce_words> given;
  const command produce = program.add("produce", "Send records to a topic, one per line of input", produce_examples);
  produce.add("TOPIC,-t,--topic", options->topic, "Topic name").required();
  produce.add("FILE", options->files,
              "Files to read in order, or - for standard input (the default). gzip and zstd input is decompressed "
              "automatically.");
  produce.add("-v,--value", options->value,
              "Send a single record with this value instead of reading input, and print its partition and offset");
  produce.add("-k,--key", options->key, "Key for records that have no key in the input (default: null)");
  produce.add("-K,--key-delimiter", given->key_delimiter,
              "Split each line into key and value at the first occurrence of this delimiter, which may contain \\t, "
              "\\n and \\xNN. A line without the delimiter is sent as the value.");
  produce.add("-D,--delimiter", options->delimiter,
              "Separate records by this delimiter instead of by line ends (LF, CRLF or CR). It may contain \\t, "
              "\\n and \\xNN. With -D '\\n', carriage returns are data.");
  produce.flag("--whole-files", options->whole_files,
               "Send each file, or all of standard input, as one record, without decompressing or changing it");
  produce.repeatable(
      "-H,--header", given->headers,
      "Add a header to every record, as name=value or 'name: value' (repeatable). A name alone adds a header "
      "with a null value.");
  produce.add("-z,--compression", given->codec, "Compression codec: none, gzip, snappy, lz4 or zstd");
  produce.add("-p,--partition", options->partition, "Send to this partition (default: chosen by the partitioner)")
      .whole_from(0);
  produce.flag("-Z,--null", options->empty_is_null, "Send empty keys and values as null (tombstones)");
  produce.flag("--json", options->json,
               "Read one JSON object per line, in the format of consume --json. The \"value\" field is required; key, "
               "headers, timestamp and partition are optional, and other fields are ignored. Write binary data as "
               "{\"base64\":\"...\"}.");
  produce.flag("--csv", options->csv,
               "Read CSV, as written by consume --csv or a spreadsheet. The first row names the columns: value is "
               "required; key, headers, timestamp and partition are optional. Write null as \\N.");
  produce.flag("--keep-partition", options->keep_partition,
               "Send each record to the partition given in the JSON or CSV input");
  produce.flag("--current-time", options->uses_current_time,
               "Send records with the current time instead of the timestamps in the JSON or CSV input");
  produce.add("--encode-with", options->encoder,
              "Encode non-null values with this program. The program reads each value from standard input and writes "
              "the encoded value to standard output, both prefixed with a 4-byte big-endian length.");
  produce.add("--rate", options->rate, "Send at a steady rate of this many records per second").between(1e-3, 1e9);
  declare_encoding(produce, options->schemas);
  declare_delivery(produce, *given);
  produce.runs(cli::produce, options, client_kind::producer,
               [given](produce_options& read) { finish_produce(read, *given); });
}

}  // namespace kafka::cli
