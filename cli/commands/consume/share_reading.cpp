// SPDX-License-Identifier: Apache-2.0
// `consume --share-group`: a record gets its decision only after it was written to the output.
#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include <kafka/share_consumer.hpp>

#include "cli/commands/consume/end_check.hpp"
#include "cli/commands/consume/reading_timer.hpp"
#include "cli/commands/consume_plan.hpp"
#include "cli/commands/record_writer.hpp"
#include "cli/session/broker_watch.hpp"
#include "cli/session/share_groups.hpp"
#include "cli/session/share_watch.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/output_reader.hpp"

namespace kafka::cli {
namespace {

constexpr std::chrono::milliseconds share_poll_patience{500};

consumer_config make_share_config(const consume_options& options) {
  consumer_config config = make_consumer_config(options.cluster);
  // What a file says of these is meant for other consumers.
  config.offset_reset = offset_reset::latest;
  config.read_committed = false;
  config.exact_records = config.exact_records || options.count;
  apply_last(options.cluster, config);
  config.group_id = options.share_group.value_or("");
  return config;
}

/// Where the group begins in partitions that it has not read yet.
position first_position(const std::string& reset) {
  if (reset == "latest") return position::newest();
  const auto ago = parse_duration(reset.substr(reset.find(':') + 1));
  return ago ? position::since(std::max<timestamp_ms>(0, wall_clock_now() - ago->count())) : position::oldest();
}

std::vector<offset_result> share_ends(admin_session& admin, const std::vector<topic_partition>& partitions,
                                      bool read_committed) {
  return admin->list_offsets(queries_at(partitions, position::newest()), read_committed);
}

/// Where open transactions hide records.
blocked_offsets blocked_in(admin_session& admin, const std::vector<topic_partition>& partitions) {
  // In this order, records that arrive in between do not look like a transaction.
  const std::vector<offset_result> high = share_ends(admin, partitions, false);
  const std::vector<offset_result> stable = share_ends(admin, partitions, true);
  blocked_offsets blocked;
  for (std::size_t at = 0; at < partitions.size(); ++at) {
    if (!high.at(at).failure && !stable.at(at).failure && stable[at].offset < high[at].offset)
      blocked.emplace(partitions[at], stable[at].offset);
  }
  return blocked;
}

/// Nothing while the group has records to process. Otherwise, where open transactions hide further ones.
std::optional<blocked_offsets> rest_of_group(admin_session& admin, const std::string& group,
                                             const std::vector<topic_partition>& partitions, position first,
                                             bool read_committed) {
  // The lag includes the offsets behind an open transaction. In this order, their number is never overestimated.
  std::vector<offset_result> high, stable;
  if (read_committed) high = share_ends(admin, partitions, false);
  const share_group_offsets stored = admin->list_share_group_offsets({group}).at(0);
  if (stored.failure) throw error(stored.failure);
  if (read_committed) stable = share_ends(admin, partitions, true);
  const auto hidden_in = [&](std::size_t at) {
    const bool is_known = read_committed && !high.at(at).failure && !stable.at(at).failure;
    return is_known ? std::max<std::int64_t>(0, high[at].offset - stable[at].offset) : 0;
  };
  blocked_offsets blocked;
  std::vector<assignment> unread;
  for (std::size_t at = 0; at < partitions.size(); ++at) {
    const topic_partition& where = partitions[at];
    const auto found = std::ranges::find(stored.offsets, where, &share_offset::partition);
    if (found == stored.offsets.end() || found->failure || found->lag > hidden_in(at)) return std::nullopt;
    if (hidden_in(at) > 0) blocked.emplace(where, stable[at].offset);
    if (found->lag >= 0) continue;
    unread.push_back({where.topic, where.partition, first});
    unread.push_back({where.topic, where.partition, position::newest()});
  }
  const std::vector<offset_result> ends = admin->list_offsets(unread, read_committed);
  for (std::size_t at = 0; at + 1 < ends.size(); at += 2) {
    if (ends[at].failure || ends[at + 1].failure) return std::nullopt;
    if (ends[at].offset >= 0 && ends[at].offset < ends[at + 1].offset) return std::nullopt;
  }
  return blocked;
}

void get_over_problem(const error& problem, const consume_options& options, admin_session& admin) {
  const bool concerns_records = problem == client_errc::lock_expired || problem == broker_errc::invalid_record_state ||
                                problem == client_errc::topic_recreated || problem == broker_errc::unknown_server_error;
  if (!problem.retriable() && !concerns_records) throw error(problem);
  notice("kafka-cli: consume: warning: continuing after an error: " + problem.message());
  if (options.cluster.timeout_given && breaks_connections(problem))
    (void)admin->describe_cluster();  // throws after --timeout
}

/// A share consumer does not say which partitions it cannot read, so this asks the cluster, briefly.
void check_leaders(const consume_options& options) {
  admin_config config = make_admin_config(options.cluster);
  config.api_timeout = std::min<std::chrono::milliseconds>(config.api_timeout, std::chrono::seconds(5));
  admin client(std::move(config));
  error unknown;
  std::map<topic_partition, error> failed;
  for (const topic_description& topic : client.describe_topics(options.topics, unknown)) {
    for (const partition_description& each : topic.partitions) {
      if (each.leader < 0) failed.emplace(topic_partition{topic.name, each.partition}, each.failure);
    }
  }
  if (!failed.empty()) throw describe_failed(failed);
}

/// Returns how many records were printed.
std::size_t print_and_decide(const acquired_records& found, decision what, record_writer& writer, output& out) {
  std::size_t printed = 0;
  for (auto next = found.begin(); next != found.end() && writer.write(*next); ++next) ++printed;
  out.flush();
  auto next = found.begin();
  for (std::size_t left = printed; left > 0; --left, ++next) (*next).decide(what);
  return printed;
}

}  // namespace

void consume_for_share_group(const consume_options& options, record_writer& writer, context& work) {
  share_watch watch(options.cluster);
  const consumer_config config = watch.attached_to(make_share_config(options));
  share_consumer from(config);
  admin_session admin(options.cluster, work.interrupted);
  const bool is_new = admin->describe_groups({config.group_id}).at(0).failure == broker_errc::group_id_not_found;
  const auto settings = settings_of_group(admin, config.group_id);
  const std::string reset = setting_in(settings, share_reset_key);
  const bool read_committed = setting_in(settings, "share.isolation.level") == "read_committed";
  if (is_new && reset == "latest")
    notice(
        "kafka-cli: consume: this new share group receives only records written from now on; use groups "
        "reset-offsets to read earlier records");
  std::vector<topic_partition> partitions;
  if (options.stop_at_end || (options.idle_timeout && read_committed)) {
    partitions = partitions_of(admin, parse_topic_choices(options.topics));
  } else {
    check_topics_of_member(options, admin);
  }

  decision what = options.reject ? decision::reject : decision::accept;
  if (options.release) what = decision::release;
  const interrupts::guard ending(work.interrupted, [&] { from.wakeup(); });
  from.subscribe(options.topics);
  using clock = std::chrono::steady_clock;
  reading_timer timer(options.duration, options.idle_timeout, clock::now());
  std::optional<blocked_offsets> rest;
  clock::time_point blocked_since;
  bool gave_up = false;
  for (std::uint64_t left = options.count.value_or(UINT64_MAX); left > 0 && !work.interrupted;) {
    if (timer.is_over(clock::now()) || writer.has_printed_undecoded()) break;
    // Only a response shows that there was nothing to read, so the idle time ends with one, and not with the clock.
    const auto responded_at = watch.responded_at();
    from.set_poll_records_max(static_cast<std::size_t>(std::min<std::uint64_t>(left, config.poll_records_max)));
    error problem;
    const acquired_records found = from.poll(timer.wait(share_poll_patience, clock::now()), problem);
    if (!watch.absorbs(from, problem) && problem) get_over_problem(problem, options, admin);
    left -= print_and_decide(found, what, writer, work.out);
    if (!found.empty() || problem || !responded_at) timer.note_activity(clock::now());
    if (!found.empty() || work.interrupted) continue;
    check_reader();
    const bool is_idle = responded_at && timer.is_idle(*responded_at);
    if (is_idle && !read_committed) break;
    if (!is_idle && !options.stop_at_end) continue;
    const auto before = std::exchange(
        rest, is_idle ? blocked_in(admin, partitions)
                      : rest_of_group(admin, config.group_id, partitions, first_position(reset), read_committed));
    if (is_idle && before && !before->empty() && rest != before) {
      // The records of the transaction that has ended are still to be fetched.
      timer.note_activity(clock::now());
      rest.reset();
    }
    if (rest != before) blocked_since = clock::now();
    if (!rest) continue;
    gave_up = !rest->empty() && clock::now() - blocked_since >= options.cluster.timeout;
    if (rest->empty() || gave_up) break;
  }
  if (const error failure = from.close(work.interrupted ? work.interrupted.closing_time() : options.cluster.timeout))
    throw error(failure);
  if (gave_up && rest) fail_at_transactions(*rest, options.cluster, work.interrupted);
  if (timer.is_over(clock::now()) && !work.interrupted) check_leaders(options);
}

}  // namespace kafka::cli
