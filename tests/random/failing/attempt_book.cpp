// SPDX-License-Identifier: Apache-2.0
#include "random/failing/attempt_book.hpp"

#include <algorithm>
#include <array>
#include <optional>

#include "random/consuming/history.hpp"
#include "random/frame/faults.hpp"
#include "random/frame/injection.hpp"

namespace kafka::test {

attempt_book::attempt_book(program_cluster& cluster, const failing_plan& plan)
    : cluster_(cluster),
      plan_(plan),
      partitions_(create_partitions(cluster, failing_plan::input, one_of({1, 2, 2, 4}))),
      letter_partitions_(create_partitions(cluster, failing_plan::letters, 1)),
      copy_partitions_(create_partitions(cluster, failing_plan::copies, 1)),
      control_(cluster.control(api_key::offset_commit, [this](fake_request& request) {
        const std::string json = request.body_json();
        for (std::string_view rest = json; const auto partition = take_field(rest, R"("partitionIndex":)");) {
          const int offset = take_field(rest, R"("committedOffset":)").value();
          note({"OffsetCommit of ", *partition, "/", offset, " by ", request.client_id()});
          require_done("commit-beyond", *partition, offset);
        }
        return request.pass();
      })) {}

attempt_book::entry attempt_book::any_entry(std::int32_t partition, std::int64_t offset) const {
  // The lower a key, the more records it has.
  const int key = chance(25) ? 0 : between(0, between(0, keys_));
  entry out{partition, offset, std::to_string(key), fate::good};
  if (!chance(failing_percent_)) return out;
  out.what = plan_.has_letters && chance(50) ? one_of({fate::poison, fate::poison, fate::malformed})
                                             : one_of({fate::flaky, fate::flaky, fate::unlucky});
  out.failures_planned = out.what == fate::unlucky ? plan_.attempts + 1 : between(0, plan_.attempts - 1);
  return out;
}

void attempt_book::append(std::int32_t partition, int count) {
  std::int64_t offset = cluster_.end_offset(failing_plan::input, partition);
  while (count > 0) {
    std::vector<fake_record> batch;
    std::unique_lock lock(mutex_);
    note({"record ", entries_.size(), " and the next go to ", partition, "/", offset});
    for (int left = between(1, 5 + count / 2); left > 0 && count > 0; --left, --count) {
      const auto number = static_cast<int>(entries_.size());
      const entry& added = entries_.emplace_back(any_entry(partition, offset++));
      open_[partition].insert(number);
      open_by_key_[{partition, added.key}].insert(number);
      batch.push_back({.key = added.key, .value = std::to_string(number), .headers = {{"trace", added.key}}});
    }
    lock.unlock();
    cluster_.append(failing_plan::input, partition, batch);
  }
}

void attempt_book::begin_outage(outage kind, millis end) {
  note({"all handlers fail until ", end, kind == outage::recognized ? "" : ", with ordinary exceptions"});
  const std::lock_guard lock(mutex_);
  outage_kind_ = kind;
  outage_end_ = end;
}

void attempt_book::inject_at_start() {
  std::unique_lock lock(mutex_);
  if (entries_.size() < 2 || at(0).what != fate::good || at(1).partition != at(0).partition) return;
  if (plan_.has_letters && injects(bug::condemned)) at(0).what = fate::framed;
  const topic_partition first{failing_plan::input, at(0).partition};
  const bool shares_key = at(0).key == at(1).key;
  lock.unlock();
  if (shares_key && injects(bug::overtaken)) begin(0, std::array{1}, processing_order::key);
  if (!injects(bug::premature)) return;
  // The second commit keeps the record from being lost, too.
  for (const std::int64_t offset : {1, 0}) commit_for(cluster_, failing_plan::group, {first, offset});
}

// --- handlers

bool attempt_book::deserves_letter(const entry& one) const {
  if (one.what == fate::malformed && one.failures > 0) return true;
  return one.attempts_used >= plan_.attempts;
}

bool attempt_book::is_settled(const entry& one) const {
  // A processor goes on before its letter has arrived. judge_end looks at what its transactions have committed.
  const bool is_framed = one.what == fate::framed && one.failures > 0;
  const bool may_be_on_its_way = plan_.has_processors && (deserves_letter(one) || is_framed);
  return one.is_finished || one.has_letter || may_be_on_its_way;
}

int attempt_book::first_open(std::set<int>& numbers) {
  while (!numbers.empty() && is_settled(at(*numbers.begin()))) numbers.erase(numbers.begin());
  return numbers.empty() ? -1 : *numbers.begin();
}

void attempt_book::note_letters() {
  const std::vector<fake_record> letters = cluster_.records(failing_plan::letters, 0);
  const std::lock_guard lock(mutex_);
  for (const fake_record& one : letters) at(number_in(*one.value)).has_letter = true;
}

void attempt_book::begin(int member, std::span<const int> numbers, processing_order order) {
  // Numbers grow with offsets, so a batch may only have the first open records.
  const auto find_overtaken = [&]() -> std::optional<std::pair<int, int>> {
    const std::lock_guard lock(mutex_);
    std::set<std::int32_t> begun;
    for (const int number : numbers) {
      const entry& one = at(number);
      if (order == processing_order::none || !begun.insert(one.partition).second) continue;
      const int open =
          first_open(order == processing_order::key ? open_by_key_[{one.partition, one.key}] : open_[one.partition]);
      if (open >= 0 && open < number) return std::pair(number, open);
    }
    return std::nullopt;
  };
  if (find_overtaken()) {
    note_letters();
    if (const auto found = find_overtaken())
      broken("key-order", {"member ", member, " begins record ", found->first, " before ", found->second, " is done"});
  }
  if (cluster_.expects_faults()) return;
  const std::lock_guard lock(mutex_);
  for (const int number : numbers) {
    if (const int before = at(number).finished_by; before != 0 && !excused_members_.contains(before))
      broken("repeated-record", {"member ", member, " gets record ", number, ", which ", before, " has finished"});
  }
}

int attempt_book::new_attempt(int number) {
  const std::lock_guard lock(mutex_);
  attempts_.emplace_back(number, false);
  return static_cast<int>(attempts_.size()) - 1;
}

void attempt_book::succeed(int attempt) {
  const std::lock_guard lock(mutex_);
  attempts_.at(static_cast<std::size_t>(attempt)).second = true;
}

void attempt_book::maybe_fail(int member, int number) {
  const std::lock_guard lock(mutex_);
  entry& one = at(number);
  // An outage could use up the attempts of a framed record, which would then deserve its letter.
  const bool is_outage = now() < outage_end_ && one.what != fate::framed;
  if (!is_outage) {
    if (!one.is_hopeless() && one.what != fate::framed && one.failures >= one.failures_planned) return;
    ++one.failures;
  }
  note({"record ", number, " fails", is_outage ? " in the outage" : ""});
  const bool is_recognized = is_outage ? outage_kind_ == outage::recognized : one.what == fate::unlucky;
  if (is_recognized) {
    if (plan_.classifies && chance(50)) throw database_outage();
    throw error(one_of({broker_errc::not_enough_replicas, broker_errc::request_timed_out}));
  }
  const bool is_malformed = one.what == fate::malformed || one.what == fate::framed;
  if (is_malformed && !is_outage) throw error(client_errc::malformed_record, "as planned");
  ++one.attempts_used;
  throw bound_.failure_of(member, number);
}

void attempt_book::finish(int member, std::span<const int> numbers, bool may_repeat) {
  bound_.on_processed(member, numbers.size());
  std::unique_lock lock(mutex_);
  for (const int number : numbers) {
    entry& one = at(number);
    note({"member ", member, " finishes record ", number, ", key ", one.key, ", at ", one.partition, "/", one.offset});
    one.is_finished = true;
    one.finished_by = may_repeat ? 0 : member;
  }
  const bool is_judged = !may_repeat && !excused_members_.contains(member) && !cluster_.expects_faults();
  lock.unlock();
  if (is_judged && injects(bug::repeated)) begin(member, numbers, processing_order::none);
}

void attempt_book::excuse(int member) {
  const std::lock_guard lock(mutex_);
  excused_members_.insert(member);
}

void attempt_book::allow_repeated_letters() {
  const std::lock_guard lock(mutex_);
  allows_repeated_letters_ = true;
}

// --- commits

partition_ends attempt_book::ends() const {
  partition_ends out;
  for (const topic_partition& one : partitions_) {
    // No consumer can see the records above the high watermark.
    const std::vector<fake_record> visible = cluster_.committed_records(one.topic, one.partition);
    out[one.partition] = visible.empty() ? 0 : visible.back().offset + 1;
  }
  return out;
}

void attempt_book::require_done(std::string_view kind, std::int32_t partition, std::int64_t offset) {
  note_letters();
  const std::lock_guard lock(mutex_);
  if (const int open = first_open(open_[partition]); open >= 0 && at(open).offset < offset)
    broken(kind, {"offset ", offset, " of partition ", partition, ", but record ", open, " is not done"});
}

void attempt_book::judge_offsets() {
  for (const topic_partition& one : partitions_) require_done("commit-beyond", one.partition, committed(one.partition));
}

std::int64_t attempt_book::committed(std::int32_t partition) const {
  return cluster_.committed_offset(failing_plan::group, failing_plan::input, partition).value_or(0);
}

std::map<std::int32_t, std::int64_t> attempt_book::due_offsets() {
  std::map<std::int32_t, std::int64_t> out;
  for (const topic_partition& one : partitions_) out[one.partition] = committed(one.partition);
  note_letters();
  const std::lock_guard lock(mutex_);
  for (const entry& one : entries_) {
    if (one.has_letter && one.offset == out[one.partition]) ++out[one.partition];
  }
  return out;
}

bool attempt_book::is_all_committed() const {
  return std::ranges::all_of(partitions_, [&](const topic_partition& one) {
    return cluster_.committed_offset(failing_plan::group, one.topic, one.partition) ==
           cluster_.end_offset(one.topic, one.partition);
  });
}

// --- the end

std::map<int, int> attempt_book::judge_letters() {
  const std::vector<record> letters = committed_records(cluster_, letter_partitions_);
  const std::lock_guard lock(mutex_);
  std::map<int, int> out;
  for (const record& letter : letters) {
    const int number = number_in(*letter.value);
    const entry& one = at(number);
    ++out[number];
    if (!deserves_letter(one))
      broken("false-letter", {"record ", number, " has a letter after ", one.failures, " failures"});
    const auto has = [&](const char* name, const std::string& value) {
      return std::ranges::any_of(letter.headers,
                                 [&](const auto& its) { return its.first == name && its.second == value; });
    };
    if (letter.key != one.key || !has("trace", one.key) || !has("__dlq.errors.offset", std::to_string(one.offset)))
      broken("changed-letter", {"the letter of record ", number, " lacks its key, its header or its offset"});
    bound_.on_letter(letter.headers.back().second.value_or(""), letter.timestamp);
  }
  bound_.judge();
  return out;
}

std::map<int, int> attempt_book::judge_copies() {
  const std::vector<record> copies =
      with_injection(committed_records(cluster_, copy_partitions_), [](const record&) { return true; });
  const std::lock_guard lock(mutex_);
  std::map<int, int> out;
  std::map<std::int32_t, int> latest;
  for (const record& copy : copies) {
    const auto [number, has_succeeded] = attempts_.at(static_cast<std::size_t>(number_in(*copy.value)));
    if (!has_succeeded) {
      broken("failed-output", {"the output of a failed attempt at record ", number, " is visible"});
    } else if (++out[number] == 1 && std::exchange(latest[at(number).partition], number) > number) {
      broken("key-order", {"the copy of record ", number, " follows that of a later record"});
    }
  }
  return out;
}

void attempt_book::judge_end() {
  std::map<int, int> letters = judge_letters();
  std::map<int, int> copies = plan_.has_processors ? judge_copies() : std::map<int, int>();
  const std::lock_guard lock(mutex_);
  const bool is_undisturbed = !cluster_.expects_faults() && !allows_repeated_letters_ && excused_members_.empty();
  for (int number = 0; std::cmp_less(number, entries_.size()); ++number) {
    const entry& one = at(number);
    const int handled = plan_.has_processors ? copies[number] : one.is_finished && !injects(bug::lost);
    if (handled + letters[number] == 0) broken("skipped-record", {"record ", number, " is neither done nor a letter"});
    if (handled > 1) broken("repeated-record", {"record ", number, " has ", handled, " copies"});
    if (plan_.has_processors && handled > 0 && letters[number] > 0)
      broken("repeated-record", {"record ", number, " has a copy and a letter"});
    if (letters[number] > 1 && (plan_.has_processors || is_undisturbed))
      broken("repeated-letter", {"record ", number, " has ", letters[number], " letters"});
  }
}

}  // namespace kafka::test
