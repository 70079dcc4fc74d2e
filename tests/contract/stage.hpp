// SPDX-License-Identifier: Apache-2.0
// What scripts are written with: clients that ask both clusters the same and compare the answers.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <kafka/api_key.hpp>
#include <kafka/fake_cluster.hpp>

#include "base/shared_bytes.hpp"
#include "contract/comparison.hpp"
#include "protocol/api.hpp"
#include "protocol/codec.hpp"
#include "protocol/frame.hpp"
#include "protocol/messages/fetch.hpp"
#include "protocol/messages/share_records.hpp"
#include "protocol/printer.hpp"

namespace kafka::contract {

enum class side : std::uint8_t { broker, embedded };
inline constexpr side sides[] = {side::broker, side::embedded};

/// One value of each cluster.
template <class T>
struct both {
  T broker{};
  T embedded{};

  [[nodiscard]] T& operator[](side at) noexcept { return at == side::broker ? broker : embedded; }
  [[nodiscard]] const T& operator[](side at) const noexcept { return at == side::broker ? broker : embedded; }
};

/// One answer as it came: the body, and the same as JSON. `closed` if the cluster hung up instead.
struct answer {
  bool closed = false;
  shared_bytes body{};
  std::string json{};
  /// Of Fetch and ShareFetch: see describe_batches().
  std::vector<std::string> batches{};
};

/// What all answers of a run came to.
struct findings {
  std::vector<std::string> differences;
  /// APIs with the versions that were asked, and with the errors that brokers answered.
  std::map<api_key, std::set<std::int16_t>> versions;
  std::set<std::pair<api_key, std::int16_t>> refusals;
  std::size_t answers = 0;
};

/// Two clusters, of which one is the measure, and what was found out about the other.
class stage {
 public:
  /// Throws std::runtime_error if the broker does not answer.
  stage(std::string broker_address, const fake_cluster_options& options);

  /// The versions of an API that both clusters and we speak; empty if there is none.
  [[nodiscard]] std::vector<std::int16_t> versions(api_key key) const;
  [[nodiscard]] std::int16_t newest(api_key key) const { return versions(key).back(); }
  [[nodiscard]] const std::string& address(side at) const noexcept { return addresses_[at]; }
  [[nodiscard]] fake_cluster& embedded() noexcept { return embedded_; }

  /// Begins a script: ids of former ones do not count any more. Names of topics and groups that are made with name()
  /// belong to it alone.
  void begin(std::string script);
  [[nodiscard]] std::string name(std::string_view what) const { return script_ + '-' + std::string(what); }
  /// What the following requests are about, for the lines that name differences.
  void step(std::string what) { step_ = std::move(what); }

  void compare(const protocol::api_spec& api, std::int16_t version, const both<answer>& answers);
  [[nodiscard]] const findings& found() const noexcept { return found_; }

 private:
  both<std::string> addresses_;
  fake_cluster embedded_;
  both<protocol::api_versions> speaks_;
  std::string script_;
  std::string step_;
  counterparts known_;
  findings found_;
};

/// A plain blocking connection to one cluster. Throws std::runtime_error when a cluster cannot be reached or does not
/// answer for half a minute.
class connection {
 public:
  explicit connection(const std::string& address, std::string client_id);
  connection(const connection&) = delete;
  connection& operator=(const connection&) = delete;
  ~connection();

  void send(const protocol::api_spec& api, std::int16_t version, const protocol::encoded_message& body);
  /// The body of the next answer; nothing if the cluster closed the connection.
  [[nodiscard]] bool receive(const protocol::api_spec& api, std::int16_t version, shared_bytes& body);

 private:
  int descriptor_ = -1;
  std::string client_id_;
  std::unique_ptr<protocol::frame_reader> reader_;
};

/// Whether an answer only says that the cluster is not ready yet: coordinators that are being loaded, a transaction
/// whose markers are on their way, a topic that not every node has heard of.
[[nodiscard]] bool is_settling(const std::string& broker_json, const std::string& embedded_json);

/// Real brokers live in real time: what they do by and by is waited for.
void let_pass(std::chrono::milliseconds time);

/// A client of both clusters, with one connection to each. Requests are given as they are, or as a function of the
/// side if they hold ids that each cluster drew for itself.
class client {
 public:
  explicit client(stage& on, const std::string& client_id = "contract")
      : on_(on),
        links_{std::make_unique<connection>(on.address(side::broker), client_id),
               std::make_unique<connection>(on.address(side::embedded), client_id)} {}

  /// Asks both and compares the answers. What only says that a cluster is not ready yet is asked again.
  template <class Make>
  auto ask(std::int16_t version, const Make& make) {
    using request = request_of<Make>;
    using response = typename request::response;
    const auto end = std::chrono::steady_clock::now() + patience;
    both<answer> answers{exchange<request>(side::broker, version, make),
                         exchange<request>(side::embedded, version, make)};
    while (is_settling(answers.broker.json, answers.embedded.json) && std::chrono::steady_clock::now() < end) {
      let_pass(between_questions);
      answers.broker = exchange<request>(side::broker, version, make);
    }
    on_.compare(request::api, version, answers);
    return decoded<response>(version, answers);
  }

  /// The two halves of ask(), for requests that wait for others.
  template <class Make>
  void send(std::int16_t version, const Make& make) {
    for (const side at : sides) send_to(at, version, make);
  }
  template <class Response>
  both<Response> take(std::int16_t version) {
    const both<answer> answers{receive<Response>(side::broker, version), receive<Response>(side::embedded, version)};
    on_.compare(Response::api, version, answers);
    return decoded<Response>(version, answers);
  }

  /// Asks each cluster until `is_done(response)`, without comparing: preparations.
  template <class Make, class Done>
  auto prepare(const Make& make, const Done& is_done) {
    using request = request_of<Make>;
    const std::int16_t version = on_.newest(request::api.key);
    both<typename request::response> out;
    for (const side at : sides) {
      const auto end = std::chrono::steady_clock::now() + patience;
      while (true) {
        const answer one = exchange<request>(at, version, make);
        (void)protocol::decode(one.body, version, out[at]);
        if (is_done(out[at]) || std::chrono::steady_clock::now() > end) break;
        let_pass(between_questions);
      }
    }
    return out;
  }

 private:
  static constexpr std::chrono::seconds patience{20};
  static constexpr std::chrono::milliseconds between_questions{30};

  template <class Make>
  static auto made(const Make& make, side at) {
    if constexpr (std::is_invocable_v<const Make&, side>) {
      return make(at);
    } else {
      return make;
    }
  }
  template <class Make>
  using request_of = decltype(made(std::declval<const Make&>(), side::broker));

  template <class Make>
  void send_to(side at, std::int16_t version, const Make& make) {
    const auto request = made(make, at);
    protocol::encoded_message body;
    if (const error wrong = protocol::encode(request, version, body)) throw std::runtime_error(wrong.message());
    links_[at]->send(request.api, version, body);
  }
  template <class Response>
  answer receive(side at, std::int16_t version) {
    answer out;
    out.closed = !links_[at]->receive(Response::api, version, out.body);
    if (out.closed) return out;
    Response response;
    if (const error wrong = protocol::decode(out.body, version, response, protocol::trailing_bytes::refused)) {
      throw std::runtime_error(wrong.message());
    }
    if constexpr (std::is_same_v<Response, protocol::fetch_response>) {
      for (auto& topic : response.responses) {
        for (auto& partition : topic.partitions) {
          out.batches.push_back(describe_batches(partition.records.value_or(shared_bytes())));
          if (partition.records) partition.records = shared_bytes();
        }
      }
    }
    if constexpr (std::is_same_v<Response, protocol::share_fetch_response>) {
      for (auto& topic : response.responses) {
        for (auto& partition : topic.partitions)
          out.batches.push_back(describe_batches(std::exchange(partition.records, {})));
      }
    }
    out.json = protocol::to_json(response, version);
    return out;
  }
  template <class Request, class Make>
  answer exchange(side at, std::int16_t version, const Make& make) {
    send_to(at, version, make);
    return receive<typename Request::response>(at, version);
  }
  template <class Response>
  static both<Response> decoded(std::int16_t version, const both<answer>& answers) {
    both<Response> out;
    for (const side at : sides) {
      if (!answers[at].closed) (void)protocol::decode(answers[at].body, version, out[at]);
    }
    return out;
  }

  stage& on_;
  both<std::unique_ptr<connection>> links_;
};

}  // namespace kafka::contract
