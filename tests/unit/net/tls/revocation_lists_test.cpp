// SPDX-License-Identifier: Apache-2.0
#include <openssl/pem.h>
#include <openssl/x509.h>

#include <chrono>
#include <ctime>
#include <initializer_list>
#include <memory>
#include <string>

#include "net/tls/key_files.hpp"
#include "support/catch.hpp"
#include "support/scratch_folder.hpp"
#include "support/system.hpp"
#include "unit/net/tls_support.hpp"

using namespace kafka;
using namespace kafka::tls_test;
using namespace std::chrono_literals;
using Catch::Matchers::Contains;

namespace {

using certificate = net::made_certificate;

constexpr std::time_t year_2001 = 978'307'200;
constexpr std::time_t year_2002 = 1'009'843'200;
constexpr std::time_t year_2037 = 2'114'380'800;

struct list_request {
  std::time_t from = year_2001;
  std::time_t until = year_2037;
  bool is_der = false;
  /// Signs the list in place of its issuer.
  const certificate* signer = nullptr;
  bool is_delta = false;
  /// How many further serial numbers the list revokes.
  long others = 0;
  /// Version 1 cannot have the extension of a delta list.
  bool is_version_1 = false;
};

net::identity parsed(const certificate& made) {
  net::identity out;
  REQUIRE_FALSE(net::read_identity({"key", made.key_pem}, {"chain", made.chain_pem}, out));
  return out;
}

std::string list_of(const certificate& issuer, std::initializer_list<const certificate*> revoked,
                    const list_request& request = {}) {
  const auto time = [](std::time_t value) {
    return std::unique_ptr<ASN1_TIME, decltype(&ASN1_TIME_free)>(ASN1_TIME_set(nullptr, value), &ASN1_TIME_free);
  };
  const std::unique_ptr<X509_CRL, decltype(&X509_CRL_free)> list(X509_CRL_new(), &X509_CRL_free);
  if (!request.is_version_1) X509_CRL_set_version(list.get(), 1);
  X509_CRL_set_issuer_name(list.get(), X509_get_subject_name(parsed(issuer).chain.front().get()));
  X509_CRL_set1_lastUpdate(list.get(), time(request.from).get());
  X509_CRL_set1_nextUpdate(list.get(), time(request.until).get());
  for (const certificate* each : revoked) {
    X509_REVOKED* const entry = X509_REVOKED_new();
    X509_REVOKED_set_serialNumber(entry, X509_get_serialNumber(parsed(*each).chain.front().get()));
    X509_REVOKED_set_revocationDate(entry, time(year_2001).get());
    X509_CRL_add0_revoked(list.get(), entry);
  }
  for (long serial = 1; serial <= request.others; ++serial) {
    const std::unique_ptr<ASN1_INTEGER, decltype(&ASN1_INTEGER_free)> number(ASN1_INTEGER_new(), &ASN1_INTEGER_free);
    ASN1_INTEGER_set(number.get(), serial);
    X509_REVOKED* const entry = X509_REVOKED_new();
    X509_REVOKED_set_serialNumber(entry, number.get());
    X509_REVOKED_set_revocationDate(entry, time(year_2001).get());
    X509_CRL_add0_revoked(list.get(), entry);
  }
  if (request.is_delta) {
    const std::unique_ptr<ASN1_INTEGER, decltype(&ASN1_INTEGER_free)> base(ASN1_INTEGER_new(), &ASN1_INTEGER_free);
    ASN1_INTEGER_set(base.get(), 1);
    X509_CRL_add1_ext_i2d(list.get(), NID_delta_crl, base.get(), 1, 0);
  }
  REQUIRE(X509_CRL_sign(list.get(), parsed(request.signer ? *request.signer : issuer).key.get(), EVP_sha256()) > 0);
  const net::owned_bio out = net::writing();
  REQUIRE((request.is_der ? i2d_X509_CRL_bio : PEM_write_bio_X509_CRL)(out.get(), list.get()) == 1);
  return std::string(net::written(*out));
}

/// Empty if the handshake succeeds.
std::string rejection(const std::shared_ptr<const net::tls_context>& context, const certificate& broker) {
  net::tls_channel client(context, "b1");
  net::tls_channel server(server_with(broker));
  talk(client, server);
  if (!client.is_ready()) CHECK(client.failure() == client_errc::authentication_failed);
  return client.failure().cause();
}

struct revocation_fixture {
  scratch_folder files;
  certificate good = make({.name = "good", .hosts = {"b1"}}, &authority());
  certificate bad = make({.name = "bad", .hosts = {"b1"}}, &authority());
  security_config config = trusting(authority());

  std::shared_ptr<const net::tls_context> with(const std::string& lists) {
    config.crl_location = files.write("lists", lists);
    return client_with(config);
  }
};

}  // namespace

TEST_CASE_METHOD(revocation_fixture, "a revoked certificate is rejected with the date, and others are accepted") {
  const auto context = with(list_of(authority(), {&bad}, {.is_der = GENERATE(false, true)}));
  CHECK(rejection(context, good).empty());
  CHECK_THAT(rejection(context, bad), Contains("\"CN=bad\" was revoked on 2001-01-01 00:00 UTC (ssl.crl.location)"));
}

TEST_CASE_METHOD(revocation_fixture, "clients that share the system bundle have their own revocation lists") {
  const test::scoped_variable bundle("SSL_CERT_FILE", files.write("bundle", authority().chain_pem).c_str());
  config = {};
  const auto before = client_with({});
  CHECK_THAT(rejection(with(list_of(authority(), {&bad})), bad), Contains("was revoked"));
  CHECK(rejection(before, bad).empty());
  CHECK(rejection(client_with({}), bad).empty());
  CHECK(rejection(with(list_of(authority(), {})), bad).empty());
}

TEST_CASE_METHOD(revocation_fixture,
                 "a revocation list in the system bundle applies to each client that checks lists") {
  const std::string path = files.write("bundle", authority().chain_pem + list_of(authority(), {&bad}));
  const test::scoped_variable bundle("SSL_CERT_FILE", path.c_str());
  config = {};
  CHECK(rejection(client_with({}), bad).empty());
  const certificate other = make({.name = "Other CA", .is_authority = true});
  CHECK_THAT(rejection(with(list_of(other, {})), bad), Contains("was revoked"));
}

TEST_CASE_METHOD(revocation_fixture, "a certificate is rejected if the list of its issuer cannot be used") {
  const certificate other = make({.name = "Other CA", .is_authority = true});
  const std::string start = "the revocation list of \"CN=Test CA\" ";
  CHECK_THAT(rejection(with(list_of(other, {})), good), Contains(start + "is missing") && Contains("ssl.crl.location"));
  CHECK_THAT(rejection(with(list_of(authority(), {}, {.until = year_2002})), good),
             Contains(start + "expired on 2002-01-01"));
  CHECK_THAT(rejection(with(list_of(authority(), {}, {.from = year_2037})), good),
             Contains(start + "is not valid before 2037-01-01"));
  CHECK_THAT(rejection(with(list_of(authority(), {}, {.signer = &other})), good),
             Contains(start + "was rejected (CRL signature failure)"));
}

TEST_CASE_METHOD(revocation_fixture,
                 "an intermediate CA needs no list from the root, but is rejected if one names it") {
  const certificate middle = make({.name = "Middle CA", .is_authority = true}, &authority());
  const certificate broker = make({.name = "broker", .hosts = {"b1"}}, &middle);
  CHECK(rejection(with(list_of(middle, {})), broker).empty());
  CHECK(rejection(with(list_of(middle, {}) + list_of(authority(), {}, {.until = year_2002})), broker).empty());
  CHECK(rejection(with(list_of(middle, {}) + list_of(authority(), {}, {.signer = &middle})), broker).empty());
  CHECK_THAT(rejection(with(list_of(middle, {}) + list_of(authority(), {&middle})), broker),
             Contains("\"CN=Middle CA\" was revoked"));
  CHECK_THAT(rejection(with(list_of(authority(), {})), broker), Contains("\"CN=Middle CA\" is missing"));
  config = trusting(middle);
  CHECK(rejection(with(list_of(middle, {})), broker).empty());
  CHECK_THAT(rejection(with(list_of(middle, {&broker})), broker), Contains("\"CN=broker\" was revoked"));
}

TEST_CASE_METHOD(revocation_fixture, "a certificate in the file of revocation lists is not trusted") {
  const certificate other = make({.name = "Other CA", .is_authority = true});
  CHECK_THAT(rejection(with(other.chain_pem + list_of(other, {})), make({.name = "broker", .hosts = {"b1"}}, &other)),
             Contains("which is not trusted"));
}

TEST_CASE_METHOD(revocation_fixture, "a directory of revocation lists may contain other files") {
  files.write("README", "hello");
  files.write("crlnumber", "01\n");  // begins like DER
  files.write("ca.pem", authority().chain_pem);
  files.write("ca.crl", list_of(authority(), {&bad}));
  config.crl_location = files.path();
  CHECK(rejection(client_with(config), good).empty());
  CHECK_THAT(rejection(client_with(config), bad), Contains("was revoked"));
}

TEST_CASE_METHOD(revocation_fixture, "a revocation list in DER of more than 100 KiB is used") {
  const std::string list = list_of(authority(), {&bad}, {.is_der = true, .others = 6000});
  REQUIRE(list.size() > 100 * 1024);
  const auto context = with(list);
  CHECK_THAT(rejection(context, bad), Contains("was revoked"));
  CHECK(rejection(context, good).empty());
}

TEST_CASE_METHOD(revocation_fixture, "a malformed revocation list in DER is not skipped after a good one") {
  config.crl_location =
      files.write("lists", list_of(authority(), {}, {.is_der = true}) +
                               list_of(authority(), {&bad}, {.is_der = true, .is_delta = true, .is_version_1 = true}));
  error failure;
  CHECK_FALSE(net::tls_context::make(config, failure));
  CHECK_THAT(failure.cause(), Contains("revocation list"));
}

TEST_CASE_METHOD(revocation_fixture, "a file without a readable revocation list is rejected with its name") {
  const auto why_not = [this](const std::string& path) {
    config.crl_location = path;
    error failure;
    CHECK_FALSE(net::tls_context::make(config, failure));
    CHECK(failure == client_errc::invalid_config);
    CHECK_THAT(failure.cause(), Contains("ssl.crl.location: " + path + ": "));
    return failure.cause();
  };
  const std::string list = list_of(authority(), {});
  CHECK_THAT(why_not(files.at("absent")), Contains("No such file"));
  CHECK_THAT(why_not(files.write("empty", "")), Contains("no revocation list was found"));
  CHECK_THAT(why_not(files.write("ca", authority().chain_pem)), Contains("no revocation list was found"));
  CHECK_THAT(why_not(files.write("delta", list + list_of(authority(), {}, {.is_delta = true}))),
             Contains("delta revocation lists are not supported"));
  CHECK_THAT(why_not(files.write("cut", list + list.substr(0, 100))), Contains("a revocation list cannot be read"));
  const std::string der = list_of(authority(), {&bad}, {.is_der = true});
  CHECK_THAT(why_not(files.write("cut.der", der + der.substr(0, der.size() - 1))), Contains("the file is truncated"));
}

TEST_CASE_METHOD(revocation_fixture, "a new revocation list applies to new connections, and a broken one does not") {
  config.crl_location = files.write("lists", list_of(authority(), {}));
  error warning;
  net::tls_source source(config, warning);
  REQUIRE_FALSE(warning);
  const steady_time start(1h);
  CHECK(rejection(source.current(start, warning), bad).empty());
  files.write("lists", list_of(authority(), {&bad}));
  CHECK_THAT(rejection(source.current(start + 1s, warning), bad), Contains("was revoked"));
  CHECK_FALSE(warning);
  files.write("lists", "");
  CHECK_THAT(rejection(source.current(start + 2s, warning), bad), Contains("was revoked"));
  CHECK_THAT(warning.cause(), Contains("the previous ones remain in use") && Contains("ssl.crl.location"));
}
