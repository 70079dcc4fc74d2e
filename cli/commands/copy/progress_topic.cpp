// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/progress_topic.hpp"

#include <algorithm>
#include <chrono>
#include <stdexcept>

#include "cli/text/notice.hpp"

namespace kafka::cli::copying {

bool progress_topic::exists() {
  exists_ = exists_ || !cluster_.describe({place_.topic}).at(0).partitions.empty();
  return exists_;
}

void progress_topic::check() {
  const std::string& name = place_.topic;
  try {
    if (!exists()) return create(true);
  } catch (const error& failure) {
    throw failure.with_context("cannot store the progress in " + name + " (--progress-topic selects another topic)");
  }
  const std::string policy = setting_of(settings_in(cluster_.configs_of({name}).at(0)), "cleanup.policy");
  if (!policy.empty() && policy != "compact")
    throw std::runtime_error("the progress topic " + name + " must have cleanup.policy=compact, but has " + policy);
}

void progress_topic::create(bool validate_only) {
  // Each run reads the active segment, which is never compacted.
  const new_topic wanted{
      .name = place_.topic,
      .partitions = 1,
      .replication_factor = static_cast<std::int16_t>(std::min<std::size_t>(cluster_.description.brokers.size(), 3)),
      .configs = {{"cleanup.policy", "compact"}, {"segment.bytes", "52428800"}}};
  const error failure = cluster_.admin->create_topics({wanted}, validate_only).at(0).failure;
  if (failure != broker_errc::topic_already_exists) cluster_.check(failure);
}

void progress_topic::create_if_missing() {
  if (!exists_) create(false);
  exists_ = true;
}

offset_span progress_topic::log(copy_cluster::up_to end) {
  return cluster_.logs_of({place_}, end).at(place_);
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
    if (cluster_.options.timeout_given && std::chrono::steady_clock::now() - began >= cluster_.options.timeout)
      cluster_.check({client_errc::timed_out, cause});
    cluster_.pause();
  }
}

bool progress_topic::read_available() {
  if (!exists()) return true;
  const std::int64_t end = log(copy_cluster::up_to::high_watermark).to;
  read_new(log(copy_cluster::up_to::last_stable));
  return pages_end_ >= end;
}

void progress_topic::read_all() {
  read_new(settled_log());
}

void progress_topic::read_new(offset_span span) {
  cluster_.scan({{place_, {std::max(span.from, pages_end_), span.to}}},
                [this](const topic_partition&, const record_view& record) {
                  if (const auto run = run_in(record.key())) {
                    note_claim(record, *run);
                  } else if (!record.value().is_null()) {
                    stored_copy& copy = copies_[std::string(copy_name_in(record.key()))];
                    copy.written_at = record.timestamp();
                    copy.pages[std::string(partition_in(record.key()))] = {record.offset(), record.value().str()};
                  }
                  return true;
                });
  pages_end_ = std::max(pages_end_, span.to);
  claims_end_ = std::max(claims_end_, pages_end_);
}

void progress_topic::read_claims() {
  if (!exists()) return;
  const offset_span span = log(copy_cluster::up_to::high_watermark);
  const auto note = [this](const topic_partition&, const record_view& record) {
    if (const auto run = run_in(record.key())) note_claim(record, *run);
    return true;
  };
  cluster_.scan({{place_, {std::max(span.from, claims_end_), span.to}}}, note, nullptr,
                copy_cluster::up_to::high_watermark);
  claims_end_ = std::max(claims_end_, span.to);
}

void progress_topic::note_claim(const record_view& record, std::string_view run) {
  if (record.offset() < claims_end_) return;
  auto& claims = copies_[std::string(copy_name_in(record.key()))].claims;
  if (record.value().is_null()) {
    claims.erase(std::string(run));
  } else {
    claims[std::string(run)] = {record.offset(), record.value().str()};
  }
}

void progress_topic::skip_pages(std::vector<offset_span> spans) {
  std::ranges::sort(spans, {}, &offset_span::from);
  for (const offset_span& each : spans) {
    if (each.from == claims_end_) claims_end_ = each.to;
  }
}

const progress_topic::stored_copy& progress_topic::stored(const std::string& copy) const {
  static const stored_copy nothing;
  const auto found = copies_.find(copy);
  return found == copies_.end() ? nothing : found->second;
}

template <class Decoded>
Decoded progress_topic::decode(Decoded (*decoder)(std::string_view), std::int64_t offset, std::string_view text) const {
  try {
    return decoder(text);
  } catch (const std::runtime_error& wrong) {
    throw std::runtime_error("cannot read the progress at offset " + std::to_string(offset) + " of " +
                             to_string(place_) + ": " + wrong.what());
  }
}

progress_topic::last_pages progress_topic::pages_of(const std::string& copy) const {
  last_pages pages;
  for (const auto& [partition, record] : stored(copy).pages) {
    const progress_page page = decode(decode_page, record.offset, record.text);
    pages[page.partition] = page;
  }
  return pages;
}

std::vector<run_claim> progress_topic::claims_of(const std::string& copy) const {
  std::vector<run_claim> claims;
  for (const auto& [run, record] : stored(copy).claims)
    claims.push_back(decode(decode_claim, record.offset, record.text));
  return claims;
}

void progress_topic::for_each_page(const std::set<std::string_view>& copies, const page_visitor& visit) {
  cluster_.scan({{place_, settled_log()}}, [&](const topic_partition&, const record_view& record) {
    const std::string_view copy = copy_name_in(record.key());
    if (copies.contains(copy) && !run_in(record.key()) && !record.value().is_null())
      visit(copy, decode(decode_page, record.offset(), record.value()));
    return true;
  });
}

}  // namespace kafka::cli::copying
