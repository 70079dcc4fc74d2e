// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <filesystem>
#include <memory>
#include <string>

#include <librdkafka/rdkafka.h>

#include "support/catch.hpp"

namespace kafka::rdkafka_tests {
namespace {

using Catch::Matchers::StartsWith;

/// Loads a plugin into a new configuration. Returns the resulting client.id, or the error text.
std::string after_loading(const std::string& path, const char* client_id = "mine") {
  const std::unique_ptr<rd_kafka_conf_t, void (*)(rd_kafka_conf_t*)> conf(rd_kafka_conf_new(), rd_kafka_conf_destroy);
  std::array<char, 4096> text{};
  std::size_t size = text.size();
  REQUIRE(rd_kafka_conf_set(conf.get(), "client.id", client_id, nullptr, 0) == RD_KAFKA_CONF_OK);
  if (rd_kafka_conf_set(conf.get(), "plugin.library.paths", path.c_str(), text.data(), size) == RD_KAFKA_CONF_OK)
    REQUIRE(rd_kafka_conf_get(conf.get(), "client.id", text.data(), &size) == RD_KAFKA_CONF_OK);
  return text.data();
}

TEST_CASE("a plugin is loaded with or without the system's file extension") {
  CHECK(after_loading(KAFKA_TEST_PLUGIN) == "from-plugin");
  CHECK(after_loading(std::filesystem::path(KAFKA_TEST_PLUGIN).replace_extension().string()) == "from-plugin");
}

TEST_CASE("a plugin that is missing, has no conf_init or fails is reported with its path and the reason") {
  CHECK_THAT(after_loading("/no/such"), StartsWith("plugin /no/such: ") && Catch::Matchers::Contains("/no/such."));
  CHECK_THAT(after_loading(KAFKA_TEST_NO_PLUGIN), Catch::Matchers::Contains("conf_init"));
  CHECK(after_loading(KAFKA_TEST_PLUGIN, "reject") == "plugin " KAFKA_TEST_PLUGIN ": rejected as requested");
}

}  // namespace
}  // namespace kafka::rdkafka_tests
