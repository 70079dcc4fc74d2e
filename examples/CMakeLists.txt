# SPDX-License-Identifier: Apache-2.0
# One file per scenario. Each is built and runs as a test against a fake cluster: `NAME BOOTSTRAP_SERVERS`.

# kafka_example_headers(NAME HEADER...): precompiles the usual standard headers and the given ones, which must not be ours (see
# kafka_precompile_headers).
function(kafka_example_headers name)
  file(CONFIGURE OUTPUT precompiled.cpp CONTENT "")
  add_library(${name} OBJECT EXCLUDE_FROM_ALL "${CMAKE_CURRENT_BINARY_DIR}/precompiled.cpp")
  set_target_properties(${name} PROPERTIES CXX_EXTENSIONS OFF)
  target_link_libraries(${name} PRIVATE asio_kafka::client)
  target_compile_options(${name} PRIVATE ${kafka_test_options})
  target_precompile_headers(${name} PRIVATE <algorithm> <atomic> <chrono> <functional> <iostream> <map> <memory> <mutex> <optional>
    <span> <stop_token> <string> <string_view> <system_error> <thread> <utility> <vector> ${ARGN})
endfunction()

if(KAFKA_BUILD_TESTS AND KAFKA_PCH)
  kafka_example_headers(kafka_example_pch)
  kafka_example_headers(kafka_example_asio_pch <boost/asio/any_completion_handler.hpp> <boost/asio/co_spawn.hpp>
    <boost/asio/io_context.hpp> <boost/asio/steady_timer.hpp> <boost/asio/use_awaitable.hpp>)
endif()

# kafka_example(NAME [ASIO] EXPECT regex | SERVICE class [SOURCE file] [LIBS lib ...]): EXPECT is what the output must contain. A
# service runs until it receives a signal, and is tested by the named class in tests/fake/services_test.py. With ASIO, Asio's headers
# are precompiled. The default source is NAME.cpp.
function(kafka_example name)
  cmake_parse_arguments(PARSE_ARGV 1 arg "ASIO" "EXPECT;SERVICE;SOURCE" "LIBS")
  if(NOT arg_SOURCE)
    set(arg_SOURCE ${name}.cpp)
  endif()
  add_executable(example_${name} "${arg_SOURCE}")
  set_target_properties(example_${name} PROPERTIES CXX_EXTENSIONS OFF)
  target_link_libraries(example_${name} PRIVATE asio_kafka::client ${arg_LIBS})
  target_compile_options(example_${name} PRIVATE ${kafka_test_options})
  target_link_options(example_${name} PRIVATE ${kafka_fast_linker})
  # Other libraries may add options that the headers were not compiled with.
  if(TARGET kafka_example_pch AND "${arg_LIBS}" MATCHES "^(asio_kafka::fake)?$")
    if(arg_ASIO)
      target_precompile_headers(example_${name} REUSE_FROM kafka_example_asio_pch)
    else()
      target_precompile_headers(example_${name} REUSE_FROM kafka_example_pch)
    endif()
  endif()
  # The tests of services send POSIX signals.
  if(arg_SERVICE AND KAFKA_BUILD_TESTS AND TARGET kafka-cli AND NOT WIN32)
    add_test(NAME examples/${name} COMMAND Python3::Interpreter -B "${PROJECT_SOURCE_DIR}/tests/fake/services_test.py"
      $<TARGET_FILE:kafka-cli> $<TARGET_FILE:example_${name}> ${arg_SERVICE})
    set_tests_properties(examples/${name} PROPERTIES LABELS fake TIMEOUT 300 COST 50)
  elseif(arg_EXPECT AND KAFKA_BUILD_TESTS)
    add_test(NAME examples/${name} COMMAND with_fake_cluster $<TARGET_FILE:example_${name}>)
    set_tests_properties(examples/${name} PROPERTIES LABELS fake TIMEOUT 120 PASS_REGULAR_EXPRESSION "${arg_EXPECT}"
                                                     FAIL_REGULAR_EXPRESSION "exited with [1-9]|killed by")
  endif()
endfunction()

if(KAFKA_BUILD_TESTS)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  add_executable(with_fake_cluster ${PROJECT_SOURCE_DIR}/tests/support/with_fake_cluster.cpp)
  set_target_properties(with_fake_cluster PROPERTIES CXX_EXTENSIONS OFF)
  target_link_libraries(with_fake_cluster PRIVATE asio_kafka::fake)
  target_link_options(with_fake_cluster PRIVATE ${kafka_fast_linker})
endif()

kafka_example(send_and_wait EXPECT "partition 0, offset 0")
kafka_example(send_with_callback EXPECT "10000 delivered, 0 failed")
kafka_example(send_in_bulk EXPECT "1000000 delivered, 0 failed")
kafka_example(choose_partition EXPECT "explicit: 3.*by key: same as Java.*large: 0.*small: not 0")
kafka_example(transaction EXPECT "invoice for apples.*invoice for pears.*invoice for plums.*3 invoices")
kafka_example(outbox EXPECT "from byte 0.*from byte 8.one.two.three.four.[^ ]*example_outbox(.exe)? exited with 0")
kafka_example(exactly_once EXPECT "out of paper.*invoice for apples.*invoice for pears.*invoice for plums.*3 invoices")
kafka_example(count_per_minute EXPECT "simulated failure.*simulated failure.*minute 1 alice: 4.*1 bob: 2.*2 alice: 2.*2 bob: 1")
kafka_example(table_in_memory EXPECT "apple 1.30, plum [?].*pear 1.60")
if(CMAKE_SYSTEM_NAME STREQUAL "Linux")
  kafka_example(read_with_epoll EXPECT "first.*second.*third.*3 records")
endif()
kafka_example(read_partition EXPECT "0: apple.*1: pear.*2: plum.*again: pear")
kafka_example(manage_topics EXPECT "orders: created.*not/a/topic: INVALID_TOPIC.*topic: orders.*partition 2 led by node 1.*ends at 0.*retention.ms=86400000.*0 topics left")
kafka_example(manage_access EXPECT "allow User:billing from . to read topic orders.*read group billing-.*user billing: consumer_byte_rate=1e.07" LIBS asio_kafka::fake)
kafka_example(coroutine_relay ASIO EXPECT "3 records relayed")
# After shutdown_receive, only Linux still delivers the input that has already arrived.
set(replies "[1-9][0-9]* replies")
if(LINUX)
  set(replies "1000 replies")
endif()
kafka_example(gateway ASIO EXPECT "offset 0.*(producer: closed.*${replies}|${replies}.*producer: closed)")
kafka_example(pipelined_gateway ASIO SERVICE Gateway)
kafka_example(http_service ASIO SERVICE HttpService)
kafka_example(async_member ASIO EXPECT "delivered: parcel 0.*delivered: parcel 19.*committed offset: 20")
kafka_example(insert_in_bulk ASIO EXPECT "2000 clicks inserted")
kafka_example(async_loop ASIO SERVICE Billing)
kafka_example(http_calls ASIO SERVICE HttpCalls)
kafka_example(thread_pool_service ASIO SERVICE PoolService)
kafka_example(time_limit ASIO EXPECT "sent: offset 0.*not sent: record_too_large.*before the timeout.*no new records")
kafka_example(any_token ASIO EXPECT "words created.*offset 0.*poll: cancelled")
kafka_example(test_with_fake_cluster EXPECT "offset 0 after a retry; the log contains value" LIBS asio_kafka::fake)
kafka_example(test_failover EXPECT "read before.*read after.*passed" LIBS asio_kafka::fake)

# Ways to use a topic as a queue.
kafka_example(share_work EXPECT "all pictures processed by 3 workers")
kafka_example(process_batches EXPECT "2000 clicks archived")
kafka_example(strict_order EXPECT "40 entries processed by the active member, none by the standby.*100 entries, in order")
kafka_example(order_per_key EXPECT "1000 bookings of 20 accounts, 0 out of order")
kafka_example(own_partition EXPECT "bread for shop 1.*milk for shop 1.*till closed.*salt for shop 1.*till closed.*bread for shop 2")
find_package(SQLite3 QUIET)
if(SQLite3_FOUND)
  kafka_example(offsets_in_database SERVICE Ledger LIBS SQLite::SQLite3)
endif()
kafka_example(dead_letters EXPECT "(booked 20.*booked 10|booked 10.*booked 20).*failed: a sack of gold, not an amount")
kafka_example(retry_topic)
kafka_example(slow_and_fast EXPECT "90 pictures finished before the first of 10 videos")

# Share groups.
kafka_example(worker_pool EXPECT "1000 pictures resized")
kafka_example(slow_job ASIO EXPECT "locks last 2 s.*converted on attempt 1")
kafka_example(coroutine_pool ASIO EXPECT "500 pages downloaded, 1 retried")
kafka_example(poison_record EXPECT "booked 30.*failed: a sack of gold.*offset=1.*delivery.count=5")

# Monitoring.
kafka_example(prometheus EXPECT "TYPE kafka_producer_records_delivered_total counter.kafka_producer_records_delivered_total.client_id=.shop.,topic=.orders.,region=.north.. 3")
find_package(opentelemetry-cpp CONFIG QUIET COMPONENTS api sdk exporters_ostream)
if(opentelemetry-cpp_FOUND)
  kafka_example(opentelemetry_main EXPECT "send orders.*Producer.*processing three apples.*process orders.*Consumer"
    LIBS opentelemetry-cpp::ostream_span_exporter)
  target_sources(example_opentelemetry_main PRIVATE opentelemetry.cpp)
  if(KAFKA_BUILD_TESTS)
    set_tests_properties(examples/opentelemetry_main PROPERTIES LABELS slow)
  endif()
endif()

# Schemas. The tests also read the examples' records with kafka-cli.
if(KAFKA_HAVE_PROTOBUF)
  find_package(Protobuf CONFIG QUIET)
  if(NOT Protobuf_FOUND)
    find_package(Protobuf MODULE QUIET)
  endif()
endif()
if(TARGET protobuf::protoc AND NOT CMAKE_CROSSCOMPILING)
  add_custom_command(OUTPUT order.pb.cc order.pb.h DEPENDS order.proto
    COMMAND protobuf::protoc --cpp_out=. -I "${CMAKE_CURRENT_SOURCE_DIR}" order.proto VERBATIM)
  add_custom_target(example_messages DEPENDS order.pb.h)
  kafka_example(protobuf_registry LIBS asio_kafka::registry protobuf::libprotobuf)
  add_dependencies(example_protobuf_registry example_messages)
  target_sources(example_protobuf_registry PRIVATE order.pb.cc)
  target_include_directories(example_protobuf_registry SYSTEM PRIVATE "${CMAKE_CURRENT_BINARY_DIR}")
  if(KAFKA_BUILD_TESTS AND NOT WIN32)
    add_test(NAME examples/protobuf_registry COMMAND Python3::Interpreter -B "${PROJECT_SOURCE_DIR}/tests/fake/cli_schemas_test.py"
      $<TARGET_FILE:kafka-cli> ProtobufExample)
    set_tests_properties(examples/protobuf_registry PROPERTIES LABELS fake TIMEOUT 120
      ENVIRONMENT KAFKA_EXAMPLE=$<TARGET_FILE:example_protobuf_registry>)
  endif()
endif()
kafka_example(avro_registry LIBS asio_kafka::registry)
if(KAFKA_BUILD_TESTS AND TARGET kafka-cli AND NOT WIN32 AND NOT CMAKE_CROSSCOMPILING)
  add_test(NAME examples/avro_registry COMMAND Python3::Interpreter -B "${PROJECT_SOURCE_DIR}/tests/fake/avro_example_test.py"
    $<TARGET_FILE:kafka-cli>)
  set_tests_properties(examples/avro_registry PROPERTIES LABELS fake TIMEOUT 120
    ENVIRONMENT KAFKA_EXAMPLE=$<TARGET_FILE:example_avro_registry>)
endif()
kafka_example(enrich_orders ASIO SERVICE Enrichment LIBS asio_kafka::registry)
kafka_example(change_sink ASIO SERVICE ChangeSink LIBS asio_kafka::registry)
kafka_example(order_service ASIO SERVICE OrderService LIBS asio_kafka::registry)

# The tutorial.
kafka_example(tutorial_send SERVICE TutorialSend LIBS asio_kafka::registry)
if(KAFKA_HAVE_TLS)
  kafka_example(tutorial_service ASIO SERVICE SecuredTutorialService LIBS asio_kafka::registry)
else()
  kafka_example(tutorial_service ASIO SERVICE TutorialService LIBS asio_kafka::registry)
endif()
kafka_example(tutorial_test ASIO EXPECT "billing order-1.*passed" LIBS asio_kafka::fake asio_kafka::registry)
if(KAFKA_BUILD_TESTS)
  # The unfinished services that its reader builds on the way.
  set(first "${CMAKE_CURRENT_BINARY_DIR}/tutorial_first_service")
  set(second "${CMAKE_CURRENT_BINARY_DIR}/tutorial_second_service")
  set(typist "${PROJECT_SOURCE_DIR}/tests/readme/tutorial_steps.py")
  add_custom_command(OUTPUT "${first}/tutorial_service.cpp" "${second}/tutorial_service.cpp"
    COMMAND Python3::Interpreter "${typist}" write "${first}" "${second}"
    DEPENDS "${PROJECT_SOURCE_DIR}/docs/tutorial.md" "${typist}" VERBATIM)
  add_custom_target(tutorial_steps DEPENDS "${first}/tutorial_service.cpp" "${second}/tutorial_service.cpp")
  kafka_example(tutorial_first_service ASIO SERVICE FirstTutorialService SOURCE "${first}/tutorial_service.cpp"
    LIBS asio_kafka::registry)
  kafka_example(tutorial_second_service ASIO SERVICE SecondTutorialService SOURCE "${second}/tutorial_service.cpp"
    LIBS asio_kafka::registry)
  add_dependencies(example_tutorial_first_service tutorial_steps)
  add_dependencies(example_tutorial_second_service tutorial_steps)
endif()

# Programs that the pages under docs/ quote, in addition to those above.
kafka_example(configured_by_file EXPECT "offset 0")
if(KAFKA_HAVE_TLS)
  kafka_example(secured_cluster EXPECT "offset 0" LIBS asio_kafka::fake)
endif()
kafka_example(changing_password EXPECT "offset 0.*offset 1" LIBS asio_kafka::fake)
kafka_example(documented_producing ASIO EXPECT
  "written: offset 0.*written: offset 1.*written: offset 2.*not written: cancelled.*unit: celsius.*trace: null.*3 records read")
kafka_example(documented_errors EXPECT
  "too large: record_too_large.*topic missing was not found in the metadata.*: retry later.*committed")
kafka_example(documented_consuming EXPECT "3 records in.*10 records, then a clean shutdown")
kafka_example(documented_group EXPECT "20 shipped.*20 shipped.*20 packed.*offsets committed for 20 parcels")
