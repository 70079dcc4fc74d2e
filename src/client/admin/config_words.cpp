// SPDX-License-Identifier: Apache-2.0
// Converts config resources and config sources to text.
#include <kafka/config_admin.hpp>

namespace kafka {

std::string to_string(const config_resource& value) {
  using kind = config_resource::kind;
  const char* word = "resource";
  switch (value.type) {
    case kind::topic:
      word = "topic";
      break;
    case kind::broker:
      word = "broker";
      break;
    case kind::broker_logger:
      word = "broker logger";
      break;
    case kind::client_metrics:
      word = "client metrics";
      break;
    case kind::group:
      word = "group";
      break;
  }
  return std::string(word) + ' ' + (value.name.empty() ? "default" : value.name);
}

const char* to_string(config_source value) noexcept {
  switch (value) {
    case config_source::topic:
      return "topic";
    case config_source::dynamic_broker:
      return "dynamic broker";
    case config_source::dynamic_default_broker:
      return "dynamic default of brokers";
    case config_source::static_broker:
      return "static broker";
    case config_source::standard:
      return "default";
    case config_source::dynamic_broker_logger:
      return "broker logger";
    case config_source::client_metrics:
      return "client metrics";
    case config_source::group:
      return "group";
    case config_source::unknown:
      break;
  }
  return "unknown";
}

}  // namespace kafka
