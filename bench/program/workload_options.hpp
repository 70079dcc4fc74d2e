// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "bench/program/load/workload.hpp"

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace kafka::bench {

/// The options of `kafka-bench run` that describe the workload. They are applied after its files.
class workload_options {
 public:
  /// This object must outlive the parsing.
  explicit workload_options(CLI::App& app);
  workload_options(const workload_options&) = delete;
  workload_options& operator=(const workload_options&) = delete;

  /// Sets what the command line gave. Throws cli::usage_error, which names the option.
  void apply(workload& to) const;

 private:
  /// Returns false if the text is not valid.
  using setter = std::function<bool(workload& to, const std::string& text)>;
  struct entry {
    CLI::Option* option;
    const char* expected;
    setter set;
  };
  struct value_form {
    const char* name;
    const char* expected;
  };

  CLI::Option* add(const char* names, value_form form, const char* doc, setter set);
  CLI::Option* add_count(const char* names, std::uint64_t workload::* member, const char* doc);
  CLI::Option* add_bytes(const char* names, std::uint64_t workload::* member, const char* doc);
  CLI::Option* add_time(const char* names, double workload::* member, const char* doc);
  CLI::Option* add_text(const char* names, const char* form, std::string workload::* member, const char* doc);
  void add_topics();
  void add_records();
  void add_load();
  void add_processes();

  CLI::App& app_;
  const char* heading_ = "";
  /// In the order in which they are applied.
  std::vector<entry> entries_;
};

}  // namespace kafka::bench
