// SPDX-License-Identifier: Apache-2.0
#include <kafka/transactional_processor.hpp>

#include "base/construct.hpp"
#include "base/process.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/facade/close_failure.hpp"
#include "client/facade/processor_clients.hpp"
#include "client/loops/processor/blocking_processor.hpp"
#include "client/runtime/inherited.hpp"

namespace kafka {

transactional_processor::transactional_processor(transactional_processor_config config)
    : loop_(bound_to_process(client::blocking_processor::make(std::move(config), client::processor_clients()))) {}
std::optional<transactional_processor> transactional_processor::create(transactional_processor_config config,
                                                                       error& failure) {
  return construct_or_report<transactional_processor>(failure, std::move(config));
}
transactional_processor::transactional_processor(transactional_processor&&) noexcept = default;
transactional_processor& transactional_processor::operator=(transactional_processor&&) noexcept = default;
transactional_processor::~transactional_processor() = default;

void transactional_processor::run(const any_handler& handler, std::stop_token stop, const error_handler& on_error) {
  client::throw_if_inherited(loop_->origin);
  const auto alive = loop_->shared_from_this();
  alive->run(handler, client::loop_options::of_call(std::move(stop), on_error));
}
transactional_processor_counts transactional_processor::counts() const noexcept {
  return loop_->counts();
}
consumer_metrics transactional_processor::metrics() const {
  return client::unless_inherited(loop_->origin, [&] { return loop_->metrics(); });
}
void transactional_processor::stop() noexcept {
  loop_->engine().stop_loops();
}
error transactional_processor::close(std::chrono::milliseconds timeout) {
  if (loop_->origin.is_inherited()) return client::inherited_client();
  const auto alive = loop_->shared_from_this();
  return alive->close(timeout);
}
void transactional_processor::close_for_guard(std::chrono::milliseconds timeout, bool /*is_unwinding*/) {
  if (!loop_ || loop_->origin.is_inherited()) return;
  const auto alive = loop_->shared_from_this();
  client::log_close_failure(alive->engine().config().log, "processor", alive->close(timeout));
}

// --- without exceptions

void transactional_processor::run(const any_handler& handler, error& failure, const std::stop_token& stop,
                                  const error_handler& on_error) {
  call_or_report(failure, [&] { run(handler, stop, on_error); });
}

}  // namespace kafka
