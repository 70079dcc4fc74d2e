// SPDX-License-Identifier: Apache-2.0
#include <kafka/types.hpp>

#include <array>
#include <sstream>
#include <unordered_set>
#include <vector>

#include "support/catch.hpp"

using namespace kafka;

TEST_CASE("a null view differs from an empty one, as a tombstone does from an empty value") {
  CHECK(bytes_view().is_null());
  CHECK(bytes_view(nullptr).is_null());
  CHECK(bytes_view(std::nullopt).is_null());
  CHECK(bytes_view(std::optional<std::string>()).is_null());
  CHECK_FALSE(bytes_view("").is_null());
  CHECK_FALSE(bytes_view(std::string_view()).is_null());
  CHECK_FALSE(bytes_view(std::span<const std::byte>()).is_null());
  CHECK(bytes_view() != bytes_view(""));
  CHECK(bytes_view() == bytes_view(nullptr));
  CHECK(std::string_view(bytes_view()).empty());
}

TEST_CASE("a null pointer to text is null") {
  const char* const unset = nullptr;
  CHECK(bytes_view(unset).is_null());
  CHECK(bytes_view() == unset);
}

TEST_CASE("a view compares with texts of any kind, in both orders") {
  const std::string text = "customer-7";
  const bytes_view view = text;
  const auto equals = [&](const auto& other) { return view == other && other == view && !(view != other); };
  CHECK(equals(text));
  CHECK(equals(std::string_view(text)));
  CHECK(equals("customer-7"));
  CHECK(equals(text.c_str()));
  CHECK(equals(std::optional(text)));
  CHECK(equals(std::as_bytes(std::span(text))));
  CHECK_FALSE(equals("customer-8"));
  CHECK_FALSE(equals(nullptr));
  // Null equals no text, not even an empty one.
  CHECK(bytes_view() != std::string_view());
  CHECK(bytes_view() != std::string());
  CHECK(bytes_view() != "");
  CHECK(bytes_view() == std::optional<std::string>());
  CHECK(std::optional<std::string>() == bytes_view());
}

TEST_CASE("a view sees the bytes of what it was made from") {
  const std::string text("a\0b", 3);
  CHECK(bytes_view(text).size() == 3);
  CHECK(bytes_view(text).str() == text);
  CHECK(bytes_view(std::optional<std::string>(text)) == bytes_view(text));
  CHECK(bytes_view(text).bytes()[2] == std::byte{'b'});
  CHECK(bytes_view(std::as_bytes(std::span(text))) == bytes_view(text));
  CHECK(bytes_view("abc") != bytes_view("abd"));
}

TEST_CASE("a view sees the bytes of any container of bytes") {
  const bytes_view text = "ab";
  const std::vector<std::uint8_t> numbers = {'a', 'b'};
  const std::vector<std::byte> bytes = {std::byte{'a'}, std::byte{'b'}};
  const std::array<char, 2> chars = {'a', 'b'};
  CHECK(text == numbers);
  CHECK(text == bytes);
  CHECK(text == chars);
  CHECK(text == std::span<const std::uint8_t>(numbers));
  CHECK_FALSE(bytes_view(std::vector<std::uint8_t>()).is_null());
  static_assert(!std::is_convertible_v<std::vector<int>, bytes_view>);
}

TEST_CASE("a view is written to a stream as it is, and null as nothing") {
  std::ostringstream out;
  out << bytes_view(std::string_view("a\0b", 3)) << bytes_view() << '.';
  CHECK(out.str() == std::string("a\0b.", 4));
}

TEST_CASE("a uuid is spelled as Kafka spells it") {
  uuid id;
  CHECK(id.is_zero());
  CHECK(id.str() == "AAAAAAAAAAAAAAAAAAAAAA");
  id.bytes = {0x24, 0x97, 0xB3, 0xB0, 0xCA, 0xBF, 0xE3, 0xA0, 0x4D, 0x65, 0x7D, 0x6D, 0xAE, 0x07, 0x6A, 0x12};
  CHECK(id.str() == "JJezsMq_46BNZX1trgdqEg");
  id.bytes.fill(0xFF);
  CHECK(id.str() == "_____________________w");
}

TEST_CASE("a uuid is read back from its spelling, and nothing else is read") {
  for (const char* text :
       {"AAAAAAAAAAAAAAAAAAAAAA", "JJezsMq_46BNZX1trgdqEg", "_____________________w", "-_-_-_-_-_-_-_-_-_-_-w"}) {
    const auto id = uuid::parse(text);
    REQUIRE(id);
    CHECK(id->str() == text);
  }
  CHECK_FALSE(uuid::parse(""));
  CHECK_FALSE(uuid::parse("JJezsMq_46BNZX1trgdqE"));
  CHECK_FALSE(uuid::parse("JJezsMq_46BNZX1trgdqEg="));
  CHECK_FALSE(uuid::parse("JJezsMq/46BNZX1trgdqEg"));
  CHECK_FALSE(uuid::parse("JJezsMq 46BNZX1trgdqEg"));
}

TEST_CASE("a uuid prints with hyphens, and is read back from that form in either case") {
  const uuid id = uuid::parse("JJezsMq_46BNZX1trgdqEg").value();
  CHECK(id.hyphenated() == "2497b3b0-cabf-e3a0-4d65-7d6dae076a12");
  CHECK(uuid().hyphenated() == "00000000-0000-0000-0000-000000000000");
  CHECK(uuid::parse("2497b3b0-cabf-e3a0-4d65-7d6dae076a12") == id);
  CHECK(uuid::parse("2497B3B0-CABF-E3A0-4D65-7D6DAE076A12") == id);
  CHECK_FALSE(uuid::parse("2497b3b0cabfe3a04d657d6dae076a12"));
  CHECK_FALSE(uuid::parse("{2497b3b0-cabf-e3a0-4d65-7d6dae076a12}"));
  for (std::size_t index = 0; index < id.hyphenated().size(); ++index) {
    CAPTURE(index);
    std::string text = id.hyphenated();
    text[index] = text[index] == '-' ? '0' : '-';
    CHECK_FALSE(uuid::parse(text));
    text[index] = 'g';
    CHECK_FALSE(uuid::parse(text));
  }
}

TEST_CASE("a partition of a topic prints as Kafka's tools print it, and works in hash tables") {
  const topic_partition value{"orders", 12};
  std::ostringstream out;
  out << value;
  CHECK(out.str() == "orders-12");
  CHECK(to_string(value) == "orders-12");
  CHECK(topic_partition{"a", 2} < topic_partition{"b", 1});
  const std::unordered_set<topic_partition> set{value, {"orders", 13}, {"orders", 12}};
  CHECK(set.size() == 2);
}

TEST_CASE("compressions have the names of the configuration") {
  for (const auto codec :
       {compression::none, compression::gzip, compression::snappy, compression::lz4, compression::zstd}) {
    CHECK(parse_compression(to_string(codec)) == codec);
  }
  CHECK(to_string(compression::zstd) == "zstd");
  CHECK(to_string(static_cast<compression>(5)) == "unknown");
  CHECK_FALSE(parse_compression("unknown"));
  CHECK_FALSE(parse_compression("GZIP"));
  CHECK_FALSE(parse_compression(""));
}

TEST_CASE("a broker prints with its address, and with its id once that is known") {
  CHECK(to_string(node{.id = 3, .host = "b3.example", .port = 9092}) == "b3.example:9092 (id 3)");
  CHECK(to_string(node{.host = "boot", .port = 1}) == "boot:1");
  CHECK(to_string(node{.id = 0, .host = "::1", .port = 9092}) == "[::1]:9092 (id 0)");
}
