// SPDX-License-Identifier: Apache-2.0
// The admin calls describe_scram_users and alter_scram_users (KIP-554).
#include <algorithm>
#include <map>
#include <set>

#include "client/admin/item_operation.hpp"
#include "client/admin/salted_change.hpp"
#include "protocol/messages/scram_credentials.hpp"

namespace kafka::client {

namespace {

class scram_users_description : public item_operation {
 public:
  explicit scram_users_description(std::vector<std::string> names)
      : item_operation(target::controller, std::max<std::size_t>(1, names.size())), names_(std::move(names)) {
    for (std::size_t item = 0; item < names_.size(); ++item) {
      if (error bad = check_name("user", names_[item])) complete(item, std::move(bad));
    }
  }

  bool has_items() const override { return !names_.empty(); }

  std::vector<scram_user> result(const error& unfinished) {
    std::vector<scram_user> out;
    if (names_.empty()) {
      for (auto& [name, user] : users_) out.push_back(std::move(user));
      return out;
    }
    for (std::size_t item = 0; item < names_.size(); ++item) {
      const auto found = users_.find(names_[item]);
      out.push_back(found != users_.end() ? found->second : scram_user{names_[item], {}, outcome(item, unfinished)});
    }
    return out;
  }

 private:
  question ask(const items& asked) override {
    protocol::describe_user_scram_credentials_request request;
    // A request may name a user only once, so duplicates are left out.
    std::set<std::string> wanted;
    for (const std::size_t item : asked) {
      if (!names_.empty() && wanted.insert(names_[item]).second) request.users->push_back({names_[item], {}});
    }
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = response_to<protocol::describe_user_scram_credentials_request>(answer.response);
    const std::string context = "DescribeUserScramCredentials to " + answer.broker;
    if (!response || refuse_all(asked, response->error_code, response->error_message, context)) return;
    for (const auto& one : response->results) {
      scram_user& user = users_[one.user];
      user.name = one.user;
      user.failure = {static_cast<broker_errc>(one.error_code), with_message(context, one.error_message)};
      user.credentials.clear();
      for (const auto& each : one.credential_infos)
        user.credentials.push_back({static_cast<scram_mechanism>(each.mechanism), each.iterations});
    }
    for (const std::size_t item : asked) {
      if (names_.empty() || users_.contains(names_[item])) complete(item);
    }
  }

  std::vector<std::string> names_;
  std::map<std::string, scram_user> users_;
};

class scram_users_alteration : public item_operation {
 public:
  explicit scram_users_alteration(std::vector<salted_change> changes)
      : item_operation(target::controller, changes.size()), changes_(std::move(changes)) {
    std::map<std::string, std::size_t> last;
    for (std::size_t index = 0; index < changes_.size(); ++index) {
      const std::string& user = changes_[index].change.user;
      if (error bad = check_text("user", user)) complete(index, std::move(bad));
      if (changes_[index].failure) complete(index, changes_[index].failure);
      const auto [before, is_first] = last.emplace(user, index);
      before_.push_back(is_first ? index : std::exchange(before->second, index));
    }
  }

  std::vector<user_result> result(const error& unfinished) {
    return results<user_result>(changes_, unfinished, [](auto& one) -> auto& { return one.change.user; });
  }

 private:
  /// Brokers accept only one change per user in a request, so a change waits until the previous change of the same user
  /// is complete.
  bool waits(std::size_t item) const override { return before_[item] != item && is_open(before_[item]); }

  question ask(const items& asked) override {
    protocol::alter_user_scram_credentials_request request;
    for (const std::size_t index : asked) {
      const auto& [change, salt, salted, failure] = changes_[index];
      const auto mechanism = static_cast<std::int8_t>(change.mechanism);
      if (change.password) {
        request.upsertions.push_back({change.user,
                                      mechanism,
                                      change.iterations,
                                      shared_bytes::copy_of(salt),
                                      shared_bytes::copy_of(salted.reveal()),
                                      {}});
      } else {
        request.deletions.push_back({change.user, mechanism, {}});
      }
    }
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = response_to<protocol::alter_user_scram_credentials_request>(answer.response);
    if (!response) return;
    std::map<std::string, std::size_t> sent;
    for (const std::size_t index : asked) sent.emplace(changes_[index].change.user, index);
    for (const auto& one : response->results) {
      const auto found = sent.find(one.user);
      if (found == sent.end()) continue;
      conclude(found->second, one.error_code, one.error_message,
               "AlterUserScramCredentials to " + answer.broker + " for user " + one.user);
    }
  }

  bool shows_done(std::size_t item, broker_errc code) const override {
    return code == broker_errc::resource_not_found && !changes_[item].change.password;
  }

  std::vector<salted_change> changes_;
  /// For each element of `changes_`, the index of the previous change of the same user, or its own index if there is
  /// none.
  std::vector<std::size_t> before_;
};

}  // namespace

admin_call<std::vector<scram_user>> admin_calls::describe_scram_users(std::vector<std::string> names) {
  return prepare<scram_users_description>(std::move(names));
}
admin_call<std::vector<user_result>> alter_scram_users(std::vector<salted_change> changes) {
  return prepare<scram_users_alteration>(std::move(changes));
}

}  // namespace kafka::client

std::vector<kafka::scram_user> kafka::admin::describe_scram_users(const std::vector<std::string>& names) {
  return run(client::admin_calls::describe_scram_users(names));
}
std::vector<kafka::scram_user> kafka::admin::describe_scram_users(const std::vector<std::string>& names,
                                                                  error& failure) {
  return run(client::admin_calls::describe_scram_users(names), &failure);
}
std::vector<kafka::user_result> kafka::admin::alter_scram_users(const std::vector<scram_change>& changes) {
  return run(client::admin_calls::alter_scram_users(changes));
}
std::vector<kafka::user_result> kafka::admin::alter_scram_users(const std::vector<scram_change>& changes,
                                                                error& failure) {
  return run(client::admin_calls::alter_scram_users(changes), &failure);
}
