// SPDX-License-Identifier: Apache-2.0
#include "bench/program/single/producer_options.hpp"

#include <chrono>
#include <cmath>

#include <kafka/error.hpp>
#include <kafka/properties.hpp>

#include "bench/program/single/quantities.hpp"

namespace kafka::bench {
namespace {

std::string milliseconds(double value) {
  return std::to_string(std::llround(value));
}

void set(producer_config& config, std::string_view key, std::string_view value) {
  if (const error failure = set_property(config, key, value)) throw failure;
}

void apply_given(const producer_options& options, producer_config& config) {
  if (!options.acks.empty()) set(config, "acks", options.acks);
  if (!options.idempotence.empty()) set(config, "enable.idempotence", options.idempotence == "on" ? "true" : "false");
  // An option also overrides what the properties file sets against it.
  if (config.acks != acks::all && config.idempotence == idempotence::on) {
    if (options.idempotence.empty() && !options.acks.empty()) config.idempotence = idempotence::automatic;
    if (options.acks.empty() && !options.idempotence.empty()) config.acks = acks::all;
  }
  if (!options.compression.empty()) {
    const compression before = config.compression;
    set(config, "compression.type", options.compression);
    if (config.compression != before) config.compression_level.reset();
  }
  if (options.linger_ms) set(config, "linger.ms", milliseconds(*options.linger_ms));
  if (options.batch_bytes) config.batch_bytes_max = *options.batch_bytes;
  if (options.timeout_seconds) {
    set(config, "max.block.ms", milliseconds(*options.timeout_seconds * 1000));
    set(config, "delivery.timeout.ms", milliseconds(*options.timeout_seconds * 1000));
  }
}

}  // namespace

void add_options(CLI::App& app, producer_options& options) {
  options.cluster.add_to(app);
  app.add_option("-t,--topic", options.topic, "Topic to send to")->required();
  app.add_option("-n,--records", options.records, "Number of records to measure, such as 500k")
      ->capture_default_str()
      ->transform(as_count(1));
  app.add_option("--warm-up", options.warm_up, "Number of records to send before the measurement starts")
      ->capture_default_str()
      ->transform(as_count(0));
  app.add_option("-s,--size", options.size, "Size of each value in bytes, such as 100 or 1KiB")
      ->capture_default_str()
      ->transform(as_bytes(0));
  app.add_option("--payload", options.payload, payload_help)->capture_default_str();
  app.add_option("--acks", options.acks, "Required acknowledgements: all, 1 or 0")
      ->check(CLI::IsMember({"all", "-1", "0", "1"}));
  app.add_option("-z,--compression", options.compression, "Compression codec: none, gzip, snappy, lz4 or zstd")
      ->check(CLI::IsMember({"none", "gzip", "snappy", "lz4", "zstd"}));
  app.add_option("--idempotence", options.idempotence, "Idempotence: on or off (default: on if --acks allows it)")
      ->check(CLI::IsMember({"on", "off"}));
  app.add_option("--linger-ms", options.linger_ms, "How long a batch waits for more records, in milliseconds")
      ->transform(as_milliseconds(0, 1e9));
  app.add_option("--batch-bytes", options.batch_bytes, "Maximum batch size in bytes, before compression")
      ->transform(as_bytes(1));
  app.add_option("--timeout", options.timeout_seconds,
                 "How long a record may wait for buffer space and for its acknowledgement, in seconds")
      ->transform(as_seconds(0.001));
  app.add_flag("--first-ack", options.first_ack,
               "When the first record is acknowledged, print \"first_ack\" and the milliseconds since startup");
  app.add_flag("--json", options.json, "Print one JSON object instead of a table");
}

producer_config make_config(const producer_options& options, producer_config defaults) {
  defaults.client_id = "kafka-bench";
  return options.cluster.configure(defaults, [&options](producer_config& config) { apply_given(options, config); });
}

}  // namespace kafka::bench
