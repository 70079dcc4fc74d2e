// SPDX-License-Identifier: Apache-2.0
#include "system/trust_store.hpp"

#ifdef _WIN32
#include <windows.h>
// It needs the types of <windows.h>.
#include <wincrypt.h>
#endif

#include <algorithm>
#include <array>
#include <memory>
#include <string_view>

namespace kafka::system {

#ifdef _WIN32

namespace {

struct close_store {
  void operator()(void* store) const noexcept { ::CertCloseStore(store, 0); }
};
using owned_store = std::unique_ptr<void, close_store>;

/// The user's view of a store includes the certificates of the machine and of group policies.
owned_store open_store(const wchar_t* name) noexcept {
  constexpr DWORD flags = CERT_SYSTEM_STORE_CURRENT_USER | CERT_STORE_READONLY_FLAG;
  return owned_store(::CertOpenStore(CERT_STORE_PROV_SYSTEM_W, 0, 0, flags, name));
}

bool contains(const owned_store& store, const CERT_CONTEXT& certificate) noexcept {
  constexpr DWORD encodings = X509_ASN_ENCODING | PKCS_7_ASN_ENCODING;
  const CERT_CONTEXT* const found =
      ::CertFindCertificateInStore(store.get(), encodings, 0, CERT_FIND_EXISTING, &certificate, nullptr);
  if (found) ::CertFreeCertificateContext(found);
  return found != nullptr;
}

/// The store also has roots that are trusted only for other purposes, such as code signing.
bool may_identify_servers(const CERT_CONTEXT& certificate) {
  DWORD size = 0;
  if (!::CertGetEnhancedKeyUsage(&certificate, 0, nullptr, &size)) return false;
  std::vector<CERT_ENHKEY_USAGE> buffer(size / sizeof(CERT_ENHKEY_USAGE) + 1);
  ::SetLastError(0);
  if (!::CertGetEnhancedKeyUsage(&certificate, 0, buffer.data(), &size)) return false;
  const std::span purposes(buffer[0].rgpszUsageIdentifier, buffer[0].cUsageIdentifier);
  // An empty list means all purposes or none.
  if (purposes.empty()) return ::GetLastError() == static_cast<DWORD>(CRYPT_E_NOT_FOUND);
  return std::ranges::any_of(purposes, [](std::string_view one) { return one == szOID_PKIX_KP_SERVER_AUTH; });
}

}  // namespace

std::vector<std::string> trust_store_certificates() {
  std::vector<std::string> out;
  const owned_store roots = open_store(L"ROOT");
  const owned_store distrusted = open_store(L"Disallowed");
  if (!roots) return out;
  for (const CERT_CONTEXT* at = nullptr; (at = ::CertEnumCertificatesInStore(roots.get(), at)) != nullptr;) {
    if (!may_identify_servers(*at) || (distrusted && contains(distrusted, *at))) continue;
    out.emplace_back(reinterpret_cast<const char*>(at->pbCertEncoded), at->cbCertEncoded);
  }
  return out;
}

std::span<const char* const> trusted_bundles() noexcept {
  return {};
}

std::span<const char* const> trusted_directories() noexcept {
  return {};
}

#else

std::vector<std::string> trust_store_certificates() {
  return {};
}

std::span<const char* const> trusted_bundles() noexcept {
  static constexpr std::array paths = {
#if defined(__APPLE__)
      "/opt/homebrew/etc/ca-certificates/cert.pem",  // Homebrew, which adds the authorities in the keychain
      "/usr/local/etc/ca-certificates/cert.pem",     // the same on x86-64
      "/etc/ssl/cert.pem",                           // part of macOS
#elif defined(__FreeBSD__)
      "/etc/ssl/cert.pem",
      "/usr/local/etc/ssl/cert.pem",
      "/usr/local/share/certs/ca-root-nss.crt",
#else
      "/etc/ssl/certs/ca-certificates.crt",                 // Debian, Alpine, Arch
      "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",  // Fedora, Red Hat
      "/etc/pki/tls/certs/ca-bundle.crt",                   // the same, older
      "/etc/ssl/ca-bundle.pem",                             // SUSE
      "/etc/ssl/cert.pem",                                  // Alpine
      "/opt/homebrew/etc/openssl@3/cert.pem",               // Homebrew
#endif
  };
  return paths;
}

std::span<const char* const> trusted_directories() noexcept {
  static constexpr std::array paths = {"/etc/ssl/certs", "/etc/pki/tls/certs"};
  return paths;
}

#endif

}  // namespace kafka::system
