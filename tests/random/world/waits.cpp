// SPDX-License-Identifier: Apache-2.0
// Threads, locks, clocks and waits of the C library, in terms of the scheduler. A wait that is missing here stops the
// whole process, and its seed is reported as stuck.
#undef _FORTIFY_SOURCE  // it defines some of these functions inline

#include <linux/futex.h>
#include <poll.h>
#include <sched.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdarg>
#include <ctime>
#include <optional>
#include <random>

#include "random/world/process.hpp"
#include "random/world/scheduler.hpp"
#include "random/world/wall_clock.hpp"

using namespace kafka::test::world;

namespace {

constexpr std::int64_t second = 1'000'000'000;
constexpr std::int64_t millisecond = 1'000'000;
// Where the clocks start. They are so far apart that a deadline shows which one it is of.
constexpr std::int64_t steady_start = 100'000;
constinit std::int64_t wall_start = 1'800'000'000;

constinit std::optional<std::mt19937_64> system_sequence;

std::int64_t deadline_at(const timespec* time) {
  if (!time || time->tv_sec > 2 * wall_start) return never;
  return (time->tv_sec - (time->tv_sec >= wall_start ? wall_start : steady_start)) * second + time->tv_nsec;
}

std::int64_t deadline_in(int milliseconds) {
  return milliseconds < 0 ? never : elapsed_ns() + milliseconds * millisecond;
}

/// The real mutex is locked, too, so that the thread sanitizer sees what it orders.
template <class Mutex>
int lock(Mutex* mutex, int (*try_lock)(Mutex*)) {
  for (;;) {
    const unsigned ticket = ticket_for(mutex);
    if (const int result = try_lock(mutex); result != EBUSY) return result;
    wait_on(mutex, ticket, never);
  }
}

int unlock(pthread_mutex_t* mutex) {
  const int result = KAFKA_REPLACED(pthread_mutex_unlock)(mutex);
  wake(mutex, INT_MAX);
  return result;
}

int wait_for_signal(pthread_cond_t* condition, pthread_mutex_t* mutex, const timespec* until) {
  const unsigned ticket = ticket_for(condition);
  unlock(mutex);
  const bool signalled = wait_on(condition, ticket, deadline_at(until));
  stop_while_suspended();
  lock(mutex, pthread_mutex_trylock);
  return signalled ? 0 : ETIMEDOUT;
}

/// Futures, semaphores and atomic waits use this.
long futex(const int* word, int operation, int value, const timespec* time) {
  const int command = operation & FUTEX_CMD_MASK;
  if (command == FUTEX_WAKE || command == FUTEX_WAKE_BITSET) return wake(word, value);
  const bool is_relative = command == FUTEX_WAIT && time;
  const std::int64_t deadline = is_relative ? elapsed_ns() + time->tv_sec * second + time->tv_nsec : deadline_at(time);
  const unsigned ticket = ticket_for(word);
  const bool has_changed = __atomic_load_n(word, __ATOMIC_RELAXED) != value;
  if (!has_changed && wait_on(word, ticket, deadline)) return 0;
  errno = has_changed ? EAGAIN : ETIMEDOUT;
  return -1;
}

/// Clients seed their jitter and their choice of brokers with this. A draw gives four bytes, the highest first.
long draw_bytes(char* to, long size) {
  for (long left = size; left > 0;) {
    const auto bits = static_cast<std::uint32_t>(system_sequence ? (*system_sequence)() : draw());
    for (int shift = 24; shift >= 0 && left > 0; shift -= 8) to[--left] = static_cast<char>(bits >> shift);
  }
  return size;
}

}  // namespace

void kafka::test::world::skip_wall_seconds(std::int64_t count) {
  wall_start += count;
}

void kafka::test::world::seed_getrandom(std::uint64_t seed) {
  system_sequence.emplace(seed);
}

extern "C" {

int clock_gettime(clockid_t clock, timespec* out) noexcept {
  if (!is_inside()) return KAFKA_REPLACED(clock_gettime)(clock, out);
  const std::int64_t now = read_clock();
  out->tv_sec = (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ? wall_start : steady_start) + now / second;
  out->tv_nsec = now % second;
  return 0;
}

/// The system would also count each hand-over between threads as a voluntary context switch.
int getrusage(int who, rusage* out) noexcept {
  const int result = KAFKA_REPLACED(getrusage)(who, out);
  if (result == 0 && who == RUSAGE_THREAD && is_inside()) out->ru_nvcsw = count_waits();
  return result;
}

int pthread_create(pthread_t* handle, const pthread_attr_t* attributes, void* (*function)(void*),
                   void* argument) noexcept {
  if (!is_inside()) return KAFKA_REPLACED(pthread_create)(handle, attributes, function, argument);
  return start_thread(handle, attributes, function, argument);
}

int pthread_join(pthread_t handle, void** result) {
  if (is_inside()) wait_for_thread(handle);
  return KAFKA_REPLACED(pthread_join)(handle, result);
}

/// Never times out: the library uses this only for a thread that waits for nothing but the loader's lock.
int pthread_timedjoin_np(pthread_t handle, void** result, const timespec* until) {
  return is_inside() ? pthread_join(handle, result) : KAFKA_REPLACED(pthread_timedjoin_np)(handle, result, until);
}

int sched_yield() noexcept {
  if (!is_inside()) return KAFKA_REPLACED(sched_yield)();
  pass_ns(10'000);
  return 0;
}

int nanosleep(const timespec* duration, timespec* left) {
  if (!is_inside()) return KAFKA_REPLACED(nanosleep)(duration, left);
  pass_ns(duration->tv_sec * second + duration->tv_nsec);
  stop_while_suspended();
  return 0;
}

/// A thread of kafka-cli waits here. The scheduler does not learn of signals, so this polls.
int sigtimedwait(const sigset_t* signals, siginfo_t* details, const timespec* timeout) {
  if (!is_inside()) return KAFKA_REPLACED(sigtimedwait)(signals, details, timeout);
  const std::int64_t deadline = timeout ? elapsed_ns() + timeout->tv_sec * second + timeout->tv_nsec : never;
  process* const own = process::current();
  for (const timespec no_wait{0, 0};; pass_ns((own ? 100 : 10) * millisecond)) {
    stop_while_suspended();
    if (const int sent = own ? own->take_signal() : 0) return sent;
    const int number = KAFKA_REPLACED(sigtimedwait)(signals, details, &no_wait);
    if (number > 0 || elapsed_ns() >= deadline) return number;
  }
}

int sigwaitinfo(const sigset_t* signals, siginfo_t* details) {
  return is_inside() ? sigtimedwait(signals, details, nullptr) : KAFKA_REPLACED(sigwaitinfo)(signals, details);
}

int pthread_mutex_lock(pthread_mutex_t* mutex) noexcept {
  if (!is_inside()) return KAFKA_REPLACED(pthread_mutex_lock)(mutex);
  maybe_preempt();
  return lock(mutex, pthread_mutex_trylock);
}

int pthread_mutex_unlock(pthread_mutex_t* mutex) noexcept {
  if (!is_inside()) return KAFKA_REPLACED(pthread_mutex_unlock)(mutex);
  const int result = unlock(mutex);
  maybe_preempt();
  maybe_stall_after_unlock();
  return result;
}

int pthread_rwlock_rdlock(pthread_rwlock_t* mutex) noexcept {
  return is_inside() ? lock(mutex, pthread_rwlock_tryrdlock) : KAFKA_REPLACED(pthread_rwlock_rdlock)(mutex);
}

int pthread_rwlock_wrlock(pthread_rwlock_t* mutex) noexcept {
  return is_inside() ? lock(mutex, pthread_rwlock_trywrlock) : KAFKA_REPLACED(pthread_rwlock_wrlock)(mutex);
}

int pthread_rwlock_unlock(pthread_rwlock_t* mutex) noexcept {
  const int result = KAFKA_REPLACED(pthread_rwlock_unlock)(mutex);
  if (is_inside()) wake(mutex, INT_MAX);
  return result;
}

int pthread_cond_wait(pthread_cond_t* condition, pthread_mutex_t* mutex) {
  if (!is_inside()) return KAFKA_REPLACED(pthread_cond_wait)(condition, mutex);
  return wait_for_signal(condition, mutex, nullptr);
}

int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex, const timespec* until) {
  if (!is_inside()) return KAFKA_REPLACED(pthread_cond_timedwait)(condition, mutex, until);
  return wait_for_signal(condition, mutex, until);
}

int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock, const timespec* until) {
  if (!is_inside()) return KAFKA_REPLACED(pthread_cond_clockwait)(condition, mutex, clock, until);
  return wait_for_signal(condition, mutex, until);
}

int pthread_cond_signal(pthread_cond_t* condition) noexcept {
  if (!is_inside()) return KAFKA_REPLACED(pthread_cond_signal)(condition);
  wake(condition, 1);
  return 0;
}

int pthread_cond_broadcast(pthread_cond_t* condition) noexcept {
  if (!is_inside()) return KAFKA_REPLACED(pthread_cond_broadcast)(condition);
  wake(condition, INT_MAX);
  return 0;
}

long syscall(long number, ...) noexcept {
  long with[6];
  va_list arguments;
  va_start(arguments, number);
  for (long& one : with) one = va_arg(arguments, long);
  va_end(arguments);
  if (number == SYS_futex && is_inside()) {
    return futex(reinterpret_cast<const int*>(with[0]), static_cast<int>(with[1]), static_cast<int>(with[2]),
                 reinterpret_cast<const timespec*>(with[3]));
  }
  if (number == SYS_getrandom && is_inside()) return draw_bytes(reinterpret_cast<char*>(with[0]), with[1]);
  return KAFKA_REPLACED(syscall)(number, with[0], with[1], with[2], with[3], with[4], with[5]);
}

/// Without a timer descriptor, Asio passes its next deadline to epoll_wait.
int timerfd_create(int clock, int flags) noexcept {
  if (!is_inside()) return KAFKA_REPLACED(timerfd_create)(clock, flags);
  errno = ENOSYS;
  return -1;
}

int epoll_wait(int descriptor, epoll_event* events, int most, int timeout) {
  if (!is_inside()) return KAFKA_REPLACED(epoll_wait)(descriptor, events, most, timeout);
  if (timeout != 0) wait_on_descriptor(descriptor, POLLIN, deadline_in(timeout));
  stop_while_suspended();
  return KAFKA_REPLACED(epoll_wait)(descriptor, events, most, 0);
}

int poll(pollfd* watched, nfds_t count, int timeout) {
  if (!is_inside()) return KAFKA_REPLACED(poll)(watched, count, timeout);
  for (const std::int64_t deadline = deadline_in(timeout);;) {
    const int found = KAFKA_REPLACED(poll)(watched, count, 0);
    if (found != 0 || elapsed_ns() >= deadline) return found;
    count == 1 ? wait_on_descriptor(watched->fd, watched->events, deadline) : pass_ns(millisecond);
  }
}

}  // extern "C"
