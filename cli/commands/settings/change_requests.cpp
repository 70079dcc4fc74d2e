// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/settings/change_requests.hpp"

#include <algorithm>
#include <map>
#include <span>
#include <stdexcept>
#include <utility>

#include "base/syntax/phrases.hpp"
#include "cli/commands/settings/acl_risks.hpp"
#include "cli/commands/settings/report.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli::settings {
namespace {

/// Changes of one stage.
using change_batch = std::span<const change>;

bool is_acl(const change& one) {
  return one.step >= stage::add_acls;
}

std::vector<change_batch> batches_of(const change_plan& plan) {
  // A controller takes 10,000 records in a request, but would not create that many partitions within --timeout.
  constexpr std::size_t weight_max = 1000;
  std::vector<change_batch> out;
  for (change_batch rest : plan.stages) {
    while (!rest.empty()) {
      std::size_t size = 1;
      for (std::size_t weight = rest[0].weight; size < rest.size() && weight + rest[size].weight <= weight_max; ++size)
        weight += rest[size].weight;
      // The ACLs of a resource stay together, because some of them alone can lock the other principals out.
      if (size < rest.size() && is_acl(rest[0]) && !is_same_resource(rest[0].acl, rest[size].acl)) {
        while (is_same_resource(rest[size - 1].acl, rest[size].acl)) --size;
      }
      out.push_back(rest.first(size));
      rest = rest.subspan(size);
    }
  }
  return out;
}

template <class Make>
auto request_items(change_batch batch, Make make) {
  std::vector<decltype(make(batch[0]))> out(batch.size());
  for (std::size_t index = 0; index < batch.size(); ++index) out[index] = make(batch[index]);
  return out;
}

template <class Result>
std::vector<error> failures_of(const std::vector<Result>& results) {
  std::vector<error> out(results.size());
  for (std::size_t index = 0; index < results.size(); ++index) out[index] = results[index].failure;
  return out;
}

new_topic as_new_topic(const change& one) {
  new_topic topic{one.topic, one.declared->partitions, one.declared->replicas};
  for (const config_change& each : one.configs) topic.configs.emplace_back(each.name, each.value);
  return topic;
}

config_alteration as_alteration(const change& one) {
  return {{config_resource::kind::topic, one.topic}, one.configs};
}

new_partitions as_new_partitions(const change& one) {
  return {one.topic, one.declared->partitions};
}

acl_filter as_exact_filter(const change& one) {
  const acl_binding& acl = one.acl;
  return {acl.type, acl.name, acl.pattern, acl.principal, acl.host, acl.operation, acl.permission};
}

/// The outcome of each change of topics or quotas.
std::vector<error> send_settings(admin& client, change_batch batch, bool validate_only) {
  switch (batch[0].step) {
    case stage::create_topics:
      return failures_of(client.create_topics(request_items(batch, as_new_topic), validate_only));
    case stage::alter_topics:
      return failures_of(client.alter_configs(request_items(batch, as_alteration), validate_only));
    case stage::add_partitions:
      return failures_of(client.create_partitions(request_items(batch, as_new_partitions), validate_only));
    default:
      return failures_of(
          client.alter_quotas(request_items(batch, [](const change& one) { return one.quota; }), validate_only));
  }
}

/// Under a controller_mutation_rate, creating topics can take minutes, and validating them takes as long.
std::vector<error> send_settings(admin& client, change_batch batch, bool validate_only, bool outlasts_quota) {
  std::vector<error> results = send_settings(client, batch, validate_only);
  const auto is_throttled = [](const error* why) {
    return why->underlying_code() == broker_errc::throttling_quota_exceeded;
  };
  for (bool is_waiting = false; outlasts_quota;) {
    std::vector<change> late;
    std::vector<error*> places;
    for (std::size_t index = 0; index < batch.size(); ++index) {
      if (results[index] != client_errc::timed_out) continue;
      late.push_back(batch[index]);
      places.push_back(&results[index]);
    }
    // The throttle time may have ended just before the timeout, so one more attempt follows it.
    const bool was_waiting = std::exchange(is_waiting, std::ranges::any_of(places, is_throttled));
    if (late.empty() || !(is_waiting || was_waiting)) break;
    if (is_waiting) notice("waiting: a quota delays " + counted(late.size(), "change"));
    const std::vector<error> later = send_settings(client, late, validate_only);
    for (std::size_t index = 0; index < later.size(); ++index) *places[index] = later[index];
  }
  return results;
}

std::vector<error> send_acls(admin& client, change_batch batch) {
  if (batch[0].step < stage::remove_acls)
    return failures_of(client.create_acls(request_items(batch, [](const change& one) { return one.acl; })));
  std::vector<acl_deletion> deletions = client.delete_acls(request_items(batch, as_exact_filter));
  for (acl_deletion& each : deletions) {
    if (!each.failure && !each.rules.empty()) each.failure = each.rules[0].failure;
  }
  return failures_of(deletions);
}

/// Whether the cluster may have made the change despite this error.
bool is_undecided(const error& failure) {
  return failure == client_errc::closed || failure == client_errc::timed_out || failure.retriable();
}

/// What to do about a rejected setting that an export of an older cluster can contain.
const char* remedy_for(std::string_view key) {
  if (key == "message.format.version" || key == "message.downconversion.enable")
    return "; Kafka 4 has removed this setting, so delete it from the file";
  if (key == "message.timestamp.difference.max.ms")
    return "; for Kafka 4, replace it with message.timestamp.before.max.ms and message.timestamp.after.max.ms";
  return "";
}

/// How many rejected topics have each wrong `key: value`.
using setting_counts = std::map<std::string, std::size_t>;
/// Further topics are only counted, so that a setting that hundreds share does not hide the other problems.
constexpr std::size_t repeats_max = 3;

/// Brokers reject a topic's settings as a whole. This adds them one by one, to report each wrong one with its line.
/// Returns whether it found any.
bool report_wrong_settings(admin& client, const change& rejected, const error& why, setting_counts& wrong,
                           problem_log& problems) {
  constexpr std::size_t trials_max = 100;
  if (why != broker_errc::invalid_config) return false;
  bool is_repeated = false;
  for (const config_change& each : rejected.configs) {
    const auto known = wrong.find(each.name + ": " + each.value);
    if (known == wrong.end() || known->second < repeats_max) continue;
    ++known->second;
    problems.add_unshown();
    is_repeated = true;
  }
  if (is_repeated) return true;
  if (problems.is_full() || rejected.configs.size() > trials_max) return false;
  change trial = rejected;
  std::vector<config_change> suspects = std::exchange(trial.configs, {});
  // A setting may be valid only together with a later one, so it gets a second trial.
  for (const bool is_final : {false, true}) {
    for (const config_change& each : std::exchange(suspects, {})) {
      trial.configs.push_back(each);
      const error failure = send_settings(client, {&trial, 1}, true).at(0);
      if (is_undecided(failure)) throw error(failure);
      if (failure != broker_errc::invalid_config) continue;
      trial.configs.pop_back();
      suspects.push_back(each);
      if (!is_final) continue;
      const bool is_declared = each.what == config_change::operation::set;
      if (is_declared) ++wrong[each.name + ": " + each.value];
      problems.add(is_declared ? rejected.declared->configs.at(each.name).where : rejected.where,
                   failure.message() + remedy_for(each.name));
    }
  }
  return !suspects.empty();
}

const origin& origin_of(const change& rejected, const error& why) {
  if (rejected.declared && why == broker_errc::invalid_replication_factor) return rejected.declared->replicas_at;
  if (rejected.declared && why == broker_errc::invalid_partitions) return rejected.declared->partitions_at;
  return rejected.where;
}

/// The outcomes of the changes that were sent.
struct outcomes {
  void add(const change& one, const error& failure) {
    if (!failure) {
      done.push_back(one.title);
    } else if (is_undecided(failure)) {
      undecided.push_back(one.title);
      cause = failure;
    } else {
      failed.push_back(one.title + ": " + failure.what());
    }
  }

  [[noreturn]] void report(std::size_t planned, bool was_interrupted) const {
    for (const std::string& each : done) print_warning("done: " + each);
    for (const std::string& each : undecided) print_warning("unknown: " + each);
    for (const std::string& each : failed) print_warning("failed: " + each);
    const std::size_t unsent = planned - done.size() - undecided.size() - failed.size();
    throw std::runtime_error((was_interrupted ? "interrupted; "
                              : cause         ? cause.message() + "; "
                                              : "") +
                             std::to_string(done.size()) + " of " + counted(planned, "change") + " done, " +
                             std::to_string(failed.size()) + " failed, " + std::to_string(undecided.size()) +
                             " unknown, " + std::to_string(unsent) +
                             " not attempted; run the command again to complete it");
  }

  std::vector<std::string> done;
  std::vector<std::string> undecided;
  std::vector<std::string> failed;
  /// Why no further request is worth waiting for.
  error cause;
};

}  // namespace

void validate_changes(admin& client, const change_plan& plan, bool is_dry_run, bool outlasts_quota) {
  problem_log problems;
  setting_counts wrong;
  std::size_t forbidden = 0;
  for (const change_batch batch : batches_of(plan)) {
    if (is_acl(batch[0])) break;
    const std::vector<error> results = send_settings(client, batch, true, outlasts_quota);
    for (std::size_t index = 0; index < batch.size(); ++index) {
      const error& why = results.at(index);
      if (!why) continue;
      if (is_undecided(why)) throw why.with_context("nothing was changed");
      if (is_dry_run &&
          (why == broker_errc::topic_authorization_failed || why == broker_errc::cluster_authorization_failed)) {
        ++forbidden;
      } else if (!report_wrong_settings(client, batch[index], why, wrong, problems)) {
        problems.add(origin_of(batch[index], why), why.what());
      }
    }
  }
  for (const auto& [text, topics] : wrong) {
    if (topics > repeats_max) print_warning("apply", counted(topics, "rejected topic") + " have " + text);
  }
  if (forbidden > 0)
    print_warning("apply", "this user is not authorized to validate or make " + counted(forbidden, "change"));
  if (problems) throw std::runtime_error("the cluster found " + problems.summary() + "; nothing was changed");
}

void execute_changes(admin& client, const change_plan& plan, const interrupts& interrupted, bool outlasts_quota) {
  outcomes sent;
  for (const change_batch batch : batches_of(plan)) {
    // After a failure, new ACLs could prevent the second run, and old ones may still lack their replacements.
    if (interrupted || sent.cause || (is_acl(batch[0]) && !sent.failed.empty())) break;
    std::vector<error> results;
    try {
      results = is_acl(batch[0]) ? send_acls(client, batch) : send_settings(client, batch, false, outlasts_quota);
    } catch (const error& failure) {
      sent.cause = failure;
      for (const change& each : batch) sent.undecided.push_back(each.title);
    }
    for (std::size_t index = 0; index < results.size(); ++index) sent.add(batch[index], results[index]);
    if (!sent.cause) notice("applied " + std::to_string(sent.done.size()) + " of " + counted(plan.changes, "change"));
  }
  if (sent.done.size() < plan.changes) sent.report(plan.changes, static_cast<bool>(interrupted));
}

void await_changes(const std::function<change_plan()>& compare, std::chrono::milliseconds timeout,
                   const interrupts& interrupted) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  try {
    while (const std::size_t missing = compare().changes) {
      const auto now = std::chrono::steady_clock::now();
      if (now >= deadline)
        return print_warning("apply",
                             "the brokers do not show " + counted(missing, "change") + " yet; check with --dry-run");
      interrupted.wait_until(now + std::chrono::milliseconds(250));
    }
  } catch (const error& failure) {
    if (!interrupted) print_warning("apply", "all changes were made, but cannot be read back: " + failure.message());
  }
}

}  // namespace kafka::cli::settings
