# SPDX-License-Identifier: Apache-2.0
kafka_add_test(unit_io SOURCES callback_test.cpp)
