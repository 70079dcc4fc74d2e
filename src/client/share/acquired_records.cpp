// SPDX-License-Identifier: Apache-2.0
// The functions of <kafka/acquired_records.hpp>. They only change a share_lease, and share_ledger does the rest.
#include <kafka/acquired_records.hpp>

#include <utility>

#include "client/share/share_lease.hpp"

namespace kafka {

std::string_view to_string(decision what) noexcept {
  if (what == decision::accept) return "accept";
  if (what == decision::release) return "release";
  if (what == decision::renew) return "renew";
  return "reject";
}

int acquired_record::attempt() const noexcept {
  return lease_->attempt;
}

bool acquired_record::is_lost() const noexcept {
  return lease_->is_lost || lease_->member_state().is_closed;
}

bool acquired_record::decide(decision what) const noexcept {
  if (what < decision::accept || what > decision::reject) return false;
  if (what == decision::release && is_in_loop_) return retry();
  return lease_->acknowledge(offset(), 1, static_cast<client::record_state>(what));
}

bool acquired_record::retry() const noexcept {
  return lease_->acknowledge(offset(), 1, client::record_state::retry);
}

void acquired_record::renew() const noexcept {
  lease_->wants_renewal = true;
  lease_->notify_ledger();
}

acquired_records& acquired_records::operator=(acquired_records&& other) noexcept {
  acquired_records ending(std::move(other));
  std::swap(records_, ending.records_);
  parts_.swap(ending.parts_);
  views_.swap(ending.views_);
  return *this;
}

acquired_records::~acquired_records() {
  for (const part& one : parts_)
    one.lease->acknowledge(one.first_offset, one.count, client::record_state::implicit_release);
}

void acquired_records::accept_all() const noexcept {
  for (const part& one : parts_) one.lease->acknowledge(one.first_offset, one.count, client::record_state::accept);
}

}  // namespace kafka
