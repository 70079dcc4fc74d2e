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

  /// As client::by_id.
  /// `async_by_id(id, [error&], [token])` completes with `void(error_code, schema_ptr)`.
  template <class... Token, class A = async::omitted, class B = async::omitted>
  auto async_by_id(const schema_id& id, A&& failure = {}, B&& token = {}) {
    const async::untimed_tail<A, B, Token...> tail(failure, token);
    return async::initiate<schema_ptr>(tail.token(), engine_, start_by_id, tail.failure(), id);
  }

  /// As client::by_id_in.
  /// `async_by_id_in(subject, id, [error&], [token])` completes with `void(error_code, schema_ptr)`.
  template <class... Token, class A = async::omitted, class B = async::omitted>
  auto async_by_id_in(std::string subject, const schema_id& id, A&& failure = {}, B&& token = {}) {
    const async::untimed_tail<A, B, Token...> tail(failure, token);
    return async::initiate<schema_ptr>(tail.token(), engine_, start_by_id_in, tail.failure(), std::move(subject), id);
  }

  /// As client::by_subject.
  /// `async_by_subject(subject, version, [error&], [token])` completes with `void(error_code, schema_ptr)`.
  template <class... Token, class A = async::omitted, class B = async::omitted>
  auto async_by_subject(std::string subject, std::int32_t version = latest_version, A&& failure = {}, B&& token = {}) {
    const async::untimed_tail<A, B, Token...> tail(failure, token);
    return async::initiate<schema_ptr>(tail.token(), engine_, start_by_subject, tail.failure(), std::move(subject),
                                       version);
  }

  /// As client::find.
  /// `async_find(subject, wanted, [error&], [token])` completes with `void(error_code, schema_ptr)`.
  template <class... Token, class A = async::omitted, class B = async::omitted>
  auto async_find(std::string subject, schema wanted, A&& failure = {}, B&& token = {}) {
    const async::untimed_tail<A, B, Token...> tail(failure, token);
    return async::initiate<schema_ptr>(tail.token(), engine_, start_find, tail.failure(), std::move(subject),
                                       std::move(wanted));
  }

  /// As client::register_schema.
  /// `async_register_schema(subject, added, [error&], [token])` completes with `void(error_code, schema_ptr)`.
  template <class... Token, class A = async::omitted, class B = async::omitted>
  auto async_register_schema(std::string subject, schema added, A&& failure = {}, B&& token = {}) {
    const async::untimed_tail<A, B, Token...> tail(failure, token);
    return async::initiate<schema_ptr>(tail.token(), engine_, start_register, tail.failure(), std::move(subject),
                                       std::move(added));
  }

  /// As client::list_subjects.
  /// `async_list_subjects([error&], [token])` completes with `void(error_code, std::vector<std::string>)`.
  template <class... Token, class A = async::omitted, class B = async::omitted>
  auto async_list_subjects(A&& failure = {}, B&& token = {}) {
    const async::untimed_tail<A, B, Token...> tail(failure, token);
    return async::initiate<std::vector<std::string>>(tail.token(), engine_, start_list_subjects, tail.failure());
  }

  /// As client::list_versions.
  /// `async_list_versions(subject, [error&], [token])` completes with `void(error_code, std::vector<std::int32_t>)`.
  template <class... Token, class A = async::omitted, class B = async::omitted>
  auto async_list_versions(std::string subject, A&& failure = {}, B&& token = {}) {
    const async::untimed_tail<A, B, Token...> tail(failure, token);
    return async::initiate<std::vector<std::int32_t>>(tail.token(), engine_, start_list_versions, tail.failure(),
                                                      std::move(subject));
  }

 private:
  friend class async_serde_core;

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
