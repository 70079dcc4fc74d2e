# SPDX-License-Identifier: Apache-2.0
# zlib is what the golden files are read with, whatever the library has.
find_package(ZLIB REQUIRED)
kafka_add_test(unit_group
  SOURCES
    consumer_member_test.cpp
    member_test.cpp
    mixed_commits_test.cpp
    offsets_test.cpp
    assignors/assignor_golden_test.cpp
    assignors/assignor_property_test.cpp
    assignors/java_order_test.cpp
    assignors/make_assignor_test.cpp
    assignors/range_test.cpp
    assignors/round_robin_test.cpp
    assignors/sticky_test.cpp
  LIBS ZLIB::ZLIB kafka_boost_json)
kafka_trust_strings(unit_group)
