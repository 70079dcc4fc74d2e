// SPDX-License-Identifier: Apache-2.0
// transactions list, describe, producers, find-hanging, abort.
#include <map>
#include <set>

#include "cli/commands/admin/open_transactions.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/confirmation.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/shown_time.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

struct transactions_list_options {
  cluster_options cluster = {};
  transaction_filter filter = {};
  bool json = false;
  /// As they were given.
  std::vector<std::string> states = {};
  std::optional<std::string> open_for = {};
};

void finish_transactions_list(transactions_list_options& read) {
  for (const std::string& word : read.states) {
    const auto state = parse_transaction_state(word);
    if (!state || *state == transaction_state::unknown)
      throw usage_error("--state: \"" + word + "\" is not a known value");
    read.filter.states.push_back(*state);
  }
  if (!read.open_for) return;
  read.filter.open_for = parse_duration(*read.open_for);
  if (!read.filter.open_for) throw usage_error("--open-for: \"" + *read.open_for + "\" is not a duration such as 10m");
}

/// Whether a transaction may be open in this state, also in one that is not known here.
bool is_open(transaction_state state) {
  return state != transaction_state::empty && state != transaction_state::complete_commit &&
         state != transaction_state::complete_abort && state != transaction_state::dead;
}

void list_transactions(const transactions_list_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  const transaction_list list = admin->list_transactions(options.filter);
  std::string& out = work.out.text;
  if (!options.json) append_heading(out, {"transactional_id", "state", "producer_id", "coordinator"});
  for (const transaction_listing& each : list.transactions) {
    // Brokers compare the start of the last transaction, even if it is over, or if there was none.
    if (options.filter.open_for && !is_open(each.state)) continue;
    append_line(out, options.json,
                {{"transactional_id", each.transactional_id},
                 {"state", to_string(each.state)},
                 {"producer_id", each.producer_id},
                 {"coordinator", each.coordinator}});
    work.out.step();
  }
  failures wrong;
  for (const broker_failure& each : list.failures)
    wrong.add(each.failure.with_context("the transactions of " + to_string(each.broker) + " are missing"));
  wrong.add(why_incomplete(admin, "__transaction_state", "the transactions"));
  wrong.end(work.out);
}

struct transactions_describe_options {
  cluster_options cluster = {};
  std::vector<std::string> ids = {};
  bool json = false;
};

void describe_transactions(const transactions_describe_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  failures wrong;
  std::string& out = work.out.text;
  if (!options.json)
    append_heading(out, {"transactional_id", "state", "producer_id", "epoch", "timeout_ms", "started", "partitions"});
  for (const transaction_description& each : admin->describe_transactions(options.ids)) {
    if (!wrong.passes(each.failure)) continue;
    append_line(out, options.json,
                {{"transactional_id", each.transactional_id},
                 {"state", to_string(each.state)},
                 {"producer_id", each.producer_id},
                 {"epoch", each.epoch},
                 {"timeout_ms", each.timeout.count()},
                 {"started", known(each.started), cell::form::json},
                 {"", time_cell(each.started, work.out.is_terminal()), cell::form::table},
                 {"coordinator", each.coordinator, cell::form::json},
                 {"partitions", each.partitions}});
    work.out.step();
  }
  wrong.end(work.out);
}

/// The chosen partitions, or all, including internal ones. Those without a leader fail, so that the others need not
/// wait.
std::vector<topic_partition> led_partitions(admin_session& admin, const std::vector<std::string>& chosen,
                                            failures& wrong) {
  std::vector<topic_partition> partitions;
  if (!chosen.empty()) {
    partitions = partitions_of(admin, parse_topic_choices(chosen));
    const std::map<topic_partition, error> unled = without_leader(admin, {partitions.begin(), partitions.end()});
    for (const auto& [where, why] : unled) wrong.add(why);
    std::erase_if(partitions, [&](const topic_partition& where) { return unled.contains(where); });
    return partitions;
  }
  for (const topic_description& topic : admin->describe_topics(admin->list_topics(true))) {
    // It may have been deleted meanwhile.
    if (topic.failure != broker_errc::unknown_topic_or_partition) wrong.add(topic.failure);
    for (const partition_description& each : topic.partitions)
      each.leader < 0 ? wrong.add(each.failure) : partitions.push_back({topic.name, each.partition});
  }
  return partitions;
}

struct transactions_producers_options {
  cluster_options cluster = {};
  std::vector<std::string> topics = {};
  bool open_only = false;
  bool json = false;
};

void list_producers(const transactions_producers_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  failures wrong;
  std::string& out = work.out.text;
  if (!options.json) {
    append_heading(
        out, {"topic", "partition", "producer_id", "epoch", "last_sequence", "last_timestamp", "transaction_start"});
  }
  for (const partition_producers& partition : admin->describe_producers(led_partitions(admin, options.topics, wrong))) {
    wrong.add(partition.failure);
    for (const active_producer& each : partition.producers) {
      if (options.open_only && each.transaction_start < 0) continue;
      append_line(out, options.json,
                  {{"topic", partition.partition.topic},
                   {"partition", partition.partition.partition},
                   {"producer_id", each.producer_id},
                   {"epoch", each.epoch},
                   {"last_sequence", known(each.last_sequence)},
                   {"last_timestamp", known(each.last_timestamp), cell::form::json},
                   {"", time_cell(each.last_timestamp, work.out.is_terminal()), cell::form::table},
                   {"transaction_start", known(each.transaction_start)}});
      work.out.step();
    }
  }
  wrong.end(work.out);
}

struct transactions_hanging_options {
  cluster_options cluster = {};
  std::vector<std::string> topics = {};
  /// The default of transaction.max.timeout.ms, after which a coordinator would have aborted the transaction.
  std::string idle_for = "15m";
  bool json = false;
};

/// Leaves the transactions that are still open after their coordinators have denied knowing them.
void keep_hanging(admin_session& admin, std::vector<open_transaction>& open, std::vector<error>& failed) {
  ask_coordinators(admin, open, failed);
  std::erase_if(open, [](const open_transaction& each) { return !each.is_untracked; });
  std::set<topic_partition> partitions;
  for (const open_transaction& each : open) partitions.insert(each.partition);
  std::set<std::pair<topic_partition, std::int64_t>> starts;
  for (const open_transaction& each : find_open_transactions(admin, {partitions.begin(), partitions.end()}, failed))
    starts.emplace(each.partition, each.producer.transaction_start);
  std::erase_if(open,
                [&](const auto& each) { return !starts.contains({each.partition, each.producer.transaction_start}); });
}

void list_hanging(const transactions_hanging_options& options, context& work) {
  const auto idle_for = parse_duration(options.idle_for);
  if (!idle_for) throw usage_error("--idle-for: \"" + options.idle_for + "\" is not a duration such as 10m");
  admin_session admin(options.cluster, work.interrupted);
  failures wrong;
  std::vector<error> failed;
  std::vector<open_transaction> open =
      find_open_transactions(admin, led_partitions(admin, options.topics, wrong), failed);
  keep_hanging(admin, open, failed);
  // Producers set the timestamps, which may therefore be in the future.
  const auto is_recent = [&, now = wall_clock_now()](const open_transaction& each) {
    return idle_for->count() > 0 && each.producer.last_timestamp > now - idle_for->count();
  };
  const std::size_t recent = std::erase_if(open, is_recent);
  std::string& out = work.out.text;
  if (!options.json && !open.empty())
    append_heading(
        out, {"topic", "partition", "producer_id", "epoch", "last_timestamp", "transaction_start", "transactional_id"});
  for (const open_transaction& each : open) {
    append_line(out, options.json,
                {{"topic", each.partition.topic},
                 {"partition", each.partition.partition},
                 {"producer_id", each.producer.producer_id},
                 {"epoch", each.producer.epoch},
                 {"last_timestamp", known(each.producer.last_timestamp), cell::form::json},
                 {"", time_cell(each.producer.last_timestamp, work.out.is_terminal()), cell::form::table},
                 {"transaction_start", each.producer.transaction_start},
                 {"transactional_id", bytes_view(each.transactional_id)}});
    work.out.step();
  }
  if (recent > 0) {
    notice(std::to_string(recent) + " transaction(s) with records newer than " + options.idle_for +
           " may be hanging; --idle-for 0s lists them");
  }
  for (const error& each : failed) wrong.add(each);
  wrong.end(work.out);
  if (open.empty() && recent == 0) notice("no hanging transactions");
}

struct transactions_abort_options {
  cluster_options cluster = {};
  std::vector<std::string> ids = {};
  std::optional<std::string> partition = {};
  std::optional<std::int64_t> start = {};
  bool yes = false;
};

/// The open transaction that begins there.
hanging_transaction find_hanging(admin_session& admin, const transactions_abort_options& options) {
  const topic_choice chosen = parse_topic_choice(*options.partition);
  if (chosen.partitions.size() != 1) throw usage_error("--partition requires exactly one partition, such as orders:0");
  const topic_partition where{chosen.topic, chosen.partitions.front()};
  for (const partition_producers& entry : admin->describe_producers({where})) {
    if (entry.failure) throw error(entry.failure);
    for (const active_producer& each : entry.producers) {
      if (each.transaction_start == *options.start)
        return {where, each.producer_id, each.epoch, each.coordinator_epoch};
    }
  }
  throw error(client_errc::invalid_argument,
              "no open transaction starts at offset " + std::to_string(*options.start) + " of " + to_string(where));
}

void abort_named(const transactions_abort_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  failures wrong;
  if (options.partition) {
    for (const partition_result& one : admin->abort_transactions({find_hanging(admin, options)})) {
      if (wrong.passes(one.failure)) notice("aborted the transaction in " + to_string(one.partition));
    }
  }
  if (!options.ids.empty()) {
    // An id that nobody used would be created.
    throw_failure(admin->describe_transactions(options.ids));
    for (const fenced_producer& one : admin->fence_producers(options.ids)) {
      if (wrong.passes(one.failure))
        notice("aborted the transaction and fenced the producer of " + one.transactional_id);
    }
  }
  wrong.end(work.out);
}

void abort_transactions(const transactions_abort_options& options, context& work) {
  if (options.ids.empty() == !options.partition.has_value())
    throw usage_error("transactions abort requires either transactional IDs or --partition and --start");
  if (options.partition.has_value() != options.start.has_value())
    throw usage_error("--partition and --start must be used together");
  run_on_named_cluster(options.cluster, work, [&](context& with) {
    std::string what = "the transaction";
    if (options.partition) {
      what += " at offset " + std::to_string(*options.start) + " of " + *options.partition;
    } else {
      for (const std::string& id : options.ids) what += (&id == &options.ids.front() ? " of " : ", ") + id;
      what += " and fence the producer";
    }
    if (!options.yes) confirm("Abort " + what + "?", "this would abort " + what, with.interrupted);
    abort_named(options, with);
  });
}

constexpr const char* transactions_examples =
    "Examples:\n"
    "  kafka-cli transactions list --state Ongoing --open-for 10m\n"
    "  kafka-cli transactions describe load-7\n"
    "  kafka-cli transactions producers orders --open  find what blocks read_committed consumers\n"
    "  kafka-cli transactions find-hanging  search all topics\n"
    "  kafka-cli transactions abort load-7 --yes\n"
    "  kafka-cli transactions abort --partition orders:0 --start 1234 --yes\n";

}  // namespace

void declare_transactions(command_set& program) {
  program.add_family("transactions", "Show and abort transactions", transactions_examples);
  const shared_options<transactions_list_options> listed;
  const command list = program.add(
      "transactions list", "List transactional IDs. Columns: transactional ID, state, producer ID, coordinator.",
      transactions_examples);
  list.repeatable("--state", listed->states, "Show only transactions in this state, such as Ongoing (repeatable)");
  list.add("--open-for", listed->open_for,
           "Show only transactions that have been open for longer than this, such as 10m");
  list.flag("--json", listed->json, "Print one JSON object per line");
  list.runs(list_transactions, listed, client_kind::admin, finish_transactions_list);

  const shared_options<transactions_describe_options> described;
  const command describe = program.add(
      "transactions describe",
      "Describe transactions. Columns: transactional ID, state, producer ID, epoch, timeout, start time, partitions.",
      transactions_examples);
  describe.add("ID", described->ids, "Transactional IDs").required();
  describe.flag("--json", described->json, "Print one JSON object per line");
  describe.runs(describe_transactions, described);

  const shared_options<transactions_producers_options> active;
  const command producers =
      program.add("transactions producers",
                  "List the active producers of partitions, with the offset at which each open transaction starts",
                  transactions_examples);
  producers.add("TOPIC,-t,--topic", active->topics, "Topic, optionally with partitions, such as orders:0,2").required();
  producers.flag("--open", active->open_only, "Show only producers with an open transaction");
  producers.flag("--json", active->json, "Print one JSON object per line");
  producers.runs(list_producers, active);

  const shared_options<transactions_hanging_options> sought;
  const command hanging = program.add("transactions find-hanging",
                                      "List open transactions that no coordinator will end. Columns: topic, partition, "
                                      "producer ID, epoch, last timestamp, start offset, transactional ID.",
                                      transactions_examples);
  hanging.add("TOPIC,-t,--topic", sought->topics,
              "Topics, optionally with partitions, such as orders:0,2 (default: all)");
  hanging.add("--idle-for", sought->idle_for,
              "Show only transactions whose last record is older than this (default: 15m). A running transaction looks "
              "hanging if you may not describe its transactional ID.");
  hanging.flag("--json", sought->json, "Print one JSON object per line");
  hanging.runs(list_hanging, sought);

  const shared_options<transactions_abort_options> aborted;
  const command abort =
      program.add("transactions abort", "Abort transactions and fence their producers", transactions_examples);
  abort.add("ID", aborted->ids, "Transactional IDs");
  abort.add("--partition", aborted->partition,
            "Abort a hanging transaction in this partition, given as TOPIC:PARTITION. Requires --start.");
  abort.add("--start", aborted->start, "The offset at which the hanging transaction starts").whole_from(0);
  abort.flag("--yes", aborted->yes, "Do not ask for confirmation");
  abort.runs(abort_transactions, aborted);
}

}  // namespace kafka::cli
