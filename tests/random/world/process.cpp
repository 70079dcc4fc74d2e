// SPDX-License-Identifier: Apache-2.0
#include "random/world/process.hpp"

#include <sys/socket.h>
#include <sys/stat.h>

#include <climits>

#include "random/world/scheduler.hpp"

namespace kafka::test::world {
namespace {

ino_t inode_of(int descriptor) {
  struct stat status{};
  return ::fstat(descriptor, &status) == 0 && S_ISSOCK(status.st_mode) ? status.st_ino : 0;
}

}  // namespace

void process::resume() {
  is_suspended_ = false;
  wake(this, INT_MAX);
}

void process::kill() {
  is_killed_ = true;
  for (int descriptor = 0; descriptor < descriptors_max; ++descriptor) {
    if (sockets_[descriptor] != 0 && sockets_[descriptor] == inode_of(descriptor)) ::shutdown(descriptor, SHUT_RDWR);
  }
}

int process::take_signal() {
  const int number = signal_;
  signal_ = 0;
  return number;
}

bool process::adopt_socket(int descriptor) {
  if (is_killed_ || descriptor >= descriptors_max) return false;
  sockets_[descriptor] = inode_of(descriptor);
  return true;
}

void stop_while_suspended() {
  const process* const own = process::current();
  while (own && own->is_stopped()) wait_on(own, ticket_for(own), never);
}

}  // namespace kafka::test::world
