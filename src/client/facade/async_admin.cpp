// SPDX-License-Identifier: Apache-2.0
// The asynchronous interface of admin_engine. It only turns callbacks into completions.
#include <kafka/async.hpp>
#include <utility>

#include "base/construct.hpp"
#include "client/async/async_operation.hpp"
#include "client/engine/admin_engine.hpp"

namespace kafka::async {

namespace {

using client::admin_engine;

void end_admin(admin_engine& engine) {
  engine.shut_down(client::closed_by_user(), nullptr);
}

}  // namespace

admin::admin(const boost::asio::any_io_executor& executor, admin_config config)
    : engine_(client::make_engine_on<admin_engine>(executor, std::move(config))) {}
std::optional<admin> admin::create(const boost::asio::any_io_executor& executor, admin_config config, error& failure) {
  return construct_or_report<admin>(failure, executor, std::move(config));
}
admin::admin(admin&&) noexcept = default;
admin& admin::operator=(admin&& other) noexcept {
  admin ending(std::move(other));
  engine_.swap(ending.engine_);
  return *this;
}
admin::~admin() {
  if (!engine_) return;
  engine_->running().meter().silence();
  engine_->shut_down({client_errc::closed, "the admin client was destroyed"}, nullptr);
}

boost::asio::any_io_executor executor_of(const client::admin_engine& of) noexcept {
  return client::executor_of(of.running());
}
admin::executor_type admin::get_executor() const noexcept {
  return executor_of(*engine_);
}

admin_metrics admin::metrics() const {
  return engine_->metrics();
}

void admin::start(const engine_ptr& engine, any_result_handler handler,
                  std::shared_ptr<client::admin_operation> operation) {
  client::start_call<std::shared_ptr<void>>(engine, std::move(handler), nullptr, &admin_engine::cancel,
                                            [&](const auto& done, const std::stop_token& stop) {
                                              const auto report = [done](client::completed_call over) {
                                                done(std::move(over.failure), std::move(over.result));
                                              };
                                              return engine->call(std::move(operation), report, {}, stop);
                                            });
}

void admin::start_instance_id(const engine_ptr& engine, result_handler<uuid> handler, std::chrono::milliseconds timeout,
                              error* failure) {
  client::start_instance_id(engine, std::move(handler), timeout, failure);
}

void admin::start_close(const engine_ptr& engine, plain_handler handler,
                        std::optional<std::chrono::milliseconds> timeout) {
  const auto operation = client::open_close(engine, std::move(handler), nullptr, end_admin);
  if (!timeout) return engine->shut_down(client::closed_by_user(), [operation] { operation->complete({}); });
  engine->close(client::after(*timeout), [operation](error result) { operation->complete(std::move(result)); });
}

}  // namespace kafka::async
