// SPDX-License-Identifier: Apache-2.0
// glibc unwinds a thread that exits or is cancelled, and aborts the process if a catch block stops that.
#include <pthread.h>

#include <thread>

#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>

#include "support/catch.hpp"

namespace kafka {
namespace {

TEST_CASE("a handler may end the thread of its loop, and its record is not committed") {
  fake_cluster cluster;
  cluster.create_topic("t");
  cluster.append("t", 0, {{.value = "v"}});
  consumer reader(cluster.bootstrap_servers(), "t", "g");
  const bool takes_batches = GENERATE(false, true);
  std::thread([&] {
    if (takes_batches) reader.run_batches([](const records&) { pthread_exit(nullptr); });
    reader.run([](const record_view&) { pthread_exit(nullptr); });
  }).join();
  CHECK_FALSE(reader.close());
  CHECK(cluster.committed_offset("g", "t", 0).value_or(0) == 0);
}

}  // namespace
}  // namespace kafka
