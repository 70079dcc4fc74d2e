// SPDX-License-Identifier: Apache-2.0
#include "system/file.hpp"

#ifdef _WIN32
#include <share.h>
#include <windows.h>
#else
#include <fcntl.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>
#endif

#include <cerrno>

namespace kafka::system {

#ifdef _WIN32

std::string home_of_account() {
  return {};
}

bool starts_with_drive(std::string_view path) noexcept {
  if (path.starts_with(R"(\\?\)")) path.remove_prefix(4);
  if (path.size() < 3 || path[1] != ':' || (path[2] != '/' && path[2] != '\\')) return false;
  return (path[0] >= 'A' && path[0] <= 'Z') || (path[0] >= 'a' && path[0] <= 'z');
}

std::filesystem::path to_path(const std::string& text) {
  const auto size = static_cast<int>(text.size());
  std::wstring wide(text.size(), L'\0');
  int count = ::MultiByteToWideChar(CP_UTF8, MB_ERR_INVALID_CHARS, text.data(), size, wide.data(), size);
  if (count == 0) count = ::MultiByteToWideChar(CP_ACP, 0, text.data(), size, wide.data(), size);
  wide.resize(static_cast<std::size_t>(count));
  return wide;
}

// path::u8string() would throw for a name with an unpaired surrogate.
std::string to_text(const std::filesystem::path& path) {
  const std::wstring& wide = path.native();
  std::string text(3 * wide.size(), '\0');
  const int count = ::WideCharToMultiByte(CP_UTF8, 0, wide.data(), static_cast<int>(wide.size()), text.data(),
                                          static_cast<int>(text.size()), nullptr, nullptr);
  text.resize(static_cast<std::size_t>(count));
  return text;
}

owned_file open_for_reading(const std::string& path) {
  const std::filesystem::path native = to_path(path);
  // For the C runtime, an empty name is an invalid parameter, which may end the process.
  if (*native.c_str() == L'\0') {
    errno = ENOENT;
    return nullptr;
  }
  return owned_file(::_wfsopen(native.c_str(), L"rbN", _SH_DENYNO));
}

file_version version_of_file(const std::string& path) {
  const std::filesystem::path native = to_path(path);
  const HANDLE file = ::CreateFileW(native.c_str(), 0, FILE_SHARE_READ | FILE_SHARE_WRITE | FILE_SHARE_DELETE, nullptr,
                                    OPEN_EXISTING, FILE_FLAG_BACKUP_SEMANTICS, nullptr);
  if (file == INVALID_HANDLE_VALUE) return {};
  BY_HANDLE_FILE_INFORMATION found{};
  const bool is_known = ::GetFileInformationByHandle(file, &found) != 0;
  ::CloseHandle(file);
  if (!is_known) return {};
  const auto joined = [](std::uint64_t high, std::uint64_t low) { return (high << 32U) | low; };
  const std::uint64_t written = joined(found.ftLastWriteTime.dwHighDateTime, found.ftLastWriteTime.dwLowDateTime);
  return {found.dwVolumeSerialNumber, joined(found.nFileIndexHigh, found.nFileIndexLow),
          joined(found.nFileSizeHigh, found.nFileSizeLow), written};
}

#else

std::string home_of_account() {
  std::string texts(16U << 10U, '\0');
  passwd entry = {};
  passwd* found = nullptr;
  ::getpwuid_r(::getuid(), &entry, texts.data(), texts.size(), &found);
  return found && found->pw_dir ? found->pw_dir : "";
}

bool starts_with_drive(std::string_view /*path*/) noexcept {
  return false;
}

std::filesystem::path to_path(const std::string& text) {
  return text;
}

std::string to_text(const std::filesystem::path& path) {
  return path.native();
}

owned_file open_for_reading(const std::string& path) {
#ifdef __APPLE__
  // Here, fopen ignores the mode "e".
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return nullptr;
  owned_file file(::fdopen(descriptor, "rb"));
  if (!file) {
    const int failure = errno;
    ::close(descriptor);
    errno = failure;
  }
  return file;
#else
  return owned_file(std::fopen(path.c_str(), "rbe"));
#endif
}

file_version version_of_file(const std::string& path) {
  struct stat found = {};
  if (::stat(path.c_str(), &found) != 0) return {};
#ifdef __APPLE__
  const timespec written = found.st_mtimespec;
#else
  const timespec written = found.st_mtim;
#endif
  return {static_cast<std::uint64_t>(found.st_dev), found.st_ino, static_cast<std::uint64_t>(found.st_size),
          static_cast<std::uint64_t>(written.tv_sec) * 1'000'000'000U + static_cast<std::uint64_t>(written.tv_nsec)};
}

#endif

}  // namespace kafka::system
