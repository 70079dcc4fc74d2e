// SPDX-License-Identifier: Apache-2.0
// The callbacks through which the judge learns of records. Each also does what callback_acts chooses.
#include "random/producing/sent_records.hpp"

namespace kafka::test {

sent_records::sent_records(producer_config& config, bool by_batch, callback_acts& acts)
    : config_(config), by_batch_(by_batch), acts_(acts) {
  if (has_hook_) {
    note({"with on_send"});
    config.on_send = [this](const message& sent, header_list& added) { return on_send(sent, added); };
  }
  if (has_partitioner_) {
    note({"with a partitioner"});
    config.custom_partitioner = [this](const message& sent, std::int32_t count, std::span<const std::int32_t>) {
      return choose_partition(numbered(sent.opaque), count);
    };
  }
  if (by_batch) config.on_delivery = [this](const delivery_batch& batch) { on_delivery(batch); };
}

sent_record& sent_records::numbered(std::uint64_t number) {
  const std::lock_guard lock(mutex_);
  return records_.at(static_cast<std::size_t>(number));
}

void sent_records::set(bool& flag, bool value) {
  const std::lock_guard lock(mutex_);
  flag = value;
}

void sent_records::act(producer_callback inside, bool& has_thrown) {
  try {
    acts_.act(inside);
  } catch (const callback_exception&) {
    set(has_thrown, true);
    throw;
  }
}

void sent_records::settle_in(producer_callback inside, sent_record& record, const delivery_result& result) {
  set(record.is_in_callback, true);
  settle(record, result);
  try {
    acts_.act(inside);
  } catch (const callback_exception&) {
    set(record.is_in_callback, false);
    throw;
  }
  set(record.is_in_callback, false);
}

delivery_callback sent_records::callback_for(sent_record& record) {
  return [this, &record](const delivery_result& result) { settle_in(producer_callback::delivery, record, result); };
}

void sent_records::on_delivery(const delivery_batch& batch) {
  std::vector<std::pair<sent_record*, delivery_result>> outcomes;
  std::int64_t offset = batch.base_offset();
  for (const std::uint64_t number : batch.opaques()) {
    if (sent_record& record = numbered(number); record.is_detached())
      outcomes.emplace_back(&record, batch ? delivery_result(delivery{batch.partition(), offset}) : batch.error());
    if (offset >= 0) ++offset;
  }
  for (const auto& [record, result] : outcomes) {
    // An exception must not keep the other outcomes from the judge.
    record == outcomes.back().first ? settle_in(producer_callback::on_delivery, *record, result)
                                    : settle(*record, result);
  }
}

std::int32_t sent_records::choose_partition(sent_record& record, std::int32_t count) {
  act(producer_callback::partitioner, record.has_partitioner_thrown);
  const std::lock_guard lock(mutex_);
  return record.chosen_partition = record.number / 4 % count;
}

record_observer sent_records::on_send(const message& sent, header_list& added) {
  sent_record& record = numbered(sent.opaque);
  {
    const std::lock_guard lock(mutex_);
    if (++record.hook_calls > 1) broken("second-hook", {record.name()});
    if (record.has_returned || record.caller != std::this_thread::get_id())
      broken("false-hook", {"on_send is not called inside the call for ", record.name()});
  }
  added.add("span", std::to_string(record.number));
  act(producer_callback::on_send, record.has_hook_thrown);
  if (chance(20)) return nullptr;
  set(record.has_observer, true);
  return [this, &record](const record_observation& outcome) {
    {
      const std::lock_guard lock(mutex_);
      if (record.observed) broken("second-outcome", {"the observer of ", record.name()});
      record.observed =
          outcome.failure ? delivery_result(*outcome.failure) : delivery{outcome.partition, outcome.offset};
    }
    acts_.act(producer_callback::record_observer);
  };
}

}  // namespace kafka::test
