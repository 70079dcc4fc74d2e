// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/system/addresses.hpp"

#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>

#include <cstdlib>

namespace kafka::rdkafka {

net::resolution resolve_with(resolve_callback resolve, void* opaque, const std::string& peer, int family) {
  const std::size_t colon = peer.rfind(':');
  const std::string host = peer.front() == '[' ? peer.substr(1, colon - 2) : peer.substr(0, colon);
  addrinfo hints{};
  hints.ai_flags = AI_ADDRCONFIG;
  hints.ai_family = family;
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_protocol = IPPROTO_TCP;
  addrinfo* found = nullptr;
  if (const int failure = resolve(host.c_str(), peer.c_str() + colon + 1, &hints, &found, opaque))
    return {{}, gai_strerror(failure)};
  net::resolution out{{}, "resolve_cb returned no address"};
  for (const addrinfo* one = found; one; one = one->ai_next) {
    char address[NI_MAXHOST];
    char port[NI_MAXSERV];
    if (getnameinfo(one->ai_addr, one->ai_addrlen, address, sizeof address, port, sizeof port,
                    NI_NUMERICHOST | NI_NUMERICSERV) != 0)
      continue;
    out.addresses.emplace_back(address);
    out.port = static_cast<int>(std::strtol(port, nullptr, 10));
    out.problem.clear();
  }
  resolve(nullptr, nullptr, nullptr, &found, opaque);  // frees them
  return out;
}

}  // namespace kafka::rdkafka
