// SPDX-License-Identifier: Apache-2.0
// An admin call under a fault, and once more after it.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <utility>

#include "errors/error_table.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::test {

using ask = client::admin_calls;

/// The first error in a result, of the whole or of an item.
template <class Result>
error error_in(const Result& result) {
  error found;
  if constexpr (requires { result.failure; }) found = result.failure;
  if constexpr (requires { result.failures; }) {
    for (const auto& one : result.failures) found = found ? found : one.failure;
  }
  if constexpr (requires { result.offsets; }) {
    for (const auto& one : result.offsets) found = found ? found : one.failure;
  }
  return found;
}
template <class Item>
error error_in(const std::vector<Item>& items) {
  error found;
  for (const Item& one : items) found = found ? found : error_in(one);
  return found;
}

/// Any admin call, with what finds the first error in its result.
struct any_call {
  template <class Result>
  any_call(client::admin_call<Result> call)
      : operation(std::move(call.operation)), error_of([](const std::shared_ptr<void>& reported) {
          return error_in(client::admin_call<Result>::take(reported));
        }) {}

  std::shared_ptr<client::admin_operation> operation;
  error (*error_of)(const std::shared_ptr<void>& reported);
};
/// Makes the call; the number makes names that were not used before.
using make_call = std::function<any_call(int attempt)>;

class admin_under_fault : public admin_fixture {
 public:
  admin_under_fault() {
    for (const char* name : {"t", "gone1", "gone2"}) create_topic(name);
    for (const char* group : {"g1", "g2"}) cluster.state().offsets().commit(group, {"t", 0}, {5, -1, ""});
    client.on_storm([this](const std::string& text) { storm_ = text.substr(0, text.find('\n')); });
  }

  std::string run(const fault& what, const make_call& make, expectation expected) {
    what.limit_version(cluster);
    what.apply_to(cluster);
    bool hangs = false;
    const error first = call_once(make(1), hangs);
    if (hangs) return "hangs";
    cluster.remove_all_controls();
    const error second = call_once(make(2), hangs);
    if (hangs) return "hangs when the answers are good again";
    if (!storm_.empty()) return storm_;
    if (second) return "goes on failing: " + second.code().message();
    return judge(what, expected, first);
  }

 private:
  error call_once(const any_call& what, bool& hangs) {
    client.post(
        client::event::admin_call_started{++last_, what.operation, client.now().steady + std::chrono::seconds(6)});
    if (!client.run_until([&] { return client.results().calls.size() == 1; }, std::chrono::seconds(7))) {
      return hangs = true, error();
    }
    const client::completed_call done = std::move(client.take(&client::actions::calls)[0]);
    if (done.failure) return done.failure;
    return what.error_of(done.result);
  }

  client::operation_id last_ = 0;
  std::string storm_;
};

/// `at_once`: retriable codes that the user hears of at once, or others that pass, as the call means something by them.
inline void try_call(api_key key, protocol::version_range versions, const make_call& make,
                     const std::set<broker_errc>& at_once = {}) {
  try_every_code(key, versions, [&](const fault& what) {
    // Topics that Metadata has an error for are described by it, and say nothing of the cluster.
    if (key == api_key::metadata || at_once.contains(what.code)) {
      return admin_under_fault().run(what, make, expectation::either);
    }
    return admin_under_fault().run(what, make, is_retriable(what.code) ? expectation::passes : expectation::refused);
  });
}

}  // namespace kafka::test
