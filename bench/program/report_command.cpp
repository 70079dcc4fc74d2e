// SPDX-License-Identifier: Apache-2.0
// `kafka-bench report`: merges the results of a run's processes, and compares runs.
#include <algorithm>
#include <filesystem>
#include <stdexcept>

#include "bench/program/arguments.hpp"
#include "bench/program/commands.hpp"
#include "bench/program/files.hpp"
#include "bench/program/page/page.hpp"
#include "bench/program/result/result_file.hpp"
#include "bench/program/result/verdict.hpp"
#include "bench/program/result_outputs.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::bench {
namespace {

struct loaded_run {
  run_result result;
  std::string file;
};

std::vector<loaded_run> load_runs(const std::vector<std::string>& files) {
  std::vector<loaded_run> runs;
  std::vector<std::string> empty_files;
  for (const std::string& file : files) {
    try {
      const std::string text = read_text_file(file, 1U << 30U);
      if (text.empty()) {
        empty_files.push_back(file);
        continue;
      }
      run_result next = parse_result(text);
      const auto same = std::ranges::find(runs, next.id, [](const loaded_run& each) { return each.result.id; });
      if (same == runs.end()) {
        runs.push_back({std::move(next), std::filesystem::path(file).filename().string()});
      } else {
        same->result.merge(std::move(next));
      }
    } catch (const std::bad_alloc&) {
      reject_for_memory(file);
    } catch (const std::invalid_argument& wrong) {
      throw cli::usage_error(file + ": " + wrong.what());
    }
  }
  // The redirected output of a killed process is empty.
  const bool is_complete = std::ranges::all_of(runs, &run_result::is_complete, &loaded_run::result);
  for (const std::string& file : empty_files) {
    if (is_complete) throw cli::usage_error(file + ": not JSON: the file is empty");
    cli::print_warning("kafka-bench: warning: " + file + " is empty");
  }
  return runs;
}

}  // namespace

int report_results(int argc, char** argv) {
  std::vector<std::string> files;
  result_outputs outputs;
  CLI::App app("Show results of kafka-bench run. Files of the same run are merged, and different runs are compared.",
               "kafka-bench report");
  app.footer(
      "Examples:\n"
      "  kafka-bench report before.json after.json --html comparison.html\n"
      "  kafka-bench report part-*.json -o merged.json\n"
      "The exit code is that of the run, if there is only one. It is 1 if a run lacks a process.\n");
  app.add_option("FILE", files, "A result that --output wrote")->required();
  outputs.add_options(app);
  if (const auto code = parse(app, argc, argv)) return *code;

  std::vector<loaded_run> loaded = load_runs(files);
  if (loaded.size() > compared_runs_max) {
    throw cli::usage_error("the files contain " + std::to_string(loaded.size()) + " runs, but the limit is " +
                           std::to_string(compared_runs_max));
  }
  if (loaded.size() > 1 && !outputs.json_file.empty())
    throw cli::usage_error("--output holds one run, but the files contain " + std::to_string(loaded.size()));
  outputs.check(files);

  int code = 0;
  std::vector<run_result> runs;
  for (loaded_run& each : loaded) {
    if (!each.result.is_complete() || (loaded.size() == 1 && !judge(each.result).passed)) code = 1;
    // Runs of the same workload have the same title.
    if (loaded.size() > 1 && !outputs.prints_json)
      each.result.title = each.file + (each.result.title.empty() ? "" : ": " + each.result.title);
    runs.push_back(std::move(each.result));
  }
  outputs.write(runs);
  return code;
}

}  // namespace kafka::bench
