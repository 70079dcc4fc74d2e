// SPDX-License-Identifier: Apache-2.0
#include <kafka/schema_frame.hpp>

#include "support/catch.hpp"

namespace kafka::registry {
namespace {

using namespace std::string_literals;

const std::string guid_text = "00112233-4455-6677-8899-aabbccddeeff";

std::string frame_of(const schema_id& id, const std::vector<std::int32_t>& indexes = {}) {
  std::string out;
  append_frame(out, id, indexes);
  return out;
}

TEST_CASE("a frame has the bytes of Confluent's serializers") {
  CHECK(frame_of({0x01020304}) == "\0\1\2\3\4"s);
  CHECK(frame_of({4}, {0}) == "\0\0\0\0\4\0"s);
  CHECK(frame_of({5}, {1, 1}) == "\0\0\0\0\5\4\2\2"s);
  CHECK(frame_of({5}, {64}) == "\0\0\0\0\5\2\x80\1"s);
  CHECK(frame_of(*schema_id::parse(guid_text)) == "\1\0\x11\x22\x33\x44\x55\x66\x77\x88\x99\xAA\xBB\xCC\xDD\xEE\xFF"s);
}

TEST_CASE("ids and message indexes are read back from the payload and from a header") {
  const schema_id id = GENERATE(schema_id{0}, schema_id{INT32_MAX}, *schema_id::parse(guid_text));
  const auto indexes =
      GENERATE(std::vector{0}, std::vector{0, 0}, std::vector{3, INT32_MAX}, std::vector(message_indexes_max, 1));
  const std::string written = frame_of(id, indexes), whole = written + "payload";
  std::optional<frame> read = GENERATE(true, false) ? read_frame("payload", written) : read_frame(whole, bytes_view());
  std::vector<std::int32_t> found{9};
  REQUIRE((read && take_message_indexes(*read, found)));
  CHECK((read->id == id && found == indexes && read->payload == "payload"));
  CHECK(schema_id::parse(id.str()) == id);
}

TEST_CASE("data that is null, too short or has no valid id is not a frame") {
  const std::string valid = frame_of({1});
  CHECK_FALSE(read_frame(bytes_view(), valid));
  CHECK_FALSE(read_frame(valid, "x"));
  for (const std::string& data :
       {""s, "\0\0\0\1"s, "\0\x80\0\0\1"s, "\2\0\0\0\1"s, "\1" + std::string(15, 'x'), "\1" + std::string(16, '\0')})
    CHECK_FALSE(read_frame(data));
}

TEST_CASE("message indexes that are negative, truncated, too large or too many are rejected") {
  const std::string rest =
      GENERATE(""s, "\1"s, "\2"s, "\2\1"s, "\2\x80"s, "\2\x80\x80\x80\x80\x10"s, "\x82\1" + std::string(65, '\0'));
  frame from{.payload = rest};
  std::vector<std::int32_t> found;
  CHECK_FALSE(take_message_indexes(from, found));
}

TEST_CASE("a text that is neither a number nor a GUID is not a schema id") {
  for (const std::string& text :
       {""s, "-1"s, "1 "s, "2147483648"s, guid_text + "0", "x" + guid_text.substr(1), std::string(36, '1')})
    CHECK_FALSE(schema_id::parse(text));
}

}  // namespace
}  // namespace kafka::registry
