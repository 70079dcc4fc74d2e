// SPDX-License-Identifier: Apache-2.0
// The application's part in making connections: sockets, names, certificates, passwords.
#pragma once

#include <memory>
#include <mutex>

#include <librdkafka/rdkafka.h>

namespace kafka::net {
struct connection_options;
}

namespace kafka::rdkafka {

/// Look-ups of names may outlive their client. They call the application only under this lock, and only until it is
/// closed.
struct lookup_gate {
  std::mutex mutex;
  bool is_closed = false;
};

void use_callbacks(rd_kafka_t& client, const std::shared_ptr<lookup_gate>& lookups, net::connection_options& options);

}  // namespace kafka::rdkafka
