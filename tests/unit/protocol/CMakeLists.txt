# SPDX-License-Identifier: Apache-2.0
add_compile_options(${KAFKA_ACCESS_CHECKS})  # see cmake/kafka_build.cmake
# zlib is what the golden files are read with, whatever the library has.
find_package(ZLIB REQUIRED)

# Messages, the tables of APIs and errors, and the registry.
kafka_add_test(unit_messages
  SOURCES
    api_test.cpp
    broker_errors_test.cpp
    decoder_test.cpp
    encoder_test.cpp
    messages_golden_test.cpp
    printer_test.cpp
    registry_test.cpp
    schema_test.cpp
  APART ../../support/heap_watch.cpp
  LIBS kafka_message_json ZLIB::ZLIB)
kafka_trust_strings(unit_messages)

# Frames, record batches, checksums and compression.
kafka_add_test(unit_records
  SOURCES
    compression/compression_test.cpp
    crc32c_test.cpp
    murmur2_test.cpp
    records/legacy_message_test.cpp
    records/record_batch_damage_test.cpp
    records/record_batch_golden_test.cpp
    records/record_batch_reader_test.cpp
    records/record_batch_writer_test.cpp
    records/records_iteration_test.cpp
    varint_test.cpp
  APART frame_test.cpp
  LIBS ZLIB::ZLIB kafka_boost_json)
kafka_trust_strings(unit_records)

if(KAFKA_HAVE_LIBDEFLATE)
  kafka_add_test(unit_libdeflate SOURCES compression/libdeflate_test.cpp)
endif()

# Replaces operator new, so it stands alone.
kafka_add_test(unit_record_allocations SOURCES records/record_batch_allocation_test.cpp)
