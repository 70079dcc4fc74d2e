// SPDX-License-Identifier: Apache-2.0
#include "client/share/abandoned_records.hpp"

#include <string>

#include "client/share/share_attempt.hpp"

namespace kafka::client {

namespace {

constexpr std::string_view without_letter = "without writing to the dead-letter topic";

}  // namespace

bool abandoned_records::save(share_lease& lease, std::int64_t first, bool retries) {
  const dead_letter_topic& to = context_.config.on_failure.dead_letters;
  letter_reason why{context_.config.group_id, lease.attempt, nullptr,
                    "the consumer stopped on a delivery that may be the record's last"};
  if (const auto& own = lease.letter) why = {why.group, why.attempts, own->thrown, own->thrown ? "" : own->reason};
  lease.copies.resize(lease.states.size());
  if (lease.letter && lease.letter->write && lease.letter->write->state != letter_state::failed)
    lease.copies[0] = lease.letter->write;
  bool is_writing = false;
  for (const record_view& one : records(std::vector{lease.records_from(first, SIZE_MAX)})) {
    auto& copy = lease.copies[static_cast<std::size_t>(one.offset() - lease.first_offset)];
    if (!copy || (retries && copy->state == letter_state::failed))
      copy = start_letter(lease.from->link, to, one, why, [](const error&) {});
    is_writing = is_writing || copy->state == letter_state::in_flight;
  }
  return is_writing;
}

void abandoned_records::add_waiting(const std::shared_ptr<share_lease>& lease, std::int64_t first) {
  if (!lease->may_be_last()) return;
  if (context_.config.on_failure.dead_letters.writer) {
    save(*lease, first, true);
    for (std::int64_t at = first; at <= lease->last_offset(); ++at)
      letters_.push_back({lease, at, lease->copies[static_cast<std::size_t>(at - lease->first_offset)]});
  } else if (lease->letter) {
    report(*lease, first, first, without_letter, lease->letter->failure);
  } else {
    report(*lease, first, lease->last_offset(),
           lease->kept == kept_for::nothing ? "before the application has received it"
                                            : "although no handler has finished it");
  }
}

void abandoned_records::add_running(const share_lease& lease, std::int64_t first, std::int64_t last) {
  if (!lease.may_be_last()) return;
  if (lease.letter) return report(lease, first, last, without_letter, lease.letter->failure);
  report(lease, first, last, "while a handler or a write to the dead-letter topic is in progress");
}

bool abandoned_records::collect(bool gives_up) {
  std::erase_if(letters_, [&](const awaited_letter& one) {
    const letter_state state = one.write->state;
    if (state == letter_state::in_flight && !gives_up) return false;
    if (state != letter_state::written) {
      report(*one.lease, one.offset, one.offset, without_letter,
             state == letter_state::failed
                 ? one.write->failure
                 : error(client_errc::timed_out, "the write is still in flight").with_outcome(write_outcome::unknown));
    }
    return true;
  });
  return letters_.empty();
}

void abandoned_records::report(const share_lease& lease, std::int64_t first, std::int64_t last, std::string_view how,
                               const error& cause) {
  const std::string offsets = first == last ? "offset " + std::to_string(first)
                                            : "offsets " + std::to_string(first) + " to " + std::to_string(last);
  const std::string what =
      "closing the consumer releases " + offsets + " of " + to_string(lease.from->partition()) +
      " on delivery attempt " + std::to_string(lease.deliveries) + ", which may be the last" +
      (context_.link->known_limit() != 0 ? ", " : " because share.delivery.count.limit is unknown, ") +
      std::string(how);
  const error lost = cause ? cause.with_context(what) : error(client_errc::closed, what);
  context_.out.log.push_back({log_level::error, lost.message()});
  if (first_report_) {
    further_records_ += last - first + 1;
  } else {
    first_report_ = lost.with_partition(lease.from->partition());
  }
}

error abandoned_records::failure() const {
  if (further_records_ == 0) return first_report_;
  return first_report_.with_context("the log names " + std::to_string(further_records_) + " more like this");
}

}  // namespace kafka::client
