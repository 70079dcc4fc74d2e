// SPDX-License-Identifier: Apache-2.0
#include "net/session.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

#include "base/deadline.hpp"
#include "base/error_parts.hpp"

namespace kafka::net {

namespace {

/// The minimum time between renewals, for logins that are valid for a very short time.
constexpr std::chrono::milliseconds renewal_pause_min{1000};
/// Gateways, load balancers and firewalls forget connections that rest, mostly without telling either side. Then a
/// request would wait for its whole timeout, and nobody would know whether the broker has acted on it. So the first
/// request after a rest of this length waits until the broker has answered a small one. That costs one round trip a
/// minute at most. If the answer does not come, nothing of the user's was sent, and a new connection can take over.
///
/// TCP_USER_TIMEOUT would also close a connection whose broker is alive but reads nothing because of a quota, and would
/// not notice a proxy that has lost the other half of a connection. Keep-alive probes would wake every idle client.
constexpr std::chrono::seconds rest_max{60};
/// A broker that is merely slow loses no more than this one connection.
constexpr std::chrono::milliseconds probe_patience{5000};

steady_time after(steady_time now, std::chrono::milliseconds wait) noexcept {
  return wait < never - now ? now + wait : never;
}

std::string name_of(const inflight::entry& entry) {
  return std::string(to_string(entry.key)) + " version " + std::to_string(entry.version);
}

}  // namespace

session::session(session_options options, handshake_memory& memory)
    : options_(std::move(options)),
      memory_(memory),
      handshake_(options_.software_name, options_.software_version, memory, options_.broker, options_.version_limits),
      inflight_(options_.client_id),
      frames_(options_.buffers) {}

void session::opened(steady_time now, login_attempt login) {
  if (is_closed() || state_ != state::unopened) return;
  state_ = state::handshaking;
  renew_at_part_ = login.renew_at;
  handshake_deadline_ = after(now, options_.handshake_timeout);
  take_step(handshake_.start(now, std::move(login)), now);
}

login_attempt session::start_over() {
  state_ = state::unopened;
  inflight_ = inflight(options_.client_id);
  return handshake_.release_login();
}

void session::log_in(login_attempt login, steady_time now) {
  if (!is_ready() || renewal_ != renewal::wanted) return;
  renewal_ = renewal::under_way;
  renew_at_part_ = login.renew_at;
  // The broker first answers the requests in flight, which may take until their deadlines.
  steady_time last = now;
  inflight_.for_each_pending([&](const inflight::entry& entry) {
    if (entry.deadline != never) last = std::max(last, entry.deadline);
  });
  handshake_deadline_ = after(last, std::max(options_.handshake_timeout, options_.login_timeout));
  take_step(handshake_.log_in_again(std::move(login)), now);
}

void session::renewal_failed(const error& why) {
  if (!is_ready()) return;
  end(error_parts::caused_by(why, {client_errc::connection_lost, "re-authentication failed: " + why.message()}),
      why == client_errc::authentication_failed ? refusal::renewal : refusal::none);
}

void session::on_login(steady_time now) {
  renewal_ = renewal::none;
  const std::chrono::milliseconds lifetime = handshake_.session_lifetime();
  if (lifetime.count() == 0) {
    renew_at_ = login_ends_ = never;
    return;
  }
  const std::chrono::milliseconds part(
      static_cast<std::int64_t>(renew_at_part_ * static_cast<double>(lifetime.count())));
  renew_at_ = after(now, std::max(part, renewal_pause_min));
  login_ends_ = after(now, lifetime);
}

void session::probe(steady_time now) {
  // Every broker knows version 0, and it has no content.
  request asked{.key = api_key::api_versions,
                .deadline = after(now, std::min(options_.handshake_timeout, probe_patience))};
  probing_ = inflight_.push(std::move(asked), *protocol::find_api(api_key::api_versions), true, now);
}

/// Only requests renew a login: an unused connection may lose it.
bool session::holds(steady_time now) {
  if (requests() == 0 && now - last_activity_ >= rest_max) probe(now);
  if (renewal_ == renewal::none && (now >= renew_at_ || now >= login_ends_)) {
    renewal_ = renewal::wanted;
    events_.emplace_back(event::login_wanted{});
  }
  return probing_ || renewal_ == renewal::under_way || (renewal_ == renewal::wanted && now >= login_ends_);
}

void session::send_held(steady_time now) {
  for (request& one : std::exchange(held_, {})) send(std::move(one), now);
}

void session::expire_held(steady_time now) {
  for (const request_id id : held_.due(now)) fail(id, why_refused(held_.take(id), now), write_outcome::not_written);
}

void session::take_step(handshake::step step, steady_time now) {
  if (auto* question = std::get_if<handshake::question>(&step)) {
    request asked{.key = question->key,
                  .version = question->version,
                  .body = std::move(question->body),
                  .deadline = handshake_deadline_};
    const protocol::api_spec* api = protocol::find_api(question->key);
    if (!inflight_.push(std::move(asked), *api, true, now)) end(client_errc::limit_exceeded);
  } else if (auto* versions = std::get_if<protocol::api_versions>(&step)) {
    on_login(now);
    if (state_ == state::ready) {
      return send_held(now);
    }
    state_ = state::ready;
    last_activity_ = now;
    frames_.trust(options_.frame_bytes_max);
    events_.emplace_back(event::ready{std::move(*versions)});
  } else if (state_ == state::ready) {
    // The next connection will show what the refusal of the login means.
    renewal_failed(std::get<error>(step));
  } else {
    const bool is_login = std::get<error>(step) == client_errc::authentication_failed;
    end(std::get<error>(step), is_login ? refusal::login : refusal::none);
  }
}

void session::commit(std::size_t count, steady_time now) {
  if (is_closed()) return;
  if (frames_.partial_bytes() == 0) response_began_at_ = now;
  frames_.commit(count);
  take_frames(now);
  if (frames_.partial_bytes() != 0) check_transfers_soon(now);
}

void session::receive(std::span<const std::byte> bytes, steady_time now) {
  while (!bytes.empty() && !is_closed()) {
    const auto room = prepare();
    const auto part = bytes.first(std::min(room.size(), bytes.size()));
    std::memcpy(room.data(), part.data(), part.size());
    commit(part.size(), now);
    bytes = bytes.subspan(part.size());
  }
}

void session::take_frames(steady_time now) {
  shared_bytes frame;
  while (!is_closed() && frames_.next(frame)) take_frame(frame, now);
  if (is_closed()) return;
  if (frames_.failure()) {
    return end(frames_.failure(), frames_.met_tls() ? refusal::protection : refusal::none);
  }
  // A frame without a matching request is refused before it is read or memory is allocated for it.
  const auto begun = frames_.partial_correlation_id();
  if (!begun || inflight_.expects_none(*begun)) return;
  const auto expected = inflight_.expected();
  if (!expected || expected->correlation_id != *begun) end(wrong_correlation_id(*begun));
}

void session::take_frame(const shared_bytes& frame, steady_time now) {
  const std::int32_t got = protocol::correlation_id_of(frame);
  if (inflight_.expects_none(got)) {
    // Unlike Kafka, some servers respond to acks=0. The records were reported when they were written.
    arriving_ = {};
    response_began_at_ = now;
    return;
  }
  const auto expected = inflight_.expected();
  if (!expected || expected->correlation_id != got) return end(wrong_correlation_id(got));
  const std::int16_t header_version = protocol::find_api(expected->key)->response_header_version(expected->version);
  protocol::response_prefix prefix;
  if (error failure = protocol::read_response_prefix(frame, header_version, prefix)) {
    return end(failure.with_context("response to " + name_of(*expected)));
  }
  const std::size_t pending_bytes = inflight_.pending_bytes();
  inflight_.answered();
  // If a proxy buffers the requests, only their responses show that they are moving.
  if (pending_bytes - inflight_.pending_bytes() >= transfer_watch::step_bytes) inflight_.restart_timeouts(0, now);
  arriving_ = {};
  const steady_time::duration transfer = now - std::exchange(response_began_at_, now);
  last_activity_ = now;
  shared_bytes body = frame.slice(prefix.body_offset);
  if (expected->internal && std::exchange(probing_, false)) return send_held(now);
  if (expected->internal) {
    handshake_deadline_ = std::max(handshake_deadline_, after(now, options_.login_timeout));
    handshake::step next = handshake_.answered(body, now);
    if (const auto pause = handshake_.take_pause(); pause.count() > 0) {
      paused_until_ = after(now, pause);
      postpone(pause);
    }
    return take_step(std::move(next), now);
  }
  memory_.worked = true;
  memory_.unheard = 0;
  events_.emplace_back(event::response{expected->id, std::move(body), transfer});
}

error session::wrong_correlation_id(std::int32_t got) const {
  std::string text = "a response has correlation id " + std::to_string(got);
  if (const auto expected = inflight_.expected()) {
    text += ", expected " + std::to_string(expected->correlation_id) + " (" + name_of(*expected) + ")";
  } else {
    text += ", but none was expected";
  }
  return {state_ == state::ready ? client_errc::malformed_response : client_errc::not_kafka, std::move(text)};
}

void session::send(request what, steady_time now) {
  if (reported_closed_) return;
  const request_id id = what.id;
  if (const error why = why_refused(what, now)) return fail(id, why, write_outcome::not_written);
  if (now < paused_until_) {
    what.deadline = deadline_after(what.deadline, std::chrono::ceil<std::chrono::milliseconds>(paused_until_ - now));
  }
  const bool waits = holds(now);
  last_activity_ = now;
  if (waits) {
    const steady_time deadline = what.deadline;
    held_.add(id, std::move(what), deadline);
  } else {
    enqueue(std::move(what), now);
  }
}

bool session::take_back(request_id id) {
  if (is_closed()) return false;
  return held_.erase(id) || inflight_.take_back(id);
}

void session::postpone(std::chrono::milliseconds by) noexcept {
  inflight_.postpone(by);
  for (request& one : held_) {
    one.deadline = deadline_after(one.deadline, by);
    held_.set_deadline(one.id, one.deadline);
  }
  handshake_deadline_ = deadline_after(handshake_deadline_, by);
}

void session::enqueue(request&& what, steady_time now) {
  const request_id id = what.id;
  const protocol::api_spec& api = *protocol::find_api(what.key);
  if (!inflight_.push(std::move(what), api, false, now)) {
    fail(id, {client_errc::limit_exceeded, options_.peer + ": the request is larger than 2 GiB"},
         write_outcome::not_written);
  }
  if (inflight_.pending_bytes() >= transfer_watch::step_bytes) check_transfers_soon(now);
}

error session::why_refused(const request& what, steady_time now) const {
  const auto refuse = [&](client_errc code, std::string_view why) {
    return error(code, std::string(to_string(what.key)) + " to " + options_.peer + ": " + std::string(why));
  };
  if (is_closed()) {
    return *why_closed_ ? *why_closed_ : refuse(client_errc::connection_lost, "the connection was closed");
  }
  if (state_ != state::ready) return refuse(client_errc::invalid_argument, "the connection is not ready");
  if (!protocol::find_api(what.key))
    return refuse(client_errc::invalid_argument, "this client does not support the API");
  if (what.deadline <= now) return refuse(client_errc::request_timed_out, "its deadline passed before it was sent");
  if (requests() >= options_.requests_max) {
    return refuse(client_errc::limit_exceeded, "too many requests are waiting for responses");
  }
  return {};
}

bool session::wants_write() const noexcept {
  return !is_closed() && inflight_.wants_write();
}

std::size_t session::gather(std::span<std::span<const std::byte>> out) {
  return is_closed() ? 0 : inflight_.gather(out);
}

void session::written(std::size_t count, steady_time now) {
  if (is_closed()) return;
  if (count != 0) last_activity_ = now;
  inflight_.written(count, completed_, options_.on_written);
  for (const request_id id : completed_) events_.emplace_back(event::written_out{id});
  completed_.clear();
}

void session::check_transfers_soon(steady_time now) noexcept {
  if (check_transfers_at_ == never && was_ready()) check_transfers_at_ = now + transfer_watch::check_interval;
}

void session::check_transfers(steady_time now, transport_backlog backlog) {
  using movement = transfer_watch::movement;
  check_transfers_at_ = never;
  const std::size_t arrived = arrived_bytes(backlog);
  const movement inward = arriving_.check(arrived, now);
  if (inward == movement::step) {
    inflight_.restart_timeouts(0, now);
    // A renewal of the login may wait behind the response.
    handshake_deadline_ = std::max(handshake_deadline_, after(now, options_.handshake_timeout));
  }
  // Only for requests that are still on their way: a broker that hangs goes on receiving later ones.
  const std::uint64_t sent = sent_bytes(backlog);
  const movement outward = leaving_.check(sent, now);
  if (outward == movement::step) inflight_.restart_timeouts(sent, now);

  if (inward != movement::none && frames_.partial_frame_bytes() != 0) {
    events_.emplace_back(event::progress{arrived, frames_.partial_frame_bytes()});
  } else if (outward != movement::none && inflight_.oldest_ends_after(sent)) {
    events_.emplace_back(event::progress{});
  }
  const bool is_sending = inflight_.size() != 0 && (inflight_.wants_write() || backlog.unsent != 0);
  if (arrived != 0 || is_sending) check_transfers_soon(now);
}

std::string session::how_late(const inflight::entry& overdue, steady_time now, transport_backlog backlog) const {
  if (probing_) return "the broker no longer responds on this connection, which had been idle";
  const bool is_written = overdue.state == request_state::written;
  // Only TLS can hold up the small requests of the handshake.
  if (!is_written && state_ == state::handshaking) return "the TLS handshake timed out";
  const std::string late = name_of(overdue) + " timed out";
  const steady_time lately = now - overdue.timeout / 2;
  if (frames_.partial_frame_bytes() != 0) {
    const char* const why = arriving_.has_moved_since(lately) ? " because the connection is too slow," : "";
    return late + why + " after " + std::to_string(arrived_bytes(backlog)) + " of " +
           std::to_string(frames_.partial_frame_bytes()) + " bytes of a response";
  }
  if (inflight_.oldest_ends_after(sent_bytes(backlog)) && leaving_.has_moved_since(lately)) {
    return late + " because the connection is too slow, while a request was still being sent";
  }
  return late + (is_written ? " waiting for a response" : " before it was sent");
}

void session::tick(steady_time now, transport_backlog backlog) {
  if (is_closed()) return;
  if (check_transfers_at_ != never && now >= std::min(check_transfers_at_, inflight_.deadline())) {
    check_transfers(now, backlog);
  }
  if (!held_.empty()) expire_held(now);
  std::vector<inflight::entry> dropped;
  const auto overdue = inflight_.expire(now, dropped);
  for (const auto& entry : dropped) {
    fail(entry.id,
         {client_errc::request_timed_out, name_of(entry) + " to " + options_.peer + ": timed out before it was sent"},
         write_outcome::not_written);
  }
  if (overdue) return end({client_errc::request_timed_out, how_late(*overdue, now, backlog)});
  if (is_idle() && now >= after(last_activity_, options_.idle_timeout)) end({});
}

bool session::is_idle() const noexcept {
  return state_ == state::ready && requests() == 0 && options_.idle_timeout.count() > 0;
}

steady_time session::deadline() const noexcept {
  if (is_closed()) return never;
  const steady_time first = std::min({inflight_.deadline(), check_transfers_at_, held_.deadline()});
  return is_idle() ? std::min(first, after(last_activity_, options_.idle_timeout)) : first;
}

void session::lost(std::error_code reason, steady_time now) {
  if (is_closed()) return;
  if (was_ready() && !memory_.worked && inflight_.size() != 0) ++memory_.unheard;
  end({client_errc::connection_lost, how_lost(reason, now)});
}

void session::lost_early(const error& why) {
  if (!is_closed()) end(why);
}

std::string session::how_lost(std::error_code reason, steady_time now) {
  std::string text(handshake_.lost(reason, now));
  if (text.empty()) text = reason ? "the connection was lost" : "the peer closed the connection";
  if (reason) text += " (" + reason.message() + ")";
  if (frames_.partial_bytes() != 0) {
    text += ", after " + std::to_string(frames_.partial_bytes());
    if (frames_.partial_frame_bytes() != 0) text += " of " + std::to_string(frames_.partial_frame_bytes());
    text += " bytes of a response";
  }
  return text;
}

void session::close(const error& why, refusal refused) {
  if (!is_closed()) finish(why, refused);
}

void session::end(const error& why, refusal refused) {
  finish(why ? error_parts::about(options_.peer, why) : why, refused);
}

/// Keeps the bytes of the requests: the transport may still be reading them.
void session::finish(error why, refusal refused) {
  const error reported = why ? why : error(client_errc::connection_lost, options_.peer + ": closed by this client");
  inflight_.for_each_pending([&](const inflight::entry& entry) {
    if (entry.internal) return;
    const bool kept_back = entry.state == request_state::waiting;
    fail(entry.id, reported.with_context(name_of(entry)),
         kept_back ? write_outcome::not_written : write_outcome::unknown);
  });
  for (const request& one : std::exchange(held_, {})) {
    fail(one.id, reported.with_context(std::string(to_string(one.key))), write_outcome::not_written);
  }
  why_closed_ = std::move(why);
  refused_ = refused;
}

void session::fail(request_id id, const error& why, write_outcome outcome) {
  events_.emplace_back(event::request_failed{id, why.with_outcome(outcome), outcome});
}

bool session::next(connection_event& out) {
  if (event_at_ != events_.size()) {
    out = std::move(events_[event_at_++]);
    if (event_at_ == events_.size()) {
      events_.clear();
      event_at_ = 0;
    }
    return true;
  }
  if (!why_closed_ || reported_closed_) return false;
  reported_closed_ = true;
  out = event::closed{*why_closed_, refused_};
  return true;
}

}  // namespace kafka::net
