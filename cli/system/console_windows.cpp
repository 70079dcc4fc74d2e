// SPDX-License-Identifier: Apache-2.0
#include <atomic>
#include <cstdio>
#include <cstdlib>

#include <fcntl.h>

#include "cli/system/console.hpp"
#include "cli/system/descriptors.hpp"
#include "cli/system/windows_calls.hpp"

// It needs <windows.h> first.
#include <shellapi.h>

namespace kafka::cli {
namespace {

/// 0 if the code page was not changed.
std::atomic<UINT> original_code_page{0};

void prepare_console() {
  bool has_console = false;
  for (const int descriptor : {output_descriptor, error_descriptor}) {
    const HANDLE handle = handle_of(descriptor);
    DWORD mode = 0;
    if (::GetConsoleMode(handle, &mode) == 0) continue;
    has_console = true;
    // This stays on at exit: another command of the pipeline may still need it, and shells set their own mode.
    ::SetConsoleMode(handle, mode | ENABLE_PROCESSED_OUTPUT | ENABLE_VIRTUAL_TERMINAL_PROCESSING);
  }
  // Help, prompts and the library's log go through the C runtime, so the console decodes them by its code page.
  const UINT code_page = ::GetConsoleOutputCP();
  if (!has_console || code_page == CP_UTF8 || ::SetConsoleOutputCP(CP_UTF8) == 0) return;
  original_code_page = code_page;
  std::atexit([] {
    std::fflush(stdout);
    restore_console();
  });
}

}  // namespace

void restore_console() noexcept {
  if (const UINT code_page = original_code_page.exchange(0)) ::SetConsoleOutputCP(code_page);
}

std::vector<std::string> start_process(int /*argc*/, char** /*argv*/) {
  for (const int descriptor : {input_descriptor, output_descriptor, error_descriptor}) {
    if (handle_of(descriptor) != INVALID_HANDLE_VALUE) (void)::_setmode(descriptor, _O_BINARY);
  }
  // The C runtime buffers standard error if it is redirected.
  std::setvbuf(stderr, nullptr, _IONBF, 0);
  prepare_console();
  // Some C runtimes expand wildcards in argv, which would turn a pattern such as orders.* into file names.
  int count = 0;
  const local_memory<wchar_t*> words(::CommandLineToArgvW(::GetCommandLineW(), &count));
  if (!words) throw std::system_error(windows_error(::GetLastError()), "command line");
  std::vector<std::string> arguments;
  for (int index = 1; index < count; ++index) arguments.push_back(to_utf8(words.get()[index]));
  return arguments;
}

void write_message(std::string_view text) {
  std::fflush(stderr);
  // The C runtime may write byte by byte, and not every console joins the bytes of a character again.
  descriptor_writer errors(error_descriptor);
  for (std::error_code failure; !text.empty() && !failure;) text.remove_prefix(errors.write(text, failure));
}

bool is_terminal(int descriptor) {
  return is_console(handle_of(descriptor));
}

std::optional<std::size_t> terminal_columns(int descriptor) {
  CONSOLE_SCREEN_BUFFER_INFO screen{};
  if (::GetConsoleScreenBufferInfo(handle_of(descriptor), &screen) == 0) return std::nullopt;
  return static_cast<std::size_t>(screen.srWindow.Right - screen.srWindow.Left + 1);
}

bool is_capable_terminal(int descriptor) {
  DWORD mode = 0;
  return ::GetConsoleMode(handle_of(descriptor), &mode) != 0 && (mode & ENABLE_VIRTUAL_TERMINAL_PROCESSING) != 0;
}

bool has_own_terminal() {
  return false;
}

void fail_background_reads() {
  // Windows does not suspend a process for reading.
}

silent_terminal::silent_terminal() {
  const HANDLE console = handle_of(input_descriptor);
  DWORD before = 0;
  if (::GetConsoleMode(console, &before) == 0) return;
  restore_ = [console, before] { ::SetConsoleMode(console, before); };
  ::FlushConsoleInputBuffer(console);
  ::SetConsoleMode(console, before & ~static_cast<DWORD>(ENABLE_ECHO_INPUT));
}

}  // namespace kafka::cli
