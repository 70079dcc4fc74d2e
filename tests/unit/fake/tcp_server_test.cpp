// SPDX-License-Identifier: Apache-2.0
// The socket errors that differ between systems.
#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/write.hpp>
#include <chrono>
#include <kafka/fake_cluster.hpp>
#include <system_error>
#include <thread>

#include "support/catch.hpp"
#include "support/system.hpp"
#include "support/wait_until.hpp"

namespace kafka {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;

TEST_CASE("a fake cluster on a port that is taken fails with address_in_use") {
  const fake_cluster first;
  std::error_code reason;
  try {
    const fake_cluster second({.port = first.port(1)});
  } catch (const std::system_error& failure) {
    reason = failure.code();
  }
  CHECK(reason == std::errc::address_in_use);
}

TEST_CASE("a fake cluster closes a connection that the client resets") {
  const fake_cluster cluster;
  asio::io_context context;
  tcp::socket client(context);
  client.connect({asio::ip::address_v4::loopback(), cluster.port(1)});
  // ApiVersions v0 with a null client id. The response shows that the connection was accepted.
  constexpr std::array<unsigned char, 14> request{0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0xFF, 0xFF};
  asio::write(client, asio::buffer(request));
  std::array<unsigned char, 4> size{};
  asio::read(client, asio::buffer(size));
  REQUIRE(cluster.requests().size() == 1);

  const std::size_t without_both_ends = test::open_descriptors() - 2;
  client.set_option(asio::socket_base::linger(true, 0));
  client.close();
  CHECK(test::wait_until([&] { return test::open_descriptors() <= without_both_ends; }, std::chrono::seconds(60)));
}

}  // namespace
}  // namespace kafka
