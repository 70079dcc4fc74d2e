// SPDX-License-Identifier: Apache-2.0
#include "net/tls/providers.hpp"

#include <openssl/crypto.h>
#if OPENSSL_VERSION_NUMBER >= 0x30000000L
#include <openssl/provider.h>
#endif

#include <algorithm>
#include <string>
#include <vector>

#include "base/redact.hpp"
#include "base/syntax/words.hpp"
#include "net/tls/openssl_objects.hpp"
#include "net/tls/tls_library.hpp"

namespace kafka::net {

namespace {

constexpr std::string_view provider_separators = ", \t";

#if OPENSSL_VERSION_NUMBER >= 0x30000000L
/// Returns why the provider cannot be loaded, or an empty string.
std::string load_provider(const std::string& name) {
  // A configuration must not be able to run a library from any place.
  if (name.find_first_of("/\\:") != std::string::npos) return "it is a path: name its directory in OPENSSL_MODULES";
  keep_openssl_at_exit();
  // The providers of openssl.cnf come first. Otherwise the query below would add the default one to a FIPS-only
  // process.
  OPENSSL_init_crypto(OPENSSL_INIT_LOAD_CONFIG, nullptr);
  // Only `fips` replaces the default provider: with `legacy` alone, the process would have no usable algorithms. This
  // query activates the default one, unless another has already taken its place.
  if (name != "fips") OSSL_PROVIDER_available(nullptr, "default");
  if (!OSSL_PROVIDER_try_load(nullptr, name.c_str(), 0))
    return take_openssl_reason() + "; check openssl.cnf (OPENSSL_CONF) and OPENSSL_MODULES";
  // The FIPS provider cannot read keys without it.
  return name == "fips" ? load_provider("base") : "";
}

bool has_fips_provider() {
  return OSSL_PROVIDER_available(nullptr, "fips") == 1;
}
#else
std::string load_provider(const std::string&) {
  return "only OpenSSL 3 and newer have providers";
}

bool has_fips_provider() {
  return false;
}
#endif

}  // namespace

error load_providers(std::string_view names) {
  error first;
  std::vector<std::string> all = words_of(names, provider_separators);
  // `fips` comes first, because any other would activate the default provider.
  std::ranges::partition(all, [](const std::string& name) { return name == "fips"; });
  for (const std::string& name : all) {
    const std::string why = load_provider(name);
    if (!first && !why.empty() && name != "default" && name != "legacy")
      first = {client_errc::invalid_config, "ssl.providers: " + std::string(tls_library) +
                                                " cannot load the provider " + quotable(name) + ": " + why};
  }
  return first;
}

bool is_fips_only(std::string_view names) {
  const std::vector<std::string> all = words_of(names, provider_separators);
  return std::ranges::count(all, "fips") != 0 && std::ranges::count(all, "default") == 0 && has_fips_provider();
}

}  // namespace kafka::net
