// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <vector>

#include "client/admin/operation.hpp"

namespace kafka::client {

/// An admin call that sends the same request to every broker, because each broker reports only its own state. The
/// result names the brokers that failed. Of the items that admin_operation tracks and retries separately, item 0 is the
/// Metadata request that lists the brokers, and every further item is the request to one broker.
class broker_sweep : public admin_operation {
 protected:
  /// `only` has the ids of the brokers that get the request. If it is empty, all brokers do.
  explicit broker_sweep(std::vector<std::int32_t> only = {});

  [[nodiscard]] virtual any_request ask_broker() const = 0;
  /// Collects the data in a broker's response, or returns the response's error. After a retriable error, the request is
  /// sent again.
  [[nodiscard]] virtual error take(reply& answer, std::int32_t broker) = 0;

  /// The brokers whose request failed or did not finish, sorted by id. Brokers that have left the cluster are omitted.
  [[nodiscard]] std::vector<broker_failure> failures(const error& unfinished) const;
  [[nodiscard]] bool has_items() const final { return size() > 1; }

 private:
  struct known_broker {
    node who;
    /// The broker was missing from a later Metadata response.
    bool gone = false;
  };

  std::optional<std::int32_t> node_of(std::size_t item) const final;
  /// Gives each item a different number, because admin_operation only combines items with the same number in one
  /// request.
  [[nodiscard]] std::size_t turn_of(std::size_t item) const final { return item; }
  question ask(const items& asked) final;
  void on_answer(reply& answer, const items& asked) final;
  /// Called when the request to a broker has failed. Repeats the Metadata request, because that broker may have left
  /// the cluster.
  void forget_node(std::size_t item) final;
  void on_metadata(const protocol::metadata_response& response);
  void add(node who, error why = {});

  std::vector<std::int32_t> only_;
  /// `brokers_[i]` is the broker of item `i + 1`.
  std::vector<known_broker> brokers_;
};

}  // namespace kafka::client
