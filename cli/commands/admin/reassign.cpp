// SPDX-License-Identifier: Apache-2.0
// reassign plan, start, status, throttle, unthrottle, cancel.
#include <algorithm>
#include <map>
#include <set>

#include "base/syntax/words.hpp"
#include "cli/commands/admin/down_brokers.hpp"
#include "cli/commands/admin/plan_warnings.hpp"
#include "cli/commands/admin/reassignment_plan.hpp"
#include "cli/commands/admin/replica_moves.hpp"
#include "cli/commands/admin/replication_throttle.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/confirmation.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/live_view.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/system/user_files.hpp"
#include "cli/text/files/input_file.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

struct reassign_plan_options {
  cluster_options cluster = {};
  std::vector<std::string> topics = {};
  std::vector<std::string> brokers = {};
  std::int32_t replication_factor = 0;
  bool all = false;
};

std::vector<node> chosen_brokers(const std::vector<node>& known, const std::vector<std::string>& wanted) {
  if (wanted.empty()) return known;
  std::vector<node> out;
  for (const std::string& id : wanted) {
    const auto found =
        std::find_if(known.begin(), known.end(), [&](const node& each) { return std::to_string(each.id) == id; });
    if (found == known.end()) throw usage_error("--to: the cluster has no broker \"" + id + "\" that is running");
    out.push_back(*found);
  }
  return out;
}

void print_warnings(const char* command, const std::vector<std::string>& texts) {
  for (const std::string& each : texts) print_warning(command, each);
}

void make_plan(const reassign_plan_options& options, context& work) {
  if (options.topics.empty() != options.all) throw usage_error("reassign plan requires either topics or --all");
  admin_session admin(options.cluster, work.interrupted);
  const auto topics =
      describe_after_moves(admin, "reassign plan", options.all ? admin->list_topics(true) : options.topics);
  throw_failure(topics);
  const auto brokers = chosen_brokers(admin->describe_cluster().brokers, options.brokers);
  const auto plan = plan_reassignment(topics, brokers, static_cast<std::size_t>(options.replication_factor));
  const auto changes = changes_of(plan, topics);
  if (changes.empty()) throw error(client_errc::invalid_argument, "no replicas need to move");
  work.out.text += plan_text(changes);
  notice(std::to_string(changes.size()) + " of " + std::to_string(plan.size()) + " partitions would change");
  report_copies(admin, changes, replicas_before(changes, topics, {}));
  print_warnings("reassign plan", rack_warnings(brokers));
  // Without --to, nobody has asked to drain a broker, and it may only be restarting.
  if (options.brokers.empty()) print_warnings("reassign plan", drain_warnings(topics, brokers));
}

/// `2 partition(s), orders:0,2`
std::string described_moves(const std::vector<replica_placement>& moves) {
  std::vector<topic_partition> partitions;
  partitions.reserve(moves.size());
  for (const replica_placement& each : moves) partitions.push_back(each.partition);
  std::sort(partitions.begin(), partitions.end());
  return std::to_string(moves.size()) + " partition(s), " + text_of(partitions);
}

struct reassign_start_options {
  cluster_options cluster = {};
  std::string file = {};
  std::optional<std::int64_t> throttle = {};
  std::optional<std::string> rollback_file = {};
  bool yes = false;
};

std::string whole_text(const std::string& file, const interrupts& interrupted) {
  constexpr std::size_t most = 256U << 20U;
  input_file input(file, interrupted.stop());
  std::string text;
  std::string piece(std::size_t{64} << 10U, '\0');
  while (const std::size_t got = input.read(piece.data(), piece.size())) {
    text.append(piece, 0, got);
    if (text.size() > most) throw usage_error(shown_name(file) + " is too large for a plan (the limit is 256 MiB)");
  }
  return text;
}

replicas_by_partition look_up_replicas(admin_session& admin, const std::vector<replica_placement>& plan) {
  error unknown;
  const moves_by_partition moves = running_moves(admin, unknown);
  std::set<std::string> names;
  std::vector<replica_placement> replaced;
  for (const replica_placement& each : plan) {
    names.insert(each.partition.topic);
    if (moves.contains(each.partition)) replaced.push_back(each);
  }
  if (!replaced.empty()) notice("this replaces the running reassignment of " + described_moves(replaced));
  return replicas_before(plan, admin->describe_topics({names.begin(), names.end()}), moves);
}

/// Never replaces a file: after a repeated command, it would no longer have the original replicas.
void save_rollback(const std::string& file, const std::vector<replica_placement>& plan,
                   const replicas_by_partition& before) {
  std::vector<replica_placement> back;
  back.reserve(plan.size());
  for (const replica_placement& each : plan) {
    const auto found = before.find(each.partition);
    if (found == before.end())
      throw error(client_errc::invalid_argument,
                  "--save-rollback: the replicas of " + to_string(each.partition) + " are not known");
    back.push_back({each.partition, found->second});
  }
  create_private_file(file, plan_text(back));
  notice("to roll back, use kafka-cli reassign start " + file);
}

constexpr const char* throttle_stays =
    "moves may have started despite the error, so the throttle stays until kafka-cli reassign unthrottle";

bool adds_replica(const replica_placement& move, const replicas_by_partition& before) {
  const auto old = before.find(move.partition);
  return old == before.end() || std::ranges::any_of(*move.replicas, [&](std::int32_t broker) {
           return std::ranges::count(old->second, broker) == 0;
         });
}

/// After a rejection, only the moves that copy a replica, or may do so, keep the throttle.
std::vector<partition_result> start_throttled(admin_session& admin, const std::vector<replica_placement>& plan,
                                              const replicas_by_partition& before, std::int64_t bytes_per_second) {
  move_throttle throttle(admin, plan, before);
  bool is_sent = false;
  std::vector<partition_result> results;
  try {
    throttle.apply(bytes_per_second);
    is_sent = true;
    results = start_reassignments(admin, plan);
  } catch (const error& failure) {
    if (!is_sent || is_rejection(failure)) {
      throttle.withdraw({});
    } else {
      print_warning("reassign start", throttle_stays);
    }
    throw;
  }
  std::set<topic_partition> rejected;
  for (const partition_result& each : results) {
    if (is_rejection(each.failure)) rejected.insert(each.partition);
  }
  std::vector<replica_placement> kept = plan;
  std::erase_if(kept, [&](const replica_placement& each) {
    return rejected.contains(each.partition) || !adds_replica(each, before);
  });
  if (!rejected.empty()) throttle.withdraw(kept);
  if (std::ranges::any_of(results, [](const auto& each) { return each.failure && !is_rejection(each.failure); }))
    print_warning("reassign start", throttle_stays);
  return results;
}

/// A KRaft controller rejects the moves beyond its limit for a request, and does not say why.
void explain_excess(const std::vector<partition_result>& results) {
  constexpr std::size_t moves_max = 10'000;
  const auto is_unexplained = [](const auto& each) { return each.failure == broker_errc::unknown_server_error; };
  if (results.size() > moves_max && std::ranges::any_of(results, is_unexplained))
    print_warning("reassign start", "a controller starts at most 10,000 moves per request; split the plan");
}

/// A cluster also accepts the partitions that the plan leaves as they are.
bool has_accepted_change(const std::vector<replica_placement>& plan, const replicas_by_partition& before,
                         const std::vector<partition_result>& results) {
  std::set<topic_partition> unchanged;
  for (const replica_placement& each : plan) {
    const auto old = before.find(each.partition);
    if (old != before.end() && old->second == *each.replicas) unchanged.insert(each.partition);
  }
  return std::ranges::any_of(results,
                             [&](const auto& each) { return !each.failure && !unchanged.contains(each.partition); });
}

void start_moves(const reassign_start_options& options, context& work) {
  const std::vector<replica_placement> plan = parse_plan(whole_text(options.file, work.interrupted));
  run_on_named_cluster(options.cluster, work, [&](context& with) {
    admin_session admin(options.cluster, with.interrupted);
    const replicas_by_partition before = look_up_replicas(admin, plan);
    report_copies(admin, plan, before);
    print_warnings("reassign start", start_warnings(plan, before, admin->describe_cluster().brokers));
    const std::string what = described_moves(plan);
    if (!options.yes) confirm("Move " + what + "?", "this would move " + what, with.interrupted);
    if (options.rollback_file) save_rollback(*options.rollback_file, plan, before);
    const std::vector<partition_result> results =
        options.throttle ? start_throttled(admin, plan, before, *options.throttle) : start_reassignments(admin, plan);
    failures wrong;
    std::size_t started = 0;
    for (const partition_result& one : results) {
      if (wrong.passes(one.failure)) ++started;
    }
    explain_excess(results);
    if (started > 0 && (started == plan.size() || has_accepted_change(plan, before, results))) {
      notice((started == plan.size() ? "started" : "started " + std::to_string(started) + " of them") +
             "; use kafka-cli reassign status --watch to follow the progress" +
             (options.throttle ? ", and reassign unthrottle to remove the throttle afterwards" : ""));
    }
    wrong.end(with.out);
  });
}

struct reassign_status_options {
  cluster_options cluster = {};
  watch_options watch = {};
  bool json = false;
};

/// Returns whether anything is still moving.
bool show_moves(admin_session& admin, const reassign_status_options& options, context& work) {
  const std::vector<reassignment> moves = admin->list_reassignments();
  std::string& out = work.out.text;
  if (!options.json && !moves.empty())
    append_heading(out, {"topic", "partition", "adding", "removing", "copied_bytes", "bytes"});
  const replica_sizes sizes = moves.empty() ? replica_sizes{} : sizes_of_replicas(admin->describe_log_dirs());
  for (const reassignment& each : moves) {
    std::optional<std::int64_t> copied = 0;
    std::optional<std::int64_t> whole;
    for (const std::int32_t broker : each.adding) {
      const auto size = sizes.of(each.partition, broker);
      copied = copied && size ? std::optional(*copied + *size) : std::nullopt;
    }
    for (const std::int32_t broker : each.replicas) whole = std::max(whole, sizes.of(each.partition, broker));
    if (whole) *whole *= static_cast<std::int64_t>(each.adding.size());
    append_line(out, options.json,
                {{"topic", each.partition.topic},
                 {"partition", each.partition.partition},
                 {"adding", text_of(each.adding)},
                 {"removing", text_of(each.removing)},
                 {"copied_bytes", copied},
                 {"bytes", whole}});
    work.out.step();
  }
  return !moves.empty();
}

void show_status(const reassign_status_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  bool is_moving = false;
  watch(options.watch, work.out, work.interrupted, [&] { return is_moving = show_moves(admin, options, work); });
  if (!is_moving && !work.interrupted) notice("no reassignments in progress");
}

std::string names_of(const std::vector<config_resource>& resources) {
  return join_list(resources, ", ", [](const config_resource& each) { return to_string(each); });
}

/// A broker keeps its dynamic settings while it is down, and nobody else reports them.
void add_unreached(admin_session& admin, const std::string& remedy, std::vector<error>& failed) {
  error unknown;
  for (const node& each : find_down_brokers(admin, admin->describe_cluster().brokers, unknown)) {
    failed.emplace_back(broker_errc::broker_not_available,
                        "broker " + std::to_string(each.id) +
                            " is down and keeps any throttle that it has; use kafka-cli " + remedy +
                            " when it is back");
  }
}

void throw_failed(const throttle_changes& done, context& work) {
  failures wrong;
  for (const error& each : done.failed) wrong.add(each);
  wrong.end(work.out);
}

struct reassign_throttle_options {
  cluster_options cluster = {};
  std::int64_t rate = 0;
};

void change_throttle(const reassign_throttle_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  throttle_changes done = change_replication_limit(admin, options.rate);
  if (done.changed.empty() && done.failed.empty())
    throw error(client_errc::invalid_argument,
                "no broker is throttled; use reassign start --throttle to set a throttle");
  if (!done.changed.empty()) notice("changed the throttle of " + names_of(done.changed));
  add_unreached(admin, "reassign throttle", done.failed);
  throw_failed(done, work);
}

struct reassign_unthrottle_options {
  cluster_options cluster = {};
};

void remove_throttle(const reassign_unthrottle_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  throttle_changes done = unlimit_replication(admin);
  if (!done.changed.empty()) {
    notice("removed the throttle from " + names_of(done.changed));
    error unknown;
    if (const std::size_t moving = admin->list_reassignments({}, unknown).size())
      print_warning("reassign unthrottle",
                    std::to_string(moving) + " partition(s) are still being reassigned, now at full speed");
  } else if (done.failed.empty()) {
    notice("no throttles are set");
  }
  add_unreached(admin, "reassign unthrottle", done.failed);
  throw_failed(done, work);
}

/// The finished moves of a plan are no longer listed, but are among these.
void add_partitions_in_sync(admin_session& admin, std::vector<replica_placement>& to) {
  for (const topic_description& topic : admin->describe_topics(admin->list_topics(true))) {
    for (const partition_description& each : topic.partitions) {
      if (!is_under_replicated(topic.name, each, {})) to.push_back({{topic.name, each.partition}, std::nullopt});
    }
  }
}

/// A throttle that stays would slow these replicas down whenever they have to catch up. Returns what has failed.
std::vector<error> unthrottle_cancelled(admin_session& admin, std::vector<replica_placement> cancelled) try {
  if (admin->list_reassignments().empty()) add_partitions_in_sync(admin, cancelled);
  throttle_changes done = unlimit_partitions(admin, cancelled);
  if (done.changed.empty()) return done.failed;
  if (done.leaves_others) {
    notice("removed their throttle; other replicas keep theirs until kafka-cli reassign unthrottle");
    return done.failed;
  }
  if (done.failed.empty()) notice("removed the throttle");
  add_unreached(admin, "reassign unthrottle", done.failed);
  return done.failed;
} catch (const error& why) {
  return {why};
}

struct reassign_cancel_options {
  cluster_options cluster = {};
  std::vector<std::string> topics = {};
  bool yes = false;
};

void cancel_moves(const reassign_cancel_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  std::vector<topic_partition> partitions;
  if (!options.topics.empty()) partitions = partitions_of(admin, parse_topic_choices(options.topics));
  std::vector<replica_placement> cancelled;
  for (const reassignment& each : admin->list_reassignments(partitions))
    cancelled.push_back({each.partition, std::nullopt});
  if (cancelled.empty()) {
    notice("no reassignments in progress");
    return;
  }
  const std::string what = "the reassignment of " + described_moves(cancelled);
  if (!options.yes) confirm("Cancel " + what + "?", "this would cancel " + what, work.interrupted);
  failures wrong;
  std::vector<replica_placement> stopped;
  for (const partition_result& one : admin->alter_reassignments(cancelled)) {
    // It was done before the cancellation arrived.
    if (one.failure == broker_errc::no_reassignment_in_progress) continue;
    if (wrong.passes(one.failure)) stopped.push_back({one.partition, std::nullopt});
  }
  if (!stopped.empty()) {
    notice("cancelled the reassignment of " + described_moves(stopped));
    for (const error& each : unthrottle_cancelled(admin, stopped))
      wrong.add(each.with_context("the moves are cancelled, but their throttle may remain"));
  }
  wrong.end(work.out);
}

constexpr const char* reassign_examples =
    "Examples:\n"
    "  kafka-cli reassign plan orders --to 1,2,3 > plan.json  only writes a plan\n"
    "  kafka-cli reassign plan --all --replication-factor 3 > plan.json\n"
    "  kafka-cli reassign start plan.json --throttle 50000000 --yes\n"
    "  kafka-cli reassign start plan.json --save-rollback back.json --yes\n"
    "  kafka-cli reassign status --watch\n"
    "  kafka-cli reassign throttle 90000000  speed up a running reassignment\n"
    "  kafka-cli reassign unthrottle  when it has finished\n"
    "Plans use the same JSON format as kafka-reassign-partitions.sh; log_dirs is ignored.\n";

}  // namespace

void declare_reassign(command_set& program) {
  program.add_family("reassign", "Move partitions between brokers and change replication factors", reassign_examples);
  const shared_options<reassign_plan_options> planned;
  const command plan = program.add(
      "reassign plan", "Print a plan that spreads replicas and leaders evenly with as few moves as possible",
      reassign_examples);
  plan.add("TOPIC,-t,--topic", planned->topics, "Topic names");
  plan.flag("--all", planned->all, "Include all topics");
  plan.add("--to", planned->brokers, "Brokers to place the replicas on, such as 1,2,4 (default: all)").split_at(',');
  plan.add("--replication-factor", planned->replication_factor, "Number of replicas per partition").whole_from(1);
  plan.runs(make_plan, planned);

  const shared_options<reassign_start_options> started;
  const command start = program.add("reassign start", "Start the reassignments in a plan", reassign_examples);
  start.add("FILE", started->file, "Plan file of up to 256 MiB, or - for standard input").required();
  start
      .add("--throttle", started->throttle,
           "Limit the reassignment traffic of each broker to this many bytes per second")
      .whole_from(1);
  start.add("--save-rollback", started->rollback_file,
            "First write a plan that restores the current replicas to this file, which must not exist");
  start.flag("--yes", started->yes, "Do not ask for confirmation");
  start.runs(start_moves, started);

  const shared_options<reassign_status_options> shown;
  const command status =
      program.add("reassign status",
                  "List the reassignments in progress. Columns: topic, partition, brokers being added, brokers being "
                  "removed, bytes copied, total bytes.",
                  reassign_examples);
  declare_watch(status, shown->watch);
  status.flag("--json", shown->json, "Print one JSON object per line");
  status.runs(show_status, shown, client_kind::admin, [](reassign_status_options& read) { read.watch.finish(); });

  const shared_options<reassign_throttle_options> limited;
  const command throttle =
      program.add("reassign throttle", "Change the throttle set by reassign start --throttle", reassign_examples);
  throttle.add("RATE", limited->rate, "New limit for each broker, in bytes per second").whole_from(1).required();
  throttle.runs(on_named_cluster<change_throttle>, limited);

  program.add("reassign unthrottle", "Remove all replication throttles", reassign_examples)
      .runs(on_named_cluster<remove_throttle>, shared_options<reassign_unthrottle_options>());

  const shared_options<reassign_cancel_options> cancelled;
  const command cancel = program.add("reassign cancel",
                                     "Cancel reassignments and remove their throttle. The partitions keep their "
                                     "original replicas, possibly in another order.",
                                     reassign_examples);
  cancel.add("TOPIC,-t,--topic", cancelled->topics,
             "Topics, optionally with partitions, such as orders:0,2 (default: all)");
  cancel.flag("--yes", cancelled->yes, "Do not ask for confirmation");
  cancel.runs(on_named_cluster<cancel_moves>, cancelled);
}

}  // namespace kafka::cli
