# SPDX-License-Identifier: Apache-2.0
# The targets aws-lc, boringssl and fips, which KAFKA_TEST_TLS_TARGET names: what depends on the TLS library, besides unit/net.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
include("${PROJECT_SOURCE_DIR}/cmake/toolchains/cache.cmake")

function(tls_test name script)
  add_test(NAME tls/${name} COMMAND Python3::Interpreter -B "${PROJECT_SOURCE_DIR}/tests/${script}" $<TARGET_FILE:kafka-cli> ${ARGN})
  set(variables KAFKA_TLS_TARGET=${KAFKA_TEST_TLS_TARGET} KAFKA_TLS_HOST=$<TARGET_FILE:tls_host>
    KAFKA_RDKAFKA=$<TARGET_FILE:asio_kafka_rdkafka> KAFKA_FIPS_MODULE=${kafka_cache}/fips/fips.so)
  set_tests_properties(tls/${name} PROPERTIES LABELS targets TIMEOUT 900 SKIP_RETURN_CODE 77 ENVIRONMENT "${variables}")
endfunction()

add_executable(tls_host host.cpp)
target_link_libraries(tls_host PRIVATE asio_kafka::client OpenSSL::Crypto)

if(KAFKA_TEST_TLS_TARGET STREQUAL "fips")
  tls_test(Fips targets/tls/real_broker_test.py Fips)
  return()
endif()
tls_test(StaticHost targets/tls/real_broker_test.py StaticHost)
tls_test(FakeSecurity fake/cli_security_test.py FakeSecurity)
tls_test(RegistryTls fake/cli_registry_test.py RegistryTls)
tls_test(Tokens fake/cli_tokens_test.py Tokens)
tls_test(Logins fake/cli_logins_test.py Logins Librdkafka)
tls_test(Aws fake/cli_aws_test.py Cli Librdkafka)
kafka_add_test(tls_clients VIRTUAL_TIME SOURCES ../../fake/client_security_test.cpp)
kafka_add_test(tls_listeners SOURCES ../../fake/fake_cluster_tls_test.cpp)
