// SPDX-License-Identifier: Apache-2.0
// completion prints what a shell needs to complete words; `complete` is what the shell then asks.
#include <algorithm>
#include <array>
#include <cstdio>

#include "cli/commands/commands.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/group_names.hpp"
#include "cli/session/profiles.hpp"
#include "cli/text/escapes.hpp"

namespace kafka::cli {
namespace {

struct completion_options {
  std::string shell = {};
};

constexpr const char* for_bash =
    "_kafka_cli() {\n"
    "  local IFS=$'\\n'\n"
    "  COMPREPLY=($(kafka-cli complete -- \"${COMP_WORDS[@]:1:COMP_CWORD}\" 2>/dev/null))\n"
    "}\n"
    "complete -o default -F _kafka_cli kafka-cli\n";

constexpr const char* for_zsh =
    "#compdef kafka-cli\n"
    "_kafka_cli() {\n"
    "  local -a found\n"
    "  found=(\"${(@f)$(kafka-cli complete -- \"${(@)words[2,CURRENT]}\" 2>/dev/null)}\")\n"
    "  compadd -a found || _files\n"
    "}\n"
    "compdef _kafka_cli kafka-cli\n";

constexpr const char* for_fish =
    "complete -c kafka-cli -a '(kafka-cli complete -- (commandline -opc)[2..] (commandline -ct) 2>/dev/null)'\n";

void print_script(const completion_options& options, context& work) {
  work.out.text += options.shell == "bash" ? for_bash : options.shell == "zsh" ? for_zsh : for_fish;
}

struct complete_options {
  cluster_options cluster = {};
  std::vector<std::string> words = {};
  completion found = {};
};

/// The typed words may name the cluster that is to be asked for names.
void take_cluster(complete_options& options) {
  constexpr std::array servers{"-b", "--brokers", "--bootstrap-server"};
  constexpr std::array files{"-F", "--command-config", "--config-file"};
  constexpr std::array profiles{"-c", "--profile"};
  const auto is_one_of = [](const auto& names, const std::string& word) {
    return std::find(names.begin(), names.end(), word) != names.end();
  };
  for (std::size_t at = 0; at + 2 < options.words.size(); ++at) {
    if (is_one_of(servers, options.words[at])) options.cluster.brokers = options.words[at + 1];
    if (is_one_of(files, options.words[at])) options.cluster.properties_file = options.words[at + 1];
    if (is_one_of(profiles, options.words[at])) options.cluster.profile = options.words[at + 1];
    if (options.words[at] == "--address-map") options.cluster.address_map.push_back(options.words[at + 1]);
    if (options.words[at] == "--socks5") options.cluster.socks5_proxy = options.words[at + 1];
  }
  // Somebody waits at a prompt.
  if (!options.cluster.timeout_given) options.cluster.timeout = std::chrono::seconds(2);
}

void print_completions(const complete_options& options, context& work) {
  std::vector<std::string> candidates = options.found.words;
  if (options.found.names == completion::live::profiles) {
    candidates = profile_names();
  } else if (options.found.names != completion::live::nothing) {
    admin_session admin(options.cluster, work.interrupted);
    failures ignored;
    const bool is_topic = options.found.names == completion::live::topics;
    const std::vector<std::string> names = is_topic ? admin->list_topics() : names_or_all(admin, {}, ignored);
    candidates.insert(candidates.end(), names.begin(), names.end());
  }
  const std::string begun = options.words.empty() ? std::string() : options.words.back();
  for (const std::string& each : candidates) {
    if (each.starts_with(begun)) work.out.text += visible(each) + '\n';
  }
}

}  // namespace

void declare_completion(command_set& program) {
  const shared_options<completion_options> options;
  const command script = program.add(
      "completion", "Print a shell completion script",
      "Examples:\n"
      "  source <(kafka-cli completion bash)  add this to ~/.bashrc\n"
      "  source <(kafka-cli completion zsh)  add this to ~/.zshrc\n"
      "  kafka-cli completion fish > ~/.config/fish/completions/kafka-cli.fish\n"
      "Topic and group names are fetched from the cluster selected by -b, -F, -c, KAFKA_PROFILE or KAFKA_BROKERS.\n");
  script.add("SHELL", options->shell, "Shell: bash, zsh or fish").required().one_of({"bash", "zsh", "fish"});
  script.runs(print_script, options);

  const shared_options<complete_options> asked;
  const command complete = program.add("complete", "Print the possible completions of a command line",
                                       "Examples:\n  kafka-cli complete -- topics d\n");
  complete.hidden();
  complete.add("WORDS", asked->words, "The words typed so far");
  complete.runs(print_completions, asked, client_kind::admin, [&program](complete_options& read) {
    take_cluster(read);
    read.found = program.complete(read.words);
  });
}

}  // namespace kafka::cli
