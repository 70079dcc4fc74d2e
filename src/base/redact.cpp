// SPDX-License-Identifier: Apache-2.0
#include "base/redact.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <string_view>

#include "base/syntax/characters.hpp"
#include "base/text.hpp"

namespace kafka {

void redact(std::string& text, const secret& hidden) {
  const std::string_view what = hidden.reveal();
  if (what.size() < 8 || std::all_of(what.begin(), what.end(), is_letter)) return;
  for (std::size_t at = text.find(what); at != std::string::npos; at = text.find(what, at)) {
    text.replace(at, what.size(), "...");
    at += 3;
  }
}

std::string quotable(std::string_view value) {
  return std::string(value.find('=') == std::string_view::npos ? value : "[hidden, because it contains =]");
}

error check_unjoined(std::string_view key, std::string_view value) {
  // How the names of secrets end, whatever prefix a framework gives them. A URL may contain a password.
  constexpr std::array<std::string_view, 12> endings{".password",      "-password",     ".passphrase",   ".jaas.config",
                                                     ".client.secret", ".keystore.key", ".key.pem",      "-store-key",
                                                     ".user.info",     ".auth.token",   ".registry.url", ".kinit.cmd"};
  for (std::size_t at = value.find('='); at != std::string_view::npos; at = value.find('=', at + 1)) {
    const std::string_view name = trimmed_back(value.substr(0, at), " \t");
    if (std::ranges::any_of(endings, [name](std::string_view each) { return name.ends_with(each); })) {
      return {client_errc::invalid_config,
              std::string(key) + ": the value contains further settings; each setting must be on its own line"};
    }
  }
  return {};
}

}  // namespace kafka
