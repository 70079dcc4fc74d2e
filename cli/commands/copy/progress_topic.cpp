// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/progress_topic.hpp"

#include <algorithm>
#include <chrono>
#include <stdexcept>

#include "cli/text/notice.hpp"

namespace kafka::cli::copying {

progress_topic::progress_topic(copy_cluster& target, const std::string& name) : target_(target), place_{name, 0} {
  try {
    exists_ = target.find_topic(name).has_value();
    if (!exists_) create(true);
  } catch (const error& failure) {
    throw failure.with_context("cannot store the progress in " + name + " (--progress-topic selects another topic)");
  }
  const std::string policy = exists_ ? setting_of(target.settings_of(name), "cleanup.policy") : "";
  if (!policy.empty() && policy != "compact")
    throw std::runtime_error("the progress topic " + name + " must have cleanup.policy=compact, but has " + policy);
}

void progress_topic::create(bool validate_only) {
  // Each run reads the active segment, which is never compacted.
  const new_topic wanted{
      .name = place_.topic,
      .partitions = 1,
      .replication_factor = static_cast<std::int16_t>(std::min<std::size_t>(target_.description.brokers.size(), 3)),
      .configs = {{"cleanup.policy", "compact"}, {"segment.bytes", "52428800"}}};
  const error failure = target_.admin->create_topics({wanted}, validate_only).at(0).failure;
  if (failure != broker_errc::topic_already_exists) target_.check(failure);
}

void progress_topic::create_if_missing() {
  if (!exists_) create(false);
  exists_ = true;
}

offset_span progress_topic::log(copy_cluster::up_to end) {
  return target_.logs_of({place_}, end).at(place_);
}

offset_span progress_topic::settled_log() {
  const std::int64_t end = log(copy_cluster::up_to::high_watermark).to;
  const auto began = std::chrono::steady_clock::now();
  constexpr int silent_attempts = 20;
  for (int attempt = 0;; ++attempt) {
    const offset_span stable = log(copy_cluster::up_to::last_stable);
    if (stable.to >= end) return stable;
    const std::string cause = "waiting for an open transaction in " + to_string(place_);
    if (attempt == silent_attempts) notice("kafka-cli: copy: " + cause);
    if (target_.options.timeout_given && std::chrono::steady_clock::now() - began >= target_.options.timeout)
      target_.check({client_errc::timed_out, cause});
    target_.pause();
  }
}

bool progress_topic::read_available() {
  if (!exists_) return true;
  const std::int64_t end = log(copy_cluster::up_to::high_watermark).to;
  read_new(log(copy_cluster::up_to::last_stable));
  return position_ >= end;
}

void progress_topic::read_all() {
  read_new(settled_log());
}

void progress_topic::for_each_page(const page_visitor& visit) {
  read(settled_log(), visit);
}

void progress_topic::read_new(offset_span span) {
  read({std::max(span.from, position_), span.to}, [this](std::string_view copy, const progress_page& page) {
    copies_.find(copy)->second.pages[page.partition] = page;
  });
  position_ = span.to;
}

void progress_topic::read(offset_span span, const page_visitor& visit) {
  target_.scan({{place_, span}}, [&](const record_view& record) {
    const std::string_view copy = copy_name_in(record.key());
    const auto watched = copies_.find(copy);
    if (watched == copies_.end() || record.value().is_null()) return true;
    watched->second.written_at = record.timestamp();
    try {
      visit(copy, decode_page(record.value()));
    } catch (const std::runtime_error& wrong) {
      throw std::runtime_error("cannot read the progress at offset " + std::to_string(record.offset()) + " of " +
                               to_string(place_) + ": " + wrong.what());
    }
    return true;
  });
}

}  // namespace kafka::cli::copying
