// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstddef>
#include <functional>
#include <kafka/admin.hpp>
#include <kafka/fake_cluster.hpp>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "support/scratch_folder.hpp"

namespace kafka::test {

/// Whether the build has this example. Some need libraries that may be missing.
[[nodiscard]] bool is_built(const std::string& example);

[[nodiscard]] std::vector<std::string> lines_of(const std::string& text);

/// A running example. The destructor kills it.
class example_process {
 public:
  example_process(const std::string& example, std::vector<std::string> arguments);
  example_process(const example_process&) = delete;
  example_process& operator=(const example_process&) = delete;
  ~example_process();

  void signal(int number) const;
  /// Waits for the process to end. Returns "exit N", "signal N" or "hang".
  [[nodiscard]] std::string end();
  [[nodiscard]] std::string output() const { return folder_.read("output"); }
  [[nodiscard]] std::string errors() const { return folder_.read("errors"); }

 private:
  scratch_folder folder_;
  pid_t id_ = 0;
  std::optional<int> status_;
};

/// An embedded cluster, and what tests do to it while an example runs.
class stage {
 public:
  using verdict_function = std::function<fake_verdict(const fake_request&)>;
  /// The number of requests that a trouble has affected.
  using counter = std::shared_ptr<const std::atomic<int>>;

  /// Decides about the next `times` requests that name this topic or group. An empty name means all requests, which
  /// suits fetches: within a session, they name only what has changed.
  counter on(api_key key, const std::string& name, verdict_function decide, std::size_t times = fake_cluster::always);
  void reject(api_key key, const std::string& name, broker_errc code);
  /// Deletes the first record of a partition just before the first request that would read it.
  counter expire_first_record(const topic_partition& partition);
  void write_aborted(const message& record);

  /// The values that a read_committed consumer finds in partition 0.
  [[nodiscard]] std::vector<std::string> committed_values(const std::string& topic);
  [[nodiscard]] std::vector<described_member> members(const std::string& group);
  /// Does at once what the session timeout does after a crash.
  void expire_members(const std::string& group);

  fake_cluster cluster;
  const std::string brokers = cluster.bootstrap_servers();

 private:
  admin admin_{{.bootstrap_servers = brokers}};
};

}  // namespace kafka::test
