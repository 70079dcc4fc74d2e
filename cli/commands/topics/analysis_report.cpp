// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "base/syntax/phrases.hpp"
#include "base/syntax/utf8.hpp"
#include "base/text.hpp"
#include "cli/commands/topics/topic_analysis.hpp"
#include "cli/system/descriptors.hpp"
#include "cli/text/aligned_table.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/shown_time.hpp"
#include "cli/text/table.hpp"
#include "cli/text/terminal.hpp"

namespace kafka::cli {
namespace {

struct named_histogram {
  const char* name;
  topic_tally::histogram topic_tally::* values;
};
constexpr named_histogram analysis_histograms[] = {{"key_bytes", &topic_tally::key_sizes},
                                                   {"value_bytes", &topic_tally::value_sizes},
                                                   {"records_per_batch", &topic_tally::batch_records},
                                                   {"batch_bytes", &topic_tally::batch_sizes}};

/// Text that was cut inside a character stays text.
std::string_view shown_prefix(const hot_keys::entry& key) {
  for (std::size_t cut = 0; key.is_cut() && cut < 4; ++cut) {
    const std::string_view text = key.prefix().substr(0, hot_keys::prefix_max - cut);
    if (is_utf8(text)) return text;
  }
  return key.prefix();
}

std::string analysis_time(timestamp_ms time) {
  std::string text;
  return append_utc_time(text, time) ? text : std::to_string(time);
}

/// Tables have headings and are aligned in files too, because the report has several.
class analysis_text {
 public:
  analysis_text(std::string& out, const topic_analysis& analysis) : out_(out), of_(analysis), tally_(analysis.tally) {}

  void append() {
    overview();
    if (tally_.records > 0) {
      partitions();
      keys(of_.by_records, &topic_tally::partition_counts::records, "records");
      keys(of_.by_bytes, &topic_tally::partition_counts::bytes, "bytes");
      sizes();
      codecs();
    }
    const std::vector<topic_finding> findings = findings_of(of_);
    out_ += findings.empty() ? "\nNo findings.\n" : "\nFindings:\n";
    for (const topic_finding& each : findings) out_.append("- ").append(each.text) += '\n';
  }

 private:
  void row(std::initializer_list<std::string_view> cells) { append_row(table_, cells); }
  void end_table() {
    out_ += '\n';
    out_ += aligned_table(std::nullopt, shows_styles(output_descriptor)).align(table_);
    table_ = heading_mark;
  }
  void line(std::string_view name, const std::string& text) {
    out_.append(name).append(13 - name.size(), ' ').append(visible(text)) += '\n';
  }
  [[nodiscard]] std::string with_share(std::uint64_t count) const {
    return std::to_string(count) + " (" + percentage_text(count, tally_.records) + ')';
  }

  void overview() {
    line("topic", of_.scope.topic);
    if (of_.scope.sampled_from) {
      line("sample", "since " + analysis_time(of_.scope.range.from.value) + "; -o :end reads all " +
                         text_of(of_.scope.sampled_from) + " offsets");
    }
    line("records", std::to_string(tally_.records));
    if (tally_.records == 0) return;
    line("bytes", std::to_string(tally_.bytes) + " in keys and values");
    if (tally_.latest >= 0) line("timestamps", analysis_time(tally_.earliest) + " to " + analysis_time(tally_.latest));
    line("null keys", with_share(tally_.null_keys));
    line("tombstones", with_share(tally_.tombstones));
    if (tally_.checked_keys > 0 && tally_.partitions.size() > 1) line("partitioner", partitioner());
  }

  [[nodiscard]] std::string partitioner() const {
    if (const known_partitioner* fitting = fitting_partitioner(tally_))
      return std::string(fitting->name) + ", the default of " + fitting->default_of;
    std::string text = "unknown; of " + std::to_string(tally_.checked_keys) + " checked keys";
    for (std::size_t at = 0; at < known_partitioners.size(); ++at)
      text.append(", ").append(known_partitioners[at].name).append(" fits ") += std::to_string(tally_.fitting_keys[at]);
    return text;
  }

  void partitions() {
    constexpr std::uint64_t bar_width = 30;
    std::uint64_t most = 1;
    for (const auto& each : tally_.partitions) most = std::max(most, each.records);
    row({"partition", "records", "bytes", "share"});
    for (const std::int32_t each : of_.scope.partitions) {
      const auto& in = of_.counts_of(each);
      std::string share = percentage_text(in.records, tally_.records);
      if (in.records > 0) share.resize(7, ' ');
      share.append(static_cast<std::size_t>((in.records * bar_width + most - 1) / most), '#');
      row({std::to_string(each), std::to_string(in.records), std::to_string(in.bytes), share});
    }
    end_table();
  }

  void keys(const hot_keys::ranking& ranking, std::uint64_t topic_tally::partition_counts::* by, const char* unit) {
    if (tally_.null_keys == tally_.records) return;
    row({unit, "partition", "of_partition", "key"});
    for (const hot_keys::entry& key : ranking.keys) {
      std::string weight = std::to_string(key.at_least);
      if (key.at_most != key.at_least) weight.append(" to ") += std::to_string(key.at_most);
      row({weight, std::to_string(key.partition), percentage_text(key.at_least, of_.counts_of(key.partition).*by),
           hot_key_text(key)});
    }
    if (ranking.others_at_most > 0)
      row({"at most " + std::to_string(ranking.others_at_most), "", "",
           ranking.keys.empty() ? "any key" : "any other key"});
    end_table();
  }

  void sizes() {
    row({"size", "p50", "p90", "p99", "max"});
    for (const auto& [name, member] : analysis_histograms) {
      const topic_tally::histogram& values = tally_.*member;
      const auto at = [&values](double share) { return std::to_string(values.percentile(share)); };
      if (values.count() > 0) row({name, at(0.5), at(0.9), at(0.99), at(1)});
    }
    end_table();
  }

  void codecs() {
    const auto codec = [this](std::string_view name, const topic_tally::batch_counts& counts) {
      row({name, std::to_string(counts.batches), std::to_string(counts.bytes),
           std::to_string(counts.uncompressed_bytes), ratio_text(counts.uncompressed_bytes, counts.bytes)});
    };
    row({"codec", "batches", "stored_bytes", "uncompressed_bytes", "ratio"});
    int used = 0;
    for (std::size_t at = 0; at < tally_.codecs.size(); ++at) {
      if (tally_.codecs[at].batches == 0) continue;
      codec(to_string(static_cast<compression>(at)), tally_.codecs[at]);
      ++used;
    }
    if (used > 1) codec("all", tally_.all_batches());
    end_table();
  }

  std::string& out_;
  const topic_analysis& of_;
  const topic_tally& tally_;
  std::string table_{heading_mark};
};

class analysis_json {
 public:
  analysis_json(std::string& out, const topic_analysis& analysis) : out_(out), of_(analysis), tally_(analysis.tally) {}

  void append() {
    out_ += '{';
    append_json_text(out_, "topic", of_.scope.topic);
    member("complete", of_.is_complete ? "true" : "false");
    append_json_number(out_, "sampled_since", known(of_.scope.sampled_from ? of_.scope.range.from.value : -1));
    count("records", tally_.records);
    count("bytes", tally_.bytes);
    append_json_number(out_, "earliest_timestamp", known(tally_.earliest));
    append_json_number(out_, "latest_timestamp", known(tally_.latest));
    count("null_keys", tally_.null_keys);
    count("tombstones", tally_.tombstones);
    partitions();
    partitioner();
    keys("keys_by_records", of_.by_records);
    keys("keys_by_bytes", of_.by_bytes);
    for (const auto& [name, values] : analysis_histograms) percentiles(name, tally_.*values);
    codecs();
    member("findings", "[");
    for (const topic_finding& each : findings_of(of_)) {
      begin_element();
      append_json_text(out_, "kind", std::string_view(each.kind));
      append_json_text(out_, "text", each.text);
      out_ += '}';
    }
    out_ += "]}\n";
  }

 private:
  void member(std::string_view name, std::string_view json) {
    append_json_name(out_, name);
    out_ += json;
  }
  void count(std::string_view name, std::uint64_t number) { member(name, std::to_string(number)); }
  void begin_element() { out_ += out_.back() == '[' ? "{" : ",{"; }

  void partitions() {
    member("partitions", "[");
    for (const std::int32_t each : of_.scope.partitions) {
      begin_element();
      append_json_number(out_, "partition", each);
      count("records", of_.counts_of(each).records);
      count("bytes", of_.counts_of(each).bytes);
      out_ += '}';
    }
    out_ += ']';
  }

  void partitioner() {
    const known_partitioner* const fitting = fitting_partitioner(tally_);
    member("partitioner", "{");
    append_json_text(out_, "name", fitting ? bytes_view(std::string_view(fitting->name)) : bytes_view());
    count("checked_keys", tally_.checked_keys);
    member("fitting_keys", "{");
    for (std::size_t at = 0; at < known_partitioners.size(); ++at)
      count(known_partitioners[at].name, tally_.fitting_keys[at]);
    out_ += "}}";
  }

  void keys(const char* name, const hot_keys::ranking& ranking) {
    member(name, "{");
    member("top", "[");
    for (const hot_keys::entry& key : ranking.keys) {
      begin_element();
      append_json_text(out_, "key", shown_prefix(key));
      count("key_bytes", key.size);
      append_json_number(out_, "partition", key.partition);
      count("at_least", key.at_least);
      count("at_most", key.at_most);
      append_json_number(out_, "last_offset", key.offset);
      out_ += '}';
    }
    out_ += ']';
    count("others_at_most", ranking.others_at_most);
    out_ += '}';
  }

  void percentiles(const char* name, const topic_tally::histogram& values) {
    if (values.count() == 0) return member(name, "null");
    member(name, "{");
    count("p50", values.percentile(0.5));
    count("p90", values.percentile(0.9));
    count("p99", values.percentile(0.99));
    count("max", values.max());
    out_ += '}';
  }

  void batches(const topic_tally::batch_counts& counts) {
    count("batches", counts.batches);
    count("stored_bytes", counts.bytes);
    count("uncompressed_bytes", counts.uncompressed_bytes);
    member("compression_ratio", counts.bytes > 0 ? ratio_text(counts.uncompressed_bytes, counts.bytes) : "null");
  }

  void codecs() {
    batches(tally_.all_batches());
    member("codecs", "{");
    for (std::size_t at = 0; at < tally_.codecs.size(); ++at) {
      if (tally_.codecs[at].batches == 0) continue;
      member(to_string(static_cast<compression>(at)), "{");
      batches(tally_.codecs[at]);
      out_ += '}';
    }
    out_ += '}';
  }

  std::string& out_;
  const topic_analysis& of_;
  const topic_tally& tally_;
};

}  // namespace

std::string ratio_text(std::uint64_t dividend, std::uint64_t divisor) {
  return with_decimals(static_cast<double>(dividend) / static_cast<double>(divisor), 2);
}

std::string percentage_text(std::uint64_t part, std::uint64_t whole) {
  const std::uint64_t tenths = whole == 0 ? 0 : 1000 * part / whole;
  return std::to_string(tenths / 10) + '.' + static_cast<char>('0' + tenths % 10) + '%';
}

std::string hot_key_text(const hot_keys::entry& key) {
  const std::string_view prefix = shown_prefix(key);
  std::string text;
  if (is_utf8(prefix) && visible(prefix) == prefix) {
    text.append("\"").append(prefix) += '"';
  } else {
    text += "0x";
    for (const char each : prefix) append_hex_byte(text, each);
  }
  return key.is_cut() ? text + "..." : text;
}

void append_analysis(std::string& out, const topic_analysis& analysis) {
  analysis_text(out, analysis).append();
}

void append_analysis_json(std::string& out, const topic_analysis& analysis) {
  analysis_json(out, analysis).append();
}

}  // namespace kafka::cli
