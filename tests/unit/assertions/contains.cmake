# SPDX-License-Identifier: Apache-2.0
# Checks that LIBRARY contains assertions if and only if EXPECTED is true.
file(STRINGS "${LIBRARY}" found REGEX "KAFKA_ASSERT failed" LIMIT_COUNT 1)
if(found AND NOT EXPECTED)
  message(FATAL_ERROR "${LIBRARY} contains assertions")
elseif(EXPECTED AND NOT found)
  message(FATAL_ERROR "${LIBRARY} contains no assertions")
endif()
