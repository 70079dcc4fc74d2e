# SPDX-License-Identifier: Apache-2.0
# zlib is what the golden files are read with, whatever the library has.
find_package(ZLIB REQUIRED)
kafka_add_test(unit_assignors
  SOURCES
    assignor_golden_test.cpp
    assignor_property_test.cpp
    java_order_test.cpp
    make_assignor_test.cpp
    range_test.cpp
    round_robin_test.cpp
    sticky_test.cpp
  LIBS ZLIB::ZLIB kafka_boost_json)
kafka_trust_strings(unit_assignors)
