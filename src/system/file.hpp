// SPDX-License-Identifier: Apache-2.0
// Paths in settings are bytes. On Windows they are UTF-8 or, if they are not valid as that, in the process's code page.
#pragma once

#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

namespace kafka::system {

/// The environment variable that names the user's home directory.
#ifdef _WIN32
inline constexpr const char* home_variable = "USERPROFILE";
#else
inline constexpr const char* home_variable = "HOME";
#endif

/// The home directory that the user database has for this process's user. Empty if it has none, and on Windows.
[[nodiscard]] std::string home_of_account();

/// Whether the path begins with a drive, as `C:/secrets` and `\\?\C:\secrets` do. Only on Windows.
[[nodiscard]] bool starts_with_drive(std::string_view path) noexcept;

[[nodiscard]] std::filesystem::path to_path(const std::string& text);
[[nodiscard]] std::string to_text(const std::filesystem::path& path);

struct close_file {
  void operator()(std::FILE* file) const noexcept { std::fclose(file); }
};
using owned_file = std::unique_ptr<std::FILE, close_file>;

/// Opens a file in binary mode. Child processes do not inherit it. Returns null and sets errno if it fails.
[[nodiscard]] owned_file open_for_reading(const std::string& path);

/// Changes when a file is written, or when its path leads to another file.
struct file_version {
  std::uint64_t device = 0;
  std::uint64_t number = 0;
  std::uint64_t size = 0;
  std::uint64_t written = 0;  // in the system's unit

  friend bool operator==(const file_version&, const file_version&) = default;
};

/// Follows symbolic links. All zero if there is no such file.
[[nodiscard]] file_version version_of_file(const std::string& path);

}  // namespace kafka::system
