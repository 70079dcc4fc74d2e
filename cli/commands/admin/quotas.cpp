// SPDX-License-Identifier: Apache-2.0
// quotas list, set, unset.
#include <algorithm>
#include <charconv>

#include "base/syntax/words.hpp"
#include "cli/commands/commands.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/failures.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"
#include "system/number.hpp"

namespace kafka::cli {
namespace {

constexpr const char* entity_doc =
    "user:NAME, client-id:NAME, user:NAME,client-id:NAME or ip:ADDRESS. Omit the name to select the default quota";

/// Whether the text after a comma belongs to the name before it, as in the certificate subject `CN=a,OU=b`. A
/// misspelled entity type does not. Backslashes stay, because a subject has them in Kafka too: `O=Shop\, Inc.`.
bool continues_subject(const std::string& name, const std::string& part) {
  const bool names_type = part.find(':') < part.find('=') || part.starts_with("client-id=");
  return name.find('=') != std::string::npos && !part.empty() && !names_type;
}

quota_entity quota_entity_of(const std::string& text) {
  quota_entity out;
  std::string type;
  for (const std::string_view each : split_at(text, ',')) {
    const std::string part(each);
    if (!out.empty() && continues_subject(out[type].value_or(""), part)) {
      *out[type] += ',' + part;
      continue;
    }
    const std::size_t colon = part.find(':');
    type = part.substr(0, colon);
    if (colon == std::string::npos || (type != "user" && type != "client-id" && type != "ip"))
      throw usage_error("\"" + text + "\" is not valid; expected " + entity_doc);
    const std::string name = part.substr(colon + 1);
    out[type] = name.empty() ? std::nullopt : std::optional(name);
  }
  return out;
}

/// As the command line takes it.
std::string text_of_entity(const quota_entity& entity) {
  std::string out;
  for (const auto& [type, name] : entity) out += (out.empty() ? "" : ",") + type + ':' + name.value_or("");
  return out;
}

std::string text_of_value(double value) {
  char text[64];
  const auto end = std::to_chars(text, text + sizeof text, value, std::chars_format::fixed).ptr;
  return {text, end};
}

struct quotas_list_options {
  cluster_options cluster = {};
  std::optional<std::string> entity = {};
  bool json = false;
};

void list_quotas(const quotas_list_options& options, context& work) {
  quota_filter filter;
  if (options.entity) {
    for (const auto& [type, name] : quota_entity_of(*options.entity)) {
      using match = quota_filter::match;
      filter.parts.push_back({type, name ? match::exact : match::any, name.value_or("")});
    }
  }
  admin_session admin(options.cluster, work.interrupted);
  std::string& out = work.out.text;
  if (!options.json) append_heading(out, {"entity", "key", "value"});
  for (const quota_description& quota : admin->describe_quotas(filter)) {
    for (const auto& [key, value] : quota.values) {
      if (options.json) {
        out += '{';
        for (const auto& [type, name] : quota.entity)
          append_json_text(out, type, name ? bytes_view(*name) : bytes_view());
        append_json_text(out, "key", key);
        append_json_name(out, "value");
        out += text_of_value(value) + "}\n";
      } else {
        append_row(out, {text_of_entity(quota.entity), key, text_of_value(value)});
      }
      work.out.step();
    }
  }
}

struct quotas_change_options {
  cluster_options cluster = {};
  std::string entity = {};
  /// KEY=VALUE, or keys alone.
  std::vector<std::string> changes = {};
  bool dry_run = false;
};

double quota_value_of(const std::string& change, std::size_t equals) {
  const std::optional<double> value = system::parse_double(std::string_view(change).substr(equals + 1));
  if (!value || *value <= 0)
    throw usage_error("\"" + change + "\" is not KEY=VALUE with a positive number as the value");
  return *value;
}

void apply_quotas(const quotas_change_options& options, const quota_alteration& alteration, context& work) {
  const auto alter = [&](context&) {
    admin_session admin(options.cluster, work.interrupted);
    throw_failure(admin->alter_quotas({alteration}, options.dry_run));
    const std::string entity = text_of_entity(alteration.entity);
    notice(options.dry_run ? "the cluster would accept this change for " + entity + "; nothing was changed"
                           : "changed " + entity);
  };
  if (options.dry_run) return alter(work);
  run_on_named_cluster(options.cluster, work, alter);
}

void set_quotas(const quotas_change_options& options, context& work) {
  quota_alteration out{quota_entity_of(options.entity), {}};
  for (const std::string& each : options.changes) {
    const std::size_t equals = each.find('=');
    if (equals == std::string::npos || equals == 0) throw usage_error("\"" + each + "\" is not KEY=VALUE");
    out.values[each.substr(0, equals)] = quota_value_of(each, equals);
  }
  apply_quotas(options, out, work);
}

void unset_quotas(const quotas_change_options& options, context& work) {
  quota_alteration out{quota_entity_of(options.entity), {}};
  for (const std::string& each : options.changes) out.values[each] = std::nullopt;
  apply_quotas(options, out, work);
}

constexpr const char* quotas_examples =
    "Examples:\n"
    "  kafka-cli quotas list\n"
    "  kafka-cli quotas set user:alice producer_byte_rate=1048576 consumer_byte_rate=2097152\n"
    "  kafka-cli quotas set user: request_percentage=50  the default for all users\n"
    "  kafka-cli quotas set user:CN=billing,O=shop producer_byte_rate=1048576\n"
    "  kafka-cli quotas unset user:alice,client-id:import producer_byte_rate\n"
    "The other keys are controller_mutation_rate and, for IP addresses, connection_creation_rate.\n";

}  // namespace

void declare_quotas(command_set& program) {
  program.add_family("quotas", "Show and change client quotas", quotas_examples);
  const shared_options<quotas_list_options> shown;
  const command list = program.add("quotas list", "List quotas. Columns: entity, key, value.", quotas_examples);
  list.add("ENTITY", shown->entity,
           "Show only the quotas of this entity, such as user:alice. Omit the name (user:) to show all entities of "
           "that type.");
  list.flag("--json", shown->json, "Print one JSON object per line");
  list.runs(list_quotas, shown);

  const auto declare = [&](const char* words, const char* doc, const char* place, const char* place_doc,
                           void (*work)(const quotas_change_options&, context&)) {
    const shared_options<quotas_change_options> options;
    const command change = program.add(words, doc, quotas_examples);
    change.add("ENTITY", options->entity, entity_doc).required();
    change.add(place, options->changes, place_doc).required();
    change.flag("--dry-run", options->dry_run, "Validate the change without applying it");
    change.runs(work, options);
  };
  declare("quotas set", "Set quotas, leaving all other quotas unchanged", "QUOTA", "KEY=VALUE", set_quotas);
  declare("quotas unset", "Remove quotas", "KEY", "Keys to remove", unset_quotas);
}

}  // namespace kafka::cli
