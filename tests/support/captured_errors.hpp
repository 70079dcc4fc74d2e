// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string>

#include "support/catch.hpp"
#include "support/scratch_folder.hpp"
#include "support/system.hpp"

namespace kafka::test {

/// What `work` writes to standard error.
inline std::string errors_of(const std::function<void()>& work) {
  const scratch_folder folder;
  with_errors_to(folder.at("errors"), work);
  return folder.read("errors");
}

}  // namespace kafka::test
