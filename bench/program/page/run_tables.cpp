// SPDX-License-Identifier: Apache-2.0
#include "bench/program/page/run_tables.hpp"

#include <algorithm>
#include <map>

#include "bench/program/page/markup.hpp"
#include "bench/program/result/verdict.hpp"
#include "bench/program/units.hpp"

namespace kafka::bench::html {
namespace {

constexpr const char* no_value = "\xE2\x80\x93";  // an en dash

/// Highlighted unless it is 0.
cell trouble_cell(std::uint64_t count) {
  return {count_text(count), count != 0 ? "bad" : ""};
}

cell latency_cell(const run_result& run, const phase& of, double share, bool until_read) {
  if (of.due == 0 || (until_read && !run.has_reading())) return {no_value};
  const auto seconds = until_read ? seconds_until_read(run, of, share) : seconds_until_acknowledged(of, share);
  return {latency_text(seconds), seconds ? "" : "bad"};
}

cell read_rate_cell(const run_result& run, const phase& of) {
  return {run.has_reading() ? number_text(read_rate(of) / run.groups) : no_value};
}

std::string requested_text(const phase& of) {
  return of.rate > 0 ? number_text(of.rate) : "flat out";
}

std::string byte_rate_text(const run_result& run, double records_per_second) {
  return bytes_text(records_per_second * static_cast<double>(run.record_bytes)) + "/s";
}

std::string cores_text(const phase& of) {
  return of.seconds > 0 ? number_text(of.cpu_seconds / of.seconds) + " cores" : no_value;
}

/// `90 s`, `45 min`, `3.5 h`.
std::string duration_text(double seconds) {
  if (seconds <= 600) return number_text(seconds) + " s";
  return seconds <= 3 * 3600 ? number_text(seconds / 60) + " min" : number_text(seconds / 3600) + " h";
}

std::string phase_note(const phase& of) {
  return "In the phase " + std::string(to_string(of.kind)) + ", which took " + duration_text(of.seconds) + '.';
}

/// The verdict names the requested rate, and follows each record to its end. Throughput counts only what happened
/// during the phase, so it can be lower although the rate was sustained.
std::string shortfall_note(const run_result& run, const phase& of) {
  if (of.rate <= 0 || !run.is_complete() || !is_sustained(run, of)) return {};
  if (of.acknowledged >= of.due || number_text(acknowledged_rate(of)) == number_text(of.rate)) return {};
  const std::string text = "The acknowledged rate is below the sustained " + number_text(of.rate) +
                           " records/s because records were still on their way when the " + duration_text(of.seconds) +
                           " ended. All of them arrived.";
  return text_element("p", text, "note");
}

/// A table with a column for each run.
struct run_columns {
  std::span<const run_result> runs;
  std::vector<row> rows = {};

  /// Leaves out a row in which no run has a value.
  template <typename Cell>
  void add(std::string name, Cell cell_of) {
    row made{{std::move(name)}};
    for (const run_result& run : runs) made.push_back(cell_of(run));
    if (std::any_of(made.begin() + 1, made.end(), [](const cell& each) { return each.text != no_value; }))
      rows.push_back(std::move(made));
  }

  [[nodiscard]] std::string markup(std::string_view classes = {}) const {
    if (runs.size() == 1) return table({}, rows, classes);
    row heading(1);
    for (std::size_t index = 0; index < runs.size(); ++index)
      heading.push_back({run_label(runs, index), "run " + colour(index)});
    return table(heading, rows, classes);
  }
};

}  // namespace

std::string run_label(std::span<const run_result> runs, std::size_t index) {
  const std::string letter(1, static_cast<char>('A' + index));
  return runs[index].title.empty() ? letter : letter + " \xC2\xB7 " + runs[index].title;
}

std::string key_figures(const run_result& run) {
  const phase* const main = run.main_phase();
  if (!main) return {};
  std::string out;
  const auto add = [&out](const char* name, const cell& value, const std::string& detail) {
    out += element("div", text_element("dt", name) + text_element("dd", value.text, value.classes) +
                              text_element("dd", detail, "note"));
  };
  add("Acknowledged records/s", {number_text(acknowledged_rate(*main))}, byte_rate_text(run, acknowledged_rate(*main)));
  if (run.has_reading())
    add("Read records/s per group", read_rate_cell(run, *main), byte_rate_text(run, read_rate(*main) / run.groups));
  add("p99 until acknowledged", latency_cell(run, *main, 0.99, false),
      "median " + latency_cell(run, *main, 0.5, false).text);
  if (run.has_reading())
    add("p99 until read", latency_cell(run, *main, 0.99, true), "median " + latency_cell(run, *main, 0.5, true).text);
  if (const auto ratio = compression_ratio(run, *main)) {
    add("Compression", {number_text(*ratio) + " to 1"},
        bytes_text(acknowledged_rate(*main) * run.uncompressed_record_bytes / *ratio) + "/s sent");
  }
  add("Generator's CPU", {cores_text(*main)}, bytes_text(static_cast<double>(run.peak_memory_bytes)) + " peak memory");
  return element("dl", out, "figures") + shortfall_note(run, *main) + '\n';
}

std::string latency_table(const run_result& run) {
  const phase* const main = run.main_phase();
  if (!main || main->due == 0) return {};
  row heading{{"percentile"}, {"until acknowledged"}};
  if (run.has_reading()) heading.push_back({"until read"});
  std::vector<row> rows;
  for (const auto& [name, share] : shown_percentiles) {
    rows.push_back({{std::string(name)}, latency_cell(run, *main, share, false)});
    if (run.has_reading()) rows.back().push_back(latency_cell(run, *main, share, true));
  }
  return card("Latency", phase_note(*main) + " Latency counts from the time at which a record was due.",
              table(heading, rows));
}

std::string phase_table(const run_result& run, const std::string& suffix) {
  const auto is_usual = [&run](const phase& each) {
    return each.kind == phase_kind::warm_up || (each.kind == phase_kind::measure && &each == run.main_phase());
  };
  if (std::ranges::all_of(run.phases, is_usual)) return {};
  std::vector<row> rows;
  for (const phase& each : run.phases) {
    cell outcome{"sustained"};
    if (!is_acceptable(run, each)) outcome = {rejection_text(run, each), "bad"};
    // The other phases are not meant to meet the limits.
    if (each.kind != phase_kind::search && each.kind != phase_kind::measure) outcome = {no_value};
    rows.push_back({{std::string(to_string(each.kind)), "whole"},
                    {requested_text(each)},
                    outcome,
                    {number_text(acknowledged_rate(each))},
                    {byte_rate_text(run, acknowledged_rate(each))},
                    read_rate_cell(run, each),
                    latency_cell(run, each, 0.99, false),
                    latency_cell(run, each, 0.99, true),
                    {duration_text(each.start)},
                    {duration_text(each.seconds)}});
    if (run.search) rows.back().push_back({count_text(each.clients.producers)});
    if (run.search && run.groups != 0) rows.back().push_back({count_text(each.clients.members)});
  }
  row heading{{"phase"},
              {"requested"},
              {"result"},
              {"acknowledged"},
              {"in bytes"},
              {"read per group"},
              {"p99 until acknowledged"},
              {"p99 until read"},
              {"start"},
              {"duration"}};
  if (run.search) heading.push_back({"producers"});
  if (run.search && run.groups != 0) heading.push_back({"members"});
  return card("Phases" + suffix, "Rates are in records/s.", table(heading, rows));
}

std::string broker_table(const run_result& run, const std::string& suffix) {
  const phase* const main = run.main_phase();
  if (!main || main->brokers.empty()) return {};
  std::vector<row> rows;
  std::map<std::int32_t, broker_figures> brokers = main->brokers;
  for (const auto& [node, address] : run.cluster.brokers) brokers.try_emplace(node, broker_figures{.address = address});
  for (const auto& [node, figures] : brokers) {
    const auto produce_time = [&times = figures.produce_time](double share) {
      const std::optional<double> seconds = times.seconds_at(share);
      return cell{seconds ? time_text(*seconds) : no_value};
    };
    rows.push_back(
        {{std::to_string(node)},
         {figures.address, "words"},
         {count_text(figures.records), figures.records == 0 ? "bad" : ""},
         {bytes_text(static_cast<double>(figures.bytes_sent))},
         {bytes_text(static_cast<double>(figures.bytes_fetched))},
         produce_time(0.5),
         produce_time(0.99),
         produce_time(1),
         trouble_cell(figures.requests_failed),
         {time_text(static_cast<double>(figures.throttle_ms) / 1e3), figures.throttle_ms != 0 ? "bad" : ""}});
  }
  const row heading{
      {"id"},          {"address", "words"}, {"records"},         {"sent"},     {"fetched"}, {"Produce p50"},
      {"Produce p99"}, {"Produce max"},      {"failed requests"}, {"throttled"}};
  return card("Brokers" + suffix, phase_note(*main) + " Bytes are counted after compression.", table(heading, rows));
}

std::string comparison_table(std::span<const run_result> runs) {
  run_columns made{runs};
  made.add("result", [](const run_result& run) {
    return judge(run).passed ? cell{"passed", "good"} : cell{"not passed", "bad"};
  });
  const auto add = [&made](std::string name, auto cell_of) {
    made.add(std::move(name), [&](const run_result& run) {
      return run.main_phase() ? cell{cell_of(run, *run.main_phase())} : cell{no_value};
    });
  };
  add("phase", [](const run_result&, const phase& of) {
    return std::string(to_string(of.kind)) + ", " + duration_text(of.seconds);
  });
  add("requested records/s", [](const run_result&, const phase& of) { return requested_text(of); });
  add("acknowledged records/s", [](const run_result&, const phase& of) { return number_text(acknowledged_rate(of)); });
  add("acknowledged bytes",
      [](const run_result& run, const phase& of) { return byte_rate_text(run, acknowledged_rate(of)); });
  add("read records/s per group", read_rate_cell);
  for (const bool until_read : {false, true}) {
    for (const named_percentile& each : shown_percentiles) {
      add(std::string(each.name) + (until_read ? " until read" : " until acknowledged"),
          [&](const run_result& run, const phase& of) { return latency_cell(run, of, each.share, until_read); });
    }
  }
  add("compression ratio", [](const run_result& run, const phase& of) {
    const auto ratio = compression_ratio(run, of);
    return ratio ? number_text(*ratio) : no_value;
  });
  add("generator's CPU", [](const run_result&, const phase& of) { return cores_text(of); });
  return card("Side by side", "Latency counts from the time at which a record was due.", made.markup());
}

std::string accounts_table(std::span<const run_result> runs) {
  enum class shown : std::uint8_t { always, with_groups, with_reading, unless_zero };
  run_columns made{runs};
  const auto add = [&](const char* name, std::uint64_t accounts::* member, shown when, bool is_trouble) {
    const auto is_zero = [member](const run_result& run) { return run.records.*member == 0; };
    if (when == shown::unless_zero && std::ranges::all_of(runs, is_zero)) return;
    made.add(name, [&](const run_result& run) -> cell {
      const std::uint64_t count = run.records.*member;
      if ((when == shown::with_groups || when == shown::with_reading) && run.groups == 0) return {no_value};
      if (when == shown::with_reading && !run.is_complete()) return {"unknown"};
      // A search gives up each rate that is too high.
      const bool is_expected = !is_trouble || (member == &accounts::unsent && run.searched);
      cell value = is_expected ? cell{count_text(count)} : trouble_cell(count);
      if (!run.records.exact && (member == &accounts::lost || member == &accounts::repeated))
        value.text.insert(0, "about ");
      return value;
    });
  };
  add("due", &accounts::due, shown::always, false);
  add("acknowledged", &accounts::acknowledged, shown::always, false);
  add("failed", &accounts::failed, shown::always, true);
  add("never sent", &accounts::unsent, shown::unless_zero, true);
  add("read", &accounts::read, shown::with_groups, false);
  add("lost", &accounts::lost, shown::with_reading, true);
  add("unread at the end", &accounts::unread, shown::with_reading, true);
  add("read again", &accounts::repeated, shown::with_groups, true);
  add("out of order", &accounts::out_of_order, shown::with_groups, true);
  add("read, then truncated", &accounts::truncated, shown::unless_zero, true);
  add("written by something else", &accounts::foreign, shown::unless_zero, false);
  const bool several_groups = std::ranges::any_of(runs, [](const run_result& run) { return run.groups > 1; });
  return card("Records", std::string("In all phases.") + (several_groups ? " Reading counts once per group." : ""),
              made.markup());
}

std::string settings_table(std::span<const run_result> runs) {
  run_columns made{runs};
  std::map<std::string_view, std::size_t> row_of;
  for (std::size_t index = 0; index < runs.size(); ++index) {
    for (const auto& [name, value] : runs[index].settings) {
      const auto [found, is_new] = row_of.try_emplace(name, made.rows.size());
      if (is_new) made.rows.emplace_back(runs.size() + 1, cell{no_value}).front().text = name;
      std::string& text = made.rows[found->second][index + 1].text;
      if (text == no_value) {
        text = value;
      } else {
        text.append(", ").append(value);
      }
    }
  }
  if (made.rows.empty()) return {};
  bool any_differs = false;
  for (row& each : made.rows) {
    if (std::all_of(each.begin() + 1, each.end(), [&](const cell& one) { return one.text == each[1].text; })) continue;
    for (cell& one : each) one.classes = "differs";
    any_differs = true;
  }
  const char* const note = any_differs ? "Those that differ are highlighted." : "They are the same in all runs.";
  return card("Settings", runs.size() == 1 ? "" : note, made.markup("settings"));
}

}  // namespace kafka::bench::html
