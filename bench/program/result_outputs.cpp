// SPDX-License-Identifier: Apache-2.0
#include "bench/program/result_outputs.hpp"

#include <cerrno>
#include <cstdio>
#include <exception>
#include <system_error>

#include <CLI/CLI.hpp>

#include "bench/program/files.hpp"
#include "bench/program/page/page.hpp"
#include "bench/program/result/result_file.hpp"
#include "bench/program/result/summary.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::bench {

void result_outputs::add_options(CLI::App& app) {
  app.add_option("-o,--output", json_file, "Write the result to this JSON file")->type_name("FILE")->group("Output");
  app.add_option("--html", html_file, "Write a report with charts to this HTML file")
      ->type_name("FILE")
      ->group("Output");
  app.add_flag("--json", prints_json, "Print the result as JSON instead of a summary")->group("Output");
}

void result_outputs::check(const std::vector<std::string>& inputs) const {
  for (const std::string& each : inputs) {
    if (is_same_file(each, json_file) || is_same_file(each, html_file))
      throw cli::usage_error("an output would overwrite " + each);
  }
  if (is_same_file(json_file, html_file)) throw cli::usage_error("--output and --html name the same file");
  if (!json_file.empty()) check_writable(json_file);
  if (!html_file.empty()) check_writable(html_file);
}

void result_outputs::write(std::span<const run_result> runs) const {
  std::string json;
  for (const run_result& each : runs) json += prints_json || !json_file.empty() ? result_json(each) : "";
  std::exception_ptr failure;
  const auto attempt = [&failure](bool wanted, const auto& step) {
    try {
      if (wanted) step();
    } catch (const std::system_error&) {
      if (!failure) failure = std::current_exception();
    }
  };
  attempt(!json_file.empty(), [&] { write_whole_file(json_file, json); });
  attempt(!html_file.empty(), [&] { write_whole_file(html_file, html_report(runs)); });
  attempt(true, [&] {
    print_text(prints_json ? json : runs.size() == 1 ? summary_text(runs[0]) : comparison_text(runs));
  });
  if (failure) std::rethrow_exception(failure);
}

void print_text(const std::string& text) {
  if (std::fwrite(text.data(), 1, text.size(), stdout) != text.size() || std::fflush(stdout) != 0)
    throw std::system_error(errno, std::generic_category(), "standard output");
}

}  // namespace kafka::bench
