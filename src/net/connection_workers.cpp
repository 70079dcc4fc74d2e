// SPDX-License-Identifier: Apache-2.0
// How a connection lends its TLS stream to a worker. While the stream is lent:
//
// - No other read or write uses TLS. What the socket reports meanwhile is held until the job has ended.
// - The session accepts requests, and may be closed. It keeps the bytes of the job valid in both cases.
// - The session gets no tick, because it does not know what the job has moved.
// - The timer is armed, so no deadline depends on a worker's coming, and the executor does not run out of work.
#include <new>
#include <tuple>
#include <utility>

#include "base/assertion.hpp"
#include "net/connection.hpp"

namespace kafka::net {

namespace {

/// A worker is woken for a response when this much of it, or its end, has arrived.
constexpr std::size_t arrived_bytes_enough = tls_workers::job_bytes_max / 2;

}  // namespace

/// The time is that of the last run(), so that a small request pays for no further reading of the clock.
bool connection::is_under_load(std::size_t about_to_move) const {
  if (!options_->workers || !stream_.is_protected() || !session_.is_ready()) return false;
  return time_ >= without_workers_until_ && options_->workers->is_under_load(about_to_move, time_);
}

bool connection::is_worth_a_job(std::size_t bytes) const {
  return bytes >= tls_workers::job_bytes_min && is_under_load(bytes) && !stream_.is_over();
}

void connection::wait_for_much() {
  stream_.expect(session_.missing_bytes(), arrived_bytes_enough);
  // If the wait has failed, the read finds the reason.
  stream_.async_wait_for_bytes([self = shared_from_this()](const io::status&) { self->on_readable(); });
}

void connection::on_readable() try {
  if (session_.is_closed()) return;
  if (is_lent()) {
    held_ = readable{};
    return;
  }
  is_reading_ = false;
  const std::span<std::byte> into = session_.prepare();
  // Without a low-water mark, the socket is readable with any number of bytes.
  const bool is_much = system::has_receive_low_watermark || stream_.available() >= stream::wake_bytes_min;
  if (is_much && lend(stream_loan::read_job{into})) return arm_timer();
  on_read(stream_.read_much(stream_.descriptor(), into, arrived_bytes_enough));
} catch (const std::bad_alloc&) {
  close_for_lack_of_memory();
}

bool connection::lend_write(std::size_t pieces, std::size_t bytes) {
  if (!is_worth_a_job(bytes + stream_.writing_bytes())) return false;
  // A read can only begin while the stream is here.
  if (!is_reading_) read();
  if (session_.is_closed()) return true;
  if (stream_.is_writing()) pieces = session_.gather(pieces_);
  return lend(stream_loan::write_job{std::span(pieces_).first(pieces)});
}

bool connection::lend(const stream_loan::job& what) try {
  KAFKA_ASSERT(!is_lent(), "a stream has one job at a time");
  if (!loan_) {
    loan_ = std::make_unique<stream_loan>(stream_, *executor_, [weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->on_job_done();
    });
  }
  if (!loan_->offer(what, options_->workers->offer)) return false;
  lent_for_ = std::holds_alternative<stream_loan::read_job>(what) ? purpose::reading : purpose::writing;
  check_loan_at_ = time() + tls_workers::patience;
  return true;
} catch (const std::bad_alloc&) {
  return false;
}

void connection::on_job_done() {
  if (is_lent() && loan_->progress() == stream_loan::stage::done) resume();
}

void connection::check_loan(steady_time now) {
  const stream_loan::stage reached = loan_->progress();
  const bool is_late = now >= check_loan_at_;
  if (reached == stream_loan::stage::done) return resume();
  if (reached == stream_loan::stage::offered && (is_late || now >= session_.deadline())) {
    if (is_late) without_workers_until_ = now + tls_workers::patience;
    return resume();
  }
  if (is_late) check_loan_at_ = now + tls_workers::patience;
  arm_timer();
}

/// Takes the stream back, and does what had to wait for it.
void connection::resume() {
  const purpose was_for = std::exchange(lent_for_, purpose::none);
  const std::optional<transfer> result = loan_->take_back();
  if (session_.is_closed()) return run();
  if (!result) return close_for_lack_of_memory();
  if (was_for == purpose::reading) return on_read(*result);

  report_written(result->bytes);
  if (result->failure.outcome == io::outcome::would_block) {
    wait_for_room();
  } else if (result->failure) {
    on_write_failure(result->failure);
  }
  // The read comes first, or one write after another could keep it waiting.
  const auto held = std::exchange(held_, {});
  if (const auto* bytes = std::get_if<received>(&held)) on_received(*bytes);
  if (std::holds_alternative<readable>(held)) on_readable();
  run();
}

/// Before the stream is closed. What a job has read is dropped.
void connection::recall() {
  if (origin_.is_inherited()) return leave_to_parent();
  const purpose was_for = std::exchange(lent_for_, purpose::none);
  if (was_for == purpose::writing) {
    // So the session knows which requests the broker cannot have received.
    if (const std::optional<transfer> result = loan_->take_back()) report_written(result->bytes);
  }
  loan_.reset();
}

/// In a child process, which has no workers, and whose bytes would break the parent's TLS connection.
void connection::leave_to_parent() noexcept {
  std::ignore = loan_.release();  // its lock may be held for ever
  if (std::exchange(lent_for_, purpose::none) == purpose::none) return stream_.abandon();
  stream_.forsake();
}

void connection::report_written(std::size_t bytes) {
  options_->workers->count(bytes);
  session_.written(bytes, time());
  // The next bytes may be encrypted already. Gathering them keeps their requests, but no others, from being dropped.
  std::size_t covered = 0;
  for (std::size_t count = 1; covered < stream_.writing_bytes() && count <= pieces_.size(); ++count) {
    if (session_.gather(std::span(pieces_).first(count)) != count) return;  // the session is closed
    covered += pieces_[count - 1].size();
  }
}

}  // namespace kafka::net
