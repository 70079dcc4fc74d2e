// SPDX-License-Identifier: Apache-2.0
// The asynchronous schema registry client. Link against asio_kafka::registry.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/async_abi.hpp>
#include <kafka/async_producer.hpp>
#include <kafka/language.hpp>
#include <kafka/registry.hpp>

namespace kafka::registry {
class engine;
}

KAFKA_BEGIN_EXPORTS
namespace kafka::registry {

/// The executor of an async_client's implementation. For internal use by async_client.
[[nodiscard]] boost::asio::any_io_executor executor_of(const engine& of) noexcept;

/// The asynchronous version of registry::client, with the same behaviour except that no call blocks. Its operations
/// follow the rules of kafka::async: each takes an optional `kafka::error&` and a completion token, and can be
/// cancelled.
class async_client {
 public:
  using executor_type = boost::asio::any_io_executor;

  /// Throws kafka::error as client's constructor does.
  KAFKA_SAME_ASIO async_client(const boost::asio::any_io_executor& executor, const config& settings);
  /// Like the constructor, but sets `failure` and returns nothing instead of throwing.
  KAFKA_SAME_ASIO [[nodiscard]] static std::optional<async_client> create(const boost::asio::any_io_executor& executor,
                                                                          const config& settings, error& failure);
  async_client(async_client&&) noexcept;
  async_client& operator=(async_client&&) noexcept;
  ~async_client();

  /// The executor that was passed to the constructor.
  [[nodiscard]] executor_type get_executor() const noexcept;

  /// The schema if it is in the cache, or else null. Call it before async_by_id, to avoid an operation for each record.
  [[nodiscard]] schema_ptr cached(const schema_id& id) const;
  /// Like cached(), for the schemas that async_by_id_in has looked up.
  [[nodiscard]] schema_ptr cached_in(std::string_view subject, const schema_id& id) const;

  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_by_id(const schema_id& id, async::failure_target failure = {}, Token&& token = {}) {
    return async::initiate<schema_ptr>(std::forward<Token>(token), engine_, start_by_id, failure, id);
  }
  template <async::other_than<async::failure_target> Token>
  auto async_by_id(const schema_id& id, Token&& token) {
    return async_by_id(id, {}, std::forward<Token>(token));
  }

  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_by_id_in(std::string subject, const schema_id& id, async::failure_target failure = {},
                      Token&& token = {}) {
    return async::initiate<schema_ptr>(std::forward<Token>(token), engine_, start_by_id_in, failure, std::move(subject),
                                       id);
  }
  template <async::other_than<async::failure_target> Token>
  auto async_by_id_in(std::string subject, const schema_id& id, Token&& token) {
    return async_by_id_in(std::move(subject), id, {}, std::forward<Token>(token));
  }

  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_by_subject(std::string subject, std::int32_t version = latest_version, async::failure_target failure = {},
                        Token&& token = {}) {
    return async::initiate<schema_ptr>(std::forward<Token>(token), engine_, start_by_subject, failure,
                                       std::move(subject), version);
  }
  template <async::other_than<async::failure_target> Token>
  auto async_by_subject(std::string subject, std::int32_t version, Token&& token) {
    return async_by_subject(std::move(subject), version, {}, std::forward<Token>(token));
  }

  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_find(std::string subject, schema wanted, async::failure_target failure = {}, Token&& token = {}) {
    return async::initiate<schema_ptr>(std::forward<Token>(token), engine_, start_find, failure, std::move(subject),
                                       std::move(wanted));
  }
  template <async::other_than<async::failure_target> Token>
  auto async_find(std::string subject, schema wanted, Token&& token) {
    return async_find(std::move(subject), std::move(wanted), {}, std::forward<Token>(token));
  }

  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_register_schema(std::string subject, schema added, async::failure_target failure = {},
                             Token&& token = {}) {
    return async::initiate<schema_ptr>(std::forward<Token>(token), engine_, start_register, failure, std::move(subject),
                                       std::move(added));
  }
  template <async::other_than<async::failure_target> Token>
  auto async_register_schema(std::string subject, schema added, Token&& token) {
    return async_register_schema(std::move(subject), std::move(added), {}, std::forward<Token>(token));
  }

  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_list_subjects(async::failure_target failure = {}, Token&& token = {}) {
    return async::initiate<std::vector<std::string>>(std::forward<Token>(token), engine_, start_list_subjects, failure);
  }
  template <async::other_than<async::failure_target> Token>
  auto async_list_subjects(Token&& token) {
    return async_list_subjects({}, std::forward<Token>(token));
  }

  template <class Token = boost::asio::use_awaitable_t<>>
  auto async_list_versions(std::string subject, async::failure_target failure = {}, Token&& token = {}) {
    return async::initiate<std::vector<std::int32_t>>(std::forward<Token>(token), engine_, start_list_versions, failure,
                                                      std::move(subject));
  }
  template <async::other_than<async::failure_target> Token>
  auto async_list_versions(std::string subject, Token&& token) {
    return async_list_versions(std::move(subject), {}, std::forward<Token>(token));
  }

 private:
  using engine_ptr = std::shared_ptr<engine>;
  using schema_handler = async::result_handler<schema_ptr>;

  static void start_by_id(const engine_ptr&, schema_handler, error*, const schema_id& id);
  static void start_by_id_in(const engine_ptr&, schema_handler, error*, std::string subject, const schema_id& id);
  static void start_by_subject(const engine_ptr&, schema_handler, error*, std::string subject, std::int32_t version);
  static void start_find(const engine_ptr&, schema_handler, error*, std::string subject, schema wanted);
  static void start_register(const engine_ptr&, schema_handler, error*, std::string subject, schema added);
  static void start_list_subjects(const engine_ptr&, async::result_handler<std::vector<std::string>>, error*);
  static void start_list_versions(const engine_ptr&, async::result_handler<std::vector<std::int32_t>>, error*,
                                  std::string subject);

  engine_ptr engine_;
};

}  // namespace kafka::registry
KAFKA_END_EXPORTS
