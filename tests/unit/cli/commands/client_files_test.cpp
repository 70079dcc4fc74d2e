// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/client_files.hpp"

#include "support/catch.hpp"

using kafka::cli::jaas_config;
using kafka::cli::property_line;

TEST_CASE("a property line escapes what Java would trim, unescape or read as Latin-1") {
  CHECK(property_line("key", " a b") == "key=\\ a b\n");
  CHECK(property_line("key", R"(C:\dir)") == "key=C:\\\\dir\n");
  CHECK(property_line("key", "z\u00fcrich \u20ac \U0001F600") == "key=z\\u00fcrich \\u20ac \\ud83d\\ude00\n");
}

TEST_CASE("a JAAS configuration escapes quotes and backslashes in names and passwords") {
  CHECK(jaas_config("PLAIN", "alice", "sesame") ==
        R"(org.apache.kafka.common.security.plain.PlainLoginModule required username="alice" password="sesame";)");
  CHECK(jaas_config("SCRAM-SHA-512", R"(a"b)", R"(c\d;)") ==
        R"(org.apache.kafka.common.security.scram.ScramLoginModule required username="a\"b" password="c\\d;";)");
}
