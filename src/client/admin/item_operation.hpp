// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "client/admin/operation.hpp"

namespace kafka::client {

/// An admin call whose requests all go to the controller, or all to any broker. Derived classes define the requests and
/// interpret the responses.
class item_operation : public admin_operation {
 protected:
  enum class target : std::uint8_t { any_broker, controller };

  item_operation(target where, std::size_t size);

  /// Whether `code` is the error that a retry gets if an earlier request has already made the change. Such an error
  /// counts as success if the outcome of an earlier request is unknown.
  [[nodiscard]] virtual bool shows_done(std::size_t /*item*/, broker_errc /*code*/) const { return false; }
  /// Whether this error is final for an item, although it is retriable for producers and consumers. For example, a
  /// producer waits for an unknown topic to be created, but an admin call reports that the topic does not exist.
  [[nodiscard]] virtual bool is_answer(broker_errc code) const {
    return code == broker_errc::unknown_topic_or_partition;
  }

  /// Called by conclude() when the request has succeeded for `item`. By default, that completes the item.
  virtual void on_done(std::size_t item) { complete(item); }

  /// Applies the broker's result for one item: completes the item, or schedules a retry if that may help. `context` is
  /// put before `message` in the error. Returns whether the item has succeeded.
  bool conclude(std::size_t item, std::int16_t code, const std::optional<std::string>& message, std::string context);
  /// Applies the top-level error code of a response to all items in `asked`, which are retried or fail. Returns false,
  /// and does nothing, if `code` is 0.
  bool refuse_all(const items& asked, std::int16_t code, const std::optional<std::string>& message,
                  std::string context);
  /// Whether an earlier request may have made this item's change, although that request timed out or got no response.
  [[nodiscard]] bool may_be_done(std::size_t item) const { return may_be_done_[item]; }

  std::optional<std::int32_t> node_of(std::size_t item) const override;
  void on_found(reply& answer, const items& wanted) override;
  void forget_node(std::size_t item) final;
  bool on_unknown_outcome(const items& asked) final;

 private:
  target where_;
  std::optional<std::int32_t> controller_;
  std::vector<bool> may_be_done_;
};

}  // namespace kafka::client
