// SPDX-License-Identifier: Apache-2.0
#include "base/compact_vector.hpp"

#include <algorithm>
#include <cstdint>
#include <random>
#include <stdexcept>
#include <string>
#include <vector>

#include "support/catch.hpp"

namespace kafka {
namespace {

/// Too long to lie inside a std::string, so that the sanitizers see what happens to it.
std::string long_text(std::size_t number) {
  return std::string(40, 'x') + std::to_string(number);
}

/// Counts its living copies, and fails to be copied when told so.
class counted_element {
 public:
  struct census {
    int alive = 0;
    int copies_left = INT32_MAX;
  };

  explicit counted_element(census& of) : of_(&of) { ++of_->alive; }
  counted_element(const counted_element& other) : of_(other.of_) {
    if (of_->copies_left-- <= 0) throw std::runtime_error("no copy");
    ++of_->alive;
  }
  counted_element(counted_element&& other) noexcept : of_(other.of_) { ++of_->alive; }
  counted_element& operator=(const counted_element&) = delete;
  counted_element& operator=(counted_element&&) = delete;
  ~counted_element() { --of_->alive; }

 private:
  census* of_;
};

struct tree_node {
  std::string name;
  compact_vector<tree_node> children;
};

}  // namespace

TEST_CASE("a compact vector holds what a std::vector holds after the same random changes") {
  std::mt19937 random(GENERATE(1U, 2U, 3U));
  compact_vector<std::string> ours;
  std::vector<std::string> usual;
  for (std::size_t step = 0; step < 2000; ++step) {
    const std::size_t place = random() % (usual.size() + 1);
    const auto ends_alike = [digit = long_text(step).back()](const std::string& one) { return one.ends_with(digit); };
    switch (random() % 8) {
      case 0:
        CHECK(*ours.insert(ours.begin() + place, long_text(step)) == long_text(step));
        usual.insert(usual.begin() + static_cast<std::ptrdiff_t>(place), long_text(step));
        break;
      case 1:
        erase_if(ours, ends_alike);
        std::erase_if(usual, ends_alike);
        break;
      case 2:
        ours.resize(place + 5);
        usual.resize(place + 5);
        break;
      case 3:
        ours.reserve(2 * place);
        break;
      case 4:
        ours = compact_vector<std::string>(ours);
        break;
      default:
        ours.push_back(long_text(step));
        usual.push_back(long_text(step));
    }
    REQUIRE(std::equal(ours.begin(), ours.end(), usual.begin(), usual.end()));
  }
}

TEST_CASE("an element of a full compact vector can be appended to it") {
  compact_vector<std::string> texts{long_text(1)};
  for (int count = 0; count < 4; ++count) texts.push_back(texts.front());
  CHECK(std::count(texts.begin(), texts.end(), long_text(1)) == 5);
}

TEST_CASE("a compact vector can be assigned a part of itself") {
  compact_vector<tree_node> nodes{{long_text(1), {{long_text(2), {{long_text(3), {}}}}}}};
  nodes = nodes.front().children;
  CHECK(nodes.at(0).name == long_text(2));
  nodes = std::move(nodes.front().children);
  CHECK(nodes.at(0).name == long_text(3));
}

TEST_CASE("a copy that throws leaves a compact vector as it was, and leaks no element") {
  counted_element::census census;
  {
    compact_vector<counted_element> four;
    for (int count = 0; count < 4; ++count) four.emplace_back(census);
    compact_vector<counted_element> one;
    one.emplace_back(census);

    census.copies_left = 2;
    CHECK_THROWS_AS(one = four, std::runtime_error);
    CHECK_THROWS_AS(four.push_back(one.front()), std::runtime_error);
    CHECK(one.size() == 1);
    CHECK(four.size() == 4);
    CHECK(census.alive == 5);
  }
  CHECK(census.alive == 0);
}

TEST_CASE("compact vectors are equal if their elements are") {
  using numbers = compact_vector<int>;
  CHECK(numbers{1, 2} == numbers{1, 2});
  CHECK(numbers{1, 2} != numbers{1, 3});
  CHECK(numbers{1, 2} != numbers{1});
}

TEST_CASE("a compact vector rejects an index out of range and an impossible size") {
  compact_vector<std::string> texts(2);
  CHECK_THROWS_AS(texts.at(2), std::out_of_range);
  CHECK_THROWS_AS(texts.reserve(SIZE_MAX / sizeof(std::string) + 2), std::bad_alloc);
  CHECK(texts.size() == 2);
}

}  // namespace kafka
