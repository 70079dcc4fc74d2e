// SPDX-License-Identifier: Apache-2.0
#include "system/addresses.hpp"

#ifdef _WIN32
#include <winsock2.h>
#include <ws2tcpip.h>
#else
#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#endif

#include <cerrno>
#include <memory>
#include <system_error>

#include "system/socket.hpp"

namespace kafka::system {

static_assert(any_family == AF_UNSPEC && ipv4_family == AF_INET);
constinit const int ipv6_family = AF_INET6;

namespace {

host_addresses failed_lookup(int code) {
  const bool is_temporary = code == EAI_AGAIN || code == EAI_MEMORY;
#ifdef _WIN32
  return {{}, std::system_category().message(code), is_temporary};  // gai_strerror is not thread-safe here
#else
  if (code == EAI_SYSTEM) return {{}, std::generic_category().message(errno), true};
  return {{}, ::gai_strerror(code), is_temporary};
#endif
}

struct free_addresses {
  void operator()(addrinfo* list) const noexcept { ::freeaddrinfo(list); }
};

}  // namespace

host_addresses look_up_host(const std::string& host, int family) {
  start_sockets();
  addrinfo hints{};
  hints.ai_family = family;
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int code = ::getaddrinfo(host.c_str(), nullptr, &hints, &found); code != 0) return failed_lookup(code);
  const std::unique_ptr<addrinfo, free_addresses> owner(found);
  host_addresses out;
  for (const addrinfo* at = found; at != nullptr; at = at->ai_next) {
    char text[NI_MAXHOST] = {};
    const socklen_t size = static_cast<unsigned short>(at->ai_addrlen);  // its type differs between systems
    if (::getnameinfo(at->ai_addr, size, text, sizeof text, nullptr, 0, NI_NUMERICHOST) == 0) {
      out.addresses.emplace_back(text);
    }
  }
  return out;
}

std::string name_of_address(const std::string& address) {
  start_sockets();
  addrinfo hints{};
  hints.ai_flags = AI_NUMERICHOST;
  addrinfo* found = nullptr;
  if (::getaddrinfo(address.c_str(), nullptr, &hints, &found) != 0) return address;
  const std::unique_ptr<addrinfo, free_addresses> owner(found);
  char name[NI_MAXHOST] = {};
  const socklen_t size = static_cast<unsigned short>(found->ai_addrlen);
  return ::getnameinfo(found->ai_addr, size, name, sizeof name, nullptr, 0, 0) == 0 ? name : address;
}

std::string_view address_bytes(const std::string& text, std::array<char, 16>& out) noexcept {
  if (::inet_pton(AF_INET, text.c_str(), out.data()) == 1) return {out.data(), 4};
  if (::inet_pton(AF_INET6, text.c_str(), out.data()) == 1) return {out.data(), 16};
  return {};
}

std::string address_text(std::string_view bytes) {
  if (bytes.size() != 4 && bytes.size() != 16) return {};
  char text[INET6_ADDRSTRLEN] = {};
  ::inet_ntop(bytes.size() == 4 ? AF_INET : AF_INET6, bytes.data(), text, sizeof text);
  return text;
}

}  // namespace kafka::system
