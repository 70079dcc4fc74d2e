// SPDX-License-Identifier: Apache-2.0
// The asynchronous interface of engine. It only turns callbacks into completions.
#include <kafka/async_registry.hpp>
#include <utility>

#include "base/construct.hpp"
#include "client/async/async_operation.hpp"
#include "registry/engine.hpp"
#include "registry/json_states.hpp"

namespace kafka::registry {

namespace {

template <class Result>
void start_operation(const std::shared_ptr<engine>& on, async::result_handler<Result> handler, error* failure,
                     call wanted, Result call_result::* member) {
  kafka::client::start_call<Result>(
      on, std::move(handler), failure, &engine::cancel, [&](const auto& done, const std::stop_token&) {
        return on->start(std::move(wanted), [done, member](error why, call_result result) {
          done(std::move(why), std::move(result.*member));
        });
      });
}

}  // namespace

boost::asio::any_io_executor executor_of(const engine& of) noexcept {
  return io::asio_executor(of.strand());
}

async_client::async_client(const boost::asio::any_io_executor& executor, const config& settings)
    : engine_(std::make_shared<engine>(kafka::client::make_strand_on(executor), settings)),
      json_(std::make_shared<json_states<const async_serde_core>>()) {}
std::optional<async_client> async_client::create(const boost::asio::any_io_executor& executor, const config& settings,
                                                 error& failure) {
  return construct_or_report<async_client>(failure, executor, settings);
}
async_client::async_client(async_client&&) noexcept = default;
async_client& async_client::operator=(async_client&& other) noexcept {
  async_client ending(std::move(other));
  engine_.swap(ending.engine_);
  json_.swap(ending.json_);
  return *this;
}
async_client::~async_client() {
  if (engine_) engine_->close();
}

async_client::executor_type async_client::get_executor() const noexcept {
  return executor_of(*engine_);
}

schema_ptr async_client::cached(const schema_id& id) const {
  return cached_in({}, id);
}

schema_ptr async_client::cached_in(std::string_view subject, const schema_id& id) const {
  error ignored;
  return engine_->cached(subject, id, ignored);
}

void async_client::start_by_id(const engine_ptr& on, schema_handler handler, error* failure, const schema_id& id) {
  start_operation(on, std::move(handler), failure, {.what = call::kind::by_id, .id = id}, &call_result::schema);
}

void async_client::start_by_id_in(const engine_ptr& on, schema_handler handler, error* failure, std::string subject,
                                  const schema_id& id) {
  start_operation(on, std::move(handler), failure, {.what = call::kind::by_id, .id = id, .subject = std::move(subject)},
                  &call_result::schema);
}

void async_client::start_by_subject(const engine_ptr& on, schema_handler handler, error* failure, std::string subject,
                                    std::int32_t version) {
  start_operation(on, std::move(handler), failure,
                  {.what = call::kind::by_subject, .subject = std::move(subject), .version = version},
                  &call_result::schema);
}

void async_client::start_find(const engine_ptr& on, schema_handler handler, error* failure, std::string subject,
                              schema wanted) {
  start_operation(on, std::move(handler), failure,
                  {.what = call::kind::find, .subject = std::move(subject), .schema = std::move(wanted)},
                  &call_result::schema);
}

void async_client::start_register(const engine_ptr& on, schema_handler handler, error* failure, std::string subject,
                                  schema added) {
  start_operation(on, std::move(handler), failure,
                  {.what = call::kind::add, .subject = std::move(subject), .schema = std::move(added)},
                  &call_result::schema);
}

void async_client::start_list_subjects(const engine_ptr& on, async::result_handler<std::vector<std::string>> handler,
                                       error* failure) {
  start_operation(on, std::move(handler), failure, {.what = call::kind::subjects}, &call_result::subjects);
}

void async_client::start_list_versions(const engine_ptr& on, async::result_handler<std::vector<std::int32_t>> handler,
                                       error* failure, std::string subject) {
  start_operation(on, std::move(handler), failure, {.what = call::kind::versions, .subject = std::move(subject)},
                  &call_result::versions);
}

}  // namespace kafka::registry
