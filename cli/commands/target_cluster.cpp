// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/target_cluster.hpp"
#include "cli/text/notice.hpp"

#include <cstdio>

namespace kafka::cli {

std::string describe_target(admin_session& admin) {
  const cluster_description cluster = admin->describe_cluster();
  std::string text = "cluster " + (cluster.cluster_id.empty() ? "without an ID" : cluster.cluster_id);
  std::string_view before = " at ";
  for (const node& each : cluster.brokers) {
    text += before;
    text += each.host + ":" + std::to_string(each.port);
    before = ", ";
  }
  return text;
}

void run_on_named_cluster(const cluster_options& options, context& work, const std::function<void(context&)>& run) {
  {
    admin_session admin(options, work.interrupted);
    notice(describe_target(admin));
  }
  try {
    run(work);
  } catch (const error& failure) {
    if (work.interrupted && failure == client_errc::closed) {
      std::fprintf(stderr, "kafka-cli: %s: interrupted: it is not known whether the change was applied\n",
                   work.command.c_str());
    }
    throw;
  }
}

}  // namespace kafka::cli
