// SPDX-License-Identifier: Apache-2.0
#include "client/config/value_references.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <optional>
#include <utility>

#include "base/redact.hpp"
#include "base/syntax/words.hpp"
#include "base/text.hpp"
#include "system/file.hpp"

namespace kafka::client {
namespace {

constexpr std::string_view list_key = "config.providers";
constexpr std::string_view class_end = ".class";

constexpr std::string_view reference_padding = " \t\r\n\f";

error refused(std::string cause) {
  return {client_errc::invalid_config, std::move(cause)};
}

/// Appends the content of a file that a value refers to.
error append_content(const std::string& path, file_texts& texts, std::string& text) {
  const error failure = append_file(path, texts, text);
  return failure ? refused(path + " " + failure.cause()) : error();
}

/// Removes a final newline. Editors and `echo` end a file with one, but it is not part of the password in that file.
void drop_line_end(std::string& text) {
  if (text.ends_with('\n')) text.pop_back();
  if (text.ends_with('\r')) text.pop_back();
}

/// Appends the value that a properties file has for `key`.
error append_property(const std::string& path, std::string_view key, file_texts& texts, std::string& text) {
  std::string content;
  if (error failure = append_content(path, texts, content)) return failure;
  std::vector<property> found;
  if (const error failure = parse_properties(content, found)) return refused(path + ": " + failure.cause());
  const auto last = std::find_if(found.rbegin(), found.rend(), [&](const property& each) { return each.key == key; });
  if (last == found.rend()) return refused(path + " has no property " + std::string(key));
  text += last->value;
  return {};
}

/// The parts of `${NAME:PLACE}`.
struct reference {
  std::string_view name;
  std::string_view location;
};

/// The reference at the beginning of `text`, if there is one.
std::optional<reference> reference_at(std::string_view text) noexcept {
  if (!text.starts_with("${")) return std::nullopt;
  const std::size_t end = text.find('}');
  const std::size_t colon = text.find(':');
  if (end == std::string_view::npos || colon > end || colon + 1 == end) return std::nullopt;
  return reference{text.substr(2, colon - 2), text.substr(colon + 1, end - colon - 1)};
}

/// The length of `${NAME:PLACE}`.
std::size_t length_of(const reference& found) noexcept {
  return found.name.size() + found.location.size() + std::string_view("${:}").size();
}

}  // namespace

error append_file(const std::string& path, file_texts& texts, std::string& text) {
  // The size is limited, because the path may name a device that never reaches its end.
  constexpr std::size_t most = 1U << 20U;
  auto known = texts.find(path);
  if (known == texts.end()) {
    // This uses stdio, because the streams of libc++ do not distinguish an error, such as reading a directory, from the
    // end of the file.
    const system::owned_file file = system::open_for_reading(path);
    std::string content;
    char piece[4096];
    while (file && content.size() <= most && std::feof(file.get()) == 0 && std::ferror(file.get()) == 0)
      content.append(piece, std::fread(piece, 1, sizeof piece, file.get()));
    if (!file || std::ferror(file.get()) != 0) return {client_errc::invalid_argument, "cannot be read"};
    if (content.size() > most) return {client_errc::invalid_argument, "is larger than 1 MiB"};
    known = texts.emplace(path, std::move(content)).first;
  }
  text += known->second;
  return {};
}

value_references::value_references(const std::vector<property>& properties, file_texts& texts) : texts_(texts) {
  for (const property& each : properties) {
    if (each.key != list_key) continue;
    declared_.clear();
    for (const std::string_view name : list_items(each.value, reference_padding))
      declared_.emplace(name, provider_named(name));
  }
  for (auto& [name, kind] : declared_) {
    std::string key(list_key);
    key.append(".").append(name).append(class_end);
    for (const property& each : properties) {
      if (each.key == key) kind = provider_of_class(trimmed(each.value, reference_padding));
    }
  }
}

bool value_references::is_declaration(std::string_view key) noexcept {
  return key.starts_with(list_key) && (key.size() == list_key.size() || key[list_key.size()] == '.');
}

error value_references::check_declaration(const property& declared) const {
  constexpr std::string_view available = "; this client supports the providers env, file and directory";
  if (declared.key == list_key) {
    if (error joined = check_unjoined(list_key, declared.value)) return joined;
    for (const auto& [name, kind] : declared_) {
      if (kind == provider::unknown)
        return refused(std::string(list_key) + ": " + quotable(name) + " is unknown" += available);
    }
  }
  return {};
}

value_references::provider value_references::provider_of_class(std::string_view name) noexcept {
  name.remove_prefix(std::min(name.rfind('.') + 1, name.size()));
  if (name == "EnvVarConfigProvider") return provider::variable;
  if (name == "FileConfigProvider") return provider::file;
  return name == "DirectoryConfigProvider" ? provider::folder : provider::unknown;
}

value_references::provider value_references::provider_named(std::string_view name) noexcept {
  if (name == "env") return provider::variable;
  if (name == "file") return provider::file;
  return name == "directory" ? provider::folder : provider::unknown;
}

value_references::provider value_references::find(std::string_view name, bool whole) const {
  const auto found = declared_.find(name);
  if (found != declared_.end()) return found->second;
  return whole ? provider_named(name) : provider::unknown;
}

error value_references::read(provider from, std::string_view location, std::string& text) const {
  if (from == provider::variable) {
    const std::string name(location);
    const char* const value = std::getenv(name.c_str());
    if (!value) return refused("the environment variable " + name + " is not set");
    text += value;
    return {};
  }
  const std::size_t after_drive = system::starts_with_drive(location) ? location.find(':') + 1 : 0;
  const std::size_t colon = std::min(location.find(':', after_drive), location.size());
  std::string path(location.substr(0, colon));
  const std::string_view below = location.substr(std::min(colon + 1, location.size()));
  if (from == provider::file && colon < location.size()) return append_property(path, below, texts_, text);
  if (!below.empty()) path.append("/").append(below);
  std::string content;
  if (error failure = append_content(path, texts_, content)) return failure;
  drop_line_end(content);
  text += content;
  return {};
}

error value_references::resolve(std::string_view value, std::string& resolved) const {
  resolved.clear();
  const std::string_view alone = trimmed(value, reference_padding);
  if (const auto only = reference_at(alone); only && length_of(*only) == alone.size()) {
    const provider from = find(only->name, true);
    if (from != provider::unknown) return read(from, only->location, resolved);
  }
  while (!value.empty()) {
    const std::size_t begin = std::min(value.find("${"), value.size());
    resolved += value.substr(0, begin);
    value.remove_prefix(begin);
    const auto found = reference_at(value);
    const provider from = found ? find(found->name, false) : provider::unknown;
    if (from != provider::unknown) {
      if (error failure = read(from, found->location, resolved)) return failure;
      value.remove_prefix(length_of(*found));
    } else if (!value.empty()) {
      resolved += value.front();
      value.remove_prefix(1);
    }
  }
  return {};
}

}  // namespace kafka::client
