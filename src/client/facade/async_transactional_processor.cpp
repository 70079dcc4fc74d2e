// SPDX-License-Identifier: Apache-2.0
// The asynchronous interface of processor_session.
#include <kafka/async.hpp>
#include <utility>

#include "base/construct.hpp"
#include "client/async/async_operation.hpp"
#include "client/loops/processor/async_processor_run.hpp"

namespace kafka::async {

namespace {

using client::processor_session;

processor_session::producer_factory producers_on(const boost::asio::any_io_executor& executor) {
  return [executor](const producer_config& config) {
    return client::make_engine_on<client::producer_engine>(executor, config);
  };
}

/// As the destructors of both clients do.
void end_processor(processor_session& session) {
  client::consumer_engine& reader = session.consumer();
  reader.abandon();
  if (const auto loop = reader.async_poll().running_loop()) loop->wake();
  reader.shut_down(nullptr);
  session.end_producer();
}

}  // namespace

boost::asio::any_io_executor executor_of(const processor_session& of) noexcept {
  return client::executor_of(of.running());
}

transactional_processor::transactional_processor(const boost::asio::any_io_executor& executor,
                                                 transactional_processor_config config)
    : session_(std::make_shared<processor_session>(std::move(config), producers_on(executor))),
      consumer_(client::make_engine_on<client::consumer_engine>(executor, session_->config_of_consumer(), false,
                                                                processor_session::rules_of_consumer)) {
  session_->attach(consumer_.engine_);
}
std::optional<transactional_processor> transactional_processor::create(const boost::asio::any_io_executor& executor,
                                                                       transactional_processor_config config,
                                                                       error& failure) {
  return construct_or_report<transactional_processor>(failure, executor, std::move(config));
}
transactional_processor::transactional_processor(transactional_processor&&) noexcept = default;
transactional_processor& transactional_processor::operator=(transactional_processor&& other) noexcept {
  transactional_processor ending(std::move(other));
  session_.swap(ending.session_);
  consumer_.engine_.swap(ending.consumer_.engine_);
  return *this;
}
transactional_processor::~transactional_processor() {
  if (!session_) return;
  // This comes first, so that the loop does not take the end of its producer for a failure.
  session_->consumer().abandon();
  session_->end_producer();
}

transactional_processor::executor_type transactional_processor::get_executor() const noexcept {
  return executor_of(*session_);
}
void transactional_processor::stop() {
  consumer_.stop();
}
transactional_processor_counts transactional_processor::counts() const noexcept {
  return session_->counts();
}
consumer_metrics transactional_processor::metrics() const {
  return session_->metrics();
}

void transactional_processor::start_run(const session_ptr& session, plain_handler done, run_options options,
                                        any_handler handler, error* failure) {
  const auto operation = client::async_operation<>::open(*session, std::move(done), failure);
  if (!handler) return void(operation->fail({client_errc::invalid_argument, "async_run requires a handler"}));
  if (options.concurrency == 0)
    return void(operation->fail({client_errc::invalid_argument, "async_run requires a concurrency of at least 1"}));
  run_operation::arguments arguments{
      session->shared_consumer(), operation, {std::move(options.on_error), options.concurrency}, {}};
  const auto loop = make_processor_run(std::move(arguments), session, std::move(handler));
  if (error refusal = loop->start()) operation->fail(std::move(refusal));
}

void transactional_processor::start_close(const session_ptr& session, plain_handler handler,
                                          std::chrono::milliseconds timeout, error* failure) {
  const auto operation = client::open_close(session, std::move(handler), failure, end_processor);
  const auto result = std::make_shared<error>();
  // The consumer's close ends the loop and its transaction, so the producer has nothing left to send.
  auto close_producer = [session, operation, result](const boost::system::error_code&) {
    const auto on_closed = [operation, result](const error&) { operation->complete(*result); };
    session->current_producer()->close(client::no_sender, client::after({}), on_closed);
  };
  consumer::start_close(session->shared_consumer(), std::move(close_producer), timeout, result.get());
}

}  // namespace kafka::async
