// SPDX-License-Identifier: Apache-2.0
// What must hold whatever a broker answers: no call hangs, no question is asked in a storm, nothing is lost or doubled,
// the user hears of the right error, and work goes on when the answers are good again.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <functional>
#include <initializer_list>
#include <iostream>
#include <map>
#include <numeric>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "fake/cluster.hpp"
#include "fake/control.hpp"
#include "golden/golden.hpp"
#include "protocol/api.hpp"
#include "support/catch.hpp"
#include "support/rule_sets.hpp"
#include "support/simulated_client.hpp"

namespace kafka::test {

/// How an answer tells of a code; none: as fake_request::fail has it.
using answer_with = fake::verdict (*)(broker_errc code);

/// An API answers with a code, so many times.
struct fault {
  api_key key{};
  broker_errc code{};
  std::size_t times = 0;
  /// Of the API, at most.
  std::int16_t version = 0;
  answer_with how = nullptr;

  [[nodiscard]] bool lasts() const noexcept { return times == SIZE_MAX; }
  /// To be called before there are connections.
  void limit_version(fake::cluster& cluster) const {
    for (auto& node : cluster.state().nodes()) node.version_caps.insert_or_assign(key, version);
  }
  /// Puts it into the cluster, until all its controls are removed.
  void apply_to(fake::cluster& cluster) const {
    cluster.control(
        key,
        [code = code, how = how](fake::call&) {
          return how ? how(code) : fake::verdict(fake_verdict{fake_verdict::kind::fail, code, {}});
        },
        times);
  }
};

/// What a user should see of an answer.
enum class expectation : std::uint8_t {
  passes,   ///< Nothing, if it passes in time; otherwise that time ran out, and why.
  refused,  ///< The error itself, at once; the next attempt may succeed.
  either,   ///< One or the other, as the version has room for it.
};

/// What is known to be otherwise, of which codes, and why.
struct exception {
  std::string_view complaint;
  std::function<bool(broker_errc)> whose;
  std::string_view reason;
};

inline bool is_final(broker_errc code) {
  return !is_retriable(code);
}
inline bool is_any(broker_errc) {
  return true;
}
inline std::function<bool(broker_errc)> is(std::set<broker_errc> codes) {
  return [codes = std::move(codes)](broker_errc code) { return codes.contains(code); };
}

/// Empty if `got` is what the user should hear of the fault.
inline std::string judge(const fault& what, expectation expected, const error& got) {
  if (expected == expectation::either && (!got || got == what.code)) return {};
  if (what.code == broker_errc::none) return what.lasts() == static_cast<bool>(got) ? "" : "ended otherwise";
  if (expected == expectation::refused) {
    if (got == what.code) return {};
    return got ? "hides it behind " + got.code().message() : "does not tell of it";
  }
  if (!what.lasts()) return got ? "should have passed, but ended with " + got.code().message() : std::string();
  if (!got) return "claims success";
  if (got != client_errc::timed_out && got != what.code) return "ended with " + got.code().message();
  const bool names_cause =
      got == what.code || got.message().find(std::string(broker_error_name(what.code))) != std::string::npos;
  return names_cause ? std::string() : "does not say why time ran out";
}

/// All of Kafka's codes but NONE.
inline const std::vector<broker_errc>& all_codes() {
  static const std::vector<broker_errc> all = [] {
    std::vector<broker_errc> out;
    for (const std::string& line : golden::lines_of("broker_errors.tsv.gz")) {
      const int number = std::stoi(golden::fields_of(line)[0]);
      if (number != 0) out.push_back(static_cast<broker_errc>(number));
    }
    return out;
  }();
  return all;
}

/// Makes the test case run once with each set of rules.
inline rule_set each_rule_set() {
  return GENERATE(rule_set::native, rule_set::librdkafka);
}

/// Tries each code once, three times and for ever, with the API's versions in turn. `run` gives what is wrong, or
/// nothing.
inline void try_every_code(api_key key, protocol::version_range versions,
                           const std::function<std::string(const fault&)>& run,
                           const std::vector<exception>& exceptions = {}, answer_with how = nullptr) {
  std::map<std::string, std::vector<std::string>> complaints;
  std::set<std::int16_t> seen;
  const int count = versions.max - versions.min + 1;
  int turn = 0;
  std::size_t runs = 0;
  std::vector<std::size_t> excused(exceptions.size());
  for (const std::size_t times : {std::size_t{1}, std::size_t{3}, SIZE_MAX}) {
    for (const broker_errc code : all_codes()) {
      const auto version = static_cast<std::int16_t>(versions.max - turn++ % count);
      seen.insert(version);
      ++runs;
      const std::string wrong = run({key, code, times, version, how});
      const std::string often = times == SIZE_MAX ? "for ever" : std::to_string(times) + " times";
      if (wrong.empty()) continue;
      const auto known = std::find_if(exceptions.begin(), exceptions.end(), [&](const exception& one) {
        return wrong.find(one.complaint) != std::string::npos && one.whose(code);
      });
      if (known != exceptions.end()) {
        ++excused[static_cast<std::size_t>(known - exceptions.begin())];
        continue;
      }
      complaints[often + ": " + wrong].emplace_back(broker_error_name(code));
    }
  }
  std::cout << "covered: " << to_string(key) << ", " << seen.size() << " versions (" << versions.min << " to "
            << versions.max << "), " << all_codes().size() << " codes, " << runs << " runs, "
            << std::accumulate(excused.begin(), excused.end(), std::size_t{0}) << " of them with a known exception\n";
  for (const auto& [what, whose] : complaints) {
    std::string list;
    for (const std::string& one : whose) list += ' ' + one;
    UNSCOPED_INFO(to_string(key) << ' ' << what << ':' << list);
  }
  CHECK(complaints.empty());
  for (std::size_t index = 0; index < excused.size(); ++index) {
    INFO("an exception that is none any more: " << exceptions[index].complaint);
    CHECK(excused[index] > 0);
  }
}

/// Answers that have no error and yet say nothing: `how` makes them, whatever the code.
inline void try_silence(api_key key, std::int16_t version, const std::function<std::string(const fault&)>& run,
                        answer_with how) {
  for (const std::size_t times : {std::size_t{1}, std::size_t{3}, SIZE_MAX}) {
    INFO(to_string(key) << ", " << times << " times");
    const std::string wrong = run({key, broker_errc::none, times, version, how});
    INFO(wrong);
    CHECK(wrong.empty());
  }
}

}  // namespace kafka::test
