// SPDX-License-Identifier: Apache-2.0
#include "cli/options.hpp"

#include <algorithm>
#include <utility>

#include <CLI/CLI.hpp>

#include "cli/cluster_flags.hpp"
#include "cli/commands/commands.hpp"
#include "cli/help_format.hpp"
#include "cli/legacy_words.hpp"
#include "cli/other_tools.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

constexpr const char* program_doc = "A command-line client for Apache Kafka.";

constexpr const char* program_examples =
    "Examples:\n"
    "  kafka-cli fake &  start an in-memory cluster at 127.0.0.1:9092\n"
    "  kafka-cli topics create orders --partitions 6\n"
    "  kafka-cli produce orders -k customer-7 -v 'three apples'\n"
    "  kafka-cli consume orders -e --json\n"
    "  kafka-cli demo  run a self-contained demo\n"
    "Run kafka-cli COMMAND --help for the options of a command. The options above can appear before or "
    "after the command.\n"
    "Data goes to standard output and everything else to standard error. The exit code is 0 on success, 1 "
    "on failure, 2 for a usage error, 3 if apply --dry-run finds a difference, 129 after SIGHUP, 130 after Ctrl-C and "
    "143 after SIGTERM.\n"
    "The go-kafka command-line syntax is also supported:\n"
    "  kafka-cli -brokers a:9092,b:9092 -consume -topic orders -offset 1\n";

constexpr const char* timeout_doc =
    "How long to wait for brokers, in seconds or with a unit, such as 500ms or 2m (default: 10). Without "
    "this option, produce and consume keep waiting during an outage. With it, they exit when brokers "
    "are unreachable, or too slow to respond, for this long.";

/// Parses a command line. Holds the options that all commands share, and the commands.
class command_line {
 public:
  command_line();
  request read(std::vector<std::string> args);

 private:
  /// The command on the command line, or the program.
  [[nodiscard]] const CLI::App& named() const;
  [[nodiscard]] std::string name() const;
  /// The words of that command, and `next`.
  [[nodiscard]] std::vector<std::string> typed_commands(const std::string& next) const;
  [[nodiscard]] std::string complaint(const CLI::ParseError& wrong, const std::string& last_word) const;
  [[nodiscard]] std::string remedy(const std::vector<std::string>& unknown) const;
  [[nodiscard]] request chosen() const;
  [[nodiscard]] cluster_options cluster(client_kind makes) const;

  CLI::App app_{program_doc, "kafka-cli"};
  command_set commands_{app_};
  cluster_options cluster_;
  std::string timeout_ = "10";
  bool quiet_ = false;
};

command_line::command_line() {
  app_.formatter(std::make_shared<help_format>());  // the commands inherit it
  app_.allow_windows_style_options(false);          // names and values may begin with a slash
  app_.require_subcommand(1);
  app_.fallthrough();
  app_.footer(program_examples);
  app_.set_version_flag("-V,--version", std::string("kafka-cli ") + KAFKA_CLI_VERSION, "Print the version and exit");
  add_cluster_flags(app_, cluster_);
  app_.add_option("--timeout", timeout_, timeout_doc);
  app_.add_flag("-q,--quiet", quiet_, "Suppress progress, summaries and notices");
  add_log_flag(app_, cluster_);
  declare_commands(commands_);
}

const CLI::App& command_line::named() const {
  const CLI::App* at = &app_;
  while (!at->get_subcommands().empty()) at = at->get_subcommands().front();
  return *at;
}

std::string command_line::name() const {
  std::string words;
  for (const CLI::App* at = &named(); at != &app_; at = at->get_parent())
    words.insert(0, at->get_name() + (words.empty() ? "" : " "));
  return words;
}

std::vector<std::string> command_line::typed_commands(const std::string& next) const {
  std::vector<std::string> words{next};
  for (const CLI::App* at = &named(); at != &app_; at = at->get_parent()) words.insert(words.begin(), at->get_name());
  return words;
}

/// What to type instead of the first word that has a counterpart here, or that is a misprint.
std::string command_line::remedy(const std::vector<std::string>& unknown) const {
  const std::string command = name();
  const auto is_command = [&](const std::string& word) {
    return !named().get_subcommands([&](const CLI::App* each) { return each->check_name(word); }).empty();
  };
  for (const std::string& word : unknown) {
    const std::string quoted = "\"" + word + "\" is not recognized; use ";
    for (const std::string& reported : {command, command.substr(0, command.find(' '))}) {
      if (const std::string_view here = word_here(reported, word); !here.empty()) return quoted + std::string(here);
    }
    // Kafka's own tools have options where this one has commands.
    if (word.starts_with("--") && is_command(word.substr(2)))
      return quoted + "kafka-cli " + command + " " + word.substr(2);
  }
  const std::vector<std::string> known =
      commands_.complete(typed_commands(unknown.front().starts_with('-') ? "-" : "")).words;
  const std::string nearest = nearest_word(unknown.front(), known);
  return nearest.empty() ? "" : "\"" + unknown.front() + "\" is not recognized; did you mean " + nearest + "?";
}

std::string command_line::complaint(const CLI::ParseError& wrong, const std::string& last_word) const {
  const std::string command = name();
  const std::string begin = "kafka-cli: " + (command.empty() ? "" : command + ": ");
  std::string what;
  const bool is_missing = dynamic_cast<const CLI::RequiredError*>(&wrong) != nullptr;
  const bool lacks_value = dynamic_cast<const CLI::ArgumentMismatch*>(&wrong) != nullptr && last_word.starts_with('-');
  // The option at the end, also that of `-qg`.
  const std::string last_option =
      !lacks_value || last_word.starts_with("--") ? last_word : std::string("-") + last_word.back();
  // CLI11 reports a missing argument before an unknown one. This reports the unknown one.
  const std::vector<std::string> unknown = app_.remaining(true);
  if (!unknown.empty() && (is_missing || dynamic_cast<const CLI::ExtrasError*>(&wrong) != nullptr)) {
    if (const std::string better = remedy(unknown); !better.empty()) return begin + better + "\n";
    what = "\"" + unknown.front() + "\" is not recognized";
  } else {
    for (const CLI::App* at = &named(); at; at = at->get_parent()) {
      for (const CLI::Option* each : at->get_options()) {
        // By itself, CLI11 calls an argument by the name of its option.
        const std::string option = each->get_name(each->get_positional());
        const int most = each->get_items_expected_max();
        if (is_missing && each->get_required() && each->count() == 0 && what.empty()) what = option + " is required";
        if (lacks_value && most > 0 && each->check_name(last_option)) what = option + " requires a value";
        if (most > 0 && std::cmp_greater(each->count(), most)) what = option + " is given more than once";
      }
    }
    const std::vector<std::string> commands = commands_.complete(typed_commands("")).words;
    if (is_missing && !commands.empty()) {
      what = "a subcommand is required:";
      for (const std::string& each : commands) what += (&each == &commands.front() ? " " : ", ") + each;
    }
  }
  return begin + (what.empty() ? wrong.what() : what) + "; see kafka-cli " + (command.empty() ? "" : command + " ") +
         "--help\n";
}

request command_line::read(std::vector<std::string> args) {
  if (args.empty()) return {.complaint = app_.help()};
  if (args.size() == 1) {
    const command_parts* alone = commands_.find(args.front());
    if (alone && alone->stands_for_tool) return {.answer = alone->app->help()};
  }
  args = commands_.arranged(std::move(args));
  const std::string last_word = args.back();
  std::reverse(args.begin(), args.end());
  request refused;
  try {
    app_.parse(std::move(args));
    return chosen();
  } catch (const CLI::CallForHelp&) {
    return {.answer = app_.help()};
  } catch (const CLI::CallForVersion& version) {
    return {.answer = std::string(version.what()) + "\n"};
  } catch (const CLI::ParseError& wrong) {
    refused.complaint = complaint(wrong, last_word);
  } catch (const usage_error& wrong) {
    refused.complaint = std::string("kafka-cli: ") + wrong.what() + "\n";
  }
  const command_parts* named = commands_.chosen();
  if (named && named->stands_for_tool) refused.complaint_code = 1;
  return refused;
}

request command_line::chosen() const {
  return {.run = commands_.chosen()->choose([this] { return cluster(commands_.chosen()->makes); }),
          .name = name(),
          .quiet = quiet_};
}

cluster_options command_line::cluster(client_kind makes) const {
  cluster_options options = selected_cluster(app_, cluster_);
  options.timeout = timeout_of(timeout_);
  options.timeout_given = app_.count("--timeout") > 0;
  const bool makes_both = makes == client_kind::both;
  check_properties(options, makes_both || makes == client_kind::producer, makes_both || makes == client_kind::consumer);
  return options;
}

}  // namespace

request parse_command_line(const std::vector<std::string>& args) {
  // The words that a shell asks about may be anything.
  if (!args.empty() && args.front() == "complete") return command_line().read(args);
  if (!args.empty() && args.front() == "help") {
    std::vector<std::string> asked(args.begin() + 1, args.end());
    asked.emplace_back("--help");
    return command_line().read(std::move(asked));
  }
  translation translated = translate_legacy(args);
  if (!translated.refusal.empty()) return {.complaint = "kafka-cli: " + translated.refusal + "\n"};
  return command_line().read(std::move(translated.args));
}

}  // namespace kafka::cli
