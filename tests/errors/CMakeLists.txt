# SPDX-License-Identifier: Apache-2.0
# Every call that the client makes, answered with every code of Kafka's Errors, in virtual time.
find_package(ZLIB REQUIRED)
kafka_add_test(error_table
  SOURCES
    admin_cluster_test.cpp
    admin_test.cpp
    consumers_test.cpp
    groups_test.cpp
    producers_test.cpp
    silence_watch_test.cpp
    storm_watch_test.cpp
    transactions_test.cpp
  LIBS kafka_test_simulation ZLIB::ZLIB)
