// SPDX-License-Identifier: Apache-2.0
#include "cli/session/profiles.hpp"

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include <unistd.h>

#include "cli/session/cluster_options.hpp"
#include "cli/text/usage_error.hpp"
#include "support/catch.hpp"

using namespace kafka::cli;
using Catch::Matchers::Contains;

namespace {

/// Sets a variable for the duration of a test.
class variable {
 public:
  variable(const char* name, const std::string& value) : name_(name) {
    if (const char* before = std::getenv(name)) before_ = before;
    ::setenv(name, value.c_str(), 1);
  }
  variable(const variable&) = delete;
  variable& operator=(const variable&) = delete;
  ~variable() {
    if (before_) {
      ::setenv(name_, before_->c_str(), 1);
    } else {
      ::unsetenv(name_);
    }
  }

 private:
  const char* name_;
  std::optional<std::string> before_;
};

/// A folder with the profiles `one` and `two`, and files that are none.
class profile_files {
 public:
  profile_files() : home_(std::filesystem::temp_directory_path() / ("kafka_profiles." + std::to_string(::getpid()))) {
    std::filesystem::create_directories(folder() / "folder.properties");
    std::ofstream(folder() / "two.properties") << "bootstrap.servers=of-two:2\n";
    std::ofstream(folder() / "one.properties") << "bootstrap.servers=of-one:1\nclient.id=one\n";
    std::ofstream(folder() / "three.txt") << "x";
    std::ofstream(folder() / ".hidden.properties") << "x";
  }
  profile_files(const profile_files&) = delete;
  profile_files& operator=(const profile_files&) = delete;
  ~profile_files() {
    std::error_code ignored;
    std::filesystem::remove_all(home_, ignored);
  }

  [[nodiscard]] std::string home() const { return home_.string(); }
  [[nodiscard]] std::filesystem::path folder() const { return home_ / "kafka-cli"; }

 private:
  std::filesystem::path home_;
};

}  // namespace

TEST_CASE("the profile directory is under ~/.config unless XDG_CONFIG_HOME overrides it") {
  const variable home("HOME", "/h");
  {
    const variable moved("XDG_CONFIG_HOME", "/elsewhere");
    CHECK(profile_folder() == "/elsewhere/kafka-cli");
  }
  const variable relative("XDG_CONFIG_HOME", "not/absolute");
  CHECK(profile_folder() == "/h/.config/kafka-cli");
  const variable homeless("HOME", "");
  CHECK(profile_folder().empty());
  CHECK(profile_names().empty());
  CHECK_THROWS_AS(existing_profile("one"), usage_error);
}

TEST_CASE("a profile that does not exist is refused with the names of those that do") {
  const profile_files files;
  const variable moved("XDG_CONFIG_HOME", files.home());
  CHECK(profile_names() == std::vector<std::string>{"one", "two"});
  CHECK(existing_profile("one") == (files.folder() / "one.properties").string());
  CHECK_THROWS_WITH(existing_profile("tow"), Contains("tow") && Contains("available profiles: one, two"));
  for (const char* name : {"../one", "/etc/passwd", ".hidden", ""})
    CHECK_THROWS_AS(existing_profile(name), usage_error);
}

TEST_CASE("a profile wins over the variables, and options win over a profile") {
  const profile_files files;
  const variable moved("XDG_CONFIG_HOME", files.home());
  cluster_options options{.default_brokers = "of-variable"};
  options.default_profile = "one";
  CHECK(make_admin_config(options).bootstrap_servers == "of-one:1");
  options.profile = "two";
  CHECK(make_admin_config(options).bootstrap_servers == "of-two:2");
  CHECK(make_admin_config(options).client_id == "kafka-cli");
  options.profile.clear();
  options.brokers = "of-option:3";
  CHECK(make_consumer_config(options).bootstrap_servers == "of-option:3");
  CHECK(make_consumer_config(options).client_id == "one");
  options.properties = {"bootstrap.servers=of-property:4"};
  CHECK(make_producer_config(options).bootstrap_servers == "of-property:4");
  options.properties_file = (files.folder() / "two.properties").string();
  CHECK(make_producer_config(options).client_id == "kafka-cli");
}
