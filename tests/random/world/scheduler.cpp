// SPDX-License-Identifier: Apache-2.0
#include "random/world/scheduler.hpp"

#include <linux/futex.h>
#include <poll.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <ctime>

#include "random/world/process.hpp"

namespace kafka::test::world {
namespace {

enum class state : std::uint8_t { unused, ready, waiting, ended };

struct task {
  state now = state::unused;
  int may_run = 0;  // a futex
  const void* object = nullptr;
  int descriptor = -1;
  short events = 0;
  std::int64_t deadline = never;
  bool was_woken = false;
  bool may_stall = false;
  long waits = 0;
  process* owner = nullptr;
  pthread_t handle{};
  void* (*function)(void*) = nullptr;
  void* argument = nullptr;
};

constexpr int tasks_max = 4096;
task tasks[tasks_max];
int tasks_used = 0;
thread_local task* self = nullptr;

std::uint64_t random_state = 0;
std::uint64_t preempt_one_in = 0;  // 0: never
std::int64_t clock_ns = 0;
std::int64_t clock_limit_ns = never;
void (*report_hang)() = nullptr;

struct stall_plan {
  int unlock_one_in = 0;  // 0: never
  int codec_one_in = 0;
  std::int64_t longest_ns = 0;
  // Limited, so that every program ends undisturbed.
  int short_ones_left = 1000;
  int long_ones_left = 8;
};
stall_plan stalling;

// --- parallel threads: every ready task runs

bool runs_in_parallel = false;
/// How far the clock may advance while a ready thread waits for a processor.
constexpr std::int64_t drift_ns_max = 2'000'000;
std::int64_t drift_end_ns = drift_ns_max;

/// For all objects with the same hash.
struct wait_bucket {
  unsigned wakes = 0;
  int waiters = 0;
};
constexpr std::uintptr_t bucket_count = 4093;
wait_bucket buckets[bucket_count];

wait_bucket& bucket_of(const void* object) {
  return buckets[reinterpret_cast<std::uintptr_t>(object) % bucket_count];
}

/// Guards the tasks. Unlike a mutex, it is invisible to the thread sanitizer.
class tasks_lock {
 public:
  tasks_lock() {
    if (!runs_in_parallel || __atomic_exchange_n(&word, held, __ATOMIC_ACQUIRE) == vacant) return;
    while (__atomic_exchange_n(&word, contended, __ATOMIC_ACQUIRE) != vacant)
      KAFKA_REPLACED(syscall)(SYS_futex, &word, FUTEX_WAIT_PRIVATE, contended, nullptr);
  }
  tasks_lock(const tasks_lock&) = delete;
  tasks_lock& operator=(const tasks_lock&) = delete;
  ~tasks_lock() {
    if (runs_in_parallel && __atomic_exchange_n(&word, vacant, __ATOMIC_RELEASE) == contended)
      KAFKA_REPLACED(syscall)(SYS_futex, &word, FUTEX_WAKE_PRIVATE, 1);
    errno = callers_errno_;
  }

 private:
  static constexpr int vacant = 0, held = 1, contended = 2;
  static inline int word = vacant;
  int callers_errno_ = errno;
};

std::int64_t advance_clock(std::int64_t by) {
  return __atomic_add_fetch(&clock_ns, by, __ATOMIC_RELAXED);
}

bool may_drift() {
  return elapsed_ns() < __atomic_load_n(&drift_end_ns, __ATOMIC_RELAXED);
}

int count_tasks(state wanted) {
  int count = 0;
  for (int at = 0; at < tasks_used; ++at) count += tasks[at].now == wanted;
  return count;
}

// --- turns

void hand_over(task& next) {
  __atomic_store_n(&next.may_run, 1, __ATOMIC_RELEASE);
  if (&next != self) KAFKA_REPLACED(syscall)(SYS_futex, &next.may_run, FUTEX_WAKE_PRIVATE, 1);
}

void make_ready(task& one) {
  one.now = state::ready;
  if (runs_in_parallel) hand_over(one);
}

int draw_below(int count) {
  return static_cast<int>(draw() % static_cast<std::uint64_t>(count));
}

/// The sockets are local, so whatever was written can be read at once: nothing is under way when the clock jumps.
void poll_descriptors() {
  pollfd watched[tasks_max];
  for (int at = 0; at < tasks_used; ++at) {
    watched[at].fd = tasks[at].now == state::waiting ? tasks[at].descriptor : -1;
    watched[at].events = tasks[at].events;
    watched[at].revents = 0;
  }
  timespec no_wait{0, 0};
  KAFKA_REPLACED(syscall)(SYS_ppoll, watched, tasks_used, &no_wait, nullptr, 0);
  for (int at = 0; at < tasks_used; ++at) {
    if (watched[at].revents != 0) make_ready(tasks[at]);
  }
}

task& choose_next() {
  for (bool polls = runs_in_parallel || draw_below(4) == 0;; polls = true) {
    if (polls) poll_descriptors();
    for (;;) {
      task* ready[tasks_max];
      int count = 0;
      std::int64_t earliest = never;
      for (int at = 0; at < tasks_used; ++at) {
        task& one = tasks[at];
        if (one.now == state::waiting && one.deadline <= elapsed_ns()) make_ready(one);
        if (one.now == state::waiting && one.deadline < earliest) earliest = one.deadline;
        if (one.now == state::ready) ready[count++] = &one;
      }
      if (count > 0) return *ready[draw_below(count)];
      if (!polls) break;
      if (earliest > clock_limit_ns) {
        self = nullptr;
        report_hang();
      }
      advance_clock(earliest - elapsed_ns());
      __atomic_store_n(&drift_end_ns, earliest + drift_ns_max, __ATOMIC_RELAXED);
    }
  }
}

void await_turn(task& own) {
  const int callers_errno = errno;
  while (__atomic_exchange_n(&own.may_run, 0, __ATOMIC_ACQUIRE) == 0)
    KAFKA_REPLACED(syscall)(SYS_futex, &own.may_run, FUTEX_WAIT_PRIVATE, 0, nullptr);
  errno = callers_errno;
}

/// With the lock: starts the next task, which may be the caller. In parallel, starts all whose wait is over.
void start_next() {
  task& next = choose_next();
  if (!runs_in_parallel) hand_over(next);
}

bool wait(const void* object, int descriptor, short events, std::int64_t deadline, unsigned ticket = 0) {
  {
    const tasks_lock lock;
    if (object && ticket != ticket_for(object)) return true;
    self->now = state::waiting;
    self->object = object;
    self->descriptor = descriptor;
    self->events = events;
    self->deadline = deadline;
    self->was_woken = false;
    ++self->waits;
    start_next();
  }
  await_turn(*self);
  return self->was_woken;
}

/// With the lock.
int wake_tasks(const void* object, int most) {
  int woken = 0;
  const int first = most == 1 ? draw_below(tasks_used) : 0;
  for (int at = 0; at < tasks_used && woken < most; ++at) {
    task& one = tasks[(first + at) % tasks_used];
    if (one.now != state::waiting || one.object != object) continue;
    one.was_woken = true;
    make_ready(one);
    ++woken;
  }
  return woken;
}

/// Lets threads whose input has arrived, or whose time has almost come, run together with the caller.
void start_company() {
  const tasks_lock lock;
  if (may_drift()) advance_clock(draw_below(200'000));
  start_next();
}

bool draws_stall(int one_in) {
  return self && self->may_stall && one_in != 0 && draw_below(one_in) == 0;
}

void stall(int long_one_in, int short_ns_max) {
  if (__atomic_load_n(&stalling.long_ones_left, __ATOMIC_RELAXED) > 0 && draw_below(long_one_in) == 0) {
    __atomic_fetch_sub(&stalling.long_ones_left, 1, __ATOMIC_RELAXED);
    wake(&stalling, INT_MAX);
    stall_ns(stalling.longest_ns / 1000 * draw_below(1000));
  } else if (__atomic_fetch_sub(&stalling.short_ones_left, 1, __ATOMIC_RELAXED) > 0) {
    stall_ns(draw_below(short_ns_max));
  }
}

task* find_other_task(pthread_t handle) {
  const tasks_lock lock;
  for (int at = 0; at < tasks_used; ++at) {
    if (tasks[at].now != state::unused && tasks[at].handle == handle && &tasks[at] != self) return &tasks[at];
  }
  return nullptr;
}

bool frees_if_ended(task& one) {
  const tasks_lock lock;
  if (one.now == state::ended) one.now = state::unused;
  return one.now == state::unused;
}

struct thread_end {
  ~thread_end() {
    const tasks_lock lock;
    self->now = state::ended;
    __atomic_fetch_add(&bucket_of(self).wakes, 1, __ATOMIC_SEQ_CST);
    wake_tasks(self, INT_MAX);
    self = nullptr;
    start_next();
  }
};

void* run_task(void* started) {
  task& own = *static_cast<task*>(started);
  await_turn(own);
  self = &own;
  // The first thread-local object is destroyed last, so the destructors of the others are scheduled, too.
  thread_local const thread_end last;
  return own.function(own.argument);
}

}  // namespace

void* find_replaced(const char* name) {
#ifdef __GLIBC__
  // Before glibc 2.36, dlsym finds an obsolete version of the functions for condition variables.
  // No string function can be called here, because a sanitizer may still be starting.
  const char* prefix = "pthread_cond_";
  for (const char* at = name; *prefix != 0 && *at == *prefix; ++at) ++prefix;
  if (void* current = *prefix == 0 ? ::dlvsym(RTLD_NEXT, name, "GLIBC_2.3.2") : nullptr) return current;
#endif
  return ::dlsym(RTLD_NEXT, name);
}

void enter(std::uint64_t seed, threading how, std::int64_t limit_ns, void (*on_hang)()) {
  runs_in_parallel = how == threading::parallel;
  random_state = ~seed;
  constexpr std::uint64_t rates[] = {0, 400, 100, 20};
  preempt_one_in = rates[draw_below(4)];
  clock_limit_ns = elapsed_ns() + limit_ns;
  report_hang = on_hang;
  if (tasks_used == 0) tasks_used = 1;
  self = &tasks[0];
  self->now = state::ready;
}

void ensure_preemption() {
  if (preempt_one_in == 0) preempt_one_in = 400;
}

void forbid_preemption() {
  preempt_one_in = 0;
}

void leave() {
  self = nullptr;
}

bool is_parallel() {
  return runs_in_parallel;
}

bool is_inside() {
  return self != nullptr;
}

std::int64_t elapsed_ns() {
  return __atomic_load_n(&clock_ns, __ATOMIC_RELAXED);
}

long count_waits() {
  return self->waits;
}

std::int64_t read_clock() {
  if (!runs_in_parallel || may_drift()) return advance_clock(1000);
  const tasks_lock lock;
  return advance_clock(count_tasks(state::ready) == 1 ? 1000 : 1);
}

std::uint64_t draw() {
  for (std::uint64_t before = __atomic_load_n(&random_state, __ATOMIC_RELAXED);;) {
    const std::uint64_t next = before * 6364136223846793005U + 1442695040888963407U;
    if (__atomic_compare_exchange_n(&random_state, &before, next, true, __ATOMIC_RELAXED, __ATOMIC_RELAXED))
      return next >> 32U;
  }
}

void pass_ns(std::int64_t duration) {
  wait(nullptr, -1, 0, elapsed_ns() + duration);
}

void maybe_preempt() {
  if (runs_in_parallel && draw_below(16) == 0) start_company();
  if (preempt_one_in == 0 || draw() % preempt_one_in != 0) return;
  pass_ns(draw_below(16) == 0 ? draw_below(2'000'000) : 0);
  --self->waits;  // it was not voluntary
}

void allow_stalls(std::int64_t longest_ns) {
  if (!is_inside()) return;
  constexpr int unlock_rates[] = {0, 500, 100, 25};
  constexpr int codec_rates[] = {1, 3, 10};
  stalling.unlock_one_in = unlock_rates[draw_below(4)];
  stalling.codec_one_in = codec_rates[draw_below(3)];
  stalling.longest_ns = longest_ns;
  self->may_stall = true;
}

void pass_until_stall(std::int64_t duration) {
  if (!is_inside()) return pass_ns(duration);
  wait_on(&stalling, ticket_for(&stalling), elapsed_ns() + duration);
}

void maybe_stall_after_unlock() {
  if (draws_stall(stalling.unlock_one_in)) stall(20, 1'000'000);
}

void maybe_stall_in_codec() {
  if (!draws_stall(stalling.codec_one_in)) return;
  wake(&stalling, INT_MAX);
  stall(5, 5'000'000);
}

unsigned ticket_for(const void* object) {
  return __atomic_load_n(&bucket_of(object).wakes, __ATOMIC_SEQ_CST);
}

bool wait_on(const void* object, unsigned ticket, std::int64_t deadline) {
  __atomic_fetch_add(&bucket_of(object).waiters, 1, __ATOMIC_SEQ_CST);
  const bool was_woken = wait(object, -1, 0, deadline, ticket);
  __atomic_fetch_sub(&bucket_of(object).waiters, 1, __ATOMIC_SEQ_CST);
  return was_woken;
}

void wait_on_descriptor(int descriptor, short events, std::int64_t deadline) {
  wait(nullptr, descriptor, events, deadline);
}

int wake(const void* object, int most) {
  // Addresses differ from run to run, so a serial run must not depend on the buckets.
  if (runs_in_parallel) {
    __atomic_fetch_add(&bucket_of(object).wakes, 1, __ATOMIC_SEQ_CST);
    if (__atomic_load_n(&bucket_of(object).waiters, __ATOMIC_SEQ_CST) == 0) return 0;
  }
  const tasks_lock lock;
  return wake_tasks(object, most);
}

void process::enter() {
  self->owner = this;
}

process* process::current() {
  return self ? self->owner : nullptr;
}

int thread_count() {
  const tasks_lock lock;
  return count_tasks(state::ready) + count_tasks(state::waiting);
}

int start_thread(pthread_t* handle, const pthread_attr_t* attributes, void* (*function)(void*), void* argument) {
  const tasks_lock lock;
  int at = 0;
  while (at < tasks_used && tasks[at].now != state::unused) ++at;
  if (at == tasks_max) return EAGAIN;
  task& added = tasks[at];
  added.function = function;
  added.argument = argument;
  added.may_stall = self->may_stall;
  added.owner = self->owner;
  if (const int failure = KAFKA_REPLACED(pthread_create)(handle, attributes, run_task, &added)) return failure;
  for (int other = 0; other < tasks_used; ++other) {
    // A detached thread had this handle before.
    if (tasks[other].now == state::ended && tasks[other].handle == *handle) tasks[other].now = state::unused;
  }
  added.handle = *handle;
  make_ready(added);
  if (at == tasks_used) ++tasks_used;
  return 0;
}

void wait_for_thread(pthread_t handle) {
  task* const one = find_other_task(handle);
  if (!one) return;
  for (unsigned ticket = ticket_for(one); !frees_if_ended(*one); ticket = ticket_for(one)) wait_on(one, ticket, never);
}

}  // namespace kafka::test::world
