# SPDX-License-Identifier: Apache-2.0
# kafka_boost_json: what programs and tests link that include <boost/json.hpp>. The libraries have no need of it.
add_library(kafka_boost_json STATIC EXCLUDE_FROM_ALL "${PROJECT_SOURCE_DIR}/cli/text/boost_json.cpp")
target_link_libraries(kafka_boost_json PUBLIC ${KAFKA_BOOST_TARGET})
if(boost_is_subproject AND TARGET Boost::json)
  target_include_directories(kafka_boost_json PUBLIC $<TARGET_PROPERTY:Boost::json,INTERFACE_INCLUDE_DIRECTORIES>)
endif()
target_compile_features(kafka_boost_json PUBLIC cxx_std_20)
set_target_properties(kafka_boost_json PROPERTIES CXX_EXTENSIONS OFF)
target_compile_options(kafka_boost_json PRIVATE $<$<CONFIG:Release>:${KAFKA_COLD_LEVEL}>)
if(WIN32)  # with MSVC, the header would ask the linker for Boost's compiled libraries
  target_compile_definitions(kafka_boost_json PUBLIC BOOST_ALL_NO_LIB)
endif()
