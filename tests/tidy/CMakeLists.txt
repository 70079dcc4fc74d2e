# SPDX-License-Identifier: Apache-2.0
find_package(Python3 REQUIRED COMPONENTS Interpreter)

foreach(rule IN ITEMS include_law portable_code banned_words unfinished_work machine_names searched_errors
                      licence_line header_form listed_sources folder_size test_names clang_format)
  add_test(NAME tidy/${rule} COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/tidy.py" ${rule})
  set_tests_properties(tidy/${rule} PROPERTIES LABELS tidy)
endforeach()
add_test(NAME tidy/self_test COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/self_test.py" "${CMAKE_CXX_COMPILER}")
set_tests_properties(tidy/self_test PROPERTIES LABELS tidy)

foreach(kind IN ITEMS cpp python shell)
  add_test(NAME tidy/lint_${kind} COMMAND nice -n 19 $<TARGET_FILE:Python3::Interpreter> -B "${CMAKE_CURRENT_SOURCE_DIR}/lint.py"
    --build "${CMAKE_BINARY_DIR}" --only ${kind})
  set_tests_properties(tidy/lint_${kind} PROPERTIES LABELS tidy SKIP_RETURN_CODE 77)
endforeach()
# clang-tidy works for minutes: begun first, it takes what the tests on real brokers leave of the processors.
set_tests_properties(tidy/lint_cpp PROPERTIES COST 1000 TIMEOUT 3600)
add_test(NAME tidy/lint_test COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/lint_test.py")
set_tests_properties(tidy/lint_test PROPERTIES LABELS tidy)
