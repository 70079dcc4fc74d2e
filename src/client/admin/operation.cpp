// SPDX-License-Identifier: Apache-2.0
#include "client/admin/operation.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include "base/error_parts.hpp"
#include "protocol/printer.hpp"

namespace kafka::client {

error check_text(std::string_view kind, std::string_view name) {
  constexpr std::size_t longest = std::numeric_limits<std::int16_t>::max();
  if (name.size() > longest) {
    return {client_errc::invalid_argument,
            "the name of a " + std::string(kind) + " is longer than " + std::to_string(longest) + " bytes"};
  }
  const std::string readable = protocol::replace_malformed_utf8(name);
  if (readable == name) return {};
  return {client_errc::invalid_argument, std::string(kind) + " " + readable + ": the name is not valid UTF-8"};
}

error check_name(std::string_view kind, std::string_view name) {
  if (name.empty()) return {client_errc::invalid_argument, "the name of a " + std::string(kind) + " is empty"};
  return check_text(kind, name);
}

error check_topic(const topic_partition& where) {
  return check_name("topic", where.topic);
}

error timed_out_after(const error& last) {
  return error_parts::caused_by(last, {client_errc::timed_out, last.message()});
}

std::string with_message(std::string context, const std::optional<std::string>& message) {
  if (message && !message->empty()) context += ": " + *message;
  return context;
}

// --- the items -------------------------------------------------------------------------------------------------------

void admin_operation::go_on(std::size_t item) {
  if (is_open(item)) entries_[item].now = stage::ready;
}

void admin_operation::retry(std::size_t item, const error& why) {
  progress& one = entries_[item];
  if (one.now == stage::done) return;
  one.now = stage::pausing;
  one.failure = why;
  had_failure_ = true;
}

void admin_operation::complete(std::size_t item, error outcome) {
  progress& one = entries_[item];
  if (one.now != stage::done) --open_count_;
  one.now = stage::done;
  one.failure = one.succeeded ? error() : std::move(outcome);
}

void admin_operation::refuse(std::size_t item, const error& why) {
  complete(item, why);
  entries_[item].refused = static_cast<bool>(entries_[item].failure);
}

void admin_operation::add_item() {
  entries_.emplace_back();
  ++open_count_;
}

void admin_operation::reopen(std::size_t item) {
  progress& one = entries_[item];
  if (one.now != stage::done) return;
  one = {};
  ++open_count_;
}

error admin_operation::outcome(std::size_t item, const error& unfinished) const {
  const progress& one = entries_[item];
  if (one.succeeded) return {};
  error why = one.now == stage::done ? one.failure : unfinished;
  // If the call timed out, report this item's own last error as the cause, because items may be stuck for different
  // reasons.
  if (one.now != stage::done && unfinished == client_errc::timed_out && one.failure) why = timed_out_after(one.failure);
  const topic_partition* const where = partition_of(item);
  return where ? why.with_partition(*where) : why;
}

error admin_operation::failure(const error& unfinished) const {
  if (!has_items()) return outcome(0, unfinished);
  const bool all_refused =
      std::all_of(entries_.begin(), entries_.end(), [](const progress& one) { return one.refused; });
  return all_refused && !entries_.empty() ? entries_.front().failure : error();
}

error admin_operation::of_item(std::size_t item, const error& why) const {
  const std::string name = name_of(item);
  return name.empty() ? why : why.with_context(name);
}

void admin_operation::end_pause() {
  for (progress& one : entries_) {
    if (one.now == stage::pausing) one.now = stage::ready;
  }
}

void admin_operation::on_timeout(const items& about, const error& why) {
  for (const std::size_t item : about) {
    if (is_open(item)) entries_[item].failure = of_item(item, why);
  }
}

// --- requests and replies --------------------------------------------------------------------------------------------

admin_operation::question admin_operation::look_up(const items&) {
  return {metadata_of({})};
}

std::vector<admin_operation::addressed> admin_operation::requests() {
  items homeless;
  std::map<std::pair<std::int32_t, std::size_t>, items> by_node;
  for (std::size_t item = 0; item < entries_.size(); ++item) {
    if (entries_[item].now != stage::ready || waits(item)) continue;
    const std::optional<std::int32_t> node = node_of(item);
    (node ? by_node[{*node, turn_of(item)}] : homeless).push_back(item);
  }
  std::vector<addressed> out;
  add_requests(any_node, homeless, true, out);
  for (const auto& [where, ready] : by_node) add_requests(where.first, ready, false, out);
  for (const auto& amend : amendments_) std::ranges::for_each(out, amend);
  return out;
}

void admin_operation::add_requests(std::int32_t node, const items& ready, bool looks_up, std::vector<addressed>& out) {
  for (auto next = ready.begin(); next != ready.end();) {
    if (!looks_up && in_sequence_ && asks_in_flight_ > 0) return;
    items chosen;
    std::size_t weight = 0;
    std::size_t most = looks_up ? lookup_max_ : SIZE_MAX;
    for (; next != ready.end(); ++next) {
      most = std::min(most, entries_[*next].together);
      weight += looks_up ? 0 : weight_of(*next);
      if (!chosen.empty() && (chosen.size() >= most || weight > weight_max_)) break;
      chosen.push_back(*next);
    }
    for (const std::size_t item : chosen) entries_[item].now = stage::in_flight;
    if (!looks_up) ++asks_in_flight_;
    question what = looks_up ? look_up(chosen) : ask(chosen);
    out.push_back({node, std::move(what), std::move(chosen), looks_up});
  }
}

void admin_operation::on_reply(reply& answer, const items& about, bool looks_up) {
  if (inspect_) inspect_(answer);
  if (!looks_up) --asks_in_flight_;
  if (answer.failure) return on_failure(answer, about, looks_up);
  looks_up ? on_found(answer, about) : on_answer(answer, about);
  for (const std::size_t item : about) {
    if (entries_[item].now != stage::in_flight) continue;
    const std::string name = name_of(item);
    complete(item, {client_errc::malformed_response,
                    answer.broker + " returned no result for " + (name.empty() ? "some items" : name)});
  }
}

void admin_operation::on_failure(const reply& answer, const items& about, bool looks_up) {
  const error& why = answer.failure;
  if (why == client_errc::value_not_encodable || why == client_errc::unsupported_version) {
    if (finds_another_way(about, looks_up)) {
      for (const std::size_t item : about) go_on(item);
      return;
    }
    // A single item may be the reason why the request cannot be encoded. Split the request in halves until that item is
    // alone, so that the other items do not fail with it.
    if (why == client_errc::value_not_encodable && about.size() > 1) {
      for (const std::size_t item : about) {
        entries_[item].together = (about.size() + 1) / 2;
        go_on(item);
      }
      return;
    }
  }
  const bool may_be_done = !looks_up && answer.outcome != write_outcome::not_written;
  // Retry after a retriable error, unless the request may have taken effect and on_unknown_outcome() forbids sending it
  // again. That function is called before retriable() is tested, so that it also runs if the error is final.
  const bool again = !(may_be_done && !on_unknown_outcome(about)) && why.retriable();
  for (const std::size_t item : about) {
    if (!is_open(item)) continue;
    forget_node(item);
    if (again) {
      retry(item, of_item(item, why));
    } else if (refuses_each_ && !looks_up) {
      complete(item, why);
    } else {
      refuse(item, why);
    }
  }
}

}  // namespace kafka::client
