// SPDX-License-Identifier: Apache-2.0
#include <kafka/fake_cluster.hpp>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <set>
#include <stdexcept>
#include <type_traits>

#include "base/deadline.hpp"
#include "base/syntax/address_map.hpp"
#include "fake/broker_settings.hpp"
#include "fake/log/records.hpp"
#include "fake/mirror.hpp"
#include "fake/registry/tcp_server_registry.hpp"
#include "fake/security/certificates.hpp"
#include "fake/tcp_server.hpp"
#include "protocol/compression/compression.hpp"

namespace kafka {

namespace {

[[noreturn]] void unknown(std::string what) {
  throw std::invalid_argument("fake cluster: " + std::move(what));
}

fake::topic_state& topic_or_throw(fake::cluster& core, std::string_view topic) {
  fake::topic_state* found = core.state().find_topic(topic);
  if (!found) unknown("no topic '" + std::string(topic) + "'");
  return *found;
}

fake::partition_state& partition_or_throw(fake::cluster& core, std::string_view topic, std::int32_t partition) {
  fake::partition_state* found = topic_or_throw(core, topic).find_partition(partition);
  if (!found) unknown("no partition " + std::to_string(partition) + " of topic '" + std::string(topic) + "'");
  return *found;
}

fake::node_state& node_or_throw(fake::cluster& core, std::int32_t node) {
  fake::node_state* found = core.state().find_node(node);
  if (!found) unknown("no node " + std::to_string(node));
  return *found;
}

/// The request as the user's control function sees it.
class shown_request final : public fake_request {
 public:
  explicit shown_request(const fake::call& shown) : shown_(shown) {}
  [[nodiscard]] const recorded_request& header() const noexcept override { return shown_.header(); }
  [[nodiscard]] std::string body_json() const override { return shown_.body_json(); }

 private:
  const fake::call& shown_;
};

fake::time_range checked_latency(std::chrono::milliseconds least, std::chrono::milliseconds most) {
  if (least.count() < 0 || most > std::chrono::hours(1)) unknown("the latency must be between zero and one hour");
  if (least > most) unknown("the least latency must not be above the highest");
  return {least, most};
}

/// The topic's compression.type, if this build has that codec.
compression codec_of(const fake::topic_state& topic) {
  constexpr std::pair<std::string_view, compression> codecs[] = {{"gzip", compression::gzip},
                                                                 {"snappy", compression::snappy},
                                                                 {"lz4", compression::lz4},
                                                                 {"zstd", compression::zstd}};
  const auto type = topic.configs.find("compression.type");
  if (type == topic.configs.end()) return compression::none;
  for (const auto& [name, codec] : codecs) {
    if (type->second == name && protocol::compression_supported(codec)) return codec;
  }
  return compression::none;
}

}  // namespace

struct fake_cluster::impl {
  explicit impl(const fake_cluster_options& options)
      : host(options.host),
        nodes(options.nodes),
        compresses_appended(options.compress_appended),
        client_auth(options.security.client_auth),
        authority(make_authority(options)),
        server(fake::with_broker_configs(with_quick_groups(options)),
               authority ? authority->make_server(options.security.certificate, client_auth) : nullptr) {
    if (!options.registry) return;
    registry = std::make_shared<fake::served_registry>();
    registry->requests_max = options.recorded_requests_max;
    registry_url = "http://" + host_port{host, fake::serve_registry(server, options.registry_port, registry)}.text();
  }

  /// A broker waits three seconds before it assigns the partitions of an empty group. Tests want to go on.
  static fake_cluster_options with_quick_groups(fake_cluster_options options) {
    options.broker_configs.try_emplace("group.initial.rebalance.delay.ms", "0");
    return options;
  }
  static std::optional<fake::certificates> make_authority(const fake_cluster_options& options) {
    const security_protocol protocol = options.security.protocol;
    if (protocol != security_protocol::ssl && protocol != security_protocol::sasl_ssl) return std::nullopt;
    return std::make_optional<fake::certificates>(options.host);
  }
  [[nodiscard]] const fake::certificates& authority_or_throw() const {
    if (!authority) unknown("the listeners do not use TLS");
    return *authority;
  }
  [[nodiscard]] fake::served_registry& registry_or_throw() const {
    if (!registry) unknown("there is no schema registry; set fake_cluster_options::registry");
    return *registry;
  }

  /// Runs `work(cluster, now)` on the cluster's thread and returns its result.
  template <class Work>
  auto on_thread(Work&& work) {
    using result = std::invoke_result_t<Work, fake::cluster&, instant>;
    if constexpr (std::is_void_v<result>) {
      server.run([&](fake::cluster& core, instant now) { work(core, now); });
    } else {
      std::optional<result> out;
      server.run([&](fake::cluster& core, instant now) { out.emplace(work(core, now)); });
      return *std::move(out);
    }
  }

  std::string host;
  std::int32_t nodes;
  bool compresses_appended;
  fake_client_auth client_auth;
  std::optional<fake::certificates> authority;
  /// Null if there is none.
  std::shared_ptr<fake::served_registry> registry;
  std::string registry_url;
  fake::tcp_server server;
};

fake_cluster::fake_cluster(const fake_cluster_options& options) : impl_(std::make_unique<impl>(options)) {}
fake_cluster::fake_cluster(fake_cluster&&) noexcept = default;
fake_cluster& fake_cluster::operator=(fake_cluster&&) noexcept = default;
fake_cluster::~fake_cluster() = default;

std::string fake_cluster::bootstrap_servers() const {
  std::string out;
  for (std::int32_t node = 1; node <= impl_->nodes; ++node) {
    if (!out.empty()) out += ',';
    out += host_port{impl_->host, impl_->server.port(node)}.text();
  }
  return out;
}

std::uint16_t fake_cluster::port(std::int32_t node) const {
  if (node < 1 || node > impl_->nodes) unknown("no node " + std::to_string(node));
  return impl_->server.port(node);
}

// --- TLS and logins --------------------------------------------------------------------------------------------------

std::string fake_cluster::ca_pem() const {
  return impl_->authority_or_throw().ca_pem();
}

fake_client_certificate fake_cluster::make_client_certificate(std::string_view name, fake_certificate kind) const {
  return impl_->authority_or_throw().make_client(name, kind);
}

void fake_cluster::renew_certificate(fake_certificate kind) {
  impl_->server.set_tls(impl_->authority_or_throw().make_server(kind, impl_->client_auth));
}

void fake_cluster::set_password(std::string_view user, const secret& password) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    core.state().accounts().passwords.insert_or_assign(std::string(user), password);
  });
}

void fake_cluster::reject_logins(std::chrono::milliseconds duration, std::int32_t node) {
  impl_->on_thread([&](fake::cluster& core, instant now) {
    core.state().accounts().reject_until(deadline_after(now.steady, duration),
                                         node == 0 ? 0 : node_or_throw(core, node).id);
  });
}

void fake_cluster::set_session_lifetime(std::chrono::milliseconds lifetime) {
  impl_->on_thread([&](fake::cluster& core, instant) { core.state().security().session_lifetime = lifetime; });
}

std::size_t fake_cluster::login_count() const {
  return impl_->on_thread([](fake::cluster& core, instant) { return core.state().login_count(); });
}

// --- topics and records ----------------------------------------------------------------------------------------------

uuid fake_cluster::create_topic(std::string_view name, std::int32_t partitions, const fake_topic_options& options) {
  fake::topic_plan plan{
      .name = std::string(name), .partitions = partitions, .replication_factor = options.replication_factor};
  for (const auto& [key, value] : options.configs) plan.configs.emplace_back(key, value);
  return impl_->on_thread([&](fake::cluster& core, instant) {
    fake::created_topic created;
    const fake::refusal refused = core.state().create_topic(plan, false, &created);
    if (refused) unknown("create topic '" + plan.name + "': " + refused.message);
    return created.id;
  });
}

void fake_cluster::add_partitions(std::string_view topic, std::int32_t count) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    const fake::refusal refused = core.state().add_partitions(topic, count, std::nullopt, false);
    if (refused) unknown("add partitions to topic '" + std::string(topic) + "': " + refused.message);
  });
}

void fake_cluster::delete_topic(std::string_view name) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    if (!core.state().delete_topic(name)) unknown("no topic '" + std::string(name) + "'");
  });
}

std::optional<uuid> fake_cluster::topic_id(std::string_view name) const {
  return impl_->on_thread([&](fake::cluster& core, instant) {
    const fake::topic_state* found = core.state().find_topic(name);
    return found ? std::optional(found->id) : std::nullopt;
  });
}

std::int64_t fake_cluster::append(std::string_view topic, std::int32_t partition,
                                  const std::vector<fake_record>& records) {
  return impl_->on_thread([&](fake::cluster& core, instant now) {
    fake::partition_state& into = partition_or_throw(core, topic, partition);
    if (records.empty()) return into.log.end_offset();
    fake::topic_state& its_topic = topic_or_throw(core, topic);
    const compression codec = impl_->compresses_appended ? codec_of(its_topic) : compression::none;
    const shared_bytes batch = fake::make_batch(records, now.wall, core.state().buffers(), codec);
    return core.state().append(its_topic, into, batch, now);
  });
}

std::vector<fake_record> fake_cluster::records(std::string_view topic, std::int32_t partition) const {
  return impl_->on_thread([&](fake::cluster& core, instant) {
    return fake::read_records(partition_or_throw(core, topic, partition).log, core.state().buffers());
  });
}

std::vector<fake_record> fake_cluster::committed_records(std::string_view topic, std::int32_t partition) const {
  fake::mirror_source::batches batches = impl_->on_thread([&](fake::cluster& core, instant) {
    return fake::committed_batches(partition_or_throw(core, topic, partition), core.state().buffers());
  });
  std::vector<fake_record> out;
  for (std::vector<fake_record>& batch : batches) std::ranges::move(batch, std::back_inserter(out));
  return out;
}

std::int64_t fake_cluster::start_offset(std::string_view topic, std::int32_t partition) const {
  return impl_->on_thread(
      [&](fake::cluster& core, instant) { return partition_or_throw(core, topic, partition).log.start_offset(); });
}

std::int64_t fake_cluster::end_offset(std::string_view topic, std::int32_t partition) const {
  return impl_->on_thread(
      [&](fake::cluster& core, instant) { return partition_or_throw(core, topic, partition).log.end_offset(); });
}

std::optional<std::int64_t> fake_cluster::committed_offset(std::string_view group, std::string_view topic,
                                                           std::int32_t partition) const {
  return impl_->on_thread([&](fake::cluster& core, instant) {
    const fake::committed_offset* found = core.state().offsets().find(group, {std::string(topic), partition});
    return found ? std::optional(found->offset) : std::nullopt;
  });
}

fake_share_state fake_cluster::share_state(std::string_view group, std::string_view topic,
                                           std::int32_t partition) const {
  return impl_->on_thread([&](fake::cluster& core, instant) {
    return core.state().shares().state_of(group, {topic_or_throw(core, topic).id, partition});
  });
}

// --- intercepting requests -------------------------------------------------------------------------------------------

fake_cluster::control_id fake_cluster::control(api_key key, control_function function, std::size_t times) {
  return impl_->on_thread([&](fake::cluster& core, instant) {
    return core.control(
        key,
        [function = std::move(function)](fake::call& asked) -> fake::verdict {
          shown_request shown(asked);
          return function(shown);
        },
        times);
  });
}

void fake_cluster::remove_control(control_id id) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    core.remove_control(id);
    if (impl_->registry) impl_->registry->controls.erase(id);
  });
}

void fake_cluster::remove_all_controls() {
  impl_->on_thread([&](fake::cluster& core, instant) {
    core.remove_all_controls();
    if (impl_->registry) impl_->registry->controls.clear();
  });
}

std::vector<recorded_request> fake_cluster::requests() const {
  return impl_->on_thread([](fake::cluster& core, instant) {
    return std::vector<recorded_request>(core.requests().begin(), core.requests().end());
  });
}

void fake_cluster::clear_requests() {
  impl_->on_thread([&](fake::cluster& core, instant) {
    core.clear_requests();
    if (impl_->registry) impl_->registry->requests.clear();
  });
}

// --- the schema registry ---------------------------------------------------------------------------------------------

std::string fake_cluster::registry_url() const {
  (void)impl_->registry_or_throw();
  return impl_->registry_url;
}

std::int32_t fake_cluster::register_schema(std::string_view subject, std::string_view schema, std::string_view type,
                                           const std::vector<fake_schema_reference>& references) {
  const fake::stored_schema added{std::string(type), std::string(schema), references};
  return impl_->on_thread(
      [&](fake::cluster&, instant) { return impl_->registry_or_throw().store.add(subject, added, false).schema().id; });
}

void fake_cluster::set_compatibility(std::string_view level, std::string_view subject) {
  impl_->on_thread([&](fake::cluster&, instant) { impl_->registry_or_throw().store.set_level(subject, level); });
}

fake_cluster::control_id fake_cluster::control_registry(registry_control_function function, std::size_t times) {
  using entry = fake::served_registry::control;
  fake::served_registry& to = impl_->registry_or_throw();
  return impl_->on_thread([&](fake::cluster&, instant) {
    ++to.last_control;
    if (times > 0) to.controls.emplace(to.last_control, std::make_shared<entry>(entry{std::move(function), times}));
    return to.last_control;
  });
}

std::vector<fake_registry_request> fake_cluster::registry_requests() const {
  const auto& all = impl_->registry_or_throw().requests;
  return impl_->on_thread([&](fake::cluster&, instant) { return std::vector(all.begin(), all.end()); });
}

// --- the life of brokers ---------------------------------------------------------------------------------------------

void fake_cluster::stop_node(std::int32_t node) {
  impl_->on_thread([&](fake::cluster& core, instant) { core.stop_node(node_or_throw(core, node).id); });
}

void fake_cluster::start_node(std::int32_t node) {
  impl_->on_thread([&](fake::cluster& core, instant) { core.start_node(node_or_throw(core, node).id); });
}

bool fake_cluster::is_running(std::int32_t node) const {
  return impl_->on_thread([&](fake::cluster& core, instant) { return node_or_throw(core, node).running; });
}

void fake_cluster::drop_connections(std::int32_t node) {
  impl_->on_thread([&](fake::cluster& core, instant) { core.drop_connections(node_or_throw(core, node).id); });
}

void fake_cluster::set_listed(std::int32_t node, bool listed) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    node_or_throw(core, node).listed = listed;
    core.state().groups().coordinators_changed();
  });
}

void fake_cluster::set_advertised_address(std::int32_t node, std::string_view host, std::int32_t port) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    fake::node_state& changed = node_or_throw(core, node);
    changed.host = std::string(host);
    changed.port = port;
  });
}

std::int32_t fake_cluster::leader(std::string_view topic, std::int32_t partition) const {
  return impl_->on_thread(
      [&](fake::cluster& core, instant) { return partition_or_throw(core, topic, partition).leader; });
}

std::int32_t fake_cluster::leader_epoch(std::string_view topic, std::int32_t partition) const {
  return impl_->on_thread(
      [&](fake::cluster& core, instant) { return partition_or_throw(core, topic, partition).leader_epoch; });
}

void fake_cluster::move_leader(std::string_view topic, std::int32_t partition, std::int32_t node,
                               std::chrono::milliseconds metadata_lag) {
  impl_->on_thread([&](fake::cluster& core, instant now) {
    fake::partition_state& moved = partition_or_throw(core, topic, partition);
    core.state().move_leader(moved, node_or_throw(core, node).id, metadata_lag, now);
  });
}

void fake_cluster::set_in_sync(std::string_view topic, std::int32_t partition, const std::vector<std::int32_t>& nodes) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    core.state().set_in_sync(partition_or_throw(core, topic, partition), nodes);
  });
}

void fake_cluster::set_replicas(std::string_view topic, std::int32_t partition,
                                const std::vector<std::int32_t>& nodes) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    for (const std::int32_t node : nodes) (void)node_or_throw(core, node);
    if (nodes.empty() || std::set<std::int32_t>(nodes.begin(), nodes.end()).size() != nodes.size()) {
      throw std::invalid_argument(
          "a partition requires at least one replica, and each replica must be on a different node");
    }
    core.state().set_replicas(partition_or_throw(core, topic, partition), nodes);
  });
}

void fake_cluster::set_leader_epoch(std::string_view topic, std::int32_t partition, std::int32_t epoch) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    core.state().set_leader_epoch(partition_or_throw(core, topic, partition), epoch);
  });
}

void fake_cluster::hold_replication(std::string_view topic, std::int32_t partition, bool held) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    core.state().hold_replication(partition_or_throw(core, topic, partition), held);
  });
}

void fake_cluster::elect_uncleanly(std::string_view topic, std::int32_t partition, std::int32_t node,
                                   std::int64_t end_offset) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    fake::partition_state& cut = partition_or_throw(core, topic, partition);
    core.state().elect_uncleanly(cut, node_or_throw(core, node).id, end_offset);
  });
}

void fake_cluster::set_follower_end(std::string_view topic, std::int32_t partition, std::int32_t node,
                                    std::int64_t end_offset) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    fake::partition_state& changed = partition_or_throw(core, topic, partition);
    core.state().set_follower_end(changed, node_or_throw(core, node).id, end_offset);
  });
}

void fake_cluster::rebuild_follower(std::string_view topic, std::int32_t partition, std::int32_t node,
                                    std::int64_t end_offset) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    fake::partition_state& changed = partition_or_throw(core, topic, partition);
    if (!changed.has_replica(node) || changed.leader == node || changed.leader < 0)
      unknown("node " + std::to_string(node) + " follows no leader of this partition");
    core.state().rebuild_follower(changed, node, end_offset);
  });
}

void fake_cluster::mirror_from(const fake_cluster& source) {
  const fake::mirror_source read =
      source.impl_->on_thread([](fake::cluster& core, instant) { return fake::read_for_mirror(core.state()); });
  impl_->on_thread([&](fake::cluster& core, instant now) { fake::write_to_mirror(read, core.state(), now); });
}

void fake_cluster::delete_records_before(std::string_view topic, std::int32_t partition, std::int64_t offset) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    core.state().delete_before(partition_or_throw(core, topic, partition), offset);
  });
}

void fake_cluster::compact(std::string_view topic, std::int32_t partition) {
  impl_->on_thread([&](fake::cluster& core, instant now) {
    fake::partition_state& cleaned = partition_or_throw(core, topic, partition);
    core.state().compact(topic_or_throw(core, topic), cleaned, cleaned.log.last_batch_offset(), now);
  });
}

void fake_cluster::set_marker_delay(std::chrono::milliseconds delay) {
  impl_->on_thread([&](fake::cluster& core, instant) { core.state().transactions().set_marker_delay(delay); });
}

void fake_cluster::set_coordinator(std::string_view key, std::int32_t node, std::chrono::milliseconds loading) {
  impl_->on_thread([&](fake::cluster& core, instant now) {
    core.state().set_coordinator(key, node_or_throw(core, node).id);
    core.state().groups().set_loading(key, now.steady + loading);
  });
}

void fake_cluster::subscribe_to_telemetry(const fake_telemetry_subscription& subscription) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    if (!core.state().versions().announced(api_key::push_telemetry))
      unknown("broker version " + core.state().options().broker_version + " has no client telemetry");
    core.state().telemetry().subscribe(subscription);
  });
}

std::vector<fake_telemetry_push> fake_cluster::telemetry_pushes() const {
  return impl_->on_thread([&](fake::cluster& core, instant) {
    const auto& pushes = core.state().telemetry().pushes();
    return std::vector(pushes.begin(), pushes.end());
  });
}

void fake_cluster::cap_version(api_key key, std::int16_t max, std::int32_t node) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    if (node != 0) {
      node_or_throw(core, node).version_caps.insert_or_assign(key, max);
      return;
    }
    for (auto& one : core.state().nodes()) one.version_caps.insert_or_assign(key, max);
  });
}

void fake_cluster::throttle(api_key key, std::chrono::milliseconds duration) {
  impl_->on_thread([&](fake::cluster& core, instant) { core.state().throttle(key, duration); });
}

// --- slow brokers and slow links -------------------------------------------------------------------------------------

void fake_cluster::set_service_time(api_key key, std::chrono::milliseconds time, std::int32_t node) {
  if (time.count() < 0 || time > std::chrono::hours(1)) unknown("the service time must be between zero and one hour");
  impl_->on_thread([&](fake::cluster& core, instant) {
    core.set_service_time(key, time, node == 0 ? 0 : node_or_throw(core, node).id);
  });
}

void fake_cluster::set_latency(std::chrono::milliseconds least, std::chrono::milliseconds most, std::int32_t node) {
  const fake::time_range times = checked_latency(least, most);
  impl_->on_thread([&](fake::cluster& core, instant) {
    core.set_latency(std::nullopt, times, node == 0 ? 0 : node_or_throw(core, node).id);
  });
}

void fake_cluster::set_latency(api_key key, std::chrono::milliseconds least, std::chrono::milliseconds most,
                               std::int32_t node) {
  const fake::time_range times = checked_latency(least, most);
  impl_->on_thread([&](fake::cluster& core, instant) {
    core.set_latency(key, times, node == 0 ? 0 : node_or_throw(core, node).id);
  });
}

void fake_cluster::set_bandwidth(std::size_t bytes_per_second, std::int32_t node) {
  impl_->on_thread([&](fake::cluster& core, instant) {
    impl_->server.set_bandwidth(bytes_per_second, node == 0 ? 0 : node_or_throw(core, node).id);
  });
}

}  // namespace kafka
