// SPDX-License-Identifier: Apache-2.0
// reassign plan, start, status, throttle, unthrottle, cancel.
#include <algorithm>
#include <map>
#include <set>

#include "cli/commands/admin/reassignment_plan.hpp"
#include "cli/commands/admin/replication_throttle.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/confirmation.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/live_view.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/text/input_file.hpp"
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

std::vector<topic_description> described(admin_session& admin, const std::vector<std::string>& names) {
  std::vector<topic_description> topics = admin->describe_topics(names);
  throw_failure(topics);
  return topics;
}

std::vector<node> chosen_brokers(const std::vector<node>& known, const std::vector<std::string>& wanted) {
  if (wanted.empty()) return known;
  std::vector<node> out;
  for (const std::string& id : wanted) {
    const auto found =
        std::find_if(known.begin(), known.end(), [&](const node& each) { return std::to_string(each.id) == id; });
    if (found == known.end()) throw usage_error("--to: the cluster has no broker \"" + id + "\"");
    out.push_back(*found);
  }
  return out;
}

void make_plan(const reassign_plan_options& options, context& work) {
  if (options.topics.empty() != options.all) throw usage_error("reassign plan requires either topics or --all");
  admin_session admin(options.cluster, work.interrupted);
  const auto topics = described(admin, options.all ? admin->list_topics(true) : options.topics);
  const auto brokers = chosen_brokers(admin->describe_cluster().brokers, options.brokers);
  const auto plan = plan_reassignment(topics, brokers, static_cast<std::size_t>(options.replication_factor));
  const auto changes = changes_of(plan, topics);
  if (changes.empty()) throw error(client_errc::invalid_argument, "no replicas need to move");
  work.out.text += plan_text(changes);
  notice(std::to_string(changes.size()) + " of " + std::to_string(plan.size()) + " partitions would change");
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

void start_moves(const reassign_start_options& options, context& work) {
  const std::vector<replica_placement> plan = parse_plan(whole_text(options.file, work.interrupted));
  run_on_named_cluster(options.cluster, work, [&](context& with) {
    const std::string what = described_moves(plan);
    if (!options.yes) confirm("Move " + what + "?", "this would move " + what, with.interrupted);
    admin_session admin(options.cluster, with.interrupted);
    if (options.throttle) limit_replication(admin, plan, *options.throttle);
    failures wrong;
    std::size_t started = 0;
    for (const partition_result& one : admin->alter_reassignments(plan)) {
      if (wrong.passes(one.failure)) ++started;
    }
    if (started > 0) {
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

/// The size of each replica, by partition and broker, and the brokers whose sizes are known.
struct replica_sizes {
  std::map<std::pair<topic_partition, std::int32_t>, std::int64_t> bytes = {};
  std::set<std::int32_t> brokers = {};

  [[nodiscard]] std::optional<std::int64_t> of(const topic_partition& where, std::int32_t broker) const {
    if (!brokers.contains(broker)) return std::nullopt;
    const auto found = bytes.find({where, broker});
    return found == bytes.end() ? 0 : found->second;
  }
};

replica_sizes look_up_sizes(admin_session& admin) {
  replica_sizes out;
  for (const log_directory& each : admin->describe_log_dirs()) {
    if (each.failure) continue;
    out.brokers.insert(each.broker);
    for (const stored_replica& replica : each.replicas) out.bytes[{replica.partition, each.broker}] = replica.bytes;
  }
  return out;
}

/// Returns whether anything is still moving.
bool show_moves(admin_session& admin, const reassign_status_options& options, context& work) {
  const std::vector<reassignment> moves = admin->list_reassignments();
  std::string& out = work.out.text;
  if (!options.json && !moves.empty())
    append_heading(out, {"topic", "partition", "adding", "removing", "copied_bytes", "bytes"});
  const replica_sizes sizes = moves.empty() ? replica_sizes{} : look_up_sizes(admin);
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
  std::string text;
  for (const config_resource& each : resources) text += (text.empty() ? "" : ", ") + to_string(each);
  return text;
}

struct reassign_throttle_options {
  cluster_options cluster = {};
  std::int64_t rate = 0;
};

void change_throttle(const reassign_throttle_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  const std::vector<config_resource> changed = change_replication_limit(admin, options.rate);
  if (changed.empty())
    throw error(client_errc::invalid_argument,
                "no broker is throttled; use reassign start --throttle to set a throttle");
  notice("changed the throttle of " + names_of(changed));
}

struct reassign_unthrottle_options {
  cluster_options cluster = {};
};

void remove_throttle(const reassign_unthrottle_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  const std::vector<config_resource> changed = unlimit_replication(admin);
  notice(changed.empty() ? "no throttles are set" : "removed the throttle from " + names_of(changed));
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
  if (!stopped.empty()) notice("cancelled the reassignment of " + described_moves(stopped));
  wrong.end(work.out);
}

constexpr const char* reassign_examples =
    "Examples:\n"
    "  kafka-cli reassign plan orders --to 1,2,3 > plan.json  only writes a plan\n"
    "  kafka-cli reassign plan --all --replication-factor 3 > plan.json\n"
    "  kafka-cli reassign start plan.json --throttle 50000000 --yes\n"
    "  kafka-cli reassign status --watch\n"
    "  kafka-cli reassign throttle 90000000  speed up a running reassignment\n"
    "  kafka-cli reassign unthrottle  when it has finished\n"
    "Plans use the same JSON format as kafka-reassign-partitions.sh.\n";

}  // namespace

void declare_reassign(command_set& program) {
  program.add_family("reassign", "Move partitions between brokers and change replication factors", reassign_examples);
  const shared_options<reassign_plan_options> planned;
  const command plan = program.add(
      "reassign plan", "Print a plan that spreads replicas evenly with as few moves as possible", reassign_examples);
  plan.add("TOPIC,-t,--topic", planned->topics, "Topic names");
  plan.flag("--all", planned->all, "Include all topics");
  plan.add("--to", planned->brokers, "Brokers to place the replicas on, such as 1,2,4 (default: all)").split_at(',');
  plan.add("--replication-factor", planned->replication_factor, "Number of replicas per partition").whole_from(1);
  plan.runs(make_plan, planned);

  const shared_options<reassign_start_options> started;
  const command start = program.add("reassign start", "Start the reassignments in a plan", reassign_examples);
  start.add("FILE", started->file, "Plan file, or - for standard input").required();
  start
      .add("--throttle", started->throttle,
           "Limit the reassignment traffic of each broker to this many bytes per second")
      .whole_from(1);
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
  const command cancel = program.add(
      "reassign cancel", "Cancel reassignments. The partitions keep their original replicas.", reassign_examples);
  cancel.add("TOPIC,-t,--topic", cancelled->topics,
             "Topics, optionally with partitions, such as orders:0,2 (default: all)");
  cancel.flag("--yes", cancelled->yes, "Do not ask for confirmation");
  cancel.runs(on_named_cluster<cancel_moves>, cancelled);
}

}  // namespace kafka::cli
