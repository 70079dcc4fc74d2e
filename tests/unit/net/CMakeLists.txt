# SPDX-License-Identifier: Apache-2.0
add_compile_options(${KAFKA_ACCESS_CHECKS})  # see cmake/kafka_build.cmake
kafka_add_test(unit_net SOURCES
  connection_pool_test.cpp
  connection_end_test.cpp
  dialer_test.cpp
  handshake_test.cpp
  inflight_test.cpp
  resolver_test.cpp
  session_login_test.cpp
  session_test.cpp
  slow_transfer_test.cpp
  APART ../../support/heap_watch.cpp)
kafka_trust_strings(unit_net)
if(KAFKA_SANITIZE MATCHES "thread")  # the other tests have one thread, or let their threads take turns
  return()
endif()

# Routes, proxies, logins and TLS. Unlike unit_net, it does not replace operator new.
kafka_add_test(unit_net_access
  SOURCES
    routes_test.cpp
    http/http_proxy_test.cpp
    http/request_writer_test.cpp
    sasl/dates_test.cpp
    sasl/oidc_methods_test.cpp
    sasl/oidc_request_test.cpp
    sasl/sasl_test.cpp
    sasl/secret_file_test.cpp)
set_target_properties(unit_net_access PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
kafka_trust_strings(unit_net_access)
if(KAFKA_HAVE_TLS)
  target_sources(unit_net_access PRIVATE
    sasl/aws_login_test.cpp
    sasl/aws_profile_test.cpp
    sasl/sasl_scram_test.cpp
    tls/certificates_test.cpp
    tls/key_files_test.cpp
    tls/revocation_lists_test.cpp
    tls/system_bundle_test.cpp
    tls/tls_channel_test.cpp
    tls/tls_connection_test.cpp
    tls/tls_context_test.cpp
    tls/tls_source_test.cpp
    tls/tls_workers_test.cpp)
  target_link_libraries(unit_net_access PRIVATE OpenSSL::SSL)
  if(UNIX AND NOT KAFKA_SANITIZE)  # see support/child_process.hpp
    target_compile_definitions(unit_net_access PRIVATE KAFKA_TEST_FORKS)
  endif()
else()
  target_sources(unit_net_access PRIVATE sasl/sasl_scram_off_test.cpp)
endif()
