// SPDX-License-Identifier: Apache-2.0
// The frame of the blocking admin client. Its calls are next to their operations, in client/admin, except
// those whose operations a consumer links without this file.
#include <memory>
#include <utility>

#include <kafka/admin.hpp>

#include "base/construct.hpp"
#include "base/process.hpp"
#include "client/engine/admin_engine.hpp"
#include "client/facade/close_failure.hpp"
#include "client/runtime/inherited.hpp"

namespace kafka {

namespace {

/// An engine with a thread of its own. Both end with the last reference.
std::shared_ptr<client::admin_engine> make_engine(admin_config config) {
  client::runtime_options options = client::runtime_options_of(config);
  const auto engine = client::admin_engine::make(std::move(config), client::make_threaded_runtime(std::move(options)));
  return {engine.get(), [engine](client::admin_engine* ending) {
            client::shut_down_and_wait(*ending, client::closed_by_user());
            // Inside a callback, the end is still to come.
            ending->running().meter().silence();
          }};
}

}  // namespace

admin::admin(admin_config config) : engine_(bound_to_process(make_engine(std::move(config)))) {}
std::optional<admin> admin::create(admin_config config, error& failure) {
  return construct_or_report<admin>(failure, std::move(config));
}
admin::admin(admin&&) noexcept = default;
admin& admin::operator=(admin&&) noexcept = default;
admin::~admin() = default;

std::shared_ptr<void> admin::wait(std::shared_ptr<client::admin_operation> operation, error* failure) {
  client::completed_call over;
  if (engine_->origin.is_inherited()) {
    over.failure = client::inherited_client();
  } else if (engine_->running().inside()) {
    over.failure = {client_errc::would_deadlock, "a blocking admin call was made from inside a callback"};
  } else {
    const auto result = std::make_shared<client::promised<client::completed_call>>();
    engine_->call(std::move(operation),
                  [result](client::completed_call reported) { result->set(std::move(reported)); });
    over = result->get();
  }
  if (!failure && over.failure) throw over.failure;
  if (failure) *failure = std::move(over.failure);
  return std::move(over.result);
}

std::vector<std::string> admin::list_topics(bool internal) {
  return run(client::admin_calls::list_topics(internal));
}
std::vector<std::string> admin::list_topics(bool internal, error& failure) {
  return run(client::admin_calls::list_topics(internal), &failure);
}
std::vector<topic_description> admin::describe_topics(const std::vector<std::string>& names) {
  return run(client::admin_calls::describe_topics(names));
}
std::vector<topic_description> admin::describe_topics(const std::vector<std::string>& names, error& failure) {
  return run(client::admin_calls::describe_topics(names), &failure);
}
cluster_description admin::describe_cluster() {
  return run(client::admin_calls::describe_cluster());
}
cluster_description admin::describe_cluster(error& failure) {
  return run(client::admin_calls::describe_cluster(), &failure);
}

std::vector<offset_result> admin::list_offsets(const std::vector<assignment>& queries, bool read_committed) {
  return run(client::admin_calls::list_offsets(queries, read_committed));
}
std::vector<offset_result> admin::list_offsets(const std::vector<assignment>& queries, error& failure) {
  return run(client::admin_calls::list_offsets(queries, false), &failure);
}
std::vector<offset_result> admin::list_offsets(const std::vector<assignment>& queries, bool read_committed,
                                               error& failure) {
  return run(client::admin_calls::list_offsets(queries, read_committed), &failure);
}

admin_metrics admin::metrics() const {
  return client::unless_inherited(engine_->origin, [&] { return engine_->metrics(); });
}

uuid admin::instance_id(std::chrono::milliseconds timeout) {
  return client::wait_for_instance_id(engine_->running(), timeout, nullptr);
}
uuid admin::instance_id(error& failure, std::chrono::milliseconds timeout) {
  return client::wait_for_instance_id(engine_->running(), timeout, &failure);
}

error admin::close(std::chrono::milliseconds timeout) {
  if (engine_->origin.is_inherited()) return client::inherited_client();
  const auto over = std::make_shared<client::promised<error>>();
  const bool may_wait = !engine_->running().inside();
  const auto engine = engine_->shared_from_this();  // a callback may destroy the client
  engine->close(client::after(timeout), [over](error result) { over->set(std::move(result)); });
  return may_wait ? over->get() : error();
}

void admin::close_for_guard(std::chrono::milliseconds timeout, bool /*is_unwinding*/) {
  if (!engine_ || engine_->origin.is_inherited()) return;
  const auto engine = engine_->shared_from_this();  // a callback may destroy the client
  client::log_close_failure(engine->config().log, "admin client", close(timeout));
}

}  // namespace kafka
