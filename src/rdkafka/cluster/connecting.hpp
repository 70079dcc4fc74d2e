// SPDX-License-Identifier: Apache-2.0
// How the connections of a client are made: sockets, names, certificates, passwords.
#pragma once

#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include <librdkafka/rdkafka.h>

#include <kafka/types.hpp>

#include "base/time.hpp"
#include "net/resolve.hpp"

namespace kafka::net {
struct connection_options;
class tls_context;
}  // namespace kafka::net

namespace kafka::rdkafka {

/// Shared by all runtimes of a client, and by lookups of names, which may outlive it. Thread-safe.
class connector : public std::enable_shared_from_this<connector> {
 public:
  /// Reads the client's certificates and keys. Throws kafka::error.
  explicit connector(rd_kafka_t& client);

  void prepare(net::connection_options& options);
  /// What client.dns.lookup makes of a bootstrap server. May wait for a name server.
  [[nodiscard]] std::vector<node> bootstrap_names(const node& server);
  /// Waits for lookups that are inside the application's callback. No later one calls it.
  void end();

 private:
  struct known_name {
    net::resolution found;
    steady_time until;
  };

  /// `peer`: `host:port`.
  [[nodiscard]] net::resolution ask_application(const std::string& peer, int family);
  [[nodiscard]] net::resolution look_up(const std::string& name, const net::resolve_function& ask);

  rd_kafka_t& client_;
  const std::shared_ptr<const net::tls_context> tls_;
  const std::chrono::milliseconds address_lifetime_;
  std::mutex mutex_;  // guards what follows
  std::condition_variable returned_;
  int callbacks_ = 0;  // that run now
  bool is_over_ = false;
  std::map<std::string, known_name> known_;
};

}  // namespace kafka::rdkafka
