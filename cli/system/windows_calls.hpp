// SPDX-License-Identifier: Apache-2.0
// Shared by the sources for Windows.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <system_error>

#ifndef NOMINMAX
#define NOMINMAX
#endif
#ifndef WIN32_LEAN_AND_MEAN
#define WIN32_LEAN_AND_MEAN
#endif
#include <io.h>
#include <windows.h>

namespace kafka::cli {

struct handle_closer {
  void operator()(HANDLE handle) const noexcept {
    if (handle != INVALID_HANDLE_VALUE) ::CloseHandle(handle);
  }
};
using owned_handle = std::unique_ptr<void, handle_closer>;

/// Owns memory that Windows allocated for a result.
struct local_deleter {
  void operator()(void* memory) const noexcept { ::LocalFree(memory); }
};
template <class Type>
using local_memory = std::unique_ptr<Type, local_deleter>;

inline std::error_code windows_error(DWORD code) noexcept {
  return {static_cast<int>(code), std::system_category()};
}

[[noreturn]] inline void throw_last_error(const std::string& name) {
  throw std::system_error(windows_error(::GetLastError()), name);
}

/// Whether this error means that the other end of a pipe was closed.
inline bool is_closed_pipe(DWORD code) noexcept {
  return code == ERROR_BROKEN_PIPE || code == ERROR_NO_DATA || code == ERROR_PIPE_NOT_CONNECTED;
}

/// An event that stays set until it is reset.
inline owned_handle make_event() {
  owned_handle event(::CreateEventW(nullptr, TRUE, FALSE, nullptr));
  if (!event) throw std::system_error(windows_error(::GetLastError()), "CreateEvent");
  return event;
}

inline bool is_signalled(HANDLE event) noexcept {
  return ::WaitForSingleObject(event, 0) == WAIT_OBJECT_0;
}

/// INVALID_HANDLE_VALUE if the descriptor is negative, or is a standard stream that the process does not have.
inline HANDLE handle_of(int descriptor) noexcept {
  const std::intptr_t handle = descriptor < 0 ? -1 : ::_get_osfhandle(descriptor);
  return handle == -2 ? INVALID_HANDLE_VALUE : reinterpret_cast<HANDLE>(handle);
}

inline bool is_console(HANDLE handle) noexcept {
  DWORD mode = 0;
  return ::GetFileType(handle) == FILE_TYPE_CHAR && ::GetConsoleMode(handle, &mode) != 0;
}

/// Invalid UTF-8 becomes U+FFFD.
inline std::wstring to_utf16(std::string_view text) {
  std::wstring out(text.size(), L'\0');
  const int size = static_cast<int>(text.size());
  out.resize(static_cast<std::size_t>(::MultiByteToWideChar(CP_UTF8, 0, text.data(), size, out.data(), size)));
  return out;
}

inline std::string to_utf8(std::wstring_view text) {
  std::string out(text.size() * 3, '\0');
  const int size = static_cast<int>(text.size());
  out.resize(static_cast<std::size_t>(
      ::WideCharToMultiByte(CP_UTF8, 0, text.data(), size, out.data(), size * 3, nullptr, nullptr)));
  return out;
}

/// Whether a write to standard output is waiting for the reader of a pipe.
[[nodiscard]] bool output_is_blocked() noexcept;
/// Makes that write and all later ones fail as if the reader had closed the pipe.
void abandon_output() noexcept;
/// Gives the console its original code page back.
void restore_console() noexcept;

}  // namespace kafka::cli
