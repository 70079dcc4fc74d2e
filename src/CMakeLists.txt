# SPDX-License-Identifier: Apache-2.0
# The libraries. Each floor's own CMakeLists.txt names its sources; this file says how they are compiled and linked.

# The shared libraries export what the public headers declare, and nothing else. Tests look inside.
set(kafka_visibility hidden)
if(BUILD_SHARED_LIBS AND KAFKA_BUILD_TESTS)
  set(kafka_visibility default)
endif()

# kafka_ensure_source(TARGET): for a library that is made of other targets' objects. Xcode builds none without a source of its own.
function(kafka_ensure_source target)
  if(XCODE)
    set(source "${CMAKE_CURRENT_BINARY_DIR}/${target}_anchor.cpp")
    file(CONFIGURE OUTPUT "${source}" CONTENT "namespace kafka {\nchar ${target}_anchor;\n}\n")  # libtool warns of an empty object
    target_sources(${target} PRIVATE "${source}")
  endif()
endfunction()

# kafka_library(NAME OUTPUT): usage requirements and properties that the static and the shared library share.
function(kafka_library name output)
  set_target_properties(${name} PROPERTIES
    OUTPUT_NAME ${output}
    VERSION ${PROJECT_VERSION}
    SOVERSION ${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR}  # before 1.0 a minor version may change the ABI
    POSITION_INDEPENDENT_CODE ON
    DEFINE_SYMBOL ""  # the same commands for a static and a shared library, so that ccache knows them again
    INSTALL_RPATH "${KAFKA_ORIGIN}"
    # To change the search path when it installs, CMake would pad it with empty entries, which mean the current folder.
    BUILD_WITH_INSTALL_RPATH ON
    INSTALL_RPATH_USE_LINK_PATH ON
    CXX_VISIBILITY_PRESET ${kafka_visibility}
    VISIBILITY_INLINES_HIDDEN ON
    CXX_EXTENSIONS OFF
    LINKER_LANGUAGE CXX)
  target_compile_features(${name} PUBLIC cxx_std_20)
  target_include_directories(${name} PUBLIC
    "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>" "$<INSTALL_INTERFACE:${CMAKE_INSTALL_INCLUDEDIR}>")
  if(NOT name MATCHES "^asio_kafka_(minimal|producer)$")  # their headers need no Boost
    target_link_libraries(${name} PUBLIC $<BUILD_INTERFACE:${KAFKA_BOOST_TARGET}>)  # the installed package adds one if it finds one
  endif()
  target_link_libraries(${name} PUBLIC Threads::Threads ${KAFKA_SYSTEM_LIBRARIES})
  target_compile_definitions(${name} PUBLIC ${KAFKA_PUBLIC_DEFINITIONS})
  if(KAFKA_PUBLIC_OPTIONS)
    target_compile_options(${name} PUBLIC "$<$<COMPILE_LANGUAGE:CXX>:${KAFKA_PUBLIC_OPTIONS}>")
  endif()
  target_link_libraries(${name} PRIVATE $<BUILD_INTERFACE:asio_kafka_internal>)
  # The linker leaves out functions that nothing calls: here, and in users' programs.
  target_compile_options(${name} PRIVATE ${KAFKA_SEPARATE_SECTIONS})
  get_target_property(type ${name} TYPE)
  if(type STREQUAL "SHARED_LIBRARY")
    target_link_options(${name} PRIVATE ${KAFKA_DROP_UNUSED} ${KAFKA_HIDE_ARCHIVES})
    if(NOT APPLE AND output MATCHES "^asio_kafka")  # librdkafka.so.1 has its own list
      kafka_hide_boost(${name})
      # Replacing a plugin then does not abandon the state that the library keeps for the process.
      target_link_options(${name} PRIVATE LINKER:-z,nodelete)
      # A first call that binds to a plugin's copy of a template would take the loader's lock.
      target_link_options(${name} PRIVATE LINKER:-z,now)
    endif()
  elseif(type STREQUAL "STATIC_LIBRARY" AND NOT KAFKA_FUZZ)  # libFuzzer finds its counters by their sections
    target_link_options(${name} INTERFACE "${KAFKA_USERS_DROP_UNUSED}")
    if(KAFKA_HIDES_IN_PLUGINS)
      kafka_hide_in_plugins(${name} $<TARGET_FILE_NAME:${name}>)
    endif()
  endif()
endfunction()

# kafka_link_shared_libraries_into(FOLDER): symbolic links in the build folder, for what looks there once it is installed.
function(kafka_link_shared_libraries_into folder)
  if(BUILD_SHARED_LIBS)
    file(MAKE_DIRECTORY "${folder}")
    foreach(library IN ITEMS asio_kafka asio_kafka_fake asio_kafka_registry)
      set(name "lib${library}.so.${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR}")
      if(APPLE)
        set(name "lib${library}.${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR}.dylib")
      endif()
      file(CREATE_LINK "${PROJECT_BINARY_DIR}/src/${name}" "${folder}/${name}" SYMBOLIC)
    endforeach()
  endif()
endfunction()

# kafka_link_inside(TARGET): for what uses more of the client than its public headers. It comes from an archive, because the shared
# library does not export it. What must exist once, such as the error categories, is public, and comes from the shared library.
function(kafka_link_inside target)
  set(inside asio_kafka_client)
  if(BUILD_SHARED_LIBS)
    set(inside asio_kafka_inside)
    if(NOT TARGET asio_kafka_inside)
      add_library(asio_kafka_inside STATIC EXCLUDE_FROM_ALL ${kafka_client_objects})
      kafka_ensure_source(asio_kafka_inside)
      set_target_properties(asio_kafka_inside PROPERTIES LINKER_LANGUAGE CXX)
      target_link_libraries(asio_kafka_inside PRIVATE ${KAFKA_LINK_TARGETS})
    endif()
  endif()
  target_link_libraries(${target} PRIVATE $<BUILD_INTERFACE:${inside}>)
endfunction()

set(kafka_floors system base io protocol net group client schemas)

# kafka_add_parts(OBJECTS PART...): an object library for each PART, whose name ends with its optimization level. Those named "async"
# use the application's Asio, and exist only if Boost is new enough. OBJECTS becomes the list of their objects. Name the fast parts
# first, because the linker keeps the first copy of an inline function or template.
function(kafka_add_parts objects)
  set(parts ${ARGN})
  if(NOT KAFKA_HAVE_ASYNC)
    list(FILTER parts EXCLUDE REGEX "_async_")
  endif()
  foreach(part IN LISTS parts)
    add_library(${part} OBJECT EXCLUDE_FROM_ALL)
    kafka_library(${part} ${part})
    kafka_compile_together(${part})
    target_link_libraries(${part} PRIVATE ${KAFKA_LINK_TARGETS})
    string(REGEX REPLACE ".*_" "" level ${part})
    string(TOUPPER ${level} level)
    target_compile_options(${part} PRIVATE $<${KAFKA_OPTIMIZED}:${KAFKA_${level}_LEVEL}>)
  endforeach()
  set(KAFKA_PARTS ${KAFKA_PARTS} ${parts} PARENT_SCOPE)
  list(TRANSFORM parts REPLACE ".+" "$<TARGET_OBJECTS:\\0>")
  set(${objects} ${parts} PARENT_SCOPE)
endfunction()

# What every record or request passes is compiled for speed. Settings, logins and telemetry are in every program, so they are compiled
# for size. The rest is compiled to be quick to build. The parts named "more" are not in asio_kafka::minimal, and
# asio_kafka::producer also lacks those named "consumer".
set(KAFKA_PARTS "")
kafka_add_parts(kafka_client_objects asio_kafka_fast asio_kafka_consumer_fast asio_kafka_more_async_fast asio_kafka_more_fast
  asio_kafka_cold asio_kafka_consumer_cold asio_kafka_more_cold asio_kafka_more_async_cold asio_kafka_small)
kafka_add_parts(kafka_mock_objects asio_kafka_fake_cold)
kafka_add_parts(kafka_fake_objects asio_kafka_fake_facade_cold)
list(PREPEND kafka_fake_objects ${kafka_mock_objects})
kafka_add_parts(kafka_registry_objects asio_kafka_registry_fast asio_kafka_registry_typed_fast asio_kafka_registry_schemas_fast
  asio_kafka_registry_async_cold asio_kafka_registry_cold)
set(KAFKA_PARTS ${KAFKA_PARTS} PARENT_SCOPE)

add_library(asio_kafka_client ${kafka_client_objects})
kafka_ensure_source(asio_kafka_client)
add_library(asio_kafka::client ALIAS asio_kafka_client)
kafka_library(asio_kafka_client asio_kafka)
target_link_libraries(asio_kafka_client PRIVATE ${KAFKA_LINK_TARGETS})
if(NOT PROJECT_IS_TOP_LEVEL AND NOT KAFKA_INSTALL)
  set_target_properties(asio_kafka_client PROPERTIES EXCLUDE_FROM_ALL ON)  # built where something links it
endif()

# kafka_subset(NAME REGEX): asio_kafka::NAME is the client without the parts that match. A second shared library would duplicate what
# must exist once, such as the error categories. A project that installs this one builds all of it anyway.
function(kafka_subset name omitted)
  if(BUILD_SHARED_LIBS OR (KAFKA_INSTALL AND NOT PROJECT_IS_TOP_LEVEL))
    add_library(asio_kafka::${name} ALIAS asio_kafka_client)
    return()
  endif()
  set(library asio_kafka_${name})
  set(objects ${kafka_client_objects})
  list(FILTER objects EXCLUDE REGEX "${omitted}")
  add_library(${library} STATIC EXCLUDE_FROM_ALL ${objects})
  kafka_ensure_source(${library})
  add_library(asio_kafka::${name} ALIAS ${library})
  kafka_library(${library} ${library})
  target_link_libraries(${library} PRIVATE ${KAFKA_LINK_TARGETS})
endfunction()
kafka_subset(minimal "_more_")
kafka_subset(producer "_(more|consumer)_")

# kafka_link_schemas(TARGET): the embedded cluster has its own copy of the schemas' parser, so that its users need not link the registry
# client. That code has no state, and a linker takes each object from the first archive that has it.
function(kafka_link_schemas target)
  get_target_property(type ${target} TYPE)
  if(type STREQUAL "STATIC_LIBRARY")
    target_sources(${target} PRIVATE $<TARGET_OBJECTS:asio_kafka_registry_schemas_fast>)
    return()
  endif()
  add_library(${target}_schemas STATIC EXCLUDE_FROM_ALL $<TARGET_OBJECTS:asio_kafka_registry_schemas_fast>)
  kafka_ensure_source(${target}_schemas)
  set_target_properties(${target}_schemas PROPERTIES LINKER_LANGUAGE CXX)
  target_link_libraries(${target} PRIVATE $<BUILD_INTERFACE:${target}_schemas>)
endfunction()

# The libraries on top of the client: the embedded cluster and the schema registry client.
set(kafka_additions fake registry)
foreach(name IN LISTS kafka_additions)
  set(library asio_kafka_${name})
  list(APPEND kafka_floors ${name})
  add_library(${library} ${kafka_${name}_objects})
  kafka_ensure_source(${library})
  add_library(asio_kafka::${name} ALIAS ${library})
  kafka_library(${library} ${library})
  if(name STREQUAL "fake")
    kafka_link_schemas(${library})
  endif()
  target_link_libraries(${library} PUBLIC asio_kafka_client)
  if(BUILD_SHARED_LIBS)
    kafka_link_inside(${library})
  endif()
  if(NOT PROJECT_IS_TOP_LEVEL AND NOT KAFKA_INSTALL)
    set_target_properties(${library} PROPERTIES EXCLUDE_FROM_ALL ON)  # built where something links it
  endif()
endforeach()

foreach(floor IN LISTS kafka_floors)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${floor}/CMakeLists.txt")
    add_subdirectory(${floor})
  endif()
endforeach()

# kafka_blocking: all three libraries without the asynchronous clients and the typed codecs, so that kafka-cli need not wait for those.
if(BUILD_SHARED_LIBS)
  # The tools link their own copy of the private code that they use, because the shared libraries do not export it. It has no state.
  add_library(kafka_tool_inside STATIC EXCLUDE_FROM_ALL $<TARGET_OBJECTS:asio_kafka_registry_schemas_fast>
    base/syntax/name_matcher.cpp base/syntax/pattern_program.cpp)
  kafka_library(kafka_tool_inside kafka_tool_inside)
  target_link_libraries(kafka_tool_inside PUBLIC asio_kafka_client)
  add_library(kafka_blocking INTERFACE IMPORTED GLOBAL)
  target_link_libraries(kafka_blocking INTERFACE kafka_tool_inside asio_kafka_fake asio_kafka_registry)
else()
  set(blocking_objects ${kafka_client_objects} ${kafka_fake_objects} ${kafka_registry_objects})
  list(FILTER blocking_objects EXCLUDE REGEX "_(async|typed)_")
  add_library(kafka_blocking STATIC EXCLUDE_FROM_ALL ${blocking_objects})
  kafka_ensure_source(kafka_blocking)
  kafka_library(kafka_blocking kafka_blocking)
  target_link_libraries(kafka_blocking PRIVATE ${KAFKA_LINK_TARGETS})
endif()

# The shared twins are linked from the objects of the static libraries: two libraries to install, one compilation.
if(KAFKA_BOTH_LIBRARIES AND NOT BUILD_SHARED_LIBS)
  add_library(asio_kafka_client_shared SHARED ${kafka_client_objects})
  kafka_ensure_source(asio_kafka_client_shared)
  kafka_library(asio_kafka_client_shared asio_kafka)
  target_link_libraries(asio_kafka_client_shared PRIVATE ${KAFKA_LINK_TARGETS})
  foreach(name IN LISTS kafka_additions)
    set(library asio_kafka_${name})
    add_library(${library}_shared SHARED ${kafka_${name}_objects})
    kafka_ensure_source(${library}_shared)
    kafka_library(${library}_shared ${library})
    if(name STREQUAL "fake")
      kafka_link_schemas(${library}_shared)
    endif()
    target_link_libraries(${library}_shared PUBLIC asio_kafka_client_shared)
    kafka_link_inside(${library}_shared)
  endforeach()
endif()

if(KAFKA_SELF_CONTAINED)
  add_library(asio_kafka_own_libraries OBJECT system/own_unwinder.cpp net/tls/own_openssl.cpp)
  kafka_library(asio_kafka_own_libraries asio_kafka_own_libraries)
  target_link_libraries(asio_kafka_own_libraries PRIVATE OpenSSL::Crypto)
endif()

if(KAFKA_PROVIDE_RDKAFKA AND (WIN32 OR KAFKA_SMALL))
  message(FATAL_ERROR "asio-kafka: KAFKA_PROVIDE_RDKAFKA is not available on Windows or with KAFKA_STATIC")
elseif(KAFKA_BUILD_RDKAFKA AND WIN32)
  message(STATUS "asio-kafka: librdkafka off (not available on Windows)")
elseif(KAFKA_BUILD_RDKAFKA AND NOT KAFKA_SMALL)
  add_subdirectory(rdkafka)
elseif(KAFKA_PROVIDE_RDKAFKA)
  add_subdirectory(rdkafka EXCLUDE_FROM_ALL)
endif()
