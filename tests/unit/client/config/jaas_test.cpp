// SPDX-License-Identifier: Apache-2.0
#include "client/config/jaas.hpp"

#include <map>
#include <string>
#include <string_view>

#include "support/catch.hpp"

using namespace kafka;
using client::jaas_entry;

namespace {

using options = std::map<std::string, std::string>;

options options_of(std::string_view text) {
  jaas_entry entry;
  const error why = client::parse_jaas(text, entry);
  INFO(why.what());
  REQUIRE_FALSE(why);
  CHECK(entry.module == "x.Module");
  options out;
  for (const auto& [name, value] : entry.options) out.emplace(name, value.reveal());
  return out;
}

std::string jaas_refusal(std::string_view text) {
  jaas_entry entry;
  const error why = client::parse_jaas(text, entry);
  CHECK(why == client_errc::invalid_config);
  CHECK(entry.module.empty());
  return why.cause();
}

}  // namespace

TEST_CASE("options are read with any spaces, quotes and comments between them") {
  CHECK(options_of("x.Module required username='KEY' password='SECRET';") ==
        options{{"username", "KEY"}, {"password", "SECRET"}});
  CHECK(options_of("\n x.Module\r\n  REQUIRED // who\n username = \"a\" /* and ; */ password\t=b.c-d_e$ ;\n") ==
        options{{"username", "a"}, {"password", "b.c-d_e$"}});
  CHECK(options_of("x.Module optional;").empty());
  CHECK(options_of("x.Module required a=\"1\"b='2';") == options{{"a", "1"}, {"b", "2"}});
}

TEST_CASE("quoted values keep every character, and escapes mean what they mean in Java") {
  CHECK(options_of(R"(x.Module required a="$ConnectionString;=,//#/* ' é";)") ==
        options{{"a", "$ConnectionString;=,//#/* ' é"}});
  CHECK(options_of(R"(x.Module required a="\"\\\t\n\101\7\18\400\x" b='\'\377';)") ==
        options{{"a", "\"\\\t\nA\7\0018 0x"}, {"b", "'\xC3\xBF"}});
}

TEST_CASE("no-break spaces in pasted text are accepted, and typographic quotes get a specific error") {
  CHECK(options_of("x.Module\u00A0required\u00A0 a='b\u00A0c' d=e\u00A0;") == options{{"a", "b\u00A0c"}, {"d", "e"}});
  CHECK(options_of("x.Module required a='\u201Cb\u201D' c=d\u201D;") ==
        options{{"a", "\u201Cb\u201D"}, {"c", "d\u201D"}});
  CHECK(jaas_refusal("x.Module required a=\u201Chunter2\u201D;") ==
        "sasl.jaas.config: expected \" or ' instead of the typographic quote at character 21");
}

TEST_CASE("the last of two equal names wins, and values without quotes may begin with a digit") {
  CHECK(options_of("x.Module required a=b a='c';") == options{{"a", "c"}});
  CHECK(options_of("x.Module required password=12345;") == options{{"password", "12345"}});
}

TEST_CASE("a JAAS error gives the problem and its position, and echoes none of the text") {
  const std::string_view text =
      GENERATE("", "hunter2", "x.Module hunter2;", "x.Module required password=hunter2",
               "x.Module required password='hunter2;", "x.Module required password='hunter2\n';",
               "x.Module required password=hunter2#;", "x.Module required hunter2;", "x.Module required a=;",
               "x.Module required a=b; /* hunter2", "x.Module required a=b; y.Module required hunter2=c;",
               "x.Module required password=hun/ter2;", "'' required;", "x.Module required password='hunter2\\");
  CAPTURE(text);
  const std::string why = jaas_refusal(text);
  CHECK(why.starts_with("sasl.jaas.config: "));
  CHECK(why.find("at character ") != std::string::npos);
  CHECK(why.find("hunter2") == std::string::npos);
}

TEST_CASE("a JAAS error names the missing element") {
  CHECK(jaas_refusal("x.Module required password='a'") == "sasl.jaas.config: missing final semicolon at character 31");
  CHECK(jaas_refusal("x.Module username='a';") ==
        "sasl.jaas.config: expected `required` after the login module at character 10");
  CHECK(jaas_refusal("x.Module required a='b;") == "sasl.jaas.config: unterminated quote at character 21");
}
