// SPDX-License-Identifier: Apache-2.0
// A type with every kind of member, and the codecs of the serdes without a registry.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <kafka/described.hpp>

namespace kafka::typed {

BOOST_DEFINE_ENUM_CLASS(colour, red, green, blue)

struct leaf {
  std::int32_t count = 0;
  friend bool operator==(const leaf&, const leaf&) = default;
};
BOOST_DESCRIBE_STRUCT(leaf, (), (count))

struct everything : leaf {
  bool flag = false;
  std::int8_t tiny = 0;
  std::uint64_t huge = 0;
  float single = 0;
  double real = 0;
  decimal amount = {};
  uuid id = {};
  colour tint = colour::red;
  std::string text = "initial";
  std::vector<std::uint8_t> bytes = {};
  std::array<std::uint8_t, 3> code = {};
  std::chrono::sys_days day = {};
  std::chrono::milliseconds clock = {};
  std::chrono::sys_time<std::chrono::nanoseconds> at = {};
  std::chrono::local_time<std::chrono::seconds> local = {};
  std::vector<bool> bits = {true};
  std::vector<std::monostate> nulls = {};
  std::map<std::string, std::optional<leaf>> leaves = {{"initial", {}}};
  std::optional<std::variant<std::int64_t, double, std::string, leaf>> choice = 1;
  std::vector<everything> children = {};
  std::unique_ptr<everything> next = {};
};
// clang-format off
BOOST_DESCRIBE_STRUCT(everything, (leaf), (flag, tiny, huge, single, real, amount, id, tint, text, bytes, code, day,
                                           clock, at, local, bits, nulls, leaves, choice, children, next))
// clang-format on

/// Its calls throw kafka::error. An empty `schema` stands for the codec's own.
template <class T, registry::schema_type Type>
class codec {
 public:
  explicit codec(const std::string& own = {}, bool validates = false)
      : format_(format_for({.schema = own, .validate = validates})) {
    client::throw_if_set(format_.failure);
  }

  [[nodiscard]] std::string own_schema() const { return format_.own_schemas().back().schema.text; }

  [[nodiscard]] T read(std::string_view payload, const std::string& schema = {}) {
    T out = T();
    error failure;
    if (!reader_ || !schema.empty() || !is_own_reader_) reader_ = format_.make_reader(registered(schema), failure);
    is_own_reader_ = schema.empty();
    if (!failure) reader_({.payload = payload}, &out, failure);
    client::throw_if_set(failure);
    return out;
  }

  [[nodiscard]] std::string write(const T& value, const std::string& schema = {}) {
    error failure;
    if (!writer_ || !schema.empty() || !is_own_writer_) writer_ = format_.make_writer(registered(schema), failure);
    is_own_writer_ = schema.empty();
    const std::string framed = failure ? std::string() : writer_(&value, failure);
    client::throw_if_set(failure);
    return std::string(registry::read_frame(framed)->payload);
  }

  [[nodiscard]] T copy(const T& value) const {
    T out = T();
    error failure;
    format_.copy(&value, &out, failure);
    client::throw_if_set(failure);
    return out;
  }

 private:
  static client::serde_format format_for(const registry::serde_config& settings) {
    if constexpr (Type == registry::schema_type::avro) return client::described::avro_format_of<T>(settings);
    return client::json_format(client::described::describe<T>, settings);
  }
  [[nodiscard]] registry::schema_ptr registered(const std::string& schema) const {
    return std::make_shared<registry::registered_schema>(
        registry::registered_schema{.id = 1, .schema = {Type, schema.empty() ? own_schema() : schema}});
  }

  client::serde_format format_;
  client::serde_format::reader reader_;
  client::serde_format::writer writer_;
  bool is_own_reader_ = false;
  bool is_own_writer_ = false;
};

template <class T>
using avro = codec<T, registry::schema_type::avro>;
template <class T>
using json = codec<T, registry::schema_type::json>;

/// No member has its initial value.
inline everything sample() {
  using namespace std::chrono_literals;
  everything out{{7},        true,        -128,         INT64_MAX, 0.1F,     -2,
                 {-1230, 2}, {{0xF8, 1}}, colour::blue, "é\"\n",   {0, 255}, {1, 2, 3}};
  out.day = std::chrono::year(2026) / 11 / 24;
  out.clock = 8h + 250ms;
  out.at = out.day + 1ns;
  out.local += -1s;
  out.bits = {false, true};
  out.nulls.resize(2);
  out.leaves = {{"a", leaf{1}}, {"b", {}}};
  out.choice = 5.0;
  out.children.emplace_back().choice = leaf{3};
  out.next = std::make_unique<everything>();
  out.next->choice.reset();
  return out;
}

}  // namespace kafka::typed
