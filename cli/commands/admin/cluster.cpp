// SPDX-License-Identifier: Apache-2.0
// cluster describe, quorum, disks, elect-leaders.
#include <algorithm>

#include "cli/commands/admin/down_brokers.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/confirmation.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/shown_time.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli {
namespace {

struct cluster_show_options {
  cluster_options cluster = {};
  bool json = false;
};

/// Replaces the controller by the leader of the quorum, because brokers of KRaft call any broker the controller.
/// Returns why it is not known.
error find_controller(admin_session& admin, cluster_description& of) {
  error failure;
  const metadata_quorum quorum = admin->describe_quorum(failure);
  // With ZooKeeper, brokers do know it.
  if (failure == client_errc::unsupported_version) return {};
  of.controller = failure ? -1 : quorum.leader;
  if (!failure && quorum.leader < 0)
    failure = {broker_errc::leader_not_available, "the controller quorum has no leader"};
  return failure;
}

void append_json_brokers(std::string& out, std::string_view name, const std::vector<node>& brokers) {
  append_json_name(out, name);
  out += '[';
  for (const node& each : brokers) {
    out += &each == &brokers.front() ? "{" : ",{";
    append_json_number(out, "id", each.id);
    if (!each.host.empty() || each.port != 0) {
      append_json_text(out, "host", each.host);
      append_json_number(out, "port", each.port);
      append_json_text(out, "rack", each.rack);
    }
    out += '}';
  }
  out += ']';
}

/// `down` is null if those brokers are not known.
void append_json_cluster(std::string& out, const cluster_description& cluster, const error& no_controller,
                         const std::vector<node>* down) {
  out += '{';
  append_json_text(out, "cluster_id", cluster.cluster_id);
  append_json_number(out, "controller", known(cluster.controller));
  if (no_controller) append_json_text(out, "controller_failure", no_controller.message());
  append_json_brokers(out, "brokers", cluster.brokers);
  down ? append_json_brokers(out, "down_brokers", *down) : append_json_number(out, "down_brokers", std::nullopt);
  out += "}\n";
}

void describe_cluster(const cluster_show_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  cluster_description cluster = admin->describe_cluster();
  const error no_controller = find_controller(admin, cluster);
  error unknown;
  const std::vector<node> down = find_down_brokers(admin, cluster.brokers, unknown);
  const bool may_not_ask = no_controller == broker_errc::cluster_authorization_failed;
  std::string& out = work.out.text;
  if (options.json) {
    append_json_cluster(out, cluster, no_controller, unknown ? nullptr : &down);
  } else {
    notice("cluster " + cluster.cluster_id + ", controller " +
           (may_not_ask     ? "unknown: this user is not authorized to describe the cluster"
            : no_controller ? "unknown"
                            : std::to_string(cluster.controller)));
    if (unknown) notice("it is not known whether a broker is down: " + unknown.message());
    for (const node& each : down) {
      notice(
          "broker " + std::to_string(each.id) +
          (each.host.empty() ? " has replicas" : " is registered at " + each.host + ":" + std::to_string(each.port)) +
          ", but is down");
    }
    append_heading(out, {"broker", "address", "rack"});
    for (const node& each : cluster.brokers)
      append_row(out, {std::to_string(each.id), each.host + ":" + std::to_string(each.port), each.rack.value_or("")});
  }
  failures wrong;
  if (!may_not_ask) wrong.add(no_controller);
  wrong.end(work.out);
}

void show_quorum(const cluster_show_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  const metadata_quorum quorum = admin->describe_quorum();
  std::string& out = work.out.text;
  if (!options.json) append_heading(out, {"node", "role", "end", "lag", "caught_up"});
  const auto append = [&](const quorum_replica& one, const char* role) {
    const auto lag = one.end_offset < 0
                         ? std::nullopt
                         : std::optional(std::max<std::int64_t>(0, quorum.high_watermark - one.end_offset));
    append_line(out, options.json,
                {{"node", one.id},
                 {"role", role},
                 {"end", known(one.end_offset)},
                 {"lag", lag},
                 {"caught_up", known(one.caught_up), cell::form::json},
                 {"", time_cell(one.caught_up, work.out.is_terminal()), cell::form::table}});
  };
  for (const quorum_replica& each : quorum.voters) append(each, each.id == quorum.leader ? "leader" : "voter");
  for (const quorum_replica& each : quorum.observers) append(each, "observer");
}

struct cluster_disks_options {
  cluster_options cluster = {};
  std::vector<std::int32_t> brokers = {};
  bool replicas = false;
  bool json = false;
};

void append_disk(std::string& out, const log_directory& one, bool json) {
  std::int64_t used = 0;
  for (const stored_replica& each : one.replicas) used += each.bytes;
  append_line(out, json,
              {{"broker", one.broker},
               {"path", one.path},
               {"replicas", one.replicas.size()},
               {"bytes", used},
               {"free_bytes", known(one.free_bytes)},
               {"total_bytes", known(one.total_bytes)}});
}

void append_replica(std::string& out, const log_directory& on, const stored_replica& one, bool json) {
  append_line(out, json,
              {{"broker", on.broker},
               {"path", on.path},
               {"topic", one.partition.topic},
               {"partition", one.partition.partition},
               {"bytes", one.bytes},
               {"lag", one.lag}});
}

void list_disks(const cluster_disks_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  failures wrong;
  std::string& out = work.out.text;
  if (!options.json && options.replicas) append_heading(out, {"broker", "path", "topic", "partition", "bytes", "lag"});
  if (!options.json && !options.replicas)
    append_heading(out, {"broker", "path", "replicas", "bytes", "free_bytes", "total_bytes"});
  for (const log_directory& each : admin->describe_log_dirs(options.brokers)) {
    if (!wrong.passes(each.failure)) continue;
    if (!options.replicas) append_disk(out, each, options.json);
    for (const stored_replica& replica : each.replicas) {
      if (options.replicas) append_replica(out, each, replica, options.json);
      work.out.step();
    }
  }
  wrong.end(work.out);
}

struct cluster_elect_options {
  cluster_options cluster = {};
  std::vector<std::string> topics = {};
  bool unclean = false;
  bool yes = false;
};

/// Without partitions: all.
void elect(admin_session& admin, election kind, const std::vector<topic_partition>& partitions, context& work) {
  failures wrong;
  std::string& out = work.out.text;
  append_heading(out, {"topic", "partition"});
  for (const partition_result& one : admin->elect_leaders(kind, partitions)) {
    if (one.failure == broker_errc::election_not_needed) continue;
    if (wrong.passes(one.failure)) append_row(out, {one.partition.topic, std::to_string(one.partition.partition)});
  }
  wrong.end(work.out);
}

/// Elects leaders for the partitions that have none, and for no other: those are named before anybody agrees.
void elect_unclean(admin_session& admin, const cluster_elect_options& options, context& work) {
  std::vector<topic_choice> chosen = parse_topic_choices(options.topics);
  if (chosen.empty()) {
    for (const std::string& name : admin->list_topics(true)) chosen.push_back({name, {}});
  }
  const std::vector<topic_partition> partitions = partitions_of(admin, chosen);
  std::vector<topic_partition> unled;
  for (const auto& [where, why] : without_leader(admin, {partitions.begin(), partitions.end()})) unled.push_back(where);
  const std::string what = "out-of-sync replicas as leaders of " +
                           (unled.empty() ? "any partitions without a leader" : text_of(unled)) +
                           " and lose the records that they are missing";
  if (!options.yes) confirm("Elect " + what + "?", "this would elect " + what, work.interrupted);
  if (unled.empty()) return notice("every partition has a leader");
  elect(admin, election::unclean, unled, work);
}

void elect_leaders(const cluster_elect_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  if (options.unclean) return elect_unclean(admin, options, work);
  std::vector<topic_partition> partitions;
  if (!options.topics.empty()) partitions = partitions_of(admin, parse_topic_choices(options.topics));
  elect(admin, election::preferred, partitions, work);
}

constexpr const char* cluster_examples =
    "Examples:\n"
    "  kafka-cli cluster describe\n"
    "  kafka-cli cluster disks --json\n"
    "  kafka-cli cluster quorum  the controllers and their lag\n"
    "  kafka-cli cluster elect-leaders orders  restore the preferred leaders\n";

}  // namespace

void declare_cluster(command_set& program) {
  program.add_family("cluster", "Show brokers, controllers, features and disks, and elect leaders", cluster_examples);
  const auto declare = [&](const char* words, const char* doc, void (*work)(const cluster_show_options&, context&)) {
    const shared_options<cluster_show_options> options;
    const command show = program.add(words, doc, cluster_examples);
    show.flag("--json", options->json, "JSON");
    show.runs(work, options);
  };
  declare("cluster describe",
          "List the brokers. Columns: ID, address, rack. Brokers that are down are named in a notice, or in the JSON "
          "field \"down_brokers\".",
          describe_cluster);
  declare("cluster quorum",
          "List the controllers and observers of the metadata quorum. Columns: node, role, log end offset, lag, "
          "time last caught up.",
          show_quorum);

  const shared_options<cluster_disks_options> disks;
  const command list = program.add(
      "cluster disks",
      "List the log directories. Columns: broker, path, number of replicas, bytes used, bytes free, total bytes.",
      cluster_examples);
  list.repeatable("--broker", disks->brokers, "Show only this broker (repeatable)");
  list.flag("--replicas", disks->replicas, "Print one line per replica: broker, path, topic, partition, bytes, lag");
  list.flag("--json", disks->json, "Print one JSON object per line");
  list.runs(list_disks, disks);

  const shared_options<cluster_elect_options> elected;
  const command elections = program.add(
      "cluster elect-leaders", "Elect the preferred replicas as leaders, and print the partitions whose leader changed",
      cluster_examples);
  elections.add("TOPIC,-t,--topic", elected->topics,
                "Topics, optionally with partitions, such as orders:0,2 (default: all)");
  elections.flag("--unclean", elected->unclean,
                 "For partitions without a leader, elect any available replica. This may lose records.");
  elections.flag("--yes", elected->yes, "Do not ask for confirmation");
  elections.runs(on_named_cluster<elect_leaders>, elected);
}

}  // namespace kafka::cli
