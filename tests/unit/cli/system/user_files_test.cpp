// SPDX-License-Identifier: Apache-2.0
#include "cli/system/user_files.hpp"

#include <system_error>

#include "support/catch.hpp"
#include "support/scratch_folder.hpp"

namespace kafka::cli {
namespace {

TEST_CASE("a private file holds its exact bytes, is closed to other users and replaces no file") {
  const scratch_folder folder;
  const std::string path = folder.at("client.properties");
  create_private_file(path, "a\n\x1A\r\n");
  CHECK(folder.read("client.properties") == "a\n\x1A\r\n");
  CHECK(readable_size(path) == 5U);
  CHECK_FALSE(others_can_read(path));
  CHECK_THROWS_AS(create_private_file(path, "b"), std::system_error);
}

TEST_CASE("the error for a missing file contains its path") {
  CHECK_THROWS_WITH(open_for_reading("no/such/file"), Catch::Matchers::Contains("no/such/file"));
  CHECK_THROWS_WITH(readable_size("no/such/file"), Catch::Matchers::Contains("no/such/file"));
}

}  // namespace
}  // namespace kafka::cli
