// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/topic_claims.hpp"

#include <algorithm>
#include <stdexcept>

#include "cli/text/notice.hpp"

namespace kafka::cli::copying {

topic_claims::topic_claims(copy_job& job) : job_(job) {
  for (const std::string& name : std::set<std::string>{job.options.progress_topic, default_progress_topic}) {
    if (job.options.has_own_target || name != job.options.progress_topic) opposite_.emplace_back(job.source, name);
  }
  // The writer is created this early so that it connects while the topics are checked.
  if (!job.options.dry_run) writer_ = std::make_unique<copy_writer>(job, std::nullopt);
}

topic_claims::clock::duration topic_claims::life_sign::silence(std::int64_t last_heartbeat, clock::time_point read_at) {
  if (offset < last_heartbeat) *this = {last_heartbeat, clock::now(), offset.has_value()};
  return read_at - seen_at;
}

std::vector<run_claim> topic_claims::claims_in(const progress_topic& progress, const std::string& copy,
                                               topic_copy& topic) {
  try {
    return progress.claims_of(copy);
  } catch (const std::runtime_error& unreadable) {
    job_.end(topic, unreadable.what());
    return {};
  }
}

void topic_claims::refuse_loops(const topic_list& topics) {
  const auto refuse = [&](progress_topic& progress) {
    for (bool is_known = topics.empty(); !is_known;) {
      const clock::time_point read_at = clock::now();
      progress.read_claims();
      is_known = true;
      for (topic_copy* topic : topics) is_known = judge_loop(progress, *topic, read_at) && is_known;
      if (!is_known) job_.source.pause();
    }
  };
  if (!job_.options.has_own_target) refuse(job_.progress);
  for (progress_topic& progress : opposite_) {
    try {
      refuse(progress);
    } catch (const error& failure) {
      if (failure != broker_errc::topic_authorization_failed) throw;
    }
  }
}

bool topic_claims::judge_loop(progress_topic& progress, topic_copy& topic, clock::time_point read_at) {
  // If this copy's target does not exist, a process that copies in the opposite direction has lost its source and will
  // stop, so records cannot loop. A copy with --follow is checked anyway.
  if (!job_.options.follows && (topic.target.partitions.empty() || topic.to_create)) return true;
  const std::string back = copy_name(job_.target.description.cluster_id, topic.target.name, topic.source.name);
  for (const run_claim& claim : claims_in(progress, back, topic)) {
    // Records loop only if the process in the opposite direction is still copying, and that process or this one has
    // --follow.
    if (claim.has_ended || claim.run == job_.run || !(claim.follows || job_.options.follows)) continue;
    life_sign& sign = opposite_runs_[claim.run];
    if (sign.silence(progress.heartbeat_of(claim.run).first, read_at) >= 3 * run_heartbeat::interval) continue;
    job_.inform("kafka-cli: copy: checking whether a run in the other direction is alive");
    if (!sign.has_changed) return false;
    job_.end(topic,
             "another run copies " + topic.target.name + " in the other direction, so records would loop; stop it");
  }
  return true;
}

void topic_claims::recheck_loops() {
  if (!heartbeat_ || !heartbeat_->has_lapsed) return;
  refuse_loops(job_.active(topic_stage::held));
  heartbeat_->has_lapsed = false;
}

void topic_claims::leave_idle() {
  if (job_.options.follows || job_.options.cuts_over || !job_.progress.is_current()) return;
  const auto is_copied = [](const auto& each) {
    const partition_copy& part = each.second;
    return part.page == part.stored && !part.page.may_repeat && part.page.next >= part.end;
  };
  const auto is_over = [](const run_claim& claim) { return claim.has_ended && claim.failure.empty(); };
  for (topic_copy* topic : job_.in_stage(topic_stage::selected)) {
    const std::vector<run_claim> claims = claims_in(job_.progress, topic->name, *topic);
    if (!claims.empty() && std::ranges::all_of(claims, is_over) && std::ranges::all_of(topic->partitions, is_copied))
      job_.advance({topic}, topic_stage::idle);
  }
}

void topic_claims::take_over() {
  claim_new_topics();
  verify();
  refuse_loops(job_.in_stage(topic_stage::claimed));
  await_release();

  // The run that wrote pages of version 1 has left no claim. If it was killed, its transaction may still be open.
  const auto has_version_1 = [](const auto& each) { return each.second.stored && each.second.stored->version == 1; };
  std::set<std::string> ids, unclaimed_ids;
  entries tombstones;
  for (topic_copy* topic : job_.active(topic_stage::claimed)) {
    const std::string copy_id = job_.options.progress_topic + ':' + topic->name;
    if (std::ranges::any_of(topic->partitions, has_version_1)) unclaimed_ids.insert(copy_id);
    for (const run_claim& claim : claims_in(job_.progress, topic->name, *topic)) {
      if (claim.run == job_.run) continue;
      tombstones[claim_key(topic->name, claim.run)];
      if (!claim.has_ended) tombstones[claim_key(heartbeats, claim.run)];
      if (claim.has_ended || !claim.has_transactions) continue;
      for (const compression codec :
           {compression::none, compression::gzip, compression::snappy, compression::lz4, compression::zstd})
        ids.insert(claim.uses_copy_id ? copy_id : transactional_id(job_.options, claim.run, codec));
    }
  }
  fence(ids, true);
  fence(unclaimed_ids, *job_.uses_transactions);
  write(tombstones);
  job_.advance(job_.in_stage(topic_stage::claimed), topic_stage::held);
}

void topic_claims::claim_new_topics() {
  const topic_list topics = job_.in_stage(topic_stage::admitted);
  if (topics.empty()) return;
  if (!job_.progress.is_new()) job_.progress.read_claims();
  entries claims;
  for (topic_copy* topic : topics) {
    topic->claim = {.run = job_.run,
                    .turn = job_.progress.claims_end(),
                    .follows = job_.options.follows,
                    .has_transactions = *job_.uses_transactions};
    claims[claim_key(topic->name, job_.run)] = encode_claim(*topic->claim);
  }
  const clock::time_point began = clock::now();
  write(claims);
  write_time_ = std::min<clock::duration>(clock::now() - began, std::chrono::seconds(30));
  if (!heartbeat_) heartbeat_.emplace(job_, write_time_);
  if (!*job_.uses_transactions)
    heartbeat_->urgent_from = std::min(heartbeat_->urgent_from.load(), clock::now() + lease);
  job_.advance(topics, topic_stage::claimed);

  // Warn if a one-time copy without --cut-over replaces a process that copies with --follow. Do so before the progress
  // topic is read again, because that process marks its `run_claim` as ended as soon as it notices the takeover.
  const auto is_following = [](const run_claim& claim) { return claim.follows && !claim.has_ended; };
  std::vector<std::string> names;
  for (topic_copy* topic : topics) {
    if (std::ranges::any_of(claims_in(job_.progress, topic->name, *topic), is_following))
      names.push_back(topic->source.name);
  }
  if (names.empty() || job_.options.follows || job_.options.cuts_over) return;
  job_.warn("no longer followed, because this run takes over: " + list_names(names) +
            "; repeat this command to copy later records");
}

void topic_claims::verify() {
  const clock::time_point began = clock::now();
  job_.progress.read_claims(job_.uses_transactions == false);
  for (topic_copy* topic : job_.active(topic_stage::claimed)) {
    bool is_listed = false, is_outranked = false;
    for (const run_claim& claim : claims_in(job_.progress, topic->name, *topic)) {
      is_listed = is_listed || claim.run == job_.run;
      is_outranked = is_outranked || (!claim.has_ended && claim.outranks(*topic->claim));
    }
    if (!is_listed || is_outranked)
      job_.end(*topic, "another run has taken over the copy of " + topic->source.name, topic_stage::taken_over);
  }
  verified_at_ = began;
  const auto is_unreleased = [](const auto& each) { return each.second.claim && each.second.has_ended(); };
  if (heartbeat_ && !*job_.uses_transactions && std::ranges::none_of(job_.topics, is_unreleased))
    heartbeat_->urgent_from = began + lease;
}

void topic_claims::renew(clock::duration age_max) {
  if (!*job_.uses_transactions && clock::now() - verified_at_ > age_max) verify();
}

void topic_claims::fence(const std::set<std::string>& ids, bool is_required) {
  if (ids.empty()) return;
  // Fencing takes a request for each id, and creates the ids that do not exist, so leave out the ids that the
  // coordinators do not know. Brokers before 3.0 lack DescribeTransactions; all ids are fenced there.
  std::set<std::string> used = ids;
  error ignored;
  for (const transaction_description& each :
       job_.target.admin->describe_transactions({ids.begin(), ids.end()}, ignored)) {
    if (each.failure == broker_errc::transactional_id_not_found) used.erase(each.transactional_id);
  }
  while (!used.empty()) {
    // Fence at most 50 ids at a time, because each call must end within --timeout.
    std::vector<std::string> some;
    while (!used.empty() && some.size() < 50) some.push_back(used.extract(used.begin()).value());
    error failure;
    for (const fenced_producer& each : job_.target.admin->fence_producers(some, failure)) {
      if (!failure) failure = each.failure;
    }
    if (failure && !is_required) return;
    if (failure) job_.target.check(failure.with_context("cannot stop an earlier run"));
  }
}

void topic_claims::await_release() {
  std::map<std::string, life_sign> signs;
  const clock::time_point began = clock::now();
  const auto may_write = [&](const run_claim& claim) {
    if (claim.run == job_.run || claim.has_ended || claim.has_transactions) return false;
    const auto [heartbeat, is_stalled] = job_.progress.heartbeat_of(claim.run);
    life_sign& sign = signs[claim.run];
    // Fail only if the other process still sends a heartbeat after --timeout has passed. If it has fallen silent, keep
    // waiting until it counts as dead, even beyond --timeout.
    if (job_.target.options.timeout_given && sign.has_changed && sign.seen_at > began + job_.target.options.timeout)
      job_.target.check({client_errc::timed_out, "an earlier run without transactions is still writing"});
    // The other process may send records for the duration `lease` after it last checked for a takeover. Waiting twice
    // as long lets its last requests reach the brokers.
    return sign.silence(heartbeat, verified_at_) <
           2 * lease + 3 * write_time_ + std::chrono::seconds(is_stalled ? 30 : 0);
  };
  for (;; verify()) {
    // While waiting, release the `run_claim` of each topic that this process no longer copies. Otherwise two processes
    // could each wait for the other to release a topic.
    release_ended();
    std::ptrdiff_t writing = 0;
    for (topic_copy* topic : job_.in_stage(topic_stage::claimed))
      writing += std::ranges::count_if(claims_in(job_.progress, topic->name, *topic), may_write);
    if (writing == 0) return;
    job_.inform("kafka-cli: copy: waiting a moment for an earlier run without transactions to stop");
    job_.target.pause();
  }
}

void topic_claims::release_all() {
  try {
    release(true);
  } catch (const error& failure) {
    notice("kafka-cli: copy: the next run will take this one for killed: " + failure.message());
  }
}

void topic_claims::release(bool all) {
  // Stop the heartbeats if this process copies no topic any more. It may never be able to mark its `run_claim` records
  // as ended, and a process that takes over would wait for as long as heartbeats arrive.
  const bool falls_silent = heartbeat_ && (all || job_.active().empty());
  const bool has_heartbeats = falls_silent && heartbeat_->stop();
  if (falls_silent) heartbeat_.reset();
  // Do not mark the `run_claim` records as ended while a transaction may be open or a request has no response. The next
  // copy process then still fences this one, or waits for its requests.
  if (!job_.unsettled.empty()) return;
  topic_list due;
  entries records;
  if (has_heartbeats) records[claim_key(heartbeats, job_.run)];
  for (auto& [name, topic] : job_.topics) {
    if (!topic.claim || !(all || topic.has_ended())) continue;
    due.push_back(&topic);
    topic.claim->has_ended = true;
    if (topic.stage() != topic_stage::taken_over) topic.claim->failure = topic.cause;
    records[claim_key(topic.name, job_.run)] = encode_claim(*topic.claim);
  }
  write(records, all ? std::optional(job_.interrupted.closing_time()) : std::nullopt);
  for (topic_copy* topic : due) topic->claim.reset();
}

void topic_claims::write(const entries& records, std::optional<std::chrono::milliseconds> patience) {
  if (records.empty()) return;
  // Take the writer out of `writer_`, so that an exception destroys it together with its unsent records.
  std::unique_ptr<copy_writer> writer = std::move(writer_);
  if (!writer) {
    writer = std::make_unique<copy_writer>(job_, std::nullopt);
    if (patience) job_.target.check(writer->await_topics({job_.options.progress_topic}, *patience));
  }
  for (const auto& [key, value] : records) writer->send_progress(key, value);
  writer->flush(patience);
  for (const auto& [key, value] : records) job_.progress.note_claim(key, value);
  if (!job_.options.follows) writer_ = std::move(writer);
}

}  // namespace kafka::cli::copying
