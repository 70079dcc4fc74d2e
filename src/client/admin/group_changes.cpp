// SPDX-License-Identifier: Apache-2.0
// delete_groups and remove_group_members.
#include <string_view>
#include <unordered_map>

#include "client/admin/coordinated_operation.hpp"
#include "protocol/messages/group_lists.hpp"

namespace kafka::client {

namespace {

class groups_deletion : public coordinated_operation {
 public:
  explicit groups_deletion(const std::vector<std::string>& groups)
      : coordinated_operation(groups), may_be_gone_(groups.size(), false) {}

  std::vector<group_result> result(const error& unfinished) {
    std::vector<group_result> out;
    for (std::size_t item = 0; item < size(); ++item) out.push_back({group(item), outcome(item, unfinished)});
    return out;
  }

 private:
  question ask(const items& asked) override {
    protocol::delete_groups_request request;
    for (const std::size_t item : asked) request.groups_names.push_back(group(item));
    return {remote(std::move(request))};
  }

  bool on_unknown_outcome(const items& asked) override {
    for (const std::size_t item : asked) may_be_gone_[item] = true;
    return true;
  }

  void on_answer(reply& answer, const items& asked) override {
    auto* response = response_to<protocol::delete_groups_request>(answer.response);
    if (!response) return;
    for (const auto& result : response->results) {
      const std::size_t item = find(asked, result.group_id);
      if (item == size()) continue;
      const bool is_gone = static_cast<broker_errc>(result.error_code) == broker_errc::group_id_not_found;
      // An earlier request deleted it; only its response was lost.
      if (is_gone && may_be_gone_[item]) {
        complete(item);
      } else if (served(item, result.error_code,
                        context_of("DeleteGroups", answer.broker, result.group_id, result.error_message))) {
        complete(item);
      }
    }
  }

  std::vector<bool> may_be_gone_;
};

/// The items are members, all of one group.
class members_removal : public coordinated_operation {
 public:
  members_removal(const std::string& group, std::vector<std::string> instance_ids)
      : coordinated_operation({group}), instance_ids_(std::move(instance_ids)), failures_(instance_ids_.size()) {
    refuse_nameless();
    bool any = false;
    for (std::size_t index = 0; index < failures_.size(); ++index) {
      failures_[index] = check_name("member", instance_ids_[index]);
      any = any || !failures_[index];
    }
    if (!any && !finished()) complete(0);
  }

  std::vector<member_result> result(const error& unfinished) {
    std::vector<member_result> out;
    for (std::size_t index = 0; index < failures_.size(); ++index) {
      const error whole = outcome(0, unfinished);
      out.push_back({instance_ids_[index], whole ? whole : failures_[index]});
    }
    return out;
  }

 private:
  question ask(const items&) override {
    protocol::leave_group_request request;
    request.group_id = group(0);
    for (std::size_t index = 0; index < failures_.size(); ++index) {
      if (failures_[index]) continue;
      auto& member = request.members.emplace_back();
      member.group_instance_id = instance_ids_[index];
      member.reason = "removed by an administrator";
    }
    return {std::move(request)};
  }

  bool on_unknown_outcome(const items&) override { return may_be_gone_ = true; }

  void on_answer(reply& answer, const items&) override {
    auto* response = get_if<protocol::leave_group_response>(&answer.response);
    const std::string context = "LeaveGroup to " + answer.broker + " for group " + group(0);
    if (!response || !served(0, response->error_code, context)) return;
    std::unordered_map<std::string_view, std::int16_t> codes;
    for (const auto& one : response->members) {
      if (one.group_instance_id) codes.emplace(*one.group_instance_id, one.error_code);
    }
    for (std::size_t index = 0; index < failures_.size(); ++index) {
      if (failures_[index]) continue;
      const std::string& instance = instance_ids_[index];
      const auto reported = codes.find(instance);
      if (reported == codes.end()) {
        failures_[index] = {client_errc::malformed_response, context + ": the response omits member " + instance};
        continue;
      }
      const auto code = static_cast<broker_errc>(reported->second);
      if (code == broker_errc::none || (code == broker_errc::unknown_member_id && may_be_gone_)) continue;
      failures_[index] = {code, context + ", member " + instance};
    }
    complete(0);
  }

  std::vector<std::string> instance_ids_;
  std::vector<error> failures_;
  bool may_be_gone_ = false;
};

}  // namespace

admin_call<std::vector<group_result>> admin_calls::delete_groups(std::vector<std::string> groups) {
  return prepare<groups_deletion>(std::move(groups));
}
admin_call<std::vector<member_result>> admin_calls::remove_group_members(const std::string& group,
                                                                         std::vector<std::string> instance_ids) {
  return prepare<members_removal>(group, std::move(instance_ids));
}

}  // namespace kafka::client

std::vector<kafka::group_result> kafka::admin::delete_groups(const std::vector<std::string>& groups) {
  return run(client::admin_calls::delete_groups(groups));
}
std::vector<kafka::group_result> kafka::admin::delete_groups(const std::vector<std::string>& groups, error& failure) {
  return run(client::admin_calls::delete_groups(groups), &failure);
}
std::vector<kafka::member_result> kafka::admin::remove_group_members(const std::string& group,
                                                                     const std::vector<std::string>& instance_ids) {
  return run(client::admin_calls::remove_group_members(group, instance_ids));
}
std::vector<kafka::member_result> kafka::admin::remove_group_members(const std::string& group,
                                                                     const std::vector<std::string>& instance_ids,
                                                                     error& failure) {
  return run(client::admin_calls::remove_group_members(group, instance_ids), &failure);
}
