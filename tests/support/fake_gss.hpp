// SPDX-License-Identifier: Apache-2.0
// A GSS-API library without cryptography. It counts its objects and lets a test fail or block calls.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "net/sasl/gss_context.hpp"
#include "system/gssapi.hpp"

namespace kafka::test {

/// The library's functions are static, so only one instance may exist at a time. The first token is "request TARGET",
/// the valid reply is "reply", and a wrapped message begins with "wrapped ".
struct fake_gss {
  using status = system::gss::status;
  using handle = system::gss::handle;
  using buffer = system::gss::buffer;
  using oid = system::gss::oid;
  using oid_set = system::gss::oid_set;
  /// Stands for a request to the KDC, and returns its error or `other` for success.
  using kdc_request = std::function<net::kerberos_code(const std::string& argument)>;

  fake_gss() { current = this; }
  fake_gss(const fake_gss&) = delete;
  fake_gss& operator=(const fake_gss&) = delete;

  /// Called with the keytab, the ticket cache (empty: the default one) and the target's name.
  kdc_request on_keytab;
  kdc_request on_cache;
  kdc_request on_target;
  std::uint32_t lifetime = 100;
  bool grants_mutual = true;
  std::atomic<int> objects{0};
  std::atomic<int> keytab_logins{0};

  const system::gss::library library{
      .import_name = [](status*, const buffer* text, const oid*,
                        handle* name) { return *name = make(view(text)), status{0}; },
      .acquire_cred = [](status* minor, handle, std::uint32_t, const oid_set*, int, handle* credential, oid_set**,
                         std::uint32_t* seconds) { return acquire(minor, current->on_cache, "", credential, seconds); },
      .init_sec_context = initiate,
      .wrap = [](status*, handle, int, std::uint32_t, const buffer* input, int*,
                 buffer* output) { return fill(output, "wrapped " + std::string(view(input))); },
      .unwrap =
          [](status* minor, handle, const buffer* input, buffer* output, int*, std::uint32_t*) {
            return view(input).starts_with("wrapped ") ? fill(output, view(input).substr(8))
                                                       : fail(minor, net::kerberos_code::bad_integrity);
          },
      .display_status = [](status*, status code, int, const oid*, std::uint32_t*,
                           buffer* text) { return fill(text, "error " + std::to_string(code & 0xFFU)); },
      .delete_sec_context = [](status* minor, handle* context, buffer*) { return release(minor, context); },
      .release_name = release,
      .release_cred = release,
      .release_buffer =
          [](status*, buffer* which) {
            delete[] static_cast<const char*>(which->bytes);
            --current->objects;
            return status{0};
          },
      .acquire_cred_from =
          [](status* minor, handle, std::uint32_t, const oid_set*, int, const system::gss::store* from,
             handle* credential, oid_set**, std::uint32_t* seconds) {
            const system::gss::store_entry& last = from->entries[from->count - 1];
            const bool has_keytab =
                std::string_view(last.key) == "client_keytab" && std::string_view(last.value).starts_with("FILE:");
            if (has_keytab) ++current->keytab_logins;
            return acquire(minor, has_keytab ? current->on_keytab : current->on_cache,
                           from->entries[has_keytab ? 1 : 0].value, credential, seconds);
          },
      .init_context = [](handle* context) { return *context = make(""), 0; },
      .free_context = [](handle context) { release(nullptr, &context); },
      .cc_resolve = [](handle, const char* name, handle* cache) { return *cache = make(name), 0; },
      .cc_destroy = [](handle, handle cache) { return release(nullptr, &cache), 0; }};

 private:
  static inline fake_gss* current = nullptr;

  static std::string_view view(const buffer* text) { return {static_cast<const char*>(text->bytes), text->size}; }
  static handle make(std::string_view text) {
    ++current->objects;
    return new std::string(text);
  }
  static status release(status*, handle* object) {
    delete static_cast<std::string*>(*object);
    *object = nullptr;
    --current->objects;
    return 0;
  }
  static status fill(buffer* out, std::string_view text) {
    char* const bytes = new char[text.size()];
    *out = {text.copy(bytes, text.size()), bytes};
    ++current->objects;
    return 0;
  }
  static status fail(status* minor, net::kerberos_code code) {
    *minor = 0x96C73A00U + static_cast<status>(code);
    return 0x000D0000;
  }
  static status ask(status* minor, const kdc_request& request, const std::string& argument) {
    const net::kerberos_code code = request ? request(argument) : net::kerberos_code::other;
    return code == net::kerberos_code::other ? 0 : fail(minor, code);
  }
  static status acquire(status* minor, const kdc_request& request, const std::string& from, handle* credential,
                        std::uint32_t* seconds) {
    if (const status failed = ask(minor, request, from)) return failed;
    *credential = make(from);
    *seconds = current->lifetime;
    return 0;
  }
  static status initiate(status* minor, handle, handle* context, handle target, const oid*, std::uint32_t flags,
                         std::uint32_t, const void*, const buffer* input, oid**, buffer* output, std::uint32_t* granted,
                         std::uint32_t*) {
    if (*context) {
      *granted = current->grants_mutual ? flags : 0;
      return view(input) == "reply" ? 0 : fail(minor, net::kerberos_code::bad_integrity);
    }
    const std::string& name = *static_cast<const std::string*>(target);
    if (const status failed = ask(minor, current->on_target, name)) return failed;
    *context = make(name);
    fill(output, "request " + name);
    return 1;
  }
};

}  // namespace kafka::test
