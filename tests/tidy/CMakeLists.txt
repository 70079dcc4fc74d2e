# SPDX-License-Identifier: Apache-2.0
# What scripts/lint runs. These checks need a configured build, and only the target tidy_inputs of it.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
set(python "${Python3_EXECUTABLE}" -B)
set(here "${CMAKE_CURRENT_SOURCE_DIR}")
set(cached ${python} "${here}/cached.py")

add_custom_target(tidy_inputs)
foreach(generated IN ITEMS example_messages test_messages)
  if(TARGET ${generated})
    add_dependencies(tidy_inputs ${generated})
  endif()
endforeach()

# tidy_check(NAME COMMAND...)
function(tidy_check name)
  add_test(NAME tidy/${name} COMMAND ${ARGN})
  set_tests_properties(tidy/${name} PROPERTIES LABELS tidy SKIP_RETURN_CODE 77 TIMEOUT 3600)
endfunction()

foreach(rule IN ITEMS include_law portable_code banned_words unfinished_work machine_names searched_errors
                      licence_line header_form listed_sources folder_size test_names)
  tidy_check(${rule} ${cached} --reads . -- ${python} "${here}/tidy.py" ${rule})
endforeach()

# These cache their results per file.
tidy_check(clang_format ${python} "${here}/tidy.py" clang_format)
set_tests_properties(tidy/clang_format PROPERTIES SKIP_REGULAR_EXPRESSION "the formatting is unchecked")
foreach(kind IN ITEMS cpp commas python shell)
  tidy_check(lint_${kind} ${python} "${here}/lint.py" --build "${CMAKE_BINARY_DIR}" --only ${kind})
endforeach()

# scripts/setup has the versions of the linters.
set(own_inputs --reads tests/tidy .clang-format .clang-tidy ruff.toml scripts/setup --runs clang-format-19 shellcheck)
tidy_check(self_test ${cached} ${own_inputs} -- ${python} "${here}/self_test.py" "${CMAKE_CXX_COMPILER}")
tidy_check(lint_test ${cached} ${own_inputs} -- ${python} "${here}/lint_test.py")

tidy_check(the_api_reference_describes_the_main_classes_and_has_no_broken_link
  ${cached} --reads . --runs doxygen cmark-gfm -- ${python} "${PROJECT_SOURCE_DIR}/tests/readme/reference_test.py")

include(public_headers.cmake)

# Never built: it gives the linter a command for the switch of scripts/mutants.
add_library(mutant_switch OBJECT EXCLUDE_FROM_ALL ${PROJECT_SOURCE_DIR}/tests/mutants/switch_check.cpp)
target_compile_features(mutant_switch PRIVATE cxx_std_20)
target_include_directories(mutant_switch PRIVATE ${PROJECT_SOURCE_DIR}/tests)
