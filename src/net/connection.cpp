// SPDX-License-Identifier: Apache-2.0
#include "net/connection.hpp"

#include <algorithm>
#include <chrono>
#include <new>
#include <span>
#include <utility>

#include "base/assertion.hpp"
#include "base/error_parts.hpp"
#include "system/addresses.hpp"

namespace kafka::net {

namespace {

/// When TCP first repeats an attempt to connect.
constexpr std::chrono::seconds first_retransmission{1};

session_options addressed(const connection_options& options, const std::string& host, const std::string& peer,
                          broker_identity meant) {
  session_options out = options.session;
  out.peer = peer;
  out.broker = std::move(meant);
  if (options.idle_timeout) out.idle_timeout = options.idle_timeout(host);
  return out;
}

dial_options dialling(const connection_options& options, const std::string& peer) {
  return {peer, options.connect_timeout, options.connect_timeout_max, options.resolve_timeout, options.fails_fast};
}

std::size_t size_of(std::span<const std::span<const std::byte>> pieces) noexcept {
  std::size_t out = 0;
  for (const std::span<const std::byte> piece : pieces) out += piece.size();
  return out;
}

}  // namespace

connection::connection(const io::executor_ptr& executor, std::shared_ptr<const connection_options> options,
                       std::shared_ptr<endpoint_memory> memory, connection_id id, const std::string& host,
                       std::int32_t port, broker_identity meant)
    : executor_(executor),
      options_(std::move(options)),
      memory_(std::move(memory)),
      id_(id),
      route_(options_->addresses, options_->proxy.address, host, port),
      peer_(route_.advertised.text()),
      meant_(std::move(meant)),
      dialer_(dialling(*options_, route_.first_hop.text()), memory_->dial),
      session_(addressed(*options_, route_.advertised.host, route_.name(), meant_), memory_->handshake),
      stream_(executor),
      timer_(executor->make_timer()) {}

connection::connection(const connection& first, dialer next)
    : executor_(first.executor_),
      options_(first.options_),
      memory_(first.memory_),
      id_(first.id_),
      route_(first.route_),
      peer_(first.peer_),
      meant_(first.meant_),
      dialer_(std::move(next)),
      session_(addressed(*options_, route_.advertised.host, route_.name(), meant_), memory_->handshake),
      stream_(executor_),
      timer_(executor_->make_timer()),
      first_connect_at_(first.first_connect_at_) {
  // The first lookup may have replaced the port.
  if (!dialer_.has_addresses()) route_.first_hop = route_.is_proxied ? options_->proxy.address : route_.target;
}

/// One reading of the clock serves everything that a run() does: a clock costs more than a request.
steady_time connection::time() const {
  return running_ ? time_ : std::chrono::steady_clock::now();
}

void connection::open(connection_owner& owner, resolver& names) {
  owner_ = &owner;
  names_ = &names;
  const host_port& broker = route_.advertised;
  if (broker.host.empty() || broker.port <= 0 || broker.port > UINT16_MAX) {
    return close(error_parts::about(peer_, {client_errc::connect_failed, "not a valid address"}));
  }
  if (!options_->login) return look_up();
  // The login comes first: a slow source of tokens must not count as a slow broker.
  options_->login({broker.host, broker.port}, [self = shared_from_this()](const error& why, login_attempt login) {
    if (!self->names_) return;
    self->login_expires_ = login.expires;
    self->login_ = std::move(login);
    if (!why) return self->look_up();
    self->session_.close(error_parts::about(self->peer_, why), why.retriable() ? refusal::none : refusal::login);
    self->shut();
    self->schedule();
  });
}

void connection::look_up() {
  if (dialer_.has_addresses()) {
    take(dialer_.next_address(time()));
    return schedule();
  }
  dialer_.start(time());
  const std::string& host = route_.first_hop.host;
  const std::optional<io::endpoint> literal = io::parse_endpoint(host);
  if (literal && options_->family != system::any_family && options_->family != literal->family) {
    const char* const why = literal->family == system::ipv4_family
                                ? "this is an IPv4 address, but only IPv6 is allowed (broker.address.family)"
                                : "this is an IPv6 address, but only IPv4 is allowed (broker.address.family)";
    take(dialer_.resolved({{}, why}, time()));
  } else if (literal && !options_->resolves_ports) {
    take(dialer_.resolved({{host}, {}}, time()));
  } else {
    look_up_ = names_->resolve(options_->resolves_ports ? route_.first_hop.text() : host,
                               [self = shared_from_this()](const resolution& found) {
                                 self->look_up_ = 0;
                                 if (found.port != 0) self->route_.first_hop.port = found.port;
                                 self->take(self->dialer_.resolved(found, self->time()));
                                 self->run();
                               });
  }
  schedule();
}

void connection::take(const dialer::step& step) {
  if (look_up_ != 0) names_->cancel(std::exchange(look_up_, 0));
  if (const auto* address = std::get_if<std::string>(&step)) {
    connect(*address);
  } else {
    session_.close(route_.unreachable(std::get<error>(step)), dialer_.is_passing() ? refusal::passing : refusal::none);
  }
}

void connection::connect(const std::string& address) {
  const auto to = io::parse_endpoint(address, static_cast<std::uint16_t>(route_.first_hop.port));
  if (!to) return take(dialer_.connect_failed("not a valid address", time()));
  if (!route_.is_proxied) start_tls();
  first_connect_at_ = std::min(first_connect_at_, time());
  stream_.async_connect(
      *to, options_->stream,
      [self = shared_from_this(), attempt = ++attempt_](const io::status& outcome) {
        self->on_connected(attempt, outcome);
      },
      peer_);
}

void connection::on_connected(unsigned attempt, const io::status& failure) {
  if (attempt != attempt_ || session_.is_closed()) return;
  if (failure) {
    take(dialer_.connect_failed(failure.code.message(), time()));
  } else if (stream_.is_own_peer()) {
    stream_.close();
    take(dialer_.connect_failed("nothing is listening on this port (the socket connected to itself)", time()));
  } else {
    dialer_.accepted();
    owner_->on_accepted(*this);
    route_.is_proxied ? greet_proxy() : start_session();
  }
  run();
}

void connection::start_tls() {
  if (!options_->tls) return;
  error warning;
  stream_.protect_now(options_->tls->current(time(), warning), route_.advertised.host,
                      options_->stream.judge ? options_->stream.judge(peer_) : nullptr);
  if (certificate_rejection_) stream_.withhold_certificate();
  if (warning && options_->warn) options_->warn(warning);
}

/// Java and librdkafka show no certificate whose CA the broker does not name, so they can connect where certificates
/// are optional. Some brokers accept more CAs than they name, so this client tries with the certificate first.
void connection::connect_without_certificate() {
  certificate_rejection_ = stream_.tls_failure();
  stream_.reset();
  write_failure_ = {};
  login_ = session_.start_over();
  take(dialer_.again(time()));
  run();
}

void connection::start_session() {
  dialer_.connected();
  session_.opened(time(), std::move(login_));
  handshake_event_ = event::accepted{!route_.is_proxied && time() - first_connect_at_ >= first_retransmission};
  read();
}

void connection::send(request what) {
  session_.send(std::move(what), time());
  schedule();
}

void connection::close(const error& why) {
  recall();
  if (!session_.was_ready()) stream_.abandon();
  session_.close(why);
  shut();
  schedule();
}

void connection::detach() {
  owner_ = nullptr;
  session_.close({});
  shut();
}

/// Ends all pending operations at once, as cancelled.
void connection::shut() {
  recall();
  if (look_up_ != 0 && names_) names_->cancel(look_up_);
  look_up_ = 0;
  names_ = nullptr;
  stream_.close();
  timer_->cancel();
  timer_at_ = never;
}

/// As after any lost connection, the requests are sent again.
void connection::close_for_lack_of_memory() {
  close(error_parts::about(route_.name(), {client_errc::connection_lost, "out of memory for a response"}));
}

void connection::read() try {
  if (session_.is_closed()) return;
  KAFKA_ASSERT(!is_lent(), "a read begins only while the stream is here");
  is_reading_ = true;
  const std::size_t missing = session_.missing_bytes();
  if (is_worth_a_job(missing)) return wait_for_much();
  stream_.expect(missing);
  // One TLS record shows the size of a response, and a worker can decrypt the others.
  const std::size_t limit = missing == 0 && is_under_load(0) ? stream::tls_record_max : SIZE_MAX;
  const std::span<std::byte> into = socks_ ? socks_->prepare() : session_.prepare();
  stream_.async_receive(into, limit, [self = shared_from_this(), into](const io::status& failure, std::size_t count) {
    self->on_received({into, {count, failure}});
  });
} catch (const std::bad_alloc&) {
  close_for_lack_of_memory();
}

void connection::on_received(const received& what) {
  if (is_lent()) {
    held_ = what;
    return;
  }
  is_reading_ = false;
  on_read(stream_.finish_read(what.into, what.result));
}

void connection::commit(std::size_t bytes) {
  if (bytes == 0) return;
  if (options_->workers) options_->workers->count(bytes);
  session_.commit(bytes, time());
}

void connection::on_read(const transfer& plain) {
  if (session_.is_closed()) return;
  const io::status& failure = plain.failure;
  std::size_t count = plain.bytes;
  if (socks_) return on_proxy_read(failure, count);
  if (!session_.was_ready()) handshake_event_ = event::progress{};
  commit(count);
  while (count != 0 && stream_.is_protected() && !session_.is_closed()) {
    try {
      count = stream_.read_on(session_.prepare());
    } catch (const std::bad_alloc&) {
      return close_for_lack_of_memory();
    }
    commit(count);
  }
  // Without a login, the certificate is the client's identity.
  const bool is_optional = options_->login || options_->may_be_anonymous;
  if (is_optional && stream_.is_over() && stream_.tls()->was_unlisted_certificate_rejected())
    return connect_without_certificate();
  // A failed write has a more precise reason than the end of the stream that follows it.
  if (failure || stream_.is_over()) on_lost(write_failure_ ? write_failure_ : failure);
  run();
  if (owner_ && !is_reading_) read();
}

void connection::on_lost(const io::status& reason) {
  if (error why = stream_.tls_failure()) {
    // The broker requires a certificate, so the trouble is the one that it has rejected.
    if (certificate_rejection_ && error_parts::remedy_of(why) == remedy::keystore) why = certificate_rejection_;
    session_.close(error_parts::about(route_.name(), why), why.retriable() ? refusal::none : refusal::protection);
  } else if (const error early = stream_.ended_early()) {
    session_.lost_early(early);
  } else {
    session_.lost(reason.code, time());
  }
}

/// Writes as much as possible without waiting. Waits only when the socket takes no more.
void connection::flush() {
  if (is_lent()) return;
  if (socks_) return write_to_proxy();
  if (!session_.was_opened()) return;  // TLS has its greeting ready before the transport is connected
  // If TLS had no memory for what it writes, no read would report that.
  if (stream_.is_over() && stream_.tls_failure()) on_lost({});
  while (!waiting_for_room_ && !write_failure_ && (session_.wants_write() || stream_.wants_write())) {
    const std::size_t count = stream_.is_writing() ? 0 : session_.gather(pieces_);
    const auto pieces = std::span(pieces_).first(count);
    const std::size_t bytes = size_of(pieces);
    if (options_->workers && lend_write(count, bytes)) return;
    io::status failure;
    const std::size_t taken = stream_.write_now(pieces, failure);
    if (options_->workers) options_->workers->count(taken);
    if (!stream_.is_writing()) session_.written(taken, time());
    if (failure.outcome == io::outcome::would_block) return wait_for_room();
    if (failure) return on_write_failure(failure);
    if (taken < bytes) return wait_for_room();
  }
}

void connection::wait_for_room() {
  if (stream_.waits_for_peer()) return;
  waiting_for_room_ = true;
  stream_.async_wait_for_room([self = shared_from_this()](const io::status& failure) {
    self->waiting_for_room_ = false;
    if (self->session_.is_closed()) return;
    if (failure && failure.outcome != io::outcome::cancelled) self->on_write_failure(failure);
    self->run();
  });
}

/// The last bytes of the peer may still be unread: a response, or the reason why it refuses the connection. So the end
/// is reported by the read, which fails soon, too.
void connection::on_write_failure(const io::status& failure) {
  write_failure_ = failure;
  if (failure.outcome != io::outcome::reset) session_.lost(failure.code, time());
}

void connection::log_in_again() {
  const host_port& broker = route_.advertised;
  options_->login({broker.host, broker.port, login_expires_},
                  [self = shared_from_this()](const error& why, login_attempt login) {
                    if (why) {
                      self->session_.renewal_failed(why);
                    } else {
                      self->login_expires_ = login.expires;
                      self->session_.log_in(std::move(login), self->time());
                    }
                    self->schedule();
                  });
}

/// The owner is never called from inside a call to this class. Its calls and the writes wait for the executor, so that
/// the requests of one step are sent together.
void connection::schedule() {
  if (scheduled_ || running_ || !owner_) return;
  scheduled_ = true;
  if (owner_->collect(*this)) return;
  executor_->post([self = shared_from_this()] { self->run_held(); });
}

void connection::run_held() {
  scheduled_ = false;
  run();
}

void connection::run() {
  if (!owner_) return;
  const auto self = shared_from_this();
  time_ = time();
  running_ = true;
  // If one job follows another, the timer never finds the stream here.
  if (loan_ && !is_lent() && time_ >= session_.deadline()) tick_session(time_);
  deliver();
  if (owner_) flush();
  running_ = false;
  if (!owner_) return;
  if (session_.is_closed()) shut();
  if (session_.has_event()) schedule();
  arm_timer();
}

/// The owner may detach or destroy the connection during a call.
void connection::deliver() {
  connection_event event;
  if (handshake_event_ && !session_.was_ready() && !session_.is_closed())
    owner_->on_event(id_, event = *handshake_event_);
  handshake_event_.reset();
  while (owner_ && session_.next(event)) {
    if (std::holds_alternative<event::login_wanted>(event)) {
      log_in_again();
      continue;
    }
    if (auto* begun = std::get_if<event::ready>(&event)) {
      begun->socket = stream_.descriptor();
      if (certificate_rejection_ && options_->warn)
        options_->warn(certificate_rejection_.with_context(route_.name() + ": connected without a client certificate"));
    }
    if (auto* end = std::get_if<event::closed>(&event)) {
      end->why = route_.explained(end->why);
      if (end->why && !session_.was_ready()) {
        dialer_.disappointed(error_parts::without_subject(end->why).cause());
        // The next attempt begins with another address, so a client that fails fast must not give up yet.
        if (end->refused == refusal::none && dialer_.has_other_address()) {
          end->refused = refusal::passing;
          if (!route_.is_proxied) dialer_.leave_to_next(end->why);
        }
      }
      shut();
      if (owner_->replace(*this)) return detach();
    }
    owner_->on_event(id_, event);
  }
}

void connection::arm_timer() {
  steady_time wanted = std::min({dialer_.deadline(), dialer_.overlap_at(), session_.deadline()});
  if (is_lent()) wanted = wanted > time() ? std::min(wanted, check_loan_at_) : check_loan_at_;
  if (session_.is_closed() || wanted >= timer_at_) return;
  timer_at_ = wanted;
  timer_->wait_until(wanted, [self = shared_from_this()](bool cancelled) {
    if (!cancelled) self->on_timer();
  });
}

void connection::on_timer() {
  if (session_.is_closed()) return;
  timer_at_ = never;
  const steady_time woken = time();
  if (is_lent()) return check_loan(woken);
  if (socks_) {
    if (woken >= dialer_.deadline()) on_proxy_timeout();
  } else if (const auto step = dialer_.tick(woken)) {
    ++attempt_;
    stream_.close();
    take(*step);
  }
  tick_session(woken);
  if (auto next = session_.is_closed() ? std::nullopt : dialer_.overlap(woken))
    owner_->on_overdue(*this, std::move(*next));
  run();
}

void connection::tick_session(steady_time now) {
  session_.tick(now, session_.requests() != 0 ? stream_.backlog() : transport_backlog{});
}

}  // namespace kafka::net
