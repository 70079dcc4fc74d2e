// SPDX-License-Identifier: Apache-2.0
#include "cli/session/profiles.hpp"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <string_view>
#include <system_error>

#include "base/syntax/words.hpp"
#include "cli/system/user_files.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

constexpr std::string_view profile_ending = ".properties";

std::string joined(const std::string& folder, const std::string& name) {
  return text_of_path(path_of_text(folder) / path_of_text(name));
}

}  // namespace

std::string profile_folder() {
  // The specification of this variable says that a relative path is to be ignored.
  const char* const configured = std::getenv("XDG_CONFIG_HOME");
  if (configured && path_of_text(configured).is_absolute()) return joined(configured, "kafka-cli");
  const char* const home = std::getenv(home_variable);
  return home && *home != '\0' ? joined(joined(home, ".config"), "kafka-cli") : std::string();
}

std::vector<std::string> profile_names() {
  std::vector<std::string> names;
  std::error_code failure;
  std::filesystem::directory_iterator at(path_of_text(profile_folder()), failure);
  for (; !failure && at != std::filesystem::directory_iterator(); at.increment(failure)) {
    const std::string name = text_of_path(at->path().filename());
    std::error_code ignored;
    if (name.starts_with('.') || !name.ends_with(profile_ending) || at->is_directory(ignored)) continue;
    names.push_back(name.substr(0, name.size() - profile_ending.size()));
  }
  std::sort(names.begin(), names.end());
  return names;
}

std::string existing_profile(const std::string& name) {
  const std::string folder = profile_folder();
  if (folder.empty())
    throw usage_error("profile " + name + ": cannot locate the profile directory because neither " + home_variable +
                      " nor XDG_CONFIG_HOME is set");
  if (name.empty() || name.starts_with('.') || name.find_first_of(path_characters) != std::string::npos) {
    throw usage_error("profile \"" + name + "\": a profile name must not be a path or start with a dot; " +
                      "use --command-config to read a file by its path");
  }
  std::string path = joined(folder, name + std::string(profile_ending));
  std::error_code failure;
  if (std::filesystem::exists(path_of_text(path), failure) || failure) return path;
  const std::vector<std::string> names = profile_names();
  throw usage_error("there is no profile " + name + ": " + path + " does not exist" +
                    (names.empty() ? "" : "; available profiles: " + join_list(names, ", ")));
}

}  // namespace kafka::cli
