// SPDX-License-Identifier: Apache-2.0
#include "random/operations/operation_book.hpp"

#include <algorithm>
#include <boost/asio/error.hpp>

namespace kafka::test {
namespace {

void judge_time(operation& one) {
  const auto is_open_poll = [](const operation* other) { return other->role == role::poll && !other->is_complete; };
  if (one.role == role::poll && now() > one.began + slack && std::ranges::any_of(one.earlier, is_open_poll))
    broken("second-poll", {one.name, " waits together with an earlier poll"});
  if (now() <= one.due + slack) return;
  broken(one.promise, {one.name, " has not completed ", now() - one.due, " after it was due"});
  one.due = never;
}

void judge_result(const operation& one, std::error_code code) {
  if (one.is_trivial && code == client_errc::timed_out) broken("idle-timeout", {one.name, " had nothing to wait for"});
  if (one.role == role::poll && code == client_errc::invalid_state &&
      std::ranges::count(one.earlier, role::poll, &operation::role) == 0)
    broken("false-outcome", {one.name, " is rejected, but was the only poll"});
  if (one.role != role::close) return;
  // A second close keeps its own timeout, while the first goes on delivering.
  if (code == client_errc::timed_out && std::ranges::count(one.earlier, role::close, &operation::role) > 0) return;
  for (const operation* other : one.earlier) {
    if (!other->is_complete && other->role != role::close) broken("close-overtakes", {one.name, ", ", other->name});
  }
}

void hasten(operation& one, const char* promise) {
  if (one.due <= now()) return;
  one.due = now();
  one.promise = promise;
}

}  // namespace

operation_handler::operation_handler(operation& of, executor_type executor, std::shared_ptr<void> owned)
    : of_(&of), executor_(std::move(executor)), owned_(std::make_shared<std::shared_ptr<void>>(std::move(owned))) {
  of.handler = owned_;
}

void operation_handler::complete(boost::system::error_code code) const {
  note({of_->name, " completes: ", code.message()});
  if (of_->is_complete) broken("second-outcome", {of_->name});
  if (of_->is_starting) broken("completes-inside-call", {of_->name});
  if (code == boost::asio::error::operation_aborted && !of_->is_cancelled && !of_->is_aborted)
    broken("false-outcome", {of_->name, " was not cancelled"});
  judge_time(*of_);
  judge_result(*of_, code);
  of_->is_complete = true;
  of_->result = code;
}

operation& operation_book::add(int client, const std::string& name, role its_role, millis limit) {
  operation& one = operations_.emplace_back();
  one.name = joined({name, " #", operations_.size(), " of client ", client});
  one.earlier = open(client);
  one.client = client;
  one.role = its_role;
  one.due = now() + limit;
  note({one.name, limit == never ? "" : joined({" in ", limit})});
  return one;
}

std::vector<operation*> operation_book::open(int client) {
  std::vector<operation*> out;
  for (operation& one : operations_) {
    if (one.client == client && !one.is_complete) out.push_back(&one);
  }
  return out;
}

bool operation_book::has_open(int client, role wanted) {
  return std::ranges::any_of(open(client), [wanted](const operation* one) { return one->role == wanted; });
}

void operation_book::cancel(operation& one) {
  using boost::asio::cancellation_type;
  if (one.role == role::close || one.is_cancelled) return;
  note({one.name, " is cancelled"});
  one.is_cancelled = true;
  hasten(one, "ignored-cancellation");
  one.signal.emit(one_of({cancellation_type::terminal, cancellation_type::partial, cancellation_type::total}));
}

void operation_book::ended(int client, const char* promise) {
  for (operation* one : open(client)) {
    // A close that has begun may take its time.
    if (one->role != role::close) hasten(*one, promise);
  }
}

void operation_book::judge_waiting() {
  for (operation& one : operations_) {
    if (!one.is_complete) judge_time(one);
  }
}

void operation_book::judge_handlers() {
  for (const operation& one : operations_) {
    if (!one.handler.expired()) broken("handler-outlives-context", {one.name});
  }
}

}  // namespace kafka::test
