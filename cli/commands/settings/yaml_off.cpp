// SPDX-License-Identifier: Apache-2.0
// Replaces yaml_tree.cpp in a build without yaml-cpp.
#include <kafka/error.hpp>

#include "cli/commands/settings/yaml_tree.hpp"

namespace kafka::cli::settings {

void parse_yaml(std::string_view, std::string_view, const std::function<void(const yaml_node&)>&) {
  throw error(client_errc::unsupported_feature, "this kafka-cli was built without yaml-cpp (KAFKA_WITH_YAML)");
}

}  // namespace kafka::cli::settings
