// SPDX-License-Identifier: Apache-2.0
// describe_acls, create_acls, delete_acls. A broker that uses ZooKeeper changes ACLs itself. A KRaft broker forwards
// the change to the controller.
#include <algorithm>

#include "client/admin/item_operation.hpp"
#include "protocol/messages/acls.hpp"

namespace kafka::client {

namespace {

/// Fills a DescribeAcls request or one filter of a DeleteAcls request, which have the same members.
template <class Filter>
void fill_filter(const acl_filter& from, Filter& out) {
  out.resource_type_filter = static_cast<std::int8_t>(from.type);
  out.resource_name_filter = from.name;
  out.pattern_type_filter = static_cast<std::int8_t>(from.pattern);
  out.principal_filter = from.principal;
  out.host_filter = from.host;
  out.operation = static_cast<std::int8_t>(from.operation);
  out.permission_type = static_cast<std::int8_t>(from.permission);
}

/// Returns an error if the ACL contains `unknown`, or `any` or `match`, which are only valid in filters. A broker would
/// reject the whole request because of one such ACL.
error check_rule(const acl_binding& rule) {
  const bool is_open = rule.type <= acl_resource::any || rule.pattern <= acl_pattern::match ||
                       rule.operation <= acl_operation::any || rule.permission <= acl_permission::any;
  if (is_open)
    return {client_errc::invalid_argument, to_string(rule) +
                                               ": an ACL must specify its resource type, pattern type, operation and "
                                               "permission; only filters can use any or match"};
  return {};
}

/// Returns an error if a member of the filter is `unknown`. A broker would close the connection on such a request.
error check_filter(const acl_filter& filter) {
  const bool is_unknown = filter.type == acl_resource::unknown || filter.pattern == acl_pattern::unknown ||
                          filter.operation == acl_operation::unknown || filter.permission == acl_permission::unknown;
  if (is_unknown)
    return {client_errc::invalid_argument,
            "the filter has an unknown resource type, pattern type, operation or permission"};
  return {};
}

class acls_description : public item_operation {
 public:
  explicit acls_description(acl_filter filter) : item_operation(target::any_broker, 1), filter_(std::move(filter)) {
    if (error bad = check_filter(filter_)) complete(0, std::move(bad));
  }

  bool has_items() const override { return false; }
  std::vector<acl_binding> result(const error&) { return std::move(rules_); }

 private:
  question ask(const items&) override {
    protocol::describe_acls_request request;
    fill_filter(filter_, request);
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    auto* response = response_to<protocol::describe_acls_request>(answer.response);
    if (!response ||
        refuse_all(asked, response->error_code, response->error_message, "DescribeAcls to " + answer.broker))
      return;
    for (auto& resource : response->resources) {
      for (auto& one : resource.acls) {
        rules_.push_back({static_cast<acl_resource>(resource.resource_type), resource.resource_name,
                          static_cast<acl_pattern>(resource.pattern_type), std::move(one.principal),
                          std::move(one.host), static_cast<acl_operation>(one.operation),
                          static_cast<acl_permission>(one.permission_type)});
      }
    }
    std::sort(rules_.begin(), rules_.end());
    complete(0);
  }

  acl_filter filter_;
  std::vector<acl_binding> rules_;
};

class acls_creation : public item_operation {
 public:
  explicit acls_creation(std::vector<acl_binding> rules)
      : item_operation(target::controller, rules.size()), rules_(std::move(rules)) {
    for (std::size_t item = 0; item < rules_.size(); ++item) {
      if (error bad = check_rule(rules_[item])) complete(item, std::move(bad));
    }
  }

  std::vector<acl_result> result(const error& unfinished) { return results<acl_result>(rules_, unfinished); }

 private:
  question ask(const items& asked) override {
    protocol::create_acls_request request;
    for (const std::size_t index : asked) {
      const acl_binding& rule = rules_[index];
      auto& out = request.creations.emplace_back();
      out.resource_type = static_cast<std::int8_t>(rule.type);
      out.resource_name = rule.name;
      out.resource_pattern_type = static_cast<std::int8_t>(rule.pattern);
      out.principal = rule.principal;
      out.host = rule.host;
      out.operation = static_cast<std::int8_t>(rule.operation);
      out.permission_type = static_cast<std::int8_t>(rule.permission);
    }
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = response_to<protocol::create_acls_request>(answer.response);
    if (!response) return;
    for (std::size_t index = 0; index < std::min(asked.size(), response->results.size()); ++index) {
      const auto& one = response->results[index];
      conclude(asked[index], one.error_code, one.error_message,
               "CreateAcls to " + answer.broker + " for " + to_string(rules_[asked[index]]));
    }
  }

  std::vector<acl_binding> rules_;
};

class acls_deletion : public item_operation {
 public:
  explicit acls_deletion(std::vector<acl_filter> filters)
      : item_operation(target::controller, filters.size()), filters_(std::move(filters)), deleted_(filters_.size()) {
    for (std::size_t item = 0; item < filters_.size(); ++item) {
      if (error bad = check_filter(filters_[item])) complete(item, std::move(bad));
    }
  }

  std::vector<acl_deletion> result(const error& unfinished) {
    for (std::size_t index = 0; index < deleted_.size(); ++index) deleted_[index].failure = outcome(index, unfinished);
    return std::move(deleted_);
  }

 private:
  question ask(const items& asked) override {
    protocol::delete_acls_request request;
    for (const std::size_t index : asked) fill_filter(filters_[index], request.filters.emplace_back());
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    auto* response = response_to<protocol::delete_acls_request>(answer.response);
    if (!response) return;
    const std::string context = "DeleteAcls to " + answer.broker;
    for (std::size_t index = 0; index < std::min(asked.size(), response->filter_results.size()); ++index) {
      auto& one = response->filter_results[index];
      if (!conclude(asked[index], one.error_code, one.error_message, context)) continue;
      for (auto& rule : one.matching_acls) {
        deleted_[asked[index]].rules.push_back(
            {{static_cast<acl_resource>(rule.resource_type), std::move(rule.resource_name),
              static_cast<acl_pattern>(rule.pattern_type), std::move(rule.principal), std::move(rule.host),
              static_cast<acl_operation>(rule.operation), static_cast<acl_permission>(rule.permission_type)},
             {static_cast<broker_errc>(rule.error_code), with_message(context, rule.error_message)}});
      }
    }
  }

  std::vector<acl_filter> filters_;
  std::vector<acl_deletion> deleted_;
};

}  // namespace

admin_call<std::vector<acl_binding>> admin_calls::describe_acls(acl_filter filter) {
  return prepare<acls_description>(std::move(filter));
}
admin_call<std::vector<acl_result>> admin_calls::create_acls(std::vector<acl_binding> rules) {
  return prepare<acls_creation>(std::move(rules));
}
admin_call<std::vector<acl_deletion>> admin_calls::delete_acls(std::vector<acl_filter> filters) {
  return prepare<acls_deletion>(std::move(filters));
}

}  // namespace kafka::client

std::vector<kafka::acl_binding> kafka::admin::describe_acls(const acl_filter& filter) {
  return run(client::admin_calls::describe_acls(filter));
}
std::vector<kafka::acl_binding> kafka::admin::describe_acls(const acl_filter& filter, error& failure) {
  return run(client::admin_calls::describe_acls(filter), &failure);
}
std::vector<kafka::acl_result> kafka::admin::create_acls(const std::vector<acl_binding>& rules) {
  return run(client::admin_calls::create_acls(rules));
}
std::vector<kafka::acl_result> kafka::admin::create_acls(const std::vector<acl_binding>& rules, error& failure) {
  return run(client::admin_calls::create_acls(rules), &failure);
}
std::vector<kafka::acl_deletion> kafka::admin::delete_acls(const std::vector<acl_filter>& filters) {
  return run(client::admin_calls::delete_acls(filters));
}
std::vector<kafka::acl_deletion> kafka::admin::delete_acls(const std::vector<acl_filter>& filters, error& failure) {
  return run(client::admin_calls::delete_acls(filters), &failure);
}
