// SPDX-License-Identifier: Apache-2.0
// The system's GSS-API library (RFC 2744). It is loaded at run time, so that only users of Kerberos need it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>

namespace kafka::system::gss {

using status = std::uint32_t;
/// A name, credential or security context.
using handle = void*;

#if defined(__APPLE__) && (defined(__x86_64__) || defined(__i386__))
#pragma pack(push, 2)
#endif
struct oid {
  std::uint32_t size;
  const void* bytes;
};
struct oid_set {
  std::size_t count;
  const oid* elements;
};
struct buffer {
  std::size_t size;
  const void* bytes;
};
#if defined(__APPLE__) && (defined(__x86_64__) || defined(__i386__))
#pragma pack(pop)
#endif

/// The argument of MIT's credential store extension, which is not packed on any system.
struct store_entry {
  const char* key;
  const char* value;
};
struct store {
  std::uint32_t count;
  const store_entry* entries;
};

/// The functions gss_NAME and krb5_NAME. Tests fill in their own.
struct library {
  status (*import_name)(status* minor, const buffer* text, const oid* type, handle* name) = nullptr;
  status (*acquire_cred)(status* minor, handle name, std::uint32_t seconds, const oid_set* mechanisms, int usage,
                         handle* credential, oid_set** actual, std::uint32_t* lifetime) = nullptr;
  status (*init_sec_context)(status* minor, handle credential, handle* context, handle target, const oid* mechanism,
                             std::uint32_t flags, std::uint32_t seconds, const void* bindings, const buffer* input,
                             oid** actual, buffer* output, std::uint32_t* granted, std::uint32_t* lifetime) = nullptr;
  status (*wrap)(status* minor, handle context, int encrypts, std::uint32_t quality, const buffer* input,
                 int* encrypted, buffer* output) = nullptr;
  status (*unwrap)(status* minor, handle context, const buffer* input, buffer* output, int* encrypted,
                   std::uint32_t* quality) = nullptr;
  status (*display_status)(status* minor, status code, int type, const oid* mechanism, std::uint32_t* position,
                           buffer* text) = nullptr;
  status (*delete_sec_context)(status* minor, handle* context, buffer* output) = nullptr;
  status (*release_name)(status* minor, handle* name) = nullptr;
  status (*release_cred)(status* minor, handle* credential) = nullptr;
  status (*release_buffer)(status* minor, buffer* which) = nullptr;

  // Keytabs and named ticket caches need the rest. `acquire_cred_from` is null unless the library has all of it.
  status (*acquire_cred_from)(status* minor, handle name, std::uint32_t seconds, const oid_set* mechanisms, int usage,
                              const store* from, handle* credential, oid_set** actual,
                              std::uint32_t* lifetime) = nullptr;
  std::int32_t (*init_context)(handle* context) = nullptr;
  void (*free_context)(handle context) = nullptr;
  std::int32_t (*cc_resolve)(handle context, const char* name, handle* cache) = nullptr;
  std::int32_t (*cc_destroy)(handle context, handle cache) = nullptr;
};

/// The names that the library can have on this system, in order of preference. None on Windows.
[[nodiscard]] std::span<const char* const> library_names() noexcept;

/// Loads the first of these libraries that has the functions; with `prefers_stores`, the first that also has
/// `acquire_cred_from`, if any does. It is never unloaded. Returns an empty text, or the problem and what to install.
[[nodiscard]] std::string load(std::span<const char* const> names, bool prefers_stores, library& out);

}  // namespace kafka::system::gss
