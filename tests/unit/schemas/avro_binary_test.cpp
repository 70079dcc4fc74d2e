// SPDX-License-Identifier: Apache-2.0
#include "schemas/avro_binary.hpp"

#include "support/catch.hpp"

namespace kafka::schemas {
namespace {

using namespace std::string_literals;

TEST_CASE("an Avro long is a zigzag varint") {
  const auto [value, bytes] =
      GENERATE(table<std::int64_t, std::string>({{0, "\0"s},
                                                 {-1, "\1"},
                                                 {-64, "\x7F"},
                                                 {64, "\x80\1"},
                                                 {INT64_MAX, "\xFE" + std::string(8, '\xFF') + '\1'},
                                                 {INT64_MIN, std::string(9, '\xFF') + '\1'}}));
  std::string written;
  avro_output(written).put_long(value);
  CHECK(written == bytes);
  CHECK(avro_input(bytes).take_long() == value);
}

TEST_CASE("Avro's primitives are read as they were written, and not from a part of their bytes") {
  std::string payload;
  avro_output out(payload);
  out.put_boolean(true);
  out.put_long(INT32_MIN);
  out.put_real(1.5F);
  out.put_real(-2.0);
  out.put_bytes("abc");
  out.put_count(2);
  out.put_fixed("xy");
  CHECK(payload == "\1\xFF\xFF\xFF\xFF\x0F\0\0\xC0\x3F\0\0\0\0\0\0\0\xC0\6abc\4xy"s);
  const auto is_read_back = [](std::string_view bytes) {
    avro_input in(bytes);
    const bool is_same = in.take_boolean() && in.take_int() == INT32_MIN && in.take_real<float>() == 1.5F &&
                         in.take_real<double>() == -2.0 && in.take_bytes() == "abc" && in.take_branch(3) == 2 &&
                         in.take_fixed(2) == "xy";
    in.expect_end();
    return is_same;
  };
  CHECK(is_read_back(payload));
  CHECK_THROWS_WITH(is_read_back(payload + '\0'), "the payload has more bytes after the value");
  for (std::size_t size = 0; size < payload.size(); ++size)
    CHECK_THROWS_WITH(is_read_back(payload.substr(0, size)), "the payload ends inside a value");
}

TEST_CASE("an Avro block with a negative count has its size before its items") {
  const std::string payload = "\3\x7E\4" + std::string(9, '\xFF') + "\1\0\0"s;
  avro_input in(payload);
  CHECK(in.take_block() == 2);
  CHECK(in.take_block() == 2);
  CHECK(in.take_block() == std::uint64_t{1} << 63U);
  CHECK(in.take_block() == 0);
}

}  // namespace
}  // namespace kafka::schemas
