// SPDX-License-Identifier: Apache-2.0
// The simple consumer: single partitions, with offsets in a group or in files.
#include <system_error>
#include <utility>

#include "rdkafka/cluster/settings.hpp"
#include "rdkafka/consume/reading.hpp"

namespace kafka::rdkafka {

rd_kafka_resp_err_t reading::start(rd_kafka_topic_t& topic, std::int32_t index, std::int64_t offset,
                                   const queue_ptr& to) {
  if (index < 0) return RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
  const bool is_stored = offset == RD_KAFKA_OFFSET_STORED;
  const bool is_in_file = is_stored && topic.conf.texts.get("offset.store.method") == "file";
  if (is_stored ? !has_group_ && !is_in_file : offset < RD_KAFKA_OFFSET_BEGINNING && offset > RD_KAFKA_OFFSET_TAIL_BASE)
    return RD_KAFKA_RESP_ERR__INVALID_ARG;
  const topic_partition where{topic.name, index};
  const std::lock_guard lock(mutex_);
  queue_of(where)->forward(to);
  const list_ptr one = list_of(std::vector{where});
  one->elems->offset = is_in_file ? RD_KAFKA_OFFSET_END : offset;  // the group is not asked then
  add(entries_of(one.get()));
  partition(where).is_simple = true;
  partition(where).commits_by_itself = is_stored && topic.conf.texts.flag("auto.commit.enable");
  if (is_in_file) start_from_file(partition(where));
  simple_commit_at_ = {};
  client_.tick_soon();
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

rd_kafka_resp_err_t reading::stop(const topic_partition& where) {
  const auto result = std::make_shared<queue>(&client_);
  {
    const std::lock_guard lock(mutex_);
    if (where.partition < 0) return RD_KAFKA_RESP_ERR__INVALID_ARG;
    read_partition* const of = find_assigned(where);
    if (!of) return partitions_.contains(where) ? RD_KAFKA_RESP_ERR_NO_ERROR : RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
    list_ptr last = stored_offsets({of}, false);
    const rd_kafka_resp_err_t written = of->stores_in_file ? write_file(*of) : RD_KAFKA_RESP_ERR_NO_ERROR;
    of->commits_by_itself = false;
    remove({of});
    if (of->begin != RD_KAFKA_OFFSET_STORED || last->elems->offset < 0) return written;
    send_commit(std::move(last), {result, nullptr, nullptr}, RD_KAFKA_RESP_ERR_NO_ERROR);
  }
  (void)result->pop_event(patience(-1));
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

void reading::start_from_file(read_partition& of) {
  of.stores_in_file = true;
  std::string problem;
  try {
    of.file = std::make_shared<offset_file>(*client_.conf, *of.topic, of.where.partition);
    of.committed = of.file->read();
  } catch (const std::system_error& why) {
    problem = why.what();
  }
  const offset_reset reset = reset_of(of.topic->conf);
  const list_ptr one = list_of(std::vector{of.where});
  one->elems->offset = of.committed >= 0                 ? of.committed
                       : reset == offset_reset::earliest ? RD_KAFKA_OFFSET_BEGINNING
                                                         : RD_KAFKA_OFFSET_END;
  read_from(entries_of(one.get()));
  if (!problem.empty()) report(of, RD_KAFKA_RESP_ERR__FS, problem);
  if (of.committed >= 0 || reset != offset_reset::none) return;
  engine_->remove_partitions({of.where});
  report(of, RD_KAFKA_RESP_ERR__AUTO_OFFSET_RESET, "no offset of " + to_string(of.where) + " is stored in a file");
}

rd_kafka_resp_err_t reading::write_file(read_partition& of) {
  const std::int64_t offset = of.progress->stored().offset;
  if (offset < 0 || offset == of.committed) return RD_KAFKA_RESP_ERR_NO_ERROR;
  try {
    if (!of.file) of.file = std::make_shared<offset_file>(*client_.conf, *of.topic, of.where.partition);
    of.file->write(offset);
    of.committed = offset;
    return RD_KAFKA_RESP_ERR_NO_ERROR;
  } catch (const std::system_error& why) {
    report(of, RD_KAFKA_RESP_ERR__FS, why.what());
    return RD_KAFKA_RESP_ERR__FS;
  }
}

}  // namespace kafka::rdkafka
