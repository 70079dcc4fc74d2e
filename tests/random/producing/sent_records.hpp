// SPDX-License-Identifier: Apache-2.0
// The judge of producers: what a program sent, what it was told, and what the brokers have.
#pragma once

#include <atomic>
#include <deque>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

#include "random/frame/program.hpp"

namespace kafka::test {

enum class way : std::uint8_t {
  send_and_wait,
  send_with_callback,
  send_detached,
  send_span,
  try_send,
  try_send_detached,
  enqueue,
  enqueue_detached,
  async_send,
};

struct sent_record {
  // These do not change after sent_records::add.
  int number = 0;
  way how = way::send_and_wait;
  int thread = 0;
  int transaction = -1;
  std::string topic = {};
  std::optional<std::int32_t> partition = {};
  std::optional<std::string> key = {};
  std::string value = {};
  millis called{};
  std::thread::id caller = std::this_thread::get_id();

  bool has_returned = false;
  /// The call itself failed, or returned false.
  bool is_refused = false;
  bool is_cancelled = false;
  std::optional<delivery_result> outcome = {};
  millis decided{};
  // With on_send.
  int hook_calls = 0;
  bool has_hook_thrown = false;
  bool has_observer = false;
  std::optional<delivery_result> observed = {};

  [[nodiscard]] message as_message() const;
  [[nodiscard]] std::string name() const;
  /// Whether it may wait for its topic or for room after its call has returned.
  [[nodiscard]] bool is_queued() const;
  [[nodiscard]] bool is_detached() const;
};

enum class transaction_end : std::uint8_t { committed, aborted, unknown };

/// Thread-safe.
class sent_records {
 public:
  /// Sets `config.on_delivery` if `by_batch`, and sometimes `config.on_send`.
  sent_records(producer_config& config, bool by_batch);

  sent_record& add(sent_record made);
  /// The call is over. With a `refusal` or without `is_accepted`, the record must never get an outcome.
  void returned(sent_record& record, bool is_accepted = true, const error& refusal = {});
  void cancel(sent_record& record);
  void settle(sent_record& record, const delivery_result& result);
  [[nodiscard]] delivery_callback callback_for(sent_record& record);
  /// From now on, records may fail because the program purges or closes.
  void allow(client_errc code);
  /// A broker has rejected a batch for good.
  void note_rejection() noexcept { has_rejection_ = true; }

  /// Runs a flush or close, and checks what its result says about the records before it.
  void judge_flush(const std::function<error()>& flush);
  void judge_memory(const std::function<producer_metrics()>& metrics);
  /// After the producer has ended.
  void judge_outcomes();
  void judge_log(const fake_cluster& cluster, const std::vector<topic_partition>& partitions);
  void judge_transactions(const std::vector<transaction_end>& ends, const std::vector<record>& visible);

 private:
  [[nodiscard]] record_observer on_send(const message& sent, header_list& added);
  [[nodiscard]] bool expects_outcome(const sent_record& record) const;
  void judge_hook(const sent_record& record) const;
  void judge_failure(const sent_record& record, const error& failure) const;

  producer_config config_;
  bool by_batch_;
  bool has_hook_ = chance(30);
  int throwing_percent_ = one_of({0, 0, 20});
  std::atomic<bool> has_rejection_ = false;
  std::mutex mutex_;
  std::deque<sent_record> records_;
  std::vector<client_errc> allowed_;
  /// The records from here on were sent after the last flush.
  std::size_t unflushed_ = 0;
  /// Records without a callback that a successful flush has vouched for.
  std::vector<int> confirmed_;
};

}  // namespace kafka::test
