# SPDX-License-Identifier: Apache-2.0
# Checks that PROGRAM, called with ARGUMENT, prints MESSAGE and aborts. ctest itself counts every abort as a failure.
execute_process(COMMAND "${PROGRAM}" "${ARGUMENT}" RESULT_VARIABLE result OUTPUT_VARIABLE output ERROR_VARIABLE output)
if(NOT result MATCHES "aborted" OR NOT output MATCHES "${MESSAGE}")
  message(FATAL_ERROR "The program ended with '${result}' and printed: ${output}")
endif()
