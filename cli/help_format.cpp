// SPDX-License-Identifier: Apache-2.0
#include "cli/help_format.hpp"

#include <utility>

#include "cli/text/help_text.hpp"

namespace kafka::cli {
namespace {

/// Where the texts about options and commands begin.
constexpr std::size_t text_column = 26;

/// A name, and beside it, or below if it is long, what it means.
std::string entry(const std::string& name, const std::string& text) {
  std::string out = "  " + wrapped(name, help_width - 2, 6);
  if (!text.empty()) {
    if (out.size() + 2 > text_column) {
      out += '\n';
      out.append(text_column, ' ');
    } else {
      out.resize(text_column, ' ');
    }
    out += wrapped(text, help_width - text_column, text_column);
  }
  return out + '\n';
}

}  // namespace

help_format::help_format() {
  label("Positionals", "Arguments");
  label("POSITIONALS", "Arguments");  // as newer versions of CLI11 spell it
  label("SUBCOMMAND", "COMMAND");
  // CLI11 appends the name of the validator (whole_number.hpp) to the type.
  label("INT:NUMBER", "INT");
  label("UINT:NUMBER", "UINT");
}

std::string help_format::make_help(const CLI::App* app, std::string name, CLI::AppFormatMode mode) const {
  // Unlike CLI11's own layout, this one lists commands before options.
  const std::string text = make_description(app) + make_usage(app, std::move(name)) + make_positionals(app) +
                           make_subcommands(app, mode) + make_groups(app, mode) + '\n' + make_footer(app);
  // CLI11 leaves several empty lines between groups of options.
  return CLI::detail::find_and_replace(text, "\n\n\n", "\n\n");
}

std::string help_format::make_description(const CLI::App* app) const {
  return wrapped(app->get_description(), help_width) + "\n\n";
}

std::string help_format::make_footer(const CLI::App* app) const {
  return fitted_examples(app->get_footer());
}

std::string help_format::make_subcommand(const CLI::App* sub) const {
  return entry(sub->get_name(), sub->get_description());
}

std::string help_format::make_option(const CLI::Option* option, bool is_positional) const {
  // Listed as an argument already.
  if (!is_positional && option->get_positional()) return {};
  return entry(make_option_name(option, is_positional) + make_option_opts(option), make_option_desc(option));
}

}  // namespace kafka::cli
