# SPDX-License-Identifier: Apache-2.0
# The public headers compile alone, with libc++ and with MinGW. `scripts/test --on TARGET` checks everything else.
file(GLOB headers CONFIGURE_DEPENDS RELATIVE "${PROJECT_SOURCE_DIR}/include" "${PROJECT_SOURCE_DIR}/include/kafka/*.hpp")
find_path(KAFKA_PROTOBUF_HEADERS google/protobuf/descriptor.pb.h)
mark_as_advanced(KAFKA_PROTOBUF_HEADERS)
if(NOT KAFKA_PROTOBUF_HEADERS)
  message(STATUS "The headers that need Protobuf are not checked")
  list(FILTER headers EXCLUDE REGEX "/protobuf_")
endif()
set(ours "")
set(others "")
foreach(header IN LISTS headers)
  string(APPEND ours "#include <${header}>\n")
  file(STRINGS "${PROJECT_SOURCE_DIR}/include/${header}" lines REGEX "^#include <(boost/.*|google/.*|[a-z_]+)>")
  list(APPEND others ${lines})
endforeach()
list(REMOVE_DUPLICATES others)
list(JOIN others "\n" others)

# Boost and Protobuf get a folder of their own, because MinGW must not see the other headers of this system.
get_target_property(boost_folders Boost::headers INTERFACE_INCLUDE_DIRECTORIES)
list(GET boost_folders 0 boost_folder)
file(MAKE_DIRECTORY "${CMAKE_CURRENT_BINARY_DIR}/libraries")
file(CREATE_LINK "${boost_folder}/boost" "${CMAKE_CURRENT_BINARY_DIR}/libraries/boost" SYMBOLIC)
foreach(library IN ITEMS google absl)
  if(EXISTS "${KAFKA_PROTOBUF_HEADERS}/${library}")
    file(CREATE_LINK "${KAFKA_PROTOBUF_HEADERS}/${library}" "${CMAKE_CURRENT_BINARY_DIR}/libraries/${library}" SYMBOLIC)
  endif()
endforeach()

# check_syntax(NAME COMPILER ARGUMENT...): as a user compiles, without src/ and without precompiled headers.
function(check_syntax name)
  tidy_check(${name} ${cached} --reads include "${boost_folder}/boost/version.hpp" -- ${ARGN} -std=c++20 -fsyntax-only
    ${KAFKA_WARNINGS} -Werror "-I${PROJECT_SOURCE_DIR}/include" -isystem "${CMAKE_CURRENT_BINARY_DIR}/libraries")
endfunction()

# compiles(NAME SOURCE_TEXT COMPILER OPTION...)
function(compiles name text)
  file(CONFIGURE OUTPUT ${name}.cpp CONTENT "${text}" @ONLY)
  check_syntax(${name} ${ARGN} "${CMAKE_CURRENT_BINARY_DIR}/${name}.cpp")
endfunction()

set(units "")
foreach(header IN LISTS headers)
  file(CONFIGURE OUTPUT ${header}.cpp CONTENT "#include <@header@>\n#include <@header@>\n" @ONLY)
  list(APPEND units "${CMAKE_CURRENT_BINARY_DIR}/${header}.cpp")
endforeach()
check_syntax(each_public_header_compiles_alone_and_twice "${CMAKE_CXX_COMPILER}" ${KAFKA_PUBLIC_OPTIONS} ${units})

compiles(the_public_headers_compile_with_libcxx "${ours}" clang++-19 -stdlib=libc++ -fexperimental-library)
compiles(the_public_headers_compile_with_clang_without_exceptions_and_rtti "${ours}" clang++-19 -fno-exceptions -fno-rtti)
compiles(the_public_headers_compile_with_gcc_without_exceptions_and_rtti "${ours}" g++ -fno-exceptions -fno-rtti)

# Asio requires <winsock2.h> before <windows.h>. MinGW's standard library removes the macros min and max, but Microsoft's does not,
# so they are defined again after it.
compiles(the_public_headers_compile_after_windows_h "#include <winsock2.h>
#include <windows.h>
${others}
#undef min
#undef max
#define min(a, b) min_is_a_macro_on_windows
#define max(a, b) max_is_a_macro_on_windows
${ours}" x86_64-w64-mingw32-g++-posix -D_WIN32_WINNT=0x0A00 -DBOOST_ASIO_HAS_PTHREADS=1)
