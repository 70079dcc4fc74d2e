// SPDX-License-Identifier: Apache-2.0
// Admin calls about the state of brokers and of the cluster: describe_log_dirs, describe_features, update_features,
// describe_quorum, list_fenced_brokers, and raw requests.
#include <algorithm>
#include <map>
#include <utility>

#include "client/admin/broker_sweep.hpp"
#include "client/admin/item_operation.hpp"
#include "client/config/software_version.hpp"
#include "protocol/messages/api_versions.hpp"
#include "protocol/messages/cluster_changes.hpp"
#include "protocol/messages/cluster_states.hpp"

namespace kafka::client {

namespace {

class log_dirs_description : public broker_sweep {
 public:
  explicit log_dirs_description(const std::vector<std::int32_t>& brokers) : broker_sweep(brokers) {}

  std::vector<log_directory> result(const error& unfinished) {
    for (broker_failure& one : failures(unfinished)) {
      std::vector<log_directory>& entries = found_[one.broker.id];
      // broker_sweep repeats its requests when a broker leaves the cluster. If a repeated request failed, keep the
      // directories from the earlier response.
      if (!entries.empty()) continue;
      log_directory& entry = entries.emplace_back();
      entry.broker = one.broker.id;
      entry.failure = std::move(one.failure);
    }
    std::vector<log_directory> out;
    for (auto& [broker, entries] : found_) std::move(entries.begin(), entries.end(), std::back_inserter(out));
    return out;
  }

 private:
  any_request ask_broker() const override {
    protocol::describe_log_dirs_request request;
    request.topics.reset();
    return remote(std::move(request));
  }

  error take(reply& answer, std::int32_t broker) override {
    auto* response = response_to<protocol::describe_log_dirs_request>(answer.response);
    if (!response) return {client_errc::malformed_response, answer.broker};
    const std::string context = "DescribeLogDirs to " + answer.broker;
    if (response->error_code != 0) return {static_cast<broker_errc>(response->error_code), context};
    // Before version 3, the response has no top-level error code, and an unauthorized client gets an empty list.
    if (response->results.empty()) return {broker_errc::cluster_authorization_failed, context};
    std::vector<log_directory>& entries = found_[broker];
    entries.clear();
    for (auto& one : response->results) {
      log_directory& entry = entries.emplace_back();
      entry.broker = broker;
      entry.path = std::move(one.log_dir);
      entry.total_bytes = one.total_bytes;
      entry.free_bytes = one.usable_bytes;
      entry.failure = {static_cast<broker_errc>(one.error_code), context + " for " + entry.path};
      for (const auto& topic : one.topics) {
        for (const auto& each : topic.partitions) {
          entry.replicas.push_back(
              {{topic.name, each.partition_index}, each.partition_size, each.offset_lag, each.is_future_key});
        }
      }
      std::sort(entry.replicas.begin(), entry.replicas.end(),
                [](auto& left, auto& right) { return left.partition < right.partition; });
    }
    return {};
  }

  std::map<std::int32_t, std::vector<log_directory>> found_;
};

class features_description : public item_operation {
 public:
  features_description() : item_operation(target::any_broker, 1) {}

  bool has_items() const override { return false; }
  cluster_features result(const error&) { return std::move(reported_); }

 private:
  question ask(const items&) override {
    protocol::api_versions_request request;
    request.client_software_name = "asio-kafka";
    request.client_software_version = software_version();
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = response_to<protocol::api_versions_request>(answer.response);
    if (!response || refuse_all(asked, response->error_code, std::nullopt, "ApiVersions to " + answer.broker)) return;
    std::map<std::string, cluster_feature> features;
    for (const auto& one : response->supported_features)
      features[one.name] = {one.name, 0, one.min_version, one.max_version};
    for (const auto& one : response->finalized_features) {
      features[one.name].name = one.name;
      features[one.name].level = one.max_version_level;
    }
    for (auto& [name, feature] : features) reported_.features.push_back(std::move(feature));
    reported_.epoch = response->finalized_features_epoch;
    complete(0);
  }

  cluster_features reported_;
};

class features_update : public item_operation {
 public:
  features_update(std::vector<feature_update> updates, bool validate_only)
      : item_operation(target::controller, updates.size()),
        updates_(std::move(updates)),
        validate_only_(validate_only) {
    for (std::size_t index = 0; index < updates_.size(); ++index) {
      if (error why = check_name("feature", updates_[index].name)) complete(index, std::move(why));
    }
  }

  std::vector<feature_result> result(const error& unfinished) {
    return results<feature_result>(updates_, unfinished, &feature_update::name);
  }

 private:
  question ask(const items& asked) override {
    protocol::update_features_request request;
    for (const std::size_t index : asked) {
      const feature_update& wanted = updates_[index];
      request.feature_updates.push_back(
          {wanted.name, wanted.level, false, static_cast<std::int8_t>(wanted.change), {}});
    }
    request.validate_only = validate_only_;
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = response_to<protocol::update_features_request>(answer.response);
    if (!response) return;
    const std::string context = "UpdateFeatures to " + answer.broker;
    for (const std::size_t index : asked) {
      const auto own = std::find_if(response->results.begin(), response->results.end(),
                                    [&](const auto& one) { return one.feature == updates_[index].name; });
      if (response->error_code != 0 || own == response->results.end()) {
        conclude(index, response->error_code, response->error_message, context);
      } else {
        conclude(index, own->error_code, own->error_message, context);
      }
    }
  }

  std::vector<feature_update> updates_;
  bool validate_only_;
};

std::vector<quorum_replica> replicas_of(const std::vector<protocol::describe_quorum_response::replica>& response) {
  std::vector<quorum_replica> out;
  out.reserve(response.size());
  for (const auto& one : response)
    out.push_back({one.replica_id, one.log_end_offset, one.last_fetch_timestamp, one.last_caught_up_timestamp});
  std::sort(out.begin(), out.end(), [](auto& left, auto& right) { return left.id < right.id; });
  return out;
}

class quorum_description : public item_operation {
 public:
  quorum_description() : item_operation(target::any_broker, 1) {}

  bool has_items() const override { return false; }
  metadata_quorum result(const error&) { return std::move(reported_); }

 private:
  question ask(const items&) override {
    protocol::describe_quorum_request request;
    request.topics.push_back({"__cluster_metadata", {{0, {}}}, {}});
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = response_to<protocol::describe_quorum_request>(answer.response);
    const std::string context = "DescribeQuorum to " + answer.broker;
    if (!response || refuse_all(asked, response->error_code, response->error_message, context)) return;
    if (response->topics.empty() || response->topics.front().partitions.empty()) return;
    const auto& log = response->topics.front().partitions.front();
    if (refuse_all(asked, log.error_code, log.error_message, context)) return;
    reported_ = {log.leader_id, log.leader_epoch, log.high_watermark, replicas_of(log.current_voters),
                 replicas_of(log.observers)};
    complete(0);
  }

  metadata_quorum reported_;
};

class fenced_brokers_listing : public item_operation {
 public:
  fenced_brokers_listing() : item_operation(target::any_broker, 1) {
    // A broker without DescribeCluster causes unsupported_version. A broker whose DescribeCluster is too old to have
    // `include_fenced_brokers` causes value_not_encodable, which is converted so that the caller gets the same error.
    inspect_with([](reply& answer) {
      if (answer.failure == client_errc::value_not_encodable)
        answer.failure = {client_errc::unsupported_version, answer.failure.cause()};
    });
  }

  bool has_items() const override { return false; }
  std::vector<node> result(const error&) { return std::move(fenced_); }

 private:
  question ask(const items&) override {
    return {remote(protocol::describe_cluster_request{.include_fenced_brokers = true})};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = response_to<protocol::describe_cluster_request>(answer.response);
    const std::string context = "DescribeCluster to " + answer.broker;
    if (!response || refuse_all(asked, response->error_code, response->error_message, context)) return;
    for (const auto& one : response->brokers) {
      if (!one.is_fenced) continue;
      fenced_.insert(std::ranges::upper_bound(fenced_, one.broker_id, {}, &node::id),
                     {one.broker_id, one.host, one.port, one.rack});
    }
    complete(0);
  }

  std::vector<node> fenced_;
};

/// Passes the bodies of a request and its response through unchanged. Only the API version that the caller specified
/// can be used, because the caller has already encoded the body.
class raw_call final : public remote_call {
 public:
  explicit raw_call(raw_request request) : request_(std::move(request)) {}

  api_key key() const noexcept override { return request_.api; }
  error encode(std::int16_t version, protocol::encoded_message& out) const override {
    if (version != request_.version) {
      return {client_errc::unsupported_version,
              "the broker does not support version " + std::to_string(request_.version)};
    }
    out.pieces = {shared_bytes::copy_of(std::span(request_.body))};
    out.size = request_.body.size();
    return {};
  }
  error decode(const shared_bytes& body, std::int16_t) override {
    response.assign(body.span().begin(), body.span().end());
    return {};
  }
  std::int32_t throttle_time_ms() const noexcept override { return 0; }

  std::vector<std::byte> response;

 private:
  raw_request request_;
};

class raw_exchange : public admin_operation {
 public:
  explicit raw_exchange(raw_request request)
      : admin_operation(1),
        broker_(request.broker < 0 ? any_node : request.broker),
        version_(request.version),
        call_(std::make_shared<raw_call>(std::move(request))) {
    if (!protocol::find_api(call_->key())) {
      complete(0, {client_errc::invalid_argument,
                   "this library does not support API key " + std::to_string(static_cast<int>(call_->key()))});
    }
  }

  bool has_items() const override { return false; }
  std::vector<std::byte> result(const error&) { return std::move(call_->response); }

 private:
  /// A request to a specific broker needs a Metadata response first, which provides the broker's address.
  std::optional<std::int32_t> node_of(std::size_t) const override {
    return broker_ == any_node || knows_brokers_ ? std::optional(broker_) : std::nullopt;
  }
  void on_found(reply&, const items&) override {
    knows_brokers_ = true;
    go_on(0);
  }
  question ask(const items&) override { return {remote_request{call_}, version_}; }
  void on_answer(reply&, const items&) override { complete(0); }
  /// Never resend a request that may have taken effect: only the caller knows whether that is safe.
  bool on_unknown_outcome(const items&) override { return false; }

  std::int32_t broker_;
  std::int16_t version_;
  std::shared_ptr<raw_call> call_;
  bool knows_brokers_ = false;
};

}  // namespace

admin_call<std::vector<log_directory>> admin_calls::describe_log_dirs(const std::vector<std::int32_t>& brokers) {
  return prepare<log_dirs_description>(brokers);
}
admin_call<cluster_features> admin_calls::describe_features() {
  return prepare<features_description>();
}
admin_call<std::vector<feature_result>> admin_calls::update_features(std::vector<feature_update> updates,
                                                                     bool validate_only) {
  return prepare<features_update>(std::move(updates), validate_only);
}
admin_call<metadata_quorum> admin_calls::describe_quorum() {
  return prepare<quorum_description>();
}
admin_call<std::vector<node>> admin_calls::list_fenced_brokers() {
  return prepare<fenced_brokers_listing>();
}
admin_call<std::vector<std::byte>> admin_calls::request(raw_request what) {
  return prepare<raw_exchange>(std::move(what));
}

}  // namespace kafka::client

std::vector<kafka::log_directory> kafka::admin::describe_log_dirs(const std::vector<std::int32_t>& brokers) {
  return run(client::admin_calls::describe_log_dirs(brokers));
}
std::vector<kafka::log_directory> kafka::admin::describe_log_dirs(const std::vector<std::int32_t>& brokers,
                                                                  error& failure) {
  return run(client::admin_calls::describe_log_dirs(brokers), &failure);
}
kafka::cluster_features kafka::admin::describe_features() {
  return run(client::admin_calls::describe_features());
}
kafka::cluster_features kafka::admin::describe_features(error& failure) {
  return run(client::admin_calls::describe_features(), &failure);
}
std::vector<kafka::feature_result> kafka::admin::update_features(const std::vector<feature_update>& updates,
                                                                 bool validate_only) {
  return run(client::admin_calls::update_features(updates, validate_only));
}
std::vector<kafka::feature_result> kafka::admin::update_features(const std::vector<feature_update>& updates,
                                                                 bool validate_only, error& failure) {
  return run(client::admin_calls::update_features(updates, validate_only), &failure);
}
kafka::metadata_quorum kafka::admin::describe_quorum() {
  return run(client::admin_calls::describe_quorum());
}
kafka::metadata_quorum kafka::admin::describe_quorum(error& failure) {
  return run(client::admin_calls::describe_quorum(), &failure);
}
std::vector<kafka::node> kafka::admin::list_fenced_brokers() {
  return run(client::admin_calls::list_fenced_brokers());
}
std::vector<kafka::node> kafka::admin::list_fenced_brokers(error& failure) {
  return run(client::admin_calls::list_fenced_brokers(), &failure);
}
std::vector<std::byte> kafka::admin::request(const raw_request& what) {
  return run(client::admin_calls::request(what));
}
std::vector<std::byte> kafka::admin::request(const raw_request& what, error& failure) {
  return run(client::admin_calls::request(what), &failure);
}
