// SPDX-License-Identifier: Apache-2.0
// A scenario leads up to an event. After the event, stage::finish checks the guarantees that all scenarios share.
#include <algorithm>

#include "base/fnv1a.hpp"
#include "guarantees/consuming/stage.hpp"
#include "guarantees/promises.hpp"

namespace kafka::test {
namespace {

/// Records are processed but not yet committed, and others are fetched but not yet processed.
void start_and_read_some(stage& on) {
  on.start();
  std::int64_t first = 0;
  if (on.has(three_members)) {  // they read the first records while the group forms
    on.focus_on({"orders", 0});
    on.records.append_to_all(stage::first_records);
    first = stage::first_records;
  }
  on.await(guarantee::at_least_once, [&] {
    return on.records.progress_of({"orders", 0}) > first + 12 ? "" : "the application does not begin to read";
  });
}

void start_and_read_all(stage& on) {
  on.start();
  on.focus_on({"refunds", 0});
  on.catch_up();
}

void start_with_failure_policy(stage& on) {
  on.set_failure_policy();
  start_and_read_some(on);
}

/// The event starts the application.
void choose_latest(stage& on) {
  on.config.offset_reset = offset_reset::latest;
  on.completeness = guarantee::latest_misses_nothing_new;
  on.records.declare_past();
}

struct scenario {
  std::string_view name;
  void (*prepare)(stage& on);
  const std::span<const event>& events;
};

constexpr scenario scenarios[] = {
    {"reading", start_and_read_some, reading_events},       {"steering", start_and_read_some, steering_events},
    {"starting", choose_latest, starting_events},           {"moving", start_and_read_all, moving_events},
    {"stalling", start_and_read_some, stalling_events},     {"misleading", [](stage&) {}, misleading_events},
    {"failing", start_with_failure_policy, failing_events},
};

unsigned allowed_variants(const event& what, const way& how, const mode& assigned_by) {
  unsigned excluded = what.excluded;
  if (assigned_by.protocol == group_protocol::consumer) excluded |= kafka_3_9 | kafka_2_8;
  if (!(assigned_by.traits & subscribes)) excluded |= three_members | static_members | by_pattern;
  if (!(how.traits & steers)) excluded |= by_pattern;
  if (how.traits == rdkafka_traits) excluded |= collecting_polls;
  if (!(how.traits & has_handler) || (how.traits & transacts)) excluded |= immediate_commits;
  if (!(what.properties & has_mirror)) excluded |= shifted_mirror;
  return all_variants & ~excluded;
}

/// A second event is one of the scenario `reading`, since these need only a running application.
std::vector<sequel> sequels_of(const scenario& plot, const event& first, unsigned traits) {
  std::vector<sequel> out;
  if (first.properties & comes_last) return out;
  // Those that add logs expect them to be read as with `earliest`.
  const unsigned unfit = plot.prepare == choose_latest ? comes_first | adds_logs : comes_first;
  for (const event& next : reading_events) {
    if (!(next.properties & unfit) && !(next.needs & ~traits)) out.push_back({next.name, ~next.excluded});
  }
  return out;
}

void let_happen(stage& on, const event& what) {
  note(text("the event ", what.name, " begins"));
  what.happen(on);
}

void let_follow(stage& on, const event& what) {
  on.may_be_rebalancing = true;
  if (on.completeness == guarantee::rejected_logins_are_retried) on.completeness = guarantee::at_least_once;
  on.records.append_to_all(15);
  if (on.config.offset_reset == offset_reset::latest) on.await_commits();  // some ways commit no first position
  let_happen(on, what);
}

cell consuming_cell(const scenario& plot, const event& what, const way& how, const mode& assigned_by) {
  const unsigned allowed = allowed_variants(what, how, assigned_by);
  const auto sequels = [&] { return sequels_of(plot, what, traits_of(how, assigned_by)); };
  const auto run = [&](const cell& self) {
    stage on(how, assigned_by, self.variants, what.times, what.properties & logs_in);
    plot.prepare(on);
    let_happen(on, what);
    if (!self.second_event.empty()) let_follow(on, *std::ranges::find(reading_events, self.second_event, &event::name));
    on.finish();
  };
  return {plot.name, how.name, assigned_by.name, what.name, allowed, changed(simplest_variants, what.usual & allowed),
          sequels,   run};
}

/// The cells in which this way meets this event.
std::vector<cell> cells_of(const scenario& plot, const event& what, const way& how) {
  std::vector<cell> out;
  for (const mode& assigned_by : modes) {
    const unsigned traits = traits_of(how, assigned_by);
    if ((assigned_by.traits & mode_traits & ~how.traits) != 0 || (what.needs & ~traits) != 0) continue;
    out.push_back(consuming_cell(plot, what, how, assigned_by));
  }
  if (how.modes == mode_coverage::all || out.empty()) return out;
  for (cell& one : out) one.is_optional = true;
  // By the names, so that a new event does not change the modes of the others.
  out[fnv1a_64(text(how.name, what.name)) % out.size()].is_optional = false;
  return out;
}

}  // namespace

std::vector<cell> consuming_cells() {
  std::vector<cell> out;
  for (const scenario& plot : scenarios) {
    for (const event& what : plot.events) {
      for (const way& how : ways) std::ranges::move(cells_of(plot, what, how), std::back_inserter(out));
    }
  }
  return out;
}

}  // namespace kafka::test
