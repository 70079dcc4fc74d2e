// SPDX-License-Identifier: Apache-2.0
#include <cerrno>
#include <csignal>
#include <future>
#include <system_error>

#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/system/child_program.hpp"
#include "cli/system/posix_calls.hpp"

extern "C" char** environ;  // NOLINT(readability-redundant-declaration): not every system declares it

namespace kafka::cli {
namespace {

/// The program gets neither this program's blocked signals nor its ignored ones. It has a process group of its own, so
/// that Ctrl-C reaches this program alone, which then closes the program's input.
class spawn_settings {
 public:
  spawn_settings(int input, int output) {
    ::posix_spawn_file_actions_init(&streams);
    ::posix_spawn_file_actions_adddup2(&streams, input, STDIN_FILENO);
    ::posix_spawn_file_actions_adddup2(&streams, output, STDOUT_FILENO);
    ::sigset_t none, all;
    sigemptyset(&none);
    sigfillset(&all);
    ::posix_spawnattr_init(&attributes);
    ::posix_spawnattr_setsigmask(&attributes, &none);
    ::posix_spawnattr_setsigdefault(&attributes, &all);
    ::posix_spawnattr_setpgroup(&attributes, 0);
    ::posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP);
  }
  spawn_settings(const spawn_settings&) = delete;
  spawn_settings& operator=(const spawn_settings&) = delete;
  ~spawn_settings() {
    ::posix_spawnattr_destroy(&attributes);
    ::posix_spawn_file_actions_destroy(&streams);
  }

  ::posix_spawn_file_actions_t streams{};
  ::posix_spawnattr_t attributes{};
};

}  // namespace

struct child_program::state {
  struct pipe_end {
    pipe_end() = default;
    pipe_end(const pipe_end&) = delete;
    pipe_end& operator=(const pipe_end&) = delete;
    ~pipe_end() { close(); }
    void close() noexcept {
      if (at >= 0) ::close(at);
      at = -1;
    }
    int at = -1;
  };

  [[noreturn]] void fail(int code) const { throw std::system_error(code, std::generic_category(), name); }

  void open(pipe_end& reading, pipe_end& writing) const {
    int ends[2];
    if (!open_pipe(ends)) fail(errno);
    reading.at = ends[0];
    writing.at = ends[1];
  }

  void write_some(std::string_view& unsent) const {
    const ::ssize_t written = ::write(to.at, unsent.data(), unsent.size());
    if (written >= 0) {
      unsent.remove_prefix(static_cast<std::size_t>(written));
    } else if (errno == EPIPE) {
      unsent = {};
    } else if (errno != EAGAIN && errno != EINTR) {
      fail(errno);
    }
  }

  std::string name;
  pipe_end to;
  pipe_end from;
  ::pid_t process = -1;
  /// The program's status, once it has ended.
  std::future<int> status;
};

child_program::child_program(std::vector<std::string> words, const std::string& name)
    : state_(std::make_unique<state>()) {
  state_->name = name;
  state::pipe_end input, output;
  state_->open(input, state_->to);
  state_->open(state_->from, output);
  for (const int own : {state_->to.at, state_->from.at}) set_nonblocking(own);
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  const spawn_settings settings(input.at, output.at);
  const int failure = ::posix_spawnp(&state_->process, arguments[0], &settings.streams, &settings.attributes,
                                     arguments.data(), environ);
  if (failure != 0) state_->fail(failure);
  state_->status = std::async(std::launch::async, [process = state_->process] {
    int status = 0;
    while (::waitpid(process, &status, 0) < 0 && errno == EINTR) {
    }
    return status;
  });
}

child_program::~child_program() {
  state_->to.close();
  if (state_->status.valid() && state_->status.wait_for(exit_timeout) != std::future_status::ready)
    ::kill(state_->process, SIGKILL);
}

bool child_program::read_available(std::string& received) {
  char piece[16U << 10U];
  const ::ssize_t taken = ::read(state_->from.at, piece, sizeof piece);
  if (taken >= 0) {
    received.append(piece, static_cast<std::size_t>(taken));
    return taken > 0;
  }
  if (errno != EAGAIN && errno != EINTR) state_->fail(errno);
  return true;
}

child_program::outcome child_program::transfer(std::string_view& unsent, std::string& received,
                                               std::chrono::milliseconds timeout, const stop_event* stop) {
  ::pollfd ready[3] = {{state_->from.at, POLLIN, 0},
                       {stop ? stop->native() : -1, POLLIN, 0},
                       {unsent.empty() ? -1 : state_->to.at, POLLOUT, 0}};
  const int count = ::poll(ready, 3, static_cast<int>(timeout.count()));
  if (count < 0 && errno != EINTR) state_->fail(errno);
  if (count <= 0) return count == 0 ? outcome::timed_out : outcome::progress;
  if (ready[1].revents != 0) return outcome::stopped;
  if (ready[2].revents != 0) state_->write_some(unsent);
  return ready[0].revents != 0 && !read_available(received) ? outcome::closed : outcome::progress;
}

std::optional<std::string> child_program::finish() {
  state_->to.close();
  if (state_->status.wait_for(exit_timeout) != std::future_status::ready) return std::nullopt;
  int status = state_->status.get();  // not const: the macros of macOS cast its address
  if (WIFSIGNALED(status)) return "was killed by signal " + std::to_string(WTERMSIG(status));
  return "exited with code " + std::to_string(WEXITSTATUS(status));
}

}  // namespace kafka::cli
