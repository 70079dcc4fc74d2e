// SPDX-License-Identifier: Apache-2.0
#include "cli/text/files/utf8_source.hpp"

#include "support/catch.hpp"

using namespace kafka::cli;
using Catch::Matchers::Contains;

namespace {

/// Gives a text in pieces of the given size.
class piecewise final : public byte_source {
 public:
  piecewise(std::string of, std::size_t piece) : text_(std::move(of)), piece_(piece) {}
  std::size_t read(char* to, std::size_t size) override {
    const std::size_t taken = text_.copy(to, std::min(size, piece_));
    text_.erase(0, taken);
    ++reads;
    return taken;
  }
  int reads = 0;

 private:
  std::string text_;
  std::size_t piece_;
};

std::string text_of(const std::string& bytes, std::size_t piece, std::size_t room) {
  piecewise from(bytes, piece);
  utf8_source source(from, "orders.csv");
  std::string all;
  std::string buffer(room, 0);
  while (const std::size_t taken = source.read(buffer.data(), room)) all.append(buffer, 0, taken);
  return all;
}

}  // namespace

TEST_CASE("a leading byte-order mark is removed, and all other bytes are kept") {
  for (const std::size_t piece : {1U, 2U, 3U, 4U, 100U}) {
    for (const std::size_t room : {1U, 2U, 100U}) {
      CHECK(text_of("\xEF\xBB\xBFtext\n", piece, room) == "text\n");
      CHECK(text_of("\xEF\xBB\xBF", piece, room).empty());
      for (const std::string same : {"", "a", "text\n", "\xEF\xBB", "\xEF\xBBx", "\xFF", "\xFE\n", "\xFF\xFE\n",
                                     "a\xEF\xBB\xBF", "\xE4\xF6\xFC\n"}) {
        CHECK(text_of(same, piece, room) == same);
      }
    }
  }
}

TEST_CASE("UTF-16 is converted to UTF-8 for any byte order, chunk size and buffer size") {
  const std::u16string wide = u"\uFEFFa;\u00FC\u20AC\U0001F600\r\n";
  std::string little, big;
  for (const char16_t unit : wide) {
    const auto low = static_cast<char>(unit & 0xFFU), high = static_cast<char>(unit >> 8U);
    little += {low, high};
    big += {high, low};
  }
  for (const std::size_t piece : {1U, 2U, 3U, 5U, 100U}) {
    for (const std::size_t room : {1U, 2U, 100U}) {
      CHECK(text_of(little, piece, room) == "a;\xC3\xBC\xE2\x82\xAC\xF0\x9F\x98\x80\r\n");
      CHECK(text_of(big, piece, room) == "a;\xC3\xBC\xE2\x82\xAC\xF0\x9F\x98\x80\r\n");
    }
  }
}

TEST_CASE("invalid UTF-16 after a byte-order mark is rejected with the file name") {
  for (const std::string& bytes : {std::string("\xFF\xFE\x61\x00\x0A", 5), std::string("\xFF\xFE\x00\xDC\x61\x00", 6),
                                   std::string("\xFF\xFE\x00\xD8\x61\x00", 6), std::string("\xFE\xFF\xD8\x00", 4)}) {
    for (const std::size_t piece : {1U, 100U}) {
      CHECK_THROWS_WITH(text_of(bytes, piece, 100), Contains("orders.csv: has a UTF-16 byte-order mark"));
    }
  }
}

TEST_CASE("the first characters of interactive input are returned without waiting for more") {
  piecewise from("typed\n", 6);
  utf8_source source(from, "input");
  char buffer[100];
  CHECK(source.read(buffer, sizeof buffer) == 4);
  CHECK(from.reads == 1);
}
