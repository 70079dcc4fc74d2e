// SPDX-License-Identifier: Apache-2.0
#include "cli/session/admin_session.hpp"

#include <algorithm>

namespace kafka::cli {
namespace {

admin_config config_of(const cluster_options& options) {
  admin_config config = make_admin_config(options);
  give_up_soon(options, config.connection);
  return config;
}

}  // namespace

admin_session::admin_session(const cluster_options& options, interrupts& interrupted)
    : options_(options),
      interrupted_(interrupted),
      admin_(config_of(options)),
      guard_(interrupted, [this] { admin_.close(std::chrono::milliseconds(0)); }) {}

admin_session& admin_session::for_details() {
  if (!for_details_) {
    cluster_options brief = options_;
    brief.timeout = std::min<std::chrono::milliseconds>(brief.timeout, std::chrono::seconds(5));
    for_details_ = std::make_unique<admin_session>(brief, interrupted_);
  }
  return *for_details_;
}

}  // namespace kafka::cli
