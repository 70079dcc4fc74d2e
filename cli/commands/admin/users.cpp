// SPDX-License-Identifier: Apache-2.0
// users list, set, delete: logins with SCRAM.
#include <cstdio>
#include <cstdlib>

#include "cli/commands/commands.hpp"
#include "cli/commands/target_cluster.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/confirmation.hpp"
#include "cli/session/failures.hpp"
#include "cli/system/console.hpp"
#include "cli/system/descriptors.hpp"
#include "cli/text/files/input_file.hpp"
#include "cli/text/line_reader.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

constexpr const char* password_variable = "KAFKA_NEW_PASSWORD";

scram_mechanism mechanism_of(const std::string& text) {
  return text == to_string(scram_mechanism::sha_256) ? scram_mechanism::sha_256 : scram_mechanism::sha_512;
}

struct users_list_options {
  cluster_options cluster = {};
  std::vector<std::string> names = {};
  bool json = false;
};

void list_users(const users_list_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  failures wrong;
  std::string& out = work.out.text;
  if (!options.json) append_heading(out, {"user", "mechanism", "iterations"});
  for (const scram_user& user : admin->describe_scram_users(options.names)) {
    wrong.add(user.failure);
    for (const scram_user::credential& each : user.credentials) {
      append_line(out, options.json,
                  {{"user", user.name}, {"mechanism", to_string(each.mechanism)}, {"iterations", each.iterations}});
      work.out.step();
    }
  }
  wrong.end(work.out);
}

struct users_change_options {
  cluster_options cluster = {};
  std::string name = {};
  std::string mechanism = std::string(to_string(scram_mechanism::sha_512));
  std::int32_t iterations = 8192;
  std::optional<std::string> password_file = {};
  bool yes = false;
};

secret first_line(const std::string& file, const interrupts& interrupted) {
  input_file input(file, interrupted.stop());
  line_reader lines(input);
  const std::optional<std::string_view> line = lines.next();
  if (!line || line->empty()) throw usage_error("there is no password in the first line of " + shown_name(file));
  return secret(*line);
}

secret typed_password(const interrupts& interrupted) {
  const silent_terminal silent;
  const auto ask = [&](const char* question) {
    std::fputs(question, stderr);
    std::fflush(stderr);
    const secret typed = first_line(std::string(standard_input), interrupted);
    std::fputc('\n', stderr);
    return typed;
  };
  secret password = ask("New password: ");
  if (ask("Repeat the password: ") != password) throw usage_error("the passwords do not match; nothing was changed");
  return password;
}

secret new_password(const users_change_options& options, const interrupts& interrupted) {
  if (options.password_file) return first_line(*options.password_file, interrupted);
  if (const char* given = std::getenv(password_variable); given && *given != '\0') return secret(given);
  if (is_terminal(input_descriptor) && is_terminal(error_descriptor)) return typed_password(interrupted);
  throw usage_error(std::string("users set requires --password-file, ") + password_variable +
                    ", or a terminal to prompt for the password");
}

void set_user(const users_change_options& options, context& work) {
  scram_change change{options.name, mechanism_of(options.mechanism), new_password(options, work.interrupted),
                      options.iterations};
  run_on_named_cluster(options.cluster, work, [&](context&) {
    admin_session admin(options.cluster, work.interrupted);
    throw_failure(admin->alter_scram_users({change}));
    notice("user " + options.name + " has a new password for " + options.mechanism);
  });
}

void delete_user(const users_change_options& options, context& work) {
  const std::string what = "the password of " + options.name + " for " + options.mechanism;
  if (!options.yes) confirm("Delete " + what + "?", what + " would be deleted", work.interrupted);
  admin_session admin(options.cluster, work.interrupted);
  throw_failure(admin->alter_scram_users({{options.name, mechanism_of(options.mechanism), {}}}));
  notice("deleted " + what);
}

constexpr const char* users_examples =
    "Examples:\n"
    "  kafka-cli users list\n"
    "  kafka-cli users set alice  prompts for the password\n"
    "  kafka-cli users set alice --password-file secret.txt\n"
    "  kafka-cli users delete alice --yes\n"
    "You can also pass the password in the environment variable KAFKA_NEW_PASSWORD. Only a salted hash of "
    "it is sent to the cluster.\n";

}  // namespace

void declare_users(command_set& program) {
  program.add_family("users", "Manage SCRAM users and their passwords", users_examples);
  const shared_options<users_list_options> shown;
  const command list =
      program.add("users list", "List SCRAM credentials. Columns: user, mechanism, iterations.", users_examples);
  list.add("NAME", shown->names, "User names (default: all)");
  list.flag("--json", shown->json, "Print one JSON object per line");
  list.runs(list_users, shown);

  const auto declare = [&](const char* words, const char* doc, void (*work)(const users_change_options&, context&)) {
    const shared_options<users_change_options> options;
    const command change = program.add(words, doc, users_examples);
    change.add("NAME", options->name, "User name").required();
    change.add("--mechanism", options->mechanism, "SCRAM-SHA-512 (default) or SCRAM-SHA-256")
        .one_of_any_case({"SCRAM-SHA-512", "SCRAM-SHA-256"});
    change.runs(work, options);
    return std::pair(change, options);
  };
  const auto [set, new_values] = declare("users set", "Create a user or change a user's password", set_user);
  set.add("--password-file", new_values->password_file,
          "Read the password from the first line of this file, or - for standard input");
  set.add("--iterations", new_values->iterations,
          "Number of hash iterations, from 4096 to 16384 (default: 8192). More iterations slow down password guessing.")
      .whole_from(4096);
  const auto [remove, removed] =
      declare("users delete", "Delete a user's password for one mechanism", on_named_cluster<delete_user>);
  remove.flag("--yes", removed->yes, "Do not ask for confirmation");
}

}  // namespace kafka::cli
