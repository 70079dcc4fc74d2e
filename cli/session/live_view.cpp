// SPDX-License-Identifier: Apache-2.0
#include "cli/session/live_view.hpp"

#include "cli/text/moment.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {

void watch_options::finish() {
  const auto read = parse_duration(interval_text);
  if (!read || *read < std::chrono::milliseconds(100))
    throw usage_error("--interval: \"" + interval_text + "\" is not a duration of at least 100ms, such as 2s");
  interval = *read;
}

void watch(const watch_options& options, output& out, const interrupts& interrupted,
           const std::function<bool()>& show) {
  constexpr const char* clear_screen = "\x1b[H\x1b[2J";
  for (bool is_first = true; !interrupted; is_first = false) {
    const auto next = std::chrono::steady_clock::now() + options.interval;
    if (options.watch && out.is_terminal()) {
      out.text += clear_screen;
    } else if (!is_first) {
      out.text += '\n';
    }
    const bool goes_on = show();
    out.flush();
    if (!options.watch || !goes_on) return;
    interrupted.wait_until(next);
  }
}

}  // namespace kafka::cli
