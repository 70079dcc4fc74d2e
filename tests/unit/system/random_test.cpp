// SPDX-License-Identifier: Apache-2.0
#include "system/random.hpp"

#ifdef __linux__
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#endif

#include <cerrno>
#include <future>
#include <set>

#include "support/catch.hpp"

namespace kafka::system {
namespace {

TEST_CASE("random numbers do not repeat") {
  std::set<std::uint64_t> seen;
  for (int count = 0; count < 20'000; ++count) seen.insert(random_number());
  CHECK(seen.size() == 20'000);
}

TEST_CASE("random bytes fill all of a buffer") {
  CHECK(random_bytes(0).empty());
  CHECK(random_bytes(100'003).find(std::string(8, '\0')) == std::string::npos);
}

#ifdef __linux__
TEST_CASE("there are random numbers without the system call getrandom") {
  // The filter lasts as long as its thread.
  const auto draw = []() -> std::set<std::uint64_t> {
    sock_filter steps[] = {{BPF_LD | BPF_W | BPF_ABS, 0, 0, offsetof(seccomp_data, nr)},
                           {BPF_JMP | BPF_JEQ | BPF_K, 0, 1, SYS_getrandom},
                           {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ERRNO | ENOSYS},
                           {BPF_RET | BPF_K, 0, 0, SECCOMP_RET_ALLOW}};
    const sock_fprog filter{4, steps};
    if (::prctl(PR_SET_NO_NEW_PRIVS, 1UL, 0UL, 0UL, 0UL) != 0 ||
        ::prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &filter) != 0)
      return {};
    return {random_number(), random_number()};
  };
  const std::set<std::uint64_t> seen = std::async(std::launch::async, draw).get();
  if (seen.empty()) {
    WARN("this system cannot filter system calls");
    return;
  }
  CHECK(seen.size() == 2);
}
#endif

}  // namespace
}  // namespace kafka::system
