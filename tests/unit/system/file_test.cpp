// SPDX-License-Identifier: Apache-2.0
#include "system/file.hpp"

#include "system/random.hpp"

#ifndef _WIN32
#include <fcntl.h>
#endif

#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <string>
#include <system_error>

#include "support/catch.hpp"

namespace kafka::system {
namespace {

namespace fs = std::filesystem;

struct scratch_directory {
  scratch_directory() { REQUIRE(fs::create_directory(path)); }
  ~scratch_directory() {
    std::error_code ignored;
    fs::remove_all(path, ignored);
  }
  /// Returns the file's path.
  std::string write(const std::string& name, const std::string& content) const {
    std::string file = to_text(path) + "/" + name;
    std::ofstream(to_path(file), std::ios::binary) << content;
    return file;
  }

  fs::path path = fs::temp_directory_path() / ("kafka-file-test-" + std::to_string(random_number()));
};

#ifndef _WIN32
TEST_CASE("a file that is opened for reading is not inherited") {
  const scratch_directory directory;
  const owned_file file = open_for_reading(directory.write("key", "secret"));
  REQUIRE(file);
  CHECK(::fcntl(fileno(file.get()), F_GETFD) == FD_CLOEXEC);
}
#endif

TEST_CASE("a file is read as bytes, and a missing file sets errno") {
  const scratch_directory directory;
  const std::string content = "a\r\n\x1A-";
  const std::string path = directory.write("key", content);
  const owned_file file = open_for_reading(path);
  REQUIRE(file);
  std::string read(16, '\0');
  read.resize(std::fread(read.data(), 1, read.size(), file.get()));
  CHECK(read == content);

  const bool is_open = open_for_reading(path + "-missing") != nullptr;
  const int reason = errno;
  CHECK_FALSE(is_open);
  CHECK(reason == ENOENT);
}

TEST_CASE("an empty path is a missing file") {
  const bool is_open = open_for_reading("") != nullptr;
  const int reason = errno;
  CHECK_FALSE(is_open);
  CHECK(reason == ENOENT);
}

TEST_CASE("a path in UTF-8 keeps its characters") {
  const std::string name = "schl\xC3\xBCssel-\xE9\x8D\xB5.pem";
  CHECK(to_path(name) == fs::path(u8"schl\u00FCssel-\u9375.pem"));
  CHECK(to_text(to_path(name)) == name);
}

TEST_CASE("a file's version changes when another file of the same size and time takes its place") {
  const scratch_directory directory;
  const std::string path = directory.write("current", "old");
  const std::string next = directory.write("next", "new");
  const auto written = fs::last_write_time(to_path(path));
  for (const std::string& each : {path, next}) fs::last_write_time(to_path(each), written);
  const file_version before = version_of_file(path);
  CHECK(before.size == 3);
  CHECK(version_of_file(path) == before);

  fs::rename(to_path(next), to_path(path));
  CHECK(version_of_file(path) != before);
  CHECK(version_of_file(next) == file_version());
}

TEST_CASE("only Windows has drives") {
  CHECK(starts_with_drive("C:/secrets") == to_path("C:/secrets").has_root_name());
  CHECK(starts_with_drive("c:\\secrets") == starts_with_drive("C:/secrets"));
  CHECK_FALSE(starts_with_drive("a:key"));
  CHECK_FALSE(starts_with_drive("/C:/secrets"));
}

}  // namespace
}  // namespace kafka::system
