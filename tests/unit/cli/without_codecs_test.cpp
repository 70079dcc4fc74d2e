// SPDX-License-Identifier: Apache-2.0
#include "cli/text/gzip_member.hpp"
#include "cli/text/unpacking_source.hpp"
#include "support/catch.hpp"

using namespace kafka::cli;
using Catch::Matchers::Contains;

namespace {

class text_source final : public byte_source {
 public:
  explicit text_source(std::string of) : text_(std::move(of)) {}
  std::size_t read(char* to, std::size_t size) override {
    const std::size_t taken = text_.copy(to, size);
    text_.erase(0, taken);
    return taken;
  }

 private:
  std::string text_;
};

std::string read_all(const std::string& text) {
  text_source from(text);
  unpacking_source unpacking(from, "orders.gz");
  char buffer[100];
  return {buffer, unpacking.read(buffer, sizeof buffer)};
}

}  // namespace

TEST_CASE("a program built without a codec says so instead of sending packed bytes") {
  CHECK_THROWS_WITH(read_all("\x1F\x8B\x08"),
                    Contains("orders.gz: is compressed with gzip") && Contains("KAFKA_WITH_ZLIB"));
  CHECK_THROWS_WITH(read_all("\x28\xB5\x2F\xFD"),
                    Contains("orders.gz: is compressed with zstd") && Contains("KAFKA_WITH_ZSTD"));
  CHECK(read_all("plain\n") == "plain\n");
}

TEST_CASE("a program built without zlib writes gzip members of stored blocks") {
  using namespace std::string_literals;
  // 0xCBF43926 is the published check value of CRC-32.
  CHECK(gzip_member("123456789") ==
        "\x1F\x8B\x08\0\0\0\0\0\0\xFF\x01\x09\0\xF6\xFF"s + "123456789\x26\x39\xF4\xCB\x09\0\0\0"s);
  const std::string two_blocks = gzip_member(std::string(0x10000, 'x'));
  CHECK(two_blocks.substr(10, 5) == "\0\xFF\xFF\0\0"s);
  CHECK(two_blocks.substr(15 + 0xFFFF, 6) == "\x01\x01\0\xFE\xFFx"s);
}
