// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <kafka/admin.hpp>

#include "cli/session/cluster_options.hpp"
#include "cli/session/interrupts.hpp"

namespace kafka::cli {

/// An admin client that a signal closes, so that the command stops waiting for brokers. Its calls fail soon if no
/// bootstrap server works; see give_up_soon.
class admin_session {
 public:
  admin_session(const cluster_options& options, interrupts& interrupted);

  admin* operator->() noexcept { return &admin_; }
  admin& operator*() noexcept { return admin_; }
  /// A second client with a short timeout, for lookups that a command can do without. One broker that hangs must not
  /// delay the command's own result for long.
  [[nodiscard]] admin_session for_details() const;

 private:
  cluster_options options_;
  interrupts& interrupted_;
  admin admin_;
  interrupts::guard guard_;
};

}  // namespace kafka::cli
