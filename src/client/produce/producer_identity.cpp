// SPDX-License-Identifier: Apache-2.0
#include "client/produce/producer_identity.hpp"

#include <utility>

namespace kafka::client {

namespace {

/// Whether the error is about this client, and not about a temporary state of the broker.
bool is_definite(const error& why) noexcept {
  if (why.retriable()) return false;
  return why == broker_errc::cluster_authorization_failed ||
         why == broker_errc::transactional_id_authorization_failed || why == broker_errc::unsupported_version ||
         why == client_errc::unsupported_version || why == client_errc::authentication_failed;
}

}  // namespace

void producer_identity::step(request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  if (!wanted() || now < retry_at_) return;
  protocol::init_producer_id_request request;
  request.transactional_id.reset();
  request.transaction_timeout_ms = std::numeric_limits<std::int32_t>::max();
  outgoing sent;
  sent.from = owner::producer;
  sent.id = asked_ = next_id++;
  sent.request = std::move(request);
  sent.deadline = now + config_.request_timeout;
  out.push_back(std::move(sent));
}

bool producer_identity::on_reply(reply& answer, steady_time now) {
  if (answer.id != asked_ || asked_ == 0) return false;
  asked_ = 0;
  const auto* response = get_if<protocol::init_producer_id_response>(&answer.response);
  error why = answer.failure;
  if (!why && !response) why = {client_errc::malformed_response, "InitProducerId to " + answer.broker};
  if (!why && response->error_code != 0) {
    why = {static_cast<broker_errc>(response->error_code), "InitProducerId to " + answer.broker};
  }
  if (!why && response->producer_id < 0) {
    why = {client_errc::malformed_response,
           "InitProducerId to " + answer.broker + ": the response contains no producer id"};
  }
  asks_again_ = false;
  refusal_ = {};
  last_error_ = why;
  if (!why) {
    set(response->producer_id, response->producer_epoch);
    source_ = answer.connection;
    failures_ = 0;
    return true;
  }
  const backoff pause{config_.retry_backoff, config_.retry_backoff_max};
  retry_at_ = now + pause.wait(failures_++, random_);
  if (why == client_errc::unsupported_version) {
    why = why.with_context("the broker does not support idempotent producers; set enable.idempotence=false");
  }
  if (is_definite(why)) refusal_ = std::move(why);
  return true;
}

steady_time producer_identity::deadline() const noexcept {
  return wanted() ? retry_at_ : never;
}

}  // namespace kafka::client
