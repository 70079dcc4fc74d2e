// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

#include "support/scratch_folder.hpp"

namespace kafka {

/// A file that is gone when the test is over.
class scratch_file {
 public:
  explicit scratch_file(std::string_view text) : path_(folder_.write("file", text)) {}
  [[nodiscard]] std::string path() const { return path_; }

 private:
  scratch_folder folder_;
  std::string path_;
};

}  // namespace kafka
