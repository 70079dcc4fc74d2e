// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string>
#include <utility>

#include <kafka/failure_policy.hpp>

#include "base/process.hpp"
#include "client/engine/producer_engine.hpp"
#include "client/progress/letter.hpp"
#include "client/runtime/inherited.hpp"

namespace kafka::client {

/// Writes with this producer, but does not keep it alive.
[[nodiscard]] inline std::shared_ptr<const letter_writer> writer_of(const std::shared_ptr<producer_engine>& engine) {
  const auto enqueue = [weak = std::weak_ptr(engine), origin = process_origin()](const message& letter,
                                                                                 letter_callback done) {
    if (origin.is_inherited()) return done(inherited_client());
    // A producer that is destroyed, or whose executor is, drops the callbacks that it has only posted.
    const std::shared_ptr<letter_callback> once(new letter_callback(std::move(done)), [](letter_callback* left) {
      if (const std::unique_ptr<letter_callback> owned(left); *owned)
        (*owned)({client_errc::closed, "the producer was destroyed"});
    });
    const auto finish = [once](const delivery_result& result) { std::exchange(*once, nullptr)(result.error()); };
    const auto alive = weak.lock();
    if (!alive) return;
    send_permit permit = alive->admit();
    permit.is_letter = true;
    alive->enqueue(permit, letter, finish, limit_of_operations(alive->config()));
  };
  const auto hold = [weak = std::weak_ptr(engine), origin = process_origin()] {
    const auto alive = origin.is_inherited() ? nullptr : weak.lock();
    return alive ? alive->holds().add() : nullptr;
  };
  return std::make_shared<letter_writer>(letter_writer{enqueue, hold});
}

/// What dead_letters_to does for both producers.
[[nodiscard]] inline dead_letter_topic letters_to(const std::shared_ptr<producer_engine>& engine, std::string topic,
                                                  letter_headers headers) {
  if (topic.empty()) throw error(client_errc::invalid_argument, "dead letters need a topic");
  if (engine->config().acks == acks::none || !engine->config().transactional_id.empty()) {
    throw error(client_errc::invalid_argument,
                "a producer with acks=0 or a transactional.id could lose a dead letter whose record is committed");
  }
  return {std::move(topic), headers, writer_of(engine)};
}

}  // namespace kafka::client
