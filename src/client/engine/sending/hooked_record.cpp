// SPDX-License-Identifier: Apache-2.0
#include "client/engine/sending/hooked_record.hpp"

#include "client/runtime/guarded.hpp"

void kafka::header_list::add(std::string_view key, std::string_view value) {
  entries_.emplace_back(key, value);
}

namespace kafka::client {

record_watch::~record_watch() {
  if (!observer_) return;
  const error why(client_errc::cancelled, "the send was cancelled");
  report({.failure = &why});
}

void record_watch::report(const record_observation& outcome) noexcept {
  if (const record_observer observer = std::exchange(observer_, nullptr)) {
    guarded(*log_, "a record observer", [&] { observer(outcome); });
  }
}

void record_watch::deliver(const delivery_result& result) {
  // This report has an effect only for a record that never got into a batch. For all other records, the engine has
  // already given the observer a more detailed outcome, and report() does nothing.
  if (!result) report({.failure = &result.error()});
  if (done_) done_(result);
}

hooked_record::hooked_record(const send_hook& hook, const std::shared_ptr<const log_handler>& log,
                             const message& original, delivery_callback* own, send_permit& permit)
    : record(original), done(own ? std::exchange(*own, nullptr) : nullptr) {
  record_observer observer;
  bool has_returned = false;
  guarded(*log, "on_send", [&] {
    observer = hook(original, added_);
    has_returned = true;
  });
  if (observer) {
    auto made = std::make_shared<record_watch>(std::move(observer), log, std::move(done));
    watch = made.get();
    done = [made = std::move(made)](const delivery_result& result) { made->deliver(result); };
  }
  permit.watch = watch;
  if (!has_returned || added_.entries_.empty()) return;
  headers_.reserve(original.headers.size() + added_.entries_.size());
  for (const header& one : original.headers) headers_.push_back(one);
  for (const auto& [key, value] : added_.entries_) headers_.push_back({key, value});
  record.headers = headers_;
}

void hooked_record::reject(const error& why) noexcept {
  if (watch && done) watch->report({.failure = &why});
}

}  // namespace kafka::client
