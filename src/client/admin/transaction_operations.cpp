// SPDX-License-Identifier: Apache-2.0
// list_transactions, describe_transactions and fence_producers. The transaction coordinators serve these calls.
#include <algorithm>
#include <map>

#include "client/admin/broker_sweep.hpp"
#include "client/admin/coordinated_operation.hpp"
#include "protocol/messages/transaction_states.hpp"

namespace kafka::client {

namespace {

class transactions_listing : public broker_sweep {
 public:
  explicit transactions_listing(transaction_filter filter) : filter_(std::move(filter)) {}

  transaction_list result(const error& unfinished) {
    transaction_list out;
    for (auto& [id, listing] : found_) out.transactions.push_back(std::move(listing));
    out.failures = failures(unfinished);
    return out;
  }

 private:
  any_request ask_broker() const override {
    protocol::list_transactions_request request;
    for (const transaction_state state : filter_.states) request.state_filters.emplace_back(to_string(state));
    request.producer_id_filters = filter_.producer_ids;
    if (filter_.open_for) request.duration_filter = std::max<std::int64_t>(0, filter_.open_for->count());
    return remote(std::move(request));
  }

  error take(reply& answer, std::int32_t broker) override {
    auto* response = response_to<protocol::list_transactions_request>(answer.response);
    if (!response) return {client_errc::malformed_response, answer.broker};
    if (response->error_code != 0)
      return {static_cast<broker_errc>(response->error_code), "ListTransactions to " + answer.broker};
    for (auto& one : response->transaction_states) {
      const auto state = parse_transaction_state(one.transaction_state).value_or(transaction_state::unknown);
      found_[one.transactional_id] = {one.transactional_id, one.producer_id, state, broker};
    }
    return {};
  }

  transaction_filter filter_;
  std::map<std::string, transaction_listing> found_;
};

class transactions_description : public coordinated_operation {
 public:
  explicit transactions_description(const std::vector<std::string>& ids)
      : coordinated_operation(ids, 100, coordinated::transaction), reported_(ids.size()) {}

  std::vector<transaction_description> result(const error& unfinished) {
    for (std::size_t item = 0; item < size(); ++item) {
      reported_[item].transactional_id = group(item);
      reported_[item].failure = outcome(item, unfinished);
    }
    return std::move(reported_);
  }

 private:
  question ask(const items& asked) override {
    protocol::describe_transactions_request request;
    for (const std::size_t item : asked) request.transactional_ids.push_back(group(item));
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = response_to<protocol::describe_transactions_request>(answer.response);
    if (!response) return;
    for (const auto& state : response->transaction_states) {
      const std::size_t item = find(asked, state.transactional_id);
      if (item == size()) continue;
      const std::string context =
          context_of("DescribeTransactions", answer.broker, state.transactional_id, std::nullopt);
      if (!served(item, state.error_code, context)) continue;
      transaction_description& out = reported_[item];
      out.state = parse_transaction_state(state.transaction_state).value_or(transaction_state::unknown);
      out.producer_id = state.producer_id;
      out.epoch = state.producer_epoch;
      out.timeout = std::chrono::milliseconds(state.transaction_timeout_ms);
      out.started = state.transaction_start_time_ms;
      out.coordinator = coordinator(item).id;
      for (const auto& topic : state.topics) {
        for (const std::int32_t partition : topic.partitions) out.partitions.push_back({topic.topic, partition});
      }
      std::sort(out.partitions.begin(), out.partitions.end());
      complete(item);
    }
  }

  std::vector<transaction_description> reported_;
};

/// Fences the current producer of each transactional id by sending InitProducerId, as a new producer with that id
/// would. Each request has one id.
class producers_fencing : public coordinated_operation {
 public:
  explicit producers_fencing(const std::vector<std::string>& ids)
      : coordinated_operation(ids, 1, coordinated::transaction), fenced_(ids.size()) {}

  std::vector<fenced_producer> result(const error& unfinished) {
    for (std::size_t item = 0; item < size(); ++item) {
      fenced_[item].transactional_id = group(item);
      fenced_[item].failure = outcome(item, unfinished);
    }
    return std::move(fenced_);
  }

 private:
  question ask(const items& asked) override {
    protocol::init_producer_id_request request;
    request.transactional_id = group(asked.front());
    request.transaction_timeout_ms = timeout_ms();
    return {std::move(request)};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = get_if<protocol::init_producer_id_response>(&answer.response);
    if (!response) return;
    const std::size_t item = asked.front();
    if (!served(item, response->error_code, context_of("InitProducerId", answer.broker, group(item), std::nullopt)))
      return;
    fenced_[item].producer_id = response->producer_id;
    fenced_[item].epoch = response->producer_epoch;
    complete(item);
  }

  std::vector<fenced_producer> fenced_;
};

}  // namespace

admin_call<transaction_list> admin_calls::list_transactions(transaction_filter filter) {
  return prepare<transactions_listing>(std::move(filter));
}
admin_call<std::vector<transaction_description>> admin_calls::describe_transactions(
    const std::vector<std::string>& transactional_ids) {
  return prepare<transactions_description>(transactional_ids);
}
admin_call<std::vector<fenced_producer>> admin_calls::fence_producers(
    const std::vector<std::string>& transactional_ids) {
  return prepare<producers_fencing>(transactional_ids);
}

}  // namespace kafka::client

kafka::transaction_list kafka::admin::list_transactions(const transaction_filter& filter) {
  return run(client::admin_calls::list_transactions(filter));
}
kafka::transaction_list kafka::admin::list_transactions(const transaction_filter& filter, error& failure) {
  return run(client::admin_calls::list_transactions(filter), &failure);
}
std::vector<kafka::transaction_description> kafka::admin::describe_transactions(
    const std::vector<std::string>& transactional_ids) {
  return run(client::admin_calls::describe_transactions(transactional_ids));
}
std::vector<kafka::transaction_description> kafka::admin::describe_transactions(
    const std::vector<std::string>& transactional_ids, error& failure) {
  return run(client::admin_calls::describe_transactions(transactional_ids), &failure);
}
std::vector<kafka::fenced_producer> kafka::admin::fence_producers(const std::vector<std::string>& transactional_ids) {
  return run(client::admin_calls::fence_producers(transactional_ids));
}
std::vector<kafka::fenced_producer> kafka::admin::fence_producers(const std::vector<std::string>& transactional_ids,
                                                                  error& failure) {
  return run(client::admin_calls::fence_producers(transactional_ids), &failure);
}
