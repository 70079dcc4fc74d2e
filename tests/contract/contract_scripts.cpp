// SPDX-License-Identifier: Apache-2.0
// Asks a real broker and the embedded cluster the same questions and compares the answers field by field.
#include <algorithm>
#include <cstdio>
#include <exception>
#include <string>
#include <string_view>
#include <vector>

#include "contract/scripts.hpp"
#include "fake/broker_versions.hpp"

namespace {

using namespace kafka;
using namespace kafka::contract;

constexpr const char* usage =
    "usage: contract_scripts --list | --settings [API...] | HOST:PORT VERSION [API...]\n"
    "--list      the names of the APIs that there are scripts for\n"
    "--settings  the broker configuration that the scripts expect, one KEY=VALUE a line\n"
    "Otherwise runs the scripts (of the named APIs) in the lowest and the highest version that both clusters speak.\n"
    "VERSION is the broker's. OffsetExpiry in place of the APIs runs a script that needs a broker of its own.\n";

/// What the scripts expect of both clusters.
const std::map<std::string, std::string> settings_of_brokers = {
    {"allow.everyone.if.no.acl.found", "true"},
    {"authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer"},
    {"group.consumer.heartbeat.interval.ms", "5000"},
    {"group.consumer.max.size", "3"},
    {"group.initial.rebalance.delay.ms", "0"},
    {"group.max.size", "3"},
    {"offsets.topic.num.partitions", "8"},
    {"producer.id.expiration.check.interval.ms", "500"},
    {"producer.id.expiration.ms", "30000"},
    {"transaction.remove.expired.transaction.cleanup.interval.ms", "500"},
    {"transactional.id.expiration.ms", "30000"},
};

bool is_offset_expiry(const std::vector<std::string_view>& wanted) {
  return wanted.size() == 1 && wanted[0] == "OffsetExpiry";
}

std::map<std::string, std::string> settings_for(const std::vector<std::string_view>& wanted) {
  auto out = settings_of_brokers;
  out["offsets.retention.check.interval.ms"] = is_offset_expiry(wanted) ? "500" : "86400000";
  return out;
}

std::vector<script> all_scripts() {
  std::vector<script> out;
  for (const auto part : {topic_scripts(), admin_scripts(), access_scripts(), broker_scripts(), record_scripts(),
                          group_scripts(), offset_scripts(), share_scripts(), transaction_scripts()}) {
    out.insert(out.end(), part.begin(), part.end());
  }
  return out;
}

void run(stage& on, const script& one) {
  const auto versions = on.versions(one.api);
  if (versions.empty()) return;
  std::vector<std::int16_t> ends{versions.front()};
  if (versions.size() > 1) ends.push_back(versions.back());
  for (const std::int16_t version : ends) {
    on.begin(std::string(to_string(one.api)) + std::to_string(version));
    one.run(on, version);
  }
}

int report(const findings& found) {
  for (const std::string& line : found.differences) std::printf("%s\n", line.c_str());
  std::size_t versions = 0;
  for (const auto& [key, asked] : found.versions) versions += asked.size();
  std::printf("%zu answers: %zu APIs in %zu versions, %zu kinds of refusals; %zu differences\n", found.answers,
              found.versions.size(), versions, found.refusals.size(), found.differences.size());
  return found.differences.empty() ? 0 : 1;
}

int compare(const std::string& address, const std::string& version, const std::vector<std::string_view>& wanted) {
  fake_cluster_options options;
  const std::string release = version.substr(0, version.find('.', version.find('.') + 1));
  if (fake::versions_like(release)) options.broker_version = release;  // otherwise the newest that is known
  options.broker_configs = settings_for(wanted);
  stage on(address, options);
  if (is_offset_expiry(wanted)) run(on, offset_expiry_script());
  for (const script& one : all_scripts()) {
    const bool is_wanted =
        wanted.empty() || std::find(wanted.begin(), wanted.end(), to_string(one.api)) != wanted.end();
    if (is_wanted) run(on, one);
  }
  return report(on.found());
}

}  // namespace

int main(int count, char** words) {
  const std::vector<std::string_view> given(words + 1, words + count);
  try {
    if (given.size() == 1 && given[0] == "--list") {
      for (const script& one : all_scripts()) std::printf("%s\n", std::string(to_string(one.api)).c_str());
      return 0;
    }
    if (!given.empty() && given[0] == "--settings") {
      for (const auto& [key, value] : settings_for({given.begin() + 1, given.end()}))
        std::printf("%s=%s\n", key.c_str(), value.c_str());
      return 0;
    }
    if (given.size() >= 2) {
      return compare(std::string(given[0]), std::string(given[1]), {given.begin() + 2, given.end()});
    }
  } catch (const std::exception& problem) {
    std::fprintf(stderr, "contract_scripts: %s\n", problem.what());
    return 1;
  }
  std::fputs(usage, stderr);
  return 2;
}
