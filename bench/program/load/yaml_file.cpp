// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/yaml_file.hpp"

#if KAFKA_BENCH_YAML
#include <yaml-cpp/yaml.h>
#endif

#include "bench/program/files.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::bench {

#if KAFKA_BENCH_YAML

std::vector<yaml_entry> read_yaml_file(const std::string& path) {
  std::vector<yaml_entry> entries;
  constexpr std::size_t bytes_max = 1U << 20U;
  std::size_t bytes = 0;
  try {
    const YAML::Node top = YAML::Load(read_whole_file(path, bytes_max));
    if (!top.IsMap()) throw cli::usage_error(path + ": line 1: expected lines of the form \"key: value\"");
    if (top.size() > 1000) throw cli::usage_error(path + " exceeds the limit of 1,000 keys");
    for (const auto& each : top) {
      bytes += each.first.Scalar().size() + each.second.Scalar().size();
      if (bytes > bytes_max) throw cli::usage_error(path + " exceeds the limit of 1 MiB when its aliases are expanded");
      yaml_entry entry{.key = each.first.Scalar(), .line = static_cast<std::size_t>(each.first.Mark().line + 1)};
      if (each.second.IsScalar() || each.second.IsNull()) entry.value = each.second.Scalar();
      entries.push_back(std::move(entry));
    }
  } catch (const std::bad_alloc&) {
    reject_for_memory(path);
  } catch (const YAML::Exception& failure) {
    throw cli::usage_error(path + ": line " + std::to_string(failure.mark.line + 1) + ": " + failure.msg);
  }
  return entries;
}

#else

std::vector<yaml_entry> read_yaml_file(const std::string& path) {
  throw cli::usage_error(path + ": this kafka-bench was built without yaml-cpp (KAFKA_WITH_YAML)");
}

#endif

}  // namespace kafka::bench
