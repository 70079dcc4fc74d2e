# SPDX-License-Identifier: Apache-2.0
# The generator of the golden files, and the codec on fresh samples. Both need Java and Kafka's jars.
if(KAFKA_SANITIZE)
  return()
endif()

find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(class IN ITEMS FreshSamples Updates)
  add_test(NAME golden/${class}
    COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/update_test.py" $<TARGET_FILE:unit_messages> ${class})
  set_tests_properties(golden/${class} PROPERTIES LABELS "golden;slow" TIMEOUT 600)
endforeach()
