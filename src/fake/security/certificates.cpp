// SPDX-License-Identifier: Apache-2.0
#include "fake/security/certificates.hpp"

#include <chrono>
#include <stdexcept>
#include <utility>

namespace kafka::fake {

namespace {

using namespace std::chrono_literals;

/// Far enough in the past and in the future for any clock.
constexpr std::chrono::sys_days past = 2020y / 1 / 1;
constexpr std::chrono::sys_days future = 2090y / 1 / 1;

void check(const error& failure) {
  if (failure) throw std::invalid_argument("fake cluster: TLS: " + std::string(failure.message()));
}

net::made_certificate issue(const net::certificate_request& wanted, const net::made_certificate* issuer) {
  error failure;
  net::made_certificate made = net::make_certificate(wanted, issuer, failure);
  check(failure);
  return made;
}

net::made_certificate make_authority(const char* name, const net::made_certificate* issuer = nullptr) {
  return issue({.name = name, .is_authority = true}, issuer);
}

}  // namespace

certificates::certificates(std::string host)
    : host_(std::move(host)), own_(make_authority("fake cluster CA")), foreign_(make_authority("foreign CA")) {}

net::made_certificate certificates::make(net::certificate_request wanted, fake_certificate kind) const {
  const net::made_certificate* issuer = &own_;
  net::made_certificate intermediate;
  switch (kind) {
    case fake_certificate::valid:
      break;
    case fake_certificate::with_intermediate:
      intermediate = make_authority("fake cluster intermediate CA", &own_);
      issuer = &intermediate;
      break;
    case fake_certificate::expired:
      wanted.valid_until = past;
      break;
    case fake_certificate::not_yet_valid:
      wanted.valid_from = future;
      break;
    case fake_certificate::other_host:
      wanted.hosts = {"other.example"};
      break;
    case fake_certificate::foreign_ca:
      issuer = &foreign_;
      break;
    case fake_certificate::self_signed:
      issuer = nullptr;
      break;
  }
  return issue(wanted, issuer);
}

std::shared_ptr<const net::tls_context> certificates::make_server(fake_certificate kind, fake_client_auth asks) const {
  std::vector<std::string> hosts{"localhost"};
  if (host_ != hosts.front()) hosts.push_back(host_);
  const net::made_certificate made = make({.name = "fake broker", .hosts = std::move(hosts)}, kind);
  error failure;
  auto out = net::tls_context::make_server(made.chain_pem, made.key_pem,
                                           asks == fake_client_auth::none ? std::string() : ca_pem(),
                                           asks == fake_client_auth::required, failure);
  check(failure);
  return out;
}

fake_client_certificate certificates::make_client(std::string_view name, fake_certificate kind) const {
  net::made_certificate made = make({.name = std::string(name)}, kind);
  return {std::move(made.chain_pem), std::move(made.key_pem)};
}

}  // namespace kafka::fake
