# SPDX-License-Identifier: Apache-2.0
# Failures that close no connection. Unlike the other simulations, these belong to the default tests.
kafka_add_test(outages SOURCES outage_test.cpp LIBS kafka_test_simulation)
kafka_trust_strings(outages)
