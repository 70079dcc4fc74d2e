// SPDX-License-Identifier: Apache-2.0
#include "client/loops/sequential/batch_calls.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/assertion.hpp"
#include "protocol/records/iteration_mark.hpp"

namespace kafka::client {

void batch_calls::begin(current_poll& poll) {
  KAFKA_ASSERT(!poll.all().empty(), "only a poll with records is divided");
  end();
  poll_ = &poll;
  views_ = {&*poll.all().begin(), poll.all().size()};
  ends_.clear();
}

void batch_calls::end() noexcept {
  views_ = {};
  next_ = 0;
  part_ = {};
  iterated_.reset();
  links_.clear();
}

// --- the next batch

const records* batch_calls::next() {
  while (has_more()) {
    receive_batch();
    if (count_ == 0) continue;
    // The failure policy judges the record that was received last, so no skipped record must follow a single one.
    if (count_ == 1 && pieces_.front().end < next_) {
      repeat_until(pieces_.front().end);
      continue;
    }
    if (control_.is_interrupted(stop_)) {
      poll_->mark_first_processed(0);
      continue;
    }

    called_at_ = std::chrono::steady_clock::now();
    if (is_whole_poll()) {
      iterated_ = poll_->watch_iteration();
      return &poll_->all();
    }
    part_ = records(chunks_of_batch());
    iterated_ = iteration_mark::attach_to(part_);
    return &part_;
  }
  end();
  return nullptr;
}

void batch_calls::receive_batch() {
  pieces_.clear();
  count_ = 0;
  links_.clear();
  stop_ = {};
  while (!ends_.empty() && ends_.back() <= next_) ends_.pop_back();
  const std::size_t end = ends_.empty() ? views_.size() : ends_.back();

  const std::size_t size_max = batch_size_max();
  const std::stop_token* linked = nullptr;
  while (next_ < end) {
    const record_view& record = views_[next_];
    // A record that has failed before is retried alone, so that its attempts can be counted.
    const bool has_failed = poll_->has_failed(record);
    if (count_ == 0) {
      start_ = poll_->position();
    } else if (has_failed) {
      return;
    }
    const std::size_t index = next_++;
    if (!poll_->receive(record)) continue;

    add_to_batch(index);
    if (linked != &poll_->stop()) {
      linked = &poll_->stop();
      link_token(*linked);
    }
    if (has_failed || count_ == size_max) return;
  }
}

std::size_t batch_calls::batch_size_max() const noexcept {
  if (is_probing_) return 1;
  // A batch that spans many bad records would be passed and halved again for each of them.
  return std::max(last_distance_, good_since_bad_.value_or(0));
}

void batch_calls::add_to_batch(std::size_t index) {
  if (pieces_.empty() || pieces_.back().end != index) pieces_.push_back({index, index});
  ++pieces_.back().end;
  ++count_;
}

void batch_calls::link_token(const std::stop_token& of_partition) {
  if (!of_partition.stop_possible()) return;
  if (links_.empty()) {
    stop_source_ = {};
    stop_ = stop_source_.get_token();
  }
  links_.emplace_back(of_partition, [this] { stop_source_.request_stop(); });
}

void batch_calls::repeat_until(std::size_t end) {
  poll_->go_back(start_);
  next_ = pieces_.front().first;
  ends_.push_back(end);
}

std::size_t batch_calls::index_of(std::size_t position) const noexcept {
  for (const auto [first, end] : pieces_) {
    if (position < end - first) return first + position;
    position -= end - first;
  }
  return pieces_.back().end;
}

std::vector<record_chunk> batch_calls::chunks_of_batch() const {
  std::vector<record_chunk> out;
  auto chunk = poll_->chunks().begin();
  std::size_t chunk_first = 0;
  for (auto [first, end] : pieces_) {
    while (first < end) {
      const std::size_t chunk_end = chunk_first + chunk->count;
      if (first >= chunk_end) {
        chunk_first = chunk_end;
        ++chunk;
        continue;
      }
      record_chunk& part = out.emplace_back(*chunk);
      part.skip(first - chunk_first);
      part.count = std::min(end, chunk_end) - first;
      first += part.count;
    }
  }
  return out;
}

// --- the end of a call

void batch_calls::on_handler_ended(const std::exception_ptr& thrown) {
  is_probing_ = false;
  if (count_ == 1) {
    on_record_ended(thrown);
  } else if (thrown) {
    on_batch_failed(thrown);
  } else {
    on_batch_returned();
  }
  adapt_records_max();
}

std::size_t batch_calls::processed_count() const noexcept {
  // An iteration that ends early counts as in a poll loop: before its next poll, or before it closes.
  if (!iterated_->has_begun()) return count_;
  // A cancellation or async_close ends the loop without a stop.
  const bool is_ending = control_.is_stopped() || control_.signals()->stopped_at() != never;
  if (is_ending) return iterated_->passed();
  return iterated_->reached();
}

void batch_calls::on_record_ended(const std::exception_ptr& thrown) {
  if (!thrown && processed_count() == 0) return poll_->leave_unprocessed();
  const bool is_retry = poll_->previous_failure() != nullptr;
  poll_->on_handler_ended(thrown);
  if (!thrown) return count_good(1);
  if (!is_retry) count_bad();
  // This explains the failures of the batches around it.
  ends_.clear();
  is_probing_ = true;
}

void batch_calls::count_good(std::size_t count) noexcept {
  if (good_since_bad_) *good_since_bad_ += count;
}

void batch_calls::count_bad() noexcept {
  const std::size_t distance = good_since_bad_.value_or(0);
  // Failures in a row may be an outage, after which whole batches should follow.
  if (distance > 0) last_distance_ = distance;
  good_since_bad_ = 0;
}

void batch_calls::on_batch_returned() {
  if (control_.is_interrupted(stop_)) return poll_->mark_first_processed(0);
  const std::size_t processed = processed_count();
  control_.on_processed(processed);
  count_good(processed);
  if (processed < count_) return poll_->mark_first_processed(index_of(processed));
  poll_->mark_received_processed();
  // The IO thread commits this if the next call is slow.
  if (has_more()) poll_->report_progress();
}

void batch_calls::on_batch_failed(const std::exception_ptr& thrown) {
  if (control_.may_be_caused_by_stop(stop_)) return poll_->mark_first_processed(0);
  if (!control_.has_policy()) std::rethrow_exception(thrown);
  const bool is_first_failure = ends_.empty();
  if (is_first_failure) {
    const std::string what = "a batch of " + std::to_string(count_) + " records is retried in halves";
    control_.add_report(cause_of(thrown).with_context(what), loop_control::consequence::retry);
  }
  ends_.push_back(next_);
  repeat_until(index_of(count_ / 2));
}

void batch_calls::adapt_records_max() {
  const consumer_config& config = engine_.config();
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - called_at_;
  const auto longest = config.max_poll_interval / 4;
  if (took <= longest) {
    records_max_ = std::min(config.poll_records_max, std::max(records_max_, 2 * count_));
    return;
  }
  // The handler is too slow for such batches: the group would revoke the same one again and again.
  const double affordable = static_cast<double>(count_) * (longest / took);
  records_max_ = std::max<std::size_t>(1, static_cast<std::size_t>(affordable));
}

}  // namespace kafka::client
