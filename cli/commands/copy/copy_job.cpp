// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_job.hpp"

#include <algorithm>
#include <chrono>
#include <future>
#include <stdexcept>
#include <utility>

#include "base/assertion.hpp"
#include "base/text.hpp"
#include "cli/text/notice.hpp"
#include "system/random.hpp"

namespace kafka::cli::copying {
namespace {

std::optional<compression> codec_given(const copy_options& options) {
  if (options.codec) return parse_compression(*options.codec);
  // Build the configuration with two different default codecs. The results are equal only if a property sets the codec,
  // even to `none`.
  const auto with_default = [&options](compression codec) {
    return make_config(options.target, producer_config{.compression = codec}).compression;
  };
  const compression codec = with_default(compression::none);
  return codec == with_default(compression::zstd) ? std::optional(codec) : std::nullopt;
}

std::string random_run() {
  std::string text;
  for (const char byte : system::random_bytes(8)) append_hex_byte(text, byte);
  return text;
}

}  // namespace

copy_job::copy_job(const copy_options& given, interrupts& signals)
    : options(given),
      interrupted(signals),
      source("source", given.cluster, signals),
      target("target", given.target, signals),
      progress(target, given.progress_topic),
      fixed_codec(codec_given(given)),
      run(random_run()),
      closing_(signals, [this] {
        (void)source.admin->close(std::chrono::milliseconds(0));
        (void)target.admin->close(std::chrono::milliseconds(0));
      }) {
  std::future<void> connected = std::async(std::launch::async, &copy_cluster::connect, &target);
  try {
    source.connect();
  } catch (const error&) {
    (void)target.admin->close(std::chrono::milliseconds(0));
    throw;
  }
  connected.get();
}

topic_copy& copy_job::add(const std::string& source_name) {
  const auto [entry, is_new] = topics.try_emplace(source_name);
  topic_copy& topic = entry->second;
  if (!is_new) return topic;
  topic.source.name = source_name;
  topic.target.name = options.target_topic.value_or(source_name);
  topic.name = copy_name(source.description.cluster_id, source_name, topic.target.name);
  topic.codec = fixed_codec.value_or(compression::none);
  return topic;
}

topic_list copy_job::active(topic_stage from) {
  topic_list list;
  for (auto& [name, topic] : topics) {
    if (topic.stage() >= from && !topic.has_ended()) list.push_back(&topic);
  }
  return list;
}

topic_list copy_job::in_stage(topic_stage stage) {
  topic_list list = active(stage);
  std::erase_if(list, [stage](const topic_copy* topic) { return topic->stage() != stage; });
  return list;
}

topic_copy& copy_job::with_target(std::string_view name) {
  return options.target_topic ? topics.begin()->second : topics.at(std::string(name));
}

bool copy_job::is_selected(std::int32_t partition) const {
  return options.partitions.empty() || std::ranges::count(options.partitions, partition) > 0;
}

std::vector<topic_partition> copy_job::selected(const topic_copy& topic) const {
  std::vector<topic_partition> partitions;
  for (std::int32_t each = 0; each < std::ssize(topic.source.partitions); ++each) {
    if (is_selected(each)) partitions.push_back({topic.source.name, each});
  }
  return partitions;
}

void copy_job::advance(const topic_list& moved, topic_stage stage) {
  for (topic_copy* topic : moved) {
    KAFKA_ASSERT(stage > topic->stage() && !topic->has_ended(), "a topic never returns to a stage, and ends once");
    topic->stage_ = stage;
    if (topic->has_ended()) ++ended_count_;
    KAFKA_ASSERT(topic->has_ended() || stage < topic_stage::claimed || topic->claim, "a run holds what it has claimed");
  }
}

void copy_job::end(topic_copy& topic, const std::string& cause, topic_stage stage) {
  if (topic.has_ended()) return;
  advance({&topic}, stage);
  topic.cause = cause;
  if (!is_single()) print_warning("kafka-cli: copy: " + topic.source.name + ": " + cause);
}

void copy_job::end(const copy_cluster& cluster, const topic_failures& failed) {
  for (const auto& [name, failure] : failed)
    end(&cluster == &source ? topics.at(name) : with_target(name), failure.message());
}

void copy_job::conclude(const findings& found) {
  const std::string refusal = refusal_in(found);
  std::vector<std::string> given_up, taken_over;
  for (const auto& [name, topic] : topics) {
    if (topic.has_ended()) (topic.stage() == topic_stage::taken_over ? taken_over : given_up).push_back(name);
  }
  if (ended_count_ == 0 && refusal.empty()) return;
  if (ended_count_ == 0) throw std::runtime_error(refusal);
  if (!refusal.empty()) print_warning("kafka-cli: copy: " + refusal);
  if (is_single()) throw std::runtime_error(topics.begin()->second.cause);
  const auto counted = [this](const std::vector<std::string>& names) {
    return std::to_string(names.size()) + " of " + std::to_string(topics.size()) + " topics: " + list_names(names);
  };
  std::string text = given_up.empty() ? "" : "gave up " + counted(given_up);
  if (!taken_over.empty()) text += (text.empty() ? "" : "; ") + ("another run has taken over " + counted(taken_over));
  throw std::runtime_error(text);
}

void copy_job::report(topic_copy& topic) {
  if (const std::string refusal = refusal_in(std::exchange(topic.found, {})); !refusal.empty()) end(topic, refusal);
}

std::string copy_job::refusal_in(const findings& found) {
  using needs = finding::needs;
  std::string last;
  for (const auto& [remedy, text] : found) {
    if (remedy == needs::nothing || (remedy == needs::force && options.forces) ||
        (remedy == needs::append && options.appends)) {
      warn(text);
      continue;
    }
    if (!last.empty()) print_warning("kafka-cli: copy: " + last);
    last = text;
    if (remedy != needs::repair) last += remedy == needs::force ? "; --force copies anyway" : "; --append adds to them";
  }
  return last;
}

void copy_job::warn(const std::string& text) {
  if (warnings_.insert(text).second) print_warning("kafka-cli: copy: warning: " + text);
}

void copy_job::inform(const std::string& text) {
  if (warnings_.insert(text).second) notice(text);
}

void copy_job::warn_about_target(const topic_copy& topic, const std::string& text) {
  if (warnings_.insert(topic.name + ' ' + text).second) target_warnings_[text].push_back(topic.target.name);
}

void copy_job::print_target_warnings() {
  for (auto& [text, names] : std::exchange(target_warnings_, {})) {
    const std::string line = "the target " + names.front() + ' ' + text;
    names.erase(names.begin());
    warn(names.empty() ? line : line + " (also " + list_names(names) + ')');
  }
}

void copy_job::warn_about_markers(std::int64_t age) {
  if (std::chrono::milliseconds(age) <= std::chrono::minutes(1) || std::exchange(has_warned_about_markers_, true))
    return;
  warn(
      "transaction markers get the time of the copy, so lookups by time in the target will return older records too, "
      "and its retention starts again; --no-transactions avoids that");
}

std::string transactional_id(const copy_options& options, const std::string& run, compression codec) {
  return options.progress_topic + ":run:" + run + ':' + std::string(to_string(codec));
}

}  // namespace kafka::cli::copying
