// SPDX-License-Identifier: Apache-2.0
// Resolves references to external values in properties files, such as `${env:NAME}` and `${file:PATH}`. The syntax is
// that of the Java client's config providers.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/properties.hpp>

namespace kafka::client {

/// The contents of the files that were read, by path. They are kept because a pipe can be read only once.
using file_texts = std::map<std::string, std::string>;

/// Appends the contents of a file to `text`. The file is only read if `texts` does not have it yet. Errors:
/// invalid_argument if the file cannot be read or is larger than 1 MiB; the message does not contain the path.
[[nodiscard]] error append_file(const std::string& path, file_texts& texts, std::string& text);

/// Resolves the references in the values of one properties file.
///
/// A reference is replaced if the file declares its provider in config.providers, as in Java. The providers `env`,
/// `file` and `directory` need no declaration if the reference is the entire value. Other references are literal text.
class value_references {
 public:
  /// `properties` are those of the whole file, with its config.providers. `texts` must outlive this.
  value_references(const std::vector<property>& properties, file_texts& texts);

  /// Copies `value`, with its references replaced. Errors: invalid_config, which names the variable or the file, but
  /// never contains anything that was read there.
  [[nodiscard]] error resolve(std::string_view value, std::string& resolved) const;

  /// Whether the key is config.providers, or a setting of a provider, such as config.providers.NAME.class.
  [[nodiscard]] static bool is_declaration(std::string_view key) noexcept;
  /// Returns invalid_config if `declared` is config.providers and lists a provider that this client does not support.
  [[nodiscard]] error check_declaration(const property& declared) const;

 private:
  enum class provider : std::uint8_t { unknown, variable, file, folder };

  [[nodiscard]] static provider provider_of_class(std::string_view name) noexcept;
  [[nodiscard]] static provider provider_named(std::string_view name) noexcept;
  /// Looks up a provider by name. If `whole` is true, the reference is the entire value, and then `env`, `file` and
  /// `directory` need no declaration.
  [[nodiscard]] provider find(std::string_view name, bool whole) const;
  [[nodiscard]] error read(provider from, std::string_view location, std::string& text) const;

  file_texts& texts_;
  std::map<std::string, provider, std::less<>> declared_;
};

}  // namespace kafka::client
