// SPDX-License-Identifier: Apache-2.0
#include "base/timed_list.hpp"

#include <string>

#include "support/catch.hpp"

namespace kafka {
namespace {

/// Neither the ids nor the deadlines follow the order of arrival.
struct three_calls {
  using ids = std::vector<std::uint64_t>;

  three_calls() {
    list.add(7, 'a', at(30));
    list.add(3, 'b');
    list.add(5, 'c', at(10));
  }
  static steady_time at(int seconds) { return steady_time(std::chrono::seconds(seconds)); }
  [[nodiscard]] std::string all() const { return {list.begin(), list.end()}; }

  timed_list<char> list;
};

TEST_CASE_METHOD(three_calls, "a timed list returns due items once each, in the order of their arrival") {
  CHECK(list.deadline() == at(10));
  CHECK(list.due(at(9)).empty());
  CHECK(list.due(at(10)) == ids{5});
  CHECK(list.due(never) == ids{7, 5});
  CHECK(list.due(at(10), {5, 3, 99, 3}) == ids{3, 5});
}

TEST_CASE_METHOD(three_calls, "an item that leaves a timed list takes its deadline along") {
  CHECK(list.take(5) == 'c');
  CHECK(list.deadline() == at(30));
  CHECK(list.erase(7));
  CHECK_FALSE(list.erase(7));
  CHECK(list.find(7) == nullptr);
  CHECK(list.deadline() == never);
  CHECK(all() == "b");
}

TEST_CASE_METHOD(three_calls, "an item of a timed list keeps its place when its deadline changes") {
  list.set_deadline(5, never);
  list.set_deadline(3, at(20));
  CHECK(list.deadline() == at(20));
  CHECK(list.due(at(30)) == ids{7, 3});
  CHECK(all() == "abc");
}

TEST_CASE_METHOD(three_calls, "an item replaces an earlier one with its id, also after the list was moved") {
  timed_list<char> moved = std::exchange(list, {});
  moved.add(7, 'd');
  list = std::move(moved);
  CHECK(all() == "bcd");
  CHECK(list.due(at(30)) == ids{5});
}

}  // namespace
}  // namespace kafka
