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
/// A value that is nothing but a reference is always replaced. References inside a longer value are replaced only if
/// the file declares their provider in config.providers, as in Java. Otherwise they are literal text.
class value_references {
 public:
  /// `properties` are those of the whole file, with its config.providers. `texts` must outlive this.
  value_references(const std::vector<property>& properties, file_texts& texts);

  /// Copies `value`, with its references replaced. Errors: invalid_config, which names the variable or the file, but
  /// never contains anything that was read there.
  [[nodiscard]] error resolve(std::string_view value, std::string& resolved) const;

  /// Whether the property declares providers: config.providers, or a setting of one.
  [[nodiscard]] static bool is_declaration(std::string_view key) noexcept;
  /// Whether this client can use the provider that the property declares. Errors: invalid_config.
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
