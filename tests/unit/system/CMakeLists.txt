# SPDX-License-Identifier: Apache-2.0
kafka_add_test(unit_system SOURCES
  coarse_clock_test.cpp
  compiler_test.cpp
  file_test.cpp
  number_test.cpp
  processors_test.cpp
  random_test.cpp
  socket_test.cpp
  thread_test.cpp
  wakeup_flag_test.cpp)
