// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/backup/saved_topic.hpp"

#include <fstream>

#include "base/syntax/characters.hpp"
#include "base/text.hpp"
#include "cli/system/user_files.hpp"
#include "cli/text/files/input_file.hpp"
#include "cli/text/gzip_member.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/line_reader.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/records/json_record.hpp"

namespace kafka::cli::backups {
namespace {

constexpr std::int64_t batch_header = 61;

template <class Headers>
std::size_t hash_of(bytes_view key, bytes_view value, const Headers& headers) {
  std::string text;
  for (const bytes_view part : {key, value}) append_json(text, part);
  for (const header& each : headers) {
    for (const bytes_view part : {bytes_view(each.key), each.value}) append_json(text, part);
  }
  return std::hash<std::string>()(text);
}

/// Brokers apply their size limits to the compressed batch.
void measure(saved_topic& topic, const json_record& record, int zstd_level) {
  constexpr std::int64_t framing_max = 1024;
  std::string bytes(record.key.value_or(bytes_view()).view());
  bytes += record.value.view();
  for (const header& each : record.headers) bytes.append(each.key).append(each.value.view());
  topic.largest_bytes =
      std::max(topic.largest_bytes, std::ssize(bytes) + framing_max + std::ssize(record.headers) * 10);
  topic.largest_compressed =
      std::max(topic.largest_compressed, batch_header + static_cast<std::int64_t>(zstd_size(bytes, zstd_level)));
}

/// Reads TOPIC.cfg. Every release saves these four settings either there or in cluster.yaml.
void read_inherited(const std::string& name, saved_topic& topic, const interrupts& interrupted) {
  read_lines(topic.path + ".cfg", omit_topic, interrupted, [&](std::string_view line) {
    if (line.starts_with(id_prefix)) topic.source_id_line = line;
    if (line.empty() || line.starts_with('#')) return;
    const std::size_t equals = line.find('=');
    if (equals == std::string_view::npos) throw std::runtime_error("expected key=value");
    topic.inherited[std::string(line.substr(0, equals))] = line.substr(equals + 1);
  });
  topic.in_source.insert(topic.inherited.begin(), topic.inherited.end());
  std::string lacking;
  // The keys are sorted, so one that precedes another was removed on purpose, or not reported by the source.
  bool lacks_only_last_keys = true;
  for (const char* key : {"cleanup.policy", "max.message.bytes", "retention.bytes", "retention.ms"}) {
    if (topic.in_source.contains(key)) continue;
    lacking.append(lacking.empty() ? "" : ", ").append(key);
    if (topic.inherited.upper_bound(key) != topic.inherited.end()) lacks_only_last_keys = false;
  }
  const std::string path = topic.path + ".cfg";
  // The id is the last line.
  if (topic.source_id_line.empty() && !topic.inherited.empty() && !ends_with_line_feed(path))
    refuse(path + " may be cut off, because it lacks its last line feed", correct_file);
  if (lacking.empty()) return;
  if (topic.source_id_line.empty() && lacks_only_last_keys)
    refuse(path + " may be cut off, because it and cluster.yaml lack " + lacking, correct_file);
  print_warning("restore", name + ".cfg and cluster.yaml lack " + lacking + " of topic " + name +
                               ", so this cluster's defaults apply");
}

void add_record(saved_topic& topic, const json_record& record, std::int64_t line_bytes) {
  if (record.timestamp >= 0) topic.earliest = std::min(topic.earliest, record.timestamp);
  if (record.timestamp < topic.earliest_before_1970.value_or(-1)) topic.earliest_before_1970 = record.timestamp;
  topic.lacks_timestamps = topic.lacks_timestamps || !record.has_timestamp;
  topic.latest = std::max(topic.latest, record.timestamp);
  const bytes_view key = record.key.value_or(bytes_view());
  topic.has_null_key = topic.has_null_key || key.is_null();
  saved_partition& part = topic.partitions[record.partition.value_or(any_partition)];
  part.line_bytes += line_bytes;
  const std::int64_t number = ++part.records;
  if (record.offset - 1 != part.last_offset) part.gapless_from = record.offset;
  part.last_offset = record.offset > part.last_offset ? record.offset : INT64_MAX;
  if (const auto groups = topic.committed.find(record.partition.value_or(any_partition));
      groups != topic.committed.end()) {
    if (const auto next = groups->second.upper_bound(record.offset); next != groups->second.end()) ++next->second;
  }
  // If the log's start was deleted, the later records show whether a match is ambiguous.
  const std::int64_t size = part.log.to - part.log.from;
  if (!part.last_hash || number < size || (number > size && part.log.from == 0)) return;
  if (part.last_hash != hash_of(key, record.value, record.headers)) return;
  const bool has_time = record.timestamp == part.last_timestamp || std::min(record.timestamp, part.last_timestamp) < 0;
  if (number == size || number == part.log.to) part.matches[number] = has_time;
  if (number > size && has_time) part.matches_later = true;
}

/// Whether a restore explains the target, if it began at offset 0, or else at the present start of each log. The
/// offsets since then are the number `n` of records that it has written to a partition.
///
/// | partition                                 | result                                                          |
/// |-------------------------------------------|-----------------------------------------------------------------|
/// | `n` exceeds its saved records             | no                                                              |
/// | empty                                     | complete if `n` is the number of saved records, else not begun  |
/// | its last record is not saved record `n`   | no                                                              |
/// | otherwise                                 | continues after saved record `n`                                |
///
/// To append to the topic, those last records must also have their saved timestamps. If the restore began after offset
/// 0, one of them must also differ from all later saved records of its partition, or a partition with saved
/// records must never have had any.
bool fits_restore(saved_topic& topic, bool from_zero) {
  topic.missing = topic.records;
  bool has_timestamps = true, is_unfinished = false;
  for (auto& [id, part] : topic.partitions) {
    part.restored = part.log.to - (from_zero ? 0 : part.log.from);
    if (part.restored > part.records) return false;
    const bool is_empty = part.log.from == part.log.to;
    // The deleted records may be from an earlier use of the topic, unless there were as many as were saved.
    if (is_empty && part.restored < part.records) part.restored = 0;
    topic.missing -= part.restored;
    if (part.records > 0 && part.log.to == 0) is_unfinished = true;
    if (is_empty) continue;
    if (!part.matches.contains(part.restored)) return false;
    has_timestamps = has_timestamps && part.matches.at(part.restored);
    is_unfinished = is_unfinished || (part.restored < part.records && !part.matches_later);
  }
  // Appending needs more evidence than skipping: retention may have shortened or emptied the original's partitions.
  return topic.missing == 0 || (has_timestamps && (from_zero || is_unfinished));
}

}  // namespace

bool saved_topic::may_be_original() const {
  if (!source_id_line.empty()) return source_id_line == id_line_of(id);
  return std::ranges::all_of(partitions, [](const auto& each) {
    return each.second.log.to > each.second.last_offset || each.second.last_offset == INT64_MAX;
  });
}

void refuse(const std::string& damage, const char* remedy) {
  throw std::runtime_error(damage + "; nothing was changed" + remedy);
}

bool ends_with_line_feed(const std::string& path) {
  std::ifstream file(path_of_text(path), std::ios::binary);
  return file.seekg(-1, std::ios::end) && file.get() == '\n';
}

std::uint64_t read_lines(const std::string& path, const char* remedy, const interrupts& interrupted,
                         const std::function<void(std::string_view)>& take) try {
  input_file file(path, interrupted.stop());
  line_reader lines(file);
  lines.set_limit(1U << 30U);
  for (std::uint64_t number = 1; const auto line = lines.next(); ++number) {
    try {
      take(trimmed_back(*line, "\r"));
    } catch (const std::runtime_error& wrong) {
      throw std::runtime_error(path + ": line " + std::to_string(number) + ": " + wrong.what());
    }
  }
  if (interrupted) throw error(client_errc::closed);
  return file.taken();
} catch (const line_too_long&) {
  refuse(path + " has a line of more than 1 GiB", remedy);
} catch (const std::runtime_error& wrong) {
  if (interrupted) throw error(client_errc::closed);
  refuse(wrong.what(), remedy);
}

void read_optional_file(const std::string& directory, const char* file, const interrupts& interrupted,
                        const std::function<void(std::string_view)>& take) {
  const std::string path = directory + '/' + file, comment = line_count_comment(file);
  std::int64_t saved = 0, found = 0;
  read_lines(directory + "/cluster.yaml", correct_file, interrupted, [&](std::string_view line) {
    if (take_off(line, comment)) saved = parse_integer(trimmed(line, " ")).value_or(0);
  });
  const std::string announcement = "the line \"" + comment + std::to_string(saved) + "\" of cluster.yaml";
  const std::string remedy =
      "; correct that file, or remove it" + (saved > 0 ? " and " + announcement : "") + " to do without its contents";
  if (!std::filesystem::exists(path_of_text(path))) {
    if (saved > 0) refuse(path + " is missing", remedy.c_str());
    return;
  }
  const std::uint64_t size = read_lines(path, remedy.c_str(), interrupted, [&](std::string_view line) {
    if (!line.empty()) ++found;
    take(line);
  });
  if (size == 0) refuse(path + " is empty, so it may be cut off", remedy.c_str());
  if (found < saved) {
    refuse(
        path + " may be cut off, because it has " + std::to_string(found) + " of " + std::to_string(saved) + " lines",
        ("; if you have removed the others, remove " + announcement + " too").c_str());
  }
}

saved_topics read_counts(const std::string& directory, const interrupts& interrupted) {
  saved_topics topics;
  if (!std::filesystem::exists(path_of_text(directory + "/counts")))
    throw std::runtime_error(directory + " is not a complete backup, because it has no file counts");
  read_lines(directory + "/counts", correct_file, interrupted, [&](std::string_view line) {
    line = trimmed(line, " \t");
    const std::string name(line.substr(0, line.find_first_of(" \t")));
    const auto count = parse_count(trimmed_front(line.substr(name.size()), " \t"));
    if (!count || name.find_first_of(path_characters) != std::string::npos || topics.contains(name))
      throw std::runtime_error("expected a new topic and its number of records");
    topics[name] = {.path = directory + '/' + name, .records = *count};
  });
  return topics;
}

void select(const backup_options& options, saved_topics& topics, settings::resources& declared) {
  const std::string last_counted = topics.empty() ? "" : topics.rbegin()->first;
  for (const auto& [name, topic] : declared.topics) {
    saved_topic& saved = topics[name];
    for (const auto& [key, each] : topic.configs) saved.in_source[key] = each.value;
  }
  const name_filter filter("--pattern", options.pattern);
  std::erase_if(topics, [&](const auto& each) {
    return options.topics.empty() ? !filter.passes(each.first) : std::ranges::count(options.topics, each.first) == 0;
  });
  for (const std::string& name : options.topics) {
    if (!topics.contains(name)) throw std::runtime_error("the backup has no topic " + name);
  }
  if (options.pattern && topics.empty()) throw std::runtime_error("no topic of the backup matches " + *options.pattern);
  for (const std::string& name : options.excluded) topics.erase(name);
  for (const std::string name : {"__consumer_offsets", "__share_group_state", "__transaction_state"}) {
    if (std::ranges::count(options.topics, name) == 0 && topics.erase(name) > 0)
      print_warning("restore", "topic " + name + " is not restored, because only brokers can write it");
  }
  for (const auto& [name, topic] : topics) {
    if (!topic.path.empty() || !std::filesystem::exists(path_of_text(options.directory + '/' + name + ".gz"))) continue;
    const std::string lack = options.directory + "/counts lacks the topic " + name;
    if (!options.topics.empty()) refuse(lack, correct_file);
    // The topics are sorted, so one that precedes another was removed on purpose.
    if (name > last_counted)
      refuse(lack + ", so it may be cut off",
             "; correct that file, or remove the topic's .gz file to omit its records");
    print_warning("restore", lack + ", so its records are not restored");
  }
  std::erase_if(declared.topics, [&](const auto& each) { return !topics.contains(each.first); });
  if (options.selects_topics()) declared = {std::move(declared.topics), {}, {}, {}};
}

void check_files(saved_topics& topics, const interrupts& interrupted) {
  progress_meter meter(true);
  work_done done{.records_total = 0};
  for (const auto& [name, topic] : topics) *done.records_total += static_cast<std::uint64_t>(topic.records);
  json_record_reader json;
  for (auto& each : topics) {
    saved_topic& topic = each.second;
    if (topic.path.empty()) continue;
    read_inherited(each.first, topic, interrupted);
    const work_done before = done;
    const std::uint64_t size = read_lines(topic.path + ".gz", omit_topic, interrupted, [&](std::string_view line) {
      const json_record& record = json.read(line);
      add_record(topic, record, std::ssize(line));
      topic.longest_line = std::max<std::int64_t>(topic.longest_line, std::ssize(line));
      done.bytes += line.size();
      if (++done.records % 1024 == 0 || done.records == done.records_total) meter.update(done);
    });
    if (const std::uint64_t found = done.records - before.records; std::cmp_not_equal(found, topic.records))
      refuse(topic.path + ".gz has " + std::to_string(found) + " of " + std::to_string(topic.records) + " records");
    topic.compression_ratio = static_cast<double>(size) / static_cast<double>(done.bytes - before.bytes + 1);
  }
}

void measure_large_records(saved_topic& topic, std::int64_t limit, int zstd_level, const interrupts& interrupted) {
  if (limit >= std::min(topic.measured_above, topic.longest_line + batch_header)) return;
  json_record_reader json;
  read_lines(topic.path + ".gz", omit_topic, interrupted, [&](std::string_view line) {
    const std::int64_t size = std::ssize(line) + batch_header;
    if (size > limit && size <= topic.measured_above) measure(topic, json.read(line), zstd_level);
  });
  topic.measured_above = limit;
}

bool are_overdue(const saved_topic& topic, std::map<std::int32_t, std::int64_t> counts, timestamp_ms now,
                 const interrupts& interrupted) {
  // An operator may have raised the limit after it had deleted these records.
  const bool source_deletes = copying::has_policy(topic.in_source, "delete");
  const std::int64_t limit =
      std::min(topic.retention_ms, source_deletes ? copying::limit_of(topic.in_source, "retention.ms") : INT64_MAX);
  if (now - topic.earliest <= limit || topic.partitions.contains(any_partition)) return false;
  bool all_are = true;
  json_record_reader json;
  read_lines(topic.path + ".gz", omit_topic, interrupted, [&](std::string_view line) {
    const json_record& record = json.read(line);
    if (counts[record.partition.value_or(any_partition)]-- <= 0) return;
    all_are = all_are && record.timestamp >= 0 && now - record.timestamp > limit;
  });
  return all_are;
}

std::int64_t records_before(const saved_topic& topic, const group_offset& committed) {
  const std::int32_t id = committed.partition.partition;
  if (topic.partitions.contains(any_partition) || topic.partitions.at(id).last_offset == INT64_MAX) return 0;
  std::int64_t count = 0;
  for (const auto& [offset, records] : topic.committed.at(id)) count += offset <= committed.offset ? records : 0;
  return count;
}

// Compaction keeps the last record of a partition, and its offsets.
void read_last_records(copying::copy_cluster& target, saved_topics& topics) {
  partition_spans last;
  for (const auto& [name, topic] : topics) {
    if (topic.existing_records > topic.records) continue;
    for (const auto& [id, part] : topic.partitions)
      last[{name, id}] = {std::max(part.log.from, part.log.to - 1), part.log.to};
  }
  const auto note = [&topics](const topic_partition& where, const record_view& record) {
    saved_partition& part = topics.at(where.topic).partitions.at(where.partition);
    part.last_hash = hash_of(record.key(), record.value(), record.headers());
    part.has_append_time = record.timestamp_type() == timestamp_type::log_append_time;
    if (record.timestamp_type() == timestamp_type::create_time) part.last_timestamp = record.timestamp();
    return false;
  };
  target.scan(last, note, nullptr, copying::copy_cluster::up_to::high_watermark);
}

bool find_progress(saved_topic& topic) {
  topic.missing = topic.records;
  if (topic.path.empty() || topic.existing_records == 0) return true;
  // The offsets do not show which records without a partition were written.
  return !topic.partitions.contains(any_partition) && (fits_restore(topic, true) || fits_restore(topic, false));
}

}  // namespace kafka::cli::backups
