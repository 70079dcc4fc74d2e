// SPDX-License-Identifier: Apache-2.0
// The topics and patterns that a member subscribes to.
#include <algorithm>
#include <utility>

#include "client/consume/topic_pattern.hpp"
#include "rdkafka/base/errors.hpp"
#include "rdkafka/consume/reading.hpp"

namespace kafka::rdkafka {

namespace {

bool is_pattern(const std::string& topic) {
  return topic.starts_with('^');
}

/// One pattern for names and for patterns. Those need not match a name to its end.
std::string pattern_of(const std::set<std::string>& topics) {
  std::string out;
  for (const std::string& one : topics) {
    if (!out.empty()) out += '|';
    if (is_pattern(one)) {
      out.append("(").append(one).append(").*");
      continue;
    }
    for (const char letter : one)
      out.append(std::string_view("\\.^$|()[]{}*+?").find(letter) != std::string_view::npos ? "\\" : "")
          .append(1, letter);
  }
  return out;
}

}  // namespace

rd_kafka_resp_err_t reading::subscribe(const rd_kafka_topic_partition_list_t* topics) {
  std::set<std::string> names;
  for (const rd_kafka_topic_partition_t& one : entries_of(topics)) {
    if (!*one.topic || !names.insert(one.topic).second) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  }
  const std::lock_guard lock(mutex_);
  if (topics && client_.has_failed) return RD_KAFKA_RESP_ERR__FATAL;
  if (is_closing_) return topics ? RD_KAFKA_RESP_ERR__DESTROY : RD_KAFKA_RESP_ERR_NO_ERROR;
  if (const error why = std::ranges::any_of(names, is_pattern) ? join_matching(names)
                                                               : engine_->subscribe({names.begin(), names.end()}))
    return code_of(why);
  // Nothing more of the other topics reaches the application, although the group revokes them only later.
  some_partitions going = granted_ && std::ranges::none_of(names, is_pattern) ? assigned() : some_partitions();
  std::erase_if(going, [&](const read_partition* one) {
    return names.contains(one->where.topic) || !granted_->contains(one->where);
  });
  halt(going);
  if (asked_ == RD_KAFKA_RESP_ERR_NO_ERROR)
    go_on([&](const read_partition& one) { return std::ranges::find(going, &one) == going.end(); });
  for (read_partition* const one : going) one->is_going = true;
  const bool has_listener = client_.conf->on_rebalance || client_.wants(RD_KAFKA_EVENT_REBALANCE);
  if (has_listener && topics && names == subscribed_ && !is_cooperative_ && granted_ && !offer_ &&
      asked_ == RD_KAFKA_RESP_ERR_NO_ERROR) {
    // Programs wait for an assignment after each subscription. They get the same again; the group is not disturbed.
    offer_.emplace().what = group::membership_news::kind::assigned;
    offer_->partitions = {granted_->begin(), granted_->end()};
    take_offers();
  }
  subscribed_ = std::move(names);
  has_joined_ = has_joined_ && !subscribed_.empty();
  checked_view_ = 0;
  polled_at_ = std::chrono::steady_clock::now();
  is_late_ = false;
  engine_->report_poll();
  client_.tick_soon();
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

error reading::join_matching(const std::set<std::string>& topics) {
  std::string problem;
  std::map<std::string, client::topic_matcher> wanted;
  std::vector<client::topic_matcher> unwanted;
  for (const std::string& one : topics) wanted[one] = client::matcher_of(pattern_of({one}), problem);
  for (const std::string& one : words_of(client_.conf->texts.get("topic.blacklist"), ","))
    unwanted.push_back(client::matcher_of(".*(" + one + ").*", problem));
  if (!problem.empty()) return {client_errc::invalid_argument, problem};
  matchers_ = wanted;
  return engine_->subscribe_matching(pattern_of(topics), [wanted, unwanted](std::string_view topic) {
    return std::ranges::any_of(wanted, [&](const auto& one) { return one.second(topic); }) &&
           std::ranges::none_of(unwanted, [&](const auto& one) { return one(topic); });
  });
}

list_ptr reading::subscription() {
  const std::lock_guard lock(mutex_);
  list_ptr out(rd_kafka_topic_partition_list_new(static_cast<int>(subscribed_.size())));
  for (const std::string& one : subscribed_) rdkafka::add(*out, {one, RD_KAFKA_PARTITION_UA});
  return out;
}

void reading::check_topics(const client::metadata& cluster) {
  for (const auto& [name, topic] : cluster.view().topics) partition_counts_[name] = topic.partitions.size();
  const std::map<topic_partition, rd_kafka_resp_err_t> before = std::exchange(missing_, {});
  const auto is_news = [&](const topic_partition& where, rd_kafka_resp_err_t code) {
    if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return false;
    missing_[where] = code;
    return !before.contains(where) || before.at(where) != code;
  };
  const bool is_classic = engine_->config().group_protocol == group_protocol::classic;
  const bool has_patterns = std::ranges::any_of(subscribed_, is_pattern);
  for (const std::string& name : subscribed_) {
    rd_kafka_resp_err_t code = RD_KAFKA_RESP_ERR_NO_ERROR;
    if (has_patterns) {
      if (cluster.matching() && std::ranges::none_of(*cluster.matching(), std::cref(matchers_.at(name))))
        code = RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART;
    } else if (const client::topic_view* const known = cluster.view().find(name)) {
      if (client::is_refusal(known->failure) ||
          (is_classic && known->failure == broker_errc::unknown_topic_or_partition))
        code = code_of(known->failure);
    }
    if (is_news({name, RD_KAFKA_PARTITION_UA}, code))
      report(code, "Subscribed topic not available: " + name + ": " + rd_kafka_err2str(code),
             &client_.topics->named(name));
  }
  for (read_partition* const one : assigned()) {
    const client::topic_view* const known = cluster.view().find(one->where.topic);
    const bool is_missing = known && !known->failure && cluster.as_of() > one->assigned_at &&
                            one->where.partition >= 0 && !cluster.view().find(one->where.topic, one->where.partition);
    if (is_missing && !granted_ && is_news(one->where, RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION))
      report(*one, RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION, to_string(one->where) + " does not exist");
  }
}

void reading::on_topics_seen(const std::vector<topic_description>& topics) {
  const std::lock_guard lock(mutex_);
  const auto is_news = [this](const topic_description& topic) {
    return !topic.partitions.empty() &&
           !is_known({topic.name, static_cast<std::int32_t>(topic.partitions.size() - 1)}) &&
           std::ranges::any_of(matchers_, [&](const auto& one) { return one.second(topic.name); });
  };
  if (!is_closing_ && std::ranges::any_of(subscribed_, is_pattern) && std::ranges::any_of(topics, is_news))
    (void)join_matching(subscribed_);
  for (const topic_description& one : topics) partition_counts_[one.name] = one.partitions.size();
}

}  // namespace kafka::rdkafka
