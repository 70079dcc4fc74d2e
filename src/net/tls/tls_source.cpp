// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <utility>

#include "net/tls/tls_context.hpp"
#include "net/tls/trusted_certificates.hpp"
#include "system/file.hpp"

namespace kafka::net {

namespace {

constexpr auto look_again_after = std::chrono::seconds(1);

}  // namespace

struct tls_source::file_state : system::file_version {};

tls_source::tls_source(const security_config& config, error& failure, tls_peer peer)
    : config_(config), peer_(peer), seen_(look()) {
  context_ = tls_context::make(config_, failure, peer_);
}

tls_source::tls_source(std::shared_ptr<const tls_context> context)
    : peer_(context->peer()), context_(std::move(context)) {}

tls_source::~tls_source() = default;

std::vector<tls_source::file_state> tls_source::look() const {
  std::vector<file_state> states;
  for (const std::string* location : {&config_.ca_location, &config_.keystore_location, &config_.certificate_location,
                                      &config_.key_location, &config_.crl_location}) {
    if (location->empty()) continue;
    for (const std::string& path : files_at(*location)) states.push_back({system::version_of_file(path)});
  }
  return states;
}

bool tls_source::has_changed() {
  if (look() == seen_) return false;
  looked_at_ = {};
  return true;
}

std::shared_ptr<const tls_context> tls_source::current(steady_time now, error& warning) {
  warning = {};
  if (now - looked_at_ < look_again_after) return context_;
  looked_at_ = now;
  // Take the files' versions before reading them, so that the next check notices a change during the read.
  std::vector<file_state> found = look();
  const bool is_change = found != seen_;
  // After a failure, try again even if the files are unchanged: a file's permissions may have been corrected, or the
  // process may have free descriptors again.
  if (!is_change && !has_failed_) return context_;
  seen_ = std::move(found);
  has_failed_ = true;
  error failure;
  if (auto renewed = tls_context::make(config_, failure, peer_)) {
    context_ = std::move(renewed);
    has_failed_ = false;
  } else if (is_change) {
    warning =
        failure.with_context("the changed certificates or keys cannot be used, so the previous ones remain in use");
  }
  return context_;
}

}  // namespace kafka::net
