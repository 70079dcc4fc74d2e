// SPDX-License-Identifier: Apache-2.0
#include "registry/engine.hpp"

#include <utility>

#include "client/engine/client_base.hpp"
#include "client/runtime/system_resources.hpp"

namespace kafka::registry {

namespace {

std::size_t bytes_of(const registered_schema& one) {
  std::size_t out = one.schema.text.size();
  for (const resolved_reference& each : one.dependencies) out += sizeof each + each.schema.text.size();
  for (const schema_rule& each : one.rules) out += sizeof each + each.name.size() + each.type.size();
  return out;
}

error closed_client() {
  return {client_errc::closed, "the schema registry client was destroyed"};
}

}  // namespace

engine::open_call::open_call(const io::executor_ptr& strand, call wanted, finished callback)
    : id(wanted.what == call::kind::by_id ? std::optional(scoped_id(wanted.id, wanted.subject)) : std::nullopt),
      requests(std::move(wanted)),
      done(std::move(callback)),
      deadline(strand->make_timer()) {}

engine::engine(io::executor_ptr strand, const config& settings)
    : strand_(std::move(strand)),
      api_timeout_(settings.api_timeout),
      missing_id_ttl_(settings.missing_id_ttl),
      transport_(kafka::client::with_system_resources([&] { return std::make_shared<transport>(strand_, settings); })),
      responses_(settings.cache_bytes_max / 4),
      ids_(settings.cache_bytes_max / 4 * 3) {}

schema_ptr engine::cached(std::string_view subject, const schema_id& id, error& failure) const {
  const std::lock_guard lock(mutex_);
  const known_id* const known = ids_.find(std::tuple(id, subject));
  if (!known) return nullptr;
  if (known->failure && known->generation == generation_ && std::chrono::steady_clock::now() < known->until)
    failure = known->failure;
  return known->schema;
}

engine::call_id engine::start(call wanted, finished done) {
  const call_id id = ++last_id_;
  strand_->post([self = shared_from_this(), id, wanted = std::move(wanted), done = std::move(done)]() mutable {
    self->begin(id, std::move(wanted), std::move(done));
  });
  return id;
}

void engine::cancel(call_id id) {
  strand_->post([self = shared_from_this(), id] { self->end(id, kafka::client::cancelled_by_user()); });
}

void engine::close() {
  strand_->post([self = shared_from_this()] {
    self->is_closed_ = true;
    // The newest first, so that no queued request takes the place of one that ends.
    while (!self->calls_.empty()) self->end(self->calls_.rbegin()->first, closed_client());
  });
}

void engine::begin(call_id id, call&& wanted, finished&& done) {
  error why = is_closed_ ? closed_client() : check_call(wanted);
  const schema_ptr known = !why && wanted.what == call::kind::by_id ? cached(wanted.subject, wanted.id, why) : nullptr;
  if (why || known) return done(why, {.schema = known});
  open_call& one = calls_.try_emplace(id, strand_, std::move(wanted), std::move(done)).first->second;
  one.generation = generation_;
  one.deadline->wait_until(kafka::client::after(api_timeout_), [self = shared_from_this(), id](bool) {
    if (self->calls_.contains(id)) self->end(id, self->transport_->withdraw(id));
  });
  advance(id);
}

void engine::advance(call_id id) {
  lookup& requests = calls_.at(id).requests;
  while (const rest_request* const next = requests.next()) {
    const std::string* const body = next->is_cacheable ? responses_.find(next->path) : nullptr;
    if (!body) {
      return transport_->send(id, *next, [weak = weak_from_this(), id](const error& why, std::string_view received) {
        if (const auto self = weak.lock()) self->on_response(id, why, received);
      });
    }
    if (const error why = requests.take({}, *body)) return end(id, why);
  }
  end(id, {});
}

void engine::on_response(call_id id, const error& why, std::string_view body) {
  lookup& requests = calls_.at(id).requests;
  const std::string name = requests.next()->name();
  const std::string cached_as = requests.next()->is_cacheable ? requests.next()->path : std::string();
  if (const error failure = requests.take(why, body))
    return end(id, why ? failure : failure.with_context(transport_->name() + ": " + name));
  if (!cached_as.empty()) responses_.put(cached_as, std::string(body), body.size());
  advance(id);
}

void engine::end(call_id id, error why) {
  auto ended = calls_.extract(id);
  if (!ended) return;
  open_call& one = ended.mapped();
  (void)transport_->withdraw(id);
  call_result result = why ? call_result() : one.requests.finish();
  if (one.id) remember(*one.id, one.generation, why, result.schema);
  if (!one.id && result.schema) forget_failures(*result.schema);
  one.done(std::move(why), std::move(result));
}

void engine::remember(const scoped_id& id, std::uint64_t generation, const error& why, const schema_ptr& found) {
  // Other failures would also be the same for each record with this id.
  const bool is_lasting = why.code().category() == category() || why == client_errc::limit_exceeded;
  if (why && (why.retriable() || !is_lasting || generation != generation_)) return;
  const std::lock_guard lock(mutex_);
  const std::size_t bytes = std::get<std::string>(id).size() + (found ? bytes_of(*found) : why.message().size());
  ids_.put(id, {found, why, kafka::client::after(missing_id_ttl_), generation}, bytes);
}

void engine::forget_failures(const registered_schema& found) {
  // A response that is on its way may be older than the schema.
  transport_->stop_sharing(request_by_id({.number = found.id}, {}).path);
  if (!found.guid.is_zero()) transport_->stop_sharing(request_by_id({.guid = found.guid}, {}).path);
  const std::lock_guard lock(mutex_);
  ++generation_;
}

}  // namespace kafka::registry
