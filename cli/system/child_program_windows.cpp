// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstddef>

#include "cli/system/child_program.hpp"
#include "cli/system/windows_calls.hpp"
#include "system/random.hpp"

namespace kafka::cli {
namespace {

constexpr DWORD pipe_size = 64U << 10U;

/// Quotes the words so that the C runtime of the program splits them again. Backslashes are special only before a
/// quote.
std::wstring command_line_of(const std::vector<std::string>& words) {
  std::string line;
  for (const std::string& word : words) {
    if (!line.empty()) line += ' ';
    if (!word.empty() && word.find_first_of(" \t\n\v\"") == std::string::npos) {
      line += word;
      continue;
    }
    line += '"';
    std::size_t backslashes = 0;
    for (const char c : word) {
      if (c == '"') line.append(backslashes + 1, '\\');
      backslashes = c == '\\' ? backslashes + 1 : 0;
      line += c;
    }
    line.append(backslashes, '\\');
    line += '"';
  }
  return to_utf16(line);
}

/// Starts a process that inherits only these three handles as its standard streams. `errors` may be null.
owned_handle start_with_streams(std::wstring line, HANDLE input, HANDLE output, HANDLE errors,
                                const std::string& name) {
  SIZE_T size = 0;
  ::InitializeProcThreadAttributeList(nullptr, 1, 0, &size);
  std::vector<std::byte> memory(size);
  STARTUPINFOEXW startup{};
  startup.StartupInfo.cb = sizeof startup;
  startup.StartupInfo.dwFlags = STARTF_USESTDHANDLES;
  startup.StartupInfo.hStdInput = input;
  startup.StartupInfo.hStdOutput = output;
  startup.StartupInfo.hStdError = errors;
  startup.lpAttributeList = reinterpret_cast<LPPROC_THREAD_ATTRIBUTE_LIST>(memory.data());
  if (::InitializeProcThreadAttributeList(startup.lpAttributeList, 1, 0, &size) == 0) throw_last_error(name);
  HANDLE inherited[3] = {input, output, errors};
  PROCESS_INFORMATION started{};
  // A new process group ignores Ctrl-C.
  constexpr DWORD flags = CREATE_NEW_PROCESS_GROUP | CREATE_UNICODE_ENVIRONMENT | EXTENDED_STARTUPINFO_PRESENT;
  const bool is_started =
      ::UpdateProcThreadAttribute(startup.lpAttributeList, 0, PROC_THREAD_ATTRIBUTE_HANDLE_LIST, inherited,
                                  (errors ? 3 : 2) * sizeof(HANDLE), nullptr, nullptr) != 0 &&
      ::CreateProcessW(nullptr, line.data(), nullptr, nullptr, TRUE, flags, nullptr, nullptr, &startup.StartupInfo,
                       &started) != 0;
  const DWORD error = ::GetLastError();
  ::DeleteProcThreadAttributeList(startup.lpAttributeList);
  if (!is_started) throw std::system_error(windows_error(error), name);
  ::CloseHandle(started.hThread);
  return owned_handle(started.hProcess);
}

}  // namespace

struct child_program::state {
  /// This process's end of a pipe, with at most one overlapped operation. Anonymous pipes do not support those.
  struct pipe_end {
    pipe_end() = default;
    pipe_end(const pipe_end&) = delete;
    pipe_end& operator=(const pipe_end&) = delete;
    ~pipe_end() { close(); }

    /// Returns the program's end.
    owned_handle open(bool is_read, const std::string& name) {
      const std::wstring path = to_utf16(R"(\\.\pipe\kafka-cli-)" + std::to_string(::GetCurrentProcessId()) + '-' +
                                         std::to_string(system::random_number()));
      const DWORD direction = is_read ? PIPE_ACCESS_INBOUND : PIPE_ACCESS_OUTBOUND;
      // With a single instance, opening the other end fails if another process has created or connected to the pipe.
      pipe.reset(::CreateNamedPipeW(path.c_str(), direction | FILE_FLAG_OVERLAPPED | FILE_FLAG_FIRST_PIPE_INSTANCE,
                                    PIPE_REJECT_REMOTE_CLIENTS, 1, pipe_size, pipe_size, 0, nullptr));
      if (pipe.get() == INVALID_HANDLE_VALUE) throw_last_error(name);
      SECURITY_ATTRIBUTES inherited{sizeof inherited, nullptr, TRUE};
      const DWORD access = is_read ? GENERIC_WRITE | FILE_READ_ATTRIBUTES : GENERIC_READ | FILE_WRITE_ATTRIBUTES;
      owned_handle other(::CreateFileW(path.c_str(), access, 0, &inherited, OPEN_EXISTING, 0, nullptr));
      if (other.get() == INVALID_HANDLE_VALUE) throw_last_error(name);
      return other;
    }

    /// Starts to read into `bytes`, or to write them.
    void start(bool is_read, const std::string& name) {
      operation = {};
      operation.hEvent = done.get();
      const auto size = static_cast<DWORD>(bytes.size());
      const BOOL is_done = is_read ? ::ReadFile(pipe.get(), bytes.data(), size, nullptr, &operation)
                                   : ::WriteFile(pipe.get(), bytes.data(), size, nullptr, &operation);
      is_pending = is_done != 0 || ::GetLastError() == ERROR_IO_PENDING;
      if (!is_pending) note_failure(name);
    }

    /// The number of bytes of an operation that has completed, otherwise 0.
    std::size_t collect(const std::string& name) {
      if (!is_pending || !is_signalled(done.get())) return 0;
      is_pending = false;
      DWORD count = 0;
      if (::GetOverlappedResult(pipe.get(), &operation, &count, FALSE) == 0) note_failure(name);
      return count;
    }

    void note_failure(const std::string& name) {
      if (!is_closed_pipe(::GetLastError())) throw_last_error(name);
      is_broken = true;
    }

    void close() noexcept {
      // The system uses the buffer until the operation has completed.
      if (DWORD count = 0; is_pending) {
        ::CancelIoEx(pipe.get(), &operation);
        ::GetOverlappedResult(pipe.get(), &operation, &count, TRUE);
      }
      is_pending = false;
      is_broken = true;
      pipe.reset();
    }

    owned_handle pipe;
    owned_handle done = make_event();
    OVERLAPPED operation{};
    std::string bytes;
    bool is_pending = false;
    bool is_broken = false;
  };

  void start_reading() {
    if (!from.is_pending && !from.is_broken) from.start(true, name);
  }

  bool wait_for_exit() {
    to.close();
    return ::WaitForSingleObject(process.get(), static_cast<DWORD>(exit_timeout.count())) == WAIT_OBJECT_0;
  }

  std::string name;
  pipe_end to;
  pipe_end from;
  owned_handle process;
};

// NOLINTNEXTLINE(performance-unnecessary-value-param): POSIX needs words that it can modify
child_program::child_program(std::vector<std::string> words, const std::string& name)
    : state_(std::make_unique<state>()) {
  state_->name = name;
  state_->from.bytes.resize(pipe_size);
  const owned_handle input = state_->to.open(false, name);
  const owned_handle output = state_->from.open(true, name);
  HANDLE errors = nullptr;
  if (const HANDLE own = handle_of(error_descriptor); own != INVALID_HANDLE_VALUE)
    ::DuplicateHandle(::GetCurrentProcess(), own, ::GetCurrentProcess(), &errors, 0, TRUE, DUPLICATE_SAME_ACCESS);
  const owned_handle closes_errors(errors);
  state_->process = start_with_streams(command_line_of(words), input.get(), output.get(), errors, name);
}

child_program::~child_program() {
  if (!state_->wait_for_exit()) ::TerminateProcess(state_->process.get(), 1);
}

bool child_program::read_available(std::string& received) {
  state_->start_reading();
  const std::size_t taken = state_->from.collect(state_->name);
  received.append(state_->from.bytes, 0, taken);
  return !state_->from.is_broken;
}

child_program::outcome child_program::transfer(std::string_view& unsent, std::string& received,
                                               std::chrono::milliseconds timeout, const stop_event* stop) {
  if (stop && is_signalled(stop->native())) return outcome::stopped;
  state::pipe_end& to = state_->to;
  if (!unsent.empty() && !to.is_pending && !to.is_broken) {
    to.bytes = unsent.substr(0, pipe_size);
    to.start(false, state_->name);
  }
  state_->start_reading();
  if (state_->from.is_pending) {
    HANDLE events[3] = {state_->from.done.get()};
    DWORD count = 1;
    if (to.is_pending) events[count++] = to.done.get();
    if (stop) events[count++] = stop->native();
    const DWORD woken = ::WaitForMultipleObjects(count, events, FALSE, static_cast<DWORD>(timeout.count()));
    if (woken == WAIT_FAILED) throw_last_error(state_->name);
    if (woken == WAIT_TIMEOUT) return outcome::timed_out;
  }
  // The read is collected first, so that a complete response is never seen before the write that it responds to.
  const bool is_open = read_available(received);
  unsent.remove_prefix(std::min(to.collect(state_->name), unsent.size()));
  if (to.is_broken) unsent = {};
  return is_open ? outcome::progress : outcome::closed;
}

std::optional<std::string> child_program::finish() {
  DWORD code = 0;
  if (!state_->wait_for_exit() || ::GetExitCodeProcess(state_->process.get(), &code) == 0) return std::nullopt;
  return "exited with code " + std::to_string(code);
}

}  // namespace kafka::cli
