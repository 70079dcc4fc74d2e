// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/workload.hpp"

#include <algorithm>
#include <set>

#include "base/syntax/words.hpp"
#include "bench/program/load/stamp.hpp"
#include "bench/program/result/verdict.hpp"
#include "bench/program/units.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::bench {
namespace {

void require(bool holds, const std::string& otherwise) {
  if (!holds) throw cli::usage_error(otherwise);
}

void require_within(const std::string& what, double value, double least, double most) {
  require(value >= least, what + " is " + number_text(value) + ", but must be at least " + number_text(least));
  require(value <= most, what + " is " + number_text(value) + ", but the limit is " + number_text(most));
}

void require_count(const std::string& what, std::uint64_t value, double least, double most) {
  require_within(what, static_cast<double>(value), least, most);
}

void check_sizes(const workload& load) {
  // In this order, no product overflows.
  require_count("the number of topics", load.topic_count(), 1, 1e6);
  require_count("the number of partitions per topic", load.partitions, 1, 1e6);
  require_count("the replication factor", load.replication, 0, 32767);
  require_count("the number of producers per topic", load.producers, 1, 65535);
  require_count("the number of groups per topic", load.groups, 0, 1e4);
  require_count("the number of members per group", load.members, 1, 1e5);
  require_count("the number of processes", load.processes, 1, 1e4);
  require_count("the index of the process", load.index, 0, static_cast<double>(load.processes - 1));
  require_count("the number of producers and members per process (see --processes)",
                load.own_producers() + load.own_members(), 0, 2e4);
  require_count("the number of partitions", load.topic_count() * load.partitions, 1, 1e6);
  require_count(
      "partitions times producers per topic times groups, per process,",
      load.topic_count() * load.partitions * load.producers * std::max<std::uint64_t>(load.groups, 1) / load.processes,
      0, 1e7);
  require_count("the number of topic settings", load.topic_configs.size(), 0, 1000);
  require_count("the number of latency limits", load.limits.size(), 0, run_result::limits_max);
  require_count("the number of threads", load.threads, 0, 1024);
  require_count("the record size in bytes", load.size, load.sample ? 1 : stamp::bytes, 0x1p30);
  require_count("the number of keys", load.keys, 0, 1e12);
  require_within("the size of the pool of values in bytes",
                 static_cast<double>(load.pool_size) * static_cast<double>(load.size), 0, 0x1p30);
  require_within("the compressibility", load.zero_share.value_or(0), 0, 1);
}

void check_times(const workload& load) {
  require_within("the duration in seconds", load.seconds, 0.1, workload::seconds_max);
  require_within("the warm-up in seconds", load.warm_up_seconds, 0, 86400);
  require_within("the step in seconds", load.step_seconds, 0.1, 86400);
  require_within("the time to drain in seconds", load.drain_seconds, 0.1, 86400);
  require_within("the interval in seconds", load.interval_seconds, 0.1, 86400);
  require_within("the time to set up in seconds", load.setup_seconds, 1, 86400);
  if (load.pace == pace::fixed) require_within("the rate in records per second", load.rate, 0.001, 1e9);
}

std::string rate_setting(const workload& load) {
  if (load.pace == pace::search) return "search, " + time_text(load.step_seconds) + " per step";
  return load.pace == pace::flat_out ? "flat out" : number_text(load.rate) + " records/s";
}

void describe_records(const workload& load, named_values& all) {
  all.emplace_back("record size", count_text(load.size) + (load.sample ? " B on average" : " B"));
  if (load.sample) {
    all.emplace_back("payload", load.sample->path());
    all.emplace_back("sample", (load.sample->is_export() ? "exported records: " : "lines: ") +
                                   count_text(load.sample->entries().size()) +
                                   ", with a key: " + count_text(load.sample->with_key()));
    return;
  }
  all.emplace_back("payload", load.zero_share ? number_text(*load.zero_share * 100) + "% zeros" : load.payload);
  all.emplace_back("keys",
                   load.keys == 0 ? "none" : count_text(load.keys) + (load.random_keys ? ", random" : ", in turn"));
}

}  // namespace

void workload::use_sample(const std::string& path) {
  sample = std::make_shared<const bench::sample>(path);
  size = sample->mean_value_bytes();
  keys = pool_size = 0;
}

double workload::mean_record_bytes() const noexcept {
  if (!sample) return static_cast<double>(size + (keys == 0 ? 0 : key_bytes));
  return static_cast<double>(sample->total_bytes()) / static_cast<double>(sample->entries().size()) +
         stamp::header_bytes;
}

std::uint64_t workload::largest_record_bytes() const noexcept {
  return sample ? sample->largest_bytes() + stamp::header_bytes : size;
}

void check(const workload& load) {
  check_sizes(load);
  check_times(load);
  require(std::set(load.existing_topics.begin(), load.existing_topics.end()).size() == load.existing_topics.size(),
          "--topic names a topic twice");
  for (const std::string& topic : load.existing_topics) {
    require(!load.sample || !load.sample->topics().contains(topic),
            "--topic: the sample was taken from " + topic +
                ", so the readers of that topic would get its real records again, many times; use another topic");
  }
  require(load.run_name.size() <= 100 &&
              load.run_name.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-") ==
                  std::string::npos,
          "--run-name may have up to 100 letters, digits, dots, underscores and hyphens");
  const bool has_keys = load.sample ? load.sample->with_key() == load.sample->entries().size() : load.keys != 0;
  for (const auto& [name, value] : load.topic_configs) {
    require(has_keys || name != "cleanup.policy" || value.find("compact") == std::string::npos,
            "a compacted topic accepts only records with keys: " +
                std::string(load.sample ? "some in the sample have none" : "set --keys"));
  }
  if (load.backlog_bytes != 0) {
    require(load.groups != 0, "a backlog needs a group that reads it");
    require(load.pace != pace::search, "a backlog needs a given rate: set --rate");
    require(load.processes == 1, "a backlog run is limited to one process");
  }
  if (load.processes == 1) return;
  require(!load.run_name.empty(), "--processes needs --run-name, by which the processes find each other");
  // Each of them reads the figures of all others every second.
  if (load.pace == pace::search) require_count("the number of processes of a search", load.processes, 1, 256);
  require(load.topic_count() * load.producers >= load.processes,
          "each process needs a producer, but " + count_text(load.processes) + " processes would share " +
              count_text(load.topic_count() * load.producers) + ": raise --producers");
}

named_values describe(const workload& load) {
  named_values all;
  if (load.existing_topics.empty()) {
    all.emplace_back("topics", count_text(load.topics));
    all.emplace_back("partitions per topic", count_text(load.partitions));
    all.emplace_back("replication factor", load.replication == 0 ? "brokers' default" : count_text(load.replication));
    for (const auto& [name, value] : load.topic_configs) all.emplace_back("topic: " + name, value);
  } else {
    all.emplace_back("existing topics", join_list(load.existing_topics, ", "));
  }
  all.emplace_back("producers per topic", count_text(load.producers));
  all.emplace_back("groups per topic", count_text(load.groups));
  if (load.groups != 0) all.emplace_back("members per group", count_text(load.members));
  all.emplace_back("rate", rate_setting(load));
  all.emplace_back("warm-up", time_text(load.warm_up_seconds));
  all.emplace_back("duration", time_text(load.seconds));
  all.emplace_back("interval", time_text(load.interval_seconds));
  all.emplace_back("drain", time_text(load.drain_seconds));
  if (load.backlog_bytes != 0) {
    all.emplace_back("backlog", bytes_text(static_cast<double>(load.backlog_bytes)) + ", of which " +
                                    number_text(load.backlog_drain_share * 100) + "% is read before the measurement");
  }
  describe_records(load, all);
  const run_result named_as{.groups = static_cast<std::uint32_t>(load.groups)};
  for (const latency_limit& each : load.limits)
    all.emplace_back("limit: " + limit_name(named_as, each), time_text(each.seconds));
  if (load.rate_min > 0) all.emplace_back("limit: lowest rate", number_text(load.rate_min) + " records/s");
  all.emplace_back("disk budget", load.disk_bytes != 0 ? bytes_text(static_cast<double>(load.disk_bytes))
                                                       : number_text(load.disk_share * 100) + "% of the free space");
  if (load.pace == pace::fixed) all.emplace_back("data to write", volume_text(load));
  all.emplace_back("processes", count_text(load.processes));
  return all;
}

std::string volume_text(const workload& load) {
  const double bytes = load.rate * (load.warm_up_seconds + load.seconds) * load.mean_record_bytes();
  const double backlog = static_cast<double>(load.backlog_bytes) / std::max(static_cast<double>(load.groups), 1.0);
  return (backlog > 0 ? "at least " : "") + bytes_text(bytes + backlog) + " before compression and replication";
}

void set_value(named_values& values, const std::string& name, const std::string& value) {
  const auto known = std::ranges::find(values, name, &named_values::value_type::first);
  if (known == values.end()) {
    values.emplace_back(name, value);
  } else {
    known->second = value;
  }
}

}  // namespace kafka::bench
