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
  slow_transfer_test.cpp
  APART ../../support/heap_watch.cpp session_test.cpp)
if(KAFKA_SANITIZE MATCHES "thread")  # the other tests have one thread
  return()
endif()

kafka_add_test(unit_routes SOURCES routes_test.cpp)
if(KAFKA_HAVE_TLS)
  set(scram_test sasl/aws_login_test.cpp sasl/aws_profile_test.cpp sasl/sasl_scram_test.cpp)
else()
  set(scram_test sasl/sasl_scram_off_test.cpp)
endif()
kafka_add_test(unit_sasl SOURCES
  http/request_writer_test.cpp
  sasl/dates_test.cpp
  sasl/sasl_test.cpp
  ${scram_test}
  APART sasl/oidc_request_test.cpp sasl/secret_file_test.cpp http/http_proxy_test.cpp)
kafka_add_test(unit_oidc_methods SOURCES sasl/oidc_methods_test.cpp)
if(KAFKA_HAVE_TLS)
  kafka_add_test(unit_tls SOURCES
    tls/certificates_test.cpp
    tls/key_files_test.cpp
    tls/tls_channel_test.cpp
    tls/tls_connection_test.cpp
    tls/tls_source_test.cpp
    LIBS OpenSSL::SSL)
  kafka_add_test(unit_revocation SOURCES tls/revocation_lists_test.cpp LIBS OpenSSL::SSL)
endif()
