// SPDX-License-Identifier: Apache-2.0
// transactions list, describe, producers, abort.
#include <map>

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
  std::vector<topic_partition> partitions = partitions_of(admin, parse_topic_choices(options.topics));
  // The others need not wait for a leader.
  const std::map<topic_partition, error> unled = without_leader(admin, {partitions.begin(), partitions.end()});
  for (const auto& [where, why] : unled) wrong.add(why);
  std::erase_if(partitions, [&](const topic_partition& where) { return unled.contains(where); });
  for (const partition_producers& partition : admin->describe_producers(partitions)) {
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
