// SPDX-License-Identifier: Apache-2.0
#include <openssl/ssl.h>

#include <chrono>
#include <filesystem>
#include <string>

#include "net/tls/tls_context.hpp"
#include "net/tls/tls_library.hpp"
#include "support/catch.hpp"
#include "support/scratch_folder.hpp"
#include "support/system.hpp"
#include "unit/net/tls_support.hpp"

using namespace kafka;
using namespace kafka::tls_test;
using namespace std::chrono_literals;
using Catch::Matchers::Contains;

namespace fs = std::filesystem;

namespace {

class folder : public scratch_folder {
 public:
  /// As Kubernetes does it: another file, then a link renamed over the old one. Creating a link on Windows needs a
  /// privilege, so there the file itself is renamed.
  void renew(const std::string& name, std::string_view text) {
    const std::string target = write(name + std::to_string(++files_), text);
    if (!test::on_windows) fs::create_symlink(target, at("new"));
    fs::rename(test::on_windows ? target : at("new"), at(name));
  }

 private:
  int files_ = 0;
};

bool is_taken(const std::shared_ptr<const net::tls_context>& context, const net::made_certificate& certificate) {
  net::tls_channel client(context, "b1");
  net::tls_channel server(server_with(certificate));
  talk(client, server);
  return client.is_ready();
}

std::string why_not(const security_config& config) {
  error failure;
  CHECK_FALSE(net::tls_context::make(config, failure));
  CHECK(failure == client_errc::invalid_config);
  return failure.cause();
}

}  // namespace

TEST_CASE("renewed files are used for new connections within a second") {
  folder files;
  const auto other = make({.name = "New CA", .is_authority = true});
  const auto old_broker = make({.name = "broker", .hosts = {"b1"}}, &authority());
  const auto new_broker = make({.name = "broker", .hosts = {"b1"}}, &other);
  files.renew("ca.crt", authority().chain_pem);
  security_config config;
  config.ca_location = files.at("ca.crt");
  error failure;
  net::tls_source source(config, failure);
  REQUIRE_FALSE(failure);

  const steady_time start(1h);
  const auto first = source.current(start, failure);
  CHECK(is_taken(first, old_broker));
  CHECK_FALSE(is_taken(first, new_broker));
  files.renew("ca.crt", other.chain_pem);
  CHECK(source.current(start + 999ms, failure) == first);
  const auto second = source.current(start + 1s, failure);
  CHECK_FALSE(failure);
  CHECK(is_taken(second, new_broker));
  CHECK(source.current(start + 5s, failure) == second);
}

TEST_CASE("while the new files do not match each other, the old ones stay in use, with one warning") {
  folder files;
  const auto old_user = make({.name = "user"}, &authority());
  const auto new_user = make({.name = "user"}, &authority());
  files.renew("user.crt", old_user.chain_pem);
  files.renew("user.key", old_user.key_pem.reveal());
  security_config config = trusting(authority());
  config.certificate_location = files.at("user.crt");
  config.key_location = files.at("user.key");
  error failure;
  net::tls_source source(config, failure);
  REQUIRE_FALSE(failure);
  const steady_time start(1h);
  const auto first = source.current(start, failure);
  files.renew("user.crt", new_user.chain_pem);
  error warning;
  CHECK(source.current(start + 2s, warning) == first);
  CHECK_THAT(warning.cause(),
             Contains("the previous ones remain in use") && Contains("does not match the certificate"));
  CHECK(source.current(start + 4s, warning) == first);
  CHECK_FALSE(warning);
  files.renew("user.key", new_user.key_pem.reveal());
  CHECK(source.current(start + 6s, warning) != first);
  CHECK_FALSE(warning);
  fs::remove(files.at("user.key"));
  CHECK(source.current(start + 8s, warning));
  CHECK_THAT(warning.cause(), Contains("ssl.key.location: " + files.at("user.key") + ": No such file"));
}

TEST_CASE("files that could not be used are read again, although their size and time are unchanged") {
  const folder files;
  const std::string& pem = authority().chain_pem;
  security_config config;
  config.ca_location = files.write("ca.crt", pem + '\n');
  error warning;
  net::tls_source source(config, warning);
  const steady_time start(1h);
  const auto first = source.current(start, warning);
  const auto written = fs::last_write_time(config.ca_location);
  fs::last_write_time(files.write("ca.crt", std::string(pem.size(), '?')), written);
  REQUIRE(source.current(start + 1s, warning) == first);
  REQUIRE(warning);
  fs::last_write_time(files.write("ca.crt", pem), written);
  REQUIRE_FALSE(source.has_changed());
  const auto second = source.current(start + 2s, warning);
  CHECK(second != first);
  CHECK(source.current(start + 3s, warning) == second);
}

TEST_CASE("a CA directory is read file by file, and other content is ignored") {
  folder files;
  const auto other = make({.name = "Other CA", .is_authority = true});
  security_config config;
  config.ca_location = files.at("");
  CHECK_THAT(why_not(config), Contains("ssl.truststore.location") && Contains("no file in the directory"));
  files.renew("README", "hello");
  files.renew("a.pem", authority().chain_pem);
  files.renew("b.pem", other.chain_pem);
  const auto context = client_with(config);
  CHECK(is_taken(context, make({.name = "broker", .hosts = {"b1"}}, &authority())));
  CHECK(is_taken(context, make({.name = "broker", .hosts = {"b1"}}, &other)));
}

TEST_CASE("an unusable TLS configuration is rejected with the names of its properties") {
  const auto user = make({.name = "user"}, &authority());
  const auto changed = [](auto change) {
    security_config config = trusting(authority());
    change(config);
    return why_not(config);
  };
  CHECK_THAT(changed([](auto& config) { config.tls_versions = "TLSv1.1"; }), Contains("ssl.enabled.protocols"));
  CHECK_THAT(changed([](auto& config) { config.ca_location = "/no/such"; }),
             Contains("ssl.truststore.location: /no/such"));
  CHECK_THAT(changed([](auto& config) { config.ca_pem = "?"; }), Contains("ssl.truststore.certificates"));
  CHECK_THAT(changed([](auto& config) { config.cipher_suites = "TLS_RSA_WITH_NOTHING"; }),
             Contains("ssl.cipher.suites") && Contains("TLS_RSA_WITH_NOTHING"));
  CHECK_THAT(changed([](auto& config) { config.cipher_suites = "nonsense"; }), Contains("ssl.cipher.suites"));
  CHECK_THAT(changed([](auto& config) { config.cipher_suites = "TLS_NONSENSE"; }), Contains("ssl.cipher.suites"));
  CHECK_THAT(changed([](auto& config) { config.curves = "X25519,no-curve"; }),
             Contains("ssl.curves.list") && Contains("no-curve"));
  CHECK_THAT(changed([&](auto& config) { config.key_pem = user.key_pem; }),
             Contains("ssl.keystore.key") && Contains("set ssl.keystore.certificate.chain"));
  CHECK_THAT(changed([&](auto& config) { config.certificate_pem = user.chain_pem; }), Contains("set ssl.keystore.key"));
  CHECK_THAT(changed([&](auto& config) {
               config.certificate_pem = user.chain_pem;
               config.certificate_location = "x";
             }),
             Contains("ssl.keystore.certificate.chain and ssl.certificate.location are both set"));
  CHECK_THAT(changed([&](auto& config) {
               config.certificate_pem = user.chain_pem;
               config.keystore_location = "x";
             }),
             Contains("ssl.keystore.location and ssl.keystore.certificate.chain are both set"));
}

TEST_CASE("the key exchange uses the groups that are set, and fails if the broker has none of them") {
  const auto server_context = server_for({"b1"});
  REQUIRE(SSL_CTX_set1_groups_list(server_context->native(), "P-256:X25519") == 1);
  const auto connects = [&](const std::string& names) {
    security_config config = trusting(authority());
    config.curves = names;
    net::tls_channel client(client_with(config), "b1");
    net::tls_channel server(server_context);
    talk(client, server);
    return client.is_ready();
  };
  CHECK(connects("P-384, P-256"));
  CHECK(connects("X25519"));
  CHECK_FALSE(connects("P-384:P-521"));
}

TEST_CASE("cipher suites can be selected by Java's or OpenSSL's names") {
  const auto server_context = server_for({"b1"});
  const auto chosen = [&](const std::string& names) {
    security_config config = trusting(authority());
    config.cipher_suites = names;
    net::tls_channel client(client_with(config), "b1");
    net::tls_channel server(server_context);
    talk(client, server);
    return client.description();
  };
  CHECK(chosen("TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256") == "TLSv1.2 ECDHE-ECDSA-AES128-GCM-SHA256");
  CHECK(chosen("ECDHE-ECDSA-AES256-GCM-SHA384:HIGH:!aNULL") == "TLSv1.3 TLS_AES_128_GCM_SHA256");
  CHECK(chosen("TLS_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384,TLS_CHACHA20_POLY1305_SHA256") ==
        "TLSv1.3 TLS_AES_128_GCM_SHA256");
  if (net::tls_library == "BoringSSL") {
    error failure;
    CHECK_FALSE(net::tls_context::make({.cipher_suites = "TLS_AES_128_GCM_SHA256"}, failure));
    CHECK_THAT(failure.cause(), Contains("ssl.cipher.suites: BoringSSL cannot restrict the cipher suites of TLS 1.3"));
    return;
  }
  CHECK(chosen("TLS_AES_128_GCM_SHA256") == "TLSv1.3 TLS_AES_128_GCM_SHA256");
  CHECK(chosen("TLS_CHACHA20_POLY1305_SHA256,TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256") ==
        "TLSv1.3 TLS_CHACHA20_POLY1305_SHA256");
}
