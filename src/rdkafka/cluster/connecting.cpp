// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cluster/connecting.hpp"

#include <string>
#include <utility>

#include "net/connection_pool.hpp"
#include "rdkafka/cluster/cluster_client.hpp"
#include "rdkafka/config/certificates.hpp"
#include "rdkafka/system/addresses.hpp"
#include "rdkafka/system/system_log.hpp"
#include "system/addresses.hpp"

namespace kafka::rdkafka {

namespace {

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
            std::string("the application rejected the broker's certificate: ") + why};
  };
}

std::shared_ptr<const net::tls_context> tls_of(rd_kafka_t& client) {
  if (client.conf->texts.number("test.mock.num.brokers") > 0) return nullptr;
  return load_certificates(*client.conf,
                           [&](const std::string& line) { client.log(severity::warning, "CONFWARN", line); });
}

}  // namespace

connector::connector(rd_kafka_t& client)
    : client_(client), tls_(tls_of(client)), address_lifetime_(client.conf->texts.number("broker.address.ttl")) {}

void connector::end() {
  std::unique_lock lock(mutex_);
  is_over_ = true;
  returned_.wait(lock, [this] { return callbacks_ == 0; });
}

net::resolution connector::ask_application(const std::string& peer, int family) {
  std::unique_lock lock(mutex_);
  if (is_over_) return {};
  ++callbacks_;
  lock.unlock();
  const std::shared_ptr<void> leaving(nullptr, [this](void*) {
    const std::lock_guard again(mutex_);
    --callbacks_;
    returned_.notify_all();
  });
  return resolve_with(client_.conf->resolve, client_.conf->opaque, peer, family);
}

net::resolution connector::look_up(const std::string& name, const net::resolve_function& ask) {
  std::unique_lock lock(mutex_);
  std::erase_if(known_, [now = std::chrono::steady_clock::now()](const auto& one) { return one.second.until <= now; });
  if (const auto known = known_.find(name); known != known_.end()) return known->second.found;
  lock.unlock();
  net::resolution found = ask(name);
  lock.lock();
  if (!found.addresses.empty()) known_[name] = {found, std::chrono::steady_clock::now() + address_lifetime_};
  return found;
}

std::vector<node> connector::bootstrap_names(const node& server) {
  const rd_kafka_conf_t& conf = *client_.conf;
  if (conf.texts.get("client.dns.lookup") == "use_all_dns_ips") return {server};
  const std::string word = conf.texts.get("broker.address.family");
  const int family = word == "v4" ? system::ipv4_family : word == "v6" ? system::ipv6_family : system::any_family;
  const net::resolution found = conf.resolve ? ask_application(server.host + ":" + std::to_string(server.port), family)
                                             : net::resolve_family(server.host, family);
  if (found.addresses.empty()) return {server};  // its connections report that
  std::vector<node> out(found.addresses.size(), server);
  for (std::size_t index = 0; index < out.size(); ++index)
    out[index].host = system::name_of_address(found.addresses[index]);
  return out;
}

void connector::prepare(net::connection_options& options) {
  rd_kafka_t& client = client_;
  const rd_kafka_conf_t& conf = *client.conf;
  if (const std::string* const name = conf.texts.find_set("client.software.name"))
    options.session.software_name = *name;
  if (const std::string* const version = conf.texts.find_set("client.software.version"))
    options.session.software_version = *version;
  if (tls_) options.tls = std::make_shared<net::tls_source>(tls_);
  // Unlike in librdkafka, it is on by default: it finds brokers that have vanished.
  if (conf.texts.is_set("socket.keepalive.enable"))
    options.stream.keep_alive = conf.texts.flag("socket.keepalive.enable");
  options.stream.no_delay = conf.texts.flag("socket.nagle.disable");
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
  options.may_be_anonymous = true;
  if (conf.verify_certificate)
    options.stream.judge = [&client](const std::string& peer) { return judge_for(client, peer); };
  if (conf.resolve) {
    options.resolves_ports = true;
    options.resolve = [this, family = options.family](const std::string& peer) {
      return ask_application(peer, family);
    };
  }
  // The application's callback has its own idea of how long an address lasts, unless it says otherwise.
  const bool keeps = !conf.resolve || conf.texts.is_set("broker.address.ttl");
  options.resolve = [self = shared_from_this(), ask = options.resolve, keeps](const std::string& name) {
    return keeps ? self->look_up(name, ask) : ask(name);
  };
}

}  // namespace kafka::rdkafka
