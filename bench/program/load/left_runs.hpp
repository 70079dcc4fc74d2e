// SPDX-License-Identifier: Apache-2.0
// The topics and groups of runs that were killed, kept their topics, or are still in progress.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace kafka::bench {

[[nodiscard]] std::string run_id(const std::string& start, std::uint32_t tag);
/// `kafka-bench-0123abcd` for the topic `kafka-bench-0123abcd-0`. Empty if no run would create this name.
[[nodiscard]] std::string_view run_of_topic(std::string_view name);
[[nodiscard]] std::string_view run_of_group(std::string_view name);
/// Those of the topics that belong to a run, by its id.
[[nodiscard]] std::map<std::string, std::vector<std::string>> topics_by_run(const std::vector<std::string>& topics);

}  // namespace kafka::bench
