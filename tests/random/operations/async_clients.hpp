// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "random/frame/client_watch.hpp"
#include "random/operations/operation_book.hpp"
#include "random/operations/polled_records.hpp"

namespace kafka::test {

/// What the clients of one program share. For one strand.
struct operation_site {
  const program_cluster& cluster;
  std::string bootstrap_servers = cluster.bootstrap_servers();
  boost::asio::any_io_executor executor = {};
  /// Where handlers run.
  boost::asio::any_io_executor strand = {};
  operation_book book = {};
  /// Whether each handler keeps its client alive.
  bool handlers_own_clients = false;
  int clients_made = 0;
  /// Operations that create a topic, with its name.
  std::vector<std::pair<const operation*, std::string>> creations = {};
  /// One for each consumer that there has been.
  std::vector<std::shared_ptr<polled_records>> polled = {};
};

/// One of the four asynchronous clients, which uses the topic `t`.
class async_client : public std::enable_shared_from_this<async_client> {
 public:
  explicit async_client(operation_site& site) : site_(site), number_(++site.clients_made) {}
  virtual ~async_client() = default;

  [[nodiscard]] int number() const { return number_; }
  /// Starts an operation that is allowed now, if there is one.
  virtual void start_any() = 0;
  /// Judges the metrics, and starts async_instance_id.
  virtual void inspect() = 0;
  virtual void close() = 0;
  /// Assigns a new client to this one, which gets another number.
  void assign_over();

 protected:
  virtual void replace() = 0;
  /// For a new client, which is watched from now on.
  [[nodiscard]] connection_config watched_connection();
  template <class Client>
  void inspect_client(Client& client) {
    watch_->judge_metrics(client.metrics());
    const millis timeout = up_to(6s);
    start("async_instance_id", role::any, timeout, [&](operation_handler done) {
      done.on_id = watch_->expect_id(timeout);
      client.async_instance_id(timeout, std::move(done));
    });
  }
  operation& start(const char* name, role its_role, millis limit,
                   const std::function<void(operation_handler)>& initiate);
  [[nodiscard]] bool has_open(role wanted) const { return site_.book.has_open(number_, wanted); }

  operation_site& site_;

 private:
  int number_;
  std::unique_ptr<client_watch> watch_;
};

[[nodiscard]] std::shared_ptr<async_client> make_any_client(operation_site& site);

}  // namespace kafka::test
