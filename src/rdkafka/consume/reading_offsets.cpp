// SPDX-License-Identifier: Apache-2.0
// Offsets: stored here, and committed to the group.
#include <syslog.h>

#include <algorithm>
#include <utility>

#include "rdkafka/base/errors.hpp"
#include "rdkafka/consume/reading.hpp"

namespace kafka::rdkafka {

namespace {

/// The result of a commit.
class commit_op final : public rd_kafka_op_s {
 public:
  commit_op(rd_kafka_t& client, rd_kafka_resp_err_t code, list_ptr offsets, reading::commit_function call, void* opaque)
      : client_(client), code_(code), offsets_(std::move(offsets)), call_(call), opaque_(opaque) {}

  [[nodiscard]] rd_kafka_event_type_t type() const noexcept override { return RD_KAFKA_EVENT_OFFSET_COMMIT; }
  void serve() override {
    if (call_) call_(&client_, code_, offsets_.get(), opaque_);
  }
  [[nodiscard]] void* opaque() const noexcept override { return opaque_; }
  [[nodiscard]] rd_kafka_resp_err_t error_code() const noexcept override { return code_; }
  [[nodiscard]] rd_kafka_topic_partition_list_t* partitions() const noexcept override { return offsets_.get(); }

 private:
  rd_kafka_t& client_;
  rd_kafka_resp_err_t code_;
  list_ptr offsets_;
  reading::commit_function call_;
  void* opaque_;
};

}  // namespace

rd_kafka_resp_err_t reading::store(const group_offset& offset) {
  const std::lock_guard lock(mutex_);
  read_partition* const of = find_assigned(offset.partition);
  if (!of) return is_known(offset.partition) ? RD_KAFKA_RESP_ERR__STATE : RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
  of->progress->store({offset.offset, offset.leader_epoch});
  of->stored_metadata = offset.metadata;
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

list_ptr reading::stored_offsets(const some_partitions& which, bool repeats) {
  std::vector<group_offset> out;
  out.reserve(which.size());
  for (const read_partition* const one : which) {
    const auto [offset, epoch] = one->progress->stored();
    // A commit by hand may be further than what is stored. A newer leader may have a shorter log.
    const bool is_new = offset >= 0 && (offset > one->committed || (repeats && offset == one->committed) ||
                                        (one->committed_epoch >= 0 && epoch > one->committed_epoch));
    out.push_back({one->where, is_new ? offset : RD_KAFKA_OFFSET_INVALID, epoch, one->stored_metadata, {}});
  }
  return list_of(out);
}

steady_time reading::commit_if_due(steady_time now) {
  const auto commit_all = [&](bool is_simple) {
    some_partitions due = assigned();
    std::erase_if(due,
                  [&](const read_partition* one) { return one->is_simple != is_simple || !one->commits_by_itself; });
    std::int64_t interval = is_simple ? INT32_MAX : client_.conf->texts.number("auto.commit.interval.ms");
    for (const read_partition* const one : due) {
      if (is_simple) interval = std::min(interval, one->topic->conf.texts.number("auto.commit.interval.ms"));
    }
    if (interval > 0 && open_commits_ == 0) commit_automatically(std::move(due), false);
    return interval > 0 ? now + std::chrono::milliseconds(interval) : never;
  };
  if (now >= commit_at_) commit_at_ = commit_all(false);
  if (now >= simple_commit_at_) simple_commit_at_ = commit_all(true);
  return std::min(commit_at_, simple_commit_at_);
}

void reading::commit_automatically(some_partitions which, bool repeats) {
  std::erase_if(which, [](const read_partition* one) { return !one->commits_by_itself; });
  for (read_partition* const one : which) {
    if (one->stores_in_file) (void)write_file(*one);
  }
  std::erase_if(which, [](const read_partition* one) { return one->stores_in_file; });
  if (which.empty() || is_assignment_lost()) return;
  list_ptr offsets = stored_offsets(which, repeats);
  if (std::ranges::any_of(entries_of(offsets.get()), [](const auto& one) { return one.offset >= 0; }))
    send_commit(std::move(offsets), {}, RD_KAFKA_RESP_ERR_NO_ERROR);
}

void reading::commit(const rd_kafka_topic_partition_list_t* offsets, const commit_reply& reply) {
  const std::lock_guard lock(mutex_);
  list_ptr what = offsets ? copy_of(offsets) : stored_offsets(assigned(), false);
  const bool is_lost = !offsets && what->cnt > 0 && is_assignment_lost();
  // An empty group takes offsets from anybody, and these may be older than those of the partitions' next owner.
  const bool is_outsider = offsets && (is_expelled_ || is_late_) && !subscribed_.empty();
  send_commit(std::move(what), reply,
              is_leaving_   ? RD_KAFKA_RESP_ERR__DESTROY
              : is_lost     ? RD_KAFKA_RESP_ERR__ASSIGNMENT_LOST
              : is_outsider ? RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID
                            : RD_KAFKA_RESP_ERR_NO_ERROR);
}

void reading::send_commit(list_ptr offsets, const commit_reply& reply, rd_kafka_resp_err_t refusal) {
  group::offsets::positions what;
  for (const rd_kafka_topic_partition_t& one : entries_of(offsets.get())) {
    const group_offset wanted = offset_of(one);
    if (one.offset >= 0) what[wanted.partition] = {wanted.offset, wanted.leader_epoch, wanted.metadata};
  }
  if (client_.has_failed) refusal = RD_KAFKA_RESP_ERR__FATAL;
  if (refusal == RD_KAFKA_RESP_ERR_NO_ERROR && what.empty()) refusal = RD_KAFKA_RESP_ERR__NO_OFFSET;
  if (refusal != RD_KAFKA_RESP_ERR_NO_ERROR) return on_committed(*offsets, refusal, rd_kafka_err2str(refusal), reply);
  ++open_commits_;
  const auto done = [this, reply, kept = std::shared_ptr(std::move(offsets))](const error& why) {
    const std::lock_guard lock(mutex_);
    --open_commits_;
    // The engine itself refuses offsets of lost partitions. Programs know what a broker answers then.
    const bool is_lost = why == broker_errc::illegal_generation && is_assignment_lost();
    on_committed(*kept,
                 why == client_errc::timed_out ? RD_KAFKA_RESP_ERR__WAIT_COORD
                 : is_lost                     ? RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID
                                               : code_of(why),
                 why.message(), reply);
  };
  engine_->commit(std::move(what), client::after(engine_->config().session_timeout), done);
}

void reading::on_committed(rd_kafka_topic_partition_list_t& offsets, rd_kafka_resp_err_t code, const std::string& cause,
                           const commit_reply& reply) {
  for (rd_kafka_topic_partition_t& one : entries_of(&offsets)) {
    one.err = one.offset < 0 ? RD_KAFKA_RESP_ERR_NO_ERROR : code;
    const auto of = partitions_.find(partition_of(one));
    if (of == partitions_.end() || one.offset < 0 || code != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
    of->second.committed = one.offset;
    of->second.committed_epoch = rd_kafka_topic_partition_get_leader_epoch(&one);
  }
  if (code == RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID) client_.fail(code, cause);
  if (code != RD_KAFKA_RESP_ERR__NO_OFFSET) client_.interceptors.on_commit.call(&client_, &offsets, code);
  const rd_kafka_conf_t& conf = *client_.conf;
  const bool has_listener =
      !reply.call && (conf.on_commit || (!reply.to && client_.wants(RD_KAFKA_EVENT_OFFSET_COMMIT)));
  if (has_listener)
    client_.main->push(std::make_unique<commit_op>(client_, code, copy_of(&offsets), conf.on_commit, conf.opaque));
  if (reply.to)
    return reply.to->push(std::make_unique<commit_op>(client_, code, copy_of(&offsets), reply.call, reply.opaque));
  if (!has_listener && code != RD_KAFKA_RESP_ERR_NO_ERROR && code != RD_KAFKA_RESP_ERR__NO_OFFSET)
    client_.log(LOG_WARNING, "COMMITFAIL", cause);
}

rd_kafka_resp_err_t reading::committed(rd_kafka_topic_partition_list_t& partitions, int timeout_ms) {
  const std::vector<topic_partition> named = partitions_of(&partitions);
  const auto over = std::make_shared<client::promised<std::pair<error, group::offsets::positions>>>();
  engine_->look_up({named.begin(), named.end()}, until(timeout_ms), [over](error why, group::offsets::positions found) {
    over->set({std::move(why), std::move(found)});
  });
  auto [why, found] = over->get();
  for (rd_kafka_topic_partition_t& one : entries_of(&partitions)) {
    const group::stored_offset& stored = found[partition_of(one)];
    one.offset = stored.offset < 0 ? RD_KAFKA_OFFSET_INVALID : stored.offset;
    one.err = RD_KAFKA_RESP_ERR_NO_ERROR;
    rd_kafka_topic_partition_set_leader_epoch(&one, stored.leader_epoch);
    if (!stored.metadata.empty() || one.metadata) set_metadata(one, stored.metadata);
  }
  return code_of(why);
}

}  // namespace kafka::rdkafka
