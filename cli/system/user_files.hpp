// SPDX-License-Identifier: Apache-2.0
// Files that the user names, and who may read them. On Windows, paths are UTF-8.
#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

namespace kafka::cli {

#ifdef _WIN32
inline constexpr const char* home_variable = "USERPROFILE";
/// The characters that make a name a path.
inline constexpr std::string_view path_characters = "/\\:";
#else
inline constexpr const char* home_variable = "HOME";
inline constexpr std::string_view path_characters = "/";
#endif

/// Use these instead of the conversions of std::filesystem::path, which do not reliably use UTF-8 on Windows.
[[nodiscard]] std::filesystem::path path_of_text(const std::string& text);
[[nodiscard]] std::string text_of_path(const std::filesystem::path& path);

/// Returns a descriptor that child programs do not inherit. Throws std::system_error with the path.
[[nodiscard]] int open_for_reading(const std::string& path);
void close_descriptor(int descriptor) noexcept;

/// The size of a regular file, and nothing for a pipe or a device. Throws std::system_error with the path if the file
/// cannot be read.
[[nodiscard]] std::optional<std::uint64_t> readable_size(const std::string& path);
/// The same for standard input.
[[nodiscard]] std::optional<std::uint64_t> standard_input_size();

/// Creates a file that only this user can read. Throws std::system_error with the path, also if the file exists.
void create_private_file(const std::string& path, std::string_view text);
/// The same for a directory.
void create_private_directory(const std::string& path);
/// Waits until a file, or the entries of a directory, are on the disk. Throws std::system_error with the path.
void sync_to_disk(const std::string& path);
[[nodiscard]] bool others_can_read(const std::string& path);
/// Tells the user how to make a file private, such as "run chmod go= FILE".
[[nodiscard]] std::string how_to_make_private(const std::string& path);

}  // namespace kafka::cli
