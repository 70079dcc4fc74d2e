// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <kafka/fake_cluster.hpp>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "random/operations/operation_book.hpp"

namespace kafka::test {

/// What the clients of one program share. For one strand.
struct operation_site {
  const fake_cluster& cluster;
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
};

/// One of the four asynchronous clients, which uses the topic `t`.
class async_client : public std::enable_shared_from_this<async_client> {
 public:
  explicit async_client(operation_site& site) : site_(site), number_(++site.clients_made) {}
  virtual ~async_client() = default;

  [[nodiscard]] int number() const { return number_; }
  /// Starts an operation that is allowed now, if there is one.
  virtual void start_any() = 0;
  virtual void close() = 0;
  /// Assigns a new client to this one, which gets another number.
  void assign_over();

 protected:
  virtual void replace() = 0;
  const operation& start(const char* name, role its_role, millis limit,
                         const std::function<void(operation_handler)>& initiate);
  [[nodiscard]] bool has_open(role wanted) const { return site_.book.has_open(number_, wanted); }

  operation_site& site_;

 private:
  int number_;
};

[[nodiscard]] std::shared_ptr<async_client> make_any_client(operation_site& site);

}  // namespace kafka::test
