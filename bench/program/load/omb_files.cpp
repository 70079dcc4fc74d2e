// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/omb_files.hpp"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <set>

#include <kafka/properties.hpp>

#include "bench/program/load/yaml_file.hpp"
#include "bench/program/units.hpp"
#include "cli/session/plaintext.hpp"
#include "cli/text/usage_error.hpp"
#include "system/number.hpp"

namespace kafka::bench {
namespace {

/// OMB has no other way to say "flat out" than a rate that nothing reaches.
constexpr double omb_flat_out = 10'000'000;
constexpr std::uint64_t omb_keys = 10'000;

/// The values of a file, by key.
class omb_file {
 public:
  explicit omb_file(std::string path) : path_(std::move(path)), entries_(read_yaml_file(path_)) {}

  /// Null if the key is missing or has no value. Of several, the last one counts.
  const yaml_entry* find(const std::string& key) {
    asked_.insert(key);
    const auto found =
        std::find_if(entries_.rbegin(), entries_.rend(), [&](const auto& each) { return each.key == key; });
    if (found == entries_.rend()) return nullptr;
    if (!found->value) reject(found->line, key + " must be a single value, not a list or a map");
    return found->value->empty() ? nullptr : &*found;
  }

  std::string text(const std::string& key) {
    const yaml_entry* const entry = find(key);
    return entry ? *entry->value : "";
  }

  /// The key is required unless there is a default.
  double number(const std::string& key, double least, double most, std::optional<double> otherwise = {}) {
    const yaml_entry* const entry = find(key);
    if (!entry && !otherwise) throw cli::usage_error(path_ + ": " + key + " is missing");
    if (!entry) return *otherwise;
    std::string digits = *entry->value;
    std::erase(digits, '_');
    const std::optional<double> value = system::parse_double(digits);
    if (!value || !(*value >= least && *value <= most))
      reject(entry->line, key + " must be a number from " + number_text(least) + " to " + number_text(most));
    return *value;
  }

  std::uint64_t whole(const std::string& key, double least, std::optional<double> otherwise = {}) {
    const double value = number(key, least, INT32_MAX, otherwise);
    if (value != std::floor(value)) reject(find(key)->line, key + " must be a whole number");
    return static_cast<std::uint64_t>(value);
  }

  /// The index of the value among the words. The first one is the default.
  std::size_t word(const std::string& key, const std::vector<std::string>& words, const char* expected) {
    const yaml_entry* const entry = find(key);
    if (!entry) return 0;
    const auto found = std::ranges::find(words, *entry->value);
    if (found == words.end()) reject(entry->line, key + " must be " + expected);
    return static_cast<std::size_t>(found - words.begin());
  }

  /// A block of Java properties, with the lines of the file.
  std::vector<property> properties(const std::string& key) {
    std::vector<property> all;
    const yaml_entry* const entry = find(key);
    if (!entry) return all;
    if (const error failure = parse_properties(*entry->value, all)) reject(entry->line, key + ": " + failure.cause());
    if (all.size() > 1000) reject(entry->line, key + " exceeds the limit of 1,000 properties");
    // A block begins in the line after its key.
    for (property& each : all)
      each.line = entry->line + (entry->value->find('\n') == std::string::npos && all.size() == 1 ? 0 : each.line);
    return all;
  }

  [[noreturn]] void reject(std::size_t line, const std::string& why) const { throw cli::usage_error(at(line) + why); }

  void ignore(std::size_t line, const std::string& key) {
    warnings_.insert(at(line) + "ignoring the unknown key " + key);
  }

  /// OMB ignores unknown keys, so files of its forks have some.
  [[nodiscard]] std::vector<std::string> ignored() {
    for (const yaml_entry& each : entries_) {
      if (!asked_.contains(each.key)) ignore(each.line, each.key);
    }
    return {warnings_.begin(), warnings_.end()};
  }

 private:
  [[nodiscard]] std::string at(std::size_t line) const { return path_ + ": line " + std::to_string(line) + ": "; }

  std::string path_;
  std::vector<yaml_entry> entries_;
  std::set<std::string> asked_;
  std::set<std::string> warnings_;
};

/// OMB runs in the root of its repository, and its workloads are one folder below.
std::string payload_path(const std::string& workload_path, const std::string& name) {
  const std::filesystem::path folder = std::filesystem::path(workload_path).parent_path();
  std::error_code ignored;
  for (const std::filesystem::path& base : {std::filesystem::path("."), folder, folder / ".."}) {
    if (std::filesystem::exists(base / name, ignored)) return (base / name).string();
  }
  return (std::filesystem::path(".") / name).string();
}

void read_values(omb_file& file, const std::string& path, workload& into) {
  into.size = file.whole("messageSize", 1);
  const bool is_random = file.word("useRandomizedPayloads",
                                   {"false", "true", "False", "True", "FALSE", "TRUE", "no", "yes"}, "true or false") %
                             2 ==
                         1;
  const double random_share = file.number("randomBytesRatio", 0, 1, 0);
  const std::uint64_t pool_size = file.whole("randomizedPayloadPoolSize", 0, 0);
  const std::string payload_file = file.text("payloadFile");
  if (is_random) {
    into.zero_share = 1 - random_share;
    into.pool_size = pool_size;
  } else if (!payload_file.empty()) {
    into.payload = payload_path(path, payload_file);
  }
  const std::size_t keys = file.word("keyDistributor", {"NO_KEY", "KEY_ROUND_ROBIN", "RANDOM_NANO"},
                                     "NO_KEY, KEY_ROUND_ROBIN or RANDOM_NANO");
  into.keys = keys == 0 ? 0 : omb_keys;
  into.random_keys = keys == 2;
}

/// Java ignores a property that a client does not have. For security settings, that could be dangerous.
template <class Config>
void apply(omb_file& file, const property& each, Config& config) {
  const bool is_known = cli::is_known_key(each.key);
  if (is_known && !has_property(config, each.key)) return;
  const error failure = set_property(config, each.key, each.value);
  if (!failure) return;
  if (is_known || each.key.starts_with("ssl.") || each.key.starts_with("sasl.") || each.key.starts_with("security."))
    file.reject(each.line, failure.cause());
  file.ignore(each.line, each.key);
}

template <class Config>
void apply_all(omb_file& file, std::vector<property> common, const std::vector<property>& own, Config& config) {
  common.insert(common.end(), own.begin(), own.end());
  for (const property& each : common) apply(file, each, config);
  if (cli::says_plaintext(common)) cli::confirm_plaintext(config);
}

}  // namespace

std::vector<std::string> read_omb_workload(const std::string& path, workload& into) {
  omb_file file(path);
  if (const yaml_entry* driver = file.find("driverClass"))
    file.reject(driver->line, "this is a driver file: pass it with --driver");
  into.title = file.text("name");
  into.topics = file.whole("topics", 1);
  into.partitions = file.whole("partitionsPerTopic", 1);
  into.producers = file.whole("producersPerTopic", 1);
  const std::uint64_t groups = file.whole("subscriptionsPerTopic", 0, 0);
  const std::uint64_t members = file.whole("consumerPerSubscription", 0, 0);
  into.groups = members == 0 ? 0 : groups;
  into.members = std::max<std::uint64_t>(members, 1);
  into.producers_given = into.members_given = into.partitions_given = true;
  into.rate = file.number("producerRate", 0, INT32_MAX, 0);
  into.pace = into.rate == 0 ? pace::search : into.rate >= omb_flat_out ? pace::flat_out : pace::fixed;
  into.seconds = file.number("testDurationMinutes", 0, workload::seconds_max / 60) * 60;
  if (into.seconds == 0) into.seconds = workload::seconds_max;  // OMB runs until it is stopped
  into.warm_up_seconds = file.number("warmupDurationMinutes", 0, 1440, 1) * 60;
  into.backlog_bytes = static_cast<std::uint64_t>(file.number("consumerBacklogSizeGB", 0, 1e9, 0) * 0x1p30);
  into.backlog_drain_share = file.number("backlogDrainRatio", 0, 1, 1);
  read_values(file, path, into);
  return file.ignored();
}

std::vector<std::string> read_omb_driver(const std::string& path, workload& into, client_settings& clients) {
  omb_file file(path);
  const yaml_entry* const driver = file.find("driverClass");
  if (!driver) throw cli::usage_error(path + ": driverClass is missing, so this is no driver file");
  if (!driver->value->ends_with(".KafkaBenchmarkDriver"))
    file.reject(driver->line, "only KafkaBenchmarkDriver is supported");
  if (const std::string name = file.text("name"); !name.empty()) clients.shown.emplace_back("driver", name);
  into.replication = file.whole("replicationFactor", 1);
  for (const property& each : file.properties("topicConfig")) set_value(into.topic_configs, each.key, each.value);

  const std::vector<property> common = file.properties("commonConfig");
  const std::vector<property> of_producers = file.properties("producerConfig");
  const std::vector<property> of_consumers = file.properties("consumerConfig");
  apply_all(file, common, of_producers, clients.producer);
  apply_all(file, common, of_consumers, clients.consumer);
  apply_all(file, common, {}, clients.admin);
  for (const property& each : common) clients.show_for_all(each.key, each.value);
  for (const property& each : of_producers) clients.show("producer: ", each.key, each.value);
  for (const property& each : of_consumers) clients.show("consumer: ", each.key, each.value);
  return file.ignored();
}

}  // namespace kafka::bench
