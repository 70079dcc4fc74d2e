// SPDX-License-Identifier: Apache-2.0
// How openssl.cnf affects a context.
#include "net/tls/tls_context.hpp"

#include <openssl/conf.h>
#include <openssl/evp.h>
#include <openssl/ssl.h>

#include <string>

#include "support/catch.hpp"
#include "support/scratch_folder.hpp"
#include "unit/net/tls_support.hpp"

namespace kafka::tls_test {
namespace {

void load_system_policy(const std::string& line) {
  const scratch_folder files;
  const std::string path =
      files.write("openssl.cnf", "openssl_conf=a\n[a]\nssl_conf=b\n[b]\nsystem_default=c\n[c]\n" + line + '\n');
  REQUIRE(CONF_modules_load_file(path.c_str(), nullptr, 0) == 1);
}

/// Whether a client under this policy connects to a broker that has only one TLS version.
bool connects_under(const std::string& policy, const security_config& config, int version) {
  const auto broker = server_for({"b1"});
  SSL_CTX_set_min_proto_version(broker->native(), version);
  SSL_CTX_set_max_proto_version(broker->native(), version);
  load_system_policy(policy);
  net::tls_channel client(client_with(config), "b1");
  load_system_policy("MinProtocol=None");
  net::tls_channel server(broker);
  talk(client, server);
  return client.is_ready();
}

TEST_CASE("the system's policy limits the TLS versions, unless they are set") {
  security_config config = trusting(authority());
  CHECK(connects_under("MinProtocol=TLSv1.3", config, TLS1_3_VERSION));
  CHECK_FALSE(connects_under("MinProtocol=TLSv1.3", config, TLS1_2_VERSION));
  CHECK(connects_under("MaxProtocol=TLSv1.2", config, TLS1_2_VERSION));
  CHECK_FALSE(connects_under("MaxProtocol=TLSv1.2", config, TLS1_3_VERSION));
  CHECK(SSL_CTX_get_min_proto_version(client_with(config)->native()) == TLS1_2_VERSION);
  config.tls_versions = "TLSv1.2,TLSv1.3";
  CHECK(connects_under("MinProtocol=TLSv1.3", config, TLS1_2_VERSION));
  CHECK(connects_under("MaxProtocol=TLSv1.2", config, TLS1_3_VERSION));
}

#if OPENSSL_VERSION_NUMBER >= 0x30000000L
TEST_CASE("in FIPS mode without its provider, the error names the provider") {
  const security_config config = trusting(authority());
  error failure;
  REQUIRE(EVP_default_properties_enable_fips(nullptr, 1) == 1);
  CHECK_FALSE(net::tls_context::make(config, failure));
  EVP_default_properties_enable_fips(nullptr, 0);
  CHECK(failure == client_errc::invalid_config);
  CHECK_THAT(failure.cause(), Catch::Matchers::Contains("the provider \"fips\" is not loaded"));
}
#endif

}  // namespace
}  // namespace kafka::tls_test
