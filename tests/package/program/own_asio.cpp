// SPDX-License-Identifier: Apache-2.0
// An application's own use of Asio. It compiles with Boost 1.74 and later.
#include <pthread.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <boost/version.hpp>
#include <chrono>
#include <cstdio>

namespace asio = boost::asio;

void use_own_asio() {
  // If Asio had not created its own key, it would use this one.
  pthread_key_t key{};
  pthread_key_create(&key, nullptr);
  asio::io_context context;
  asio::ip::tcp::acceptor acceptor(context, {asio::ip::address_v4::loopback(), 0});
  asio::ip::tcp::socket client(asio::make_strand(context));
  asio::steady_timer timer(context, std::chrono::milliseconds(1));
  int completed = 0;
  const auto count = [&](const boost::system::error_code& failure) { completed += failure ? 0 : 1; };
  acceptor.async_accept([&](const boost::system::error_code& failure, asio::ip::tcp::socket) { count(failure); });
  client.async_connect(acceptor.local_endpoint(), count);
  timer.async_wait(count);
  asio::post(context, [&] { completed += pthread_getspecific(key) == nullptr ? 1 : 0; });
  context.run();
  std::printf("Boost %s completed %d operations\n", BOOST_LIB_VERSION, completed);
}
