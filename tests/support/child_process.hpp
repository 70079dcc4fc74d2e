// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <string>

namespace kafka::test {

/// Calls the function in a child process. Returns "true" or "false" for its result, or what else ended the child.
/// Not for sanitized builds: their runtimes do not support the child of a process with several threads.
template <class Function>
std::string result_in_child(Function function) {
  constexpr unsigned seconds_max = 60;
  const pid_t child = fork();
  if (child < 0) return "no child";
  if (child == 0) {
    // The handlers of the test framework would report the child's crash as the parent's.
    for (const int one : {SIGSEGV, SIGABRT}) static_cast<void>(std::signal(one, SIG_DFL));
    alarm(seconds_max);
    try {
      _exit(function() ? 0 : 1);
    } catch (...) {
      _exit(2);
    }
  }
  int status = 0;
  if (waitpid(child, &status, 0) != child) return "no status";
  if (WIFSIGNALED(status)) return WTERMSIG(status) == SIGALRM ? "timeout" : "crash";
  if (WEXITSTATUS(status) > 1) return "exception";
  return WEXITSTATUS(status) == 0 ? "true" : "false";
}

}  // namespace kafka::test
