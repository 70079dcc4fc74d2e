// SPDX-License-Identifier: Apache-2.0
#include "random/frame/injection.hpp"

#include <atomic>

#include "random/frame/program.hpp"

namespace kafka::test {
namespace {

bug plan = bug::none;
std::atomic<bool> has_injected = false;

}  // namespace

void plan_bug(bug planned) {
  plan = planned;
}

bug planned_bug() {
  return plan;
}

bool injects(bug kind) {
  if (kind != plan || has_injected.exchange(true)) return false;
  note({injection_mark});
  return true;
}

}  // namespace kafka::test
