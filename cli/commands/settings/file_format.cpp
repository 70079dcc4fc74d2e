// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/settings/file_format.hpp"

#include <charconv>

namespace kafka::cli::settings {

const quota_type* quota_type_of(const quota_entity& entity) {
  entity_part user = entity_part::absent;
  entity_part client = entity_part::absent;
  for (const auto& [type, name] : entity) {
    if ((type != "user" && type != "client-id") || (name && name->empty())) return nullptr;
    (type == "user" ? user : client) = name ? entity_part::named : entity_part::by_default;
  }
  for (const quota_type& each : quota_types) {
    if (each.user == user && each.client == client) return &each;
  }
  return nullptr;
}

const quota_key* quota_key_of(std::string_view key) {
  for (const quota_key& each : quota_keys) {
    if (each.in_kafka == key) return &each;
  }
  return nullptr;
}

std::string quota_text(double value) {
  char text[400];  // enough for every double
  return {text, std::to_chars(text, text + sizeof text, value, std::chars_format::fixed).ptr};
}

bool is_principal(std::string_view text) {
  return text.find(':') != std::string_view::npos;
}

bool is_expressible(const acl_binding& acl) {
  for (const std::string_view word :
       {to_string(acl.type), to_string(acl.pattern), to_string(acl.operation), to_string(acl.permission)}) {
    if (word == "unknown") return false;
  }
  return is_principal(acl.principal) && !acl.name.empty() && !acl.host.empty();
}

}  // namespace kafka::cli::settings
