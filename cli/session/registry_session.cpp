// SPDX-License-Identifier: Apache-2.0
#include "cli/session/registry_session.hpp"

#include <algorithm>
#include <utility>

#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {

registry_session::registry_session(const cluster_options& cluster, const registry_options& options,
                                   interrupts& interrupted, need needed)
    : cluster_(cluster), options_(options), interrupted_(interrupted), needed_(needed), is_read_(options.is_off) {
  if (options.url && needed == need::result) (void)required();
}

bool registry_session::exists() {
  if (std::exchange(is_read_, true)) return client_.has_value();
  std::chrono::milliseconds timeout = cluster_.timeout;
  if (needed_ == need::check) timeout = std::min<std::chrono::milliseconds>(timeout, std::chrono::seconds(5));
  // As for brokers, one URL must fail early enough to try another. Commands decide when to ask again for a missing id.
  registry::config config{.api_timeout = timeout, .request_timeout = timeout * 2 / 5, .missing_id_ttl = {}};
  if (needed_ == need::result)
    config.log = [](log_level, std::string_view line) { notice("kafka-cli: warning: " + std::string(line)); };
  load_options from{.texts = &cluster_.texts->by_path, .winning = overriding_properties(cluster_)};
  if (options_.url) from.winning.push_back({"schema.registry.url", *options_.url});
  const std::string file = properties_file_of(cluster_);
  std::unique_lock lock(cluster_.texts->mutex);
  const error failure =
      file.empty() ? registry::set_properties(config, from.winning) : registry::load_properties(file, config, from);
  lock.unlock();
  if (failure) throw usage_error(failure.cause());
  if (config.url.empty()) return false;
  try {
    client_.emplace(config);
  } catch (const error& wrong) {
    throw usage_error(wrong.cause());
  }
  return true;
}

registry::client& registry_session::required() {
  if (!exists() || !client_)
    throw usage_error(
        "a schema registry is required: use --registry URL, or set schema.registry.url in the properties");
  return *client_;
}

}  // namespace kafka::cli
