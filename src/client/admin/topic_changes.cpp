// SPDX-License-Identifier: Apache-2.0
// create_topics, delete_topics and create_partitions: changes that only the controller makes.
#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <unordered_map>

#include "client/admin/item_operation.hpp"
#include "protocol/kafka_releases.hpp"
#include "protocol/messages/configs.hpp"
#include "protocol/messages/topic_changes.hpp"

namespace kafka::client {

namespace {

/// Looks at the topics, has the controller change them, and then looks again until each shows its change.
class topic_change : public item_operation {
 public:
  std::vector<topic_result> result(const error& unfinished) {
    std::vector<topic_result> out;
    out.reserve(size());
    for (std::size_t item = 0; item < size(); ++item)
      out.push_back({std::move(names_[item]), ids_[item], outcome(item, unfinished)});
    return out;
  }

 protected:
  topic_change(std::vector<std::string> names, bool validate_only)
      : item_operation(target::controller, names.size()),
        names_(std::move(names)),
        validate_only_(validate_only),
        ids_(names_.size()),
        before_(names_.size()),
        course_(names_.size(), step::begin) {
    // A controller refuses requests that would take more than 10,000 records.
    set_weight_max(8000);
    for (std::size_t item = 0; item < names_.size(); ++item) {
      if (error bad = check_name("topic", names_[item])) complete(item, std::move(bad));
    }
  }

  /// What is missing in the metadata of a topic that the controller says to have changed; no error if nothing is.
  [[nodiscard]] virtual error missing(std::size_t item, const topic_description& now) = 0;

  [[nodiscard]] bool is_only_validated() const noexcept { return validate_only_; }
  [[nodiscard]] const std::string& name(std::size_t item) const { return names_[item]; }
  /// The topic that was changed; zero if it is not known.
  [[nodiscard]] const uuid& id(std::size_t item) const { return ids_[item]; }
  /// The topic as it was before the change. It has a failure if it did not exist, or may not be seen.
  [[nodiscard]] const topic_description& before(std::size_t item) const { return before_[item]; }

  /// Takes the controller's answer for each topic.
  template <class Topics>
  void take(const Topics& topics, const items& asked, const std::string& context) {
    std::unordered_map<std::string, items> by_name;
    for (const std::size_t item : asked) by_name[names_[item]].push_back(item);
    for (const auto& topic : topics) {
      for (const std::size_t item : by_name[name_in(topic, asked)]) {
        if constexpr (requires { topic.topic_id; }) ids_[item] = topic.topic_id;
        conclude(item, topic.error_code, topic.error_message, context + " for topic " + names_[item]);
      }
    }
  }

 private:
  enum class step : std::uint8_t { begin, change, confirm };

  template <class Topic>
  std::string name_in(const Topic& reported, const items& asked) const {
    if constexpr (requires { reported.name.has_value(); }) {
      if (reported.name) return *reported.name;
      const auto found = std::find_if(asked.begin(), asked.end(),
                                      [&](std::size_t item) { return before_[item].id == reported.topic_id; });
      return found != asked.end() ? names_[*found] : std::string();
    } else {
      return reported.name;
    }
  }

  std::string name_of(std::size_t item) const final { return "topic " + names_[item]; }
  std::optional<std::int32_t> node_of(std::size_t item) const final {
    return course_[item] == step::change ? item_operation::node_of(item) : std::nullopt;
  }

  question look_up(const items& wanted) final {
    std::vector<std::string> names;
    for (const std::size_t item : wanted) names.push_back(names_[item]);
    return {metadata_of(std::move(names))};
  }

  void on_found(reply& answer, const items& wanted) final {
    item_operation::on_found(answer, wanted);
    const auto* response = get_if<protocol::metadata_response>(&answer.response);
    if (!response) return;
    const std::map<std::string, topic_description> topics = topics_in(*response, answer.broker);
    for (const std::size_t item : wanted) {
      const auto found = topics.find(names_[item]);
      if (course_[item] == step::confirm) {
        confirm(item, found != topics.end() ? found->second : topic_description{});
      } else if (course_[item] == step::begin) {
        course_[item] = step::change;
        if (found != topics.end()) before_[item] = found->second;
      }
    }
  }

  void confirm(std::size_t item, const topic_description& now) {
    const bool is_hidden = now.failure && !now.failure.retriable();
    const error why = is_hidden ? error() : missing(item, now);
    if (why) return retry(item, why);
    if (ids_[item].is_zero()) ids_[item] = now.id;  // the response with the id was lost
    complete(item);
  }

  void on_done(std::size_t item) final {
    if (validate_only_) return complete(item);
    succeed(item);
    course_[item] = step::confirm;
    go_on(item);
  }

  std::vector<std::string> names_;
  bool validate_only_;
  std::vector<uuid> ids_;
  std::vector<topic_description> before_;
  std::vector<step> course_;
};

/// An error if a partition from `first` on has no leader.
error leaderless_from(std::size_t first, const topic_description& topic) {
  for (std::size_t index = first; index < topic.partitions.size(); ++index) {
    const partition_description& one = topic.partitions[index];
    if (one.leader >= 0) continue;
    return {broker_errc::leader_not_available, topic.name + '-' + std::to_string(one.partition) + " has no leader"};
  }
  return {};
}

std::vector<std::string> names_in(const std::vector<new_topic>& topics) {
  std::vector<std::string> names;
  for (const new_topic& topic : topics) names.push_back(topic.name);
  return names;
}

/// From this version on, CreateTopics can leave the numbers of partitions and replicas to the broker (KIP-464).
constexpr std::int16_t broker_defaults_since = 4;

/// Older versions can encode -1, but their brokers reject it.
class creation_call final : public typed_call<protocol::create_topics_request> {
 public:
  using typed_call::typed_call;

  error encode(std::int16_t version, protocol::encoded_message& out) const override {
    const auto leaves_open = [](const auto& topic) {
      return topic.assignments.empty() && (topic.num_partitions == -1 || topic.replication_factor == -1);
    };
    if (version >= broker_defaults_since || std::ranges::none_of(request.topics, leaves_open))
      return typed_call::encode(version, out);
    needs_defaults = true;
    return {client_errc::value_not_encodable, "this version has no default partition count or replication factor"};
  }

  mutable bool needs_defaults = false;
};

/// If the controller is too old to apply its defaults, they are read from its configuration.
class topics_creation : public topic_change {
 public:
  topics_creation(std::vector<new_topic> topics, bool validate_only)
      : topic_change(names_in(topics), validate_only), topics_(std::move(topics)), unseen_(size(), 0) {}

 private:
  std::size_t weight_of(std::size_t item) const override {
    constexpr std::size_t by_default = 16;  // partitions, if the brokers decide
    const new_topic& topic = topics_[item];
    return 1 + topic.configs.size() + topic.replicas.size() +
           (topic.partitions < 0 ? by_default : static_cast<std::size_t>(topic.partitions));
  }

  question ask(const items& asked) override {
    if (asks_for_defaults_) return ask_for_defaults(*item_operation::node_of(asked.front()));
    protocol::create_topics_request request;
    request.validate_only = is_only_validated();
    request.timeout_ms = timeout_ms();
    for (const std::size_t item : asked) {
      const new_topic& wanted = topics_[item];
      auto& topic = request.topics.emplace_back();
      topic.name = wanted.name;
      topic.num_partitions = wanted.replicas.empty() ? wanted.partitions : -1;
      topic.replication_factor = wanted.replicas.empty() ? wanted.replication_factor : std::int16_t{-1};
      for (const auto& brokers : wanted.replicas) {
        topic.assignments.push_back({static_cast<std::int32_t>(topic.assignments.size()), brokers, {}});
      }
      for (const auto& [name, value] : wanted.configs) {
        auto& config = topic.configs.emplace_back();
        config.name = name;
        config.value = value;
      }
    }
    last_call_ = std::make_shared<creation_call>(std::move(request));
    return {remote_request{last_call_}};
  }

  void on_answer(reply& answer, const items& asked) override {
    if (const auto* configs = response_to<protocol::describe_configs_request>(answer.response))
      return take_defaults(*configs, asked, answer.broker);
    const auto* response = response_to<protocol::create_topics_request>(answer.response);
    if (response) take(response->topics, asked, "CreateTopics to " + answer.broker);
  }

  bool finds_another_way(const items&, bool looks_up) override {
    if (looks_up || !last_call_ || !std::exchange(last_call_->needs_defaults, false)) return false;
    asks_for_defaults_ = true;
    return true;
  }

  static question ask_for_defaults(std::int32_t controller) {
    protocol::describe_configs_request request;
    request.resources.push_back({static_cast<std::int8_t>(config_resource::kind::broker),
                                 std::to_string(controller),
                                 std::vector<std::string>{partitions_key, replicas_key},
                                 {}});
    return {remote(std::move(request))};
  }

  void take_defaults(const protocol::describe_configs_response& response, const items& asked,
                     const std::string& broker) {
    asks_for_defaults_ = false;
    std::int32_t partitions = -1;
    std::int16_t replicas = -1;
    error refusal;
    for (const auto& result : response.results) {
      refusal = error(static_cast<broker_errc>(result.error_code));
      for (const auto& one : result.configs) {
        const std::string text = one.value.value_or("");
        if (one.name == partitions_key) (void)std::from_chars(text.data(), text.data() + text.size(), partitions);
        if (one.name == replicas_key) (void)std::from_chars(text.data(), text.data() + text.size(), replicas);
      }
    }
    for (std::size_t item = 0; item < size(); ++item) {
      new_topic& topic = topics_[item];
      if (!is_open(item) || !topic.replicas.empty()) continue;
      if (topic.partitions == -1) topic.partitions = partitions;
      if (topic.replication_factor == -1) topic.replication_factor = replicas;
      if (topic.partitions != -1 && topic.replication_factor != -1) continue;
      complete(item,
               {client_errc::unsupported_version,
                "topic " + topic.name + ": specify the partition count and the replication factor; leaving them to " +
                    broker + " " + protocol::requirement_of(api_key::create_topics, broker_defaults_since) +
                    ", or the permission to describe its configuration" + (refusal ? ": " + refusal.message() : "")});
    }
    for (const std::size_t item : asked) go_on(item);
  }

  bool shows_done(std::size_t item, broker_errc code) const override {
    const bool existed = !before(item).failure && !before(item).partitions.empty();  // both if metadata left it out
    return code == broker_errc::topic_already_exists && !is_only_validated() && !existed;
  }

  error missing(std::size_t item, const topic_description& now) override {
    // Brokers hear of a new topic within moments. If none does, somebody has deleted it.
    constexpr unsigned patience = 10;
    if (now.failure) return ++unseen_[item] < patience ? now.failure : error();
    if (now.partitions.empty()) return {broker_errc::leader_not_available, name(item) + " has no partitions yet"};
    return leaderless_from(0, now);
  }

  static constexpr const char* partitions_key = "num.partitions";
  static constexpr const char* replicas_key = "default.replication.factor";

  std::vector<new_topic> topics_;
  /// The controller gets one request at a time.
  std::shared_ptr<creation_call> last_call_;
  bool asks_for_defaults_ = false;
  /// By item: how often metadata did not know the topic since it was created.
  std::vector<unsigned> unseen_;
};

/// Its request has the topics in two lists. Versions from 6 on write one, older versions the other.
class deletion_call final : public typed_call<protocol::delete_topics_request> {
 public:
  using typed_call::typed_call;

  error encode(std::int16_t version, protocol::encoded_message& out) const override {
    protocol::delete_topics_request fitting = request;
    if (version < 6) fitting.topics.clear();
    return protocol::encode(fitting, version, out);
  }
};

class topics_deletion : public topic_change {
 public:
  explicit topics_deletion(std::vector<std::string> names) : topic_change(std::move(names), false) {}

 private:
  question ask(const items& asked) override {
    const auto call = std::make_shared<deletion_call>(protocol::delete_topics_request());
    protocol::delete_topics_request& request = call->request;
    request.timeout_ms = timeout_ms();
    std::set<std::string> named;
    for (const std::size_t item : asked) {
      if (!named.insert(name(item)).second) continue;
      request.topic_names.push_back(name(item));
      auto& topic = request.topics.emplace_back();
      // If the topic is gone since an earlier request, another one may have its name by now.
      if (may_be_done(item) && !before(item).id.is_zero()) {
        topic.topic_id = before(item).id;
      } else {
        topic.name = name(item);
      }
    }
    return {remote_request{call}};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = response_to<protocol::delete_topics_request>(answer.response);
    if (response) take(response->responses, asked, "DeleteTopics to " + answer.broker);
  }

  bool shows_done(std::size_t item, broker_errc code) const override {
    const bool is_gone = code == broker_errc::unknown_topic_or_partition || code == broker_errc::unknown_topic_id;
    return is_gone && before(item).failure != broker_errc::unknown_topic_or_partition;
  }

  error missing(std::size_t item, const topic_description& now) override {
    const uuid& gone = id(item).is_zero() ? before(item).id : id(item);
    const bool is_another = !gone.is_zero() && !now.id.is_zero() && now.id != gone;
    if (is_another || now.failure == broker_errc::unknown_topic_or_partition) return {};
    return {client_errc::timed_out, "the metadata still lists topic " + name(item)};
  }
};

std::vector<std::string> names_in(const std::vector<new_partitions>& topics) {
  std::vector<std::string> names;
  for (const new_partitions& topic : topics) names.push_back(topic.topic);
  return names;
}

class partitions_creation : public topic_change {
 public:
  partitions_creation(std::vector<new_partitions> topics, bool validate_only)
      : topic_change(names_in(topics), validate_only), topics_(std::move(topics)) {}

 private:
  std::size_t weight_of(std::size_t item) const override {
    return static_cast<std::size_t>(std::max(1, topics_[item].count));
  }

  question ask(const items& asked) override {
    protocol::create_partitions_request request;
    request.validate_only = is_only_validated();
    request.timeout_ms = timeout_ms();
    for (const std::size_t item : asked) {
      const new_partitions& wanted = topics_[item];
      auto& topic = request.topics.emplace_back();
      topic.name = wanted.topic;
      topic.count = wanted.count;
      if (wanted.replicas.empty()) topic.assignments.reset();
      for (const auto& replicas : wanted.replicas) topic.assignments->push_back({replicas, {}});
    }
    return {remote(std::move(request))};
  }

  void on_answer(reply& answer, const items& asked) override {
    const auto* response = response_to<protocol::create_partitions_request>(answer.response);
    if (response) take(response->results, asked, "CreatePartitions to " + answer.broker);
  }

  /// "Topic already has 6 partition(s)". There were fewer before this call.
  bool shows_done(std::size_t item, broker_errc code) const override {
    return code == broker_errc::invalid_partitions && !is_only_validated() && !before(item).failure &&
           std::cmp_less(before(item).partitions.size(), topics_[item].count);
  }

  /// Partitions that were there before may have lost their leaders. That is no matter of this call.
  error missing(std::size_t item, const topic_description& now) override {
    if (now.failure == broker_errc::unknown_topic_or_partition) return {};  // somebody has deleted the topic
    if (std::cmp_less(now.partitions.size(), topics_[item].count)) {
      return {broker_errc::leader_not_available,
              name(item) + " has " + std::to_string(now.partitions.size()) + " partitions so far"};
    }
    return leaderless_from(before(item).partitions.size(), now);
  }

  std::vector<new_partitions> topics_;
};

}  // namespace

admin_call<std::vector<topic_result>> admin_calls::create_partitions(std::vector<new_partitions> topics,
                                                                     bool validate_only) {
  return prepare<partitions_creation>(std::move(topics), validate_only);
}
admin_call<std::vector<topic_result>> admin_calls::create_topics(std::vector<new_topic> topics, bool validate_only) {
  return prepare<topics_creation>(std::move(topics), validate_only);
}
admin_call<std::vector<topic_result>> admin_calls::delete_topics(std::vector<std::string> names) {
  return prepare<topics_deletion>(std::move(names));
}

}  // namespace kafka::client

std::vector<kafka::topic_result> kafka::admin::create_partitions(const std::vector<new_partitions>& topics,
                                                                 bool validate_only) {
  return run(client::admin_calls::create_partitions(topics, validate_only));
}
std::vector<kafka::topic_result> kafka::admin::create_partitions(const std::vector<new_partitions>& topics,
                                                                 bool validate_only, error& failure) {
  return run(client::admin_calls::create_partitions(topics, validate_only), &failure);
}
std::vector<kafka::topic_result> kafka::admin::create_topics(const std::vector<new_topic>& topics, bool validate_only) {
  return run(client::admin_calls::create_topics(topics, validate_only));
}
std::vector<kafka::topic_result> kafka::admin::create_topics(const std::vector<new_topic>& topics, bool validate_only,
                                                             error& failure) {
  return run(client::admin_calls::create_topics(topics, validate_only), &failure);
}
std::vector<kafka::topic_result> kafka::admin::delete_topics(const std::vector<std::string>& names) {
  return run(client::admin_calls::delete_topics(names));
}
std::vector<kafka::topic_result> kafka::admin::delete_topics(const std::vector<std::string>& names, error& failure) {
  return run(client::admin_calls::delete_topics(names), &failure);
}
