// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/gss_context.hpp"

#include <array>

namespace kafka::net {

namespace gss = system::gss;

namespace {

// The object identifiers of the Kerberos mechanism and of two name types, from RFC 1964, sections 1 and 2.1.1, and RFC
// 2743, section 4.1.
constexpr gss::oid kerberos_mechanism{9, "\x2a\x86\x48\x86\xf7\x12\x01\x02\x02"};
constexpr gss::oid principal_name_type{10, "\x2a\x86\x48\x86\xf7\x12\x01\x02\x02\x01"};
constexpr gss::oid service_name_type{10, "\x2a\x86\x48\x86\xf7\x12\x01\x02\x01\x04"};

// Constants of the GSS-API C bindings, from RFC 2744, appendix A.
constexpr gss::status gss_error_bits = 0xFFFF0000;
constexpr gss::status gss_continue_needed = 1;
constexpr gss::status gss_no_credential = 7U << 16U;
constexpr gss::status gss_credential_expired = 11U << 16U;
constexpr std::uint32_t gss_mutual_flag = 2;
constexpr std::uint32_t gss_sequence_flag = 8;
constexpr std::uint32_t gss_integrity_flag = 32;
constexpr int gss_initiate_only = 1;
constexpr int gss_major_code = 1;
constexpr int gss_minor_code = 2;

/// The first of the 256 minor status codes that are Kerberos errors. Their lowest byte is the kerberos_code.
constexpr gss::status first_kerberos_status = 0x96C73A00;

kerberos_code kerberos_code_of(gss::status major, gss::status minor) noexcept {
  if ((minor & ~gss::status{0xFF}) == first_kerberos_status) return static_cast<kerberos_code>(minor & 0xFFU);
  if ((major & gss_error_bits) == gss_credential_expired) return kerberos_code::ticket_expired;
  return (major & gss_error_bits) == gss_no_credential ? kerberos_code::ticket_not_found : kerberos_code::other;
}

}  // namespace

bool gss_failure::is_temporary() const noexcept {
  using enum kerberos_code;
  return code == kdc_unreachable || code == kdc_not_resolved || code == service_unavailable ||
         code == client_not_yet_valid || code == ticket_not_yet_valid || code == replay;
}

gss_context::~gss_context() {
  forget_target();
  gss::status ignored = 0;
  if (credential_) library_.release_cred(&ignored, &credential_);
  if (principal_) library_.release_name(&ignored, &principal_);
}

void gss_context::forget_target() noexcept {
  gss::status ignored = 0;
  if (context_) library_.delete_sec_context(&ignored, &context_, nullptr);
  if (target_) library_.release_name(&ignored, &target_);
  context_ = target_ = nullptr;
}

secret gss_context::take(gss::buffer& filled) const {
  if (!filled.bytes) return {};
  secret out(std::string_view(static_cast<const char*>(filled.bytes), filled.size));
  gss::status ignored = 0;
  library_.release_buffer(&ignored, &filled);
  return out;
}

/// Converts the status codes of a GSS-API call. Must directly follow that call on the same thread, because MIT's
/// library keeps the details of an error per thread.
gss_failure gss_context::check(gss::status major, gss::status minor) const {
  if ((major & gss_error_bits) == 0) return {};
  const auto describe = [this](gss::status code, int type) {
    gss::status ignored = 0;
    std::uint32_t position = 0;
    gss::buffer text{};
    library_.display_status(&ignored, code, type, &kerberos_mechanism, &position, &text);
    return std::string(take(text).reveal());
  };
  gss_failure out{minor != 0 ? describe(minor, gss_minor_code) : "", kerberos_code_of(major, minor)};
  // MIT's library maps a minor status of 0 to a small number of its own, whose text is that of errno 0 and explains
  // nothing. Kerberos error codes have the highest bit set. Without that bit, lead with the major status's text.
  const bool is_meaningful = (minor & 0x80000000U) != 0;
  if (!is_meaningful || out.text.empty()) {
    const std::string detail = out.text.empty() ? "" : " (" + out.text + ")";
    out.text = describe(major, gss_major_code) + detail;
  }
  if (out.text.empty()) out.text = "GSS-API status " + std::to_string(major);
  return out;
}

gss_failure gss_context::import(std::string_view text, const gss::oid& type, gss::handle& name) const {
  gss::status minor = 0;
  const gss::buffer input{text.size(), text.data()};
  const gss::status major = library_.import_name(&minor, &input, &type, &name);
  return check(major, minor);
}

gss_failure gss_context::acquire(const std::string& principal, const std::string& cache, const std::string& keytab) {
  if (!principal.empty()) {
    if (gss_failure failure = import(principal, principal_name_type, principal_)) return failure;
  }
  std::array<gss::store_entry, 2> entries{};
  gss::store from{0, entries.data()};
  if (!cache.empty()) entries[from.count++] = {"ccache", cache.c_str()};
  if (!keytab.empty()) entries[from.count++] = {"client_keytab", keytab.c_str()};
  const gss::oid_set mechanisms{1, &kerberos_mechanism};
  gss::status minor = 0;
  const gss::status major = from.count == 0
                                ? library_.acquire_cred(&minor, principal_, 0, &mechanisms, gss_initiate_only,
                                                        &credential_, nullptr, &lifetime_)
                                : library_.acquire_cred_from(&minor, principal_, 0, &mechanisms, gss_initiate_only,
                                                             &from, &credential_, nullptr, &lifetime_);
  return check(major, minor);
}

gss_failure gss_context::initiate(const std::string& service, const std::string& host, secret& token) {
  forget_target();
  if (gss_failure failure = import(service + "@" + host, service_name_type, target_)) return failure;
  return proceed({}, token);
}

gss_failure gss_context::proceed(std::string_view token, secret& reply) {
  const gss::buffer input{token.size(), token.data()};
  gss::buffer output{};
  gss::status minor = 0;
  std::uint32_t granted = 0;
  const gss::status major =
      library_.init_sec_context(&minor, credential_, &context_, target_, &kerberos_mechanism,
                                gss_mutual_flag | gss_sequence_flag | gss_integrity_flag, 0, nullptr,
                                context_ ? &input : nullptr, nullptr, &output, &granted, nullptr);
  gss_failure failure = check(major, minor);
  reply = take(output);
  if (failure || (major & gss_continue_needed) != 0) return failure;
  if ((granted & gss_mutual_flag) == 0) return {"the broker has not authenticated itself"};
  is_established_ = true;
  return {};
}

gss_failure gss_context::wrap(std::string_view message, secret& token) {
  const gss::buffer input{message.size(), message.data()};
  gss::buffer output{};
  gss::status minor = 0;
  const gss::status major = library_.wrap(&minor, context_, 0, 0, &input, nullptr, &output);
  gss_failure failure = check(major, minor);
  token = take(output);
  return failure;
}

gss_failure gss_context::unwrap(std::string_view token, secret& message) {
  const gss::buffer input{token.size(), token.data()};
  gss::buffer output{};
  gss::status minor = 0;
  const gss::status major = library_.unwrap(&minor, context_, &input, &output, nullptr, nullptr);
  gss_failure failure = check(major, minor);
  message = take(output);
  return failure;
}

}  // namespace kafka::net
