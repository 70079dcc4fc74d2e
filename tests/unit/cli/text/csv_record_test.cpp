// SPDX-License-Identifier: Apache-2.0
#include "cli/text/records/csv_record.hpp"

#include "cli/text/records/csv_record_reader.hpp"
#include "support/catch.hpp"

namespace kafka::cli {
namespace {

using Catch::Matchers::Contains;

class csv_source final : public byte_source {
 public:
  explicit csv_source(std::string_view text) : left_(text) {}
  std::size_t read(char* to, std::size_t size) override {
    const std::size_t taken = left_.copy(to, size);
    left_.remove_prefix(taken);
    return taken;
  }

 private:
  std::string_view left_;
};

using cell_text = std::optional<std::string>;
using csv_pair = std::pair<cell_text, cell_text>;

cell_text cell_of(bytes_view of) {
  return of.is_null() ? std::nullopt : cell_text(of.str());
}

/// Keys (an absent one as "none") and values.
std::vector<csv_pair> pairs_of(std::string_view text, std::size_t piece = 4096) {
  csv_source source(text);
  line_reader lines(source, piece);
  csv_record_reader reader(lines);
  std::vector<csv_pair> out;
  while (const json_record* record = reader.next())
    out.emplace_back(record->key ? cell_of(*record->key) : "none", cell_of(record->value));
  return out;
}

/// `line N: ` and what is wrong there; empty if nothing is.
std::string csv_complaint(std::string_view text) {
  csv_source source(text);
  line_reader lines(source);
  csv_record_reader reader(lines);
  try {
    while (reader.next()) {
    }
  } catch (const std::runtime_error& wrong) {
    return "line " + std::to_string(reader.line_number()) + ": " + wrong.what();
  }
  return {};
}

std::string row_of(bytes_view key, bytes_view value) {
  shown_record shown;
  shown.topic = "t";
  shown.partition = 3;
  shown.offset = 17;
  shown.timestamp = 1'795'498'969'174;
  shown.key = key;
  shown.value = value;
  std::string out;
  append_csv_row(out, shown);
  return out;
}

TEST_CASE("a CSV row contains the fields of a record, quoted or encoded if they are ambiguous") {
  std::string heading;
  append_csv_heading(heading);
  CHECK(heading == "topic,partition,offset,timestamp,key,value,headers\n");
  CHECK(row_of("k", "v") == "t,3,17,2026-11-24T05:42:49.174Z,k,v,\n");
  CHECK(row_of("a,b", "say \"x\"\nand; y") == "t,3,17,2026-11-24T05:42:49.174Z,\"a,b\",\"say \"\"x\"\"\nand; y\",\n");
  CHECK(row_of(bytes_view(), "") == "t,3,17,2026-11-24T05:42:49.174Z,\\N,,\n");
  CHECK(row_of("\\N", "\x01") == "t,3,17,2026-11-24T05:42:49.174Z,base64:XE4=,base64:AQ==,\n");
}

TEST_CASE("a row written by consume is parsed back to the same record for any bytes") {
  std::string every_byte;
  for (int byte = 0; byte < 256; ++byte) every_byte += static_cast<char>(byte);
  const std::vector<bytes_view> kinds{bytes_view(),
                                      "",
                                      " ",
                                      "three apples",
                                      "\"",
                                      "\"\"",
                                      ",",
                                      "a\r\nb\r",
                                      "\n",
                                      "\r",
                                      "\xC3\xA9",
                                      "\xC2\x9B",
                                      "\xFF",
                                      "\\N",
                                      "base64:",
                                      "base64:AA==",
                                      "null",
                                      "sep=;",
                                      bytes_view(every_byte)};
  std::string text;
  append_csv_heading(text);
  std::vector<csv_pair> expected;
  for (const bytes_view key : kinds) {
    for (const bytes_view value : kinds) {
      text += row_of(key, value);
      expected.emplace_back(cell_of(key), cell_of(value));
    }
  }
  CHECK(pairs_of(text) == expected);
}

TEST_CASE("headers, timestamp and partition survive a CSV round trip") {
  shown_record shown;
  shown.timestamp = 1'795'498'969'174;
  shown.partition = 3;
  shown.value = "v";
  const std::string_view encoded("\x02h\x04,\"\x02n\x01", 8);
  shown.headers = header_range(encoded, 2);
  std::string text;
  append_csv_heading(text);
  append_csv_row(text, shown);
  csv_source source(text);
  line_reader lines(source);
  csv_record_reader reader(lines);
  const json_record* read = reader.next();
  REQUIRE(read != nullptr);
  CHECK(read->headers == std::vector<header>{{"h", ",\""}, {"n", {}}});
  CHECK(read->timestamp == shown.timestamp);
  CHECK(read->partition == 3);
}

TEST_CASE("files are read as spreadsheets save them") {
  const std::vector<csv_pair> expected{{"k", "two\nlines"}, {"", "5\" pipe; red"}};
  CHECK(pairs_of("key,value\nk,\"two\nlines\"\n,\"5\"\" pipe; red\"\n") == expected);
  CHECK(pairs_of("Value ;Key\r\n\"two\nlines\";k\r\n\"5\"\" pipe; red\";\r\n;\r\n") == expected);
  CHECK(pairs_of("sep=\t\r\nvalue\tkey\ttopic\r\n\"two\nlines\"\tk\r\n  \r\n5\" pipe; red\t\t\r\n\t\t") == expected);
  CHECK(pairs_of("\"value\"\r\na, b;c\r\n\r\n\"\"\r\n\"d, e\"\r\n") ==
        std::vector<csv_pair>{{"none", "a, b;c"}, {"none", ""}, {"none", "d, e"}});
  CHECK(pairs_of("value,headers,partition\na\nb,,\n") == std::vector<csv_pair>{{"none", "a"}, {"none", "b"}});
  CHECK(pairs_of("").empty());
  CHECK(pairs_of("value,key").empty());
}

TEST_CASE("a line end within quotes is kept as it is") {
  CHECK(pairs_of("value,key\r\n\"a\r\nb\",k\r\n") == std::vector<csv_pair>{{"k", "a\r\nb"}});
}

TEST_CASE("a carriage return alone ends CSV rows only if it ends the header, wherever a read ends") {
  const std::vector<csv_pair> expected{{"a", "b\rc\nd\r\ne"}, {"f", "g"}};
  for (std::size_t piece = 1; piece < 40; ++piece) {
    CHECK(pairs_of("key,value\ra,\"b\rc\nd\r\ne\"\r\rf,g\r", piece) == expected);
    CHECK(pairs_of("sep=;\rOrders\rkey;value\ra;\"b\rc\nd\r\ne\"\rf;g", piece) == expected);
    CHECK(pairs_of("key,value\r\r\na,\"b\rc\nd\r\ne\"\r\r\nf,g\r\r\n", piece) == expected);
    CHECK(pairs_of("\r\r\nkey,value\r\na,b\rc\r\n", piece) == std::vector<csv_pair>{{"a", "b\rc"}});
  }
  CHECK_THAT(csv_complaint("key,value\ra,b\ra,b,c\r"), Contains("line 3: the row has 3 cells"));
}

TEST_CASE("a title above an unmistakable CSV header is skipped") {
  const std::vector<csv_pair> expected{{"a", "b"}};
  CHECK(pairs_of("Orders of May\nkey,value\na,b\n") == expected);
  CHECK(pairs_of("Orders, May;\r\n;\r\n\"two\nlines\";\r\nValue;Key\r\nb;a\r\n") == expected);
  CHECK(pairs_of("\"Shop\" orders\nExported:,today,\noffset,key,value\n0,a,b\n") == expected);
  CHECK_THAT(csv_complaint("Orders\nkey,value,note\n"), Contains("line 2: unknown column"));
}

TEST_CASE("lines above a CSV header are not skipped if they could be records") {
  CHECK_THAT(csv_complaint("a,b\nkey,value\nx,y\n"), Contains("line 2: the lines above"));
  CHECK_THAT(csv_complaint(",b\nkey,value\n"), Contains("line 2: the lines above"));
  CHECK_THAT(csv_complaint("t,0,a,\ntopic,offset,key,value\n"), Contains("line 2: the lines above"));
  CHECK_THAT(csv_complaint("a,\"b\nkey,value\nc,d\"\n"), Contains("line 2: the lines above"));
  CHECK_THAT(csv_complaint("price\nvalue\nworth\n"), Contains("line 1: the first row"));
  std::string text = "key,value\n";
  for (int line = 0; line < 20; ++line) text.insert(0, "title\n");
  CHECK(csv_complaint(text).empty());
  CHECK_THAT(csv_complaint("title\n" + text), Contains("line 1: the first row"));
}

TEST_CASE("ambiguous CSV is rejected with its line number") {
  CHECK_THAT(csv_complaint("k,v\n"), Contains("line 1: the first row must name the columns"));
  CHECK_THAT(csv_complaint("value,keys\n"), Contains("line 1: unknown column \"keys\""));
  CHECK_THAT(csv_complaint("key, value\na, b\n"), Contains("line 1: remove the spaces after the separators"));
  CHECK_THAT(csv_complaint("value,Value\n"), Contains("duplicate column"));
  CHECK_THAT(csv_complaint("key,value\na,b\na,b,c\n"), Contains("line 3: the row has 3 cells"));
  CHECK_THAT(csv_complaint("key,value\n\na\n"), Contains("line 3: the row has 1 cells, but the value is expected"));
  CHECK_THAT(csv_complaint("key,value\n\"a\nb\"c,d\n"), Contains("line 2: unexpected text after the closing quote"));
  CHECK_THAT(csv_complaint("key,value\na, \"b\"\n"), Contains("line 2: remove the spaces before the quoted cell"));
  CHECK_THAT(csv_complaint("key,value\na,b\nc,\"d\ne,f\n"), Contains("line 3: a quoted cell has no closing quote"));
  CHECK_THAT(csv_complaint("value\ngr\xFC n\n"), Contains("line 2: the text is not valid UTF-8"));
  CHECK_THAT(csv_complaint("value,key\na,base64:x\n"), Contains("line 2: the key starts with base64:"));
  CHECK_THAT(csv_complaint("value,headers\na,x\n"), Contains("line 2: invalid headers: invalid JSON"));
  CHECK_THAT(csv_complaint("value,partition\na,1.0\n"), Contains("line 2: \"1.0\" is not a partition number"));
}

TEST_CASE("a CSV timestamp must be a UTC time or a Unix timestamp, not a spreadsheet format") {
  const auto time_of = [](const std::string& text) {
    const std::string file = "value,timestamp\nv," + text + "\n";
    csv_source source(file);
    line_reader lines(source);
    csv_record_reader reader(lines);
    return reader.next()->timestamp;
  };
  CHECK(time_of("") == -1);
  CHECK(time_of("-5") == -5);
  CHECK(time_of("1795498969174") == 1'795'498'969'174);
  CHECK(time_of("1795498969") == 1'795'498'969'000);
  CHECK(time_of("1795498969174000") == 1'795'498'969'174'000);
  CHECK(time_of("2026-11-24 05:42:49") == 1'795'498'969'000);
  for (const std::string wrong : {"1.8E+12", "24.11.2026 05:42", "11/24/2026", "20261124", "-", "-48h"}) {
    CAPTURE(wrong);
    CHECK_THAT(csv_complaint("value,timestamp\nv," + wrong + "\n"), Contains("line 2: the timestamp \"" + wrong));
  }
}

}  // namespace
}  // namespace kafka::cli
