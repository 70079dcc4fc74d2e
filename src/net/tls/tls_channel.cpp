// SPDX-License-Identifier: Apache-2.0
#include "net/tls/tls_channel.hpp"

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <climits>
#include <cstring>
#include <exception>
#include <new>
#include <string_view>
#include <utility>

#include "base/buffer_pool.hpp"
#include "base/error_parts.hpp"
#include "base/process.hpp"
#include "net/tls/byte_queue.hpp"
#include "net/tls/certificates.hpp"
#include "net/tls/openssl_objects.hpp"
#include "net/tls/plain_reader.hpp"
#include "net/tls/revocation_lists.hpp"
#include "net/tls/tls_failure.hpp"
#include "net/tls/tls_library.hpp"

namespace kafka::net {

namespace {

/// An upper limit for the overhead of a TLS record.
constexpr std::size_t record_overhead = 128;
constexpr std::size_t outgoing_bytes = 256U << 10U;
/// The size of a read from the socket adapts to recent reads, within these limits.
constexpr std::size_t incoming_bytes_min = 16U << 10U;
constexpr std::size_t incoming_bytes_max = 256U << 10U;
/// Enough bytes to distinguish TLS from anything else, and to show them in an error.
constexpr std::size_t greeting_bytes = 8;

/// The pool for the buffers of all TLS connections. The whole process shares it, so that a connection without traffic
/// holds almost no memory. It is never destroyed, because threads may outlive main(). A forked child has its own,
/// because a thread of the parent may have held the lock of the pool during the fork.
buffer_pool& buffers() {
  struct channel_buffers {
    buffer_pool pool{4U << 20U};
  };
  return per_process<channel_buffers>().pool;
}

/// Clears OpenSSL's error queue, which belongs to the thread and may contain errors from the application's own calls.
/// Checks first, because that is cheaper than clearing an empty queue.
void forget_errors() noexcept {
  if (ERR_peek_error() != 0) ERR_clear_error();
}

int as_int(std::size_t size) noexcept {
  return static_cast<int>(std::min<std::size_t>(size, INT_MAX));
}

/// Whether the server has named the CAs that it accepts, and none of them has issued a certificate of our chain.
bool has_unlisted_certificate(SSL* connection) noexcept {
  const X509* const own = SSL_get_certificate(connection);
  const STACK_OF(X509_NAME)* const accepted = SSL_get_client_CA_list(connection);
  if (!own || sk_X509_NAME_num(accepted) <= 0) return false;
  STACK_OF(X509)* chain = nullptr;
  SSL_get0_chain_certs(connection, &chain);
  for (openssl_size at = 0; at < sk_X509_NAME_num(accepted); ++at) {
    const X509_NAME* const name = sk_X509_NAME_value(accepted, at);
    if (X509_NAME_cmp(name, X509_get_issuer_name(own)) == 0) return false;
    for (openssl_size link = 0; link < sk_X509_num(chain); ++link) {
      if (X509_NAME_cmp(name, X509_get_issuer_name(sk_X509_value(chain, link))) == 0) return false;
    }
  }
  return true;
}

}  // namespace

struct tls_channel::state {
  state(std::shared_ptr<const tls_context> shared, const std::string* connected_to);

  void check_host();
  [[nodiscard]] bool shake_hands();
  /// Handles an OpenSSL call that returned the unsuccessful `result`. Does nothing if the call only has to wait for IO,
  /// sets `is_ended` if the peer has closed the TLS connection, and otherwise sets `failure`.
  void look_into(int result);
  [[nodiscard]] bool is_over() const noexcept { return is_ended || is_closed || failure; }

  [[nodiscard]] tls_peer peer() const noexcept { return is_server ? tls_peer::client : context->peer(); }
  [[nodiscard]] tls_progress progress() const {
    return {connection.get(), peer(), is_ready, was_asked, was_accepted, objection};
  }

  static const BIO_METHOD* transport();
  static int write_bytes(BIO* bio, const char* from, int count) noexcept;
  static int read_bytes(BIO* bio, char* to, int count) noexcept;
  static int verified(int is_good, X509_STORE_CTX* check) noexcept;

  std::shared_ptr<const tls_context> context;
  std::string host;
  certificate_judge judge;
  bool is_server;
  bool is_ready = false;
  bool is_ended = false;
  bool is_closed = false;
  bool was_asked = false;     // the server has requested a client certificate
  bool was_accepted = false;  // the peer has sent application data, so it has no objection to our certificate
  bool is_unlisted = false;   // the server has named the CAs that it accepts, and ours is not among them
  error failure;
  /// What is wrong with the peer's certificate, and the chain that the peer sent, as PEM. Both are saved during the
  /// verification, because OpenSSL does not keep them after a failed handshake.
  error objection;
  std::string refused_chain;
  std::string greeting;
  byte_queue incoming{buffers()};
  std::size_t incoming_wanted = incoming_bytes_min;
  byte_queue outgoing{buffers()};
  /// The last member, so that it is destroyed first: OpenSSL may still write to `outgoing` while it frees the
  /// connection.
  owned_connection connection;
};

tls_channel::state::state(std::shared_ptr<const tls_context> shared, const std::string* connected_to)
    : context(std::move(shared)),
      host(connected_to ? *connected_to : std::string()),
      is_server(!connected_to),
      connection(SSL_new(context->native())) {
  BIO* const bio = connection ? BIO_new(transport()) : nullptr;
  if (!bio) throw std::bad_alloc();
  BIO_set_data(bio, this);
  BIO_set_init(bio, 1);
  SSL_set_bio(connection.get(), bio, bio);
  SSL_set_app_data(connection.get(), this);
  if (is_server) {
    SSL_set_accept_state(connection.get());
    SSL_set_verify(connection.get(), SSL_CTX_get_verify_mode(context->native()), &verified);
  } else {
    SSL_set_connect_state(connection.get());
    SSL_set_verify(connection.get(), context->checks_certificate() ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, &verified);
    SSL_set_cert_cb(
        connection.get(),
        [](SSL* asked, void* self) {
          static_cast<state*>(self)->was_asked = true;
          static_cast<state*>(self)->is_unlisted = has_unlisted_certificate(asked);
          return 1;
        },
        this);
    check_host();
  }
}

void tls_channel::state::check_host() {
  // A name may end with a dot. Certificates and brokers use it without the dot.
  if (host.ends_with('.')) host.pop_back();
  X509_VERIFY_PARAM* const rules = SSL_get0_param(connection.get());
  // The zone of an IPv6 address, as in fe80::1%eth0, has a meaning only on this machine, so it is left out of the
  // address that the certificate must match.
  const std::string address = host.substr(0, host.find('%'));
  ASN1_OCTET_STRING* const parsed = a2i_IPADDRESS(address.c_str());
  const bool is_address = parsed != nullptr;
  ASN1_OCTET_STRING_free(parsed);
  bool is_usable = !host.empty();
  if (is_address) {
    if (context->checks_host_name()) is_usable = X509_VERIFY_PARAM_set1_ip_asc(rules, address.c_str()) == 1;
  } else {
    is_usable = is_usable && SSL_set_tlsext_host_name(connection.get(), host.c_str()) == 1;
    // `is_usable` is false for an empty name, with which X509_VERIFY_PARAM_set1_host() would switch the check off.
    if (is_usable && context->checks_host_name()) {
      is_usable = X509_VERIFY_PARAM_set1_host(rules, host.c_str(), host.size()) == 1;
    }
  }
  if (!is_usable)
    failure = {client_errc::invalid_argument, "cannot verify a certificate for the invalid host name \"" + host + "\""};
}

const BIO_METHOD* tls_channel::state::transport() {
  static BIO_METHOD* const method = [] {
    BIO_METHOD* const made = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "kafka connection");
    if (!made) throw std::bad_alloc();
    BIO_meth_set_write(made, &write_bytes);
    BIO_meth_set_read(made, &read_bytes);
    BIO_meth_set_ctrl(made, [](BIO*, int command, long, void*) -> long { return command == BIO_CTRL_FLUSH ? 1 : 0; });
    return made;
  }();
  return method;
}

int tls_channel::state::write_bytes(BIO* bio, const char* from, int count) noexcept try {
  auto& self = *static_cast<state*>(BIO_get_data(bio));
  const auto size = static_cast<std::size_t>(count);
  const bool is_new = self.outgoing.capacity() == 0;
  std::memcpy(self.outgoing.room(is_new ? std::max(size, outgoing_bytes) : size).data(), from, size);
  self.outgoing.added(size);
  return count;
} catch (const std::bad_alloc&) {
  return -1;
}

int tls_channel::state::read_bytes(BIO* bio, char* to, int count) noexcept {
  auto& self = *static_cast<state*>(BIO_get_data(bio));
  BIO_clear_retry_flags(bio);
  const auto waiting = self.incoming.content();
  if (waiting.empty()) {
    BIO_set_retry_read(bio);
    return -1;
  }
  const std::size_t size = std::min(waiting.size(), static_cast<std::size_t>(count));
  std::memcpy(to, waiting.data(), size);
  self.incoming.taken(size);
  return static_cast<int>(size);
}

int tls_channel::state::verified(int is_good, X509_STORE_CTX* check) noexcept try {
  const auto* const connection =
      static_cast<const SSL*>(X509_STORE_CTX_get_ex_data(check, SSL_get_ex_data_X509_STORE_CTX_idx()));
  auto& self = *static_cast<state*>(SSL_get_app_data(connection));
  // A bad signature leaves errors in OpenSSL's queue. Clear them, or they would be reported in place of the
  // verification result.
  if (!is_good) ERR_clear_error();
  // Only the peer's own certificate must be covered by a usable revocation list. A CA's certificate (depth above 0) is
  // accepted without such a list, but still rejected if a list revokes it.
  if (!is_good && X509_STORE_CTX_get_error_depth(check) > 0 && lacks_revocation_list(X509_STORE_CTX_get_error(check))) {
    X509_STORE_CTX_set_error(check, X509_V_OK);
    return 1;
  }
  const std::string weakness = is_good ? unchecked_weakness(*check) : "";
  if (!weakness.empty()) {
    X509_STORE_CTX_set_error(check, X509_V_ERR_APPLICATION_VERIFICATION);
    is_good = 0;
  }
  X509* const current = X509_STORE_CTX_get_current_cert(check);
  X509* const shown = current ? current : X509_STORE_CTX_get0_cert(check);
  if (self.judge && shown) {
    const owned_bio der = writing();
    int finding = X509_STORE_CTX_get_error(check);
    if (i2d_X509_bio(der.get(), shown) != 1) return 0;
    if (error refused = self.judge(written(*der), X509_STORE_CTX_get_error_depth(check), finding)) {
      self.objection = std::move(refused);
      if (finding == X509_V_OK) finding = X509_V_ERR_APPLICATION_VERIFICATION;
    }
    X509_STORE_CTX_set_error(check, finding);
    is_good = finding == X509_V_OK;
  }
  if (is_good) return is_good;
  if (!self.objection && shown) {
    self.objection = explain({X509_STORE_CTX_get_error(check), shown, self.host, std::chrono::system_clock::now(),
                              self.peer(), current_revocation_list(*check)});
    if (!weakness.empty()) {
      const std::string owner = self.is_server ? "the client's certificate" : "the certificate of " + self.host;
      self.objection = {client_errc::authentication_failed,
                        owner + " was rejected: " + weakness + " (\"" + subject_of(*shown) + "\")"};
    }
    const STACK_OF(X509)* const chain = X509_STORE_CTX_get0_untrusted(check);
    for (openssl_size at = 0; at < sk_X509_num(chain); ++at) append_pem(self.refused_chain, *sk_X509_value(chain, at));
  }
  return is_good;
} catch (const std::exception&) {
  return 0;
}

bool tls_channel::state::shake_hands() {
  if (!is_tls_greeting(greeting)) {
    failure = explain_greeting(progress(), greeting);
    // A server responds with the TLS alert internal_error, as a Kafka broker does. Plaintext clients recognize from it
    // that the port uses TLS.
    constexpr std::string_view internal_error("\x15\x03\x03\x00\x02\x02\x50", 7);
    if (is_server) BIO_write(SSL_get_wbio(connection.get()), internal_error.data(), internal_error.size());
    return false;
  }
  forget_errors();
  const int result = SSL_do_handshake(connection.get());
  if (result != 1) look_into(result);
  is_ready = result == 1;
  return is_ready;
}

void tls_channel::state::look_into(int result) {
  switch (SSL_get_error(connection.get(), result)) {
    case SSL_ERROR_WANT_READ:
    case SSL_ERROR_WANT_WRITE:
      return;
    case SSL_ERROR_ZERO_RETURN:
      is_ended = true;
      return;
    default:
      failure = explain_tls_failure(progress(), ERR_peek_error());
      forget_errors();
  }
}

tls_channel::tls_channel(std::shared_ptr<const tls_context> context, const std::string& host)
    : state_(std::make_unique<state>(std::move(context), &host)) {}

tls_channel::tls_channel(std::shared_ptr<const tls_context> context)
    : state_(std::make_unique<state>(std::move(context), nullptr)) {}

tls_channel::~tls_channel() = default;

void tls_channel::start(certificate_judge judge) {
  state_->judge = std::move(judge);
  if (!state_->is_over() && !state_->is_ready) static_cast<void>(state_->shake_hands());
}

void tls_channel::withhold_certificate() noexcept {
  SSL_certs_clear(state_->connection.get());
}

std::size_t tls_channel::encrypt(std::span<const std::span<const std::byte>> pieces) {
  state& self = *state_;
  if (!self.is_ready || self.is_over()) return 0;
  std::array<std::byte, tls_record_bytes> together;  // not initialised: it costs as much as encrypting a small request
  std::size_t taken = 0;
  for (plain_reader plain(pieces); !plain.empty();) {
    const std::size_t room = self.outgoing.capacity() == 0 ? outgoing_bytes : self.outgoing.free_bytes();
    const std::size_t records = room / (tls_record_bytes + record_overhead);
    if (records == 0) break;
    const auto next = plain.next(records, together);
    forget_errors();
    const int result = SSL_write(self.connection.get(), next.data(), as_int(next.size()));
    if (result <= 0) {
      self.look_into(result);
      break;
    }
    const auto written = static_cast<std::size_t>(result);
    plain.skip(written);
    taken += written;
  }
  return taken;
}

std::span<const std::byte> tls_channel::outgoing() const noexcept {
  return state_->outgoing.content();
}

void tls_channel::sent(std::size_t count) noexcept {
  state_->outgoing.taken(count);
  if (state_->outgoing.empty()) state_->outgoing.release();
}

void tls_channel::expect(std::size_t count) noexcept {
  if (count >= incoming_bytes_max) state_->incoming_wanted = incoming_bytes_max;
}

std::span<std::byte> tls_channel::prepare() {
  state& self = *state_;
  if (self.incoming.empty() && self.incoming.capacity() != self.incoming_wanted) self.incoming.release();
  if (self.incoming.empty()) return self.incoming.room(self.incoming_wanted);
  // The buffered bytes are less than one TLS record. Moving them to the front of the buffer is cheaper than a small
  // read into the space after them.
  const std::size_t behind = self.incoming.capacity() - self.incoming.content().size();
  return self.incoming.room(std::max(behind, incoming_bytes_min));
}

void tls_channel::commit(std::size_t count) noexcept {
  state& self = *state_;
  if (count >= self.incoming_wanted) {
    self.incoming_wanted = std::min(self.incoming_wanted * 2, incoming_bytes_max);
  } else if (count < self.incoming_wanted / 4) {
    self.incoming_wanted = std::max(self.incoming_wanted / 2, incoming_bytes_min);
  }
  self.incoming.added(count);
  if (self.greeting.size() < 2) {
    const auto received = self.incoming.content();
    const auto start =
        received.last(std::min(count, received.size())).first(std::min({count, received.size(), greeting_bytes}));
    self.greeting.append(reinterpret_cast<const char*>(start.data()), start.size());
  }
}

std::size_t tls_channel::decrypt(std::span<std::byte> into) {
  state& self = *state_;
  if (self.is_ended || self.failure) return 0;
  if (!self.is_ready && !self.shake_hands()) return 0;
  std::size_t total = 0;
  while (total < into.size() && (!self.incoming.empty() || SSL_pending(self.connection.get()) > 0)) {
    forget_errors();
    const int result = SSL_read(self.connection.get(), into.data() + total, as_int(into.size() - total));
    if (result <= 0) {
      self.look_into(result);
      break;
    }
    total += static_cast<std::size_t>(result);
  }
  if (total != 0) self.was_accepted = true;
  return total;
}

bool tls_channel::is_ready() const noexcept {
  return state_->is_ready;
}
bool tls_channel::is_ended() const noexcept {
  return state_->is_ended;
}
const error& tls_channel::failure() const noexcept {
  return state_->failure;
}

error tls_channel::ended_early() const {
  if (state_->failure) return state_->failure;
  const std::string who(name_of(state_->peer()));
  if (!state_->greeting.empty())
    return {client_errc::connection_lost, who + " closed the connection during the TLS handshake"};
  return error_parts::mended_by(
      remedy::protocol,
      {client_errc::connection_lost, who + " closed the connection without responding to the TLS handshake: this is "
                                           "probably a plaintext port, or a port forward whose target is down"},
      " (" + setting_for(state_->peer(), "security.protocol") + ")");
}

bool tls_channel::was_unlisted_certificate_rejected() const noexcept {
  return state_->is_unlisted && error_parts::remedy_of(state_->failure) == remedy::own_certificate;
}

void tls_channel::close() {
  if (state_->is_ready && !state_->is_closed && !state_->failure) {
    forget_errors();
    SSL_shutdown(state_->connection.get());
    forget_errors();
  }
  state_->is_closed = true;
}

std::string tls_channel::description() const {
  if (!state_->is_ready) return "";
  const SSL* const connection = state_->connection.get();
  return std::string(SSL_get_version(connection)) + " " + SSL_get_cipher_name(connection);
}

std::string tls_channel::peer_chain_pem() const {
  if (!state_->refused_chain.empty()) return state_->refused_chain;
  std::string text;
  SSL* const connection = state_->connection.get();
  // On a server, OpenSSL's list does not contain the client's own certificate.
  if (state_->is_server) {
    if (const owned_certificate own{SSL_get_peer_certificate(connection)}) append_pem(text, *own);
  }
  const STACK_OF(X509)* const chain = SSL_get_peer_cert_chain(connection);
  for (openssl_size at = 0; at < sk_X509_num(chain); ++at) append_pem(text, *sk_X509_value(chain, at));
  return text;
}

std::string tls_channel::client_subject() const {
  const owned_certificate own{state_->is_server ? SSL_get_peer_certificate(state_->connection.get()) : nullptr};
  return own ? subject_of(*own) : "";
}

}  // namespace kafka::net
