// SPDX-License-Identifier: Apache-2.0
#include "cli/system/portable_regex.hpp"

#include <array>
#include <set>
#include <tuple>

namespace kafka::cli {
namespace {

using operation = regex_program::operation;

constexpr std::size_t nowhere = std::string_view::npos;

bool is_word_byte(char c) {
  return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || (c >= 'a' && c <= 'z') || c == '_';
}

bool anchor_holds(std::int32_t kind, std::string_view bytes, std::size_t at) {
  if (kind == '^') return at == 0;
  if (kind == '$') return at == bytes.size();
  const bool word_before = at > 0 && is_word_byte(bytes[at - 1]);
  const bool word_after = at < bytes.size() && is_word_byte(bytes[at]);
  if (kind == '<') return !word_before && word_after;
  if (kind == '>') return word_before && !word_after;
  return (word_before != word_after) == (kind == 'b');
}

std::size_t target_of(std::size_t index, const regex_program::step& step) {
  return static_cast<std::size_t>(static_cast<std::ptrdiff_t>(index) + step.argument);
}

const std::bitset<256>& set_of(const regex_program& program, std::size_t index) {
  return program.sets[static_cast<std::size_t>(program.steps[index].argument)];
}

/// Follows all steps that consume nothing, from those in `pending`, and collects the consuming steps that they reach.
/// Returns whether they reach the end. `seen` holds the last `round` that visited each step. Back-references count as
/// empty.
template <class Holds>
bool follow_steps(const regex_program& program, std::vector<std::size_t>& pending, std::vector<std::size_t>& consuming,
                  std::vector<std::size_t>& seen, std::size_t round, Holds holds) {
  while (!pending.empty()) {
    const std::size_t index = pending.back();
    pending.pop_back();
    if (index == program.steps.size()) return true;
    if (seen[index] == round) continue;
    seen[index] = round;
    const regex_program::step& step = program.steps[index];
    if (step.what == operation::consume) {
      consuming.push_back(index);
      continue;
    }
    if (step.what == operation::jump || step.what == operation::fork) pending.push_back(target_of(index, step));
    if (step.what != operation::jump && (step.what != operation::anchor || holds(step.argument)))
      pending.push_back(index + 1);
  }
  return false;
}

}  // namespace

portable_regex::portable_regex(std::string_view expression) : program_(compile_regex(expression)) {
  std::vector<std::size_t> pending{0}, consuming, seen(program_.steps.size(), nowhere);
  may_match_empty_ = follow_steps(program_, pending, consuming, seen, 0, [](std::int32_t) { return true; });
  for (const std::size_t index : consuming) first_bytes_ |= set_of(program_, index);
}

bool portable_regex::finds(std::string_view bytes) const {
  std::size_t start = next_start(bytes, 0);
  if (program_.referenced.none()) return start != nowhere && finds_in_one_pass(bytes, start);
  while (start != nowhere && !matches_with_back_references(bytes, start)) start = next_start(bytes, start + 1);
  return start != nowhere;
}

std::size_t portable_regex::next_start(std::string_view bytes, std::size_t at) const {
  if (may_match_empty_) return at <= bytes.size() ? at : nowhere;
  while (at < bytes.size() && !first_bytes_[static_cast<unsigned char>(bytes[at])]) ++at;
  return at < bytes.size() ? at : nowhere;
}

bool portable_regex::finds_in_one_pass(std::string_view bytes, std::size_t start) const {
  std::vector<std::size_t> pending, consuming, seen(program_.steps.size(), nowhere);
  for (std::size_t at = start; at != nowhere; at = pending.empty() ? next_start(bytes, at + 1) : at + 1) {
    pending.push_back(0);
    consuming.clear();
    const auto holds = [&](std::int32_t kind) { return anchor_holds(kind, bytes, at); };
    if (follow_steps(program_, pending, consuming, seen, at, holds)) return true;
    if (at == bytes.size()) break;
    for (const std::size_t index : consuming) {
      if (set_of(program_, index)[static_cast<unsigned char>(bytes[at])]) pending.push_back(index + 1);
    }
  }
  return false;
}

bool portable_regex::matches_with_back_references(std::string_view bytes, std::size_t start) const {
  using marks = std::array<std::size_t, 2 * regex_program::groups_max>;
  using attempt = std::tuple<std::size_t, std::size_t, marks>;
  marks unset;
  unset.fill(nowhere);
  std::vector<attempt> pending{{0, start, unset}};
  // Every loop contains a fork, so remembering the forks is enough to end loops that consume nothing.
  std::set<attempt> forked;
  while (!pending.empty()) {
    auto [index, at, marked] = pending.back();
    pending.pop_back();
    if (index == program_.steps.size()) return true;
    const regex_program::step& step = program_.steps[index];
    const auto argument = static_cast<std::size_t>(step.argument);
    switch (step.what) {
      case operation::consume:
        if (at == bytes.size() || !set_of(program_, index)[static_cast<unsigned char>(bytes[at++])]) continue;
        break;
      case operation::jump:
        pending.emplace_back(target_of(index, step), at, marked);
        continue;
      case operation::fork:
        if (!forked.emplace(index, at, marked).second) continue;
        pending.emplace_back(target_of(index, step), at, marked);
        break;
      case operation::anchor:
        if (!anchor_holds(step.argument, bytes, at)) continue;
        break;
      case operation::mark:
        if (program_.referenced[argument / 2]) marked[argument] = at;
        break;
      case operation::back_reference: {
        const std::size_t begin = marked[2 * argument];
        const std::size_t end = marked[2 * argument + 1];
        if (end == nowhere || !bytes.substr(at).starts_with(bytes.substr(begin, end - begin))) continue;
        at += end - begin;
        break;
      }
    }
    pending.emplace_back(index + 1, at, marked);
  }
  return false;
}

}  // namespace kafka::cli
