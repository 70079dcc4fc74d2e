// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <sys/types.h>

namespace kafka::test::world {

/// Threads that get signals, stop and die together, as those of a process do. Only for threading::serial. It must
/// outlive its threads, and those of a killed process never end.
class process {
 public:
  /// Adds the calling thread and the threads that descend from it.
  void enter();
  /// That of the calling thread, or null.
  [[nodiscard]] static process* current();

  /// Like SIGSTOP, except that each thread runs until its next wait.
  void suspend() { is_suspended_ = true; }
  void resume();
  /// Like SIGKILL: its connections end at once, but what it has sent still arrives.
  void kill();
  /// For a thread that waits in sigtimedwait or sigwaitinfo.
  void send_signal(int number) { signal_ = number; }

  // --- for the replaced functions

  [[nodiscard]] bool is_stopped() const { return is_suspended_ || is_killed_; }
  /// 0 if there is none.
  [[nodiscard]] int take_signal();
  /// False if the socket must not connect.
  [[nodiscard]] bool adopt_socket(int descriptor);

 private:
  static constexpr int descriptors_max = 1024;

  bool is_suspended_ = false;
  bool is_killed_ = false;
  int signal_ = 0;
  /// By descriptor. The inode tells whether the descriptor was closed and reused since.
  ino_t sockets_[descriptors_max] = {};
};

}  // namespace kafka::test::world
