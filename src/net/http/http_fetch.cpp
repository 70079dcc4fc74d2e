// SPDX-License-Identifier: Apache-2.0
#include "net/http/http_fetch.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/error_parts.hpp"
#include "net/dialer.hpp"
#include "net/resolver.hpp"
#include "net/stream.hpp"

namespace kafka::net {

namespace {

/// One HTTP request and its response, without retries. Pending operations keep it alive; cancel() drops the callback.
class attempt : public std::enable_shared_from_this<attempt> {
 public:
  attempt(const io::executor_ptr& executor, std::shared_ptr<const http_fetch_options> options, http_request request,
          std::optional<http_proxy> proxy, http_fetched done)
      : executor_(executor),
        options_(std::move(options)),
        request_(std::move(request)),
        proxy_(std::move(proxy)),
        done_(std::move(done)),
        names_(executor, options_->resolve),
        dialer_({.peer = proxy_ ? proxy_->name : peer_of(request_.url),
                 .connect_timeout = options_->connect_timeout,
                 .connect_timeout_max = options_->connect_timeout,
                 .resolve_timeout = options_->connect_timeout},
                memory_),
        stream_(executor),
        timer_(executor->make_timer()),
        answer_(request_.peer, request_.url.is_secure, request_.response_mib_max) {
    if (!proxy_) return;
    if (request_.url.is_secure) {
      begin_.emplace(connect_request(*proxy_, request_.url));
      answer_ = http_answer(proxy_->name, true);
      answer_.expect_no_body();
    } else {
      request_.text = request_through(*proxy_, request_);
      answer_ = http_answer(request_.peer + " via " + proxy_->name, true, request_.response_mib_max);
    }
  }

  /// Fails the request with `why`, without connecting.
  void refuse(const error& why) { finish(why); }

  void start() {
    dialer_.start(now());
    const std::string& host = next_hop().host;
    if (io::parse_endpoint(host)) {
      take(dialer_.resolved({{host}, {}}, now()));
    } else {
      look_up_ = names_.resolve(host, [self = shared_from_this()](const resolution& found) {
        if (self->done_) self->take(self->dialer_.resolved(found, now()));
      });
      arm(dialer_.deadline());
    }
  }

  void cancel() {
    done_ = nullptr;
    // The handler of a pending lookup would keep this object alive, perhaps for longer than the executor exists.
    names_.cancel(look_up_);
    stream_.close();
    timer_->cancel();
  }

 private:
  static steady_time now() { return std::chrono::steady_clock::now(); }
  static std::string peer_of(const http_url& url) { return url.host + ":" + std::to_string(url.port); }
  [[nodiscard]] const http_url& next_hop() const noexcept { return proxy_ ? proxy_->url : request_.url; }
  [[nodiscard]] std::chrono::milliseconds read_timeout() const noexcept {
    return std::min(options_->read_timeout, request_.read_timeout_max);
  }
  /// The bytes to send now: the CONNECT request until the tunnel through the proxy is open, otherwise the actual
  /// request.
  [[nodiscard]] std::string_view outgoing() const noexcept { return (begin_ ? *begin_ : request_.text).reveal(); }

  void finish(error why) {
    const http_fetched done = std::exchange(done_, nullptr);
    cancel();
    // Blame the proxy while it is the only peer: for an http URL, and for an https URL until the tunnel is open.
    if (proxy_ && (begin_ || !request_.url.is_secure)) why = error_parts::mended_by(remedy::proxy, why);
    // Posted, because the result may be known before http_fetch() returns.
    if (done) executor_->post([self = shared_from_this(), done, why] { done(why, self->answer_); });
  }

  void take(const dialer::step& step) {
    const auto* address = std::get_if<std::string>(&step);
    if (!address) return finish(std::get<error>(step));
    const auto to = io::parse_endpoint(*address, static_cast<std::uint16_t>(next_hop().port));
    if (!to) return take(dialer_.connect_failed("not a valid address", now()));
    error unused;  // if changed certificate files cannot be used, the previous ones stay in use
    if (request_.url.is_secure && !proxy_ && options_->tls)
      stream_.protect(options_->tls->current(now(), unused), request_.url.host);
    arm(dialer_.deadline());
    stream_.async_connect(*to, {}, [self = shared_from_this(), number = ++attempts_](const io::status& outcome) {
      if (self->done_ && number == self->attempts_) self->on_connected(outcome);
    });
  }

  void on_connected(const io::status& failure) {
    if (failure) return take(dialer_.connect_failed(failure.code.message(), now()));
    dialer_.connected();
    is_connected_ = true;
    arm(now() + read_timeout());
    write();
    read();
  }

  void write() {
    while (done_ && (written_ != outgoing().size() || stream_.wants_write())) {
      const std::string_view rest = outgoing().substr(written_);
      const auto piece = std::as_bytes(std::span(rest.data(), stream_.is_writing() ? 0 : rest.size()));
      io::status failure;
      written_ += stream_.write_now(std::span(&piece, 1), failure);
      if (failure.outcome == io::outcome::would_block) {
        if (stream_.waits_for_peer()) return;
        return stream_.async_wait_for_room([self = shared_from_this()](const io::status& ended) {
          if (!ended) self->write();
        });
      }
      if (failure) return;  // the pending read reports the reason for the failure
    }
  }

  void read() {
    stream_.async_read_some(input_, [self = shared_from_this()](const io::status& failure, std::size_t count) {
      if (self->done_) self->on_read(failure, count);
    });
  }

  void on_read(const io::status& failure, std::size_t count) {
    bool is_complete = false;
    while (count != 0 && !is_complete) {
      is_complete = answer_.received({reinterpret_cast<const char*>(input_.data()), count});
      if (!is_complete) count = stream_.read_on(input_);
    }
    if (!is_complete && failure) {
      const error broken = stream_.tls_failure();
      if (const error why = broken ? broken : stream_.ended_early()) {
        return finish(why.with_context(peer_of(request_.url)));
      }
      answer_.ended();
      is_complete = true;
    }
    // If the proxy has accepted CONNECT and the connection is still open, continue with TLS through the tunnel.
    if (is_complete && begin_ && answer_.is_good() && !failure) {
      protect();
    } else if (is_complete) {
      return finish(begin_ && !answer_.failure() ? answer_.refusal({}, std::chrono::system_clock::now())
                                                 : answer_.failure());
    }
    write();
    read();
  }

  /// Starts TLS with the server through the proxy's tunnel, and switches from CONNECT to the actual request.
  void protect() {
    begin_.reset();
    written_ = 0;
    answer_ = http_answer(request_.peer, true, request_.response_mib_max);
    error unused;
    if (options_->tls) stream_.protect_now(options_->tls->current(now(), unused), request_.url.host);
  }

  void arm(steady_time when) {
    timer_->wait_until(when, [self = shared_from_this()](bool cancelled) {
      if (!cancelled && self->done_) self->on_timer();
    });
  }

  void on_timer() {
    if (is_connected_) {
      const std::string_view who = begin_ ? "the proxy" : request_.role;
      return finish({client_errc::request_timed_out, (begin_ ? proxy_->name : peer_of(request_.url)) + ": " +
                                                         std::string(who) + " did not respond within " +
                                                         std::to_string(read_timeout().count()) + " ms"});
    }
    ++attempts_;
    stream_.close();
    if (const auto step = dialer_.tick(now())) take(*step);
  }

  io::executor_ptr executor_;
  std::shared_ptr<const http_fetch_options> options_;
  http_request request_;
  std::optional<http_proxy> proxy_;
  std::optional<secret> begin_;  // the CONNECT request, until the proxy has opened the tunnel
  http_fetched done_;            // null after finish() or cancel()
  resolver names_;
  resolver::ticket look_up_ = 0;
  dial_memory memory_;
  dialer dialer_;
  stream stream_;
  std::unique_ptr<io::timer> timer_;
  std::size_t written_ = 0;
  http_answer answer_;
  std::array<std::byte, 4096> input_{};
  unsigned attempts_ = 0;
  bool is_connected_ = false;
};

}  // namespace

std::string variable_of_process(const char* name) {
  const char* const value = std::getenv(name);
  return value ? value : "";
}

std::shared_ptr<void> http_fetch(const io::executor_ptr& executor,
                                 const std::shared_ptr<const http_fetch_options>& options, http_request request,
                                 http_fetched done) {
  std::optional<http_proxy> proxy;
  const error why = request.is_direct ? error() : find_proxy(request.url, options->variables, proxy);
  const auto made = std::make_shared<attempt>(executor, options, std::move(request), std::move(proxy), std::move(done));
  if (why) {
    made->refuse(error_parts::mended_by(remedy::proxy, why));
  } else {
    made->start();
  }
  return {made.get(), [made](void*) { made->cancel(); }};
}

}  // namespace kafka::net
