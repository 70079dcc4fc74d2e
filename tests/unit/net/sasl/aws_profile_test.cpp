// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/aws_profile.hpp"

#include <string>
#include <string_view>

#include "support/catch.hpp"

using namespace kafka;
using net::aws_file;

namespace {

/// `region` of a profile in ~/.aws/config; "-" if it has none.
std::string region_of(std::string_view text, std::string_view name, aws_file kind = aws_file::config) {
  net::aws_profile out;
  net::read_aws_profile(text, name, kind, out);
  const auto found = out.find("region");
  return found == out.end() ? "-" : std::string(found->second.reveal());
}

}  // namespace

TEST_CASE("a profile has its own heading in each of the two files") {
  constexpr std::string_view text = "[team]\nregion=a\n[profile team]\nregion=b\n";
  CHECK(region_of(text, "team", aws_file::credentials) == "a");
  CHECK(region_of(text, "team") == "b");
  CHECK(region_of(text, "profile team", aws_file::credentials) == "b");
}

TEST_CASE("a profile name may be quoted and surrounded by white space") {
  for (const char* heading : {"[profile my team]", "[profile 'my team']", "[profile \"my team\"]",
                              "[ profile\t\"my team\" ] # of two", "  [profile 'my team']"}) {
    CAPTURE(heading);
    CHECK(region_of(std::string(heading) + "\nregion = a\n", "my team") == "a");
  }
  CHECK(region_of("[profile 'my  team']\nregion = a\n", "my team") == "-");
}

TEST_CASE("the config file accepts both headings for the default profile, and the last one applies") {
  CHECK(region_of("[profile default]\nregion = a\n", "default") == "a");
  CHECK(region_of("[default]\nregion = a\nx = y\n[profile default]\nregion = b\n", "default") == "b");
  CHECK(region_of("[default]\nregion = a\n[profile default]\nx = y\n", "default") == "-");
  CHECK(region_of("[profile default]\nregion = a\n", "default", aws_file::credentials) == "-");
}

TEST_CASE("comments must be on their own lines, and further indented lines belong to the setting above") {
  CHECK(region_of("[default]\n# region = a\n ; region = b\nregion = c # d\n", "default") == "c # d");
  CHECK(region_of("[default]\n  s3 =\n    region = a\n\n    # b\n    region = c\n  REGION: d\r\n", "default") == "d");
  CHECK(region_of("[default]\ns3 =\n  region = a\n", "default") == "-");
  CHECK(region_of("region = a\n[default\n", "default") == "-");
}
