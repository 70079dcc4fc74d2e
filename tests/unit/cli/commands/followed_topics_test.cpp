// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/consume/followed_topics.hpp"

#include "support/catch.hpp"

namespace kafka::cli {
namespace {

topic_description topic_of(std::string name, std::uint8_t id, std::int32_t partitions) {
  topic_description made;
  made.name = std::move(name);
  made.id.bytes[0] = id;
  for (std::int32_t number = 0; number < partitions; ++number) made.partitions.emplace_back().partition = number;
  return made;
}

/// Every partition was read up to offset 7, of the topic with this id.
auto read_to_seven(std::uint8_t id) {
  return [id](const topic_partition&) {
    followed_topics::progress made{7, {}};
    made.topic_id.bytes[0] = id;
    return made;
  };
}

followed_topics::progress not_begun(const topic_partition&) {
  return {};
}

using plan = std::vector<assignment>;

TEST_CASE("a new topic is read from its beginning, and the others keep their positions") {
  followed_topics topics({{"a", 0, position::newest()}});
  CHECK_FALSE(topics.note({topic_of("a", 1, 1)}, read_to_seven(1)));
  const auto next = topics.note({topic_of("a", 1, 1), topic_of("b", 2, 2)}, read_to_seven(1));
  CHECK(next == plan{{"a", 0, position::at(7)}, {"b", 0, position::oldest()}, {"b", 1, position::oldest()}});
  CHECK_FALSE(topics.note({topic_of("a", 1, 1), topic_of("b", 2, 2)}, read_to_seven(1)));
}

TEST_CASE("new partitions of a topic are read from their beginning") {
  followed_topics topics({{"a", 0, position::at(3)}});
  CHECK(topics.note({topic_of("a", 1, 2)}, read_to_seven(1)) ==
        plan{{"a", 0, position::at(7)}, {"a", 1, position::oldest()}});
}

TEST_CASE("a partition without a known position keeps its original start position") {
  followed_topics topics({{"a", 0, position::since(5)}});
  CHECK(topics.note({topic_of("a", 1, 1), topic_of("b", 1, 1)}, not_begun) ==
        plan{{"a", 0, position::since(5)}, {"b", 0, position::oldest()}});
  CHECK(topics.note({topic_of("c", 1, 1)}, not_begun) ==
        plan{{"a", 0, position::since(5)}, {"b", 0, position::oldest()}, {"c", 0, position::oldest()}});
}

TEST_CASE("a topic that was deleted and created again is read from its beginning, once") {
  followed_topics topics({{"a", 0, position::newest()}, {"a", 1, position::newest()}});
  CHECK_FALSE(topics.note({topic_of("a", 1, 2)}, read_to_seven(1)));
  CHECK(topics.note({topic_of("a", 2, 1)}, read_to_seven(1)) == plan{{"a", 0, position::oldest()}});
  // The consumer noticed first, and has read seven records of the new topic.
  CHECK(topics.note({topic_of("a", 3, 1)}, read_to_seven(3)) == plan{{"a", 0, position::at(7)}});
}

TEST_CASE("a recreated topic that only the consumer has noticed is read from its beginning when a topic is added") {
  followed_topics topics({{"a", 0, position::at(3)}});
  const auto restarted = [](const topic_partition& where) {
    return followed_topics::progress{std::nullopt, read_to_seven(1)(where).topic_id};
  };
  CHECK(topics.note({topic_of("a", 1, 1), topic_of("b", 2, 1)}, restarted) ==
        plan{{"a", 0, position::oldest()}, {"b", 0, position::oldest()}});
}

TEST_CASE("a topic that is missing for a while or has an error stays as it is") {
  followed_topics topics({{"a", 0, position::newest()}});
  topic_description broken = topic_of("b", 2, 1);
  broken.failure = error(broker_errc::leader_not_available, "b");
  CHECK_FALSE(topics.note({broken}, read_to_seven(1)));
  CHECK_FALSE(topics.note({}, read_to_seven(1)));
  CHECK_FALSE(topics.note({topic_of("a", 1, 1)}, read_to_seven(1)));
}

}  // namespace
}  // namespace kafka::cli
