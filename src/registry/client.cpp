// SPDX-License-Identifier: Apache-2.0
#include <condition_variable>
#include <mutex>
#include <utility>

#include "base/construct.hpp"
#include "client/runtime/inherited.hpp"
#include "client/runtime/system_resources.hpp"
#include "io/loop.hpp"
#include "registry/engine.hpp"
#include "registry/json_states.hpp"
#include "system/thread.hpp"

namespace kafka::registry {

/// An engine with a thread of its own.
class threaded_engine {
 public:
  explicit threaded_engine(const config& settings)
      : engine_(std::make_shared<engine>(loop_->executor(), settings)),
        // The thread shares the loop, because the log handler may destroy the client.
        thread_([loop = loop_] {
          while (loop->run_one()) {
          }
        }) {}
  threaded_engine(const threaded_engine&) = delete;
  threaded_engine& operator=(const threaded_engine&) = delete;
  ~threaded_engine() {
    engine_->close();
    loop_->end();
  }

  [[nodiscard]] schema_ptr cached(std::string_view subject, const schema_id& id, error& failure) const {
    return engine_->cached(subject, id, failure);
  }

  call_result run(call wanted, error& failure, const std::stop_token& stop) {
    failure = {};
    if (kafka::client::is_inherited(origin_, failure)) return {};
    if (thread_.is_current())
      failure = {client_errc::would_deadlock, "a call of the schema registry client from its log handler"};
    if (stop.stop_requested()) failure = {client_errc::cancelled};
    if (failure) return {};
    std::mutex mutex;
    std::condition_variable ended;
    std::optional<call_result> out;
    const engine::call_id id = engine_->start(std::move(wanted), [&](error why, call_result result) {
      const std::lock_guard lock(mutex);
      failure = std::move(why);
      out = std::move(result);
      ended.notify_one();
    });
    const std::stop_callback cancelling(stop, [&] { engine_->cancel(id); });
    std::unique_lock lock(mutex);
    while (!out) ended.wait(lock);
    return std::move(*out);
  }

 private:
  std::shared_ptr<io::loop> loop_ = std::make_shared<io::loop>();
  std::shared_ptr<engine> engine_;
  system::thread thread_;
  process_origin origin_;
};

namespace {

call_result run_call(const std::shared_ptr<threaded_engine>& on, call wanted, error& failure,
                     const std::stop_token& stop) {
  if (on) return on->run(std::move(wanted), failure, stop);
  failure = {client_errc::closed, "the schema registry client was moved from"};
  return {};
}

template <class Call>
auto or_throw(const Call& make) {
  error failure;
  auto out = make(failure);
  if (failure) throw error(std::move(failure));
  return out;
}

}  // namespace

client::client(const config& settings)
    : engine_(bound_to_process(
          kafka::client::with_system_resources([&] { return std::make_shared<threaded_engine>(settings); }))),
      json_(std::make_shared<json_states<serde_state>>()) {}
std::optional<client> client::create(const config& settings, error& failure) {
  return construct_or_report<client>(failure, settings);
}
client::client(client&&) noexcept = default;
client& client::operator=(client&&) noexcept = default;
client::~client() = default;

schema_ptr client::by_id(const schema_id& id, error& failure, const std::stop_token& stop) {
  return by_id_in({}, id, failure, stop);
}
schema_ptr client::by_id(const schema_id& id, const std::stop_token& stop) {
  return or_throw([&](error& failure) { return by_id(id, failure, stop); });
}

schema_ptr client::by_id_in(std::string_view subject, const schema_id& id, error& failure,
                            const std::stop_token& stop) {
  failure = {};
  if (schema_ptr known = engine_ ? engine_->cached(subject, id, failure) : nullptr; known || failure) return known;
  return run_call(engine_, {.what = call::kind::by_id, .id = id, .subject = std::string(subject)}, failure, stop)
      .schema;
}
schema_ptr client::by_id_in(std::string_view subject, const schema_id& id, const std::stop_token& stop) {
  return or_throw([&](error& failure) { return by_id_in(subject, id, failure, stop); });
}

schema_ptr client::by_subject(std::string subject, std::int32_t version, error& failure, const std::stop_token& stop) {
  return run_call(engine_, {.what = call::kind::by_subject, .subject = std::move(subject), .version = version}, failure,
                  stop)
      .schema;
}
schema_ptr client::by_subject(std::string subject, std::int32_t version, const std::stop_token& stop) {
  return or_throw([&](error& failure) { return by_subject(std::move(subject), version, failure, stop); });
}

schema_ptr client::find(std::string subject, schema wanted, error& failure, const std::stop_token& stop) {
  return run_call(engine_, {.what = call::kind::find, .subject = std::move(subject), .schema = std::move(wanted)},
                  failure, stop)
      .schema;
}
schema_ptr client::find(std::string subject, schema wanted, const std::stop_token& stop) {
  return or_throw([&](error& failure) { return find(std::move(subject), std::move(wanted), failure, stop); });
}

schema_ptr client::register_schema(std::string subject, schema added, error& failure, const std::stop_token& stop) {
  return run_call(engine_, {.what = call::kind::add, .subject = std::move(subject), .schema = std::move(added)},
                  failure, stop)
      .schema;
}
schema_ptr client::register_schema(std::string subject, schema added, const std::stop_token& stop) {
  return or_throw([&](error& failure) { return register_schema(std::move(subject), std::move(added), failure, stop); });
}

std::vector<std::string> client::list_subjects(error& failure, const std::stop_token& stop) {
  return run_call(engine_, {.what = call::kind::subjects}, failure, stop).subjects;
}
std::vector<std::string> client::list_subjects(const std::stop_token& stop) {
  return or_throw([&](error& failure) { return list_subjects(failure, stop); });
}

std::vector<std::int32_t> client::list_versions(std::string subject, error& failure, const std::stop_token& stop) {
  return run_call(engine_, {.what = call::kind::versions, .subject = std::move(subject)}, failure, stop).versions;
}
std::vector<std::int32_t> client::list_versions(std::string subject, const std::stop_token& stop) {
  return or_throw([&](error& failure) { return list_versions(std::move(subject), failure, stop); });
}

}  // namespace kafka::registry
