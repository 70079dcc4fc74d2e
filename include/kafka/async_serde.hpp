// SPDX-License-Identifier: Apache-2.0
// The serdes for Boost.Asio programs. Link against asio_kafka::registry. For async_protobuf_serde, also include
// kafka/protobuf_serde.hpp.
#pragma once

#include <boost/asio/any_io_executor.hpp>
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

KAFKA_BEGIN_EXPORTS
namespace kafka::client {
template <class T>
class protobuf_format;
}

namespace kafka::registry {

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
    return core_.complete(out, begun, async::untimed_tail<A, B, Token...>(failure, token));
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
    return core_.complete(out, begun, async::untimed_tail<A, B, Token...>(failure, token));
  }
  /// `async_deserialize(data, header, [error&], [token])` completes with `void(error_code, T)`.
  template <class... Token, class A = async::omitted, class B = async::omitted>
  auto async_deserialize(bytes_view data, std::optional<bytes_view> header, A&& failure = {}, B&& token = {}) const {
    T out = T();
    attempt begun = core_.read(data, header, std::addressof(out));
    return core_.complete(out, begun, async::untimed_tail<A, B, Token...>(failure, token));
  }

 protected:
  basic_async_serde(async_client& schemas, const serde_config& settings, kafka::client::serde_format format)
      : core_(schemas, settings, std::move(format)) {}

 private:
  using attempt = async_serde_core::attempt;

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
