// SPDX-License-Identifier: Apache-2.0
#include <kafka/async_registry.hpp>

#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "client/async/async_operation.hpp"
#include "registry/engine.hpp"
#include "registry/json_states.hpp"
#include "registry/serde_state.hpp"

namespace kafka::registry {

/// A conversion that waits for its plan.
struct serde_task {
  /// Unset for writing.
  std::optional<schema_id> id;
  /// `plan` is null if `failure` is set.
  std::function<void(const serde_plan* plan, void* result, error& failure)> finish;
};

/// The plans of one serde that are being prepared, each for all who wait for it. Used only on the engine's strand. The
/// engine's calls own this object, so it must not own the engine.
class serde_flights : public std::enable_shared_from_this<serde_flights> {
 public:
  using key = std::optional<schema_id>;
  using waiter = std::function<void(const serde_plan* plan, error failure)>;

  explicit serde_flights(std::shared_ptr<serde_state> state) : state_(std::move(state)) {}

  void join(engine& on, const key& id, kafka::client::operation_id who, waiter done) {
    const auto [place, is_new] = flights_.try_emplace(id);
    if (is_new) place->second = std::make_shared<flight>();
    place->second->waiters.emplace(who, std::move(done));
    if (is_new) advance(on, id, std::shared_ptr(place->second));
  }

  void leave(engine& on, const key& id, kafka::client::operation_id who) {
    const auto found = flights_.find(id);
    if (found == flights_.end()) return;
    if (const auto left = found->second->waiters.extract(who))
      left.mapped()(nullptr, kafka::client::cancelled_by_user());
    if (!found->second->waiters.empty()) return;
    on.cancel(found->second->call);
    flights_.erase(found);
  }

 private:
  struct flight {
    std::map<kafka::client::operation_id, waiter> waiters;
    std::vector<std::pair<schema_ptr, error>> answers;
    engine::call_id call = 0;
  };

  /// Prepares from the start with the answers so far, up to the first call that has none.
  void advance(engine& on, const key& id, const std::shared_ptr<flight>& one) {
    std::size_t used = 0;
    std::optional<call> next;
    const auto ask = [&](call wanted, error& why) -> schema_ptr {
      if (used == one->answers.size()) {
        next = std::move(wanted);
        return nullptr;
      }
      why = one->answers[used].second;
      return one->answers[used++].first;
    };
    error failure;
    const plan_ptr plan = state_->prepare(id, ask, failure);
    if (!next) {
      flights_.erase(id);
      for (const auto& [who, done] : one->waiters) done(plan.get(), failure);
      return;
    }
    one->call = on.start(std::move(*next), [self = shared_from_this(), &on, id, one](error why, call_result result) {
      if (one->waiters.empty()) return;
      one->answers.emplace_back(std::move(result.schema), std::move(why));
      self->advance(on, id, one);
    });
  }

  std::shared_ptr<serde_state> state_;
  std::map<key, std::shared_ptr<flight>> flights_;
};

async_serde_core::async_serde_core(async_client& schemas, const serde_config& settings,
                                   kafka::client::serde_format format)
    : engine_(schemas.engine_),
      state_(std::make_shared<serde_state>(settings, std::move(format))),
      flights_(std::make_shared<serde_flights>(state_)) {}

async_serde_core::attempt async_serde_core::write(const void* from, std::shared_ptr<void> (*make)(),
                                                  std::string& to) const {
  attempt out;
  if (const serde_plan* const plan = state_->writer()) {
    to = plan->write(from, out.failure);
    return out;
  }
  const std::shared_ptr<void> copy = make();
  if (!(out.failure = state_->format.failure)) state_->format.copy(from, copy.get(), out.failure);
  if (out.failure) return out;
  const auto finish = [copy](const serde_plan* plan, void* result, error& failure) {
    if (plan) *static_cast<std::string*>(result) = plan->write(copy.get(), failure);
  };
  out.rest = std::make_shared<const serde_task>(serde_task{std::nullopt, finish});
  return out;
}

async_serde_core::attempt async_serde_core::read(bytes_view data, const std::optional<bytes_view>& header,
                                                 void* to) const {
  attempt out;
  const std::optional<schema_id> unknown = state_->read(data, header, to, out.failure);
  if (!unknown) return out;
  auto finish = [bytes = data.str(), id = header && !header->is_null() ? std::optional(header->str()) : std::nullopt](
                    const serde_plan* plan, void* result, error& failure) {
    if (plan) plan->read(*read_frame(bytes, bytes_view(id)), result, failure);
  };
  out.rest = std::make_shared<const serde_task>(serde_task{unknown, std::move(finish)});
  return out;
}

async_serde_core::attempt async_serde_core::read(const record_view& record, void* to) const {
  attempt out = read(state_->data_of(record), state_->header_of(record), to);
  if (out.failure) out.failure = serde_state::at_record(out.failure, record.to_topic_partition(), record.offset());
  if (!out.rest) return out;
  auto finish = [inner = out.rest, where = record.to_topic_partition(), offset = record.offset()](
                    const serde_plan* plan, void* result, error& failure) {
    inner->finish(plan, result, failure);
    if (failure) failure = serde_state::at_record(failure, where, offset);
  };
  out.rest = std::make_shared<const serde_task>(serde_task{out.rest->id, std::move(finish)});
  return out;
}

void async_serde_core::finish(async::plain_handler done, attempt begun, std::shared_ptr<void> result,
                              error* failure) const {
  if (!begun.rest) {
    kafka::client::async_operation<>::open(*engine_, std::move(done), failure)->complete(std::move(begun.failure));
    return;
  }
  // The operation ends on the strand even if it is cancelled, so that nothing writes to `result` afterwards.
  const auto cancel = [flights = flights_, id = begun.rest->id](engine& on, kafka::client::operation_id who) {
    on.post([flights, id, who](engine& inside) { flights->leave(inside, id, who); });
  };
  kafka::client::start_call<>(engine_, std::move(done), failure, cancel, [&](const auto& end, const std::stop_token&) {
    const kafka::client::operation_id who = kafka::client::next_operation_id();
    const auto resume = [task = begun.rest, result, end](const serde_plan* plan, error why) {
      task->finish(plan, result.get(), why);
      end(std::move(why));
    };
    engine_->post(
        [flights = flights_, id = begun.rest->id, who, resume](engine& on) { flights->join(on, id, who, resume); });
    return who;
  });
}

std::shared_ptr<const async_serde_core> async_client::json_core(std::string_view topic, bool is_key) {
  return json_->of(topic, is_key, [this](const serde_config& settings) {
    return std::make_shared<const async_serde_core>(*this, settings, kafka::client::json_text_format(settings.is_key));
  });
}

}  // namespace kafka::registry
