// SPDX-License-Identifier: Apache-2.0
// `with_fake_cluster PROGRAM [ARGUMENT...]` runs a program with a fake cluster of one node. The program gets the
// address of the cluster as its last argument. Returns the program's exit code.
#ifdef _WIN32
#include <process.h>
#else
#include <sys/wait.h>
#include <unistd.h>
#endif

#include <cstdio>
#include <kafka/fake_cluster.hpp>
#include <string>
#include <vector>

namespace {

/// Returns the program's exit code, or the negative number of the signal that killed it. 127 if it cannot be run.
int run_program(std::vector<std::string> words) {
  constexpr int not_run = 127;
  const std::string program = words.front();
  std::vector<char*> arguments;
  for (std::string& word : words) {
#ifdef _WIN32
    word = '"' + word + '"';  // _spawnv joins them with spaces
#endif
    arguments.push_back(word.data());
  }
  arguments.push_back(nullptr);
#ifdef _WIN32
  // The status of a crash is negative, like a signal here.
  const auto status = static_cast<int>(::_spawnv(_P_WAIT, program.c_str(), arguments.data()));
  return status == -1 ? not_run : status;
#else
  const pid_t child = ::fork();
  if (child == 0) {
    ::execv(program.c_str(), arguments.data());
    ::_exit(not_run);
  }
  int status = 0;
  if (child < 0 || ::waitpid(child, &status, 0) != child) return not_run;
  return WIFSIGNALED(status) ? -WTERMSIG(status) : WEXITSTATUS(status);
#endif
}

}  // namespace

int main(int argc, char** argv) {
  if (argc < 2) return 2;
  kafka::fake_cluster cluster({.broker_configs = {{"group.initial.rebalance.delay.ms", "100"},
                                                  {"group.share.min.record.lock.duration.ms", "1000"}}});
  std::vector<std::string> words(argv + 1, argv + argc);
  words.push_back(cluster.bootstrap_servers());
  const int status = run_program(words);
  if (status < 0) {
    std::printf("%s was killed by signal %d\n", argv[1], -status);
    return 1;
  }
  std::printf("%s exited with %d\n", argv[1], status);
  return status;
}
