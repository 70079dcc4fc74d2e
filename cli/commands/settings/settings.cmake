# SPDX-License-Identifier: Apache-2.0
# The commands export and apply. Only reading files needs yaml-cpp.
include(kafka_yaml)
kafka_sources(kafka_cli_parts GROUP settings
  commands/settings/acl_risks.cpp
  commands/settings/apply_command.cpp
  commands/settings/change_plan.cpp
  commands/settings/change_requests.cpp
  commands/settings/cluster_reader.cpp
  commands/settings/export_command.cpp
  commands/settings/file_format.cpp
  commands/settings/file_reader.cpp
  commands/settings/file_writer.cpp
  commands/settings/report.cpp
  commands/settings/resource_reader.cpp
  commands/settings/setting_values.cpp
  commands/settings/yaml_field.cpp)
if(KAFKA_HAVE_YAML)
  kafka_sources(kafka_cli_parts GROUP settings commands/settings/yaml_tree.cpp)
  target_link_libraries(kafka_cli_parts PRIVATE kafka_yaml)
else()
  kafka_sources(kafka_cli_parts GROUP settings commands/settings/yaml_off.cpp)
endif()
