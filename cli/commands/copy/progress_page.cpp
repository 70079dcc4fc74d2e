// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/progress_page.hpp"

#include <algorithm>
#include <limits>
#include <stdexcept>

#include "cli/schemas/json.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli::copying {
namespace {

constexpr std::string_view claim_prefix = "run:";

[[noreturn]] void reject_member(std::string_view name) {
  throw std::runtime_error('"' + std::string(name) + "\" is missing or invalid");
}

template <class Number = std::int64_t>
Number number_in(const json_value& page, std::string_view name, Number least = 0) {
  const json_value* const member = page.find(name);
  const auto number = parse_integer<Number>(member ? member->raw : "");
  if (!number || *number < least) reject_member(name);
  return *number;
}

std::int64_t version_in(const json_value& record) {
  const auto version = number_in<std::int64_t>(record, "version", 1);
  if (version > format_version)
    throw std::runtime_error("version " + std::to_string(version) + " requires a newer kafka-cli");
  return version;
}

std::string_view item_in(std::string_view key) noexcept {
  return key.substr(key.rfind('/') + 1);
}

bool flag_in(const json_value& page, std::string_view name) {
  const json_value* const member = page.find(name);
  if (!member || (member->raw != "true" && member->raw != "false")) reject_member(name);
  return member->raw == "true";
}

uuid topic_id_in(const json_value& page, std::string_view name) {
  const auto id = uuid::parse(page.text_of(name));
  if (!id) reject_member(name);
  return *id;
}

std::string encode_runs(const progress_page& page) {
  std::string text;
  offset_run last{page.from, page.target_from, 0};
  for (const offset_run& run : page.runs) {
    for (const std::int64_t number :
         {run.source - last.source - last.count, run.target - last.target - last.count, run.count}) {
      if (!text.empty()) text += ' ';
      text += std::to_string(number);
    }
    last = run;
  }
  return text;
}

void decode_runs(std::string_view text, progress_page& page) {
  const auto take = [&text](std::int64_t most) {
    const std::string_view word = text.substr(0, text.find(' '));
    text.remove_prefix(std::min(word.size() + 1, text.size()));
    const auto number = parse_count(word);
    if (!number || *number > most) reject_member("runs");
    return *number;
  };
  constexpr std::int64_t offset_max = std::numeric_limits<std::int64_t>::max();
  while (!text.empty()) {
    const std::int64_t source = page.source_end() + take(page.next - page.source_end());
    const std::int64_t target = page.target_end() + take(offset_max - page.target_end());
    page.runs.push_back({source, target, take(std::min(page.next - source, offset_max - target))});
  }
  // A stored page may end with an empty sequence.
  std::erase_if(page.runs, [](const offset_run& run) { return run.count == 0; });
  if (page.runs.empty() != (page.records == 0)) reject_member("runs");
}

}  // namespace

std::optional<progress_page> progress_page::add(const offset_run& run) {
  std::optional<progress_page> full;
  if (!runs.empty() && runs.back().continues_with(run)) {
    runs.back().count += run.count;
  } else {
    if (runs.size() >= runs_max) {
      full = *this;
      full->leader_epoch = -1;
      full->next = from = run.source;
      target_from = target_end();
      ++number;
      runs.clear();
    }
    runs.push_back(run);
  }
  records += run.count;
  next = std::max(next, source_end());
  return full;
}

std::optional<std::int64_t> progress_page::translate(std::int64_t offset) const noexcept {
  if (offset < from || offset >= next) return std::nullopt;
  for (const offset_run& run : runs) {
    if (offset < run.source + run.count) return run.target + std::max<std::int64_t>(offset - run.source, 0);
  }
  return target_end();
}

std::string copy_name(const std::string& source_cluster, const std::string& source, const std::string& target) {
  return source_cluster + ':' + source + ':' + target;
}

std::string page_key(const std::string& copy, const progress_page& page) {
  return copy + '/' + std::to_string(page.partition) + ':' + std::to_string(page.number);
}

std::string claim_key(const std::string& copy, std::string_view run) {
  return (copy + '/').append(claim_prefix).append(run);
}

std::string_view partition_in(std::string_view key) noexcept {
  const std::string_view item = item_in(key);
  return item.substr(0, item.find(':'));
}

std::optional<std::string_view> run_in(std::string_view key) noexcept {
  const std::string_view item = item_in(key);
  return item.starts_with(claim_prefix) ? std::optional(item.substr(claim_prefix.size())) : std::nullopt;
}

std::string_view copy_name_in(std::string_view key) noexcept {
  return key.substr(0, key.rfind('/'));
}

std::string encode_page(const progress_page& page) {
  std::string text;
  append_line(text, true,
              {{"version", format_version},
               {"partition", page.partition},
               {"page", page.number},
               {"started", page.started},
               {"source_id", page.source_id.str()},
               {"target_id", page.target_id.str()},
               {"partitions", page.partitions},
               {"range", page.range},
               {"time_from", page.time_from},
               {"time_to", page.time_to},
               {"begin", page.begin},
               {"complete_from", page.complete_from},
               {"from", page.from},
               {"next", page.next},
               {"target_from", page.target_from},
               {"leader_epoch", page.leader_epoch},
               {"records", page.records},
               {"appended", page.is_appended},
               {"may_repeat", page.may_repeat},
               {"others_from", page.others_from},
               {"runs", encode_runs(page)}});
  text.pop_back();
  if (page.repeats_end > 0) text.insert(text.size() - 1, R"(,"repeats":)" + std::to_string(page.repeats_end));
  if (page.skips_from) text.insert(text.size() - 1, R"(,"skips_from":)" + std::to_string(*page.skips_from));
  if (page.current_at) text.insert(text.size() - 1, R"(,"current_at":)" + std::to_string(*page.current_at));
  return text;
}

progress_page decode_page(std::string_view text) {
  const json_value json = parse_json(text);
  const std::int64_t version = version_in(json);
  progress_page page{.partition = number_in<std::int32_t>(json, "partition"),
                     .number = number_in(json, "page"),
                     .started = number_in(json, "started"),
                     .source_id = topic_id_in(json, "source_id"),
                     .target_id = topic_id_in(json, "target_id"),
                     .partitions = number_in(json, "partitions"),
                     .range = std::string(json.text_of("range")),
                     .time_from = number_in<timestamp_ms>(json, "time_from", -1),
                     .time_to = number_in<timestamp_ms>(json, "time_to", -1),
                     .begin = number_in(json, "begin"),
                     .complete_from = number_in(json, "complete_from"),
                     .from = number_in(json, "from"),
                     .next = number_in(json, "next"),
                     .target_from = number_in(json, "target_from"),
                     .leader_epoch = number_in<std::int32_t>(json, "leader_epoch", -1),
                     .records = number_in(json, "records"),
                     .is_appended = flag_in(json, "appended"),
                     .may_repeat = flag_in(json, "may_repeat"),
                     .others_from = version == 1 ? -1 : number_in<std::int64_t>(json, "others_from", -1),
                     .repeats_end = json.find("repeats") ? number_in(json, "repeats") : 0,
                     .version = version};
  if (json.find("skips_from")) page.skips_from = number_in(json, "skips_from");
  if (json.find("current_at")) page.current_at = number_in(json, "current_at");
  if (page.from < page.begin || page.next < page.from) reject_member("from");
  decode_runs(json.text_of("runs"), page);
  return page;
}

std::string encode_claim(const run_claim& claim) {
  std::string text;
  append_line(text, true,
              {{"version", format_version},
               {"run", claim.run},
               {"turn", claim.turn},
               {"follows", claim.follows},
               {"transactions", claim.has_transactions},
               {"ended", claim.has_ended},
               {"error", claim.failure},
               {"heartbeat", true}});
  text.pop_back();
  return text;
}

run_claim decode_claim(std::string_view text) {
  const json_value json = parse_json(text);
  (void)version_in(json);
  if (json.text_of("run").empty()) reject_member("run");
  return {.run = std::string(json.text_of("run")),
          .turn = number_in(json, "turn"),
          .follows = flag_in(json, "follows"),
          .has_transactions = flag_in(json, "transactions"),
          .has_ended = flag_in(json, "ended"),
          .failure = std::string(json.text_of("error")),
          .uses_copy_id = json.find("copy_id") && flag_in(json, "copy_id")};
}

std::string encode_heartbeat(bool is_stalled) {
  return is_stalled ? R"({"version":2,"stalled":true})" : R"({"version":2,"stalled":false})";
}

bool decode_heartbeat(std::string_view text) {
  return flag_in(parse_json(text), "stalled");
}

}  // namespace kafka::cli::copying
