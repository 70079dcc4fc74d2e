// SPDX-License-Identifier: Apache-2.0
// The asynchronous schema registry client. Link against asio_kafka::registry.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/compose.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/system_error.hpp>
#include <boost/throw_exception.hpp>
#include <concepts>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include <kafka/async_abi.hpp>
#include <kafka/async_producer.hpp>
#include <kafka/language.hpp>
#include <kafka/registry.hpp>
#include <kafka/serde_core.hpp>

namespace kafka::registry {
class engine;
class serde_flights;
struct serde_task;
}  // namespace kafka::registry

KAFKA_BEGIN_EXPORTS
namespace kafka::registry {

/// The executor of an async_client's implementation. For internal use by async_client.
[[nodiscard]] boost::asio::any_io_executor executor_of(const engine& of) noexcept;

class async_client;

/// The operations of basic_async_serde and async_to_json without their type. For internal use.
class async_serde_core {
 public:
  /// How far a conversion came without waiting.
  struct attempt {
    error failure = {};
    /// Set if it needs the registry. It has a copy of the input.
    std::shared_ptr<const serde_task> rest = {};
  };

  async_serde_core(async_client& schemas, const serde_config& settings, kafka::client::serde_format format);
  async_serde_core(const async_serde_core&) = default;
  async_serde_core& operator=(const async_serde_core&) = default;

  [[nodiscard]] boost::asio::any_io_executor get_executor() const noexcept { return executor_of(*engine_); }
  /// `make` returns an empty value of the type.
  [[nodiscard]] attempt write(const void* from, std::shared_ptr<void> (*make)(), std::string& to) const;
  [[nodiscard]] attempt read(const record_view& record, void* to) const;
  [[nodiscard]] attempt read(bytes_view data, const std::optional<bytes_view>& header, void* to) const;
  /// Does the rest, if there is one, and then calls `done`. `result` replaces the `to` of the attempt.
  void finish(async::plain_handler done, attempt begun, std::shared_ptr<void> result, error* failure) const;
  /// Ends an operation whose attempt has written to `out`.
  template <class Result, class Tail>
  auto complete(Result& out, attempt& begun, const Tail& tail) const {
    if constexpr (std::same_as<std::remove_cvref_t<decltype(tail.token())>, boost::asio::use_awaitable_t<>>) {
      if (!begun.rest && !begun.failure) return await_ready<Result>(std::move(out), tail.failure());
      return await_rest<Result>(*this, std::move(begun), tail.failure());
    } else {
      return start(*this, std::make_shared<Result>(std::move(out)), std::move(begun), tail.failure(), tail.token());
    }
  }

 private:
  template <class Result, class Token>
  static auto start(const async_serde_core& core, std::shared_ptr<Result> out, attempt begun, error* failure,
                    Token&& token) {
    return boost::asio::async_compose<Token, void(boost::system::error_code, Result)>(
        [core, out = std::move(out), begun = std::move(begun), failure](auto& self, auto... code) mutable {
          if constexpr (sizeof...(code) == 0) {
            self.reset_cancellation_state(boost::asio::enable_total_cancellation());
            // Moving `self` moves the captures.
            const auto [on, result, rest, why] = std::tuple(core, out, std::move(begun), failure);
            on.finish(std::move(self), rest, result, why);
          } else {
            self.complete(code..., (code.failed() || ...) ? Result() : std::move(*out));
          }
        },
        token, core.get_executor());
  }

  template <class Result>
  static boost::asio::awaitable<Result> await_ready(Result out, error* failure) {
    if (failure) *failure = {};
    co_return std::move(out);
  }

  template <class Result>
  static boost::asio::awaitable<Result> await_rest(async_serde_core core, attempt begun, error* failure) {
    error own;
    error* const why = failure ? failure : &own;
    boost::system::error_code code;
    auto waiting = start(core, std::make_shared<Result>(), std::move(begun), why,
                         boost::asio::redirect_error(boost::asio::use_awaitable, code));
    Result out = co_await std::move(waiting);
    if (*why == client_errc::cancelled) boost::throw_exception(boost::system::system_error(code));
    kafka::client::throw_if_set(*why);
    co_return std::move(out);
  }

  std::shared_ptr<engine> engine_;
  std::shared_ptr<serde_state> state_;
  std::shared_ptr<serde_flights> flights_;
};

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

  /// As client::to_json. Like the operations of basic_async_serde, with use_awaitable it continues at once if the
  /// schema is known, and throws the kafka::error itself. `async_to_json(record, [error&], [token])` completes with
  /// `void(error_code, std::string)`.
  template <class... Token, class A = async::omitted, class B = async::omitted>
  auto async_to_json(const record_view& record, A&& failure = {}, B&& token = {}) {
    const std::shared_ptr<const async_serde_core> core = json_core(record.topic(), false);
    std::string out;
    async_serde_core::attempt begun = core->read(record, &out);
    return core->complete(out, begun, async::untimed_tail<A, B, Token...>(failure, token));
  }

  /// Like async_to_json, for the record's key.
  /// `async_key_to_json(record, [error&], [token])` completes with `void(error_code, std::string)`.
  template <class... Token, class A = async::omitted, class B = async::omitted>
  auto async_key_to_json(const record_view& record, A&& failure = {}, B&& token = {}) {
    const std::shared_ptr<const async_serde_core> core = json_core(record.topic(), true);
    std::string out;
    async_serde_core::attempt begun = core->read(record, &out);
    return core->complete(out, begun, async::untimed_tail<A, B, Token...>(failure, token));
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

  std::shared_ptr<const async_serde_core> json_core(std::string_view topic, bool is_key);

  engine_ptr engine_;
  std::shared_ptr<json_states<const async_serde_core>> json_;
};

}  // namespace kafka::registry
KAFKA_END_EXPORTS
