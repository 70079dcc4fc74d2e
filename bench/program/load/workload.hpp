// SPDX-License-Identifier: Apache-2.0
// The load that `kafka-bench run` puts on a cluster.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "bench/program/load/sample.hpp"
#include "bench/program/result/result.hpp"
#include "bench/program/system/resources.hpp"

namespace kafka::bench {

using named_values = std::vector<std::pair<std::string, std::string>>;

enum class pace : std::uint8_t { fixed, flat_out, search };

struct workload {
  static constexpr double seconds_max = 30 * 86400.0;
  static constexpr std::size_t key_bytes = 10;

  std::string title = {};

  /// Topics to write to instead of creating any. They keep their partitions and settings.
  std::vector<std::string> existing_topics = {};
  std::uint64_t topics = 1;
  std::uint64_t partitions = 12;
  /// 0: the brokers' default.
  std::uint64_t replication = 0;
  named_values topic_configs = {};
  bool keep_topics = false;

  /// Per topic.
  std::uint64_t producers = 1;
  std::uint64_t groups = 1;
  /// Per group.
  std::uint64_t members = 1;
  /// Whether the user has chosen that number. Otherwise a search may raise it.
  bool producers_given = false;
  bool members_given = false;
  bool partitions_given = false;

  bench::pace pace = bench::pace::search;
  /// With a fixed pace: records per second of all producers together.
  double rate = 0;
  double seconds = 30;
  double warm_up_seconds = 5;
  /// How long a search tries each rate.
  double step_seconds = 5;
  /// How long to wait at the end for acknowledgements, and then again for the consumers.
  double drain_seconds = 30;
  /// Consumers pause until this much is unread, summed over the groups.
  std::uint64_t backlog_bytes = 0;
  /// The share of it that they must read before the measurement starts.
  double backlog_drain_share = 1;

  /// Of each value.
  std::uint64_t size = 1024;
  /// `json`, `random` or a file.
  std::string payload = "json";
  /// Replaces `payload`: this share of each value is zeros, and the rest is random.
  std::optional<double> zero_share = {};
  /// With zero_share: how many different values there are. 0: as many as `payload` would have.
  std::uint64_t pool_size = 0;
  /// How many different keys there are. 0: records have none.
  std::uint64_t keys = 0;
  bool random_keys = false;
  /// Replaces the generated keys and values. `size` is then the mean of its values.
  std::shared_ptr<const bench::sample> sample = {};

  std::vector<latency_limit> limits = {};
  double rate_min = 0;
  /// The share of each disk's free space that the run may use.
  double disk_share = 0.5;
  /// Replaces it, unless 0: the size of all batches that the run may send.
  std::uint64_t disk_bytes = 0;

  // The rest may differ between the processes of a run, except for the first two.
  std::string run_name = {};
  std::uint64_t processes = 1;
  std::uint64_t index = 0;
  /// 0: one per core, as far as there are clients.
  std::uint64_t threads = 0;
  double interval_seconds = 1;
  /// How long to wait for groups and for the other processes at the start.
  double setup_seconds = 300;
  /// Those that this process may use.
  std::uint32_t cores = usable_cores();
  /// Set with an embedded cluster: the ids of its threads, if the system tells them.
  std::optional<std::set<std::string>> cluster_threads = {};

  void use_sample(const std::string& path);
  /// With the key and the headers.
  [[nodiscard]] double mean_record_bytes() const noexcept;
  /// What limits on the size of a record must allow.
  [[nodiscard]] std::uint64_t largest_record_bytes() const noexcept;

  [[nodiscard]] std::uint64_t topic_count() const noexcept {
    return existing_topics.empty() ? topics : existing_topics.size();
  }
  /// Whether the run chooses the partitions of its topics, to find the limit of all brokers together.
  [[nodiscard]] bool follows_cluster() const noexcept {
    return pace != bench::pace::fixed && !partitions_given && existing_topics.empty();
  }
  [[nodiscard]] client_counts clients() const noexcept {
    return {static_cast<std::uint32_t>(producers), static_cast<std::uint32_t>(members)};
  }
  /// How many of `total` things this process has, if they are dealt out in turn.
  [[nodiscard]] std::uint64_t own_share(std::uint64_t total) const noexcept {
    return (total + processes - 1 - index) / processes;
  }
  [[nodiscard]] std::uint64_t own_producers() const noexcept { return own_share(topic_count() * producers); }
  [[nodiscard]] std::uint64_t own_members() const noexcept { return own_share(topic_count() * groups * members); }
};

/// Throws cli::usage_error, which names the limit, if no cluster can run the workload.
void check(const workload& load);

/// What all processes of a run must agree on, for people.
[[nodiscard]] named_values describe(const workload& load);

/// How much a run at a given rate will write.
[[nodiscard]] std::string volume_text(const workload& load);

/// Sets or replaces a value.
void set_value(named_values& values, const std::string& name, const std::string& value);

}  // namespace kafka::bench
