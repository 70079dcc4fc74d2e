// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include <kafka/error.hpp>
#include <kafka/failure_policy.hpp>
#include <kafka/record.hpp>

namespace kafka::client {

using letter_callback = std::function<void(const error& failure)>;

/// The producer of a dead_letter_topic. Consumers know only this, so that they link no producer.
struct letter_writer {
  /// Never blocks. Calls `done` once, on any thread, and possibly inside the call.
  std::function<void(const message& letter, letter_callback done)> enqueue;
  /// While the result exists, an asynchronous producer that is destroyed goes on for a few seconds.
  std::function<std::shared_ptr<const void>()> hold = [] { return nullptr; };
};

/// Why a record is given up. Borrows.
struct letter_reason {
  std::string_view group;
  std::int32_t attempts = 0;
  /// May be null.
  std::exception_ptr thrown;
  /// Empty: the text of `thrown`.
  std::string_view text = {};
};

/// The dead letter of a record: a copy for `to.topic`, with further headers. Throws kafka::error (invalid_state) if the
/// record is itself a letter in that topic, because it would fail and be written again for ever.
[[nodiscard]] record make_letter(const dead_letter_topic& to, const record_view& failed, const letter_reason& why);
/// For a letter that was rejected with `failure`. Returns true if it was too large, and is now without its reason.
[[nodiscard]] bool shorten_letter(record& letter, const error& failure);
/// The error that ends a loop whose letter was rejected with `failure`.
[[nodiscard]] inline error letter_failure(const dead_letter_topic& to, const error& failure) {
  return failure.with_context("writing a dead letter to " + to.topic);
}
/// Writes a letter with `to.writer`, which must be set. `done` is called as by letter_writer::enqueue.
void write_letter(const dead_letter_topic& to, record letter, letter_callback done);

}  // namespace kafka::client
