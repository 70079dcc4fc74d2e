// SPDX-License-Identifier: Apache-2.0
// An admin client, a cluster and everything that can go wrong between them, all decided by one seed. It knows from
// outside what each call may say.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/backoff.hpp"
#include "fake/control.hpp"
#include "protocol/messages/group_lists.hpp"
#include "protocol/messages/topic_changes.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::test {

class admin_world : public cluster_fixture {
 public:
  static constexpr std::int32_t node_count = 3;
  static constexpr std::int32_t partitions = 6;
  static constexpr int groups = 6;

  explicit admin_world(std::uint64_t seed) : admin_world(random_source(seed)) {}

  /// Makes calls side by side while things go wrong. Returns the first thing that is wrong with a result.
  std::string run(int calls) {
    while (calls > 0 || !open_.empty()) {
      if (calls > 0 && open_.size() < 3) {
        --calls;
        start_one();
      }
      if (victim_ == 0 && !healed_ && chance(disturbances_)) disturb();
      client.run_for(std::chrono::milliseconds(below(600)));
      if (std::string wrong = collect(); !wrong.empty()) return wrong;
      for (const auto& [id, one] : open_) {
        if (client.now().steady > one.deadline + std::chrono::milliseconds(10)) return one.what + " outlives its time";
      }
    }
    return storm_;
  }
  /// All is well from here on, and so each item has its result.
  std::string heal() {
    healed_ = true;
    victim_ = 0;
    planted_.clear();
    for (std::int32_t node = 1; node <= node_count; ++node) cluster.start_node(node);
    // A connection whose handshake was swallowed ends only with the timeout of that attempt.
    client.run_for(net::session_options().handshake_timeout + std::chrono::seconds(1));
    must_succeed_ = true;
    return run(6);
  }

  std::size_t succeeded = 0;
  std::size_t failed = 0;

 private:
  using completed = client::completed_call;
  struct open_call {
    std::string what;
    steady_time deadline;
    std::function<std::string(completed&)> judge;
  };
  /// What is known of an item from outside.
  struct expected {
    /// The broker that must answer for it; 0: any.
    std::int32_t node = 0;
    /// What it is told if it does not exist.
    broker_errc missing = broker_errc::none;
  };

  explicit admin_world(random_source drawn)
      : cluster_fixture(node_count),
        random_(drawn),
        core(settings(random_)),
        client(cluster, core),
        // Either one broker is ill and the others are well, or anything may happen anywhere.
        victim_(chance(50) ? 1 + static_cast<std::int32_t>(below(node_count)) : 0),
        ailment_(below(4)),
        refusals_(below(2) == 0 ? 0 : below(30)),
        losses_(below(2) == 0 ? 0 : below(30)),
        silences_(below(2) == 0 ? 0 : below(10)),
        disturbances_(below(2) == 0 ? 0 : below(30)) {
    client.on_storm([this](const std::string& text) { storm_ = text; });
    create_topic("t", partitions);
    for (std::int32_t index = 0; index < partitions; ++index) {
      fake::partition_state& to = partition("t", index);
      for (std::int32_t count = 0; count <= index; ++count)
        to.log.append(fake::make_batch({{-1, 1000, std::nullopt, "v", {}}}, {}, pool).span(), 0, std::nullopt);
      to.log.set_high_watermark(to.log.end_offset());
    }
    for (int index = 0; index < groups; ++index) {
      cluster.state().set_coordinator(group(index), 1 + index % node_count);
      store(group(index), index);
    }
    for (const api_key key :
         {api_key::metadata, api_key::find_coordinator, api_key::list_offsets, api_key::offset_fetch,
          api_key::describe_groups, api_key::consumer_group_describe, api_key::list_groups, api_key::delete_groups,
          api_key::offset_commit, api_key::create_topics, api_key::delete_topics, api_key::create_partitions,
          api_key::delete_records, api_key::describe_configs, api_key::incremental_alter_configs,
          api_key::describe_log_dirs, api_key::describe_producers, api_key::init_producer_id}) {
      cluster.control(key, [this](fake::call& one) { return misfortune(one); });
    }
    meet_all();
    if (victim_ != 0 && ailment_ == 0) cluster.stop_node(victim_);
  }

  /// Has each broker answer once, so that calls begin on open connections.
  void meet_all() {
    healed_ = true;
    client.post(client::event::admin_call_started{++last_, client::admin_calls::describe_log_dirs({}).operation,
                                                  client.now().steady + std::chrono::seconds(10)});
    REQUIRE(client.run_until([this] { return client.results().calls.size() == 1; }));
    (void)client.take(&client::actions::calls);
    healed_ = false;
  }

  static client::core_config settings(random_source& random) {
    client::core_config out = core_settings(false);
    for (std::int32_t node = 1; node < node_count; ++node)
      out.bootstrap.push_back({-1 - node, "127.0.0.1", 9092 + node, {}});
    out.connection.request_timeout = std::chrono::milliseconds(1000 + random.below(4000));
    out.seed = random.below(UINT32_MAX);
    return out;
  }
  static std::string group(int index) { return "g" + std::to_string(index); }

  std::uint64_t below(std::uint64_t bound) { return random_.below(bound); }
  bool chance(std::uint64_t percent) { return below(100) < percent; }
  std::string fresh(const char* kind) { return kind + std::to_string(++names_); }
  void store(const std::string& group, std::int64_t offset) {
    cluster.state().offsets().commit(group, {"t", 0}, {offset, -1, ""});
  }

  // --- what goes wrong

  fake::verdict misfortune(fake::call& one) {
    using kind = fake_verdict::kind;
    if (healed_) return {};
    if (victim_ != 0) {
      if (one.node() != victim_) return {};
      if (ailment_ == 1) return fake_verdict{kind::swallow, {}, {}};
      if (ailment_ == 2) return fake_verdict{kind::drop_connection, {}, {}};
      return refuse(broker_errc::request_timed_out);
    }
    if (chance(refusals_)) {
      static constexpr broker_errc codes[] = {broker_errc::not_leader_or_follower,
                                              broker_errc::not_controller,
                                              broker_errc::not_coordinator,
                                              broker_errc::leader_not_available,
                                              broker_errc::request_timed_out,
                                              broker_errc::coordinator_load_in_progress,
                                              broker_errc::unknown_server_error,
                                              broker_errc::topic_authorization_failed,
                                              broker_errc::group_authorization_failed,
                                              broker_errc::coordinator_not_available};
      return refuse(codes[below(std::size(codes))]);
    }
    if (chance(losses_)) {
      static constexpr kind ways[] = {kind::drop_connection, kind::apply_then_drop, kind::apply_then_swallow,
                                      kind::drop_then_apply, kind::delay};
      return fake_verdict{ways[below(std::size(ways))], {}, std::chrono::milliseconds(below(4000))};
    }
    if (chance(silences_)) return nothing_said(one.header().key);
    return {};
  }
  fake::verdict refuse(broker_errc code) {
    planted_.insert(make_error_code(code));
    return fake_verdict{fake_verdict::kind::fail, code, {}};
  }
  /// An answer that has nothing of what was asked for.
  fake::verdict nothing_said(api_key key) {
    planted_.insert(make_error_code(client_errc::malformed_response));
    if (key == api_key::list_offsets) return fake::verdict::answer(protocol::list_offsets_response{});
    if (key == api_key::metadata) {
      return fake::verdict::edited<protocol::metadata_response>([](auto& reported) { reported.topics.clear(); });
    }
    if (key == api_key::delete_groups) return fake::verdict::answer(protocol::delete_groups_response{});
    if (key == api_key::create_topics) return fake::verdict::answer(protocol::create_topics_response{});
    return {};
  }

  void disturb() {
    const auto node = 1 + static_cast<std::int32_t>(below(node_count));
    if (below(2) == 0) {
      fake::partition_state& moved = partition("t", static_cast<std::int32_t>(below(partitions)));
      if (cluster.state().is_running(node) && cluster.state().is_running(moved.leader)) {
        cluster.state().set_replicas(moved, {node});
        cluster.state().set_coordinator(group(static_cast<int>(below(groups))), node);
      }
    } else if (!cluster.state().is_running(node)) {
      cluster.start_node(node);
    } else if (cluster.state().is_running(1 + node % node_count)) {
      cluster.stop_node(node);
    }
    client.nudge();
  }

  // --- what a result may say

  [[nodiscard]] std::string complaint(const error& why, const expected& item, steady_time deadline) {
    if (!why) {
      ++succeeded;
      // If an answer was lost, the client may take what is missing for its own work.
      return item.missing == broker_errc::none || !planted_.empty() ? "" : "something that does not exist has a result";
    }
    ++failed;
    if (item.missing != broker_errc::none && why == item.missing) return {};
    if (must_succeed_) return "fails although all is well: " + why.message();
    const bool is_ill = victim_ != 0 && (item.node == victim_);
    if (victim_ != 0 && !is_ill) return "is spoiled by another one: " + why.message();
    const bool is_down = item.node != 0 && why.cause().find("is down or does not exist") != std::string::npos;
    if (is_down) return {};
    if (why != client_errc::timed_out) return planted_.contains(why.code()) ? "" : "is wrong: " + why.message();
    if (client.now().steady < deadline) return "runs out of time early: " + why.message();
    for (const char* cause :
         {"127.0.0.1", "(id ", "any broker", "has no leader", "metadata still lists", "partitions so far"}) {
      if (why.cause().find(cause) != std::string::npos) return {};
    }
    return "has no cause: " + why.message();
  }

  template <class Result>
  void start(const char* what, client::admin_call<std::vector<Result>> call, const std::vector<expected>& items,
             const std::function<std::string(Result& reported, std::size_t item)>& judge_success) {
    const std::chrono::milliseconds time(victim_ != 0 || must_succeed_ ? 20'000 + below(20'000) : 500 + below(15'000));
    const steady_time deadline = client.now().steady + time;
    open_[++last_] = {what, deadline, [=, this](completed& done) -> std::string {
                        if (done.failure) return complaint(done.failure, items.front(), deadline);
                        auto reported = client::admin_call<std::vector<Result>>::take(done.result);
                        if (reported.size() != items.size()) return "has another number of results than of items";
                        for (std::size_t item = 0; item < items.size(); ++item) {
                          std::string wrong = complaint(reported[item].failure, items[item], deadline);
                          if (wrong.empty() && !reported[item].failure) wrong = judge_success(reported[item], item);
                          if (!wrong.empty()) return "item " + std::to_string(item) + ' ' + wrong;
                        }
                        return {};
                      }};
    client.post(client::event::admin_call_started{last_, std::move(call.operation), deadline});
  }
  std::string collect() {
    for (auto& one : client.take(&client::actions::calls)) {
      const auto asked = open_.find(one.id);
      if (asked == open_.end()) return "a call is over twice";
      const std::string wrong = asked->second.judge(one);
      if (!wrong.empty()) return asked->second.what + ": " + wrong;
      open_.erase(asked);
    }
    return {};
  }

  // --- the calls

  using ask = std::function<void()>;
  std::vector<std::int32_t> some_partitions() {
    std::vector<std::int32_t> out;
    for (std::int32_t index = 0; index < partitions + 1; ++index) {  // the last one does not exist
      if (below(2) == 0) out.push_back(index);
    }
    if (out.empty()) out.push_back(0);
    return out;
  }
  std::vector<expected> leaders_of(const std::vector<std::int32_t>& which) {
    std::vector<expected> out;
    for (const std::int32_t index : which) {
      if (index == partitions) {
        out.push_back({0, broker_errc::unknown_topic_or_partition});
      } else {
        // A partition with one replica has no leader while its broker is down.
        out.push_back({partition("t", index).replicas.front(), broker_errc::none});
      }
    }
    return out;
  }
  [[nodiscard]] expected at_controller() const { return {cluster.state().controller(), broker_errc::none}; }
  [[nodiscard]] expected at_coordinator(const std::string& name) const {
    return {cluster.state().coordinator(fake::coordinator_type::group, name), broker_errc::none};
  }

  void start_one() {
    static const std::vector<void (admin_world::*)()> calls = {
        &admin_world::ask_offsets,        &admin_world::ask_topics,
        &admin_world::ask_group_offsets,  &admin_world::ask_groups,
        &admin_world::delete_some_groups, &admin_world::store_offsets,
        &admin_world::create_some_topics, &admin_world::delete_some_topics,
        &admin_world::add_partitions,     &admin_world::delete_nothing,
        &admin_world::ask_configs,        &admin_world::change_configs,
        &admin_world::ask_producers,      &admin_world::fence,
        &admin_world::ask_disks};
    (this->*calls[static_cast<std::size_t>(below(calls.size()))])();
  }

  void ask_offsets() {
    const std::vector<std::int32_t> which = some_partitions();
    std::vector<assignment> queries;
    queries.reserve(which.size());
    for (const std::int32_t index : which) queries.push_back({"t", index, position::newest()});
    start<offset_result>("list_offsets", client::admin_calls::list_offsets(queries, false), leaders_of(which),
                         [](offset_result& reported, std::size_t) {
                           return reported.offset == reported.partition + 1 ? "" : "has a wrong offset";
                         });
  }
  void ask_topics() {
    start<topic_description>("describe_topics", client::admin_calls::describe_topics({"t", "nowhere"}),
                             {{}, {0, broker_errc::unknown_topic_or_partition}},
                             [](topic_description& topic, std::size_t) {
                               return topic.partitions.size() == partitions ? "" : "lacks partitions";
                             });
  }
  void ask_group_offsets() {
    std::vector<group_query> queries;
    std::vector<expected> items;
    for (int index = 0; index < groups; ++index) {
      queries.push_back({group(index), {}});
      items.push_back(at_coordinator(group(index)));
    }
    start<group_offsets>("list_group_offsets", client::admin_calls::list_group_offsets(queries, below(2) == 0), items,
                         [](group_offsets& reported, std::size_t item) {
                           const bool right = reported.offsets.size() == 1 && !reported.offsets[0].failure &&
                                              reported.offsets[0].stored.offset == static_cast<std::int64_t>(item);
                           return right ? "" : "has wrong offsets";
                         });
  }
  void ask_groups() {
    start<group_description>("describe_groups", client::admin_calls::describe_groups({group(0), group(1), group(2)}),
                             {at_coordinator(group(0)), at_coordinator(group(1)), at_coordinator(group(2))},
                             [](group_description& reported, std::size_t) {
                               return reported.state == group_state::empty ? "" : "has a wrong state";
                             });
  }
  void delete_some_groups() {
    std::vector<std::string> names;
    std::vector<expected> items;
    for (std::int32_t node = 1; node <= node_count; ++node) {
      names.push_back(fresh("gone"));
      cluster.state().set_coordinator(names.back(), node);
      store(names.back(), 1);
      items.push_back(at_coordinator(names.back()));
    }
    start<group_result>("delete_groups", client::admin_calls::delete_groups(names), items,
                        [this](group_result& reported, std::size_t) {
                          const bool is_gone = !cluster.state().offsets().find(reported.group_id, {"t", 0});
                          return is_gone ? "" : "is not gone";
                        });
  }
  void store_offsets() {
    const std::string name = fresh("stores");
    start<group_offset_result>("alter_group_offsets",
                               client::admin_calls::alter_group_offsets(name, {{.partition = {"t", 0}, .offset = 5}}),
                               {at_coordinator(name)}, [this, name](group_offset_result&, std::size_t) {
                                 const auto* stored = cluster.state().offsets().find(name, {"t", 0});
                                 return stored && stored->offset == 5 ? "" : "is not stored";
                               });
  }
  void create_some_topics() {
    std::vector<new_topic> topics;
    topics.reserve(3);
    for (int count = 0; count < 3; ++count) topics.push_back({.name = fresh("new"), .partitions = 2});
    start<topic_result>("create_topics", client::admin_calls::create_topics(topics, false),
                        std::vector<expected>(3, at_controller()), [this](topic_result& reported, std::size_t) {
                          return cluster.state().find_topic(reported.name) ? "" : "does not exist";
                        });
  }
  void delete_some_topics() {
    std::vector<std::string> names;
    for (int count = 0; count < 3; ++count) create_topic(names.emplace_back(fresh("old")));
    names.emplace_back("nowhere");
    std::vector<expected> items(3, at_controller());
    items.push_back({at_controller().node, broker_errc::unknown_topic_or_partition});
    start<topic_result>("delete_topics", client::admin_calls::delete_topics(names), items,
                        [this](topic_result& reported, std::size_t) {
                          return cluster.state().find_topic(reported.name) ? "still exists" : "";
                        });
  }
  void add_partitions() {
    const std::string name = fresh("wide");
    create_topic(name);
    start<topic_result>(
        "create_partitions", client::admin_calls::create_partitions({{.topic = name, .count = 3}}, false),
        {at_controller()}, [this, name](topic_result&, std::size_t) {
          return cluster.state().find_topic(name)->partitions.size() == 3 ? "" : "has no more partitions";
        });
  }
  void delete_nothing() {
    const std::vector<std::int32_t> which = some_partitions();
    std::vector<records_before> queries;
    queries.reserve(which.size());
    for (const std::int32_t index : which) queries.push_back({{"t", index}, 0});
    start<deleted_records>(
        "delete_records", client::admin_calls::delete_records(queries), leaders_of(which),
        [](deleted_records& reported, std::size_t) { return reported.oldest == 0 ? "" : "lost records"; });
  }
  void ask_configs() {
    using kind = config_resource::kind;
    start<config_description>("describe_configs",
                              client::admin_calls::describe_configs(
                                  {{kind::topic, "t"}, {kind::broker, "1"}, {kind::broker, "2"}, {kind::broker, "3"}}),
                              {{}, {1}, {2}, {3}}, [](config_description& description, std::size_t) {
                                return description.entries.empty() ? "has no entries" : "";
                              });
  }
  void change_configs() {
    const config_resource topic{config_resource::kind::topic, "t"};
    const std::string time = std::to_string(1'000'000 + below(1000));
    start<config_result>("alter_configs",
                         client::admin_calls::alter_configs({{topic, {{"retention.ms", time}}}}, false), {{}},
                         [](config_result&, std::size_t) { return ""; });
  }
  void ask_producers() {
    const std::vector<std::int32_t> which = some_partitions();
    std::vector<topic_partition> queries;
    queries.reserve(which.size());
    for (const std::int32_t index : which) queries.push_back({"t", index});
    start<partition_producers>("describe_producers", client::admin_calls::describe_producers(queries),
                               leaders_of(which), [](partition_producers& entry, std::size_t) {
                                 return entry.producers.empty() ? "" : "knows producers that there are not";
                               });
  }
  void fence() {
    std::vector<std::string> ids;
    std::vector<expected> items;
    for (int count = 0; count < 3; ++count) {
      ids.push_back(fresh("id"));
      items.push_back({cluster.state().coordinator(fake::coordinator_type::transaction, ids.back()), {}});
    }
    start<fenced_producer>(
        "fence_producers", client::admin_calls::fence_producers(ids), items,
        [](fenced_producer& reported, std::size_t) { return reported.epoch >= 0 ? "" : "has no epoch"; });
  }
  void ask_disks() {
    start<log_directory>(
        "describe_log_dirs", client::admin_calls::describe_log_dirs({1, 2, 3}), {{1}, {2}, {3}},
        [](log_directory& reported, std::size_t) { return reported.path.empty() ? "has no path" : ""; });
  }

  random_source random_;

 public:
  client::core core;
  simulated_client client;

 private:
  std::int32_t victim_;
  std::uint64_t ailment_;
  /// In percent: of requests, for the first three; of steps.
  std::uint64_t refusals_;
  std::uint64_t losses_;
  std::uint64_t silences_;
  std::uint64_t disturbances_;
  bool healed_ = false;
  bool must_succeed_ = false;
  int names_ = 0;
  client::operation_id last_ = 0;
  std::map<client::operation_id, open_call> open_;
  std::set<std::error_code> planted_;
  std::string storm_;
};

}  // namespace kafka::test
