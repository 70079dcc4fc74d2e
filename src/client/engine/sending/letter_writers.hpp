// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string>
#include <utility>

#include <kafka/failure_policy.hpp>

#include "client/engine/producer_engine.hpp"
#include "client/progress/letter.hpp"

namespace kafka::client {

/// Writes with this producer, but does not keep it alive.
[[nodiscard]] inline std::shared_ptr<const letter_writer> writer_of(const std::shared_ptr<producer_engine>& engine) {
  return std::make_shared<letter_writer>(
      letter_writer{[weak = std::weak_ptr(engine)](const message& letter, letter_callback done) {
        const auto alive = weak.lock();
        if (!alive) return done({client_errc::closed, "the producer was destroyed"});
        alive->enqueue(
            letter, [done = std::move(done)](const delivery_result& result) { done(result.error()); },
            limit_of_operations(alive->config()));
      }});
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
