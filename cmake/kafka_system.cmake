# SPDX-License-Identifier: Apache-2.0
# What differs between compilers, linkers and operating systems. MSVC is also true for clang-cl, which takes the same options.

# --- what the libraries' users need too: the CMake package and the pkg-config file export these

set(KAFKA_PUBLIC_DEFINITIONS "")
set(KAFKA_PUBLIC_OPTIONS "")
set(KAFKA_SYSTEM_LIBRARIES ${CMAKE_DL_LIBS})  # the GSS-API library is loaded at run time

if(WIN32)
  set(KAFKA_SYSTEM_LIBRARIES ws2_32 mswsock crypt32 bcrypt)
  # Asio's classes depend on the version of Windows, so all sources of a program must name the same one.
  get_directory_property(definitions COMPILE_DEFINITIONS)
  if(NOT "${CMAKE_CXX_FLAGS};${definitions}" MATCHES "_WIN32_WINNT")
    list(APPEND KAFKA_PUBLIC_DEFINITIONS _WIN32_WINNT=0x0A00)
  endif()
endif()
if(MINGW)
  # Otherwise the order of includes decides between POSIX and Windows threads, separately in each source.
  list(APPEND KAFKA_PUBLIC_DEFINITIONS BOOST_ASIO_HAS_PTHREADS=1)
  # The default semaphore can miss a release there, and then the destructor of std::stop_callback waits forever.
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
    list(APPEND KAFKA_PUBLIC_DEFINITIONS _GLIBCXX_USE_POSIX_SEMAPHORE=1)
  endif()
endif()

# kafka_check_stop_token(RESULT [OPTION...]). libc++ 18 and 19 declare std::stop_token only on request, and older versions lack it.
function(kafka_check_stop_token result)
  include(CheckCXXSourceCompiles)
  set(CMAKE_CXX_STANDARD 20)
  set(CMAKE_TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY)
  set(CMAKE_REQUIRED_QUIET ON)
  get_directory_property(options COMPILE_OPTIONS)  # an including project may have chosen libc++ there
  list(FILTER options INCLUDE REGEX "^-stdlib=")
  list(APPEND options ${ARGN})
  list(JOIN options " " CMAKE_REQUIRED_FLAGS)
  check_cxx_source_compiles("#include <version>
    #if defined(_LIBCPP_VERSION) && !defined(__cpp_lib_jthread)
    #error
    #endif" ${result})
endfunction()
if(CMAKE_CXX_COMPILER_ID MATCHES "Clang" AND NOT MSVC)
  kafka_check_stop_token(KAFKA_HAS_STOP_TOKEN)
  if(NOT KAFKA_HAS_STOP_TOKEN)
    kafka_check_stop_token(KAFKA_HAS_EXPERIMENTAL_STOP_TOKEN -fexperimental-library)
    if(NOT KAFKA_HAS_EXPERIMENTAL_STOP_TOKEN)
      unset(KAFKA_HAS_EXPERIMENTAL_STOP_TOKEN CACHE)  # so that an upgrade is noticed
      message(FATAL_ERROR "asio-kafka: this libc++ has no std::stop_token: use libc++ 18 or newer; on macOS, Xcode 16 or newer")
    endif()
    list(APPEND KAFKA_PUBLIC_OPTIONS -fexperimental-library)
  endif()
endif()

# --- what only this project's own targets get

if(WIN32)
  add_compile_definitions(NOMINMAX WIN32_LEAN_AND_MEAN)
  add_compile_definitions(BOOST_NOWIDE_NO_LIB)  # with MSVC, its headers would ask the linker for its compiled library
  if(BUILD_SHARED_LIBS)
    message(STATUS "asio-kafka: static libraries (DLLs are not supported)")
  endif()
  set(BUILD_SHARED_LIBS OFF)
  set(KAFKA_BOTH_LIBRARIES OFF)
endif()
# Unity sources exceed the 65,535 sections of an ordinary Windows object file.
if(MSVC)
  add_compile_options("$<$<COMPILE_LANGUAGE:CXX>:/bigobj;/utf-8;/permissive-;/Zc:__cplusplus>"
    $<$<COMPILE_LANG_AND_ID:CXX,MSVC>:/Zc:preprocessor>)
  add_compile_definitions(_CRT_SECURE_NO_WARNINGS _CRT_NONSTDC_NO_WARNINGS)
elseif(MINGW)
  add_compile_options($<$<COMPILE_LANG_AND_ID:CXX,GNU>:-Wa,-mbig-obj>)
endif()

if(MSVC)
  set(KAFKA_WARNINGS /W3)
  set(KAFKA_WARNINGS_AS_ERRORS /WX)
  set(KAFKA_SEPARATE_SECTIONS /Gy /Gw)
  set(KAFKA_ALLOW_SHADOWING "")  # not reported at /W3
else()
  set(KAFKA_WARNINGS -Wall -Wextra -Wconversion -Wshadow -Wsign-conversion)
  set(KAFKA_WARNINGS_AS_ERRORS -Werror)
  set(KAFKA_SEPARATE_SECTIONS -ffunction-sections -fdata-sections)
  set(KAFKA_ALLOW_SHADOWING "#pragma GCC diagnostic ignored \"-Wshadow\"")
endif()

# KAFKA_ORIGIN is the folder of the file itself, in a search path for shared libraries.
if(APPLE)
  set(KAFKA_ORIGIN "@loader_path")
  set(KAFKA_DROP_UNUSED LINKER:-dead_strip)
else()
  set(KAFKA_ORIGIN "$ORIGIN")
  set(KAFKA_DROP_UNUSED LINKER:--gc-sections)
  set(KAFKA_HIDE_ARCHIVES LINKER:--exclude-libs,ALL)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND NOT WIN32)  # zig c++ passes for clang, but rejects this option
    include(CheckLinkerFlag)
    check_linker_flag(CXX ${KAFKA_HIDE_ARCHIVES} KAFKA_LINKER_EXCLUDES_LIBS)
    if(NOT KAFKA_LINKER_EXCLUDES_LIBS)
      set(KAFKA_HIDE_ARCHIVES "")
    endif()
  endif()
endif()

set(KAFKA_HIDES_IN_PLUGINS OFF)
if(KAFKA_HIDE_ARCHIVES AND NOT WIN32)
  set(KAFKA_HIDES_IN_PLUGINS ON)
  include(kafka_plugins)
endif()

# What links a static library of ours drops the code that it does not use, unless it has the property ASIO_KAFKA_KEEP_UNUSED.
set(drops "$<NOT:$<BOOL:$<TARGET_PROPERTY:ASIO_KAFKA_KEEP_UNUSED>>>")
if(MSVC OR CMAKE_CXX_SIMULATE_ID STREQUAL "MSVC")
  # The other build types link incrementally, which this option would prevent.
  set(KAFKA_USERS_DROP_UNUSED "$<$<AND:${drops},$<CONFIG:Release,MinSizeRel>>:LINKER:/OPT:REF>")
else()
  if(APPLE)  # its linker would also drop what an executable exports to its plugins
    set(drops "$<AND:${drops},$<NOT:$<BOOL:$<TARGET_PROPERTY:ENABLE_EXPORTS>>>>")
  endif()
  set(KAFKA_USERS_DROP_UNUSED "$<${drops}:${KAFKA_DROP_UNUSED}>")
  string(REPLACE "LINKER:" "-Wl," KAFKA_PC_DROP_UNUSED "${KAFKA_DROP_UNUSED}")
endif()

set(KAFKA_LINUX OFF)
if(CMAKE_SYSTEM_NAME STREQUAL "Linux")
  set(KAFKA_LINUX ON)
endif()
