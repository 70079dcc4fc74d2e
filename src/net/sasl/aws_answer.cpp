// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/aws_answer.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include "base/syntax/characters.hpp"
#include "base/syntax/json_object.hpp"
#include "net/sasl/dates.hpp"

namespace kafka::net {

namespace {

/// The text of the first element with this name.
std::string_view element(std::string_view xml, std::string_view name) {
  const std::string begin = "<" + std::string(name) + ">";
  const std::size_t at = xml.find(begin);
  if (at == std::string_view::npos) return {};
  xml.remove_prefix(at + begin.size());
  const std::size_t end = xml.find('<');
  return end == std::string_view::npos ? std::string_view() : xml.substr(0, end);
}

/// Parses the expiry time of access keys. Keys without a valid time are treated as never expiring.
std::chrono::system_clock::time_point end_of_keys(std::string_view text) {
  const auto end = read_iso_time(text);
  return end ? *end : std::chrono::system_clock::time_point::max();
}

}  // namespace

aws_keys read_json_keys(std::string_view text) {
  std::array<json_member, 4> found{{{"AccessKeyId"}, {"SecretAccessKey"}, {"Token"}, {"Expiration"}}};
  if (!read_json_object(text, found)) return {};
  return {.id = std::string(found[0].text.reveal()),
          .key = found[1].text,
          .session_token = found[2].text,
          .expires = end_of_keys(found[3].text.reveal())};
}

aws_keys read_xml_keys(std::string_view xml) {
  return {.id = std::string(element(xml, "AccessKeyId")),
          .key = element(xml, "SecretAccessKey"),
          .session_token = element(xml, "SessionToken"),
          .expires = end_of_keys(element(xml, "Expiration"))};
}

std::string read_role_name(std::string_view text) {
  constexpr std::size_t longest = 128;
  const std::string_view name = text.substr(0, text.find_first_of("\r\n"));
  const bool is_name = name.size() <= longest && is_all_alphanumeric(name, "+=,.@-_");
  return is_name ? std::string(name) : std::string();
}

error refusal_of(const http_answer& answer, std::chrono::system_clock::time_point now) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 11> codes{
      {{"AccessDenied", "the role does not trust these keys, or they lack permission to assume it"},
       {"ExpiredToken", "the keys have expired"},
       {"ExpiredTokenException", "the web identity token has expired"},
       {"InvalidClientTokenId", "the access key does not exist"},
       {"InvalidIdentityToken", "the role's account does not recognize the issuer of the web identity token"},
       {"IDPCommunicationError", "AWS cannot reach the identity provider"},
       {"IDPRejectedClaim", "the identity provider rejected the web identity token"},
       {"RegionDisabledException", "this region is not enabled for the account"},
       {"SignatureDoesNotMatch", "the secret access key or the system clock is wrong"},
       {"Throttling", "too many requests"},
       {"ValidationError", "the role's name, session name or duration is invalid"}}};
  const std::string_view reported = element(answer.body(), "Code");
  for (const auto& [code, meaning] : codes) {
    if (reported != code) continue;
    const error why = answer.refusal(": " + std::string(code) + " (" + std::string(meaning) + ")", now);
    // STS reports these two with the HTTP status of a bad request, which would not be retried. Make them retriable.
    return code == "Throttling" || code == "IDPCommunicationError" ? error(client_errc::connect_failed, why.cause())
                                                                   : why;
  }
  return answer.refusal({}, now);
}

}  // namespace kafka::net
