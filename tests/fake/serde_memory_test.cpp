// SPDX-License-Identifier: Apache-2.0
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>

#include <kafka/avro_serde.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/json_serde.hpp>

#include "support/catch.hpp"
#include "support/heap_watch.hpp"

namespace kafka::registry {
namespace {

struct payment {
  uuid id = {};
  decimal sum = {-1234, 2};
  std::chrono::sys_time<std::chrono::microseconds> at = {};
  std::optional<std::string> note = {};
};
BOOST_DESCRIBE_STRUCT(payment, (), (id, sum, at, note))

TEMPLATE_TEST_CASE("with a known schema, a serde allocates only its result", "", avro_serde<payment>,
                   json_serde<payment>) {
  const fake_cluster cluster({.registry = true});
  client schemas({.url = cluster.registry_url()});
  const TestType payments(schemas, {.auto_register = true, .topic = "t"});
  const payment one{.note = "long enough to be allocated, and not only ASCII: é"};
  (void)payments.deserialize(payments.serialize(one), std::nullopt);
  const support::heap_watch heap;
  (void)payments.deserialize(payments.serialize(one), std::nullopt);
  const std::size_t allocations = heap.allocations();
  CHECK(allocations == 2);
}

}  // namespace
}  // namespace kafka::registry
