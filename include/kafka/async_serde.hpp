// SPDX-License-Identifier: Apache-2.0
// The serdes for Boost.Asio programs. Link against asio_kafka::registry. For async_protobuf_serde, also include
// kafka/protobuf_serde.hpp.
#pragma once

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/awaitable.hpp>
#include <boost/asio/compose.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/system/system_error.hpp>
#include <boost/throw_exception.hpp>
#include <concepts>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <type_traits>
#include <utility>

#include <kafka/async_registry.hpp>
#include <kafka/avro_serde.hpp>
#include <kafka/json_serde.hpp>
#include <kafka/language.hpp>
#include <kafka/serde_core.hpp>

namespace kafka::registry {
class serde_flights;
struct serde_task;
}  // namespace kafka::registry

KAFKA_BEGIN_EXPORTS
namespace kafka::client {
template <class T>
class protobuf_format;
}

namespace kafka::registry {

/// The operations of basic_async_serde without their type. For internal use.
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

 private:
  std::shared_ptr<engine> engine_;
  std::shared_ptr<serde_state> state_;
  std::shared_ptr<serde_flights> flights_;
};

/// The operations of async_avro_serde, async_json_serde and async_protobuf_serde. They behave like the calls of
/// basic_serde, but never block, and all that wait for the same schema share one lookup. Thread-safe.
///
/// They follow the rules of kafka::async, with two exceptions for use_awaitable. If the schema is known, the coroutine
/// continues at once, without a posted task. And a failure other than a cancellation is thrown as the kafka::error
/// itself, so that a failure_policy can tell an outage from a bad record.
template <class T>
class basic_async_serde {
 public:
  using executor_type = boost::asio::any_io_executor;

  /// That of the registry client.
  [[nodiscard]] executor_type get_executor() const noexcept { return core_.get_executor(); }

  /// As basic_serde::serialize.
  /// `async_serialize(value, [error&], [token])` completes with `void(error_code, std::string)`.
  template <class... Token, class A = async::omitted, class B = async::omitted>
  auto async_serialize(const T& value, A&& failure = {}, B&& token = {}) const {
    const auto make = []() -> std::shared_ptr<void> { return std::make_shared<T>(); };
    std::string out;
    attempt begun = core_.write(std::addressof(value), make, out);
    return complete(out, begun, async::untimed_tail<A, B, Token...>(failure, token));
  }
#ifdef KAFKA_MISCOMPILES_AWAITED_STRUCTS
  template <class... Rest>
    requires(std::is_aggregate_v<T> && !std::is_trivially_destructible_v<T>)
  auto async_serialize(T&& value, Rest&&... rest) const {
    static_assert(sizeof(std::tuple<Rest...>*) == 0,
                  "g++ 12 miscompiles a temporary struct in co_await: pass a variable");
    return async_serialize(std::as_const(value), std::forward<Rest>(rest)...);
  }
#endif

  /// As basic_serde::deserialize.
  /// `async_deserialize(record, [error&], [token])` completes with `void(error_code, T)`.
  template <class... Token, class A = async::omitted, class B = async::omitted>
  auto async_deserialize(const record_view& record, A&& failure = {}, B&& token = {}) const {
    T out = T();
    attempt begun = core_.read(record, std::addressof(out));
    return complete(out, begun, async::untimed_tail<A, B, Token...>(failure, token));
  }
  /// `async_deserialize(data, header, [error&], [token])` completes with `void(error_code, T)`.
  template <class... Token, class A = async::omitted, class B = async::omitted>
  auto async_deserialize(bytes_view data, std::optional<bytes_view> header, A&& failure = {}, B&& token = {}) const {
    T out = T();
    attempt begun = core_.read(data, header, std::addressof(out));
    return complete(out, begun, async::untimed_tail<A, B, Token...>(failure, token));
  }

 protected:
  basic_async_serde(async_client& schemas, const serde_config& settings, kafka::client::serde_format format)
      : core_(schemas, settings, std::move(format)) {}

 private:
  using attempt = async_serde_core::attempt;

  template <class Result, class Tail>
  auto complete(Result& out, attempt& begun, const Tail& tail) const {
    if constexpr (std::same_as<std::remove_cvref_t<decltype(tail.token())>, boost::asio::use_awaitable_t<>>) {
      if (!begun.rest && !begun.failure) return await_ready<Result>(std::move(out), tail.failure());
      return await_rest<Result>(core_, std::move(begun), tail.failure());
    } else {
      return start(core_, std::make_shared<Result>(std::move(out)), std::move(begun), tail.failure(), tail.token());
    }
  }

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

  async_serde_core core_;
};

/// The asynchronous version of avro_serde, with the operations of basic_async_serde.
template <class T>
class async_avro_serde : public basic_async_serde<T> {
 public:
  /// Does not connect. `schemas` must outlive this object.
  explicit async_avro_serde(async_client& schemas KAFKA_BORROWED, const serde_config& settings = {})
      : basic_async_serde<T>(schemas, settings, kafka::client::described::avro_format_of<T>(settings)) {}
};

/// The asynchronous version of json_serde, with the operations of basic_async_serde.
template <class T>
class async_json_serde : public basic_async_serde<T> {
 public:
  /// Does not connect. `schemas` must outlive this object.
  explicit async_json_serde(async_client& schemas KAFKA_BORROWED, const serde_config& settings = {})
      : basic_async_serde<T>(schemas, settings,
                             kafka::client::json_format(kafka::client::described::describe<T>, settings)) {}
};

/// The asynchronous version of protobuf_serde, with the operations of basic_async_serde.
template <class T>
class async_protobuf_serde : public basic_async_serde<T> {
 public:
  /// Does not connect. `schemas` must outlive this object.
  explicit async_protobuf_serde(async_client& schemas KAFKA_BORROWED, const serde_config& settings = {})
      : basic_async_serde<T>(schemas, settings, kafka::client::protobuf_format<T>::make(settings)) {}
};

}  // namespace kafka::registry
KAFKA_END_EXPORTS
