// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/consume/committer.hpp"

#include <algorithm>
#include <chrono>
#include <memory>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "rdkafka/base/errors.hpp"
#include "rdkafka/system/system_log.hpp"

namespace kafka::rdkafka {

namespace {

/// The result of a commit.
class commit_op final : public rd_kafka_op_s {
 public:
  commit_op(rd_kafka_t& client, rd_kafka_resp_err_t code, list_ptr offsets, commit_reply::function call, void* opaque)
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
  commit_reply::function call_;
  void* opaque_;
};

/// Calls the application.
void report_commit(rd_kafka_t& client, list_ptr offsets, rd_kafka_resp_err_t code, const std::string& cause,
                   const commit_reply& reply, bool is_closing) {
  if (code == RD_KAFKA_RESP_ERR_FENCED_INSTANCE_ID) client.fail(code, cause);
  if (code != RD_KAFKA_RESP_ERR__NO_OFFSET) client.interceptors.on_commit.call(&client, offsets.get(), code);
  const rd_kafka_conf_t& conf = *client.conf;
  const bool has_listener =
      !reply.call && (conf.on_commit || (!reply.to && client.wants(RD_KAFKA_EVENT_OFFSET_COMMIT)));
  if (has_listener) {
    list_ptr own = reply.to ? copy_of(offsets.get()) : std::exchange(offsets, nullptr);
    client.main->push(std::make_unique<commit_op>(client, code, std::move(own), conf.on_commit, conf.opaque));
  }
  if (reply.to)
    return reply.to->push(std::make_unique<commit_op>(client, code, std::move(offsets), reply.call, reply.opaque));
  if ((!has_listener || is_closing) && code != RD_KAFKA_RESP_ERR_NO_ERROR && code != RD_KAFKA_RESP_ERR__NO_OFFSET)
    client.log(severity::warning, "COMMITFAIL", cause);
}

read_offset offset_for(const consumed_partition& of, committer::occasion why) noexcept {
  return why == committer::occasion::timer ? of.buffer->finished() : of.buffer->stored();
}

/// Also counts the messages in hand that the application has committed itself.
read_offset finished_or_committed(const consumed_partition& of) noexcept {
  const read_offset finished = of.buffer->finished();
  const read_offset& last = of.commits.last;
  return last.offset > finished.offset && last.offset <= of.buffer->stored().offset ? last : finished;
}

}  // namespace

committer::committer(consumer_context& context, assignment& partitions)
    : context_(context),
      partitions_(partitions),
      commit_at_(context.client.made_at +
                 std::chrono::milliseconds(context.client.conf->texts.number("auto.commit.interval.ms"))) {}

rd_kafka_resp_err_t committer::store(const group_offset& offset) {
  consumed_partition* const of = partitions_.find_read(offset.partition);
  if (!of)
    return partitions_.accepts(offset.partition) ? RD_KAFKA_RESP_ERR__STATE : RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
  if (of->is_of_replaced_topic(offset.offset)) return RD_KAFKA_RESP_ERR_NO_ERROR;
  of->buffer->store({offset.offset, offset.leader_epoch});
  of->commits.stored_metadata = offset.metadata;
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

list_ptr committer::stored_offsets(const assignment::partitions& which, occasion why) {
  std::vector<group_offset> out;
  out.reserve(which.size());
  for (const consumed_partition* const one : which) {
    const auto [offset, epoch] = offset_for(*one, why);
    const read_offset& last = one->commits.last;
    // A manual commit may be further than what is stored. A newer leader may have a shorter log.
    const bool counts =
        offset >= 0 && (why == occasion::release || offset > last.offset || (last.epoch >= 0 && epoch > last.epoch));
    out.push_back({one->where, counts ? offset : RD_KAFKA_OFFSET_INVALID, epoch, one->commits.stored_metadata, {}});
  }
  return list_of(out);
}

bool committer::has_unfinished(const consumed_partition& of) noexcept {
  return of.commits.is_automatic && finished_or_committed(of).offset < of.buffer->stored().offset;
}

void committer::leave_out_unfinished(const consumed_partition& of) noexcept {
  if (has_unfinished(of)) of.buffer->store(finished_or_committed(of));
}

void committer::release(const assignment::partitions& which) {
  if (which.empty()) return;
  partitions_.stop(which);
  commit_automatically(which, occasion::release);
  partitions_.remove(which);
}

steady_time committer::tick(steady_time now, bool is_rebalancing) {
  const auto commit_all = [&](bool is_simple) {
    assignment::partitions due =
        partitions_.read(is_simple ? consumed_partition::use::simple : consumed_partition::use::assigned);
    std::erase_if(due, [](const consumed_partition* one) { return !one->commits.is_automatic; });
    std::int64_t interval = is_simple ? INT32_MAX : context_.client.conf->texts.number("auto.commit.interval.ms");
    for (const consumed_partition* const one : due) {
      if (is_simple) interval = std::min(interval, one->topic->conf.texts.number("auto.commit.interval.ms"));
    }
    if (interval > 0 && open_commits_.empty() && (is_simple || !is_rebalancing))
      commit_automatically(std::move(due), occasion::timer);
    return interval > 0 ? now + std::chrono::milliseconds(interval) : never;
  };
  if (now >= commit_at_) commit_at_ = commit_all(false);
  if (now >= simple_commit_at_) simple_commit_at_ = commit_all(true);
  return std::min(commit_at_, simple_commit_at_);
}

void committer::commit_automatically(assignment::partitions which, occasion why) {
  std::erase_if(which, [](const consumed_partition* one) { return !one->commits.is_automatic; });
  for (consumed_partition* const one : which) {
    if (one->commits.file) (void)write_file(*one, why);
  }
  std::erase_if(which, [](const consumed_partition* one) { return one->commits.file != nullptr; });
  if (which.empty() || context_.engine().is_losing()) return;
  list_ptr offsets = stored_offsets(which, why);
  if (std::ranges::any_of(entries_of(offsets.get()), [](const auto& one) { return one.offset >= 0; }))
    commit(std::move(offsets), {});
}

rd_kafka_resp_err_t committer::write_file(consumed_partition& of, occasion why) {
  const std::int64_t offset = offset_for(of, why).offset;
  if (offset < 0 || offset == of.commits.last.offset) return RD_KAFKA_RESP_ERR_NO_ERROR;
  try {
    of.commits.file->write(offset);
    of.commits.last.offset = offset;
    return RD_KAFKA_RESP_ERR_NO_ERROR;
  } catch (const std::system_error& failure) {
    partitions_.report(of, RD_KAFKA_RESP_ERR__FS, failure.what());
    outside_locks([file = of.commits.file] { file->open(); });  // for the next attempt
    return RD_KAFKA_RESP_ERR__FS;
  }
}

void committer::commit(list_ptr offsets, const commit_reply& reply, rd_kafka_resp_err_t refusal) {
  group::offsets::positions what;
  for (rd_kafka_topic_partition_t& one : entries_of(offsets.get())) {
    if (one.offset == RD_KAFKA_OFFSET_INVALID) continue;  // as are most of stored_offsets()
    const group_offset wanted = offset_of(one);
    const consumed_partition* const of = partitions_.find_read(wanted.partition);
    if (of && of->is_of_replaced_topic(one.offset)) one.offset = RD_KAFKA_OFFSET_INVALID;
    if (one.offset < 0) continue;
    // The engine no longer knows the topic of a partition that is being released.
    uuid topic_id;
    if (of) topic_id = of->commits.topic_id.is_zero() ? of->topic_id : of->commits.topic_id;
    what[wanted.partition] = {wanted.offset, wanted.leader_epoch, wanted.metadata, topic_id};
  }
  if (context_.client.has_failed) refusal = RD_KAFKA_RESP_ERR__FATAL;
  if (refusal == RD_KAFKA_RESP_ERR_NO_ERROR && what.empty()) refusal = RD_KAFKA_RESP_ERR__NO_OFFSET;
  if (refusal != RD_KAFKA_RESP_ERR_NO_ERROR) {
    note_result(*offsets, refusal);
    return outside_locks([of = &context_.client, kept = std::make_shared<list_ptr>(std::move(offsets)), refusal, reply,
                          is_closing = is_closing_] {
      report_commit(*of, std::move(*kept), refusal, rd_kafka_err2str(refusal), reply, is_closing);
    });
  }
  const auto open = open_commits_.insert(open_commits_.end(), {std::move(offsets), reply});
  context_.engine().commit(std::move(what), client::after(context_.engine().config().session_timeout),
                           [this, open](const error& why) { on_committed(open, why); });
}

void committer::on_committed(std::list<open_commit>::iterator open, const error& why) {
  open_commit ended;
  rd_kafka_resp_err_t code = why == client_errc::timed_out ? RD_KAFKA_RESP_ERR__WAIT_COORD : code_of(why);
  bool is_closing = false;
  {
    const consumer_context::turn mine(context_);
    ended = std::move(*open);
    open_commits_.erase(open);
    // The engine itself rejects offsets of lost partitions. Programs know what a broker responds then.
    if (why == broker_errc::illegal_generation && context_.engine().is_losing())
      code = RD_KAFKA_RESP_ERR_UNKNOWN_MEMBER_ID;
    note_result(*ended.offsets, code);
    is_closing = is_closing_;
  }
  report_commit(context_.client, std::move(ended.offsets), code, why ? why.message() : std::string(), ended.reply,
                is_closing);
}

void committer::note_result(rd_kafka_topic_partition_list_t& offsets, rd_kafka_resp_err_t code) {
  for (rd_kafka_topic_partition_t& one : entries_of(&offsets)) {
    one.err = one.offset < 0 ? RD_KAFKA_RESP_ERR_NO_ERROR : code;
    if (one.offset < 0 || code != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
    consumed_partition* const of = partitions_.find(partition_of(one));
    if (of && !of->is_of_replaced_topic(one.offset))
      of->commits.last = {one.offset, rd_kafka_topic_partition_get_leader_epoch(&one)};
  }
}

}  // namespace kafka::rdkafka
