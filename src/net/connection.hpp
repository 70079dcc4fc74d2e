// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <variant>

#include "base/process.hpp"
#include "io/executor.hpp"
#include "net/connection_event.hpp"
#include "net/connection_pool.hpp"
#include "net/dialer.hpp"
#include "net/handshake.hpp"
#include "net/request.hpp"
#include "net/resolver.hpp"
#include "net/route.hpp"
#include "net/session.hpp"
#include "net/socks_exchange.hpp"
#include "net/stream.hpp"
#include "net/stream_loan.hpp"

namespace kafka::net {

/// State that all connections to one host and port share, including later ones.
struct endpoint_memory {
  handshake_memory handshake;
  dial_memory dial;
};

class connection;

/// The receiver of a connection's events: the pool.
class connection_owner : public connection_observer {
 public:
  /// The connection has something to write or to report. Returns true if the owner will soon call run_held().
  virtual bool collect(connection& due) = 0;
  /// No host has accepted the connection, so a further attempt with this dialer is due.
  virtual void on_overdue(connection& /*slow*/, dialer&& /*next*/) {}
  /// TCP has connected.
  virtual void on_accepted(connection& /*first*/) {}
  /// The connection has ended. Returns true if another attempt continues in its place, so that nothing is reported.
  virtual bool replace(connection& /*ended*/) { return false; }

 protected:
  ~connection_owner() = default;
};

/// Moves the bytes of one session and passes it the time; makes no decisions. Pending operations keep the connection
/// alive, so that the bytes they use stay valid.
class connection : public std::enable_shared_from_this<connection> {
 public:
  connection(const io::executor_ptr& executor, std::shared_ptr<const connection_options> options,
             std::shared_ptr<endpoint_memory> memory, connection_id id, const std::string& host, std::int32_t port,
             broker_identity meant);
  /// A further attempt for the same connection.
  connection(const connection& first, dialer next);

  /// `owner` receives the events, never during this call, until detach(). Both arguments must live until then.
  void open(connection_owner& owner, resolver& names);
  void send(request what);
  [[nodiscard]] bool take_back(request_id id) { return session_.take_back(id); }
  void postpone(std::chrono::milliseconds by) noexcept { session_.postpone(by); }
  /// This and detach() wait for a worker that has begun a job; see stream_loan.
  void close(const error& why);
  /// Closes the socket. Nothing is reported afterwards.
  void detach();
  /// Whether it is connected and has no unanswered request.
  [[nodiscard]] bool is_idle() const noexcept { return session_.is_ready() && session_.requests() == 0 && !is_lent(); }
  [[nodiscard]] connection_id id() const noexcept { return id_; }
  [[nodiscard]] bool is_continued_by(const connection& other) const noexcept {
    return dialer_.is_continued_by(other.dialer_);
  }
  /// For observers. Both keep their last state after the connection has ended.
  [[nodiscard]] const session& conversation() const noexcept { return session_; }
  [[nodiscard]] const stream& transport() const noexcept { return stream_; }
  /// Does the work for which the owner collected this connection.
  void run_held();

 private:
  enum class purpose : std::uint8_t { none, reading, writing };
  /// The two ways in which a pending read ends.
  struct received {
    std::span<std::byte> into;
    transfer result;
  };
  struct readable {};

  void look_up();
  void take(const dialer::step& step);
  void connect(const std::string& address);
  void on_connected(unsigned attempt, const io::status& failure);
  void start_tls();
  void start_session();
  void connect_without_certificate();
  void read();
  void on_received(const received& what);
  void on_read(const transfer& plain);
  void commit(std::size_t bytes);
  void close_for_lack_of_memory();
  void flush();
  void wait_for_room();
  void log_in_again();
  /// Reports the end of the transport to the session: with TLS's reason if there is one, otherwise with `reason`.
  void on_lost(const io::status& reason);
  void on_write_failure(const io::status& failure);

  // In connection_proxy.cpp.
  void greet_proxy();
  void write_to_proxy();
  void on_proxy_read(const io::status& failure, std::size_t count);
  void on_proxy_timeout();
  /// Acts on the state of the exchange: reads on, starts the session, or closes it.
  void follow_proxy();

  // In connection_workers.cpp.
  [[nodiscard]] bool is_lent() const noexcept { return lent_for_ != purpose::none; }
  [[nodiscard]] bool is_under_load(std::size_t about_to_move) const;
  [[nodiscard]] bool is_worth_a_job(std::size_t bytes) const;
  void wait_for_much();
  void on_readable();
  /// For the `bytes` that were gathered into this many `pieces`. False if the caller has to write them.
  [[nodiscard]] bool lend_write(std::size_t pieces, std::size_t bytes);
  [[nodiscard]] bool lend(const stream_loan::job& what);
  void on_job_done();
  void check_loan(steady_time now);
  void resume();
  void recall();
  void leave_to_parent() noexcept;
  void report_written(std::size_t bytes);

  [[nodiscard]] steady_time time() const;
  void schedule();
  void run();
  void deliver();
  void shut();
  void arm_timer();
  void on_timer();
  void tick_session(steady_time now);

  io::executor_ptr executor_;
  std::shared_ptr<const connection_options> options_;
  std::shared_ptr<endpoint_memory> memory_;
  connection_id id_;
  route route_;
  std::string peer_;  // the advertised address
  broker_identity meant_;
  process_origin origin_;
  connection_owner* owner_ = nullptr;
  resolver* names_ = nullptr;
  resolver::ticket look_up_ = 0;

  dialer dialer_;
  std::unique_ptr<socks_exchange> socks_;  // until the proxy has connected to the broker
  session session_;
  stream stream_;
  std::unique_ptr<io::timer> timer_;
  steady_time timer_at_ = never;
  unsigned attempt_ = 0;                             // distinguishes the current connect from one that timed out
  steady_time first_connect_at_ = never;             // of all sockets for this connection
  std::optional<connection_event> handshake_event_;  // not yet reported
  bool is_reading_ = false;                          // a read is pending, or its end is held
  bool waiting_for_room_ = false;
  bool scheduled_ = false;
  bool running_ = false;
  steady_time time_{};  // of the present or last run()
  io::status write_failure_;
  error certificate_rejection_;  // of the first transport; the second one shows no certificate

  login_attempt login_;  // until the transport is connected
  std::chrono::system_clock::time_point login_expires_{};
  std::array<std::span<const std::byte>, stream::pieces_max> pieces_;

  purpose lent_for_ = purpose::none;
  std::variant<std::monostate, received, readable> held_;  // how the read has ended while the stream was lent
  steady_time check_loan_at_ = never;
  steady_time without_workers_until_{};  // after none has come in time
  std::unique_ptr<stream_loan> loan_;    // from the first job on; last, because its destructor waits for the worker
};

}  // namespace kafka::net
