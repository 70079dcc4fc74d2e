// SPDX-License-Identifier: Apache-2.0
// clients_at_exit tls|scram|registry: an application first uses OpenSSL in that way, and then uses clients in the
// destructor of a global object. The cluster runs in the parent process, so that only the clients use the child's
// OpenSSL.
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <cstdlib>
#include <iostream>
#include <kafka/admin.hpp>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>
#include <kafka/registry.hpp>
#include <optional>
#include <string>

namespace {

constexpr std::chrono::minutes patience{1};

kafka::connection_config connection_with(const std::string& ca_pem) {
  kafka::connection_config out;
  out.security.protocol =
      ca_pem.empty() ? kafka::security_protocol::sasl_plaintext : kafka::security_protocol::sasl_ssl;
  out.security.ca_pem = ca_pem;
  out.security.mechanism = "SCRAM-SHA-256";
  out.security.username = "alice";
  out.security.password = "secret";
  return out;
}

void use_registry() {
  const kafka::registry::client schemas({.url = "https://127.0.0.1"});  // loads certificates, but does not connect
}

struct application {
  std::string servers;
  kafka::connection_config connection;
  std::optional<kafka::producer> producer;

  /// An exception ends the process with a signal.
  ~application() {
    if (servers.empty()) return;
    if (!producer) producer.emplace(kafka::producer_config{.bootstrap_servers = servers, .connection = connection});
    const kafka::delivery sent = producer->send("log", "key", "the last line");
    producer.reset();

    kafka::consumer consumer({.bootstrap_servers = servers, .connection = connection});
    consumer.assign({{.topic = "log", .partition = sent.partition, .from = kafka::position::at(sent.offset)}});
    if (consumer.poll(patience).empty()) std::_Exit(EXIT_FAILURE);
    kafka::admin admin({.bootstrap_servers = servers, .connection = connection});
    if (admin.list_topics().empty()) std::_Exit(EXIT_FAILURE);
    if (!connection.security.ca_pem.empty()) use_registry();
  }
} global;

void run_application(const std::string& first, const std::string& servers, const std::string& ca_pem) {
  global.servers = servers;
  global.connection = connection_with(ca_pem);
  if (first == "registry") return use_registry();
  global.producer.emplace(kafka::producer_config{.bootstrap_servers = servers, .connection = global.connection});
  global.producer->send("log", "key", "the first line");
}

}  // namespace

int main(int argc, char** argv) {
  if (argc == 4) {
    run_application(argv[1], argv[2], argv[3]);
    return 0;
  }
  if (argc != 2) return 2;
  const bool has_tls = std::string(argv[1]) != "scram";
  kafka::fake_cluster_options options;
  options.security.protocol = has_tls ? kafka::security_protocol::sasl_ssl : kafka::security_protocol::sasl_plaintext;
  options.security.users = {{"alice", "secret"}};
  kafka::fake_cluster cluster(options);
  cluster.create_topic("log", 1);
  const std::string servers = cluster.bootstrap_servers();
  const std::string ca_pem = has_tls ? cluster.ca_pem() : "";

  const pid_t child = fork();
  if (child == 0) _exit(execl(argv[0], argv[0], argv[1], servers.c_str(), ca_pem.c_str(), nullptr));
  int status = -1;
  waitpid(child, &status, 0);
  if (status != 0) std::cerr << "the application ended with wait status " << status << '\n';
  return status == 0 ? 0 : 1;
}
