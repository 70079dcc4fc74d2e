# SPDX-License-Identifier: Apache-2.0
# The one benchmark that looks inside the library: it times single floors, not the client.
kafka_sources(kafka_bench_parts GROUP commands single/codec.cpp)
target_link_libraries(kafka_bench_parts PRIVATE asio_kafka_internal)
if(BUILD_SHARED_LIBS)
  kafka_link_inside(kafka_bench_parts)
endif()
