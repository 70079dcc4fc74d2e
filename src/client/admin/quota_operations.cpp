// SPDX-License-Identifier: Apache-2.0
// The admin calls describe_quotas and alter_quotas.
#include <algorithm>

#include "client/admin/item_operation.hpp"
#include "protocol/messages/client_quotas.hpp"

namespace kafka::client {

namespace {

template <class Parts>
quota_entity entity_of(const Parts& parts) {
  quota_entity out;
  for (const auto& part : parts) out.emplace(part.entity_type, part.entity_name);
  return out;
}

class quotas_description : public item_operation {
 public:
  explicit quotas_description(quota_filter filter)
      : item_operation(target::any_broker, 1), filter_(std::move(filter)) {}

  bool has_items() const override { return false; }
  std::vector<quota_description> result(const error&) { return std::move(quotas_); }

 private:
  question ask(const items&) override {
    protocol::describe_client_quotas_request request;
    request.strict = filter_.strict;
    for (const quota_filter::part& part : filter_.parts) {
      request.components.push_back({part.type,
                                    static_cast<std::int8_t>(part.how),
                                    part.how == quota_filter::match::exact ? std::optional(part.name) : std::nullopt,
                                    {}});
    }
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = response_to<protocol::describe_client_quotas_request>(answer.response);
    if (!response ||
        refuse_all(asked, response->error_code, response->error_message, "DescribeClientQuotas to " + answer.broker))
      return;
    if (response->entries) {
      for (const auto& entry : *response->entries) {
        quota_description& one = quotas_.emplace_back();
        one.entity = entity_of(entry.entity);
        for (const auto& value : entry.values) one.values[value.key] = value.value;
      }
    }
    std::sort(quotas_.begin(), quotas_.end(), [](auto& left, auto& right) { return left.entity < right.entity; });
    complete(0);
  }

  quota_filter filter_;
  std::vector<quota_description> quotas_;
};

class quotas_alteration : public item_operation {
 public:
  quotas_alteration(std::vector<quota_alteration> alterations, bool validate_only)
      : item_operation(target::controller, alterations.size()),
        alterations_(std::move(alterations)),
        validate_only_(validate_only) {
    // A request may name an entity only once, so a duplicate fails with invalid_argument.
    for (std::size_t index = 0; index < alterations_.size(); ++index) {
      const quota_entity& entity = alterations_[index].entity;
      if (!items_.emplace(entity, index).second)
        complete(index, {client_errc::invalid_argument, to_string(entity) + " is specified twice"});
    }
  }

  std::vector<quota_result> result(const error& unfinished) {
    return results<quota_result>(alterations_, unfinished, &quota_alteration::entity);
  }

 private:
  question ask(const items& asked) override {
    protocol::alter_client_quotas_request request;
    request.validate_only = validate_only_;
    for (const std::size_t index : asked) {
      auto& entry = request.entries.emplace_back();
      for (const auto& [type, name] : alterations_[index].entity) entry.entity.push_back({type, name, {}});
      for (const auto& [key, value] : alterations_[index].values)
        entry.ops.push_back({key, value.value_or(0), !value, {}});
    }
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items&) override {
    const auto* response = response_to<protocol::alter_client_quotas_request>(answer.response);
    if (!response) return;
    for (const auto& entry : response->entries) {
      const auto found = items_.find(entity_of(entry.entity));
      if (found == items_.end()) continue;
      conclude(found->second, entry.error_code, entry.error_message,
               "AlterClientQuotas to " + answer.broker + " for " + to_string(found->first));
    }
  }

  std::vector<quota_alteration> alterations_;
  bool validate_only_;
  std::map<quota_entity, std::size_t> items_;
};

}  // namespace

admin_call<std::vector<quota_description>> admin_calls::describe_quotas(quota_filter filter) {
  return prepare<quotas_description>(std::move(filter));
}
admin_call<std::vector<quota_result>> admin_calls::alter_quotas(std::vector<quota_alteration> alterations,
                                                                bool validate_only) {
  return prepare<quotas_alteration>(std::move(alterations), validate_only);
}

}  // namespace kafka::client

std::vector<kafka::quota_description> kafka::admin::describe_quotas(const quota_filter& filter) {
  return run(client::admin_calls::describe_quotas(filter));
}
std::vector<kafka::quota_description> kafka::admin::describe_quotas(const quota_filter& filter, error& failure) {
  return run(client::admin_calls::describe_quotas(filter), &failure);
}
std::vector<kafka::quota_result> kafka::admin::alter_quotas(const std::vector<quota_alteration>& alterations,
                                                            bool validate_only) {
  return run(client::admin_calls::alter_quotas(alterations, validate_only));
}
std::vector<kafka::quota_result> kafka::admin::alter_quotas(const std::vector<quota_alteration>& alterations,
                                                            bool validate_only, error& failure) {
  return run(client::admin_calls::alter_quotas(alterations, validate_only), &failure);
}
