// SPDX-License-Identifier: Apache-2.0
#include "system/gssapi.hpp"

#ifndef _WIN32
#include <dlfcn.h>
#endif

namespace kafka::system::gss {

#ifdef _WIN32

std::span<const char* const> library_names() noexcept {
  return {};
}

std::string load(std::span<const char* const>, bool, library&) {
  return "it is not supported on Windows";
}

#else

namespace {

#if defined(__APPLE__)
constexpr const char* known_libraries[] = {"/System/Library/Frameworks/GSS.framework/GSS",
                                           "/opt/homebrew/opt/krb5/lib/libgssapi_krb5.dylib",
                                           "/usr/local/opt/krb5/lib/libgssapi_krb5.dylib"};
constexpr const char* packages = "krb5 from Homebrew";
#elif defined(__FreeBSD__)
// MIT's library in the base system and in the ports, then the Heimdal of releases before 15.
constexpr const char* known_libraries[] = {"libgssapi_krb5.so.122", "libgssapi_krb5.so.2.2", "libgssapi_krb5.so.2",
                                           "libgssapi.so.10"};
constexpr const char* packages = "the package krb5";
#else
constexpr const char* known_libraries[] = {"libgssapi_krb5.so.2", "libgssapi.so.3"};
constexpr const char* packages = "libgssapi-krb5-2 (Debian, Ubuntu) or krb5-libs (Red Hat, Alpine)";
#endif

/// Returns false if a required function is missing.
bool find_functions(void* file, library& out) {
  bool has_all = true;
  const auto find = [&]<class Function>(const char* name, Function& function) {
    function = reinterpret_cast<Function>(::dlsym(file, name));
    has_all = has_all && function != nullptr;
  };
  find("gss_acquire_cred_from", out.acquire_cred_from);
  find("krb5_init_context", out.init_context);
  find("krb5_free_context", out.free_context);
  find("krb5_cc_resolve", out.cc_resolve);
  find("krb5_cc_destroy", out.cc_destroy);
  if (!has_all) out.acquire_cred_from = nullptr;
  has_all = true;
  find("gss_import_name", out.import_name);
  find("gss_acquire_cred", out.acquire_cred);
  find("gss_init_sec_context", out.init_sec_context);
  find("gss_wrap", out.wrap);
  find("gss_unwrap", out.unwrap);
  find("gss_display_status", out.display_status);
  find("gss_delete_sec_context", out.delete_sec_context);
  find("gss_release_name", out.release_name);
  find("gss_release_cred", out.release_cred);
  find("gss_release_buffer", out.release_buffer);
  return has_all;
}

}  // namespace

std::span<const char* const> library_names() noexcept {
  return known_libraries;
}

std::string load(std::span<const char* const> names, bool prefers_stores, library& out) {
  std::string first_problem;
  bool is_loaded = false;
  for (const char* const name : names) {
    void* const file = ::dlopen(name, RTLD_NOW | RTLD_LOCAL);
    library found;
    if (!file || !find_functions(file, found)) {
      const char* const message = file ? nullptr : ::dlerror();
      if (first_problem.empty()) first_problem = message ? message : std::string(name) + " lacks GSS-API functions";
      continue;
    }
    if (!is_loaded || found.acquire_cred_from) out = found;
    is_loaded = true;
    if (!prefers_stores || found.acquire_cred_from) break;
  }
  if (is_loaded) return {};
  return "the GSS-API library cannot be loaded (" + first_problem + "); install " + packages +
         ", and use a program that is not fully static";
}

#endif

}  // namespace kafka::system::gss
