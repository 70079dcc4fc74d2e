// SPDX-License-Identifier: Apache-2.0
#include "client/admin/item_operation.hpp"

#include <utility>

namespace kafka::client {

item_operation::item_operation(target where, std::size_t size)
    : admin_operation(size), where_(where), may_be_done_(size, false) {
  if (where_ == target::any_broker) return;
  // A controller applies a request as one change of at most 10,000 metadata records, and one item (such as a topic) may
  // need several records. So split a large call into requests of limited size, sent one at a time.
  set_weight_max(1000);
  ask_in_sequence();
}

std::optional<std::int32_t> item_operation::node_of(std::size_t) const {
  return where_ == target::any_broker ? any_node : controller_;
}

void item_operation::on_found(reply& answer, const items& wanted) {
  const auto* response = get_if<protocol::metadata_response>(&answer.response);
  if (!response) return;
  if (response->controller_id >= 0) controller_ = response->controller_id;
  const error none(broker_errc::not_controller,
                   "Metadata to " + answer.broker + ": the response contains no controller");
  for (const std::size_t item : wanted) controller_ ? go_on(item) : retry(item, none);
}

void item_operation::forget_node(std::size_t) {
  controller_.reset();
}

bool item_operation::on_unknown_outcome(const items& asked) {
  for (const std::size_t item : asked) may_be_done_[item] = true;
  return true;
}

bool item_operation::refuse_all(const items& asked, std::int16_t code, const std::optional<std::string>& message,
                                std::string context) {
  if (code == 0) return false;
  const auto errc = static_cast<broker_errc>(code);
  const error why(errc, with_message(std::move(context), message));
  if (errc == broker_errc::not_controller) controller_.reset();
  // The controller may still apply a change after it has responded with request_timed_out, so the outcome is unknown.
  if (errc == broker_errc::request_timed_out) on_unknown_outcome(asked);
  for (const std::size_t item : asked) why.retriable() ? retry(item, why) : refuse(item, why);
  return true;
}

bool item_operation::conclude(std::size_t item, std::int16_t code, const std::optional<std::string>& message,
                              std::string context) {
  if (!awaits_answer(item)) return false;
  const auto errc = static_cast<broker_errc>(code);
  const error why(errc, with_message(std::move(context), message));
  if (errc == broker_errc::not_controller) controller_.reset();
  if (errc == broker_errc::request_timed_out) may_be_done_[item] = true;
  const bool is_done = !why || (may_be_done_[item] && shows_done(item, errc));
  if (is_done) {
    on_done(item);
  } else if (why.retriable() && !is_answer(errc)) {
    retry(item, why);
  } else {
    complete(item, why);
  }
  return is_done;
}

}  // namespace kafka::client
