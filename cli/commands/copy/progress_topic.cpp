// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/progress_topic.hpp"

#include <algorithm>
#include <chrono>
#include <stdexcept>

#include "cli/text/notice.hpp"

namespace kafka::cli::copying {
namespace {

bool may_still_write(std::string_view claim_text) {
  try {
    const run_claim claim = decode_claim(claim_text);
    return !claim.has_ended && !claim.has_transactions;
  } catch (const std::runtime_error&) {
    return false;  // a damaged run_claim that is being deleted must not stop any copy
  }
}

}  // namespace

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
  // Segments are small, because each start of the command reads the whole topic, and the active segment is never
  // compacted.
  const new_topic wanted{
      .name = place_.topic,
      .partitions = 1,
      .replication_factor = static_cast<std::int16_t>(std::min<std::size_t>(cluster_.description.brokers.size(), 3)),
      .configs = {{"cleanup.policy", "compact"}, {"segment.bytes", "52428800"}}};
  const error failure = cluster_.admin->create_topics({wanted}, validate_only).at(0).failure;
  if (failure != broker_errc::topic_already_exists) cluster_.check(failure);
  is_new_ = !failure && !validate_only;
}

void progress_topic::create_if_missing() {
  if (!exists_) create(false);
  exists_ = true;
}

offset_span progress_topic::log(copy_cluster::up_to end) {
  return cluster_.logs_of({place_}, end).at(place_);
}

offset_span progress_topic::settled_log(std::chrono::milliseconds timeout) {
  const offset_span whole = log(copy_cluster::up_to::high_watermark);
  const auto began = std::chrono::steady_clock::now();
  constexpr int silent_attempts = 20;
  for (int attempt = 0;; ++attempt) {
    const offset_span stable = whole.to == pages_end_ ? whole : log(copy_cluster::up_to::last_stable);
    const auto waited = std::chrono::floor<std::chrono::milliseconds>(std::chrono::steady_clock::now() - began);
    is_current_ = stable.to >= whole.to;
    if (is_current_ || waited >= timeout) return stable;
    const std::string cause = "waiting for an open transaction in " + to_string(place_);
    if (attempt == silent_attempts) notice("kafka-cli: copy: " + cause);
    if (cluster_.options.timeout_given && waited >= cluster_.options.timeout)
      cluster_.check({client_errc::timed_out, cause});
    cluster_.pause();
  }
}

void progress_topic::read_available(std::chrono::milliseconds timeout) {
  if (!exists()) return;
  skip_written();
  const offset_span span = settled_log(timeout);
  const auto note = [this](const topic_partition&, const record_view& record) {
    if (run_in(record.key())) {
      if (record.offset() >= claims_end_) note_claim(record.key(), record.value(), record.offset());
    } else if (!record.value().is_null()) {
      stored_copy& copy = copies_[std::string(copy_name_in(record.key()))];
      copy.written_at = record.timestamp();
      copy.pages[std::string(partition_in(record.key()))] = {record.offset(), record.value().str()};
      if (record.batch().producer_id >= 0) copy.producers.insert(record.batch().producer_id);
    }
    return true;
  };
  cluster_.scan({{place_, {std::max(span.from, pages_end_), span.to}}}, note);
  pages_end_ = std::max(pages_end_, span.to);
  claims_end_ = std::max(claims_end_, pages_end_);
}

void progress_topic::read_claims(bool is_regular) {
  if (!exists()) return;
  const offset_span span = log(copy_cluster::up_to::high_watermark);
  skip_written();
  const auto note = [this](const topic_partition&, const record_view& record) {
    if (run_in(record.key())) note_claim(record.key(), record.value(), record.offset());
    return true;
  };
  const auto now = std::chrono::steady_clock::now();
  if (now > others_wrote_at_ + std::chrono::seconds(15)) claims_reader_.reset();
  if (span.to > claims_end_) others_wrote_at_ = now;
  cluster_.scan({{place_, {std::max(span.from, claims_end_), span.to}}}, note, nullptr,
                copy_cluster::up_to::high_watermark, is_regular ? &claims_reader_ : nullptr);
  claims_end_ = std::max(claims_end_, span.to);
}

void progress_topic::note_claim(std::string_view key, bytes_view value, std::int64_t offset) {
  stored_copy& copy = copies_[std::string(copy_name_in(key))];
  const std::string run(run_in(key).value());
  const auto earlier = copy.claims.extract(run);
  if (!value.is_null()) {
    copy.claims[run] = {offset, value.str()};
  } else if (earlier && copy_name_in(key) != heartbeats && may_still_write(earlier.mapped().text)) {
    copy.has_killed_run = true;
  }
}

void progress_topic::note_written(offset_span span, bool has_pages) {
  // Limit the size of `written_`. It is emptied only when the progress topic is read, which a copy with transactions
  // may not do again for months. A span that is not noted is merely fetched later.
  constexpr std::size_t spans_max = 1000;
  const std::lock_guard lock(written_mutex_);
  if (written_.size() < spans_max) written_[span.from] = {span.to, has_pages};
}

void progress_topic::skip_written() {
  const std::lock_guard lock(written_mutex_);
  for (const auto& [from, rest] : std::exchange(written_, {})) {
    if (from == claims_end_) claims_end_ = rest.first;
    if (from == pages_end_ && !rest.second) pages_end_ = rest.first;
  }
}

std::pair<std::int64_t, bool> progress_topic::heartbeat_of(const std::string& run) const {
  const auto& runs = stored(heartbeats).claims;
  if (!runs.contains(run)) return {-1, false};
  return {runs.at(run).offset, decode(decode_heartbeat, runs.at(run).offset, runs.at(run).text)};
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
  cluster_.scan({{place_, settled_log(std::chrono::milliseconds::max())}},
                [&](const topic_partition&, const record_view& record) {
                  const std::string_view copy = copy_name_in(record.key());
                  if (copies.contains(copy) && !run_in(record.key()) && !record.value().is_null())
                    visit(copy, decode(decode_page, record.offset(), record.value()));
                  return true;
                });
}

}  // namespace kafka::cli::copying
