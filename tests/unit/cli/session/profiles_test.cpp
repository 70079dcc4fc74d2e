// SPDX-License-Identifier: Apache-2.0
#include "cli/session/profiles.hpp"

#include <filesystem>
#include <fstream>

#include "cli/session/cluster_options.hpp"
#include "cli/system/user_files.hpp"
#include "cli/text/usage_error.hpp"
#include "support/catch.hpp"
#include "support/scratch_folder.hpp"
#include "support/system.hpp"

using namespace kafka::cli;
using Catch::Matchers::Contains;

namespace {

using variable = kafka::test::scoped_variable;

/// A folder with the profiles `one` and `two`, and files that are none.
class profile_files {
 public:
  profile_files() {
    std::filesystem::create_directories(folder() / "folder.properties");
    std::ofstream(folder() / "two.properties") << "bootstrap.servers=of-two:2\n";
    std::ofstream(folder() / "one.properties") << "bootstrap.servers=of-one:1\nclient.id=one\n";
    std::ofstream(folder() / "three.txt") << "x";
    std::ofstream(folder() / ".hidden.properties") << "x";
  }

  [[nodiscard]] const char* home() const { return home_.path().c_str(); }
  [[nodiscard]] std::filesystem::path folder() const { return home_.at("kafka-cli"); }

 private:
  kafka::scratch_folder home_;
};

}  // namespace

TEST_CASE("the profile directory is under ~/.config unless XDG_CONFIG_HOME overrides it") {
  const variable home(home_variable, "/h");
  {
    const std::string elsewhere = kafka::test::on_windows ? "C:/elsewhere" : "/elsewhere";
    const variable moved("XDG_CONFIG_HOME", elsewhere.c_str());
    CHECK(path_of_text(profile_folder()) == elsewhere + "/kafka-cli");
  }
  const variable relative("XDG_CONFIG_HOME", "not/absolute");
  {
    const variable other(home_variable, "/other");
    CHECK(path_of_text(profile_folder()) == "/other/.config/kafka-cli");
  }
  CHECK(path_of_text(profile_folder()) == "/h/.config/kafka-cli");
  const variable homeless(home_variable, "");
  CHECK(profile_folder().empty());
  CHECK(profile_names().empty());
  CHECK_THROWS_AS(existing_profile("one"), usage_error);
}

TEST_CASE("a profile that does not exist is refused with the names of those that do") {
  const profile_files files;
  const variable moved("XDG_CONFIG_HOME", files.home());
  CHECK(profile_names() == std::vector<std::string>{"one", "two"});
  CHECK(path_of_text(existing_profile("one")) == files.folder() / "one.properties");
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
