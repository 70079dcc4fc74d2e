// SPDX-License-Identifier: Apache-2.0
#pragma once

#ifndef _WIN32
#include <unistd.h>
#endif

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <string_view>
#include <system_error>

#include "system/random.hpp"

namespace kafka {

/// A new, empty directory that is removed with its content when the test is over. Its paths use forward slashes on
/// Windows too, because a backslash is an escape character in properties files.
class scratch_folder {
 public:
  scratch_folder() {
    path_ = (std::filesystem::temp_directory_path() / "kafka_test.").generic_string();
#ifdef _WIN32
    std::filesystem::create_directory(path_ += std::to_string(system::random_number()));
#else
    if (!::mkdtemp(path_.append("XXXXXX").data())) throw std::system_error(errno, std::generic_category(), path_);
#endif
  }
  scratch_folder(const scratch_folder&) = delete;
  scratch_folder& operator=(const scratch_folder&) = delete;
  ~scratch_folder() {
    std::error_code ignored;
    std::filesystem::remove_all(path_, ignored);
  }

  [[nodiscard]] const std::string& path() const noexcept { return path_; }
  [[nodiscard]] std::string at(const std::string& name) const { return path_ + '/' + name; }

  /// Creates or replaces a file, and returns its path.
  std::string write(const std::string& name, std::string_view bytes) const {
    std::ofstream(at(name), std::ios::binary) << bytes;
    return at(name);
  }
  /// Empty if there is no such file.
  [[nodiscard]] std::string read(const std::string& name) const {
    std::ostringstream out;
    out << std::ifstream(at(name), std::ios::binary).rdbuf();
    return out.str();
  }

 private:
  std::string path_;
};

}  // namespace kafka
