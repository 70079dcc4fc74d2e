// SPDX-License-Identifier: Apache-2.0
#include "client/share/dead_letter.hpp"

#include <algorithm>

namespace kafka::client {

namespace {

std::string reason_of(const std::exception_ptr& thrown, bool is_rejected) {
  if (!thrown) return is_rejected ? "the handler rejected the record" : "the handler released the record";
  try {
    std::rethrow_exception(thrown);
  } catch (const std::exception& known) {
    return known.what();
  } catch (...) {
    return "the handler threw";
  }
}

}  // namespace

void dead_letter::check(const dead_letter_options& options, bool has_handler) {
  if (options.topic.empty() || options.attempts < 1 || !has_handler)
    throw error(client_errc::invalid_argument, "dead letters need a topic, a number of attempts and a handler");
}

dead_letter::dead_letter(const dead_letter_options& options, const acquired_record& record)
    : options_(options), record_(record), lease_(*record.lease_) {
  // Brokers allow no limit below 2.
  const int last = std::max(2, options.attempts);
  if (auto& known = lease_.from->link->last_delivery; known != last) known = last;
  acknowledged undecided = acknowledged::not_yet;
  lease_.state_of(record.offset()).compare_exchange_strong(undecided, acknowledged::guarded);
}

bool dead_letter::is_due(const std::exception_ptr& thrown) {
  auto& state = lease_.state_of(record_.offset());
  const bool fails_by_itself = thrown || lease_.letter;
  if (state.compare_exchange_strong(state_, fails_by_itself ? acknowledged::releasing : acknowledged::not_yet)) {
    if (!fails_by_itself) return false;
    state_ = acknowledged::releasing;
  }
  // Closing has released the record while the handler ran. If that was its last delivery, only the letter can save it.
  const bool is_taken = state_ < acknowledged::guarded;
  if (is_taken && !(fails_by_itself && lease_.from->link->is_closed)) return false;
  if (lease_.letter || state_ == acknowledged::rejecting || lease_.attempt >= options_.attempts) {
    reason_ = lease_.letter ? lease_.letter->reason : reason_of(thrown, state_ == acknowledged::rejecting);
    return true;
  }
  if (is_taken) return false;
  if (lease_.attempt + 1 == options_.attempts) {
    lease_.keep(record_.offset(), state_, std::nullopt);
  } else if (state.compare_exchange_strong(state_, thrown ? acknowledged::not_yet : acknowledged::retry)) {
    lease_.announce();  // whoever catches what was thrown decides
  }
  return false;
}

message dead_letter::to_message() {
  partition_ = std::to_string(record_.partition());
  offset_ = std::to_string(record_.offset());
  attempt_ = std::to_string(record_.attempt());
  headers_.clear();
  for (const header& own : record_.headers()) headers_.push_back(own);
  headers_.insert(headers_.end(), {{"__dlq.errors.topic", record_.topic()},
                                   {"__dlq.errors.partition", partition_},
                                   {"__dlq.errors.offset", offset_},
                                   {"__dlq.errors.group", options_.group},
                                   {"__dlq.errors.delivery.count", attempt_},
                                   {"__dlq.errors.message", reason_}});
  return {.topic = options_.topic, .key = record_.key(), .value = record_.value(), .headers = headers_};
}

void dead_letter::on_written(const error& failure) {
  const bool is_held = state_ > acknowledged::guarded;
  if (!failure) {
    if (is_held && lease_.state_of(record_.offset()).compare_exchange_strong(state_, acknowledged::reject))
      lease_.announce();
    return;
  }
  const int writes = lease_.letter ? lease_.letter->writes + 1 : 1;
  const bool is_kept = is_held && lease_.keep(record_.offset(), state_, unwritten_letter{reason_, failure, writes});
  throw failure.with_context("the dead letter for " + options_.topic + " is not written, and the record " +
                             (is_kept ? "stays locked" : "was released by closing"));
}

}  // namespace kafka::client
