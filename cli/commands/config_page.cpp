// SPDX-License-Identifier: Apache-2.0
#include <kafka/properties.hpp>

#include "cli/commands/commands.hpp"

namespace kafka::cli {
namespace {

struct config_page_options {};

void print_configuration_page(const config_page_options&, context& work) {
  work.out.text += configuration_markdown();
}

}  // namespace

void declare_config_page(command_set& program) {
  const command page = program.add("config-doc", "Print docs/configuration.md",
                                   "Examples:\n  kafka-cli config-doc > docs/configuration.md\n");
  page.hidden();  // only for developers who change a property
  page.runs(print_configuration_page, shared_options<config_page_options>());
}

}  // namespace kafka::cli
