// SPDX-License-Identifier: Apache-2.0
#include "system/processors.hpp"

#ifdef __linux__
#include <sched.h>
#endif

#include <filesystem>
#include <string>
#include <thread>

#include "support/catch.hpp"
#include "support/scratch_folder.hpp"

namespace kafka::system {
namespace {

struct control_groups {
  void write(const std::string& name, const std::string& text) const {
    std::filesystem::create_directories(std::filesystem::path(root.at(name)).parent_path());
    root.write(name, text + '\n');
  }
  [[nodiscard]] std::size_t quota() const { return processor_quota(root.path()).value_or(0); }

  scratch_folder root;
};

TEST_CASE_METHOD(control_groups, "the quota with cgroup v2 is the lowest of a group and its ancestors, rounded up") {
  CHECK(quota() == 0);
  write("proc/self/cgroup", "0::/pod/service");
  write("sys/fs/cgroup/pod/service/cpu.max", "max 100000");
  CHECK(quota() == 0);
  write("sys/fs/cgroup/pod/cpu.max", "250000 100000");
  write("sys/fs/cgroup/cpu.max", "800000 100000");
  CHECK(quota() == 3);
  write("sys/fs/cgroup/pod/service/cpu.max", "5000 100000");
  CHECK(quota() == 1);
}

TEST_CASE_METHOD(control_groups, "the quota with cgroup v1 is found in a container that sees only its own group") {
  write("proc/self/cgroup", "5:cpuset:/other\n4:cpu,cpuacct:/docker/a1");
  write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
  write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1");
  CHECK(quota() == 0);
  write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "200000");
  CHECK(quota() == 2);
}

#ifdef __linux__
TEST_CASE("a thread that is bound to one processor counts one, until it adopts an earlier set") {
  const processor_set all;
  std::size_t bound = 0;
  std::size_t freed = 0;
  std::thread([&] {
    cpu_set_t one{};
    CPU_SET(static_cast<std::size_t>(::sched_getcpu()), &one);
    ::sched_setaffinity(0, sizeof one, &one);
    bound = processor_set().size();
    all.adopt();
    freed = processor_set().size();
  }).join();
  CHECK(bound == 1);
  CHECK(freed == all.size());
}
#endif

}  // namespace
}  // namespace kafka::system
