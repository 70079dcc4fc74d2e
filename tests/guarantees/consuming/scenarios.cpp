// SPDX-License-Identifier: Apache-2.0
// A scenario leads up to an event. After the event, stage::finish checks the guarantees that all scenarios share.
#include "guarantees/consuming/stage.hpp"
#include "guarantees/promises.hpp"

namespace kafka::test {
namespace {

/// Records are processed but not yet committed, and others are fetched but not yet processed.
void start_and_read_some(stage& on) {
  on.start();
  on.await(guarantee::at_least_once,
           [&] { return on.records.progress_of({"orders", 0}) > 12 ? "" : "the application does not begin to read"; });
}

void start_and_read_all(stage& on) {
  on.start();
  on.catch_up();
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
    {"reading", start_and_read_some, reading_events},   {"steering", start_and_read_some, steering_events},
    {"starting", choose_latest, starting_events},       {"moving", start_and_read_all, moving_events},
    {"stalling", start_and_read_some, stalling_events}, {"misleading", [](stage&) {}, misleading_events},
};

}  // namespace

std::vector<cell> consuming_cells() {
  std::vector<cell> out;
  for (const scenario& plot : scenarios) {
    for (const event& what : plot.events) {
      for (const way& how : ways) {
        for (const mode& assigned_by : modes) {
          const unsigned traits = traits_of(how, assigned_by);
          if ((assigned_by.traits & mode_traits & ~how.traits) != 0 || (what.needs & ~traits) != 0) continue;
          out.push_back({plot.name, how.name, assigned_by.name, what.name, [&plot, &what, &how, &assigned_by] {
                           stage on(how, assigned_by, what.times, what.has_login);
                           plot.prepare(on);
                           note(text("the event ", what.name, " begins"));
                           what.happen(on);
                           on.finish();
                         }});
        }
      }
    }
  }
  return out;
}

}  // namespace kafka::test
