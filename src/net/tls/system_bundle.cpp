// SPDX-License-Identifier: Apache-2.0
#include "net/tls/system_bundle.hpp"

#include <openssl/crypto.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <openssl/x509_vfy.h>

#include <atomic>
#include <memory>
#include <mutex>
#include <new>
#include <string_view>
#include <utility>

#include "base/process.hpp"
#include "net/tls/key_files.hpp"
#include "net/tls/openssl_objects.hpp"
#include "net/tls/tls_library.hpp"
#include "system/module_unloading.hpp"

namespace kafka::net {

namespace {

class parsed_bundle {
 public:
  explicit parsed_bundle(secret text) : text_(std::move(text)) {
    char no_password[] = "";  // without a password, OpenSSL could prompt on the terminal
    entries_ = PEM_X509_INFO_read_bio(reading(text_.reveal()).get(), nullptr, nullptr, no_password);
  }
  parsed_bundle(const parsed_bundle&) = delete;
  parsed_bundle& operator=(const parsed_bundle&) = delete;
  ~parsed_bundle() { sk_X509_INFO_pop_free(entries_, X509_INFO_free); }

  [[nodiscard]] std::string_view text() const noexcept { return text_.reveal(); }

  /// Adds the bundle's certificates and revocation lists to `store`. Returns false if the bundle has none.
  [[nodiscard]] bool add_to(X509_STORE& store) const {
    bool has_any = false;
    for (openssl_size at = 0; at < sk_X509_INFO_num(entries_); ++at) {
      const X509_INFO& entry = *sk_X509_INFO_value(entries_, at);
      if (entry.x509 && X509_STORE_add_cert(&store, entry.x509) != 1) throw std::bad_alloc();
      if (entry.crl && X509_STORE_add_crl(&store, entry.crl) != 1) throw std::bad_alloc();
      has_any = has_any || entry.x509 || entry.crl;
    }
    return has_any;
  }

 private:
  secret text_;
  STACK_OF(X509_INFO) * entries_ = nullptr;  // null if the text is damaged
};

/// The bundle that was parsed last. A forked child has its own cache, because a thread of the parent may have held this
/// mutex, or a lock of a certificate, during the fork.
struct bundle_cache {
  /// Held while parsing, so that clients that start together wait for one result.
  std::mutex mutex;
  std::unique_ptr<const parsed_bundle> last;
};

constinit std::atomic<bool> was_bundle_cached{false};

/// Frees the cached bundle when this module is unloaded. Otherwise a plugin would leak a megabyte each time it is
/// unloaded. The cache stays usable afterwards.
struct bundle_release {
  ~bundle_release() {
    // Free the bundle only if one was cached, the module is being unloaded, and OpenSSL is still usable.
    // OPENSSL_init_crypto() fails once OpenSSL has been cleaned up, after which its objects cannot be freed.
    if (!was_bundle_cached || !system::is_module_unloading() || OPENSSL_init_crypto(0, nullptr) != 1) return;
    auto& cache = per_process<bundle_cache>();
    if (const std::unique_lock lock(cache.mutex, std::try_to_lock); lock) cache.last.reset();
  }
} const release_bundle_on_unload{};

}  // namespace

bool add_system_bundle(x509_store_st& store, const std::string& path) {
  key_text file;
  // If read_file fails, let OpenSSL read the file itself, because it has no limit on the size.
  if (read_file({}, path, file)) return X509_STORE_load_locations(&store, path.c_str(), nullptr) == 1;
  auto& cache = per_process<bundle_cache>();
  const std::lock_guard lock(cache.mutex);
  if (cache.last && cache.last->text() == file.bytes.reveal()) return cache.last->add_to(store);
  auto parsed = std::make_unique<const parsed_bundle>(std::move(file.bytes));
  if (!parsed->add_to(store)) return false;
  if (!system::is_module_unloading()) {
    cache.last = std::move(parsed);
    was_bundle_cached = true;
  }
  return true;
}

}  // namespace kafka::net
