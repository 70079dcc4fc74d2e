# SPDX-License-Identifier: Apache-2.0
# protobuf_serde with generated messages. integration/schemas_test.py uses the program too.
find_package(Protobuf CONFIG QUIET)
if(NOT Protobuf_FOUND)
  find_package(Protobuf MODULE QUIET)
endif()
if(NOT TARGET protobuf::protoc OR CMAKE_CROSSCOMPILING)
  return()
endif()

set(protos store common/price common/unit)
list(TRANSFORM protos REPLACE ".+" "${CMAKE_CURRENT_LIST_DIR}/protos/\\0.proto" OUTPUT_VARIABLE proto_files)
list(TRANSFORM protos APPEND .pb.cc OUTPUT_VARIABLE proto_sources)
list(TRANSFORM protos APPEND .pb.h OUTPUT_VARIABLE proto_headers)
add_custom_command(OUTPUT ${proto_sources} ${proto_headers} DEPENDS ${proto_files}
  COMMAND protobuf::protoc --cpp_out=. -I "${CMAKE_CURRENT_LIST_DIR}/protos" ${proto_files} VERBATIM)
add_custom_target(test_messages DEPENDS ${proto_headers})

add_executable(protobuf_serde_program protobuf_serde_program.cpp ${proto_sources})
add_dependencies(protobuf_serde_program test_messages)
set_target_properties(protobuf_serde_program PROPERTIES CXX_EXTENSIONS OFF)
target_include_directories(protobuf_serde_program SYSTEM PRIVATE "${CMAKE_CURRENT_BINARY_DIR}")
target_link_libraries(protobuf_serde_program PRIVATE asio_kafka::registry protobuf::libprotobuf)
target_link_options(protobuf_serde_program PRIVATE ${kafka_fast_linker})

add_test(NAME fake_registry/ProtobufSerde COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_LIST_DIR}/protobuf_serde_test.py"
  $<TARGET_FILE:kafka-cli>)
set_tests_properties(fake_registry/ProtobufSerde PROPERTIES LABELS fake TIMEOUT 300
  ENVIRONMENT KAFKA_SERDE_PROGRAM=$<TARGET_FILE:protobuf_serde_program>)
