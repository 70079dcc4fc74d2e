// SPDX-License-Identifier: Apache-2.0
#include "injection.h"

#include <string.h>

bug injected_bug;

bool inject(const char* name) {
  if (strcmp(name, "lost") == 0) injected_bug = LOST;
  if (strcmp(name, "repeated") == 0) injected_bug = REPEATED;
  if (strcmp(name, "premature") == 0) injected_bug = PREMATURE;
  return injected_bug != NO_BUG;
}

static int copies_of_first(int partition) {
  return partition == 0 ? 1 - (injected_bug == LOST) + (injected_bug == REPEATED) : 1;
}

int injected_copies(const rd_kafka_message_t* message) {
  return !message->err && message->offset == 0 ? copies_of_first(message->partition) : 1;
}

int inject_into_log(int partition, logged* log, int count) {
  const int copies = copies_of_first(partition);
  if (count == 0 || copies == 1) return count;
  memmove(log + copies, log + 1, (size_t)(count - 1) * sizeof *log);
  if (copies == 2) log[1] = log[0];
  return count - 1 + copies;
}

int64_t inject_into_commit(int partition, int64_t offset) {
  if (injected_bug != PREMATURE || partition != 0) return offset;
  return offset < 0 ? 1 : offset + 1;
}
