// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cerrno>
#include <cstddef>

#include <fcntl.h>
#include <share.h>
#include <sys/stat.h>

#include "cli/system/descriptors.hpp"
#include "cli/system/user_files.hpp"
#include "cli/system/windows_calls.hpp"

// They need <windows.h> first.
#include <aclapi.h>
#include <sddl.h>

namespace kafka::cli {
namespace {

std::optional<std::uint64_t> size_on_disk(HANDLE file) {
  LARGE_INTEGER size{};
  if (::GetFileType(file) != FILE_TYPE_DISK || ::GetFileSizeEx(file, &size) == 0) return std::nullopt;
  return static_cast<std::uint64_t>(size.QuadPart);
}

bool is_directory(const std::string& path) {
  const DWORD attributes = ::GetFileAttributesW(to_utf16(path).c_str());
  return attributes != INVALID_FILE_ATTRIBUTES && (attributes & FILE_ATTRIBUTE_DIRECTORY) != 0;
}

/// A security descriptor that gives this user full access, and inherits nothing from the directory.
/// `inheritance`: the SDDL flags with which a directory passes that access on.
local_memory<void> private_access(const std::string& path, const std::wstring& inheritance = {}) {
  HANDLE token = nullptr;
  if (::OpenProcessToken(::GetCurrentProcess(), TOKEN_QUERY, &token) == 0) throw_last_error(path);
  const owned_handle closes_token(token);
  struct {
    TOKEN_USER user;
    std::byte room[SECURITY_MAX_SID_SIZE];
  } found{};
  DWORD size = 0;
  wchar_t* user = nullptr;
  if (::GetTokenInformation(token, TokenUser, &found, sizeof found, &size) == 0 ||
      ::ConvertSidToStringSidW(found.user.User.Sid, &user) == 0)
    throw_last_error(path);
  const local_memory<wchar_t> frees_user(user);
  const std::wstring rule = L"D:P(A;" + inheritance + L";FA;;;" + std::wstring(user) + L")";
  PSECURITY_DESCRIPTOR access = nullptr;
  if (::ConvertStringSecurityDescriptorToSecurityDescriptorW(rule.c_str(), SDDL_REVISION_1, &access, nullptr) == 0)
    throw_last_error(path);
  return local_memory<void>(access);
}

/// Administrators and the system do not count, because they can read any file, like root.
bool is_other_users(PSID group) {
  constexpr WELL_KNOWN_SID_TYPE groups[] = {WinWorldSid,       WinAuthenticatedUserSid, WinBuiltinUsersSid,
                                            WinInteractiveSid, WinBuiltinGuestsSid,     WinAccountDomainUsersSid};
  return std::any_of(std::begin(groups), std::end(groups),
                     [=](WELL_KNOWN_SID_TYPE each) { return ::IsWellKnownSid(group, each) != 0; });
}

}  // namespace

std::filesystem::path path_of_text(const std::string& text) {
  return to_utf16(text);
}

std::string text_of_path(const std::filesystem::path& path) {
  return to_utf8(path.native());
}

int open_for_reading(const std::string& path) {
  int descriptor = -1;
  const int failure =
      ::_wsopen_s(&descriptor, to_utf16(path).c_str(), _O_RDONLY | _O_BINARY | _O_NOINHERIT, _SH_DENYNO, _S_IREAD);
  // Windows reports a directory as a lack of permission.
  if (failure != 0) throw std::system_error(is_directory(path) ? EISDIR : failure, std::generic_category(), path);
  return descriptor;
}

void close_descriptor(int descriptor) noexcept {
  ::_close(descriptor);
}

std::optional<std::uint64_t> readable_size(const std::string& path) {
  // Opening a named pipe would use up the connection that its server offers.
  if (path.starts_with(R"(\\.\)") || path.starts_with("//./") || is_directory(path)) return std::nullopt;
  const int descriptor = open_for_reading(path);
  const std::optional<std::uint64_t> size = size_on_disk(handle_of(descriptor));
  close_descriptor(descriptor);
  return size;
}

std::optional<std::uint64_t> standard_input_size() {
  return size_on_disk(handle_of(input_descriptor));
}

void create_private_file(const std::string& path, std::string_view text) {
  const local_memory<void> access = private_access(path);
  SECURITY_ATTRIBUTES attributes{sizeof attributes, access.get(), FALSE};
  const std::wstring wide_path = to_utf16(path);
  const owned_handle file(
      ::CreateFileW(wide_path.c_str(), GENERIC_WRITE, 0, &attributes, CREATE_NEW, FILE_ATTRIBUTE_NORMAL, nullptr));
  if (file.get() == INVALID_HANDLE_VALUE) throw_last_error(path);
  while (!text.empty()) {
    DWORD count = 0;
    if (::WriteFile(file.get(), text.data(), static_cast<DWORD>(text.size()), &count, nullptr) == 0)
      throw_last_error(path);
    text.remove_prefix(count);
  }
}

void create_private_directory(const std::string& path) {
  const local_memory<void> access = private_access(path, L"OICI");
  SECURITY_ATTRIBUTES attributes{sizeof attributes, access.get(), FALSE};
  const std::wstring wide_path = to_utf16(path);
  if (::CreateDirectoryW(wide_path.c_str(), &attributes) == 0) throw_last_error(path);
}

void sync_to_disk(const std::string& path) {
  if (is_directory(path)) return;  // NTFS journals its entries
  const std::wstring wide_path = to_utf16(path);
  const owned_handle file(::CreateFileW(wide_path.c_str(), GENERIC_WRITE, FILE_SHARE_READ | FILE_SHARE_WRITE, nullptr,
                                        OPEN_EXISTING, FILE_ATTRIBUTE_NORMAL, nullptr));
  if (file.get() == INVALID_HANDLE_VALUE || ::FlushFileBuffers(file.get()) == 0) throw_last_error(path);
}

bool others_can_read(const std::string& path) {
  PACL rules = nullptr;
  PSECURITY_DESCRIPTOR access = nullptr;
  if (::GetNamedSecurityInfoW(to_utf16(path).c_str(), SE_FILE_OBJECT, DACL_SECURITY_INFORMATION, nullptr, nullptr,
                              &rules, nullptr, &access) != ERROR_SUCCESS)
    return false;
  const local_memory<void> frees_access(access);
  // Without a list, everyone has access.
  if (!rules) return true;
  for (DWORD index = 0; index < rules->AceCount; ++index) {
    void* entry = nullptr;
    if (::GetAce(rules, index, &entry) == 0) continue;
    auto* const rule = static_cast<ACCESS_ALLOWED_ACE*>(entry);
    if (rule->Header.AceType == ACCESS_ALLOWED_ACE_TYPE &&
        (rule->Mask & (FILE_READ_DATA | GENERIC_READ | GENERIC_ALL)) != 0 && is_other_users(&rule->SidStart))
      return true;
  }
  return false;
}

std::string how_to_make_private(const std::string& path) {
  return "remove their access on the Security tab of the properties of " + path;
}

}  // namespace kafka::cli
