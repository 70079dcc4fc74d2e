// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_checks.hpp"

#include <algorithm>
#include <limits>

#include "base/syntax/characters.hpp"
#include "cli/session/retention_rule.hpp"
#include "cli/text/integer.hpp"

namespace kafka::cli::copying {
namespace {

std::string offsets_text(std::int64_t from, std::int64_t to, const partition_logs& logs) {
  return "offsets " + std::to_string(from) + " to " + std::to_string(to - 1) + " of " + logs.source_name;
}

void change_range(progress_page& page, const progress_page& fresh, const partition_logs& logs, findings& found) {
  const auto lacks = [&](const std::string& what) {
    found.push_back(
        {finding::needs::force, "the target would lack " + what + ", because an earlier run had --from " + page.range});
  };
  if (fresh.begin < page.begin) lacks(offsets_text(fresh.begin, page.begin, logs));
  if (const std::int64_t wanted = std::max(page.begin, fresh.begin); wanted < page.complete_from)
    lacks("some of the " + offsets_text(wanted, page.complete_from, logs));
  if (fresh.begin > page.next) {
    lacks(offsets_text(page.next, fresh.begin, logs));
    page.next = page.complete_from = fresh.begin;
  }
  page.range = fresh.range;
  page.time_from = fresh.time_from;
  page.time_to = fresh.time_to;
}

void check_ends(const progress_page& page, const partition_logs& logs, findings& found) {
  const auto check = [&](const std::string& name, std::int64_t end, std::int64_t reached) {
    if (end >= reached) return;
    found.push_back({finding::needs::repair, name + " was truncated or recreated: it ends at offset " +
                                                 std::to_string(end) + ", but the copy had reached " +
                                                 std::to_string(reached) + "; copy to a new topic"});
  };
  check(logs.source_name, logs.source_end, page.next);
  check("the target of " + logs.source_name, logs.target_end, page.target_end());
}

/// Whether the text is words that cannot count from the committed `offset`. A set of offsets takes numbers, or an
/// encoding such as base64, which has no spaces. The words may name the offset itself, unless that number could also be
/// a count of the offsets up to `end`.
bool is_remark(std::string_view text, std::int64_t offset, std::int64_t end) {
  const auto is_plain = [](char each) { return is_letter(each) || each == ' ' || each == '"'; };
  std::string words(text);
  const std::string number = std::to_string(offset);
  if (const std::size_t at = words.find(number); at != std::string::npos && offset > end - offset)
    words.erase(at, number.size());
  return text.find(' ') != std::string_view::npos && is_letter(text.front()) && std::ranges::all_of(words, is_plain);
}

}  // namespace

std::string setting_of(const topic_settings& settings, const std::string& key) {
  const auto found = settings.find(key);
  return found == settings.end() ? std::string() : found->second;
}

std::int64_t limit_of(const topic_settings& settings, const std::string& key) {
  return parse_count(setting_of(settings, key)).value_or(std::numeric_limits<std::int64_t>::max());
}

bool has_policy(const topic_settings& settings, std::string_view policy) {
  return setting_of(settings, "cleanup.policy").find(policy) != std::string::npos;
}

std::int64_t timestamp_limit(const topic_settings& settings, const std::string& key) {
  if (setting_of(settings, "message.timestamp.type") == "LogAppendTime") return INT64_MAX;
  const std::int64_t limit = limit_of(settings, key);
  return limit < INT64_MAX ? limit : limit_of(settings, "message.timestamp.difference.max.ms");
}

topic_settings settings_to_inherit(const topic_settings& source) {
  topic_settings out;
  for (const auto& [key, policy] : keeping_settings) {
    if (source.contains(key) && source.at(key) != "LogAppendTime" &&
        (policy != "compact" || has_policy(source, policy)))
      out[key] = source.at(key);
  }
  return out;
}

bool keeps_less(const keeping_setting& setting, const topic_settings& source, const topic_settings& target) {
  const std::string key = setting.key;
  if (!source.contains(key) || !target.contains(key) || !has_policy(target, setting.policy)) return false;
  const auto adds = [&](const char* policy) { return has_policy(target, policy) && !has_policy(source, policy); };
  if (key == "cleanup.policy") return adds("compact") || adds("delete");
  if (key == "message.timestamp.type") return target.at(key) == "LogAppendTime" && source.at(key) != target.at(key);
  return limit_of(target, key) < limit_of(source, key);
}

void check_settings(const std::string& target_name, const topic_settings& source, const topic_settings& target,
                    record_ages ages, findings& found) {
  const auto add = [&](const char* effect, const char* key, finding::needs remedy = finding::needs::force) {
    std::string text = "the target " + target_name + ' ' + effect + ": " + key + " is " + setting_of(target, key);
    if (source.contains(key)) text += ", and " + setting_of(source, key) + " in the source";
    found.push_back({remedy, text});
  };
  const auto is_smaller = [&](const char* key) {
    return source.contains(key) && limit_of(target, key) < limit_of(source, key);
  };

  if (is_smaller("max.message.bytes")) add("has a smaller size limit", "max.message.bytes");
  // Brokers also reject a batch that is larger than a segment.
  if (is_smaller("segment.bytes") && limit_of(target, "segment.bytes") < limit_of(source, "max.message.bytes"))
    add("has a smaller size limit", "segment.bytes");
  if (!source.empty() && has_policy(target, "compact") && !has_policy(source, "compact"))
    add("keeps only the last record of each key", "cleanup.policy");
  for (const keeping_setting& each : keeping_settings) {
    if (each.policy == "compact" && keeps_less(each, source, target)) add("compacts records sooner", each.key);
  }
  if (has_policy(target, "delete") && is_smaller("retention.bytes")) add("keeps less data", "retention.bytes");
  if (setting_of(target, "message.timestamp.type") == "LogAppendTime")
    return add("replaces timestamps", "message.timestamp.type");

  for (const char* key : {"message.timestamp.before.max.ms", "message.timestamp.difference.max.ms"}) {
    if (ages.oldest > limit_of(target, key)) add("would reject the oldest records", key);
  }
  if (const std::int64_t limit = retention_ms_of(target); ages.lost > limit) {
    // Brokers delete whole segments, so most sources have some records that are older than their retention.ms. So if
    // the target keeps records as long as the source does, the finding is only a warning.
    const bool is_like_source = has_policy(source, "delete") && !is_smaller("retention.ms");
    add("may delete the oldest records at once", "retention.ms",
        is_like_source ? finding::needs::nothing : finding::needs::force);
    if (is_like_source) return;
    found.back().text +=
        "; kafka-cli consume --json | kafka-cli produce --json --current-time gives them new timestamps, and " +
        command_to_keep(target_name, ages.lost, limit) + " raises the limit";
  }
}

std::vector<std::string> weaker_settings(const topic_settings& source, const topic_settings& target) {
  std::vector<std::string> texts;
  const auto add_if = [&](const char* effect, const char* key, const auto& is_weaker) {
    if (!source.contains(key) || !target.contains(key) || source.at(key) == target.at(key) || !is_weaker(key)) return;
    texts.push_back(std::string(effect) + ": " + key + " is " + target.at(key) + ", and " + source.at(key) +
                    " in the source");
  };
  const auto is_lower = [&](const char* key) { return limit_of(target, key) < limit_of(source, key); };
  const auto is_higher = [&](const char* key) { return limit_of(target, key) > limit_of(source, key); };
  constexpr const char* less_durable = "is less durable";
  add_if(less_durable, "min.insync.replicas", is_lower);
  add_if(less_durable, "unclean.leader.election.enable", [&](const char* key) { return target.at(key) == "true"; });
  add_if(less_durable, "flush.messages", is_higher);
  add_if(less_durable, "flush.ms", is_higher);
  add_if("may take more space", "compression.type", [&](const char* key) { return target.at(key) != "producer"; });
  for (const std::string key : {"message.timestamp.before.max.ms", future_limit_key}) {
    if (const std::int64_t limit = timestamp_limit(target, key);
        !source.empty() && limit < timestamp_limit(source, key))
      texts.push_back("rejects timestamps that the source accepts: " + key + " is " + std::to_string(limit));
  }
  return texts;
}

std::string earlier_deletion(const topic_settings& source, const topic_settings& target) {
  if (source.empty() || !has_policy(target, "delete")) return {};
  const bool deletes = has_policy(source, "delete");
  for (const std::string key : {"retention.ms", "retention.bytes"}) {
    if (limit_of(target, key) >= (deletes ? limit_of(source, key) : INT64_MAX)) continue;
    return "will delete records that the source keeps: " + key + " is " + target.at(key) + ", and " +
           (deletes ? setting_of(source, key) : "cleanup.policy is " + setting_of(source, "cleanup.policy")) +
           " in the source";
  }
  return {};
}

bool is_portable(std::string_view metadata, std::int64_t offset, std::int64_t end, bool keeps_distances) {
  // The progress that run_parallel stores refers to the source's offsets.
  return !metadata.starts_with("asio-kafka:") &&
         (keeps_distances || metadata.empty() || is_remark(metadata, offset, end));
}

void check_complete(const progress_page& page, const std::string& source_name, findings& found) {
  if (!page.lacks_records()) return;
  found.push_back({finding::needs::force, "the target lacks records that " + source_name + " had before offset " +
                                              std::to_string(page.complete_from)});
}

progress_page resume(const std::optional<progress_page>& stored, const progress_page& fresh, const partition_logs& logs,
                     findings& found) {
  progress_page page = fresh;
  if (stored && (stored->range == fresh.range || stored->records > 0 || stored->may_repeat)) {
    page = *stored;
    page.version = format_version;
    page.is_appended = page.is_appended || fresh.is_appended;
    // `may_repeat` says that the target may have copied records that the progress page does not list. If the target
    // ends with the last listed record, there are none, so clear the flag. Otherwise a partition that gets no more
    // records would keep the flag, and would never be searched for records of other producers.
    if (logs.target_end == page.target_end()) page.may_repeat = false;
    check_ends(page, logs, found);
    if (page.range != fresh.range) change_range(page, fresh, logs, found);
  }
  if (page.next < logs.source_oldest) {
    found.push_back({finding::needs::force,
                     offsets_text(page.next, logs.source_oldest, logs) + " were deleted before they were copied"});
    page.next = page.complete_from = logs.source_oldest;
  }
  return page;
}

}  // namespace kafka::cli::copying
