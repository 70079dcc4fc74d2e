// SPDX-License-Identifier: Apache-2.0
#include "cli/text/value_program.hpp"

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <cstdint>
#include <stdexcept>
#include <system_error>

#include <fcntl.h>
#include <poll.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include "cli/text/program_words.hpp"

extern char** environ;  // NOLINT(readability-redundant-declaration): not every system declares it

namespace kafka::cli {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr std::size_t length_size = 4;
/// Text that a program prints by mistake, taken for a length, is longer than this.
constexpr std::size_t answer_max = 128U << 20U;
constexpr milliseconds farewell_patience{2000};

void append_length(std::string& out, std::size_t length) {
  for (const unsigned shift : {24U, 16U, 8U, 0U}) out += static_cast<char>(static_cast<unsigned char>(length >> shift));
}

std::size_t length_at(std::string_view text) {
  std::size_t length = 0;
  for (const char byte : text.substr(0, length_size)) length = length << 8U | static_cast<unsigned char>(byte);
  return length;
}

/// The program gets neither this program's blocked signals nor its ignored ones. It has a process group of its own, so
/// that Ctrl-C reaches this program alone, which then closes the program's input.
class spawn_settings {
 public:
  spawn_settings(int input, int output) {
    ::posix_spawn_file_actions_init(&streams);
    ::posix_spawn_file_actions_adddup2(&streams, input, STDIN_FILENO);
    ::posix_spawn_file_actions_adddup2(&streams, output, STDOUT_FILENO);
    ::sigset_t none, all;
    ::sigemptyset(&none);
    ::sigfillset(&all);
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

void value_program::end::close() noexcept {
  if (at >= 0) ::close(at);
  at = -1;
}

value_program::value_program(const std::string& command, const std::string& option, milliseconds patience, int stop)
    : name_(option + ": \"" + command + "\""), patience_(patience), stop_(stop) {
  start(program_words(command, option));
}

value_program::~value_program() {
  to_.close();
  if (status_.valid() && status_.wait_for(farewell_patience) != std::future_status::ready) ::kill(process_, SIGKILL);
}

void value_program::start(std::vector<std::string> words) {
  const auto open = [this](end& reading, end& writing) {
    int pair[2];
    if (::pipe2(pair, O_CLOEXEC) != 0) throw std::system_error(errno, std::generic_category(), name_);
    reading.at = pair[0];
    writing.at = pair[1];
  };
  end input, output;
  open(input, to_);
  open(from_, output);
  for (const int own : {to_.at, from_.at}) ::fcntl(own, F_SETFL, ::fcntl(own, F_GETFL) | O_NONBLOCK);
  std::vector<char*> arguments;
  arguments.reserve(words.size() + 1);
  for (std::string& word : words) arguments.push_back(word.data());
  arguments.push_back(nullptr);
  const spawn_settings settings(input.at, output.at);
  const int failure =
      ::posix_spawnp(&process_, arguments[0], &settings.streams, &settings.attributes, arguments.data(), environ);
  if (failure != 0) throw std::system_error(failure, std::generic_category(), name_);
  status_ = std::async(std::launch::async, [process = process_] {
    int status = 0;
    while (::waitpid(process, &status, 0) < 0 && errno == EINTR) {
    }
    return status;
  });
}

std::optional<std::string_view> value_program::answer_to(std::string_view value) {
  read_.clear();
  if (value.size() > answer_max) fail("cannot be given a value as large as " + std::to_string(value.size()) + " bytes");
  if (read_some() && !read_.empty()) {
    (void)has_answer();  // tells text from an answer
    fail("wrote output before it received the value");
  }
  request_.clear();
  append_length(request_, value.size());
  request_ += value;
  std::string_view left = request_;
  const auto deadline = steady_clock::now() + patience_;
  while (!has_answer()) {
    // A program that ended has no reader for the rest, but may have answered.
    ::pollfd ready[3] = {{from_.at, POLLIN, 0}, {stop_, POLLIN, 0}, {left.empty() ? -1 : to_.at, POLLOUT, 0}};
    const auto time_left = std::chrono::ceil<milliseconds>(deadline - steady_clock::now());
    const int count = ::poll(ready, 3, static_cast<int>(std::clamp<std::int64_t>(time_left.count(), 0, 1'000'000)));
    if (count < 0 && errno != EINTR) throw std::system_error(errno, std::generic_category(), name_);
    if (count == 0 && steady_clock::now() >= deadline) {
      fail("did not respond within " + std::to_string(patience_.count()) +
           " ms; make sure it flushes its output after each response, or increase --timeout");
    }
    if (count <= 0) continue;
    if (ready[1].revents != 0) return std::nullopt;
    if (ready[2].revents != 0) write_some(left);
    if (ready[0].revents != 0 && !read_some() && !has_answer()) fail(ending() + " before it responded");
  }
  if (!left.empty()) fail("responded before it had read the whole value");
  return std::string_view(read_).substr(length_size);
}

void value_program::write_some(std::string_view& request) {
  const ::ssize_t written = ::write(to_.at, request.data(), request.size());
  if (written >= 0) {
    request.remove_prefix(static_cast<std::size_t>(written));
  } else if (errno == EPIPE) {
    request = {};
  } else if (errno != EAGAIN && errno != EINTR) {
    throw std::system_error(errno, std::generic_category(), name_);
  }
}

bool value_program::read_some() {
  char piece[16U << 10U];
  const ::ssize_t taken = ::read(from_.at, piece, sizeof piece);
  if (taken >= 0) {
    read_.append(piece, static_cast<std::size_t>(taken));
    return taken > 0;
  }
  if (errno != EAGAIN && errno != EINTR) throw std::system_error(errno, std::generic_category(), name_);
  return true;
}

bool value_program::has_answer() const {
  if (read_.size() < length_size) return false;
  const std::size_t length = length_at(read_);
  if (length > answer_max)
    fail("wrote something other than a 4-byte length to standard output; it must write messages to standard error");
  if (read_.size() > length_size + length) fail("wrote extra data after its response");
  return read_.size() == length_size + length;
}

void value_program::fail(const std::string& what) const {
  throw std::runtime_error(name_ + " " + what);
}

std::string value_program::ending() {
  to_.close();
  if (status_.wait_for(farewell_patience) != std::future_status::ready) return "closed its output";
  const int status = status_.get();
  if (WIFSIGNALED(status)) return "was killed by signal " + std::to_string(WTERMSIG(status));
  return "exited with code " + std::to_string(WEXITSTATUS(status));
}

}  // namespace kafka::cli
