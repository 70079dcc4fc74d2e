// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/topic_claims.hpp"

#include <algorithm>
#include <stdexcept>

#include "cli/commands/copy/copy_writer.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli::copying {

topic_claims::topic_claims(copy_job& job) : job_(job) {
  for (const std::string& name : std::set<std::string>{job.options.progress_topic, default_progress_topic}) {
    if (job.options.has_own_target || name != job.options.progress_topic) opposite_.emplace_back(job.source, name);
  }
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
  if (topics.empty()) return;
  const auto refuse = [&](const progress_topic& progress) {
    for (topic_copy* topic : topics) {
      const std::string back = copy_name(job_.target.description.cluster_id, topic->target.name, topic->source.name);
      for (const run_claim& claim : claims_in(progress, back, *topic)) {
        if (claim.has_ended || claim.run == job_.run || !(claim.follows || job_.options.follows)) continue;
        job_.end(*topic, "another run copies " + topic->target.name +
                             " in the other direction, so records would loop; stop it, or if it was killed, repeat it "
                             "without --follow");
      }
    }
  };
  if (!job_.options.has_own_target) refuse(job_.progress);
  for (progress_topic& progress : opposite_) {
    try {
      progress.read_claims();
    } catch (const error& failure) {
      if (failure != broker_errc::topic_authorization_failed) throw;
    }
    refuse(progress);
  }
}

void topic_claims::take_over() {
  claim_new_topics();
  verify();
  refuse_loops(job_.in_stage(topic_stage::claimed));
  release_ended();

  std::set<std::string> ids;
  std::vector<entry> tombstones;
  for (topic_copy* topic : job_.active()) {
    for (const run_claim& claim : claims_in(job_.progress, topic->name, *topic)) {
      if (claim.run == job_.run) continue;
      tombstones.push_back({claim_key(topic->name, claim.run), std::nullopt});
      if (claim.has_ended || !claim.has_transactions) continue;
      for (const compression codec :
           {compression::none, compression::gzip, compression::snappy, compression::lz4, compression::zstd})
        ids.insert(transactional_id(job_.options, claim.run, codec));
    }
  }
  fence(ids, true);
  fence(ids_of_older_release(job_.in_stage(topic_stage::claimed)), *job_.uses_transactions);
  await_release();
  write(tombstones);
  job_.advance_to(topic_stage::held);
}

void topic_claims::claim_new_topics() {
  const topic_list topics = job_.in_stage(topic_stage::admitted);
  if (topics.empty()) return;
  job_.progress.read_claims();
  const run_claim claim{.run = job_.run,
                        .turn = job_.progress.claims_end(),
                        .follows = job_.options.follows,
                        .has_transactions = *job_.uses_transactions};
  std::vector<entry> entries;
  entries.reserve(topics.size());
  for (const topic_copy* topic : topics) entries.push_back({claim_key(topic->name, job_.run), encode_claim(claim)});
  write(entries);
  for (topic_copy* topic : topics) topic->claim = claim;
  job_.advance_to(topic_stage::claimed);
  if (!job_.options.follows) warn_about_followers(topics);
}

/// Call it before the claims are read again, because a follower ends its claim as soon as it sees that of this run.
void topic_claims::warn_about_followers(const topic_list& topics) {
  const auto is_following = [](const run_claim& claim) { return claim.follows && !claim.has_ended; };
  std::vector<std::string> names;
  for (topic_copy* topic : topics) {
    if (std::ranges::any_of(claims_in(job_.progress, topic->name, *topic), is_following))
      names.push_back(topic->source.name);
  }
  if (names.empty()) return;
  job_.warn("no longer followed, because this run takes over: " + list_names(names) +
            "; repeat this command to copy later records");
}

void topic_claims::verify() {
  const clock::time_point began = clock::now();
  job_.progress.read_claims();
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
}

void topic_claims::renew(clock::duration age_max) {
  if (!*job_.uses_transactions && clock::now() - verified_at_ > age_max) verify();
}

void topic_claims::try_renew() {
  try {
    renew(lease / 4);
  } catch (const error&) {
    return;  // the producer's own retries repeat no record, unlike those of a new one
  }
}

/// A run of 0.6.0 has an id for each topic, and starts its producer before it reads the progress. So it either has
/// that id by now, or fails at the claim.
std::set<std::string> topic_claims::ids_of_older_release(const topic_list& topics) {
  std::set<std::string> ids;
  for (const topic_copy* topic : topics) {
    std::int64_t version = 0;
    for (const auto& [number, part] : topic->partitions)
      version = std::max(version, part.stored ? part.stored->version : 0);
    // Without a sign of transactions, the cluster may have no coordinator to ask.
    if (version == 1 || (version == 0 && *job_.uses_transactions))
      ids.insert(job_.options.progress_topic + ':' + topic->name);
  }
  return ids;
}

void topic_claims::fence(const std::set<std::string>& ids, bool is_required) {
  if (ids.empty()) return;
  // Fencing takes a request for each id, and creates those that do not exist. Brokers before 3.0 cannot be asked.
  std::set<std::string> used = ids;
  error ignored;
  for (const transaction_description& each :
       job_.target.admin->describe_transactions({ids.begin(), ids.end()}, ignored)) {
    if (each.failure == broker_errc::transactional_id_not_found) used.erase(each.transactional_id);
  }
  while (!used.empty()) {
    // Each call must end within --timeout.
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
  const auto may_write = [this](topic_copy* topic) {
    return std::ranges::any_of(claims_in(job_.progress, topic->name, *topic), [this](const run_claim& claim) {
      return claim.run != job_.run && !claim.has_ended && !claim.has_transactions;
    });
  };
  // The second half is for the requests that it has sent by then.
  const clock::time_point deadline = clock::now() + 2 * lease;
  while (clock::now() < deadline && std::ranges::any_of(job_.active(), may_write)) {
    job_.inform("kafka-cli: copy: waiting a moment for an earlier run without transactions to stop");
    job_.target.pause();
    verify();
  }
}

void topic_claims::release_ended() {
  release(false);
}

void topic_claims::release_all() {
  try {
    release(true);
  } catch (const error& failure) {
    notice("kafka-cli: copy: the next run will take this one for killed: " + failure.message());
  }
}

void topic_claims::release(bool all) {
  // The next run must still fence this one, to abort the transaction.
  if (!job_.open_transactions.empty()) return;
  topic_list due;
  std::vector<entry> entries;
  for (auto& [name, topic] : job_.topics) {
    if (!topic.claim || !(all || topic.has_ended())) continue;
    due.push_back(&topic);
    topic.claim->has_ended = true;
    if (topic.stage() != topic_stage::taken_over) topic.claim->failure = topic.cause;
    entries.push_back({claim_key(topic.name, job_.run), encode_claim(*topic.claim)});
  }
  write(entries, all ? std::optional(job_.interrupted.closing_time()) : std::nullopt);
  for (topic_copy* topic : due) topic->claim.reset();
}

void topic_claims::write(const std::vector<entry>& entries, std::optional<std::chrono::milliseconds> patience) {
  if (entries.empty()) return;
  copy_writer writer(job_, std::nullopt);
  if (patience) job_.target.check(writer.await_topics({job_.options.progress_topic}, *patience));
  for (const entry& each : entries) writer.send_progress(each.key, each.value);
  writer.flush(patience);
}

}  // namespace kafka::cli::copying
