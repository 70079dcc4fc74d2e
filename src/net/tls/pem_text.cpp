// SPDX-License-Identifier: Apache-2.0
#include "net/tls/pem_text.hpp"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <optional>
#include <string>

#include "base/syntax/base64.hpp"
#include "base/syntax/pem.hpp"
#include "base/text.hpp"

namespace kafka::net {

namespace {

constexpr std::string_view space = " \t\r\n";
constexpr std::string_view dashes = "-----";
constexpr std::size_t line_bytes = 64;

/// Appends the body of a PEM text, in lines that OpenSSL accepts.
void append_lines(std::string& out, std::string_view body) {
  std::size_t column = 0;
  for (std::size_t at = 0; at != body.size(); ++at) {
    if (body[at] == ' ' || body[at] == '\t') continue;
    if (body.substr(at).starts_with("\\n") || body.substr(at).starts_with("\\r")) {
      ++at;
      continue;
    }
    if (column++ == line_bytes) {
      out += '\n';
      column = 1;
    }
    out += body[at];
  }
  if (column != 0) out += '\n';
}

/// Copies `text` into a secret, and wipes the original.
secret taken(std::string& text) {
  const secret out(text);
  std::ranges::fill(text, '\0');
  return out;
}

secret decoded(std::string_view pem) {
  std::string letters;
  letters.reserve(pem.size());
  std::ranges::copy_if(pem, std::back_inserter(letters), [](char each) { return space.find(each) == space.npos; });
  std::optional<std::string> text = decode_base64(letters);
  std::ranges::fill(letters, '\0');
  return text ? taken(*text) : secret(pem);
}

/// Removes indentation, replaces escaped line ends with line feeds, and starts each "-----BEGIN" on a new line, as
/// OpenSSL requires.
secret with_plain_lines(std::string_view pem) {
  std::string out;
  // Reserve enough that the string never reallocates, which would leave a copy of a key in memory.
  out.reserve(pem.size() + pem.size() / pem_beginning.size() + 1);
  for (std::size_t at = 0; at != pem.size(); ++at) {
    const bool begins_line = out.empty() || out.back() == '\n';
    const std::string_view rest = pem.substr(at);
    if (begins_line && (rest.front() == ' ' || rest.front() == '\t')) continue;
    if (rest.starts_with("\\n") || rest.starts_with("\\r")) {
      if (rest[1] == 'n') out += '\n';
      ++at;
      continue;
    }
    if (!begins_line && rest.starts_with(pem_beginning)) out += '\n';
    out += rest.front();
  }
  return taken(out);
}

}  // namespace

secret with_line_feeds(std::string_view pem) {
  if (is_encoded_pem(pem)) {
    const secret text = decoded(pem);
    return is_encoded_pem(text.reveal()) ? text : with_line_feeds(text.reveal());
  }
  const std::size_t first = pem.find(pem_beginning);
  if (first == std::string_view::npos) return pem;
  const std::string_view whole = pem;
  pem = trimmed_back(pem, space);
  if (pem.substr(first).find('\n') != std::string_view::npos) return with_plain_lines(whole);
  std::string out;
  out.reserve(pem.size() * 2 + 64);  // large enough not to grow, which would leave a copy of a key in memory
  // Headers and bodies alternate, separated by dashes: "-----BEGIN X-----" body "-----END X-----".
  for (std::size_t at = first; at < pem.size();) {
    const std::size_t label = at + dashes.size();
    const std::size_t label_end = pem.find(dashes, label);
    if (label_end == std::string_view::npos) return whole;
    const std::size_t body = label_end + dashes.size();
    const std::size_t next = std::min(pem.find(dashes, body), pem.size());
    out += pem.substr(at, body - at);
    out += '\n';
    append_lines(out, pem.substr(body, next - body));
    at = next;
  }
  return taken(out);
}

}  // namespace kafka::net
