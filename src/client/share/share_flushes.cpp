// SPDX-License-Identifier: Apache-2.0
#include "client/share/share_flushes.hpp"

#include <algorithm>
#include <string>
#include <utility>

namespace kafka::client {

void share_flushes::add_letter_flush(operation_id operation, steady_time until) {
  letter_flushes_.push_back({operation, until});
  failed_letters_ = abandoned_records::failed_letters::repeat;
}

void share_flushes::step() {
  if (empty()) return;
  if (expects_records()) {
    for (auto& [broker, session] : sessions_) session.watch_fetch();
  } else {
    number_new_flushes();
  }
  if (!flushes_.empty()) complete_flushes();
  if (!letter_flushes_.empty()) complete_letter_flushes();
}

bool share_flushes::expects_records() const noexcept {
  if (!context_.member_state->is_stopping) return false;
  return std::ranges::any_of(sessions_, [](const auto& one) { return one.second.is_fetching(); });
}

std::optional<std::int32_t> share_flushes::broker_delaying(std::uint64_t number) const noexcept {
  for (const auto& [broker, session] : sessions_) {
    if (session.acknowledgements().delays_flush(number)) return broker;
  }
  return std::nullopt;
}

void share_flushes::number_new_flushes() {
  if (flushes_.empty() || flushes_.back().number != 0) return;
  ++context_.flushes;
  // The new ones are at the end, and there may be many older ones.
  for (auto one = flushes_.end(); one != flushes_.begin();) {
    --one;
    if (one->number != 0) break;
    one->number = context_.flushes;
  }
}

void share_flushes::complete_flushes() {
  std::vector<operation_id> confirmed;
  for (const waiting_flush& one : flushes_) {
    // Whatever delays a flush also delays the later ones.
    if (one.number == 0 || broker_delaying(one.number)) break;
    confirmed.push_back(one.operation);
  }
  for (const operation_id operation : flushes_.due(context_.now, std::move(confirmed))) {
    std::uint64_t number = flushes_.take(operation).number;
    if (number == 0) number = ++context_.flushes;
    error result;
    if (const auto broker = broker_delaying(number)) {
      result = {client_errc::timed_out,
                "broker " + std::to_string(*broker) + " has not confirmed all acknowledgements yet"};
    }
    context_.out.flushes.emplace_back(operation, std::move(result));
  }
  context_.schedule_step(flushes_.deadline());
}

void share_flushes::complete_letter_flushes() {
  const auto failed = std::exchange(failed_letters_, abandoned_records::failed_letters::leave);
  bool is_busy = expects_records();
  for (auto& [broker, session] : sessions_) {
    if (session.ledger().write_abandonment_letters(abandoned_, failed)) is_busy = true;
  }
  std::erase_if(letter_flushes_, [&](const letter_flush& one) {
    if (is_busy && !context_.due_or_schedule(one.until)) return false;
    context_.out.flushes.emplace_back(one.operation, error());
    return true;
  });
}

}  // namespace kafka::client
