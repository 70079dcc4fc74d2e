// SPDX-License-Identifier: Apache-2.0
#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <string_view>

#include <fcntl.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include "cli/system/console.hpp"

namespace kafka::cli {
namespace {

/// If the parent process closed a standard stream, one of this program's own pipes or sockets could get its number.
/// This opens /dev/null in its place. Reading standard input, and writing standard output, still fail.
void keep_standard_places() {
  for (const int place : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
    if (::fcntl(place, F_GETFD) >= 0 || errno != EBADF) continue;
    // open uses the lowest free number, which is this one.
    [[maybe_unused]] const int opened = ::open("/dev/null", place == STDOUT_FILENO ? O_RDONLY : O_WRONLY);
  }
}

}  // namespace

std::vector<std::string> start_process(int argc, char** argv) {
  keep_standard_places();
  return {argv + (argc > 0 ? 1 : 0), argv + argc};
}

void write_message(std::string_view text) {
  std::fwrite(text.data(), 1, text.size(), stderr);
}

bool is_terminal(int descriptor) {
  return ::isatty(descriptor) != 0;
}

std::optional<std::size_t> terminal_columns(int descriptor) {
  struct ::winsize size{};
  if (::ioctl(descriptor, TIOCGWINSZ, &size) != 0 || size.ws_col == 0) return std::nullopt;
  return size.ws_col;
}

bool is_capable_terminal(int descriptor) {
  const char* const kind = std::getenv("TERM");
  return kind && *kind != '\0' && std::string_view(kind) != "dumb" && is_terminal(descriptor);
}

bool has_own_terminal() {
  return is_terminal(STDIN_FILENO) && ::getpgrp() == ::getpid();
}

void fail_background_reads() {
  std::signal(SIGTTIN, SIG_IGN);
}

silent_terminal::silent_terminal() {
  ::termios before{};
  if (::tcgetattr(STDIN_FILENO, &before) != 0) return;
  ::termios silent = before;
  silent.c_lflag &= ~static_cast<::tcflag_t>(ECHO);
  restore_ = [before] { ::tcsetattr(STDIN_FILENO, TCSAFLUSH, &before); };
  if (::tcsetattr(STDIN_FILENO, TCSAFLUSH, &silent) != 0) restore_ = nullptr;
}

}  // namespace kafka::cli
