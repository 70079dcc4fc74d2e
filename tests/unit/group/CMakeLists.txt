# SPDX-License-Identifier: Apache-2.0
kafka_add_test(unit_group SOURCES
    consumer_member_test.cpp mixed_commits_test.cpp
  APART member_test.cpp offsets_test.cpp)
add_subdirectory(assignors)
