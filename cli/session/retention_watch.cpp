// SPDX-License-Identifier: Apache-2.0
#include "cli/session/retention_watch.hpp"

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "cli/session/admin_session.hpp"
#include "cli/session/failures.hpp"
#include "cli/text/integer.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli {
namespace {

/// A pipe from a live topic has younger records, and needs no admin client.
constexpr timestamp_ms harmless_age_ms = 60'000;
constexpr timestamp_ms default_retention_ms = 604'800'000;

}  // namespace

retention_watch::retention_watch(const cluster_options& cluster, std::string topic, interrupts& interrupted)
    : cluster_(cluster),
      topic_(std::move(topic)),
      interrupted_(interrupted),
      kept_from_(wall_clock_now() - harmless_age_ms) {}

void retention_watch::ask() try {
  cluster_options brief = cluster_;
  brief.timeout = std::min<std::chrono::milliseconds>(brief.timeout, std::chrono::seconds(5));
  const auto described = admin_session(brief, interrupted_)->describe_configs({{.name = topic_}});
  throw_failure(described);
  std::map<std::string, std::string> settings;
  for (const config_entry& each : described.at(0).entries) settings[each.name] = each.value.value_or("");
  const auto retention = parse_count(settings["retention.ms"]);
  const bool expires = retention && settings["cleanup.policy"].find("delete") != std::string::npos &&
                       settings["message.timestamp.type"] != "LogAppendTime";
  kept_from_ = expires ? wall_clock_now() - *retention : 0;
  setting_ = "its retention.ms of " + settings["retention.ms"];
} catch (const error& failure) {
  // A user may be allowed to write, but not to read settings.
  kept_from_ = failure == client_errc::closed ? 0 : wall_clock_now() - default_retention_ms;
  setting_ = "Kafka's default retention.ms of 7 days (the topic's is unknown: " + failure.message() + ")";
}

void retention_watch::check() {
  if (is_due() && !std::exchange(has_asked_, true)) ask();
  if (!is_due()) return;
  kept_from_ = 0;
  print_warning("produce", "topic " + topic_ + " may delete records within minutes, because their timestamps are " +
                               "older than " + setting_ + "; to keep them, use kafka-cli configs set " + topic_ +
                               " retention.ms=-1");
}

}  // namespace kafka::cli
