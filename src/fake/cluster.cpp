// SPDX-License-Identifier: Apache-2.0
#include "fake/cluster.hpp"

#include <algorithm>

#include "fake/frame_queue.hpp"
#include "fake/handlers.hpp"
#include "fake/security/login.hpp"
#include "protocol/api.hpp"
#include "protocol/codec.hpp"
#include "protocol/encoder.hpp"
#include "protocol/messages/headers.hpp"
#include "protocol/messages/sasl.hpp"
#include "protocol/registry.hpp"

namespace kafka::fake {

namespace {

/// When this many bytes of complete requests wait behind the current one, the driver is asked to stop reading.
constexpr std::size_t waiting_bytes_max = 4U << 20U;
/// A broker notices that the client closed the connection when it sends the second response. The first one only makes
/// the client's host reset the connection.
constexpr int unheard_answers_max = 2;

/// Size and header of a response whose body has `body_bytes` bytes.
std::vector<shared_bytes> response_prefix(std::int16_t header_version, std::int32_t correlation_id,
                                          std::size_t body_bytes) {
  protocol::response_header header;
  header.correlation_id = correlation_id;
  const bool flexible = protocol::response_header::api.flexible(header_version);
  protocol::wire_sink counted;
  protocol::encoder(counted, header_version, flexible).message(header);
  const auto size = static_cast<std::int32_t>(counted.size() + body_bytes);
  counted.integer(size);
  protocol::wire_sink sink(counted, std::in_place);
  sink.integer(size);
  protocol::encoder(sink, header_version, flexible).message(header);
  return std::move(sink).finish();
}

/// The size field of a response without a header.
std::vector<shared_bytes> bare_prefix(std::size_t body_bytes) {
  protocol::wire_sink counted;
  counted.integer(std::int32_t{0});
  protocol::wire_sink sink(counted, std::in_place);
  sink.integer(static_cast<std::int32_t>(body_bytes));
  return std::move(sink).finish();
}

/// For requests that the login does not allow at this point.
void handle_unanswered(call& one) {
  one.end_connection();
  one.answer_nothing();
}

}  // namespace

/// The connection of one client. Its stage says what the current request waits for. Later requests stay in the queue as
/// bytes.
struct cluster::connection {
  enum class stage : std::uint8_t {
    idle,      // no request
    serving,   // the service time lasts until the timer
    delayed,   // a verdict holds the request back until the timer
    waiting,   // the handler waits for an event or the timer
    finished,  // the answer is ready and goes out at the timer
    hung,      // nothing will ever be answered again
    muted,     // throttled until the timer
  };

  connection(connection_id its_id, std::int32_t its_node, const fake_cluster_options& options)
      : id(its_id), node(its_node), input(options.request_bytes_max), client(needs_login(options.security)) {}

  connection_id id;
  std::int32_t node;
  frame_queue input;
  login client;
  stage at = stage::idle;
  std::unique_ptr<call> current;
  verdict order;
  steady_time timer = never;
  bool writable = true;
  bool dropped = false;
  /// The client has disconnected, but its requests are still handled.
  bool gone = false;
  int unheard_answers = 0;
  /// When its last action is due.
  steady_time emits_at = steady_time::min();
};

cluster::cluster(const fake_cluster_options& options) : options_(options), state_(options) {}
cluster::~cluster() = default;

// --- connections -----------------------------------------------------------------------------------------------------

std::optional<connection_id> cluster::connect(std::int32_t node, instant) {
  if (!state_.is_running(node)) return std::nullopt;
  const connection_id id = next_connection_++;
  connections_.emplace(id, std::make_unique<connection>(id, node, options_));
  return id;
}

void cluster::identify(connection_id id, std::string principal) {
  const auto found = connections_.find(id);
  if (found != connections_.end()) found->second->client.set_principal(std::move(principal));
}

void cluster::accept(connection_id id, std::span<const std::byte> bytes, instant now) {
  const auto found = connections_.find(id);
  if (found == connections_.end() || found->second->dropped || found->second->gone) return;
  connection& one = *found->second;
  state_.advance(now);
  const bool possible = one.input.put(bytes);
  pump(one, now);
  // Requests before the invalid size are still answered, unless they have to wait.
  if (!possible) drop(one);
  wake_waiting(now);
  bury();
}

void cluster::disconnect(connection_id id) {
  const auto found = connections_.find(id);
  if (found == connections_.end() || found->second->gone) return;
  connection& one = *found->second;
  const bool has_more =
      one.at == connection::stage::serving || one.at == connection::stage::delayed || one.input.waiting_bytes() > 0;
  if (has_more && !one.dropped && one.at != connection::stage::hung && one.at != connection::stage::idle) {
    one.gone = one.writable = true;
    return;
  }
  set_timer(one, never);
  waiting_.erase(id);
  connections_.erase(found);
  state_.shares().connection_ended(id);
}

std::size_t cluster::connection_count() const noexcept {
  return static_cast<std::size_t>(
      std::count_if(connections_.begin(), connections_.end(), [](const auto& one) { return !one.second->gone; }));
}

bool cluster::is_abandoned(connection_id id) const noexcept {
  const auto found = connections_.find(id);
  return found == connections_.end() || found->second->gone;
}

void cluster::set_writable(connection_id id, bool writable, instant now) {
  const auto found = connections_.find(id);
  if (found == connections_.end()) return;
  found->second->writable = writable;
  if (!writable) return;
  pump(*found->second, now);
  wake_waiting(now);
  bury();
}

bool cluster::wants_input(connection_id id) const {
  const auto found = connections_.find(id);
  return found != connections_.end() && found->second->input.waiting_bytes() < waiting_bytes_max;
}

std::chrono::milliseconds cluster::draw_latency(std::int32_t node, api_key key) {
  std::chrono::milliseconds sum{};
  for (const auto& [of, times] : state_.find_node(node)->latencies) {
    if (of && *of != key) continue;
    const auto spread = static_cast<std::uint64_t>((times.most - times.least).count());
    sum += times.least + std::chrono::milliseconds(spread == 0 ? 0 : state_.random().below(spread + 1));
  }
  return sum;
}

void cluster::emit(connection& one, action what, steady_time due) {
  one.emits_at = std::max(one.emits_at, due);
  if (one.emits_at <= arrived_until_) return actions_.push_back(std::move(what));
  travelling_.emplace(one.emits_at, std::move(what));
}

void cluster::drop(connection& one) {
  if (one.dropped) return;
  one.dropped = true;
  set_timer(one, never);
  waiting_.erase(one.id);
  dropped_.push_back(one.id);
  state_.shares().connection_ended(one.id);
  if (!one.gone) emit(one, close{one.id});
}

void cluster::hang(connection& one) {
  one.at = connection::stage::hung;
  if (one.gone) drop(one);
}

/// Dropped connections are deleted only here, where nobody holds a reference to one.
void cluster::bury() {
  for (const connection_id id : dropped_) connections_.erase(id);
  dropped_.clear();
}

// --- time ------------------------------------------------------------------------------------------------------------

void cluster::set_timer(connection& one, steady_time at) {
  if (one.timer != never) timers_.erase({one.timer, one.id});
  one.timer = at;
  if (at != never) timers_.emplace(at, one.id);
}

steady_time cluster::deadline() const {
  if (state_.has_signals() || !dropped_.empty()) return steady_time::min();
  return std::min({state_.deadline(), timers_.empty() ? never : timers_.begin()->first,
                   travelling_.empty() ? never : travelling_.begin()->first});
}

void cluster::advance(instant now) {
  arrived_until_ = now.steady;
  while (!travelling_.empty() && travelling_.begin()->first <= now.steady)
    actions_.push_back(std::move(travelling_.extract(travelling_.begin()).mapped()));
  state_.advance(now);
  wake_waiting(now);
  while (!timers_.empty() && timers_.begin()->first <= now.steady) {
    connection& one = *connections_.at(timers_.begin()->second);
    set_timer(one, never);
    using stage = connection::stage;
    if (one.at == stage::serving) {
      decide(one, now);
    } else if (one.at == stage::delayed || one.at == stage::waiting) {
      run_handler(one, now);
    } else if (one.at == stage::finished) {
      send_answer(one, now);
    } else if (one.at == stage::muted) {
      one.at = stage::idle;
    }
    pump(one, now);
    wake_waiting(now);
  }
  bury();
}

std::vector<action> cluster::take_actions() {
  return std::exchange(actions_, {});
}

/// Runs the calls that wait for signalled events, until there are no new signals.
void cluster::wake_waiting(instant now) {
  while (state_.has_signals()) {
    std::vector<event_id> happened = state_.take_signals();
    std::sort(happened.begin(), happened.end());
    const std::vector<connection_id> candidates(waiting_.begin(), waiting_.end());
    for (const connection_id id : candidates) {
      const auto found = connections_.find(id);
      if (found == connections_.end() || found->second->at != connection::stage::waiting) continue;
      connection& one = *found->second;
      const auto& events = one.current->events();
      const bool concerned = std::any_of(events.begin(), events.end(), [&](event_id event) {
        return std::binary_search(happened.begin(), happened.end(), event);
      });
      if (!concerned) continue;
      run_handler(one, now);
      pump(one, now);
    }
  }
}

// --- requests --------------------------------------------------------------------------------------------------------

void cluster::pump(connection& one, instant now) {
  while (!one.dropped && one.at == connection::stage::idle && one.writable) {
    if (start_next(one, now)) continue;
    if (one.gone) drop(one);
    return;
  }
}

bool cluster::start_next(connection& one, instant now) {
  const auto frame = one.input.take();
  if (!frame) return false;
  if (one.client.takes_bare_tokens()) return start_token(one, *frame, now), true;
  // Key, version, correlation id and client id have the same position in both header versions.
  protocol::request_header header;
  std::size_t consumed = 0;
  if (protocol::decode_prefix(*frame, 1, header, consumed)) return drop(one), true;
  const auto key = static_cast<api_key>(header.request_api_key);
  const handler_function handler = find_handler(key);
  const auto announced = handler ? state_.announced(one.node, key) : std::nullopt;
  // Brokers close the connection for unknown APIs and versions. Only ApiVersions is answered in any version (KIP-511).
  if (!announced) return drop(one), true;
  const protocol::message_type& type = *protocol::find_request(key);
  const std::int16_t version = header.request_api_version;
  const bool known = announced->contains(version) && type.api.versions.contains(version);
  if (!known && key != api_key::api_versions) return drop(one), true;

  std::unique_ptr<protocol::any_message> body;
  if (known) {
    if (protocol::decode_prefix(*frame, type.api.request_header_version(version), header, consumed)) {
      return drop(one), true;
    }
    body = std::make_unique<protocol::any_message>(type);
    if (body->decode(frame->slice(consumed), version)) return drop(one), true;
  }
  recorded_request seen{.key = key,
                        .version = version,
                        .node = one.node,
                        .connection = one.id,
                        .correlation_id = header.correlation_id,
                        .client_id = header.client_id.value_or(std::string()),
                        .arrived = now.steady};
  record(seen);
  const auto admission = one.client.admit(key, frame->size(), now);
  if (admission == login::admission::closed) return drop(one), true;
  const bool is_late = admission == login::admission::closed_late;
  auto made = std::make_unique<call>(state_, one.client, is_late ? &handle_unanswered : handler, std::move(seen),
                                     std::move(body));
  if (admission == login::admission::handled) return start(one, std::move(made), now), true;
  one.current = std::move(made);
  one.current->force_error(broker_errc::illegal_sasl_state);
  one.current->end_connection();
  one.order = {};
  run_handler(one, now);
  return true;
}

void cluster::start_token(connection& one, const shared_bytes& token, instant now) {
  const protocol::message_type& type = *protocol::find_request(api_key::sasl_authenticate);
  recorded_request seen{.key = type.api.key, .node = one.node, .connection = one.id, .arrived = now.steady};
  record(seen);
  auto body = std::make_unique<protocol::any_message>(type);
  body->get<protocol::sasl_authenticate_request>()->auth_bytes = token;
  const bool is_taken = one.client.admit(type.api.key, token.size(), now) == login::admission::handled;
  auto made = std::make_unique<call>(state_, one.client, is_taken ? &handle_sasl_authenticate : &handle_unanswered,
                                     std::move(seen), std::move(body));
  made->set_bare();
  start(one, std::move(made), now);
}

void cluster::record(const recorded_request& request) {
  if (options_.recorded_requests_max == 0) return;
  if (recorded_.size() >= options_.recorded_requests_max) recorded_.pop_front();
  recorded_.push_back(request);
}

void cluster::start(connection& one, std::unique_ptr<call> started, instant now) {
  one.current = std::move(started);
  const auto& times = state_.find_node(one.node)->service_times;
  const auto time = times.find(one.current->header().key);
  if (time == times.end() || time->second.count() == 0) return decide(one, now);
  one.at = connection::stage::serving;
  set_timer(one, now.steady + time->second);
}

void cluster::decide(connection& one, instant now) {
  one.current->set_now(now);
  one.current->set_throttle(state_.throttle_of(one.current->header().key));
  one.order = ask_controls(*one.current);
  // A control function may have stopped this node.
  if (!one.dropped) obey(one, one.order, now);
}

verdict cluster::ask_controls(call& asked) {
  // A copy: a control function may add and remove others.
  const auto controls = controls_;
  for (const auto& entry : controls) {
    if (entry->key != asked.header().key || entry->times_left == 0) continue;
    verdict given = entry->function(asked);
    if (given.passes()) continue;
    if (entry->times_left != SIZE_MAX && --entry->times_left == 0) std::erase(controls_, entry);
    return given;
  }
  return {};
}

void cluster::obey(connection& one, const verdict& order, instant now) {
  using kind = fake_verdict::kind;
  if (order.respond) {
    order.respond(*one.current);
    return finish(one, now);
  }
  if (order.edit && order.edit_key == one.current->header().key) one.current->set_edit(order.edit);
  switch (order.what) {
    case kind::drop_connection:
      return drop(one);
    case kind::swallow:
      return hang(one);
    case kind::drop_then_apply:
      if (!std::exchange(one.gone, true)) emit(one, close{one.id});
      one.writable = true;
      [[fallthrough]];
    case kind::delay:
      one.at = connection::stage::delayed;
      return set_timer(one, now.steady + order.duration);
    case kind::fail:
      one.current->force_error(order.code);
      break;
    default:
      break;
  }
  run_handler(one, now);
}

void cluster::run_handler(connection& one, instant now) {
  set_timer(one, never);
  waiting_.erase(one.id);
  one.current->run(now);
  if (one.dropped) return;
  if (one.current->result() != call::outcome::waiting) return finish(one, now);
  one.at = connection::stage::waiting;
  waiting_.insert(one.id);
  set_timer(one, one.current->wait_until());
}

void cluster::finish(connection& one, instant now) {
  using kind = fake_verdict::kind;
  auto result = one.current->result();
  if (one.order.what == kind::apply_then_fail && one.current->forced_error() == broker_errc::none) {
    one.current->begin_again();
    one.current->force_error(one.order.code);
    one.current->run(now);
    result = one.current->result();
  }
  if (result == call::outcome::closed || result == call::outcome::running) return drop(one);
  if (one.order.what == kind::apply_then_drop) return drop(one);
  if (one.order.what == kind::apply_then_swallow) return hang(one);
  auto delay = one.order.what == kind::apply_then_delay ? one.order.duration : std::chrono::milliseconds(0);
  if (one.current->ends_connection()) delay += state_.settings().failed_login_delay;
  if (delay.count() > 0) {
    one.at = connection::stage::finished;
    return set_timer(one, now.steady + delay);
  }
  send_answer(one, now);
}

void cluster::send_answer(connection& one, instant now) {
  call& done = *one.current;
  if (one.gone && done.result() == call::outcome::answered) {
    if (++one.unheard_answers == unheard_answers_max) return drop(one);
  } else if (done.result() == call::outcome::answered) {
    protocol::encoded_message body = done.take_body();
    const api_key key = done.header().key;
    const std::int16_t header_version = protocol::find_api(key)->response_header_version(done.version());
    send out{one.id, {}};
    out.pieces = done.is_bare() ? bare_prefix(body.size)
                                : response_prefix(header_version, done.header().correlation_id, body.size);
    for (auto& piece : body.pieces) out.pieces.push_back(std::move(piece));
    const auto latency = draw_latency(one.node, key);
    emit(one, std::move(out), latency.count() > 0 ? now.steady + latency : steady_time::min());
  }
  if (done.ends_connection()) return drop(one);
  // Since KIP-219, the throttled response is sent at once. The next request then waits until the throttle time has
  // passed.
  const auto throttle = done.throttle();
  one.current.reset();
  one.at = throttle.count() > 0 ? connection::stage::muted : connection::stage::idle;
  if (throttle.count() > 0) set_timer(one, now.steady + throttle);
}

// --- controls and nodes ----------------------------------------------------------------------------------------------

control_id cluster::control(api_key key, control_function function, std::size_t times) {
  const control_id id = next_control_++;
  controls_.push_back(std::make_shared<control_entry>(control_entry{id, key, std::move(function), times}));
  return id;
}

void cluster::remove_control(control_id id) {
  std::erase_if(controls_, [&](const auto& entry) {
    if (entry->id != id) return false;
    entry->times_left = 0;
    return true;
  });
}

void cluster::remove_all_controls() {
  for (const auto& entry : controls_) entry->times_left = 0;
  controls_.clear();
}

void cluster::stop_node(std::int32_t node) {
  node_state* found = state_.find_node(node);
  if (!found) return;
  state_.set_running(*found, false);
  drop_connections(node);
}

void cluster::start_node(std::int32_t node) {
  if (node_state* found = state_.find_node(node)) state_.set_running(*found, true);
}

void cluster::drop_connections(std::int32_t node) {
  for (auto& [id, one] : connections_) {
    if (one->node == node && (!one->gone || !state_.is_running(node))) drop(*one);
  }
}

void cluster::set_service_time(api_key key, std::chrono::milliseconds time, std::int32_t node) {
  for (node_state& one : state_.nodes()) {
    if (node == 0 || one.id == node) one.service_times.insert_or_assign(key, time);
  }
}

void cluster::set_latency(std::optional<api_key> key, time_range times, std::int32_t node) {
  for (node_state& one : state_.nodes()) {
    if (node == 0 || one.id == node) one.latencies.insert_or_assign(key, times);
  }
}

void cluster::swap_addresses(std::int32_t first, std::int32_t second) {
  node_state& one = *state_.find_node(first);
  node_state& other = *state_.find_node(second);
  std::swap(one.host, other.host);
  std::swap(one.port, other.port);
  drop_connections(first);
  drop_connections(second);
}

}  // namespace kafka::fake
