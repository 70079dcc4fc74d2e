// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <exception>
#include <string>

#include <kafka/acquired_records.hpp>

#include "client/engine/client_base.hpp"

namespace kafka::client {

/// What a share loop reports for the exception of a record's handler or dead letter.
[[nodiscard]] inline error error_of_attempt(const acquired_record& record, const std::exception_ptr& thrown) {
  const topic_partition partition{std::string(record.topic()), record.partition()};
  return error_of_handler(thrown).with_context("attempt " + std::to_string(record.attempt()) + " at offset " +
                                               std::to_string(record.offset()) + " of " + to_string(partition));
}

}  // namespace kafka::client
