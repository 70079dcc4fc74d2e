// SPDX-License-Identifier: Apache-2.0
// The commands `groups list`, `groups describe` and `groups members`.
#include "cli/commands/commands.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/group_names.hpp"
#include "cli/text/name_filter.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

struct groups_list_options {
  cluster_options cluster = {};
  group_filter filter = {};
  std::optional<std::string> names = {};
  bool json = false;
  /// As they were given.
  std::vector<std::string> states = {};
  std::vector<std::string> types = {};
};

struct groups_describe_options {
  cluster_options cluster = {};
  /// Empty: all.
  std::vector<std::string> groups = {};
  bool json = false;
};

template <class Value>
std::vector<Value> parse_words(const char* option, const std::vector<std::string>& words,
                               std::optional<Value> (*parse)(std::string_view) noexcept) {
  std::vector<Value> out;
  for (const std::string& word : words) {
    const std::optional<Value> read = parse(word);
    if (!read) throw usage_error(std::string(option) + ": \"" + word + "\" is not a known value");
    out.push_back(*read);
  }
  return out;
}

void list_groups(const groups_list_options& options, context& work) {
  const name_filter names("--filter", options.names);
  admin_session admin(options.cluster, work.interrupted);
  const group_list list = admin->list_groups(options.filter);
  std::string& out = work.out.text;
  failures wrong;
  if (!options.json) append_heading(out, {"group", "type", "state", "protocol_type", "coordinator"});
  for (const group_listing& each : list.groups) {
    if (!names.passes(each.group_id)) continue;
    append_line(out, options.json,
                {{"group", each.group_id},
                 {"type", to_string(each.type)},
                 {"state", to_string(each.state)},
                 {"protocol_type", each.protocol_type},
                 {"coordinator", each.coordinator}});
    work.out.step();
  }
  add_missing(admin, list, wrong);
  wrong.end(work.out);
}

void describe_groups(const groups_describe_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  failures wrong;
  const auto groups = admin->describe_groups(names_or_all(admin, options.groups, wrong));
  std::string& out = work.out.text;
  if (!options.json) append_heading(out, {"group", "type", "state", "assignor", "coordinator", "members"});
  for (const group_description& each : groups) {
    if (!wrong.passes(each.failure)) continue;
    append_line(out, options.json,
                {{"group", each.group_id},
                 {"type", to_string(each.type)},
                 {"state", to_string(each.state)},
                 {"protocol_type", each.protocol_type, cell::form::json},
                 {"assignor", each.assignor},
                 {"epoch", known(each.epoch), cell::form::json},
                 {"assignment_epoch", known(each.assignment_epoch), cell::form::json},
                 {"coordinator", each.coordinator.id},
                 {"members", each.members.size()}});
    work.out.step();
  }
  wrong.end(work.out);
}

void list_members(const groups_describe_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  failures wrong;
  const auto groups = admin->describe_groups(names_or_all(admin, options.groups, wrong));
  std::string& out = work.out.text;
  if (!options.json) append_heading(out, {"group", "member_id", "instance_id", "client_id", "host", "assignment"});
  for (const group_description& group : groups) {
    wrong.add(group.failure);
    for (const described_member& each : group.members) {
      wrong.add(each.failure);
      append_line(out, options.json,
                  {{"group", group.group_id},
                   {"member_id", each.member_id},
                   {"instance_id", each.instance_id},
                   {"client_id", each.client_id},
                   {"host", each.host},
                   {"rack", each.rack, cell::form::json},
                   {"epoch", known(each.epoch), cell::form::json},
                   {"assignment", each.assignment},
                   {"target", each.target ? *each.target : each.assignment,
                    each.target ? cell::form::json : cell::form::none}});
      work.out.step();
    }
  }
  wrong.end(work.out);
}

constexpr const char* groups_examples =
    "Examples:\n"
    "  kafka-cli groups list --state Stable\n"
    "  kafka-cli groups describe billing --json\n"
    "  kafka-cli groups lag billing shipping --lag '>0'\n"
    "  kafka-cli groups lag -s  the total lag of each group\n"
    "  kafka-cli groups reset-offsets billing -t orders --to-datetime 2026-11-24T08:00Z --yes\n"
    "  kafka-cli groups delete billing --yes\n"
    "Unknown values are printed as - (null in JSON). The exit code is 1 if any group, broker or partition "
    "could not be queried.\n";

void declare_description(command_set& program, const char* words, const char* doc,
                         void (*work)(const groups_describe_options&, context&)) {
  const shared_options<groups_describe_options> options;
  const command describe = program.add(words, doc, groups_examples);
  describe.add("GROUP,-g,--group", options->groups, "Group IDs (default: all)");
  describe.flag("--json", options->json, "Print one JSON object per line");
  describe.runs(work, options);
}

}  // namespace

void declare_groups_list(command_set& program) {
  program.add_family("groups", "Inspect consumer groups and their lag, reset offsets and delete groups",
                     groups_examples);
  const shared_options<groups_list_options> options;
  const command list = program.add(
      "groups list", "List groups. Columns: group, type, state, protocol type, coordinator.", groups_examples);
  list.repeatable("--state", options->states, "Show only groups in this state, such as Stable or Empty (repeatable)");
  list.repeatable("--type", options->types, "Show only groups of this type, such as classic or consumer (repeatable)");
  list.add("--filter", options->names, "Show only names that fully match this regular expression");
  list.flag("--json", options->json, "Print one JSON object per line");
  list.runs(list_groups, options, client_kind::admin, [](groups_list_options& read) {
    read.filter.states = parse_words<group_state>("--state", read.states, parse_group_state);
    read.filter.types = parse_words<group_type>("--type", read.types, parse_group_type);
  });
  declare_description(program, "groups describe",
                      "Describe groups. Columns: group, type, state, assignor, coordinator, number of members.",
                      describe_groups);
  declare_description(
      program, "groups members",
      "List the members of groups. Columns: group, member ID, instance ID, client ID, host, assigned partitions.",
      list_members);
}

}  // namespace kafka::cli
