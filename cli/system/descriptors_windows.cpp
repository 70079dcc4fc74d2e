// SPDX-License-Identifier: Apache-2.0
// Windows cannot wait for an inherited pipe or for a line on a console together with an event. So calls that may block
// run on the system's thread pool, and the caller waits for their completion.
#include <algorithm>
#include <atomic>
#include <functional>
#include <utility>

#include "cli/system/descriptors.hpp"
#include "cli/system/windows_calls.hpp"

namespace kafka::cli {

/// A read or write on another thread. It owns its buffer, so the caller may abandon it.
struct background_call {
  std::function<DWORD(background_call&)> work;
  std::string bytes;
  owned_handle done = make_event();
  /// The number of bytes that were written.
  DWORD count = 0;
  DWORD error = 0;
};

namespace {

constexpr std::size_t piece_max = 256U << 10U;
constexpr std::size_t small_piece = 4096;

std::atomic<int> waiting_output_writes{0};

HANDLE output_abandoned() noexcept {
  // Never closed, because a signal may arrive while the process exits.
  static const HANDLE event = ::CreateEventW(nullptr, TRUE, FALSE, nullptr);
  return event;
}

DWORD WINAPI run_call(void* argument) {
  const std::unique_ptr<std::shared_ptr<background_call>> owner(
      static_cast<std::shared_ptr<background_call>*>(argument));
  background_call& call = **owner;
  try {
    call.error = call.work(call);
  } catch (const std::bad_alloc&) {
    call.error = ERROR_NOT_ENOUGH_MEMORY;
  }
  ::SetEvent(call.done.get());
  return 0;
}

/// `work` returns an error code of Windows, or 0.
std::shared_ptr<background_call> start_call(std::string bytes, std::function<DWORD(background_call&)> work) {
  auto call = std::make_shared<background_call>();
  call->work = std::move(work);
  call->bytes = std::move(bytes);
  auto* const owner = new std::shared_ptr<background_call>(call);
  if (::QueueUserWorkItem(run_call, owner, WT_EXECUTELONGFUNCTION) == 0) {
    call->error = ::GetLastError();
    ::SetEvent(call->done.get());
    delete owner;
  }
  return call;
}

DWORD read_handle(HANDLE handle, char* to, std::size_t size, std::size_t& taken) {
  for (;;) {
    DWORD count = 0;
    const bool is_read = ::ReadFile(handle, to, static_cast<DWORD>(size), &count, nullptr) != 0;
    const DWORD error = is_read ? 0 : ::GetLastError();
    taken = count;
    if (is_closed_pipe(error) || error == ERROR_HANDLE_EOF || error == ERROR_MORE_DATA) return 0;
    // An empty write to a pipe completes a read, but the pipe is still open.
    if (!is_read || count > 0 || ::GetNamedPipeInfo(handle, nullptr, nullptr, nullptr, nullptr) == 0) return error;
  }
}

/// Reads a line as UTF-8, ending with a line feed only. The line is empty if it starts with Ctrl-Z.
DWORD read_console_line(HANDLE console, std::string& line) {
  std::wstring typed;
  while (!typed.ends_with(L'\n')) {
    wchar_t piece[8192];
    DWORD count = 0;
    ::SetLastError(0);
    const bool is_read = ::ReadConsoleW(console, piece, static_cast<DWORD>(std::size(piece)), &count, nullptr) != 0;
    // Ctrl-C ends the call without characters and with ERROR_OPERATION_ABORTED.
    if (const DWORD error = ::GetLastError(); (!is_read || count == 0) && error != 0) return error;
    if (count == 0) break;
    typed.append(piece, count);
  }
  if (typed.ends_with(L"\r\n")) typed.erase(typed.size() - 2, 1);
  if (!typed.starts_with(L'\x1A')) line = to_utf8(typed);
  return 0;
}

/// Returns false if `stop` was set before the read completed.
bool finish_read(const background_call& call, HANDLE handle, const stop_event* stop) {
  const HANDLE events[2] = {stop ? stop->native() : call.done.get(), call.done.get()};
  if (::WaitForMultipleObjects(stop ? 2 : 1, events, FALSE, INFINITE) != WAIT_OBJECT_0 || !stop) return true;
  // A pending read would block closing the handle, and on a console it would take the shell's next line. The call may
  // not have started yet, so one attempt is not enough.
  for (int attempt = 0; attempt < 10; ++attempt) {
    ::CancelIoEx(handle, nullptr);
    if (::WaitForSingleObject(call.done.get(), 10) == WAIT_OBJECT_0) break;
  }
  return false;
}

std::optional<std::size_t> read_console(HANDLE console, char* to, std::size_t size, const stop_event* stop,
                                        const std::string& name) {
  // The part of the last line that did not fit. A process has only one console.
  static std::string rest;
  while (rest.empty()) {
    const auto call = start_call({}, [console](background_call& own) { return read_console_line(console, own.bytes); });
    if (!finish_read(*call, console, stop)) return std::nullopt;
    // Ctrl-C is not the end of the input. Its handler sets `stop` a moment later.
    if (call->error == ERROR_OPERATION_ABORTED) continue;
    if (call->error != 0) throw std::system_error(windows_error(call->error), name);
    if (call->bytes.empty()) return 0;
    rest = std::move(call->bytes);
  }
  const std::size_t taken = rest.copy(to, size);
  rest.erase(0, taken);
  return taken;
}

DWORD write_handle(HANDLE handle, std::string_view text, DWORD& count) {
  return ::WriteFile(handle, text.data(), static_cast<DWORD>(text.size()), &count, nullptr) != 0 ? 0 : ::GetLastError();
}

/// The start of `text`, up to `size` bytes, without splitting a UTF-8 character.
std::string_view whole_characters(std::string_view text, std::size_t size) {
  if (text.size() <= size) return text;
  for (std::size_t end = size; end + 4 > size; --end) {
    if ((static_cast<unsigned char>(text[end]) & 0xC0U) != 0x80U) return text.substr(0, end);
  }
  return text.substr(0, size);
}

/// This does not depend on the console's code page, which other programs of a pipeline may change.
DWORD write_console(HANDLE console, std::string_view text) {
  const std::wstring wide = to_utf16(text);
  for (std::wstring_view left = wide; !left.empty();) {
    DWORD count = 0;
    if (::WriteConsoleW(console, left.data(), static_cast<DWORD>(left.size()), &count, nullptr) == 0)
      return ::GetLastError();
    left.remove_prefix(count);
  }
  return 0;
}

std::size_t write_result(DWORD error, std::size_t count, std::error_code& failure) {
  if (error == 0) return count;
  failure = is_closed_pipe(error) ? std::make_error_code(std::errc::broken_pipe) : windows_error(error);
  return 0;
}

}  // namespace

stop_event::stop_event() : waited_(make_event().release()) {}

stop_event::~stop_event() {
  ::CloseHandle(waited_);
}

void stop_event::set() noexcept {
  ::SetEvent(waited_);
}

std::optional<std::size_t> read_some(int descriptor, char* to, std::size_t size, const stop_event* stop,
                                     const std::string& name) {
  const HANDLE handle = handle_of(descriptor);
  if (handle == INVALID_HANDLE_VALUE)
    throw std::system_error(std::make_error_code(std::errc::bad_file_descriptor), name);
  if (stop && is_signalled(stop->native())) return std::nullopt;
  if (is_console(handle)) return read_console(handle, to, size, stop, name);
  size = std::min(size, piece_max);
  DWORD available = 0;
  if (::GetFileType(handle) == FILE_TYPE_DISK ||
      (::PeekNamedPipe(handle, nullptr, 0, nullptr, &available, nullptr) != 0 && available > 0)) {
    std::size_t taken = 0;
    if (const DWORD error = read_handle(handle, to, size, taken)) throw std::system_error(windows_error(error), name);
    return taken;
  }
  const auto call = start_call(std::string(std::min(size, 16 * small_piece), '\0'), [handle](background_call& own) {
    std::size_t taken = 0;
    const DWORD error = read_handle(handle, own.bytes.data(), own.bytes.size(), taken);
    own.bytes.resize(taken);
    return error;
  });
  if (!finish_read(*call, handle, stop)) return std::nullopt;
  if (call->error != 0) throw std::system_error(windows_error(call->error), name);
  return call->bytes.copy(to, size);
}

std::size_t descriptor_writer::write(std::string_view text, std::error_code& failure) {
  return write_piece(whole_characters(text, piece_max), INFINITE, failure).value_or(0);
}

std::optional<std::size_t> descriptor_writer::write_within(std::string_view text, std::chrono::milliseconds timeout,
                                                           std::error_code& failure) {
  return write_piece(whole_characters(text, small_piece), static_cast<DWORD>(timeout.count()), failure);
}

std::optional<std::size_t> descriptor_writer::write_piece(std::string_view text, unsigned long timeout_ms,
                                                          std::error_code& failure) {
  const HANDLE handle = handle_of(descriptor_);
  const bool is_output = descriptor_ == output_descriptor;
  if (handle == INVALID_HANDLE_VALUE) return write_result(ERROR_INVALID_HANDLE, 0, failure);
  if (is_output && is_signalled(output_abandoned())) return write_result(ERROR_BROKEN_PIPE, 0, failure);
  if (!pending_) {
    if (::GetFileType(handle) == FILE_TYPE_DISK) {
      DWORD count = 0;
      const DWORD error = write_handle(handle, text, count);
      return write_result(error, count, failure);
    }
    pending_ = start_call(std::string(text), [handle, is_output](background_call& own) {
      if (is_output) ++waiting_output_writes;
      own.count = static_cast<DWORD>(own.bytes.size());
      const DWORD error =
          is_console(handle) ? write_console(handle, own.bytes) : write_handle(handle, own.bytes, own.count);
      if (is_output) --waiting_output_writes;
      return error;
    });
  }
  const HANDLE events[2] = {pending_->done.get(), output_abandoned()};
  const DWORD woken = ::WaitForMultipleObjects(is_output ? 2 : 1, events, FALSE, timeout_ms);
  if (woken == WAIT_TIMEOUT) return std::nullopt;
  const auto call = std::exchange(pending_, nullptr);
  if (woken != WAIT_OBJECT_0) return write_result(ERROR_BROKEN_PIPE, 0, failure);
  // After a timeout, the caller may have dropped the text that this piece came from.
  return write_result(call->error, text.starts_with(call->bytes) ? call->count : 0, failure);
}

std::size_t descriptor_writer::unread() const {
  return 0;
}

bool output_is_blocked() noexcept {
  return waiting_output_writes > 0;
}

void abandon_output() noexcept {
  ::SetEvent(output_abandoned());
  ::CancelIoEx(handle_of(output_descriptor), nullptr);
}

bool output_reader_has_left() {
  if (is_signalled(output_abandoned())) return true;
  // The query would wait for a pending write, and that write fails anyway if the reader leaves.
  if (output_is_blocked()) return false;
  // Only ntdll reports the state of a pipe to its writer. An empty write would show it too, but many readers take that
  // for the end of their input. These are FILE_PIPE_LOCAL_INFORMATION and IO_STATUS_BLOCK of the driver kit.
  struct pipe_information {
    ULONG type, configuration, instances_max, instances, inbound_quota, readable, outbound_quota, writable, state, end;
  };
  struct io_status {
    ULONG_PTR status, information;
  };
  constexpr int local_pipe_information = 24;
  constexpr ULONG disconnected = 1;
  constexpr ULONG closing = 4;
  using query_function = LONG(WINAPI*)(HANDLE, io_status*, void*, ULONG, int);
  static const auto query = reinterpret_cast<query_function>(
      reinterpret_cast<void (*)()>(::GetProcAddress(::GetModuleHandleW(L"ntdll.dll"), "NtQueryInformationFile")));
  const HANDLE handle = handle_of(output_descriptor);
  pipe_information pipe{};
  io_status status{};
  return query && ::GetFileType(handle) == FILE_TYPE_PIPE &&
         query(handle, &status, &pipe, sizeof pipe, local_pipe_information) == 0 &&
         (pipe.state == closing || pipe.state == disconnected);
}

}  // namespace kafka::cli
