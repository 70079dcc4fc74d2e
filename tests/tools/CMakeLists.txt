# SPDX-License-Identifier: Apache-2.0
# Programs that others can check the codec with; README.md describes them.
include(${CMAKE_CURRENT_LIST_DIR}/wire_roundtrip.cmake OPTIONAL)
include(${CMAKE_CURRENT_LIST_DIR}/records_dump.cmake OPTIONAL)
