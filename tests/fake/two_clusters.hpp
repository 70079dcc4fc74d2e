// SPDX-License-Identifier: Apache-2.0
// The fixture of the tests that run kafka-cli copy in their own process.
#pragma once

#include <cstdio>
#include <memory>

#include <kafka/admin.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

#include "cli/options.hpp"
#include "support/captured_errors.hpp"
#include "unit/cli/pipes_and_signals.hpp"

namespace kafka::cli {

using words = std::vector<std::string>;

inline admin admin_of(const fake_cluster& cluster) {
  return admin({.bootstrap_servers = cluster.bootstrap_servers()});
}

/// The source has the topic t. Each letter of a text stands for a record.
struct two_clusters : test::blocked_signals {
  explicit two_clusters(const std::string& version = "4.4")
      : source({.broker_version = version}), target({.broker_version = version, .seed = 2}) {
    source.create_topic("t", 1, {.configs = {{"retention.ms", "-1"}}});
  }

  /// Sets `printed`, `said` and `failure`.
  void run(const fake_cluster& cluster, words line) {
    line.insert(line.end(), {"-b", cluster.bootstrap_servers()});
    if (has_timeout) line.insert(line.end(), {"--timeout", "60"});
    const request wanted = parse_command_line(line);
    REQUIRE(wanted.run);
    const scratch_folder folder;
    const std::unique_ptr<std::FILE, int (*)(std::FILE*)> file{std::fopen(folder.at("out").c_str(), "wb"), std::fclose};
    output out(fileno(file.get()));
    interrupts interrupted;
    context work{out, interrupted};
    failure.clear();
    said = test::errors_of([&] {
      try {
        wanted.run(work);
      } catch (const std::exception& thrown) {
        failure = thrown.what();
      }
    });
    out.flush();
    printed = folder.read("out");
  }

  std::string try_copy(words line = {}) {
    line.insert(line.begin(), {"copy", "t", "--to-brokers", target.bootstrap_servers()});
    run(source, line);
    return failure;
  }
  void copy(const words& line = {}) { REQUIRE_THAT(try_copy(line), Catch::Matchers::Equals("")); }

  std::string read(const fake_cluster& cluster, const std::string& from = "oldest") {
    run(cluster, {"consume", "t", "-p", "0", "-e", "--read-committed", "-f", "%s", "-o", from});
    REQUIRE(failure.empty());
    return printed;
  }
  std::string unread(const std::string& group) {
    return read(target, std::to_string(target.committed_offset(group, "t", 0).value()));
  }

  void append(std::string_view letters, timestamp_ms time = -1) {
    for (const char each : letters)
      source.append("t", 0, {{.timestamp = time, .key = std::string(1, each), .value = std::string(1, each)}});
  }
  producer transaction(std::string_view letters) {
    producer writer({.bootstrap_servers = source.bootstrap_servers(), .transactional_id = "load"});
    writer.init_transactions();
    writer.begin();
    for (const char& each : letters) writer.send("t", std::string_view(&each, 1), std::string_view(&each, 1));
    return writer;
  }
  static void commit(const fake_cluster& cluster, const std::string& group, std::int64_t offset,
                     const std::string& metadata = "") {
    REQUIRE_FALSE(admin_of(cluster).alter_group_offsets(group, {{{"t", 0}, offset, 0, metadata}}).at(0).failure);
  }
  /// Whether a Produce request is for the target t.
  bool writes_records(const fake_request& one) {
    const std::string body = one.body_json();
    return body.find(R"("t")") != std::string::npos || body.find(target.topic_id("t")->str()) != std::string::npos;
  }
  /// Decides about the first request of this API after the target has got records.
  void after_records(api_key key, const fake_verdict& verdict) {
    target.control(
        key, [this, verdict](fake_request& one) { return target.end_offset("t", 0) > 0 ? verdict : one.pass(); }, 1);
  }

  fake_cluster source;
  fake_cluster target;
  bool has_timeout = true;
  std::string printed;
  std::string said;
  std::string failure;
};

}  // namespace kafka::cli
