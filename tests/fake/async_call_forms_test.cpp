// SPDX-License-Identifier: Apache-2.0
// Released call forms that a new overload can break. They need only compile, and select the right completion token.
#include <boost/asio/deferred.hpp>
#include <chrono>
#include <concepts>
#include <functional>
#include <string>
#include <vector>

#include <kafka/async.hpp>
#include <kafka/properties.hpp>

namespace kafka {
namespace {

using boost::asio::deferred;
using boost::asio::deferred_t;

template <class Result>
concept awaits = std::same_as<Result, boost::asio::awaitable<typename Result::value_type>>;
template <class Result>
concept defers = boost::asio::is_deferred<Result>::value;

// Each way to pass the token after these arguments.
#define KAFKA_TOKEN_FORMS(call, ...)                                  \
  static_assert(awaits<decltype(call(__VA_ARGS__))>);                 \
  static_assert(awaits<decltype(call(__VA_ARGS__, {}))>);             \
  static_assert(defers<decltype(call(__VA_ARGS__, deferred))>);       \
  static_assert(defers<decltype(call<deferred_t>(__VA_ARGS__))>);     \
  static_assert(defers<decltype(call<deferred_t>(__VA_ARGS__, {}))>); \
  static_assert(defers<decltype(call<const deferred_t&>(__VA_ARGS__, deferred))>)
#define KAFKA_FORMS_WITHOUT_ARGUMENTS(call)            \
  static_assert(awaits<decltype(call())>);             \
  static_assert(defers<decltype(call(deferred))>);     \
  static_assert(defers<decltype(call<deferred_t>())>); \
  static_assert(defers<decltype(call<const deferred_t&>(deferred))>)
// The arguments include an optional one that is forwarded, so the token's type can only be deduced.
#define KAFKA_DEDUCED_FORMS(call, ...)                \
  static_assert(awaits<decltype(call(__VA_ARGS__))>); \
  static_assert(defers<decltype(call(__VA_ARGS__, deferred))>)

struct call_forms {
  async::producer producer;
  async::consumer consumer;
  async::share_consumer sharing;
  async::admin admin;
  error failure;
  error* pointer;
  std::chrono::seconds timeout;
  message record;
  records polled;
  record_view one;
  group_metadata group;
  std::vector<group_offset> offsets;
  std::vector<topic_partition> partitions;

  KAFKA_FORMS_WITHOUT_ARGUMENTS(producer.async_room);
  KAFKA_FORMS_WITHOUT_ARGUMENTS(producer.async_flush);
  KAFKA_FORMS_WITHOUT_ARGUMENTS(producer.async_close);
  KAFKA_FORMS_WITHOUT_ARGUMENTS(producer.async_begin);
  KAFKA_FORMS_WITHOUT_ARGUMENTS(consumer.async_poll);
  KAFKA_FORMS_WITHOUT_ARGUMENTS(consumer.async_commit);
  KAFKA_FORMS_WITHOUT_ARGUMENTS(consumer.async_close);
  KAFKA_FORMS_WITHOUT_ARGUMENTS(sharing.async_poll);
  KAFKA_FORMS_WITHOUT_ARGUMENTS(admin.async_close);

  KAFKA_TOKEN_FORMS(producer.async_send, record);
  KAFKA_TOKEN_FORMS(producer.async_send, record, failure);
  KAFKA_TOKEN_FORMS(producer.async_room, failure);
  KAFKA_TOKEN_FORMS(producer.async_flush, failure);
  KAFKA_TOKEN_FORMS(producer.async_flush, timeout);
  KAFKA_TOKEN_FORMS(producer.async_flush, timeout, failure);
  KAFKA_TOKEN_FORMS(producer.async_close, timeout);
  KAFKA_TOKEN_FORMS(producer.async_close, timeout, failure);
  KAFKA_TOKEN_FORMS(producer.async_begin, failure);
  KAFKA_TOKEN_FORMS(producer.async_begin, pointer);
  KAFKA_TOKEN_FORMS(producer.async_init_transactions, {}, pointer);
  KAFKA_TOKEN_FORMS(producer.async_send_offsets, offsets, group, {}, pointer);
  KAFKA_TOKEN_FORMS(producer.async_commit, timeout, failure);
  KAFKA_TOKEN_FORMS(producer.async_commit, {}, pointer);
  KAFKA_TOKEN_FORMS(producer.async_abort, {}, pointer);
  KAFKA_TOKEN_FORMS(consumer.async_poll, failure);
  KAFKA_TOKEN_FORMS(consumer.async_poll, timeout);
  KAFKA_TOKEN_FORMS(consumer.async_poll, timeout, failure);
  KAFKA_TOKEN_FORMS(consumer.async_commit, failure);
  KAFKA_TOKEN_FORMS(consumer.async_commit, std::ref(failure));
  KAFKA_TOKEN_FORMS(consumer.async_commit, polled);
  KAFKA_TOKEN_FORMS(consumer.async_commit, polled, failure);
  KAFKA_TOKEN_FORMS(consumer.async_commit, polled, std::ref(failure));
  KAFKA_TOKEN_FORMS(consumer.async_commit, one);
  KAFKA_TOKEN_FORMS(consumer.async_commit, one, failure);
  KAFKA_TOKEN_FORMS(consumer.async_commit, offsets);
  KAFKA_TOKEN_FORMS(consumer.async_commit, offsets, failure);
  KAFKA_TOKEN_FORMS(consumer.async_commit, {{{"t", 0}, 1}});
  KAFKA_TOKEN_FORMS(consumer.async_committed, partitions, failure);
  KAFKA_TOKEN_FORMS(consumer.async_committed, partitions, pointer);
  KAFKA_TOKEN_FORMS(consumer.async_partitions_of, "t", {}, pointer);
  KAFKA_TOKEN_FORMS(consumer.async_offsets_for_times, {}, {}, pointer);
  KAFKA_TOKEN_FORMS(consumer.async_beginning_offsets, partitions, {}, pointer);
  KAFKA_TOKEN_FORMS(consumer.async_end_offsets, partitions, {}, pointer);
  KAFKA_TOKEN_FORMS(sharing.async_poll, timeout, failure);
  KAFKA_TOKEN_FORMS(admin.async_close, timeout);
  KAFKA_TOKEN_FORMS(producer.async_begin, 0);  // NOLINT(modernize-use-nullptr)

  static_assert(awaits<decltype(producer.async_flush({}))>);
  KAFKA_DEDUCED_FORMS(producer.async_close, failure);
  KAFKA_DEDUCED_FORMS(producer.async_commit, failure);
  KAFKA_DEDUCED_FORMS(producer.async_commit, pointer);
  KAFKA_DEDUCED_FORMS(producer.async_commit, timeout);
  KAFKA_DEDUCED_FORMS(consumer.async_commit, timeout);
  KAFKA_DEDUCED_FORMS(consumer.async_commit, timeout, failure);
  KAFKA_DEDUCED_FORMS(consumer.async_commit, polled, pointer);
  KAFKA_DEDUCED_FORMS(consumer.async_commit, polled, timeout);
  KAFKA_DEDUCED_FORMS(consumer.async_commit, one, timeout, failure);
  KAFKA_DEDUCED_FORMS(consumer.async_commit, offsets, timeout, pointer);
  KAFKA_DEDUCED_FORMS(consumer.async_committed, partitions, timeout);
  KAFKA_DEDUCED_FORMS(consumer.async_committed, partitions, timeout, failure);
  KAFKA_DEDUCED_FORMS(consumer.async_end_offsets, partitions, failure);
  static_assert(defers<decltype(consumer.async_commit<error&, deferred_t>(polled, failure, {}))>);
  static_assert(defers<decltype(producer.async_flush<error&, deferred_t>(failure, {}))>);
};

// A default argument in place of an overload would change the function's type.
template <class Config, class... Options>
concept has_loader = requires { static_cast<error (*)(const std::string&, Config&, Options...)>(&load_properties); };
static_assert(has_loader<producer_config> && has_loader<consumer_config> && has_loader<admin_config>);
static_assert(has_loader<producer_config, const load_options&>);

}  // namespace
}  // namespace kafka
