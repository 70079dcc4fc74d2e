// SPDX-License-Identifier: Apache-2.0
// The asynchronous admin; include async.hpp.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/async_result.hpp>
#include <boost/asio/execution_context.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/error_code.hpp>
#include <chrono>
#include <concepts>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <kafka/admin.hpp>
#include <kafka/async_abi.hpp>
#include <kafka/async_producer.hpp>
#include <kafka/config.hpp>
#include <kafka/language.hpp>

namespace kafka::client {
class admin_engine;
}

KAFKA_BEGIN_EXPORTS
namespace kafka::async {

/// Adapts the user's handler for one result type to a handler for any result type.
template <class Result, class Handler>
struct typed_handler {
  Handler done;

  void operator()(boost::system::error_code why, const std::shared_ptr<void>& result) {
    std::move(done)(why, client::admin_call<Result>::take(result));
  }
};

}  // namespace kafka::async

/// Its executor, cancellation slot and allocator are the user's.
template <template <class, class> class Associator, class Result, class Handler, class Default>
struct boost::asio::associator<Associator, kafka::async::typed_handler<Result, Handler>, Default>
    : Associator<Handler, Default> {
  static auto get(const kafka::async::typed_handler<Result, Handler>& handler) noexcept {
    return Associator<Handler, Default>::get(handler.done);
  }
  static auto get(const kafka::async::typed_handler<Result, Handler>& handler, const Default& otherwise) noexcept {
    return Associator<Handler, Default>::get(handler.done, otherwise);
  }
};

namespace kafka::async {

/// The asynchronous version of kafka::admin, with the same behaviour except that no call blocks.
class admin {
 public:
  using executor_type = boost::asio::any_io_executor;

  /// Throws kafka::error (invalid_config).
  KAFKA_SAME_ASIO admin(const boost::asio::any_io_executor& executor, admin_config config);
  /// Uses the executor of a context, such as boost::asio::io_context.
  template <class Context>
    requires std::convertible_to<Context&, boost::asio::execution_context&>
  admin(Context& context, admin_config config)
      : admin(boost::asio::any_io_executor(context.get_executor()), std::move(config)) {}
  /// Like the constructor, but sets `failure` and returns nothing instead of throwing.
  KAFKA_SAME_ASIO [[nodiscard]] static std::optional<admin> create(const boost::asio::any_io_executor& executor,
                                                                   admin_config config, error& failure);
  admin(admin&&) noexcept;
  admin& operator=(admin&&) noexcept;
  ~admin();

  /// The executor that was passed to the constructor.
  [[nodiscard]] executor_type get_executor() const noexcept;

  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_list_topics(bool internal = false, Token&& token = {}) {
    return call(client::admin_calls::list_topics, std::forward<Token>(token), internal);
  }
  template <completion_token<std::vector<std::string>> Token>
  auto async_list_topics(Token&& token) {
    return async_list_topics(false, std::forward<Token>(token));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_describe_topics(std::vector<std::string> names, Token&& token = {}) {
    return call(client::admin_calls::describe_topics, std::forward<Token>(token), std::move(names));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_describe_cluster(Token&& token = {}) {
    return call(client::admin_calls::describe_cluster, std::forward<Token>(token));
  }
  template <completion_token<std::vector<topic_result>> Token = boost::asio::use_awaitable_t<>>
  auto async_create_topics(std::vector<new_topic> topics, Token&& token = {}) {
    return async_create_topics(std::move(topics), false, std::forward<Token>(token));
  }
  template <completion_token<std::vector<topic_result>> Token = boost::asio::use_awaitable_t<>>
  auto async_create_topics(std::vector<new_topic> topics, bool validate_only, Token&& token = {}) {
    return call(client::admin_calls::create_topics, std::forward<Token>(token), std::move(topics), validate_only);
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_delete_topics(std::vector<std::string> names, Token&& token = {}) {
    return call(client::admin_calls::delete_topics, std::forward<Token>(token), std::move(names));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_create_partitions(std::vector<new_partitions> topics, bool validate_only = false, Token&& token = {}) {
    return call(client::admin_calls::create_partitions, std::forward<Token>(token), std::move(topics), validate_only);
  }
  template <completion_token<std::vector<topic_result>> Token>
  auto async_create_partitions(std::vector<new_partitions> topics, Token&& token) {
    return async_create_partitions(std::move(topics), false, std::forward<Token>(token));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_delete_records(std::vector<records_before> partitions, Token&& token = {}) {
    return call(client::admin_calls::delete_records, std::forward<Token>(token), std::move(partitions));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_describe_configs(std::vector<config_resource> resources, Token&& token = {}) {
    return call(client::admin_calls::describe_configs, std::forward<Token>(token), std::move(resources));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_alter_configs(std::vector<config_alteration> alterations, bool validate_only = false, Token&& token = {}) {
    return call(client::admin_calls::alter_configs, std::forward<Token>(token), std::move(alterations), validate_only);
  }
  template <completion_token<std::vector<config_result>> Token>
  auto async_alter_configs(std::vector<config_alteration> alterations, Token&& token) {
    return async_alter_configs(std::move(alterations), false, std::forward<Token>(token));
  }
  template <completion_token<std::vector<offset_result>> Token = boost::asio::use_awaitable_t<>>
  auto async_list_offsets(std::vector<assignment> queries, Token&& token = {}) {
    return async_list_offsets(std::move(queries), false, std::forward<Token>(token));
  }
  template <completion_token<std::vector<offset_result>> Token = boost::asio::use_awaitable_t<>>
  auto async_list_offsets(std::vector<assignment> queries, bool read_committed, Token&& token = {}) {
    return call(client::admin_calls::list_offsets, std::forward<Token>(token), std::move(queries), read_committed);
  }

  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_list_groups(group_filter filter = {}, Token&& token = {}) {
    return call(client::admin_calls::list_groups, std::forward<Token>(token), std::move(filter));
  }
  template <completion_token<group_list> Token>
  auto async_list_groups(Token&& token) {
    return async_list_groups(group_filter(), std::forward<Token>(token));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_describe_groups(std::vector<std::string> groups, Token&& token = {}) {
    return call(client::admin_calls::describe_groups, std::forward<Token>(token), std::move(groups));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_delete_groups(std::vector<std::string> groups, Token&& token = {}) {
    return call(client::admin_calls::delete_groups, std::forward<Token>(token), std::move(groups));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_list_group_offsets(std::vector<group_query> queries, bool require_stable = false, Token&& token = {}) {
    return call(client::admin_calls::list_group_offsets, std::forward<Token>(token), std::move(queries),
                require_stable);
  }
  template <completion_token<std::vector<group_offsets>> Token>
  auto async_list_group_offsets(std::vector<group_query> queries, Token&& token) {
    return async_list_group_offsets(std::move(queries), false, std::forward<Token>(token));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_alter_group_offsets(std::string group, std::vector<group_offset> offsets, Token&& token = {}) {
    return call(client::admin_calls::alter_group_offsets, std::forward<Token>(token), std::move(group),
                std::move(offsets));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_delete_group_offsets(std::string group, std::vector<topic_partition> partitions, Token&& token = {}) {
    return call(client::admin_calls::delete_group_offsets, std::forward<Token>(token), std::move(group),
                std::move(partitions));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_list_share_group_offsets(std::vector<std::string> groups, Token&& token = {}) {
    return call(client::admin_calls::list_share_group_offsets, std::forward<Token>(token), std::move(groups));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_alter_share_group_offsets(std::string group, std::vector<group_offset> offsets, Token&& token = {}) {
    return call(client::admin_calls::alter_share_group_offsets, std::forward<Token>(token), std::move(group),
                std::move(offsets));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_delete_share_group_offsets(std::string group, std::vector<std::string> topics, Token&& token = {}) {
    return call(client::admin_calls::delete_share_group_offsets, std::forward<Token>(token), std::move(group),
                std::move(topics));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_remove_group_members(std::string group, std::vector<std::string> instance_ids, Token&& token = {}) {
    return call(client::admin_calls::remove_group_members, std::forward<Token>(token), std::move(group),
                std::move(instance_ids));
  }

  template <completion_token<std::vector<acl_binding>> Token = boost::asio::use_awaitable_t<>>
  auto async_describe_acls(Token&& token = {}) {
    return async_describe_acls(acl_filter(), std::forward<Token>(token));
  }
  template <completion_token<std::vector<acl_binding>> Token = boost::asio::use_awaitable_t<>>
  auto async_describe_acls(acl_filter filter, Token&& token = {}) {
    return call(client::admin_calls::describe_acls, std::forward<Token>(token), std::move(filter));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_create_acls(std::vector<acl_binding> rules, Token&& token = {}) {
    return call(client::admin_calls::create_acls, std::forward<Token>(token), std::move(rules));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_delete_acls(std::vector<acl_filter> filters, Token&& token = {}) {
    return call(client::admin_calls::delete_acls, std::forward<Token>(token), std::move(filters));
  }
  template <completion_token<std::vector<quota_description>> Token = boost::asio::use_awaitable_t<>>
  auto async_describe_quotas(Token&& token = {}) {
    return async_describe_quotas(quota_filter(), std::forward<Token>(token));
  }
  template <completion_token<std::vector<quota_description>> Token = boost::asio::use_awaitable_t<>>
  auto async_describe_quotas(quota_filter filter, Token&& token = {}) {
    return call(client::admin_calls::describe_quotas, std::forward<Token>(token), std::move(filter));
  }
  template <completion_token<std::vector<quota_result>> Token = boost::asio::use_awaitable_t<>>
  auto async_alter_quotas(std::vector<quota_alteration> alterations, Token&& token = {}) {
    return async_alter_quotas(std::move(alterations), false, std::forward<Token>(token));
  }
  template <completion_token<std::vector<quota_result>> Token = boost::asio::use_awaitable_t<>>
  auto async_alter_quotas(std::vector<quota_alteration> alterations, bool validate_only, Token&& token = {}) {
    return call(client::admin_calls::alter_quotas, std::forward<Token>(token), std::move(alterations), validate_only);
  }
  template <completion_token<std::vector<scram_user>> Token = boost::asio::use_awaitable_t<>>
  auto async_describe_scram_users(Token&& token = {}) {
    return async_describe_scram_users(std::vector<std::string>(), std::forward<Token>(token));
  }
  template <completion_token<std::vector<scram_user>> Token = boost::asio::use_awaitable_t<>>
  auto async_describe_scram_users(std::vector<std::string> names, Token&& token = {}) {
    return call(client::admin_calls::describe_scram_users, std::forward<Token>(token), std::move(names));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_alter_scram_users(std::vector<scram_change> changes, Token&& token = {}) {
    return call(client::admin_calls::alter_scram_users, std::forward<Token>(token), std::move(changes));
  }
  template <completion_token<std::vector<log_directory>> Token = boost::asio::use_awaitable_t<>>
  auto async_describe_log_dirs(Token&& token = {}) {
    return async_describe_log_dirs(std::vector<std::int32_t>(), std::forward<Token>(token));
  }
  template <completion_token<std::vector<log_directory>> Token = boost::asio::use_awaitable_t<>>
  auto async_describe_log_dirs(std::vector<std::int32_t> brokers, Token&& token = {}) {
    return call(client::admin_calls::describe_log_dirs, std::forward<Token>(token), std::move(brokers));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_describe_features(Token&& token = {}) {
    return call(client::admin_calls::describe_features, std::forward<Token>(token));
  }
  template <completion_token<std::vector<feature_result>> Token = boost::asio::use_awaitable_t<>>
  auto async_update_features(std::vector<feature_update> updates, Token&& token = {}) {
    return async_update_features(std::move(updates), false, std::forward<Token>(token));
  }
  template <completion_token<std::vector<feature_result>> Token = boost::asio::use_awaitable_t<>>
  auto async_update_features(std::vector<feature_update> updates, bool validate_only, Token&& token = {}) {
    return call(client::admin_calls::update_features, std::forward<Token>(token), std::move(updates), validate_only);
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_describe_quorum(Token&& token = {}) {
    return call(client::admin_calls::describe_quorum, std::forward<Token>(token));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_list_fenced_brokers(Token&& token = {}) {
    return call(client::admin_calls::list_fenced_brokers, std::forward<Token>(token));
  }
  template <completion_token<std::vector<partition_result>> Token = boost::asio::use_awaitable_t<>>
  auto async_elect_leaders(election kind, Token&& token = {}) {
    return async_elect_leaders(kind, std::vector<topic_partition>(), std::forward<Token>(token));
  }
  template <completion_token<std::vector<partition_result>> Token = boost::asio::use_awaitable_t<>>
  auto async_elect_leaders(election kind, std::vector<topic_partition> partitions, Token&& token = {}) {
    return call(client::admin_calls::elect_leaders, std::forward<Token>(token), kind, std::move(partitions));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_alter_reassignments(std::vector<replica_placement> placements, Token&& token = {}) {
    return call(client::admin_calls::alter_reassignments, std::forward<Token>(token), std::move(placements));
  }
  template <completion_token<std::vector<reassignment>> Token = boost::asio::use_awaitable_t<>>
  auto async_list_reassignments(Token&& token = {}) {
    return async_list_reassignments(std::vector<topic_partition>(), std::forward<Token>(token));
  }
  template <completion_token<std::vector<reassignment>> Token = boost::asio::use_awaitable_t<>>
  auto async_list_reassignments(std::vector<topic_partition> partitions, Token&& token = {}) {
    return call(client::admin_calls::list_reassignments, std::forward<Token>(token), std::move(partitions));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_describe_producers(std::vector<topic_partition> partitions, Token&& token = {}) {
    return call(client::admin_calls::describe_producers, std::forward<Token>(token), std::move(partitions));
  }
  template <completion_token<transaction_list> Token = boost::asio::use_awaitable_t<>>
  auto async_list_transactions(Token&& token = {}) {
    return async_list_transactions(transaction_filter(), std::forward<Token>(token));
  }
  template <completion_token<transaction_list> Token = boost::asio::use_awaitable_t<>>
  auto async_list_transactions(transaction_filter filter, Token&& token = {}) {
    return call(client::admin_calls::list_transactions, std::forward<Token>(token), std::move(filter));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_describe_transactions(std::vector<std::string> transactional_ids, Token&& token = {}) {
    return call(client::admin_calls::describe_transactions, std::forward<Token>(token), std::move(transactional_ids));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_abort_transactions(std::vector<hanging_transaction> transactions, Token&& token = {}) {
    return call(client::admin_calls::abort_transactions, std::forward<Token>(token), std::move(transactions));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_fence_producers(std::vector<std::string> transactional_ids, Token&& token = {}) {
    return call(client::admin_calls::fence_producers, std::forward<Token>(token), std::move(transactional_ids));
  }
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_request(raw_request what, Token&& token = {}) {
    return call(client::admin_calls::request, std::forward<Token>(token), std::move(what));
  }

  [[nodiscard]] admin_metrics metrics() const;
  /// As kafka::admin::instance_id.
  /// `async_instance_id([timeout], [error&], [token])` completes with `void(error_code, uuid)`.
  template <class... Token, class A = std::chrono::milliseconds, class B = omitted, class C = omitted>
  auto async_instance_id(A&& timeout = std::chrono::seconds(30), B&& failure = {}, C&& token = {}) {
    const timed_tail<A, B, C, Token...> tail(std::chrono::seconds(30), timeout, failure, token);
    return initiate<uuid>(tail.token(), engine_, start_instance_id, tail.timeout(), tail.failure());
  }

  /// Closes the client immediately, so that `io_context::run` can return. Pending calls fail with closed.
  template <other_than<std::chrono::milliseconds> Token = boost::asio::use_awaitable_t<>>
  auto async_close(Token&& token = {}) {
    return initiate(std::forward<Token>(token), engine_, start_close, std::nullopt);
  }
  /// As kafka::admin::close: first waits for at most `timeout` for the calls that have begun. A terminal cancellation
  /// ends that wait.
  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_close(std::chrono::milliseconds timeout, Token&& token = {}) {
    return initiate(std::forward<Token>(token), engine_, start_close, timeout);
  }

 private:
  using engine_ptr = std::shared_ptr<client::admin_engine>;
  /// Receives the result of any call, in the form that admin_call::take expects.
  using any_result_handler = result_handler<std::shared_ptr<void>>;

  /// The operation is created when the call begins, which may be later, and with some tokens several times.
  template <class Result, class... Parameters, class Token, class... Arguments>
  auto call(client::admin_call<Result> (*make)(Parameters...), Token&& token, Arguments&&... arguments) {
    const auto begin = [make](const engine_ptr& engine, auto&& handler, auto&&... with) {
      using handler_type = std::remove_cvref_t<decltype(handler)>;
      start(engine, typed_handler<Result, handler_type>{std::forward<decltype(handler)>(handler)},
            make(std::forward<decltype(with)>(with)...).operation);
    };
    return initiate<Result>(std::forward<Token>(token), engine_, begin, std::forward<Arguments>(arguments)...);
  }
  static void start(const engine_ptr&, any_result_handler, std::shared_ptr<client::admin_operation>);
  static void start_instance_id(const engine_ptr& engine, result_handler<uuid> handler,
                                std::chrono::milliseconds timeout, error* failure);
  static void start_close(const engine_ptr&, plain_handler, std::optional<std::chrono::milliseconds> timeout);

  engine_ptr engine_;
};

}  // namespace kafka::async
KAFKA_END_EXPORTS
