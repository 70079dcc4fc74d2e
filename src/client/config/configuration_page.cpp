// SPDX-License-Identifier: Apache-2.0
// Writes docs/configuration.md from the configuration table.
#include <kafka/properties.hpp>

#include "client/config/config_table.hpp"
#include "client/config/property_names.hpp"

namespace kafka {
namespace {

std::string code(std::string_view text) {
  if (text.empty()) return {};
  std::string quoted = "`";
  quoted += text;
  quoted += '`';
  return quoted;
}

/// Appends the other names of a key after its description.
void append_names(std::string& page, std::string_view key) {
  std::string_view before = " Also: ";
  for (const client::property_alias& each : client::property_aliases()) {
    if (key.empty() || each.key != key) continue;
    page += before;
    page += code(each.name);
    if (each.factor != 1) page += " (in KiB)";
    before = ", ";
  }
}

template <class Config>
void append_row(std::string& page, const client::config_row<Config>& row, std::string_view prefix) {
  const Config defaults;
  const std::optional<std::string> standard = client::member_text(row, defaults);
  page += "| ";
  page += row.key.empty() ? "(in code only)" : code(row.key);
  if (!row.origin.empty()) page += row.origin == "librdkafka" ? " ²" : " ¹";
  page += " | ";
  page += code(std::string(prefix) + std::string(row.name));
  page += " | ";
  page += standard ? code(*standard) : std::string();
  page += " | ";
  page += client::range_text(row);
  page += " | ";
  page += row.doc;
  append_names(page, row.key);
  page += " |\n";
}

template <class Config>
void append_table(std::string& page, std::string_view title, std::string_view about, std::string_view prefix = {}) {
  page += "\n## ";
  page += title;
  page += "\n\n";
  page += about;
  page += "\n\n| Property | Member | Default | Range | Meaning |\n|---|---|---|---|---|\n";
  for (const client::config_row<Config>& row : client::config_rows<Config>()) append_row(page, row, prefix);
}

/// The name, and the kinds of client that have a row for it: a row takes precedence over ignoring or rejecting it.
std::string memberless_name(std::string_view name) {
  std::string clients;
  const auto add = [&](const auto& config, std::string_view kind) {
    if (!has_property(config, name)) return;
    if (!clients.empty()) clients += " and ";
    clients += kind;
  };
  add(producer_config{}, "[producers](#producer)");
  add(consumer_config{}, "[consumers](#consumer)");
  add(admin_config{}, "[admin clients](#admin)");
  return clients.empty() ? code(name) : code(name) + " (except for " + clients + ")";
}

void append_memberless(std::string& page) {
  page +=
      "\n## Accepted without effect\n\nThese request the client's normal behaviour, apply only to Java, or tune what "
      "it adjusts itself: ";
  std::string_view before;
  for (const client::memberless_property& each : client::memberless_properties()) {
    if (!each.refusal.empty()) continue;
    page += before;
    page += memberless_name(each.name);
    before = ", ";
  }
  page +=
      ".\n\n## Rejected\n\nAn empty value is always accepted.\n\n| Property | Accepted values | Why other values are "
      "rejected |\n|---|---|---|\n";
  for (const client::memberless_property& each : client::memberless_properties()) {
    if (each.refusal.empty()) continue;
    page +=
        "| " + memberless_name(each.name) + " | " + code(each.harmless) + " | " + std::string(each.refusal) + " |\n";
  }
}

constexpr std::string_view head =
    R"(<!-- Generated from src/client/config/config_table.cpp by `kafka-cli config-doc`; a test compares. -->
# Settings

Each setting is a member of a struct in [config.hpp](../include/kafka/config.hpp) and has the name that Kafka's Java
client gives it. Use the name in [files](configuration-files.md), in `kafka::set_property` and after `kafka-cli -X`.
librdkafka's names work, too; see "Also". Defaults are Java's (Kafka 4.x) unless the description says otherwise.

Times (`.ms`) are whole milliseconds; a longer wait than 2147483647 ms (24 days) is shortened to that. Sizes are bytes.
Out-of-range values and names that are not on this page are rejected, at the latest when the client is created.

¹ Specific to asio-kafka. ² librdkafka's name; Java has no equivalent, or one per codec.
)";

}  // namespace

std::string configuration_markdown() {
  std::string page(head);
  append_table<producer_config>(page, "Producer",
                                "`kafka::producer_config`, plus the connection, TLS and SASL settings.");
  append_table<consumer_config>(page, "Consumer",
                                "`kafka::consumer_config`, plus the connection, TLS and SASL settings.");
  append_table<admin_config>(page, "Admin", "`kafka::admin_config`, plus the connection, TLS and SASL settings.");
  append_table<connection_config>(page, "Connections", "`kafka::connection_config`, the same for every client.",
                                  "connection.");
  append_table<security_config>(page, "TLS and SASL", "`kafka::security_config`, the same for every client.",
                                "connection.security.");
  append_memberless(page);
  return page;
}

}  // namespace kafka
