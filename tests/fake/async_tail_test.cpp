// SPDX-License-Identifier: Apache-2.0
// What each form of an asynchronous call means: the timeout and the error with which its operation would start.
#include <boost/asio/async_result.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <concepts>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include <kafka/async.hpp>
#include <kafka/fake_cluster.hpp>

#include "support/catch.hpp"

namespace kafka {
namespace {

/// A completion token that starts nothing. The call returns a `probed`.
struct probe {};
struct probed {
  std::optional<std::chrono::milliseconds> timeout;
  error* failure = nullptr;

  bool operator==(const probed&) const = default;
};

}  // namespace
}  // namespace kafka

template <class Signature>
class boost::asio::async_result<kafka::probe, Signature> {
 public:
  template <class Initiation, class... Arguments>
  static kafka::probed initiate(const Initiation&, kafka::probe, const Arguments&... arguments) {
    kafka::probed seen;
    [[maybe_unused]] const auto note = [&seen]<class Argument>([[maybe_unused]] const Argument& argument) {
      if constexpr (std::same_as<Argument, std::chrono::milliseconds>) seen.timeout = argument;
      if constexpr (std::convertible_to<Argument, kafka::error*>) seen.failure = argument;
    };
    (note(arguments), ...);
    return seen;
  }
};

namespace kafka {
namespace {

using namespace std::chrono_literals;

struct probed_clients {
  fake_cluster cluster;
  boost::asio::io_context context;
  async::producer producer{context, {.bootstrap_servers = cluster.bootstrap_servers()}};
  async::consumer consumer{context, {.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "g"}};
  async::share_consumer sharing{context, {.bootstrap_servers = cluster.bootstrap_servers(), .group_id = "s"}};
  async::admin admin{context, {.bootstrap_servers = cluster.bootstrap_servers()}};
  error failure;
  const std::vector<group_offset> offsets{{{"t", 0}, 1}};
  const std::vector<topic_partition> partitions{{"t", 0}};

  /// `call` passes its arguments after the operands, and has `probe` as its default token.
  template <class Call>
  void check_timed(std::chrono::milliseconds usual, const Call& call) {
    const std::vector<probed> seen{call(),   call(probe()),     call(failure, probe()),
                                   call(7s), call(2h, probe()), call(7ms, failure, probe())};
    CHECK(seen == std::vector<probed>{{usual}, {usual}, {usual, &failure}, {7s}, {2h}, {7ms, &failure}});
  }
};

#define KAFKA_CHECK_TIMED(usual, call, ...) \
  INFO(#call);                              \
  check_timed(usual, [&](auto&&... tail) { return call<probe>(__VA_ARGS__ __VA_OPT__(, ) tail...); })

TEST_CASE_METHOD(probed_clients, "an asynchronous call has the same default timeout whichever arguments follow") {
  constexpr auto never = std::chrono::milliseconds::max();
  KAFKA_CHECK_TIMED(3min, producer.async_flush);
  KAFKA_CHECK_TIMED(30s, producer.async_wait_ready, {"t"});
  KAFKA_CHECK_TIMED(30s, producer.async_instance_id);
  KAFKA_CHECK_TIMED(3min, producer.async_close);
  KAFKA_CHECK_TIMED(1min, producer.async_init_transactions);
  KAFKA_CHECK_TIMED(1min, producer.async_send_offsets, offsets, {.group_id = "g"});
  KAFKA_CHECK_TIMED(1min, producer.async_commit);
  KAFKA_CHECK_TIMED(1min, producer.async_abort);
  KAFKA_CHECK_TIMED(30s, consumer.async_instance_id);
  KAFKA_CHECK_TIMED(never, consumer.async_poll);
  KAFKA_CHECK_TIMED(1min, consumer.async_commit);
  KAFKA_CHECK_TIMED(1min, consumer.async_commit, records());
  KAFKA_CHECK_TIMED(1min, consumer.async_commit, offsets);
  KAFKA_CHECK_TIMED(1min, consumer.async_committed, partitions);
  KAFKA_CHECK_TIMED(1min, consumer.async_partitions_of, "t");
  KAFKA_CHECK_TIMED(1min, consumer.async_offsets_for_times, {});
  KAFKA_CHECK_TIMED(1min, consumer.async_beginning_offsets, partitions);
  KAFKA_CHECK_TIMED(1min, consumer.async_end_offsets, partitions);
  KAFKA_CHECK_TIMED(30s, consumer.async_close);
  KAFKA_CHECK_TIMED(30s, sharing.async_instance_id);
  KAFKA_CHECK_TIMED(never, sharing.async_poll);
  KAFKA_CHECK_TIMED(1min, sharing.async_flush);
  KAFKA_CHECK_TIMED(30s, sharing.async_close);
  KAFKA_CHECK_TIMED(30s, admin.async_instance_id);
}

TEST_CASE_METHOD(probed_clients, "empty braces are a timeout of zero only where a call expects its timeout") {
  CHECK(producer.async_close<probe>({}) == probed{0ms});
  CHECK(consumer.async_poll({}, probe()) == probed{0ms});
  CHECK(sharing.async_poll<probe>({}) == probed{0ms});
  CHECK(producer.async_flush({}, failure, probe()) == probed{0ms, &failure});
  CHECK(producer.async_commit({}, {}, probe()) == probed{0ms});

  CHECK(producer.async_flush<probe>({}) == probed{3min});
  CHECK(producer.async_flush<probe>(failure, {}) == probed{3min, &failure});
  CHECK(consumer.async_commit<probe>(offsets, {}) == probed{1min});
  CHECK(consumer.async_committed(partitions, {}, probe()) == probed{1min});
}

TEST_CASE_METHOD(probed_clients, "an asynchronous call takes its error as a reference or as a pointer") {
  CHECK(producer.async_send({.topic = "t"}, failure, probe()) == probed{{}, &failure});
  CHECK(producer.async_send({.topic = "t"}, probe()) == probed{});
  CHECK(consumer.async_commit(offsets, std::ref(failure), probe()) == probed{1min, &failure});
  CHECK(consumer.async_commit(record{.topic = "t", .partition = 0}, &failure, probe()) == probed{1min, &failure});
  CHECK(producer.async_abort(1s, nullptr, probe()) == probed{1s});
}

TEST_CASE_METHOD(probed_clients, "an asynchronous call copies a named handler and moves a temporary one") {
  const auto calls = std::make_shared<int>(0);
  auto named = [calls](boost::system::error_code) { ++*calls; };
  producer.async_flush(1s, named);
  CHECK(calls.use_count() == 3);
  producer.async_close(failure,
                       [&named, owned = std::make_unique<int>()](boost::system::error_code code) { named(code); });
  while (*calls < 2) context.run_one();
  CHECK_FALSE(failure);
}

}  // namespace
}  // namespace kafka
