// SPDX-License-Identifier: Apache-2.0
#include "base/compact_variant.hpp"

#include <array>
#include <memory>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include "support/catch.hpp"

namespace kafka {
namespace {

struct alignas(64) cache_line {
  std::array<char, 64> bytes{};
};

/// Its use count shows how many copies are alive.
using counted = std::shared_ptr<int>;
using sample_variant = variant_of<one_of<int, std::string, counted, cache_line>>;

static_assert(alignof(sample_variant) == alignof(cache_line));
static_assert(std::is_nothrow_move_constructible_v<sample_variant>);
static_assert(!std::is_constructible_v<sample_variant, double>);

TEST_CASE("a default compact_variant holds the first type, value-initialized") {
  const sample_variant value;
  CHECK(value.index() == 0);
  CHECK(get<int>(value) == 0);
}

TEST_CASE("holds and get_if find only the type that a compact_variant holds") {
  sample_variant value(std::string("text"));
  CHECK(value.index() == 1);
  CHECK(holds<std::string>(value));
  CHECK_FALSE(holds<int>(value));
  CHECK(get_if<std::string>(&value) == &get<std::string>(value));
  CHECK(get_if<std::string>(&std::as_const(value)) == &get<std::string>(value));
  CHECK(get_if<int>(&value) == nullptr);
  CHECK(get_if<int>(&std::as_const(value)) == nullptr);
}

TEST_CASE("get_if returns null for a null compact_variant") {
  CHECK(get_if<int>(static_cast<sample_variant*>(nullptr)) == nullptr);
  CHECK(get_if<int>(static_cast<const sample_variant*>(nullptr)) == nullptr);
}

TEST_CASE("get throws if a compact_variant holds another type") {
  sample_variant value(std::string("text"));
  CHECK_THROWS_AS(get<int>(value), std::bad_variant_access);
  CHECK_THROWS_AS(get<int>(std::as_const(value)), std::bad_variant_access);
  CHECK(get<std::string>(value) == "text");
}

TEST_CASE("visit passes the value of a compact_variant by reference and returns the result") {
  const auto address_if_text = []<class Type>(Type& held) -> const void* {
    return std::is_same_v<std::remove_const_t<Type>, std::string> ? &held : nullptr;
  };
  sample_variant value(std::string("text"));
  CHECK(visit(address_if_text, value) == &get<std::string>(value));
  CHECK(visit(address_if_text, std::as_const(value)) == &get<std::string>(value));
  value = 7;
  CHECK(visit(address_if_text, value) == nullptr);
}

TEST_CASE("moving a compact_variant moves its value, which is destroyed with its last owner") {
  const counted tracked = std::make_shared<int>(1);
  {
    sample_variant first(tracked);
    const sample_variant second(std::move(first));
    CHECK(get<counted>(second) == tracked);
    CHECK(tracked.use_count() == 2);
  }
  CHECK(tracked.use_count() == 1);
}

TEST_CASE("assigning to a compact_variant destroys the old value, except in self-assignment") {
  const counted tracked = std::make_shared<int>(1);
  sample_variant value(tracked);
  sample_variant& same = value;
  value = std::move(same);
  CHECK(get<counted>(value) == tracked);

  value = std::string("text");
  CHECK(tracked.use_count() == 1);
  CHECK(get<std::string>(value) == "text");
}

}  // namespace
}  // namespace kafka
