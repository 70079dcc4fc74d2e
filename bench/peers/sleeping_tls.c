/* SPDX-License-Identifier: Apache-2.0 */
/* For LD_PRELOAD: makes SSL_read and SSL_write sleep in proportion to their bytes, as if each thread had a slow core of its own.
 * At exit, it writes to the file $TLS_OVERLAP_FILE how many calls slept at a time, on average while any did. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

/* About 60 MB/s for each thread. Shorter sleeps would be inexact, so a thread saves them up. */
enum { NANOSECONDS_PER_BYTE = 16, SLEEP_NANOSECONDS_MIN = 1000000 };

typedef int read_function(void* connection, void* into, int size);
typedef int write_function(void* connection, const void* from, int size);
static read_function* real_read;
static write_function* real_write;

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER; /* guards the next two lines */
static int sleeping;
static double changed_at, seconds_of_all, seconds_with_any;

static void count_sleepers(int change) {
  struct timespec time;
  pthread_mutex_lock(&mutex);
  clock_gettime(CLOCK_MONOTONIC, &time);
  const double now = (double)time.tv_sec + (double)time.tv_nsec / 1e9;
  if (sleeping > 0) {
    seconds_of_all += (now - changed_at) * sleeping;
    seconds_with_any += now - changed_at;
  }
  changed_at = now;
  sleeping += change;
  pthread_mutex_unlock(&mutex);
}

static int after_sleep(int bytes) {
  static _Thread_local long long owed;
  if (bytes > 0) owed += (long long)bytes * NANOSECONDS_PER_BYTE;
  if (owed < SLEEP_NANOSECONDS_MIN) return bytes;
  const struct timespec pause = {owed / 1000000000, owed % 1000000000};
  owed = 0;
  count_sleepers(1);
  nanosleep(&pause, NULL);
  count_sleepers(-1);
  return bytes;
}

int SSL_read(void* connection, void* into, int size) { return after_sleep(real_read(connection, into, size)); }

int SSL_write(void* connection, const void* from, int size) { return after_sleep(real_write(connection, from, size)); }

__attribute__((constructor)) static void find_functions(void) {
  real_read = (read_function*)dlsym(RTLD_NEXT, "SSL_read");
  real_write = (write_function*)dlsym(RTLD_NEXT, "SSL_write");
}

__attribute__((destructor)) static void report(void) {
  const char* path = getenv("TLS_OVERLAP_FILE");
  FILE* file = path && seconds_with_any > 0 ? fopen(path, "w") : NULL;
  if (!file) return;
  fprintf(file, "%.3f\n", seconds_of_all / seconds_with_any);
  fclose(file);
}
