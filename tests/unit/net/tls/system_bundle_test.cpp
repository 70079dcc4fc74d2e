// SPDX-License-Identifier: Apache-2.0
#include <openssl/objects.h>
#include <openssl/pem.h>
#include <openssl/ssl.h>
#include <openssl/x509.h>

#include <array>
#include <filesystem>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "net/tls/key_files.hpp"
#include "net/tls/openssl_objects.hpp"
#include "support/catch.hpp"
#include "support/scratch_folder.hpp"
#include "support/system.hpp"
#include "unit/net/tls_support.hpp"

using namespace kafka;
using namespace kafka::tls_test;

namespace {

struct bundle_fixture {
  using context = std::shared_ptr<const net::tls_context>;

  net::made_certificate first = make({.name = "First CA", .is_authority = true});
  net::made_certificate second = make({.name = "Second CA", .is_authority = true});
  scratch_folder files;
  std::string path = files.write("bundle", first.chain_pem);
  test::scoped_variable file{"SSL_CERT_FILE", path.c_str()};
  test::scoped_variable folder{"SSL_CERT_DIR", files.path().c_str()};

  static bool trusts(const context& own, const net::made_certificate& issuer) {
    net::tls_channel client(own, "b1");
    net::tls_channel server(server_with(make({.name = "broker", .hosts = {"b1"}}, &issuer)));
    talk(client, server);
    return client.is_ready();
  }

  const void* only_certificate(const context& own) const {
    REQUIRE(own);
    const net::owned_certificate wanted(
        PEM_read_bio_X509(net::reading(first.chain_pem).get(), nullptr, nullptr, nullptr));
    const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> search(X509_STORE_CTX_new(),
                                                                                 &X509_STORE_CTX_free);
    REQUIRE(X509_STORE_CTX_init(search.get(), SSL_CTX_get_cert_store(own->native()), nullptr, nullptr) == 1);
    auto* const all = X509_STORE_CTX_get1_certs(search.get(), X509_get_subject_name(wanted.get()));
    const void* const only = sk_X509_num(all) == 1 ? sk_X509_value(all, 0) : nullptr;
    sk_X509_pop_free(all, X509_free);  // the store keeps its reference
    REQUIRE(only != nullptr);
    return only;
  }
};

}  // namespace

TEST_CASE_METHOD(bundle_fixture, "clients that start together or later share one parsed system bundle") {
  std::array<std::future<context>, 4> starting;
  for (auto& each : starting) {
    each = std::async(std::launch::async, [] {
      error failure;
      return net::tls_context::make({}, failure);
    });
  }
  for (const auto& each : starting) each.wait();
  const context later = client_with({});
  for (auto& each : starting) CHECK(only_certificate(each.get()) == only_certificate(later));
  CHECK(trusts(later, first));
}

TEST_CASE_METHOD(bundle_fixture, "a system bundle that changes with the same size and time affects only new clients") {
  const auto padded = [](const std::string& text) { return text + std::string(4000 - text.size(), '\n'); };
  const auto written = std::filesystem::last_write_time(files.write("bundle", padded(first.chain_pem)));
  const context before = client_with({});
  std::filesystem::last_write_time(files.write("bundle", padded(second.chain_pem)), written);
  const context after = client_with({});
  CHECK(trusts(before, first));
  CHECK_FALSE(trusts(before, second));
  CHECK(trusts(after, second));
  CHECK_FALSE(trusts(after, first));
}

TEST_CASE_METHOD(bundle_fixture, "a new client follows a change of SSL_CERT_FILE") {
  CHECK(trusts(client_with({}), first));
  const test::scoped_variable other("SSL_CERT_FILE", files.write("other", second.chain_pem).c_str());
  CHECK(trusts(client_with({}), second));
  CHECK_FALSE(trusts(client_with({}), first));
}

TEST_CASE_METHOD(bundle_fixture, "an empty SSL_CERT_FILE counts as not set") {
  const test::scoped_variable empty("SSL_CERT_FILE", "");
  CHECK_FALSE(trusts(client_with({}), first));
}

TEST_CASE_METHOD(bundle_fixture, "a system bundle that was usable is an error once it is damaged or empty or gone") {
  CHECK(trusts(client_with({}), first));
  SECTION("damaged") {
    files.write("bundle", first.chain_pem + second.chain_pem.substr(0, 200));
  }
  SECTION("empty") {
    files.write("bundle", "");
  }
  SECTION("gone") {
    std::filesystem::remove(path);
  }
  error failure;
  CHECK_FALSE(net::tls_context::make({}, failure));
  CHECK(failure == client_errc::invalid_config);
}

TEST_CASE_METHOD(bundle_fixture, "a CA that one client was given or found in SSL_CERT_DIR is not trusted by others") {
  const context before = client_with({});
  CHECK(trusts(client_with(trusting(second)), second));
  CHECK_FALSE(trusts(client_with(trusting(second)), first));
  {
    const scratch_folder hashed;
    hashed.write("b13a0502.0", second.chain_pem);  // the hash of its subject
    const test::scoped_variable other("SSL_CERT_DIR", hashed.path().c_str());
    CHECK(trusts(client_with({}), second));
  }
  CHECK_FALSE(trusts(before, second));
  CHECK_FALSE(trusts(client_with({}), second));
}

TEST_CASE_METHOD(bundle_fixture, "a CA that the system bundle rejects for servers is trusted by no client") {
  std::vector<net::owned_certificate> rejected;
  REQUIRE_FALSE(net::read_certificates({"CA", second.chain_pem}, rejected));
  X509_add1_reject_object(rejected.front().get(), OBJ_nid2obj(NID_server_auth));
  std::string text = first.chain_pem;
  net::append_pem(text, *rejected.front());
  files.write("bundle", text);
  for (const context& each : {client_with({}), client_with({})}) {
    CHECK(trusts(each, first));
    CHECK_FALSE(trusts(each, second));
  }
}
