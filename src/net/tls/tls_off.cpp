// SPDX-License-Identifier: Apache-2.0
// Replaces TLS in a build without OpenSSL. Creating a tls_context always fails here, so the members of tls_channel are
// only stubs.
#include <cstddef>
#include <string>
#include <utility>

#include "net/tls/certificates.hpp"
#include "net/tls/made_certificates.hpp"
#include "net/tls/providers.hpp"
#include "net/tls/tls_channel.hpp"
#include "net/tls/tls_context.hpp"

namespace kafka::net {

namespace {

const error& no_tls() {
  static const error& without =
      *new error{client_errc::unsupported_feature,
                 "this build has no TLS support, which requires OpenSSL and the CMake option KAFKA_WITH_TLS"};
  return without;
}

}  // namespace

made_certificate make_certificate(const certificate_request&, const made_certificate*, error& failure) {
  failure = no_tls();
  return {};
}

std::vector<shown_certificate> show_certificates(const std::string&, std::chrono::system_clock::time_point) {
  return {};
}

std::shared_ptr<const tls_context> tls_context::make(const security_config&, error& failure, tls_peer, bool) {
  failure = no_tls();
  return nullptr;
}

std::shared_ptr<const tls_context> tls_context::make_server(const std::string&, const secret&, const std::string&, bool,
                                                            error& failure) {
  failure = no_tls();
  return nullptr;
}

tls_context::~tls_context() = default;

struct tls_source::file_state {};

tls_source::tls_source(const security_config&, error& failure, tls_peer peer) : peer_(peer) {
  failure = no_tls();
}
tls_source::tls_source(std::shared_ptr<const tls_context> context)
    : peer_(context->peer()), context_(std::move(context)) {}
tls_source::~tls_source() = default;

bool tls_source::has_changed() {
  return false;
}

std::shared_ptr<const tls_context> tls_source::current(steady_time, error& warning) {
  warning = no_tls();
  return nullptr;
}

struct tls_channel::state {
  std::shared_ptr<const tls_context> context;
  std::byte nowhere{};
};

tls_channel::tls_channel(std::shared_ptr<const tls_context> context, const std::string&)
    : tls_channel(std::move(context)) {}
tls_channel::tls_channel(std::shared_ptr<const tls_context> context) : state_(new state{std::move(context)}) {}
tls_channel::~tls_channel() = default;

// NOLINTNEXTLINE(performance-unnecessary-value-param): with TLS it is kept
void tls_channel::start(certificate_judge) {}
std::size_t tls_channel::encrypt(std::span<const std::span<const std::byte>>) {
  return 0;
}
std::span<const std::byte> tls_channel::outgoing() const noexcept {
  return {};
}
void tls_channel::sent(std::size_t) noexcept {}
void tls_channel::expect(std::size_t) noexcept {}
std::span<std::byte> tls_channel::prepare() {
  return {&state_->nowhere, 1};
}
void tls_channel::commit(std::size_t) noexcept {}
std::size_t tls_channel::decrypt(std::span<std::byte>) {
  return 0;
}
bool tls_channel::is_ready() const noexcept {
  return false;
}
bool tls_channel::is_ended() const noexcept {
  return true;
}
const error& tls_channel::failure() const noexcept {
  return no_tls();
}
error tls_channel::ended_early() const {
  return no_tls();
}
void tls_channel::withhold_certificate() noexcept {}
bool tls_channel::was_unlisted_certificate_rejected() const noexcept {
  return false;
}
void tls_channel::close() {}
std::string tls_channel::description() const {
  return "";
}
std::string tls_channel::peer_chain_pem() const {
  return "";
}
std::string tls_channel::client_subject() const {
  return "";
}

error load_providers(std::string_view) {
  return {};
}

}  // namespace kafka::net
