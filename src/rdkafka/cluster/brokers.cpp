// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/cluster/brokers.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "base/text.hpp"
#include "client/config/bootstrap_servers.hpp"
#include "client/produce/accumulator.hpp"
#include "net/connection_pool.hpp"
#include "rdkafka/base/errors.hpp"
#include "rdkafka/cluster/connecting.hpp"
#include "rdkafka/system/system_log.hpp"

namespace kafka::rdkafka {

namespace {

/// librdkafka reads "host: 9092" as one address. As a word of its own, the port would be taken for an IPv4 address.
std::string with_ports_attached(std::string_view addresses) {
  std::string out;
  for (const char one : addresses) {
    const std::size_t end = out.find_last_not_of(" \t") + 1;
    const std::string_view before(out.data(), end);
    if (one >= '0' && one <= '9' && before.ends_with(':') && !before.ends_with("::")) out.resize(end);
    out += one;
  }
  return out;
}

}  // namespace

std::string broker_state::endpoint() const {
  const bool is_ipv6 = address.host.find(':') != std::string::npos && address.host.front() != '[';
  return (is_ipv6 ? "[" + address.host + "]" : address.host) + ":" + std::to_string(address.port);
}

std::string broker_state::name() const {
  return endpoint() + "/" + (address.id < 0 ? "bootstrap" : std::to_string(address.id));
}

/// Follows the connections of one runtime, on its thread.
class broker_table::observer final : public client::runtime_observer {
 public:
  observer(broker_table& table, step_handler on_step, handling_timer handling_time)
      : table_(table), client_(table.client_), on_step_(std::move(on_step)), handling_time_(std::move(handling_time)) {}

  void prepare(net::connection_options& options) override {
    table_.connector_->prepare(options);
    options.session.on_written = [this](client::request_id id) { on_written(id); };
  }
  void prepare(client::telemetry_source& source) override {
    source.has_librdkafka_labels = true;
    if (!handling_time_) return;
    // The engine is polled by the library, so its own handling time says nothing about the application.
    source.read = [this, read = std::move(source.read)] {
      client::application_counts out = read();
      out.handling_us = static_cast<std::uint64_t>(handling_time_().count());
      return out;
    };
  }
  client::any_event on_start() override {
    thread_.emplace(client_, RD_KAFKA_THREAD_BROKER, "brokers");
    const std::lock_guard lock(table_.mutex_);
    return client::event::bootstrap_changed{table_.bootstrap_, on_step_ && !table_.bootstrap_.empty(),
                                            table_.was_accepted_,
                                            !client_.conf->texts.is_set("reconnect.backoff.max.ms")};
  }
  void on_end() override { thread_.reset(); }

  void on_step(const client::actions& step, const client::core& machine) override {
    if (std::exchange(view_version_, machine.view().version) != machine.view().version) learn(machine);
    if (!step.open.empty() || !step.close.empty() || !step.send.empty() || !step.requests.empty()) {
      locked([&] {
        for (const auto& one : step.close) {
          if (const auto found = links_.find(one.connection); found != links_.end()) found->second.is_given_up = true;
        }
        for (const auto& one : step.open) on_open(one);
        for (const auto& one : step.send) on_send(one);
        for (const auto& one : step.requests) on_throttle(one);
        for (const auto& one : step.batches) on_batch(*one.batch);
      });
    }
    if (on_step_) on_step_(step, machine);
  }

  void on_event(client::connection_id connection, const net::connection_event& what) override {
    const auto found = links_.find(connection);
    if (found == links_.end()) return;
    locked([&] { std::visit([&](const auto& typed) { take(found->second, typed); }, what); });
    if (std::holds_alternative<net::event::closed>(what)) links_.erase(found);
  }

 private:
  struct sent_request {
    client::request_id id;
    api_key key;
    std::int16_t version;
    std::size_t size;
    steady_time at;  // when it was queued, and then when it was written
    bool is_written = false;
  };
  struct link {
    broker_state& to;
    int socket = -1;
    bool is_early = false;
    bool is_ready = false;
    bool is_given_up = false;
    bool has_lost_requests = false;
    std::map<client::request_id, sent_request> requests = {};
    /// For interceptors, which are called without the lock: the broker's name and id at the last update_name().
    std::string name = {};
    std::int32_t node_id = -1;

    void update_name() {
      if (std::exchange(node_id, to.address.id) != to.address.id || name.empty()) name = to.name();
    }
  };

  template <class Function>
  void locked(const Function& function) {
    {
      const std::lock_guard lock(table_.mutex_);
      function();
    }
    for (const auto& call : std::exchange(notices_, {})) call();
  }

  void learn(const client::core& machine) {
    std::vector<node> all;
    for (const std::int32_t id : machine.brokers().known()) {
      if (id >= 0) all.push_back(machine.brokers().address_of(id));
    }
    table_.learn({machine.brokers().cluster_id(), machine.view().controller, std::move(all)});
  }

  void on_open(const client::action::open_connection& opened) {
    if (opened.is_telemetry) return;
    broker_state& broker = table_.at(opened.host, opened.port);
    links_.emplace(opened.connection, link{.to = broker, .is_early = opened.is_early});
    ++broker.connects;
    ++broker.connecting;
    table_.update_state(broker, notices_);
  }

  void on_send(const client::action::send_request& sent) {
    const auto found = links_.find(sent.connection);
    if (found == links_.end()) return;
    broker_state& broker = found->second.to;
    broker.sent_at = std::chrono::steady_clock::now();
    const sent_request request{sent.request.id, sent.request.key, sent.request.version, sent.request.body.size,
                               broker.sent_at};
    found->second.requests.emplace(request.id, request);
    ++broker.sent;
    ++broker.in_flight;
    ++broker.unwritten;
    ++broker.requests[request.key];
    broker.sent_bytes += sent.request.body.size;
  }

  void on_written(client::request_id id) {
    for (auto& entry : links_) {
      link& on = entry.second;
      const auto found = on.requests.find(id);
      if (found == on.requests.end()) continue;
      sent_request& request = found->second;
      const steady_time queued_at = std::exchange(request.at, std::chrono::steady_clock::now());
      request.is_written = true;
      return count_written(on, request, request.at - queued_at);
    }
  }

  void count_written(link& on, const sent_request& request, steady_time::duration waited) {
    locked([&] {
      --on.to.unwritten;
      on.to.unwritten_us.add(std::chrono::ceil<std::chrono::microseconds>(waited).count());
      on.update_name();
    });
    if (client_.interceptors.on_request_sent.empty()) return;
    client_.interceptors.on_request_sent.call(&client_, on.socket, on.name.c_str(), on.node_id,
                                              static_cast<std::int16_t>(request.key), request.version,
                                              static_cast<std::int32_t>(request.id), request.size);
  }

  void on_batch(const client::producer_batch& batch) {
    for (auto& [address, broker] : table_.brokers_) {
      if (broker.address.id != batch.node_id || batch.first_sent_at == never) continue;
      broker.queued_us.add(std::chrono::ceil<std::chrono::microseconds>(batch.first_sent_at - batch.opened_at).count());
    }
  }

  /// The application hears of each pause, and once that they have ended.
  void on_throttle(const client::observed_request& seen) {
    for (auto& [address, broker] : table_.brokers_) {
      if (broker.address.id != seen.node_id || !broker.is_learned || seen.failed) continue;
      broker.throttle_ms.add(seen.throttle_ms);
      const bool is_news = std::exchange(broker.is_throttled, seen.throttle_ms > 0) || seen.throttle_ms > 0;
      if (!is_news || !client_.conf->on_throttle) continue;
      notices_.emplace_back([client = &client_, seen, name = broker.endpoint()] {
        client->main->push(
            std::make_unique<notice_op>(RD_KAFKA_EVENT_NONE, RD_KAFKA_RESP_ERR_NO_ERROR, name, [=](notice_op& op) {
              client->conf->on_throttle(client, op.text(), seen.node_id, seen.throttle_ms, client->conf->opaque);
            }));
      });
    }
  }

  /// Returns the microseconds since the request was sent.
  std::int64_t finish(link& on, client::request_id id, std::size_t size, rd_kafka_resp_err_t code) {
    const auto found = on.requests.find(id);
    if (found == on.requests.end()) return 0;
    const std::int64_t time = microseconds_since(found->second.at);
    if (!client_.interceptors.on_response_received.empty()) {
      on.update_name();
      notices_.emplace_back([=, this, &on, request = found->second] {
        client_.interceptors.on_response_received.call(&client_, on.socket, on.name.c_str(), on.node_id,
                                                       static_cast<std::int16_t>(request.key), request.version,
                                                       static_cast<std::int32_t>(id), size, time, code);
      });
    }
    if (!found->second.is_written) --on.to.unwritten;
    on.requests.erase(found);
    --on.to.in_flight;
    return time;
  }

  void take(link& on, const net::event::ready& ready) {
    on.socket = ready.socket;
    on.is_ready = true;
    --on.to.connecting;
    ++on.to.ready;
    table_.down_.clear();
    on.to.reported = {};
    table_.all_down_again_at_ = {};
    table_.update_state(on.to, notices_);
  }
  void take(link& on, const net::event::response& response) {
    if (!std::exchange(table_.was_accepted_, true)) notices_.emplace_back([this] { table_.share_acceptance(); });
    table_.down_.clear();
    ++on.to.received;
    on.to.received_bytes += response.body.size();
    on.to.received_at = std::chrono::steady_clock::now();
    on.to.round_trip_us.add(finish(on, response.id, response.body.size(), RD_KAFKA_RESP_ERR_NO_ERROR));
  }
  void take(link& on, const net::event::written_out& done) { finish(on, done.id, 0, RD_KAFKA_RESP_ERR_NO_ERROR); }
  void take(link& on, const net::event::request_failed& failed) {
    if (failed.why != client_errc::cancelled) {
      ++(failed.why == client_errc::request_timed_out ? on.to.timeouts : on.to.failed);
      on.has_lost_requests = true;
    }
    finish(on, failed.id, 0, code_of(failed.why));
  }
  void take(link&, const net::event::accepted&) {}
  void take(link&, const net::event::progress&) {}
  void take(link&, const net::event::login_wanted&) {}
  void take(link& on, const net::event::closed& end) {
    --(on.is_ready ? on.to.ready : on.to.connecting);
    on.to.in_flight -= on.requests.size();
    for (const auto& [id, request] : on.requests) on.to.unwritten -= request.is_written ? 0 : 1;
    if (end.why == client_errc::malformed_response || end.why == client_errc::not_kafka) ++on.to.receive_errors;
    if (on.is_ready) ++on.to.disconnects;
    table_.update_state(on.to, notices_);
    // An idle client connects again, too: health checks look for a broker that is up. That also applies if the client
    // itself has closed a spare connection, which may have outlasted the others. If an attempt fails that a request
    // was waiting for, that request's retry connects again.
    const bool is_last = std::ranges::none_of(links_, [&](const auto& one) { return &one.second != &on; });
    if ((on.is_ready || on.is_early) && is_last && on_step_)
      notices_.emplace_back([&table = table_] { table.reconnect(); });
    if (on.is_given_up) return;
    // If a request needs the broker, the next attempt reports the failure.
    if (on.is_early && !on.is_ready && end.refused != refusal::login && end.refused != refusal::protection) return;
    if (end.why) table_.on_failure(on.to, end, on.is_ready && !on.has_lost_requests, notices_);
  }

  broker_table& table_;
  rd_kafka_t& client_;
  const step_handler on_step_;
  const handling_timer handling_time_;
  std::optional<announced_thread> thread_;
  std::map<client::connection_id, link> links_;
  notices notices_;
  std::uint64_t view_version_ = 1;
};

broker_table::broker_table(rd_kafka_t& client) : client_(client), connector_(std::make_shared<connector>(client)) {}

int broker_table::add(std::string_view addresses) {
  std::vector<node> added;
  for (std::string word : words_of(with_ports_attached(addresses), ", \t\r\n")) {
    if (const std::size_t end = word.find("://"); end != std::string::npos) {
      const std::string protocol = client_.conf->texts.get("security.protocol");
      if (!equal_ignoring_case(word.substr(0, end), protocol)) {
        client_.log(severity::warning, "BROKER", word.append(" is ignored: security.protocol is ").append(protocol));
        continue;
      }
      word.erase(0, end + 3);
    }
    word.resize(std::min(word.find('/'), word.size()));
    if (word.starts_with(':') && word.rfind(':') == 0) word.insert(0, "localhost");
    if (word.ends_with(']') || word.find(':') == std::string::npos) {
      word += ":9092";
    } else if (!word.starts_with('[') && word.find(':') != word.rfind(':')) {
      word.insert(0, "[").append("]:9092");
    }
    // librdkafka ignores what follows the digits of a port.
    const std::size_t port = word.rfind(':') + 1;
    if (const std::size_t end = word.find_first_not_of("0123456789", port);
        end != std::string::npos && end > port && word.find('@') == std::string::npos)
      word.resize(end);
    std::vector<node> parsed;
    if (const error wrong = client::parse_bootstrap_servers(word, parsed))
      client_.log(severity::warning, "BROKER", wrong.cause());
    for (const node& one : parsed) std::ranges::move(connector_->bootstrap_names(one), std::back_inserter(added));
  }
  {
    const std::lock_guard lock(mutex_);
    for (const node& one : added) {
      if (!std::exchange(at(one.host, one.port).is_configured, true)) bootstrap_.push_back(one);
    }
  }
  reconnect();
  return static_cast<int>(added.size());
}

void broker_table::reconnect() {
  const std::lock_guard lock(mutex_);
  for (const auto& [one, connects] : runtimes_) {
    if (const auto running = one.lock()) running->post(client::event::bootstrap_changed{bootstrap_, connects});
  }
}

void broker_table::share_acceptance() {
  const std::lock_guard lock(mutex_);
  if (runtimes_.size() == 1) return;
  for (const auto& [one, connects] : runtimes_) {
    if (const auto running = one.lock())
      running->post(client::event::bootstrap_changed{.servers = bootstrap_, .was_accepted = true});
  }
}

std::shared_ptr<client::runtime> broker_table::make_runtime(client::runtime_options options, step_handler on_step,
                                                            handling_timer handling_time) {
  const bool connects = on_step != nullptr;
  options.observer = std::make_shared<observer>(*this, std::move(on_step), std::move(handling_time));
  std::shared_ptr<client::runtime> out = client::make_threaded_runtime(std::move(options));
  const std::lock_guard lock(mutex_);
  runtimes_.emplace_back(out, connects);
  return out;
}

void broker_table::end() {
  notices last;
  {
    const std::lock_guard lock(mutex_);
    for (auto& [address, one] : brokers_) {
      if (one.ready + one.connecting == 0) continue;
      one.ready = one.connecting = 0;
      update_state(one, last);
    }
  }
  for (const auto& call : last) call();
  connector_->end();
}

broker_state& broker_table::at(const std::string& host, std::int32_t port) {
  const auto [found, is_new] = brokers_.try_emplace({host, port});
  if (is_new) found->second.address = {.id = -1, .host = host, .port = port};
  return found->second;
}

void broker_table::update_state(broker_state& broker, notices& out) {
  const char* const now = broker.ready > 0 ? "UP" : broker.connecting > 0 ? "CONNECT" : "DOWN";
  if (std::string_view(std::exchange(broker.state, now)) == now) return;
  broker.changed_at = std::chrono::steady_clock::now();
  out.emplace_back([this, now, address = broker.address, name = broker.name()] {
    client_.log(severity::debug, "STATE", name + " is " + now);
    const std::string protocol = client_.conf->texts.get("security.protocol");
    client_.interceptors.on_broker_state_change.call(&client_, address.id, protocol.c_str(), address.host.c_str(),
                                                     address.port, now);
  });
}

void broker_table::on_failure(broker_state& broker, const net::event::closed& end, bool was_idle, notices& out) {
  constexpr std::chrono::seconds repeated_after(30);
  const steady_time now = std::chrono::steady_clock::now();
  const bool is_connected = std::ranges::any_of(brokers_, [](const auto& one) { return one.second.ready > 0; });
  // Brokers close connections that rest; that is no error. It counts only if the client is left without any.
  if (!was_idle || !is_connected) down_.insert(&broker);
  if (!was_idle && (broker.reported != end.why.code() || now >= broker.reported_at + repeated_after)) {
    broker.reported = end.why.code();
    broker.reported_at = now;
    const rd_kafka_resp_err_t code = end.refused == refusal::protection       ? RD_KAFKA_RESP_ERR__SSL
                                     : end.refused == refusal::login          ? RD_KAFKA_RESP_ERR__AUTHENTICATION
                                     : end.why == client_errc::resolve_failed ? RD_KAFKA_RESP_ERR__RESOLVE
                                                                              : RD_KAFKA_RESP_ERR__TRANSPORT;
    const bool is_disconnect = end.why == client_errc::connection_lost;
    out.emplace_back([this, code, is_disconnect, text = broker.name() + ": " + end.why.message()] {
      if (is_disconnect && !client_.conf->texts.flag("log.connection.close")) return;
      client_.log(is_disconnect ? severity::info : severity::error, "FAIL", text);
      client_.report_error(code, text);
    });
  }
  if (is_connected) return;
  const bool knows_cluster = std::ranges::any_of(brokers_, [](const auto& one) { return one.second.is_learned; });
  std::size_t count = 0;
  for (const auto& [address, one] : brokers_) {
    const bool counts = knows_cluster ? one.is_learned : one.is_configured;
    if (counts && !down_.contains(&one)) return;
    if (counts) ++count;
  }
  if (now < all_down_again_at_ || !client_.wants_errors()) return;
  all_down_again_at_ = now + std::chrono::milliseconds(client_.conf->texts.number("reconnect.backoff.max.ms"));
  out.emplace_back([this, all = std::to_string(count)] {
    client_.report_error(RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN, all + "/" + all + " brokers are down");
  });
}

void broker_table::learn(const cluster_facts& cluster) {
  std::string before;
  {
    const std::lock_guard lock(mutex_);
    before = std::exchange(cluster_, cluster).id;
    for (auto& [address, one] : brokers_) one.is_learned = false;
    for (const node& one : cluster.brokers) {
      broker_state& known = at(one.host, one.port);
      known.address = one;
      known.is_learned = true;
    }
  }
  if (before.empty() || before == cluster.id) return;
  client_.log(severity::warning, "CLUSTERID",
              "a broker reports different ClusterId " + cluster.id + " (previously " + before + ")");
}

broker_table::cluster_facts broker_table::cluster() {
  const std::lock_guard lock(mutex_);
  return cluster_;
}

bool broker_table::has_connection() {
  const std::lock_guard lock(mutex_);
  return std::ranges::any_of(brokers_, [](const auto& one) { return one.second.ready > 0; });
}

std::vector<broker_state> broker_table::all(bool resets) {
  const std::lock_guard lock(mutex_);
  std::vector<broker_state> out;
  for (auto& [address, one] : brokers_) {
    if (one.is_learned || one.is_configured) out.push_back(one);
    if (resets) one.round_trip_us = one.throttle_ms = one.queued_us = one.unwritten_us = {};
  }
  return out;
}

}  // namespace kafka::rdkafka
