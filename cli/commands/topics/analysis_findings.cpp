// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cmath>

#include "cli/commands/topics/topic_analysis.hpp"

namespace kafka::cli {
namespace {

/// Shares of fewer records or batches are mostly chance.
constexpr std::uint64_t judged_min = 100;

class topic_judge {
 public:
  explicit topic_judge(const topic_analysis& analysis)
      : of_(analysis), scope_(analysis.scope), tally_(analysis.tally) {}

  std::vector<topic_finding> run() && {
    if (!of_.is_complete) add("incomplete", "Reading ended early, so the figures cover only a part of the range.");
    if (tally_.records == 0) return std::move(found_);
    compares_partitions_ = of_.is_complete && scope_.partitions.size() > 1 && can_compare_partitions();
    if (compares_partitions_) judge_partitions();
    // Only a few keys are named, so those that stand out come first.
    for (const bool must_stand_out : {true, false}) {
      judge_keys(of_.by_records, &counts::records, &counts::keyed_records, tally_.records, "records", must_stand_out);
      judge_keys(of_.by_bytes, &counts::bytes, &counts::keyed_bytes, tally_.bytes, "bytes", must_stand_out);
    }
    judge_partitioner();
    judge_batches();
    if (scope_.is_compacted == true) {
      add("compacted",
          "The topic is compacted, which hides hot keys and thins out batches. A recent range shows what producers "
          "send.");
    } else if (scope_.is_compacted == false && tally_.tombstones > 0) {
      add("tombstones", "The topic has tombstones but is not compacted, so they delete no earlier records.");
    }
    return std::move(found_);
  }

 private:
  using counts = topic_tally::partition_counts;
  using measure = std::uint64_t counts::*;

  void add(const char* kind, std::string text) { found_.push_back({kind, std::move(text)}); }

  bool can_compare_partitions() {
    const auto& [from, until] = scope_.range;
    if ((from.what != starting_point::kind::oldest && from.what != starting_point::kind::timestamp) ||
        until.what == range_end::kind::absolute) {
      add("offset_range", "A range of offsets hides uneven partitions. To compare them, use a time, such as -o -1h.");
      return false;
    }
    if (10 * tally_.older_records <= tally_.records) return true;
    add("unordered_timestamps", percentage_text(tally_.older_records, tally_.records) +
                                    " of the records are older than the start time, so the partitions may cover "
                                    "different periods. To compare them, use -o :end.");
    return false;
  }

  void judge_partitions() {
    if (!finds_skew(&counts::records, tally_.records, "records")) finds_skew(&counts::bytes, tally_.bytes, "bytes");
    std::size_t empty = 0;
    for (const std::int32_t each : scope_.partitions) empty += of_.counts_of(each).records == 0 ? 1U : 0U;
    if (empty == 0 || tally_.records < judged_min * scope_.partitions.size()) return;
    add("empty_partitions", std::to_string(empty) + " of " + std::to_string(scope_.partitions.size()) +
                                (empty == 1 ? " partitions has" : " partitions have") + " no records in this range.");
  }

  [[nodiscard]] bool is_overloaded(const counts& partition, measure by, std::uint64_t total) const {
    return compares_partitions_ && 2 * (partition.*by) * scope_.partitions.size() > 3 * total;
  }

  bool finds_skew(measure by, std::uint64_t total, const char* unit) {
    std::int32_t largest = scope_.partitions.front();
    for (const std::int32_t each : scope_.partitions) {
      if (of_.counts_of(each).*by > of_.counts_of(largest).*by) largest = each;
    }
    const counts& in = of_.counts_of(largest);
    const std::uint64_t scaled = in.*by * scope_.partitions.size();
    if (in.records < judged_min || !is_overloaded(in, by, total)) return false;
    add("uneven_partitions", "Partition " + std::to_string(largest) + " has " + percentage_text(in.*by, total) +
                                 " of the " + unit + ", " + ratio_text(scaled, total) + " times the mean.");
    return true;
  }

  /// Among few keys, each has a large share. A key stands out if it has twice the mean weight of the other keys, in
  /// its partition or in the topic.
  [[nodiscard]] bool stands_out(const hot_keys::entry& key, measure keyed) const {
    const auto is_above = [&](const counts& in) {
      return in.keys > 1 && key.at_least >= 2 * (in.*keyed - key.at_least) / (in.keys - 1);
    };
    counts topic;
    for (const counts& each : tally_.partitions) {
      topic.keys += each.keys;
      topic.*keyed += each.*keyed;
    }
    return topic.keys == 1 || is_above(topic) || is_above(of_.counts_of(key.partition));
  }

  void judge_keys(const hot_keys::ranking& ranking, measure by, measure keyed, std::uint64_t total, const char* unit,
                  bool must_stand_out) {
    constexpr std::size_t named_max = 3;
    for (const hot_keys::entry& key : ranking.keys) {
      const counts& in = of_.counts_of(key.partition);
      if (in.records < judged_min || 5 * key.at_least < in.*by) continue;
      const bool causes_overload = is_overloaded(in, by, total) && 3 * key.at_least >= 2 * (in.*by);
      if (!(must_stand_out ? stands_out(key, keyed) : causes_overload)) continue;
      if (named_.size() == named_max || std::count(named_.begin(), named_.end(), key.hash) > 0) continue;
      named_.push_back(key.hash);
      add("hot_key", "The key " + hot_key_text(key) + (key.at_least == key.at_most ? " has " : " has at least ") +
                         percentage_text(key.at_least, in.*by) + " of the " + unit + " of partition " +
                         std::to_string(key.partition) + ". Its last record is at offset " +
                         std::to_string(key.offset) + '.');
    }
  }

  void judge_partitioner() {
    constexpr std::uint64_t keys_min = 10;
    if (tally_.checked_keys < keys_min ||
        *std::max_element(tally_.fitting_keys.begin(), tally_.fitting_keys.end()) == tally_.checked_keys)
      return;
    add("partitioner",
        "No common partitioner fits all keys. Partitions were added, or producers use different or custom "
        "partitioners. "
        "If a key is in several partitions, its records have no order.");
  }

  void judge_batches() {
    const topic_tally::batch_counts all = tally_.all_batches();
    // A large record fills a batch by itself, with Java's default batch.size.
    const bool are_small = tally_.batch_sizes.percentile(0.5) < 8192;
    if (all.batches >= judged_min && 2 * tally_.single_batches > all.batches && are_small) {
      return add("single_record_batches", percentage_text(tally_.single_batches, all.batches) +
                                              " of the batches have one record. If the topic is busy, raise the "
                                              "producers' linger.ms, and do not wait after each send.");
    }
    if (tally_.records < judged_min) return;
    const std::uint64_t plain = tally_.codecs[0].bytes;
    if (2 * plain > all.bytes) {
      add("uncompressed", percentage_text(plain, all.bytes) +
                              " of the stored bytes are not compressed. The producers' compression.type may save disk "
                              "space and traffic.");
    } else if (10 * (all.bytes - plain) > 9 * (all.uncompressed_bytes - plain)) {
      add("poor_compression",
          "Compression saves less than 10%. The batches are small, or the values are already compressed or encrypted.");
    }
  }

  const topic_analysis& of_;
  const analysis_scope& scope_;
  const topic_tally& tally_;
  bool compares_partitions_ = false;
  /// The hashes of the keys that have a finding.
  std::vector<std::size_t> named_;
  std::vector<topic_finding> found_;
};

}  // namespace

const known_partitioner* fitting_partitioner(const topic_tally& tally) {
  const double chance =
      std::pow(1 / static_cast<double>(tally.partitions.size()), static_cast<double>(tally.checked_keys));
  for (std::size_t at = 0; at < known_partitioners.size(); ++at) {
    if (tally.fitting_keys[at] == tally.checked_keys && chance < 0.001) return &known_partitioners[at];
  }
  return nullptr;
}

std::vector<topic_finding> findings_of(const topic_analysis& analysis) {
  return topic_judge(analysis).run();
}

}  // namespace kafka::cli
