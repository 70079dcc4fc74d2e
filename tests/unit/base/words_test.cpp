// SPDX-License-Identifier: Apache-2.0
#include "base/syntax/words.hpp"

#include <string>
#include <string_view>
#include <vector>

#include "support/catch.hpp"

namespace kafka {
namespace {

using views = std::vector<std::string_view>;

TEST_CASE("splitting a text keeps its empty parts and joining restores it") {
  CHECK((split_at("", ',') == views{""}));
  CHECK((split_at(",a,, b,", ',') == views{"", "a", "", " b", ""}));
  for (const char* text : {"", ",", "a", ",a,, b,"}) CHECK(join_list(split_at(text, ','), ",") == text);
}

TEST_CASE("the items of a list are trimmed and never empty") {
  CHECK(list_items("", " ").empty());
  CHECK((list_items(" a b , ,\tc,", " ") == views{"a b", "\tc"}));
}

TEST_CASE("a list is joined from the texts of its items") {
  CHECK(join_list(views{}, ", ").empty());
  CHECK(join_list(std::vector{1, 2}, ", ", [](int each) { return std::to_string(each); }) == "1, 2");
}

}  // namespace
}  // namespace kafka
