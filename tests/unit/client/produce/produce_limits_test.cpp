// SPDX-License-Identifier: Apache-2.0
#include "client/produce/produce_limits.hpp"

#include "support/catch.hpp"

namespace kafka::client {
namespace {

constexpr std::size_t mebibyte = 1'048'576;

TEST_CASE("the default limits are 1 MiB or the batch size per record, and 4 MiB per request") {
  producer_config config{.bootstrap_servers = "a:9092"};
  for (const std::size_t batch : {std::size_t{1}, std::size_t{16'384}, std::size_t{1'000'000}, 3 * mebibyte}) {
    config.batch_bytes_max = batch;
    const produce_limits limits = limits_of(config);
    REQUIRE(limits.batch == batch);
    REQUIRE(limits.record == std::max(mebibyte, batch));
    REQUIRE(limits.request == 4 * mebibyte);
    REQUIRE(limits.letter > 99 * mebibyte);
  }
}

TEST_CASE("an explicit maximum request size limits records, batches and requests") {
  for (const std::int32_t size : {1, 500, 100'000, 900'000}) {
    const produce_limits limits = limits_of({.bootstrap_servers = "a:9092", .request_bytes_max = size});
    REQUIRE(limits.record == static_cast<std::size_t>(size));
    REQUIRE(limits.request == limits.record);
    REQUIRE(limits.letter == limits.record);
    REQUIRE(limits.batch <= limits.record);
    REQUIRE(limits.batch >= limits.record / 2);
  }
  REQUIRE(limits_of({.batch_bytes_max = 1000, .request_bytes_max = 5'000'000}).batch == 1000);
}

TEST_CASE("requests to Azure Event Hubs stay below the size at which these close the connection") {
  for (const char* servers : {"mine.servicebus.windows.net:9093", "a:1, Mine.ServiceBus.Windows.Net:9093 ,b:2",
                              "x.servicebus.windows.net", "x.servicebus.chinacloudapi.cn:9093",
                              "x.servicebus.usgovcloudapi.net:9093", "x.servicebus.windows.net.:9093"}) {
    const produce_limits limits = limits_of({.bootstrap_servers = servers, .batch_bytes_max = 4 * mebibyte});
    REQUIRE(limits.record == 1'000'000);
    REQUIRE(limits.request == 1'000'000);
    REQUIRE(limits.letter == 1'000'000);
    REQUIRE(limits.batch < 1'000'000);
    REQUIRE(limits_of({.bootstrap_servers = servers, .request_bytes_max = 2'000'000}).record == 2'000'000);
  }
  for (const char* servers : {"servicebus.windows.net.example.org:9092", "x.servicebus.windows.network:9092"}) {
    REQUIRE(limits_of({.bootstrap_servers = servers}).record == mebibyte);
  }
}

}  // namespace
}  // namespace kafka::client
