// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cluster/connecting.hpp"
#include "rdkafka/cluster/cluster_client.hpp"

#include <netdb.h>

#include <cstdlib>
#include <string>
#include <utility>

#include "client/runtime/runtime_login.hpp"
#include "net/connection_pool.hpp"

namespace kafka::rdkafka {

namespace {

net::resolution resolve_with(const rd_kafka_conf_t& conf, const std::string& peer, int family) {
  const std::size_t colon = peer.rfind(':');
  const std::string host = peer.front() == '[' ? peer.substr(1, colon - 2) : peer.substr(0, colon);
  addrinfo hints{};
  hints.ai_flags = AI_ADDRCONFIG;
  hints.ai_family = family;
  hints.ai_socktype = SOCK_STREAM;
  hints.ai_protocol = IPPROTO_TCP;
  addrinfo* found = nullptr;
  if (const int failure = conf.resolve(host.c_str(), peer.c_str() + colon + 1, &hints, &found, conf.opaque))
    return {{}, gai_strerror(failure)};
  net::resolution out{{}, "resolve_cb has no address"};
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
  conf.resolve(nullptr, nullptr, nullptr, &found, conf.opaque);  // frees them
  return out;
}

net::certificate_judge judge_for(rd_kafka_t& client, const std::string& peer) {
  std::int32_t id = -1;
  for (const broker_state& one : brokers_of(client).all(false)) {
    if (one.endpoint() == peer) id = one.address.id;
  }
  return [&client, peer, id](std::string_view der, int depth, int& finding) -> error {
    char why[512] = "";
    const rd_kafka_conf_t& conf = *client.conf;
    if (conf.verify_certificate(&client, peer.c_str(), id, &finding, depth, der.data(), der.size(), why, sizeof why,
                                conf.opaque) != 0)
      return {};
    return {client_errc::authentication_failed,
            std::string("the application refuses the broker's certificate: ") + why};
  };
}

}  // namespace

void use_callbacks(rd_kafka_t& client, const std::shared_ptr<lookup_gate>& lookups, net::connection_options& options) {
  const rd_kafka_conf_t& conf = *client.conf;
  if (const std::string* const name = conf.texts.find_set("client.software.name"))
    options.session.software_name = *name;
  if (const std::string* const version = conf.texts.find_set("client.software.version"))
    options.session.software_version = *version;
  if (conf.open_socket)
    options.stream.open = [&conf](int family, int type, int protocol) {
      return conf.open_socket(family, type, protocol, conf.opaque);
    };
  if (conf.connect) {
    options.stream.connect = [&conf](int socket, const sockaddr* address, std::size_t size, const std::string& peer) {
      return conf.connect(socket, address, static_cast<int>(size), peer.c_str(), conf.opaque);
    };
  }
  if (conf.close_socket) options.stream.close = [&conf](int socket) { conf.close_socket(socket, conf.opaque); };
  if (conf.verify_certificate)
    options.stream.judge = [&client](const std::string& peer) { return judge_for(client, peer); };
  if (conf.resolve) {
    options.resolves_ports = true;
    options.resolve = [&conf, lookups, family = options.family](const std::string& peer) {
      const std::lock_guard lock(lookups->mutex);
      return lookups->is_closed ? net::resolution() : resolve_with(conf, peer, family);
    };
  }
  if (!options.login || conf.texts.get("sasl.mechanisms") == "OAUTHBEARER") return;
  options.login = [&client, source = options.login, used = std::shared_ptr<const logins::account>()](
                      const net::login_request& broker, auto done) mutable {
    if (const auto now = logins_of(client).changed_account(); now != used) {
      used = now;
      source = client::password_login(client.conf->texts.get("sasl.mechanisms"), now->user, now->password);
    }
    source(broker, std::move(done));
  };
}

}  // namespace kafka::rdkafka
